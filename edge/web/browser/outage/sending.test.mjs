// Writing during one outage: about old messages, and to people by name.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../accessible.mjs';
import { beginOutage, endOutage, open, Room, SOURCE } from './outage.mjs';

const room = await Room.withOld('Launch', ['a typo', 'the plan', 'the budget']);
const alice = await open('alice');
const { page } = alice;
const dialog = page.getByRole('dialog');
const button = (name, within = page) => within.getByRole('button', { name, exact: true });
const waiting = page.locator('.msg', { hasText: 'The original is temporarily unavailable' });

await alice.choose('Launch');
await alice.receives('the plan');
await beginOutage();

/** Forwards an old message to its own room, and leaves the dialog open. */
async function forward(text) {
  await alice.act(text, 'Forward…');
  await button('Send to Launch').click();
  await dialog.getByText('The original is temporarily unavailable').waitFor();
  assert.equal(await button('Sent to Launch').count(), 0);
}

/** Sends a message, and waits until the server has it. */
async function say(text) {
  await alice.send(text);
  await alice.receives(text);
}

/** Submits the dialog for a new conversation. */
async function create(names, name = '') {
  await button('New conversation').click();
  await dialog.getByLabel('To', { exact: true }).fill(`${names},`);
  await dialog.getByLabel('Room name').fill(name);
  await button('Create').click();
}

const opens = (title) => page.locator('.conversation-title h2', { hasText: title }).waitFor();

test('a forward of an old message says why it waits, and can be canceled in its dialog', async () => {
  await forward('the budget');
  await check(page, 'a waiting forward');
  await button('Cancel forwarding to Launch').click();
  await button('Send to Launch').waitFor();
  await button('Close', dialog).click();
  await waiting.waitFor({ state: 'detached' });
});

test('later messages pass waiting forwards, which can be canceled after a reload', async () => {
  for (const text of ['the budget', 'the plan']) {
    await forward(text);
    await button('Close', dialog).click();
  }
  await say('later');

  await page.reload();
  await button('Cancel', waiting.filter({ hasText: 'the budget' })).click();
  await say('after the reload');
  assert.equal(await waiting.count(), 1);
});

if (SOURCE === 'database') {
  test('an edit that keeps a field of an old message is refused, so that the field is not lost', async () => {
    await assert.rejects(room.call('bob', 'PATCH', `/messages/${room.ids['a typo']}`, { data: null }), /history_unavailable/);
  });
}

test('nothing else that is sent about an old message waits for it', async () => {
  const id = room.ids['a typo'];
  await room.post('alice', 'a reply', { ref: id });
  await room.call('alice', 'POST', `/messages/${id}/reactions`, { text: '👍' });
  await room.call('bob', 'PUT', `/pins/${id}`);
  await room.call('bob', 'PATCH', `/messages/${id}`, { text: 'no typo', data: null, mentions: null });
  await room.call('bob', 'DELETE', `/messages/${id}`);
});

if (SOURCE === 'partition') {
  test('the username of a fellow member in the other region works', async () => {
    await create('bob');
    await opens('bob');
    await say('hello, bob');
  });

  test('the user picks who another name means', async () => {
    const carol = page.getByRole('group', { name: 'Matching people' }).getByRole('button', { name: '@carol' });
    await create('Carol');
    await carol.waitFor();
    await check(page, 'the matches for a name');
    await carol.click();
    await opens('carol');

    await create('', 'Lunch');
    await opens('Lunch');
    await page.locator('.show-members').click();
    await page.getByLabel('Add people').fill('bob, Carol,');
    await button('Add').click();
    await carol.click();
    await page.locator('.notice', { hasText: 'added bob and carol' }).waitFor({ state: 'attached' });
  });
}

test('what has waited arrives once after the outage', async () => {
  await alice.choose('Launch');
  await endOutage();
  await alice.message('the plan').getByText('Forwarded from bob').waitFor();
  await say('the end');

  const { events } = await room.call('alice', 'GET', '/messages');
  assert.deepEqual(events.filter(({ forwarded }) => forwarded).map(({ text }) => text), ['the plan']);
  await alice.leave();

  if (SOURCE !== 'partition') return;
  const bob = await open('bob');
  await bob.choose('alice');
  await bob.receives('hello, bob');
  await bob.leave();
});
