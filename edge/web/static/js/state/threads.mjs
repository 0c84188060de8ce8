// Keeps the user's marks in threads (`Conversation.threads`) in step with the server and with new events.
//
// Unread replies are counted from the loaded events where those include the whole thread, and by the server otherwise.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { itemsOf } from './items.mjs';
import { idOf } from './log.mjs';
import { eventsOf, hasGaps } from './replies.mjs';
import { attachSummaries, countReply, mayFollow, needsSummary, replaceSummary, rootOf } from './summaries.mjs';
import { NOTHING, ThreadMark } from './thread_mark.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { ChatEvent, Item, Preview } from './summaries.mjs' */
/** @import { Position } from './thread_mark.mjs' */

/**
 * @typedef {object} ThreadFrame what the server says about a thread
 * @property {string} conv
 * @property {string} root
 * @property {boolean} [following]
 * @property {string} [read]
 * @property {number} [unread]
 * @property {number} [mentions]
 * @property {number} [unread_in_thread]
 * @property {number} [unread_in_room]
 * @property {number} [mentions_in_thread]
 * @property {boolean} [more]
 * @property {string[]} [participants]
 * @property {Preview} [last_reply]
 */

const SYNC_AFTER = 500; // ms in which changes are collected
const RETRY_AFTER = 10_000; // ms after a failure
const PAGE = 100; // threads
const MAX_NEWS = 200; // new replies after which a thread is counted again

/**
 * @param {Position} cursor
 * @param {string} id of an event
 */
function covers(cursor, id) {
  const [origin, seq] = id.split('/');
  return Cursor.has(cursor, { origin, seq: Number(seq) });
}

