// The form in which names and words are compared. The server has the same rules in internal/text/fold.

const ACCENTS = /(?=[\p{Mn}\u0640\u06e5\u06e6])[\u0300-\u036f\u0591-\u05c7\u0610-\u06ed]/gu;
const INVISIBLE = /[\p{Cf}\p{Default_Ignorable_Code_Point}]/gu;
const DIGIT = /\p{Nd}/u;
/** @type {Record<string, string>} what people type instead of letters that Unicode doesn't decompose */
const TYPED = {
  ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', đ: 'd', ł: 'l', ı: 'i', þ: 'th', ð: 'd', ħ: 'h', ς: 'σ',
  '\u0649': '\u064a', '\u06cc': '\u064a', '\u0629': '\u0647', '\u06a9': '\u0643',
};

/** @param {string} character */
function typedFor(character) {
  if (!DIGIT.test(character)) return TYPED[character] ?? character;
  const code = character.codePointAt(0) ?? 0;
  let zero = code; // digits come in runs from 0 to 9, and some runs are adjacent
  while (DIGIT.test(String.fromCodePoint(zero - 1))) zero--;
  return String((code - zero) % 10);
}

/**
 * Returns a text without case, accents, styles and invisible characters. "Straße" becomes "strasse".
 * @param {string} text
 */
export const fold = (text) => text.normalize('NFKD').replace(ACCENTS, '').replace(INVISIBLE, '').toLowerCase()
  .replace(/\P{ASCII}/gu, typedFor).normalize();
