// The sidebar: the search, the conversations, and below them who the user is and how well this tab is connected.

import { fold } from '../shared/fold.mjs';
import { allow, isOpen } from './alerts.mjs';
import { avatar, h, icon, iconButton, Rows, setText } from '../shared/dom.mjs';
import { duration, regionClass } from '../shared/format.mjs';
import { plural, rich, t } from '../shared/i18n.mjs';
import { isEncrypted } from '../state/encrypted.mjs';
import * as settings from '../state/settings.mjs';
import { sectionsOf } from '../state/sections.mjs';
import { brand } from './view_brand.mjs';
import { arrows, menu } from './view_dialog.mjs';
import { CTRL } from './view_keys.mjs';
import { MatchesView } from './view_matches.mjs';
import { chooseLevel } from './view_notify.mjs';
import { OverflowView } from './view_overflow.mjs';
import { SearchView } from './view_search.mjs';
import { FOUND, SectionsView } from './view_sections.mjs';

const FEW = 5; // conversations above the messages that a search has found
const RESULTS = '.conv, .match, .result'; // what the arrow keys and Enter reach
const HELD = 500; // ms that a finger rests on a conversation for its menu

export class ListView {
  constructor(client, { links, main, onOpen, onGo, onNew, onAdmin, onInvite, onBrowse, onSaved, onWrite, onDetails, onMe }) {
    this.client = client;
    this.onDetails = onDetails;
    this.main = main; // the pane that takes the results of a search
    this.sections = new SectionsView(client, { open: onOpen, menu: (id) => this.#menu(id) });
    this.list = this.sections.el;
    this.within = null; // id of the conversation to which the search is limited
    const onClose = () => {
      this.#clear();
      this.search.focus();
    };
    this.found = new SearchView(client, { onOpen: onGo, onOperator: (text) => this.#narrow(text), onAll: () => this.find(), onClose });
    this.found.el.addEventListener('keydown', (event) => this.found.isCovering && this.#move(event));
    this.saved = h('button', { class: 'side-link', type: 'button', onclick: onSaved },
      icon('bookmark'), t('Saved messages'));
    const chosen = (f) => (id) => {
      this.#clear();
      f(id);
    };
    this.matches = new MatchesView(client, { write: chosen(onWrite), open: chosen(onGo) });
    this.revealed = null; // id of the open conversation, once its row has been in view
    this.isEnterPending = false; // Enter was pressed, and waits for the first result
    this.search = h('input', {
      type: 'search', 'aria-label': t('Search people, rooms, and messages'),
      placeholder: matchMedia('(hover: hover)').matches ? t('Search ({keys})', { keys: `${CTRL}K` }) : t('Search'),
      autocomplete: 'off', spellcheck: 'false', dir: 'auto',
      oninput: () => this.#searched(), onkeydown: (event) => this.#key(event),
      onblur: () => { this.isEnterPending = false; },
    });
    this.empty = h('p', { class: 'hint', role: 'status' });
    this.outage = h('p', { class: 'outage', role: 'status' });
    this.more = h('button', { class: 'link', type: 'button', onclick: () => this.#showMore() }, t('Show more'));
    this.face = h('span', {});
    this.faces = new Rows(this.face, { face: (own) => own, make: ({ key, name, picture }) => avatar(key, 'person', '', { name: name || key, picture }) });
    this.name = h('strong', { dir: 'auto', lang: '' });
    this.state = h('span', { class: 'meta' });
    this.where = h('span', { class: 'meta net' });
    this.regions = h('ul', { class: 'regions net', 'aria-label': t('Regions') });
    this.links = new Rows(this.regions, {
      face: ({ name, unreachable = false, via = '' }) => ({ key: name, unreachable, via }),
      make: ({ key, unreachable, via }) => h('li', { class: `${regionClass(key)}${unreachable ? ' cut' : ''}` },
        describeLink(key, unreachable, via)),
    });
    const decide = (f) => () => f().catch((error) => client.on.notice(error.message)).finally(() => this.update());
    this.offer = h('div', { class: 'offer', role: 'group', 'aria-label': t('Notifications') },
      h('span', {}, t('Turn on notifications?')),
      h('button', { class: 'link', type: 'button', onclick: decide(() => allow(client)) }, t('Turn on')),
      h('button', { class: 'link', type: 'button', onclick: decide(async () => settings.set('notify', 'off')) },
        t('No thanks')));
    this.scroller = h('div', { class: 'convs', onkeydown: (event) => this.#move(event) },
      this.list, this.empty, this.more, this.matches.el);
    this.overflow = new OverflowView(this.scroller);
    this.admin = iconButton('shield', t('Admin console'), onAdmin, { hidden: true }); // shown to administrators
    this.me = h('button',
      { class: 'me', type: 'button', 'aria-haspopup': 'dialog', title: t('Profile and settings'), onclick: onMe },
      this.face, h('span', { class: 'me-main' }, this.name, h('span', { class: 'me-state' }, this.state, this.where)));
    this.el = h('nav', { class: 'side', 'aria-label': t('Conversations') },
      h('header', {}, brand('p'), h('div', { class: 'side-buttons' },
        this.admin,
        onInvite && iconButton('invite', t('Invite people'), onInvite),
        iconButton('hash', t('Browse rooms'), onBrowse), iconButton('plus', t('New conversation'), onNew))),
      h('div', { class: 'search' }, this.search, this.found.within),
      links,
      h('div', { class: 'side-links' }, this.saved, this.found.again),
      this.overflow.el,
      this.outage,
      this.offer,
      this.regions,
      this.me);
    const menuAt = (target) => {
      const id = target.closest('[data-conv]')?.dataset.conv;
      if (id && !document.querySelector('.menu')) this.#menu(id);
      return Boolean(id);
    };
    this.list.addEventListener('contextmenu', (event) => { if (menuAt(event.target)) event.preventDefault(); });
    onHold(this.list, menuAt);
  }

  // move goes from conversation to conversation, and with Tab to the button of one.
  #move(event) {
    if (event.key === 'Tab' && !event.shiftKey && event.target.matches('.conv')) {
      event.preventDefault();
      event.target.nextSibling.focus();
      return;
    }
    if (event.target.matches('.conv-more') && event.key.startsWith('Arrow')) event.target.previousSibling.focus();
    arrows(event, `${RESULTS}, .fold`, this.scroller, this.found.el);
  }

  // menu shows what can be done with a conversation.
  #menu(id) {
    const { client } = this;
    const { notify } = client;
    const c = client.get(id);
    const row = () => this.list.querySelector(`[data-conv="${id}"]`) ?? this.list;
    const isFavourite = notify.isFavourite(c);
    const favour = () => notify.change({ conv: c.id, favourite: !isFavourite }).catch((error) => client.on.notice(error.message));
    menu(row(), {
      name: client.title(c),
      groups: [[
        notify.settings && ['star', isFavourite ? t('Remove from favorites') : t('Add to favorites'), favour],
        client.isUnread(c) ? ['checkAll', t('Mark as read'), () => client.markRead(c)]
          : notify.settings && ['unread', t('Mark as unread'), () => notify.markUnread(c, true)],
      ], [
        ['bell', t('Notifications…'), () => chooseLevel(client, c, row())],
        c.member && ['info', t('View details'), () => this.onDetails(c.id)],
      ]],
    });
  }

  // focus goes to the open conversation, or the first.
  focus() {
    (this.list.querySelector('[tabindex="0"]') ?? this.el.querySelector('button:not([hidden])')).focus();
  }

  // searched also lists the conversations that were not needed until now.
  #searched() {
    const { value } = this.search;
    if (value.trim() && !this.within) this.client.directory.listAll();
    this.client.search.look(value, this.within);
    this.matches.search(this.within ? '' : value);
    Object.assign(this.found, { isAside: false, id: Math.random() });
    this.client.on.changed(); // the results cover or uncover the conversation
    this.isLong = false;
    this.isEnterPending = false;
    this.update();
    this.scroller.scrollTop = 0;
  }

  // find puts the focus into the search, which can be limited to one conversation.
  find(within = null) {
    if (within !== this.within) {
      if (isEncrypted(this.within)) this.search.value = ''; // or the server would get these words
      this.within = within;
      this.#searched();
    }
    this.found.isAside = false;
    this.client.on.changed();
    this.search.focus();
    this.search.select();
  }

  /** Lets the results of a search cover the conversation, or puts them aside. */
  showResults(isShown) {
    this.found.isAside = !isShown;
    if (this.isSearch || this.within) this.update();
  }

  // narrow adds the beginning of an operator to the query.
  #narrow(text) {
    this.search.value = `${this.search.value.trimEnd()} ${text}`.trimStart();
    this.search.focus();
    this.#searched();
  }

  #showMore() {
    if (this.search.value) this.isLong = true;
    else this.client.directory.listMore();
    this.update();
  }

  #key(event) {
    if (event.key === 'Enter') this.isEnterPending = true;
    else if (event.key === 'ArrowDown') this.#first?.focus();
    else if (event.key === 'Escape' && (this.search.value || this.within)) this.#clear();
    else return;
    event.preventDefault();
    if (this.isEnterPending) this.update();
  }

  get #first() {
    return this.scroller.querySelector(RESULTS) ?? (this.found.el.hidden ? null : this.found.el.querySelector(RESULTS));
  }

  /** Opens the first result of the present query, unless the server has yet to send it. */
  #openFirst() {
    const first = this.#first;
    const isConversation = first?.matches('.conv');
    const awaitsMessages = this.matches.isEmpty && this.client.search.state === 'waiting';
    this.isEnterPending = !isConversation && (!this.matches.isFirstFinal || awaitsMessages);
    if (this.isEnterPending) return;
    first?.click();
    if (isConversation) this.#clear();
  }

