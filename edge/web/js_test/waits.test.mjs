// How long messages waited, as the web client reports it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Waits } from '../../client/js/waits.mjs';
import { CONV, event, Tab, US } from './fake.mjs';

const sent = (seq) => ({ t: 'sent', conv: CONV, origin: US, seq, ts: seq * 10, n: 0 });
const reported = (t) => t.socket.take('ping').flatMap(({ waits }) => waits ?? []);

// reload sends a message on node us-east-2, and opens the page again after a time.
async function reload(ms) {
  const first = await Tab.start({ node: 'us-east-2' });
  first.client.send(CONV, { text: 'one' });
  first.client.connection.close();
  first.time.t += ms;
  return Tab.start({}, first);
}

test('reports a wait across a reload, with the node where it began', async () => {
  const t = await reload(40_000);
  await t.socket.answer('send', sent(4));
  assert.deepEqual(reported(t), [{ ms: 40_000, node: 'us-east-2' }]);
});

test('reports a wait once if the event arrives before the acknowledgment', async () => {
  const t = await reload(40_000);
  await t.socket.frame(event(US, 4, 40, { from: 'alice', key: 'key-1', text: 'one' }));
  const [ping] = t.socket.take('ping').filter(({ waits }) => waits);
  assert.equal(ping.waits.length, 1);
  await t.socket.frame({ t: 'pong', re: ping.id });
  await t.socket.answer('send', sent(4));
  assert.deepEqual(reported(t), []);
});

test('leaves out the night in which the page was closed', async () => {
  const t = await reload(8 * 3_600_000);
  await t.socket.answer('send', sent(4));
  assert.deepEqual(reported(t), []);
});

test('leaves out the time in which the device was offline', async () => {
  const t = await Tab.start();
  t.client.connection.network(false);
  t.client.send(CONV, { text: 'one' });
  t.time.t += 60_000;
  t.client.connection.network(true);
  await t.online();
  await t.socket.answer('send', sent(4));
  assert.deepEqual(reported(t), []);
});

for (const [code, waits] of [['rate_limited', []], ['unavailable', [{ ms: 3000, node: 'us-east-1' }]]]) {
  test(`reports ${waits.length} waits after ${code}`, async () => {
    const t = await Tab.start();
    t.client.send(CONV, { text: 'one' });
    await t.socket.answer('send', { t: 'error', code, message: 'later', retry_ms: 3000 });
    await t.time.pass(3000);
    await t.socket.answer('send', sent(4));
    assert.deepEqual(reported(t), waits);
  });
}

test('a reconnect says for how long the client has listened', async () => {
  const t = await Tab.start();
  const start = t.time.t;
  await t.socket.drop();
  await t.time.pass(t.client.connection.retryAt - t.time.t);
  t.socket.open();
  assert.equal(t.socket.take('hello')[0].listening_ms, Math.round(t.time.t - start));
});

test('a client that was hidden or asleep has not listened', () => {
  let now = 0;
  const waits = new Waits(() => now);
  const after = (/** @type {number} */ ms, isAway = false) => {
    now += ms;
    waits.noteActive(isAway);
    return waits.listening();
  };
  after(0);
  assert.equal(after(1000), undefined, 'before the first welcome');
  waits.noteWelcome('us-east-1');
  assert.equal(after(15_000), 16_000);
  assert.equal(after(3_600_000), undefined, 'asleep');
  assert.equal(after(2000), 2000);
  assert.equal(after(1000, true), undefined, 'hidden');
  assert.equal(after(1000), undefined, 'just visible again');
});
