// How the page chooses its language, and where it gets the catalog.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';
import { eventually } from '../person.mjs';
import { tokenOf } from '../scripted.mjs';
import { open, room } from '../shared.mjs';
import { PAGE } from '../world.mjs';

const [VERSION] = /[0-9a-f]{20}/.exec(await (await fetch(PAGE)).text());
const NEW = 'New conversation';

/** A host of the client, whose version and catalogs a test can change. It lists the catalogs that it is asked for. */
const host = { version: VERSION, texts: {}, requested: [], isDown: false };
const server = createServer(async (request, response) => {
  const [, language] = /locales\/(.+)\.json/.exec(request.url) ?? [];
  if (language) host.requested.push(language);
  if (host.isDown || (language && !host.texts)) return response.writeHead(503).end();

  const answer = await fetch(PAGE + request.url.replace(host.version, VERSION));
  const body = Buffer.from(await answer.arrayBuffer());
  response.writeHead(answer.status, { 'Content-Type': answer.headers.get('Content-Type') });
  if (language) return response.end(JSON.stringify(host.texts));
  return response.end(request.url === '/' ? body.toString().replaceAll(VERSION, host.version) : body);
});
await once(server.listen(0, '127.0.0.1').unref(), 'listening');
after(() => server.closeAllConnections());

room('Train').send('bob', 'see you at nine', { at: Date.UTC(2026, 0, 15, 15, 4) });

/** Opens alice's page in a new browser, with the given translations. */
function arrive(locale, texts, more) {
  Object.assign(host, { version: VERSION, texts, requested: [], isDown: false });
  const url = `http://127.0.0.1:${server.address().port}/#token=${tokenOf('alice')}`;
  const enter = (page) => page.getByRole('button', { name: 'alice' }).click();
  return open('alice', { url, enter, locale, timezoneId: 'UTC', context: null, ...more });
}

const button = ({ page }, name) => page.getByRole('button', { name, exact: true });
const languageOf = ({ page }) => page.evaluate(() => `${document.documentElement.lang} ${document.dir}`);
const storedCatalog = ({ page }) => page.evaluate(async () => (await caches.match('/catalog'))?.json());

test('English loads no catalog, and a setting overrides the browser’s language and clock', async () => {
  const alice = await arrive('en-US', { [NEW]: 'محادثة جديدة' });
  const { page } = alice;
  const choose = async (label, value) => {
    await alice.settings('Appearance');
    await page.getByRole('combobox', { name: label }).selectOption(value);
    await Promise.all([page.waitForEvent('load'), button(alice, 'Reload').click()]);
    await alice.receives('see you at nine');
  };
  const time = () => alice.message('see you at nine').locator('time').first().textContent();
  await alice.choose('Train');
  assert.match(await time(), /^3:04\sPM$/);
  await choose('Time format', '24');
  assert.deepEqual([await time(), await languageOf(alice), host.requested], ['15:04', 'en ltr', []]);

  await choose('Language', 'ar');
  await button(alice, 'محادثة جديدة').waitFor();
  assert.deepEqual([await languageOf(alice), host.requested], ['ar rtl', ['ar']]);
  const text = alice.message('see you at nine').locator('.bubble > p');
  assert.equal(await text.evaluate((el) => el.closest('[lang]').lang), '', 'a message’s language is unknown');

  await choose('Language', 'auto');
  await button(alice, NEW).waitFor();
  await eventually(async () => assert.equal(await storedCatalog(alice), undefined));
  await alice.leave();
});

test('a translation is text, and what it lacks appears in English', async () => {
  const alice = await arrive('de-AT', { Rooms: '<b>Räume</b>' });
  await button(alice, '<b>Räume</b>').waitFor();
  await button(alice, NEW).waitFor();
  assert.deepEqual([await languageOf(alice), host.requested], ['de ltr', ['de']]);
  await alice.leave();
});

test('the page opens in English if it can’t get the catalog', async () => {
  const alice = await arrive('ar', null);
  await button(alice, NEW).waitFor();
  assert.equal(await languageOf(alice), 'en ltr');
  await alice.leave();
});

test('the catalog is requested once, and is there offline, also after an upgrade', async () => {
  const alice = await arrive('ja', { [NEW]: '一' }, { serviceWorkers: 'allow' });
  const { page } = alice;
  const reloadsWith = async (label) => {
    await page.reload();
    await button(alice, label).waitFor();
  };
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await reloadsWith('一');
  assert.deepEqual(host.requested, ['ja']);

  Object.assign(host, { version: '1'.repeat(20), texts: null });
  await reloadsWith('一'); // the earlier version's stands in

  // A tab that runs no script leaves the download to the service worker.
  Object.assign(host, { version: '2'.repeat(20), texts: { [NEW]: '二' } });
  const tab = await alice.context.newPage();
  await (await alice.context.newCDPSession(tab)).send('Emulation.setScriptExecutionDisabled', { value: true });
  await tab.goto(new URL('/', page.url()).href);
  await eventually(async () => assert.ok((await storedCatalog(alice)).path.includes(host.version)));
  host.isDown = true;
  await reloadsWith('二');
  await page.locator(`script[src*="${host.version}"]`).waitFor({ state: 'attached' });
  await alice.leave();
});
