// Pages loads the history of conversations into their logs: the newest page, older ones, and newer ones on the way back.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { explain } from '../shared/errors.mjs';
import { BlockedJump, blocksJump } from './blocked_jump.mjs';
import { idOf, Log } from './log.mjs';
import { noteMoreReactions } from './reactions.mjs';
import { isUnavailable, within } from './retries.mjs';
import { attachCounts } from './summaries.mjs';

const PAGE = 60; // events, at first, or more if more are unread
const FURTHER = 200; // events of each further page
const RETRY_AFTER = 5000; // ms after a page that leads nowhere
const MARK_WITHIN = 2000; // ms in which the server must find the read mark, or a backlog opens at its end

/** Asks for a room's messages in their current state. */
export const CURRENT = { current: true, room_only: true };

const frameAround = (c, id) => ({ t: 'history', conv: c.id, ...CURRENT, around: id, limit: FURTHER });

export class Pages {
  constructor(client) {
    this.client = client;
  }

  // load asks for the newest page of c, or for the next older one, or for the one with the first unread message.
  async load(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || client.connection.state !== 'online' || (log.loaded && !log.more)) return;
    log.local.load(client, c, { t: 'history', conv: c.id, ...CURRENT, limit: FURTHER }, (page) => this.#onPage(c, page));
    await this.#extend(c, 'older', (isWanted) => this.#loadOlder(c, isWanted));
  }

  /**
   * Loads a page at one end of the log, and records why that fails. A retry can hang for seconds, so other pages don't
   * wait for it, and may make it obsolete.
   * @param {'older' | 'newer'} end
   * @param {(isWanted: () => boolean) => Promise<void>} read
   */
  async #extend(c, end, read) {
    const { client } = this;
    const { log } = c;
    const retry = log[end];
    const isWanted = () => c.log === log && log[end] === retry;
    const onError = async (error) => {
      if (isUnavailable(error)) client.retries.postpone(retry, error);
      else if (error.retry_ms !== undefined) await new Promise((resolve) => { client.after(resolve, error.retry_ms); });
      else if (error.code !== 'lost' && isWanted()) { // of a lost one, welcome takes it up again
        client.retries.settle(retry);
        c.error = explain(error, { t: 'history' });
      }
      log.unanswered();
    };
    const attempt = () => read(isWanted).catch(onError);

    c.error = '';
    if (retry.isNeeded) {
      await client.retries.run(retry, attempt);
      return;
    }

