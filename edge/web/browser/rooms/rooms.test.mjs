// The directory of rooms and a room's settings: by keyboard, with axe-core, and on a phone. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { command, eventually, PHONE } from '../person.mjs';
import { open, room, stay, world } from '../shared.mjs';

const alice = await stay('alice');
const { page } = alice;
const { keyboard } = page;

const audit = (what, on = page) => check(on, what, ['light', 'dark']);
const button = (name, on = page) => on.getByRole('button', { name, exact: true });
const noDialog = (on = page) => on.locator('dialog').waitFor({ state: 'detached' });
const listedRooms = () => page.locator('.rooms strong').allTextContents();
const focused = (on = page) => on.evaluate(() => {
  const el = document.activeElement;
  return (el.getAttribute('aria-label') ?? el.labels?.[0]?.textContent ?? el.innerText).trim();
});

/** Presses Tab until a control has the focus, and then a key. */
async function tabTo(name, key = 'Enter') {
  for (let n = 0; await focused() !== name; n++) {
    assert.ok(n < 40, `Tab doesn't reach ${name}`);
    await keyboard.press('Tab');
  }
  await keyboard.press(key);
}

function publicRoom(name, topic, settings) {
  const made = world.create('bob', { kind: 'room', name, members: ['carol'], public: true, ...settings });
  return Object.assign(made, { topic });
}

test('an empty directory leads to a new public room', async () => {
  await tabTo('Browse rooms');
  await page.getByText('No public rooms yet').waitFor();
  await audit('an empty directory');
  await tabTo('Create a public room');
  await keyboard.press('Enter');
  await page.getByRole('alert').filter({ hasText: 'Enter a room name.' }).waitFor();
  await keyboard.type('All hands');
  await tabTo('Announcement room', 'Space');
  await audit('a new public room');
  await tabTo('Create');
  await page.locator('.badge', { hasText: 'Public' }).waitFor();
  const { settings } = [...world.conversations.values()].find(({ name }) => name === 'All hands');
  assert.deepEqual(settings, { public: true, announcement: true });
  assert.equal(await focused(), 'Message', 'an owner can post');
});

test('the directory pages, searches, and joins a room', async () => {
  publicRoom('Design', 'Mockups, <b>critiques</b> and the style guide');
  publicRoom('Payroll', '', { zone: 'eu' });
  for (let n = 10; n < 60; n++) publicRoom(`Team ${n}`);
  await button('Browse rooms').press('Enter');
  await button('Open All hands').waitFor();
  assert.equal((await listedRooms()).length, 50);
  await page.getByText('Mockups, <b>critiques</b>').waitFor();
  await audit('the directory');
  await button('Show more').press('Enter');
  await eventually(async () => assert.equal(await focused(), 'Join Team 57'));
  await keyboard.press('Home');
  await keyboard.press('ArrowUp');
  await keyboard.type('mockups');
  await eventually(async () => assert.deepEqual(await listedRooms(), ['Design']));
  await keyboard.press('ArrowDown');
  await keyboard.press('Enter');
  await page.locator('.notice', { hasText: 'alice joined the room' }).waitFor();
  assert.equal(await focused(), 'Message');
});

test('the directory says when a region is missing, and when a room has become private', async () => {
  const secret = publicRoom('Secret');
  world.unreachable = ['ap-south'];
  await button('Browse rooms').click();
  await keyboard.type('secret');
  await eventually(async () => assert.deepEqual(await listedRooms(), ['Secret']));
  const missing = page.getByText('Some rooms may be missing because ap-south can’t be reached.');
  await missing.waitFor();
  await audit('an incomplete directory');
  await tabTo('Try again');
  await button('Try again').waitFor();
  world.unreachable = [];
  await missing.waitFor({ state: 'hidden' });
  world.configure('bob', secret.id, { public: false });
  await button('Join Secret').click();
  await page.getByRole('alert').filter({ hasText: 'no longer public' }).waitFor();
  await page.getByRole('dialog').getByRole('searchbox').fill('secre');
  await page.getByText('No rooms found').waitFor();
  await button('Close').click();
});

