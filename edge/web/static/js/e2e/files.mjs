// The files of encrypted conversations. The page encrypts them before the upload, and decrypts them into blob URLs.

import { explain } from '../shared/errors.mjs';
import { t } from '../shared/i18n.mjs';
import { mediaKind } from '../shared/media.mjs';
import { transfer } from '../shared/transfer.mjs';
import { isEncrypted } from '../state/encrypted.mjs';
import { decryptFile, encryptedSize, encryptFile } from './protocol.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * @typedef {object} SealedFile as its message describes it
 * @property {string} id
 * @property {string} name
 * @property {string} type
 * @property {number} size
 * @property {string} identity its key
 * @property {number} [width]
 * @property {number} [height]
 */

const OPAQUE = 'application/octet-stream';
const MAX_SHOWN = 25 * 2 ** 20; // bytes of a file that is downloaded without a click
const MAX_HELD = 256 * 2 ** 20; // bytes of decrypted files
const PATIENCE = 150_000; // ms; the server may first have to get a file from another region
const DAMAGED = t('This file is damaged and can’t be decrypted. Ask the sender to share it again.');

/**
 * Returns a file as the page treats it. The server hasn't checked its type, and a blob has the page's origin, so only
 * the types that can't run scripts remain. There are no thumbnails either, so large media become downloads.
 * @param {SealedFile} file
 * @returns {SealedFile}
 */
export function shownFile({ id, name, type, size = 0, identity, width, height }) {
  const isShown = mediaKind(type) && size <= MAX_SHOWN;
  return { id, name: name || 'file', type: isShown ? type : OPAQUE, size, identity, width, height };
}

export class SealedFiles {
  #client;
  /** @type {Map<string, {url: Promise<string>, size: number}>} the latest used last */
  #held = new Map();
  #copies = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /**
   * Returns what to upload in place of a file, and its key.
   * @param {Blob} content
   */
  async encrypt(content) {
    try {
      const { identity, stream } = await encryptFile(content.stream());
      return { identity, file: new File([await new Response(stream).blob()], 'encrypted', { type: OPAQUE }) };
    } catch {
      throw new Error(t('Couldn’t read this file. Attach it again.'));
    }
  }

  /**
   * Resolves with the URL of a decrypted file.
   * @param {string} conv
   * @param {SealedFile} file
   */
  url(conv, file) {
    const name = JSON.stringify([conv, file]);
    const entry = this.#held.get(name)
      ?? { url: this.#download(conv, file).then(URL.createObjectURL), size: file.size };
    entry.url.catch(() => this.#held.delete(name));
    this.#held.delete(name);
    this.release(MAX_HELD - entry.size);
    this.#held.set(name, entry);
    return entry.url;
  }

  /**
   * Forgets the decrypted files that were used longest ago.
   * @param {number} most the bytes that may stay
   */
  release(most) {
    let total = [...this.#held.values()].reduce((sum, { size }) => sum + size, 0);
    for (const [name, { url, size }] of this.#held) {
      if (total <= most) return;
      total -= size;
      this.#held.delete(name);
      url.then(URL.revokeObjectURL, () => {});
    }
  }

  /**
   * Uploads the files of a message again for an encrypted conversation, since the server can't forward them.
   * @param {string} from
   * @param {SealedFile[] | undefined} files
   * @param {string} to
   */
  async copy(from, files, to) {
    if (!files) return undefined;
    const { files: uploads } = this.#client;
    const draft = `copy ${++this.#copies}`;
    const blobs = await Promise.all(files.map((file) => this.#download(from, file)));
    uploads.add(draft, blobs.map((blob, i) => new File([blob], files[i].name, { type: files[i].type })), to);
    await Promise.all(uploads.of(draft).map((/** @type {any} */ { ended }) => ended));
    const failed = uploads.of(draft).find((/** @type {any} */ { state }) => state !== 'done');
    const copies = uploads.describe(draft);
    uploads.drop(draft);
    if (failed) throw new Error(failed.problem);
    return copies.map((/** @type {SealedFile} */ copy, /** @type {number} */ i) => (
      { ...copy, width: files[i].width, height: files[i].height }));
  }

  /**
   * @param {string} conv
   * @param {SealedFile} file
   */
  async #download(conv, file) {
    const { files } = this.#client;
    const lost = () => { throw new Error(explain({ code: 'lost' })); };
    const response = await transfer(await files.url(conv, file.id), { patience: PATIENCE }).catch(lost);
    if (!response.ok) throw new Error(t('Couldn’t download this file. Try again in a moment.'));
    if (!isEncrypted(conv)) return response.blob().catch(lost);
    if (Number(response.headers.get('Content-Length')) > 2 * encryptedSize(file.size)) { // the sender has lied
      await response.body?.cancel();
      throw new Error(DAMAGED);
    }
    const sealed = await response.blob().catch(lost);
    try {
      const plain = await new Response(await decryptFile(sealed.stream(), file.identity)).blob();
      return plain.slice(0, plain.size, shownFile(file).type);
    } catch {
      throw new Error(DAMAGED);
    }
  }
}
