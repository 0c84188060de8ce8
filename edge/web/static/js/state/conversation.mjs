// Conversation: one conversation as this tab knows it.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { t } from '../shared/i18n.mjs';
import { ACTIVE } from '../shared/mentions.mjs';
import { describeCall, endsAnswered, isCall } from './calls.mjs';
import { asReceived, isEncrypted, isOutdated, mayReferTo, mayReplace } from './encrypted.mjs';
import { compare, idOf, Log } from './log.mjs';
import { Reading } from './reading.mjs';
import { Retry } from './retries.mjs';
import { countReply, repliesTo, rootOf } from './summaries.mjs';
import { ThreadMark } from './thread_mark.mjs';
import { isMessage, Unread } from './unread.mjs';

const LISTED = new Set(['message', 'join', 'leave']); // what the list shows
const isListed = (event, log) =>
  LISTED.has(event.kind) || (isCall(event) && describeCall(event, '', endsAnswered(event, log.events)) !== '');
const hasContent = ({ text, data, files, sealed }) => Boolean(text || data || files || sealed);
const ARCHIVED = 500; // events at most, with those that stay in threads
const FORMAT = 2; // of a record. The summaries in earlier ones have missed the deletions that name no thread
const MAX_EXPIRED = 50; // expired entries that are searched for threads that go on
const NO_CONTENT = {
  text: undefined, data: undefined, files: undefined, mentions: undefined, sealed: undefined, warning: undefined,
};
const NOBODY = { user: '', home: '' };

export class Conversation {
  /** @type {string[] | null} who is in this encrypted conversation, once js/e2e has found out */
  #verified = null;
  /** @type {any[]} */
  #people = [];
  /** @type {any} the latest edit of `last` that this page has seen, without its content */
  #lastEdit = null;

  constructor(frame) {
    this.id = frame.id;
    this.isEncrypted = isEncrypted(frame.id);
    this.isGroup = false;
    this.isCountStale = false; // members have joined or left while it wasn't open
    this.isListedStale = true; // `listed` may have missed changes
    this.obstacle = null; // why the user can't write in this encrypted conversation: {text, action?, run?}
    this.addedBy = new Map(); // user -> who added that member to this encrypted room, by its signed records
    this.access = new Map(); // user -> why that member can't read this encrypted conversation
    this.log = new Log(frame.head);
    this.read = Cursor.parse(frame.read); // as far as the server or this tab knows
    this.member = true; // whether this user is in it, as far as is known
    this.restored = false; // from the archive, and not confirmed yet
    this.stale = false; // its cursor did not fit into hello: its head must be requested
    this.last = null; // the event that the list shows
    this.threads = new Map(); // first message -> ThreadMark
    this.counter = new Unread(this.threads);
    this.reading = new Reading(this);
    /** @type {any[]} the members according to the server: of a room once it has been opened, its first page */
    this.listed = [];
    this.pins = []; // the pinned messages, once it has been opened
    /** @type {string[] | null} the IDs of the other pinned messages, which are unavailable; null while unknown */
    this.skippedPins = null;
    this.pinsRetry = new Retry();
    /** @type {import('./blocked_jump.mjs').BlockedJump | null} */
    this.blockedJump = null;
    this.asking = ''; // 'once' or 'again' while Directory requests its description
    this.loading = false;
    this.waiting = []; // called when it ends
    this.error = ''; // why the last page failed
    this.typing = new Map(); // user -> local time until which it counts
    this.lastMessageAt = new Map(); // user -> local time at which their latest message arrived
    this.seen = new Map(); // cursor of the other's read mark, in a direct one
    this.newAfter = null; // cursor up to where the user had read when new messages began, or null
    /** @type {any} the first event on screen, unless that shows the end. A log that starts again begins there */
    this.place = null;
    this.awaitsEnd = false; // the user has set out for the newest messages, which takes a connection
    this.seeksUnread = false; // it is being opened, and the next page is to have the first unread message
    this.newFrom = null; // the message from which the user has marked it as unread, or null
    this.update(frame);
  }

