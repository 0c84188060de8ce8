// The details panel in three real regions: files, and webhooks and bots that one owner creates and another revokes.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, Person } from '../person.mjs';
import { all, browser, LINKS, people } from './three.mjs';

after(async () => {
  await all((p) => p.leave());
  await browser.close();
});

const viewport = { width: 1280, height: 820 };
for (const [name, link] of Object.entries(LINKS)) people[name] = await Person.open(browser, name, link, { viewport });
const { alice, bob, carol } = people;

const button = ({ page }, name) => page.getByRole('button', { name, exact: true });

/** Selects a tab until it has a text, because other regions and the search index take a moment to catch up. */
const shows = (person, tab, text) => eventually(async () => {
  await person.details('About');
  await person.details(tab);
  await person.panel.getByText(text).waitFor({ timeout: 2000 });
});

/** Has alice create a webhook or a bot, and returns its secret. */
async function create(kind, name, secret, access) {
  await button(alice, `Add ${kind}`).click();
  await alice.page.getByLabel('Name', { exact: true }).fill(name);
  if (access) await alice.page.getByLabel('Access').selectOption(access);
  await button(alice, 'Create').click();
  const value = await alice.page.getByLabel(secret, { exact: true }).inputValue();
  await alice.answer('Done');
  return value;
}

await alice.start('bob, carol', 'Builds');
await all((p) => p.choose('Builds'));

test('a file from another region is listed, also when its message isn’t loaded', async () => {
  const plan = { name: 'plan.txt', mimeType: 'text/plain', buffer: Buffer.from('a plan') };
  await carol.page.locator('.composer input[type=file]').first().setInputFiles(plan);
  await carol.page.getByRole('list', { name: 'Attachments' }).getByText('plan.txt').waitFor();
  await carol.send('the plan');
  await bob.receives('the plan');
  await bob.page.routeWebSocket(/\/v1\/ws$/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => JSON.parse(frame).t === 'history' || server.send(frame));
  });
  await bob.page.addInitScript(() => indexedDB.open = () => ({})); // nor from the browser's storage
  await bob.page.reload();
  await bob.online();
  await shows(bob, 'Files', 'plan.txt');
  assert.equal(await bob.message('the plan').count(), 0);
  await bob.panel.getByRole('searchbox').fill('zebra');
  await bob.panel.getByText('No files found').waitFor();
  await bob.panel.getByRole('searchbox').fill('plan.txt');
  await button(bob, 'plan.txt').waitFor();
});

test('a webhook posts under its name until an owner in another region revokes it', async () => {
  await alice.details('Members');
  await alice.manage('bob', 'Make owner');
  await alice.details('Integrations');
  const url = await create('webhook', 'Nightly build', 'Webhook URL');
  const post = async () => (await fetch(url, { method: 'POST', body: '{"text": "All green"}' })).status;
  assert.equal(await post(), 200);
  await alice.message('All green').getByText('Nightly build').waitFor();
  await shows(carol, 'Integrations', 'Created by alice');
  assert.equal(await carol.panel.getByRole('button', { name: /^Revoke/ }).count(), 0);

  await shows(bob, 'Integrations', 'Created by alice');
  await bob.panel.getByRole('button', { name: /^Revoke/ }).click();
  await bob.answer('Revoke');
  await all((p) => p.panel.getByText('No webhooks or bots').waitFor());
  await eventually(async () => assert.equal(await post(), 401));
});

test('a read-only bot can read, and can’t post', async () => {
  const token = await create('bot', 'Archiver', 'Token', 'Read only');
  await alice.panel.getByText('Bot · Can read', { exact: true }).waitFor();
  const { origin, hash } = new URL(alice.page.url());
  const url = `${origin}/v1/conversations/${new URLSearchParams(hash.slice(1)).get('conv')}/messages`;
  const headers = { Authorization: `Bearer ${token}` };
  assert.equal((await fetch(url, { headers })).status, 200);
  assert.equal((await fetch(url, { headers, method: 'POST', body: '{"text": "hi"}' })).status, 403);
});
