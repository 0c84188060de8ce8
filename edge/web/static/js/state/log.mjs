// Log: what this tab holds of one conversation, in the one order that all regions agree
// on, and the cursor to resume from.
//
// What must stay true: nothing is missing between the first event held and the last. What
// sorts before the first is left to history, while there is `more` of it. The last held is the
// newest, unless the user has scrolled far back (`ahead`). The cursor counts what was delivered,
// whether it is held or not.
//
// Pages have messages in their current state. So a log lacks what no longer matters, and a room's log also lacks the
// replies that stay in threads.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { compare, idOf } from '../../../../client/js/order.mjs';
import { LocalPages } from './local_pages.mjs';
import { Retry } from './retries.mjs';

export { compare, idOf };

/**
 * Reports whether an event is a reply that stays in its thread, or a change of a reply.
 * @param {{kind: string, thread?: string, in_thread?: boolean}} event
 */
const isAside = ({ kind, thread, in_thread: isInThread }) => Boolean(kind === 'message' ? isInThread : thread);

const CHANGES = new Set(['edit', 'reaction', 'delete', 'dup']);

/**
 * Reports whether an event only changes another one.
 * @param {{kind: string}} event
 */
export const isChange = ({ kind }) => CHANGES.has(kind);

/**
 * Returns the events of a page that follow each other. Its changes may be from much later.
 * @param {any[]} events
 */
export const entriesOf = (events) => events.filter((event) => !isChange(event));

export class Log {
  /** @type {Set<any[]>} for each request in flight, the events that have arrived since it was sent */
  #crossings = new Set();
  /** @type {Map<string, any>} the dups that it has held, by ID. They are rare, and stay dups */
  #dups = new Map();
  /** The retry of the page before the events held, or of the first page. */
  older = new Retry();
  /** The retry of the page after them. */
  newer = new Retry();
  /** What is available beyond the older events, while those aren't. */
  local = new LocalPages(this);

  // A log begins after head, with no events: they are paged when somebody looks.
  constructor(head) {
    this.cursor = Cursor.parse(head);
    this.events = [];
    this.late = []; // delivered, and older than what is held
    this.asked = false; // the first page is asked for, or here
    this.loaded = false; // it is here
    this.more = false; // there are older events than those held
    this.skipped = 0; // events of the oldest pages, if all of them are joins, which share a line
    this.ahead = false; // there are newer ones than those held
    this.end = null; // a minimum for the cursor of all events up to the last one held, if there are newer ones
    this.changes = []; // those of the newer ones that may change what is held
    this.backlog = null; // if it was opened at the read mark: cursor of the unread events then, none of which is late
  }

  /** Whether the events before those held are temporarily unavailable. */
  get lacksOlder() {
    return this.older.isNeeded && (this.more || !this.loaded);
  }

  /** Whether the events after those held are temporarily unavailable. */
  get lacksNewer() {
    return this.newer.isNeeded && this.ahead;
  }

