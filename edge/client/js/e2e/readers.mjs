// Keeps doubt from silently excluding members whom the user expects to read a message.

import { EncryptionError } from './errors.mjs';

/** @import { Store } from './index.js' */

/** Remembers a room's users: true if this device has sent to them, and false if its user has since left them out. */
export class Readers {
  #store;

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * Fails with `in_doubt` if doubt excludes everyone else, or someone to whom this device has sent before. Otherwise,
   * it remembers who reads the message.
   * @param {string} conv
   * @param {string[]} others the readers of the next message, besides the user
   * @param {string[]} doubted
   */
  async check(conv, others, doubted) {
    const known = new Map(await this.#store.get(`readers/${conv}`));
    const missed = doubted.filter((user) => known.get(user) ?? others.length === 0);
    if (missed.length > 0) throw new EncryptionError('in_doubt', missed);
    if (others.some((user) => !known.get(user))) await this.set(conv, others, true);
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   * @param {boolean} isReader
   */
  async set(conv, users, isReader) {
    await this.#store.update(`readers/${conv}`, (entries) => {
      const known = new Map(entries);
      for (const user of users) known.set(user, isReader);
      return [...known];
    });
  }
}