    c.loading = true;
    client.on.changed();
    await attempt();
    this.#loaded(c);
  }

  /** Loads the page that `load` asks for. */
  async #loadOlder(c, isWanted) {
    const { client } = this;
    const { log } = c;
    if (c.place && !log.loaded) {
      await this.#loadPlace(c);
      return;
    }

    const { messages, more: isMinimum } = c.counter.total;
    const unread = isMinimum ? Cursor.count(c.read, Cursor.max(c.head, log.cursor)) : messages;
    if (c.seeksUnread && !log.lacksOlder && unread + PAGE / 2 > FURTHER) {
      await this.#loadBacklog(c);
      return;
    }

    c.seeksUnread = false;
    const first = client.isLinked ? PAGE : Math.min(FURTHER, Math.max(PAGE, unread + PAGE / 2));
    const frame = { t: 'history', conv: c.id, ...CURRENT, limit: log.loaded ? FURTHER : first };
    if (log.loaded) frame.before = idOf(log.events[0]);
    else log.ask();
    await log.during(client.connection.request(frame), (page, crossed) => {
      if (isWanted()) this.#takeOlder(c, page, crossed);
    });
  }

  /** Takes the newest page, or the next older one. */
  #takeOlder(c, page, crossed) {
    const { log } = c;
    const { events, more } = page;
    log.page(events, more);
    this.client.retries.settle(log.older);
    log.skipped = events.every(({ kind }) => kind === 'join') ? log.skipped + events.length : 0;
    this.#onPage(c, page, crossed);
    for (const event of events) c.updateLast(event); // the list may have an older wording
  }

  /** Loads the messages around the user's place. If it can't, the next page is an ordinary one. */
  async #loadPlace(c) {
    await this.#loadAround(c, idOf(c.place)).catch((error) => {
      if (error.code === 'lost') throw error;
      c.place = null;
    });
  }

  /**
   * Takes c to its newest messages. What is held stays until they arrive, so also without a connection. It
   * then sets `c.awaitsEnd`, so that the view can ask again.
   * @param {{skipsUnread: boolean}} options whether the unread messages on the way count as read
   */
  async toEnd(c, { skipsUnread }) {
    const { client } = this;
    c.awaitsEnd = false;
    if (!skipsUnread) c.reading.keepUnread();
    while (c.loading && c.log.ahead) await this.idle(c);
    const { log } = c;
    const leave = () => {
      if (skipsUnread && c.isInBacklog) c.reading.skipBacklog();
      c.place = null;
    };
    if (!log.ahead) {
      leave();
      return;
    }

    c.loading = true;
    try {
      await log.during(client.request({ t: 'history', conv: c.id, ...CURRENT, limit: PAGE }), (page, crossed) => {
        leave();
        if (c.log !== log) return;
        c.log = new Log(Cursor.format(log.cursor));
        c.log.ask();
        c.log.merge(crossed);
        this.#takeOlder(c, page, crossed);
      });
    } catch (error) {
      c.reading.keepUnread();
      c.awaitsEnd = error.code === 'lost' && c.id === client.open;
      if (error.code !== 'lost' && c.member) { // an empty log shows new messages, and says what is wrong
        leave();
        client.latest(c);
      }
    }
    this.#loaded(c);
  }

  /** Loads the messages around the read mark. If it can't, c is paged back from its end, which reports any error. */
  async #loadBacklog(c) {
    const { log, read } = c;
    const head = new Map(log.cursor);
    const take = (page, crossed) => {
      if (page.newer_unavailable || !c.seeksUnread || c.log !== log) return;
      log.around(read.size > 0 ? page : { ...page, more: false, newer: page.more }, crossed);
      log.backlog = head;
      for (const [origin, seq] of log.start) c.reading.seen.add(origin, 1, Math.min(seq, head.get(origin) ?? 0));
      this.#onPage(c, page, crossed);
    };

    try {
      const place = await this.#unlessStalled(this.#placeOfMark(c, read));
      const frame = { t: 'history', conv: c.id, ...CURRENT, ...place, limit: FURTHER };
      if (place) await log.during(this.client.request(frame), take);
    } catch {
      // The next page is an ordinary one.
    }
    if (c.log === log) c.seeksUnread = false;
  }

  /**
   * Resolves like a read, or with null if a later ping overtakes it. A slow connection delays both alike.
   * @template T
   * @param {Promise<T>} read
   * @returns {Promise<T | null>}
   */
  async #unlessStalled(read) {
    const { client } = this;
    const result = await within(client, MARK_WITHIN, read);
    if (result !== undefined) return result;

    const pong = client.request({ t: 'ping', away: client.connection.away() || undefined });
    return Promise.race([read, pong.then(() => null)]);
  }

  /**
   * Returns the fields that request the page at a read mark, or null if there are late events. It asks for each
   * origin's last read event: an unread one that sorts earlier would displace one of them from the page. Without a
   * mark, it asks for the first event, to find out if that is available.
   */
  async #placeOfMark(c, read) {
    const earlier = [...read].filter(([, seq]) => seq > 1).map(([origin, seq]) => [origin, seq - 1]);
    const after = Cursor.format(new Map(earlier));
    const { events } = await this.client.request({ t: 'history', conv: c.id, after, limit: Math.max(1, read.size) });
    if (read.size === 0) return { after };

    const isInOrder = events.length === read.size && events.every((event) => Cursor.has(read, event));
    const isUsable = isInOrder && events.at(-1).kind !== 'dup'; // the server would return the page around its original
    return isUsable ? { around: idOf(events.at(-1)) } : null;
  }

  // next asks for the page after the last event held, where the user comes back from far.
  async next(c) {
    const { client } = this;
    const { log } = c;
    if (c.loading || !c.member || !log.ahead || client.connection.state !== 'online') return;
    await this.#extend(c, 'newer', async (isWanted) => {
      const since = idOf(log.events.at(-1));
      const request = client.connection.request({ t: 'history', conv: c.id, ...CURRENT, since, limit: FURTHER });
      const isStuck = await log.during(request, (page, crossed) => {
        if (!isWanted()) return false;
        log.next(page.events, page.more, crossed);
        client.retries.settle(log.newer);
        this.#onPage(c, page, crossed);
        return page.more && page.events.length === 0;
      });
      // The view would ask for the same page at once.
      if (isStuck) await new Promise((resolve) => { client.after(resolve, RETRY_AFTER); });
    });
  }

  /** Updates c after its log has taken a page. */
  #onPage(c, page, crossed = []) {
    const { threads, retries, me } = this.client;
    if (page.older_unavailable) retries.postpone(c.log.older);
    if (page.newer_unavailable) retries.postpone(c.log.newer);
    noteMoreReactions(page);
    this.client.profiles.noteAuthors(page);
    attachCounts(page, c.log.ahead);
    threads.onPage(c, page.events, page.threads, crossed);
    for (const event of crossed) threads.summarize(c, event);
    for (const event of page.events) if (event.from === me) this.client.outbox.settle(event.key, event);
    if (this.client.outbox.of(c.id).length > 0) this.client.sender.flush(); // an edit may have waited for one of them
    c.expire();
    c.counter.edits.addAll(c.log.all, me, c.read); // a jump may replace the log before its unread messages are counted
    c.recount(me);
  }

  /**
   * Loads a message, unless it is held. The outcome is `held`, `reply` if it stays in its thread, `gone` if the server
   * says so, `blocked` with `c.blockedJump`, or `failed`.
   * @param {string} id
   * @returns {Promise<{outcome: 'held' | 'reply' | 'gone' | 'blocked' | 'failed', event?: any}>}
   */
  async locate(c, id) {
    const held = () => c.unexpired.find((event) => idOf(event) === id);
    c.blockedJump = null;
    if (!held()) await this.#ready(c);
    if (!held()) await this.around(c, id);
    if (c.blockedJump) return { outcome: 'blocked' };

    const event = held();
    if (event && event.kind !== 'dup') return { outcome: event.in_thread ? 'reply' : 'held', event };
    return this.lookUp(c, id);
  }

  /**
   * Is `locate` for a message that the pages of c have left out.
   * @param {string} id
   */
  async lookUp(c, id) {
    const frame = { t: 'history', conv: c.id, message: id };
    const isReported = c.blockedJump !== null;
    const absent = { outcome: c.member && c.hasArrived(id) ? 'gone' : 'failed' };
    try {
      const { events: [event] } = await this.client.request(frame);
      if (!event || c.hasExpired(event)) return absent;
      if (event.in_thread) return { outcome: 'reply', event };

      const isHeld = c.log.events.some((held) => idOf(held) === idOf(event)); // the link has named a duplicate
      return isHeld ? { outcome: 'held', event } : { outcome: 'failed' };
    } catch (error) {
      if (!blocksJump(error)) return error.code === 'not_found' ? absent : { outcome: 'failed' };
      if (!isReported) c.blockedJump = new BlockedJump(this.client, id, frame);
      return { outcome: 'blocked' };
    }
  }

  /** Waits for the end of an attempt to connect, as in a new tab, and for the pages of c that are on their way. */
  async #ready(c) {
    const { client } = this;
    while (client.connection.state === 'connecting' || c.loading) {
      await (c.loading ? this.idle(c) : client.nextState());
    }
  }

  // around replaces what is held of c by the events around one of them. It returns whether that is possible.
  async around(c, id) {
    c.loading = true;
    try {
      await this.#loadAround(c, id);
      return true;
    } catch (error) {
      if (blocksJump(error)) c.blockedJump = new BlockedJump(this.client, id, frameAround(c, id));
      return false;
    } finally {
      this.#loaded(c);
    }
  }

  /** Loads a message and its neighbors. */
  async #loadAround(c, id) {
    const { log } = c;
    const request = this.client.request(frameAround(c, id));
    await log.during(request, (page, crossed) => {
      if (c.log !== log) return;

      log.around(page, crossed);
      this.#onPage(c, page, crossed);
    });
    if (c.log !== log) await this.#loadAround(c, id); // changes were missed meanwhile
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
