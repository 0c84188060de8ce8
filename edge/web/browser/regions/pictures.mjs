// Pictures of the screens of the web client, on a desk and a phone, with a chat of three users in three regions. The first one is docs/chat.png.

import { strict as assert } from 'node:assert';
import path from 'node:path';
import { eventually, launch, Person, PHONE } from '../person.mjs';

const LINKS = JSON.parse(process.env.PARLEY_LINKS); // {name: url}
const browser = await launch();
const sharp = { deviceScaleFactor: 2 };
const picture = ({ page }, name) => page.screenshot({ path: path.join(process.env.PARLEY_PICTURES, `${name}.png`), animations: 'disabled', caret: 'hide' });

const [alice, bob, carol] = await Promise.all(['alice', 'bob', 'carol'].map((name) => Person.open(browser, name, LINKS[name], { ...sharp, viewport: { width: 1000, height: 654 } })));
const all = [alice, bob, carol];
const { page } = alice;

// chat sends messages in turn, each after the previous one has arrived at all users.
async function chat(...messages) {
  for (const [from, text, last = text.replaceAll(/[*`]/g, '')] of messages) {
    await from.send(text);
    for (const p of all) await p.page.locator('.conversation-body .bubble', { hasText: last }).last().waitFor();
  }
}

async function room(name, { isPublic = true } = {}) {
  await page.getByRole('button', { name: 'New conversation' }).click();
  await page.getByRole('textbox', { name: 'To', exact: true }).fill('bob, carol');
  await page.getByRole('textbox', { name: 'Room name' }).fill(name);
  await page.getByRole('checkbox', { name: 'Public room' }).setChecked(isPublic);
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  for (const p of all) await p.choose(name);
}

const closed = async () => {
  await page.keyboard.press('Escape');
  await page.locator('dialog').waitFor({ state: 'detached' });
};
const set = async (name, how) => {
  await alice.settings('Network');
  await page.getByLabel(name, { exact: true })[how]();
  await closed();
};

await picture(alice, 'welcome');
if (await page.locator('.offer').isVisible()) await page.getByRole('button', { name: 'No thanks' }).click();
for (const person of [carol, bob]) {
  await alice.start(person.name);
  await person.choose('alice');
  await person.send('Can I join the demo?');
  await alice.receives('Can I join the demo?');
  await alice.send('Sure, bring the team');
  await person.receives('Sure, bring the team');
}
await room('On call', { isPublic: false });
await chat([carol, 'All quiet last night']);
await room('Website');
await chat([carol, 'The new mockups are ready']);
await room('Lunch');
await chat([bob, 'Noodles at noon?']);
await room('Release 2.4');
await alice.editRoom('Topic', 'Rollout of 2.4: Dublin, Mumbai, then Virginia');
await page.locator('.conversation-title .topic', { hasText: 'Rollout' }).waitFor();
for (const name of ['On call', 'Release 2.4']) {
  await alice.conv(name).click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Add to favorites' }).click();
  await page.getByRole('list', { name: 'Favorites' }).getByText(name).waitFor();
}
await chat(
  [alice, 'The build is **green**. Who can roll it out today?'],
  [bob, 'Dublin is ready, all tests passed'],
  [carol, 'Mumbai can go after lunch'],
  [alice, 'Great, let’s start with Dublin, @bob'],
  [bob, 'On it. Running `systemctl reload parley`, one node at a time'],
  [carol, 'No errors so far, and latency is flat'],
  [bob, '@alice, Virginia is yours when we’re done'],
  [alice, 'Thanks, both. I’ll write the release notes meanwhile'],
);
for (const p of [alice, bob]) await p.act('Mumbai can go after lunch', 'React with 👍');
await eventually(async () => assert.deepEqual(await alice.reactions('Mumbai can go after lunch'), [['👍', 2, true]]));
const news = [[carol, 'Website', '@alice, which one do you prefer?'], [bob, 'Lunch', 'Or the place by the river?'],
  [bob, 'alice', 'Got a minute?']];
for (const [from, where, text] of news) {
  await from.choose(where);
  await from.send(text);
  await from.choose('Release 2.4');
}
for (const name of ['Website', 'Lunch', 'bob']) await alice.conv(name).and(page.locator('.unread')).waitFor();
await alice.field.focus();
await page.mouse.move(0, 0);
await picture(alice, 'chat');

await page.setViewportSize({ width: 1440, height: 800 });
await set('Network view', 'uncheck');
await chat(
  [bob, 'Started. The first node was back in 4 seconds, and everyone reconnected.', 'The first node'],
  [bob, 'Here’s what I’m running on each node:\n```\nsudo apt-get install parley\nsudo systemctl reload parley\n```\n- wait for `/readyz`\n- then move on to the next one', 'move on to the next one'],
  [carol, 'Thanks! Is there a page about the new settings? I only found https://parley.example/docs/configuration', 'Is there a page'],
  [alice, 'That’s the one'], [alice, 'I’ll add the release notes there'],
  [bob, 'Dublin is done 🎉'], [carol, 'Mumbai starts at two. @alice, can you watch the dashboards?', 'Mumbai starts'],
);
await alice.act('Dublin is done 🎉', 'React with 🎉');
await alice.act('Dublin is done 🎉', 'Pin message');
await carol.act('Dublin is done 🎉', 'React with 🎉');
await bob.act('Mumbai starts at two. @alice, can you watch the dashboards?', 'Reply in thread');
for (const text of ['I can, until five', 'And the alerts go to the on-call phone anyway']) {
  await bob.page.getByRole('textbox', { name: 'Reply' }).fill(text);
  await bob.page.getByRole('textbox', { name: 'Reply' }).press('Enter');
  await page.locator('.replies', { hasText: text }).waitFor();
}

// look takes a picture of each screen of a page.
async function look(theme) {
  await page.emulateMedia({ colorScheme: theme });
  await page.mouse.move(0, 0);
  await picture(alice, `${theme}-conversation`);
  await alice.message('Dublin is done 🎉').hover();
  await picture(alice, `${theme}-pointer`);
  await alice.message('Dublin is done 🎉').locator('.more-button').click();
  await picture(alice, `${theme}-menu`);
  await closed();
  await alice.message('Mumbai starts at two. @alice, can you watch the dashboards?').getByRole('button', { name: '2 replies' }).click();
  await page.getByRole('complementary', { name: 'Thread' }).getByText('I can, until five').waitFor();
  await page.mouse.move(0, 0);
  await picture(alice, `${theme}-thread`);
  await page.getByRole('button', { name: 'Close thread' }).click();
  await page.getByRole('searchbox').fill('dublin');
  await page.locator('.result').first().waitFor();
  await picture(alice, `${theme}-search`);
  await page.getByRole('searchbox').fill('');
  await page.getByRole('button', { name: 'Pinned messages' }).click();
  await alice.panel.waitFor();
  await picture(alice, `${theme}-pins`);
  await alice.details('Members');
  await page.getByRole('button', { name: 'Create link' }).waitFor();
  await picture(alice, `${theme}-members`);
  await alice.closeDetails();
  await page.locator('.me').click();
  await picture(alice, `${theme}-settings`);
  await closed();
  await page.getByRole('button', { name: 'New conversation' }).click();
  await picture(alice, `${theme}-new`);
  await closed();
}
await look('light');
await alice.choose('bob');
await picture(alice, 'direct');
await alice.details('About');
await picture(alice, 'direct-details');
await alice.closeDetails();
await alice.choose('Release 2.4');
await alice.act('Dublin is done 🎉', 'Forward…');
await picture(alice, 'forward');
await closed();
await alice.act('Dublin is done 🎉', 'Add reaction');
await page.getByRole('button', { name: 'grinning face', exact: true }).waitFor();
await picture(alice, 'emoji');
await closed();
await alice.act('That’s the one', 'Delete message…');
await picture(alice, 'delete');
await closed();
await look('dark');

const phone = await Person.open(browser, 'alice', LINKS.alice, { ...PHONE, ...sharp });
await phone.settings('Network');
await phone.page.getByLabel('Network view').uncheck();
await phone.page.getByRole('button', { name: 'Close' }).tap();
await picture(phone, 'phone-list');
await phone.choose('Release 2.4');
await phone.receives('Dublin is done 🎉');
await picture(phone, 'phone-conversation');
await phone.message('Dublin is done 🎉').locator('.bubble').tap();
await picture(phone, 'phone-menu');
await phone.page.keyboard.press('Escape');
await phone.page.getByRole('button', { name: 'Members' }).tap();
await phone.page.getByRole('button', { name: 'Create link' }).waitFor();
await picture(phone, 'phone-members');
await phone.closeDetails();
for (const person of [phone, ...all]) await person.leave();
await browser.close();
