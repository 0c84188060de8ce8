// Forwarding a message whose original is unavailable.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, event, Tab, US } from './fake.mjs';

const UNAVAILABLE = { t: 'error', code: 'unavailable', reason: 'history', message: '', retry_ms: 1000 };
const PAGE = { t: 'page', conv: CONV, events: [event(US, 1, 10)], more: false };
const STORED = 'unsent.alice/key-1';

const sent = (seq) => ({ t: 'sent', conv: CONV, origin: US, seq, ts: seq * 10, n: 0 });
const forward = (t, seq = 1) => t.client.forward(t.conv, { id: `${US}/${seq}`, text: 'old', forwarded: 'bob' }, CONV);

/** Returns a tab with a forward that waits. */
async function waiting(options) {
  const t = await Tab.start({}, options);
  t.copy = await forward(t);
  await t.socket.answer('send', UNAVAILABLE);
  return t;
}

/** Waits for the next request for an original, and answers it. */
async function answerCheck(t, answer) {
  for (let ms = 0; ms < 10_000 && !t.socket.sent.some((frame) => frame.t === 'history'); ms += 100) {
    await t.time.pass(100);
    for (const { id } of t.socket.take('ping')) await t.socket.frame({ t: 'pong', re: id, ts: t.time.t });
  }
  return t.socket.answer('history', answer);
}

test('later messages pass a forward, which is sent under its key when the original is back', async () => {
  const t = await waiting();
  t.client.send(CONV, { text: 'later' });
  assert.equal((await t.socket.answer('send', sent(4))).text, 'later');

  for (let i = 0; i < 7; i++) assert.equal((await answerCheck(t, UNAVAILABLE)).message, `${US}/1`);
  assert.deepEqual(t.socket.take('send'), []);

  await answerCheck(t, PAGE);
  assert.ok(!t.copy.isSent);
  assert.equal((await t.socket.answer('send', sent(5))).key, 'key-1');
  assert.ok(t.copy.isSent);
  assert.deepEqual(t.client.outbox.items, []);
});

test('waiting forwards keep their order, and share one request', async () => {
  const t = await waiting();
  await forward(t, 2);
  await t.socket.answer('send', UNAVAILABLE);
  await answerCheck(t, UNAVAILABLE);

  for (const n of [1, 2]) {
    await answerCheck(t, PAGE);
    assert.equal((await t.socket.answer('send', sent(3 + n))).key, `key-${n}`);
  }
});

test('another copy of the same original waits without an attempt', async () => {
  const t = await waiting();
  await forward(t);
  assert.deepEqual(t.socket.take('send'), []);
});

test('a forward fails visibly if its original is gone after the outage', async () => {
  const t = await waiting();
  await answerCheck(t, { t: 'error', code: 'not_found', message: '' });
  await t.socket.answer('send', { t: 'error', code: 'not_found', message: '' });
  assert.equal(t.copy.state, 'failed');
});

test('a forward keeps waiting after a reload, even days later', async () => {
  const { store, client } = await waiting();
  const t = await Tab.start({}, { store, env: { date: () => client.env.date() + 48 * 3_600_000 } });
  assert.deepEqual(t.socket.take('send'), []);

  await answerCheck(t, PAGE);
  assert.equal((await t.socket.answer('send', sent(4))).key, 'key-1');
});

test('a canceled forward is not sent by a tab that has yet to hear of that', async () => {
  const t = await waiting();
  const other = await Tab.start({}, { store: t.store });
  t.client.forwards.cancel('key-1');
  assert.deepEqual(t.notices, []);

  await answerCheck(other, PAGE);
  assert.deepEqual(other.socket.take('send'), []);
  assert.equal(t.store.get(STORED), null);
});

test('canceling warns of an attempt whose response was lost before a reload', async () => {
  const first = await Tab.start();
  await forward(first);
  const t = await Tab.start({}, { store: first.store });
  await t.socket.answer('send', UNAVAILABLE);

  t.client.forwards.cancel('key-1');
  assert.match(t.notices[0], /may have been forwarded already/);
});

for (const isAnswered of [true, false]) {
  test(`canceling ${isAnswered ? 'after' : 'during'} another tab’s attempt holds, and warns if in doubt`, async () => {
    const t = await Tab.start();
    await forward(t);
    const other = await Tab.start({}, { store: t.store });
    await t.socket.answer('send', UNAVAILABLE);

    if (isAnswered) await other.socket.answer('send', UNAVAILABLE);
    t.client.forwards.cancel('key-1');
    if (!isAnswered) await other.socket.answer('send', UNAVAILABLE);

    assert.equal(t.notices.length, isAnswered ? 0 : 1);
    assert.equal(t.store.get(STORED), null);
  });
}
