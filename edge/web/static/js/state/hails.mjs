// The latest messages whose @here reached the user. The server doesn't know who was active, so the browser keeps their
// IDs, for the badges, the highlights and Activity.

import { ACTIVE } from '../shared/mentions.mjs';
import { idOf } from './log.mjs';
import { rootOf } from './summaries.mjs';
import { isByHereAlone } from './unread_edits.mjs';

/** @import { ActivityItem, Event } from '../../../../client/js/index.d.ts' */
/** @import { Feed } from './activity_feed.mjs' */
/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/** @typedef {Pick<Event, 'conv' | 'origin' | 'seq' | 'ts' | 'thread' | 'in_thread'>} Hail */

const MOST = 50; // messages that are kept

/** @param {Hail} hail */
const keyOf = (hail) => `${hail.conv} ${idOf(hail)}`;

export class Hails {
  #client;
  /** @type {Map<string, Event>} those that this page has received */
  #received = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('event', (/** @type {Event & {isHailed?: boolean}} */ event) => {
      if (event.isHailed) this.#add(event);
      const endsHail = event.kind === 'edit' && !isByHereAlone(event, client.me);
      if (event.kind === 'delete' || endsHail) this.#forget(event.conv, event.ref ?? '');
      if (event.kind === 'edit') this.#received.delete(`${event.conv} ${event.ref}`);
    });
  }

  get #name() {
    return `hails.${this.#client.me}/`;
  }

  /** @returns {Hail[]} the latest last. Tabs share the list, so it isn't cached */
  get #all() {
    return this.#client.store.get(this.#name) ?? [];
  }

  /** @param {Event} event */
  #add(event) {
    const { conv, origin, seq, ts, in_thread } = event;
    const others = this.#all.filter((other) => keyOf(other) !== keyOf(event));
    const hail = { conv, origin, seq, ts, thread: rootOf(event), in_thread };
    this.#client.store.set(this.#name, [...others, hail].slice(-MOST));
    this.#received.set(keyOf(event), event);
    const [oldest] = this.#received.keys();
    if (this.#received.size > MOST) this.#received.delete(oldest);
  }

  /**
   * @param {string} conv
   * @param {string} id
   */
  #forget(conv, id) {
    const all = this.#all;
    const rest = all.filter((hail) => keyOf(hail) !== `${conv} ${id}`);
    if (rest.length < all.length) this.#client.store.set(this.#name, rest);
    this.#received.delete(`${conv} ${id}`);
    this.#client.get(conv)?.counter.hails.delete(id);
  }

  /**
   * Reports whether a message has reached the user by @here, in this page or an earlier one.
   * @param {Event & {isHailed?: boolean}} event
   */
  has(event) {
    if (!event.mentions?.includes(ACTIVE)) return false;
    return Boolean(event.isHailed) || this.#all.some((hail) => keyOf(hail) === keyOf(event));
  }

  /**
   * Adds the unread ones to the badge of a conversation that is new to this page.
   * @param {Conversation} c
   */
  restore(c) {
    for (const hail of this.#all) if (hail.conv === c.id) c.counter.hail({ ...hail, isHailed: true }, c.read);
  }

  /**
   * Returns the items that belong among those that a list has loaded. Their content is requested, and so they appear
   * later. Only the badge's list trusts what was received, or all members of a room would ask at once.
   * @param {Feed} feed
   * @param {boolean} isShown
   * @returns {ActivityItem[]}
   */
  itemsFor({ filter, items, next, isLoaded }, isShown) {
    if (!isLoaded || (filter.kind ?? 'mention') !== 'mention') return [];
    const client = this.#client;
    const since = next ? items.at(-1)?.ts ?? Infinity : 0;
    return this.#all.flatMap((hail) => {
      const c = client.get(hail.conv);
      if (!c?.member || hail.in_thread || hail.ts < since) return [];
      if (!isShown && !client.threads.isUnread(c, { ...hail, kind: 'message', from: '' })) return [];
      const event = (!isShown && this.#received.get(keyOf(hail))) || client.quotes.get(hail.conv, idOf(hail));
      if (event && isByHereAlone(event, client.me)) return [{ kind: 'mention', ts: hail.ts, event, unread: 1 }];
      if (event !== undefined) this.#forget(hail.conv, idOf(hail)); // it was deleted or edited
      return [];
    });
  }
}
