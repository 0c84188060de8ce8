// Delivery passes on each event once and in order, across connections and restarts.
//
// A conversation continues after its cursor. The server replays those whose cursors fit into hello, and the others are
// read from history. One without a cursor starts at its head if the first welcome of all lists it. Otherwise it starts
// with the user's join or, until the client has once seen a complete list, after the latest event of that welcome.

import { Copies } from './copies.mjs';
import * as Cursor from './cursor.mjs';
import { idOf } from './order.mjs';
import { isGone } from './requests.mjs';
import { fitCursors, isAfter, latestStamp } from './resume.mjs';
import { Stall } from './stall.mjs';

/** @import { ResumeState } from './index.d.ts' */
/** @import { Requests } from './requests.mjs' */
/** @import { Stamp } from './resume.mjs' */

const PAGE = 200; // the most events or conversations in one answer
const HELLO_BYTES = 200_000; // of cursors, which leaves room for a token in a frame
const MAX_HELD = 1000; // live events of a conversation; further ones are read from history

/**
 * @typedef {object} Conversation
 * @property {string} id
 * @property {Map<string, number> | null} cursor what was delivered, or null until the start is known
 * @property {Map<string, number>} head what is known to exist
 * @property {boolean} isHeadKnown on this connection, the live events continue within `head`
 * @property {boolean} isCatchingUp
 * @property {any[]} held live events that wait for earlier ones
 * @property {Stall} [stall] from when missed events were first unavailable
 */

export class Delivery {
  /** @type {Map<string, Conversation>} the latest active last */
  #conversations = new Map();
  /** @type {Map<string, Map<string, number>>} the cursors of those that the user has left, which may come back */
  #former = new Map();
  /** @type {Stamp | undefined} the latest event of the first welcome of all */
  #since;
  #isComplete; // a conversation without a cursor is one that the user has joined since
  #isListed = false; // all conversations were listed on this connection
  #user = '';
  /** @type {Requests} of the latest connection */
  #requests = /** @type {any} */ (null);
  #emit;
  #copies;

  /**
   * @param {Partial<ResumeState>} state an earlier result of `state`
   * @param {(name: string, frame: any) => void} emit receives the events, and frames that the server has not pushed
   */
  constructor({ cursors, since, complete, recent }, emit) {
    if (since && !(Number.isInteger(since.ts) && Number.isInteger(since.n))) {
      throw new TypeError('resume.since: want the integers ts and n');
    }
    for (const [id, cursor] of Object.entries(cursors ?? {})) {
      if (typeof cursor !== 'string' || !/^([^:,]+:\d+(,|$))*$/.test(cursor)) {
        throw new TypeError(`cursor of ${id}: want origin:seq pairs, such as us-east.k3f9:17`);
      }
      this.#get(id).cursor = Cursor.parse(cursor);
    }
    this.#since = since && { ...since };
    this.#isComplete = complete === true;
    this.#emit = emit;
    this.#copies = new Copies(recent);
  }

