// The messages that the user's region has beyond an unavailable one. They arrived late from another region, and sort
// among messages that are missing. So they are only shown, and are neither stored nor part of the log.

import { compare, idOf } from '../../../../client/js/order.mjs';
import { Retry } from './retries.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { Log } from './log.mjs' */

/** Pages on from the older end of a log. The log replaces it whenever that end moves. */
export class LocalPages {
  /** @type {any[]} in no order, with their changes */
  events = [];
  #log;
  /** @type {any} the event before which the next page ends */
  #oldest;
  #canLoad = true;
  #retry = new Retry();

  /** @param {Log} log */
  constructor(log) {
    this.#log = log;
  }

  /** Whether there are messages to show. */
  get isShown() {
    return this.#log.lacksOlder && this.events.some(({ kind }) => kind === 'message');
  }

  /**
   * Adds these events to some of the log's, in order.
   * @param {any[]} held
   */
  addTo(held) {
    if (!this.isShown) return held;

    const byId = new Map(this.events.concat(held).map((event) => [idOf(event), event]));
    for (const change of this.#log.changes) byId.delete(idOf(change));
    return [...byId.values()].sort(compare);
  }

  /**
   * Loads the next page, if the log's older events are unavailable. It is cheap enough for every redraw.
   * @param {Client} client
   * @param {Conversation} c
   * @param {object} frame the request for the newest page
   * @param {(page: any) => void} onPage
   */
  async load(client, c, frame, onPage) {
    const log = this.#log;
    const mayHaveLateEvents = (c.head?.size ?? 0) > 1 || c.log.cursor.size > 1;
    if (!log.lacksOlder || !mayHaveLateEvents || !this.#canLoad || client.retries.isPending(this.#retry)) return;

    const oldest = this.#oldest ?? (log.loaded ? log.events[0] : undefined);
    this.#canLoad = false;
    const page = await client.request({ ...frame, local_only: true, before: oldest && idOf(oldest) }).catch((error) => {
      this.#canLoad = true;
      client.retries.postpone(this.#retry, error);
    });
    if (!page || log.local !== this) return;

    [this.#oldest] = page.events;
    this.#canLoad = page.more;
    this.events.push(...page.events);
    onPage(page);
    client.on.changed();
  }
}