  /** Abandons the retries, whose pages would no longer join the events held. */
  #resetRetries() {
    this.older = new Retry();
    this.newer = new Retry();
    this.local = new LocalPages(this);
  }

  // deliver takes an event of the live stream. False means that one before it never came:
  // then this log cannot go on.
  deliver(event) {
    const have = this.cursor.get(event.origin) ?? 0;
    if (event.seq > have + 1) return false;
    this.cursor.set(event.origin, Math.max(have, event.seq));
    this.redirect(event);
    this.put(event);
    if (event.kind === 'edit') this.#forgetEditsBefore(event);
    return true;
  }

  /** Makes an event that names a known dup name the copy that remains, as it would in a page. */
  redirect(event) {
    if (event.ref) event.ref = this.#originalOf(event.ref);
    if (event.thread) event.thread = this.#originalOf(event.thread);
  }

  /** Follows dups to the copy that remains. It ends even if a faulty server has sent a cycle. */
  #originalOf(id) {
    let original = id;
    for (let n = this.#dups.size; n > 0 && this.#dups.has(original); n--) original = this.#dups.get(original).ref;
    return original;
  }

  #noteDup(event) {
    if (event.kind === 'dup') this.#dups.set(idOf(event), event);
  }

  /** Keeps a streamed message small. An encrypted edit replaces nothing, because it may turn out to be forged. */
  #forgetEditsBefore(edit) {
    if (edit.sealed || !edit.text) return;
    const stands = (e) => e.kind !== 'edit' || e.ref !== edit.ref || e.from !== edit.from || compare(e, edit) >= 0;
    this.events = this.events.filter((event, i) => i === 0 || stands(event)); // pages continue from the first
    this.changes = this.changes.filter(stands);
  }

  /**
   * Waits for a response, and passes it to take with the events that arrived meanwhile, which it may lack.
   * @template T
   * @param {Promise<any>} request
   * @param {(response: any, crossed: any[]) => T} take
   */
  async during(request, take) {
    const crossed = [];
    this.#crossings.add(crossed);
    try {
      return take(await request, crossed);
    } finally {
      this.#crossings.delete(crossed);
    }
  }

  // put shows an event at its place, without a word on what was delivered.
  put(event) {
    for (const crossed of this.#crossings) crossed.push(event);
    if (this.lacksOlder && this.loaded && compare(event, this.events[0]) < 0) this.local.events.push(event);
    this.#place(event);
  }

  /** Like put, for events that aren't new. */
  merge(events) {
    for (const event of events) this.#place(event);
  }

  #place(event) {
    if (!this.asked) return;
    if (this.more && this.events.length > 0 && compare(event, this.events[0]) < 0) {
      this.late.push(event);
      return;
    }
    const isBeyond = this.ahead && rank(this.events, event) === this.events.length;
    if (isBeyond && !isChange(event)) return;
    const held = isBeyond ? this.changes : this.events;
    const at = rank(held, event);
    const known = held[at];
    if (known && idOf(known) === idOf(event)) {
      if (known.took === undefined) Object.assign(known, { took: event.took, own: event.own });
      if (known.hasGuessedFiles) Object.assign(known, { files: event.files, hasGuessedFiles: event.hasGuessedFiles });
    } else {
      held.splice(at, 0, event);
      this.#noteDup(event);
    }
  }

  // ask: the first page is asked for. What is delivered from now on may lie beyond its end.
  ask() {
    this.asked = true;
  }

  // unanswered: the page did not come. The next one is read later, and has it all. In an outage, that may take
  // long, so what was delivered stays.
  unanswered() {
    if (this.loaded || this.lacksOlder) return;
    this.asked = false;
    this.events = [];
  }

  /** Begins with events that another log has held. */
  restore(events, more) {
    Object.assign(this, { events, more: more && events.length > 0, asked: true, loaded: true });
    for (const event of events) this.#noteDup(event);
  }

  // page takes the newest page, or the next older one. What was delivered while it was on
  // its way may lie in it or not.
  page(events, more) {
    const delivered = this.loaded ? this.late : this.events;
    const entries = entriesOf(events);
    for (const event of entries) this.#noteDup(event);
    this.late = [];
    this.local = new LocalPages(this);
    this.events = this.loaded ? entries.concat(this.events) : entries;
    this.loaded = true;
    this.more = more && entries.length > 0;
    this.#takeChanges(events);
    this.merge(delivered);
  }

  /** Takes the changes of a page. Held copies of them may refer to a duplicate, which the page leaves out. */
  #takeChanges(events) {
    const changes = new Map(events.filter(isChange).map((event) => [idOf(event), event]));
    for (const event of this.all) if (changes.has(idOf(event))) event.ref = changes.get(idOf(event)).ref;
    this.merge(changes.values());
  }

  /** The events held, and the later changes. */
  get all() {
    return this.events.concat(this.changes);
  }

  /** The events held, and those that are shown beyond unavailable ones. */
  get withLocal() {
    return this.local.events.length > 0 ? this.local.events.concat(this.events) : this.events;
  }

  /** Reports whether an event counts toward the size, as it does toward the limit of a page. */
  counts(event) {
    return !isAside(event) && !isChange(event);
  }

  /** The number of events held, without those that stay in threads: they may outnumber what fills the screen. */
  get size() {
    return this.events.reduce((n, event) => (this.counts(event) ? n + 1 : n), 0);
  }

  /**
   * Returns the latest events, as many as have a size.
   * @param {number} size
   */
  latest(size) {
    let n = 0;
    return this.events.slice(Math.max(0, this.events.findLastIndex((event) => this.counts(event) && ++n === size)));
  }

  // drop forgets the newest events beyond a size, while the user looks at older ones.
  drop(size) {
    let n = 0;
    const most = this.events.findIndex((event) => this.counts(event) && ++n > size);
    if (!this.loaded || most < 0) return;
    if (!this.ahead) this.end = new Map(this.cursor);
    this.#resetRetries();
    const dropped = this.events.splice(most);
    for (const { origin, seq } of dropped) if (this.end.get(origin) >= seq) this.end.set(origin, seq - 1);
    this.ahead = true;
    this.#keepChanges(dropped.filter(isChange).concat(this.changes));
    for (const event of this.events) event.lacksReplies = true; // no page brings them back
  }

  /** Keeps those of the later changes that affect what is held. */
  #keepChanges(changes) {
    const ids = new Set(this.events.map(idOf));
    this.changes = [];
    for (const event of changes) {
      if (!ids.has(event.ref)) continue;
      ids.add(idOf(event));
      this.changes.push(event);
    }
  }

  /** Replaces what is held by a page from the middle of the history, and the events that have crossed it. */
  around({ events, more, newer }, crossed) {
    const hasEvents = events.length > 0;
    Object.assign(this, { events: [], late: [], changes: [], end: new Map(), backlog: null });
    Object.assign(this, { more: more && hasEvents, asked: true, loaded: true });
    this.#resetRetries();
    this.next(events, Boolean(newer) && hasEvents, crossed);
  }

  // next takes the page after the last event held, and the events that have crossed it.
  next(events, more, crossed = []) {
    this.ahead = false;
    for (const event of entriesOf(events)) {
      this.#place(event);
      if ((this.end.get(event.origin) ?? 0) < event.seq) this.end.set(event.origin, event.seq);
    }
    this.ahead = more;
    this.merge(this.changes.splice(0).concat(crossed));
    this.#takeChanges(events);
  }

  /** The cursor of the events that sort before those held. An origin may have such events without any that is held. */
  get start() {
    if (!this.more) return new Map();
    const start = new Map(this.ahead ? this.end : this.cursor);
    for (const { origin, seq } of this.late) start.set(origin, Math.max(seq, start.get(origin) ?? 0));
    for (const { origin, seq } of this.events.toReversed()) {
      start.set(origin, Math.min(seq - 1, this.cursor.get(origin) ?? 0));
    }
    return start;
  }

  /** The cursor of the events held and those before them. */
  get reach() {
    return Cursor.max(this.start, new Map(this.events.map(({ origin, seq }) => [origin, seq])));
  }

  // trim forgets the oldest events beyond a size; history has them.
  trim(size) {
    if (!this.loaded || this.size <= size) return;
    this.events = this.latest(size);
    this.more = true;
    this.#resetRetries();
    this.#keepChanges(this.changes);
  }
}

// rank is how many of the sorted events sort before event.
function rank(events, event) {
  let low = 0;
  let high = events.length;
  if (high > 0 && compare(events[high - 1], event) < 0) return high; // mostly it is the newest
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compare(events[middle], event) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
