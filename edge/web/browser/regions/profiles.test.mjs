// Forwarding to a person, and their status and local time, in three real regions.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { command, Person } from '../person.mjs';
import { all, browser, LINKS, people, wan } from './three.mjs';

after(() => browser.close());

const ZONES = { alice: 'UTC', bob: 'Asia/Tokyo', carol: 'Asia/Kolkata' };
for (const [name, link] of Object.entries(LINKS)) {
  people[name] = await Person.open(browser, name, link, { timezoneId: ZONES[name] });
}
const { alice, bob } = people;
const header = alice.page.locator('.conversation-body .conversation-title');

async function closeDialog({ page }) {
  await page.getByRole('dialog').getByRole('button', { name: 'Close', exact: true }).click();
  await page.locator('dialog').waitFor({ state: 'detached' });
}

/** Changes bob's profile in his settings. */
async function editProfile(edit) {
  await bob.page.locator('.me').click();
  await edit(bob.page);
  await bob.page.locator('form.profile').getByRole('button', { name: 'Save' }).click();
  await bob.page.getByText('Saved', { exact: true }).waitFor();
  await closeDialog(bob);
}

test('a message is forwarded to a person in another region', async () => {
  await alice.start('', 'Drafts');
  await alice.send('Ready :rocket:');
  await alice.act('Ready 🚀', 'Forward…');
  await alice.page.getByRole('searchbox', { name: 'To' }).fill('bob');
  await alice.page.getByRole('button', { name: 'Send to bob' }).click();
  await bob.choose('alice');
  await bob.message('Ready 🚀').getByText('Forwarded from alice').waitFor();
  await closeDialog(alice);
});

test('the local time is shared without a setup', async () => {
  await bob.send('Thanks');
  await alice.choose('bob');
  await command(alice.message('Thanks'), 'Enter');
  await alice.page.getByRole('menuitem', { name: 'View profile' }).click();
  await alice.page.getByRole('dialog').getByText('9 hours ahead of you').waitFor();
  await closeDialog(alice);
  await header.getByText('local time').waitFor();
});

test('a status and the choice to hide the time arrive after a partition, and outlast a reload', async () => {
  await wan('--cut');
  await editProfile(async (page) => {
    await page.getByRole('textbox', { name: 'Status' }).fill('Offsite');
    await page.getByLabel('Clear after').selectOption('4 hours');
    await page.getByLabel('Share my local time').uncheck();
  });
  await wan('--reset');
  await header.getByText('Offsite').waitFor();
  await bob.page.reload();
  await bob.online();
  await bob.page.getByText('local time').waitFor(); // of alice: the profiles have arrived
  await editProfile((page) => page.getByRole('textbox', { name: 'Status' }).fill('Back tomorrow'));
  await header.getByText('Back tomorrow').waitFor();
  assert.doesNotMatch(await header.textContent(), /local time/);
  await all((person) => person.leave());
});
