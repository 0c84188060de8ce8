// The records of one user or room that this device has seen. They are never dropped, so the server can't take one back.

import { Devices, rootsOf } from './devices.mjs';
import { roomID } from './ids.mjs';
import { parseRecord } from './records.mjs';

/** @import { Store } from './index.js' */
/** @import { SignedRecord } from './records.mjs' */

/** @typedef {{user: string, conv?: undefined} | {conv: string, user?: undefined}} Owner */

/**
 * @typedef {object} Saved
 * @property {string[]} records
 * @property {string[]} accepted the user's root keys that this device trusts
 * @property {string} verified the root key whose safety number was compared
 * @property {string} digest the server's, when it last had all of `records`
 */

const USER_TYPES = new Set(['root', 'request', 'approve', 'revoke', 'generation', 'receipt']);

/** @param {Owner} owner */
export const storeKeyOf = ({ user, conv }) => (conv ? `room/${conv}` : `user/${user}`);

export class RecordSet {
  /** @type {SignedRecord[]} */
  records = [];
  /** @type {SignedRecord[]} The last is current. */
  roots = [];
  /** @type {Saved} */
  saved = { records: [], accepted: [], verified: '', digest: '' };

  #store;
  #onChange;
  /** @type {Map<string, SignedRecord>} By JWS. */
  #parsed = new Map();
  /** @type {Map<string, Devices>} By root key. */
  #devices = new Map();
  /** @type {Promise<unknown>} */
  #changing = Promise.resolve();

  /**
   * @param {Owner} owner
   * @param {Store} store
   * @param {(owner: Owner) => void} onChange
   */
  constructor(owner, store, onChange) {
    this.owner = owner;
    this.#store = store;
    this.#onChange = onChange;
  }

  /** The user's current root key, or ''. */
  get root() {
    return this.roots.at(-1)?.root ?? '';
  }

  get hasKeyChanged() {
    return this.roots.some(({ root }) => !this.saved.accepted.includes(root));
  }

  /** @param {string} key */
  hasRoot(key) {
    return this.roots.some(({ root }) => root === key);
  }

  devices(root = this.root) {
    const devices = this.#devices.get(root) ?? new Devices(root, this.records);
    this.#devices.set(root, devices);
    return devices;
  }

  /**
   * Returns the records that are valid and belong in this set.
   * @param {string[]} signed
   */
  async parse(signed) {
    const records = await Promise.all(signed.map(async (jws) => {
      const record = this.#parsed.get(jws) ?? await parseRecord(jws);
      if (!record || !await this.#belongs(record)) return [];
      this.#parsed.set(jws, record);
      return [record];
    }));
    return records.flat();
  }

  /** @param {SignedRecord} record */
  async #belongs({ t, user, conv, id, zone }) {
    if (!this.owner.conv) return USER_TYPES.has(t) && user === this.owner.user;
    if (t === 'create') return await roomID(user, id, zone) === this.owner.conv;
    return (t === 'add' || t === 'remove') && conv === this.owner.conv;
  }

  /**
   * Reads the store, which another tab may have changed.
   * @param {boolean} isQuiet whether to keep a change from the listener
   */
  load(isQuiet = false) {
    return this.#adopt(() => this.#store.get(storeKeyOf(this.owner)), isQuiet);
  }

  /**
   * Stores more records. The first root keys that a user is seen with are accepted.
   * @param {SignedRecord[]} records
   * @param {string} digest the server's, if these are all of its records
   */
  add(records, digest = '') {
    const added = new Set(records.map(({ jws }) => jws));
    return this.update((saved) => ({
      records: [...new Set([...saved.records, ...added])],
      accepted: saved.accepted.length > 0 ? saved.accepted : rootsOf(records).map(({ root }) => root),
      digest: saved.records.some((jws) => !added.has(jws)) ? '' : digest,
    }));
  }

  /** @param {(saved: Saved) => Partial<Saved>} change */
  update(change) {
    const key = storeKeyOf(this.owner);
    return this.#adopt(() => this.#store.update(key, (saved = this.saved) => ({ ...saved, ...change(saved) })), false);
  }

  /**
   * Makes what the store returns the state of this set. Calls run one after the other.
   * @param {() => Promise<Saved | undefined>} access
   * @param {boolean} isQuiet
   */
  #adopt(access, isQuiet) {
    const done = this.#changing.then(async () => {
      const saved = await access();
      if (!saved) return;
      const records = [...new Map((await this.parse(saved.records)).map((record) => [record.id, record])).values()];
      const hasGrown = records.length !== this.records.length;
      const hasChanged = hasGrown || saved.accepted.length !== this.saved.accepted.length
        || saved.verified !== this.saved.verified;
      this.saved = saved;
      if (hasGrown) {
        this.records = records;
        this.roots = rootsOf(records);
        this.#devices.clear();
      }
      if (hasChanged && !isQuiet) this.#onChange(this.owner);
    });
    this.#changing = done.catch(() => {});
    return done;
  }
}
