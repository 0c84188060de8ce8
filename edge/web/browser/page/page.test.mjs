// The page around the conversations: the list, notifications, use without a network, by keyboard and on a phone. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, order, touch } from '../accessible.mjs';
import { eventually, PHONE } from '../person.mjs';
import { idOf, open, room, stay, world } from '../shared.mjs';

const alice = await stay('alice');

test('unread messages show in the list and the title, mentions are counted, and they begin below a line', async () => {
  const news = () => alice.page.locator('.unread .conv-title').allTextContents();
  const { send } = room('News');
  world.create('alice', { kind: 'dm', members: ['bob'] });
  await alice.choose('bob');
  assert.deepEqual(await news(), [], 'joining a room does not count');
  send('bob', 'one');
  send('carol', 'two');
  await eventually(async () => assert.deepEqual([await news(), await alice.page.title()], [['News'], '• bob – Parley']));
  for (const from of ['bob', 'carol']) send(from, '@alice');
  await eventually(async () => assert.equal(await alice.page.title(), '(2) bob – Parley'));
  assert.equal(await alice.conv('News').locator('.number').innerText(), '2');
  await alice.choose('News');
  await alice.receives('two');
  assert.equal(await alice.page.locator('.new + .msg .bubble > p').innerText(), 'one');
  await eventually(async () => assert.deepEqual([await news(), await alice.page.title()], [[], 'News – Parley']));
});

test('an outage is explained in the list and in the conversations that it affects', async () => {
  const { id } = world.create('alice', { kind: 'room', name: 'Outage' });
  await alice.choose('Outage');
  const tell = (convs) => { for (const s of world.sessions) if (s.user === 'alice') s.send({ t: 'outage', convs }); };
  const notices = ['Some conversations are temporarily unavailable.', 'This conversation is temporarily unavailable.'].map((text) => alice.page.getByText(text));
  tell([id]);
  for (const notice of notices) await notice.waitFor();
  tell([]);
  for (const notice of notices) await notice.waitFor({ state: 'detached' });
});

test('the page shows the status of users, who is typing, and read marks', async () => {
  const { id } = world.create('alice', { kind: 'dm', members: ['bob'] });
  await alice.choose('bob');
  const bob = await open('bob', { context: null }); // one draws a page behind another but once a second
  await alice.page.locator('.conversation-title .meta', { hasText: 'Online' }).waitFor();
  await alice.conv('bob').locator('.avatar.online').waitFor();
  await alice.send('are you there?');
  await bob.page.locator('.unread .conv-title', { hasText: 'alice' }).waitFor();
  await bob.choose('alice');
  await alice.message('are you there?').getByText('Seen').waitFor();
  for (const s of world.sessions) if (s.user === 'alice') s.send({ t: 'presence', user: 'bob', status: 'offline', since: 0, unreachable: true });
  await alice.page.locator('.conversation .outage', { hasText: 'eu-west is unreachable' }).waitFor();
  await bob.field.pressSequentially('hm');
  await alice.page.locator('.typing', { hasText: 'bob is typing' }).waitFor();
  assert.ok(world.conversations.get(id).reads.get('bob'));
  await bob.leave();
});

test('messages outside the view notify once, and those of muted rooms only if they mention the user', async () => {
  const { id, send } = room('Alerts');
  const { page } = alice;
  const notifications = () => page.evaluate(() => window.notifications);
  await page.evaluate(() => { // what a desktop would show
    window.notifications = [];
    window.Notification = class {
      static permission = 'granted';

      static requestPermission = async () => 'granted';

      constructor(title, { body }) { window.notifications.push(`${title}: ${body}`); }
    };
  });
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Notifications' }).click();
  await page.getByRole('checkbox', { name: 'Notifications' }).check();
  await page.getByRole('combobox', { name: 'Notify me about' }).selectOption('All messages');
  await page.keyboard.press('Escape');
  room('Elsewhere');
  await alice.choose('Elsewhere');
  send('bob', 'is **anybody** there?');
  await eventually(async () => assert.deepEqual(await notifications(), ['Alerts: bob: is anybody there?']));
  assert.match(await page.locator('link[rel="icon"]').getAttribute('href'), /^data:image\/png/);
  await alice.choose('Alerts');
  await page.getByRole('button', { name: 'Mute' }).click();
  await page.getByRole('menuitem', { name: 'Mentions only' }).click();
  await alice.choose('Elsewhere');
  const title = await page.title();
  send('bob', 'nobody hears this');
  await alice.conv('Alerts').getByText('nobody hears this').waitFor({ state: 'attached' });
  assert.equal(await page.title(), title);
  send('bob', 'but @alice hears this');
  await eventually(async () => assert.deepEqual(await notifications(), ['Alerts: bob: is anybody there?', 'Alerts: bob: but @alice hears this']));
  await alice.conv('Alerts').locator('.called').waitFor();
  assert.notEqual(await page.title(), title);
  world.read('alice', id);
  await eventually(async () => assert.equal(await page.title(), title));
});

