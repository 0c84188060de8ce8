// Replies: the thread of a message, which is the message and all that refers to it, also through others.

import { BlockedJump } from './blocked_jump.mjs';
import { compare, idOf, isChange, Log } from './log.mjs';
import { noteMoreReactions } from './reactions.mjs';
import { isUnavailable } from './retries.mjs';

/** @import { Conversation } from './conversation.mjs' */
/** @import { ChatEvent, Item } from './summaries.mjs' */

const PAGE = 100; // events
const MAX_TAKEN = 500; // events that a thread takes from its conversation, since all of them are drawn

/**
 * Returns the events of a thread that its conversation holds: the latest ones, unless it `hasGaps`.
 * @param {Conversation} c
 * @param {string} root
 * @returns {ChatEvent[]}
 */
export function eventsOf({ log }, root) {
  if (!log.loaded || log.ahead) return [];
  const ids = new Set([root]);
  return log.events.filter((event) => {
    const isPart = idOf(event) === root || ids.has(event.thread) || ids.has(event.ref);
    if (isPart) ids.add(idOf(event));
    return isPart;
  });
}

/**
 * Reports whether the pages of a conversation may have left out replies of a thread.
 * @param {Conversation} c
 * @param {string} root
 */
export function hasGaps({ log }, root) {
  if (!log.loaded) return false;
  const first = log.events.find((event) => idOf(event) === root);
  return !first || Boolean(first.ref || first.lacksReplies);
}

// Thread loads the thread of one message, takes what arrives for it, and moves its mark over what the user sees.
export class Thread {
  constructor(client, c, id, linked = null) {
    Object.assign(this, { client, c, id });
    this.linked = linked; // id of the reply to begin at, until it is loaded
    this.blockedJump = null; // to that reply, if it was unavailable
    this.awaitsEnd = false; // the user has set out for the newest replies, which takes a connection
    this.seen = new Set(); // ids of the replies that were on screen
    this.restart();
  }

  // restart begins anew, where events were missed. What the conversation holds shows at once, also offline.
  restart() {
    const { c, id } = this;
    this.log = new Log('');
    this.error = '';
    this.loading = null; // the log into which a page is loaded
    const held = eventsOf(c, id).slice(-MAX_TAKEN);
    if (hasGaps(c, id)) {
      this.log.ask();
      this.log.merge(held);
    } else if (held.length > 0) {
      this.log.restore(held, idOf(held[0]) !== id);
    }
    this.resume();
  }

  /** Requests what is missing for the first view of the thread. */
  resume() {
    const { client, c, id, log } = this;
    const isWhole = log.loaded && !log.more;
    if (isWhole || (log.loaded && log.events.some((event) => idOf(event) === this.linked))) this.linked = null;
    if (this.linked || !log.loaded || (log.more && !log.ahead && log.events.length < PAGE)) this.load();
    else if (!this.mark.isCurrent) client.threads.load(c, id);
  }

  // load asks for the latest page, the one before, or the one around the linked reply.
  async load() {
    const { log, linked } = this;
    if (linked) await this.#request({ around: linked });
    else if (!log.loaded) await this.#request({});
    else if (log.more) await this.#request({ before: idOf(log.events[0]) });
  }

  /** Asks for the page after the loaded replies. */
  async next() {
    if (this.log.ahead) await this.#request({ since: idOf(this.log.events.at(-1)) });
  }

  /**
   * Goes to the newest replies. Those that are held stay until they arrive, so also without a connection. It then sets
   * `awaitsEnd`, so that the view can ask again.
   */
  async toEnd() {
    const { client, log } = this;
    this.awaitsEnd = false;
    if (!log.ahead) return;

    try {
      await log.during(client.request(this.#frameFor({})), (page, crossed) => {
        if (this.log !== log) return;
        this.log = new Log('');
        this.log.ask();
        this.log.merge(crossed);
        this.#take(page, {}, crossed);
      });
    } catch (error) {
      if (error.code === 'lost') this.awaitsEnd = true;
      else this.restart();
    }
    client.on.changed();
  }

