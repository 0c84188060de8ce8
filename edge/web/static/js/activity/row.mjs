// One entry of the activity view: who did what and where, and an excerpt of the message.

import { directionOf } from '../shared/direction.mjs';
import { avatar, h, icon, iconButton } from '../shared/dom.mjs';
import { clip, exactTime, time } from '../shared/format.mjs';
import { number, plural, rich, t } from '../shared/i18n.mjs';
import { plain } from '../shared/markdown.mjs';
import { isGroup, mentioned, mentions, ROOM } from '../shared/mentions.mjs';
import { caveat } from '../state/encrypted.mjs';
import { contentOf, reactionOf } from '../state/items.mjs';

/** @import { Event } from '../../../../client/js/index.d.ts' */
/** @import { Row } from '../state/activity.mjs' */
/** @import { Client } from '../state/client.mjs' */

const LONGEST = 240; // characters of an excerpt
const MOST_EMOJI = 6;
const ICONS = { mention: 'at', reply: 'thread', reaction: 'smile' };

/**
 * Returns a message as plain text in parts, with the names of those whom it mentions.
 * @param {Client} client
 * @param {Event & {files?: unknown}} event
 */
function excerptOf({ me, profiles }, event) {
  const { text: source, forwarded, from } = event;
  const text = clip(source ? plain(source, forwarded || from) : contentOf(/** @type {any} */ (event)), LONGEST);
  const people = new Map(mentioned(event, new Set(), (user) => profiles.name(user, event.conv)));
  return mentions(caveat(/** @type {any} */ (event)) + text, people).map(({ text: typed, user, name }) => (
    { text: user ? `@${name}` : typed, isMention: Boolean(user), isMe: user === me || isGroup(user ?? '') }));
}

/**
 * @param {Client} client
 * @param {Event} event
 */
const directionOfEvent = ({ profiles }, { text = '', mentions: users = [] }) =>
  directionOf(text, users.filter((user) => !isGroup(user)).map((user) => profiles.of(user).name));

/** @param {ReturnType<typeof excerptOf>} parts */
const drawExcerpt = (parts) => parts.map(({ text, isMention, isMe }) =>
  (isMention ? h('bdi', { class: isMe && 'mention of-me' }, text) : text));

/**
 * Returns the names of the users who have reacted, the latest first.
 * @param {string[]} names
 */
function reactorsOf([first, ...others]) {
  if (others.length === 0) return first;
  if (others.length === 1) return t('{name} and {other}', { name: first, other: others[0] });
  return plural(others.length, '{name} and {count} other', '{name} and {count} others', { name: first });
}

/**
 * Says what has happened, and where.
 * @param {string} kind
 * @param {string} group the mention of a group by which the user was mentioned, or ""
 * @param {string | null} room null for a direct message
 */
function placeOf(kind, group, room) {
  if (room === null) {
    if (kind === 'reply') return t('Thread in a direct message');
    if (kind === 'reaction') return t('Reaction in a direct message');
    return group ? t('{mention} mention in a direct message', { mention: group }) : t('Mention in a direct message');
  }

  if (kind === 'reply') return t('Thread in {room}', { room });
  if (kind === 'reaction') return t('Reaction in {room}', { room });
  return group ? t('{mention} mention in {room}', { mention: group, room }) : t('Mention in {room}', { room });
}

/**
 * Returns all that is shown of a row.
 * @param {Client} client
 * @param {Row} row
 */
export function faceOf(client, { key, items, unread }) {
  const [{ kind, ts, event, parent }] = items;
  const c = client.get(event.conv);
  const byName = event.mentions?.includes(client.me);
  const group = event.mentions?.includes(ROOM) ? '@room' : '@here';
  const users = [...new Set(items.map((item) => item.event.from))];
  const shown = (kind === 'reaction' && parent) || event;
  const emoji = new Map();
  if (kind === 'reaction') {
    for (const item of items) {
      const text = caveat(/** @type {any} */ (item.event)) + clip(reactionOf(item.event.text ?? ''), 16);
      emoji.set(text, (emoji.get(text) ?? 0) + 1);
    }
  }
  return {
    key,
    kind,
    ts,
    unread,
    where: placeOf(kind, byName ? '' : group, c.direct ? null : client.title(c)),
    isEncrypted: c.isEncrypted,
    user: event.from,
    profile: { name: client.profiles.name(event.from), picture: client.profiles.of(event.from).picture },
    who: reactorsOf(users.map((user) => client.profiles.name(user, c.id))),
    emoji: [...emoji].slice(0, MOST_EMOJI),
    text: excerptOf(client, shown),
    dir: directionOfEvent(client, shown),
    root: kind !== 'reaction' && parent && { text: excerptOf(client, parent), dir: directionOfEvent(client, parent) },
  };
}

/**
 * Returns the element of a row.
 * @param {ReturnType<typeof faceOf> & {isCurrent: boolean}} face
 * @param {{open: (key: string) => void, markRead: (key: string) => void}} on
 */
export function draw(face, on) {
  const { key, kind, ts, unread, where, isEncrypted, user, profile, who, emoji, text, dir, root, isCurrent } = face;
  const replies = kind === 'reply' && unread > 0 && plural(unread, '{count} new reply', '{count} new replies');
  return h('li', { class: `activity-row ${kind}-row${unread ? ' unread' : ''}`, 'data-key': key },
    h('button', {
      class: 'activity-item', type: 'button', 'aria-current': isCurrent && 'true', onclick: () => on.open(key),
    },
    unread > 0 && h('span', { class: 'sr' }, t('Unread.'), ' '),
    h('span', { class: 'activity-where' }, icon(ICONS[kind]), h('span', { class: isEncrypted && 'encrypted' }, where),
      h('time', { title: exactTime(ts) }, time(ts))),
    avatar(user, 'person', '', profile),
    h('span', { class: 'activity-main' },
      h('bdi', { class: 'activity-who' }, who),
      root && h('span', { class: 'activity-root' },
        rich('Replied to: {message}', { message: h('bdi', { dir: root.dir, lang: '' }, drawExcerpt(root.text)) })),
      h('span', { class: 'excerpt', dir, lang: '' }, drawExcerpt(text)),
      emoji.length > 0 && h('span', { class: 'activity-emoji' },
        emoji.map(([reaction, n]) => h('span', {}, `${reaction} ${number(n)}`))),
      replies && h('span', { class: 'activity-replies' }, replies))),
    unread > 0 && iconButton('check', t('Mark as read'), () => on.markRead(key), { class: 'activity-read' }));
}
