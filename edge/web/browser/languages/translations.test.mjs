// Each translation fits the screens of a desktop and a phone.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { LANGUAGES } from '../../static/js/shared/languages.mjs';
import { launchForCalls } from '../calls/calling.mjs';
import { DESK, PHONE } from '../person.mjs';
import { catalogOf } from './catalogs.mjs';
import { PAIRS, takePeerTour } from './peer_tours.mjs';
import { takeTour } from './tour.mjs';

const browser = await launchForCalls();
after(() => browser.close());

for (const locale of Object.keys(LANGUAGES).filter((language) => language !== 'en')) {
  const catalog = { ...catalogOf('en'), ...catalogOf(locale) };
  for (const [where, device] of Object.entries({ desktop: DESK, phone: PHONE })) {
    test(`${locale} fits a ${where}`, async () => {
      assert.deepEqual(await takeTour(browser, { name: `${locale} ${where}`, device: { ...device, locale }, catalog }), []);
    });
  }

  for (const tour of ['calls', 'encryption']) {
    for (const pair of PAIRS) {
      test(`${locale} fits the screens of ${tour}, from a ${pair.join(' to a ')}`, async () => {
        assert.deepEqual(await takePeerTour(browser, tour, { name: locale, locale, pair, catalog }), []);
      });
    }
  }
}
