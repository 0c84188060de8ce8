// The thread of a message, beside its conversation: the message, the replies to it, and a composer for more.

import { Announcer } from '../views/announcer.mjs';
import { isLookingAt } from '../views/attention.mjs';
import { keepFocus } from '../views/focus.mjs';
import { h, icon, iconButton, mark, Rows, setText } from '../shared/dom.mjs';
import { plural, t, tAs } from '../shared/i18n.mjs';
import { arrange } from '../state/items.mjs';
import { Keys } from '../views/keys.mjs';
import { Thread } from '../state/replies.mjs';
import { threadItems } from '../state/timeline.mjs';
import { Actions } from '../views/view_actions.mjs';
import { BlockedJumpView } from '../views/view_blocked_jump.mjs';
import { ComposerView } from '../views/view_composer.mjs';
import { draw, face } from '../views/view_message.mjs';
import { MissedView } from '../views/view_missed.mjs';

const AT_END = 48; // px from the end that count as being there
const MAX_LOADED = 2000; // events that are loaded without a click, to reach a linked or an unread reply
const EDGE = 20; // px at the top and the bottom of the view in which a reply doesn't count as seen

const SOME_UNAVAILABLE = t('Some messages in this thread are temporarily unavailable. We’ll keep trying.');
const NEWER_UNAVAILABLE = t('Some newer replies are temporarily unavailable. We’ll keep trying.');

/** @param {{isOneToOne: boolean, isGroup: boolean}} c */
function alsoSendLabel(c) {
  if (c.isOneToOne) return t('Also send as a direct message');
  return c.isGroup ? t('Also send to the group') : t('Also send to the room');
}

/** @param {{isOneToOne: boolean, isGroup: boolean}} c */
function alsoSentLabel(c) {
  if (c.isOneToOne) return t('Also sent as a direct message');
  return c.isGroup ? t('Also sent to the group') : t('Also sent to the room');
}

