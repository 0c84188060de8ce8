// What people expect from other chat apps. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { eventually, PHONE } from '../person.mjs';
import { idOf, open, room, stay, world } from '../shared.mjs';
import { PAGE } from '../world.mjs';

const alice = await stay('alice');
const { page, field } = alice;

const audit = (what, on = page) => check(on, what, ['light', 'dark']);
const button = (name, on = page) => on.getByRole('button', { name, exact: true });
const lastSent = (id) => world.conversations.get(id).events.findLast(({ kind }) => kind !== 'join');
const linkTo = (conv, event) => `${PAGE}/#conv=${conv}&message=${idOf(event)}`;

test('#name is completed and becomes a link, which offers to join a public room', async () => {
  const { id } = room('Lobby');
  const ops = world.create('alice', { kind: 'room', name: 'dev ops', public: true });
  world.create('bob', { kind: 'room', name: 'Gardening', public: true });
  await alice.choose('Lobby');
  await field.pressSequentially('see #op');
  await page.getByRole('option', { name: '#dev ops' }).click();
  await field.pressSequentially('or #gar');
  await page.getByRole('option', { name: '#Gardening' }).click();
  const typed = 'see #dev ops or #Gardening not `#Gardening`, #Lobby or #nothing'; // Lobby is private
  await alice.send(typed);
  await alice.receives('see #dev ops or #Gardening not #Gardening, #Lobby or #nothing');
  assert.deepEqual(await page.locator('.room-link').allTextContents(), ['#dev ops', '#Gardening']);
  assert.ok(lastSent(id).text.startsWith(`see [#dev ops](${PAGE}/#conv=${ops.id}) or `));
  await field.press('ArrowUp');
  assert.equal(await field.inputValue(), typed, 'an edit shows the names again');
  await field.press('Escape');
  await page.getByRole('link', { name: '#Gardening' }).click();
  await alice.answer('Join');
  await page.locator('.conversation-title h2', { hasText: 'Gardening' }).waitFor();
});

test('a private room is linked only in the draft in which it was picked', async () => {
  const [layoffs, chat] = [room('layoffs'), room('Chat')];
  world.create('bob', { kind: 'room', name: 'layoffs', public: true });
  await alice.choose('Chat');
  await field.pressSequentially('see #lay');
  await page.getByRole('option', { name: '#layoffs' }).first().click();
  await alice.choose('layoffs');
  await alice.send('not #layoffs');
  await alice.receives('not #layoffs');
  assert.equal(lastSent(layoffs.id).text, 'not #layoffs');
  await alice.choose('Chat');
  await field.press('Enter');
  await alice.receives('see #layoffs');
  assert.equal(lastSent(chat.id).text, `see [#layoffs](${PAGE}/#conv=${layoffs.id})`);
  await alice.send('again #layoffs');
  await alice.receives('again #layoffs');
  assert.equal(lastSent(chat.id).text, 'again #layoffs');
});