  #clear() {
    this.search.value = '';
    this.within = null;
    this.#searched();
  }

  // found are the conversations whose name, or those of the other people, has all words of the search.
  #found() {
    const { me } = this.client;
    if (this.within) return [];
    const query = fold(this.search.value).trim();
    const words = query.replace(/^[@#]/, '').split(/\s+/).filter(Boolean);
    return this.client.list().filter((c) => {
      if (query.startsWith(c.direct ? '#' : '@')) return false;
      const people = c.direct ? c.people.filter(({ user }) => user !== me || c.person(me) === me) : [];
      const names = [c.title(me), ...people.flatMap(({ user }) => [user, this.client.profiles.of(user).name])];
      return words.every((word) => fold(names.join('\n')).includes(word));
    });
  }

  get isSearch() {
    return this.search.value.trim() !== '';
  }

  update() {
    const { client } = this;
    const { connection } = client;
    if (this.within && !client.get(this.within)) this.#clear(); // it was deleted
    const all = this.#found();
    const { isSearch } = this;
    const hidden = isSearch && client.search.isSupported && !this.isLong ? all.length - FEW : 0;
    const shown = hidden > 0 ? all.slice(0, FEW) : all;
    this.sections.update(isSearch || this.within ? foundSections(shown) : sectionsOf(client));
    this.matches.update(shown);
    this.found.update(this.within, { wide: this.main, narrow: this.scroller });
    this.saved.hidden = client.notify.saved.length === 0;
    this.offer.hidden = !isOpen();
    this.empty.hidden = all.length > 0 || (connection.hasOutage && !isSearch) || Boolean(this.within)
      || client.search.results.length > 0 || this.matches.isLoading || !this.matches.isEmpty;
    const none = isSearch ? t('No conversations found') : t('No conversations yet');
    setText(this.empty, connection.welcome && !client.directory.listing ? none : t('Loading…'));
    setText(this.outage, connection.hasOutage ? t('Some conversations are temporarily unavailable.') : '');
    this.more.hidden = !(isSearch ? hidden > 0 : client.directory.more);
    this.more.disabled = !isSearch && client.directory.listing;
    setText(this.more, isSearch
      ? plural(hidden, 'Show {count} more conversation', 'Show {count} more conversations')
      : t('Show more'));
    setText(this.name, client.profiles.name(client.me));
    this.faces.update(client.me ? [{ key: client.me, ...client.profiles.of(client.me) }] : []);
    const online = connection.state === 'online';
    const { region } = connection.welcome ?? {};
    const { rtt } = connection.clock;
    setText(this.state, online ? t('Online') : t('Connecting…'));
    this.state.className = `meta spot ${online ? 'on' : 'off'}`;
    setText(this.where, online ? `${region}${rtt === null ? '' : ` · ${duration(rtt)}`}` : '');
    this.links.update(online ? connection.places.others : []);
    this.#revealOpen();
    this.overflow.update();
    if (this.isEnterPending) this.#openFirst();
  }

  /** Scrolls to the row of a conversation that was opened in another way than by that row. */
  #revealOpen() {
    if (this.revealed === this.client.open || this.isSearch || this.within) return;
    this.revealed = this.client.open;
    this.list.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' });
  }
}

