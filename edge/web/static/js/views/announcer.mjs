// Announcer: the text that screen readers read out when messages arrive in the open conversation. Lines are only added:
// screen readers would read a changed line without the others.

import { h } from '../shared/dom.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { caveat } from '../state/encrypted.mjs';
import { contentOf } from '../state/items.mjs';
import { authorOf, plain } from '../shared/markdown.mjs';
import { withNames } from '../shared/mentions.mjs';

const COLLECT_FOR = 500; // ms for which new messages are collected before they are read out
const MAX_READ = 3; // messages are read out; of more, only the number is
const LINES = 6; // remain in the page, for users who navigate back to them

export class Announcer {
  constructor() {
    this.el = h('div', { class: 'sr', role: 'status', 'aria-live': 'polite', 'aria-atomic': 'false', 'aria-relevant': 'additions' });
    this.waiting = [];
  }

  // clear removes all lines, for another conversation.
  clear() {
    this.waiting = [];
    this.el.replaceChildren();
  }

  // announce adds the messages of others that were delivered since the last call. nameOf returns the name of a user.
  announce(items, nameOf) {
    const news = items.filter(({ event }) => event.fresh && !event.unreadable?.isPending);
    if (news.length === 0) return;
    for (const { event } of news) event.fresh = false;
    if (this.waiting.length === 0) setTimeout(() => this.#addLines(), COLLECT_FOR);
    this.waiting.push(...news.map((item) => ({
      ...item, warnings: caveat(item), by: nameOf(item.event.from),
      words: item.text && withNames(plain(item.text, authorOf(item)), item.mentions, nameOf),
    })));
  }

  #addLines() {
    const { length } = this.waiting;
    const lineOf = ({ type, warnings, by, text, words, event }) => {
      if (type !== 'message') return h('p', {}, text);
      const message = [words, event.files && contentOf(event)].filter(Boolean).join(' ');
      return h('p', { lang: '' }, warnings + t('{name}: {message}', { name: by, message }));
    };
    const lines = length > MAX_READ ? [h('p', {}, plural(length, '{count} new message', '{count} new messages'))]
      : this.waiting.map(lineOf);
    this.waiting = [];
    this.el.append(...lines);
    while (this.el.children.length > LINES) this.el.firstChild.remove();
  }
}
