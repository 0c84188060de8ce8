// More features, each with three users in three regions. `make check-web` runs these steps.

import assert from 'node:assert/strict';
import { check } from '../accessible.mjs';
import { eventually, Person, PHONE } from '../person.mjs';
import { agree, all, browser, LINKS, people, wan } from './three.mjs';

const DAY = 86_400_000; // ms

const idOf = ({ page }) => new URLSearchParams(new URL(page.url()).hash.slice(1)).get('conv');
const focused = ({ page }) => page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText);

// post sends a request of a person's to the HTTP API of their region, as another client would.
async function post(name, path, body) {
  const { origin, hash } = new URL(LINKS[name]);
  const token = new URLSearchParams(hash.slice(1)).get('token');
  const response = await fetch(`${origin}/v1/conversations/${path}`, { method: 'POST', headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' }, body: JSON.stringify(body) });
  assert.equal(response.status, 200, `${path}: ${response.statusText}`);
  return response.json();
}

async function room(from, name) {
  await from.start(Object.keys(people).filter((other) => other !== from.name).join(), name);
  await all((p) => p.choose(name));
}

// dialogs: after a dialog, the focus is where the user expects it. After a reload, the user is still signed in, and the list has the edited text.
async function dialogs() {
  const { bob, carol } = people;
  await bob.start('alice, carol', 'Plans');
  await bob.page.keyboard.type('first words');
  await bob.page.keyboard.press('Enter');
  await all((p) => p.choose('Plans'));
  await all((p) => p.receives('first words'));
  await bob.act('first words', 'Edit message');
  await bob.page.keyboard.press('End');
  await bob.page.keyboard.type(', edited');
  await bob.page.keyboard.press('Enter');
  await agree('first words, edited');
  await carol.page.reload();
  await carol.online();
  await carol.conv('Plans').getByText('first words, edited').waitFor({ state: 'attached' });
}

// late: a message that arrives after newer ones counts as unread in the list, the title, the icon and for screen readers.
async function late() {
  const { alice, bob, carol } = people;
  await alice.start('bob');
  await room(alice, 'Late');
  await carol.page.evaluate(() => {
    window.tones = 0;
    const { createOscillator } = AudioContext.prototype;
    AudioContext.prototype.createOscillator = function count() {
      window.tones++;
      return createOscillator.call(this);
    };
  });
  await carol.settings('Notifications');
  await carol.page.getByRole('checkbox', { name: 'Sound' }).check();
  await carol.page.keyboard.press('Escape');
  await wan('--cut');
  await bob.send('said first, @carol');
  await bob.receives('said first, @carol');
  await alice.send('said later');
  await carol.receives('said later');
  await carol.choose('Plans');
  await alice.choose('bob');
  await alice.page.getByText('eu-west is unreachable. Your messages will be delivered later.').waitFor();
  await alice.choose('Late');
  await alice.editRoom('Room name', 'Delayed');
  await alice.page.getByRole('heading', { name: 'Delayed' }).waitFor();
  await wan('--reset');
  await carol.conv('Delayed').locator('.number', { hasText: /^1$/ }).waitFor();
  await carol.conv('Delayed').locator('.called').waitFor();
  await eventually(async () => assert.match(await carol.page.title(), /^\(\d+\) Plans/));
  await eventually(async () => assert.match(await carol.page.locator('link[rel="icon"]').getAttribute('href'), /^data:image\/png/));
  await eventually(async () => assert.equal(await carol.page.evaluate(() => window.tones), 2));
  await carol.choose('Delayed');
  assert.equal(await carol.page.locator('.new + .msg .bubble > p').innerText(), 'said first, @carol');
  await carol.conv('Delayed').and(carol.page.locator(':not(.unread)')).waitFor();
  await all((p) => p.choose('Delayed'));
  await agree('said later');
}

// scripts: texts of either direction, of any length and with any emoji keep their place.
async function scripts() {
  const { alice, bob, carol } = people;
  await room(alice, 'שלום');
  await alice.field.fill('مرحبا');
  assert.equal(await alice.field.evaluate((field) => getComputedStyle(field).direction), 'rtl');
  await alice.field.fill('ä'.repeat(9000)); // as it is pasted
  await alice.page.getByText('This message is too long. Shorten it by 808 characters.').waitFor();
  await alice.send('שלום לכולם');
  await all((p) => p.receives('שלום לכולם'));
  assert.equal(await carol.conv('שלום').locator('.conv-title').evaluate((title) => getComputedStyle(title).direction), 'rtl');
  const message = await bob.message('שלום לכולם').getAttribute('data-id');
  for (const [name, text] of [['bob', '❤'], ['carol', '❤️'], ['carol', 'w'.repeat(16_000)]]) await post(name, `${idOf(alice)}/messages/${message}/reactions`, { text });
  await all((p) => eventually(async () => assert.deepEqual((await p.reactions('שלום לכולם')).map(([text, n]) => [text, n]), [['❤️', 2], [`${'w'.repeat(24)}…`, 1]])));
  await all((p) => check(p.page, `right to left, as ${p.name} sees it`, ['light', 'dark'])); // also that nothing is wider than its place
}

// tomorrow: a page over plain HTTP starts a conversation, too. On the next day, messages are of yesterday.
async function tomorrow() {
  const { alice, bob } = people;
  await room(bob, 'Days');
  const { ts } = await post('bob', `${idOf(bob)}/messages`, { text: 'good night' });
  const later = await Person.open(browser, 'carol', LINKS.carol, { timezoneId: 'Asia/Kolkata', routes: async (page) => {
    await page.clock.setFixedTime(ts + DAY);
    await page.addInitScript(() => { delete Crypto.prototype.randomUUID; }); // as browsers do there
  } });
  await later.choose('Days');
  await later.receives('good night');
  await later.page.locator('.day', { hasText: 'Yesterday' }).waitFor();
  await later.start('alice, bob', 'Plain');
  await later.send('from an old machine');
  for (const p of [alice, bob]) {
    await p.choose('Plain');
    await p.receives('from an old machine');
  }
  await later.leave();
}

// places: a conversation opens at the first unread message, and later where it was left. Links lead to messages, also those of another
// region's page.
async function places() {
  const { alice, carol } = people;
  await room(alice, 'Places');
  await alice.send('the first one');
  await carol.receives('the first one');
  await carol.choose('Plans');
  const id = idOf(alice);
  for (let n = 1; n <= 60; n++) await post('bob', `${id}/messages`, { text: `message ${n}` });
  await carol.conv('Places').and(carol.page.locator('.unread')).getByText('message 60').waitFor({ state: 'attached' });
  await carol.choose('Places');
  await carol.receives('message 1');
  const top = (text) => carol.message(text).evaluate((row) => row.getBoundingClientRect().top - row.closest('.scroller').getBoundingClientRect().top);
  assert.ok(await top('message 1') < 120, 'at the top of the view');
  await carol.page.locator('.jump', { hasText: /new messages/ }).waitFor();
  await carol.page.locator('.scroller').evaluate((scroller) => { scroller.scrollTop += 700; });
  const place = await top('message 15');
  await carol.choose('Plans');
  await carol.page.goBack();
  await carol.page.locator('.conversation-title h2', { hasText: 'Places' }).waitFor();
  assert.ok(Math.abs(await top('message 15') - place) <= 1, 'Back leads to the same place');
  await carol.page.goForward();
  await carol.page.locator('.conversation-title h2', { hasText: 'Plans' }).waitFor();
  const first = await alice.page.evaluate(async () => document.querySelector('[data-id]').dataset.id);
  const text = await alice.message(await alice.page.locator('[data-id] .bubble > p').first().innerText()).locator('.bubble > p').innerText();
  await alice.choose('Plans');
  const link = `${new URL(LINKS.alice).origin}/#conv=${id}&message=${first}`;
  await alice.send(link);
  await carol.page.getByRole('link', { name: link }).click();
  await eventually(async () => assert.equal(await focused(carol), text));
}

// search: messages of other regions are found, and conversations by name.
async function search() {
  const { alice, bob, carol } = people;
  await all((p) => p.choose('Plans'));
  await bob.send('the **saffron** is in the kitchen');
  await all((p) => p.receives('the saffron is in the kitchen'));
  for (const p of [alice, carol]) {
    await p.choose('Places');
    await p.page.keyboard.press('Control+k');
    await p.page.keyboard.type('saffron');
    await p.page.locator('.result', { hasText: 'the saffron is in the kitchen' }).click();
    await eventually(async () => assert.equal(await focused(p), 'the saffron is in the kitchen'));
    await p.page.keyboard.press('Control+k');
    await p.page.keyboard.type('plac');
    await eventually(async () => assert.deepEqual(await p.page.locator('.side .conv-title').allTextContents(), ['Places']));
    await p.page.keyboard.press('Escape');
  }
}

// words: texts are formatted as people type them, names and emoji are completed, any emoji is a reaction, and files come by button.
async function words() {
  const { alice, bob, carol } = people;
  await all((p) => p.choose('Plans'));
  await bob.send('**Two** things, @alice:\n- `one`\n- <b>two</b>\n> and a quote\n```\nlet a = 1;\n```');
  for (const p of [alice, carol]) {
    const bubble = p.page.locator('.bubble', { hasText: 'let a = 1;' });
    await bubble.waitFor();
    assert.deepEqual(await bubble.evaluate((el) => [...el.querySelectorAll('strong, li, blockquote, pre, b, .of-me')].map((e) => `${e.localName} ${e.innerText.trim()}`)),
      ['strong Two', ...(p === alice ? ['span @alice'] : []), 'li one', 'li <b>two</b>', 'blockquote and a quote', 'pre let a = 1;']);
  }
  await carol.field.pressSequentially('thanks @b');
  await carol.page.getByRole('option', { name: 'bob' }).waitFor();
  await carol.field.press('Enter');
  await carol.field.pressSequentially(':partyi');
  await carol.page.getByRole('option', { name: 'partying face' }).waitFor();
  await carol.field.press('Tab');
  await carol.page.locator('.composer input[type=file]').first().setInputFiles({ name: 'plan.txt', mimeType: 'text/plain', buffer: Buffer.from('a plan') });
  await carol.page.getByRole('list', { name: 'Attachments' }).getByText('plan.txt').waitFor();
  await carol.page.getByRole('button', { name: 'Send', exact: true }).click();
  await all((p) => p.message('thanks @bob 🥳').getByRole('button', { name: 'plan.txt' }).waitFor());
  await bob.act('thanks @bob 🥳', 'Add reaction');
  await bob.page.getByRole('searchbox', { name: 'Search emoji' }).fill('rocket');
  await bob.page.getByRole('button', { name: 'rocket', exact: true }).click();
  await all((p) => eventually(async () => assert.deepEqual(await p.reactions('thanks @bob 🥳'), [['🚀', 1, p === bob]])));
}

// rooms: an owner appoints another one, who sets the topic and pins a message. A message is forwarded. Leaving a room asks for confirmation, and
// removes it from the list.
async function rooms() {
  const { alice, bob, carol } = people;
  await room(alice, 'Rooms');
  await alice.send('the plan');
  await alice.details('Members');
  await alice.manage('bob', 'Make owner');
  await alice.page.locator('[data-user="bob"]').getByText('Owner').waitFor();
  await alice.closeDetails();
  await bob.page.locator('.notice', { hasText: 'alice made bob an owner' }).waitFor();
  await bob.editRoom('Topic', 'All plans');
  await all((p) => p.page.locator('.conversation-title .topic', { hasText: 'All plans' }).waitFor());
  await bob.act('the plan', 'Pin message');
  await carol.page.getByRole('button', { name: 'Pinned messages' }).click();
  await carol.panel.getByRole('button', { name: /the plan/ }).click();
  await carol.page.locator('.flash', { hasText: 'the plan' }).waitFor();
  await carol.act('the plan', 'Forward…');
  await carol.page.getByRole('button', { name: 'Send to Plans' }).click();
  await carol.page.keyboard.press('Escape');
  await carol.details('About');
  await carol.page.getByRole('button', { name: 'Leave…' }).click();
  await carol.answer('Leave room');
  await carol.conv('Rooms').waitFor({ state: 'detached' });
  await bob.page.locator('.notice', { hasText: 'carol left the room' }).waitFor();
  await all((p) => p.choose('Plans'));
  await all((p) => p.message('the plan').getByText('Forwarded from alice').waitFor());
}

// lists: favourites, and conversations marked as unread, are the same on all devices.
async function lists() {
  const { alice } = people;
  const phone = await Person.open(browser, 'alice', LINKS.alice, PHONE);
  const choose = async (action) => {
    await alice.conv('Places').click({ button: 'right' });
    await alice.page.getByRole('menuitem', { name: action }).click();
  };
  await choose('Add to favorites');
  await phone.page.getByRole('list', { name: 'Favorites' }).getByText('Places').waitFor();
  // On a busy machine, some of bob's messages passed alice's screen between two frames, and are still unread.
  if (await alice.conv('Places').and(alice.page.locator('.unread')).count() > 0) await choose('Mark as read');
  await choose('Mark as unread');
  await phone.page.locator('.unread').filter({ hasText: 'Places' }).waitFor();
  await phone.choose('Places');
  await alice.page.locator('.unread').filter({ hasText: 'Places' }).waitFor({ state: 'detached' });
  await choose('Remove from favorites');
  await phone.leave();
}

// calm: without the network view, a message shows only its time, and to the pointer its region. A short conversation stands at the bottom.
async function calm() {
  const { alice, bob } = people;
  const view = async (how) => {
    await alice.settings('Network');
    await alice.page.getByRole('checkbox', { name: 'Network view' })[how]();
    await alice.page.keyboard.press('Escape');
  };
  await room(bob, 'Calm');
  await bob.send('quiet here');
  await alice.receives('quiet here');
  await view('uncheck');
  await alice.field.hover();
  assert.match(await alice.message('quiet here').locator('.meta').innerText(), /^[\d:]+\s[AP]M$/);
  assert.equal(await alice.page.locator('.regions').isVisible(), false);
  await alice.message('quiet here').hover();
  assert.match(await alice.message('quiet here').locator('.meta').innerText(), /eu-west/);
  const [row, field] = await Promise.all([alice.message('quiet here').boundingBox(), alice.field.boundingBox()]);
  assert.ok(field.y - row.y - row.height < 60, 'near the field');
  await view('check');
}

// installed: the page opens without a network, shows what was read, and sends later.
async function installed() {
  const { alice, bob } = people;
  const context = await browser.newContext();
  const { origin } = new URL(LINKS.carol);
  const first = await Person.open(browser, 'carol', LINKS.carol, { context });
  await first.choose('Calm');
  await first.receives('quiet here');
  await first.page.evaluate(async () => { await navigator.serviceWorker.ready; });
  await first.leave();
  await context.setOffline(true);
  const carol = await Person.open(browser, 'carol', `${origin}/`, { context, enter: () => {}, offline: true });
  await carol.choose('Calm');
  await carol.receives('quiet here');
  await carol.send('from the tunnel');
  await carol.page.getByText('Waiting for connection…').waitFor();
  await context.setOffline(false);
  for (const p of [alice, bob, carol]) await p.receives('from the tunnel');
  await carol.leave();
  await context.close();
}

// keys: one person finds, reads, reacts and answers with the keyboard alone. Another one hears it from a screen reader.
async function keys() {
  const { alice, bob, carol } = people;
  const { keyboard } = bob.page;
  await all((p) => p.choose('Calm'));
  await bob.choose('Plans');
  await keyboard.press('Control+k');
  await keyboard.type('calm');
  await eventually(async () => assert.deepEqual(await bob.page.locator('.side .conv-title').allTextContents(), ['Calm']));
  await keyboard.press('Enter');
  await bob.page.locator('.conversation-title h2', { hasText: 'Calm' }).waitFor();
  await bob.receives('from the tunnel');
  await bob.page.getByRole('log', { name: 'Messages' }).focus();
  await keyboard.press('ArrowUp');
  await eventually(async () => assert.equal(await focused(bob), 'from the tunnel'));
  await keyboard.press('Enter');
  await keyboard.press('Enter'); // the first reaction
  await all((p) => eventually(async () => assert.deepEqual(await p.reactions('from the tunnel'), [['👍', 1, p === bob]])));
  await keyboard.press('r');
  await keyboard.type('I hear you');
  await keyboard.press('Enter');
  await all((p) => p.receives('I hear you'));
  for (const p of [alice, carol]) {
    await p.page.getByRole('status').getByText('bob: I hear you').waitFor({ state: 'attached' });
    await check(p.page, `a conversation, as ${p.name} sees it`, ['light', 'dark']);
  }
}

export const points = [dialogs, late, scripts, tomorrow, places, search, words, rooms, lists, calm, installed, keys];
