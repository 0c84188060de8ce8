// The catalogs of the web client, and a pseudo-locale.

import { readFileSync } from 'node:fs';

/** @type {(language: string) => Record<string, string>} */
export const catalogOf = (language) => (
  JSON.parse(readFileSync(new URL(`../../static/locales/${language}.json`, import.meta.url), 'utf8')));

const PLAIN = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ';
const ACCENTED = 'áƀçðéƒĝĥíĵķĺɱñóþɋŕšţúṽŵẋýžÁƁÇÐÉƑĜĤÍĴĶĹṀÑÓÞɊŔŠŢÚṼŴẊÝŽ';

/**
 * Returns a text without ASCII letters, and about a third longer, as German is. Its placeholders stay.
 * @param {string} english
 */
const disguise = (english) => english.replace(/\{\w+\}|[a-z]/gi, (found) => {
  if (found.length > 1) return found;
  return ACCENTED[PLAIN.indexOf(found)].repeat('aeiou'.includes(found) ? 2 : 1);
});

/** Returns a catalog that disguises every text. */
export const pseudoCatalog = () => (
  Object.fromEntries(Object.entries(catalogOf('en')).map(([key, english]) => [key, disguise(english)])));
