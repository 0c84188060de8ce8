// Clears on all devices what the user has seen while unread messages hold back the conversation's read mark, which
// can't have gaps. It moves the mark of the event's thread instead, as "Mark as read" in Activity does. If that would
// pass something unread, the event stays unread, here too.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { compare, idOf } from './log.mjs';
import { rootOf } from './summaries.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { ChatEvent } from './reading.mjs' */

const MOST = 100; // events per conversation, because each costs a request, and the server keeps only 500 thread marks

export class ReadAhead {
  #client;
  /** @type {WeakMap<Conversation, Map<string, ChatEvent>>} the events beyond the read mark that were tried, by ID */
  #tried = new WeakMap();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /**
   * Reads the seen messages that need a mark, the latest first.
   * @param {Conversation} c
   */
  readMessages(c) {
    for (const message of c.seenUnmarked(this.#client.me).reverse()) this.#read(c, message);
  }

  /**
   * Reads the reactions to the user's messages from first to last, which are on screen.
   * @param {Conversation} c
   * @param {ChatEvent} first
   * @param {ChatEvent} last
   */
  readReactions(c, first, last) {
    for (const { event, parent } of this.#client.activity.unreadReactionsIn(c)) {
      const isOnScreen = parent && !parent.in_thread && compare(first, parent) <= 0 && compare(parent, last) <= 0;
      if (isOnScreen && Cursor.has(c.log.cursor, event)) this.#read(c, /** @type {ChatEvent} */ (event));
    }
  }

  /**
   * Moves the mark of an event's thread over the event. It tries once, unless the connection is lost.
   * @param {Conversation} c
   * @param {ChatEvent} event
   */
  async #read(c, event) {
    const { threads, connection } = this.#client;
    const id = idOf(event);
    const root = rootOf(event);
    const tried = this.#triedIn(c);
    if (tried.has(id) || tried.size >= MOST) return;
    if (root && (connection.state !== 'online' || this.#mayPassUnseen(c, root, event))) return;

    tried.set(id, event);
    try {
      if (root && !await this.#isThreadRead(c, root)) return;
      threads.readTo(c, root ?? id, new Map([[event.origin, event.seq]]));
    } catch (error) {
      if (/** @type {{code: string}} */ (error).code === 'lost') tried.delete(id);
    }
  }

  /** @param {Conversation} c */
  #triedIn(c) {
    const tried = this.#tried.get(c) ?? new Map();
    this.#tried.set(c, tried);
    for (const [id, event] of tried) if (Cursor.has(c.read, event)) tried.delete(id);
    return tried;
  }

  /**
   * Reports whether the room may have an unseen message of a thread before an event.
   * @param {Conversation} c
   * @param {string} root
   * @param {ChatEvent} event
   */
  #mayPassUnseen(c, root, event) {
    const isRoot = (/** @type {ChatEvent} */ other) => idOf(other) === root;
    const isPassed = (/** @type {ChatEvent} */ other) => compare(other, event) < 0
      && (rootOf(other) === root || (isRoot(other) && c.needsMark(other, this.#client.me)));
    return c.reading.unseen.some(isPassed) || (c.reading.hasUnknown && !c.log.events.some(isRoot));
  }

  /**
   * Asks the server whether all replies that stay in a thread are read.
   * @param {Conversation} c
   * @param {string} root
   */
  async #isThreadRead(c, root) {
    const client = this.#client;
    const thread = await client.request({ t: 'thread', conv: c.id, root: client.threads.nameOf(c, root) });
    return !thread.more && !thread.incomplete && (thread.unread ?? 0) === (thread.unread_in_room ?? 0);
  }
}
