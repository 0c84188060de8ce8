// The outages of the other scripts are real: an old message can't be read until they end.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../person.mjs';
import { beginOutage, endOutage, open, Room } from './outage.mjs';

test('an old message is unavailable during the outage, and only then', async () => {
  const room = await Room.withOld('Launch', ['old']);
  const read = () => room.call('alice', 'GET', `/messages?message=${room.ids.old}`);

  await beginOutage();
  await assert.rejects(read, /unavailable/);

  await endOutage();
  await eventually(read);
  const alice = await open('alice');
  await alice.choose('Launch');
  await alice.receives('old');
  await alice.leave();
});