  // record is what the archive keeps: the conversation with its latest events. mark changes with it. Deleted and decrypted texts are left out.
  record(most) {
    const { id, kind, name, topic, zone, listed: people, count, role, blocked, log } = this;
    const last = asReceived(this.last);
    const settings = { public: this.isPublic, announcement: this.isAnnouncement, archived: this.isArchived };
    const loaded = log.loaded && !log.ahead;
    const held = loaded ? log.latest(most).slice(-ARCHIVED).map(asReceived) : [];
    const deleted = new Set(held.filter((event) => event.kind === 'delete').map(({ ref }) => ref));
    const isDeleted = (event) => deleted.has(idOf(event)) || (event.kind === 'edit' && deleted.has(event.ref));
    const ids = new Set(held.map(idOf));
    // The page with an older message has its edit too. Without that message, nothing would tell when the edit expires.
    const events = held.filter((event, i) => event.kind !== 'edit' || ids.has(event.ref) || i === 0)
      .map((event) => (isDeleted(event) ? { ...event, text: undefined, data: undefined, files: undefined } : event))
      .map((event) => (event.summary && this.isEncrypted ? { ...event, summary: undefined } : event)); // it quotes a reply
    const isKept = (mark) => mark.following || mark.isUnsent || !Cursor.covers(this.read, mark.read);
    const threads = [...this.threads].filter(([, mark]) => isKept(mark)).map(([root, mark]) => [root, mark.record()]);
    const [read, cursor] = [Cursor.format(this.read), Cursor.format(log.cursor)];
    const unread = { ...this.counter.total, upto: Cursor.format(Cursor.max(this.head, log.cursor)) };
    unread.mentions -= this.counter.unreadHails; // Hails keeps those
    if (this.counter.readAhead.size > 0) unread.read_ahead = [...this.counter.readAhead];
    return {
      id, kind, name, topic, zone, members: people, member_count: count, role, blocked, last, head: Cursor.format(this.head), read, unread,
      cursor, events, more: log.more || held.length < log.events.length, threads, group: this.isGroup, ...settings,
      sparse: loaded,
      retention_days: this.retentionDays, expired_before: this.expiredBefore, format: FORMAT,
      mark: [FORMAT, read, cursor, events.length, name, topic, count, role, people.length, last && `${idOf(last)} ${last.text?.length}`]
        .concat(events.filter((event) => event.isInDoubt).length, unread.messages, unread.mentions)
        .concat(events.flatMap((event) => event.moreReactions?.totals?.upto ?? []))
        .concat(Object.values(settings), this.retentionDays, this.expiredBefore, JSON.stringify(threads)).join(' '),
    };
  }

  /** Whether the server has described this direct conversation as hidden, and nothing has happened in it since. */
  get isHidden() {
    return Boolean(this.hiddenUpto) && Cursor.covers(this.hiddenUpto, this.log.cursor);
  }

  // restore takes up the events of a record. Earlier versions stored raw events, with `loaded` in place of `sparse`.
  restore({ cursor, events, more, loaded, sparse, threads = [], format }) {
    this.restored = true;
    this.counter.followed.clear(); // a record doesn't say whether its numbers were exact
    const upto = Cursor.parse(cursor);
    for (const [root, record] of threads) this.threads.set(root, new ThreadMark(this).restore(record, upto));
    if (!loaded && !sparse) return;
    this.log = new Log(cursor);
    this.log.restore(events, more);
    if (!format) for (const event of events) if (event.kind === 'delete' && !event.thread) countReply(this.log, event);
  }

  update(frame) {
    const { kind, name, topic = '', zone = '', members, member_count: count, head, role, blocked } = frame;
    const last = frame.last_in_room ?? frame.last;
    this.counter.count(frame);
    this.blocked = Boolean(blocked); // this user has blocked the other one
    this.hiddenUpto = frame.hidden_upto && Cursor.parse(frame.hidden_upto); // see isHidden
    this.role = role; // this user's, in a room
    this.kind = !this.isEncrypted ? kind : this.id[14] === 'd' ? 'dm' : 'room'; // the server can't change an ID
    this.isGroup = Boolean(frame.group) && !this.isEncrypted; // its kind is 'room'
    this.name = name;
    this.topic = topic;
    this.zone = zone; // to which the room is pinned
    this.isPublic = Boolean(frame.public);
    this.isAnnouncement = Boolean(frame.announcement); // only owners post
    this.isArchived = Boolean(frame.archived);
    if (members) this.people = members;
    this.count = this.#verified?.length ?? count;
    this.head = Cursor.parse(head); // the latest one from the server
    if (last) this.#takeLast(last);
    this.retentionDays = frame.retention_days ?? 0; // 0 for forever
    const before = this.expiredBefore;
    this.expiredBefore = frame.expired_before ?? 0;
    this.expire();
    for (const event of this.expiredBefore > before ? this.log.events : []) {
      if (event.summary && this.hasExpired(event)) event.isInDoubt = true; // its replies expire one by one
    }
  }

  /** Takes the server's choice for the list. If that is older, this tab's may have been deleted while it was away. */
  #takeLast(last) {
    const known = this.last;
    if (!known || !Cursor.has(this.head, known)) this.updateLast(last);
    else if (idOf(last) !== idOf(known) || !this.#isChangedSinceHead(known)) this.last = last;
  }

