// In an outage, alice gets what her region has, sees what is missing, and gets the rest without a reload.

import assert from 'node:assert/strict';
import { check } from '../accessible.mjs';
import { eventually } from '../person.mjs';
import { call, open, Room, SOURCE } from './outage.mjs';
import { play } from './scenes.mjs';

const { PARLEY_ALL, PARLEY_PICTURES } = process.env;
const OLDER = 'Older messages are temporarily unavailable.';

const numbered = (word, length) => Array.from({ length }, (_, i) => `${word} ${i + 1}`);
const unreadIn = async (room) => (await room.call('alice', 'GET')).unread?.messages ?? 0;
const button = ({ page }, name) => page.getByRole('button', { name, exact: true });
const results = ({ page }) => page.locator('.result .excerpt').allTextContents();
const lists = (person, texts) => eventually(async () => assert.deepEqual(await results(person), texts));
const search = ({ page }, words) => page.getByRole('searchbox', { name: 'Search people, rooms' }).fill(words);

/** Follows a link to a room. place has the rest of its address. */
const follow = ({ page }, room, place = '') => page.goto(new URL(`#conv=${room.id}${place}`, page.url()).href);

/** Opens alice's page at a link. */
async function visit(room, place) {
  const alice = await open('alice');
  await follow(alice, room, place);
  return alice;
}

/** Waits for a notice, and checks the screen that has it. */
async function sees({ page }, text, screen) {
  await page.getByText(text).last().waitFor();
  if (PARLEY_ALL) await check(page, screen);
  if (PARLEY_PICTURES) await page.screenshot({ path: `${PARLEY_PICTURES}/outage-${screen}.png` });
}

/** Waits until nothing is said to be missing, and closes the page. */
async function recovers(person) {
  await person.page.getByText(/temporarily unavailable|keep trying/).first().waitFor({ state: 'detached' });
  await person.leave();
}

const CORE = {
  async* 'a room shows its recent messages and pins'() {
    const room = await Room.withOld('Launch', numbered('old', 3));
    for (const text of ['old 2', 'Welcome']) await room.call('bob', 'PUT', `/pins/${room.ids[text]}`);
    await eventually(async () => assert.equal((await room.call('alice', 'GET', '/pins')).events.length, 2));
    yield;

    for (const text of numbered('new', 15)) await room.post('carol', text);
    const alice = await visit(room);
    await alice.receives('new 15');
    await alice.send('mine');
    await alice.receives('mine');
    await alice.page.getByText(OLDER).waitFor();
    await button(alice, 'Pinned messages').click();
    await lists(alice, ['Welcome']);
    await sees(alice, 'Some pinned messages are temporarily unavailable.', 'pins');
    yield;

    await lists(alice, ['Welcome', 'old 2']);
    await alice.closeDetails();
    await alice.receives('old 1');
    await recovers(alice);
  },
};