/**
 * Says how another region is reached.
 * @param {string} region
 * @param {boolean} isUnreachable
 * @param {string} via the region through which it is, if any
 */
function describeLink(region, isUnreachable, via) {
  if (isUnreachable) return t('{region} is unreachable', { region });
  if (!via) return region;
  return rich('{region} via {detour}', { region, detour: h('strong', { class: 'detour' }, via) });
}

/**
 * Returns the sections for the results of a search.
 * @param {import('../state/conversation.mjs').Conversation[]} found
 */
function foundSections(found) {
  return [
    { name: FOUND, shown: found.filter((c) => !c.isArchived) },
    { name: 'Archived', shown: found.filter((c) => c.isArchived) },
  ].filter(({ shown }) => shown.length > 0);
}

// onHold calls f with what a finger rests on, and prevents the click then. Not all phones have a contextmenu event for it.
function onHold(el, f) {
  let timer = null;
  let isHeld = false;
  const end = () => clearTimeout(timer);
  el.addEventListener('touchstart', ({ target }) => {
    isHeld = false;
    timer = setTimeout(() => {
      isHeld = true;
      f(target);
    }, HELD);
  }, { passive: true });
  el.addEventListener('touchmove', end, { passive: true });
  el.addEventListener('touchcancel', end);
  el.addEventListener('touchend', (event) => {
    end();
    if (isHeld) event.preventDefault();
  });
}
