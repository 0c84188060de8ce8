// A group message, as its three members see it in three real regions. Each test continues from the one before.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, Person } from '../person.mjs';
import { all, browser, LINKS, people } from './three.mjs';

after(async () => {
  await all((p) => p.leave());
  await browser.close();
});

const viewport = { width: 1280, height: 820 };
for (const [name, link] of Object.entries(LINKS)) people[name] = await Person.open(browser, name, link, { viewport });
const { alice, bob, carol } = people;

const button = ({ page }, name) => page.getByRole('button', { name, exact: true });
const openID = ({ page }) => page.locator('li:has(> .conv[aria-current])').getAttribute('data-conv');

/** Opens the dialog for a new conversation, and enters people. */
async function address(person, to) {
  await button(person, 'New conversation').click();
  await person.page.getByRole('textbox', { name: 'To', exact: true }).fill(to);
}

/** Starts an encrypted group, and returns its ID. */
async function startEncrypted(person, to, { setsUp }) {
  await address(person, to);
  await person.page.getByLabel('End-to-end encryption').check();
  await button(person, 'Create').click();
  if (setsUp) {
    await button(person, 'Continue').click();
    await person.page.getByLabel('I saved my recovery code').check();
    await button(person, 'Done').click();
  }
  await eventually(async () => assert.equal(await person.page.locator('dialog').count(), 0));
  await person.page.locator('.conv[aria-current] .encrypted').waitFor();
  return openID(person);
}

await all((p) => eventually(async () => { // the regions finalize their version after they start
  await p.page.reload();
  await p.online();
  await button(p, 'New conversation').click();
  await p.page.getByLabel('End-to-end encryption').waitFor({ timeout: 1000 });
  await p.page.keyboard.press('Escape');
}));

test('each member sees the names of the others, and a badge for every message', async () => {
  await alice.start('carol, bob');
  await alice.choose('bob, carol');
  await alice.send('lunch?');
  for (const [person, title] of [[bob, 'alice, carol'], [carol, 'alice, bob']]) {
    await person.conv(title).locator('.number', { hasText: '1' }).waitFor();
    assert.match(await person.conv(title).locator('.conv-line').textContent(), /^alice: .lunch\?/);
  }
});

test('choosing the same people in another region opens the same group', async () => {
  await bob.start('alice, bob, carol');
  await bob.receives('lunch?');
  assert.equal(await openID(bob), await openID(alice));
});

test('its details list the members, and offer only to hide it', async () => {
  await carol.choose('alice, bob');
  assert.equal(await carol.page.getByRole('button', { name: /call/i }).count(), 0);
  await carol.details('Members');
  assert.deepEqual(await carol.panel.getByRole('tab').allTextContents(), ['About', 'Members', 'Pins', 'Files']);
  await carol.panel.locator('[data-user="bob"]').waitFor();
  assert.equal(await carol.panel.getByRole('textbox').count(), 0);
  await carol.details('About');
  assert.deepEqual(await carol.panel.getByRole('tabpanel').getByRole('button').allTextContents(), ['Hide…']);
});

test('a hidden group comes back with the next message', async () => {
  await button(carol, 'Hide…').click();
  await carol.answer('Hide conversation');
  await carol.conv('alice, bob').waitFor({ state: 'detached' });
  await bob.send('noon');
  await carol.choose('alice, bob');
  await carol.receives('noon');
});

test('the title follows a change of name', async () => {
  await bob.page.locator('.me').click();
  await bob.page.getByLabel('Display name').fill('Zed');
  await bob.page.locator('form.profile').getByRole('button', { name: 'Save' }).click();
  await bob.answer('Close');
  await alice.conv('carol, Zed').waitFor();
  await carol.conv('alice, Zed').waitFor();
});

test('too many people are offered a room', async () => {
  await address(alice, [...'123456789'].map((n) => `user${n}`).join(', '));
  await button(alice, 'Create').click();
  await alice.page.getByText('A group message can have up to 9 people.').waitFor();
  await alice.answer('Close');
});

test('an encrypted group is reused only by its creator', async () => {
  const prepared = await startEncrypted(bob, 'alice, carol', { setsUp: true });
  await alice.conv('alice, bob, and carol').waitFor();
  const own = await startEncrypted(alice, 'bob, carol', { setsUp: true });
  assert.notEqual(own, prepared);
  await alice.choose('carol, Zed');
  assert.equal(await startEncrypted(alice, 'carol, bob', { setsUp: false }), own);
});
