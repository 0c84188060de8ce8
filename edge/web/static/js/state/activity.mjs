// The user's mentions, thread replies and reactions in all conversations. The server lists them. Frames only say when
// to ask again, and what the user has read meanwhile.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { calls } from '../shared/mentions.mjs';
import { Feed, isChangedBy } from './activity_feed.mjs';
import { idOf } from './log.mjs';
import { rootOf } from './summaries.mjs';

/** @import { ActivityItem, Event, Welcome } from '../../../../client/js/index.d.ts' */
/** @import { Filter } from './activity_feed.mjs' */
/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/**
 * @typedef {object} Row what the user sees as one entry: a mention, a thread, or all reactions to a message
 * @property {string} key
 * @property {ActivityItem[]} items the latest first
 * @property {number} unread
 */

const COUNTED = 100; // unread items that the badge counts
const SOON = 500; // ms in which changes are collected for one request
const PER_MEMBER = 10; // ms; over so long the members of a room spread their requests after an event that all receive
const RETRY = 30_000; // ms after which a failed or incomplete list is requested again
const REMEMBERED = 1000; // messages of other users

/**
 * Returns the first message of an event's thread, which may be the event itself.
 * @param {Event} event
 */
export const threadOf = (event) => rootOf(event) ?? idOf(event);

/**
 * Returns the key of an item's row.
 * @param {ActivityItem} item
 */
function keyOf({ kind, event, parent }) {
  const about = { mention: idOf(event), reply: threadOf(event), reaction: parent && idOf(parent) }[kind];
  return about && `${kind} ${event.conv} ${about}`;
}

export class Activity {
  /** @type {Feed | null} the list in view */
  shown = null;
  #client;
  #unread;
  #random;
  /** @type {number | null} when the lists are requested again */
  #due = null;
  /** @type {Set<string>} recent messages whose reactions don't concern the user */
  #others = new Set();
  /** @type {Map<string, Event>} reactions that await a response, to messages whose author isn't known */
  #unsure = new Map();
  /** @type {Map<string, Map<string, number>> | null} by conversation: the events that the lists have kept up with */
  #heads = null;
  /** The empty list of unread items is from an earlier connection. */
  #isCarriedOver = false;