export class Threads {
  #client;
  /** @type {Map<string, Position>} by conversation. For later messages, the server has sent every change of a mark. */
  #heads = new Map();
  #turn = 0;
  /** @type {WeakMap<Conversation, Position>} the read marks, as the server last reported them */
  #roomMarks = new WeakMap();
  /** @type {Map<ThreadMark, {c: Conversation, root: string}>} to be sent to the server, or requested from it */
  #waiting = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('welcome', () => this.#list());
    // A user who returns to a room still follows its threads.
    for (const type of ['gap', 'conversation']) client.onFrame(type, () => this.#listAfter(SYNC_AFTER));
    client.onFrame('event', this.#onEvent.bind(this));
    client.onFrame('thread_mark', this.#onMark.bind(this));
  }

  /**
   * Returns the user's mark in a thread.
   * @param {Conversation} c
   * @param {string} root
   * @returns {ThreadMark}
   */
  markOf(c, root) {
    if (!c.threads.has(root)) c.threads.set(root, new ThreadMark(c));
    return c.threads.get(root);
  }

  /**
   * Reports whether it is known if the user follows a thread.
   * @param {Conversation} c
   * @param {string} root
   */
  isKnown(c, root) {
    if (c.threads.get(root)?.isCurrent) return true;
    const heads = this.#heads.get(c.id);
    return heads !== undefined && !covers(heads, root);
  }

  /**
   * Returns the ID by which requests name a thread. In a partition, replies may arrive before their first message,
   * which the server then doesn't know.
   * @param {Conversation} c
   * @param {string} root
   */
  nameOf(c, root) {
    if (c.hasArrived(root)) return root;
    const held = c.log.events.find((/** @type {ChatEvent} */ event) => rootOf(event) === root);
    return held ? idOf(held) : c.threads.get(root)?.reply ?? root;
  }

  /**
   * Reports whether a message or a reaction of another user is unread, by the marks of its thread and of its
   * conversation.
   * @param {Conversation} c
   * @param {ChatEvent} event
   */
  isUnread(c, event) {
    const mark = c.threads.get(rootOf(event) ?? idOf(event)) ?? new ThreadMark(c);
    const { me } = this.#client;
    if (event.from === me || c.counter.isReadAhead(event)) return false;

    const isUnmarkedReaction = event.kind === 'reaction' && !event.imported && !Cursor.has(c.read, event);
    return !mark.has(event) || isUnmarkedReaction || c.needsMark(event, me);
  }

  /**
   * Returns the number of unread replies in a thread, if the user follows it.
   * @param {Conversation} c
   * @param {string} root
   * @returns {number}
   */
  unreadOf(c, root) {
    return c.threads.get(root)?.unread.replies ?? 0;
  }

  /**
   * Returns the followed threads of a conversation that have unread replies.
   * @param {Conversation} c
   * @returns {string[]} their first messages
   */
  unreadIn(c) {
    return c.member ? [...c.threads.keys()].filter((root) => this.unreadOf(c, root) > 0) : [];
  }

  /**
   * Adds up the unread replies of a conversation, except those that it counts itself.
   * @param {Conversation} c
   * @returns {{replies: number, mentions: number}}
   */
  totalOf(c) {
    const total = { replies: 0, mentions: 0 };
    for (const root of this.unreadIn(c)) {
      const { replies, mentions } = this.markOf(c, root).inThread;
      total.replies += replies;
      total.mentions += mentions;
    }
    return total;
  }

  /**
   * Follows a thread, or stops following it.
   * @param {Conversation} c
   * @param {string} root
   * @param {boolean} follow
   */
  async follow(c, root, follow) {
    const client = this.#client;
    try {
      const request = client.request({ t: 'thread', conv: c.id, root: this.nameOf(c, root), follow });
      await c.log.during(request, (thread, crossed) => this.#take(c, thread, crossed));
    } catch (error) {
      client.on.notice(/** @type {Error} */ (error).message);
    }
    client.on.changed();
  }

  /**
   * Marks a whole thread as read.
   * @param {Conversation} c
   * @param {string} root
   */
  markRead(c, root) {
    const head = Cursor.max(c.head, c.log.cursor);
    this.readTo(c, root, head);
    this.markOf(c, root).count(NOTHING, head);
  }

  /**
   * Moves the mark of a thread.
   * @param {Conversation} c
   * @param {string} root
   * @param {Position} upto
   */
  readTo(c, root, upto) {
    const mark = this.markOf(c, root);
    if (Cursor.covers(mark.read, upto)) return;
    mark.read = Cursor.max(mark.read, upto);
    mark.isUnsent = true;
    this.#recount(c, root);
    this.sync(c, root);
    this.#client.on.changed();
  }

  /**
   * Counts again after the mark of the conversation has moved.
   * @param {Conversation} c
   */
  onRoomRead(c) {
    if (c.isUnread) return;

    const waiting = [...c.threads].filter(([, mark]) => mark.awaitsRoom);
    for (const [root] of waiting) this.#refresh(c, root);
    if (waiting.length > 0) this.#client.on.changed();
  }

  /**
   * Is onRoomRead for a mark that the server has stored. If some of the room is still unread, it counts only the
   * threads with a reply that the mark may have passed.
   * @param {Conversation} c
   * @param {Position} read
   */
  onRoomMark(c, read) {
    const { log } = c;
    const before = this.#roomMarks.get(c) ?? new Map();
    this.#roomMarks.set(c, read);

    const isAllHeld = log.loaded && Cursor.covers(before, log.start) && (!log.ahead || Cursor.covers(log.reach, read));
    const passed = log.events.filter((e) => !e.in_thread && Cursor.has(read, e) && !Cursor.has(before, e)).map(rootOf);
    for (const [root, mark] of c.threads) {
      if (mark.awaitsRoom && (!c.isUnread || !isAllHeld || passed.includes(root))) this.#refresh(c, root);
    }
  }

  /**
   * Takes the threads of a page whose events are in their log.
   * @param {Conversation} c
   * @param {ChatEvent[]} events
   * @param {ThreadFrame[]} [threads]
   * @param {ChatEvent[]} [crossed] the events that have arrived since the request
   */
  onPage(c, events, threads = [], crossed = []) {
    attachSummaries(events, threads);
    for (const thread of threads) this.#take(c, thread, crossed);
    this.settleDoubts(c); // the log may have let go of replies
  }

  /**
   * Adjusts the summary of a new event's thread.
   * @param {Conversation} c
   * @param {ChatEvent} event
   */
  summarize(c, event) {
    this.settleDoubts(c, countReply(c.log, event));
  }

  /**
   * Requests the summaries that are in doubt, if their conversation is open.
   * @param {Conversation} c
   * @param {ChatEvent[]} [roots]
   */
  settleDoubts(c, roots = c.log.withLocal) {
    if (c.id === this.#client.open) for (const root of roots) if (needsSummary(root)) this.sync(c, idOf(root));
  }

  /**
   * Soon sends the mark of a thread, if it has moved, and requests the thread's state.
   * @param {Conversation} c
   * @param {string} root
   */
  sync(c, root) {
    if (this.#waiting.size === 0) this.#client.after(() => this.flush(), SYNC_AFTER);
    this.#waiting.set(this.markOf(c, root), { c, root });
  }

  /** Sends what waits. Without a connection, the next one does. */
  flush() {
    for (const { c, root } of this.#waiting.values()) this.load(c, root);
    this.#waiting.clear();
  }

  /**
   * Like `sync`, but at once.
   * @param {Conversation} c
   * @param {string} root
   */
  async load(c, root) {
    const client = this.#client;
    if (!c.member || client.connection.state !== 'online') return;
    const mark = this.markOf(c, root);
    const { read } = mark;
    const upto = mark.isUnsent ? Cursor.format(read) : undefined;
    try {
      const { log } = c;
      const request = client.request({ t: 'thread', conv: c.id, root: this.nameOf(c, root), upto });
      await log.during(request, (thread, crossed) => {
        if (Cursor.covers(read, mark.read)) mark.isUnsent = false;
        this.#take(c, thread, crossed);

        const first = log.withLocal.find((event) => event.isInDoubt && idOf(event) === root);
        if (!first) return;
        if (thread.incomplete) { // the summary stays in doubt, rather than lose its old replies
          client.after(() => this.sync(c, root), RETRY_AFTER);
          return;
        }
        replaceSummary(first, thread, log.withLocal);
        for (const event of crossed) if (rootOf(event) === root || event.kind === 'delete') this.summarize(c, event);
      });
    } catch (error) {
      const { code } = /** @type {{code: string}} */ (error);
      if (code === 'unavailable') client.after(() => this.sync(c, root), RETRY_AFTER);
      else if (code === 'not_found') c.threads.delete(root);
    }
    client.on.changed();
  }

  /** @param {number} ms */
  #listAfter(ms) {
    const turn = ++this.#turn;
    this.#client.after(() => {
      if (turn !== this.#turn) return;
      this.#list();
      this.#client.thread?.resume(); // the list has it only if it is unread
    }, ms);
  }

  /** Requests the followed threads that have unread replies. */
  async #list() {
    const client = this.#client;
    const turn = ++this.#turn;
    const listed = [...client.conversations.values()].filter((c) => !c.stale);
    this.#heads = new Map(listed.map((c) => [c.id, Cursor.max(c.head, c.log.cursor)]));
    for (const [c, root, mark] of this.#all()) {
      mark.isCurrent = false;
      if (mark.isUnsent) this.sync(c, root);
    }
    for (const c of client.conversations.values()) this.settleDoubts(c);
    try {
      const isWhole = await this.#takePages();
      const isLatest = turn === this.#turn;
      if (isLatest && isWhole) this.#clearUnlisted();
      else if (isLatest) this.#listAfter(RETRY_AFTER);
    } catch (error) {
      const { code } = /** @type {{code: string}} */ (error);
      if (code !== 'lost') this.#listAfter(RETRY_AFTER);
    }
    client.on.changed();
  }

  /** Returns false if an outage has left out some threads. */
  async #takePages() {
    let isWhole = true;
    let after;
    do {
      const page = await this.#takePage(after);
      isWhole &&= !page.incomplete;
      after = page.next;
    } while (after);
    return isWhole;
  }

  /**
   * Takes a page of the list. It is also incomplete if a conversation can't be looked up.
   * @param {string | undefined} after
   * @returns {Promise<{next?: string, incomplete?: boolean}>}
   */
  async #takePage(after) {
    const client = this.#client;
    /** @type {(ChatEvent & {conv: string})[]} */
    const crossed = [];
    const unsubscribe = client.onFrame('event', (/** @type {typeof crossed[0]} */ event) => crossed.push(event));
    try {
      const page = await client.request({ t: 'threads', unread: true, after, limit: PAGE });
      for (const thread of page.threads ?? []) {
        const c = client.get(thread.conv) ?? await client.directory.find(thread.conv);
        if (c) this.#take(c, thread, crossed.filter(({ conv }) => conv === c.id));
        else page.incomplete = true;
        client.activity.onUnreadThread();
      }
      return page;
    } finally {
      unsubscribe();
    }
  }

  #clearUnlisted() {
    for (const [, , mark] of this.#all()) {
      if (mark.isCurrent) continue;
      mark.count(NOTHING, new Map());
      mark.awaitsRoom = false;
    }
  }