test('the search lists each person and room once, and the arrow keys reach them', async () => {
  publicRoom('Board games', 'Thursdays');
  world.create('alice', { kind: 'dm', members: ['bob'] });
  const matches = () => page.locator('.match bdi').allTextContents();
  await keyboard.press('Control+k');
  await keyboard.type('bo');
  await eventually(async () => assert.deepEqual(await matches(), ['bob:alerts', 'Board games']));
  assert.deepEqual(await page.locator('.conv .conv-title').allTextContents(), ['bob']);
  await audit('people and rooms in the search');
  for (let n = 0; n < 3; n++) await keyboard.press('ArrowDown');
  await keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'Join Board games?' }).waitFor();
  await audit('the question before joining');
  await keyboard.press('Escape');
  await noDialog();
  for (const [query, want] of [['#bo', ['Board games']], ['@bo', ['bob:alerts']], ['from:bo', []]]) {
    await page.getByRole('searchbox').fill(query);
    await eventually(async () => assert.deepEqual(await matches(), want, query));
  }
  await keyboard.press('Escape');
});

test('a member of an announcement room can react, and is told why they cannot post', async () => {
  const { id } = world.create('bob', { kind: 'room', name: 'News', members: ['alice'] });
  world.send('bob', id, { text: 'We have moved' });
  await alice.choose('News');
  await alice.field.fill('a draft');
  world.configure('bob', id, { announcement: true });
  await page.locator('.notice', { hasText: 'bob limited posting to owners' }).waitFor();
  await eventually(async () => assert.equal(await focused(), 'Only owners can post in this room.'));
  assert.equal(await alice.field.count(), 0);
  await alice.details('About');
  await page.getByText('Owners only').waitFor();
  assert.equal(await button('Edit…').count(), 0);
  await alice.closeDetails();
  await audit('an announcement room');
  await command(alice.message('We have moved'), 'Enter');
  assert.equal(await page.getByRole('menuitem', { name: /Reply/ }).count(), 0);
  await keyboard.press('Enter');
  await eventually(async () => assert.deepEqual(await alice.reactions('We have moved'), [['👍', 1, true]]));
  world.configure('bob', id, { announcement: false });
  assert.equal(await alice.field.inputValue(), 'a draft');
});

test('an owner publishes, archives and unarchives a room', async () => {
  const { id, send } = room('Launch');
  send('bob', 'We are live');
  await alice.choose('Launch');
  await tabTo('Details');
  await alice.panel.waitFor();
  await tabTo('Edit…');
  await audit('the settings');
  await tabTo('Public room', 'Space');
  await tabTo('Save');
  await page.locator('.notice', { hasText: 'alice made this room public' }).waitFor({ state: 'attached' });
  assert.deepEqual(world.conversations.get(id).events.slice(2).map(({ text }) => text), ['public']);
  await noDialog();
  await tabTo('Archive');
  await page.getByRole('list', { name: 'Archived' }).getByText('Launch').waitFor();
  await eventually(async () => assert.equal(await focused(), 'Unarchive'));
  await alice.closeDetails();
  await page.getByText('This room is archived.').waitFor();
  await audit('an archived room');
  await command(alice.message('We are live'), 'Enter');
  assert.deepEqual(await page.getByRole('menuitem').allTextContents(),
    ['Forward…', 'Mark unread', 'Save for later', 'Follow thread', 'Copy text', 'Copy link', 'View profile',
      'Message bob', 'Report message…', 'Ban from room…', 'Delete message…']);
  await keyboard.press('Escape');
  await noDialog();
  await tabTo('Unarchive');
  await eventually(async () => assert.equal(await focused(), 'Message'));
});

