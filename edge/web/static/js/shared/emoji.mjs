// Emoji by name, and by codes such as :+1:. The list (lib/emoji.txt) is loaded when it is first needed.

import { replaceInProse } from './markdown.mjs';
import { transfer } from './transfer.mjs';

const LIST = new URL('../../lib/emoji.txt', import.meta.url);
const RECENT = 24;
// Adjacent codes, but not in 10:100:5 or std::thread::spawn.
const CODES = /(?<![A-Za-z0-9:])(?::[a-z0-9_+-]+:)+(?!:?[A-Za-z0-9])/g;
// A skin tone belongs right after the person, also in a sequence such as a woman and a laptop.
const TONED = /(\p{Emoji_Modifier_Base})\ufe0f?((?:\u200d\p{Extended_Pictographic}\ufe0f?)*)(\p{Emoji_Modifier})/gu;
const SKIN_TONE = /^skin-tone-([2-6])$/;

let loading = null;

// load returns the groups of emoji: [[{emoji, name, words, codes}]]. It can be called again after a failure.
export function load() {
  loading ??= transfer(LIST).then((response) => {
    if (!response.ok) throw new Error('the list of emoji could not be loaded');
    return response.text();
  }).then(parse).catch((error) => {
    loading = null;
    throw error;
  });
  return loading;
}

export function parse(text) {
  return text.trim().split('\n\n').map((group) => group.split('\n').map((line) => {
    const [emoji, name, words = '', codes = ''] = line.split('\t');
    return { emoji, name, words, codes: codes.split(' ').filter(Boolean) };
  }));
}

// search returns the emoji whose code is a query, then those whose name, code or other words have a part that begins
// with each word of it.
export function search(groups, query) {
  const wanted = query.normalize('NFKC').toLowerCase().split(/[\s_]+/).filter(Boolean);
  const has = (text) => wanted.every((word) => ` ${text.toLowerCase()}`.includes(` ${word}`));
  const all = groups.flat();
  return [...new Set([
    ...all.filter(({ codes }) => codes.includes(query)),
    ...all.filter(({ name }) => has(name)),
    ...all.filter(({ codes }) => has(codes.join(' ').replaceAll('_', ' '))),
    ...all.filter(({ name, words }) => has(`${name} ${words}`)),
  ])];
}

/**
 * Reports whether a text may contain codes, and so whether `withEmoji` needs the list.
 * @param {string} text
 */
export const hasCodes = (text) => text.search(CODES) >= 0;

/**
 * Returns a message with emoji in place of their codes. Unknown codes stay, and so does anything in code or a link.
 * @param {string} text
 * @param {{emoji: string, codes: string[]}[][]} groups
 */
export function withEmoji(text, groups) {
  const all = groups.flat();
  const emojiOf = (name) => {
    const tone = SKIN_TONE.exec(name)?.[1];
    if (tone) return String.fromCodePoint(0x1f3fb + Number(tone) - 2);
    return all.find(({ codes }) => codes.includes(name))?.emoji ?? `:${name}:`;
  };
  const convert = (codes) => codes.slice(1, -1).split('::').map(emojiOf).join('').replace(TONED, '$1$3$2');
  return replaceInProse(text, CODES, convert);
}

// recent returns the emoji that this browser's user chose last.
export function recent(store) {
  return store.get('emoji') ?? [];
}

export function used(store, emoji) {
  store.set('emoji', [emoji, ...recent(store).filter((e) => e !== emoji)].slice(0, RECENT));
}
