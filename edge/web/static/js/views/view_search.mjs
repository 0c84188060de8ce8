// The messages that a search has found. They cover the main pane or, on a phone, follow the conversations.

import { avatar, h, icon, iconButton, isNarrow, Rows, setText } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { isEncrypted } from '../state/encrypted.mjs';
import { idOf } from '../state/log.mjs';
import { excerpt } from '../state/search.mjs';
import { rootOf } from '../state/summaries.mjs';
import { remarks } from './view_text.mjs';

const OPERATORS = [
  ['from:', 'bob', t('from a person')], ['in:', 'launch', t('in a conversation')],
  ['after:', '2026-01-31', t('after a date')], ['before:', '2026-01-31', t('before a date')],
  ['on:', '2026-01-31', t('on a date')], ['has:file', '', t('with a file')], ['has:link', '', t('with a link')],
  ['"', `${t('release notes')}"`, t('exact phrase')],
];

export class SearchView {
  // onOpen(conv, message) shows a message. onOperator(text) adds it to the query. onAll ends the limit to one conversation.
  // onClose ends the search.
  constructor(client, { onOpen, onOperator, onAll, onClose }) {
    this.client = client;
    this.isAside = false; // the user has opened something since, and can come back
    this.id = Math.random(); // names the query in the browser's history, which mustn't keep its words
    this.within = h('p', { class: 'within' }, rich('In {conversation}', { conversation: h('bdi', { lang: '' }) }),
      iconButton('close', t('Search all conversations'), onAll));
    this.order = h('select', { 'aria-label': t('Sort by'), onchange: () => client.search.sort(this.order.value) },
      h('option', { value: 'newest' }, t('Most recent')), h('option', { value: 'best' }, t('Most relevant')));
    this.list = h('ul', {});
    this.state = h('p', { class: 'hint', role: 'status' });
    this.scope = h('p', { class: 'hint' });
    this.more = h('button', { class: 'link', type: 'button', onclick: () => client.search.loadMore() },
      t('Show more results'));
    const join = () => client.on.dialog('confirmJoin', client.search.joinable, () => client.search.retry());
    this.join = h('button', { class: 'link', type: 'button', hidden: true, onclick: join }, t('Join room'));
    const operators = h('details', {}, h('summary', {}, t('Search filters')),
      h('ul', {}, OPERATORS.map(([name, value, meaning]) => h('li', {},
        h('button', { type: 'button', onclick: () => onOperator(name) },
          h('code', {}, name, h('i', {}, value)), ' ', meaning)))));
    this.el = h('section',
      { class: 'found', 'aria-label': t('Search results'), onkeydown: ({ key }) => key === 'Escape' && onClose() },
      h('header', {}, h('h2', {}, t('Search results')), this.order, iconButton('close', t('Close search'), onClose)),
      h('div', { class: 'found-body' }, operators, this.list, this.state, this.join, this.more, this.scope));
    this.again = h('button', { class: 'side-link', type: 'button', hidden: true, onclick: () => this.reveal() },
      icon('search'), t('Back to search results'));
    this.list.addEventListener('focusin', ({ target }) => { this.opened = target; });
    this.rows = new Rows(this.list, { face: (result) => this.#face(result), make: (face) => row(face, onOpen) });
  }

  /** Whether the results hide the conversation. */
  get isCovering() {
    return !this.el.hidden && !isNarrow.matches;
  }

  /** Shows the results again, with the focus. */
  reveal() {
    this.isAside = false;
    this.client.on.changed();
    if (!this.again.hidden) this.el.hidden = false; // before the next frame, so that a result can take the focus
    (this.opened?.isConnected ? this.opened : this.list.querySelector('.result'))?.focus();
  }

  // update draws what was found. conv is the conversation to which the search is limited, or null. places are the
  // elements that take the results: {wide, narrow}.
  update(conv, places) {
    const { search, connection } = this.client;
    const { query, results, state, error, more, isIncomplete, isSupported } = search;
    this.within.hidden = !conv;
    if (conv) setText(this.within.querySelector('bdi'), this.client.title(this.client.get(conv)));
    this.within.querySelector('bdi').classList.toggle('encrypted', isEncrypted(conv));
    this.order.hidden = isEncrypted(conv);
    const isPartial = !conv && query && this.client.list().some((c) => c.isEncrypted);
    setText(this.scope,
      isPartial ? t('To search an encrypted conversation, open it and select its search button.') : '');
    const isSearching = (isSupported || isEncrypted(conv)) && Boolean(query || conv);
    const place = isNarrow.matches ? places.narrow : places.wide;
    if (this.el.parentNode !== place) place.append(this.el);
    this.el.hidden = !isSearching || (this.isAside && !isNarrow.matches);
    this.again.hidden = !isSearching || !this.el.hidden;
    if (this.el.hidden) return;
    search.retryMissing();
    this.order.value = search.order;
    this.rows.update(results);
    const offline = connection.state !== 'online' && t('You can search messages when you’re back online.');
    const none = results.length === 0
      && (state ? t('Searching…') : query && (more ? t('No results in recent messages') : t('No results')));
    const missing = isIncomplete && !state && t('Some results may be missing. We’ll keep trying.');
    setText(this.state, (state === 'failed' && error) || offline || missing || none || '');
    this.join.hidden = state !== 'failed' || !search.joinable;
    this.more.hidden = !more || state === 'failed';
  }

  #face(result, i) {
    const face = faceOf(this.client, result.event.conv, result, !this.client.search.conv);
    return { ...face, stop: i === 0 };
  }
}

/**
 * Returns what a row shows of a message.
 * @param {import('../state/client.mjs').Client} client
 * @param {string} conv
 * @param {{event: any, spans?: number[][]}} result
 * @param {boolean} [namesPlace] whether it says in which conversation the message is
 */
export function faceOf(client, conv, { event, spans }, namesPlace = false) {
  const { from, ts, warning, repeated, written } = event;
  const c = namesPlace && client.get(conv);
  return {
    key: idOf(event) + conv, id: idOf(event), root: event.in_thread ? rootOf(event) : undefined, conv, from,
    name: client.profiles.name(from, conv), picture: client.profiles.of(from).picture,
    at: when(ts), where: c ? client.title(c) : '', parts: excerpt({ event, spans }), warning, repeated, written,
  };
}

// row is a message in a list, which leads to its place.
export function row({ id, root, conv, from, name, picture, at, where, parts, stop, warning, repeated, written }, onOpen) {
  return h('li', {}, h('button', { class: 'result', type: 'button', tabindex: stop ? 0 : -1, onclick: () => onOpen(conv, id, root) },
    avatar(from, 'person', '', { name, picture }),
    h('span', { class: 'conv-main' }, h('span', { class: 'conv-title', dir: 'auto', lang: '' }, name),
      h('time', {}, at),
      remarks({ warning, repeated, written }),
      h('span', { class: 'excerpt', dir: 'auto', lang: '' },
        parts.map(({ text, isMatch }) => (isMatch ? h('mark', {}, text) : text))),
      where && h('span', { class: 'meta', dir: 'auto', lang: '' }, where))));
}
