// The languages of the interface, and which of them a browser gets.

/**
 * Each language's own name and its direction, by the name of its catalog in locales.
 * @type {Record<string, {name: string, direction?: 'rtl'}>}
 */
export const LANGUAGES = {
  de: { name: 'Deutsch' },
  en: { name: 'English' },
  es: { name: 'Español' },
  'pt-BR': { name: 'Português (Brasil)' },
  ar: { name: 'العربية', direction: 'rtl' },
  ja: { name: '日本語' },
  'zh-Hans': { name: '简体中文' },
};

/**
 * Returns the language that suits a browser's language tag. The region doesn't matter, but the script does.
 * @param {string} tag
 */
function languageFor(tag) {
  try {
    const wanted = new Intl.Locale(tag).maximize();
    return Object.keys(LANGUAGES).find((language) => {
      const offered = new Intl.Locale(language).maximize();
      return offered.language === wanted.language && offered.script === wanted.script;
    });
  } catch {
    return undefined; // such as en-US@posix
  }
}

/**
 * Chooses the language, and the locale of dates and numbers. Where the browser names a region for that language, such
 * as es-MX, its formats apply. A user who gets English for lack of their own language keeps the browser's formats.
 * @param {readonly string[]} preferred the browser's languages, the best first
 * @param {string} setting a language, or "auto"
 * @returns {{language: string, locale?: string}}
 */
export function chooseLanguage(preferred, setting) {
  const language = setting === 'auto' ? preferred.map(languageFor).find(Boolean) ?? 'en' : setting;
  if (setting === 'auto' && language === 'en') return { language };
  return { language, locale: preferred.find((tag) => languageFor(tag) === language) ?? language };
}
