// A part of the region is down.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../client/js/client.mjs';
import { CONV, conversation, event, FakeTime, settle, sockets, Tab, US, welcome } from './fake.mjs';

const OTHER = 'aaaaaaaa-6d0e-5b41-9f6a-2f5c1f0b8e34';

test('an incomplete welcome keeps conversations and their cursors', async () => {
  const t = await Tab.start();
  await t.open();
  const hello = await t.again({ conversations: [], incomplete: true, now: 1 });
  assert.equal(hello.partial, true);
  await t.socket.frame({ t: 'outage', convs: [CONV] });
  assert.deepEqual([t.client.connection.hasOutage, t.client.isUnavailable(t.conv), t.conv.member], [true, true, true]);
  assert.deepEqual([t.client.list(), t.notices], [[t.conv], []]);
  assert.deepEqual((await t.again()).cursors, { [CONV]: `${US}:3` });
  assert.deepEqual([t.client.connection.hasOutage, t.client.isUnavailable(t.conv)], [false, false]);
});

test('messages to an unavailable conversation wait, and delay no others', async () => {
  const t = await Tab.start({ conversations: [conversation(), conversation({ id: OTHER })] });
  await t.socket.frame({ t: 'outage', convs: [CONV] });
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.answer('send', { t: 'error', code: 'unavailable', message: 'down', retry_ms: 900 });
  t.client.send(OTHER, { text: 'other' });
  assert.deepEqual(t.socket.take('send').map(({ text }) => text), ['other']);
  await t.time.pass(900);
  assert.deepEqual(t.socket.take('send').map(({ text }) => text), ['one']);
});

test('a program gets the events of a hidden conversation since its first welcome', async () => {
  const [time, net, delivered] = [new FakeTime(), sockets(), []];
  const env = { ...time.env(), WebSocket: net.FakeSocket, fetch: async () => { throw new Error('nobody there'); } };
  const client = new Client({ url: 'https://parley.test', token: 'secret', env });
  await settle();
  client.on('event', ({ seq }) => delivered.push(seq));
  net.last().open();
  await net.last().answer('hello', welcome({ conversations: [], incomplete: true, now: 25 }));
  assert.deepEqual(client.outage(), { incomplete: true, convs: [] });

  await net.last().drop();
  await time.pass(client.connection.retryAt - time.t);
  const events = [1, 2, 3].map((seq) => event(US, seq, seq * 10));
  net.last().open();
  await net.last().answer('hello', welcome({ conversations: [conversation({ last: events[2] })] }));
  await settle();
  await net.last().answer('history', { t: 'page', conv: CONV, events, more: false }); // backward, to the start
  await net.last().answer('history', { t: 'page', conv: CONV, events: events.slice(2), more: false });
  assert.deepEqual([delivered, client.outage().incomplete], [[3], false]);
});
