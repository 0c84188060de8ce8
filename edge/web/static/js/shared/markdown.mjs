// Markdown as people type it in a chat: nothing that was typed disappears, except delimiters at word boundaries. The
// result is a tree of plain values, so no text of a user can become markup.
//
// docs/reference/formatting.md has the rules. internal/text/markdown is the same parser in Go, and its testdata tests both.

import { hasRightToLeft } from './i18n.mjs';
import { inline } from './markdown_inline.mjs';

/** @import { Node } from './markdown_inline.mjs' */

/**
 * What applies to a whole message. In a diff, which has a line that starts with "+ ", "- " is no bullet.
 * @typedef {{hasEscapes: boolean, isDiff: boolean}} Dialect
 */

/**
 * A block, and how many lines it has.
 * @typedef {{node: Node, used: number}} Block
 */

const CACHED = 500; // texts
const MAX_DEPTH = 8; // of quotes and lists; deeper markers are text

const FENCE = /^ {0,3}(?:(`{3,})(.*)|(~~~)([a-z]*))$/s;
const LANGUAGE = /^[a-z][a-z0-9+#-]{0,15}$/;
const QUOTE = /^ {0,3}>(?: |$)/;
const ITEM = /^( {0,3})([-*]|[1-9]?\d\.) +/;
const NO_ITEM = /^(?:[-*](?: |$)|\s*$)/; // after the marker, as in a cron schedule
const BLOCKS = new Set(['p', 'li', 'pre', 'blockquote', 'ul', 'ol']);

/**
 * Parses lines, which it may change.
 * @param {string[]} lines
 * @param {Dialect} dialect
 * @returns {Node[]}
 */
function blocks(lines, dialect, depth = 0) {
  const nodes = [];
  let paragraph = [];
  let isInCode = false; // the paragraph has an open ```, which a later line may close
  const endParagraph = () => {
    if (paragraph.length > 0) nodes.push({ tag: 'p', nodes: inline(paragraph.join('\n'), dialect.hasEscapes) });
    paragraph = [];
    isInCode = false;
  };
  for (let at = 0; at < lines.length;) {
    const line = lines[at];
    const nested = () => depth < MAX_DEPTH && (quote(lines, at, dialect, depth) ?? item(lines, at, dialect, depth));
    const { node, used = 1 } = (!isInCode && (codeBlock(lines, at) ?? nested())) || {};
    if (node || !line.trim()) endParagraph();
    else {
      paragraph.push(line);
      if (line.split('```').length % 2 === 0) isInCode = !isInCode;
    }
    if (node?.nodes[0].tag === 'li' && nodes.at(-1)?.tag === node.tag) nodes.at(-1).nodes.push(...node.nodes);
    else if (node) nodes.push(node);
    at += used;
  }
  endParagraph();
  return nodes;
}

/** @returns {Block | null} the quote that starts at a line */
function quote(lines, at, dialect, depth) {
  if (!QUOTE.test(lines[at]) || !lines[at].replace(QUOTE, '').trim()) return null;
  const inner = [];
  for (let i = at; i < lines.length && QUOTE.test(lines[i]); i++) inner.push(lines[i].replace(QUOTE, ''));
  return { node: { tag: 'blockquote', nodes: blocks(inner, dialect, depth + 1) }, used: inner.length };
}

/** @returns {Block | null} a list of the item that starts at a line, which includes the indented lines below it */
function item(lines, at, dialect, depth) {
  const [start, outer, marker] = ITEM.exec(lines[at]) ?? [];
  if (!start || NO_ITEM.test(lines[at].slice(start.length)) || (dialect.isDiff && marker === '-')) return null;
  const inner = [lines[at].slice(start.length)];
  for (let i = at + 1; i < lines.length; i++) {
    const indent = lines[i].search(/[^ ]|$/);
    if (indent < outer.length + 2) break;
    inner.push(lines[i].slice(Math.min(indent, start.length)));
  }
  const li = { tag: 'li', marker, nodes: blocks(inner, dialect, depth + 1) };
  return { node: { tag: marker.length > 1 ? 'ol' : 'ul', nodes: [li] }, used: inner.length };
}

/** @returns {Block | null} the code that starts at a line. Text after the closing fence stays in `lines`. */
function codeBlock(lines, at) {
  const [, ticks, afterTicks, tildes, afterTildes] = FENCE.exec(lines[at]) ?? [];
  const fence = ticks ?? tildes;
  const first = (afterTicks ?? afterTildes)?.trim();
  if (!fence || first.includes(fence)) return null;
  const code = [];
  let after = '';
  let end = at + 1;
  for (; end < lines.length; end++) {
    const line = lines[end].trimEnd();
    if (line.trimStart().startsWith(`${fence} `)) {
      after = line.trimStart().slice(fence.length + 1);
      break;
    }
    if (line.endsWith(fence)) {
      if (line.trim() !== fence) code.push(line.slice(0, -fence.length));
      end++;
      break;
    }
    code.push(lines[end]);
  }
  const hasCode = code.some((line) => line.trim());
  if (!hasCode && !first) return null;
  const language = hasCode && LANGUAGE.test(first) ? first : '';
  if (first && !language) code.unshift(first);
  if (after) lines[end] = after;
  return { node: { tag: 'pre', language, nodes: [{ text: code.join('\n') }] }, used: end - at };
}

const known = new Map(); // dialect and text -> its tree

/**
 * Returns the blocks of a text. Callers do not change them.
 * @param {string} text
 * @param {string} [author] who wrote it: for a forwarded message, the original author. Only bots have escapes.
 * @returns {Node[]}
 */
export function parse(text, author = '') {
  const hasEscapes = author.lastIndexOf(':') > 0;
  const key = `${hasEscapes} ${text}`;
  let nodes = known.get(key);
  if (nodes) return nodes;
  nodes = blocks(text.split(/\r?\n/), { hasEscapes, isDiff: `\n${text}`.includes('\n+ ') });
  if (known.size >= CACHED) known.delete(known.keys().next().value);
  known.set(key, nodes);
  return nodes;
}

/**
 * Reports whether a node is a URL, a room's name or code, which run in their own direction in any sentence.
 * @param {Node} node
 */
export function hasOwnDirection({ tag, nodes = [] }) {
  const isAddress = tag === 'a' && /^(?:#|https?:|www\.)/i.test(nodes[0]?.text ?? '');
  return isAddress || tag === 'code' || tag === 'pre';
}

/**
 * Returns a text without its marks, in one line. It keeps the numbers of a list, and the tildes of struck text,
 * without which it could mean the opposite. Beside right-to-left text, it isolates what has its own direction.
 * @param {string} text
 * @param {string} [author] as for `parse`
 */
export function plain(text, author) {
  const mayReorder = hasRightToLeft(text);
  const line = (node) => {
    const { tag, text: words, nodes, marker = '', language = '' } = node;
    const content = words ?? nodes.map(line).join('');
    const inside = mayReorder && hasOwnDirection(node) ? `\u2068${content}\u2069` : content;
    if (tag === 's') return `~${inside}~`;
    return BLOCKS.has(tag) ? `${marker.length > 1 ? marker : language} ${inside} ` : inside;
  };
  return parse(text, author).map(line).join('').replace(/\s+/g, ' ').trim();
}

/**
 * Returns who wrote the text of a message in the timeline.
 * @param {{forwarded?: string, event: {from: string}}} message
 */
export const authorOf = ({ forwarded, event }) => forwarded || event.from;

/**
 * Replaces the matches of a global pattern, except in code and links.
 * @param {string} text
 * @param {RegExp} pattern
 * @param {(match: string) => string} replace
 */
export function replaceInProse(text, pattern, replace) {
  // The parser keeps no positions, so each match gets a number, by which it is found in the tree.
  let count = 0;
  /** @type {(node: import('./markdown_inline.mjs').Node) => string} */
  const prose = ({ text: words, tag = '', nodes = [] }) =>
    words ?? (['code', 'pre', 'a'].includes(tag) ? '' : nodes.map(prose).join(' '));
  const inProse = parse(text.replace(pattern, () => `:${count++}\u2063:`)).map(prose).join(' ');
  count = 0;
  return text.replace(pattern, (match) => (inProse.includes(`:${count++}\u2063:`) ? replace(match) : match));
}

/**
 * Reports whether a text ends within a code block that it has not closed.
 * @param {string} text
 */
export function endsInCode(text) {
  let fence = '';
  for (const line of text.split('\n')) {
    if (fence) {
      if (line.trimEnd().endsWith(fence) || line.trimStart().startsWith(`${fence} `)) fence = '';
      continue;
    }
    const [, ticks, afterTicks, tildes] = FENCE.exec(line) ?? [];
    if (ticks ? !afterTicks.includes(ticks) : tildes) fence = ticks ?? tildes;
    else if (line.split('```').length % 2 === 0) fence = '```'; // it opens within a paragraph
  }
  return fence !== '';
}
