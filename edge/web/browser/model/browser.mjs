// What tabs share, and what outlasts a reload: as much of localStorage and IndexedDB as the state code uses.

/** @import { Network } from './network.mjs' */

export class Browser {
  /** @type {Map<string, string>} localStorage */
  local = new Map();
  /** The records in IndexedDB, by conversation. */
  archive = new Map();
  /** @type {Map<object, (event: object) => void>} the listener for storage events of each tab's localStorage */
  listeners = new Map();
  /** @type {Set<string>} the conversation and ID of each event that has been on screen */
  seen = new Set();
  keys = 0;

  /**
   * @param {Network} network
   * @param {(f: () => void, ms: number) => void} after
   */
  constructor(network, after) {
    this.network = network;
    this.after = after;
    globalThis.indexedDB = indexedDBOf(this.archive);
    globalThis.IDBKeyRange = { bound: () => 'all' };
    globalThis.fetch = async (url, { headers }) => {
      const { text, status } = await network.put({ url, headers });
      return new Response(text, { status });
    };
  }

  /** Returns the localStorage of a new tab. */
  newStorage() {
    const { local } = this;
    const change = (key, newValue) => {
      const oldValue = local.get(key) ?? null;
      if (newValue === oldValue) return;
      if (newValue === null) local.delete(key);
      else local.set(key, newValue);

      for (const storageArea of this.listeners.keys()) {
        const event = { key, oldValue, newValue, storageArea };
        if (storageArea !== storage) this.after(() => this.listeners.get(storageArea)?.(event), 1);
      }
    };
    const storage = {
      get length() { return local.size; },
      key: (i) => [...local.keys()][i],
      getItem: (key) => local.get(key) ?? null,
      setItem: change,
      removeItem: (key) => change(key, null),
    };
    return storage;
  }
}

/** Returns an IndexedDB with one object store, for one user. */
function indexedDBOf(records) {
  const request = (result) => {
    const pending = { result };
    queueMicrotask(() => pending.onsuccess?.());
    return pending;
  };

  const newTransaction = () => {
    const transaction = { commit: () => queueMicrotask(() => transaction.oncomplete?.()) };
    transaction.objectStore = () => ({
      transaction,
      getAll: () => request(structuredClone([...records.values()])),
      put: (record) => records.set(record.id, structuredClone(record)),
      delete: (key) => (key === 'all' ? records.clear() : records.delete(key[1])),
    });
    return transaction;
  };
  return { open: () => request({ transaction: newTransaction, close: () => {} }) };
}