  /** @returns {Generator<[Conversation, string, ThreadMark]>} */
  * #all() {
    for (const c of this.#client.conversations.values()) for (const [root, mark] of c.threads) yield [c, root, mark];
  }

  /**
   * Takes what the server says about a thread, and asks again if that may be out of date.
   * @param {Conversation} c
   * @param {ThreadFrame} thread
   * @param {ChatEvent[]} crossed the events that have arrived since the request
   */
  #take(c, thread, crossed) {
    const { root, following = false, read, unread = 0, mentions = 0, more = false, last_reply: last } = thread;
    const inThread = { replies: thread.unread_in_thread ?? 0, mentions: thread.mentions_in_thread ?? 0 };
    const mark = this.markOf(c, root);
    mark.reply = last?.id;
    const stored = Cursor.parse(read);
    const isBehind = mark.isUnsent && !Cursor.covers(stored, mark.read); // its counts are too high
    const isOvertaken = mark.isCurrent && (following !== mark.following || !Cursor.covers(stored, mark.stored));
    if (isOvertaken) this.sync(c, root);
    Object.assign(mark, { following, isCurrent: true, stored, read: Cursor.max(mark.read, stored) });
    if (this.#recount(c, root) || isBehind) return;

    mark.count({ replies: unread, mentions, more, inThread }, Cursor.max(c.head, c.log.cursor), last);
    mark.awaitsRoom = Boolean(thread.unread_in_room);

    const own = crossed.filter((event) => rootOf(event) === root || (event.kind === 'delete' && !event.thread));
    const roomMark = this.#roomMarks.get(c);
    const mayMissRoomMark = mark.awaitsRoom && roomMark !== mark.roomMark;
    if (mayMissRoomMark) mark.roomMark = roomMark; // otherwise a slower response may still miss it
    if (!mark.catchUp(own, this.#client.me) || mayMissRoomMark) this.sync(c, root);
  }

  /**
   * Counts the unread replies from the loaded events. It returns false if those lack some of the thread.
   * @param {Conversation} c
   * @param {string} root
   */
  #recount(c, root) {
    const { me, thread } = this.#client;
    const mark = this.markOf(c, root);
    const isOpen = thread?.c === c && thread.id === root && thread.log.loaded && !thread.log.ahead;
    if (mark.following && !isOpen && hasGaps(c, root)) return false;
    /** @type {ChatEvent[]} */
    const events = mark.following ? (isOpen ? thread.log.events : eventsOf(c, root)) : [];
    if (mark.following && (c.stale || !events.some((event) => idOf(event) === root))) return false;
    const items = /** @type {Item[]} */ (itemsOf(events, String));
    const replies = items.filter(({ type, id, deleted }) => type === 'message' && id !== root && !deleted);
    mark.recount(replies, c.log.cursor, me);
    return true;
  }

  /**
   * @param {Conversation} c
   * @param {string} root
   */
  #refresh(c, root) {
    const isCounted = this.#recount(c, root);
    if (!isCounted || !this.markOf(c, root).isCurrent) this.sync(c, root); // another device may have read further
  }