test('a link to a message has a preview for those who may read it, which follows edits and deletions', async () => {
  const secret = world.create('alice', { kind: 'room', name: 'Secret', members: ['bob'] });
  const original = world.send('bob', secret.id, { text: 'the code is 1234' });
  room('Links').send('bob', `look ${linkTo(secret.id, original)}`);
  await alice.choose('Links');
  const preview = page.getByRole('list', { name: 'Linked message' });
  await preview.getByText('the code is 1234').waitFor();
  await audit('a preview');
  const carol = await open('carol');
  await carol.choose('Links');
  await carol.page.getByRole('link', { name: /#conv=/ }).waitFor();
  world.send('bob', secret.id, { kind: 'edit', ref: idOf(original), text: 'the code is 5678' });
  await preview.getByText('the code is 5678').click();
  await alice.receives('the code is 5678');
  assert.equal(await carol.page.locator('.preview').count(), 0);
  await carol.leave();
  await alice.choose('Links');
  await preview.waitFor();
  world.send('bob', secret.id, { kind: 'delete', ref: idOf(original) });
  await preview.waitFor({ state: 'detached' });
});

test('a conversation that was marked unread from a message opens there, on any device', async () => {
  const { send, read } = room('Later');
  for (let n = 1; n <= 120; n++) send('bob', `note ${n}`);
  read();
  await alice.choose('Later');
  await alice.act('note 118', 'Mark unread');
  await page.locator('.new + .msg', { hasText: 'note 118' }).waitFor();
  await page.locator('.conv.unread', { hasText: 'Later' }).waitFor();
  await page.reload();
  await page.locator('.shell[data-state="online"] .new + .msg', { hasText: 'note 118' }).waitFor();
  await alice.choose('Lobby');
  const phone = await open('alice', PHONE);
  await phone.page.locator('.conv.unread', { hasText: 'Later' }).tap();
  await phone.page.locator('.new + .msg', { hasText: 'note 118' }).waitFor();
  await page.locator('.conv:not(.unread)', { hasText: 'Later' }).waitFor();
  await phone.leave();
});

test('saved messages are listed on all devices, until they are removed', async () => {
  const { send } = room('Recipes');
  const [, gone] = ['soup', 'stew'].map((text) => send('bob', text));
  await alice.choose('Recipes');
  await alice.act('soup', 'Save for later');
  await alice.act('stew', 'Save for later');
  await alice.message('stew').getByText('Saved').waitFor();
  send('bob', undefined, { kind: 'delete', ref: idOf(gone) });
  await button('Saved messages').click();
  await page.getByText('This message is no longer available.').waitFor();
  await audit('saved messages');
  await button('Remove from saved').first().click();
  await page.getByText('This message is no longer available.').waitFor({ state: 'detached' });
  await page.keyboard.press('Escape');
  const phone = await open('alice', PHONE);
  await button('Saved messages', phone.page).tap();
  await phone.page.locator('.result').waitFor();
  await touch(phone.page, 'saved messages');
  await phone.page.locator('.result', { hasText: 'soup' }).tap();
  await phone.receives('soup');
  await phone.leave();
  await alice.act('soup', 'Remove from saved');
  await button('Saved messages').waitFor({ state: 'hidden' });
});

test('a member can pin, except where only owners post', async () => {
  const { id } = world.create('bob', { kind: 'room', name: 'Board', members: ['alice'] });
  world.send('bob', id, { text: 'agenda' });
  await alice.choose('Board');
  await alice.act('agenda', 'Pin message');
  await page.locator('.notice', { hasText: 'alice pinned a message' }).waitFor();
  world.configure('bob', id, { announcement: true });
  await page.locator('.read-only').waitFor();
  await alice.message('agenda').hover();
  await alice.message('agenda').locator('.more-button').click();
  await page.getByRole('menuitem', { name: 'Copy link' }).waitFor();
  await audit('the menu of a message');
  assert.equal(await page.getByRole('menuitem', { name: /pin/i }).count(), 0);
  await page.keyboard.press('Escape');
});

test('the toolbar adds and removes formatting', async () => {
  await alice.choose('Lobby');
  const apply = async (text, [from, to], ...labels) => {
    await field.fill(text);
    await field.evaluate((el, range) => el.setSelectionRange(...range), [from, to]);
    for (const label of labels) await button(label).click();
    return field.inputValue();
  };
  assert.equal(await apply('one two three', [4, 8], 'Bold'), 'one **two** three');
  assert.equal(await apply('one two', [4, 7], 'Bold', 'Italic'), 'one ***two***');
  assert.equal(await apply('one two', [4, 7], 'Bold', 'Bold'), 'one two');
  assert.equal(await apply('run a\nb', [4, 7], 'Code'), 'run \n```\na\nb\n```');
  assert.equal(await apply('to do\na\nb', [6, 9], 'Bulleted list'), 'to do\n- a\n- b');
  assert.equal(await apply('said', [2, 2], 'Quote', 'Quote'), 'said');
  await apply('old new', [0, 3]);
  await field.press('Control+Shift+X');
  await field.press('Enter');
  await alice.message('old new').locator('s', { hasText: 'old' }).waitFor();
});

test('@here reaches those who are active, and @room in a large room asks first', async () => {
  const crowd = Array.from({ length: 20 }, (_, i) => `user${i}`);
  for (const user of crowd) world.homes[user] = 'us-east';
  const { id } = world.create('alice', { kind: 'room', name: 'Everyone', members: ['bob', 'carol', ...crowd] });
  const bob = await open('bob');
  await alice.choose('Everyone');
  await alice.send('@here lunch');
  await bob.conv('Everyone').locator('.dot.number').waitFor();
  assert.deepEqual(lastSent(id).mentions, ['@active']);
  await bob.page.reload();
  await bob.choose('Everyone');
  await bob.page.locator('.msg.calls', { hasText: 'lunch' }).waitFor();
  await bob.leave();
  const carol = await open('carol');
  await carol.choose('Everyone');
  await carol.receives('@here lunch');
  assert.equal(await carol.page.locator('.msg.calls').count(), 0);
  await carol.leave();

  await alice.send('@room fire drill');
  await page.getByRole('dialog', { name: 'Notify all 23 members?' }).waitFor();
  await page.keyboard.press('Escape');
  assert.equal(await field.inputValue(), '@room fire drill');
  assert.equal(lastSent(id).text, '@here lunch');
  await field.press('Enter');
  await alice.answer('Send to everyone');
  await eventually(() => assert.deepEqual(lastSent(id).mentions, ['@room']));
});

test('text stands above its files, and a toast leaves the newest message free', async () => {
  room('Files').send('bob', 'the plan', { files: [{ id: 'f1', name: 'plan.pdf', size: 2000, type: 'application/pdf' }] });
  await alice.choose('Files');
  await alice.message('the plan').locator('p + .files').getByText('PDF · 2 kB').waitFor();
  await alice.act('the plan', 'Copy link');
  const [toast, message] = [await page.locator('.toast').last().boundingBox(), await alice.message('the plan').boundingBox()];
  assert.ok(toast.y + toast.height < message.y);
});

test('with one region, nothing mentions regions; and the page has the team’s name', async () => {
  const failures = [{ status: 503 }];
  const routes = async (on) => {
    await on.addInitScript(() => localStorage.setItem('parley.regions', 'several')); // the others were removed since
    const json = { region: 'eu-west', regions: [{ name: 'eu-west', url: PAGE }] };
    await on.route('**/v1/locate', (route) => route.fulfill(failures.pop() ?? { json }));
    await on.route('**/v1/team', (route) => route.fulfill({ json: { name: 'Tea <b>Club' } }));
  };
  const bob = await open('bob', { context: null, routes });
  await bob.page.locator('[data-regions="one"]').waitFor();
  await bob.page.locator('.side').getByText('Tea <b>Club').waitFor();
  const requireCalm = async () => assert.doesNotMatch(await bob.page.locator('body').innerText(), /region|eu-west|us-east|deliver|\d ms/i);
  await requireCalm();
  await bob.choose('Files');
  await bob.page.waitForFunction(() => document.title.endsWith('Files – Tea <b>Club'));
  await bob.message('the plan').hover();
  await bob.message('the plan').locator('.more-button').click();
  await requireCalm();
  await bob.page.keyboard.press('Escape');
  await bob.details('Members');
  await requireCalm();
  await bob.settings('Appearance');
  assert.equal(await bob.page.getByRole('tab', { name: 'Network' }).count(), 0);
  await bob.leave();
});

test('the team’s name and logo are requested again after a reconnect', async () => {
  const failing = new Set(['team', 'logo']);
  const routes = async (on) => {
    const respond = (name, response) => (route) => (failing.has(name) ? route.abort() : route.fulfill(response));
    await on.route('**/v1/team', respond('team', { json: { name: 'Tea Club', logo: '/v1/logo' } }));
    await on.route('**/v1/logo', respond('logo', { path: '../../static/icon-192.png' }));
  };
  const bob = await open('bob', { context: null, routes });
  const brand = bob.page.locator('.side .brand');
  const reconnect = async (recovered) => {
    await bob.page.locator('.shell[data-state="online"]').waitFor();
    failing.delete(recovered);
    bob.cut();
    bob.mend();
  };
  const logoFailed = bob.page.waitForEvent('requestfailed', (request) => request.url().endsWith('/v1/logo'));
  await reconnect('team');
  await brand.getByText('Tea Club').waitFor();
  await logoFailed;
  await brand.locator('img').waitFor({ state: 'detached' });
  await reconnect('logo');
  await brand.locator('img + bdi').waitFor();
  await bob.leave();
});

test('a long team name and a wide logo are shown whole', async () => {
  const routes = async (on) => {
    const json = { name: 'Riverside Community Gardening Society', logo: '/v1/logo' };
    const body = '<svg xmlns="http://www.w3.org/2000/svg" width="384" height="64"><path d="M0 0h384v64H0"/></svg>';
    await on.route('**/v1/team', (route) => route.fulfill({ json }));
    await on.route('**/v1/logo', (route) => route.fulfill({ contentType: 'image/svg+xml', body }));
  };
  const bob = await open('bob', { context: null, routes });
  const logo = bob.page.locator('.side .brand img');
  await logo.evaluate((img) => img.decode());
  const { width, height } = await logo.boundingBox();
  assert.equal(Math.round(width / height), 6);
  assert.ok(await bob.page.locator('.side .brand bdi').evaluate((el) => el.scrollWidth <= el.clientWidth));
  await bob.leave();
});

test('people pickers say when there are too many matches to find everyone', async () => {
  world.isFindIncomplete = true;
  const hint = page.getByRole('dialog').getByText('Keep typing to find more people.');
  await button('New conversation').click();
  await page.getByRole('dialog').getByLabel('To', { exact: true }).fill('bo');
  await hint.waitFor();
  await audit('an incomplete list of people');
  await page.reload();
  await alice.choose('Files');
  await alice.act('the plan', 'Forward…');
  await page.getByRole('dialog').getByLabel('To', { exact: true }).fill('bo');
  await hint.waitFor();
  world.isFindIncomplete = false;
});

test('a search in a public room that the user isn’t in offers to join it, and then finds its messages', async () => {
  const { id } = world.create('bob', { kind: 'room', name: 'Chess', public: true });
  world.send('bob', id, { text: 'a gambit' });
  await page.reload();
  await page.getByRole('searchbox').fill('gambit in:chess');
  await page.getByText('Join “Chess” to search its messages.').waitFor();
  await audit('the offer to join a room');
  await button('Join room').click();
  await alice.answer('Join');
  await page.locator('.result', { hasText: 'a gambit' }).waitFor();
  assert.ok(await button('Join room').isHidden());
});
