// Answers the searches in an encrypted conversation, like the server does in others. It decrypts the history into
// memory, from the latest message back, and stores nothing.

import { fold as foldText } from '../shared/fold.mjs';
import { itemsOf } from '../state/items.mjs';
import { compare, idOf } from '../state/log.mjs';
import { isUnavailable, within } from '../state/retries.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Reader } from './reader.mjs' */

/**
 * @typedef {object} History the latest events of a conversation, without a gap
 * @property {string} conv
 * @property {Map<string, any>} events by ID
 * @property {string} [oldest] the ID before which the next page ends
 * @property {boolean} more
 * @property {boolean} [isCut] whether the next page was unavailable
 * @property {Promise<boolean>} [loading]
 */

const PAGE = 200; // events
const MAX_PAGES = 10; // for one request, after which the user has to ask for more
const PATIENCE = 1000; // ms that a search waits for a page that was unavailable
const TERM = /(?:(from|in|before|after|on|has):)?(?:["“”„«»]([^"“”„«»]*)["“”„«»]?|([^\s"“”„«»]+))/gi;
const UNSPACED = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}]/u;
const ROOM_LINK = /(\[#(?:[^\]\\\n]|\\.)+\])\(https?:\/\/[^\s()]+#conv=[\da-f-]{36}\)/g;
const IN_WORD = /[\p{L}\p{N}]/u;

/** @param {string} text decomposed, so that folding each character gives the same result */
const fold = (text) => foldText(text).normalize('NFD').replace(/\s/g, ' ');

/**
 * Returns where a folded term starts a word of a text, in UTF-16 code units.
 * @param {string} text
 * @param {string} term
 */
function spansOf(text, term) {
  if (!fold(text).includes(term)) return [];
  let folded = '';
  const offsets = []; // in text, for each code unit of folded
  let offset = 0;
  for (const character of text) {
    folded += fold(character);
    while (offsets.length < folded.length) offsets.push(offset);
    offset += character.length;
  }
  const spans = [];
  for (let at = folded.indexOf(term); at >= 0; at = folded.indexOf(term, at + term.length)) {
    const isInWord = IN_WORD.test(folded[at - 1] ?? '') && IN_WORD.test(term[0]);
    if (!isInWord || UNSPACED.test(text[offsets[at]])) spans.push([offsets[at], offsets[at + term.length] ?? offset]);
  }
  return spans;
}

/**
 * Returns a filter for the time of a message.
 * @param {string} name
 * @param {string} value a day in this device's time zone, or a time
 * @returns {(message: {ts: number}) => boolean}
 */
function timeFilter(name, value) {
  const isDay = /^\d{4}-\d\d-\d\d$/.test(value);
  const start = new Date(isDay ? `${value}T00:00` : value);
  const isValid = /^\d{4}-/.test(value) && !Number.isNaN(start.getTime());
  if (!isValid) throw Object.assign(new Error(), { code: 'bad_request' });
  const end = new Date(start).setDate(start.getDate() + Number(isDay));
  return ({ ts }) => (name === 'before' ? ts < +start : name === 'after' ? ts >= end : ts >= +start && ts < end);
}

/**
 * Returns a function that gives the spans at which a message matches a query, or null.
 * @param {string} query
 * @param {(user: string) => string} nameOf
 * @param {string} me
 * @returns {(message: any) => number[][] | null}
 */
function matcher(query, nameOf, me) {
  /** @type {string[]} */
  const terms = [];
  /** @type {string[]} */
  const senders = [];
  /** @type {((message: any) => unknown)[]} */
  const filters = [({ from }) => senders.length === 0 || [from, nameOf(from)].some((s) => senders.includes(fold(s)))];
  for (const [, operator, quoted, bare] of query.matchAll(TERM)) {
    const [name, value] = [operator?.toLowerCase(), quoted ?? bare];
    if (!name) terms.push(fold(value).trim());
    else if (name === 'from' && /^me$/i.test(value)) senders.push(fold(me));
    else if (name === 'from') senders.push(fold(value.replace(/^@/, '')));
    else if (name === 'has' && /^file$/i.test(value)) filters.push(({ files }) => files);
    else if (name === 'has' && /^link$/i.test(value)) filters.push(({ text }) => /https?:\/\/|\bwww\./i.test(text));
    else if (name !== 'in') filters.push(timeFilter(name, value)); // which refuses other values of has
  }
  return (written) => {
    // Readers don't see the address of a room link. Spaces keep the positions of the rest.
    const text = written.text.replace(ROOM_LINK, (/** @type {string} */ link, /** @type {string} */ label) => (
      label.padEnd(link.length)));
    const message = { ...written, text };
    if (!filters.every((filter) => filter(message))) return null;
    const names = (message.files ?? []).map((/** @type {{name: string}} */ { name }) => name).join(' ');
    const found = terms.filter(Boolean).map((term) => ({ term, spans: spansOf(message.text, term) }));
    if (found.some(({ term, spans }) => spans.length === 0 && spansOf(names, term).length === 0)) return null;
    return found.flatMap(({ spans }) => spans).sort(([a], [b]) => a - b);
  };
}

export class LocalSearch {
  #client;
  #reader;
  /** @type {History | null} of the conversation that was searched last */
  #history = null;

  /**
   * @param {Client} client
   * @param {Reader} reader
   */
  constructor(client, reader) {
    this.#client = client;
    this.#reader = reader;
    for (const type of ['welcome', 'gap', 'conversation']) client.onFrame(type, () => { this.#history = null; });
    client.onFrame('event', (/** @type {any} */ event) => {
      if (this.#history?.conv === event.conv) this.#history?.events.set(idOf(event), event);
    });
  }

  /**
   * Answers a `search` request, always with the latest message first.
   * @param {{conv: string, query: string, limit: number, after?: string}} request
   */
  async find({ conv, query, limit, after }) {
    const match = matcher(query, (user) => this.#client.profiles.name(user), this.#client.me);
    if (this.#history?.conv !== conv) this.#history = { conv, events: new Map(), more: true };
    const history = this.#history;
    for (let pages = 0; ; pages++) {
      const messages = await this.#messagesOf(history);
      const found = messages.slice(messages.findIndex((event) => idOf(event) === after) + 1)
        .map((event) => ({ event, spans: match(event) })).filter(({ spans }) => spans);
      if (found.length > limit || !history.more || pages === MAX_PAGES) {
        const results = found.slice(0, limit);
        const last = found.length > limit ? results[limit - 1].event : messages.at(-1);
        return { results, more: found.length > limit || history.more, after: last && idOf(last) };
      }

      history.loading ??= this.#loadPage(history).finally(() => { history.loading = undefined; });
      const hasPage = await (history.isCut ? within(this.#client, PATIENCE, history.loading) : history.loading);
      if (!hasPage) return { results: found, more: false, incomplete: true };
    }
  }

  /**
   * Adds the next page, or returns false if it is unavailable.
   * @param {History} history
   */
  async #loadPage(history) {
    const { conv, oldest: before } = history;
    const page = await this.#client.request({ t: 'history', conv, before, limit: PAGE }).catch((error) => {
      if (!isUnavailable(error)) throw error;
    });
    history.isCut = !page || page.older_unavailable;
    if (!page) return false;

    const { events, more } = page;
    for (const event of events) history.events.set(idOf(event), event);
    history.more = more && events.length > 0;
    if (history.more) history.oldest = idOf(events[0]);
    return true;
  }

  /**
   * Returns the messages with their latest edits, the latest first. Deleted and unreadable ones match nothing.
   * @param {History} history
   * @returns {Promise<any[]>}
   */
  async #messagesOf({ conv, events }) {
    const c = this.#client.get(conv);
    const held = [...events.values()].sort(compare);
    await this.#reader.settled(held);
    return itemsOf(held, undefined)
      .filter((/** @type {any} */ { type, deleted, text, files, event }) => (
        type === 'message' && !deleted && (text || files) && !c?.hasExpired(event)))
      .map((/** @type {any} */ { event, text, mentions, warning }) => ({ ...event, text, mentions, warning }))
      .reverse();
  }
}
