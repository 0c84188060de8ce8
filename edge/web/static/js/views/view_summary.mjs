// How threads appear in their conversation: a summary below each first message, and a button for the unread ones.

import { avatar, h, icon, setText } from '../shared/dom.mjs';
import { clip, few, when } from '../shared/format.mjs';
import { plural, rich, t } from '../shared/i18n.mjs';
import { inOneLine } from '../shared/mentions.mjs';
import { caveat } from '../state/encrypted.mjs';
import { listed } from '../state/items.mjs';
import { NOTHING } from '../state/thread_mark.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Profiles } from '../state/profiles.mjs' */
/** @import { Item } from '../state/summaries.mjs' */
/** @import { ThreadMark } from '../state/thread_mark.mjs' */

const PREVIEW = 120; // characters

/**
 * Shows only the element of a sentence, and leaves the words around it to screen readers.
 * @param {(string | Node)[]} parts
 */
function spoken(parts) {
  const at = parts.findIndex((part) => typeof part !== 'string');
  const hidden = (/** @type {typeof parts} */ words) => words.join('') && h('span', { class: 'sr' }, words.join(''));
  return [hidden(parts.slice(0, at)), parts[at], hidden(parts.slice(at + 1))];
}

/**
 * Returns all that the summary of a message shows.
 * @param {Item} item
 * @param {ThreadMark | undefined} mark
 * @param {Profiles} profiles
 * @param {string} conv
 */
export function summaryFace({ replies, summary }, mark, profiles, conv) {
  const nameOf = (/** @type {string} */ user) => profiles.name(user, conv);
  const { participants = [], last } = summary ?? {};
  const unread = mark?.unread ?? NOTHING;
  const words = last?.text ? inOneLine(last, last.from, nameOf) : last?.files?.[0].name;
  return {
    replies,
    people: participants.map((user) => ({ user, name: nameOf(user), picture: profiles.of(user).picture })),
    unread: few(unread.replies, unread.more),
    unreadCount: unread.replies,
    isMention: unread.mentions > 0,
    at: last ? when(last.ts) : '',
    last: last && words && !last.isInRoom ? { by: nameOf(last.from), text: caveat(last) + clip(words, PREVIEW) } : null,
  };
}

/**
 * @param {ReturnType<typeof summaryFace>} face
 * @param {() => void} open
 */
export function drawSummary({ replies, people, unread, unreadCount, isMention, at, last }, open) {
  const faces = people.map(({ user, ...profile }) => avatar(user, 'person', '', profile));
  const names = listed(people.map(({ name }) => name));
  const total = h('strong', {}, plural(replies, '{count} reply', '{count} replies'));
  const news = plural(unreadCount, '{count} new', '{count} new', { count: unread });
  return h('button', { type: 'button', class: 'replies', tabindex: -1, title: t('View thread'), onclick: open },
    names && h('span', { class: 'participants', title: names }, faces),
    names ? spoken([...rich('{replies} from {names}.', { replies: total, names }), ' ']) : total,
    unread && h('span', { class: 'dot number' }, `${isMention ? '@ ' : ''}${news}`),
    at && h('time', {}, spoken([' ', ...rich('Last reply {time}', { time: document.createTextNode(at) })]), ' '),
    last && h('span', { class: 'last-reply', lang: '' },
      rich('{name}: {message}', { name: h('bdi', {}, last.by), message: h('bdi', {}, last.text) })));
}

/** The button in a conversation's header that leads to its unread threads, however far up they began. */
export class UnreadThreadsView {
  #client;
  #next = '';
  #badge = h('span', { class: 'dot number' });

  /**
   * @param {Client} client
   * @param {(root: string) => void} open
   */
  constructor(client, open) {
    this.#client = client;
    const title = t('Next unread thread');
    this.el = h('button', { type: 'button', class: 'icon-button unread-threads', hidden: true, title },
      icon('thread'), spoken(rich('Next unread thread. New replies: {number}', { number: this.#badge })));
    this.el.addEventListener('click', () => open(this.#next));
  }

  /** @param {Conversation} c */
  update(c) {
    const { thread, threads } = this.#client;
    const roots = threads.unreadIn(c);
    this.el.hidden = roots.length === 0;
    if (roots.length === 0) return;
    this.#next = roots[(roots.indexOf(thread?.id) + 1) % roots.length];
    const replies = roots.reduce((n, root) => n + threads.unreadOf(c, root), 0);
    setText(this.#badge, few(replies));
  }
}
