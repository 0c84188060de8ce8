// Connects the protocol library to the client's state. It doesn't touch the DOM.

import { SealedFiles } from './files.mjs';
import { Encryption, EncryptionError } from './protocol.mjs';
import { Reader } from './reader.mjs';
import { Roster } from './roster.mjs';
import { LocalSearch } from './search.mjs';
import { throwTranslated, withTranslatedErrors } from './sentences.mjs';
import { Vault } from './vault.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Screens } from './screens.mjs' */

const RETRY_AFTER = 5000; // ms after which a failed request for keys is repeated

/**
 * Marks the library's errors as having a sentence for the user.
 * @param {unknown} error
 * @returns {never}
 */
function rethrow(error) {
  throw error instanceof EncryptionError ? Object.assign(new Error(error.message), { code: 'encryption' }) : error;
}

export class Keyring {
  /** @type {Screens} set by whoever opens it in a page */
  screens = /** @type {any} */ (null);
  /** Whether the server has confirmed the status of this device. */
  isCurrent = false;
  /** Whether the server has refused a record for lack of room, and the user hasn't been told what to do. */
  isFull = false;
  #client;
  #vault;
  #stop;

  /**
   * @param {Client} client
   * @param {Parameters<typeof Encryption.open>[0]['store']} store
   */
  static async open(client, store) {
    const request = (/** @type {any} */ frame) => client.request(frame);
    const now = () => { // signed times are compared with those of other devices
      const { offset } = client.connection.clock;
      return offset === null ? Date.now() : client.now() + offset;
    };
    const e2e = await Encryption.open({ user: client.me, request, store, now }).catch(throwTranslated);
    return new Keyring(client, e2e, await Vault.open(client, store));
  }

  /**
   * @param {Client} client
   * @param {Encryption} e2e
   * @param {Vault} vault
   */
  constructor(client, e2e, vault) {
    this.#client = client;
    this.#vault = vault;
    this.e2e = withTranslatedErrors(e2e);
    this.reader = new Reader(client, this.e2e);
    this.roster = new Roster(client, this.e2e);
    this.files = new SealedFiles(client);
    this.search = new LocalSearch(client, this.reader);
    this.#stop = [e2e.onChange(({ user }) => this.#changed(user)), client.onChange(() => this.roster.update())];
    this.roster.update();
    if (client.connection.state === 'online') this.receive(client.connection.welcome);
  }

  /** The status of this device, or `key_changed` until the user has said whether a reset was theirs. */
  get status() {
    return this.e2e.keyChanged ? 'key_changed' : this.e2e.status;
  }

  /** @param {any} frame any from the server */
  receive(frame) {
    this.e2e.receive(frame);
    if (frame.t === 'welcome') this.#refresh();
  }

  async #refresh() {
    try {
      await this.e2e.refresh();
      this.isCurrent = true;
      this.#changed();
    } catch (error) {
      if (/** @type {any} */ (error).code === 'unavailable') this.#client.after(() => this.#refresh(), RETRY_AFTER);
    }
  }

  /** @param {string} [user] whose keys or devices have changed */
  #changed(user) {
    const [{ encrypted }, { status }] = [this.#client, this.e2e];
    // A device that has lost its approval still has the keys to its history.
    if (status !== 'unapproved') encrypted.hasKeys = status !== 'none';
    this.roster.invalidate();
    this.reader.retry();
    if (user) this.reader.recheck(user);
    this.#client.on.changed();
  }

  /**
   * Returns the result of a change that publishes records, and notes if there was no room for them.
   * @template T
   * @param {Promise<T>} change
   */
  noting(change) {
    return change.catch((error) => {
      this.isFull ||= error.code === 'set_full';
      this.#client.on.changed();
      throw error;
    });
  }

  /**
   * Returns the `send` frame for an item of the outbox. The library returns the same ciphertext for the same key.
   * @param {any} item
   */
  async seal({ conv, key, kind, text, ref, thread, inThread, mentions, files, forwarded, target }) {
    await this.#vault.saved; // or a reload would not know that it may have left
    if (kind === 'delete') return { conv, key, kind, ref, thread };
    const content = {
      text: text || undefined,
      mentions,
      files: kind === 'edit' ? target?.files : files, // pins show an edit in place of its message
      forwarded,
    };
    const seal = () => this.e2e.seal({ conv, key, kind, ref, target, thread, in_thread: inThread, ...content });
    const sealing = seal().catch(async (error) => {
      if (error.code === 'in_doubt' && await this.screens?.reviewDoubted(conv, error.users)) return seal();
      if (error.code !== 'conflict') throw error;
      await this.e2e.sent(conv, key); // the user has replaced the files of a refused message
      return seal();
    });
    const { frame } = await this.noting(sealing).catch(rethrow);
    this.reader.remember({ conv, key, kind, from: this.#client.me, data: frame.data }, content);
    return frame;
  }

  /**
   * Creates an encrypted conversation, and returns its frame.
   * @param {any} fields of a `create` frame
   */
  create({ kind, ...fields }) {
    return kind === 'dm' ? this.e2e.createDirect(fields.members[0]) : this.e2e.createRoom(fields);
  }

  /**
   * Sends an `add`, `remove` or `ban` frame, and signs the change. A removal that this device can't sign is signed by
   * the next member who sends a message.
   * @param {{t: string, conv: string, users?: string[], user?: string, keep_invitations?: boolean}} frame
   */
  async changeMembers({ t, conv, user = '', users = [user], keep_invitations: keepInvitations = false }) {
    if (t === 'add') await this.noting(this.e2e.add(conv, users));
    else for (const member of users) await this.e2e.remove(conv, member, { ban: t === 'ban', keepInvitations });
  }

  /** Tries to tell the user's other devices that this one signs out. If that fails, it only stays in their list. */
  async retire() {
    const { state, switching } = this.#client.connection;
    if (state === 'online' || switching) await this.e2e.retire();
  }

  /** Destroys this device's keys, and all that it has stored. */
  async forget() {
    this.#stop.forEach((stop) => stop());
    await this.e2e.forget();
    this.#client.store.clear(`device.${this.#client.me}/`);
  }

  close() {
    this.#stop.forEach((stop) => stop());
    this.#vault.close();
    this.files.release(-1);
    this.e2e.close();
  }
}
