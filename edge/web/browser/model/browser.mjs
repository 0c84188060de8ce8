// What tabs share, and what outlasts a reload: as much of its storage and notifications as the state code uses.

/** @import { Network } from './network.mjs' */

export class Browser {
  /** @type {Map<string, string>} localStorage */
  local = new Map();
  /** The records in IndexedDB, by conversation. */
  archive = new Map();
  /** @type {Map<object, EventTarget>} the window of each tab that gets storage events, by its localStorage */
  windows = new Map();
  /** Whether localStorage takes no more. */
  isFull = false;
  /** The service worker's registration. */
  worker = new Worker();
  /** @type {Set<string>} the conversation and ID of each event that has been on screen */
  seen = new Set();
  keys = 0;

  /**
   * @param {Network} network
   * @param {(f: () => void, ms: number) => void} after
   * @param {boolean} [isPrivate] whether it is a further browser, without an archive or files
   */
  constructor(network, after, isPrivate = false) {
    this.network = network;
    this.after = after;
    this.isPrivate = isPrivate;
    if (isPrivate) return;

    globalThis.indexedDB = indexedDBOf(this.archive, after);
    globalThis.IDBKeyRange = { bound: () => 'all' };
    globalThis.StorageEvent = StorageEvent;
    Object.defineProperty(globalThis, 'navigator', { value: { locks: { request: async (_name, f) => f() } } });
    globalThis.fetch = async (url, { headers }) => {
      const response = await network.put({ url, headers });
      return new Response(response.text, response);
    };
  }

  /** Returns the localStorage of a new tab. */
  newStorage() {
    const storage = storageOf(this.local, (change) => {
      if (this.isFull && change.newValue !== null) throw new Error('QuotaExceededError');

      for (const storageArea of this.windows.keys()) {
        const event = new StorageEvent('storage', { ...change, storageArea });
        if (storageArea !== storage) this.after(() => this.windows.get(storageArea)?.dispatchEvent(event), 1);
      }
    });
    return storage;
  }
}

/**
 * Returns a Storage. Like a browser's, it also has its items as properties.
 * @param {Map<string, string>} items
 * @param {(change: {key: string, oldValue: string | null, newValue: string | null}) => void} [beforeChange]
 */
export function storageOf(items, beforeChange = () => {}) {
  const setItem = (key, newValue) => {
    const oldValue = items.get(key) ?? null;
    if (newValue === oldValue) return;

    beforeChange({ key, oldValue, newValue });
    if (newValue === null) items.delete(key);
    else items.set(key, newValue);
  };
  const methods = {
    get length() { return items.size; },
    key: (i) => [...items.keys()][i],
    getItem: (key) => items.get(key) ?? null,
    setItem,
    removeItem: (key) => setItem(key, null),
  };

  return new Proxy({}, {
    get: (_, name) => methods[name] ?? items.get(name),
    ownKeys: () => [...items.keys()],
    getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }),
  });
}

class StorageEvent extends Event {
  constructor(type, fields) {
    super(type);
    Object.assign(this, fields);
  }
}

/** The notifications of a service worker. A new one replaces the one with its tag. */
class Worker {
  /** @type {Map<string, {data: object, close: () => void}>} by tag */
  shown = new Map();

  async showNotification(_title, { tag, data }) {
    this.shown.set(tag, { data, close: () => this.shown.delete(tag) });
  }

  async getNotifications() {
    return [...this.shown.values()];
  }
}

/** Returns an IndexedDB with one object store, for one user. Deleting all of it takes a moment. */
function indexedDBOf(records, after) {
  const request = (result) => {
    const pending = { result };
    queueMicrotask(() => pending.onsuccess?.());
    return pending;
  };

  const newTransaction = () => {
    let work = Promise.resolve();
    const clear = () => { work = new Promise((resolve) => { after(resolve, 5); }).then(() => records.clear()); };
    const transaction = { commit: () => work.then(() => transaction.oncomplete?.()) };
    transaction.objectStore = () => ({
      transaction,
      getAll: () => request(structuredClone([...records.values()])),
      put: (record) => records.set(record.id, structuredClone(record)),
      delete: (key) => (key === 'all' ? clear() : records.delete(key[1])),
    });
    return transaction;
  };
  return { open: () => request({ transaction: newTransaction, close: () => {} }) };
}
