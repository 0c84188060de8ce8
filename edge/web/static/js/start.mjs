// The entry point. It sets the language, and only then runs the other modules, which the page has preloaded.

import { direction, language, useLanguage } from './shared/i18n.mjs';
import { chooseLanguage, LANGUAGES } from './shared/languages.mjs';
import { forgetCatalog, loadCatalog } from './state/catalog.mjs';
import * as settings from './state/settings.mjs';

/** @type {Record<string, 'h12' | 'h23' | undefined>} by the setting */
const HOUR_CYCLES = { auto: undefined, 12: 'h12', 24: 'h23' };

const chosen = chooseLanguage(navigator.languages, settings.get('language'));
const hourCycle = HOUR_CYCLES[settings.get('clock')];

if (chosen.language === 'en') {
  useLanguage({ ...chosen, hourCycle });
  forgetCatalog();
} else {
  const texts = await loadCatalog(chosen.language);
  const translated = texts && { ...chosen, texts, direction: LANGUAGES[chosen.language].direction };
  useLanguage({ language: 'en', ...translated, hourCycle });
}
Object.assign(document.documentElement, { lang: language, dir: direction });

await import('./app.mjs');
