// The layouts of messages, the sidebar and the welcome screen, against a scripted server.

import assert from 'node:assert/strict';
import path from 'node:path';
import { after, test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { DESK, eventually, launch, PHONE } from '../person.mjs';
import { Scripted } from '../scripted.mjs';
import { enter } from '../world.mjs';

const LAPTOP = { ...DESK, viewport: { width: 1280, height: 820 } };
const OTHERS = ['bob', 'carol', 'dave', 'erin', 'frank', 'grace', 'heidi', 'ivan', 'judy', 'ken', 'lena', 'mike',
  'nina', 'olivia', 'peggy', 'rupert'];
const REGIONS = ['us-east', 'eu-west', 'ap-south'];

const browser = await launch();
after(() => browser.close());

const idOf = ({ origin, seq }) => `${origin}/${seq}`;

/** Returns a new server, and functions that create alice's conversations there. */
function team() {
  const world = new Scripted(Object.fromEntries(['alice', ...OTHERS].map((user, i) => [user, REGIONS[i % 3]])));
  const handle = ({ id }) => ({
    id,
    send: (from, text, more) => world.send(from, id, { text, ...more }),
    read: () => world.read('alice', id),
  });
  return {
    world,
    room: (name, more) => handle(world.create('alice', { kind: 'room', name, members: OTHERS, ...more })),
    direct: (user) => handle(world.create('alice', { kind: 'dm', members: [user] })),
    open: (options = LAPTOP) => enter(browser, world, 'alice', options),
  };
}

/** Checks a screen with axe-core in both themes, and takes its pictures if they are wanted. */
async function audit({ page }, name) {
  for (const theme of ['light', 'dark']) {
    await check(page, name, [theme]);
    const { PARLEY_PICTURES: folder } = process.env;
    if (folder) await page.screenshot({ path: path.join(folder, `layout-${name}-${theme}.png`), caret: 'hide' });
  }
}

async function chooseLayout(person, label) {
  const { page } = person;
  await person.settings('Appearance');
  await page.getByRole('radio', { name: label }).check();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

/** Waits until the sidebar shows these headings and conversations. */
const lists = ({ page }, want) => eventually(async () => assert.deepEqual(
  await page.locator('.section:not([hidden]) :is(h2, .conv-title)').allTextContents(), want));

/** Returns the box of a part of a row. The row is drawn again when its sender's profile arrives. */
const boxOf = (row, part) => eventually(async () => await row.locator(part).boundingBox() ?? assert.fail(part));

/** Fills a room with one message of each kind. */
function converse({ send, read }) {
  const asked = send('bob', 'The build is **green**. Who can roll it out today?');
  send('carol', '👍', { kind: 'reaction', ref: idOf(asked) });
  send('alice', 'I can', { ref: idOf(asked) });
  send('carol', 'On each node:\n```\nsudo systemctl reload parley\n```');
  const typo = send('carol', 'Then wiat');
  send('carol', 'Then wait until it is ready', { kind: 'edit', ref: idOf(typo) });
  send('carol', `${'The rest of the steps are in the runbook. '.repeat(5)}That’s all.`);
  send('dave', '@alice, can you watch the dashboards?');
  send('alice', 'Sure');
  send('alice', 'Watching');
  read();
}

test('a window of 820 px shows 14 messages of different people, with the name and time on one line', async () => {
  const { room, open } = team();
  const { send, read } = room('Standup');
  for (const user of [...OTHERS, 'alice']) send(user, `No blockers for ${user}`);
  read();
  const alice = await open();
  await alice.choose('Standup');
  await alice.receives('No blockers for alice');
  const whole = await alice.page.locator('.scroller').evaluate((scroller) => {
    const view = scroller.getBoundingClientRect();
    const boxes = [...scroller.querySelectorAll('.msg')].map((row) => row.getBoundingClientRect());
    return boxes.filter(({ top, bottom }) => top >= view.top && bottom <= view.bottom).length;
  });
  assert.ok(whole >= 14, `${whole} messages`);
  const [own, other] = ['alice', 'rupert'].map((user) => alice.message(`No blockers for ${user}`));
  const [name, time, text] = await Promise.all(['.sender', 'time', '.bubble'].map((part) => boxOf(own, part)));
  assert.ok(time.x > name.x + name.width && Math.abs(time.y - name.y) < 6, 'the time follows the name');
  assert.deepEqual([text.x, (await boxOf(other, '.bubble')).x], [name.x, name.x], 'all messages are on one side');
  await audit(alice, 'dense');
  await alice.leave();
});

test('pointing at a message moves nothing, and a continued one still says that it was edited', async () => {
  const { room, open } = team();
  converse(room('Release'));
  const alice = await open();
  await alice.choose('Release');
  const edited = alice.message('Then wait until it is ready');
  const [text, label] = [await boxOf(edited, '.bubble'), await boxOf(edited, 'text=Edited')];
  assert.ok(label.x >= text.x + text.width && label.width > 20 && label.y < text.y + text.height, 'after the text');
  const boxes = () => alice.page.locator('.bubble').evaluateAll(
    (all) => all.map((el) => el.getBoundingClientRect().toJSON()));
  const before = await boxes();
  for (const row of await alice.page.locator('.msg').all()) {
    await row.hover();
    assert.deepEqual(await boxes(), before);
  }
  await edited.hover();
  await audit(alice, 'compact');
  await alice.leave();
});

test('bubbles are a setting that outlasts a reload, and bring previews to the sidebar', async () => {
  const { room, direct, open } = team();
  converse(room('Release'));
  direct('bob').send('bob', 'Lunch?');
  const alice = await open();
  await alice.choose('Release');
  const preview = alice.conv('bob').getByText('Lunch?');
  await preview.waitFor({ state: 'attached' });
  assert.equal(await preview.isVisible(), false);
  await chooseLayout(alice, 'Bubbles');
  await alice.page.reload();
  await preview.waitFor();
  const [own, other] = [alice.message('Sure'), alice.message('Then wait until it is ready')];
  const [right, left] = [await boxOf(own, '.bubble'), await boxOf(other, '.bubble')];
  assert.ok(right.x > left.x + left.width, 'the user’s own messages are on the other side');
  await audit(alice, 'bubbles');
  await chooseLayout(alice, 'Compact');
  assert.equal((await boxOf(own, '.bubble')).x, (await boxOf(other, '.bubble')).x);
  await alice.leave();
});

test('badges count mentions and direct messages, also in the title and app icon, and other rooms are bold', async () => {
  const { room, direct, open } = team();
  const [lunch, release, bob] = [room('Lunch'), room('Release'), direct('bob')];
  const alice = await open({
    ...LAPTOP,
    routes: (page) => page.addInitScript(() => {
      navigator.setAppBadge = async (n) => { window.appBadge = n ?? 'dot'; };
      navigator.clearAppBadge = async () => { window.appBadge = 'none'; };
    }),
  });
  const { page } = alice;
  const shows = (want) => eventually(async () => assert.deepEqual(await page.evaluate(() => [
    document.title,
    window.appBadge,
    ...[...document.querySelectorAll('.conv')]
      .filter((row) => getComputedStyle(row.querySelector('.conv-title')).fontWeight >= 700)
      .map((row) => [...row.querySelectorAll('.conv-title, .number')].map((el) => el.textContent).join(' ')),
  ]), want));
  await shows(['Parley', 'none']);
  lunch.send('carol', 'Noodles?');
  await shows(['• Parley', 'dot', 'Lunch']);
  for (const text of ['It is out', 'Thanks, @alice', 'And everyone else']) release.send('carol', text);
  for (const text of ['Hi', 'Got a minute?']) bob.send('bob', text);
  await shows(['(3) Parley', 3, 'Lunch', 'Release 1', 'bob 2']);
  await page.getByRole('button', { name: 'Release 1 private, unread, mentions you', exact: true }).waitFor();
  for (const { read } of [lunch, release, bob]) read();
  await shows(['Parley', 'none']);
  await alice.leave();
});

test('the sidebar has sections, and a collapsed one keeps only what is unread or open', async () => {
  const { world, room, direct, open } = team();
  const [website, , onCall] = ['Website', 'design', 'On call'].map((name) => room(name, { public: true }));
  world.configure('alice', room('Offsite').id, { archived: true });
  direct('bob');
  direct('carol');
  const alice = await open();
  const { page } = alice;
  await alice.conv('On call').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'Add to favorites' }).click();
  const rest = ['Direct messages', 'carol', 'bob', 'Archived', 'Offsite'];
  await lists(alice, ['Favorites', 'On call', 'Rooms', 'design', 'Website', ...rest]);
  await alice.choose('design');
  await alice.conv('design').press('ArrowUp');
  await page.keyboard.press('Enter');
  await page.getByRole('button', { name: 'Rooms', exact: true, expanded: false }).waitFor();
  await page.reload();
  await alice.online();
  await lists(alice, ['Favorites', 'On call', 'Rooms', 'design', ...rest]);
  await alice.field.fill('half a thought');
  await page.keyboard.press('Alt+ArrowDown');
  await lists(alice, ['Favorites', 'On call', 'Rooms', ...rest]);
  website.send('bob', 'New mockups');
  onCall.send('bob', 'Over to you, @alice');
  await lists(alice, ['Favorites', 'On call', 'Rooms', 'Website', ...rest]);
  await page.getByRole('button', { name: 'Rooms', exact: true }).click();
  await page.getByRole('button', { name: 'design has a draft', exact: true }).waitFor();
  await audit(alice, 'sidebar');
  await page.getByRole('button', { name: 'Rooms', exact: true }).click();
  await page.getByRole('searchbox').fill('desi');
  await lists(alice, ['Conversations', 'design']);
  await alice.leave();
});

