// The small elements that the console's sections share.

import { consoleAddress } from '../shared/address.mjs';
import { avatar, h, iconButton } from '../shared/dom.mjs';
import { exactTime, menu, number, when } from './english.mjs';

/** @import { Admin } from './api.mjs' */

/** @typedef {Node | string | false | undefined} Content */
/** @typedef {import('../views/view_dialog.mjs').Entry} Action */

/**
 * Returns a number with its noun.
 * @param {number} n
 * @param {string} noun in the singular
 */
export const counted = (n, noun) => `${number(n)} ${noun}${n === 1 ? '' : 's'}`;

/**
 * @param {string} label
 * @param {(event: Event) => unknown} onclick
 * @param {string} [style] classes
 * @returns {HTMLButtonElement}
 */
export const button = (label, onclick, style = 'secondary') =>
  h('button', { class: style, type: 'button', onclick }, label);

/**
 * Returns a button that many rows have. Its name tells screen readers which row it is in.
 * @param {string} label
 * @param {string} name
 * @param {() => unknown} onclick
 * @param {string} [style]
 */
export const rowButton = (label, name, onclick, style) =>
  Object.assign(button(label, onclick, style), { ariaLabel: name });

/**
 * @param {string} text
 * @param {'' | 'good' | 'warn' | 'bad'} [tone]
 * @returns {HTMLElement}
 */
export const tag = (text, tone = '') => h('span', { class: `tag ${tone}` }, text);

/**
 * @param {...Content} items
 * @returns {HTMLElement}
 */
export const group = (...items) => h('span', { class: 'together' }, items);

/**
 * Returns a time in a few characters, with the exact one as its tooltip.
 * @param {string} rfc3339
 * @param {(ms: number) => string} [format]
 * @returns {HTMLElement}
 */
export function moment(rfc3339, format = when) {
  const ms = Date.parse(rfc3339);
  return h('time', { datetime: rfc3339, title: exactTime(ms) }, format(ms));
}

/**
 * Returns an avatar with a title and a line below it.
 * @param {string} id decides the color
 * @param {string} title
 * @param {{below?: Content, kind?: 'person' | 'room', isOnline?: boolean}} [details]
 * @returns {HTMLElement}
 */
export function identity(id, title, { below, kind = 'person', isOnline = false } = {}) {
  return h('span', { class: 'identity' },
    avatar(id, kind, isOnline ? 'online' : '', { name: title }),
    h('span', { class: 'member' }, h('strong', {}, h('bdi', {}, title)), below && h('span', { class: 'meta' }, below)));
}

/**
 * Returns a link that searches a section.
 * @param {string} section
 * @param {string} query
 * @param {string} [text]
 * @returns {HTMLElement}
 */
export const searchLink = (section, query, text = query) => h('a', { href: consoleAddress(section, query) }, text);

/**
 * Returns a link to a user or a bot.
 * @param {string} user
 * @param {string[]} [bots] the names that belong to bots
 */
export const userLink = (user, bots = []) => searchLink(bots.includes(user) ? 'bots' : 'users', user);

/**
 * Returns a list of terms and their values, without those that have none.
 * @param {[string, Content][]} entries
 * @returns {HTMLElement}
 */
export function facts(entries) {
  return h('dl', { class: 'facts' }, entries.filter(([, value]) => value)
    .map(([term, value]) => h('div', {}, h('dt', {}, term), h('dd', {}, value))));
}

/**
 * Returns a function that runs an action, and reports its failure.
 * @param {Admin} admin
 * @param {() => unknown} run
 */
export const reporting = (admin, run) => async () => {
  try {
    await run();
  } catch (error) {
    admin.notify(/** @type {Error} */ (error).message);
  }
};

/**
 * Returns the button that opens a row's menu.
 * @param {Admin} admin
 * @param {string} subject
 * @param {(Action | false | undefined)[]} actions
 * @returns {HTMLElement}
 */
export function actionMenu(admin, subject, actions) {
  const name = `Actions for ${subject}`;
  /** @type {Action[]} */
  const entries = actions.flatMap((action) => (action ? [[action[0], action[1], reporting(admin, action[2]), action[3]]] : []));
  const groups = [entries.filter((entry) => !entry[3]), entries.filter((entry) => entry[3])]; // the dangerous ones last
  const el = iconButton('more', name, () => menu(el, { name, groups }), { 'aria-haspopup': 'menu' });
  return el;
}

/**
 * Returns radio buttons that look like tabs. The first one is selected.
 * @param {string} name
 * @param {string[]} labels
 * @param {(index: number) => void} onChange
 * @returns {HTMLElement}
 */
export function switcher(name, labels, onChange) {
  return h('div', { class: 'switcher', role: 'radiogroup', 'aria-label': name }, labels.map((label, i) => (
    h('label', {}, h('input', { type: 'radio', name, checked: i === 0, onchange: () => onChange(i) }), label))));
}