  /** Asks again for the replies that were unavailable, if that is due. */
  retryMissing() {
    const { client, c, log } = this;
    if (log.lacksOlder) {
      log.local.load(client, c, this.#frameFor({}), (page) => client.profiles.noteAuthors(page));
      this.load();
    }
    if (log.lacksNewer) this.next();
  }

  /** @param {string} id of a reply that the user wants to see, and that is unavailable */
  blockJump(id) {
    this.blockedJump = new BlockedJump(this.client, id, this.#frameFor({ around: id }));
    this.client.on.changed();
  }

  /** Returns the request for the page at a place. */
  #frameFor(place) {
    const { client, c, id } = this;
    return { t: 'history', conv: c.id, thread: client.threads.nameOf(c, id), current: true, limit: PAGE, ...place };
  }

  /** @param {{around?: string, before?: string, since?: string}} place */
  async #request(place) {
    const { client, log } = this;
    if (this.loading === log || client.connection.state !== 'online') return;
    const retry = place.since ? log.newer : log.older;
    if (retry.isNeeded) { // it can hang for seconds, so the other end doesn't wait for it
      await client.retries.run(retry, () => this.#loadPage(place, retry));
      return;
    }

    this.loading = log;
    await this.#loadPage(place, retry);
    if (this.loading === log) this.loading = null;
    client.on.changed();
  }

  /** Loads the page at a place, or records why that fails. */
  async #loadPage(place, retry) {
    const { client, log } = this;
    this.error = '';
    log.ask();

    try {
      await log.during(client.request(this.#frameFor(place)), (page, crossed) => {
        client.retries.settle(retry);
        if (this.log === log) this.#take(page, place, crossed);
      });
    } catch (error) {
      if (place.around && ['not_found', 'bad_request', 'unavailable'].includes(error.code)) {
        if (isUnavailable(error)) this.blockJump(place.around);
        this.linked = null; // the thread opens without that reply
        this.restart();
      } else if (isUnavailable(error)) {
        client.retries.postpone(retry, error);
      } else if (error.code !== 'lost') { // of a lost one, welcome takes it up again
        client.retries.settle(retry);
        this.error = error.message;
      }
      log.unanswered();
    }
  }

  /** Takes the page at a place, and the events that have crossed it. */
  #take(page, { around, before, since }, crossed) {
    const { client, c, log } = this;
    const { events, more, newer, threads } = page;
    this.linked = null;

    if (since) log.next(events, more, crossed);
    else if (around) log.around(page, log.events);
    else if (before || !log.loaded) log.page(events, more);
    if (page.older_unavailable) client.retries.postpone(log.older);
    if (page.newer_unavailable) client.retries.postpone(log.newer);
    noteMoreReactions(page);
    client.profiles.noteAuthors(page);

