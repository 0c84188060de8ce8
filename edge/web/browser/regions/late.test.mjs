// Messages that a partition of three real regions has delayed aren't marked as read unseen.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, Person } from '../person.mjs';
import { browser, LINKS, wan } from './three.mjs';

after(() => browser.close());

/** Sends a request of a user to the HTTP API of their region. */
async function call(name, path, body) {
  const { origin, hash } = new URL(LINKS[name]);
  const token = new URLSearchParams(hash.slice(1)).get('token');
  const response = await fetch(`${origin}/v1/conversations${path}`, {
    method: body ? 'POST' : 'GET',
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
    body: JSON.stringify(body),
  });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

test('messages from behind a cut link stay unread until they are on screen, also after a reload', async () => {
  const alice = await Person.open(browser, 'alice', LINKS.alice);
  const { page } = alice;
  await alice.start('bob, carol', 'Partition');
  const conv = `/${new URLSearchParams(new URL(page.url()).hash.slice(1)).get('conv')}`;
  const post = (name, message) => eventually(() => call(name, `${conv}/messages`, { key: message.text, ...message }));
  const unread = (want) => eventually(async () => {
    const { messages = 0, mentions = 0 } = (await call('alice', conv)).unread ?? {};
    assert.deepEqual({ messages, mentions }, want);
  });
  await post('bob', { text: 'before the cut' });
  await alice.receives('before the cut');

  await wan('--cut');
  await post('bob', { text: 'are you there, @alice?', mentions: ['alice'] });
  await post('bob', { text: 'the launch is off' });
  for (let n = 1; n <= 70; n++) { // more than the first page
    await post('carol', { text: `message ${n}` });
    await alice.receives(`message ${n}`);
  }
  await unread({ messages: 0, mentions: 0 });
  await wan('--reset');

  const bar = page.getByRole('button', { name: '2 earlier messages arrived' });
  await bar.waitFor();
  await post('carol', { text: 'after the cut' });
  await alice.receives('after the cut');
  await unread({ messages: 2, mentions: 1 });
  await alice.conv('Partition').locator('.called').waitFor();

  await page.evaluate(() => { indexedDB.deleteDatabase('parley'); }); // as on another device
  await page.reload();
  await bar.click();
  await alice.message('the launch is off').getByText('Delayed').waitFor();
  await unread({ messages: 0, mentions: 0 });
  await bar.waitFor({ state: 'hidden' });
  await alice.leave();
});
