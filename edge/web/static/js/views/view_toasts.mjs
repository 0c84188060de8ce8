// Short messages above the page.

import { h, iconButton } from '../shared/dom.mjs';

const SHOWN_FOR = 6000; // ms
const MOST = 3;

const toasts = /** @type {HTMLElement} */ (document.getElementById('notices'));

/**
 * Shows a message for a few seconds.
 * @param {string | Node} message
 * @returns {HTMLElement}
 */
export function notice(message) {
  const el = h('div', { class: 'toast', dir: 'auto' }, message, iconButton('close', 'Dismiss', () => el.remove()));
  toasts.append(el);
  while (toasts.children.length > MOST) toasts.firstChild?.remove();
  setTimeout(() => el.remove(), SHOWN_FOR);
  return el;
}

/** @param {{message: string}} error */
export const showError = ({ message }) => { notice(message); };
