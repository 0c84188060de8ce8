// What the user says, and what becomes of it.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unsentEvent } from '../static/js/state/items.mjs';
import { Store } from '../static/js/state/store.mjs';
import { CONV, conversation, EU, event, FakeTime, Tab, US } from './fake.mjs';

const OTHER = 'aaaaaaaa-6d0e-5b41-9f6a-2f5c1f0b8e34';
const sent = (seq, more = {}) => ({ t: 'sent', conv: CONV, origin: US, seq, ts: seq * 10, n: 0, ...more });
const unsent = (t) => t.client.outbox.items.map((i) => [i.text, i.state]);

test('one message of a conversation is under way at a time', async () => {
  const t = await Tab.start();
  await t.open();
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two', ref: `${US}/3` });
  t.time.t += 12;
  const one = await t.socket.answer('send', sent(4));
  assert.deepEqual(one, { t: 'send', id: one.id, conv: CONV, key: 'key-1', kind: 'message', text: 'one' });
  assert.equal(t.conv.log.events.at(-1).took, 12);
  await t.socket.frame(event(US, 4, 40, { from: 'alice', key: 'key-1', text: 'one' }));
  // Delivery may come before `sent`.
  t.time.t += 9;
  await t.socket.frame(event(US, 5, 50, { from: 'alice', key: 'key-2', text: 'two' }));
  const two = await t.socket.answer('send', sent(5));
  assert.equal(two.ref, `${US}/3`);
  assert.deepEqual(t.conv.log.events.map((e) => [e.seq, e.took]), [[3, undefined], [4, 12], [5, 9]]);
  assert.deepEqual(unsent(t), []);
});

test('the sender sees the types that the server detected, whether the event or the response comes first', async () => {
  const t = await Tab.start();
  await t.open();
  const files = [{ id: 'us.1', name: 'clip', type: 'video/mp4' }];
  for (const [i, order] of [['response', 'event'], ['event', 'response']].entries()) {
    const seq = 4 + i;
    t.client.send(CONV, { text: '', files: [{ ...files[0], type: '' }] });
    const arrive = {
      response: () => t.socket.answer('send', sent(seq)),
      event: () => t.socket.frame(event(US, seq, 10 * seq, { from: 'alice', key: `key-${i + 1}`, files })),
    };
    for (const frame of order) await arrive[frame]();
    assert.deepEqual(t.conv.log.events.at(-1).files, files);
  }
});

test('what was under way at a loss is sent again, in order, with the same keys', async () => {
  const t = await Tab.start();
  await t.open();
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.drop();
  t.client.send(CONV, { text: 'three' });
  assert.deepEqual(unsent(t), [['one', 'queued'], ['two', 'queued'], ['three', 'queued']]);
  await t.time.pass(1000);
  await t.online();
  const keys = [];
  for (const seq of [4, 5, 6]) keys.push((await t.socket.answer('send', sent(seq, { dup: seq === 4 }))).key);
  assert.deepEqual(keys, ['key-1', 'key-2', 'key-3']);
  assert.deepEqual(t.conv.log.events.map((e) => e.text), [`${US}/3`, 'one', 'two', 'three']);
  assert.equal(t.conv.log.events[1].took, undefined, 'nobody knows how long the first try took');
});

test('a refusal for now waits as long as told, and nothing overtakes it', async () => {
  const t = await Tab.start();
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.answer('send', { t: 'error', code: 'rate_limited', message: 'slower', retry_ms: 250 });
  await t.time.pass(200);
  assert.deepEqual(t.socket.take('send'), []);
  await t.time.pass(100);
  assert.deepEqual(t.socket.take('send').map((f) => f.key), ['key-1']);
});

test('a refusal for good lets later ones pass, and can be tried again or given up', async () => {
  const t = await Tab.start();
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.answer('send', { t: 'error', code: 'too_large', message: 'text: too long' });
  assert.equal((await t.socket.answer('send', sent(4))).text, 'two');
  assert.deepEqual(unsent(t), [['one', 'failed']]);
  assert.equal(t.client.outbox.items[0].error, 'This message is too long. Shorten it and try again.');
  t.client.retry('key-1');
  await t.socket.answer('send', { t: 'error', code: 'too_large', message: 'text: too long' });
  t.client.discard('key-1');
  assert.deepEqual(unsent(t), []);
});

