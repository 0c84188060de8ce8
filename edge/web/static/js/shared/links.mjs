// Links: the addresses of the web in what people write.

import { LinkifyIt } from '../../lib/linkify-it.mjs';

// UNSPACED matches the scripts in which a word can end without a space.
export const UNSPACED = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\p{sc=Thai}ー]/u;

// A candidate starts outside a word, a host name and an email address.
const START = String.raw`(?<!(?!${UNSPACED.source})[\p{L}\p{N}]|[a-z\d]_|blob:)(?:https?://|(?<![.@/-])www\.)`;
// It ends at what no address has: space, quotes, full-width punctuation, and characters that are not seen or turn the
// direction of writing, which would hide where it leads. Japanese after a slash is a path, but after a Latin letter or
// a digit it is the rest of the sentence.
const END = String.raw`[\s<>"“”„«»\x60\\\p{C}…،؛؟۔、。〈-】〔-〟！-／：-＠［-｀｛-･]|(?<=[a-z\d])${UNSPACED.source}`;
const CANDIDATE = new RegExp(`${START}(?:(?!${END}).)+`, 'giu');
const AFTER = new Set('.,;:!?\'’*_~');

const linkifier = new LinkifyIt({ maxLength: 16_384 });

/**
 * Splits a text into parts. Those that lead somewhere have an href.
 * @param {string} text
 * @returns {{text: string, href?: string}[]}
 */
export function links(text) {
  const parts = [];
  let at = 0;
  CANDIDATE.lastIndex = 0;
  for (let found; (found = CANDIDATE.exec(text));) {
    const link = leadingLink(found[0]);
    if (!link.href) continue;
    if (found.index > at) parts.push({ text: text.slice(at, found.index) });
    parts.push(link);
    at = CANDIDATE.lastIndex = found.index + link.text.length;
  }
  if (at < text.length) parts.push({ text: text.slice(at) });
  return parts;
}

// leadingLink returns the address that a candidate starts with: {text, href}, where href is '' if there is none.
function leadingLink(candidate) {
  const scheme = /^www/i.test(candidate) ? 'https://' : '';
  const url = scheme + trimmed(candidate);
  // The linkifier refuses a host with an underscore, which browsers accept, and links the user name before an @.
  const [origin] = /^\w+:\/\/[\w.:%-]*|/.exec(url);
  const probe = origin.replaceAll('_', 'x') + url.slice(origin.length);
  const match = url[origin.length] !== '@' && linkifier.matchAtStart(probe);
  const text = match ? trimmed(url.slice(scheme.length, match.lastIndex)) : '';
  return { text, href: text && (!scheme || /^www\..+\../i.test(text)) ? hrefOf(scheme + text) : '' };
}

// trimmed leaves out the punctuation and the delimiters of Markdown after an address.
function trimmed(address) {
  let end = address.length;
  while (AFTER.has(address[end - 1])) end--;
  return address.slice(0, end);
}

// hrefOf is where an address leads, '' where it is none: a name before the host only makes
// an address look like another's.
export function hrefOf(address) {
  let url;
  try {
    url = new URL(address);
  } catch {
    return '';
  }
  const web = url.protocol === 'http:' || url.protocol === 'https:';
  return web && /[\p{L}\p{N}]/u.test(url.hostname) && !url.username && !url.password ? url.href : '';
}