test('a button leads to a badge outside the sidebar’s view, and the open conversation is revealed', async () => {
  const { room, direct, open } = team();
  const [first] = Array.from({ length: 40 }, (_, n) => room(`Project ${n + 1}`));
  const bob = direct('bob');
  const alice = await open();
  const { page } = alice;
  const [above, below] = ['above', 'below'].map((side) => page.getByRole('button', { name: `More unread ${side}` }));
  await alice.choose('Project 2');
  first.send('bob', 'Yours, @alice');
  bob.send('bob', 'Got a minute?');
  await below.waitFor();
  await audit(alice, 'overflow');
  await below.click();
  await below.waitFor({ state: 'hidden' });
  await above.waitFor();
  await page.keyboard.press('Alt+Shift+ArrowUp');
  await page.locator('.conversation-title h2', { hasText: 'Project 1' }).waitFor();
  await below.waitFor();
  await alice.leave();
});

test('the first screen welcomes the user, and each of its steps leads somewhere', async () => {
  const { room, direct, open } = team();
  const alice = await open();
  const { page } = alice;
  const welcome = page.getByRole('region', { name: 'Welcome, alice' });
  await welcome.getByText('Here’s how to get started.').waitFor();
  await audit(alice, 'welcome-empty');
  const steps = {
    'Find a room': page.getByRole('dialog', { name: 'Browse rooms' }),
    'Create a room': page.getByRole('checkbox', { name: 'Public room', checked: true }),
    'Send a direct message': page.getByRole('checkbox', { name: 'Public room', checked: false }),
    'Set up your profile': page.getByRole('textbox', { name: 'Display name' }),
  };
  for (const [name, next] of Object.entries(steps)) {
    await welcome.getByRole('button', { name }).click();
    await next.waitFor();
    await page.getByRole('button', { name: 'Close', exact: true }).click();
  }
  room('Release').send('bob', 'Ready, @alice?');
  room('Lunch', { public: true }).send('bob', 'Noodles?');
  for (const user of ['bob', 'carol', 'dave']) direct(user);
  await eventually(async () => assert.deepEqual(await welcome.locator('.suggested bdi').allTextContents(),
    ['Release', '1 mention', 'Lunch', '1 new message', 'dave', 'Direct message', 'carol', 'Direct message']));
  await audit(alice, 'welcome');
  await welcome.getByRole('button', { name: 'Release' }).click();
  await alice.receives('Ready, @alice?');
  await welcome.waitFor({ state: 'detached' });
  await alice.leave();
});

test('a phone welcomes a newcomer below the list, shows previews, and opens a menu from a whole row', async () => {
  const { room, direct, open } = team();
  converse(room('Release'));
  const alice = await open(PHONE);
  const { page } = alice;
  const welcome = page.getByRole('region', { name: 'Welcome, alice' });
  await welcome.getByRole('button', { name: 'Find a room' }).waitFor();
  await touch(page, 'the welcome screen');
  await audit(alice, 'phone-welcome');
  room('Lunch', { public: true }).send('carol', 'Noodles at noon?');
  room('Website').send('dave', 'Which one do you prefer, @alice?');
  direct('carol');
  direct('bob').send('bob', 'Got a minute?');
  await alice.conv('bob').getByText('Got a minute?').waitFor();
  await welcome.waitFor({ state: 'detached' });
  await audit(alice, 'phone-list');
  await alice.choose('Release');
  await alice.receives('Watching');
  await touch(page, 'a conversation');
  await audit(alice, 'phone-compact');
  await alice.message('Watching').tap(); // its middle is beside the text
  await page.getByRole('menuitem', { name: 'Edit message' }).waitFor();
  await alice.leave();
});
