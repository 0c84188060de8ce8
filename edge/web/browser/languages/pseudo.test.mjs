// In a pseudo-locale, no text bypasses the catalog, and none is cut off.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { DESK, launch, PHONE } from '../person.mjs';
import { pseudoCatalog } from './catalogs.mjs';
import { findCutOff, findEnglish } from './inspect.mjs';
import { takeTour } from './tour.mjs';

/** Matches names, an event's ID, and the letter of a shortcut. */
const NAMES = /Parley|UTC|alice|bob|carol|us-east|eu-west|ap-south|@example\.net|k3f9ab|\+[A-Z]\b/.source;

const browser = await launch();
after(() => browser.close());

for (const [where, device] of Object.entries({ desktop: DESK, phone: PHONE })) {
  test(`all text on a ${where} comes from the catalog, and has room to grow`, async () => {
    const problems = await takeTour(browser, {
      name: `pseudo ${where}`,
      device: { ...device, locale: 'ja' }, // whose dates have no Latin letters
      catalog: pseudoCatalog(),
      inspect: async (page) => (await page.evaluate(findEnglish, NAMES)).map((text) => `not translated: ${text}`),
    });
    assert.deepEqual(problems, []);
  });
}

test('English and clipped labels are found', async () => {
  const page = await browser.newPage();
  await page.setContent(`<p title="Hint">Ñéŵ bob</p><p>Send</p>
    <button style="width: 20px; white-space: nowrap">Šééñð</button><button>Óķ</button>`);
  assert.deepEqual(await page.evaluate(findEnglish, NAMES), ['Hint', 'Send']);
  assert.deepEqual(await page.evaluate(findCutOff, '.none'), ['Šééñð (by button.)']);
});
