// One conversation: its messages, live and back in time, and the composer.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { Announcer } from './announcer.mjs';
import { isLookingAt } from './attention.mjs';
import { keepFocus } from './focus.mjs';
import { h, icon, iconButton, mark, Rows, setText } from '../shared/dom.mjs';
import { day, when, writing } from '../shared/format.mjs';
import { plural, shortList, t, tAs } from '../shared/i18n.mjs';
import { Keys } from './keys.mjs';
import { arrange, listed } from '../state/items.mjs';
import { compare, idOf } from '../state/log.mjs';
import { rootOf } from '../state/summaries.mjs';
import { conversationItems, newsBelow } from '../state/timeline.mjs';
import { VirtualList } from './virtual_list.mjs';
import { Actions } from './view_actions.mjs';
import { BlockedJumpView } from './view_blocked_jump.mjs';
import { ComposerView } from './view_composer.mjs';
import { draw, face } from './view_message.mjs';
import { MissedView } from './view_missed.mjs';
import { chooseLevel } from './view_notify.mjs';
import { faceOf } from './view_search.mjs';
import { UnreadThreadsView } from './view_summary.mjs';
import { linkedMessage } from './view_text.mjs';
import { ThreadLink } from './view_thread_link.mjs';
import { showProgress, unsentHandlers } from './view_unsent.mjs';

const NEAR = 2000; // px from the oldest message held where older ones are fetched
const AT_END = 48; // px from the end that count as being there
const LEGIBLE = 80; // px of a message that must be in view for it to be seen, unless most of it is
const FIRST_NEW = 1000; // events that are loaded at most to show the first new message
const HELD = 1600; // events held at most while the user scrolls back; beyond, the newest are let go but for
const NEARBY = 1200; // so many
const MAX_SKIPPED = 2000; // joins that are paged through in a row, before the user has to ask for more
const FEW_ROWS = 100; // more of them fill any window
const SEEN_EVERY = 300; // ms between checks of what is in view
const DATE_FOR = 1500; // ms after scrolling

const NOT_A_MEMBER = t('You’re no longer a member. You can read these messages until you close or reload the page.');
const LOADS_ONLINE = t('Messages will load when you’re back online.');
const BEGINNING = t('This is the beginning of the conversation.');
const UNAVAILABLE = t('Messages are temporarily unavailable. We’ll keep trying.');
const SOME_UNAVAILABLE = t('Some messages are temporarily unavailable. We’ll keep trying.');
const OLDER_UNAVAILABLE = t('Older messages are temporarily unavailable. We’ll keep trying.');
const NEWER_UNAVAILABLE = t('Some newer messages are temporarily unavailable. We’ll keep trying.');

