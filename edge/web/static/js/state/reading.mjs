// Tracks which messages of a conversation the user has seen, and so how far the read mark may move.
//
// A message is seen once it was on screen, was dismissed, or was skipped on the way down. An unseen message is late if
// it sorts before an event that was read. It can't be skipped, and holds back the mark of its origin. Any other unseen
// message holds back all that sorts after it, so that every device can tell the late ones from the mark alone.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { compare, idOf } from './log.mjs';
import { Ranges } from './ranges.mjs';
import { Retry } from './retries.mjs';
import { isMessage } from './unread.mjs';

/** @import { Conversation } from './conversation.mjs' */

/** @typedef {Map<string, number>} Position a cursor */
/**
 * @typedef {object} ChatEvent
 * @property {string} origin
 * @property {number} seq
 * @property {number} ts
 * @property {string} kind
 * @property {string} from
 * @property {string | undefined} text
 * @property {string | undefined} data
 * @property {object[] | undefined} files
 * @property {string[] | undefined} mentions
 * @property {string} [key]
 * @property {string} [ref]
 * @property {number} [took] the delivery time in ms, if it arrived live
 * @property {boolean} [delayed] whether it is labeled as delayed
 */

const OVERTAKEN = 2000; // ms by which a later message must have come first; less is normal between regions
const SLOW = 10_000; // ms of delivery time that count as a delay by themselves
const MAX_UNSEEN = 200; // with this many known, no more are looked up

export class Reading {
  #c;
  /** Events that were seen or have nothing to see. */
  seen = new Ranges();
  /** How many messages `look` has labeled as delayed. Their rows must be drawn again. */
  labeled = 0;
  /** The retry of the request for `toLookUp`. */
  retry = new Retry();
  /** @type {Map<string, {event: ChatEvent, isBelow: boolean}>} messages by ID, and their place at the last look */
  #unseen = new Map();
  /** @type {ChatEvent | null} the last event that is known to be read */
  #lastRead = null;
  /** @type {Position} the events above the loaded ones, at the last look */
  #start = new Map();
  /** @type {Position} covers the events that count as seen without having been loaded */
  #skipped = new Map();

  /** @param {Conversation} c */
  constructor(c) {
    this.#c = c;
  }

