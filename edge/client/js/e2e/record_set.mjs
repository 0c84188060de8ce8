// The records of one user or room that this device has seen. They are never dropped, so the server can't take one back.

import { Devices } from './devices.mjs';
import { roomID } from './ids.mjs';
import { groupBy, parseRecord } from './records.mjs';
import { countedOf, rootsOf } from './roots.mjs';

/** @import { Store } from './index.js' */
/** @import { SignedRecord } from './records.mjs' */

/** @typedef {{user: string, conv?: undefined} | {conv: string, user?: undefined}} Owner */

/**
 * @typedef {object} Saved
 * @property {string[]} records
 * @property {string[]} accepted the user's root keys that this device has trusted. Only one is now: see `pinned`
 * @property {string[]} [seen] the root keys that the user had when one was accepted
 * @property {string} [confirmed] the root key that this device's user has made, recovered or accepted here
 * @property {string[]} [unsent] the IDs of the user's records that this device signed and has yet to upload
 * @property {string} verified the root key whose safety number was compared
 * @property {string} digest the server's, when it last had all of `records`
 */

const USER_TYPES = new Set(['root', 'request', 'approve', 'revoke', 'retire', 'generation', 'receipt']);

/** @param {Owner} owner */
export const storeKeyOf = ({ user, conv }) => (conv ? `room/${conv}` : `user/${user}`);

/**
 * @param {string[]} a
 * @param {Iterable<string>} b
 */
const union = (a, b) => [...new Set([...a, ...b])];

/**
 * @param {string[]} keys
 * @param {string} last
 */
const endingWith = (keys, last) => [...keys.filter((key) => key !== last), last];

/**
 * @param {Saved} saved
 * @param {string} root
 * @param {SignedRecord[]} roots all of the user's
 */
const accepting = ({ accepted, seen = [] }, root, roots) => ({
  accepted: endingWith(accepted, root),
  seen: union(seen, roots.map((record) => record.root)),
  confirmed: root,
});

/** @param {Saved} saved */
const trustOf = ({ accepted, seen, confirmed, verified }) => JSON.stringify([accepted, seen, confirmed, verified]);

export class RecordSet {
  /** @type {SignedRecord[]} */
  records = [];
  /** @type {SignedRecord[]} Also those that don't count. */
  roots = [];
  /** @type {SignedRecord | undefined} */
  current;
  /** @type {Saved} */
  saved = { records: [], accepted: [], verified: '', digest: '' };

  #store;
  #onChange;
  /** @type {Map<string, SignedRecord>} By JWS. */
  #parsed = new Map();
  /** @type {Map<string, SignedRecord[]>} */
  #byRoot = new Map();
  /** @type {Set<string>} */
  #rootKeys = new Set();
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
    return this.current?.root ?? '';
  }

  /**
   * The root key that was accepted last, or ''. A store without `seen` doesn't have that order, so there it is the
   * highest accepted one, preferring those that count.
   */
  get pinned() {
    const { accepted, seen } = this.saved;
    const ranked = seen ? [] : [...this.roots, ...countedOf(this.roots)];
    return ranked.findLast(({ root }) => accepted.includes(root))?.root ?? accepted.at(-1) ?? '';
  }

  /** Also if a former root is current again: whoever has its key can sign it with another number. */
  get hasKeyChanged() {
    return this.root !== '' && this.pinned !== this.root;
  }

  /**
   * Reports whether a root key is current and accepted.
   * @param {string} key
   */
  isTrusted(key) {
    return key === this.root && !this.hasKeyChanged;
  }

  /** @param {string} key */
  hasRoot(key) {
    return this.#rootKeys.has(key);
  }

  /** The generations under all roots. */
  get generations() {
    return this.roots.flatMap(({ root }) => this.devices(root).generations);
  }

  devices(root = this.root) {
    const devices = this.#devices.get(root) ?? new Devices(root, this.#byRoot.get(root) ?? []);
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
   * Stores more records. The root key that is current when a user is first seen is accepted.
   * @param {SignedRecord[]} records
   * @param {string} digest the server's, if these are all of its records
   * @param {boolean} restores whether this device uploads what the server lacks, and so must read the set again
   */
  add(records, digest = '', restores = true) {
    const added = new Set(records.map(({ jws }) => jws));
    const roots = rootsOf(records);
    const current = countedOf(roots).slice(-1).map(({ root }) => root);
    const hasNewRoots = () => roots.some(({ id }) => !this.records.some((record) => record.id === id));
    return this.update((saved) => ({
      records: union(saved.records, added),
      // Without `seen`, the pinned key follows from the records, so settle it before they change.
      ...!saved.seen && hasNewRoots() && { accepted: endingWith(saved.accepted, this.pinned), seen: [] },
      ...saved.accepted.length === 0 && { accepted: current, seen: roots.map(({ root }) => root) },
      digest: restores && saved.records.some((jws) => !added.has(jws)) ? '' : digest,
    }));
  }

  /**
   * Stores records of the user that this device has just signed. A root among them is trusted, and what was unsent
   * under earlier ones loses its claim to the reserve.
   * @param {SignedRecord[]} records
   */
  addOwn(records) {
    const root = records.find(({ t }) => t === 'root')?.root;
    const isDue = (/** @type {string} */ id) => !root || this.roots.some((record) => record.id === id);
    return this.update((saved) => ({
      records: union(saved.records, records.map(({ jws }) => jws)),
      unsent: union(saved.unsent?.filter(isDue) ?? [], records.map(({ id }) => id)),
      digest: '',
      ...root && accepting(saved, root, this.roots),
    }));
  }

  /**
   * Trusts a root key from now on, because a person has said so.
   * @param {string} root
   */
  accept(root) {
    return this.update((saved) => accepting(saved, root, this.roots));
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
      const hasChanged = hasGrown || trustOf(saved) !== trustOf(this.saved);
      this.saved = saved;
      if (hasGrown) {
        this.records = records;
        this.roots = rootsOf(records);
        this.current = countedOf(this.roots).at(-1);
        this.#rootKeys = new Set(this.roots.map(({ root }) => root));
        this.#byRoot = groupBy(records, ({ root }) => root);
        this.#devices.clear();
      }
      if (hasChanged && !isQuiet) this.#onChange(this.owner);
    });
    this.#changing = done.catch(() => {});
    return done;
  }
}
