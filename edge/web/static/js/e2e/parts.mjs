// What the screens of encryption have in common.

import { h } from '../shared/dom.mjs';
import { dialog, form } from '../views/view_dialog.mjs';

/** @returns {HTMLElement} */
export const betaNote = () => h('p', { class: 'hint' },
  'End-to-end encryption is in beta. It hasn’t had an independent security audit yet.');

/**
 * Returns a code in groups, which are easy to compare and to read aloud.
 * @param {string} code
 * @param {string} label
 * @returns {HTMLElement}
 */
export function codeBlock(code, label) {
  const groups = code.split(/[ -]/).map((group) => `${group} `);
  return h('div', { class: `e2e-code of-${groups.length}`, role: 'group', 'aria-label': label, translate: 'no' },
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
 * Asks before something that can't be undone, and resolves with whether it was done.
 * @param {string} title
 * @param {string[]} paragraphs
 * @param {string} label
 * @param {() => unknown} [work]
 * @returns {Promise<boolean>}
 */
export function confirmed(title, paragraphs, label, work = () => {}) {
  return new Promise((resolve) => {
    const el = form(label, async () => {
      await work();
      resolve(true);
      box.close();
    }, ...paragraphs.map((text) => h('p', {}, text)));
    el.classList.add('destructive');
    const box = dialog(title, el);
    box.addEventListener('close', () => resolve(false));
  });
}