  /** Returns where a later client continues. The Go client has the same JSON. */
  state() {
    const recent = this.#copies.latest();
    const state = { cursors: Object.fromEntries(this.#cursors()), ...(recent.length > 0 && { recent }) };
    if (this.#isComplete) return { ...state, complete: true };
    return this.#since ? { ...state, since: { ...this.#since } } : state;
  }

  /** Prepares for a new connection, and returns the cursors for its hello that fit in a number of bytes. */
  hello(bytes = Infinity) {
    const cursors = fitCursors(this.#cursors().reverse(), Math.min(bytes, HELLO_BYTES));
    this.#isListed = false;
    for (const c of this.#conversations.values()) {
      if (c.stall?.isActive) Object.assign(c.stall, { isReported: false, upTo: Cursor.max(c.stall.upTo, c.head) });
      Object.assign(c, { head: new Map(), isHeadKnown: c.id in cursors, isCatchingUp: false, held: [] });
    }
    return cursors;
  }

  /**
   * @param {any} welcome
   * @param {Requests} requests
   */
  welcome(welcome, requests) {
    this.#requests = requests;
    this.#user = welcome.user;
    // The conversations that an outage hides may have later events than the listed ones.
    if (!this.#isComplete) this.#since ??= latestStamp(welcome.conversations, welcome.incomplete ? welcome.now : 0);
    for (const about of [...welcome.conversations].reverse()) this.#described(about);
    this.#listRest(welcome);
  }

  /**
   * Handles a frame that the server has pushed.
   * @param {any} frame
   */
  frame(frame) {
    if (frame.t === 'event') this.#event(this.#get(frame.conv), frame);
    else if (frame.t === 'error' && frame.code === 'not_found') this.#forget(frame.conv);
    else if (frame.t === 'conversation') this.#announced(frame);
    else if (frame.t === 'gap') {
      const c = this.#get(frame.conv);
      c.head = Cursor.max(c.head, Cursor.parse(frame.head));
      if (c.stall) c.stall.isReported = false;
      if (frame.unavailable || c.stall?.isActive) this.#reportStall(c);
      this.#catchUp(c);
    }
  }

  /**
   * Handles the answer to a request. That of `create` or `join` takes the place of an announcement.
   * @param {any} frame
   */
  answer(frame) {
    if (frame.t === 'conversation' && this.#isListed && !this.#conversations.has(frame.id)) this.#announced(frame);
  }

  /** @returns {[string, string][]} */
  #cursors() {
    return [...this.#conversations.values()].flatMap(({ id, cursor }) => (cursor ? [[id, Cursor.format(cursor)]] : []));
  }

  /**
   * Returns a conversation, which it adds if necessary.
   * @param {string} id
   * @returns {Conversation}
   */
  #get(id) {
    const c = this.#conversations.get(id)
      ?? { id, cursor: null, head: new Map(), isHeadKnown: false, isCatchingUp: false, held: [] };
    this.#conversations.set(id, c);
    return c;
  }

  /**
   * Sets where delivery starts, unless that is known.
   * @param {Conversation} c
   * @param {Map<string, number>} cursor
   */
  #start(c, cursor) {
    c.cursor ??= Cursor.max(this.#former.get(c.id) ?? new Map(), cursor);
    this.#former.delete(c.id);
  }

  /** @param {string} id a conversation that the user has left */
  #forget(id) {
    const { cursor, stall } = this.#conversations.get(id) ?? {};
    if (cursor) this.#former.set(id, cursor);
    this.#conversations.delete(id);
    stall?.end();
  }

  /** @param {any} about a conversation whose live events follow its head */
  #announced(about) {
    const c = this.#get(about.id);
    this.#start(c, Cursor.parse(about.head));
    c.isHeadKnown = false;
    this.#described(about);
  }

  /**
   * Takes the head of a conversation, unless the server replays it.
   * @param {any} about
   * @returns {boolean} whether the client has missed the conversation's start
   */
  #described(about) {
    const c = this.#get(about.id);
    // After a failover, the region may have fewer events than the previous one.
    if (c.stall?.isActive) c.stall.upTo = Cursor.parse(about.head);
    if (c.isHeadKnown) return false;
    const head = Cursor.parse(about.head);
    const isQuiet = c.head.size === 0 && (head.size === 0 || this.#isOld(about.last));
    if (isQuiet) this.#start(c, head);
    c.head = Cursor.max(c.head, head);
    c.isHeadKnown = true;
    this.#catchUp(c);
    return !c.cursor;
  }

  /** @param {any} about a conversation that the application has not seen in a welcome */
  #fetched(about) {
    if (this.#described(about)) this.#emit('conversation', about);
  }

  /**
   * Reports whether an event may precede the first client's start, in a conversation that the client had not listed.
   * @param {Stamp} [event]
   */
  #isOld(event) {
    return !this.#isComplete && !isAfter(event, /** @type {Stamp} */ (this.#since));
  }

  /**
   * Lists the conversations that the welcome leaves out, and then asks for known ones that were not listed.
   * @param {any} welcome
   */
  async #listRest(welcome) {
    const requests = this.#requests;
    let after = welcome.conversations.at(-1)?.id;
    for (let { more } = welcome, failures = 0; more;) {
      try {
        // A session that began with all conversations does not reconnect after an outage, so it waits for a full list.
        const page = await requests.ask({ t: 'list', after, limit: PAGE, partial: welcome.incomplete });
        for (const about of page.conversations) this.#fetched(about);
        after = page.conversations.at(-1)?.id;
        more = page.more && page.conversations.length > 0;
      } catch (error) {
        if (requests.isOver) return;
        if (isGone(error)) after = undefined; // the user has left that one
        await requests.backOff(failures++);
      }
    }
    if (requests.isOver) return;
    this.#isListed = !welcome.incomplete;
    this.#checkComplete();
    for (const c of this.#conversations.values()) this.#catchUp(c);
  }

  #checkComplete() {
    this.#isComplete ||= this.#isListed && [...this.#conversations.values()].every(({ cursor }) => cursor);
  }

  /**
   * @param {Conversation} c
   * @param {any} event
   */
  #event(c, event) {
    if (c.cursor && Cursor.has(c.cursor, event)) return;
    if (!Cursor.has(c.head, event)) c.head.set(event.origin, event.seq);
    if (c.isHeadKnown && !c.isCatchingUp && isNext(c, event)) {
      this.#deliver(c, event);
      endStallIfComplete(c);
      return;
    }
    if (c.held.length < MAX_HELD) c.held.push(event);
    c.stall?.pass(event);
    this.#catchUp(c);
  }

  /**
   * @param {Conversation} c
   * @param {any} event
   */
  #deliver(c, event) {
    c.cursor?.set(event.origin, event.seq);
    if (this.#conversations.delete(c.id)) this.#conversations.set(c.id, c);
    this.#emit('event', this.#copies.take(event));
  }

