// Keeps record sets in step with the server: reads what changed, and uploads what the server lacks.

import { codeOf, EncryptionError } from './errors.mjs';
import { RecordSet, storeKeyOf } from './record_set.mjs';

/** @import { Request, Store } from './index.js' */
/** @import { Owner } from './record_set.mjs' */
/** @import { SignedRecord } from './records.mjs' */

const SETS_PER_READ = 200;
const RECORDS_PER_UPLOAD = 100;
const BYTES_PER_UPLOAD = 192 << 10;

/** More pages than the server's quotas allow. */
const MAX_PAGES = 1000;

/**
 * @typedef {object} Entry
 * @property {RecordSet} set
 * @property {Promise<void>} loaded
 * @property {boolean} isFresh the latest read is current, because the server announces changes
 * @property {boolean} [hasFailed] a read or an upload is worth repeating
 * @property {Promise<void>} [reading] the latest read
 */

/** @typedef {{entry: Entry, resolve: () => void, reject: (error: unknown) => void}} Read */

/** The refusals that a later attempt would get too. */
const FINAL = ['not_found', 'forbidden', 'bad_request', 'unsupported', 'too_large', 'set_full'];

/** What to upload first, in case not everything fits. */
const PRIORITIES = ['approve', 'revoke', 'remove', 'root', 'create'];

/**
 * Splits records into uploads, the most important first.
 * @param {SignedRecord[]} records
 */
function batchesOf(records) {
  /** @type {string[][]} */
  const batches = [];
  let room = 0;
  const sorted = records.toSorted((a, b) => PRIORITIES.indexOf(b.t) - PRIORITIES.indexOf(a.t) || a.ts - b.ts);
  for (const { jws } of sorted) {
    if (jws.length > room || batches.at(-1)?.length === RECORDS_PER_UPLOAD) {
      batches.push([]);
      room = BYTES_PER_UPLOAD;
    }
    batches.at(-1)?.push(jws);
    room -= jws.length;
  }
  return batches;
}

export class Directory {
  #user;
  #request;
  #store;
  #onChange;
  #onFailure;
  /** @type {Map<string, Entry>} By store key. */
  #entries = new Map();
  /** @type {Map<Entry, Read>} The reads that haven't begun. */
  #queue = new Map();
  #isReading = false;

  /** Rises with each change of any set. */
  version = 0;

  /**
   * @param {string} user
   * @param {Request} request
   * @param {Store} store
   * @param {(owner: Owner) => void} onChange
   * @param {() => void} onFailure
   */
  constructor(user, request, store, onChange, onFailure) {
    this.#user = user;
    this.#request = request;
    this.#store = store;
    this.#onChange = onChange;
    this.#onFailure = onFailure;
  }