test('what is not sent outlives a reload and a sign-out, for its user alone', async () => {
  const store = new Store();
  const t = await Tab.start({}, { store });
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.drop(4001, 'the token has expired');
  assert.deepEqual(t.signedOut, ['the token has expired']);
  const bob = await Tab.start({ user: 'bob' }, { store });
  assert.deepEqual(bob.socket.take('send'), []);
  const again = await Tab.start({}, { store });
  assert.equal((await again.socket.answer('send', sent(4, { dup: true }))).key, 'key-1');
  assert.equal((await again.socket.answer('send', sent(5))).key, 'key-2');
  const last = await Tab.start({}, { store });
  assert.deepEqual(unsent(last), []);
});

test('a try of long ago is not repeated unasked: its key may be forgotten', async () => {
  const store = new Store();
  const time = new FakeTime();
  const t = await Tab.start({}, { store, time });
  t.client.send(CONV, { text: 'one' });
  t.client.send(CONV, { text: 'two' });
  t.client.stop();
  time.t += 24 * 3_600_000;
  const again = await Tab.start({}, { store, time });
  assert.equal(again.socket.take('send')[0].text, 'two', 'this one never left');
  assert.deepEqual(unsent(again)[0], ['one', 'failed']);
  again.client.retry('key-1');
  await again.socket.frame(event(US, 4, 40, { from: 'alice', key: 'key-2' }));
  assert.deepEqual(again.socket.take('send').map((f) => f.key), ['key-1']);
});

test('words refused where the user is no longer in are listed', async () => {
  const store = new Store();
  const t = await Tab.start({}, { store });
  t.client.send(CONV, { text: 'one' });
  t.client.stop();
  const again = await Tab.start({ conversations: [] }, { store });
  await again.socket.answer('send', { t: 'error', code: 'not_found', message: 'no such conversation' });
  assert.deepEqual(again.notices, [
    'A message wasn’t sent. You’re no longer a member of this conversation. Ask a member to add you back.',
  ]);
  assert.deepEqual(again.client.list().map((c) => [c.id, c.member]), [[CONV, false]]);
  await again.socket.frame(conversation());
  assert.equal(again.conv.member, true);
  assert.equal(again.conv.title('alice'), 'bob');
});

test('too much that waits is refused', async () => {
  const t = await Tab.start();
  await t.socket.drop();
  for (let i = 0; i < 500; i++) t.client.send(CONV, { text: 'x' });
  assert.throws(() => t.client.send(CONV, { text: 'x' }), /waiting to be sent/);
});

test('setting the time of day neither delays what is to be sent nor changes how long it took', async () => {
  const t = await Tab.start();
  await t.open();
  t.client.send(CONV, { text: 'one' });
  t.time.set = -3_600_000;
  await t.socket.answer('send', { t: 'error', code: 'rate_limited', message: 'slower', retry_ms: 250 });
  t.time.set = 3_600_000;
  await t.time.pass(200);
  assert.deepEqual(t.socket.take('send'), []);
  await t.time.pass(100);
  await t.socket.answer('send', sent(4));
  t.client.send(CONV, { text: 'two' });
  t.time.set = 0;
  t.time.t += 12;
  await t.socket.answer('send', sent(5));
  assert.equal(t.conv.log.events.at(-1).took, 12);
});

test('a removal or a ban keeps the invite link only if it is asked to', async () => {
  const t = await Tab.start();
  for (const [type, change, keeps] of [
    ['remove', () => t.client.remove(CONV, ['carol']), undefined],
    ['remove', () => t.client.remove(CONV, ['carol'], { keepInvitations: true }), true],
    ['ban', () => t.client.ban(CONV, 'carol'), undefined],
    ['ban', () => t.client.ban(CONV, 'carol', { keepInvitations: true }), true],
  ]) {
    const done = change();
    assert.equal((await t.socket.answer(type, { t: 'ok' })).keep_invitations, keeps);
    await done;
  }
});

test('changes of members, roles and names wait as long as told, and are repeated', async () => {
  const t = await Tab.start();
  const slower = { t: 'error', code: 'rate_limited', message: 'slower', retry_ms: 250 };
  for (const [type, change] of [
    ['add', () => t.client.add(CONV, ['carol'])],
    ['remove', () => t.client.remove(CONV, ['carol'])],
    ['role', () => t.client.role(CONV, ['carol'], 'owner')],
    ['rename', () => t.client.rename(CONV, 'tea')],
    ['topic', () => t.client.setTopic(CONV, 'scones')],
  ]) {
    const done = change();
    const { id, ...asked } = await t.socket.answer(type, slower);
    await t.time.pass(200);
    assert.deepEqual(t.socket.take(type), []);
    await t.time.pass(100);
    const again = await t.socket.answer(type, { t: 'ok' });
    assert.deepEqual(again, { ...asked, id: again.id });
    assert.notEqual(again.id, id);
    await done;
  }
  const refused = t.client.rename(CONV, 'tea');
  await t.socket.answer('rename', { t: 'error', code: 'forbidden', message: 'no owner' });
  await assert.rejects(refused, { code: 'forbidden', message: /^Only room owners can rename the room\./ });
});