test('the search in the list finds rooms and users by name', async () => {
  const { page } = alice;
  room('Zebra crossing');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('cross zeb');
  await eventually(async () => assert.deepEqual(await page.locator('.conv-title').allTextContents(), ['Zebra crossing']));
  await page.keyboard.press('Enter');
  await page.locator('.conversation-title h2', { hasText: 'Zebra crossing' }).waitFor();
  await alice.conv('Alerts').waitFor();
});

test('without a network, messages and drafts survive a reload, and messages are sent once later', async () => {
  const { id } = room('Offline');
  const { page } = alice;
  await alice.choose('Offline');
  alice.cut();
  await page.locator('.offline', { hasText: 'Can’t reach Parley. Reconnecting…' }).waitFor();
  for (const n of [1, 2, 3]) await alice.send(`offline ${n}`);
  await page.locator('.pale .meta', { hasText: 'Waiting for connection…' }).nth(2).waitFor();
  await alice.field.fill('half a thought');
  await page.reload();
  await page.locator('.pale .meta', { hasText: 'Waiting for connection…' }).nth(2).waitFor(); // it shows what it had
  assert.equal(await alice.field.inputValue(), 'half a thought');
  await alice.field.fill('');
  alice.mend();
  await page.evaluate(() => dispatchEvent(new Event('online'))); // else it tries when its time has come
  for (const n of [1, 2, 3]) await alice.receives(`offline ${n}`);
  assert.deepEqual(world.conversations.get(id).events.map((e) => e.text).slice(1), ['offline 1', 'offline 2', 'offline 3']);
  await eventually(async () => assert.equal(await page.locator('.pale').count(), 0));
});

test('after a dialog, the focus is where the user expects it', async () => {
  const { page } = alice;
  await alice.start('bob', 'Focus');
  await page.keyboard.type('first words');
  await page.keyboard.press('Enter');
  await alice.receives('first words');
  await alice.act('first words', 'Edit message');
  await page.keyboard.press('End');
  await page.keyboard.type(' edited');
  await page.keyboard.press('Enter');
  await alice.receives('first words edited');
  await page.getByRole('button', { name: 'New conversation' }).click();
  await page.getByRole('dialog').waitFor();
  await page.keyboard.press('Escape');
  assert.equal(await page.evaluate(() => document.activeElement.getAttribute('aria-label')), 'New conversation');
});

test('Alt with the arrow keys selects conversations in the list, which shows drafts', async () => {
  const { page } = alice;
  const title = (text) => page.locator('.conversation-title h2', { hasText: text }).waitFor();
  const [first, , third] = ['Step 1', 'Step 2', 'Step 3'].map(room);
  for (const { read } of [first, third]) read();
  await alice.choose('Step 3');
  await alice.field.fill('half a thought');
  await page.keyboard.press('Alt+ArrowUp');
  await title('Step 2');
  await alice.conv('Step 3').getByText('has a draft').waitFor();
  await alice.conv('Step 3').getByText('Draft: half a thought').waitFor({ state: 'attached' });
  await page.keyboard.press('Alt+ArrowDown');
  await title('Step 3');
  assert.equal(await alice.field.inputValue(), 'half a thought');
  await alice.field.fill('');
  await alice.choose('Step 2');
  first.send('carol', 'news');
  await alice.conv('Step 1').and(page.locator('.unread')).waitFor();
  third.send('carol', 'later news');
  await alice.conv('Step 3').and(page.locator('.unread')).waitFor();
  third.read();
  await eventually(async () => assert.equal(await page.locator('.unread').count(), 1));
  await page.keyboard.press('Alt+Shift+ArrowUp');
  await title('Step 1');
  await page.keyboard.press('Control+/');
  await page.getByRole('dialog').waitFor();
  await check(page, 'the list of keys');
  await page.keyboard.press('Escape');
});