export class ConversationView {
  constructor(client, store, { callButtons, loadThread, onBack, onDetails, onGo, onThread, onSearch, onVisit, onWrite }) {
    Object.assign(this, { client, store, write: onWrite });
    this.items = [];
    this.stick = true; // the end is in view, and stays there
    this.hasEnd = false; // the newest message is among those drawn
    this.title = h('h2', { dir: 'auto' });
    this.about = h('span', {});
    this.where = h('span', { class: 'net' });
    this.topic = h('span', { class: 'topic', dir: 'auto', lang: '' });
    this.zone = h('span', { class: 'zone', hidden: true });
    this.retention = h('span', { class: 'retention', hidden: true });
    this.badge = h('span', { class: 'badge', hidden: true });
    this.subtitle = h('p', { class: 'meta' }, this.badge, this.zone, this.retention, this.about, this.topic, this.where);
    this.people = iconButton('people', t('Members'), () => onDetails('members'), { class: 'show-members' });
    this.details = iconButton('info', t('Details'), () => onDetails('about'));
    this.mute = iconButton('bell', tAs('notifications', 'Mute'),
      () => chooseLevel(client, this.conversation, this.mute), { class: 'mute' });
    this.unreadThreads = new UnreadThreadsView(client, onThread);
    this.find = iconButton('search', t('Search this conversation'), onSearch);
    this.pins = iconButton('pin', t('Pinned messages'), () => onDetails('pins'), { class: 'show-pins' });
    this.places = new Map(); // conversation -> {id, top}: the message at which the user has left it
    this.wanted = null; // what is to be brought into view: {new: true}, {id, top} or {message}
    this.edge = h('div', { class: 'edge', role: 'status' });
    this.laterEdge = h('p', { class: 'later-edge', role: 'status' });
    this.list = h('ol', {});
    this.typing = h('p', { class: 'typing', 'aria-live': 'polite' });
    this.outage = h('p', { class: 'outage', role: 'status' });
    this.announcer = new Announcer();
    // Not live itself: scrolling puts old messages in, which nobody wants read out.
    this.scroller = h('div', { class: 'scroller', role: 'log', 'aria-live': 'off', 'aria-label': t('Messages'),
      tabindex: 0, onscroll: () => this.#scrolled() },
      this.edge, this.list, this.laterEdge, this.typing);
    this.blockedJump = new BlockedJumpView(this.scroller, (id) => this.jumpTo(id));
    this.jump = h('button', { class: 'jump', type: 'button', hidden: true, onclick: () => this.toEnd() }, icon('down'), h('span', {}));
    this.missed = new MissedView({ jump: () => this.#toMissed(), dismiss: () => this.#dismissMissed() });
    this.date = h('p', { class: 'date', 'aria-hidden': 'true', hidden: true }); // of the first message in view, while the user scrolls
    this.composer = new ComposerView(client, store, {
      id: 'message',
      label: tAs('noun', 'Message'),
      sent: () => this.toEnd({ skipsUnread: false }),
      editLast: () => this.actions.editLast(),
      leave: onBack,
    });
    this.openThread = (id) => onThread(this.items.find((item) => item.id === id)?.root ?? id);
    this.openReply = (event) => onThread(rootOf(event), idOf(event));
    this.actions = new Actions(client, store, this);
    this.body = h('div', { class: 'conversation-body' },
      h('header', {}, iconButton('back', t('Back to conversations'), onBack, { class: 'back' }),
        h('div', { class: 'conversation-title', onclick: () => { if (!this.details.hidden) onDetails('about'); } },
          this.title, this.subtitle),
        callButtons, this.unreadThreads.el, this.pins, this.find, this.mute, this.people, this.details),
      h('div', { class: 'scroll-area' },
        this.missed.bar, this.scroller, this.date, this.jump, this.announcer.el, this.missed.status),
      this.blockedJump.el,
      this.outage,
      this.composer.el);
    const on = {
      get me() { return client.me; },
      menu: (id, el) => this.actions.menu(id, el),
      react: (id, text) => this.actions.react(id, text),
      moreReactions: (id) => this.actions.moreReactions(id),
      jump: (id) => this.jumpTo(id),
      go: onGo,
      visit: onVisit,
      roomName: (conv) => client.get(conv)?.name,
      url: (conv, file) => client.files.source(conv, file),
      thread: this.openThread,
      isOwn: this.#isOwn,
      ...unsentHandlers(client),
      cancel: (key) => this.actions.cancel(key),
    };
    this.el = h('section', { class: 'conversation', 'aria-label': t('Conversation') }, this.body);
    const close = () => onThread(null);
    const makeThread = ({ ThreadView }) => new ThreadView(client, store, this.el, { ...on, write: onWrite, close });
    this.thread = new ThreadLink(client, () => loadThread().then(makeThread), close);
    this.composer.takeDrops(this.body);
    this.composer.pageThrough(this.scroller);
    this.virtualList = new VirtualList(this.scroller, this.list, new Rows(this.list, { face: (item) => face(item, this.context), make: (f) => draw(f, on) }));
    this.keys = new Keys(this.scroller, this.list, {
      beginning: () => this.#place(0),
      end: () => this.toEnd(),
      menu: (id, row) => this.actions.menu(id, row.querySelector('.bubble')),
      reply: (id) => this.actions.reply(id),
      edit: (id) => this.actions.edit(id),
      thread: this.openThread,
      leave: () => this.composer.focus(),
    });
    // The composer grows, a phone's keyboard opens: stay at the end.
    new ResizeObserver(() => this.#stay()).observe(this.scroller);
  }

  #isOwn = (origin) => this.client.connection.places.isOwn(origin);

  /** Returns the preview of the message that an item links to. The server must not learn an encrypted link. */
  #previewOf = ({ text }) => {
    const { conv, message } = (text && !this.conversation.isEncrypted && linkedMessage(text, this.#isOwn)) || {};
    const event = message && this.client.quotes.get(conv, message);
    if (message && this.client.quotes.isUnavailable(conv, message)) return { isUnavailable: true };
    return event ? faceOf(this.client, conv, { event }, true) : undefined;
  };

  // leave keeps the place in the conversation that is open. It returns false if that is its end.
  leave() {
    const c = this.conversation;
    if (!c) return false;
    if (this.wanted?.id) return true; // it is still on its way there
    const place = this.wanted ? null : this.#notePlace(c);
    if (place) this.places.set(c.id, { id: place.id, top: place.top - this.scroller.getBoundingClientRect().top });
    else this.places.delete(c.id);
    return Boolean(place);
  }

  // show is called when another conversation is opened: at a message, or where the user has left it, or at the first new
  // message, or at the end. With a thread, the message is one of its replies.
  /** @type {(message?: string | null, thread?: string | null) => void} */
  show(message = null, thread = null) {
    const c = this.conversation;
    const reply = message && !thread && this.#replyInThread(message);
    if (reply) this.openReply(reply); // first: what a thread covers isn't seen
    else this.thread.show(c, thread, thread && message);
    const first = this.thread.isOpen ? null : message ?? c?.newFrom;
    this.wanted = first ? { message: first } : this.places.get(c?.id) ?? (c?.newAfter ? { new: true } : null);
    if (c && !this.wanted?.new) c.seeksUnread = false;
    this.#log = null;
    this.stick = true;
    this.announcer.clear();
    this.virtualList.clear();
    this.update();
  }

  /** Returns a message by its ID, if it is known to stay in its thread. */
  #replyInThread(id) {
    const { conversation: c, client } = this;
    const found = client.search.results.map(({ event }) => event).filter(({ conv }) => conv === c.id);
    return [...c.log.events, ...c.pins, ...found].find((event) => event.in_thread && idOf(event) === id);
  }

  // arrive brings what is wanted into view, once it is there.
  #arrive(c) {
    const { wanted } = this;
    if (!wanted || !c.log.loaded) return;
    if (wanted.message) {
      const isLoaded = this.items.some(({ id }) => id === wanted.message);
      this.wanted = isLoaded ? null : this.places.get(c.id) ?? null; // the user stays there if the jump fails
      this.#arrive(c);
      this.jumpTo(wanted.message);
      return;
    }
    const { events, more } = c.log;
    const held = c.log.size;
    if (wanted.new && more && held < FIRST_NEW && !Cursor.has(c.newAfter, events[0]) && !c.error && !c.log.lacksOlder) {
      this.client.pages.load(c); // all that is here is new
      return;
    }
    const isPlace = ({ id, event }) => id === wanted.id || (id && c.place && compare(event, c.place) > 0); // it may be deleted
    const at = this.virtualList.items.findIndex(wanted.new ? ({ type }) => type === 'new' : isPlace);
    if (wanted.new && at < 0 && c.isInBacklog && held < FIRST_NEW && !c.error && !c.log.lacksNewer) {
      this.client.pages.next(c); // only notices and the user's own messages follow the mark so far
      return;
    }
    this.wanted = null;
    c.seeksUnread = false;
    if (at < 0) return;
    this.stick = false;
    this.virtualList.show(this.virtualList.items, at);
    const row = this.list.children[at - this.virtualList.from];
    const top = wanted.new ? 24 : wanted.top;
    this.scroller.scrollTop += row.getBoundingClientRect().top - this.scroller.getBoundingClientRect().top - top;
    this.stick = this.#atEnd;
    if (this.virtualList.needsRows) this.#hold();
  }

  /** Shows the newest messages, or else the end of those that are held, which is where the unsent ones are. */
  async toEnd({ skipsUnread = true } = {}) {
    const c = this.conversation;
    if (!c) return;

    const isFarBack = c.log.ahead;
    const arrival = this.client.pages.toEnd(c, { skipsUnread });
    if (isFarBack) {
      this.#jumps++;
      this.#showEnd();
      await arrival;
      this.#jumps--;
    }
    if (this.conversation === c) this.#showEnd();
  }

  #showEnd() {
    this.wanted = null;
    this.stick = true;
    this.update();
    this.stick = this.hasEnd;
    this.#jump(this.conversation);
  }

  /** Returns to the user's place once a log that has started again has loaded it. */
  #keepPlace(c) {
    const isReplaced = this.#log && this.#log !== c.log;
    this.#log = c.log;
    if (isReplaced && c.place && !this.wanted && this.#jumps === 0 && this.leave()) this.wanted = this.places.get(c.id);
  }

  /** Tells the conversation where the user is, and returns the first message in view unless that shows the end. */
  #notePlace(c) {
    const place = this.stick || c.awaitsEnd ? null : this.#anchor();
    const item = place && this.items.find(({ id, event }) => id === place.id && !event.unsent);
    c.place = item?.event ?? null;
    return place;
  }

  get conversation() {
    return this.client.get(this.client.open);
  }

  update() {
    const c = this.conversation;
    this.body.hidden = !c;
    if (!c) return;
    if (c.awaitsEnd && this.client.connection.state === 'online') {
      this.toEnd({ skipsUnread: false }); // which draws
      return;
    }

    const { me } = this.client;
    this.#keepPlace(c);
    this.#head(c);
    this.composer.show(c);
    this.blockedJump.update(c);
    setText(this.outage, this.client.isUnavailable(c)
      ? t('This conversation is temporarily unavailable. Your messages will be sent when it’s back.')
      : this.#cut(c));
    if (!(this.isLooking && this.stick) && !c.newAfter && c.isUnread) c.newAfter = c.read;
    const isShort = this.items?.length < FEW_ROWS && this.scroller.scrollTop < NEAR; // it would load the same again
    if (this.stick && !isShort) this.client.trim(c);
    this.items = conversationItems(this.client, c);
    this.composer.followReplied(this.items);
    this.context = { me, room: !c.isOneToOne, threads: c.threads, users: new Set(c.people.map(({ user }) => user).concat(me)), seenId: this.#seenId(c), client: this.client, profiles: this.client.profiles, notify: this.client.notify, hails: this.client.hails, previewOf: this.#previewOf, quotedBy: (event) => this.client.quotes.quotedBy(c, event) };
    this.hasEnd = !c.log.ahead;
    this.#hold(() => keepFocus(this.scroller, () => this.#edge(c)), arrange(this.items, me, c.newAfter, c.newFrom));
    const awaitsNewer = c.log.ahead && this.client.connection.state !== 'online';
    if (awaitsNewer) setText(this.laterEdge, t('Newer messages will load when you’re back online.'));
    else setText(this.laterEdge, c.log.lacksNewer ? NEWER_UNAVAILABLE : '');
    setText(this.typing, writing([...c.typing.keys()].map((user) => this.client.profiles.name(user, c.id))));
    this.#stay();
    this.#arrive(c);
    this.announcer.announce(this.items, (user) => this.client.profiles.name(user, c.id));
    this.#seen(c);
    this.#older(c);
    this.thread.update(this.context);
    showProgress(this.el, this.client);
  }

  // isLooking says whether the user sees the messages that are on screen.
  get isLooking() {
    return !this.thread.isLoading && isLookingAt(this.body);
  }

  // seen tells what is on screen, and shows what remains above and below it.
  #seen(c) {
    if (c.log === this.#log && !this.wanted && this.#jumps === 0) this.#notePlace(c);
    if (this.isLooking && !this.wanted && this.#jumps === 0) {
      const events = Cursor.covers(c.read, c.log.cursor) ? [] : this.#onScreen();
      this.client.seen(c, events.at(-1) ?? null, events[0] ?? null);
      if (!c.newAfter && c.reading.missed.length > 0) {
        c.newAfter = c.read;
        this.client.on.changed();
      }
    }
    keepFocus(this.scroller, () => this.missed.update(c, this.client.me));
    this.#jump(c);
  }

  /** Returns the events whose rows are on screen. */
  #onScreen() {
    const view = this.scroller.getBoundingClientRect();
    const { items, from } = this.virtualList;
    return [...this.list.children].flatMap((row, i) => {
      const { event } = items[from + i];
      const { top, bottom, height } = row.getBoundingClientRect();
      const isShown = Math.min(bottom, view.bottom) - Math.max(top, view.top) >= Math.min(height * 0.7, LEGIBLE);
      return event && !event.unsent && isShown ? [event] : [];
    });
  }

  /** Shows the first unseen message above the screen, below the line for new messages. */
  #toMissed() {
    const c = this.conversation;
    const [first] = c.reading.missed;
    if (!first) return;
    c.newAfter = c.read;
    this.update();
    this.jumpTo(idOf(first));
  }

  #dismissMissed() {
    this.client.marks.dismiss(this.conversation);
    this.scroller.focus({ preventScroll: true }); // the button disappears
  }

