// The details panel and the settings: by keyboard, with axe-core, and on a phone. The server is scripted.
// With PARLEY_PICTURES, it writes screenshots to that folder.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { command, eventually, PHONE } from '../person.mjs';
import { idOf, open, room, stay, world } from '../shared.mjs';

const { PARLEY_PICTURES } = process.env;
const WIDE = { context: null, viewport: { width: 1280, height: 820 } };

const alice = await stay('alice', WIDE);
const { page, panel } = alice;
const { keyboard } = page;

const button = (name, on = page) => on.getByRole('button', { name, exact: true });
const selected = (on = page) => on.getByRole('tab', { selected: true }).innerText();
const focused = () => page.evaluate(() => document.activeElement.ariaLabel ?? document.activeElement.innerText);
const names = () => panel.locator('.members .member > :first-child').allTextContents();
const lists = (want) => eventually(async () => assert.deepEqual(await names(), want));
const file = (name, size = 48_000) => ({ id: `us-east.${name.length}${size}`, name, size, type: 'application/pdf' });

/** Creates a room with something in each tab. */
function furnished(name) {
  const made = room(name);
  const conv = world.conversations.get(made.id);
  conv.topic = 'Rollout of 2.4: Dublin, Mumbai, then Virginia';
  conv.pins = [idOf(made.send('bob', 'The plan: one region an hour, and we stop at the first alert.'))];
  const files = [file('checklist.pdf'), file('notes.txt', 900)];
  made.send('carol', 'Here are the checklist and the notes', { files });
  world.addBot('bob', { name: 'alerts', convs: [made.id], access: 'write' });
  return made;
}

test('the panel opens beside the conversation, follows keys and the address, and returns the focus', async () => {
  furnished('Launch');
  await alice.choose('Launch');
  await button('Details').press('Enter');
  await eventually(async () => assert.equal(await focused(), 'About'));
  assert.ok(await alice.field.isVisible());
  for (const [key, want] of [['ArrowRight', 'Members'], ['End', 'Integrations'], ['ArrowRight', 'About'],
    ['ArrowLeft', 'Integrations'], ['ArrowLeft', 'Files']]) {
    await keyboard.press(key);
    assert.deepEqual([await selected(), await focused()], [want, want]);
  }
  await keyboard.press('Escape');
  await panel.waitFor({ state: 'detached' });
  assert.equal(await focused(), 'Details');
  await page.goForward();
  await panel.waitFor();
  await page.reload();
  assert.equal(await selected(), 'Files');
  await button('Members').click();
  await panel.getByText('4 members').waitFor();
  await button('Members').click();
  await panel.waitFor({ state: 'detached' });
});

test('the panel and a thread take turns, and another conversation closes it', async () => {
  const thread = page.getByRole('complementary', { name: 'Thread' });
  await alice.details('Pins');
  await panel.getByRole('button', { name: /The plan/ }).click();
  await command(page.locator('.flash', { hasText: 'The plan' }), 't');
  await thread.waitFor();
  await panel.waitFor({ state: 'detached' });
  await button('Details').click();
  await panel.waitFor();
  assert.equal(await thread.count(), 0);
  await alice.closeDetails();
  await alice.details('About');
  room('Other');
  await alice.conv('Other').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'View details' }).click();
  await panel.getByRole('heading', { name: 'Other' }).waitFor();
  await alice.choose('Launch');
  assert.equal(await panel.count(), 0);
});

test('a pinned reply opens its thread, and closing that leads back to the pins', async () => {
  const { id, send } = room('Replies');
  const ref = idOf(send('bob', 'Which day?'));
  world.conversations.get(id).pins = [idOf(send('carol', 'Friday', { ref, in_thread: true }))];
  world.send('alice', id, { kind: 'pin', text: world.conversations.get(id).pins[0] });
  await alice.choose('Replies');
  await alice.details('Pins');
  await panel.getByRole('button', { name: /Friday/ }).click();
  await panel.waitFor({ state: 'detached' });
  await page.getByRole('textbox', { name: 'Reply' }).fill('Good :+1:');
  await button('Send', page.locator('.thread')).click();
  await page.locator('.thread [data-id]', { hasText: 'Good 👍' }).waitFor();
  await button('Close thread').press('Escape');
  await eventually(async () => assert.equal(await focused(), 'Pins'));
  await alice.closeDetails();
});

