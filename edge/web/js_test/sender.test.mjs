import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, Tab, US } from './fake.mjs';

test('a refused deletion is settled only if its target is already deleted', async () => {
  const t = await Tab.start();
  const { outbox, sender } = t.client;
  for (const [message, left] of [['This message has already been deleted.', []], ['ref: not yours', ['failed']]]) {
    outbox.add({ conv: CONV, kind: 'delete', ref: `${US}/3` });
    sender.flush();
    await t.socket.answer('send', { t: 'error', code: 'forbidden', message });
    assert.deepEqual(outbox.items.map(({ state }) => state), left);
  }
});
