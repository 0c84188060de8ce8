// In a mirrored pseudo-locale, the screens of calls, direct connections and encryption take all text from the catalog,
// and cut off none.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { launchForCalls } from '../calls/calling.mjs';
import { pseudoCatalog } from './catalogs.mjs';
import { PAIRS, takePeerTour } from './peer_tours.mjs';
import { findUntranslated } from './review.mjs';

const browser = await launchForCalls();
after(() => browser.close());

for (const tour of ['calls', 'encryption']) {
  for (const pair of PAIRS) {
    test(`all text of ${tour} comes from the catalog and has room, from a ${pair.join(' to a ')}`, async () => {
      const options = { name: 'pseudo', locale: 'ar', pair, catalog: pseudoCatalog(), inspect: findUntranslated };
      assert.deepEqual(await takePeerTour(browser, tour, options), []);
    });
  }
}