  /**
   * @param {ChatEvent & {conv: string}} event
   * @param {Conversation | null} known
   */
  async #onEvent(event, known) {
    if (event.kind === 'join' && event.text?.split(' ').includes(this.#client.me)) this.#listAfter(SYNC_AFTER);

    const root = rootOf(event);
    if (!root || event.kind === 'reaction') return;
    const c = known ?? await this.#find(event.conv);
    if (!c) return;
    const mark = c.threads.get(root);
    if (event.kind === 'delete' && !event.thread) this.#onDeletionInAnyThread(c, root);
    if (event.kind !== 'message') {
      if (event.kind === 'delete') mark?.news.delete(event.ref);
      const mayCrossCount = event.kind === 'edit' && event.thread && event.from !== this.#client.me
        && mark?.following && !covers(mark.read, event.ref ?? '');
      if (this.unreadOf(c, root) > 0 || mayCrossCount) this.#refresh(c, root);
      return;
    }
    if (!covers(c.log.cursor, root)) this.markOf(c, root).reply = idOf(event);
    const isInDoubt = mark?.following && !mark.add(event, this.#client.me);
    if (!this.isKnown(c, root)) this.sync(c, root);
    else if (isInDoubt || mark?.news.size === MAX_NEWS) this.#refresh(c, root);
  }

  /**
   * Looks up a conversation that isn't listed. If that fails, the next list makes up for what was missed.
   * @param {string} conv
   * @returns {Promise<Conversation | null>}
   */
  async #find(conv) {
    const c = await this.#client.directory.find(conv);
    if (!c) this.#listAfter(RETRY_AFTER);
    return c;
  }

  /**
   * Counts again after a deletion that names no thread, which may be that of any unread reply.
   * @param {Conversation} c
   * @param {string} ref
   */
  #onDeletionInAnyThread(c, ref) {
    if (c.log.events.some((event) => idOf(event) === ref && !event.ref)) return;
    for (const root of this.unreadIn(c)) {
      const { news, counted, read } = this.markOf(c, root);
      news.delete(ref);
      if (counted.replies > 0 && !covers(read, ref) && mayFollow(ref, root)) this.#refresh(c, root);
    }
  }

  /**
   * @param {ThreadFrame} frame
   * @param {Conversation | null} known
   */
  async #onMark({ conv, root, following = false, read }, known) {
    const c = known ?? await this.#find(conv);
    if (!c) return;
    const mark = this.markOf(c, root);
    const stored = Cursor.parse(read);
    Object.assign(mark, { following, isCurrent: true, stored, read: Cursor.max(mark.read, stored) });
    this.#refresh(c, root);

    // The server's count, or one that is on its way, doesn't say which messages it includes.
    const { isDirect, messages, mentions } = c.counter;
    const mayBeCounted = (isDirect ? messages : mentions) > 0 || (c.asking && c.isUnread);
    if (!mayBeCounted || Cursor.covers(c.read, stored)) return;
    c.counter.isExact = false;
    this.#client.directory.onMark(c);
  }
}