test('a forwarded message names its original, and shows its author at once', async () => {
  const t = await Tab.start({ conversations: [conversation(), conversation({ id: OTHER, kind: 'room', name: 'Tea' })] });
  const original = { id: `${EU}/2`, text: 'one', files: [{ id: 'eu-west.k3f9ab', name: 'plan.pdf' }], event: event(EU, 2, 2, { from: 'carol' }) };
  t.client.forward(t.conv, original, OTHER);
  assert.equal(unsentEvent(t.client.outbox.of(OTHER)[0], 'alice').forwarded, 'carol');
  const { conv, text, files, forward } = await t.socket.answer('send', sent(1));
  assert.deepEqual({ conv, text, files, forward }, { conv: OTHER, text: 'one', files: [{ id: 'eu-west.k3f9ab' }], forward: { conv: CONV, ref: `${EU}/2` } });
  assert.equal(t.client.get(OTHER).last.forwarded, 'carol');
});

test('who cannot write because of a block reads why in plain words', async () => {
  const t = await Tab.start();
  const refused = { t: 'error', conv: CONV, code: 'forbidden', message: 'conv: this message cannot be sent' };
  t.client.send(CONV, { text: 'one' });
  await t.socket.answer('send', refused);
  assert.equal(t.client.outbox.items[0].error, 'bob can’t receive messages from you.');
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: '', dm_settings: { left: false, blocked: true } });
  t.client.retry('key-1');
  await t.socket.answer('send', refused);
  assert.equal(t.client.outbox.items[0].error, 'You blocked bob. Unblock them to continue.');
});

test('a direct conversation that was left on another device is gone until there is a new message', async () => {
  const t = await Tab.start();
  const settings = (left, blocked) => t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: '', dm_settings: { left, blocked } });
  await settings(true, false);
  assert.deepEqual(t.client.list(), []);
  await t.socket.frame(event(US, 4, 40));
  assert.equal(t.client.list().length, 1);
  await settings(false, true);
  assert.equal(t.conv.blocked, true);
  await settings(false, false);
  assert.equal(t.conv.blocked, false);
});

test('two tabs send what either has said, and a message that one has sent is gone from the other', async () => {
  const store = new Store();
  const first = await Tab.start({}, { store });
  await first.socket.drop();
  first.client.send(CONV, { text: 'one' });
  first.client.send(CONV, { text: 'two' });
  const second = await Tab.start({}, { store });
  assert.deepEqual(unsent(second).map(([text]) => text), ['one', 'two']);
  await second.socket.answer('send', sent(4));
  first.client.onStored('unsent.alice/key-1'); // as the browser tells the other tab
  assert.deepEqual(unsent(first).map(([text]) => text), ['two']);
  assert.deepEqual(store.names('unsent.'), ['unsent.alice/key-2']);
});

test('a refused message is sent again although its timer fires early', async () => {
  const t = await Tab.start();
  t.client.send(CONV, { text: 'hello' });
  await t.socket.answer('send', { t: 'error', code: 'rate_limited', retry_ms: 200 });
  for (const timer of t.time.timers.values()) timer.at -= 0.5;
  await t.time.pass(210);
  assert.equal(t.socket.take('send').length, 1);
});

test('an edit of a refused message holds nothing up, and follows it when it is retried', async () => {
  const t = await Tab.start();
  await t.open();
  t.client.send(CONV, { text: 'oen' });
  t.client.send(CONV, { kind: 'edit', text: 'one', ref: 'unsent/key-1' });
  t.client.send(CONV, { text: 'two' });
  await t.socket.answer('send', { t: 'error', code: 'forbidden', message: 'no' });
  assert.equal((await t.socket.answer('send', sent(4))).text, 'two');

  t.client.retry('key-1');
  await t.socket.answer('send', sent(5));
  assert.equal((await t.socket.answer('send', sent(6))).ref, `${US}/5`);
  assert.deepEqual(unsent(t), []);
});

test('an edit whose message another tab has taken fails visibly, until the message arrives', async () => {
  const t = await Tab.start();
  await t.open();
  t.client.send(CONV, { kind: 'edit', text: 'one', ref: 'unsent/other' });
  assert.deepEqual(unsent(t), [['one', 'failed']]);
  await t.socket.frame(event(US, 4, 40, { from: 'alice', key: 'other', text: 'oen' }));
  assert.equal((await t.socket.answer('send', sent(5))).ref, `${US}/4`);
});
