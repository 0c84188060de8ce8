// The formatting within a paragraph: emphasis, code and links. internal/text/markdown/inline.go is the same in Go.

import { hrefOf, links, UNSPACED } from './links.mjs';

/**
 * A piece of text, or an element.
 * @typedef {object} Node
 * @property {string} [text]
 * @property {string} [tag]
 * @property {Node[]} [nodes]
 * @property {string} [href] of a link
 * @property {string} [marker] of an item, as typed
 * @property {string} [language] of a code block
 */

/** Where something other than text may start. */
const SPECIAL = /[\\`*_~[]|https?:\/\/|www\./gi;
const ESCAPE = /\\(?:(?!_\(ツ\)_)[\\`*_~[\]]|[>+.)-](?=[ \t\n]|$)|(?<=\]\\)\()/y;
const LINK = /\[((?:\\.|[^[\]\n\\]|\[(?:\\.|[^[\]\n\\])*\])*)\]\((https?:\/\/(?:[^\s()]|\([^\s()]*\))+)\)/iy;
const RUN = /(.)\1*/y;

/** The elements of each delimiter, from the inside out. */
const TAGS = new Map([
  ['*', ['em']], ['_', ['em']], ['**', ['strong']], ['__', ['strong']], ['***', ['em', 'strong']],
  ['~', ['s']], ['~~', ['s']],
]);

const isWord = (c = '') => /[\p{L}\p{N}\p{M}]/u.test(c) && c !== '\ufe0f';
const isSpacedWord = (c = '') => isWord(c) && !UNSPACED.test(c);

/** Whether a delimiter is common in code and paths, and so needs a clearer word boundary. */
const isStrict = (mark = '') => mark === '*' || mark === '~' || mark[0] === '_';

/**
 * @param {string} mark
 * @param {string} before the character before it
 * @param {string[]} after the characters after it
 */