test('leaving a room asks for confirmation, and removes it from the list', async () => {
  const { page } = alice;
  await alice.start('bob', 'Leaving');
  await alice.details('About');
  await page.getByRole('button', { name: 'Leave…' }).click();
  await page.getByRole('dialog', { name: 'Leave this room?' }).waitFor();
  await alice.answer('Leave room');
  await alice.conv('Leaving').waitFor({ state: 'detached' });
  await page.getByRole('heading', { name: 'Welcome, alice' }).waitFor();
});

test('the owner of a room removes a member, and adds them again', async () => {
  const { id } = room('Guests');
  const { page } = alice;
  const { users } = world.conversations.get(id);
  await alice.choose('Guests');
  await page.getByRole('button', { name: 'Members' }).click();
  const row = page.locator('[data-user="bob"]');
  await alice.manage('bob', 'Remove from room…');
  await page.getByRole('checkbox', { name: 'Keep the invite link they joined with' }).check();
  await alice.answer('Remove');
  await row.waitFor({ state: 'detached' });
  assert.equal(world.conversations.get(id).keepsInvitations, true);
  assert.deepEqual(world.conversations.get(id).users, users.filter((user) => user !== 'bob'));
  await page.getByRole('textbox', { name: 'Add people' }).fill('bob');
  await page.getByRole('button', { name: 'Add', exact: true }).click();
  await row.waitFor();
  await alice.closeDetails();
});

test('everything can be done with the keyboard', async () => {
  const { send, read } = room('Keys');
  for (let n = 1; n <= 30; n++) send('bob', `message ${n}`);
  read();
  const { page } = alice;
  await alice.choose('Keys');
  await alice.receives('message 30');
  await check(page, 'a conversation');
  const stops = (await order(page, 17)).filter((stop) => !/^(Turn on|No thanks)$/.test(stop)); // without the offer of notifications, which may be decided
  const want = [/^Browse rooms$/, /^New conversation$/, /^Search people, rooms, and messages$/, /^Activity$/, /Keys/, /^More options for Keys$/, /alice/, /^Search this conversation$/, /^Mute$/, /^Members$/, /^Details$/, /^Messages$/, /^Message$/, /^Bold$/, /^Insert emoji$/];
  want.forEach((stop, i) => assert.match(stops[i], stop));
  const focused = () => page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText ?? document.activeElement.getAttribute('aria-label'));
  const press = async (key, want) => {
    await page.keyboard.press(key);
    assert.equal(await focused(), want, key);
  };
  await page.getByRole('log').focus();
  await press('ArrowUp', 'message 30');
  await press('ArrowUp', 'message 29');
  await press('Enter', 'React with 👍');
  await check(page, 'the menu of a message');
  await press('Escape', 'message 29');
  await page.keyboard.press('Enter');
  await page.keyboard.press('ArrowRight');
  await press('Enter', 'message 29');
  await eventually(async () => assert.deepEqual(await alice.reactions('message 29'), [['❤️', 1, true]]));
  await press('ArrowRight', 'More actions for message from bob');
  await press('ArrowRight', '❤️ 1 reaction from alice');
  await page.keyboard.press('Enter');
  await eventually(async () => assert.deepEqual(await alice.reactions('message 29'), []));
  await alice.message('message 29').focus();
  await press('Home', 'message 1');
  await press('End', 'message 30');
  await press('r', 'Message');
  assert.equal(await page.locator('.about').innerText(), 'Replying to bob: message 30');
  await page.keyboard.press('Escape');
  assert.equal(await page.locator('.about').isVisible(), false);
  await page.keyboard.press('Escape');
  assert.equal(await page.evaluate(() => document.activeElement.className), 'conv');
});

