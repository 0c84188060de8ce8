import { isKeychain } from './keychain.mjs';

/** @import { Store } from './index.js' */

const VALUES = 'values';

/**
 * Returns a store in the browser's IndexedDB. All tabs of an origin share it, and so are one device.
 * @param {string} user
 * @returns {Store}
 */
export function indexedDBStore(user) {
  const name = `parley-e2e/${user}`;
  /** @type {Promise<IDBDatabase> | undefined} */
  let database;
  /** @type {BroadcastChannel | undefined} */
  let channel;

  /** @returns {Promise<IDBDatabase>} */
  const open = () => new Promise((resolve, reject) => {
    const request = indexedDB.open(name, 1);
    const forget = () => { database = undefined; };
    request.onupgradeneeded = () => request.result.createObjectStore(VALUES);
    request.onerror = () => {
      forget();
      reject(request.error);
    };
    request.onsuccess = () => {
      request.result.onclose = forget;
      request.result.onversionchange = () => {
        request.result.close();
        forget();
      };
      resolve(request.result);
    };
  });

  /**
   * Resolves with the result of a request once its transaction has committed.
   * @param {IDBTransactionMode} mode
   * @param {(values: IDBObjectStore) => IDBRequest} access
   * @param {IDBTransactionDurability} durability
   * @returns {Promise<any>}
   */
  async function transact(mode, access, durability = 'default') {
    const transaction = (await (database ??= open())).transaction(VALUES, mode, { durability });
    const request = access(transaction.objectStore(VALUES));
    return new Promise((resolve, reject) => {
      transaction.oncomplete = () => resolve(request.result);
      transaction.onabort = () => reject(transaction.error);
    });
  }

  return {
    holdsCryptoKeys: true,
    get: (key) => transact('readonly', (values) => values.get(key)),
    async update(key, change) {
      let value;
      await transact('readwrite', (values) => {
        const request = values.get(key);
        request.onsuccess = () => values.put(value = change(request.result), key);
        return request;
      }, isKeychain(key) ? 'strict' : 'default');
      channel?.postMessage(key);
      return value;
    },
    delete: (key) => transact('readwrite', (values) => values.delete(key)),
    keys: (prefix) => transact('readonly', (values) => values.getAllKeys(IDBKeyRange.bound(prefix, `${prefix}\uffff`))),
    async clear() {
      await transact('readwrite', (values) => values.clear(), 'strict');
      channel?.postMessage('');
    },
    lock: async (run) => await navigator.locks.request(name, run),
    watch(onChange) {
      const own = channel = new BroadcastChannel(name);
      own.onmessage = ({ data }) => onChange(data);
      return () => {
        own.close();
        if (channel === own) channel = undefined;
      };
    },
  };
}
