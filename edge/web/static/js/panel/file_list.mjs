// The files that were shared in a conversation, the latest first.

import { fold } from '../shared/fold.mjs';
import { compare, idOf } from '../state/log.mjs';
import { Lookup } from '../state/lookup.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Warning } from '../state/encrypted.mjs' */
/** @import { ChatEvent } from './details.mjs' */

/** @typedef {{id: string, name: string, size: number, type: string, width?: number, height?: number}} File */
/**
 * @typedef {{kind: string, from: string, key: string, ts: number, ref?: string, files?: File[], warning?: Warning}}
 *   Message
 */

const PAGE = 20; // messages

/**
 * The search supplies the files. The loaded messages add those that it hasn't indexed yet, and stand in for it while
 * it is unavailable or turned off.
 */
export class FileList {
  #isSearchOff = false;
  #c;
  /** @type {Set<string | undefined>} the messages that were deleted since the list was made */
  #deleted = new Set();

  /**
   * @param {Client} client
   * @param {Conversation} c
   */
  constructor(client, c) {
    this.#c = c;
    /** @type {Lookup<Message>} */
    this.lookup = new Lookup(client, async (query, after) => {
      const frame = { t: 'search', query: `has:file ${query}`.trim(), conv: c.id, order: 'newest', after, limit: PAGE };
      const found = await client.request(frame).catch((error) => {
        if (error.code !== 'unsupported') throw error;
      });
      this.#isSearchOff = !found;
      const results = (found?.results ?? []).map((/** @type {{event: Message}} */ { event }) => event);
      return { results, next: found?.more ? found.after : undefined, isDegraded: found?.incomplete };
    });
  }

  /** @returns {'' | 'off' | 'incomplete'} why the search may have left files out */
  get shortfall() {
    if (this.#isSearchOff) return 'off';
    return this.lookup.isDegraded ? 'incomplete' : '';
  }

  /** @param {ChatEvent} event */
  onEvent({ kind, ref }) {
    if (kind === 'delete') this.#deleted.add(ref);
  }

  /** @returns {{file: File, message: Message}[]} */
  get entries() {
    const { results, hasMore, query } = this.lookup;
    /** @type {Message[]} */
    const held = this.#c.log.all;
    const deleted = new Set([...this.#deleted, ...held.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref)]);
    const oldest = hasMore && results.at(-1); // older files would leave a gap above them
    const isNamed = (/** @type {File} */ { name }) => fold(name).includes(fold(query ?? ''));
    const recent = held.filter((event) => event.files?.some(isNamed) && !(oldest && compare(event, oldest) < 0));
    const messages = [...results, ...recent].sort((a, b) => compare(b, a));
    // Of the copies of a message that two regions have accepted, the first stands.
    return [...new Map(messages.map((message) => [`${message.from} ${message.key}`, message])).values()]
      .filter((message) => !deleted.has(idOf(message)) && !this.#c.hasExpired(message))
      .flatMap((message) => {
        const { files = [] } = message;
        return (files.some(isNamed) ? files.filter(isNamed) : files).map((file) => ({ file, message }));
      });
  }
}
