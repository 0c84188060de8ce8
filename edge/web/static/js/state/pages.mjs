// Pages loads the history of conversations into their logs: the newest page, older ones, and newer ones on the way back.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { explain } from '../shared/errors.mjs';
import { compare, idOf, isAside } from './log.mjs';

const PAGE = 60; // events, at first, or more if more are unread
const FURTHER = 200; // events of each further page
const AROUND = 100; // events before a message that is shown out of the past
const RETRY_AFTER = 5000; // ms after a page that leads nowhere

export class Pages {
  constructor(client) {
    this.client = client;
  }

  // load asks for the newest page of c, or for the next older one.
  async load(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || client.connection.state !== 'online' || (log.loaded && !log.more)) return;
    c.loading = true;
    c.error = '';
    client.on.changed();
    const unread = Cursor.count(c.read, Cursor.max(c.head, log.cursor));
    const frame = { t: 'history', conv: c.id, limit: log.loaded ? FURTHER : Math.min(FURTHER, Math.max(PAGE, unread + PAGE / 2)) };
    if (log.loaded) frame.before = idOf(log.events[0]);
    else log.ask();
    try {
      const { events, more, threads } = await client.connection.request(frame);
      log.page(events, more);
      log.skipped = events.every((event) => isAside(event) || event.kind === 'join') ? log.skipped + events.length : 0;
      client.threads.onPage(c, events, threads);
      c.expire();
      for (const event of events) {
        c.updateLast(event); // the list may have an older wording
        if (event.from === client.me) client.outbox.settle(event.key);
      }
      c.recount(client.me);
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

  // next asks for the page after the last event held, where the user comes back from far.
  async next(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || !log.ahead || client.connection.state !== 'online') return;
    c.loading = true;
    log.askNext();
    try {
      const { events, more, threads } = await client.connection.request({ t: 'history', conv: c.id, after: Cursor.format(log.end), limit: FURTHER });
      if (more && events.length === 0) { // the view would ask for the same page at once
        client.after(() => this.#loaded(c), RETRY_AFTER);
        return;
      }
      log.next(events, more);
      client.threads.onPage(c, events, threads);
      c.recount(client.me);
    } catch (error) {
      if (error.retry_ms !== undefined) {
        client.after(() => this.#loaded(c), error.retry_ms);
        return;
      }
      if (error.code !== 'lost') c.error = explain(error, { t: 'history' });
    }
    this.#loaded(c);
  }

  // around replaces what is held of c by the events around one of them. It returns whether that is possible.
  async around(c, id) {
    const { client } = this;
    const at = id.lastIndexOf('/');
    const [origin, seq] = [id.slice(0, at), Number(id.slice(at + 1))];
    c.loading = true;
    try {
      const { events, more, threads } = await client.request({ t: 'history', conv: c.id, before: id, limit: AROUND });
      const end = new Map([[origin, seq - 1]]);
      for (const event of events) end.set(event.origin, event.seq);
      if (more) for (const other of Cursor.max(c.head, c.log.cursor).keys()) if (!end.has(other)) end.set(other, await this.#countBefore(c, other, events.at(-1)));
      c.log.replace(events, more, end);
      client.threads.onPage(c, events, threads);
      c.expire();
    } catch {
      return false;
    } finally {
      this.#loaded(c);
    }
    await this.next(c);
    return true;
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
