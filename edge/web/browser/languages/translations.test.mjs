// Each translation fits the screens of a desktop and a phone.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { LANGUAGES } from '../../static/js/shared/languages.mjs';
import { DESK, launch, PHONE } from '../person.mjs';
import { catalogOf } from './catalogs.mjs';
import { takeTour } from './tour.mjs';

const browser = await launch();
after(() => browser.close());

for (const locale of Object.keys(LANGUAGES).filter((language) => language !== 'en')) {
  for (const [where, device] of Object.entries({ desktop: DESK, phone: PHONE })) {
    test(`${locale} fits a ${where}`, async () => {
      const catalog = { ...catalogOf('en'), ...catalogOf(locale) };
      assert.deepEqual(await takeTour(browser, { name: `${locale} ${where}`, device: { ...device, locale }, catalog }), []);
    });
  }
}