  /**
   * Reports whether the user has read an event, or has seen it while the mark is held back.
   * @param {{origin: string, seq: number}} event
   */
  has(event) {
    return Cursor.has(this.#c.read, event) || this.seen.has(event);
  }

  /** The unseen messages that are known. */
  get unseen() {
    return [...this.#unseen.values()].map(({ event }) => event).filter((event) => !this.has(event));
  }

  /** The unseen messages above the screen, the oldest first. */
  get missed() {
    return this.unseen.filter((event) => !this.#unseen.get(idOf(event))?.isBelow).sort(compare);
  }

  /** Whether there are unread events above the loaded ones of which nothing is known. */
  get hasUnknown() {
    return !Cursor.covers(this.#known(), this.#start);
  }

  /** Whether events that count as seen, but that the mark doesn't cover, may lie above the loaded ones. */
  get hasSkippedUnloaded() {
    const { read, log } = this.#c;
    return [...this.#skipped]
      .some(([origin, last]) => (read.get(origin) ?? 0) < Math.min(last, log.start.get(origin) ?? 0));
  }

  /**
   * Counts a range of events as seen, whether or not they are loaded.
   * @param {string} origin
   * @param {number} first
   * @param {number} last
   */
  skip(origin, first, last) {
    this.seen.add(origin, first, last);
    if (first <= last) this.#skipped = Cursor.max(this.#skipped, new Map([[origin, last]]));
  }

  /**
   * Labels a message that has just been delivered, if it was delayed.
   * @param {ChatEvent} event
   */
  onDelivered(event) {
    const { events, cursor } = this.#c.log;
    const latest = events.findLast((/** @type {ChatEvent} */ held) => Cursor.has(cursor, held)) ?? null;
    if ((event.took ?? 0) >= SLOW || isOvertaken(event, latest)) event.delayed = true;
  }

  /**
   * Records that the events from first to last are on screen. Both are null if none is.
   * @param {ChatEvent | null} first
   * @param {ChatEvent | null} last
   * @param {string} me
   * @returns {Position} the read mark that follows
   */
  look(first, last, me) {
    this.#scan(me);
    for (const [id, entry] of this.#unseen) {
      const { event } = entry;
      if (this.has(event) || this.#c.hasExpired(event)) {
        this.#settle(id, event);
        continue;
      }
      const isAbove = !first || compare(event, first) < 0;
      if (!event.delayed && this.#isLate(event) && (isAbove || isOvertaken(event, this.#lastRead))) {
        event.delayed = true;
        this.labeled++;
      }
      if (!last) continue;
      const isSkipped = entry.isBelow && !event.delayed;
      entry.isBelow = compare(event, last) > 0;
      if (!entry.isBelow && (!isAbove || isSkipped)) this.#settle(id, event);
    }
    return this.#mark();
  }

  /** Counts all that is above the screen as seen, and returns the read mark that follows. */
  dismiss() {
    for (const event of this.missed) this.#settle(idOf(event), event);
    for (const [origin, seq] of this.#start) this.seen.add(origin, 1, seq);
    return this.#mark();
  }

  /** Keeps the messages below the screen unread if the view passes them, because the user hasn't chosen to. */
  keepUnread() {
    for (const entry of this.#unseen.values()) entry.isBelow = false;
  }

  /** Counts the rest of a backlog as skipped on the way down, except for what the user has missed above the screen. */
  skipBacklog() {
    if (this.#c.log.lacksNewer) return; // the user had no way to read it

    const { missed } = this;
    for (const [origin, seq] of this.#c.log.backlog ?? []) {
      const last = missed.findLast((event) => event.origin === origin);
      this.skip(origin, (last?.seq ?? 0) + 1, seq);
    }
  }

  /**
   * Returns what to look up in the history, if there are unknown events: those after one cursor, up to another.
   * @returns {{after: Position, upto: Position} | null}
   */
  toLookUp() {
    if (!this.hasUnknown || this.missed.length >= MAX_UNSEEN) return null;
    const after = Cursor.max(this.#c.head, this.#c.log.cursor);
    for (const [origin, seq] of this.#known()) if (seq < (this.#start.get(origin) ?? 0)) after.set(origin, seq);
    return { after, upto: this.#start };
  }

  /**
   * Takes the first page of what `toLookUp` has returned.
   * @param {{after: Position, upto: Position}} range
   * @param {{events: ChatEvent[], more: boolean}} page
   * @param {string} me
   */
  onLookedUp({ after, upto }, { events, more }, me) {
    this.#sortOut(events, after, upto, !more, me);
  }

  /**
   * Finds the unseen messages among the loaded events.
   * @param {string} me
   */
  #scan(me) {
    const { log, read } = this.#c;
    // A mark passes over what pages leave out, even if that is later than an unseen message.
    const lastRead = log.events.findLast((event) => Cursor.has(read, event) && log.counts(event));
    if (lastRead && !this.#isLate(lastRead)) this.#lastRead = lastRead;
    this.#start = log.start;
    for (const event of log.late) this.#note(event, isMessage(event, me));
    // Events beyond the cursor wait: one of their origin may still be on its way.
    this.#sortOut(log.events, this.#start, log.cursor, !log.ahead, me);
    for (const event of log.changes) if (event.kind === 'delete') this.#note(event, false);
  }

  /**
   * Sorts out consecutive events. What a page leaves out has nothing to see.
   * @param {ChatEvent[]} events
   * @param {Position} after where they begin
   * @param {Position} upto events beyond it are ignored
   * @param {boolean} isComplete whether they reach upto
   * @param {string} me
   */
  #sortOut(events, after, upto, isComplete, me) {
    const previous = new Map(after);
    const keys = new Set(); // of two copies of a message, only the first is shown
    for (const event of events) {
      const { origin, seq } = event;
      this.seen.add(origin, (previous.get(origin) ?? 0) + 1, Math.min(seq - 1, upto.get(origin) ?? 0));
      previous.set(origin, seq);
      if (!Cursor.has(upto, event)) continue;
      const key = `${event.from} ${event.key}`;
      this.#note(event, isMessage(event, me) && !keys.has(key));
      keys.add(key);
    }
    if (isComplete) for (const [origin, seq] of upto) this.seen.add(origin, (previous.get(origin) ?? 0) + 1, seq);
  }

  /**
   * @param {ChatEvent} event
   * @param {boolean} isToBeSeen
   */
  #note(event, isToBeSeen) {
    const deleted = event.kind === 'delete' && this.#unseen.get(event.ref ?? '');
    if (deleted) this.#settle(idOf(deleted.event), deleted.event);
    if (Cursor.has(this.#c.read, event)) return;
    const id = idOf(event);
    const known = this.#unseen.get(id);
    if (known?.event.delayed) event.delayed = true; // a page brings another copy of the event
    if (!isToBeSeen) this.#settle(id, event);
    else if (!this.seen.has(event)) this.#unseen.set(id, { event, isBelow: known?.isBelow ?? false });
  }

  /**
   * @param {string} id
   * @param {ChatEvent} event
   */
  #settle(id, { origin, seq }) {
    this.#unseen.delete(id);
    this.seen.add(origin, seq);
  }

  /** @param {ChatEvent} event */
  #isLate(event) {
    return this.#lastRead !== null && compare(event, this.#lastRead) < 0;
  }

  /** Returns how far each origin with events above the loaded ones is read, seen, or known to be unseen. */
  #known() {
    return new Map([...this.#start.keys()].map((origin) => {
      let seq = this.seen.endFrom(origin, this.#c.read.get(origin) ?? 0);
      while (this.#unseen.has(`${origin}/${seq + 1}`)) seq = this.seen.endFrom(origin, seq + 1);
      return [origin, seq];
    }));
  }

  /** Returns the read mark, moved over all that was seen and isn't held back. */
  #mark() {
    const { log, read } = this.#c;
    const [oldest] = log.events;
    const [next] = this.unseen.filter((event) => !this.#isLate(event)).sort(compare);
    const isOldestRead = !oldest || (this.#lastRead !== null && compare(oldest, this.#lastRead) <= 0);
    if ((this.hasUnknown && !isOldestRead) || (next && oldest && compare(next, oldest) < 0)) return read;
    const limit = new Map(next ? this.#start : log.cursor);
    for (const event of next ? log.events : []) if (compare(event, next) < 0) limit.set(event.origin, event.seq);
    const reach = (/** @type {string} */ origin) => this.seen.endFrom(origin, read.get(origin) ?? 0);
    return Cursor.max(read, new Map([...limit].map(([origin, seq]) => [origin, Math.min(seq, reach(origin))])));
  }
}

/**
 * Reports whether an event was written well before another one that came first.
 * @param {ChatEvent} event
 * @param {ChatEvent | null} other
 */
function isOvertaken(event, other) {
  return other !== null && compare(event, other) < 0 && other.ts - event.ts >= OVERTAKEN;
}
