// What a translated catalog must keep of the English one. Catalogs are flat, and name plural forms as i18next does:
// the key, an underscore and a category of CLDR.

/** @typedef {Record<string, string>} Catalog */

const CATEGORIES = ['zero', 'one', 'two', 'few', 'many', 'other'];
const PLURAL_FORM = new RegExp(`^(.*)_(${CATEGORIES.join('|')})$`, 's');

/** @param {string} text */
export const placeholdersIn = (text) => [...text.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);

/** @type {(key: string) => string} the key of the English entry that a translation stands for */
const sourceOf = (key) => key.replace(PLURAL_FORM, '$1_other');

/** @type {(english: Catalog) => string[]} one key for each text */
const keysOf = (english) => [...new Set(Object.keys(english).map(sourceOf))];

/**
 * Returns how many of the numbers up to 1,000 take each of a language's plural forms.
 * @param {string} language
 */
function pluralFormsOf(language) {
  const rules = new Intl.PluralRules(language);
  const selected = Array.from({ length: 1001 }, (_, n) => rules.select(n));
  const categories = CATEGORIES.filter((name) => rules.resolvedOptions().pluralCategories.some((c) => c === name));
  return new Map(categories.map((name) => [name, selected.filter((category) => category === name).length]));
}

/**
 * Returns the keys of the texts that appear in English. Translation tools write an empty text for those.
 * @param {Catalog} english
 * @param {Catalog} catalog
 */
export const missingKeys = (english, catalog) => keysOf(english).filter((key) => !catalog[key]);

/**
 * Returns the translations that are still used, in the order of the English catalog.
 * @param {Catalog} english
 * @param {Catalog} catalog
 * @param {string} language
 * @returns {Catalog}
 */
export function inOrderOf(english, catalog, language) {
  const categories = [...pluralFormsOf(language).keys()];
  const keys = keysOf(english).flatMap((key) => {
    const [, base] = PLURAL_FORM.exec(key) ?? [];
    return base ? categories.map((category) => `${base}_${category}`) : key;
  });
  return Object.fromEntries(keys.filter((key) => catalog[key]).map((key) => [key, catalog[key]]));
}

/**
 * Returns what is wrong with one translation.
 * @param {string} source the English text
 * @param {unknown} text
 * @param {boolean} mayOmitCount true for a plural form of a single number, which a word can express
 */
function checkText(source, text, mayOmitCount) {
  if (typeof text !== 'string') return ['must be a string'];
  const wanted = placeholdersIn(source);
  const found = placeholdersIn(text);
  const lacking = wanted.filter((name) => !found.includes(name) && !(mayOmitCount && name === 'count'));
  return [
    ...lacking.map((name) => `lacks {${name}}`),
    ...found.filter((name) => !wanted.includes(name)).map((name) => `has {${name}}, which the English text lacks`),
    ...(/[{}]/.test(text.replace(/\{\w+\}/g, '')) ? ['has a brace outside a placeholder such as {name}'] : []),
  ];
}

/**
 * Returns a line for each problem of a catalog. A missing text is none, but a missing plural form is.
 * @param {Catalog} english
 * @param {Catalog} catalog
 * @param {string} language
 */
export function checkTranslations(english, catalog, language) {
  const forms = pluralFormsOf(language);
  const problems = new Set(catalog._note ? [] : ['"_note" must say who made and reviewed the translation']);

  for (const [key, text] of Object.entries(catalog).filter(([, value]) => value !== '')) {
    const [, base, category] = PLURAL_FORM.exec(key) ?? [];
    if (!Object.hasOwn(english, sourceOf(key))) {
      problems.add(`"${key}" isn't used: run make catalogs`);
      continue;
    }
    if (category && !forms.has(category)) problems.add(`"${key}": the forms are ${[...forms.keys()].join(', ')}`);

    const mayOmitCount = forms.get(category) === 1;
    for (const problem of checkText(english[sourceOf(key)], text, mayOmitCount)) problems.add(`"${key}" ${problem}`);

    for (const [form, numbers] of base ? forms : []) {
      const isNeeded = numbers > 0 || form === 'other';
      if (isNeeded && !catalog[`${base}_${form}`]) problems.add(`"${base}_${form}" is missing`);
    }
  }
  return [...problems];
}
