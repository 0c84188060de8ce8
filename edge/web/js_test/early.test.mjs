import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONFIRM_WITHIN, MAX_EARLY } from '../static/js/direct/early.mjs';
import { arrange, itemsOf } from '../static/js/state/items.mjs';
import { CONV, EU, event, settle, US } from './fake.mjs';
import { linked } from './linked.mjs';

/** Returns connected devices, of which bob's has the conversation open. */
async function chatting({ isOpen = true } = {}) {
  const { network, alice, bob } = await linked();
  const { c, client } = bob;
  if (isOpen) client.select(CONV);
  await network.pass(100);
  let seq = 3;
  const items = (root) => itemsOf(client.direct.earlyIn(c).among(c.unexpired, c.log, root), (user) => user);
  return {
    network,
    alice,
    bob,
    items,
    shown: (root) => items(root).map(({ text, event: { unsent } }) => (unsent ? `${text} (${unsent.state})` : text)),
    /** Sends a frame of any content from alice's end. */
    async forge(fields) {
      alice.channels[0].send(JSON.stringify({ t: 'send', conv: CONV, key: 'k', ts: network.time.t, ...fields }));
      await settle();
    },
    log: (fields) => bob.hears(event(US, ++seq, network.time.t, { from: 'alice', key: 'k', ...fields })),
  };
}

test('a message shows before the server has it, and only its copy counts, alerts and is marked read', async () => {
  const { network, alice, bob, items, shown, log } = await chatting();
  const { c, client } = bob;
  client.markRead(c);
  const before = JSON.stringify(c.record(100));
  alice.client.send(CONV, { text: 'Hello' });
  await settle();
  assert.deepEqual(shown(), ['Hello (early)']);
  assert.deepEqual([c.isUnread, bob.alerts.length, JSON.stringify(c.record(100))], [false, 0, before]);
  assert.ok(!arrange(items(), 'bob', c.read).some(({ type }) => type === 'new'));
  const [{ key: row, event: early }] = items();
  early.fresh = false; // a screen reader has announced it

  log({ key: alice.sends[0].key, text: 'Hello' });
  assert.deepEqual(shown(), ['Hello']);
  assert.deepEqual([items()[0].key, items()[0].event.fresh], [row, false]);
  assert.deepEqual([c.counter.total.messages, bob.alerts.length], [1, 1]);
  client.seen(c);
  await network.pass(CONFIRM_WITHIN);
  assert.deepEqual([shown(), [...c.read]], [['Hello'], [[US, 4]]]);
});

test('a message that the log has brought first is not shown again, also in a closed conversation', async () => {
  for (const isOpen of [true, false]) {
    const { shown, forge, log } = await chatting({ isOpen });
    log({ text: 'Hello' });
    await forge({ text: 'Hello' });
    assert.deepEqual(shown(), isOpen ? ['Hello'] : []);
  }
});

test('the content of the log wins, whether it is delivered or paged', async () => {
  const { network, bob, items, shown, forge, log } = await chatting();
  await forge({ text: 'I owe you 100' });
  await forge({ text: 'I owe you 200' });
  await forge({ key: 'paged', text: 'Yes' });
  assert.deepEqual(shown(), ['I owe you 100 (early)', 'Yes (early)']);
  items()[0].event.fresh = false;
  log({ text: 'I owe you 1' });
  assert.equal(items()[0].event.fresh, true, 'the true text is announced');
  bob.c.log.put(event(US, 5, network.time.t + 1, { from: 'alice', key: 'paged', text: 'No' }));
  assert.deepEqual(shown(), ['I owe you 1', 'No']);
});

test('a message without a copy is marked, keeps its place, and is confirmed by a late one', async () => {
  const { network, alice, bob, shown, forge, log } = await chatting();
  await forge({ text: 'First' });
  await network.pass(CONFIRM_WITHIN);
  bob.hears(event(EU, 1, network.time.t, { key: 'k', text: 'Same key, other sender' }));
  alice.link.end();
  await network.pass(100);
  assert.deepEqual(shown(), ['First (unconfirmed)', 'Same key, other sender']);
  log({ text: 'First', ts: network.time.t - 2 * CONFIRM_WITHIN });
  assert.deepEqual(shown(), ['First', 'Same key, other sender']);
});

