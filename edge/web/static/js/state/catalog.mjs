// Downloads a language's catalog, and stores it for the next start and for the service worker.

import { transfer } from '../shared/transfer.mjs';

/** @import { Texts } from '../shared/i18n.mjs' */

/**
 * @typedef {object} StoredCatalog the only one in this browser. worker.js reads it, and renews it after an upgrade
 * @property {string} language
 * @property {string} path from which it was downloaded, which names the version
 * @property {Texts} texts
 */

const CACHE = 'parley-catalog';
const KEY = '/catalog';
const PATIENCE = 2500; // ms for which the network may delay the start, if another version's catalog can stand in

/**
 * Returns a language's texts, or null if they are neither stored nor within reach.
 * @param {string} language
 * @returns {Promise<Texts | null>}
 */
export async function loadCatalog(language) {
  const path = new URL(`../../locales/${language}.json`, import.meta.url).pathname;
  const stored = await readStored().catch(() => undefined);
  if (stored?.path === path) return stored.texts;

  // Keys are English texts and IDs that never change their meaning, so any version's catalog is right.
  const standIn = stored?.language === language ? stored.texts : null;
  const downloaded = download(language, path).catch(() => standIn);
  if (!standIn) return downloaded;
  return Promise.race([downloaded, new Promise((resolve) => { setTimeout(resolve, PATIENCE, standIn); })]);
}

/** Removes the stored catalog, so that notifications are in English. */
export const forgetCatalog = () => globalThis.caches?.delete(CACHE).catch(() => {});

/** @returns {Promise<StoredCatalog | undefined>} */
const readStored = async () => (await globalThis.caches?.match(KEY, { cacheName: CACHE }))?.json();

/**
 * @param {string} language
 * @param {string} path
 * @returns {Promise<Texts>}
 */
async function download(language, path) {
  const response = await transfer(path);
  if (!response.ok) throw new Error(`${path}: status ${response.status}`);
  const texts = await response.json();

  const stored = new Response(JSON.stringify({ language, path, texts }));
  await globalThis.caches?.open(CACHE).then((cache) => cache.put(KEY, stored)).catch(() => {}); // it may be full
  return texts;
}