  /**
   * @param {Client} client
   * @param {() => number} random
   */
  constructor(client, random) {
    this.#client = client;
    this.#random = random;
    this.#unread = new Feed(client, { unread: true }, COUNTED);
    client.onFrame('welcome', this.#onWelcome.bind(this));
    client.onFrame('event', this.#onEvent.bind(this));
    client.onFrame('thread_mark', this.#onThreadMark.bind(this));
    for (const type of ['gap', 'conversation', 'outage']) client.onFrame(type, () => this.#refreshIn(SOON));
    client.onFrame('mark', this.#onMark.bind(this));
  }

  /** The number of unread rows, and whether there may be more. */
  get unread() {
    const count = this.rowsOf(this.#unread).filter((row) => row.unread > 0).length;
    return { count, more: this.#unread.items.length >= COUNTED };
  }

  /**
   * Returns the unread reactions to the user's messages in a conversation.
   * @param {Conversation} c
   */
  unreadReactionsIn(c) {
    return this.#unread.items
      .filter((item) => item.kind === 'reaction' && item.event.conv === c.id && this.#unreadOf(c, item) > 0);
  }

  /**
   * Starts to load and update a list, in place of the previous one.
   * @param {Filter | null} filter null for none
   */
  show(filter) {
    this.shown = filter && new Feed(this.#client, filter);
    if (this.#client.connection.state === 'online') this.shown?.refresh();
  }

  /**
   * Returns the rows of a list, without what the user can no longer see.
   * @param {Feed} feed
   * @returns {Row[]}
   */
  rowsOf(feed) {
    const rows = new Map();
    const items = [...feed.items];
    for (const hail of this.#client.hails.itemsFor(feed, feed === this.shown)) {
      items.splice(items.findLastIndex(({ ts }) => ts > hail.ts) + 1, 0, hail);
    }
    for (const item of items) {
      const c = this.#client.get(item.event.conv);
      const key = keyOf(item); // kinds of a later version have none
      const message = item.kind === 'reaction' ? item.parent : item.event;
      if (!key || !c?.member || c.blocked || c.hasExpired(message)) continue;
      if (!rows.has(key)) rows.set(key, { key, items: [], unread: 0 });
      rows.get(key).items.push(item);
      rows.get(key).unread += this.#unreadOf(c, item);
    }
    return [...rows.values()];
  }

  /**
   * @param {Conversation} c
   * @param {ActivityItem} item
   */
  #unreadOf(c, { kind, event, unread = 0 }) {
    if (kind === 'reply') return unread && this.#client.threads.unreadOf(c, threadOf(event));
    return unread && this.#client.threads.isUnread(c, event) ? 1 : 0;
  }

  /**
   * Marks a row as read. That moves the mark of its thread, so the rest of the conversation stays unread.
   * @param {Row} row
   */
  markRead({ items, unread }) {
    const { threads } = this.#client;
    for (const { kind, event } of unread > 0 ? items : []) {
      const c = this.#client.get(event.conv);
      if (kind === 'reply') threads.markRead(c, threadOf(event));
      else threads.readTo(c, threadOf(event), new Map([[event.origin, event.seq]]));
    }
    threads.flush();
  }

  /**
   * Marks all rows as read, also those that aren't loaded.
   * @param {Filter['kind']} kind only the rows of this kind
   */
  async markAllRead(kind) {
    const feed = new Feed(this.#client, { kind, unread: true }, COUNTED);
    await feed.refresh();
    while (feed.next && !feed.error && this.#client.connection.state === 'online') await feed.loadMore();
    if (feed.error) throw feed.error;

    const { threads } = this.#client;
    for (const row of this.rowsOf(feed)) {
      const [{ kind: rowKind, event }] = row.items;
      const c = this.#client.get(event.conv);
      // A last reply that mentions the user is listed in place of its thread.
      const hidesThread = !kind && rowKind === 'mention' && threads.unreadOf(c, threadOf(event)) > 0;
      if (hidesThread) threads.markRead(c, threadOf(event));
      this.markRead(row);
    }
  }

  /**
   * Requests the lists, unless nothing was unread and nothing can have become unread. That takes a new event, an
   * unblock, or following a thread: see onUnreadThread.
   * @param {Welcome} welcome
   */
  #onWelcome({ conversations, more, incomplete, sync }) {
    const known = this.#heads;
    this.#heads = new Map(conversations.map(({ id, head }) => [id, Cursor.parse(head)]));
    const hasNews = !known || [...this.#heads].some(([id, head]) => !Cursor.covers(known.get(id) ?? new Map(), head));

    this.#isCarriedOver = !hasNews && !more && !incomplete && !this.shown
      && this.#unread.isKnownEmpty && this.#client.blocks.isKnownEmpty;
    if (this.#isCarriedOver) return;
    if (sync) this.refresh(); // it shares the lookups of the first screen
    else this.#refreshIn(SOON * this.#random()); // after the requests of the first screen
  }

  /** Notes that a direct conversation may have come back. The server lists nothing of a hidden one. */
  onUnhidden() {
    this.#refreshIn(SOON);
  }

  /** Notes that the server lists a thread as unread. The user may have followed it on another device. */
  onUnreadThread() {
    if (this.#isCarriedOver) this.#refreshIn(0);
  }

  /**
   * @param {{from: string, dm_settings?: object}} frame
   * @param {Conversation | null} c
   */
  #onMark({ from, dm_settings: settings }, c) {
    if (settings || (from === this.#client.me && (this.unread.more || this.#mayHideThread(c)))) this.#refreshIn(SOON);
  }

  /**
   * Reports whether the unread items may lack a thread, because a mention that is now read was listed in its place.
   * @param {Conversation | null} c
   */
  #mayHideThread(c) {
    const { threads } = this.#client;
    const roots = c ? threads.unreadIn(c) : [];
    if (!c || roots.length === 0) return false;

    return this.#unread.isLoading || this.#unread.items.some(({ kind, event }) => (
      kind === 'mention' && event.conv === c.id && roots.includes(threadOf(event)) && !threads.isUnread(c, event)));
  }

  /** @param {{conv: string, root: string, following?: boolean}} frame */
  #onThreadMark({ conv, root, following = false }) {
    const isListed = this.#lists(conv, ({ kind, event }) => kind === 'reply' && threadOf(event) === root);
    if (isListed !== following || this.unread.more) this.#refreshIn(SOON);
  }

  /**
   * @param {Event} event
   * @param {Conversation | null} c
   */
  #onEvent(event, c) {
    const { me, threads } = this.#client;
    const { conv, kind, from, ref, mentions, text } = event;
    this.#heads?.get(conv)?.set(event.origin, event.seq);
    if (kind === 'edit' || kind === 'delete') {
      if (this.#lists(conv, (item) => isChangedBy(item, event))) this.#refreshIn(0);
      else for (const feed of [this.#unread, this.shown]) feed?.onChange(event);
    }
    if (kind === 'delete' && c?.counter.missesEdit) this.#refreshIn(SOON); // an earlier text is back
    if (kind === 'delete') this.#unsure.delete(`${conv} ${ref}`);
    if (kind === 'join' && text?.split(' ').includes(me)) this.#refreshIn(SOON); // an earlier @room no longer counts
    if (from === me) return;
    const spread = SOON + this.#random() * Math.min(RETRY, (c?.count ?? 0) * PER_MEMBER);
    if (kind === 'message' || kind === 'edit') {
      if (calls({ mentions, text }, me)) this.#refreshIn(mentions?.includes(me) ? SOON : spread);
      if (kind === 'message' && ref) {
        if (c?.threads.get(threadOf(event))?.following) this.#refreshIn(SOON);
        else if (!c || !threads.isKnown(c, threadOf(event))) this.#refreshIn(spread);
      }
      this.#remember(`${conv} ${idOf(event)}`);
    } else if (kind === 'reaction' && !this.#others.has(`${conv} ${ref}`)) {
      const author = c?.log.events.find((e) => idOf(e) === ref)?.from;
      if (!author && this.#unsure.size < REMEMBERED) this.#unsure.set(`${conv} ${idOf(event)}`, event);
      if (!author || author === me) this.#refreshIn(author ? SOON : spread);
    }
  }

  /**
   * Remembers the messages whose unread reactions the server has not listed, so that further ones cause no request.
   * @param {Event[]} reactions that arrived before the request
   */
  #ruleOut(reactions) {
    const client = this.#client;
    const { items, error, isIncomplete, isLoading } = this.#unread;
    if (error || isIncomplete || isLoading || items.length >= COUNTED || client.connection.state !== 'online') return;
    for (const event of reactions) {
      const { conv, ref } = event;
      const c = client.get(conv);
      const isListed = this.#lists(conv, ({ parent }) => parent && idOf(parent) === ref);
      const isStillThere = this.#unsure.has(`${conv} ${idOf(event)}`);
      if (c && !isListed && isStillThere && client.threads.isUnread(c, event)) this.#remember(`${conv} ${ref}`);
    }
  }

  /** @param {string} message its conversation and ID */
  #remember(message) {
    this.#others.add(message);
    const [oldest] = this.#others;
    if (this.#others.size > REMEMBERED) this.#others.delete(oldest);
  }

  /**
   * Reports whether a list has an item of a conversation with a property.
   * @param {string} conv
   * @param {(item: ActivityItem) => boolean | undefined} has
   */
  #lists(conv, has) {
    return [...this.#unread.items, ...this.shown?.items ?? []].some((item) => item.event.conv === conv && has(item));
  }

  /**
   * Requests the lists again, unless that is due earlier.
   * @param {number} ms
   */
  #refreshIn(ms) {
    const due = this.#client.now() + ms;
    if (this.#due !== null && this.#due <= due) return;
    this.#due = due;
    this.#client.after(() => {
      if (this.#due !== due) return;
      this.#due = null;
      this.refresh();
    }, ms);
  }

  /** Requests the lists again. */
  async refresh() {
    const client = this.#client;
    this.#isCarriedOver = false;
    if (client.connection.state !== 'online') {
      this.#heads = null; // the next welcome makes up for it
      return;
    }

    const feeds = [this.#unread, this.shown].filter((feed) => feed !== null);
    const reactions = [...this.#unsure.values()];
    await Promise.all(feeds.map((feed) => feed.refresh()));
    this.#ruleOut(reactions);
    for (const event of reactions) this.#unsure.delete(`${event.conv} ${idOf(event)}`);
    if (feeds.some((feed) => feed.error || feed.isIncomplete)) this.#refreshIn(RETRY);
  }
}
