// The page of a real node, over HTTP/2.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, launch, Person } from '../person.mjs';
import { actAs, NODE, tokenOf, TRUST } from './node.mjs';

const browser = await launch({ args: [TRUST] });
after(() => browser.close());
const open = (name, options) => Person.open(browser, name, `${NODE}/#token=${tokenOf(name)}`, options);
const bob = await actAs('bob');

test('a new page shows the badges that busy rooms have buried', async () => {
  await actAs('alice');
  const room = (name) => bob.create({ kind: 'room', name, members: ['alice'] });
  const [quiet, direct] = [await room('Quiet'), await bob.create({ kind: 'dm', members: ['alice'] })];
  const busy = await Promise.all(Array.from({ length: 12 }, (_, n) => room(`Busy ${n}`)));
  for (const conv of [quiet, quiet, busy[0]]) await bob.say(conv, '@alice', { mentions: ['alice'] });
  for (const text of ['one', 'two', 'three']) await bob.say(direct, text);
  for (let n = 0; n < 200; n++) await Promise.all(busy.map((conv) => bob.say(conv, `chatter ${n}`)));
  const alice = await open('alice');
  const badge = (title) => alice.conv(title).locator('.number').innerText();
  const badges = () => Promise.all(['Quiet', 'bob', 'Busy 0'].map(badge));
  await eventually(async () => assert.deepEqual(await badges(), ['2', '3', '1']));
  await alice.leave();
});

test('without WebSockets, the event stream and an upload share the connection', async () => {
  await actAs('carol');
  await bob.create({ kind: 'dm', members: ['carol'] });
  const routes = (page) => page.addInitScript(() => {
    window.WebSocket = class extends WebSocket {
      constructor(url) { super(`${url}/blocked`); }
    };
  });
  const carol = await open('carol', { routes });
  const { page } = carol;
  assert.equal(await page.evaluate(() => performance.getEntriesByType('navigation')[0].nextHopProtocol), 'h2');
  await carol.choose('bob');
  await page.locator('.conversation-body input[type=file]').setInputFiles('../../static/icon-512.png');
  await carol.send('our icon');
  const image = carol.message('our icon').locator('img');
  await eventually(async () => assert.ok(await image.evaluate(({ naturalWidth }) => naturalWidth > 0)));
  await carol.leave();
});
