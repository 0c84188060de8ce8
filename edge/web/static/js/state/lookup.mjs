// Searches in the server's directories, as the user types.

import { retryOnReconnect } from '../shared/retry.mjs';

/** @import { Client } from './client.mjs' */

/**
 * @template T
 * @typedef {object} Page
 * @property {T[]} results
 * @property {string} [next] where the next page starts, if there is one
 * @property {string[]} [unreachable] the regions whose results are missing
 * @property {boolean} [isIncomplete] the server had too much to search
 */

const DEBOUNCE = 150; // ms without a change of the query

/**
 * Holds the results of the latest query, and ignores responses to earlier ones.
 * @template T
 */
export class Lookup {
  /** @type {string | null} null if nothing is searched */
  query = null;
  /** @type {T[]} those of the previous query stay until the new ones arrive */
  results = [];
  /** @type {string[]} */
  unreachable = [];
  isIncomplete = false;
  isLoading = false;
  error = '';
  /** @type {string | undefined} */
  #next;
  #turn = 0;
  #client;
  #fetchPage;

  /**
   * @param {Client} client
   * @param {(query: string, after?: string) => Promise<Page<T>>} fetchPage
   */
  constructor(client, fetchPage) {
    this.#client = client;
    this.#fetchPage = fetchPage;
  }

  get hasMore() {
    return this.#next !== undefined;
  }

  /**
   * Searches once the user stops typing. An empty query is sent at once, and null ends the search.
   * @param {string | null} query
   */
  search(query) {
    if (query === this.query) return;
    const turn = ++this.#turn;
    this.query = query;
    this.isLoading = query !== null;
    this.error = '';
    this.#next = undefined;
    if (query === null) Object.assign(this, { results: [], unreachable: [], isIncomplete: false });
    else if (query === '') this.reload();
    else this.#client.after(() => turn === this.#turn && this.reload(), DEBOUNCE);
  }

  /** Requests the first page again. */
  reload() {
    return this.#load(undefined);
  }

  /** Requests the first page of the current query, or of all results if there is none yet. */
  refresh() {
    this.query ??= '';
    return this.reload();
  }

  /** Requests the next page, unless a request is in flight. */
  async loadMore() {
    if (this.hasMore && !this.isLoading) await this.#load(this.#next);
  }

  /** @param {string | undefined} after */
  async #load(after) {
    if (this.query === null) return;
    const turn = ++this.#turn;
    this.isLoading = true;
    this.#client.on.changed();
    /** @type {Page<T>} */
    let page;
    let error = '';
    try {
      page = await this.#fetchPage(this.query, after);
    } catch (failure) {
      page = { results: [], next: after };
      error = /** @type {Error} */ (failure).message;
    }
    if (turn !== this.#turn) return;
    const earlier = after === undefined ? { results: [], unreachable: [], isIncomplete: false } : this;
    this.results = [...earlier.results, ...page.results];
    this.unreachable = [...new Set([...earlier.unreachable, ...page.unreachable ?? []])];
    this.isIncomplete = earlier.isIncomplete || Boolean(page.isIncomplete);
    this.#next = page.next;
    this.error = error;
    if (error) retryOnReconnect(() => turn === this.#turn && this.#load(after));
    this.isLoading = false;
    this.#client.on.changed();
  }
}
