// What the JavaScript client saves for a restart, and restores after a reconnect. The conformance test has the deliveries.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startApp } from './app.mjs';
import { CONV, conversation, EU, event, settle, US } from './fake.mjs';

const cursors = { [CONV]: `${US}:3` };
const page = (...events) => ({ t: 'page', conv: CONV, events, more: false });

test('the resume state has the JSON of the Go client', async () => {
  const { client, net, online } = await startApp();
  assert.deepEqual(client.resumeState(), { cursors: {} });
  await online({ conversations: [conversation({ last: event(US, 3, 30) })], more: true });
  assert.deepEqual(client.resumeState(), { cursors, since: { ts: 30, n: 0 } });
  await net.last().answer('list', { t: 'conversations', conversations: [], more: false });
  assert.deepEqual(client.resumeState(), { cursors, complete: true });
  await assert.rejects(startApp({ resume: cursors }), /resume: want/);
  await assert.rejects(startApp({ resume: { cursors: { [CONV]: '3' } } }), /want origin:seq pairs/);
});

test('with cursors, another conversation starts at its head', async () => {
  const { client, net, online } = await startApp({ cursors: {} });
  await online({ conversations: [conversation({ last: event(US, 3, 30) })] });
  assert.deepEqual([client.cursors(), net.last().take('history')], [cursors, []]);
});

test('a conversation whose cursor does not fit into hello is read from history', async () => {
  const long = Array.from({ length: 15_000 }, (_, i) => `region.${i}:1`).join(',');
  const { client, net, online } = await startApp({ cursors: { ...cursors, other: long } });
  const seen = [];
  client.on('event', ({ origin }) => seen.push(origin)).on('error', ({ conv }) => seen.push(conv));
  assert.deepEqual((await online({ conversations: [conversation({ head: `${EU}:1,${US}:3` })] })).cursors, {});
  await net.last().frame(event(US, 4, 40));
  await net.last().answer('history', page(event(EU, 1, 35)));
  await net.last().answer('info', { t: 'error', code: 'not_found' });
  assert.deepEqual([seen, client.cursors()], [[EU, US, 'other'], { [CONV]: `${EU}:1,${US}:4` }]);
});

test('a conversation that comes back repeats nothing', async () => {
  const { client, net, online, reconnect } = await startApp();
  await online();
  await net.last().frame({ t: 'error', code: 'not_found', conv: CONV });
  assert.deepEqual(client.cursors(), {});
  await reconnect({ conversations: [conversation({ head: `${US}:4` })] });
  await net.last().answer('history', page(...[1, 2, 3, 4].map((seq) => event(US, seq, seq))));
  assert.equal(net.last().take('history')[0].after, `${US}:3`);
});

test('the answer to create starts a conversation', async () => {
  const { client, net, online } = await startApp();
  await online({ conversations: [] });
  client.request({ t: 'create', kind: 'dm', members: ['bob'] });
  await settle();
  await net.last().answer('create', conversation({ head: '' }));
  await net.last().frame(event(US, 1, 10));
  assert.deepEqual(client.cursors(), { [CONV]: `${US}:1` });
});

test('watches, the away status and unconfirmed marks are restored', async () => {
  const { client, net, online, reconnect } = await startApp();
  await online();
  net.last().take('ping');
  for (const frame of [{ t: 'watch', users: ['bob', 'cyd', 'dan'] }, { t: 'unwatch', users: ['dan'] }, { t: 'ping', away: true }]) {
    client.request(frame);
    await settle();
    await net.last().answer(frame.t, { t: 'ok' });
  }
  const mark = { t: 'mark', conv: CONV, upto: `${US}:3` };
  client.post(mark);
  await reconnect();
  assert.deepEqual([net.last().take('mark'), net.last().take('ping')[0].away], [[mark], true]);
  await net.last().frame({ ...mark, from: 'alice' });
  const refusal = { t: 'error', code: 'not_found' };
  assert.deepEqual((await net.last().answer('watch', refusal)).users, ['bob', 'cyd']);
  await net.last().frame({ ...refusal, re: net.last().take('watch')[1].id });
  await reconnect();
  assert.deepEqual([net.last().take('mark'), net.last().take('watch')[0].users], [[], ['bob']]);
});

test('a conversation that a partition has delayed is delivered from its join, whatever its stamps', async () => {
  const { client, net, online, reconnect } = await startApp();
  const events = [{ ...event(EU, 1, 10), kind: 'join', text: 'alice bob' }, event(EU, 2, 20)];
  const seqs = [];
  client.on('event', ({ seq }) => seqs.push(seq));
  await online({ conversations: [conversation({ id: 'other', last: event(US, 3, 30) })] });
  await reconnect({ conversations: [conversation({ head: `${EU}:2`, last: events[1] })] });
  for (let i = 0; i < 2; i++) await net.last().answer('history', page(...events)); // backward to the join, and then forward
  assert.deepEqual(seqs, [1, 2]);
});
