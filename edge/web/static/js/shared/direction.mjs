// The direction of what users write. As with dir="auto", the first letter decides, but not that of a mention, a room's
// name, a URL or code: those are in their own script, whatever the language of the sentence is.

import { hasRightToLeft, STRONG } from './i18n.mjs';
import { hasOwnDirection, parse } from './markdown.mjs';
import { lengthsIn } from './names.mjs';

/** @import { Node } from './markdown_inline.mjs' */

/** @typedef {'ltr' | 'rtl' | 'auto'} Direction a value of the dir attribute; "auto" if no letter decides */

const ISOLATED = /[\u2066-\u2068][^\u2066-\u2069]*\u2069/g;
const SIGN = /(?<![A-Za-z0-9])[@＠#＃]/;
const WORD = /^(?:[\w.:@-]+|[\p{L}\p{M}\p{N}_-]*)/u;
const MARKS = { ltr: '\u200e', rtl: '\u200f', auto: '' };

/**
 * Returns the direction that dir="auto" gives a text.
 * @param {string} text
 * @returns {Direction}
 */
export function firstDirection(text) {
  const [letter] = STRONG.exec(text) ?? [];
  if (!letter) return 'auto';
  return hasRightToLeft(letter) ? 'rtl' : 'ltr';
}

/**
 * Returns the direction of a text without formatting.
 * @param {string} text
 * @param {string[]} names
 */
function directionOfProse(text, names) {
  let rest = text.replace(ISOLATED, '');
  for (let at = rest.search(SIGN); at >= 0 && !STRONG.test(rest.slice(0, at)); at = rest.search(SIGN)) {
    rest = rest.slice(at + 1);
    rest = rest.slice(Math.max(WORD.exec(rest)?.[0].length ?? 0, ...names.map(lengthsIn(rest))));
  }
  return firstDirection(rest);
}

/**
 * Returns the direction of some parsed Markdown.
 * @param {Node[]} nodes
 * @param {string[]} names as for `directionOf`
 * @returns {Direction}
 */
export function directionOfNodes(nodes, names) {
  for (const node of nodes) {
    if (hasOwnDirection(node)) continue;

    const { text, nodes: inside = [] } = node;
    const direction = text === undefined ? directionOfNodes(inside, names) : directionOfProse(text, names);
    if (direction !== 'auto') return direction;
  }
  return 'auto';
}

/**
 * Returns the direction of a message or a draft.
 * @param {string} text Markdown
 * @param {string[]} [names] those that may follow an @ or a #. Of any other name, only the first word is skipped
 */
export const directionOf = (text, names = []) => directionOfNodes(parse(text), names);

/**
 * Returns a line that dir="auto", a bdi element and a notification show in a given direction. It begins with an
 * invisible mark if its first letter would mislead them.
 * @param {string} line
 * @param {Direction} direction
 */
export const directed = (line, direction) =>
  (hasRightToLeft(line) && firstDirection(line) !== direction ? MARKS[direction] + line : line);
