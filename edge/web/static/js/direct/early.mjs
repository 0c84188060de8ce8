// Early messages: those that came over a direct connection, until the log's copy takes their place.
//
// They exist only here, and views merge them in when they draw. So they are never stored, counted as unread, marked as
// read or alerted: all of that waits for the log.

import { rootOf } from '../state/summaries.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Log } from '../state/log.mjs' */
/** @import { Frame } from './wire.mjs' */

/**
 * @typedef {object} EarlyEvent
 * @property {string} from
 * @property {string} key
 * @property {number} ts
 * @property {string} [text]
 * @property {string} [ref]
 * @property {string} [thread]
 * @property {boolean} fresh whether screen readers have yet to announce it
 * @property {{state: 'early' | 'unconfirmed'}} unsent marks it as not in the log
 */

export const CONFIRM_WITHIN = 10_000; // ms
export const MAX_EARLY = 100; // messages of a conversation
const MAX_KEYS = 1000; // of the log's latest events in a conversation
const MAX_AGE = 2000; // ms by which a sender can date a message back
const MAX_TEXT = 16_384; // characters
const MAX_MENTIONS = 50;

/**
 * Reports whether a `send` frame shows what the log will. The server adds to attachments and forwarded messages, and
 * decides what may be changed.
 * @param {Frame} frame
 */
export const canBeEarly = ({ kind = 'message', files, forward }) => kind === 'message' && !files?.length && !forward;

/**
 * Returns the time on the server's clock.
 * @param {Client} client
 */
export function serverTime({ connection: { clock }, env }) {
  return Math.round(clock.offset === null ? env.date() : env.now() + clock.offset);
}

/** The early messages of the other member of one conversation. */
export class Early {
  #client;
  #c;
  #user;
  /** @type {Map<string, EarlyEvent>} by key, the oldest first */
  #events = new Map();
  /** @type {Set<string>} the keys that the log has delivered: it holds no events until its conversation is opened */
  #logged = new Set();

  /**
   * @param {Client} client
   * @param {Conversation} c
   * @param {string} user
   */
  constructor(client, c, user) {
    this.#client = client;
    this.#c = c;
    this.#user = user;
  }

  /**
   * Takes a `send` frame of the other side. One that is dropped still comes through the log.
   * @param {Frame} frame
   */
  add(frame) {
    const [client, c, from] = [this.#client, this.#c, this.#user];
    const { key, text, ref, thread, in_thread: isInThread, mentions } = frame;
    if (!isValid(frame) || frame.conv !== c.id || this.#events.has(key) || this.#logged.has(key)) return;
    if (c.isEncrypted || !this.#makeRoom()) return; // there, only what the log's copy proves is shown
    /** @type {EarlyEvent} */
    const event = {
      ...{ conv: c.id, origin: 'early', seq: key, kind: 'message', mentions, in_thread: isInThread },
      ...{ from, key, text, ref, thread, ts: this.#timeOf(frame.ts), fresh: true, unsent: { state: 'early' } },
    };
    this.#events.set(key, event);
    client.signals.onMessage(c, from);
    client.on.changed();
    client.after(() => {
      event.unsent.state = 'unconfirmed';
      if (this.#events.has(key)) client.on.changed();
    }, CONFIRM_WITHIN);
  }

  /**
   * Takes an event that the log has delivered.
   * @param {{from: string, key: string, text?: string, fresh?: boolean}} event
   */
  onEvent(event) {
    if (event.from !== this.#user) return;
    const early = this.#events.get(event.key);
    if (early && !early.fresh && early.text === event.text) event.fresh = false;
    this.#events.delete(event.key);
    this.#logged.add(event.key);
    const [oldest] = this.#logged;
    if (this.#logged.size > MAX_KEYS) this.#logged.delete(oldest);
  }

  /**
   * Returns events of a log with the early messages among them, each where its copy is expected.
   * @param {any[]} events sorted
   * @param {Log} log
   * @param {string} [root] of the thread that the log has
   */
  among(events, log, root) {
    if (this.#events.size === 0) return events;
    for (const { from, key } of events) if (from === this.#user) this.#events.delete(key); // a page has brought it
    const all = [...events];
    for (const early of this.#events.values()) {
      if ((root && rootOf(early) !== root) || this.#c.hasExpired(early)) continue;
      const at = all.findLastIndex(({ ts }) => ts <= early.ts) + 1;
      const isBeyond = (at === 0 && log.more) || (at === all.length && log.ahead);
      if (!isBeyond) all.splice(at, 0, early);
    }
    return all;
  }

  /** Reports whether there is room for another message. The oldest unconfirmed one gives way. */
  #makeRoom() {
    if (this.#events.size < MAX_EARLY) return true;
    const [oldest] = this.#events.values();
    return oldest.unsent.state === 'unconfirmed' && this.#events.delete(oldest.key);
  }

  /**
   * Returns the time that the log will probably give a message. It follows its sender's earlier ones.
   * @param {number} claimed
   */
  #timeOf(claimed) {
    const now = serverTime(this.#client);
    const logged = this.#c.log.events.findLast((/** @type {EarlyEvent} */ { from }) => from === this.#user);
    const earliest = Math.max(now - MAX_AGE, logged?.ts ?? 0, [...this.#events.values()].at(-1)?.ts ?? 0);
    return Math.max(earliest, Math.min(claimed, Math.max(now, this.#c.last?.ts ?? 0)));
  }
}

/**
 * @param {unknown} value
 * @param {RegExp} pattern
 * @param {number} length at most
 */
const matches = (value, pattern, length) => typeof value === 'string' && value.length <= length && pattern.test(value);

/** @param {unknown} value */
const isName = (value) => matches(value, /^[ -~]+$/, 64);

/** @param {unknown} value */
const isRef = (value) => value === undefined || matches(value, /^[\w.-]+\/\d+$/, 100);

/** @param {Frame} frame */
function isValid(frame) {
  const { key, ts, text = '', ref, thread, in_thread: isInThread = false, mentions = [] } = frame;
  return canBeEarly(frame) && isName(key) && Number.isSafeInteger(ts) && Boolean(text)
    && matches(text, /^\P{Cs}*$/u, MAX_TEXT)
    && isRef(ref) && isRef(thread) && (isInThread === false || (isInThread === true && ref !== undefined))
    && Array.isArray(mentions) && mentions.length <= MAX_MENTIONS && mentions.every(isName);
}
