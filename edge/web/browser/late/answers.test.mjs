// Answers and reactions before the user has caught up, also offline, and the focus when a button disappears. The
// server is scripted.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';

import * as Cursor from '../../../client/js/cursor.mjs';
import { idOf } from '../../../client/js/order.mjs';
import { eventually, launch } from '../person.mjs';
import { Threaded } from '../threads/threaded.mjs';
import { enter, PAGE } from '../world.mjs';

/** @import { TestContext } from 'node:test' */

const browser = await launch();
after(() => browser.close());

/**
 * Opens alice's room at the first of bob's unread messages, or at the fifth of his replies in a thread.
 * @param {TestContext} t
 * @param {number} count
 */
async function start(t, count, { isInThread = false } = {}) {
  const world = new Threaded({ alice: 'us-east', bob: 'eu-west' });
  const conv = world.create('alice', { kind: 'room', name: 'Launch', members: ['bob'] });
  const root = idOf(world.send('alice', conv.id, { text: 'Which day?' }));
  world.read('alice', conv.id);
  const place = isInThread ? { ref: root, in_thread: true } : {};
  const events = Array.from({ length: count }, (_, i) => (
    world.send('bob', conv.id, { text: `news ${i + 1}`, ...place })));

  const alice = await enter(browser, world, 'alice', { viewport: { width: 1280, height: 820 } });
  t.after(async () => {
    await alice.leave();
    await alice.context.close();
  });
  const { page } = alice;
  const link = new URLSearchParams({ conv: conv.id, thread: root, message: idOf(events[4]) });
  if (isInThread) await page.goto(`${PAGE}/#${link}`);
  else await alice.choose('Launch');

  const view = page.locator(isInThread ? '.thread' : '.conversation-body');
  const shows = (/** @type {string} */ text) => eventually(async () => {
    const rows = [view.getByText(text, { exact: true }), view.locator('.scroller')];
    const [box, screen] = await Promise.all(rows.map((row) => row.boundingBox({ timeout: 1000 })));
    assert.ok(box.y + box.height > screen.y && box.y < screen.y + screen.height, `${text} is at ${box.y}`);
  });
  await shows('news 5');

  const mark = () => (isInThread ? world.markOf('alice', conv.id, root).read : conv.reads.get('alice'));
  return {
    world, conv, events, alice, page, view, shows,
    isRead: (/** @type {any} */ event) => Cursor.has(Cursor.parse(mark()), event),
    written: () => conv.events.filter((/** @type {any} */ { from }) => from === 'alice').slice(2),
    hasFocus: () => view.locator('.scroller')
      .evaluate((/** @type {Element} */ el) => el.contains(document.activeElement)),
    goOffline: async () => {
      alice.cut();
      await page.getByText(/reconnecting|offline/i).first().waitFor();
    },
    goOnline: async () => {
      alice.mend();
      await page.evaluate(() => window.dispatchEvent(new Event('online')));
    },
  };
}

for (const isInThread of [false, true]) {
  const where = isInThread ? 'in a thread' : 'in a room';

  test(`an answer that was written offline ${where} is in view after the reconnect`, async (t) => {
    const { events, view, shows, isRead, goOffline, goOnline } = await start(t, 400, { isInThread });
    await goOffline();
    await view.getByRole('textbox').fill('my answer');
    await view.getByRole('textbox').press('Enter');
    await shows('my answer');

    await goOnline();
    await shows('news 400');
    await shows('my answer');
    await view.getByRole('button', { name: /new messages above$/ }).waitFor();
    assert.ok(!isRead(events[50]));
  });

  test(`the button to the latest messages ${where} leaves the focus in the list`, async (t) => {
    const { view, shows, hasFocus } = await start(t, 400, { isInThread });
    await view.locator('.jump').press('Enter');
    await shows('news 400');
    await view.locator('.jump').waitFor({ state: 'hidden' });
    assert.ok(await hasFocus());
  });
}

test('a user who scrolls back after answering offline stays there', async (t) => {
  const { page, view, shows, written, goOffline, goOnline } = await start(t, 400);
  await goOffline();
  await view.getByRole('textbox').fill('my answer');
  await view.getByRole('textbox').press('Enter');
  await shows('my answer');
  await view.locator('.scroller').evaluate((/** @type {Element} */ el) => new Promise((resolve) => {
    el.addEventListener('scroll', resolve);
    el.scrollTo(0, 0);
  }));
  await shows('news 2');

  await goOnline();
  await eventually(() => assert.equal(written().length, 1));
  await page.getByText('Newer messages will load').waitFor({ state: 'hidden' });
  await shows('news 2');
});

test('a user who leaves after answering offline returns to the first unread message', async (t) => {
  const { world, alice, view, shows, goOffline, goOnline } = await start(t, 400);
  world.create('alice', { kind: 'room', name: 'Other', members: ['bob'] });
  await alice.conv('Other').waitFor();
  await goOffline();
  await view.getByRole('textbox').fill('my answer');
  await view.getByRole('textbox').press('Enter');
  await shows('my answer');
  await alice.choose('Other');

  await goOnline();
  await alice.choose('Launch');
  await shows('news 35');
});

test('the button for the last replies leaves the focus in the list', async (t) => {
  const { view, hasFocus } = await start(t, 120, { isInThread: true });
  const later = view.getByRole('button', { name: 'Show later replies' });
  await later.press('Enter');
  await later.waitFor({ state: 'hidden' });
  assert.ok(await hasFocus());
});

test('a reaction that was added offline can be taken back, and is never sent', async (t) => {
  const { world, conv, events, alice, written, goOffline, goOnline } = await start(t, 5);
  world.send('bob', conv.id, { kind: 'reaction', text: '👍', ref: idOf(events[2]) });
  const chip = alice.message('news 3').locator('.chip').first();
  await chip.waitFor();
  await goOffline();
  for (const reaction of [['👍', 2, true], ['👍', 1, false]]) {
    await chip.click();
    await eventually(async () => assert.deepEqual((await alice.reactions('news 3'))[0], reaction));
  }

  await goOnline();
  await alice.send('done');
  await eventually(() => assert.deepEqual(written().map((/** @type {any} */ { text }) => text), ['done']));
});
