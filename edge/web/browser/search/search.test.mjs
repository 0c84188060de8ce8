// Searching messages, from the list and in one conversation. The server is scripted.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { eventually, PHONE } from '../person.mjs';
import { open, room, stay, world } from '../shared.mjs';

const alice = await stay('alice');
const { page } = alice;
const field = page.getByRole('searchbox', { name: 'Search people, rooms, and messages' });
const found = () => page.locator('.result .excerpt').allTextContents();
const focused = () => page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText);

const { send, read } = room('Travel');
send('bob', 'the **train** leaves at nine, the train back at ten');
for (let n = 1; n <= 1000; n++) send(n === 1 ? 'alice' : n < 40 ? 'carol' : 'bob', n % 50 === 2 ? `train ${n}` : `message ${n}`);
read();
const other = room('Trains');
other.send('carol', 'no words about it');
other.read();

test('the search lists messages in the main pane, marks the words, and links to each message, however old', async () => {
  await page.keyboard.press('Control+k');
  await page.keyboard.type('train');
  await eventually(async () => assert.equal((await found()).length, 20));
  assert.deepEqual(await page.locator('.conv-title').allTextContents().then((all) => all.slice(0, 1)), ['Trains']);
  assert.equal(await page.locator('.result').first().locator('mark').innerText(), 'train');
  await check(page, 'messages that were found', ['light', 'dark']);
  await page.getByRole('button', { name: 'Show more results' }).click();
  await eventually(async () => assert.equal((await found()).length, 21));
  await page.getByRole('combobox', { name: 'Sort by' }).selectOption('Most relevant');
  const best = page.locator('.result').first();
  await best.getByText('the train leaves at nine, the train back at ten').waitFor();
  assert.deepEqual(await best.locator('mark').allTextContents(), ['train', 'train']);
  await best.click();
  await eventually(async () => assert.equal(await focused(), 'the train leaves at nine, the train back at ten'));
  assert.equal(await page.evaluate(() => CSS.highlights.get('found').size), 2);
  await alice.receives('message 1'); // and what was said after it
  await page.getByRole('button', { name: 'Back to search results' }).click();
  assert.equal(await page.locator('.conversation > .found .result:visible').count(), 20, 'the others can still be chosen');
  await page.keyboard.press('Enter');
  await alice.receives('message 1');
  await page.goBack();
  await best.click();
  await page.getByRole('button', { name: 'Jump to latest' }).click();
  await alice.receives('message 1000');
});

test('the search can be limited to one conversation, and by operators', async () => {
  await alice.choose('Trains');
  await page.getByRole('button', { name: 'Search this conversation' }).click();
  await page.keyboard.type('about');
  await eventually(async () => assert.deepEqual(await found(), ['no words about it']));
  await field.fill('train');
  await page.getByText('No results').waitFor();
  await page.getByRole('button', { name: 'Search all conversations' }).click();
  await eventually(async () => assert.equal((await found()).length, 20));
  await page.getByText('Search filters').click();
  await page.getByRole('button', { name: 'from a person' }).click();
  await page.getByText('Enter a username after “from:”, such as from:bob.').waitFor();
  await page.keyboard.type('carol');
  await eventually(async () => assert.deepEqual(await found(), ['train 2']));
  await page.keyboard.press('Escape');
  assert.equal(await field.inputValue(), '');
  assert.equal(await page.getByText('Search filters').isVisible(), false);
});

test('the search finds people and public rooms, and Enter waits for them', async () => {
  world.create('bob', { kind: 'room', name: 'Gardening', public: true });
  const find = async (query) => {
    await page.keyboard.press('Control+k');
    await page.keyboard.type(query);
    await page.keyboard.press('Enter');
  };
  await find('car');
  await page.getByRole('heading', { name: 'carol' }).waitFor();
  await find('garden');
  await page.getByRole('dialog', { name: 'Join Gardening?' }).waitFor();
  await page.keyboard.press('Enter');
  await page.locator('.notice', { hasText: 'alice joined the room' }).waitFor();
  assert.equal(await field.inputValue(), '');
});

test('on a phone the search of a conversation fills the window, and Back returns to each earlier view', async () => {
  const bob = await open('bob', PHONE);
  await bob.choose('Travel');
  await bob.page.getByRole('button', { name: 'Search this conversation' }).tap();
  await bob.page.keyboard.type('nine');
  await bob.page.locator('.result').waitFor();
  await touch(bob.page, 'what was found');
  await bob.page.locator('.result').tap();
  await bob.receives('the train leaves at nine, the train back at ten');
  await bob.page.goBack();
  await bob.page.locator('.result').waitFor();
  await bob.page.goBack();
  await bob.field.waitFor();
  await bob.leave();
});
