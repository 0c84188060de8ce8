// The life of a public room in three real regions: it is found, joined, restricted, archived and deleted.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, Person } from '../person.mjs';
import { all, browser, LINKS, people, wan } from './three.mjs';

after(() => browser.close());

for (const [name, link] of Object.entries(LINKS)) people[name] = await Person.open(browser, name, link);
const { alice, bob, carol } = people;

const button = ({ page }, name) => page.getByRole('button', { name, exact: true });
const sees = ({ page }, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const noDialog = ({ page }) => page.locator('dialog').waitFor({ state: 'detached' });

/** Opens the directory until it has an element, because a link between regions takes a moment to change. */
const browseUntil = (person, locator) => eventually(async () => {
  if (await person.page.locator('dialog').count() > 0) await button(person, 'Close').click();
  await noDialog(person);
  await button(person, 'Browse rooms').click();
  await person.page.getByRole('dialog').waitFor();
  await person.page.getByRole('dialog').getByText('Loading…').waitFor({ state: 'detached' });
  assert.ok(await locator.isVisible());
});

test('a room of one region is found and joined in the others, with its history', async () => {
  await button(bob, 'Browse rooms').click();
  await button(bob, 'Create a public room').click();
  await bob.page.getByRole('textbox', { name: 'Room name' }).fill('Book club');
  await button(bob, 'Create').click();
  await sees(bob, 'bob made this room public');
  await bob.send('Chapter one');
  await bob.receives('Chapter one');

  await wan('--cut');
  await browseUntil(alice, alice.page.getByText('Some rooms may be missing because eu-west can’t be reached.'));
  await wan('--reset');
  await browseUntil(alice, button(alice, 'Join Book club'));
  await button(alice, 'Join Book club').click();
  await alice.receives('Chapter one');

  await eventually(async () => {
    await carol.page.getByRole('searchbox').fill('');
    await carol.page.getByRole('searchbox').fill('book');
    await carol.page.locator('.match', { hasText: 'Book club' }).click({ timeout: 5000 });
  });
  await button(carol, 'Join').click();
  await all((p) => sees(p, 'carol joined the room'));
});

test('the search finds a person in another region', async () => {
  await alice.page.keyboard.press('Control+k');
  await alice.page.keyboard.type('caro');
  await alice.page.keyboard.press('Enter');
  await alice.page.getByRole('heading', { name: 'carol' }).waitFor();
  await alice.choose('Book club');
});

test('only the owner posts announcements, and members react', async () => {
  await bob.details('About');
  await button(bob, 'Edit…').click();
  await bob.page.getByRole('checkbox', { name: 'Announcement room' }).check();
  await button(bob, 'Save').click();
  await sees(alice, 'Only owners can post in this room.');
  await noDialog(bob);
  await bob.closeDetails();
  await bob.send('Chapter two');
  await alice.act('Chapter two', 'React with 👍');
  await eventually(async () => assert.deepEqual(await carol.reactions('Chapter two'), [['👍', 1, false]]));
});

test('an archived room is read-only everywhere, and a deleted one is gone', async () => {
  await bob.details('About');
  await button(bob, 'Archive').click();
  await all((p) => p.page.getByText('This room is archived.').filter({ visible: true }).waitFor());
  await button(bob, 'Delete…').click();
  await bob.page.getByRole('textbox', { name: 'to confirm' }).fill('Book club');
  await button(bob, 'Delete room').click();
  await sees(bob, 'You deleted “Book club”.');
  await all(async (p) => {
    await p.page.getByText(/^Welcome, |^You’re no longer a member\./).filter({ visible: true }).waitFor();
    await p.page.reload();
    await p.online();
    await p.conv('Book club').waitFor({ state: 'detached' });
    await p.leave();
  });
});
