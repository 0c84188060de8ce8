// Where received files are written: to a file that the user picks, or else to the origin's private file system, from
// which the browser downloads them. The page never opens one.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { uuid } from '../shared/random.mjs';

/** @import { Sink } from './transfer.mjs' */

const PREFIX = 'received-'; // of the private copies, and of the locks that say which are in use
const KEEP_FOR = 60_000; // ms for which a released copy stays, because no page can tell when a download has ended
const SLOW_DISK = 5000; // bytes per ms, by which that time grows

/**
 * Returns the place for a file, or null if the user cancels. Call it from a click. It throws a sentence for the user.
 * @param {string} name a safe one
 * @returns {Promise<Sink | null>}
 */
export async function openSink(name) {
  const { showSaveFilePicker: pick, FileSystemFileHandle: Handle } = /** @type {any} */ (window);
  if (!window.isSecureContext) throw new Error(t('Receiving files needs a secure connection. Open Parley over HTTPS.'));
  if (!Handle?.prototype.createWritable) {
    throw new Error(t('This browser can’t receive files. Update it, or try another one.'));
  }
  try {
    return await (pick ? pickedSink(await pick({ suggestedName: name, startIn: 'downloads' })) : privateSink(name));
  } catch (/** @type {any} */ error) {
    if (error.name === 'AbortError') return null;
    const sentence = pick
      ? t('Couldn’t save this file. Choose another folder.')
      : t('Couldn’t save this file. Free up some space, or use a window that isn’t private.');
    throw new Error(sentence, { cause: error });
  }
}

/** Removes the private copies that no open page uses. */
export async function sweep() {
  const folder = await navigator.storage.getDirectory();
  for await (const name of folder.keys()) {
    if (!name.startsWith(PREFIX)) continue;
    await navigator.locks.request(name, { ifAvailable: true }, (lock) => lock && remove(folder, name));
  }
}

/**
 * @param {FileSystemFileHandle & {remove?: () => Promise<void>}} handle
 * @returns {Promise<Sink>}
 */
async function pickedSink(handle) {
  const stream = await handle.createWritable(); // the file gets its content only when this closes
  return {
    write: (bytes) => stream.write(bytes),
    close: () => stream.close(),
    async abort() {
      await stream.abort().catch(() => {});
      if ((await handle.getFile()).size === 0) await handle.remove?.(); // the picker has created it
    },
  };
}

/**
 * @param {string} name
 * @returns {Promise<Sink>}
 */
async function privateSink(name) {
  const folder = await navigator.storage.getDirectory();
  const entry = `${PREFIX}${uuid()}`;
  /** @type {(value?: unknown) => void} */
  const unlock = await new Promise((locked, failed) => {
    navigator.locks.request(entry, () => new Promise(locked)).catch(failed);
  });
  const handle = await folder.getFileHandle(entry, { create: true });
  const stream = await handle.createWritable();
  let [href, size, isAborted] = ['', 0, false];
  const download = () => h('a', { href, download: name }).click();
  const discard = async () => {
    URL.revokeObjectURL(href);
    await remove(folder, entry);
    unlock();
  };
  return {
    write: (bytes) => stream.write(bytes),
    async close() {
      await stream.close();
      const file = await handle.getFile();
      if (isAborted) return;
      size = file.size;
      // The URL has the page's origin. With this type, a browser that is sent there saves the file, and never shows it.
      href = URL.createObjectURL(file.slice(0, size, 'application/octet-stream'));
      download();
    },
    async abort() {
      isAborted = true;
      await stream.abort().catch(() => {});
      await discard();
    },
    download,
    release: () => { setTimeout(discard, KEEP_FOR + size / SLOW_DISK); },
  };
}

/**
 * Removes a private copy. If that fails, the next sweep does it.
 * @param {FileSystemDirectoryHandle} folder
 * @param {string} name
 */
const remove = (folder, name) => folder.removeEntry(name).catch(() => {});
