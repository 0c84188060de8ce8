// Short messages above the page.

import { h, iconButton } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

const SHOWN_FOR = 6000; // ms
const MOST = 3;
const GAP = 8; // px around the toasts

const toasts = /** @type {HTMLElement} */ (document.getElementById('notices'));

/** Fits the toasts between the unread bar and the composer, while such a bar shows. */
function place() {
  const bar = [...document.querySelectorAll('.missed')].findLast((el) => el.clientHeight > 0);
  toasts.classList.toggle('below-bar', Boolean(bar));
  if (!bar?.parentElement) return;

  const top = bar.getBoundingClientRect().bottom + GAP;
  toasts.style.setProperty('--top', `${top}px`);
  toasts.style.setProperty('--space', `${bar.parentElement.getBoundingClientRect().bottom - top}px`);
}

/**
 * Keeps the toasts off an unread bar, as it comes and goes, or moves with the timeline around it.
 * @param {HTMLElement} bar
 */
export function keepUncovered(bar) {
  const layout = new ResizeObserver(place);
  layout.observe(bar);
  queueMicrotask(() => bar.parentElement && layout.observe(bar.parentElement)); // once its view is assembled
}

/**
 * Shows a message until the user dismisses it.
 * @param {(string | Node)[]} content
 * @returns {HTMLElement}
 */
export function lastingNotice(...content) {
  const el = h('div', { class: 'toast', dir: 'auto' }, content, iconButton('close', t('Dismiss'), () => el.remove()));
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
