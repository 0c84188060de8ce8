// Notifications with a server that has them: the settings, the subscription of a browser, and what the service worker shows. Browsers
// for tests have no push service, so the subscription is made up, and DevTools delivers the messages.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { eventually, launch, notificationsOf } from '../person.mjs';
import { CODE, Scripted } from '../scripted.mjs';
import { enter, PAGE } from '../world.mjs';

const ENDPOINT = 'https://push.example.net/1';
const world = new Scripted({ alice: 'us-east', bob: 'eu-west' });
world.pushKey = 'BPk';
const rooms = ['Quiet', 'Loud'].map((name) => world.create('alice', { kind: 'room', name, members: ['bob'] }).id);
const browser = await launch({ notifies: true });
after(() => browser.close());
const context = await browser.newContext({ viewport: { width: 1000, height: 700 }, permissions: ['notifications'] });
await context.addInitScript(({ endpoint, muted }) => {
  PushManager.prototype.subscribe = async () => ({ endpoint, toJSON: () => ({ endpoint, keys: { p256dh: 'BPk', auth: 'AAA' } }) });
  if (!localStorage.length) localStorage.setItem(muted, 'true'); // what a browser had chosen before the server had notifications
}, { endpoint: ENDPOINT, muted: `parley.muted.alice/${rooms[0]}` });
const alice = await enter(browser, world, 'alice', { context });
const { page } = alice;
const settings = () => world.notified.get('alice');
const subscribers = () => page.evaluate(async () => {
  const records = await (await caches.open('parley-push')).matchAll();
  return Promise.all(records.map((record) => record.json()));
});

test('the server adopts the muted rooms of a browser, and notifies the browser', async () => {
  await eventually(async () => assert.deepEqual(settings()?.convs, { [rooms[0]]: 'mentions' }));
  await page.evaluate(async () => { await navigator.serviceWorker.ready; });
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Notifications' }).click();
  await page.getByRole('checkbox', { name: 'Notifications' }).check();
  assert.equal(await page.getByLabel('Email for unread messages').count(), 0, 'the server sends none');
  await page.keyboard.press('Escape');
  await eventually(async () => assert.deepEqual([...world.subscriptions], [[ENDPOINT, 'alice']]));
});

