// Measures what a signed-in user's browser needs until a new message is readable, 600 ms from the node.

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

const distance = await startDistance(NODE, 600);

for (const size of [10, 1000]) {
  test(`a start with ${size} conversations takes at most ${MAX_TRIPS} round trips`, async (t) => {
    const user = `reader${size}`;
    await actAs(user);
    const writer = await actAs(`writer${size}`);
    let conv;
    for (let n = 0; n < size; n++) {
      conv = await writer.create({ kind: 'room', name: `Room ${n}`, members: [user] });
      await writer.say(conv, passage(n));
    }
    const profile = mkdtempSync(join(tmpdir(), 'profile-'));
    t.after(() => rmSync(profile, { recursive: true }));
    for (const start of ['cold', 'warm']) {
      const text = `News for the ${start} start`;
      await writer.say(conv, text);
      distance.reset();
      const context = await launch({ profile, serviceWorkers: 'allow', args: [TRUST, distance.flag] });
      try {
        const routes = (page) => page.addInitScript((token) => {
          localStorage.setItem('parley.token', JSON.stringify(token));
        }, tokenOf(user));
        const options = { context, routes, enter: () => {}, offline: true };
        const { page } = await Person.open(null, user, `${NODE}/#conv=${conv}`, options);
        await page.waitForFunction((news) => document.querySelector('[role=log]')?.textContent.includes(news), text);
        const { trips, bytes } = distance.totals();
        t.diagnostic(`${start}, ${size} conversations: ${trips} round trips, ${Math.round(bytes / 1000)} KB`);
        assert.ok(trips <= MAX_TRIPS, `${trips} round trips`);
        await untilStored(page, text);
      } finally {
        await context.close();
      }
    }
  });
}