function canOpen(mark, before, [next = ' ']) {
  if (/\s/.test(next)) return false;
  if (isStrict(mark)) return !isWord(before) && /[ \t\n([{"']|\P{ASCII}/u.test(before);
  return !isSpacedWord(before) && !/[\\)\]]/.test(before);
}

/** @type {typeof canOpen} */
function canClose(mark, before, [next = ' ', second]) {
  if (/[\s\\]/.test(before)) return false;
  if (!isStrict(mark)) return !isSpacedWord(next);
  return !isWord(next) && !/[([]/.test(next) && !(/[./\\]/.test(next) && isWord(second));
}

/**
 * Whether delimiters format their content. They don't in a face, a glob pattern or __init__.
 * @param {string} mark
 * @param {string} content
 */
function isEmphasis(mark, content) {
  const isGlob = /^[./]/.test(content) && /[./]$/.test(content);
  return /[\p{L}\p{N}\p{So}]/u.test(content) && !isGlob && (mark !== '__' || content.includes(' '));
}

/**
 * Joins adjacent texts.
 * @param {Node[]} nodes
 */
function joined(nodes) {
  /** @type {Node[]} */
  const out = [];
  for (const node of nodes) {
    const last = out.at(-1);
    if (last && !last.tag && !node.tag) last.text = `${last.text}${node.text}`;
    else out.push(node);
  }
  return out;
}

/**
 * @param {Node[]} nodes
 * @returns {string}
 */
const textOf = (nodes) => nodes.map((node) => node.text ?? textOf(node.nodes ?? [])).join('');

/**
 * Returns a link. If its text is empty or looks like another address, the real one is shown after it.
 * @param {Node[]} nodes
 * @param {string} href
 * @returns {Node[]}
 */
function honest(nodes, href) {
  const words = textOf(nodes).replace(/\p{Default_Ignorable_Code_Point}/gu, '').trim();
  const isHost = /^[\p{L}\p{N}-]+(\.[\p{L}\p{N}-]+)+(\/\S*)?$/u.test(words);
  const claims = links(words).find((part) => part.href)?.href ?? (isHost ? hrefOf(`https://${words}`) : '');
  if (words && (!claims || new URL(claims).host === new URL(href).host)) return [{ tag: 'a', href, nodes }];
  return [...nodes, { text: ' (' }, { tag: 'a', href, nodes: [{ text: href }] }, { text: ')' }];
}

class Scanner {
  at = 0;
  /** The character before `at`, as far as word boundaries are concerned. */
  before = ' ';
  /** @type {Node[]} */
  nodes = [];
  /**
   * The latest delimiter of each kind that may still be closed: its index in `nodes`, and where its content starts.
   * @type {Map<string, {node: number, end: number}>}
   */
  open = new Map();
  /** @type {Map<number, {text: string, href?: string}>} */
  addresses = new Map();

  /**
   * @param {string} text
   * @param {boolean} hasEscapes
   * @param {boolean} hasLinks
   */
  constructor(text, hasEscapes, hasLinks) {
    this.text = text;
    this.hasEscapes = hasEscapes;
    this.hasLinks = hasLinks;
    let at = 0;
    for (const part of hasLinks ? links(text) : []) {
      if (part.href) this.addresses.set(at, part);
      at += part.text.length;
    }
  }

  scan() {
    while (this.at < this.text.length) {
      const next = this.#match(SPECIAL)?.index ?? this.text.length;
      const c = this.text[this.at];
      if (next > this.at) this.#literal(next - this.at);
      else if (c === '\\') this.#backslash();
      else if (c === '`') this.#code();
      else if (c === '*' || c === '_' || c === '~') this.#delimiter();
      else if (c === '[') this.#link();
      else this.#address();
    }
    return joined(this.nodes);
  }

  /** @param {RegExp} pattern */
  #match(pattern, at = this.at) {
    pattern.lastIndex = at;
    return pattern.exec(this.text);
  }

  #run(at = this.at) {
    return this.#match(RUN, at)?.[0] ?? '';
  }

  /**
   * Appends nodes for the next characters of the text.
   * @param {Node[]} nodes
   * @param {number} length
   */
  #add(nodes, length) {
    this.nodes.push(...nodes);
    this.at += length;
    this.before = [...this.text.slice(Math.max(0, this.at - 2), this.at)].at(-1) ?? ' ';
  }

  /** @param {number} length */
  #literal(length) {
    this.#add([{ text: this.text.slice(this.at, this.at + length) }], length);
  }

  /** Whether code or a link can start here. */
  #canStart() {
    return !isSpacedWord(this.before) && this.before !== '\\';
  }

  #backslash() {
    if (this.hasEscapes && this.#match(ESCAPE)) {
      this.#add([{ text: this.text[this.at + 1] }], 2);
      this.before = '.';
    } else this.#literal(1);
  }

  #code() {
    const ticks = this.#run();
    const start = this.at + ticks.length;
    let end = this.#canStart() ? this.text.indexOf(ticks, start) : -1;
    while (end >= 0 && this.#run(end) !== ticks) end = this.text.indexOf(ticks, end + this.#run(end).length);
    const text = end < 0 ? '' : this.text.slice(start, end);
    if (text.trim()) this.#add([{ tag: 'code', nodes: [{ text }] }], text.length + 2 * ticks.length);
    else this.#literal(ticks.length);
  }

  #link() {
    const [whole = '', words = '', url = ''] = (this.hasLinks && this.#canStart() && this.#match(LINK)) || [];
    const href = url && hrefOf(url);
    if (href) this.#add(honest(new Scanner(words, this.hasEscapes, false).scan(), href), whole.length);
    else this.#literal(1);
  }

  #address() {
    const found = this.addresses.get(this.at);
    if (found) this.#add([{ tag: 'a', href: found.href, nodes: [{ text: found.text }] }], found.text.length);
    else this.#literal(1);
  }

  #delimiter() {
    let mark = this.#run();
    const [one, two] = [this.open.get('*'), this.open.get('**')];
    if (mark === '***' && !this.open.has(mark) && one && two) mark = one.node > two.node ? '*' : '**'; // it closes two
    const after = [...this.text.slice(this.at + mark.length, this.at + mark.length + 4)];
    const opener = this.open.get(mark);
    if (opener && canClose(mark, this.before, after)) {
      this.open.delete(mark);
      if (isEmphasis(mark, this.text.slice(opener.end, this.at))) {
        for (const [inner, { node }] of this.open) if (node > opener.node) this.open.delete(inner);
        let nodes = joined(this.nodes.splice(opener.node).slice(1));
        for (const tag of TAGS.get(mark) ?? []) nodes = [{ tag, nodes }];
        this.#add(nodes, mark.length);
        return;
      }
    }
    const isOpener = TAGS.has(mark) && canOpen(mark, this.before, after);
    this.#literal(mark.length);
    if (!isOpener) return;
    this.open.set(mark, { node: this.nodes.length - 1, end: this.at });
    this.before = ' ';
  }
}

/**
 * Returns the nodes of a paragraph.
 * @param {string} text
 * @param {boolean} hasEscapes whether a backslash escapes a delimiter
 */
export const inline = (text, hasEscapes) => new Scanner(text, hasEscapes, true).scan();
