// The core of the web client in one engine, against a real region. Each test continues from the one before.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { eventually } from '../person.mjs';
import { ENGINES } from './drivers.mjs';

const { PARLEY_ENGINE: ENGINE, PARLEY_PROGRAM: PROGRAM, PARLEY_PORT: PORT, PARLEY_FOLDER: FOLDER } = process.env;
const ORIGIN = `http://127.0.0.1:${PORT}`;
const PICTURE = fileURLToPath(new URL('../../static/icon-192.png', import.meta.url));

let server;

async function startServer() {
  const ready = `${FOLDER}/ready.json`;
  rmSync(ready, { force: true });
  const flags = ['--regions', 'us-east', '--nodes', '1', '--port', PORT, '--data', `${FOLDER}/data`];
  server = spawn(PROGRAM, ['dev', ...flags, '--ready-file', ready], { stdio: 'ignore' });
  await eventually(() => JSON.parse(readFileSync(ready, 'utf8')));
}

async function stopServer() {
  if (server.kill('SIGKILL')) await once(server, 'exit');
}

process.on('exit', () => server?.kill('SIGKILL'));
process.on('SIGINT', () => process.exit(1));
await startServer();
const [alice, bob] = ['alice', 'bob'].map((user) => execFileSync(PROGRAM,
  ['token', '--secret-file', `${FOLDER}/data/secret`, '--user', user, '--home', 'us-east'], { encoding: 'utf8' }).trim());
const page = await ENGINES[ENGINE]();
after(() => Promise.all([page.close(), stopServer()]));

/** Sends a request to the HTTP API, and returns the response. */
async function api(token, path, body) {
  const headers = { 'Authorization': `Bearer ${token}`, 'Content-Type': 'application/json' };
  const response = await fetch(`${ORIGIN}/v1/${path}`, { method: body ? 'POST' : 'GET', headers, body: JSON.stringify(body) });
  assert.ok(response.ok, await response.clone().text());
  return response.json();
}

/** Returns the events that the server has in one of alice's rooms. */
async function eventsOf(name) {
  const { id } = (await api(alice, 'conversations')).conversations.find((c) => c.name === name);
  return (await api(alice, `conversations/${id}/messages`)).events;
}

/** Runs in the page. Returns the middle and the height of the last element with a text or label that nothing covers. */
function locate(selector, text) {
  const isWanted = (el) => !text || el.getAttribute('aria-label') === text || el.textContent.trim().startsWith(text);
  return [...document.querySelectorAll(selector)].filter(isWanted).flatMap((el) => {
    const { x, y, width, height } = el.getBoundingClientRect();
    const at = { x: x + width / 2, y: y + height / 2, height };
    return width > 0 && el.contains(document.elementFromPoint(at.x, at.y)) ? [at] : [];
  }).at(-1) ?? null;
}

/** Waits for an element. */
const find = (selector, text = '') => eventually(async () => {
  const found = await page.evaluate(locate, selector, text);
  assert.ok(found, `${selector} ${text}`);
  return found;
});

/** Waits until an element is gone. */
const loses = (selector) => eventually(async () => {
  assert.equal(await page.evaluate((s) => document.querySelectorAll(s).length, selector), 0, selector);
});

/** Clicks an element once it has stopped moving. */
async function click(selector, text) {
  const { x, y } = await eventually(async () => {
    const at = await find(selector, text);
    await page.evaluate(() => new Promise((resolve) => { requestAnimationFrame(() => resolve(null)); }));
    assert.deepEqual(await find(selector, text), at);
    return at;
  });
  await page.click(x, y);
}

const online = () => find('.shell[data-state="online"]');
const message = (text) => find('[data-id] .bubble > p', text);

async function send(text, field = 'Message') {
  await click('textarea', field);
  await page.type(text);
  await page.press('Enter');
}

/** Chooses from the menu of a message. */
async function act(text, action) {
  const { x, y } = await message(text);
  await page.move(x, y);
  await click('[data-id]:hover .more-button');
  await find('[role=menuitem]', action);
  await photograph('menu');
  await click('[role=menuitem]', action);
}

async function photograph(name) {
  if (process.env.PARLEY_PICTURES) writeFileSync(`${process.env.PARLEY_PICTURES}/${ENGINE}-${name}.png`, await page.screenshot());
}

/** Collects the page's errors from now on. WebKit's driver doesn't report them. */
const watchErrors = () => page.evaluate(() => {
  window.problems = [];
  addEventListener('error', (event) => window.problems.push(event.message));
  addEventListener('unhandledrejection', (event) => window.problems.push(String(event.reason)));
});
const assertNoErrors = async () => assert.deepEqual(await page.evaluate(() => window.problems), []);

async function reload() {
  await assertNoErrors();
  await page.reload();
  await watchErrors();
}

let hasFailed = false;
const step = (name, run) => test(name, async (t) => {
  if (hasFailed) return t.skip();
  hasFailed = true;
  await run().catch(async (error) => {
    await photograph('failure');
    console.log(await page.evaluate(() => `${window.problems}\n${document.body.innerText}`));
    throw error;
  });
  await assertNoErrors();
  hasFailed = false;
});

step('a user signs in, and sends and receives messages', async () => {
  await api(bob, 'conversations');
  await page.goto(`${ORIGIN}/#token=${alice}`);
  await watchErrors();
  await click('button', 'Sign in as alice');
  await online();
  const { id } = await api(bob, 'conversations', { name: 'Plans', members: ['alice'], public: true });
  await api(bob, `conversations/${id}/messages`, { text: 'Lunch at noon?' });
  // The message changes the sidebar, which must not happen during the click.
  await eventually(async () => assert.match(await page.evaluate(() => document.body.innerText), /1 new message/));
  await click('.conv-title', 'Plans');
  await message('Lunch at noon?');
  await send('Gladly');
  await message('Gladly');
});

