// Threads: their summary, their panel, following, unread replies, and the ways into them. The server is scripted.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import * as Cursor from '../../../client/js/cursor.mjs';
import { idOf } from '../../../client/js/order.mjs';
import { check, touch } from '../accessible.mjs';
import { eventually, launch, PHONE } from '../person.mjs';
import { enter, PAGE } from '../world.mjs';
import { Threaded } from './threaded.mjs';

const WIDE = { viewport: { width: 1280, height: 820 } };
const browser = await launch();
after(() => browser.close());

/** Starts a server with a room and a first message, and opens alice's page. prepare runs before that. */
async function start(t, { author = 'alice', prepare = () => {}, ...options } = {}) {
  const world = new Threaded({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south' });
  const { id } = world.create('alice', { kind: 'room', name: 'Launch', members: ['bob', 'carol'] });
  const send = (from, text, more) => world.send(from, id, { text, ...more });
  const root = idOf(send(author, 'Which day?'));
  const reply = (from, text, more) => send(from, text, { ref: root, in_thread: true, ...more });
  const replies = (n, from = 'bob') => Array.from({ length: n }, (_, i) => reply(from, `reply ${i}`));
  const mark = world.markOf('alice', id, root);
  const prepared = prepare({ world, send, reply, replies, mark });
  const alice = await enter(browser, world, 'alice', { ...WIDE, ...options });
  t.after(async () => {
    await alice.leave();
    await alice.context.close();
  });
  const { page } = alice;
  const panel = page.getByRole('complementary', { name: 'Thread' });
  const room = page.locator('.conversation-body');
  return {
    world, id, send, root, reply, replies, mark, prepared, alice, page, panel, room,
    summary: room.locator('.replies').first(),
    field: panel.getByRole('textbox', { name: 'Reply' }),
    inRoom: () => room.locator('[data-id] .bubble > p').allTextContents(),
    isRead: (event) => Cursor.has(Cursor.parse(mark.read), event),
  };
}

const button = (on, name) => on.getByRole('button', { name, exact: typeof name === 'string' });
const says = (locator, pattern) => eventually(async () => assert.match(await locator.textContent(), pattern));
const isInView = (locator) => locator.evaluate((row) => {
  const [box, view] = [row, row.closest('.scroller')].map((el) => el.getBoundingClientRect());
  return box.top >= view.top - 1 && box.bottom <= view.bottom + 1;
});

/** Returns the conversations in a page's IndexedDB. A reload may cancel a save that begins only then. */
const archived = (page) => page.evaluate(async () => {
  const done = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
  const db = await done(indexedDB.open('parley'));
  return done(db.transaction('conversations').objectStore('conversations').getAll());
});

test('replies stay in their thread unless they are also sent to the room, which shows a summary', async (t) => {
  const { alice, page, panel, room, summary, field, reply, inRoom } = await start(t, { author: 'bob' });
  await alice.choose('Launch');
  await alice.act('Which day?', 'Reply in thread');
  await panel.getByText('No replies yet').waitFor();
  await field.fill('Friday');
  await field.press('Enter');
  await button(panel, 'Unfollow').waitFor();
  reply('carol', 'Friday **it is**');
  await panel.getByRole('status').getByText('carol: Friday it is').waitFor({ state: 'attached' });
  await says(summary, /2 replies from carol and alice\. +Last reply .* carol: Friday it is$/);
  assert.deepEqual(await inRoom(), ['Which day?']);

  const alsoSend = panel.getByRole('checkbox', { name: 'Also send to the room' });
  await alsoSend.check();
  await page.keyboard.type('We ship on Friday');
  await page.keyboard.press('Enter');
  await room.locator('[data-id]', { hasText: 'We ship on Friday' }).getByText('Which day?').waitFor();
  await panel.getByText('Also sent to the room').waitFor();
  assert.equal(await alsoSend.isChecked(), false);
  await check(page, 'a thread', ['light', 'dark']);

  await button(panel, 'Close thread').click();
  await panel.waitFor({ state: 'detached' });
  await room.locator('[data-id]').first().focus();
  for (const key of ['ArrowRight', 'ArrowRight', 'Enter']) await page.keyboard.press(key);
  await panel.getByText('3 replies').waitFor();
  await page.keyboard.press('Escape');
  await panel.waitFor({ state: 'detached' });
  assert.ok(await summary.evaluate((el) => el === document.activeElement), 'the focus returns');
});

test('replies are unread only for followers, and reading the room leaves them so', async (t) => {
  const { world, id, alice, page, panel, summary, reply, send, mark, isRead } = await start(t, { author: 'bob' });
  await alice.choose('Launch');
  reply('carol', 'not for alice');
  await says(summary, /1 reply/);
  assert.doesNotMatch(await summary.textContent(), /new/);
  await alice.act('Which day?', 'Follow thread');
  await eventually(() => assert.ok(mark.following));
  const news = reply('carol', 'for followers');
  const later = send('carol', 'in the room');
  await eventually(() => assert.ok(Cursor.has(Cursor.parse(world.conversations.get(id).reads.get('alice')), later)));
  await page.reload();
  await says(summary, /1 new/);
  await page.locator('.conv.unread', { hasText: 'Launch' }).waitFor();
  await check(page, 'an unread thread', ['light', 'dark']);

  await button(page, /^Next unread thread\. New replies: +1$/).click();
  await panel.locator('.new + li', { hasText: 'for followers' }).waitFor();
  await eventually(() => assert.ok(isRead(news)));
  await page.locator('.conv.unread').waitFor({ state: 'detached' });
  await button(panel, 'Unfollow').click();
  await button(panel, 'Follow').waitFor();
  await button(panel, 'Close thread').click();
  await panel.waitFor({ state: 'detached' });
  reply('carol', 'after the unfollow');
  await says(summary, /3 replies(?!.*new)/);
  reply('carol', 'and you, @alice?', { mentions: ['alice'] });
  await says(summary, /@ \d new/);
  await says(alice.conv('Launch'), /mentions you/);
  await eventually(async () => assert.match(await page.title(), /^\(\d\) /));
});

test('a long thread opens at its first unread reply, and a late one above the screen stays unread', async (t) => {
  const { id, root, page, panel, reply, prepared, isRead } = await start(t, {
    prepare: ({ replies, mark }) => {
      const all = replies(260);
      mark.read = `${all[0].origin}:${all[39].seq}`;
      return all;
    },
  });
  await page.goto(`${PAGE}/#conv=${id}&thread=${root}`);
  const first = panel.locator('.new + li', { hasText: 'reply 40' });
  await eventually(async () => assert.ok(await isInView(first) && isRead(prepared[41])));
  assert.ok(!isRead(prepared[100]));
  await button(panel, /^\d+ new replies$/).click();
  await button(panel, /new messages above/).waitFor();
  await button(panel, 'Mark as read').click();
  await eventually(() => assert.ok(isRead(prepared.at(-1))));

  const late = reply('carol', 'from the other side', { at: prepared[100].ts });
  const next = reply('bob', 'on time');
  await eventually(() => assert.ok(isRead(next)));
  assert.ok(!isRead(late));
  await check(page, 'a late reply');
  await panel.locator('.missed > button').first().click();
  await eventually(() => assert.ok(isRead(late)));
});

test('a search result, a pin and a link lead to a reply in its thread', async (t) => {
  const { world, id, alice, page, panel, room, prepared: needle } = await start(t, {
    prepare: ({ world: server, reply, replies, send }) => {
      const found = reply('carol', 'a needle');
      replies(120);
      for (let n = 0; n < 300; n++) send('bob', `message ${n}`);
      server.read('alice', found.conv);
      return found;
    },
  });
  const arrives = async () => {
    const row = panel.locator('[data-id]:focus', { hasText: 'a needle' });
    await eventually(async () => assert.ok(await isInView(row)));
    await eventually(async () => assert.ok(await isInView(room.locator('[data-id]', { hasText: 'message 299' }))));
    await button(panel, 'Close thread').click();
    await panel.waitFor({ state: 'detached' });
  };
  await page.goto(`${PAGE}/#conv=${id}&message=${idOf(needle)}`);
  await arrives();
  await page.getByRole('searchbox').fill('needle');
  await page.locator('.result').click();
  await arrives();
  await page.getByRole('searchbox').fill('');
  world.conversations.get(id).pins = [idOf(needle)];
  world.send('alice', id, { kind: 'pin', text: idOf(needle) });
  await button(room, 'View').click();
  await arrives();

  await button(room, 'View').click();
  await button(panel, 'Launch').click();
  await eventually(async () => assert.ok(await isInView(alice.message('Which day?'))));
});

test('a link into a long thread loads one page, from which the later replies are reached', async (t) => {
  const { world, id, root, page, panel, prepared } = await start(t, { prepare: ({ replies }) => replies(500) });
  const row = (n) => panel.getByText(`reply ${n}`, { exact: true });
  await page.goto(new URL(`#conv=${id}&thread=${root}&message=${idOf(prepared[200])}`, page.url()).href);
  await eventually(async () => assert.ok(await isInView(row(200))));
  assert.equal(world.pages.length, 2); // with the room's

  await button(panel, 'Show later replies').click();
  await row(349).waitFor();
  assert.ok(await isInView(row(249)));
  await button(panel, 'Jump to latest').click();
  await eventually(async () => assert.ok(await isInView(row(499))));
});

test('a room pages past joins, and asks before it loads thousands more', async (t) => {
  const prepare = ({ world, replies }) => {
    const [{ conv }] = replies(2, 'carol');
    for (let i = 0; i < 2500; i++) world.send('bob', conv, { kind: 'join', text: `user${i}` });
  };
  const { alice, room, summary } = await start(t, { author: 'bob', prepare });
  await alice.choose('Launch');
  await button(room, 'Show earlier messages').click();
  await says(summary, /2 replies/);
  await room.getByText('This is the beginning of the conversation.').waitFor();
});

test('offline, a thread opens from the archive, and its mark and a reply are sent later', async (t) => {
  const { world, id, alice, page, panel, summary, field, reply, isRead, inRoom } = await start(t);
  await alice.choose('Launch');
  await alice.receives('Which day?');
  const news = reply('bob', 'Friday');
  await says(summary, /1 new/);
  await eventually(async () => assert.ok((await archived(page)).some(({ events }) => events.at(-1)?.key === news.key)));
  alice.cut();
  await page.reload();
  await says(summary, /1 new/);
  await summary.click();
  await panel.getByText('Friday', { exact: true }).waitFor();
  await field.fill('Good');
  await field.press('Enter');
  await panel.getByText('Waiting for connection…').waitFor();
  alice.mend();
  await eventually(() => assert.ok(isRead(news) && world.conversations.get(id).events.at(-1).text === 'Good'));
  assert.deepEqual(await inRoom(), ['Which day?']);
});

test('a reply notifies only its followers, and the notification opens the thread', async (t) => {
  const routes = (page) => page.addInitScript(() => {
    localStorage.setItem('parley.notify', 'on');
    window.shown = [];
    window.Notification = class {
      static permission = 'granted';
      constructor(_, { body }) { window.shown.push(Object.assign(this, { body, close: () => {} })); }
    };
  });
  const { page, panel, send, reply, prepared: other } = await start(t, {
    routes,
    prepare: ({ send: post }) => idOf(post('bob', 'anything else?')),
  });
  reply('bob', 'Friday');
  send('carol', 'hello @room', { ref: other, in_thread: true, mentions: ['@room'] });
  await page.waitForFunction(() => window.shown.length > 0);
  assert.deepEqual(await page.evaluate(() => window.shown.map(({ body }) => body)), ['bob replied in a thread: Friday']);
  await page.evaluate(() => window.shown[0].onclick());
  await panel.getByText('Friday', { exact: true }).waitFor();
});

test('on a phone, a thread covers the room without reading it, and Back closes it', async (t) => {
  const { world, id, root, page, panel, summary, reply, isRead, prepared } = await start(t, {
    ...PHONE,
    prepare: ({ send, replies }) => {
      replies(2);
      return send('carol', 'in the room');
    },
  });
  await page.goto(`${PAGE}/#conv=${id}&thread=${root}`);
  await panel.getByText('reply 1').waitFor();
  for (const text of ['one more', 'and the last one, which is far too long for its line in the summary']) {
    const event = reply('carol', text);
    await eventually(() => assert.ok(isRead(event)));
  }
  assert.ok(!Cursor.has(Cursor.parse(world.conversations.get(id).reads.get('alice')), prepared));
  assert.equal(await page.locator('.conversation-body :visible').count(), 0, 'nothing of the room shows through');
  await check(page, 'a thread on a phone', ['light', 'dark']);
  await touch(page, 'a thread');
  await button(panel, 'Close thread').tap();
  await summary.waitFor();
  await check(page, 'a summary on a phone');
  await touch(page, 'a summary');
  await summary.tap();
  await panel.waitFor();
  await page.goBack();
  await panel.waitFor({ state: 'detached' });
});
