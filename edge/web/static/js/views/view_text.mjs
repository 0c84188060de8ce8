// How the text of a message is drawn: formatted, with links and mentions. All of it becomes elements and text nodes.

import { parse as addressOf } from '../shared/address.mjs';
import { directionOfNodes } from '../shared/direction.mjs';
import { h } from '../shared/dom.mjs';
import { exactTime } from '../shared/format.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { parse } from '../shared/markdown.mjs';
import { isGroup, mentions } from '../shared/mentions.mjs';
import { codeBlock } from './view_code.mjs';

const BLOCKS = new Set(['p', 'ul', 'ol', 'li', 'blockquote']);

// written returns the elements of a text. users are [user, name] of those whose mentions are marked. author is who wrote the
// text. on: { me, go(conv, message, thread), visit(room, name), roomName(conv), isOwn(origin) }
export function written(text, users, on, author) {
  const names = new Map(users);
  return parse(text, author).map((node) => drawn(node, names, on));
}

function drawn(node, names, on) {
  const { tag, nodes, text, href, marker, language } = node;
  if (text !== undefined) return names.size === 0 ? text : mentions(text, names).map((part) => (part.user ? mention(part.user, part.name, on) : part.text));
  if (tag === 'pre') return codeBlock(nodes[0].text, language);
  const marked = tag === 'code' || tag === 'a' ? new Map() : names;
  const inside = nodes.flatMap((child) => drawn(child, marked, on));
  if (tag === 'a') return link(href, inside, on);
  const dir = BLOCKS.has(tag) ? directionOfNodes(nodes, [...names.values()]) : tag === 'code' && 'auto';
  const value = marker?.length > 1 ? parseInt(marker, 10) : null;
  return h(tag, { dir, lang: BLOCKS.has(tag) && '', value }, ...inside);
}

function mention(user, name, on) {
  const person = !isGroup(user) && user;
  const classes = `mention${user === on.me || !person ? ' of-me' : ''}`;
  return h('span', { class: classes, dir: 'auto', title: name !== user && person, 'data-person': person }, '@', name);
}

/**
 * Returns the conversation and message that a link names, if it leads to this service.
 * @param {string} href
 * @param {(origin: string) => boolean} isOwn
 */
function placeOf(href, isOwn) {
  const { origin, pathname, hash } = new URL(href);
  return addressOf(pathname === '/' && isOwn(origin) ? hash : '');
}

/**
 * Returns the place of the first message that a text links to.
 * @param {string} text
 * @param {(origin: string) => boolean} isOwn
 */
export function linkedMessage(text, isOwn) {
  const places = ({ href, nodes = [] }) => (href ? [placeOf(href, isOwn)] : nodes.flatMap(places));
  return text.includes('&message=') ? parse(text).flatMap(places).find(({ message }) => message) : undefined;
}

// link leads out of the page, which the other page does not learn, or to a room or a message of this one.
function link(href, inside, on) {
  const { conv, message, thread } = placeOf(href, on.isOwn);
  const props = { href, dir: 'auto', tabindex: -1 };
  if (!conv) return h('a', { ...props, target: '_blank', rel: 'noopener noreferrer nofollow' }, ...inside);
  const el = h('a', props, ...inside);
  const room = !message && el.textContent.startsWith('#') && el.textContent.slice(1);
  if (room) { // the reader's own rooms have their present name
    el.className = 'room-link';
    el.textContent = `#${on.roomName(conv) || room}`;
  }
  el.addEventListener('click', (event) => {
    event.preventDefault();
    if (room) on.visit(conv, room);
    else on.go(conv, message, thread);
  });
  return el;
}

/** @param {number} ts any number that a sender chose */
const writtenOn = (ts) => (Number.isNaN(new Date(ts).getTime()) ? t('Signed with an impossible date.')
  : t('Written on {dateAndTime}.', { dateAndTime: exactTime(ts) }));

/**
 * Returns what readers should know about an encrypted message: its warning, whether it is a second copy, and its
 * signed time if that differs.
 * @param {{warning?: {text: string, isCalm?: boolean}, repeated?: string, written?: {ts: number}}} message
 * @param {number} [repeats] how many of the sender's next messages the warning also covers
 */
export const remarks = (message, repeats = 0) => [
  message.warning && h('span', { class: message.warning.isCalm ? 'remark' : 'remark warned' }, message.warning.text,
    repeats > 0 && ` ${plural(repeats, 'This also applies to their next message.',
      'This also applies to their next {count} messages.')}`),
  message.repeated && h('span', { class: 'remark warned' }, message.repeated),
  message.written && h('span', { class: 'remark' }, writtenOn(message.written.ts)),
];