export class ThreadView {
  // place is the element in which it is shown. on is what draw needs (view_message.mjs), write(user) and close().
  constructor(client, store, place, on) {
    Object.assign(this, { client, store, place, write: on.write });
    this.thread = null; // what is shown
    this.items = [];
    this.wanted = null; // what is to be brought into view: {message}, or {} for the first unread reply
    this.firstNew = null; // id of the reply below the line "New replies"
    this.lastMissed = null; // the last unseen reply above the screen
    this.list = h('ol', {});
    this.more = h('button', { class: 'link', type: 'button', onclick: () => this.thread.load() });
    this.later = h('button', { class: 'link', type: 'button', onclick: () => this.thread.next() });
    this.state = h('p', { class: 'edge', role: 'status' });
    this.laterState = h('p', { class: 'later-edge', role: 'status' });
    this.scroller = h('div', { class: 'scroller', role: 'log', 'aria-live': 'off', 'aria-label': t('Replies'),
      tabindex: 0, onscroll: () => this.#scrolled() },
      this.more, this.state, this.list, this.laterState, this.later);
    this.blockedJump = new BlockedJumpView(this.scroller, (id) => this.show(this.conversation, this.thread.id, id));
    this.missed = new MissedView({
      jump: () => this.#jumpTo(this.thread.unseen(this.items)[0]?.id),
      dismiss: () => {
        this.thread.dismiss(this.items, this.lastMissed);
        this.scroller.focus({ preventScroll: true });
      },
    });
    this.jump = h('button', { class: 'jump', type: 'button', hidden: true, onclick: () => this.toEnd() },
      icon('down'), h('span', {}));
    this.announcer = new Announcer();
    const afterClick = ({ detail: clicks }) => { if (clicks > 0) this.composer.focus(); }; // Space leaves the focus
    this.alsoSend = h('input', { type: 'checkbox', onclick: afterClick });
    this.choice = h('label', { class: 'also-send' }, this.alsoSend, h('span', {}));
    this.composer = new ComposerView(client, store, {
      id: 'reply',
      label: tAs('noun', 'Reply'),
      staysInThread: () => !this.alsoSend.checked,
      sent: () => {
        this.alsoSend.checked = false;
        this.toEnd();
      },
      editLast: () => this.actions.editLast(),
      leave: on.close,
    });
    this.composer.el.append(this.choice);
    this.actions = new Actions(client, store, this);
    const showInRoom = () => on.go(this.conversation.id, this.thread.id);
    this.where = h('button', { class: 'link', type: 'button', title: t('View in conversation'), onclick: showInRoom });
    const follow = () => client.threads.follow(this.conversation, this.thread.id, !this.thread.mark.following);
    this.follow = h('button', { class: 'secondary follow', type: 'button', onclick: follow });
    this.el = h('aside', { class: 'thread', 'aria-label': t('Thread') },
      h('header', { onkeydown: ({ key }) => key === 'Escape' && on.close() },
        h('h2', {}, t('Thread')), this.where, this.follow, iconButton('close', t('Close thread'), on.close)),
      h('div', { class: 'scroll-area' },
        this.missed.bar, this.missed.status, this.scroller, this.jump, this.announcer.el),
      this.blockedJump.el,
      this.composer.el);
    this.composer.takeDrops(this.el);
    this.composer.pageThrough(this.scroller);
    const own = {
      ...on, get me() { return client.me; }, menu: (id, el) => this.actions.menu(id, el), react: (id, text) => this.actions.react(id, text),
      moreReactions: (id) => this.actions.moreReactions(id),
      jump: (id) => this.#jumpTo(id),
      cancel: (key) => this.actions.cancel(key),
    };
    this.rows = new Rows(this.list, {
      face: (item) => (item.type === 'line' ? item : face(item, this.context)),
      make: (f) => (f.type === 'line' ? h('li', { class: f.key }, f.text) : draw(f, own)),
    });
    this.keys = new Keys(this.scroller, this.list, {
      beginning: () => this.list.querySelector('[data-id]')?.focus(),
      end: () => this.toEnd(),
      menu: (id, row) => this.actions.menu(id, row.querySelector('.bubble')),
      reply: (id) => this.actions.reply(id),
      edit: (id) => this.actions.edit(id),
      leave: () => this.composer.focus(),
    });
    new ResizeObserver(() => {
      this.#stay();
      this.#look();
    }).observe(this.scroller);
    client.onFrame('welcome', () => this.thread?.resume());
  }

  get conversation() {
    return this.thread.c;
  }

  // show opens the thread of a message, or closes it if id is null. It begins at a reply, or else at the first unread
  // one, or at the end.
  show(c, id, message = null) {
    const { client, thread: before } = this;
    if (!message && (before ? id === before.id && c === before.c : !id)) return;
    const { activeElement } = document;
    const hadFocus = this.el.contains(activeElement);
    if (id && !hadFocus) this.back = activeElement;
    this.thread = id && new Thread(client, c, id, message);
    client.thread = this.thread;
    Object.assign(this, { stick: true, wanted: { message }, firstNew: null, items: [] });
    this.alsoSend.checked = false;
    this.announcer.clear();
    this.rows.update([]);
    client.on.changed();
    if (!id) {
      this.el.remove();
      const root = this.place.querySelector(`[data-id="${CSS.escape(before?.id)}"]`);
      const back = this.back?.isConnected && this.back !== document.body ? this.back : root;
      if (hadFocus) (back ?? this.place.querySelector('.scroller')).focus({ preventScroll: true });
      return;
    }
    this.place.append(this.el);
    this.composer.show(c, id);
    // A phone's keyboard would cover the replies.
    const isEmpty = this.thread.log.loaded && !this.thread.log.events.some(({ kind, ref }) => kind === 'message' && ref);
    if (isEmpty || !matchMedia('(pointer: coarse)').matches) this.composer.focus();
    else this.scroller.focus({ preventScroll: true });
  }

  // update draws the thread with the context of its conversation (view_message.mjs).
  update(context = this.context) {
    if (!this.thread || !context) return;
    const { client, thread } = this;
    if (thread.awaitsEnd && client.connection.state === 'online') this.#loadEnd();
    const { c, id, log } = thread;
    const nameOf = (user) => client.profiles.name(user, c.id);
    this.items = threadItems(client, thread);
    for (const item of this.items) if (item.replyTo === id) item.replyTo = undefined; // the list itself says so
    // Where all replies went to the room, as those of earlier clients do, none needs a label.
    const sharedLabel = this.items.some(({ event }) => event.in_thread) && alsoSentLabel(c);
    this.context = { ...context, thread: id, sharedLabel };
    if (log.loaded && (this.wanted || !this.stick || !isLookingAt(this.el))) this.firstNew ??= thread.unseen(this.items)[0]?.id;
    this.composer.show(c, id);
    this.composer.followReplied(this.items);
    this.blockedJump.update(thread);
    this.#hold(() => {
      this.#frame();
      this.rows.update(this.#arranged());
    });
    if (this.wanted) for (const event of log.events) event.fresh = false; // they arrived while it was closed
    this.announcer.announce(this.items, nameOf);
    this.#arrive();
    this.#look();
    thread.retryMissing();
  }

