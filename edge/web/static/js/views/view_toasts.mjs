// Short messages above the page.

import { h, iconButton } from '../shared/dom.mjs';

const SHOWN_FOR = 6000; // ms
const MOST = 3;

const toasts = /** @type {HTMLElement} */ (document.getElementById('notices'));

/**
 * Shows a message until the user dismisses it.
 * @param {(string | Node)[]} content
 * @returns {HTMLElement}
 */
export function lastingNotice(...content) {
  const el = h('div', { class: 'toast', dir: 'auto' }, content, iconButton('close', 'Dismiss', () => el.remove()));
  toasts.append(el);
  return el;
}

/**
 * Shows a message for a few seconds.
 * @param {string | Node} message
 * @returns {HTMLElement}
 */
export function notice(message) {
  const el = lastingNotice(message);
  el.classList.add('brief');
  for (const old of [...toasts.querySelectorAll('.brief')].slice(0, -MOST)) old.remove();
  setTimeout(() => el.remove(), SHOWN_FOR);
  return el;
}

/** @param {{message: string}} error */
export const showError = ({ message }) => { notice(message); };