test('on a phone one pane fills the window, and all targets are large enough for a finger', async () => {
  const name = 'konstantinopolitanisch'.repeat(4);
  const { send } = room(name);
  const bob = send('bob', 'a message');
  send('carol', '👍', { kind: 'reaction', ref: idOf(bob) });
  const carol = await open('carol', PHONE);
  const { page } = carol;
  const looks = async (what) => {
    await touch(page, what);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), true, `${what} is wider than a phone`);
  };
  await looks('the list');
  await carol.choose(name);
  assert.equal(await page.locator('.side').isVisible(), false);
  await looks('a conversation');
  await carol.message('a message').locator('.bubble').tap();
  await looks('the menu of a message');
  await page.getByRole('menuitem', { name: 'Reply', exact: true }).tap();
  await looks('a reply');
  await page.getByRole('button', { name: 'Members' }).tap();
  await page.locator('.member').nth(2).waitFor();
  await looks('the members');
  await carol.closeDetails();
  await page.getByRole('button', { name: 'Back to conversations' }).tap();
  await carol.choose(name);
  await page.goBack();
  await page.getByRole('button', { name: 'New conversation' }).tap();
  await looks('a new conversation');
  await carol.leave();
});

test('on a phone held sideways with the keyboard up, the header gives way to the latest message', async () => {
  const { send } = room('Sideways');
  send('alice', 'where are you?');
  send('bob', 'the latest message');
  const carol = await open('carol', PHONE);
  await carol.choose('Sideways');
  await carol.field.fill('on my way');
  for (const width of [667, 844]) {
    await carol.page.setViewportSize({ width, height: 150 });
    await eventually(async () => {
      const parts = [carol.page.getByRole('log'), carol.message('the latest message'), carol.field];
      const [log, message, field] = await Promise.all(parts.map((part) => part.boundingBox()));
      assert.ok(message.y >= log.y && message.y + message.height <= log.y + log.height, 'all of the message shows');
      assert.ok(field.y + field.height <= 150);
    });
  }
  await carol.leave();
});

test('a room can be pinned to a zone, which its header, its details and the list for forwarding show', async () => {
  await alice.page.getByRole('button', { name: 'New conversation' }).click();
  await alice.page.getByRole('dialog').waitFor();
  assert.equal(await alice.page.getByLabel('Data residency').count(), 0, 'a server without zones');
  await alice.page.keyboard.press('Escape');
  world.zones = ['de', 'eu'];
  const bob = await open('bob', { context: null });
  world.zones = undefined;
  const { page } = bob;
  await page.getByRole('button', { name: 'New conversation' }).click();
  const residency = page.getByRole('combobox', { name: 'Data residency' });
  await residency.waitFor();
  assert.deepEqual(await residency.locator('option').allTextContents(), ['No restriction', 'Store only in de', 'Store only in eu']);
  await residency.selectOption('eu');
  await page.getByLabel('To', { exact: true }).fill('carol');
  await page.getByLabel('To', { exact: true }).press('Tab');
  await page.getByLabel('Room name').press('Enter');
  await page.getByRole('alert').filter({ hasText: 'Direct messages can’t be restricted' }).waitFor();
  await check(page, 'the choice of a zone');
  await page.getByLabel('Room name').fill('Payroll');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await page.locator('.conversation-title .zone', { hasText: 'Stored in eu' }).waitFor();
  assert.equal([...world.conversations.values()].find(({ name }) => name === 'Payroll').zone, 'eu');
  await check(page, 'a pinned room');

  await bob.details('About');
  await bob.panel.getByText('stored only in the eu zone').waitFor();
  await bob.closeDetails();
  world.create('bob', { kind: 'room', name: 'Anywhere' });
  await bob.send('salaries');
  await bob.act('salaries', 'Forward…');
  assert.deepEqual(await page.locator('.targets .member').allTextContents(), ['Payroll']);
  await page.keyboard.press('Escape');
  await bob.choose('Anywhere');
  await page.locator('.conversation-title .zone').waitFor({ state: 'hidden' });
  await bob.leave();
});