test('a mention behind the details notifies, and stays unread', async () => {
  const routes = (other) => other.addInitScript(() => {
    localStorage.setItem('parley.notify', 'on');
    window.Notification = class {
      static permission = 'granted';

      constructor(_, { body }) { window.notified = body; }
    };
  });
  const { send } = room('Covered');
  const person = await open('alice', { context: null, routes });
  await person.choose('Covered');
  await person.details('About');
  send('bob', 'Ready, @alice?');
  await person.page.waitForFunction(() => window.notified === 'bob: Ready, @alice?');
  await person.conv('Covered').locator('.called').waitFor();
  await person.leave();
});

test('a profile opens offline, although none was opened before', async () => {
  const loaded = [];
  const routes = (other) => other.on('requestfinished', (request) => loaded.push(request.url()));
  room('Offline').send('bob', 'Hello');
  const person = await open('alice', { ...WIDE, routes });
  await person.choose('Offline');
  await eventually(() => assert.ok(loaded.some((url) => url.endsWith('/profile_card.mjs'))));
  await person.context.setOffline(true);
  await person.message('Hello').locator('.sender').click();
  await person.page.getByRole('dialog', { name: 'Profile' }).getByText('@bob').waitFor();
  await person.leave();
});

test('members come and go while the panel is open, and it closes for a user who is removed', async () => {
  const { id } = world.create('bob', { kind: 'room', name: 'Guests', members: ['alice', 'carol'] });
  await alice.choose('Guests');
  await alice.details('Members');
  await lists(['alice (you)', 'bob', 'carol']);
  assert.equal(await panel.getByRole('button', { name: /^Manage/ }).count(), 0);
  await button('carol', panel).press('Enter');
  await page.locator('.profile-card').getByRole('button', { name: /^Message/ }).waitFor();
  await alice.answer('Close');
  world.remove('bob', id, ['carol']);
  await lists(['alice (you)', 'bob']);
  assert.ok(await panel.evaluate((el) => el.contains(document.activeElement)), 'the focus stays in the panel');
  await alice.details('Integrations');
  await panel.getByText('No webhooks or bots').waitFor();
  assert.equal(await button('Add webhook').count(), 0);
  world.remove('bob', id, ['alice']);
  await panel.waitFor({ state: 'detached' });
});

test('the members of a large room are paged and searched', async () => {
  const members = Array.from({ length: 250 }, (_, n) => `user${100 + n}`);
  for (const user of members) world.homes[user] = 'eu-west';
  const { id } = world.create('alice', { kind: 'room', name: 'Everyone', members });
  await alice.choose('Everyone');
  await alice.details('Members');
  world.findsMembers = false; // as for a participant
  await panel.getByRole('searchbox').fill('USER34');
  await panel.getByText('No match among the first 200 members').waitFor();
  await button('Show more', panel).click();
  await lists(members.slice(-10));
  world.remove('alice', id, ['user349']);
  await lists(members.slice(-10, -1));
  await panel.getByRole('searchbox').press('Escape');
  await eventually(async () => assert.equal((await names()).length, 250));
});

test('files are listed, searched and kept up to date, and lead to their message', async () => {
  const { send } = room('Drafts');
  for (let n = 10; n < 32; n++) send('bob', `version ${n}`, { files: [file(`draft-${n}.pdf`)] });
  await alice.choose('Drafts');
  await alice.details('Files');
  await eventually(async () => assert.equal((await names()).length, 20));
  await button('Show more', panel).click();
  await button('Show draft-10.pdf in the conversation').click();
  await page.locator('.flash', { hasText: 'version 10' }).waitFor();
  await panel.getByRole('searchbox').fill('final');
  await panel.getByText('No files found').waitFor();
  const final = send('carol', 'done', { files: [file('<b>final.pdf')] });
  await lists(['<b>final.pdf']);
  send('carol', undefined, { kind: 'delete', ref: idOf(final) });
  await lists([]);
});

