// The activity view with a scripted server: long lists, failures, the keyboard and phones.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { eventually, launch, PHONE } from '../person.mjs';
import { Threaded } from '../threads/threaded.mjs';
import { enter } from '../world.mjs';

/** A scripted server that lists the items which a test has added. */
class World extends Threaded {
  items = [];
  /** Fields that replace those of each response. */
  response = {};

  connect(socket) {
    const session = super.connect(socket);
    const receive = (frame) => {
      if (frame.t === 'thread') this.#markRead(frame.root);
      if (frame.t === 'activity') socket.send({ re: frame.id, ...this.#page(frame) });
      else session.receive(frame);
    };
    return { ...session, receive };
  }

  #page({ kind, unread, after: from = '0', limit }) {
    const found = this.items.filter((item) => (!kind || item.kind === kind) && (!unread || item.unread));
    const end = Number(from) + limit;
    const next = end < found.length ? String(end) : undefined;
    return { t: 'activity', items: found.slice(Number(from), end), next, ...this.response };
  }

  #markRead(root) {
    for (const item of this.items) if ((item.event.ref ?? idOf(item.event)) === root) item.unread = undefined;
  }

  add(kind, event, parent) {
    this.items.unshift({ kind, ts: event.ts, event: Object.assign(event, { mentions: ['alice'] }), parent, unread: 1 });
  }
}

const idOf = ({ origin, seq }) => `${origin}/${seq}`;
const browser = await launch();
after(() => browser.close());

/** Opens alice's page after some mentions, which are numbered from 1. */
async function start(mentions, options) {
  const world = new World({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south' });
  const { id } = world.create('alice', { kind: 'room', name: 'Launch', members: ['bob', 'carol'] });
  for (let i = 1; i <= mentions; i++) world.add('mention', world.send('bob', id, { text: `@alice number ${i}` }));
  const alice = await enter(browser, world, 'alice', options);
  const { page } = alice;
  const button = (name) => page.getByRole('button', { name, exact: true });
  const rows = page.locator('.activity-item');
  return { world, id, alice, page, button, rows };
}

const hasFocus = (locator) => eventually(async () => assert.ok(await locator.evaluate((e) => e.matches(':focus'))));

test('the view is downloaded on demand, and loads more as the user scrolls', async () => {
  const requested = [];
  const routes = (page) => page.on('request', (request) => requested.push(request.url()));
  const { alice, page, button, rows } = await start(120, { routes });
  await button('Activity, 99+ unread').waitFor();
  assert.deepEqual(requested.filter((url) => url.includes('/js/activity/')), []);
  await button('Activity, 99+ unread').click();
  await rows.first().waitFor();
  assert.equal(await rows.count(), 50);
  await eventually(async () => {
    await rows.last().scrollIntoViewIfNeeded();
    assert.equal(await rows.count(), 120);
  });
  await button('Mark all as read').click();
  await page.locator('.activity-row.unread').first().waitFor({ state: 'detached' });
  await button('Close activity').click();
  await button('Activity').waitFor();
  assert.match(await alice.conv('Launch').getAttribute('class'), /unread/, 'the room stays unread');
  await alice.leave();
});

test('the keyboard reaches the filters and the entries, and keeps its place as they go', async () => {
  const { alice, page, button, rows } = await start(3);
  const press = (key) => page.keyboard.press(key);
  await button('Activity, 3 unread').waitFor();
  await press('Control+Shift+M');
  await hasFocus(page.getByRole('tab', { name: 'All' }));
  await press('End');
  await page.getByText('When someone reacts to your message').waitFor();
  await check(page, 'no activity');
  await press('Home');
  await page.getByRole('switch', { name: 'Unread' }).check();
  await rows.first().focus();
  await press('ArrowDown');
  await press('Tab');
  await press('Enter');
  await hasFocus(rows.filter({ hasText: 'number 1' }));
  assert.equal(await rows.count(), 2);
  await check(page, 'activity', ['light', 'dark']);
  await press('Escape');
  await hasFocus(button('Activity, 2 unread'));
  await press('Enter');
  await rows.first().waitFor();
  await press('Control+k');
  await alice.conv('Launch').waitFor();
  await alice.leave();
});

test('the view says when it is incomplete, has failed or is offline', async () => {
  const { world, alice, page, button, rows } = await start(1);
  await button('Activity, 1 unread').waitFor();
  world.response = { t: 'error', code: 'internal', message: 'a defect' };
  await button('Activity, 1 unread').click();
  await page.getByText('Couldn’t load activity.').waitFor();
  world.response = { incomplete: true };
  await button('Retry').click();
  await page.getByText('Some activity is temporarily unavailable.').waitFor();
  world.response = {};
  await page.getByText('Some activity is temporarily unavailable.').waitFor({ state: 'hidden' });
  alice.cut();
  await page.getByText('Activity will update when you’re back online.').waitFor();
  assert.equal(await rows.count(), 1);
  await alice.leave();
});

test('on a phone, Back leads from a message to the activity, and from there to the conversations', async () => {
  const { world, id, alice, page, button, rows } = await start(2, PHONE);
  const own = world.send('alice', id, { text: '<b>Ready</b>' });
  for (const from of ['bob', 'carol']) {
    world.add('reaction', world.send(from, id, { kind: 'reaction', text: '👍', ref: idOf(own) }), own);
  }
  await button('Activity, 3 unread').tap();
  const reactions = rows.filter({ hasText: /carol and bob.*<b>Ready<\/b>.*👍 2/ });
  await reactions.waitFor();
  await check(page, 'activity on a phone');
  await touch(page, 'activity on a phone');
  await reactions.tap();
  await alice.receives('<b>Ready</b>');
  await button('Back to conversations').tap();
  await hasFocus(reactions);
  await page.goBack();
  await alice.conv('Launch').waitFor();
  await alice.leave();
});
