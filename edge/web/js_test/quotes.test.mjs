import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const COPY = `${EU}/1`; // a duplicate of US/2

/** Returns a client that shows a link to US/2 or its duplicate. */
async function start(link = COPY) {
  const t = await Tab.start();
  const text = () => t.client.quotes.get(CONV, link)?.text;
  const respond = async (...events) => {
    text();
    await settle();
    await t.socket.answer('history', { t: 'page', conv: CONV, events });
  };
  await respond(event(US, 2, 20, { text: 'first' }));
  return { t, text, respond };
}

test('a linked duplicate follows the edits and the deletion of its original', async () => {
  const { t, text, respond } = await start();
  await t.socket.frame(event(US, 4, 40, { kind: 'edit', ref: `${US}/2`, text: 'second' }));
  await respond(event(US, 2, 20, { text: 'second' }));
  assert.equal(text(), 'second');
  await t.socket.frame(event(US, 5, 50, { kind: 'delete', ref: `${US}/2`, text: '' }));
  assert.equal(text(), undefined);
});

test('a linked original follows an edit that names its duplicate', async () => {
  const { t, text, respond } = await start(`${US}/2`);
  await t.socket.frame(event(EU, 2, 40, { kind: 'edit', ref: COPY, text: 'second' }));
  await respond(event(US, 2, 20, { text: 'second' }));
  assert.equal(text(), 'second');
});

test('a linked message is hidden if the server can’t say whether it was deleted meanwhile', async () => {
  const { t, text } = await start();
  await t.again();
  text();
  await settle();
  await t.socket.answer('history', { t: 'error', code: 'unavailable', message: 'busy' });
  assert.equal(text(), undefined);
});

test('a linked message stays while it is requested again, and other messages cause no request', async () => {
  const { t, text, respond } = await start();
  await t.socket.frame(event(US, 4, 40, { kind: 'edit', ref: `${US}/3` }));
  await t.socket.frame(event(EU, 3, 50, { kind: 'edit', ref: `${EU}/2`, from: 'alice' }));
  await t.socket.frame(conversation({ id: '00000000-0000-4000-8000-000000000002' }));
  assert.equal(text(), 'first');
  await settle();
  assert.deepEqual(t.socket.take('history'), []);
  await t.again();
  assert.equal(text(), 'first');
  await respond(event(US, 2, 20, { text: 'second' }));
  assert.equal(text(), 'second');
});

test('a saved message is shown although its conversation is hidden', async () => {
  const t = await Tab.start();
  const hidden = '00000000-0000-4000-8000-000000000002';
  const text = () => t.client.quotes.get(hidden, `${US}/2`)?.text;
  assert.equal(t.client.quotes.get(hidden, `${US}/2`), null, 'a mere link causes no request');

  await t.socket.frame({ t: 'notify', changed: 1, saved: [{ conv: hidden, ref: `${US}/2` }] });
  text();
  await settle();
  const events = [event(US, 2, 20, { conv: hidden, text: 'kept' })];
  await t.socket.answer('history', { t: 'page', conv: hidden, events });
  await t.socket.answer('info', conversation({ id: hidden, kind: 'dm', head: `${US}:2`, hidden_upto: `${US}:2` }));
  assert.equal(text(), 'kept');
  assert.ok(!t.client.list().some(({ id }) => id === hidden));
});
