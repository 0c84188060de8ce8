// The files of messages in the outbox. Only the tab in which they were attached has their content, and keeps it until
// the message is sent.
//
// Other tabs ask whether that tab is still there: they store a question, which it removes. Web Locks would need HTTPS,
// and a heartbeat would need timers, which hidden tabs delay.

import { lacksFiles } from './outbox.mjs';
import { t } from '../shared/i18n.mjs';

/** @import { Client } from './client.mjs' */

/**
 * @typedef {object} Item an item of the outbox
 * @property {string} key
 * @property {string} conv
 * @property {string} state
 * @property {{id?: string, name: string, size: number}[]} [files] without IDs until all are uploaded
 * @property {string} batch the name of its uploads in Files
 * @property {boolean} [isUploading] they hadn't ended when it was stored
 * @property {boolean} [hasLostFiles] the server may no longer have them, as after a failover
 */
/** @typedef {{name: string, size: number, state: string, problem: string, ended: Promise<void>}} Upload */

const ANSWER_WITHIN = 5000; // ms
const GONE = 'gone'; // in place of a question
const INTERRUPTED = t('The upload was interrupted.');

export class Attachments {
  #client;
  /** @type {Set<string>} the batches of this tab */
  #own = new Set();
  /** @type {Set<string>} the batches of other tabs about which a question is open */
  #asked = new Set();
  #hasLeft = false;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /**
   * Adds a message to the outbox, with the files of its draft, and returns its item.
   * @param {any} message
   * @param {string} draft
   */
  add(message, draft) {
    const { outbox, files, env } = this.#client;
    const batch = env.uuid();
    const item = outbox.add(message, uploading(batch, files.of(draft)));
    files.move(draft, batch);
    this.#watch(batch);
    return item;
  }

  /**
   * Uploads again what a failed message lacks, if this tab has its files.
   * @param {string} key
   */
  retry(key) {
    const item = this.#failed(key);
    if (!item || !this.#own.has(item.batch) || !needsFiles(item)) return;

    const isMissing = (/** @type {Upload} */ { state }) => item.hasLostFiles || state === 'failed';
    this.#client.files.restart(item.batch, isMissing);
    this.#resume(item, item.batch);
  }

  /**
   * Sends a failed message with other files, or with none. It throws if they exceed a limit.
   * @param {string} key
   * @param {File[]} chosen
   * @returns {Upload[]}
   */
  replace(key, chosen) {
    const { files, env, sender } = this.#client;
    const item = this.#failed(key);
    if (!item) return [];

    const batch = env.uuid();
    if (chosen.length > 0) {
      files.add(batch, chosen, item.conv);
      this.#resume(item, batch);
    } else this.#end(item, { state: 'queued', error: '', files: undefined, batch: '' });
    sender.flush();
    return files.of(batch);
  }

  /** Gives each message the state of its uploads, and ends the uploads that have no message any more. */
  update() {
    if (this.#hasLeft) return;
    const { outbox, files, store } = this.#client;
    /** @type {Item[]} */
    const items = outbox.items;

    for (const item of items.filter(({ isUploading }) => isUploading)) {
      if (this.#own.has(item.batch)) this.#updateOwn(item);
      else this.#updateForeign(item);
    }

    for (const batch of this.#own) {
      store.set(this.#questionOf(batch), null);
      if (items.some((item) => item.batch === batch)) continue;
      this.#own.delete(batch);
      files.drop(batch);
    }
    for (const batch of this.#asked) {
      if (items.some((item) => item.batch === batch && item.isUploading)) continue;
      this.#asked.delete(batch);
      store.set(this.#questionOf(batch), null);
    }
  }

  /** Tells other tabs, and the next page in this one, not to wait for this page's uploads. */
  leave() {
    this.#hasLeft = true;
    for (const { batch, isUploading } of this.#client.outbox.items) {
      if (isUploading && this.#own.has(batch)) this.#client.store.set(this.#questionOf(batch), GONE);
    }
  }

  /** Undoes `leave` for a page that the browser has kept and shows again. */
  comeBack() {
    this.#hasLeft = false;
    this.#client.sender.flush();
  }

  /** Leaves for good. */
  stop() {
    this.update(); // after a sign-out, that removes this tab's questions
    this.leave();
    for (const batch of this.#own) this.#client.files.drop(batch);
  }

  /** @param {string} key */
  #failed(key) {
    return this.#client.outbox.items.find((/** @type {Item} */ item) => item.key === key && item.state === 'failed');
  }

  /** @param {string} batch */
  #questionOf(batch) {
    return `uploading.${this.#client.me}/${batch}`;
  }

  /** @param {string} batch */
  #watch(batch) {
    this.#own.add(batch);
    for (const { ended } of this.#client.files.of(batch)) ended.then(() => this.#client.sender.flush());
  }

  /**
   * @param {Item} item
   * @param {string} batch
   */
  #resume(item, batch) {
    this.#client.outbox.change(item, uploading(batch, this.#client.files.of(batch)));
    this.#watch(batch);
  }

  /**
   * @param {Item} item
   * @param {object} outcome
   */
  #end(item, outcome) {
    this.#client.outbox.change(item, { isUploading: false, hasLostFiles: false, ...outcome });
  }

  /** @param {Item} item */
  #updateOwn(item) {
    const { files } = this.#client;
    /** @type {Upload[]} */
    const uploads = files.of(item.batch);
    const failed = uploads.find(({ state }) => state === 'failed');

    if (failed) {
      const error = `${t('Couldn’t upload “{name}”.', { name: failed.name })} ${failed.problem}`;
      this.#end(item, { state: 'failed', error });
    } else if (uploads.some(({ state }) => state !== 'done')) item.state = 'uploading';
    else this.#end(item, { state: 'queued', error: '', files: files.describe(item.batch) });
  }

  /** @param {Item} item its failure isn't stored, so a tab that was only frozen can go on */
  #updateForeign(item) {
    const isGone = this.#client.store.get(this.#questionOf(item.batch)) === GONE;
    item.state = isGone ? 'failed' : 'uploading';
    if (!this.#asked.has(item.batch)) this.#ask(item.batch);
  }

  /** @param {string} batch */
  #ask(batch) {
    const { store, env, sender } = this.#client;
    const name = this.#questionOf(batch);
    const question = store.get(name) ?? env.uuid(); // a third tab may have asked
    store.set(name, question);
    this.#asked.add(batch);

    this.#client.after(() => {
      if (!this.#asked.delete(batch) || this.#hasLeft) return;
      if (store.get(name) === question) store.set(name, GONE);
      sender.flush();
    }, ANSWER_WITHIN);
  }
}

/**
 * Reports whether a failed message may need its files uploaded again.
 * @param {Item} item
 */
export const needsFiles = ({ files, hasLostFiles }) => Boolean(hasLostFiles) || lacksFiles({ files });

/**
 * Returns the fields of a message that waits for uploads. The server refuses files without IDs, so the text can't
 * go out alone.
 * @param {string} batch
 * @param {Upload[]} uploads
 */
function uploading(batch, uploads) {
  const files = uploads.map(({ name, size }) => ({ name, size, type: '' }));
  return { state: 'uploading', isUploading: true, hasLostFiles: false, batch, files, error: INTERRUPTED };
}
