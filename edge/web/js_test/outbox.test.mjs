// A message goes out as it was at Enter, or stays visibly failed, whatever happens to its tab and its files.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Store } from '../static/js/state/store.mjs';
import { CONV, FakeTime, settle, Tab, US } from './fake.mjs';

const sent = (seq) => ({ t: 'sent', conv: CONV, origin: US, seq, ts: seq * 10, n: 0 });
const states = (tab) => tab.client.outbox.items.map(({ state }) => state);

/** Returns two tabs that share a clock and storage. A tab whose `isFrozen` is set misses the other's changes. */
async function twoTabs(env = {}) {
  const [time, page, tabs] = [new FakeTime(), new Map(), []];
  let keys = 0;
  class Shared extends Store {
    page = page;

    set(name, value) {
      const before = page.get(name);
      super.set(name, value);
      if (page.get(name) === before) return;
      for (const tab of tabs) if (tab.store !== this && !tab.isFrozen) queueMicrotask(() => tab.client.onStored(name));
    }
  }
  while (tabs.length < 2) {
    const options = { time, store: new Shared(), env: { uuid: () => `key-${++keys}`, ...env } };
    tabs.push(await Tab.start({ limits: { file_bytes: 100 } }, options));
  }
  return tabs;
}

test('a tab sends what a closed one has left, before its own messages', async () => {
  const [a, b] = await twoTabs();
  for (const text of ['one', 'two']) a.client.send(CONV, { text });
  a.client.stop();
  await settle();
  b.client.send(CONV, { text: 'three' });
  assert.deepEqual(b.socket.take('send'), []);

  await b.time.pass(3000);
  for (const n of [1, 2, 3]) assert.equal((await b.socket.answer('send', sent(3 + n))).key, `key-${n}`);
  assert.deepEqual(b.store.names('unsent.'), []);
});

test('a tab leaves alone what another one sends, and shows what fails there', async () => {
  const [a, b] = await twoTabs();
  for (const text of ['one', 'two']) a.client.send(CONV, { text });
  await a.socket.answer('send', sent(4));
  await a.socket.answer('send', { t: 'error', code: 'forbidden' });
  await b.time.pass(3000);
  assert.deepEqual([b.socket.take('send'), states(b)], [[], ['failed']]);
});

test('a refusal doesn’t bring back what another tab has discarded', async () => {
  const [a, b] = await twoTabs();
  a.client.send(CONV, { text: 'one' });
  await settle();
  b.client.discard('key-1');
  await settle();
  await a.socket.answer('send', { t: 'error', code: 'forbidden' });
  assert.deepEqual([states(a), states(b), a.store.names('unsent.')], [[], [], []]);
});
