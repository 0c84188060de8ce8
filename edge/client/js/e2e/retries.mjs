// Remembers what was made for an idempotency key. Encryption is random, and the server answers other bytes under the
// same key with `conflict`.

import { EncryptionError } from './errors.mjs';
import { base64url, hash, utf8 } from './primitives.mjs';

/** @import { Store } from './index.js' */

const PREFIX = 'retry/';
const HOUR = 3_600_000;

/** Twice as long as the server remembers a key. */
const LIFETIME = 48 * HOUR;

export class Retries {
  #store;
  #now;
  #prunedAt = -Infinity;

  /**
   * @param {Store} store
   * @param {() => number} now
   */
  constructor(store, now) {
    this.#store = store;
    this.#now = now;
  }

  /**
   * Returns what `make` returned the first time, also in another tab or before a restart.
   * @template T
   * @param {string} scope
   * @param {string} key
   * @param {unknown} content if it differs, the call fails with `conflict`
   * @param {() => Promise<T>} make
   * @returns {Promise<T>}
   */
  async once(scope, key, content, make) {
    await this.#prune();
    const name = `${PREFIX}${scope}/${key}`;
    const digest = base64url(await hash(utf8(JSON.stringify([name, content]))));
    let saved = await this.#store.get(name);
    if (!saved) {
      const made = { digest, ts: this.#now(), value: await make() };
      saved = await this.#store.update(name, (first) => first ?? made);
    }
    if (saved.digest !== digest) throw new EncryptionError('conflict');
    return saved.value;
  }

  /**
   * @param {string} scope
   * @param {string} key
   */
  forget(scope, key) {
    return this.#store.delete(`${PREFIX}${scope}/${key}`);
  }

  async #prune() {
    if (this.#now() - this.#prunedAt < HOUR) return;
    this.#prunedAt = this.#now();
    for (const name of await this.#store.keys(PREFIX)) {
      if ((await this.#store.get(name))?.ts < this.#now() - LIFETIME) await this.#store.delete(name);
    }
  }
}