test('a list that can’t be loaded says so, and loads after the reconnect', async () => {
  await alice.choose('Launch');
  await alice.details('About');
  alice.cut();
  await page.locator('.offline').waitFor();
  await alice.details('Integrations');
  await panel.getByText('Can’t reach Parley.').waitFor();
  alice.mend();
  await page.evaluate(() => dispatchEvent(new Event('online')));
  await lists(['bob:alerts']);
});

test('a direct conversation has its own tabs, and can be blocked and hidden', async () => {
  await alice.start('carol');
  await alice.details('About');
  assert.deepEqual(await page.getByRole('tab').allTextContents(), ['About', 'Pins', 'Files']);
  await panel.getByText('ap-south').waitFor();
  await button('Block').press('Enter');
  await eventually(async () => assert.equal(await focused(), 'Unblock'));
  await check(page, 'the details of a direct conversation', ['light', 'dark']);
  await button('Hide…').click();
  await alice.answer('Hide conversation');
  await alice.conv('carol').waitFor({ state: 'detached' });
  assert.equal(await panel.count(), 0);
});

test('the settings keep what was typed in another section', async () => {
  await alice.settings('Profile');
  await page.getByLabel('Display name').fill('Alice A.');
  await page.getByRole('tab', { name: 'Profile' }).press('ArrowUp');
  await button('Sign out everywhere').click();
  await page.getByRole('alert').filter({ hasText: 'press again to confirm' }).waitFor({ state: 'attached' });
  assert.equal(await page.getByLabel('Display name').count(), 0);
  await page.getByRole('tab', { name: 'Account' }).press('ArrowDown');
  assert.equal(await page.getByLabel('Display name').inputValue(), 'Alice A.');
  await alice.answer('Close');
});

for (const [where, options] of Object.entries({ desk: WIDE, phone: PHONE })) {
  test(`every tab and section is accessible on a ${where}`, async () => {
    furnished(`Release on a ${where}`);
    const owner = await open('alice', options);
    const look = async (name) => {
      if (options.isMobile) await touch(owner.page, name);
      for (const theme of ['light', 'dark']) {
        await check(owner.page, `${name} on a ${where}`, [theme]);
        const path = `${PARLEY_PICTURES}/panel-${where}-${theme}-${name}.png`;
        if (PARLEY_PICTURES) await owner.page.screenshot({ path });
      }
    };
    await owner.page.locator('.me').click();
    for (const section of ['Profile', 'Notifications', 'Appearance', 'Network', 'Account']) {
      await owner.page.getByRole('tab', { name: section }).click();
      await look(section);
    }
    await owner.answer('Close');
    await owner.choose(`Release on a ${where}`);
    const tabs = { About: 'Rollout', Members: 'carol', Pins: 'plan:', Files: 'notes.txt', Integrations: 'Can post' };
    for (const [tab, text] of Object.entries(tabs)) {
      await owner.details(tab);
      await owner.panel.getByText(text).waitFor();
      await look(tab);
    }
    await button('Add bot', owner.page).click();
    await owner.page.getByLabel('Name').fill(`Deploys ${where}`);
    await look('Bot');
    await button('Create', owner.page).click();
    await owner.page.getByRole('dialog', { name: 'Bot created' }).waitFor();
    await owner.page.mouse.click(2, 2);
    assert.match(await owner.page.getByLabel('Token').inputValue(), /^bot~/, 'a click beside the token keeps it');
    await look('Token');
    await owner.answer('Done');

    await owner.details('Pins');
    await owner.panel.getByRole('button', { name: /The plan/ }).click();
    await owner.page.locator('.flash', { hasText: 'The plan' }).waitFor();
    assert.equal(await owner.panel.count(), options.isMobile ? 0 : 1, 'it stays only where there is room');
    await owner.page.goBack();
    await owner.panel.waitFor({ state: options.isMobile ? 'visible' : 'detached' });
    await owner.leave();
  });
}