  /**
   * Delivers all events up to the head. If the connection ends, the next one starts again.
   * @param {Conversation} c
   */
  async #catchUp(c) {
    if (c.isCatchingUp) return;
    const requests = this.#requests;
    c.isCatchingUp = true;
    for (let failures = 0; !isComplete(c) && !requests.isOver && this.#conversations.get(c.id) === c;) {
      try {
        if (!c.isHeadKnown) this.#fetched(await requests.ask({ t: 'info', conv: c.id }));
        else if (!c.cursor) await this.#findStart(c, requests);
        else if (!await this.#readPage(c, c.cursor, requests)) await requests.backOff(failures++);
      } catch (/** @type {any} */ error) {
        if (requests.isOver) return;
        if (isGone(error)) this.#left(c, error);
        else await requests.backOff(failures++);
      }
    }
    if (requests.isOver) return;

    Object.assign(c, { isCatchingUp: false, held: [] });
    endStallIfComplete(c);
  }

  /** @param {Conversation} c whose missed events are unavailable */
  #reportStall(c) {
    if (isComplete(c) || this.#conversations.get(c.id) !== c) return;

    c.stall ??= new Stall(c.id, this.#emit, (event) => this.#copies.resolve(event));
    c.stall.report(c.held.filter((event) => !c.cursor || !Cursor.has(c.cursor, event)));
  }

  /**
   * Resolves with a page, once that is available.
   * @param {Conversation} c
   * @param {{before?: string, after?: string}} position
   * @param {Requests} requests
   */
  #askForPage(c, position, requests) {
    return requests.ask({ t: 'history', conv: c.id, ...position, limit: PAGE }, {
      isStalled: () => Boolean(c.stall?.isActive),
      onUnavailable: () => this.#reportStall(c),
    });
  }

  /**
   * Reads backward to the start of delivery, and sets the cursor.
   * @param {Conversation} c
   * @param {Requests} requests
   */
  async #findStart(c, requests) {
    const start = new Map(c.head);
    /** @param {any} event */
    const include = (event) => Cursor.has(start, event) && start.set(event.origin, event.seq - 1);
    for (let before, isFound = false; !isFound && !c.cursor;) {
      /** @type {any} */
      const page = await this.#askForPage(c, { before }, requests);
      isFound = !page.more || page.events.length === 0;
      for (const event of [...page.events].reverse()) {
        const isOld = this.#isOld(event);
        if (!isOld) include(event);
        if (isOld || (event.kind === 'join' && event.text?.split(' ').includes(this.#user))) {
          isFound = true;
          break;
        }
        before = idOf(event);
      }
      if (!isFound && page.older_unavailable) this.#reportStall(c);
    }
    c.held.forEach(include); // what arrives live is new, whatever its stamp
    this.#start(c, start);
    this.#checkComplete();
  }

  /**
   * Delivers a page of missed events, and after the last page those that were held.
   * @param {Conversation} c
   * @param {Map<string, number>} cursor that of c
   * @param {Requests} requests
   * @returns {Promise<boolean>} whether there was anything to deliver
   */
  async #readPage(c, cursor, requests) {
    const after = Cursor.format(cursor);
    const page = await this.#askForPage(c, { after }, requests);
    // A listener may close the client, whose state must then stay as it is.
    for (const event of page.events) if (!requests.isOver && !Cursor.has(cursor, event)) this.#deliver(c, event);
    if (!page.more) for (const event of c.held) if (!requests.isOver && isNext(c, event)) this.#deliver(c, event);
    if (page.newer_unavailable) this.#reportStall(c);
    return Cursor.format(cursor) !== after;
  }

  /**
   * Forgets a conversation, and reports that as the server does for a cursor in hello.
   * @param {Conversation} c
   * @param {any} error
   */
  #left(c, { code, message, text_id, text_args }) {
    if (this.#conversations.get(c.id) !== c) return;
    this.#forget(c.id);
    this.#checkComplete();
    const text = { ...(text_id && { text_id }), ...(text_args && { text_args }) };
    if (c.cursor) this.#emit('error', { t: 'error', conv: c.id, code, message, ...text });
  }
}

/**
 * Reports whether all known events were delivered.
 * @param {Conversation} c
 */
function isComplete({ isHeadKnown, cursor, head }) {
  return isHeadKnown && cursor !== null && Cursor.covers(cursor, head);
}

/**
 * Ends a stall once nothing is missing.
 * @param {Conversation} c
 */
function endStallIfComplete(c) {
  if (c.stall?.isActive && c.cursor && isComplete(c) && Cursor.covers(c.cursor, c.stall.upTo)) c.stall.end();
}

/**
 * Reports whether an event directly follows what was delivered.
 * @param {Conversation} c
 * @param {any} event
 */
function isNext({ cursor }, { origin, seq }) {
  return cursor !== null && seq === (cursor.get(origin) ?? 0) + 1;
}