test('messages that cross stand where the log will put them, and none can be dated far back or ahead', async () => {
  const { network, bob, shown, forge, log } = await chatting();
  const now = network.time.t;
  bob.hears(event(EU, 1, now - 5000, { text: 'Old' }));
  bob.hears(event(EU, 2, now - 40, { text: 'Mine' }));
  await forge({ key: 'back', text: 'Back', ts: 1 });
  await forge({ text: 'Crossed', ts: now - 90 });
  await forge({ key: 'ahead', text: 'Ahead', ts: now + 1e9 });
  bob.hears(event(EU, 3, now + 1, { text: 'Next' }));
  assert.deepEqual(shown(), ['Old', 'Back (early)', 'Crossed (early)', 'Mine', 'Ahead (early)', 'Next']);
  log({ text: 'Crossed', ts: now - 88 });
  assert.deepEqual(shown(), ['Old', 'Back (early)', 'Crossed', 'Mine', 'Ahead (early)', 'Next']);
});

test('the fields of a send travel as they are, and a thread shows only its replies', async () => {
  const { alice, items, shown, forge } = await chatting();
  const fields = { text: 'In the thread', ref: `${US}/2`, thread: `${US}/1`, in_thread: true, mentions: ['bob'] };
  alice.client.direct.onSend({ t: 'send', conv: CONV, key: 'sealed', kind: 'message', ...fields });
  await forge({ text: 'In the room' });
  assert.equal(shown().length, 2);
  const [{ event: reply }, ...others] = items(`${US}/1`);
  assert.deepEqual([reply, others], [{ ...reply, ...fields, from: 'alice' }, []]);
});

test('what a server would refuse or complete is dropped, and nothing else of a frame is believed', async () => {
  const { alice, items, shown, forge } = await chatting();
  for (const fields of [
    { kind: 'delete', ref: `${US}/1` }, { kind: 'join' }, { files: [{ id: 'f' }] }, { forward: {} }, { conv: 'other' },
    { text: '' }, { text: {} }, { text: 'x'.repeat(16_385) }, { text: '\ud800' },
    { key: '' }, { key: 'k'.repeat(65) }, { key: 1 }, { ts: 'now' }, { ref: 'early/k' }, { thread: [] },
    { in_thread: true }, { mentions: 'bob' }, { mentions: [{}] }, { mentions: Array(51).fill('bob') },
  ]) await forge({ text: 'Hello', ...fields });
  for (const text of ['null', '[', '{}', ' '.repeat(200_000)]) alice.channels[0].send(text);
  await settle();
  assert.deepEqual(shown(), []);
  await forge({ text: 'Hello', from: 'bob', origin: US, seq: 4, forwarded: 'carol', unsent: null });
  const [{ id, forwarded, event: { from, unsent } }] = items();
  assert.deepEqual([id, forwarded, from, unsent.state], ['early/k', undefined, 'alice', 'early']);
});

test('a flood is cut off, and unconfirmed messages give way later', async () => {
  const { network, shown, forge } = await chatting();
  for (let i = 0; i < 2 * MAX_EARLY; i++) await forge({ key: `k${i}`, text: `${i}` });
  assert.equal(shown().at(-1), `${MAX_EARLY - 1} (early)`);
  await network.pass(CONFIRM_WITHIN);
  await forge({ text: 'Later' });
  assert.deepEqual([shown().length, shown().at(-1)], [MAX_EARLY, 'Later (early)']);
});

test('an encrypted conversation shows no early message', async () => {
  const { bob, shown, forge } = await chatting();
  bob.c.isEncrypted = true;
  await forge({ text: 'unsigned' });
  assert.deepEqual(shown(), []);
});
