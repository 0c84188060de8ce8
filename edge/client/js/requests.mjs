// Requests sends the requests that the client makes on its own, on one connection. It repeats those that fail for now.

const PARALLEL = 4; // a server processes 8 requests of a session at a time; the rest is left to the application
const PARALLEL_STALLED = 2; // of those, for stalled conversations, whose requests can take seconds to fail
const RETRY_FIRST = 1000;
const RETRY_LONGEST = 30_000;
const PASSING = new Set(['rate_limited', 'unavailable', 'internal']);

/**
 * Reports whether an error says that the user is not in a conversation.
 * @param {any} error
 */
export const isGone = (error) => error.code === 'not_found' || error.code === 'forbidden';

/** Limits how many functions run at a time. */
class Turns {
  #free;
  /** @type {((value?: unknown) => void)[]} functions that wait for their turn */
  #waiting = [];

  /** @param {number} limit */
  constructor(limit) {
    this.#free = limit;
  }

  /** @param {() => Promise<any>} f */
  async run(f) {
    if (this.#free > 0) this.#free--;
    else await new Promise((resolve) => { this.#waiting.push(resolve); });
    try {
      return await f();
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#free++;
    }
  }
}

export class Requests {
  #connection;
  #welcome;
  #pause;
  #turns = new Turns(PARALLEL);
  #stalledTurns = new Turns(PARALLEL_STALLED);

  /**
   * @param {any} connection which has just received a welcome
   * @param {(ms: number) => Promise<void>} pause
   */
  constructor(connection, pause) {
    this.#connection = connection;
    this.#welcome = connection.welcome;
    this.#pause = pause;
  }

  /** Whether the connection has ended. */
  get isOver() {
    return this.#connection.state !== 'online' || this.#connection.welcome !== this.#welcome;
  }

  /**
   * Resolves with the answer to a request. It fails if the server refuses it for good, or if the connection ends.
   * @param {object | (() => object | null)} frame a function returns the frame of each attempt, or null to stop
   * @param {{isStalled(): boolean, onUnavailable(): void}} [conversation] that a page is for
   * @returns {Promise<any>}
   */
  async ask(frame, conversation) {
    for (let failures = 0; ; failures++) {
      try {
        if (conversation?.isStalled()) return await this.#stalledTurns.run(() => this.#inTurn(frame));
        return await this.#inTurn(frame);
      } catch (/** @type {any} */ error) {
        if (!PASSING.has(error.code)) throw error;
        if (error.code === 'unavailable' && !this.isOver) conversation?.onUnavailable();
        if (error.code === 'rate_limited') await this.#pause(error.retry_ms ?? RETRY_FIRST);
        else await this.backOff(failures, error.retry_ms);
      }
    }
  }

  /**
   * Waits after a failure, twice as long as after the one before.
   * @param {number} failures the number of earlier ones
   * @param {number} [first] ms after the first one
   */
  backOff(failures, first) {
    return this.#pause(Math.min(RETRY_LONGEST, (first || RETRY_FIRST) * 2 ** failures));
  }

  /** @param {object | (() => object | null)} frame */
  #inTurn(frame) {
    return this.#turns.run(async () => {
      const current = typeof frame === 'function' ? frame() : frame;
      const answer = this.isOver || !current ? null : await this.#connection.request(current);
      if (this.isOver) throw new Error('The connection has ended');
      return answer;
    });
  }
}
