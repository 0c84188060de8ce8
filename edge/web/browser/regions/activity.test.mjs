// The activity view with three real regions and a partition.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { command, eventually, Person } from '../person.mjs';
import { browser, LINKS, people, wan } from './three.mjs';

after(() => browser.close());

for (const [name, link] of Object.entries(LINKS)) people[name] = await Person.open(browser, name, link);
const { alice, bob, carol } = people;
const { page } = alice;

const button = (name) => page.getByRole('button', { name, exact: true });
const row = (text) => page.locator('.activity-row', { hasText: text });
const unreadRows = (n) => eventually(async () => assert.equal(await page.locator('.activity-row.unread').count(), n));

/** Sends a reply in the thread of a message. */
async function reply(person, root, text) {
  await command(person.message(root).first(), 't');
  const field = person.page.locator('.thread textarea');
  await field.fill(text);
  await field.press('Enter');
  await person.page.locator('.thread [data-id]', { hasText: text }).waitFor();
  await person.page.getByRole('button', { name: 'Close thread' }).click();
}

test('mentions, replies and reactions from other regions arrive live, and lead to their messages', async () => {
  await alice.start('bob, carol', 'Inbox');
  await alice.send('Ship on Friday?');
  await alice.receives('Ship on Friday?');
  await alice.start('bob, carol', 'Elsewhere');
  for (const person of [bob, carol]) {
    await person.choose('Inbox');
    await command(person.message('Ship on Friday?'), 'Enter');
    await person.page.locator('.menu .emoji').first().click();
  }
  await button('Activity, 1 unread').click();
  await row(/(bob and carol|carol and bob).*Ship on Friday\?/).waitFor();
  await carol.send('@alice the notes are ready');
  await reply(bob, 'Ship on Friday?', 'Thursday is safer');
  await reply(carol, 'Ship on Friday?', 'Agreed');
  await row(/Thread in Inbox.*carol.*Ship on Friday\?.*Agreed.*2 new replies/).waitFor();
  await unreadRows(3);
  await check(page, 'activity', ['light', 'dark']);

  await row('the notes are ready').getByRole('button', { name: 'Mark as read' }).click();
  await unreadRows(2);
  await page.reload();
  await button('Activity, 2 unread').click();
  await row('Agreed').locator('.activity-item').click();
  await page.locator('.thread [data-id]', { hasText: 'Thursday is safer' }).waitFor();
  await page.locator('.reply-row:not(.unread)').waitFor();
  await row('the notes are ready').locator('.activity-item').click();
  await page.locator('.flash', { hasText: 'the notes are ready' }).waitFor();
  await unreadRows(0);

  await carol.act('@alice the notes are ready', 'Delete message…');
  await carol.page.getByRole('dialog').getByRole('button', { name: 'Delete', exact: true }).click();
  await row('the notes are ready').waitFor({ state: 'detached' });
});

test('a mention from behind a partition is unread, although a later one was read', async () => {
  await button('Close activity').click();
  await wan('--cut');
  await bob.send('@alice from behind the cut');
  await bob.receives('@alice from behind the cut');
  await carol.send('@alice later');
  await alice.receives('@alice later');
  await alice.choose('Elsewhere');
  await wan('--reset');
  await page.getByRole('button', { name: /^Activity/ }).click();
  await page.locator('.activity-row.unread', { hasText: 'from behind the cut' }).waitFor();
  const texts = await page.locator('.mention-row .excerpt').allTextContents();
  assert.deepEqual(texts, ['@alice later', '@alice from behind the cut']);
  for (const person of [alice, bob, carol]) await person.leave();
});