step('a reply stays in its thread', async () => {
  await act('Lunch at noon?', 'Reply in thread');
  await send('Where?', 'Reply');
  await message('Where?');
  assert.equal((await eventsOf('Plans')).find(({ text }) => text === 'Where?').in_thread, true);
  await photograph('thread');
  await click('button', 'Close thread');
});

step('a picture is uploaded and shown', async () => {
  await page.upload('.composer input[type=file]', PICTURE);
  await find('[aria-label=Attachments] li');
  await send('Our logo');
  await eventually(async () => {
    assert.ok(await page.evaluate(() => document.querySelector('[data-id] .bubble img').naturalWidth) > 0);
  });
});

step('a member formats, links, pins, saves and finds messages', async () => {
  const { id } = (await api(alice, 'conversations')).conversations.find((c) => c.name === 'Plans');
  const { origin, seq } = (await eventsOf('Plans')).find(({ text }) => text === 'Lunch at noon?');
  await api(bob, `conversations/${id}/messages`, { text: `As I said: ${ORIGIN}/#conv=${id}&message=${origin}/${seq}` });
  await find('.preview .excerpt', 'Lunch at noon?');
  writeFileSync(`${FOLDER}/menu.txt`, 'Soup');
  await page.upload('.composer input[type=file]', `${FOLDER}/menu.txt`);
  await find('[aria-label=Attachments] li');
  await click('button', 'Strikethrough');
  await page.type('Pizza');
  await page.press('Enter');
  await find('[data-id] .bubble s', 'Pizza');
  await send('Ask in #Plans today');
  await find('[data-id] .room-link', '#Plans');
  await act('Ask in', 'Pin message');
  await find('.notice', 'alice pinned');
  await act('Ask in', 'Save for later');
  await find('.saved');
  await photograph('habits');
  await click('.side-link', 'Saved');
  await find('dialog .excerpt', 'Ask in #Plans');
  await photograph('saved');
  await page.press('Escape');
  await click('.search input');
  await page.type('lunch');
  await find('.conversation > .found .result');
  await photograph('search');
  await click('button', 'Close search');
});

step('a dialog is as tall as its content, and Escape closes one with a search field', async () => {
  const { id } = await api(bob, 'conversations', { name: 'Board', members: [] });
  const { token } = await api(bob, `conversations/${id}/invitations`, {});
  await page.evaluate((hash) => { location.hash = hash; }, `#join=${token}`);
  assert.ok((await find('dialog button', 'Join')).height < 60);
  await photograph('dialog');
  assert.ok((await find('dialog')).height < 300);
  await page.press('Escape');
  await loses('dialog');

  await click('.conv-title', 'Plans');
  for (const [name, open] of Object.entries({
    rooms: () => click('button', 'Browse rooms'),
    emoji: () => act('Ask in', 'Add reaction'),
  })) {
    await open();
    await find('dialog input[type=search]:focus');
    await photograph(name);
    await page.press('Escape');
    await loses('dialog');
  }
});

step('both themes have their colors', async () => {
  const colors = await page.evaluate(() => ['dark', 'light'].map((theme) => {
    document.documentElement.dataset.theme = theme;
    return getComputedStyle(document.body).backgroundColor;
  }));
  assert.deepEqual(colors, ['rgb(20, 23, 28)', 'rgb(245, 246, 248)']);
});

step('the page opens offline, and sends what was written once it is back', async () => {
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => null));
  await stopServer();
  await reload();
  await message('Ask in');
  await send('From the tunnel');
  await find('.pale');
  await page.evaluate(() => document.querySelector('.photo').scrollIntoView());
  await find('.photo .problem', 'Can’t reach Parley');
  await photograph('offline');
  await startServer();
  await loses('.pale');
  await loses('.photo .problem:not(:empty)');
  assert.equal((await eventsOf('Plans')).filter(({ text }) => text === 'From the tunnel').length, 1);
});

step('an encrypted room is written, and read again after a reload', async () => {
  await click('button', 'New conversation');
  await click('dialog label', 'Room name');
  await page.type('Secrets');
  await click('dialog label', 'End-to-end encryption');
  await click('button', 'Create');
  await click('button', 'Continue');
  await click('dialog label', 'I saved my recovery code');
  await photograph('recovery-code');
  await click('button', 'Done');
  await find('.conversation-title h2', 'Secrets');
  await send('The cake is in the attic');
  await message('The cake is in the attic');
  await reload();
  await message('The cake is in the attic');
  const sent = (await eventsOf('Secrets')).findLast(({ kind }) => kind === 'message');
  assert.ok(sent.data && !`${sent.text}${atob(sent.data)}`.includes('cake'));
});

step('a session cookie works on http://localhost', async () => {
  const { id } = await api(bob, 'conversations', { name: 'Lobby', members: [] });
  const { token } = await api(bob, `conversations/${id}/invitations`, {});
  await page.goto(`http://localhost:${PORT}/`);
  const status = await page.evaluate(async (link) => {
    const body = JSON.stringify({ user: 'carol', password: 'plum ferry lantern', link });
    const headers = { 'Content-Type': 'application/json' };
    return (await fetch('/v1/login/register', { method: 'POST', headers, body })).status;
  }, `join=${token}`);
  assert.equal(status, 200);
  await page.reload();
  await watchErrors();
  await online();
});
