// The names of devices. A name is signed and reaches the user's other devices, so it is stored in English, and
// translated where it is shown.

import { t } from '../shared/i18n.mjs';

/** @type {[RegExp, string][]} The first match counts. */
const BROWSERS = [[/Edg/, 'Edge'], [/Firefox|FxiOS/, 'Firefox'], [/Chrome|CriOS/, 'Chrome'], [/Safari/, 'Safari']];
/** @type {[RegExp, string][]} */
const SYSTEMS = [
  [/iPhone/, 'iPhone'], [/iPad/, 'iPad'], [/Android/, 'Android'], [/Mac/, 'macOS'], [/Windows/, 'Windows'],
  [/CrOS/, 'ChromeOS'], [/Linux/, 'Linux'],
];

/** Returns the name under which this device is stored. */
export function thisDevice() {
  const [browser = 'Browser', system] = [BROWSERS, SYSTEMS]
    .map((names) => names.find(([pattern]) => pattern.test(navigator.userAgent))?.[1]);
  return { name: system ? `${browser} on ${system}` : browser };
}

/**
 * Returns a device's name in the user's language. A name that `thisDevice` can't have chosen stays as it is.
 * @param {string} name
 */
export function deviceLabel(name) {
  if (name === 'Browser') return t('Browser');

  const [, browser, system] = /^(\w+) on (\w+)$/.exec(name) ?? [];
  if (!SYSTEMS.some(([, known]) => known === system)) return name;
  if (browser === 'Browser') return t('Browser on {system}', { system });
  return BROWSERS.some(([, known]) => known === browser) ? t('{browser} on {system}', { browser, system }) : name;
}
