// Pages loads the history of conversations into their logs: the newest page, older ones, and newer ones on the way back.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { explain } from '../shared/errors.mjs';
import { compare, idOf, isAside } from './log.mjs';
import { noteMoreReactions } from './reactions.mjs';
import { attachCounts } from './summaries.mjs';

const PAGE = 60; // events, at first, or more if more are unread
const FURTHER = 200; // events of each further page
const AROUND = 100; // events before a message that is shown out of the past
const RETRY_AFTER = 5000; // ms after a page that leads nowhere

/** Asks for a room's messages in their current state. A region that isn't upgraded responds with raw events. */
export const CURRENT = { current: true, room_only: true };

export class Pages {
  constructor(client) {
    this.client = client;
  }

  // load asks for the newest page of c, or for the next older one, or for the one with the first unread message.
  async load(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || client.connection.state !== 'online' || (log.loaded && !log.more)) return;
    c.loading = true;
    c.error = '';
    client.on.changed();
    const { messages, more: isMinimum } = c.counter.total;
    const unread = isMinimum ? Cursor.count(c.read, Cursor.max(c.head, log.cursor)) : messages;
    if (c.seeksUnread && unread + PAGE / 2 > FURTHER) {
      await this.#loadBacklog(c);
      return;
    }

    c.seeksUnread = false;
    const first = client.isLinked ? PAGE : Math.min(FURTHER, Math.max(PAGE, unread + PAGE / 2));
    const frame = { t: 'history', conv: c.id, limit: log.loaded ? FURTHER : first };
    if (log.loaded) frame.before = idOf(log.events[0]);
    else log.ask();
    if (log.isSparse || !log.ahead) Object.assign(frame, CURRENT); // only raw pages bring the later edits of raw ones
    try {
      await log.during(client.connection.request(frame), (page, crossed) => {
        const { events, more, current } = page;
        if (!this.#accept(c, log, page)) return;
        log.page(events, more, current);
        log.skipped = events.every((event) => isAside(event) || event.kind === 'join') ? log.skipped + events.length : 0;
        this.#onPage(c, page, crossed);
        for (const event of events) {
          c.updateLast(event); // the list may have an older wording
          if (event.from === client.me) client.outbox.settle(event.key);
        }
      });
    } catch (error) {
      log.unanswered();
      if (error.retry_ms !== undefined) {
        client.after(() => this.#loaded(c), error.retry_ms);
        return;
      }
      if (error.code !== 'lost') c.error = explain(error, { t: 'history' }); // of a lost one, welcome takes it up again
    }
    this.#loaded(c);
  }

  /** Loads the messages around the read mark. If it can't, c is paged back from its end, which reports any error. */
  async #loadBacklog(c) {
    const { log, read } = c;
    const head = new Map(log.cursor);
    const take = (page, crossed) => {
      if (!page.current || !c.seeksUnread || c.log !== log) return;
      log.around(read.size > 0 ? page : { ...page, more: false, newer: page.more }, crossed);
      log.backlog = head;
      for (const [origin, seq] of log.start) c.reading.seen.add(origin, 1, Math.min(seq, head.get(origin) ?? 0));
      this.#onPage(c, page, crossed);
    };

    try {
      const place = await this.#placeOfMark(c, read);
      const frame = { t: 'history', conv: c.id, ...CURRENT, ...place, limit: FURTHER };
      if (place) await log.during(this.client.request(frame), take);
    } catch {
      // The next page is an ordinary one.
    }
    if (c.log === log) c.seeksUnread = false;
    this.#loaded(c);
  }

  /**
   * Returns the fields that request the page at a read mark, or null if there are late events. It asks for each
   * origin's last read event: an unread one that sorts earlier would displace one of them from the page.
   */
  async #placeOfMark(c, read) {
    if (read.size === 0) return { after: '' };

