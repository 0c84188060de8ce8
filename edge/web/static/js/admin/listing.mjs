// A list from the API, one page at a time, with its search field and its states: loading, empty, incomplete, failed.

import { h, icon, iconButton, Rows, setText } from '../shared/dom.mjs';
import { listed } from './english.mjs';
import { button } from './parts.mjs';

/** @import { Content } from './parts.mjs' */

/**
 * @template T
 * @typedef {object} Layout how rows are drawn
 * @property {HTMLElement} el
 * @property {HTMLElement} parent of the rows, within el
 * @property {(row: T) => HTMLElement} make
 */

/**
 * @template T
 * @typedef {object} Source
 * @property {string} noun the field of a response that has the rows
 * @property {(page: {query?: string, after?: string}) => Promise<any>} load
 * @property {(row: T) => string} key
 * @property {Layout<T>} layout
 * @property {string} empty what to say if there are no rows
 * @property {string} [search] the label of the search field, if there is one
 * @property {string} [query] its initial text
 * @property {(query: string) => void} [onSearch]
 * @property {Content} [tools] shown above the rows
 */

const DEBOUNCE = 250; // ms without typing
const MAX_QUERY = 64; // characters, which stay below the server's limit in bytes

/**
 * Returns the layout of a table. The first column names the row, and one without a heading has its buttons.
 * @template T
 * @param {string} name
 * @param {([heading: string, cell: (row: T) => Content, style?: string] | false)[]} all the columns
 * @returns {Layout<T>}
 */
export function table(name, all) {
  const columns = all.filter((column) => column !== false);
  const parent = h('tbody');
  const headings = columns.map(([heading, , style]) => (
    h('th', { scope: 'col', class: style }, heading || h('span', { class: 'sr' }, 'Actions'))));
  const make = (/** @type {T} */ row) => h('tr', {}, columns.map(([heading, cell, style], i) => (i === 0
    ? h('th', { scope: 'row' }, cell(row))
    : h('td', { class: heading ? style : 'row-actions', 'data-label': heading || null }, cell(row)))));
  const el = h('table', { class: 'rows', 'aria-label': name }, h('thead', {}, h('tr', {}, headings)), parent);
  return { el, parent, make };
}

/** @param {Element} [row] */
const lastButton = (row) => row && [...row.querySelectorAll('button')].at(-1);

