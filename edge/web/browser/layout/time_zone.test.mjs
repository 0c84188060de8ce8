// Times and days after the device's time zone or date has changed under an open page.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, launch } from '../person.mjs';
import { Scripted } from '../scripted.mjs';
import { enter } from '../world.mjs';

const NOW = Date.parse('2026-01-15T16:00:00Z'); // 5 PM in Berlin, and 1 AM on the next day in Tokyo
const HOUR = 3_600_000;

const browser = await launch();
after(() => browser.close());

/** A scripted server whose activity lists all messages as mentions. */
class World extends Scripted {
  connect(socket) {
    const session = super.connect(socket);
    const receive = (frame) => {
      const events = [...this.conversations.values()].flatMap((c) => c.events).filter(({ mentions }) => mentions);
      const items = events.reverse().map((event) => ({ kind: 'mention', ts: event.ts, event }));
      if (frame.t === 'activity') socket.send({ re: frame.id, t: 'activity', items });
      else session.receive(frame);
    };
    return { ...session, receive };
  }
}

/** Opens a room in Berlin, with messages from before and after midnight in Tokyo. */
async function openInBerlin() {
  let now = NOW - 3 * HOUR;
  const world = new World({ alice: 'us-east', bob: 'us-east' }, { now: () => now });
  const { id } = world.create('alice', { kind: 'room', name: 'Launch', members: ['bob'] });
  for (const ago of [2, 0.5]) {
    now = NOW - ago * HOUR;
    world.send('bob', id, { text: '@alice hello', mentions: ['alice'] });
  }
  world.read('alice', id);
  now = NOW;

  let devTools;
  const flyTo = (timezoneId) => devTools.send('Emulation.setTimezoneOverride', { timezoneId });
  const routes = async (page) => {
    devTools = await page.context().newCDPSession(page);
    await flyTo('Europe/Berlin');
    await page.clock.setFixedTime(NOW);
  };
  const alice = await enter(browser, world, 'alice', { routes });
  await alice.choose('Launch');
  const shows = (selector, want) => eventually(async () => {
    const texts = await alice.page.locator(selector).allTextContents();
    assert.deepEqual(texts.map((text) => text.replace(/\s/g, ' ')), want);
  });
  return { alice, flyTo, shows };
}

test('times and days follow a new time zone without a reload', async () => {
  const { alice, flyTo, shows } = await openInBerlin();
  await alice.page.getByRole('button', { name: 'Activity' }).click();
  await shows('.day, .msg time', ['Today', '3:00 PM', '4:30 PM']);
  await shows('.activity-list :is(h3, time)', ['Today', '4:30 PM', '3:00 PM']);

  await flyTo('Asia/Tokyo');
  await shows('.day, .msg time', ['Yesterday', '11:00 PM', 'Today', '12:30 AM']);
  await shows('.activity-list :is(h3, time)', ['Today', '12:30 AM', 'Yesterday', '11:00 PM']);
  await shows('.conv time', ['12:30 AM']);
  await alice.leave();
});

test('today becomes yesterday at midnight', async () => {
  const { alice, shows } = await openInBerlin();
  await shows('.day', ['Today']);
  await alice.page.clock.setFixedTime(NOW + 7 * HOUR);
  await shows('.day', ['Yesterday']);
  await alice.leave();
});
