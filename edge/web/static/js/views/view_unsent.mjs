// What the row of a message says and offers until the server has it.

import { h } from '../shared/dom.mjs';
import { clip } from '../shared/format.mjs';

/** @typedef {ReturnType<typeof failed>} Face */
/** @typedef {{retry: (key: string) => void, discard: (key: string) => void}} Handlers */

/** @type {Record<string, string>} */
const ACTIONS = {
  message: 'send your reply', edit: 'save your edit', delete: 'delete that', reaction: 'add your reaction',
};

/** @param {{unsent: any}} event */
export function failed({ unsent: { key: id, kind, text, error } }) {
  return { id, error, what: ACTIONS[kind], text: text && clip(text, 240) };
}

/**
 * Draws the status of a message.
 * @param {{at: string, unsent: Face & {state: string, online: boolean}}} face
 * @param {Handlers} on
 */
export function sending({ at, unsent }, on) {
  if (unsent.state === 'failed') return refused(unsent, on);
  if (unsent.state === 'early') return h('time', {}, at);
  if (unsent.state === 'unconfirmed') {
    return h('span', { class: 'problem' }, 'Not confirmed. This came directly, and isn’t in your history.');
  }
  return [h('time', {}, at), h('span', {}, unsent.online ? 'Sending…' : 'Waiting for connection…')];
}

/**
 * Draws why something wasn't sent, and what the user can do.
 * @param {Face} face
 * @param {Handlers} on
 */
export function refused({ id, error }, on, summary = 'Not sent.') {
  return [h('span', { class: 'problem', role: 'alert' }, `${summary} ${error}`),
    h('button', { class: 'link', type: 'button', onclick: () => on.retry(id) }, 'Retry'),
    h('button', { class: 'link', type: 'button', onclick: () => on.discard(id) }, 'Discard')];
}
