// Measures what a signed-in user's browser needs until a new message is readable, on distant and narrow networks.

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { launch, Person } from '../person.mjs';
import { startDistance } from './distance.mjs';
import { actAs, NODE, tokenOf, TRUST } from './node.mjs';
import { untilStored } from './stored.mjs';

const MAX_TRIPS = 12;
const LETTERS = 150;

// Repeated text would compress too well.
const docs = new URL('../../../../docs/operate/', import.meta.url);
const prose = readdirSync(docs).filter((name) => name.endsWith('.md'))
  .flatMap((name) => readFileSync(new URL(name, docs), 'utf8').match(/^[A-Z][^`[]*?$/gm) ?? []).join(' ');
const passage = (n) => prose.slice((n * LETTERS) % (prose.length - LETTERS)).slice(0, LETTERS);

/**
 * Creates a user with a number of rooms, and a browser profile.
 * @param {import('node:test').TestContext} t
 * @param {number} size
 * @param {string} [language] of the interface
 */
async function readerOf(t, size, language = 'en') {
  const user = `reader${size}${language}`;
  await actAs(user);
  const writer = await actAs(`writer${size}${language}`);
  let conv;
  for (let n = 0; n < size; n++) {
    conv = await writer.create({ kind: 'room', name: `Room ${n}`, members: [user] });
    await writer.say(conv, passage(n));
  }
  const profile = mkdtempSync(join(tmpdir(), 'profile-'));
  t.after(() => rmSync(profile, { recursive: true }));
  return {
    /**
     * Posts a message, starts the browser, and returns what it needed to show the message.
     * @param {Awaited<ReturnType<typeof startDistance>>} network
     * @param {string} text
     */
    async start(network, text) {
      await writer.say(conv, text);
      network.reset();
      const context = await launch({ profile, serviceWorkers: 'allow', args: [TRUST, network.flag] });
      try {
        const routes = (page) => page.addInitScript((stored) => {
          Object.assign(localStorage, stored);
        }, { 'parley.token': JSON.stringify(tokenOf(user)), 'parley.language': language });
        const options = { context, routes, enter: () => {}, offline: true };
        const { page } = await Person.open(null, user, `${NODE}/#conv=${conv}`, options);
        const isShown = (news) => document.querySelector('[role=log]')?.textContent.includes(news);
        await page.waitForFunction(isShown, text, { timeout: 120_000 });
        const needed = { ...network.totals(), seconds: await page.evaluate(() => performance.now() / 1000) };
        await untilStored(page, text);
        return needed;
      } finally {
        await context.close();
      }
    },
  };
}

for (const [size, language] of [[10, 'en'], [10, 'de'], [1000, 'en']]) {
  test(`a start in ${language} with ${size} conversations takes at most ${MAX_TRIPS} round trips`, async (t) => {
    const reader = await readerOf(t, size, language);
    const distance = await startDistance(NODE, 600);
    for (const start of ['cold', 'warm']) {
      const { trips, bytes } = await reader.start(distance, `News for the ${start} start`);
      t.diagnostic(`${start}, ${language}, ${size} conversations: ${trips} round trips, ${Math.round(bytes / 1000)} KB`);
      assert.ok(trips <= MAX_TRIPS, `${trips} round trips`);
    }
  });
}

test('the stored app gets online with 200 conversations within 10 s at 64 kbit/s, and at 16 kbit/s too', async (t) => {
  const reader = await readerOf(t, 200);
  const network = await startDistance(NODE, 0);
  await reader.start(network, 'News on a fast network');
  for (const [kbit, maxSeconds] of [[64, 10], [16, 60]]) {
    network.limit(kbit);
    const { seconds, bytes } = await reader.start(network, `News at ${kbit} kbit/s`);
    t.diagnostic(`warm, 200 conversations, ${kbit} kbit/s: ${seconds.toFixed(1)} s, ${Math.round(bytes / 1000)} KB`);
    assert.ok(seconds <= maxSeconds, `${seconds} s`);
  }
});
