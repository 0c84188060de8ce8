// The stored app behind a gateway that stalls, answers with its own page, or leads to another version.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { tokenOf } from '../scripted.mjs';
import { open, room } from '../shared.mjs';
import { PAGE } from '../world.mjs';
import { untilStored } from './stored.mjs';

const [VERSION] = /[0-9a-f]{20}/.exec(await (await fetch(PAGE)).text());

/** Returns a handler that serves the client as a version. */
const serving = (version) => async (request, response) => {
  const answer = await fetch(PAGE + request.url.replace(version, VERSION));
  const body = Buffer.from(await answer.arrayBuffer());
  response.writeHead(answer.status, { 'Content-Type': answer.headers.get('Content-Type') });
  response.end(request.url === '/' ? body.toString().replaceAll(VERSION, version) : body);
};

let handle = serving(VERSION);
const gateway = createServer((request, response) => handle(request, response));
await once(gateway.listen(0, '127.0.0.1').unref(), 'listening');
after(() => gateway.closeAllConnections());
const url = `http://127.0.0.1:${gateway.address().port}/#token=${tokenOf('alice')}`;
room('Train').send('bob', 'see you at nine');

test('after an upgrade, an open tab offers to reload, and keeps its draft', async () => {
  const alice = await open('alice', { url, context: null, serviceWorkers: 'allow' });
  const { page } = alice;
  const offer = page.getByRole('button', { name: 'Reload', exact: true });
  const upgrade = (version) => {
    handle = serving(version);
    alice.cut();
    alice.mend();
  };
  await alice.choose('Train');
  await alice.field.fill('half a thought');
  await untilStored(page, 'see you at nine');
  assert.equal(await offer.count(), 0);
  upgrade('1'.repeat(20));
  await offer.waitFor();
  await check(page, 'the offer to reload');
  upgrade(VERSION);
  await offer.waitFor({ state: 'detached' });
  upgrade('2'.repeat(20));
  await offer.click();
  await page.locator('script[src*="22222"]').waitFor({ state: 'attached' });
  await alice.receives('see you at nine');
  assert.deepEqual([await alice.field.inputValue(), await offer.count()], ['half a thought', 0]);
  await alice.leave();
});

test('stored messages show on a silent network, even after a gateway has sent its own page', async (t) => {
  const alice = await open('alice', { url, context: null, serviceWorkers: 'allow' });
  const { page } = alice;
  await alice.choose('Train');
  await untilStored(page, 'see you at nine');
  alice.cut();
  handle = (_, response) => response.writeHead(200, { 'Content-Type': 'text/html' }).end('<h1>Accept our terms</h1>');
  await page.reload();
  await page.getByText('Accept our terms').waitFor();
  handle = () => {};
  await page.reload({ waitUntil: 'commit' });
  await alice.receives('see you at nine');
  const took = Math.round(await page.evaluate(() => performance.now()));
  t.diagnostic(`readable after ${took} ms`);
  assert.ok(took <= 5000, `${took} ms`);
  await alice.leave();
});

test('a slow download does not count toward the highlighter’s deadline', async () => {
  const requested = new Promise((resolve) => {
    handle = (request, response) => {
      const answer = () => serving(VERSION)(request, response);
      return request.url.endsWith('/highlight.mjs') ? resolve(answer) : answer();
    };
  });
  room('Code').send('bob', '```sql\nSELECT 1\n```');
  const alice = await open('alice', { url, context: null, routes: (page) => page.clock.install() });
  await alice.choose('Code');
  const answer = await requested;
  await alice.page.clock.fastForward(25_000);
  await answer();
  await alice.page.locator('[data-scope=keyword]').waitFor();
  await alice.leave();
});