  /** Reports whether a deletion or an edit of the listed event has overtaken the server's response. */
  #isChangedSinceHead(known) {
    const edit = this.#lastEdit;
    return known.isDeleted || (edit?.ref === idOf(known) && !Cursor.has(this.head, edit));
  }

  /** Forgets the content of expired events. The history ends at them, unless a wrong clock may have dated them. */
  expire() {
    if (!this.expiredBefore) return;
    const { log } = this;
    const expired = new Set(log.events.filter((event) => this.hasExpired(event)).map(idOf));
    const isGone = (event) => this.hasExpired(event) || (event.kind === 'edit' && expired.has(event.ref));
    const emptied = (event) => (isGone(event) ? { ...event, ...NO_CONTENT } : event);
    log.events = log.events.map(emptied);
    log.changes = log.changes.map(emptied);
    log.local.events = log.local.events.filter((event) => !isGone(event));
    for (const event of log.events) {
      const last = event.summary?.last ?? event.counted;
      if (last && this.hasExpired(last)) Object.assign(event, { summary: undefined, lacksReplies: false });
    }
    this.last &&= emptied(this.last);
    this.pins = this.pins.filter((event) => !this.hasExpired(event));
    const past = log.events.filter((event) => this.hasExpired(event) && !event.epoch);
    if (log.loaded && past.length > MAX_EXPIRED) log.more = false;
  }

  /**
   * Reports whether the user's region is known to have an event. In a partition, a link to it can come first.
   * @param {string} id
   */
  hasArrived(id) {
    const [origin, seq] = id.split('/');
    return [this.head, this.log.cursor].some((cursor) => Cursor.has(cursor, { origin, seq: Number(seq) }));
  }

  /** @param {{ts: number}} event */
  hasExpired(event) {
    return event.ts < this.expiredBefore;
  }

  /** The held events that are shown. An expired message stays, as a deleted one, if only it leads to its replies. */
  get unexpired() {
    const isShown = (event) => !this.hasExpired(event) || (event.lacksReplies && repliesTo(event) > 0);
    return this.log.local.addTo(this.expiredBefore ? this.log.events.filter(isShown) : this.log.events);
  }

  // updateLast updates the event that the list shows: a later one takes its place, and edits and deletions change it.
  updateLast(event) {
    const { last } = this;
    if (event.kind === 'edit' && last && !hasContent(last)) return; // it is deleted, and a page is older
    if (event.kind === 'edit' && !(mayReferTo(event, last) && mayReplace(event, last ?? {}))) return;
    if (event.kind === 'edit' && this.isEncrypted && (event.unreadable || !last?.sealed || isOutdated(event, last))) return;
    if (event.kind === 'edit' && last && event.ref === idOf(last) && !this.isEncrypted) {
      if (this.#lastEdit?.ref === event.ref && compare(event, this.#lastEdit) < 0) return; // a page is older
      this.#lastEdit = { ...event, ...NO_CONTENT };
    }
    if (last && event.ref === idOf(last) && event.kind === 'edit') this.last = { ...last, text: event.text, ...(event.sealed && { sealed: event.sealed, signedAt: event.signedAt, warning: event.warning }) };
    else if (last && event.ref === idOf(last) && event.kind === 'delete') this.last = { ...last, ...NO_CONTENT, text: '', isDeleted: true };
    else if (last && event.in_thread) return; // such a reply is listed only for want of another event
    else if (isListed(event, this.log) && (!last || last.in_thread || compare(last, event) < 0)) this.last = event;
  }

  /** Whether this is a direct conversation, of any size: its members are fixed, and every message notifies them. */
  get direct() {
    return this.isOneToOne || this.isGroup;
  }

  /** Whether this is a direct conversation with one other user, or the user's notes to self. */
  get isOneToOne() {
    return this.kind === 'dm';
  }

  /** The members. In an encrypted conversation, the server supplies only their regions and roles. */
  get people() {
    return this.#people;
  }

  set people(listed) {
    const described = (user) => ({ home: '', ...listed.find((member) => member.user === user), user });
    this.listed = listed;
    this.#people = this.isEncrypted ? this.#verified?.map(described) ?? [] : listed;
  }

  /** @param {string[]} users those who are in this encrypted conversation */
  verify(users) {
    this.#verified = users;
    this.count = users.length;
    this.people = this.listed;
  }

  /** Whether this is an encrypted direct conversation whose ID hasn't been matched with a user. */
  get isUnidentified() {
    return this.isEncrypted && this.direct && !this.#verified;
  }

  // other is the other one of a one-to-one conversation; null where there is none.
  other(me) {
    if (this.isUnidentified) return NOBODY;
    return this.isOneToOne ? this.people.find((p) => p.user !== me) ?? null : null;
  }

  /** Returns the user whose picture stands for a one-to-one conversation, and '' for any other conversation. */
  person(me) {
    return this.isOneToOne ? this.other(me)?.user ?? me : '';
  }

  /** Returns the name of a room, or the names of the other people in a direct conversation. */
  title(me, nameOf = (user) => user) {
    if (!this.direct) return this.name || t('Untitled room');
    if (this.isUnidentified) return t('Encrypted conversation');
    const names = this.people.filter(({ user }) => user !== me).map(({ user }) => nameOf(user));
    return names.sort((a, b) => a.localeCompare(b)).join(', ') || t('Notes to self');
  }

  // refusal says why nothing can be written in a direct conversation; null for others.
  refusal(me) {
    const other = this.other(me);
    if (!other?.user) return null;
    return this.blocked
      ? t('You blocked {name}. Unblock them to continue.', { name: other.user })
      : t('{name} can’t receive messages from you.', { name: other.user });
  }

  /** Whether this user is an owner of the room. */
  get isOwned() {
    return this.member && !this.direct && this.role === 'owner';
  }

  /** Whether this user can react, add people, and make the changes that their role allows. */
  get isActive() {
    return this.member && !this.isArchived;
  }

  /** Whether this user can post, reply and edit. */
  get canPost() {
    return this.isActive && !this.obstacle && (!this.isAnnouncement || this.isOwned);
  }

  owner(user) {
    return this.people.some((p) => p.user === user && p.role === 'owner');
  }

  // countUnread adds an event to the number of unread messages.
  countUnread(event, me) {
    this.counter.add(event, me, this.read);
  }

  // readTo notes that the user has read up to a cursor, at least.
  readTo(cursor, me) {
    this.read = Cursor.max(this.read, cursor);
    if (this.isInBacklog && Cursor.covers(Cursor.max(this.log.reach, this.counter.counted), this.read)) {
      this.counter.countDown(this.log.all, this.read, me);
    }
    this.counter.readTo(this.read);
    if (!this.counter.isExact) this.recount(me);
  }

  /** Whether it was opened at its first unread message, and the latest ones aren't loaded yet. */
  get isInBacklog() {
    return this.log.ahead && this.log.backlog !== null;
  }

  // recount counts what is held, if that is all that is unread.
  recount(me) {
    const { log } = this;
    if (!log.loaded || log.ahead || !Cursor.covers(this.read, log.start)) return;
    const unmarked = new Set(this.seenUnmarked(me));
    this.countFrom(log.events.filter((event) => !this.reading.has(event) || unmarked.has(event)), me);
  }

  /**
   * Reports whether no mark covers a message in the room to which all of the user's devices draw attention. Seeing it
   * here isn't enough to clear it.
   */
  needsMark(event, me) {
    const { counter } = this;
    if (Cursor.has(this.read, event) || !isMessage(event, me) || counter.isReadAhead(event)) return false;

    const isFollowed = Boolean(this.threads.get(rootOf(event))?.following);
    return counter.isDirect || isFollowed || counter.calls(event, me) || Boolean(event.mentions?.includes(ACTIVE));
  }

  /** Returns the held messages that the user has seen, but that need a mark. */
  seenUnmarked(me) {
    const { log, reading } = this;
    const seen = log.events.filter((event) => this.needsMark(event, me) && reading.has(event));
    if (seen.length === 0) return seen;

    const deleted = new Set(log.all.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
    const keyOf = ({ from, key }) => `${from} ${key}`;
    const firstCopies = new Map([...log.events].reverse().map((event) => [keyOf(event), event]));
    return seen.filter((event) => !deleted.has(idOf(event)) && firstCopies.get(keyOf(event)) === event);
  }

  /** Counts again, from all unread events. Only the server has counted the replies that the log lacks. */
  countFrom(events, me) {
    const { counter, log } = this;
    if (!Cursor.covers(log.cursor, this.head)) return; // a replay or a gap is on its way

    counter.edits.addAll(log.all, me, this.read);
    counter.replace(events, log.cursor, this.read, me);
  }

  // isCalled reports whether an unread message mentions the user.
  get isCalled() {
    return this.member && this.counter.total.mentions > 0;
  }

  // isUnread reports whether there are messages of others that the user has not read.
  get isUnread() {
    const { messages, more } = this.counter.total;
    return this.member && (messages > 0 || more);
  }
}
