import assert from 'node:assert/strict';
import { test } from 'node:test';
import { idOf } from '../static/js/state/log.mjs';
import { CONV, event, Tab, US } from './fake.mjs';

const page = (events, more = false) => ({ t: 'page', conv: CONV, events, more });

test('the pinned messages are read page by page, and again when they change', async () => {
  const t = await Tab.start();
  const ids = () => t.conv.pins.map(idOf);
  t.client.select(CONV);
  const [one, two] = [event(US, 1, 1), event(US, 2, 2)];
  await t.socket.answer('pins', page([two], true));
  assert.equal((await t.socket.answer('pins', page([one]))).after, `${US}/2`);
  assert.deepEqual(ids(), [`${US}/2`, `${US}/1`]);
  assert.equal(t.client.pins.may(t.conv), true, 'both users of a direct conversation may pin');

  await t.socket.frame(event(US, 4, 40));
  assert.deepEqual(t.socket.take('pins'), [], 'a message changes none');
  await t.socket.frame(event(US, 5, 50, { kind: 'delete', ref: `${US}/2`, text: undefined }));
  await t.socket.answer('pins', page([one]));
  assert.deepEqual(ids(), [`${US}/1`]);
  await t.socket.frame(event(US, 6, 60, { kind: 'unpin', text: `${US}/1` }));
  await t.socket.answer('pins', page([]));
  assert.deepEqual(ids(), []);
});
