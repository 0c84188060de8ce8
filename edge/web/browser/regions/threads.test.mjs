// A thread in three real regions: its summary, following, its own unread state, and a reply that a cut link delays.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, Person } from '../person.mjs';
import { all, browser, LINKS, people, wan } from './three.mjs';

after(() => browser.close());

for (const [name, link] of Object.entries(LINKS)) people[name] = await Person.open(browser, name, link);
const { alice, bob, carol } = people;

const panel = ({ page }) => page.getByRole('complementary', { name: 'Thread' });
const button = ({ page }, name) => page.getByRole('button', { name, exact: typeof name === 'string' });
const summary = ({ page }) => page.locator('.conversation-body .replies');
const inRoom = ({ page }) => page.locator('.conversation-body [data-id] .bubble > p').allTextContents();
const says = (person, pattern) => eventually(async () => assert.match(await summary(person).textContent(), pattern));
const sees = (person, text) => panel(person).locator('[data-id]').getByText(text, { exact: true }).waitFor();

async function reply(person, text) {
  const field = panel(person).getByRole('textbox', { name: 'Reply' });
  await field.fill(text);
  await field.press('Enter');
  await sees(person, text);
}

async function close(person) {
  await button(person, 'Close thread').click();
  await panel(person).waitFor({ state: 'detached' });
}

/** Opens a user's page in a new browser, which knows only what the server says. */
async function onAnotherDevice({ name }, f) {
  const device = await Person.open(browser, name, LINKS[name]);
  await f(device);
  await device.leave();
}

test('a reply stays in its thread, and is unread for the author but not for a bystander', async () => {
  await alice.start('bob carol', 'Launch');
  await alice.send('Which day?');
  for (const person of [bob, carol]) await person.choose('Launch');
  await bob.act('Which day?', 'Reply in thread');
  await reply(bob, 'Friday');
  await button(bob, 'Unfollow').waitFor();
  await says(alice, /1 reply from bob\. 1 new.*bob: Friday$/);
  await says(carol, /1 reply from bob\.(?!.*new)/);
  await alice.send('Anything else?');
  await carol.receives('Anything else?');
  for (const person of [alice, carol]) assert.deepEqual(await inRoom(person), ['Which day?', 'Anything else?']);
  await onAnotherDevice(alice, async (device) => {
    await device.conv('Launch').and(device.page.locator('.unread')).waitFor();
    await device.choose('Launch');
    await says(device, /1 new/);
    await button(device, /^Next unread thread/).click();
    await sees(device, 'Friday');
    await says(alice, /1 reply from bob\.(?!.*new)/);
  });
});

test('a reply from behind a cut link is unread, although a later one was read', async () => {
  await carol.act('Which day?', 'Follow thread');
  await summary(carol).click();
  await button(carol, 'Unfollow').waitFor();
  await wan('--cut');
  await reply(bob, 'or Thursday');
  await summary(alice).click();
  await reply(alice, 'Friday it is');
  await sees(carol, 'Friday it is');
  for (const person of [alice, carol]) await close(person);
  await wan('--reset');
  for (const person of [alice, carol]) await says(person, /3 replies from alice and bob\. 1 new/);
  await summary(carol).click();
  await panel(carol).locator('.new + li', { hasText: 'or Thursday' }).waitFor();
});

test('an unfollowed thread is quiet until a mention, and a reply can also go to the room', async () => {
  await button(carol, 'Unfollow').click();
  await button(carol, 'Follow').waitFor();
  await close(carol);
  await panel(bob).getByRole('checkbox', { name: 'Also send to the room' }).check();
  await reply(bob, 'We ship on Friday');
  await carol.receives('We ship on Friday');
  await reply(bob, 'details follow');
  await says(carol, /5 replies(?!.*new)/);
  await reply(bob, 'your turn, @carol');
  await says(carol, /@ \d new/);
  assert.deepEqual(await inRoom(carol), ['Which day?', 'Anything else?', 'We ship on Friday']);
});

test('a search result opens its thread', async () => {
  await onAnotherDevice(alice, async (device) => {
    const search = device.page.getByRole('searchbox');
    await eventually(async () => { // the index follows the log
      await search.fill('');
      await search.fill('Thursday');
      await device.page.locator('.result').click({ timeout: 3000 });
    });
    await panel(device).locator('[data-id]:focus', { hasText: 'or Thursday' }).waitFor();
  });
  await all((person) => person.leave());
});
