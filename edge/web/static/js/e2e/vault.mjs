// Keeps the drafts and unsent messages of encrypted conversations past a reload. They are in localStorage like the
// others, but encrypted with a non-extractable key that is stored with the device's keys, and destroyed with them.

import { isEncrypted, SEALED_PREFIX } from '../state/encrypted.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Store } from '../../../../client/js/e2e/index.js' */

const KEY = 'web/drafts';
const IV_BYTES = 12;

const utf8 = (/** @type {string} */ text) => new TextEncoder().encode(text);
const base64 = (/** @type {Uint8Array} */ bytes) => btoa(Array.from(bytes, (b) => String.fromCharCode(b)).join(''));
const bytesOf = (/** @type {string} */ text) => Uint8Array.from(atob(text), (c) => c.charCodeAt(0));

export class Vault {
  #client;
  #secrets;
  #key;
  /** @type {Promise<unknown>} */
  #saving = Promise.resolve();
  #closed = new AbortController();

  /**
   * Restores what earlier pages have left, and saves each change from then on.
   * @param {Client} client
   * @param {Store} keys
   */
  static async open(client, keys) {
    const fresh = () => crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt']);
    const key = await keys.get(KEY) ?? await fresh().then((made) => keys.update(KEY, (first) => first ?? made));
    const vault = new Vault(client, key);
    await vault.#restore();
    return vault;
  }

  /**
   * @param {Client} client
   * @param {CryptoKey} key
   */
  constructor(client, key) {
    this.#client = client;
    this.#secrets = client.encrypted.secrets;
    this.#key = key;
  }

  /** Resolves once the changes so far are stored. */
  get saved() {
    return this.#saving;
  }

  close() {
    this.#closed.abort();
  }

  /**
   * Returns the names of the user's drafts and unsent messages in localStorage.
   * @param {string} prefix
   * @returns {string[]}
   */
  #names(prefix) {
    const { store, me } = this.#client;
    return ['draft', 'unsent'].flatMap((kind) => store.names(`${prefix}${kind}.${me}/`))
      .map((name) => name.slice(prefix.length));
  }

  async #restore() {
    const { store, outbox, sender } = this.#client;
    const secrets = this.#secrets;
    globalThis.addEventListener?.('storage', (event) => this.#follow(event), { signal: this.#closed.signal });
    // Earlier versions stored plain text.
    const plain = this.#names('').filter((name) => isEncrypted(store.get(name)?.conv ?? name.split('/')[1]));
    for (const name of plain) if (!secrets.unsaved.has(name)) secrets.set(name, store.get(name));
    await Promise.all(this.#names(SEALED_PREFIX).map((name) => this.#load(name)));
    secrets.onSet = (/** @type {string} */ name) => { this.#saving = this.#saving.then(() => this.#save(name)); };
    for (const name of secrets.unsaved) secrets.onSet(name);
    await this.saved;
    for (const name of plain) store.set(name, null);
    outbox.restore(secrets);
    sender.flush();
  }

  /** @param {StorageEvent} event what another tab has changed */
  async #follow({ key }) {
    const { me } = this.#client;
    const name = key?.split(SEALED_PREFIX).slice(1).join(SEALED_PREFIX) ?? '';
    if (!name.startsWith(`draft.${me}/`) && !name.startsWith(`unsent.${me}/`)) return;
    if (this.#client.store.get(SEALED_PREFIX + name) !== null) await this.#load(name);
    else if (name.startsWith('unsent.') || !this.#secrets.unsaved.has(name)) {
      this.#secrets.page.delete(name);
      this.#secrets.unsaved.delete(name);
    }
    this.#client.onStored(name);
  }

  /** @param {string} name of a stored value, which gives way to a newer one of this page */
  async #load(name) {
    const { store } = this.#client;
    const sealed = store.get(SEALED_PREFIX + name);
    const text = await this.#decrypt(name, sealed).catch(() => null);
    if (store.get(SEALED_PREFIX + name) !== sealed || this.#secrets.unsaved.has(name)) return;
    if (text === null) store.set(SEALED_PREFIX + name, null); // the browser has deleted its key
    else this.#secrets.page.set(name, text);
  }

  /**
   * @param {string} name
   * @param {string} sealed
   */
  async #decrypt(name, sealed) {
    const bytes = bytesOf(sealed);
    const options = { name: 'AES-GCM', iv: bytes.subarray(0, IV_BYTES), additionalData: utf8(name) };
    return new TextDecoder().decode(await crypto.subtle.decrypt(options, this.#key, bytes.subarray(IV_BYTES)));
  }

  /** @param {string} name */
  async #save(name) {
    const { page, unsaved } = this.#secrets;
    const text = page.get(name);
    if (!unsaved.has(name)) return;
    const iv = crypto.getRandomValues(new Uint8Array(IV_BYTES));
    const options = { name: 'AES-GCM', iv, additionalData: utf8(name) };
    const sealed = await crypto.subtle.encrypt(options, this.#key, utf8(text)).catch(() => null);
    if (!sealed || page.get(name) !== text) return; // it was removed, or another save follows
    this.#client.store.set(SEALED_PREFIX + name, base64(new Uint8Array([...iv, ...new Uint8Array(sealed)])));
    unsaved.delete(name);
  }
}
