// What asks for the user's attention: badges count mentions and direct messages, and other unread conversations are
// bold.

import { few } from '../shared/format.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/**
 * @typedef {object} Badge
 * @property {number} count mentions and direct messages
 * @property {string} text the count as it is shown, or '' for none
 * @property {boolean} isBold whether there is anything to read
 * @property {boolean} [hasMention] in the conversation or one of its threads
 */

/**
 * Returns the badge of a conversation. In a muted one, only mentions count, and only what notifies makes it bold.
 * @param {Client} client
 * @param {Conversation} c
 * @returns {Badge}
 */
export function badgeOf(client, c) {
  const { notify, threads } = client;
  const isMarked = notify.isMarkedUnread(c);
  const hasReplies = threads.unreadIn(c).length > 0;
  if (!c.isUnread && !hasReplies) return { count: 0, text: '', isBold: isMarked };
  const { messages, mentions, more } = client.countsOf(c);
  const isMuted = notify.isMuted(c);
  const countsAll = c.direct && !isMuted;
  const count = countsAll ? Math.max(1, messages) : mentions; // it may only be known that there are some
  const isBold = isMarked || !isMuted || count > 0 || (hasReplies && notify.level(c) !== 'none');
  return { count, text: few(count, countsAll && more), isBold, hasMention: mentions > 0 };
}

/**
 * Returns the sum of the badges of conversations, for the title and the app's icon.
 * @param {Client} client
 * @param {Conversation[]} conversations
 * @returns {Badge}
 */
export function totalBadge(client, conversations) {
  const badges = conversations.map((c) => badgeOf(client, c));
  const count = badges.reduce((sum, badge) => sum + badge.count, 0);
  const more = badges.some(({ text }) => text.endsWith('+'));
  return { count, text: few(count, more), isBold: badges.some(({ isBold }) => isBold) };
}
