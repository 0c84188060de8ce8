// What the row of a message says and offers until the server has it.

import { h, icon } from '../shared/dom.mjs';
import { bytes, clip } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { needsFiles } from '../state/attachments.mjs';
import { awaitsOriginal, lacksFiles } from '../state/outbox.mjs';
import { measure, shownName } from './view_files.mjs';

/** @import { Client } from '../state/client.mjs' */

/** @typedef {ReturnType<typeof unsentFace>} Face */
/** @typedef {ReturnType<typeof unsentHandlers> & {cancel: (key: string) => void}} Handlers */

/** Why a forwarded message waits. */
export const ORIGINAL_UNAVAILABLE = t('Not sent yet. The original is temporarily unavailable, '
  + 'and will be forwarded when it’s back.');

/**
 * Says what has failed. A row of the type `failed` has no bubble to show that.
 * @param {{type?: string, kind: string, text?: string}} face
 */
function failureOf({ type, kind, text }) {
  if (type !== 'failed') return t('Not sent.');
  if (kind === 'message' && text) return t('Couldn’t send your reply “{text}”.', { text });
  if (kind === 'message') return t('Couldn’t send your reply.');
  if (kind === 'delete') return t('Couldn’t delete that.');
  if (kind === 'reaction') return t('Couldn’t add your reaction “{emoji}”.', { emoji: text ?? '' });
  return text ? t('Couldn’t save your edit “{text}”.', { text }) : t('Couldn’t save your edit.');
}

/**
 * @param {string} label
 * @param {() => void} onclick
 */
const link = (label, onclick) => h('button', { class: 'link unsent-action', type: 'button', onclick }, label);

/**
 * Returns what the buttons of the rows do.
 * @param {Client} client
 */
export const unsentHandlers = (client) => ({
  retry: (/** @type {string} */ key) => client.retry(key),
  discard: (/** @type {string} */ key) => client.discard(key),
  replaceFiles: (/** @type {string} */ key, /** @type {File[]} */ files) => {
    try {
      for (const upload of client.attachments.replace(key, files)) measure(upload);
    } catch (error) {
      client.on.notice(/** @type {Error} */ (error).message);
    }
  },
});

/**
 * Returns all that a row shows of an item of the outbox, apart from its progress.
 * @param {any} item
 * @param {Client} client
 */
export function unsentFace(item, client) {
  const { key: id, kind, text, state, error, batch } = item;
  return {
    id,
    state,
    error,
    batch,
    kind,
    text: text && clip(text, 240),
    status: statusOf(item, client),
    awaitsOriginal: awaitsOriginal(item),
    needsFiles: needsFiles(item),
    isWaiting: state === 'queued' || (state === 'sending' && item.left === null), // a first attempt is over too soon
    canRetry: !lacksFiles(item) || client.files.of(batch).length > 0,
  };
}

/**
 * Returns what a message is waiting for.
 * @param {any} item
 * @param {Client} client
 * @returns {string}
 */
function statusOf(item, { connection, files, outbox }) {
  if (connection.state !== 'online') return t('Waiting for connection…');
  if (item.state === 'uploading') {
    /** @type {{problem: string}[]} */
    const uploads = files.of(item.batch);
    if (uploads.length === 0) return t('Uploading in another tab…');
    return uploads.find(({ problem }) => problem)?.problem ?? t('Uploading…');
  }

  return outbox.waitingForUploads(item.conv).has(item) ? t('Waiting for an earlier upload…') : t('Sending…');
}

/**
 * Draws files that the server doesn't have.
 * @param {{files: {name: string, size: number}[], unsent: Face}} face
 * @param {Handlers} on
 */
export function unsentFiles({ files, unsent: { id, state, batch } }, on) {
  return h('ul', { class: 'files' },
    files.map(({ name, size }) => h('li', { class: 'file' },
      h('span', { class: 'file-icon' }, icon('file')),
      h('span', { class: 'file-name' },
        h('bdi', { lang: '' }, shownName(name)), ' ', h('span', { class: 'meta' }, bytes(size))))),
    state === 'uploading' && h('li', { class: 'upload' },
      h('progress', { 'data-batch': batch, 'aria-label': t('Upload progress') }),
      link(t('Cancel'), () => on.cancel(id))));
}

/**
 * Moves the progress bars in an element. Redrawing their rows instead would swallow a click on Cancel.
 * @param {Element} el
 * @param {Client} client
 */
export function showProgress(el, { files }) {
  if (!files.isBusy) return;
  for (const bar of el.querySelectorAll('progress')) {
    /** @type {{size: number, sent: number}[]} */
    const uploads = files.of(bar.dataset.batch);
    if (uploads.length === 0) continue;
    bar.max = uploads.reduce((sum, { size }) => sum + size, 0);
    bar.value = uploads.reduce((sum, { sent }) => sum + sent, 0);
  }
}

/**
 * Draws the status of a message.
 * @param {{at: string, unsent: Face}} face
 * @param {Handlers} on
 */
export function sending({ at, unsent }, on) {
  if (unsent.state === 'failed') return refused(unsent, on);
  if (unsent.awaitsOriginal) {
    return [h('span', {}, ORIGINAL_UNAVAILABLE), link(t('Cancel'), () => on.cancel(unsent.id))];
  }
  if (unsent.state === 'early') return h('time', {}, at);
  if (unsent.state === 'unconfirmed') {
    return h('span', { class: 'problem' }, t('Not confirmed. This came directly, and isn’t in your history.'));
  }
  const cancel = unsent.isWaiting && link(t('Cancel'), () => on.cancel(unsent.id));
  return [h('time', {}, at), h('span', {}, unsent.status), cancel];
}

/**
 * Draws why something wasn't sent, and what the user can do.
 * @param {Face} face
 * @param {Handlers} on
 */
export function refused(face, on) {
  const { id, error, text } = face;
  const onchange = () => input.files.length > 0 && on.replaceFiles(id, [...input.files]);
  /** @type {HTMLInputElement & {files: FileList}} */
  const input = h('input', { type: 'file', multiple: true, onchange });
  const choose = () => Object.assign(input, { value: '' }).click();

  return [
    h('span', { class: 'problem', role: 'alert' }, `${failureOf(face)} ${error}`),
    face.canRetry && link(t('Retry'), () => on.retry(id)),
    face.needsFiles && link(t('Attach again'), choose),
    face.needsFiles && text && link(t('Send text only'), () => on.replaceFiles(id, [])),
    link(t('Discard'), () => on.discard(id)),
  ];
}
