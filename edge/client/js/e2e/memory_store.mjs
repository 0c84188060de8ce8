/** @import { Store } from './index.js' */

/**
 * Returns a store that lasts as long as the process.
 * @returns {Store}
 */
export function memoryStore() {
  /** @type {Map<string, unknown>} */
  const values = new Map();
  return {
    holdsCryptoKeys: true,
    get: async (key) => values.get(key),
    update: async (key, change) => values.set(key, change(values.get(key))).get(key),
    delete: async (key) => { values.delete(key); },
    keys: async (prefix) => [...values.keys()].filter((key) => key.startsWith(prefix)),
    clear: async () => values.clear(),
  };
}
