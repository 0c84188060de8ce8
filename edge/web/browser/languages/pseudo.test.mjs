// In a pseudo-locale, no text bypasses the catalog, and none is cut off.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DESK, launch, PHONE } from '../person.mjs';
import { pseudoCatalog } from './catalogs.mjs';
import { findBroken, findCutOff, findEnglish, findMisdirected, findReordered } from './inspect.mjs';
import { takePeerTour } from './peer_tours.mjs';
import { findUntranslated, NAMES } from './review.mjs';
import { takeTour } from './tour.mjs';

const browser = await launch();
after(() => browser.close());

for (const [where, device] of Object.entries({ desktop: DESK, phone: PHONE })) {
  test(`all text on a ${where} comes from the catalog, and has room to grow`, async () => {
    const problems = await takeTour(browser, {
      name: `pseudo ${where}`,
      device: { ...device, locale: 'ja' }, // whose dates have no Latin letters
      catalog: pseudoCatalog(),
      inspect: findUntranslated,
    });
    assert.deepEqual(problems, []);
  });
}

// pseudo_peers.test.mjs has the other tours.
test('mirrored, the codes of encryption keep their order, and all text comes from the catalog', async () => {
  const options = { name: 'pseudo', locale: 'ar', pair: ['phone', 'desktop'], catalog: pseudoCatalog(), inspect: findUntranslated };
  assert.deepEqual(await takePeerTour(browser, 'encryption', options), []);
});

test('English and clipped labels are found', async () => {
  const page = await browser.newPage();
  await page.setContent(`<p title="Hint">Ñéŵ bob</p><p>Send</p>
    <button style="width: 20px; white-space: nowrap">Šééñð</button><button>Óķ</button>`);
  assert.deepEqual(await page.evaluate(findEnglish, NAMES), ['Hint', 'Send']);
  assert.deepEqual(await page.evaluate(findCutOff, '.none'), ['Šééñð (by button.)']);
});

test('reordered codes, misdirected phrases and broken names are found', async () => {
  const page = await browser.newPage();
  await page.setContent(`<body dir="rtl"><p>12 34</p><p dir="ltr" style="width: 0">56 78</p>
    <bdi>\u2068Edge\u2069 على</bdi><bdi>\u200f\u2068Opera\u2069 على</bdi>
    <div style="width: 0; overflow-wrap: anywhere">bob</div><div>carol</div>`);
  assert.deepEqual(await page.evaluate(findReordered, 'p'), ['1234 (as 3412)']);
  assert.deepEqual(await page.evaluate(findMisdirected), ['\u2068Edge\u2069 على']);
  assert.deepEqual(await page.evaluate(findBroken, 'bob|carol'), ['bob']);
});
