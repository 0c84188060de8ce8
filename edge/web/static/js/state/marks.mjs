// Marks moves the read marks over what the user has seen, and tells the server.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { compare, entriesOf } from './log.mjs';
import { CURRENT } from './pages.mjs';
import { ReadAhead } from './read_ahead.mjs';

/** @import { Conversation } from './conversation.mjs' */
/** @import { ChatEvent } from './reading.mjs' */

const EVERY = 1000; // ms
const LOOKED_UP = 200; // events of a page

export class Marks {
  constructor(client) {
    this.client = client;
    this.waiting = new Set(); // conversations whose read mark is to be sent
    this.lookingUp = new Set(); // conversations whose unread events above the loaded ones are being fetched
    this.stored = new WeakMap(); // conversation -> what the store has of the events seen beyond its mark, as text
    this.ahead = new ReadAhead(client);
  }

  /**
   * Records that the events of c from first to last are on screen.
   * @param {Conversation} c
   * @param {ChatEvent | null} first
   * @param {ChatEvent | null} last
   */
  look(c, first, last) {
    const { store, me } = this.client;
    if (!this.stored.has(c)) for (const range of store.get(this.#nameOf(c)) ?? []) c.reading.skip(...range);
    if (Cursor.covers(c.read, c.log.cursor)) {
      this.#store(c);
      return;
    }
    const labels = c.reading.labeled;
    this.#move(c, c.reading.look(first, last, me));
    if (first && last) this.ahead.readReactions(c, first, last);
    if (c.reading.labeled > labels) this.client.on.changed();
    this.#lookUp(c);
  }

  /**
   * Marks the messages above the screen as read.
   * @param {Conversation} c
   */
  dismiss(c) {
    this.#move(c, c.reading.dismiss());
    this.client.on.changed();
  }

  /** Moves the mark of c. Messages that were seen don't count as unread, even while the mark can't cover them. */
  #move(c, upto) {
    const { me, on } = this.client;
    if (!Cursor.covers(c.read, upto)) {
      c.readTo(upto, me);
      this.add(c);
      on.changed();
    }
    this.#store(c);
    this.ahead.readMessages(c);

    // The messages of a badge count until a mark covers them, and only the server knows the skipped ones.
    const { messages, mentions, more } = c.counter.total;
    const hasBadge = c.counter.isDirect || mentions > 0;
    if (hasBadge && c.reading.hasSkippedUnloaded) return;

    const unread = c.reading.unseen.concat(c.seenUnmarked(me));
    if (c.reading.hasUnknown || c.log.ahead || (messages === unread.length && !more)) return;
    c.countFrom(unread.sort(compare), me);
    if (c.counter.total.more !== more || c.counter.total.messages !== messages) on.changed();
  }

  /** Keeps what was seen beyond the mark of c, so that it isn't new again after a reload. */
  #store(c) {
    const ranges = c.reading.unseen.length > 0 || c.reading.hasUnknown ? c.reading.seen.beyond(c.read) : [];
    if (this.stored.get(c) === String(ranges)) return;
    this.stored.set(c, String(ranges));
    this.client.store.set(this.#nameOf(c), ranges.length > 0 ? ranges : null);
  }

  #nameOf(c) {
    return `seen.${this.client.me}/${c.id}`;
  }

  /** Fetches the unread events above the loaded ones. Until they are known, they hold back the mark. */
  #lookUp(c) {
    const { client } = this;
    const range = c.reading.toLookUp();
    if (!range || this.lookingUp.has(c) || !c.member || client.connection.state !== 'online') return;
    if (c.reading.retry.isNeeded) client.retries.run(c.reading.retry, () => this.#loadPage(c, range));
    else this.#loadPage(c, range);
  }

  /** Fetches the first page of a range of unknown events. */
  async #loadPage(c, range) {
    const { client } = this;
    this.lookingUp.add(c);
    try {
      const after = Cursor.format(range.after);
      const page = await client.request({ t: 'history', conv: c.id, ...CURRENT, after, limit: LOOKED_UP });
      c.counter.edits.addAll(page.events, client.me, c.read);
      c.reading.onLookedUp(range, { events: entriesOf(page.events), more: page.more }, client.me);
      const isStuck = page.more && page.events.length === 0;
      client.retries.settle(c.reading.retry, isStuck || page.newer_unavailable);
    } catch (error) {
      client.retries.postpone(c.reading.retry, error);
    }
    this.lookingUp.delete(c);
    client.on.changed(); // the view looks again
  }

  // add has the server told soon how far the user has read c.
  add(c) {
    if (this.waiting.size === 0) this.client.after(() => this.send(), EVERY);
    this.waiting.add(c);
  }

  // send: what cannot be told now is told when the next welcome shows that it is not known.
  send() {
    for (const c of this.waiting) {
      if (c.member) this.client.connection.post({ t: 'mark', conv: c.id, upto: Cursor.format(c.read), room_only: true });
      this.client.threads.onRoomRead(c);
    }
    this.waiting.clear();
  }
}
