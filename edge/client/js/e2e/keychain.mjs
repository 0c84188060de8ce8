// This device's keys in the store, and the identities that it had before. No identity is ever overwritten, because it
// may be the only way to the history.

import { EncryptionError } from './errors.mjs';
import { newIdentity, newNonExtractableIdentity, newSigningKey, unwrapText, wrapText } from './primitives.mjs';

/** @import { Store } from './index.js' */
/** @import { Identity, Wrapped } from './primitives.mjs' */
/** @import { Signer } from './records.mjs' */

/** @typedef {{root: string, identity: Identity, recipient: string}} Reader An identity, and the root it belongs to. */
/** @typedef {Signer & Reader} Device This device's keys. */

/** The store's keys for this device's keys, for its former identities, and for testing what the store can hold. */
const DEVICE = 'device';
const FORMER = 'former';
const PROBE = 'probe';

/** @param {string} key one of the store's */
export const isKeychain = (key) => key === DEVICE || key === FORMER;

/**
 * Returns a stored value with its identity ready for use, or nothing if the browser has lost that.
 * @template {Reader} T
 * @param {(T & {wrapped?: Wrapped}) | null | undefined} stored
 * @returns {Promise<T | undefined>}
 */
async function usable(stored) {
  if (stored?.wrapped?.key) return { ...stored, identity: await unwrapText(stored.wrapped) };
  return stored?.identity ? stored : undefined;
}

export class Keychain {
  /** @type {Device | undefined} */
  device;
  /** @type {Reader[]} The identities of earlier enrollments, and of earlier recovery codes. */
  former = [];

  #user;
  #store;

  /**
   * @param {string} user
   * @param {Store} store
   */
  constructor(user, store) {
    this.#user = user;
    this.#store = store;
  }

  /** All identities of this device. */
  get readers() {
    return this.device ? [this.device, ...this.former] : this.former;
  }

  /** Reads the store, which another tab may have changed. */
  async load() {
    /** @type {Device | undefined} */
    const device = await usable(await this.#store.get(DEVICE));
    if (device && device.user !== this.#user) {
      throw new TypeError(`store: it has the keys of ${device.user}: want a separate one for ${this.#user}`);
    }
    /** @type {Reader[]} */
    const stored = await this.#store.get(FORMER) ?? [];
    this.former = (await Promise.all(stored.map(usable))).flatMap((reader) => reader ?? []);
    this.device = device;
  }

  /** Drops the keys from memory. */
  forget() {
    this.device = undefined;
    this.former = [];
  }

  /**
   * Stores an identity for reading.
   * @param {Reader} reader
   */
  async keep({ root, identity, recipient }) {
    if (this.former.some((reader) => reader.recipient === recipient)) return;
    const stored = await this.#storable({ root, identity, recipient });
    await this.#store.update(FORMER, (former) => [...former ?? [], stored]);
    await this.load();
  }

  /**
   * Makes and stores new keys for this device. It keeps the old identity, but not the old signing key.
   * @param {string} root
   */
  async renew(root) {
    const { holdsCryptoKeys } = this.#store;
    const { id, key } = await newSigningKey(!holdsCryptoKeys);
    const identity = await (holdsCryptoKeys && await this.#holdsX25519() ? newNonExtractableIdentity() : newIdentity());
    const stored = await this.#storable({ user: this.#user, root, id, key, ...identity });
    if (this.device) await this.keep(this.device);
    await this.#store.update(DEVICE, () => stored);
    await this.load();
    // A browser that can't store these keys must fail here, and not after a reload.
    if (!this.device?.key) throw new EncryptionError('unsupported_browser');
    return this.device;
  }

  /**
   * Returns a value whose identity is under a non-extractable key, if it is text and the store can hold such a key.
   * @param {Reader & Partial<Signer>} value
   */
  async #storable({ identity, ...rest }) {
    if (typeof identity !== 'string' || !this.#store.holdsCryptoKeys) return { ...rest, identity };
    return { ...rest, wrapped: await wrapText(identity) };
  }

  /** Reports whether an X25519 key survives the store. WebKit's IndexedDB accepts one, and reads it back as null. */
  async #holdsX25519() {
    try {
      const probe = await newNonExtractableIdentity();
      await this.#store.update(PROBE, () => probe);
      return Boolean((await this.#store.get(PROBE))?.identity);
    } catch {
      return false;
    } finally {
      await this.#store.delete(PROBE);
    }
  }
}