const OTHERS = {
  async* 'scrolling back ends at a notice, and keeps its place when the rest arrives'() {
    const room = await Room.withOld('Scrolling', numbered('old', 30));
    yield;

    for (const text of numbered('new', 80)) await room.post('carol', text);
    await room.call('alice', 'PUT', '/read', {});
    const alice = await visit(room);
    await alice.receives('new 80');
    await eventually(async () => {
      await alice.page.getByRole('log', { name: 'Messages' }).evaluate((el) => { el.scrollTop = 0; });
      assert.ok(await alice.message('Welcome').isVisible());
      assert.ok((await alice.page.getByText(OLDER).boundingBox()).y > 0);
    });
    await sees(alice, OLDER, 'room');
    const top = async () => (await alice.message('new 2').boundingBox()).y;
    const before = await top();
    yield;

    await alice.receives('old 30');
    assert.ok(Math.abs(await top() - before) <= 1, `moved from ${before} to ${await top()}`);
    await recovers(alice);
  },

  async* 'a thread with an old root shows its replies, and takes new ones'() {
    const room = await Room.withOld('Thread', ['question']);
    yield;

    await room.post('carol', 'answer', { ref: room.ids.question, in_thread: true });
    const alice = await visit(room, `&thread=${room.ids.question}`);
    const thread = alice.page.getByRole('complementary', { name: 'Thread' });
    await alice.receives('answer');
    await thread.getByRole('textbox', { name: 'Reply' }).fill('thanks');
    await alice.page.keyboard.press('Enter');
    await alice.receives('thanks');
    await sees(alice, 'Some messages in this thread are temporarily unavailable.', 'thread');
    yield;

    await thread.getByText('question', { exact: true }).waitFor();
    await thread.getByText('2 replies').waitFor();
    await recovers(alice);
  },

  async* 'a link near old messages opens, and one to an old message waits'() {
    const room = await Room.withOld('Links', ['target']);
    yield;

    for (const text of numbered('new', 200)) await room.post('carol', text);
    const alice = await visit(room, `&message=${room.ids['new 1']}`);
    await alice.page.locator('.flash', { hasText: 'new 1' }).waitFor();
    await follow(alice, room, `&message=${room.ids.target}`);
    await sees(alice, 'That message is temporarily unavailable.', 'link');
    assert.equal(await alice.page.getByText('may have been deleted').count(), 0);
    assert.ok((await alice.message('new 1').boundingBox()).y > 0, 'she has kept her place');
    yield;

    await button(alice, 'Jump to message').click();
    await alice.page.locator('.flash', { hasText: 'target' }).waitFor();
    await recovers(alice);
  },

  async* 'without any page, a room still shows live and own messages'() {
    const room = await Room.withOld('Pageless', ['old']);
    yield;

    // These regions always have a room's last message, so the newest page is asked to end before it.
    let before = room.ids[SOURCE === 'database' ? 'Welcome' : 'old'];
    const routes = (page) => page.routeWebSocket(/\/v1\/ws/, (socket) => {
      const server = socket.connectToServer();
      socket.onMessage((data) => {
        const frame = JSON.parse(data);
        const isNewest = frame.t === 'history' && frame.after === undefined;
        server.send(JSON.stringify(isNewest ? { before, ...frame } : frame));
      });
    });
    const alice = await open('alice', { routes });
    await alice.choose('Pageless');
    await sees(alice, /^Messages are temporarily unavailable/, 'pageless');
    await room.post('carol', 'live');
    await alice.send('mine');
    await eventually(async () => assert.deepEqual(await alice.messageTexts(), ['live', 'mine']));
    before = undefined;
    yield;

    await alice.receives('old');
    await recovers(alice);
  },

  async* 'an old saved message says why it is missing'() {
    const room = await Room.withOld('Saved', ['recipe']);
    for (const text of ['Welcome', 'recipe']) {
      await call('alice', 'PATCH', '/notifications', { conv: room.id, ref: room.ids[text], saved: true });
    }
    yield;

    const alice = await open('alice');
    await button(alice, 'Saved messages').click();
    await lists(alice, ['Welcome']);
    await sees(alice, 'This message is temporarily unavailable.', 'saved');
    yield;

    await lists(alice, ['recipe', 'Welcome']);
    await recovers(alice);
  },
};

/** These need old messages from after alice has joined. */
const WITH_DATABASE = {
  async* 'a direct conversation shows today’s messages'() {
    const room = await Room.withOld('', numbered('old', 3));
    yield;

    for (const text of numbered('today', 10)) await room.post('bob', text);
    const alice = await visit(room);
    await alice.receives('today 10');
    await sees(alice, OLDER, 'direct');
    yield;

    await alice.receives('old 1');
    await recovers(alice);
  },

  async* 'a backlog with an old start opens at its end, and stays unread'() {
    const room = await Room.withOld('Backlog', numbered('old', 220));
    yield;

    await room.post('carol', 'latest');
    const alice = await visit(room);
    await alice.receives('latest');
    await alice.send('mine');
    await alice.receives('mine');
    await sees(alice, OLDER, 'backlog');
    yield;

    await alice.page.getByRole('button', { name: /new messages above/ }).waitFor();
    assert.ok(await unreadIn(room) >= 99);
    await recovers(alice);
  },

  async* 'a search lists its recent matches, also after an old message was edited'() {
    const room = await Room.withOld('Search', ['old zebra', 'typo']);
    await eventually(async () => assert.equal((await call('alice', 'GET', '/search?query=zebra')).results.length, 1));
    yield;

    await room.call('bob', 'PATCH', `/messages/${room.ids.typo}`, { text: 'corrected' });
    await room.post('bob', 'new zebra');
    const alice = await open('alice');
    await search(alice, 'zebra');
    await lists(alice, ['new zebra']);
    await sees(alice, 'Some results may be missing.', 'search');
    yield;

    await lists(alice, ['new zebra', 'old zebra']);
    await recovers(alice);
  },

  async* 'a page that has missed old messages still gets new ones'() {
    const room = await Room.withOld('Resume', ['seen']);
    const alice = await visit(room);
    await alice.receives('seen');
    await alice.context.setOffline(true);
    await alice.page.locator('.shell:not([data-state="online"])').waitFor();
    await room.addOld(['missed'], 'Welcome back');
    yield;

    await alice.context.setOffline(false);
    await alice.receives('Welcome back');
    await room.post('carol', 'live');
    await alice.receives('live');
    await sees(alice, OLDER, 'resume');
    yield;

    await alice.receives('missed');
    assert.deepEqual(await alice.messageTexts(), ['seen', 'Welcome', 'missed', 'Welcome back', 'live']);
    await recovers(alice);
  },
};

play(PARLEY_ALL ? { ...CORE, ...OTHERS, ...(SOURCE === 'database' && WITH_DATABASE) } : CORE);