  /** @param {Owner} owner */
  #entry(owner) {
    let entry = this.#entries.get(storeKeyOf(owner));
    if (!entry) {
      const set = new RecordSet(owner, this.#store, () => {
        this.version++;
        this.#onChange(owner);
      });
      entry = { set, loaded: set.load(true).then(() => { this.version++; }), isFresh: false };
      this.#entries.set(storeKeyOf(owner), entry);
    }
    return entry;
  }

  /**
   * Returns a set, which is empty until `load` or `sync` has finished.
   * @param {Owner} owner
   */
  get(owner) {
    return this.#entry(owner).set;
  }

  /** @param {Owner[]} owners */
  async load(owners) {
    await Promise.all(owners.map((owner) => this.#entry(owner).loaded));
  }

  /** @param {Owner} owner whose records mean something else now, though they are the same */
  announce(owner) {
    this.#onChange(owner);
  }

  /** @param {string} key what another tab changed in the store */
  async reload(key) {
    await this.#entries.get(key)?.set.load();
  }

  /** @param {Owner} owner */
  isFresh(owner) {
    return this.#entry(owner).isFresh;
  }

  /** @param {Owner} [owner] the set that may have changed, or nothing for all */
  invalidate(owner) {
    for (const entry of owner ? [this.#entries.get(storeKeyOf(owner))] : this.#entries.values()) {
      if (entry) entry.isFresh = false;
    }
  }

  /** Returns the sets in use that may have changed. */
  stale() {
    return [...this.#entries.values()].filter(({ isFresh }) => !isFresh).map(({ set }) => set.owner);
  }

  /** Returns the sets to read again, because a read or an upload has failed. */
  failed() {
    return [...this.#entries.values()].filter(({ hasFailed }) => hasFailed).map(({ set }) => set.owner);
  }

  /**
   * @param {Entry} entry
   * @param {unknown} error
   */
  #fail(entry, error) {
    entry.isFresh = false;
    entry.hasFailed = !FINAL.includes(codeOf(error) ?? '');
    if (entry.hasFailed) this.#onFailure();
  }

  /**
   * Reads the sets that may have changed. Concurrent calls share their requests.
   * @param {Owner[]} owners
   */
  async sync(owners) {
    await this.load(owners);
    await Promise.all(owners.map((owner) => {
      const entry = this.#entry(owner);
      if (!entry.isFresh && !this.#queue.has(entry)) {
        entry.reading = new Promise((resolve, reject) => { this.#queue.set(entry, { entry, resolve, reject }); });
        this.#drain();
      }
      return entry.reading;
    }));
  }

  async #drain() {
    if (this.#isReading) return;
    this.#isReading = true;
    await undefined; // lets the caller queue the rest
    while (this.#queue.size > 0) {
      const reads = [...this.#queue.values()].slice(0, SETS_PER_READ);
      for (const { entry } of reads) {
        this.#queue.delete(entry);
        entry.isFresh = true; // a notice during the read undoes this
      }
      await this.#settle(reads);
    }
    this.#isReading = false;
  }

  /** @param {Read[]} reads */
  async #settle(reads) {
    try {
      await this.#read(reads.map(({ entry }) => entry));
      for (const { resolve } of reads) resolve();
    } catch (error) {
      // One room that the user has left, or whose shard is down, fails the whole request.
      if (reads.length > 1 && ['not_found', 'unavailable'].includes(codeOf(error) ?? '')) {
        const half = reads.length >> 1;
        await Promise.all([this.#settle(reads.slice(0, half)), this.#settle(reads.slice(half))]);
        return;
      }
      for (const { entry, reject } of reads) {
        this.#fail(entry, error);
        reject(error);
      }
    }
  }

  /** @param {Entry[]} entries */
  async #read(entries) {
    const digests = entries.map(({ set }) => set.saved.digest || undefined);
    const queries = entries.map(({ set }, i) => ({ ...set.owner, digest: digests[i] }));
    const { sets } = await this.#request({ t: 'records', sets: queries, watch: true });
    const changed = entries.flatMap((entry, i) => {
      if (!sets[i].watched) entry.isFresh = false;
      if (entry.hasFailed) this.#onChange(entry.set.owner); // what was `unavailable` can be tried again
      entry.hasFailed = false;
      if (digests[i] && sets[i].digest === digests[i]) return [];
      return [{ entry, page: sets[i], digest: sets[i].digest, signed: [...sets[i].records ?? []] }];
    });
    for (let pages = 1; ; pages++) {
      const partial = changed.filter(({ page }) => page.more);
      if (partial.length === 0) break;
      if (pages > MAX_PAGES) throw new EncryptionError('unavailable');
      const next = partial.map(({ entry, page }) => ({ ...entry.set.owner, after: page.after }));
      const response = await this.#request({ t: 'records', sets: next });
      for (const [i, read] of partial.entries()) {
        read.page = response.sets[i];
        read.signed.push(...read.page.records ?? []);
      }
    }
    await Promise.all(changed.map(({ entry, signed, digest }) => this.#merge(entry, signed, digest)));
  }

  /**
   * @param {Entry} entry
   * @param {string[]} signed all that the server has
   * @param {string} [digest]
   */
  async #merge(entry, signed, digest) {
    const { set } = entry;
    const records = await set.parse(signed);
    const restores = Boolean(set.owner.conv) || set.owner.user === this.#user;
    await set.add(records, digest, restores);
    if (!restores) return;
    const onServer = new Set(records.map(({ id }) => id));
    const missing = set.records.filter(({ id }) => !onServer.has(id));
    const unsent = new Set(set.saved.unsent);
    try {
      await this.#uploadNew(set, missing.filter(({ id }) => unsent.has(id)));
      await this.#upload(set, missing.filter(({ id }) => !unsent.has(id)));
    } catch (error) {
      if (!['too_large', 'set_full'].includes(codeOf(error) ?? '')) this.#fail(entry, error);
    }
  }

  /**
   * Stores new records and uploads them, with any earlier ones of the user that failed. If that fails, a later read
   * uploads them.
   * @param {Owner} owner
   * @param {SignedRecord[]} records
   */
  async publish(owner, records) {
    const entry = this.#entry(owner);
    const { set, loaded } = entry;
    await loaded;
    if (records.length > 0) await (owner.conv ? set.add(records) : set.addOwn(records));
    const unsent = new Set(set.saved.unsent);
    try {
      if (owner.conv) await this.#upload(set, records);
      else await this.#uploadNew(set, set.records.filter(({ id }) => unsent.has(id)));
    } catch (error) {
      this.#fail(entry, error);
      throw error;
    }
  }

  /**
   * Uploads records of the user that the server has never had. Only these may use the reserve beyond its quota, so that
   * a thief can't prevent a revocation or a reset by filling the set.
   * @param {RecordSet} set
   * @param {SignedRecord[]} records
   */
  async #uploadNew(set, records) {
    if (records.length === 0) return;
    const fits = (/** @type {true | undefined} */ replace) => this.#upload(set, records, replace).then(
      () => true, (error) => (codeOf(error) === 'too_large' ? false : Promise.reject(error)));
    const isFull = !await fits(undefined);
    if (isFull && !await fits(true)) throw new EncryptionError('set_full');
    if (isFull) this.invalidate(set.owner);
    const sent = new Set(records.map(({ id }) => id));
    await set.update(({ unsent }) => ({ unsent: unsent?.filter((id) => !sent.has(id)) }));
  }

  /**
   * @param {RecordSet} set
   * @param {SignedRecord[]} records
   * @param {true} [replace]
   */
  async #upload({ owner: { conv } }, records, replace) {
    for (const batch of batchesOf(records)) await this.#request({ t: 'add_records', conv, records: batch, replace });
  }
}
