// Searches in the server's directories, as the user types.

import { retryOnReconnect } from '../shared/retry.mjs';
import { isUnavailable, Retry } from './retries.mjs';

/** @import { Client } from './client.mjs' */

/**
 * @template T
 * @typedef {object} Page
 * @property {T[]} results
 * @property {string} [next] where the next page starts, if there is one
 * @property {string[]} [unreachable] the regions whose results are missing
 * @property {boolean} [isIncomplete] the server had too much to search
 * @property {boolean} [isDegraded] an outage may have left results out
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
  isDegraded = false;
  isLoading = false;
  error = '';
  /** @type {string | undefined} */
  #next;
  #turn = 0;
  #retry = new Retry();
  /** How many pages the user has asked for. */
  #pageCount = 0;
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
    if (query === null) this.#show([]);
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

  /** Repeats a search that an outage has affected, if that is due. Its results stay until the new ones are there. */
  retryMissing() {
    const { query } = this;
    if (query !== null && !this.isLoading) this.#client.retries.run(this.#retry, () => this.#loadAgain(query));
  }

  /**
   * Replaces all pages, because the missing results may belong anywhere.
   * @param {string} query
   */
  async #loadAgain(query) {
    const turn = this.#turn;
    /** @type {Page<T>[]} */
    const pages = [];
    do {
      const page = await this.#fetchPage(query, pages.at(-1)?.next).catch(() => null);
      if (!page || turn !== this.#turn) return;
      pages.push(page);
    } while (pages.at(-1)?.next !== undefined && pages.length < this.#pageCount);

    this.#turn++; // a reconnect needn't repeat the failed page
    this.error = '';
    this.#show(pages);
  }

  /**
   * Replaces the results with those of some pages.
   * @param {Page<T>[]} pages
   */
  #show(pages) {
    this.results = pages.flatMap((page) => page.results);
    this.unreachable = [...new Set(pages.flatMap((page) => page.unreachable ?? []))];
    this.isIncomplete = pages.some((page) => page.isIncomplete);
    this.isDegraded = pages.some((page) => page.isDegraded);
    this.#next = pages.at(-1)?.next;
    this.#client.retries.settle(this.#retry, this.isDegraded || this.unreachable.length > 0);
  }

  /** @param {string | undefined} after */
  async #load(after) {
    if (this.query === null) return;
    const turn = ++this.#turn;
    this.isLoading = true;
    this.#retry = new Retry();
    this.#pageCount = after === undefined ? 1 : this.#pageCount + 1;
    this.#client.on.changed();
    /** @type {Page<T>} */
    let page;
    let error = '';
    try {
      page = await this.#fetchPage(this.query, after);
    } catch (failure) {
      page = { results: [], next: after, isDegraded: isUnavailable(failure) };
      error = /** @type {Error} */ (failure).message;
    }
    if (turn !== this.#turn) return;
    this.#show(after === undefined ? [page] : [this, page]);
    this.error = error;
    if (error) retryOnReconnect(() => turn === this.#turn && this.#load(after));
    this.isLoading = false;
    this.#client.on.changed();
  }
}