  #head(c) {
    const { me } = this.client;
    const muted = this.client.notify.isMuted(c);
    if (this.mute.getAttribute('aria-pressed') !== String(muted)) this.mute.replaceChildren(icon(muted ? 'bellOff' : 'bell'));
    this.mute.setAttribute('aria-pressed', String(muted));
    const hasMentions = this.client.notify.level(c) === 'mentions';
    const mutedTitle = hasMentions ? t('Muted, except for mentions') : tAs('notifications', 'Muted');
    this.mute.title = muted ? mutedTitle : tAs('notifications', 'Mute');
    setText(this.title, this.client.title(c));
    const other = c.other(me);
    const names = c.people.length < 7 ? c.people.filter((p) => p.user !== me).map((p) => this.client.profiles.name(p.user, c.id)) : [];
    const few = !c.isGroup && !c.topic && names.length > 0 && names.length < 6 && names.length >= c.count - 1;
    const members = few
      ? t('You, {names}', { names: shortList(names) })
      : plural(c.count, '{count} member', '{count} members');
    const time = other && !this.client.signals.isUnreachable(other.user)
      && this.client.profiles.localTimeOf(other.user);
    const topic = other ? this.client.profiles.statusOf(other.user) : c.topic;
    this.about.className = c.isOneToOne ? 'whereabouts' : 'count';
    const person = [other && !c.isEncrypted && this.client.profiles.of(other.user).name && other.user, time, this.#status(other)];
    setText(this.about, c.isOneToOne ? person.filter(Boolean).join(' · ') : members);
    setText(this.topic, topic);
    this.topic.title = topic;
    this.title.classList.toggle('encrypted', c.isEncrypted);
    this.badge.hidden = !c.isArchived && !c.isPublic && !c.isEncrypted;
    const encrypted = c.direct ? t('Encrypted') : t('Encrypted room');
    setText(this.badge, c.isArchived ? t('Archived') : c.isEncrypted ? encrypted : t('Public'));
    this.details.hidden = !c.member;
    this.el.classList.toggle('no-posts', !c.canPost);
    this.el.classList.toggle('archived', c.isArchived);
    this.zone.hidden = !c.zone;
    setText(this.zone, c.zone && t('Stored in {zone}', { zone: c.zone }));
    this.retention.hidden = !c.retentionDays;
    this.retention.title = plural(c.retentionDays,
      'Messages are deleted after {count} day', 'Messages are deleted after {count} days');
    setText(this.retention, c.retentionDays
      ? plural(c.retentionDays, '{count}-day history', '{count}-day history')
      : '');
    setText(this.where, other && !this.client.signals.isUnreachable(other.user) ? other.home : '');
    this.people.hidden = !c.member || c.isOneToOne;
    this.unreadThreads.update(c);
    const pinCount = this.client.pins.count(c);
    this.pins.hidden = !c.member || pinCount === 0;
    this.pins.title = plural(pinCount, '{count} pinned message', '{count} pinned messages');
    if (!c.skippedPins) this.client.pins.retryMissing(c); // only their number is shown here
    this.find.hidden = !c.member || !(this.client.search.isSupported || c.isEncrypted);
  }

