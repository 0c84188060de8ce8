// Single messages of any conversation, for the previews of links and for saved messages. The server gives a message
// only to members of its conversation.

import { mayReferTo } from './encrypted.mjs';
import { idOf } from './log.mjs';
import { Retry, within } from './retries.mjs';

/** @import { Client } from './client.mjs' */

/**
 * @typedef {object} Entry
 * @property {string} conv
 * @property {string} id
 * @property {any} [event]
 * @property {boolean} isStale a stale event is shown until it's replaced
 * @property {boolean} [isLoading] also while it waits for its turn
 * @property {Retry} retry
 */

const MOST = 1000; // messages that are remembered
const TURN = 1000; // ms after which a request no longer holds up the next
const MAX_RUNNING = 3; // requests, besides retries

/**
 * Reports whether a message is known to be older than another one, so that an outage that hides the other probably
 * hides it too.
 * @type {(entry: Entry, other: Entry) => boolean}
 */
function isOlder(entry, other) {
  const [origin, seq] = entry.id.split('/');
  const [otherOrigin, otherSeq] = other.id.split('/');
  return entry.conv === other.conv && origin === otherOrigin && Number(seq) < Number(otherSeq);
}

export class Quotes {
  #client;
  /** @type {Map<string, Entry>} by conversation and ID */
  #known = new Map();
  /** Requests take turns, so that a page full of links doesn't use up the user's rate limit. */
  #turn = Promise.resolve();
  /** @type {Map<Entry, Promise<unknown>>} */
  #running = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('event', (/** @type {{conv: string, kind: string, from: string, ref: string}} */ change) => {
      const { conv, kind, from, ref } = change;
      if (kind !== 'edit' && kind !== 'delete') return;
      for (const [key, entry] of this.#known) {
        if (!key.startsWith(conv)) continue;
        const { event } = entry;
        const isNamed = key === `${conv} ${ref}` || (event && idOf(event) === ref);
        // A duplicate has the sender of its original, and another origin.
        const mayBeNamed = event?.from === from && !ref.startsWith(`${event.origin}/`);
        if (isNamed && kind === 'delete') this.#known.delete(key);
        else entry.isStale ||= isNamed || mayBeNamed;
      }
      if (kind === 'delete') this.#expire(conv); // ref may name a copy that is unknown here
    });
    // After each of these, an edit or a deletion may have been skipped.
    client.onFrame('gap', (/** @type {{conv: string}} */ { conv }) => this.#expire(conv));
    client.onFrame('conversation', (/** @type {{id: string}} */ { id }) => this.#expire(id));
    client.onFrame('welcome', () => this.#expire(''));
  }

  /**
   * Has the messages of a conversation requested again when they are next shown.
   * @param {string} conv '' for all
   */
  #expire(conv) {
    for (const [key, entry] of this.#known) entry.isStale ||= key.startsWith(conv);
  }

  /**
   * Returns a message with its latest text: null if the user can't read it, or undefined until that is known.
   * @param {string} conv
   * @param {string} id
   */
  get(conv, id) {
    const { connection, directory, notify, retries } = this.#client;
    const [c, key] = [this.#client.get(conv), `${conv} ${id}`];
    // The list leaves out a hidden conversation, whose saved messages the user can still read.
    const mayBeUnlisted = !connection.welcome || directory.more || notify.isSaved(conv, id);
    if (c ? !c.member : !mayBeUnlisted) return null;
    if (this.#known.size >= MOST) this.#known.clear();
    const entry = this.#known.get(key) ?? { conv, id, isStale: true, retry: new Retry() };
    this.#known.set(key, entry);
    if (entry.retry.isNeeded) {
      retries.run(entry.retry, () => this.#load(entry));
    } else if (entry.isStale && !entry.isLoading && connection.state === 'online') {
      entry.isLoading = true;
      this.#turn = this.#turn.then(() => this.#takeTurn(entry));
    }
    const { event } = entry;
    return event && (!c || c.hasExpired(event)) ? null : event;
  }

  /**
   * Reports whether `get` has no message because its request has failed.
   * @param {string} conv
   * @param {string} id
   */
  isUnavailable(conv, id) {
    return this.get(conv, id) === undefined && Boolean(this.#known.get(`${conv} ${id}`)?.retry.isNeeded);
  }

  /**
   * Returns the message that a reply quotes, like an item, for when the pages lack it.
   * @param {import('./conversation.mjs').Conversation} c
   * @param {{ref: string, thread?: string}} reply
   */
  quotedBy(c, reply) {
    const isLoaded = c.log.loaded || this.#client.thread?.log.loaded;
    if (!isLoaded || !c.member || !c.hasArrived(reply.ref)) return undefined;

    const event = this.get(c.id, reply.ref);
    if (event === null) return { deleted: true };
    if (this.isUnavailable(c.id, reply.ref)) return { isUnavailable: true };
    if (!event || !mayReferTo(reply, event)) return undefined;
    return { event, text: event.text, mentions: event.mentions, warning: event.warning };
  }

  /**
   * Requests a message, unless that would probably hang, and keep the available ones waiting.
   * @param {Entry} entry
   */
  async #takeTurn(entry) {
    const client = this.#client;
    if (this.#running.size >= MAX_RUNNING) await Promise.race(this.#running.values());

    if ([...this.#running.keys()].some((other) => isOlder(entry, other))) {
      entry.isLoading = false; // the response to the other redraws the views, which ask again
      return;
    }
    if ([...this.#known.values()].some((other) => client.retries.isPending(other.retry) && isOlder(entry, other))) {
      Object.assign(entry, { isLoading: false, event: undefined });
      client.retries.postpone(entry.retry);
      client.on.changed();
      return;
    }

    const request = this.#load(entry).then(() => this.#running.delete(entry));
    this.#running.set(entry, request);
    await within(client, TURN, request);
  }

  /** @param {Entry} entry */
  async #load(entry) {
    const { conv, id, retry } = entry;
    entry.isStale = false;
    try {
      const { events, authors } = await this.#client.request({ t: 'history', conv, message: id });
      this.#client.profiles.noteAuthors({ conv, events, authors });
      await this.#client.directory.find(conv);
      entry.event = events[0]?.kind === 'message' ? events[0] : null;
    } catch (error) {
      entry.event = /** @type {{code: string}} */ (error).code === 'not_found' ? null : undefined; // it may be deleted
      if (entry.event === undefined) this.#client.retries.postpone(retry, error);
    }
    if (entry.event !== undefined) this.#client.retries.settle(retry);
    entry.isLoading = false;
    this.#client.on.changed();
  }
}