test('an owner deletes a room by typing its name, and it closes for a member', async () => {
  room('Old plans').send('bob', 'obsolete');
  const carol = await open('carol', { context: null });
  await carol.choose('Old plans');
  await button('Members', carol.page).click();
  await alice.choose('Old plans');
  await alice.details('About');
  await tabTo('Delete…');
  await keyboard.type('Old');
  await keyboard.press('Enter');
  await page.getByRole('alert').filter({ hasText: 'The name doesn’t match.' }).waitFor();
  await audit('the question before deleting');
  await keyboard.type(' plans');
  await keyboard.press('Enter');
  for (const [person, by] of [[alice, 'You'], [carol, 'alice']]) {
    await person.page.getByText(`${by} deleted “Old plans”.`).waitFor();
    await person.page.getByRole('heading', { name: 'Welcome' }).waitFor();
    await noDialog(person.page);
    assert.equal(await person.panel.count(), 0);
    assert.equal(await person.conv('Old plans').count(), 0);
  }
  assert.equal(await page.evaluate(() => document.activeElement.matches('.conv')), true);
  await carol.leave();
});

test('an owner reports a message, bans its author, and lifts the ban', async () => {
  const { id, send } = room('Lobby');
  const { origin, seq } = send('bob', 'Cheap watches');
  await alice.choose('Lobby');
  await alice.act('Cheap watches', 'Report message…');
  await tabTo('Report');
  await page.getByRole('alert').filter({ hasText: 'Choose a reason.' }).waitFor();
  await page.getByRole('radio', { name: 'Spam' }).check();
  await audit('a report');
  await tabTo('Report');
  await page.getByText('Report sent').waitFor();
  assert.deepEqual(world.conversations.get(id).reports, [{ conv: id, ref: `${origin}/${seq}`, reason: 'spam' }]);

  await noDialog();
  await button('Members').click();
  await alice.manage('bob', 'Ban from room…');
  await audit('the question before a ban');
  await page.getByRole('checkbox', { name: 'Keep the invite link they joined with' }).check();
  await button('Ban').click();
  await page.locator('.notice', { hasText: 'alice banned bob' }).waitFor({ state: 'attached' });
  assert.equal(world.conversations.get(id).keepsInvitations, true);
  await button('Unban bob').waitFor();
  await audit('the banned people');
  await button('Unban bob').click();
  await page.getByRole('heading', { name: 'Banned' }).waitFor({ state: 'hidden' });
  await keyboard.press('Escape');
  await page.locator('.notice', { hasText: 'alice unbanned bob' }).waitFor();
});

test('on a phone the screens fit, and all targets are large enough', async () => {
  const name = 'Anticonstitutionnellement'.repeat(3);
  publicRoom(name, name);
  const bob = await open('bob', PHONE);
  const phone = bob.page;
  const looks = async (what) => {
    await touch(phone, what);
    await audit(`${what} on a phone`, phone);
  };
  await phone.getByRole('searchbox').fill('al');
  await phone.locator('.match').first().waitFor();
  await looks('the search');
  await phone.getByRole('searchbox').fill('');
  await button('Browse rooms', phone).tap();
  await button(`Open ${name}`, phone).waitFor();
  await looks('the directory');
  await button(`Open ${name}`, phone).tap();
  await button('Members', phone).tap();
  await button('Manage carol', phone).waitFor();
  await looks('the members');
  await bob.details('About');
  await looks('the details');
  await button('Edit…', phone).tap();
  await looks('the settings');
  await bob.answer('Close');
  await button('Archive', phone).tap();
  await bob.closeDetails();
  await button('Unarchive', phone).waitFor();
  await looks('an archived room');
  await bob.leave();
});

test('mentioning someone who isn’t in the room offers to add them', async () => {
  world.create('alice', { kind: 'room', name: 'Duo', members: ['bob'] });
  await alice.choose('Duo');
  await alice.send('@bob, ask @Carol or @nobody');
  await page.getByRole('status').getByText('carol isn’t in this room, and wasn’t notified.').waitFor();
  await audit('the offer to add someone');
  await button('Add to room').click();
  await page.locator('.notice', { hasText: 'alice added carol' }).waitFor();
  await button('Add to room').waitFor({ state: 'hidden' });
});

test('the home screen’s member count follows a leave', async () => {
  const { id } = room('Counted');
  const carol = await open('carol');
  const tile = carol.page.locator('.welcome .tile', { hasText: 'Counted' });
  await tile.getByText('3 members').waitFor();
  world.remove('bob', id, ['bob']);
  await tile.getByText('2 members').waitFor();
  await carol.leave();
});
