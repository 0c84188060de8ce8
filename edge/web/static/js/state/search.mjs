// Search finds messages on the server by their words.

import { clip } from '../shared/format.mjs';
import { directed, directionOf } from '../shared/direction.mjs';
import { placesIn } from '../shared/errors.mjs';
import { fold } from '../shared/fold.mjs';
import { t } from '../shared/i18n.mjs';
import { contentOf } from './items.mjs';
import { idOf } from './log.mjs';
import { plain } from '../shared/markdown.mjs';
import { isUnavailable, Retry } from './retries.mjs';

const AFTER = 250; // ms without a change of the query
const PAGE = 20; // messages
const ROOMS = 100; // among which one that in: names is looked for
const BEFORE = 40; // characters of an excerpt before the first match
const LONGEST = 300; // characters of an excerpt
const HAS_DATE = /(before|after|on):/i;

export class Search {
  #retry = new Retry();
  /** How many pages of results the user has asked for. */
  #pageCount = 0;
  /** The messages that were deleted during this search, which an answer on its way may still have. */
  #deleted = new Set();

  constructor(client) {
    this.client = client;
    this.isSupported = true; // until the server refuses
    this.order = 'newest';
    this.turn = 0; // answers to earlier queries are ignored
    this.clear();
    client.onFrame('welcome', () => {
      this.isSupported = true;
      if (this.state === 'lost') this.#ask();
    });
    client.onFrame('event', (event) => this.#follow(event));
    client.onFrame('gap', ({ conv }) => { // a deletion may have been skipped
      if (this.results.some(({ event }) => event.conv === conv)) this.#askAgain();
    });
  }

  clear() {
    this.turn++;
    this.#deleted.clear();
    this.joinable = null; // a public room that the query names, and that the user isn't in
    Object.assign(this, { query: '', conv: null, state: '', error: '', results: [], more: false, after: undefined, isIncomplete: false });
  }

  // look searches for a query once the user stops typing. conv limits it to one conversation.
  look(query, conv = null) {
    const text = query.trim();
    if (text === this.query && conv === this.conv) return;
    if (!text) {
      this.clear();
      return;
    }
    Object.assign(this, { query: text, conv, state: 'waiting', after: undefined });
    const turn = ++this.turn;
    this.client.after(() => { if (turn === this.turn) this.#ask(); }, AFTER);
  }

  // sort sets the order: "newest" first, or the "best" matches.
  sort(order) {
    this.order = order;
    this.after = undefined;
    if (this.query) this.#ask();
  }

  /** Repeats the search, once the user has joined the room that it names. */
  retry() {
    this.sort(this.order);
  }

  loadMore() {
    if (this.more && this.state === '') this.#ask();
  }

  /** @param {string} conv a deleted conversation, whose messages leave the results */
  forget(conv) {
    this.results = this.results.filter(({ event }) => event.conv !== conv);
  }

  /** Removes a deleted message from the results, and gives an edited one its new text. */
  #follow({ conv, kind, ref, text }) {
    if (!this.query) return;
    if (kind === 'delete') this.#deleted.add(`${conv} ${ref}`);
    else if (kind !== 'edit') return;

    const isEdited = ({ event }) => event.conv === conv && idOf(event) === ref;
    this.results = this.#withoutDeleted(this.results)
      .map((result) => (isEdited(result) ? { ...result, event: { ...result.event, text }, spans: [] } : result));
  }

  #withoutDeleted(results) {
    return results.filter(({ event }) => !this.#deleted.has(`${event.conv} ${idOf(event)}`));
  }

  // wordsOf returns the words for which a message was found.
  wordsOf(id) {
    const { event, spans = [] } = this.results.find((result) => idOf(result.event) === id) ?? {};
    return [...new Set(spans.map(([start, end]) => event.text.slice(start, end)))].filter(Boolean);
  }

  /** Repeats a search that an outage has affected, if that is due. Its results stay until the new ones are there. */
  retryMissing() {
    if (this.query && this.state !== 'waiting') this.client.retries.run(this.#retry, () => this.#askAgain());
  }

  /** Replaces all pages, because the missing results may belong anywhere. */
  async #askAgain() {
    const { turn } = this;
    const pages = [];
    do {
      const page = await this.#request(pages.at(-1)?.after).catch(() => null);
      if (!page || turn !== this.turn) return;
      pages.push(page);
    } while (pages.at(-1).more && pages.length < this.#pageCount);

    this.#show(pages);
  }

  /** Requests a page of results. */
  #request(after) {
    const { client, query, order } = this;
    const conv = this.conv ?? undefined;
    const hasDate = HAS_DATE.test(query.normalize('NFKC'));
    const zone = hasDate ? new Intl.DateTimeFormat().resolvedOptions().timeZone : undefined;
    return client.request({ t: 'search', query, conv, order, after, limit: PAGE, time_zone: zone });
  }

  /** Replaces the results with those of some pages. */
  #show(pages) {
    const { more, after } = pages.at(-1);
    const results = this.#withoutDeleted(pages.flatMap((page) => page.results));
    const isIncomplete = pages.some((page) => page.incomplete);
    Object.assign(this, { state: '', error: '', results, more, after, isIncomplete });
    this.client.retries.settle(this.#retry, isIncomplete);
  }

  async #ask() {
    const { client, query, conv, after } = this;
    const turn = ++this.turn;
    Object.assign(this, { state: 'waiting', joinable: null });
    this.#retry = new Retry();
    this.#pageCount = after ? this.#pageCount + 1 : 1;
    client.on.changed();
    try {
      const found = await this.#request(after);
      if (turn !== this.turn) return;
      this.#show(after ? [{ results: this.results, incomplete: this.isIncomplete }, found] : [found]);
    } catch (error) {
      const room = error.code === 'bad_request' && !conv && turn === this.turn ? await this.#findJoinable(query) : null;
      if (turn !== this.turn) return;
      if (error.code === 'unsupported') this.isSupported = false;
      if (isUnavailable(error)) client.retries.postpone(this.#retry, error);
      this.state = error.code === 'lost' ? 'lost' : 'failed';
      this.joinable = room;
      this.error = room ? t('Join “{room}” to search its messages.', { room: room.name }) : error.message;
      if (!after) this.results = [];
    }
    client.on.changed();
  }

  /**
   * Returns the public room that the first in: of a query names, unless the user is in it. One that is open comes before
   * an archived namesake.
   * @param {string} query
   */
  async #findJoinable(query) {
    const { rooms } = this.client;
    const key = (name) => fold(name).replace(/^#/, '').trim();
    const [name] = placesIn(query.normalize('NFKC'));
    const page = name && await rooms.list(name, ROOMS).catch(() => null);
    const named = page ? page.results.filter((room) => key(room.name) === key(name)) : [];
    if (named.some((room) => rooms.isJoined(room))) return null;
    return named.find((room) => !room.archived) ?? named[0] ?? null;
  }
}

const inWord = /[\p{L}\p{N}]/u;
const isOneWord = (text, at) => inWord.test(text[at - 1] ?? '') && inWord.test(text[at] ?? '');

/** Returns where an excerpt begins: at a word shortly before a match, or without spaces at any character. */
function startBefore(line, match) {
  const space = line.indexOf(' ', match - BEFORE);
  if (space >= 0 && space < match) return space + 1;
  return new Intl.Segmenter().segment(line).containing(match - BEFORE / 2).index; // such characters are twice as wide
}

// excerpt returns the text of a message in one line, from shortly before its first match: [{text, isMatch}]. The spans are those of its
// text as it was written, with marks that the line does not have.
export function excerpt({ event, spans = [] }) {
  const raw = event.text ?? '';
  const line = raw ? plain(raw, event.forwarded || event.from) : contentOf(event);
  const places = [];
  let from = 0;
  for (const [start, end] of spans) {
    const word = raw.slice(start, end);
    const fits = (at) => isOneWord(line, at) === isOneWord(raw, start) && isOneWord(line, at + word.length) === isOneWord(raw, end);
    let at = line.indexOf(word, from);
    while (word && at >= 0 && !fits(at)) at = line.indexOf(word, at + 1);
    if (!word || at < 0) continue; // it is in an address that the words of a link hide
    from = at + word.length;
    places.push([at, from]);
  }
  const first = places[0]?.[0] ?? 0;
  const begin = first > BEFORE ? startBefore(line, first) : 0;
  const shown = clip(line.slice(begin), LONGEST);
  const parts = begin > 0 ? [{ text: '…', isMatch: false }] : [];
  const mark = directed(shown, directionOf(raw)).slice(0, -shown.length);
  if (mark) parts.unshift({ text: mark, isMatch: false });
  const add = (start, end, isMatch) => { if (start < end) parts.push({ text: shown.slice(start, end), isMatch }); };
  let at = 0;
  for (const [start, end] of places.map((place) => place.map((n) => n - begin)).filter(([, end]) => end <= shown.length)) {
    add(at, start, false);
    add(start, end, true);
    at = end;
  }
  add(at, shown.length, false);
  return parts;
}
