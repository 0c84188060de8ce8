// The names of devices, which the server and e2e/device_names.mjs store in English.

import { t } from './i18n.mjs';

const BROWSERS = 'Browser|Chrome|Edge|Firefox|Opera|Safari|Samsung Internet';
const SYSTEMS = 'Android|ChromeOS|iPad|iPhone|Linux|macOS|Windows';
const DEVICE_NAME = new RegExp(`^(${BROWSERS}) on (${SYSTEMS})$`);

/**
 * Translates a name such as "Firefox on Linux". One that a user has chosen stays as it is.
 * @param {string} name
 */
export function deviceLabel(name) {
  if (name === 'Browser') return t('Browser');
  if (name === 'Unknown device') return t('Unknown device');

  const [, browser, system] = DEVICE_NAME.exec(name) ?? [];
  if (browser === 'Browser') return t('Browser on {system}', { system });
  return browser ? t('{browser} on {system}', { browser, system }) : name;
}
