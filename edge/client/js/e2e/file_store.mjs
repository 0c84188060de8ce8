import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

/** @import { Store } from './index.js' */

const SUFFIX = '.e2e.json';

/**
 * Returns the name of a key's file. Capitals are escaped too, for file systems that ignore case.
 * @param {string} key
 */
function nameOf(key) {
  const escape = (/** @type {string} */ char) => `%${char.charCodeAt(0).toString(16).padStart(2, '0')}`;
  return key.replace(/[^a-z0-9_.\u0080-\uffff-]/g, escape) + SUFFIX;
}

/**
 * Returns a store in a directory, for one process at a time. Only its owner can read the files, which hold this
 * device's private keys.
 * @param {string} directory
 * @returns {Store}
 */
export function fileStore(directory) {
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();

  /**
   * Runs a change after those before it.
   * @template T
   * @param {() => Promise<T>} change
   */
  function inTurn(change) {
    const done = last.then(change);
    last = done.catch(() => {});
    return done;
  }

  /** @param {NodeJS.ErrnoException} error */
  function ignoreMissing(error) {
    if (error.code !== 'ENOENT') throw error;
    return undefined;
  }

  /** @param {string} key */
  const pathOf = (key) => join(directory, nameOf(key));

  /** @param {string} key */
  async function get(key) {
    const json = await readFile(pathOf(key), 'utf8').catch(ignoreMissing);
    try {
      return json === undefined ? undefined : JSON.parse(json);
    } catch {
      throw new Error(`${pathOf(key)} is damaged: want JSON`); // the parser's message could quote a key
    }
  }

  const names = async () => await readdir(directory).catch(ignoreMissing) ?? [];

  return {
    holdsCryptoKeys: false,
    get,
    update: (key, change) => inTurn(async () => {
      const value = change(await get(key));
      await mkdir(directory, { recursive: true, mode: 0o700 });
      await writeFile(`${pathOf(key)}.new`, JSON.stringify(value), { mode: 0o600, flush: true });
      await rename(`${pathOf(key)}.new`, pathOf(key));
      return value;
    }),
    delete: (key) => inTurn(() => rm(pathOf(key), { force: true })),
    keys: async (prefix) => (await names()).filter((name) => name.endsWith(SUFFIX))
      .map((name) => decodeURIComponent(name.slice(0, -SUFFIX.length))).filter((key) => key.startsWith(prefix)),
    clear: () => inTurn(async () => {
      for (const name of await names()) if (name.includes(SUFFIX)) await rm(join(directory, name));
    }),
  };
}