    const earlier = [...read].filter(([, seq]) => seq > 1).map(([origin, seq]) => [origin, seq - 1]);
    const after = Cursor.format(new Map(earlier));
    const { events } = await this.client.request({ t: 'history', conv: c.id, after, limit: read.size });
    const isInOrder = events.length === read.size && events.every((event) => Cursor.has(read, event));
    const isUsable = isInOrder && events.at(-1).kind !== 'dup'; // the server would return the page around its original
    return isUsable ? { around: idOf(events.at(-1)) } : null;
  }

  // next asks for the page after the last event held, where the user comes back from far.
  async next(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || !log.ahead || client.connection.state !== 'online') return;
    c.loading = true;
    const from = log.isSparse ? { ...CURRENT, since: idOf(log.events.at(-1)) } : { after: Cursor.format(log.end) };
    try {
      const request = client.connection.request({ t: 'history', conv: c.id, ...from, limit: FURTHER });
      const isStuck = await log.during(request, (page, crossed) => {
        if (!this.#accept(c, log, page)) return false;
        log.next(page.events, page.more, crossed, page.current);
        this.#onPage(c, page, crossed);
        return page.more && page.events.length === 0;
      });
      if (isStuck) { // the view would ask for the same page at once
        client.after(() => this.#loaded(c), RETRY_AFTER);
        return;
      }
    } catch (error) {
      if (error.retry_ms !== undefined) {
        client.after(() => this.#loaded(c), error.retry_ms);
        return;
      }
      if (error.code !== 'lost') c.error = explain(error, { t: 'history' });
    }
    this.#loaded(c);
  }

  /** Reports whether a page continues the log of c. If raw events follow current pages, c starts again at its end. */
  #accept(c, log, { current }) {
    if (c.log === log && log.isSparse && !current) this.client.latest(c);
    return c.log === log;
  }

  /** Updates c after its log has taken a page. */
  #onPage(c, page, crossed = []) {
    const { threads, me } = this.client;
    noteMoreReactions(page);
    this.client.profiles.noteAuthors(page);
    if (page.current) attachCounts(page, c.log.ahead);
    threads.onPage(c, page.events, page.threads);
    if (page.current) for (const event of crossed) threads.summarize(c, event);
    c.expire();
    c.recount(me);
  }

  // around replaces what is held of c by the events around one of them. It returns whether that is possible.
  async around(c, id) {
    c.loading = true;
    try {
      if (await this.#currentAround(c, id)) return true;
      await this.#rawBefore(c, id);
    } catch {
      return false;
    } finally {
      this.#loaded(c);
    }
    await this.next(c);
    return true;
  }

  /** Loads a message and its neighbors in their current state. It returns false if the region can't provide that. */
  #currentAround(c, id) {
    const { log } = c;
    const request = this.client.request({ t: 'history', conv: c.id, ...CURRENT, around: id, limit: FURTHER });
    return log.during(request, (page, crossed) => {
      if (!page.current) return false;
      if (c.log !== log) return this.#currentAround(c, id); // changes were missed meanwhile

      log.around(page, crossed);
      this.#onPage(c, page, crossed);
      return true;
    });
  }

  /** Loads the raw events before one of them. */
  async #rawBefore(c, id) {
    const at = id.lastIndexOf('/');
    const [origin, seq] = [id.slice(0, at), Number(id.slice(at + 1))];
    const page = await this.client.request({ t: 'history', conv: c.id, before: id, limit: AROUND });
    const { events, more } = page;
    const end = new Map([[origin, seq - 1]]);
    for (const event of events) end.set(event.origin, event.seq);
    if (more) for (const other of Cursor.max(c.head, c.log.cursor).keys()) if (!end.has(other)) end.set(other, await this.#countBefore(c, other, events.at(-1)));
    c.log.replace(events, more, end);
    this.#onPage(c, page);
  }

  /** Returns a message that the pages of c have left out because it stays in its thread, or undefined. */
  async omittedReply(c, id) {
    if (!c.log.isSparse || c.log.events.some((event) => idOf(event) === id)) return undefined;
    const page = await this.client.request({ t: 'history', conv: c.id, message: id }).catch(() => null);
    return page?.events.find((event) => event.in_thread);
  }

  // countBefore returns how many events of an origin are not after another event. The server is asked for the neighbours of some.
  async #countBefore(c, origin, event) {
    let [least, most] = [0, Cursor.max(c.head, c.log.cursor).get(origin)];
    while (least < most) {
      const middle = Math.ceil((least + most) / 2);
      const { events: [previous] } = await this.client.request({ t: 'history', conv: c.id, before: `${origin}/${middle}`, limit: 1 });
      if (previous && compare(previous, event) >= 0) most = middle - 1;
      else least = middle;
    }
    return least;
  }

  // idle resolves when no page of c is on its way.
  idle(c) {
    return c.loading ? new Promise((resolve) => { c.waiting.push(resolve); }) : Promise.resolve();
  }

  // loaded: the next page may be asked for.
  #loaded(c) {
    const { client } = this;
    c.loading = false;
    for (const resolve of c.waiting.splice(0)) resolve();
    this.show(c); // of a log that has begun anew meanwhile, nothing has come
    client.on.changed();
  }

  // show loads what has to be in view.
  show(c) {
    const { client } = this;
    if (c.id === client.open && !c.log.loaded && !c.error) this.load(c);
  }
}
