// A callee without an open page, in a browser that has notifications and refuses the microphone. Browsers for tests
// have no push service, so DevTools delivers the push.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { eventually, notificationsOf } from '../person.mjs';
import { Caller, launchForCalls, LINKS } from './calling.mjs';

const DENIED = 'Parley can’t access your microphone. Allow it for this site in your browser settings, and try again.';

const browser = await launchForCalls({ allows: false, notifies: true });
after(() => browser.close());
const alice = await Caller.enter(browser, 'alice');
await alice.start('bob');
const conv = new URLSearchParams(new URL(alice.page.url()).hash.slice(1)).get('conv');
const context = await browser.newContext({ permissions: ['notifications'] });
const { origin } = new URL(LINKS.bob);
let bob = await Caller.enter(browser, 'bob', { context });

/** A page of bob's browser that isn't the client. */
const blank = await context.newPage();
await blank.goto(`${origin}/manifest.webmanifest`);
const notifications = async () => (await notificationsOf(blank)).map(Object.values);
const shows = (...all) => eventually(async () => assert.deepEqual(await notifications(), all));

test('a caller whose microphone is blocked learns what to do', async () => {
  await alice.press('Start voice call');
  await alice.page.getByRole('dialog', { name: 'Call failed' }).getByText(DENIED).waitFor();
  await check(alice.page, 'a failed call', ['light', 'dark']);
  await alice.press('OK');
  await alice.context.grantPermissions(['microphone']);
});

test('a page in the background notifies of the call, and then that it was missed', async () => {
  await bob.page.evaluate(async () => {
    await navigator.serviceWorker.ready;
    localStorage.setItem('parley.notify', 'on');
    document.hasFocus = () => false;
  });
  await alice.press('Start voice call');
  await shows(['alice', 'Incoming voice call', true]);
  await alice.press('End call');
  await shows(['alice', 'Missed voice call', false]);
  await bob.leave();
});

test('a push rings, and so does the page that is opened from it', async () => {
  await alice.press('Start voice call');
  await alice.sees('Calling…');
  const devTools = await context.newCDPSession(blank);
  const updated = new Promise((resolve) => { devTools.on('ServiceWorker.workerRegistrationUpdated', resolve); });
  await devTools.send('ServiceWorker.enable');
  const [{ registrationId }] = (await updated).registrations;
  const data = JSON.stringify({ conv, title: 'alice', text: 'Incoming voice call', event: 'x/1', call: 'ringing' });
  await devTools.send('ServiceWorker.deliverPushMessage', { origin, registrationId, data });
  await shows(['alice', 'Incoming voice call', true]);

  bob = await Caller.enter(browser, 'bob', { context, url: `${origin}/#conv=${conv}`, enter() {} });
  await bob.incoming.waitFor();
});

test('a callee whose microphone is blocked can allow it while the call rings', async () => {
  await bob.press('Accept');
  await bob.incoming.getByText(DENIED).waitFor();
  await context.grantPermissions(['notifications', 'microphone']);
  await bob.press('Accept');
  await alice.connected();
  await alice.hears();
  await shows();
  await bob.leave();
  await alice.idle();
  await alice.leave();
});
