// What the tabs of the details panel have in common.

import { h, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';

/** @import { Lookup } from '../state/lookup.mjs' */

/** @type {Record<string, string>} */
export const PRESENCE = { online: t('Online'), away: t('Away') };

/**
 * Asks before something that is hard to undo. The focus starts on the button that closes the question.
 * @param {string} title
 * @param {(string | HTMLElement | false)[]} consequences
 * @param {string} label
 * @param {() => Promise<unknown>} work
 * @param {HTMLElement | false} [choice] a control below the consequences
 */
export function confirm(title, consequences, label, work, choice = false) {
  const el = form(label, async () => {
    await work();
    box.close();
  }, h('p', {}, consequences), choice);
  el.classList.add('destructive');
  const box = dialog(title, el);
}

/**
 * Returns a field that filters a list.
 * @param {string} label
 * @param {() => void} oninput
 * @returns {HTMLInputElement}
 */
export function searchField(label, oninput) {
  return h('input', { type: 'search', placeholder: label, 'aria-label': label, dir: 'auto', maxlength: 100, oninput });
}

/**
 * Returns what a tab shows in place of an empty list.
 * @param {string} title
 * @param {string} hint
 * @returns {HTMLElement}
 */
export function placeholder(title, hint) {
  return h('div', { class: 'placeholder' }, h('strong', {}, title), h('p', { class: 'hint' }, hint));
}

/**
 * Returns the end of a list from the server: how loading it goes, and the buttons that continue or repeat that.
 * @param {Lookup<unknown>} lookup
 * @param {() => void} [onMore]
 */
export function listEnd(lookup, onMore = () => lookup.loadMore()) {
  const status = h('p', { class: 'hint', role: 'status' });
  const retry = h('button', { class: 'link', type: 'button', onclick: () => lookup.reload() }, t('Try again'));
  const more = h('button', { class: 'link', type: 'button', onclick: onMore }, t('Show more'));
  return {
    el: h('div', { class: 'list-end' }, status, retry, more),
    /** @param {{isEmpty: boolean, note?: string, hasMore?: boolean}} list */
    update({ isEmpty, note = '', hasMore = lookup.hasMore }) {
      lookup.retryMissing();
      setText(status, lookup.isLoading && isEmpty ? t('Loading…') : lookup.error || note);
      retry.hidden = !lookup.error;
      more.hidden = !hasMore || Boolean(lookup.error);
    },
  };
}
