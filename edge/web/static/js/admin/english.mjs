// The console is in English and runs left to right in any language. These stand in for the shared parts that don't.

import { download as sharedDownload } from '../settings/download.mjs';
import { explainAdmin } from '../shared/errors.mjs';
import { dayAt } from '../shared/format.mjs';
import { hourCycle, language, locale } from '../shared/i18n.mjs';
import * as shared from '../views/view_dialog.mjs';

/** The attributes of the console's root and of its dialogs. */
export const ENGLISH = { lang: 'en', dir: 'ltr' };

const LOCALE = language === 'en' ? locale : 'en';
const MOST_LISTED = 5; // names
const UNITS = ['byte', 'kilobyte', 'megabyte', 'gigabyte'];

/**
 * @param {string} title
 * @param {...Node | false} body
 */
export function dialog(title, ...body) {
  const box = Object.assign(shared.dialog(title, ...body), ENGLISH);
  Object.assign(box.querySelector('.dialog-head button'), { title: 'Close', ariaLabel: 'Close' });
  return box;
}

/** @type {typeof shared.menu} */
export function menu(beside, content) {
  shared.menu(beside, content);
  Object.assign(/** @type {Element} */ (document.querySelector('.menu[open]')), ENGLISH);
}

/** @param {HTMLElement} toast */
export function keepEnglish(toast) {
  Object.assign(toast, ENGLISH);
  Object.assign(/** @type {Element} */ (toast.querySelector('button')), { title: 'Dismiss', ariaLabel: 'Dismiss' });
}

/** @type {typeof sharedDownload} */
export const download = (path, name, token) => sharedDownload(path, name, token).catch(({ cause }) => {
  throw new Error(cause ? explainAdmin(cause) : 'The download was interrupted. Try again.');
});

/** @param {number} n */
export const number = (n) => n.toLocaleString(LOCALE);

/**
 * @param {number} ts
 * @param {Intl.DateTimeFormatOptions} options
 */
const formatTime = (ts, options) => new Date(ts).toLocaleString(LOCALE, { ...options, hourCycle });

/** @param {number} ts */
export const exactTime = (ts) => formatTime(ts, { dateStyle: 'medium', timeStyle: 'medium' });

/**
 * Returns the time if it is today's, and otherwise the day, with the year if it is another one.
 * @param {number} ts
 */
export function when(ts) {
  const now = new Date();
  if (dayAt(ts) === dayAt(now)) return formatTime(ts, { hour: 'numeric', minute: '2-digit' });
  const isThisYear = new Date(ts).getFullYear() === now.getFullYear();
  return formatTime(ts, isThisYear ? { day: 'numeric', month: 'short' } : { dateStyle: 'medium' });
}

/**
 * Returns the length of a round trip.
 * @param {number} ms
 */
export function duration(ms) {
  if (ms < 1) return '<1 ms';
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}

/**
 * Returns the size of a file.
 * @param {number} n
 */
export function bytes(n) {
  const power = n < 1000 ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log10(n) / 3));
  return (n / 1000 ** power).toLocaleString(LOCALE,
    { style: 'unit', unit: UNITS[power], unitDisplay: power === 0 ? 'long' : 'short', maximumSignificantDigits: 3 });
}

/**
 * Joins names, and only counts the last ones of a long list.
 * @param {string[]} names
 */
export function listed(names) {
  const shown = names.length > MOST_LISTED ? [...names.slice(0, 4), `${names.length - 4} others`] : names;
  return new Intl.ListFormat('en').format(shown);
}
