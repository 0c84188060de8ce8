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

/** Returns two tabs, of which the first has sent a message with a file. `finish` answers its upload. */
async function uploading() {
  const methods = [];
  let respond;
  const put = async ({ method }) => {
    methods.push(method);
    const status = method === 'PATCH' ? await new Promise((resolve) => { respond = resolve; }) : 201;
    const headers = { Location: `/v1/files/us.${methods.length}`, 'Upload-Offset': '4' };
    return { status, header: (name) => headers[name] };
  };
  const finish = async (status = 204) => {
    await settle();
    respond(status);
    await settle();
  };
  const [a, b] = await twoTabs({ put, withoutLocation: async (file) => file });
  a.client.files.add('draft', [new File(['plan'], 'plan.txt')], CONV);
  a.client.send(CONV, { text: 'the plan' }, { draft: 'draft' });
  await settle();
  return { a, b, finish, methods, key: a.client.outbox.items[0].key };
}

test('messages wait for an upload in every tab, and reactions don’t', async () => {
  const { a, b, finish } = await uploading();
  a.client.send(CONV, { text: 'next' });
  a.client.send(CONV, { text: '👍', kind: 'reaction', ref: `${US}/3` });
  assert.equal((await a.socket.answer('send', sent(4))).text, '👍');
  for (const ms of [1000, 10_000]) {
    await a.time.pass(ms);
    for (const { socket } of [a, b]) await socket.pong();
  }
  assert.deepEqual([states(b), b.socket.take('send')], [['uploading', 'queued'], []]);

  await finish();
  assert.deepEqual((await a.socket.answer('send', sent(5))).files, [{ id: 'us.1' }]);
  assert.equal((await a.socket.answer('send', sent(6))).text, 'next');
  assert.deepEqual([a.store.names('u'), a.client.files.added.size], [[], 0]);
});

test('a room and its threads don’t wait for each other’s uploads', async () => {
  const { a } = await uploading();
  a.client.send(CONV, { text: 'a reply', ref: `${US}/3`, inThread: true });
  assert.equal((await a.socket.answer('send', sent(4))).text, 'a reply');
});

test('canceling in another tab ends the upload', async () => {
  const { a, b, key, methods } = await uploading();
  b.client.discard(key);
  await settle();
  assert.deepEqual([states(a), methods.at(-1)], [[], 'DELETE']);
});

test('the text of a closed tab’s upload is sent alone only on request', async () => {
  const { a, b, key } = await uploading();
  a.client.stop();
  await settle();
  b.client.retry(key);
  assert.deepEqual([states(b), b.socket.take('send')], [['failed'], []]);

  b.client.attachments.replace(key, []);
  const { text, files } = await b.socket.answer('send', sent(4));
  assert.deepEqual([text, files, b.store.names('u')], ['the plan', undefined, []]);
});

test('the upload of a silent tab fails, until that tab goes on', async () => {
  const { a, b, finish } = await uploading();
  a.isFrozen = true;
  await b.time.pass(10_000);
  assert.deepEqual(states(b), ['failed']);
  await finish();
  assert.deepEqual([states(a), states(b)], [['sending'], ['queued']]);
});

for (const cause of ['refused', 'lost']) {
  test(`Retry uploads a file again that the server has ${cause}`, async () => {
    const { a, b, key, finish } = await uploading();
    await finish(cause === 'refused' ? 403 : 204);
    if (cause === 'lost') await a.socket.answer('send', { t: 'error', code: 'not_found' });
    assert.deepEqual([states(a), states(b)], [['failed'], ['failed']]);

    a.client.retry(key);
    await finish();
    const frame = await a.socket.answer('send', sent(4));
    assert.deepEqual([frame.key, frame.text], [key, 'the plan']);
    assert.match(frame.files[0].id, /^us\.[34]$/);
  });
}

test('signing out during an upload leaves nothing', async () => {
  const { a, methods } = await uploading();
  a.client.forget();
  a.client.stop();
  await a.time.pass(10_000);
  assert.deepEqual([a.store.names('u'), methods.at(-1)], [[], 'DELETE']);
});

for (const [id, left] of [['same', undefined], ['other', 'typed here']]) {
  test(`sending the ${id} draft in another tab leaves ${left ? 'what was typed here' : 'nothing'}`, async () => {
    const [a, b] = await twoTabs();
    const name = `draft.alice/${CONV}`;
    a.client.drafts.set(name, { id: 'same', text: 'typed here' });
    b.client.drafts.set(name, { id, text: 'typed there' });
    await settle();
    assert.equal(a.client.drafts.hasConflict, id === 'other');
    b.client.drafts.remove(name);
    await settle();
    assert.ok(!a.client.drafts.hasConflict);
    a.client.drafts.save();
    assert.deepEqual([a.client.drafts.get(name)?.text, a.store.get(name)?.text], [left, left]);
  });
}

test('a message keeps its place while it waits for the list of emoji', async () => {
  const tab = await Tab.start();
  tab.client.send(CONV, { text: ':tada:' }, { finalText: Promise.resolve('🎉') });
  tab.client.send(CONV, { text: 'next' });
  await settle();
  assert.equal((await tab.socket.answer('send', sent(4))).text, '🎉');
});
