// The interface's text in the user's language. The English text is its own key in the catalogs, which `make catalogs`
// extracts from the calls of these functions. So they take string literals, with placeholders such as {name}.

/** @typedef {Record<string, string>} Texts the translations in a catalog, by key */
/** @typedef {Record<string, string | number>} Values of placeholders */

const PLACEHOLDER = /\{(\w+)\}/g;

/** Matches a character that has a direction. */
export const STRONG = /[\p{L}\u200e\u200f]/u;
const RIGHT_TO_LEFT =
  /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u202b\u202e\u2067\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/** The language of the interface. */
export let language = 'en';

/** @type {string | undefined} the locale of dates and numbers, unless it is the browser's */
export let locale;

/** @type {'h12' | 'h23' | undefined} the clock that the user has chosen over the locale's */
export let hourCycle;

/** @type {'ltr' | 'rtl'} */
export let direction = 'ltr';

/** @type {Map<string, string>} */
let catalog = new Map();
let pluralRules = new Intl.PluralRules(language);
let numbers = new Intl.NumberFormat();
let comma = ', ';

/**
 * Sets the language. Modules translate their constants when they load, so start.mjs calls this before any other runs.
 * @param {object} choice
 * @param {string} choice.language
 * @param {Texts} [choice.texts]
 * @param {string} [choice.locale]
 * @param {'h12' | 'h23'} [choice.hourCycle]
 * @param {'ltr' | 'rtl'} [choice.direction]
 */
export function useLanguage(choice) {
  ({ language, locale, hourCycle, direction = 'ltr' } = choice);
  catalog = new Map(Object.entries(choice.texts ?? {}));
  pluralRules = new Intl.PluralRules(language);
  numbers = new Intl.NumberFormat(locale);
  comma = new Intl.ListFormat(language).formatToParts(['a', 'b', 'c'])[1].value;
}

/**
 * Translates a label or a whole sentence.
 * @param {string} english
 * @param {Values} [values]
 */
export const t = (english, values) => fill(catalog.get(english) || english, values);

/**
 * Translates a text whose English has several meanings, such as "Call".
 * @param {string} context one word that tells translators the meaning, such as "verb"
 * @param {string} english
 * @param {Values} [values]
 */
export const tAs = (context, english, values) => fill(catalog.get(`${english}_${context}`) || english, values);

/**
 * Translates a text that depends on a number, which is the default value of {count}.
 * @param {number} count
 * @param {string} one the English for 1
 * @param {string} other the English for other numbers
 * @param {Values} [values]
 */
export function plural(count, one, other, values) {
  return fill(pluralForm(other, count) || (count === 1 ? one : other), { count, ...values });
}

/**
 * Translates a sentence with elements in it, such as a link, and returns its parts. The translation stays text.
 * @param {string} english
 * @param {Record<string, string | number | Node>} values
 * @returns {(string | Node)[]}
 */
export function rich(english, values) {
  const text = catalog.get(english) || english;
  const parts = text.split(PLACEHOLDER).map((part, i) => { // every second one is a placeholder's name
    if (i % 2 === 0) return part;
    const value = values[part] ?? '';
    return typeof value === 'object' ? value : show(value);
  });

  const [start, ...rest] = parts;
  return [markFor(text, parts.filter((part) => typeof part === 'string').join('')) + start, ...rest];
}

/**
 * Translates a sentence that the server has worded.
 * @param {string} english
 * @param {string} [id] its text ID, if it has one
 * @param {Values} [values]
 */
export function fromServer(english, id = '', values = {}) {
  const count = Number(values.count);
  if (Number.isNaN(count)) return fill(catalog.get(id) ?? '', values) || english;
  return fill(pluralForm(id, count) || catalog.get(id) || '', { ...values, count }) || english;
}

/**
 * Joins names or phrases, as in "a, b, and c".
 * @param {string[]} items
 * @param {Intl.ListFormatType} [type] "disjunction" for "or"
 */
export const list = (items, type = 'conjunction') => new Intl.ListFormat(language, { type }).format(items.map(isolate));

/**
 * Joins names without a final "and", as in "a, b, c", so that the list can go on.
 * @param {string[]} items
 */
export const shortList = (items) => items.map(isolate).join(comma);

/** @param {number} n */
export const number = (n) => numbers.format(n);

/**
 * Reports whether a text has characters that run from right to left.
 * @param {string} text
 */
export const hasRightToLeft = (text) => RIGHT_TO_LEFT.test(text);

/**
 * Keeps a name or other user text from reordering the sentence around it, as a bdi element does.
 * @param {string} text
 */
export function isolate(text) {
  const mayReorder = direction === 'rtl' || hasRightToLeft(text);
  return mayReorder && text ? `\u2068${text}\u2069` : text;
}

/**
 * @param {string} key
 * @param {number} count
 */
const pluralForm = (key, count) => catalog.get(`${key}_${pluralRules.select(count)}`) || catalog.get(`${key}_other`);

/** @param {string | number} value */
const show = (value) => (typeof value === 'number' ? number(value) : isolate(String(value)));

/**
 * @param {string} text
 * @param {Values} [values]
 */
function fill(text, values) {
  if (!values) return text;
  const filled = text.replace(PLACEHOLDER, (_, name) => show(values[name] ?? ''));
  return markFor(text, filled) + filled;
}

/**
 * Returns the invisible mark that gives a sentence its own direction, if it begins with a name in another one.
 * dir="auto" and bdi elements go by the first letter, even if that is isolated.
 * @param {string} text with its placeholders
 * @param {string} filled
 */
function markFor(text, filled) {
  if (!hasRightToLeft(filled)) return '';

  const words = text.replace(PLACEHOLDER, '');
  const [first = ''] = STRONG.exec(filled) ?? [];
  if (!STRONG.test(words) || hasRightToLeft(words) === hasRightToLeft(first)) return '';
  return hasRightToLeft(words) ? '\u200f' : '\u200e';
}
