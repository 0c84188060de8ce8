// The settings for the interface's language and for the clock. They apply when the page loads.

import { select } from '../dialogs/controls.mjs';
import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { LANGUAGES } from '../shared/languages.mjs';
import * as settings from '../state/settings.mjs';

/** Returns the fields, and an offer to reload that appears after a change. Reloading at once would end a call. */
export function languageAndTime() {
  const status = h('div', { role: 'status' });
  const offerReload = () => status.replaceChildren(h('div', { class: 'action-row' },
    h('p', { class: 'hint' }, t('Reload Parley to apply this change.')),
    h('button', { class: 'secondary', type: 'button', onclick: () => location.reload() }, t('Reload'))));

  const names = Object.entries(LANGUAGES).map(([language, { name }]) => [language, name]);
  const fields = {
    language: select(t('Language'), t('Translations were made by a model, and may contain mistakes.'),
      [['auto', t('Same as browser')], ...names]),
    clock: select(t('Time format'), '',
      [['auto', t('Automatic')], ['12', t('12-hour clock')], ['24', t('24-hour clock')]]),
  };
  for (const [name, { input }] of Object.entries(fields)) {
    input.value = settings.get(name);
    input.addEventListener('change', () => {
      settings.set(name, input.value);
      offerReload();
    });
  }
  for (const option of [...fields.language.input.options].slice(1)) option.lang = option.value;

  return [fields.language.el, fields.clock.el, status];
}
