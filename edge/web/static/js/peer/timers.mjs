// Named timers, on the client's clock.

/** @import { Client } from '../state/client.mjs' */

export class Timers {
  #env;
  /** @type {Map<string, unknown>} */
  #running = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#env = client.env;
  }

  /** @param {string} name */
  has(name) {
    return this.#running.has(name);
  }

  /**
   * Starts a timer, in place of one with the same name.
   * @param {string} name
   * @param {number} ms
   * @param {() => void} f
   */
  set(name, ms, f) {
    this.clear(name);
    this.#running.set(name, this.#env.setTimeout(() => {
      this.#running.delete(name);
      f();
    }, ms));
  }

  /** @param {string} name */
  clear(name) {
    this.#env.clearTimeout(this.#running.get(name));
    this.#running.delete(name);
  }

  clearAll() {
    for (const name of this.#running.keys()) this.clear(name);
  }
}
