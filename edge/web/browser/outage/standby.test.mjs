// A region and its standby both have a room's old messages, so either can supply them.

import { test } from 'node:test';
import { beginOutage, open, Room } from './outage.mjs';

test('rooms open with their old messages while their region’s standby is unreachable', async () => {
  const names = Array.from({ length: 10 }, (_, i) => `Room ${i + 1}`);
  for (const name of names) await Room.withOld(name, [`old in ${name}`]);

  await beginOutage();
  const alice = await open('alice');
  for (const name of names) {
    await alice.choose(name);
    await alice.receives(`old in ${name}`);
  }
  await alice.leave();
});
