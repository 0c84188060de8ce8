// The example app while the region that has a room's earlier messages is silent.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { test } from 'node:test';

import { eventually, launch } from '../person.mjs';

const { PARLEY_APP, PARLEY_ORIGIN, PARLEY_REMOTE_PID } = process.env;
const { callAs, urlsFrom } = await import(`${PARLEY_APP}/parley.mjs`);
const buyer = { id: 'customer-1', region: 'us-east' };
const seller = { id: 'customer-2', region: 'us-east' };
const shop = { id: 'shop-eu-west', region: 'eu-west' };

const responds = (url) => eventually(async () => assert.ok((await fetch(url)).ok));

test('the app shows recent and new messages, and fills in the others', async (t) => {
  for (const url of urlsFrom('us-east')) await responds(`${url}/readyz`);
  const env = { ...process.env, PORT: new URL(PARLEY_ORIGIN).port };
  const server = spawn('node', ['server.mjs', '--dev'], { cwd: PARLEY_APP, env, stdio: 'inherit' });
  t.after(() => server.kill());
  await responds(PARLEY_ORIGIN);

  const { id: conv, head } = await callAs(shop, 'POST', '/v1/conversations', { name: 'Order 1', members: [] }, 'room');
  const path = `/v1/conversations/${conv}`;
  const say = (user, text) => callAs(user, 'POST', `${path}/messages`, { text }, text);
  await say(shop, 'old');

  // Once a later room has arrived in us-east, the link has passed over the old message.
  const later = await callAs(shop, 'POST', '/v1/conversations', { name: 'Later', members: [seller.id] }, 'later');
  await eventually(() => callAs(seller, 'GET', `/v1/conversations/${later.id}`));
  await callAs(shop, 'POST', `${path}/members`, { users: [buyer.id, seller.id] });
  await eventually(() => say(seller, 'recent'));
  process.kill(Number(PARLEY_REMOTE_PID), 'SIGSTOP');

  // The page resumes from before the old message, like one that has been offline for longer than log.keep.
  const browser = await launch();
  t.after(() => browser.close());
  const page = await browser.newPage();
  page.setDefaultTimeout(90_000);
  await page.route('**/src/hooks.jsx', async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replace('new Client({', `$& cursors: ${JSON.stringify({ [conv]: head })},`);
    await route.fulfill({ response, body });
  });
  const order = page.getByRole('button', { name: /^Order/ });
  const notice = page.getByText('Some messages are temporarily unavailable.');
  const shows = (...texts) => eventually(async () => {
    const shown = await page.getByRole('listitem').allTextContents();
    assert.deepEqual(shown.map((text) => text.split(': ')[1]), texts);
  });

  await page.goto(`${PARLEY_ORIGIN}/?user=${buyer.id}`);
  await order.click();
  await notice.waitFor();
  await shows('recent');
  await say(seller, 'live');
  await shows('recent', 'live');
  await order.filter({ hasText: 'live' }).waitFor();

  await page.context().setOffline(true);
  await page.getByText('Connecting…').waitFor();
  await say(seller, 'missed');
  await page.context().setOffline(false);
  await shows('recent', 'live', 'missed');
  await order.filter({ hasText: '3 unread' }).waitFor();

  process.kill(Number(PARLEY_REMOTE_PID), 'SIGCONT');
  await notice.waitFor({ state: 'hidden' });
  await shows('old', 'recent', 'live', 'missed');
  await order.filter({ hasNotText: 'unread' }).waitFor();
});
