// The user's state in one thread: whether they follow it, how far they have read, and what is unread.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { idOf } from './log.mjs';

/** @import { ChatEvent, Item } from './summaries.mjs' */

/** @typedef {Map<string, number>} Position a cursor */
/**
 * @typedef {object} Counts
 * @property {number} replies
 * @property {number} mentions
 * @property {boolean} more whether counting stopped early
 * @property {{replies: number, mentions: number}} [inThread] the part that isn't also in the room
 */

/** @type {Counts} */
export const NOTHING = Object.freeze({ replies: 0, mentions: 0, more: false });

export class ThreadMark {
  #c;
  following = false;
  /** @type {Position} */
  read = new Map();
  /** @type {string | undefined} the ID of a reply */
  reply;
  /** Whether the server has yet to confirm `read`. */
  isUnsent = false;
  /** Whether the server has described the thread on this connection. */
  isCurrent = false;
  /** Whether `counted` may include replies that are also in the room, and get read there. */
  awaitsRoom = false;
  /** @type {Position | undefined} the room's mark for which it was counted again; a later one may cross a count */
  roomMark;
  /** The unread replies that the server has counted. */
  counted = NOTHING;
  /** @type {Position} what `counted` covers */
  #upto = new Map();
  /** @type {{id: string, ts: number} | undefined} the last reply when the server counted */
  #last;
  /** @type {Position} how far the server has last said that the thread is read */
  stored = new Map();
  /** @type {Map<string, {origin: string, seq: number, ts: number, in_thread?: boolean, isMention: boolean}>} by ID */
  news = new Map();

  /** @param {{reading: {has: (event: {origin: string, seq: number}) => boolean}}} c its conversation */
  constructor(c) {
    this.#c = c;
  }

  /**
   * Reports whether a message of the thread was read, here or in the conversation.
   * @param {{origin: string, seq: number, in_thread?: boolean, imported?: boolean}} event
   */
  has(event) {
    return Boolean(event.imported) || Cursor.has(this.read, event) || (!event.in_thread && this.#c.reading.has(event));
  }

  /** @returns {Counts} nothing unless the user follows the thread */
  get unread() {
    if (!this.following) return NOTHING;
    const { replies, mentions, more } = this.counted;
    const news = [...this.news.values()].filter((event) => !this.has(event));
    return { replies: replies + news.length, mentions: mentions + news.filter((e) => e.isMention).length, more };
  }

  /** The part of the unread replies that isn't also in the room. */
  get inThread() {
    const { replies, mentions } = this.counted.inThread ?? this.counted; // earlier versions didn't store that part
    const news = [...this.news.values()].filter((event) => event.in_thread && !this.has(event));
    return { replies: replies + news.length, mentions: mentions + news.filter((e) => e.isMention).length };
  }

  /**
   * Sets the counts. Replies that are later than the last counted one stay on top of them.
   * @param {Counts} counts
   * @param {Position} upto
   * @param {{id: string, ts: number}} [last]
   */
  count(counts, upto, last) {
    this.counted = counts;
    this.#last = last;
    const [origin, seq] = last?.id.split('/') ?? [];
    this.#upto = last ? Cursor.max(upto, new Map([[origin, Number(seq)]])) : upto;
    for (const [id, { ts }] of this.news) if (!last || ts <= last.ts) this.news.delete(id);
  }

  /**
   * Adds the replies that have crossed the server's count, where it lacks them for certain. It returns false if only
   * the server can tell what the other events have changed.
   * @param {ChatEvent[]} crossed the events of the thread
   * @param {string} me
   */
  catchUp(crossed, me) {
    let isCertain = true;
    for (const event of crossed) {
      const { kind, thread, ref } = event;
      if (kind === 'delete' && ref) this.news.delete(ref); // a later count would leave it on top
      if (kind === 'message' && this.#followsLast(event)) this.#note(event, me);
      else if (kind === 'message') isCertain &&= !this.#isUnread(event, me) || !this.#isAmbiguous(event);
      else if (kind === 'delete' || (kind === 'edit' && thread)) isCertain &&= this.unread.replies === 0;
    }
    return isCertain;
  }

  /** @param {ChatEvent} event */
  #followsLast({ origin, seq, ts }) {
    if (!this.#last) return true;
    const [lastOrigin, lastSeq] = this.#last.id.split('/');
    return origin === lastOrigin ? seq > Number(lastSeq) : ts > this.#last.ts;
  }

  /**
   * Reports whether the server's count may or may not include a reply. One that sorts before the last reply was either
   * counted ahead of its live event, or has come late from another region.
   * @param {ChatEvent} event
   */
  #isAmbiguous({ origin, ts }) {
    return this.#last !== undefined && ts <= this.#last.ts && !this.#last.id.startsWith(`${origin}/`);
  }

  /**
   * Counts again, from all unread replies up to a cursor.
   * @param {Item[]} replies
   * @param {Position} upto
   * @param {string} me
   */
  recount(replies, upto, me) {
    this.count(NOTHING, new Map());
    for (const { event, mentions } of replies) this.add({ ...event, mentions }, me);
    this.#upto = new Map(upto);
    this.awaitsRoom = false;
  }

  /**
   * Counts a new reply. It returns false if the server may have counted it already.
   * @param {ChatEvent} event
   * @param {string} me
   */
  add(event, me) {
    const isLater = this.#last !== undefined && this.#followsLast(event); // `#upto` may be newer than the count
    if (!this.#isUnread(event, me) || (Cursor.has(this.#upto, event) && !isLater)) return true;
    this.#note(event, me);
    return !this.#isAmbiguous(event);
  }

  /**
   * @param {ChatEvent} event
   * @param {string} me
   */
  #isUnread(event, me) {
    return event.from !== me && !this.has(event);
  }

  /**
   * Adds a reply to the news. In a thread, only a mention by name counts as one.
   * @param {ChatEvent} event
   * @param {string} me
   */
  #note(event, me) {
    const { origin, seq, ts, mentions = [], in_thread: isInThread } = event;
    if (!this.#isUnread(event, me)) return;
    this.news.set(idOf(event), { origin, seq, ts, in_thread: isInThread, isMention: mentions.includes(me) });
  }

  /** Returns what the archive keeps. */
  record() {
    const { following, isUnsent, unread, inThread } = this;
    return { following, isUnsent, unread: { ...unread, inThread }, read: Cursor.format(this.read) };
  }

  /**
   * @param {ReturnType<ThreadMark['record']>} record
   * @param {Position} upto the cursor of the archived conversation
   */
  restore({ following, isUnsent, unread, read }, upto) {
    Object.assign(this, { following, isUnsent, read: Cursor.parse(read) });
    this.count(unread, upto);
    return this;
  }
}