  // status says whether the other member of a direct conversation is online, if that is known.
  #status(other) {
    if (!other) return t('Only you can see these messages');
    const { status, since, unreachable } = this.client.signals.presence.get(other.user) ?? {};
    if (unreachable) return '';
    const offline = since && t('Last seen {when}', { when: when(since) });
    return { online: t('Online'), away: t('Away'), offline }[status] || '';
  }

  // cut says which members are in regions that cannot be reached.
  #cut(c) {
    const other = c.other(this.client.me);
    if (other && this.client.signals.isUnreachable(other.user)) {
      return t('{region} is unreachable. Your messages will be delivered later.', { region: other.home });
    }
    const away = c.people.filter(({ user }) => this.client.signals.isUnreachable(user));
    if (away.length === 0) return '';
    const regions = [...new Set(away.map(({ home }) => home))].sort();
    const cause = regions.length === 1
      ? t('{region} is unreachable.', { region: regions[0] })
      : t('{regions} are unreachable.', { regions: listed(regions) });
    const effect = away.length > 3
      ? plural(away.length, 'Messages to {count} member will be delivered later.',
        'Messages to {count} members will be delivered later.')
      : t('Messages to {names} will be delivered later.', { names: listed(away.map(({ user }) => user)) });
    return `${cause} ${effect}`;
  }

  // seenId is the last own message that the other one has read, in a one-to-one conversation.
  #seenId(c) {
    if (!c.isOneToOne) return null;
    return this.items.findLast(({ type, event }) => type === 'message' && event.from === this.client.me && Cursor.has(c.seen, event))?.id;
  }

  #edge(c) {
    const isOnline = this.client.connection.state === 'online';
    const retention = plural(c.retentionDays,
      'Messages are deleted after {count} day.', 'Messages are deleted after {count} days.');
    if (c.error) this.#offerRetry(c);
    else if (!c.member) setText(this.edge, NOT_A_MEMBER);
    else if (c.log.local.isShown) setText(this.edge, SOME_UNAVAILABLE);
    else if (c.log.lacksOlder) setText(this.edge, this.items.length > 0 ? OLDER_UNAVAILABLE : UNAVAILABLE);
    else if (!c.log.loaded) setText(this.edge, isOnline ? t('Loading…') : LOADS_ONLINE);
    else if (c.log.more && c.log.skipped >= MAX_SKIPPED) this.#offerOlder();
    else if (c.log.more) setText(this.edge, t('Loading…'));
    else if (c.retentionDays) setText(this.edge, retention);
    else if (c.expiredBefore) setText(this.edge, t('Earlier messages were deleted by a retention policy.'));
    else setText(this.edge, this.items.length === 0 ? t('No messages yet') : BEGINNING);
  }

  #offerRetry({ error }) {
    const [text, label] = [`${t('Couldn’t load messages.')} ${error} `, t('Retry')];
    if (this.edge.textContent === text + label) return;
    const load = () => this.client.pages.load(this.conversation);
    this.edge.replaceChildren(text, h('button', { class: 'link', type: 'button', onclick: load }, label));
  }

  #offerOlder() {
    const load = () => {
      this.conversation.log.skipped = 0;
      this.scroller.focus({ preventScroll: true });
      this.update();
    };
    const label = t('Show earlier messages');
    if (this.edge.textContent === label) return;
    this.edge.replaceChildren(h('button', { class: 'link', type: 'button', onclick: load }, label));
  }

  // jump says how much there is below what is in view.
  #jump(c) {
    keepFocus(this.scroller, () => { this.jump.hidden = this.stick; });
    if (this.stick) return;
    const { number, isMinimum } = newsBelow(c, this.items, this.client.me);
    const label = isMinimum
      ? plural(number, '{count}+ new messages', '{count}+ new messages')
      : plural(number, '{count} new message', '{count} new messages');
    setText(this.jump.lastChild, number > 0 ? label : t('Jump to latest'));
  }

  // ---- scrolling

  #jumps = 0; // messages that are being loaded to be shown. Meanwhile, the present place isn't read or extended
  #log = null; // the one that is drawn
  #check = null; // the timer of the next check of what is in view

  get #atEnd() {
    return this.hasEnd && this.#below < AT_END;
  }

  // below is how many px there are below the view.
  get #below() {
    const { scrollTop, scrollHeight, clientHeight } = this.scroller;
    return scrollHeight - scrollTop - clientHeight;
  }

  // stay keeps the end in view, but never moves a message away from under its menu.
  #stay() {
    if (this.stick && !document.querySelector('.menu')) this.scroller.scrollTop = this.scroller.scrollHeight;
  }

  #scrolled() {
    const c = this.conversation;
    if (!c || document.querySelector('.menu')) return;
    if (this.#below > this.scroller.clientHeight / 2) c.awaitsEnd = false; // the user has turned back
    const stick = this.#atEnd;
    this.#check ??= setTimeout(() => {
      this.#check = null;
      const open = this.conversation;
      if (open) this.#seen(open);
      this.#showDate();
    }, SEEN_EVERY);
    if (stick !== this.stick) {
      this.stick = stick;
      this.update();
      return;
    }
    if (this.virtualList.needsRows) this.#hold();
    this.#older(c);
  }

  #hideDate = null; // the timer

  #showDate() {
    const first = this.stick ? null : this.#anchor();
    const { top } = this.scroller.getBoundingClientRect();
    const isThere = [...this.list.querySelectorAll('.day')].some((row) => row.getBoundingClientRect().bottom > top && row.getBoundingClientRect().top < first?.top);
    const item = first && !isThere && this.items.find(({ id }) => id === first.id);
    this.date.hidden = !item;
    if (item) setText(this.date, day(item.ts));
    clearTimeout(this.#hideDate);
    this.#hideDate = setTimeout(() => { this.date.hidden = true; }, DATE_FOR);
  }

  // hold draws the rows near the view, and keeps what is in view where it is.
  #hold(change = () => {}, rows = this.virtualList.items) {
    const anchor = this.stick ? null : this.#anchor();
    const at = anchor && rows.findIndex(({ id }) => id === anchor.id);
    // The first message may lose its header when older ones arrive. Its text stays in place.
    const isFirstOf = (items) => items.find(({ type }) => type === 'message')?.id === anchor?.id;
    const side = isFirstOf(this.virtualList.items) && !isFirstOf(rows) ? 'bottom' : 'top';
    change();
    this.virtualList.show(rows, this.stick ? Infinity : at >= 0 ? at : null);
    const row = anchor && this.#row(anchor.id);
    const moved = row ? row.getBoundingClientRect()[side] - anchor[side] : 0;
    if (moved !== 0) this.scroller.scrollTop += moved;
  }

  /** Returns how many px from an end of the log the next page is fetched. Merely opening a room or a link needs none. */
  #margin({ ahead }) {
    if (this.stick) return this.scroller.clientHeight / 2;
    return ahead ? NEAR / 2 : NEAR;
  }

  #older(c) {
    if (!c.log.loaded || c.error || this.#jumps > 0) return;
    const near = this.#margin(c.log);
    if (this.scroller.scrollTop < near && c.log.more && c.log.skipped < MAX_SKIPPED) {
      if (!this.stick && !c.loading && c.log.size > HELD) c.log.drop(NEARBY);
      this.client.pages.load(c);
      if (!c.log.lacksOlder) return;
    }
    if (c.log.ahead && this.#below < near) {
      if (!c.loading && c.log.size > HELD) c.log.trim(NEARBY);
      this.client.pages.next(c);
    }
  }

  // anchor is the first message in view and where it stands.
  #anchor() {
    const { top } = this.scroller.getBoundingClientRect();
    const row = [...this.list.querySelectorAll('[data-id]')].find((r) => r.getBoundingClientRect().bottom > top);
    const box = row?.getBoundingClientRect();
    return row && { id: row.dataset.id, top: box.top, bottom: box.bottom };
  }

  // place brings one of the rows into the middle of the view, and the focus to it or the next
  // message.
  #place(at) {
    this.stick = false;
    this.virtualList.show(this.virtualList.items, at);
    const row = this.list.children[at - this.virtualList.from];
    row.scrollIntoView({ block: 'center' });
    const message = row.dataset.id ? row : this.list.querySelector('[data-id]');
    message?.focus({ preventScroll: true });
    return message;
  }

  #row(id) {
    return this.list.querySelector(`[data-id="${CSS.escape(id)}"]`);
  }

  // jumpTo shows a message, which may have to be loaded first.
  async jumpTo(id) {
    this.conversation?.reading.keepUnread();
    this.#jumps++;
    try {
      await this.#loadAndShow(id);
    } finally {
      this.#jumps--;
    }

    const c = this.conversation;
    if (!c) return;
    this.#seen(c);
    this.#older(c);
  }

  /** Loads a message. If the room can't show it, a view that was following new messages still does. */
  async #locate(c, id) {
    const { stick, scroller: { scrollTop } } = this;
    this.stick = false;
    const result = await this.client.pages.locate(c, id);
    const hasStayed = result.outcome !== 'held' && this.conversation === c && this.scroller.scrollTop >= scrollTop;
    if (stick && hasStayed) this.stick = !c.log.ahead;
    return result;
  }

  /** Completes a blocked jump to a reply in a thread, which needs none of the room's messages around it. */
  async #openIfReply(c, jump) {
    const { outcome, event } = await this.client.pages.lookUp(c, jump.id);
    if (outcome !== 'reply' || this.conversation !== c || c.blockedJump !== jump) return;

    c.blockedJump = null;
    this.openReply(event);
  }

  async #loadAndShow(id) {
    const c = this.conversation;
    c.blockedJump = null;
    c.awaitsEnd = false;
    this.blockedJump.update(c);
    if (this.#highlight(id)) return;

    const reply = this.#replyInThread(id);
    const { outcome, event } = reply ? { outcome: 'reply', event: reply } : await this.#locate(c, id);
    if (this.conversation !== c) return;
    if (outcome === 'blocked') {
      if (c.blockedJump) this.#openIfReply(c, c.blockedJump);
    } else if (outcome === 'reply') {
      this.openReply(event);
      if (!reply) this.toEnd({ skipsUnread: false }); // the room has nothing to show at that place
    } else {
      this.update();
      if (event && this.#highlight(idOf(event))) return;
      this.client.on.notice(outcome === 'gone'
        ? t('Couldn’t load this message. It may have been deleted.')
        : t('Couldn’t load this message. Try again.'));
    }
  }

  /** Brings a message into view, and returns false if the timeline lacks it. */
  #highlight(id) {
    const at = this.virtualList.items.findIndex((row) => row.id === id);
    if (at < 0) return false;

    const row = this.#place(at);
    row.classList.add('flash');
    mark(row.querySelector('.bubble'), this.client.search.wordsOf(id));
    return true;
  }
}