    this.id = threads?.[0]?.root ?? this.id; // a link may name any event of the thread
    if (!before && !since && !more && !newer) this.#share(events);
    client.threads.onPage(c, events, threads, crossed);
  }

  /** Gives the conversation all events of a short thread, so that it opens without a request from now on. */
  #share(events) {
    const { log } = this.c;
    const first = log.events.find((event) => idOf(event) === this.id);
    if (!first?.lacksReplies || log.ahead) return;
    log.merge(events);
    first.lacksReplies = false;
  }

  // add adds a new event of the conversation, if it belongs to the thread.
  add(event) {
    if (event.thread === this.id || event.ref === this.id || this.log.all.some((e) => idOf(e) === event.ref)) this.log.put(event);
  }

  /** The events to show. Above unavailable replies, they include the first message if the conversation had it. */
  get shown() {
    const { log, id } = this;
    const first = log.lacksOlder ? log.late.filter((event) => idOf(event) === id || isChange(event)) : [];
    return log.local.addTo(first.concat(log.events));
  }

  get mark() {
    return this.client.threads.markOf(this.c, this.id);
  }

  /**
   * Returns the replies that are unread in a thread that the user follows, or may follow.
   * @param {Item[]} items
   */
  #unread(items) {
    const { client: { threads }, c, id: root } = this;
    if (!this.mark.following && threads.isKnown(c, root)) return [];
    return items.filter(({ type, id, event, deleted }) => (
      type === 'message' && id !== root && !deleted && !event.unsent && threads.isUnread(c, event)));
  }

  /**
   * Returns the unread replies that haven't been on screen.
   * @param {Item[]} items
   */
  unseen(items) {
    return this.mark.following ? this.#unread(items).filter(({ id }) => !this.seen.has(id)) : [];
  }

  /**
   * Reports whether there may be unread replies above the loaded ones.
   * @param {Item[]} items
   */
  hasUnloaded(items) {
    const { client: { threads }, c, id, log } = this;
    if (!log.more) return false;
    const { replies, more } = this.mark.unread;
    return more || replies > this.#unread(items).length || !threads.isKnown(c, id);
  }

  /**
   * Returns the origins that may have unread replies above the loaded ones, because none of those is known to be read.
   * @param {Item[]} items
   */
  #originsUnreadAbove(items) {
    const { client: { threads, me }, c, id: root } = this;
    const origins = new Set(items.map(({ event }) => event.origin));
    if (!threads.isKnown(c, root)) return origins;

    for (const { type, id, event, deleted } of items) {
      const isOthersReply = type === 'message' && id !== root && !deleted && event.in_thread && event.from !== me;
      if (isOthersReply && !threads.isUnread(c, event)) origins.delete(event.origin);
    }
    return origins;
  }

  /**
   * Marks the replies up to one as read, including those above the loaded ones. Later unseen replies stay unread.
   * @param {Item[]} items
   * @param {ChatEvent | null} last
   */
  dismiss(items, last) {
    if (!last) return;
    const { client: { threads }, c, id, log } = this;
    const isLater = (event) => compare(event, last) > 0;
    if (!log.ahead && !this.unseen(items).some(({ event }) => isLater(event))) {
      threads.markRead(c, id);
      return;
    }

    // An origin may have all of its replies above the loaded ones.
    const positions = (events) => events.map(({ origin, seq }) => [origin, seq]);
    const above = log.ahead ? positions(c.log.events.filter((event) => !isLater(event))) : c.log.cursor;
    const upto = new Map([...(log.more ? above : []), ...positions(log.events)]);
    for (const { origin, seq } of log.events.filter(isLater).reverse()) upto.set(origin, seq - 1);
    threads.readTo(c, id, new Map([...upto].filter(([, seq]) => seq > 0)));
  }

  /**
   * Records which replies are on screen. An unread one that hasn't been holds back the mark of its origin.
   * @param {Item[]} items
   * @param {string[]} visible
   */
  look(items, visible) {
    const { client, c, seen } = this;
    const known = seen.size;
    for (const id of visible) seen.add(id);
    if (seen.size > known) client.on.changed();
    const hasUnloaded = this.hasUnloaded(items);
    if (!this.log.loaded || (hasUnloaded && !this.log.ahead)) return;
    const unread = new Set(this.#unread(items));
    const { ahead, lacksOlder } = this.log; // the server's count may leave out unavailable replies
    // If all unread replies are loaded, the count can follow the mark without the server.
    if (this.mark.counted.replies > 0 && !ahead && !lacksOlder) this.mark.recount([...unread], c.log.cursor, client.me);
    const heldBack = hasUnloaded || lacksOlder ? this.#originsUnreadAbove(items) : new Set();
    const upto = new Map();
    for (const item of items) {
      const { origin, seq, from } = item.event;
      if (item.id === this.id || from === client.me || heldBack.has(origin)) continue;
      if (seen.has(item.id)) upto.set(origin, seq);
      else if (unread.has(item)) heldBack.add(origin);
    }
    client.threads.readTo(c, this.id, upto);
  }
}
