// The messages that a search has found, below the conversations.

import { avatar, h, iconButton, Rows, setText } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { isEncrypted } from '../state/encrypted.mjs';
import { idOf } from '../state/log.mjs';
import { excerpt } from '../state/search.mjs';
import { remarks } from './view_text.mjs';

const OPERATORS = [
  ['from:', 'bob', 'from a person'], ['in:', 'launch', 'in a conversation'], ['after:', '2026-01-31', 'after a date'], ['before:', '2026-01-31', 'before a date'],
  ['on:', '2026-01-31', 'on a date'], ['has:file', '', 'with a file'], ['has:link', '', 'with a link'], ['"', 'release notes"', 'exact phrase'],
];

export class SearchView {
  // onOpen(conv, message) shows a message. onOperator(text) adds it to the query. onAll ends the limit to one conversation.
  constructor(client, { onOpen, onOperator, onAll }) {
    this.client = client;
    this.within = h('p', { class: 'within' }, 'In ', h('bdi', {}), iconButton('close', 'Search all conversations', onAll));
    this.order = h('select', { 'aria-label': 'Sort by', onchange: () => client.search.sort(this.order.value) },
      h('option', { value: 'newest' }, 'Most recent'), h('option', { value: 'best' }, 'Most relevant'));
    this.list = h('ul', {});
    this.state = h('p', { class: 'hint', role: 'status' });
    this.scope = h('p', { class: 'hint' });
    this.more = h('button', { class: 'link', type: 'button', onclick: () => client.search.loadMore() }, 'Show more results');
    const operators = h('details', {}, h('summary', {}, 'Search filters'), h('ul', {}, OPERATORS.map(([name, value, meaning]) => h('li', {},
      h('button', { type: 'button', onclick: () => onOperator(name) }, h('code', {}, name, h('i', {}, value)), ' ', meaning)))));
    this.el = h('section', { class: 'found', 'aria-label': 'Messages' }, h('header', {}, h('h2', {}, 'Messages'), this.order), operators, this.list, this.state, this.more, this.scope);
    this.rows = new Rows(this.list, { face: (result) => this.#face(result), make: (face) => row(face, onOpen) });
  }

  // update draws what was found. conv is the conversation to which the search is limited, or null.
  update(conv) {
    const { search, connection } = this.client;
    const { query, results, state, error, more, isIncomplete, isSupported } = search;
    this.within.hidden = !conv;
    if (conv) setText(this.within.querySelector('bdi'), this.client.title(this.client.get(conv)));
    this.within.querySelector('bdi').classList.toggle('encrypted', isEncrypted(conv));
    this.order.hidden = isEncrypted(conv);
    const isPartial = !conv && query && this.client.list().some((c) => c.isEncrypted);
    setText(this.scope, isPartial ? 'To search an encrypted conversation, open it and select its search button.' : '');
    this.el.hidden = !(isSupported || isEncrypted(conv)) || (!query && !conv);
    if (this.el.hidden) return;
    this.order.value = search.order;
    this.rows.update(results);
    const offline = connection.state !== 'online' && 'You can search messages when you’re back online.';
    const none = results.length === 0 && (state ? 'Searching…' : query && (more ? 'No results in recent messages' : 'No results'));
    setText(this.state, (state === 'failed' && error) || offline || none || (isIncomplete && 'Some results may be missing. Try again later.') || '');
    this.more.hidden = !more || state === 'failed';
  }

  #face({ event, spans }, i) {
    const { client } = this;
    const c = client.get(event.conv);
    const [name, { picture }] = [client.profiles.name(event.from, event.conv), client.profiles.of(event.from)];
    return {
      key: idOf(event) + event.conv, id: idOf(event), conv: event.conv, from: event.from, name, picture, at: when(event.ts),
      where: client.search.conv || !c ? '' : client.title(c), parts: excerpt({ event, spans }), stop: i === 0,
      warning: event.warning, written: event.written,
    };
  }
}

// row is a message in a list, which leads to its place.
export function row({ id, conv, from, name, picture, at, where, parts, stop, warning, written }, onOpen) {
  return h('li', {}, h('button', { class: 'result', type: 'button', tabindex: stop ? 0 : -1, onclick: () => onOpen(conv, id) },
    avatar(from, 'person', '', { name, picture }),
    h('span', { class: 'conv-main' }, h('span', { class: 'conv-title', dir: 'auto' }, name), h('time', {}, at),
      remarks({ warning, written }),
      h('span', { class: 'excerpt', dir: 'auto' }, parts.map(({ text, isMatch }) => (isMatch ? h('mark', {}, text) : text))), where && h('span', { class: 'meta', dir: 'auto' }, where))));
}