  /** Draws what surrounds the replies. */
  #frame() {
    const { client, thread: { c, log, error, mark: { following, isCurrent } } } = this;
    setText(this.where, client.title(c));
    this.where.classList.toggle('encrypted', c.isEncrypted);
    this.follow.hidden = !c.member || !(following || isCurrent);
    setText(this.follow, following ? t('Unfollow') : t('Follow'));
    this.follow.title = following ? t('Turn off notifications for replies') : t('Get notified about new replies');
    setText(this.choice.lastChild, alsoSendLabel(c));
    const isOnline = client.connection.state === 'online';
    const isWhole = log.loaded && !log.more;
    const offline = log.loaded
      ? t('Earlier replies will load when you’re back online.')
      : t('Replies will load when you’re back online.');
    if (error) setText(this.state, `${t('Couldn’t load this thread.')} ${error}`);
    else if (!isOnline && !isWhole) setText(this.state, offline);
    else if (log.lacksOlder) setText(this.state, SOME_UNAVAILABLE);
    else if (isWhole && this.items.length === 0) setText(this.state, t('The messages are no longer available.'));
    else setText(this.state, log.loaded ? '' : t('Loading…'));
    this.more.hidden = !isOnline || isWhole || log.lacksOlder || (!log.loaded && !error);
    setText(this.more, error ? t('Retry') : t('Show earlier replies'));
    setText(this.laterState, log.lacksNewer ? NEWER_UNAVAILABLE : '');
    this.later.hidden = !isOnline || !log.ahead || log.lacksNewer;
    setText(this.later, error ? t('Retry') : t('Show later replies'));
  }

  /** Returns the rows: the messages, the number of replies below the first one, and a line above the new ones. */
  #arranged() {
    const { id: root, log } = this.thread;
    const rows = arrange(this.items, this.client.me, null);
    const addLine = (at, key, text) => {
      if (rows[at - 1]) rows[at - 1].followed = false;
      if (rows[at]) rows[at].group = false;
      rows.splice(at, 0, { type: 'line', key, text });
    };
    const replies = this.items.filter(({ type, id, deleted }) => type === 'message' && id !== root && !deleted).length;
    const first = rows.findIndex(({ id }) => id === root);
    const total = replies > 0 ? plural(replies, '{count} reply', '{count} replies') : t('No replies yet');
    const isPart = log.ahead || log.more;
    const minimum = plural(replies, '{count}+ replies', '{count}+ replies');
    if (first >= 0 && log.loaded) addLine(first + 1, 'reply-count', isPart ? minimum : total);
    const news = this.firstNew ? rows.findIndex(({ id }) => id === this.firstNew) : -1;
    if (news >= 0) addLine(news, 'new', t('New replies'));
    return rows;
  }

  /** Loads the replies that the user has to see, and then brings what is wanted into view. */
  #arrive() {
    const { client, thread, wanted } = this;
    const { log } = thread;
    const isMissing = thread.linked || (!log.ahead && thread.hasUnloaded(this.items));
    const canLoad = log.more && log.events.length < MAX_LOADED && !thread.error && client.connection.state === 'online';
    if (isMissing && canLoad && !log.lacksOlder) {
      if (wanted) this.firstNew = null;
      thread.load();
      return;
    }
    if (!wanted || !log.loaded) return;
    this.wanted = null;
    if (wanted.message && !thread.blockedJump) this.#jumpTo(wanted.message);
    else this.list.querySelector('.new')?.scrollIntoView({ block: 'start' });
    this.stick = this.#atEnd;
  }

  /** Reports the replies in view as seen, and offers the way to the unseen ones above and below. */
  #look() {
    const { client, thread } = this;
    if (!thread) return;
    const { top, bottom } = this.scroller.getBoundingClientRect();
    const rows = [...this.list.querySelectorAll('[data-id]')];
    const boxes = new Map(rows.map((row) => [row.dataset.id, row.getBoundingClientRect()]));
    const isAbove = (id) => boxes.get(id).bottom <= top + EDGE;
    const isBelow = (id) => boxes.get(id).top >= bottom - EDGE;
    const visible = [...boxes.keys()].filter((id) => !isAbove(id) && !isBelow(id));
    if (isLookingAt(this.el) && !this.wanted) thread.look(this.items, visible);
    const unseen = this.wanted ? [] : thread.unseen(this.items).filter(({ id }) => boxes.has(id));
    const missed = unseen.filter(({ id }) => isAbove(id)).map(({ event, text, mentions }) => ({ ...event, text, mentions }));
    this.lastMissed = missed.at(-1) ?? null;
    const reading = { missed, hasUnknown: thread.hasUnloaded(this.items) };
    const below = unseen.filter(({ id }) => isBelow(id)).length;
    const isCounted = below > 0 && !thread.log.ahead;
    keepFocus(this.scroller, () => {
      this.missed.update({ member: thread.c.member, reading }, client.me);
      this.jump.hidden = this.stick;
    });
    setText(this.jump.lastChild, isCounted
      ? plural(below, '{count} new reply', '{count} new replies')
      : t('Jump to latest'));
  }

  toEnd() {
    if (this.thread?.log.ahead) this.#loadEnd();
    this.#showEnd();
  }

  /** Loads the newest replies, and shows them. */
  async #loadEnd() {
    const { thread } = this;
    await thread.toEnd();
    if (this.thread === thread) this.#showEnd();
  }

  #showEnd() {
    this.stick = true;
    this.update();
  }

  #scrolled() {
    if (this.wanted) return;
    const hasTurnedBack = this.#below > this.scroller.clientHeight / 2;
    if (this.thread && hasTurnedBack) this.thread.awaitsEnd = false;
    this.stick = this.#atEnd;
    this.#look();
  }

  get #atEnd() {
    return !this.thread?.log.ahead && this.#below < AT_END;
  }

  /** How many px there are below the view. */
  get #below() {
    const { scrollTop, scrollHeight, clientHeight } = this.scroller;
    return scrollHeight - scrollTop - clientHeight;
  }

  #stay() {
    if (this.stick && !document.querySelector('.menu')) this.scroller.scrollTop = this.scroller.scrollHeight;
  }

  /** Makes a change, and keeps the end or else the first reply in view where it is. */
  #hold(change) {
    const { top, bottom } = this.scroller.getBoundingClientRect();
    const topOf = (row) => row.getBoundingClientRect().top;
    const rows = this.stick ? [] : [...this.list.querySelectorAll('[data-id]')];
    const isShown = (row) => row && topOf(row) >= top && topOf(row) < bottom;
    // Earlier replies may take the header of the first row, or come below it.
    const anchor = isShown(rows[1]) ? rows[1] : rows.find((row) => topOf(row) >= top);
    const before = anchor && topOf(anchor);
    keepFocus(this.scroller, change);
    const row = anchor && this.#row(anchor.dataset.id);
    if (row && topOf(row) !== before) this.scroller.scrollTop += topOf(row) - before;
    this.#stay();
  }

  #jumpTo(id) {
    const row = this.#row(id);
    if (!row && id && this.thread.log.lacksOlder) {
      this.thread.blockJump(id);
      return;
    }
    if (!row) {
      this.client.on.notice(t('Couldn’t find this reply. It may be further up, or may have been deleted.'));
      return;
    }
    row.scrollIntoView({ block: 'center' });
    this.stick = this.#atEnd;
    row.focus({ preventScroll: true });
    row.classList.add('flash');
    mark(row.querySelector('.bubble'), this.client.search.wordsOf(id));
  }

  #row(id) {
    return this.list.querySelector(`[data-id="${CSS.escape(id)}"]`);
  }
}
