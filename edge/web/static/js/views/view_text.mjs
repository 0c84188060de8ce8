// How the text of a message is drawn: formatted, with links and mentions. All of it becomes elements and text nodes.

import { parse as addressOf } from '../shared/address.mjs';
import { h } from '../shared/dom.mjs';
import { parse } from '../shared/markdown.mjs';
import { mentions, ROOM } from '../shared/mentions.mjs';
import { codeBlock } from './view_code.mjs';

const BLOCKS = new Set(['p', 'li', 'blockquote']);

// written returns the elements of a text. users are [user, name] of those whose mentions are marked. on: { me, go(conv, message), isOwn(origin) }
// author is who wrote the text.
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
  return h(tag, { dir: BLOCKS.has(tag) ? 'auto' : null, value: marker?.length > 1 ? parseInt(marker, 10) : null }, ...inside);
}

function mention(user, name, on) {
  const person = user !== ROOM && user;
  const classes = `mention${user === on.me || !person ? ' of-me' : ''}`;
  return h('span', { class: classes, title: name !== user && person, 'data-person': person }, '@', name);
}

// link leads out of the page, which the other page does not learn, or to a message of this one.
function link(href, inside, on) {
  const { origin, pathname, hash } = new URL(href);
  const { conv, message } = pathname === '/' && on.isOwn(origin) ? addressOf(hash) : {};
  if (!conv) return h('a', { href, target: '_blank', rel: 'noopener noreferrer nofollow', tabindex: -1 }, ...inside);
  return h('a', {
    href, tabindex: -1,
    onclick: (event) => {
      event.preventDefault();
      on.go(conv, message);
    },
  }, ...inside);
}

/**
 * Returns what readers should know about an encrypted message: its warning, and its signed time if that differs.
 * @param {{warning?: {text: string}, written?: string}} message
 */
export const remarks = (message) => [
  message.warning && h('span', { class: 'remark warned' }, message.warning.text),
  message.written && h('span', { class: 'remark' }, message.written),
];
