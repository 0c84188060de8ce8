// Requests sends the requests that the client makes on its own, on one connection. It repeats those that fail for now.

const PARALLEL = 4; // a server processes 8 requests of a session at a time; the rest is left to the application
const RETRY_FIRST = 1000;
const RETRY_LONGEST = 30_000;
const PASSING = new Set(['rate_limited', 'unavailable', 'internal']);

/**
 * Reports whether an error says that the user is not in a conversation.
 * @param {any} error
 */
export const isGone = (error) => error.code === 'not_found' || error.code === 'forbidden';

export class Requests {
  #connection;
  #welcome;
  #pause;
  #free = PARALLEL;
  /** @type {((value?: unknown) => void)[]} requests that wait for their turn */
  #waiting = [];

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
   * @param {object} frame
   * @returns {Promise<any>}
   */
  async ask(frame) {
    for (let failures = 0; ; failures++) {
      try {
        return await this.#inTurn(frame);
      } catch (/** @type {any} */ error) {
        if (!PASSING.has(error.code)) throw error;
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

  /** @param {object} frame */
  async #inTurn(frame) {
    if (this.#free > 0) this.#free--;
    else await new Promise((resolve) => { this.#waiting.push(resolve); });
    try {
      const answer = this.isOver ? null : await this.#connection.request(frame);
      if (this.isOver) throw new Error('The connection has ended');
      return answer;
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#free++;
    }
  }
}
