import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, settle, Tab, US } from './fake.mjs';

const ENCRYPTED = '7c9f3a52-6d0e-db41-9f6a-2f5c1f0b8e34';
const MESSAGE = `${US}/3`;

/** Sends a reaction, loses the connection before the response, removes the reaction, and reconnects. */
async function removeInDoubt() {
  const tab = await Tab.start();
  await tab.open();
  tab.client.send(CONV, { kind: 'reaction', ref: MESSAGE, text: '👍' });
  await settle();
  await tab.socket.drop();
  tab.client.send(CONV, { kind: 'delete', ref: 'unsent/key-1', thread: MESSAGE });
  await tab.time.pass(tab.client.connection.retryAt - tab.time.t);
  await tab.online();
  return tab;
}

test('a removed reaction that may have gone through is deleted once it has an ID', async () => {
  const { socket } = await removeInDoubt();
  const reaction = await socket.answer('send', { t: 'sent', origin: US, seq: 4, ts: 40, n: 0 });
  const [{ kind, ref, thread }] = socket.take('send');
  assert.deepEqual([reaction.key, kind, ref, thread], ['key-1', 'delete', `${US}/4`, MESSAGE]);
});

test('the removal of an encrypted reaction names it by its key, which the signature needs', async () => {
  const { client } = await Tab.start({}, { env: { loadEncryption: () => new Promise(() => {}) } });
  const { id } = client.directory.take(conversation({ id: ENCRYPTED }));
  client.send(id, { kind: 'reaction', ref: MESSAGE, text: '👍' });
  client.send(id, { kind: 'delete', ref: 'unsent/key-1', thread: MESSAGE });
  assert.deepEqual(client.outbox.items.at(-1).target, { from: 'alice', key: 'key-1' });
});

test('a removed reaction that is refused leaves no failure behind', async () => {
  const { client, socket } = await removeInDoubt();
  await socket.answer('send', { t: 'error', code: 'forbidden', message: 'This room is archived.' });
  assert.deepEqual(client.outbox.items, []);
});
