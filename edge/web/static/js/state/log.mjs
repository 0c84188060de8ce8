// Log: what this tab holds of one conversation, in the one order that all regions agree
// on, and the cursor to resume from.
//
// What must stay true: nothing is missing between the first event held and the last. What
// sorts before the first is left to history, while there is `more` of it. The last held is the
// newest, unless the user has scrolled far back (`ahead`). The cursor counts what was delivered,
// whether it is held or not.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { compare, idOf } from '../../../../client/js/order.mjs';

export { compare, idOf };

/**
 * Reports whether an event is a reply that stays in its thread, or a change of a reply.
 * @param {{kind: string, thread?: string, in_thread?: boolean}} event
 */
export const isAside = ({ kind, thread, in_thread: isInThread }) => Boolean(kind === 'message' ? isInThread : thread);

export class Log {
  // A log begins after head, with no events: they are paged when somebody looks.
  constructor(head) {
    this.cursor = Cursor.parse(head);
    this.events = [];
    this.late = []; // delivered, and older than what is held
    this.asked = false; // the first page is asked for, or here
    this.loaded = false; // it is here
    this.more = false; // there are older events than those held
    this.skipped = 0; // events of the oldest pages, if all of them stay in threads or are joins, which share a line
    this.ahead = false; // there are newer ones than those held
    this.end = null; // cursor of all events up to the last one held, if there are newer ones
    this.newest = null; // newer ones that came while the next page was on its way
  }

  // deliver takes an event of the live stream. False means that one before it never came:
  // then this log cannot go on.
  deliver(event) {
    const have = this.cursor.get(event.origin) ?? 0;
    if (event.seq > have + 1) return false;
    this.cursor.set(event.origin, Math.max(have, event.seq));
    this.put(event);
    return true;
  }

  // put shows an event at its place, without a word on what was delivered.
  put(event) {
    if (!this.asked) return;
    if (this.more && this.events.length > 0 && compare(event, this.events[0]) < 0) {
      this.late.push(event);
      return;
    }
    const at = rank(this.events, event);
    if (this.ahead && at === this.events.length) {
      this.newest?.push(event);
      return;
    }
    const known = this.events[at];
    if (known && idOf(known) === idOf(event)) {
      if (known.took === undefined) Object.assign(known, { took: event.took, own: event.own });
      if (known.hasGuessedPlace) {
        Object.assign(known, { in_thread: event.in_thread, hasGuessedPlace: event.hasGuessedPlace });
      }
      if (known.hasGuessedFiles) Object.assign(known, { files: event.files, hasGuessedFiles: event.hasGuessedFiles });
    } else this.events.splice(at, 0, event);
  }

  // ask: the first page is asked for. What is delivered from now on may lie beyond its end.
  ask() {
    this.asked = true;
  }

  // unanswered: the page did not come. The next one is read later, and has it all.
  unanswered() {
    if (this.loaded) return;
    this.asked = false;
    this.events = [];
  }

  // page takes the newest page, or the next older one. What was delivered while it was on
  // its way may lie in it or not.
  page(events, more) {
    const delivered = this.loaded ? this.late : this.events;
    this.late = [];
    this.events = this.loaded ? events.concat(this.events) : events;
    this.loaded = true;
    this.more = more && events.length > 0;
    for (const event of delivered) this.put(event);
  }

  /** The number of events held, without those that stay in threads: they may outnumber what fills the screen. */
  get size() {
    return this.events.reduce((n, event) => (isAside(event) ? n : n + 1), 0);
  }

  /**
   * Returns the latest events, as many as have a size.
   * @param {number} size
   */
  latest(size) {
    let n = 0;
    return this.events.slice(Math.max(0, this.events.findLastIndex((event) => !isAside(event) && ++n === size)));
  }

  // drop forgets the newest events beyond a size, while the user looks at older ones.
  drop(size) {
    let n = 0;
    const most = this.events.findIndex((event) => !isAside(event) && ++n > size);
    if (!this.loaded || most < 0) return;
    if (!this.ahead) this.end = new Map(this.cursor);
    for (const { origin, seq } of this.events.splice(most)) if (this.end.get(origin) >= seq) this.end.set(origin, seq - 1);
    this.ahead = true;
    this.newest = null;
  }

  // replace holds other events than before: the last of them is followed by newer ones. end is the cursor of all events up to it.
  replace(events, more, end) {
    Object.assign(this, { events, more, end, asked: true, loaded: true, ahead: true, late: [], newest: null });
  }

  // askNext: the page after the last event held is asked for.
  askNext() {
    this.newest = [];
  }

  // next takes that page.
  next(events, more) {
    const newest = this.newest ?? [];
    this.newest = null;
    this.ahead = false;
    for (const event of events) {
      this.put(event);
      if ((this.end.get(event.origin) ?? 0) < event.seq) this.end.set(event.origin, event.seq);
    }
    this.ahead = more;
    if (!more) for (const event of newest) this.put(event);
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

  // trim forgets the oldest events beyond a size; history has them.
  trim(size) {
    if (!this.loaded || this.size <= size) return;
    this.events = this.latest(size);
    this.more = true;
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
