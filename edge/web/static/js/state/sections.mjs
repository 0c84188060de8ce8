// The sections of the sidebar: what each one lists, in which order, and which ones the user has collapsed.

import { locale } from '../shared/i18n.mjs';
import { badgeOf } from './badges.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/**
 * @typedef {object} Section
 * @property {string} name
 * @property {Conversation[]} shown
 * @property {boolean} [isCollapsed] undefined if it can't be collapsed
 */

/** Browsers store these names. view_sections.mjs has the headings. */
export const SECTIONS = ['Favorites', 'Rooms', 'Direct messages', 'Archived'];
const [FAVORITES, ROOMS, DIRECT, ARCHIVED] = SECTIONS;

/** @type {Intl.Collator | undefined} */
let collator; // slow to create, and the sign-in page needs none

/**
 * Returns the sections that have conversations. Direct messages are sorted by their latest message, and the others by
 * name, so that they stay where the user expects them. A collapsed section still shows what is unread or open.
 * @param {Client} client
 * @returns {Section[]}
 */
export function sectionsOf(client) {
  const { compare } = collator ??= new Intl.Collator(locale, { numeric: true });
  const listed = client.list().map((c) => ({ c, section: sectionOf(client, c), title: client.title(c) }));
  const collapsed = collapsedIn(client);
  return SECTIONS.flatMap((name) => {
    const own = listed.filter(({ section }) => section === name);
    if (own.length === 0) return [];
    if (name !== DIRECT) own.sort((a, b) => compare(a.title, b.title) || compare(a.c.id, b.c.id));
    const isCollapsed = collapsed.includes(name);
    const shown = own.map(({ c }) => c)
      .filter((c) => !isCollapsed || c.id === client.open || badgeOf(client, c).isBold);
    return [{ name, shown, isCollapsed }];
  });
}

/**
 * Returns the conversation above or below the open one in the sidebar. With none open, it starts at either end.
 * @param {Client} client
 * @param {number} by -1 or 1
 * @param {boolean} isUnreadOnly
 * @returns {Conversation | undefined}
 */
export function neighborOf(client, by, isUnreadOnly) {
  const all = sectionsOf(client).flatMap(({ shown }) => shown)
    .filter((c) => !isUnreadOnly || c.id === client.open || badgeOf(client, c).isBold);
  const at = all.findIndex(({ id }) => id === client.open);
  return at < 0 ? all.at(by < 0 ? -1 : 0) : all[at + by];
}

/**
 * Collapses or expands a section in this browser.
 * @param {Client} client
 * @param {string} name
 */
export function toggleSection(client, name) {
  const before = collapsedIn(client);
  client.store.set(keyOf(client), before.includes(name) ? before.filter((other) => other !== name) : [...before, name]);
  client.on.changed();
}

/**
 * @param {Client} client
 * @param {Conversation} c
 */
function sectionOf(client, c) {
  if (c.isArchived) return ARCHIVED;
  if (client.notify.isFavourite(c)) return FAVORITES;
  return c.direct ? DIRECT : ROOMS;
}

/** @param {Client} client */
const keyOf = (client) => `conversations.${client.me}/collapsed`;

/**
 * @param {Client} client
 * @returns {string[]}
 */
const collapsedIn = (client) => client.store.get(keyOf(client)) ?? [];