test('levels, quiet hours and an address for e-mail apply to all devices', async () => {
  settings().email = ''; // from now on the server sends some
  await alice.choose('Loud');
  await page.getByRole('button', { name: 'Mute', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Nothing' }).click();
  await eventually(async () => assert.equal(settings().convs[rooms[1]], 'none'));
  await alice.conv('Loud').and(page.locator('.muted')).waitFor();
  await alice.choose('Quiet');
  await page.getByRole('button', { name: 'Mute', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Use my default (mentions only)' }).click();
  await eventually(async () => assert.deepEqual(settings().convs, { [rooms[1]]: 'none' }));
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Notifications' }).click();
  await page.getByRole('combobox', { name: 'Notify me about' }).selectOption('Mentions only');
  await page.getByRole('checkbox', { name: 'Quiet hours' }).check();
  await page.getByLabel('To', { exact: true }).fill('06:30');
  await page.getByRole('textbox', { name: 'Email for unread messages' }).fill('alice@example.net');
  await page.getByRole('region', { name: 'Notifications' }).getByRole('button', { name: 'Save' }).click();
  await eventually(async () => {
    const { level, quiet, email } = settings();
    assert.deepEqual([level, quiet.from, quiet.to, email], ['mentions', '22:00', '06:30', 'alice@example.net']);
    assert.ok(quiet.zone);
  });
  await page.getByText('Enter the code sent to alice@example.net to start getting summaries.').waitFor();
  for (const [code, text] of [['1', 'This code is incorrect or has expired.'], [CODE, 'alice@example.net is confirmed.']]) {
    await page.getByRole('textbox', { name: 'Confirmation code' }).fill(code);
    await page.getByRole('button', { name: 'Confirm' }).click();
    await page.getByText(text).waitFor();
  }
  await check(page, 'the settings for notifications', ['light', 'dark']);
  await page.keyboard.press('Escape');
});

test('favourites come first, and a conversation marked as unread stays so until it is opened, on all devices', async () => {
  const other = await enter(browser, world, 'alice');
  const titles = (person) => person.page.locator('.section:not([hidden]) :is(h2, .conv-title)').allTextContents();
  const choose = async (action) => {
    await alice.conv('Quiet').click({ button: 'right' });
    await page.getByRole('menuitem', { name: action }).click();
  };
  await alice.choose('Loud');
  await choose('Add to favorites');
  for (const person of [alice, other]) await eventually(async () => assert.deepEqual(await titles(person), ['Favorites', 'Quiet', 'Rooms', 'Loud']));
  await choose('Mark as unread');
  await other.conv('Quiet').and(other.page.locator('.unread')).waitFor();
  await check(page, 'the list with favourites', ['light', 'dark']);
  await other.choose('Quiet');
  await eventually(async () => assert.equal(await page.locator('.unread').count(), 0));
  await alice.conv('Quiet').focus();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await page.getByRole('menuitem', { name: 'Remove from favorites' }).click();
  await eventually(async () => assert.deepEqual(await titles(other), ['Rooms', 'Loud', 'Quiet']));
  await other.leave();
});

test('a pushed notification replaces the former one of its conversation, and closes when that is read elsewhere', async () => {
  const devtools = await context.newCDPSession(page);
  const registered = new Promise((resolve) => {
    devtools.on('ServiceWorker.workerRegistrationUpdated', ({ registrations: [first] }) => { if (first) resolve(first.registrationId); });
  });
  await devtools.send('ServiceWorker.enable');
  const registrationId = await registered;
  const push = (data) => devtools.send('ServiceWorker.deliverPushMessage', { origin: PAGE, registrationId, data: JSON.stringify(data) });
  const shown = async () => (await notificationsOf(page)).map(({ title, body }) => `${title}: ${body}`);
  const conv = rooms[1];
  await push({ conv, title: 'Loud', from: 'Bob', text: 'are you there?', event: 'eu-west.k3f9ab/1', count: 1 });
  await eventually(async () => assert.deepEqual(await shown(), ['Loud: Bob: are you there?']));
  await push({ conv, title: 'Loud', from: 'Bob', text: 'is 2**3 in ~~a?', event: 'eu-west.k3f9ab/2', count: 2 });
  await eventually(async () => assert.deepEqual(await shown(), ['Loud: Bob: is 2**3 in ~~a? (2 new messages)']));
  await push({ conv, count: 3, order: 'b' });
  await eventually(async () => assert.deepEqual(await shown(), ['Parley: 3 new messages']));
  await push({ conv, title: 'Loud', from: 'Bob', text: 'overtaken', event: 'eu-west.k3f9ab/2', count: 2, order: 'a' });
  await eventually(async () => assert.ok(await page.evaluate(async () => { // the worker repeats the notification
    const worker = await navigator.serviceWorker.ready;
    return (await navigator.locks.request('notifications', () => worker.getNotifications()))[0]?.silent;
  })));
  assert.deepEqual(await shown(), ['Parley: 3 new messages']);
  await push({ conv, count: 1, order: 'c' });
  await eventually(async () => assert.deepEqual(await shown(), ['Parley: New message']));
  await page.reload(); // the conversation has nothing unread
  await eventually(async () => assert.deepEqual(await shown(), []));
});

test('a page that signs in again sends its subscription again, because that ends with its token', async () => {
  world.subscriptions.clear();
  const before = await subscribers();
  await page.reload();
  await eventually(async () => assert.deepEqual([...world.subscriptions], [[ENDPOINT, 'alice']]));
  assert.deepEqual(before, [{ user: 'alice', key: 'BPk', secret: world.pushSecret }]);
  assert.deepEqual(await subscribers(), before);
});

test('signing out ends notifications', async () => {
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Account' }).click();
  await page.getByRole('button', { name: 'Sign out', exact: true }).click();
  await page.getByRole('textbox', { name: 'Token' }).waitFor();
  assert.equal(world.subscriptions.size, 0);
  assert.deepEqual(await subscribers(), []);
  await alice.leave();
});
