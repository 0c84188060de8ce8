// Repeats reads whose data is temporarily unavailable.
//
// When a retry is due, the views are redrawn, and ask again for what they show. Only `requestPatiently` repeats a
// request in the background.

/** @import { Client } from './client.mjs' */

const FIRST_DELAY = 500; // ms; short, because the source may only have been slow
const MAX_DELAY = 10_000; // ms
const MAX_REPEATS = 10; // of requestPatiently, which take about a minute
const MAX_RUNNING = 2; // each may hold one of the session's 8 request slots for seconds, which other reads need

/**
 * Reports whether a request has failed because of an outage. Released servers give no reason.
 * @param {unknown} error
 */
export const isUnavailable = (error) => /** @type {{code?: string}} */ (error).code === 'unavailable';

/**
 * Resolves like a promise, or with undefined if that takes too long. Its work continues.
 * @template T
 * @param {Client} client
 * @param {number} ms
 * @param {Promise<T>} promise
 * @returns {Promise<T | undefined>}
 */
export function within(client, ms, promise) {
  return new Promise((resolve, reject) => {
    const timer = client.after(() => resolve(undefined), ms);
    promise.then(resolve, reject).then(() => client.env.clearTimeout(timer));
  });
}

/**
 * Sends an idempotent request that no view would ask for again, and repeats it while the server is busy. It fails with
 * `lost` once its connection has ended, because each connection makes these requests anew.
 * @param {Client} client
 * @param {object} frame
 * @returns {Promise<any>}
 */
export async function requestPatiently(client, frame) {
  const { connection } = client;
  for (let repeats = 0; ; repeats++) {
    try {
      return await client.request(frame);
    } catch (/** @type {any} */ error) {
      if (!isUnavailable(error) || error.reason || repeats === MAX_REPEATS) throw error; // a reason names an outage

      const { welcome } = connection;
      await new Promise((resolve) => { client.after(resolve, delayAfter(client, repeats, error)); });
      if (connection.welcome !== welcome) throw Object.assign(error, { code: 'lost' });
    }
  }
}

/**
 * Returns how many ms to wait after a failure: longer each time, and at least as long as the server asks.
 * @param {Client} client
 * @param {number} failures the number of earlier ones
 * @param {unknown} error
 */
function delayAfter(client, failures, error) {
  const { retry_ms: requested = 0 } = /** @type {{retry_ms?: number}} */ (error);
  const backoff = Math.min(FIRST_DELAY * 2 ** failures, MAX_DELAY);
  return Math.max(requested, backoff * (1 + client.env.random()) / 2);
}

/** The state of one read, such as that of a room's older messages. */
export class Retry {
  /** The attempts in a row that have left something out. */
  failures = 0;

  get isNeeded() {
    return this.failures > 0;
  }
}

/** Decides when the reads of a client may be repeated. */
export class Retries {
  #client;
  #onDue;
  /** @type {Map<Retry, unknown>} with their timers */
  #waiting = new Map();
  /** @type {Set<Retry>} */
  #running = new Set();

  /**
   * @param {Client} client
   * @param {() => void} onDue called when `run` may accept a read that it has refused
   */
  constructor(client, onDue) {
    this.#client = client;
    this.#onDue = onDue;
  }

  /**
   * Records that an attempt has failed or left something out, and delays the next one.
   * @param {Retry} retry
   * @param {unknown} [error]
   */
  postpone(retry, error = {}) {
    const delay = delayAfter(this.#client, retry.failures, error);

    retry.failures++;
    this.#endWait(retry);
    this.#waiting.set(retry, this.#client.after(() => {
      this.#waiting.delete(retry);
      this.#onDue();
    }, delay));
  }

  /**
   * Records the result of an attempt.
   * @param {Retry} retry
   * @param {boolean} [isPartial] whether it has left something out
   */
  settle(retry, isPartial = false) {
    if (isPartial) {
      this.postpone(retry);
      return;
    }
    retry.failures = 0;
    this.#endWait(retry);
  }

  /**
   * Reports whether a retry is waiting for its time or its response.
   * @param {Retry} retry
   */
  isPending(retry) {
    return this.#waiting.has(retry) || this.#running.has(retry);
  }

  /**
   * Repeats a read if that is needed and due, and few others are running. It is cheap enough for every redraw.
   * @param {Retry} retry
   * @param {() => Promise<unknown>} read it counts as failed unless it calls `settle`
   */
  async run(retry, read) {
    const isDue = retry.isNeeded && !this.isPending(retry);
    if (!isDue || this.#running.size >= MAX_RUNNING || this.#client.connection.state !== 'online') return;

    this.#running.add(retry);
    try {
      await read();
    } finally {
      this.#running.delete(retry);
      if (retry.isNeeded && !this.isPending(retry)) this.postpone(retry);
      this.#onDue();
    }
  }

  /** Makes all retries due, because a new connection may reach what the last one couldn't. */
  endWaits() {
    for (const retry of this.#waiting.keys()) this.#endWait(retry);
  }

  /** @param {Retry} retry */
  #endWait(retry) {
    this.#client.env.clearTimeout(this.#waiting.get(retry));
    this.#waiting.delete(retry);
  }
}