/** @template T */
export class Listing {
  /** @type {T[]} the current page */
  #rows = [];
  /** @type {string[]} where each page after the first starts, up to the current one */
  #starts = [];
  /** @type {string | undefined} */
  #next;
  #query;
  #turn = 0;
  #timer = 0;
  #source;
  #drawn;
  #search;
  #problem = h('span', { role: 'alert' });
  #banner = h('p', { class: 'banner', hidden: true }, this.#problem, ' ',
    button('Try again', () => this.reload(), 'link'));
  #status = h('p', { role: 'status' });
  #pageNumber = h('span', { class: 'hint' });
  #previous = button('Previous', () => this.#starts.length > 0 && this.#turnTo(this.#starts.slice(0, -1)));
  #following = button('Next', () => this.#next && this.#turnTo([...this.#starts, this.#next]));
  #pager = h('div', { class: 'pager', hidden: true }, this.#pageNumber, this.#previous, this.#following);

  /** @param {Source<T>} source */
  constructor(source) {
    const { layout, search, query = '', tools } = source;
    this.#source = source;
    this.#query = query;
    this.#drawn = new Rows(layout.parent, {
      face: (/** @type {T} */ row) => ({ key: source.key(row), row }),
      make: (/** @type {{row: T}} */ { row }) => layout.make(row),
    });
    this.#search = h('input', {
      type: 'search', value: query, 'aria-label': search, placeholder: search, maxlength: MAX_QUERY, dir: 'auto',
      autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', oninput: () => this.#typed(),
    });
    layout.el.hidden = true;
    /** @type {HTMLElement} */
    this.el = h('div', { class: 'listing', tabindex: -1, onkeydown: this.#key.bind(this) },
      h('div', { class: 'toolbar' },
        search && h('div', { class: 'filter' }, icon('search'), this.#search),
        tools,
        iconButton('refresh', 'Refresh', () => this.reload())),
      this.#banner, layout.el, this.#status, this.#pager);
    this.reload();
  }

  /** Requests the current page again. */
  reload() {
    return this.#load(this.#starts);
  }

  /** Forgets the rows, and requests the first page. */
  restart() {
    this.#starts = [];
    this.#next = undefined;
    this.#draw([]);
    return this.reload();
  }

  /**
   * Shows the effect of a command on a row. A reload might not, because other regions apply it a moment later.
   * @param {T} row
   * @param {Partial<T>} changes
   */
  change(row, changes) {
    const { key } = this.#source;
    this.#draw(this.#rows.map((other) => (key(other) === key(row) ? { ...other, ...changes } : other)));
    this.#recoverFocus(key(row));
  }

  /**
   * Removes the rows that a command has deleted, and returns how many those were.
   * @param {(row: T) => boolean} isGone
   */
  remove(isGone) {
    const before = this.#rows.length;
    this.#draw(this.#rows.filter((row) => !isGone(row)));
    if (this.#rows.length === 0 && this.#next) this.reload();
    this.#recoverFocus();
    return before - this.#rows.length;
  }

  /**
   * Focuses a row, or the list, once the dialogs above it have closed. They can't return to a button that was redrawn.
   * @param {string} [key]
   */
  #recoverFocus(key) {
    const above = [...document.querySelectorAll('dialog[open]')].find((box) => !box.contains(this.el));
    if (above) above.addEventListener('close', () => this.#recoverFocus(key));
    else if (document.activeElement === document.body) {
      (lastButton(this.#drawn.nodes.get(key)?.node) ?? this.el).focus({ preventScroll: true });
    }
  }

  #typed() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#searchNow(), DEBOUNCE);
  }

  #searchNow() {
    const query = this.#search.value.trim();
    if (query === this.#query || !this.el.isConnected) return;
    this.#query = query;
    this.#starts = [];
    this.#next = undefined;
    this.#source.onSearch?.(query);
    this.reload();
  }

  /** @param {string[]} starts */
  async #turnTo(starts) {
    await this.#load(starts);
    this.el.scrollIntoView({ block: 'start' });
  }

  /** @param {string[]} starts */
  async #load(starts) {
    const turn = ++this.#turn;
    const { noun, load } = this.#source;
    this.el.ariaBusy = 'true';
    if (this.#rows.length === 0) setText(this.#status, 'Loading…');
    const page = await load({ query: this.#query || undefined, after: starts.at(-1) }).catch((error) => ({ error }));
    if (turn !== this.#turn) return;
    this.el.ariaBusy = 'false';
    const { error, unreachable = [], incomplete } = page;
    const missing = unreachable.length > 0
      ? `Some ${noun} may be missing because ${listed(unreachable)} can’t be reached.`
      : `Some ${noun} may be missing. Try the beginning of the name.`;
    if (this.#banner.contains(document.activeElement)) this.el.focus(); // its button may disappear
    this.#banner.hidden = !error && unreachable.length === 0 && !incomplete;
    setText(this.#problem, this.#banner.hidden ? '' : error?.message ?? missing);
    this.#starts = starts;
    this.#next = page.next;
    this.#draw(page[noun] ?? []);
    if (error) setText(this.#status, '');
  }

  /** @param {T[]} rows */
  #draw(rows) {
    const { layout, empty } = this.#source;
    const isOnlyPage = this.#starts.length === 0 && !this.#next;
    const none = isOnlyPage ? this.#query ? 'No results' : empty : 'No results on this page';
    this.#rows = rows;
    this.#drawn.update(rows);
    layout.el.hidden = rows.length === 0;
    this.#status.className = rows.length === 0 ? 'nothing' : 'sr';
    setText(this.#status, rows.length === 0 ? none : `${rows.length} shown`);
    this.#pager.hidden = isOnlyPage;
    setText(this.#pageNumber, `Page ${this.#starts.length + 1}`);
    this.#previous.ariaDisabled = String(this.#starts.length === 0); // a disabled button would lose the focus
    this.#following.ariaDisabled = String(!this.#next);
  }

  /**
   * Moves between the search field and the last button of each row with the arrow keys.
   * @param {KeyboardEvent} event
   */
  #key(event) {
    const target = /** @type {HTMLElement} */ (event.target);
    if (target === this.#search && event.key === 'Enter') this.#searchNow();
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!step) return;
    const rows = [...this.#source.layout.parent.children].filter(lastButton);
    const at = rows.findIndex((row) => row.contains(target));
    if (at < 0 && target !== this.#search && target !== this.el) return;
    event.preventDefault();
    if (at + step < 0) this.#search.focus();
    else lastButton(rows[at + step])?.focus();
  }
}
