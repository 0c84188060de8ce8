// Notices when the server delivers a signed message a second time, also after a restart.

import { compare, idOf } from '../order.mjs';
import { EncryptionError } from './errors.mjs';

/** @import { Event } from '../index.js' */
/** @import { Store } from './index.js' */
/** @import { SignedMessage } from './records.mjs' */

const HOUR = 3_600_000;

/** How many events, and how many edited messages, to remember in memory. */
const MAX_REMEMBERED = 50_000;

/**
 * Sets a value, and drops the one that was set longest ago if there are too many.
 * @template T
 * @param {Map<string, T>} map
 * @param {string} name
 * @param {T} value
 */
function remember(map, name, value) {
  map.delete(name);
  map.set(name, value);
  if (map.size > MAX_REMEMBERED) map.delete(map.keys().next().value ?? '');
}

export class Replays {
  #store;
  /** @type {Map<string, number>} The signed time of each message's latest edit. */
  #edits = new Map();
  /** @type {Map<string, {from: string, key: string}>} The messages that were opened, by event ID. */
  #opened = new Map();

  /** @param {Store} store */
  constructor(store) {
    this.#store = store;
  }

  /**
   * Returns the sender and key of an event, if it was opened.
   * @param {string} conv
   * @param {string} [id]
   */
  opened(conv, id) {
    return this.#opened.get(`${conv} ${id}`);
  }

  /**
   * Notes an edit, and returns the time of the latest edit of its message.
   * @param {string} conv
   * @param {{user: string, key: string}} target
   * @param {number} ts
   */
  noteEdit(conv, { user, key }, ts) {
    const name = `${conv} ${user} ${key}`;
    const latest = Math.max(ts, this.#edits.get(name) ?? 0);
    remember(this.#edits, name, latest);
    return latest;
  }

  /**
   * Notes a message, and fails if an earlier event carried it or a later edit replaced it. Of two copies the earlier
   * one stands, as on the server.
   * @param {Event} event
   * @param {SignedMessage} message
   * @returns {Promise<string | undefined>} the ID of a later copy that was opened first
   */
  async check({ origin, seq, ts, n, epoch }, message) {
    const position = /** @type {Event} */ ({ origin, seq, ts, n, epoch });
    remember(this.#opened, `${message.conv} ${idOf(position)}`, { from: message.user, key: message.key });
    // A replay has the signed time of its original, so one small entry of the store is enough to look at.
    const bucket = `seen/${message.conv}/${Math.floor(message.ts / HOUR)}`;
    const name = `${message.user} ${message.key}`;
    /** @param {Record<string, Event>} [seen] */
    const isFirst = (seen) => !seen?.[name] || compare(position, seen[name]) < 0;
    let seen = await this.#store.get(bucket);
    let replaces;
    if (isFirst(seen)) {
      seen = await this.#store.update(bucket, (old) => {
        if (!isFirst(old)) return old;
        replaces = old?.[name] && idOf(old[name]);
        return { ...old, [name]: position };
      });
    }
    const isOutdated = message.kind === 'edit' && this.noteEdit(message.conv, message.target, message.ts) > message.ts;
    if (idOf(seen[name]) !== idOf(position) || isOutdated) throw new EncryptionError('replay');
    return replaces;
  }
}
