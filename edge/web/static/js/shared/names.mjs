// Compares what people type with the names of people and rooms, also in scripts without spaces.

import { fold } from './fold.mjs';

/** Matches a character of the scripts in which nothing marks the end of a word. */
export const JOINED =
  /(?=\p{L})[\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{sc=Hang}\p{sc=Thai}\p{sc=Lao}\p{sc=Khmer}\p{sc=Myanmar}]/u;

const LONGEST = 512; // UTF-16 units in which a name is looked for
const OPTIONAL_SPACE = new RegExp(`(?<=${JOINED.source}\\p{M}*) (?=${JOINED.source})`, 'gu');
/** A character with its marks. Half-width katakana have letters for marks. */
const CHARACTER = /.[\p{M}\uff9e\uff9f]*/gsu;

/**
 * Returns the form in which a name is compared. "田中 太郎" equals "田中太郎", and a Korean syllable that is still being
 * typed is a prefix of the finished one.
 * @param {string} name
 */
export const keyOf = (name) => fold(name).replace(/\s+/g, ' ').replace(OPTIONAL_SPACE, '').normalize('NFD');

/**
 * Returns a function that tells how many of a text's first characters spell a name, or 0 if none do.
 * @param {string} text
 * @returns {(name: string) => number}
 */
export function lengthsIn(text) {
  /** @type {Map<string, number>} by the key of each beginning of the text */
  const lengths = new Map();
  const characters = text.slice(0, LONGEST).split('\n', 1)[0].matchAll(CHARACTER);
  let key = '';
  return (name) => {
    const wanted = keyOf(name).trim();
    while (key.length < wanted.length && wanted.startsWith(key)) {
      const { value: found } = characters.next();
      if (!found) break;

      const end = found.index + found[0].length;
      key = keyOf(text.slice(0, end)).trimEnd();
      if (!lengths.has(key)) lengths.set(key, end);
    }
    return (wanted && lengths.get(wanted)) || 0;
  };
}

/**
 * Reports whether a word of a name begins with a text. Without spaces, a word may begin at any character.
 * @param {string} name
 * @param {string} typed
 */
export function hasWord(name, typed) {
  const [key, begun] = [keyOf(name), keyOf(typed)];
  if (JOINED.test([...begun][0] ?? '')) return key.includes(begun);
  return ` ${key}`.includes(` ${begun}`);
}
