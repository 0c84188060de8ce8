// The requests after a welcome, with a server that supports `sync`.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startApp } from './app.mjs';
import { CONV, conversation, event, settle, Tab, US } from './fake.mjs';

const PINNED = { t: 'page', conv: CONV, events: [event(US, 3, 30)], more: false };

/** Reconnects a tab, and returns its `sync`. Meanwhile, a view shows bob. */
async function reconnect(t) {
  await t.socket.drop();
  t.client.profiles.of('bob');
  await t.again({ sync: true });
  return t.socket.take('sync')[0];
}

async function startWithConversation() {
  const t = await Tab.start();
  await t.open();
  return t;
}

test('a reconnect asks for the first screen in one frame', async () => {
  const t = await startWithConversation();
  const sync = await reconnect(t);
  await t.time.pass(1000);

  assert.deepEqual(Object.keys(sync).sort(), ['activity', 'blocks', 'id', 'pins', 't', 'threads', 'users', 'watch']);
  assert.deepEqual([sync.users.users, sync.watch.users, sync.pins.conv], [['bob'], ['bob'], CONV]);
  assert.deepEqual(t.socket.sent.filter(({ t: type }) => type !== 'ping'), []);
});

test('an unchanged answer is the one that was kept', async () => {
  const t = await startWithConversation();
  const first = await reconnect(t);
  await t.socket.frame({ ...PINNED, re: first.pins.id });
  await t.socket.frame({ t: 'synced', re: first.id, digests: [{ re: first.pins.id, digest: 'd' }] });

  await reconnect(t); // this one is lost before its end
  for (let i = 0; i < 2; i++) {
    t.conv.pins[0].text = 'changed by a view';
    const { id, known, pins } = await reconnect(t);
    await t.socket.frame({ t: 'unchanged', re: pins.id, digest: 'd' });
    await t.socket.frame({ t: 'synced', re: id, digests: [{ re: pins.id, digest: 'd' }] });
    assert.deepEqual([known, t.conv.pins], [['d'], PINNED.events]);
  }
});

test('the parts of a refused sync are sent alone', async () => {
  const t = await startWithConversation();
  const sync = await reconnect(t);
  await t.socket.frame({ t: 'error', re: sync.id, code: 'bad_request' });
  await t.socket.answer('pins', PINNED);
  assert.equal(t.conv.pins.length, 1);
});

test('a page watches a skipped user when they are next in view', async () => {
  const t = await startWithConversation();
  const sync = await reconnect(t);
  await t.socket.frame({ t: 'ok', re: sync.watch.id });
  await t.socket.frame({ t: 'synced', re: sync.id, skipped: ['bob'] });
  t.client.watchMembers(t.conv.listed);
  assert.deepEqual(t.socket.take('watch')[0].users, ['bob']);
});

test('the library restores its watches with a sync, and forgets those that are skipped', async () => {
  const { client, net, time, online } = await startApp();
  await online();
  client.request({ t: 'watch', users: ['bob', 'eve'] });
  await settle();
  await net.last().answer('watch', { t: 'ok' });

  for (const users of [['bob', 'eve'], ['bob']]) {
    await net.last().drop();
    await time.pass(500);
    await online({ sync: true });
    const [sync] = net.last().take('sync');
    assert.deepEqual([sync.watch.users, net.last().take('watch')], [users, []]);
    await net.last().frame({ t: 'ok', re: sync.watch.id });
    await net.last().frame({ t: 'synced', re: sync.id, skipped: users.slice(1) });
  }
});

test('a direct conversation that was hidden elsewhere leaves the list until its next message', async () => {
  const t = await Tab.start();
  await t.again({ conversations: [] });
  await t.socket.answer('info', conversation({ hidden_upto: `${US}:4`, blocked: true }));
  await t.socket.frame(event(US, 4, 40)); // from before it was hidden
  assert.deepEqual(t.client.list(), []);

  await t.socket.frame(event(US, 5, 50));
  assert.deepEqual(t.client.list(), [t.conv]);
});
