// What the screens of encryption have in common.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** @returns {HTMLElement} */
export const betaNote = () => h('p', { class: 'hint' },
  t('End-to-end encryption is in beta. It hasn’t had an independent security audit yet.'));

/**
 * Returns a code in groups, which are easy to compare and to read aloud.
 * @param {string} code
 * @param {string} label
 * @returns {HTMLElement}
 */
export function codeBlock(code, label) {
  const groups = code.split(/[ -]/).map((group) => `${group} `);
  return h('div',
    { class: `e2e-code of-${groups.length}`, role: 'group', 'aria-label': label, translate: 'no', dir: 'ltr' },
    groups.map((group) => h('span', {}, group)));
}

/**
 * @param {string} label
 * @param {() => unknown} onclick
 * @param {string} [style]
 * @returns {HTMLElement}
 */
export const button = (label, onclick, style = 'link') => h('button', { class: style, type: 'button', onclick }, label);

/**
 * @param {string} label
 * @param {[string, string][]} entries each a name and a detail
 * @returns {HTMLElement}
 */
export const listOf = (label, entries) => h('ul', { class: 'e2e-kept', 'aria-label': label },
  entries.map(([name, detail]) => h('li', {}, h('strong', {}, h('bdi', {}, name)), h('bdi', {}, detail))));

/**
 * Returns the members for whom the user is about to vouch, each with who added them.
 * @param {string} label
 * @param {Client} client
 * @param {Conversation} c
 * @param {{user: string, addedBy?: string}[]} members
 */
export const memberList = (label, { profiles }, c, members) => listOf(label, members.map(({ user, addedBy }) => [
  profiles.name(user, c.id),
  addedBy ? t('Added by {name}', { name: addedBy }) : t('No member has added their current key'),
]));

/**
 * Asks before something that can't be undone, and resolves with whether it was done. If the dialog is closed during
 * the work, it still waits for that.
 * @param {string} title
 * @param {(string | HTMLElement)[]} paragraphs
 * @param {string} label
 * @param {() => unknown} [work]
 * @returns {Promise<boolean>}
 */
export function confirmed(title, paragraphs, label, work = () => {}) {
  return new Promise((resolve) => {
    let outcome = Promise.resolve(false);
    const el = form(label, async () => {
      const working = Promise.resolve().then(work);
      outcome = working.then(() => true, () => false);
      await working;
      box.close();
    }, ...paragraphs.map((part) => (typeof part === 'string' ? h('p', {}, part) : part)));
    el.classList.add('destructive');
    const box = dialog(title, el);
    box.addEventListener('close', () => resolve(outcome));
  });
}
