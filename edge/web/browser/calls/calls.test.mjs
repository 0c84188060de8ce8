// Calls between real regions: media flows directly and through two relays, and each screen is accessible.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, afterEach, test } from 'node:test';
import { promisify } from 'node:util';
import { check, touch } from '../accessible.mjs';
import { eventually, PHONE } from '../person.mjs';
import { Caller, launchForCalls } from './calling.mjs';

const { PARLEY_ADMIN, PARLEY_PICTURES, PARLEY_PROGRAM } = process.env;
const THEMES = ['light', 'dark'];

const browser = await launchForCalls();
after(() => browser.close());
const [alice, bob] = [await Caller.enter(browser, 'alice'), await Caller.enter(browser, 'bob')];
const carol = await Caller.enter(browser, 'carol', PHONE);
await alice.start('', 'Plans');
await carol.start('bob');
await alice.start('bob');
await bob.conv('alice').waitFor();
afterEach(() => assert.deepEqual([alice, bob, carol].flatMap(({ problems }) => problems), []));

const each = (people, f) => Promise.all(people.map(f));
const lastRow = (person, text) => person.page.locator('.call-event').last().getByText(text).waitFor();

/** Checks a screen in both themes, and takes its pictures. */
async function review({ page, name }, what) {
  await check(page, what, THEMES);
  if (page.viewportSize().width < 500) await touch(page, what);
  for (const colorScheme of PARLEY_PICTURES ? THEMES : []) {
    await page.emulateMedia({ colorScheme });
    await page.screenshot({ path: `${PARLEY_PICTURES}/call-${what}-${name}-${colorScheme}.png` });
  }
}

async function connect(caller, callee, kind = 'voice') {
  await caller.press(`Start ${kind} call`);
  await callee.press('Accept');
  await each([caller, callee], (p) => p.connected());
}

async function hangUp(person, other) {
  await person.press('End call');
  await each([person, other], (p) => p.idle());
}

test('a voice call rings without revealing an address, and connects directly', async () => {
  await alice.press('Start voice call');
  await bob.page.getByRole('alertdialog', { name: 'Incoming voice call alice' }).waitFor();
  await alice.sees('Ringing…');
  await each([alice, bob], ({ page }) => page.waitForFunction(() => window.seen.tones > 0));
  await bob.page.keyboard.type('still typing \n');
  for (const { page } of [alice, bob]) assert.equal(await page.evaluate(() => window.seen.connections.length), 0);
  assert.deepEqual(await bob.devices(), []);
  await bob.press('Accept');
  await each([alice, bob], (p) => p.connected());
  await each([alice, bob], (p) => p.hears());
  await eventually(async () => assert.ok((await alice.path()).every((end) => end.candidateType !== 'relay')));
});

test('the call stays up in other conversations, and shows who is muted', async () => {
  await alice.choose('Plans');
  assert.ok(!await alice.button('Start voice call').isVisible());
  await alice.send('Talking to bob');
  await alice.page.keyboard.press('Control+Shift+Space');
  await bob.call.getByText('Muted', { exact: true }).waitFor();
  assert.equal(await alice.page.evaluate(() => window.seen.tracks.at(-1).enabled), false);
  await bob.choose('alice');
  await review(bob, 'bar');
  await alice.press('Unmute');
  await bob.hears();
  await alice.call.getByRole('button', { name: 'bob' }).click();
  await lastRow(alice, 'Outgoing voice call');
});

test('a second caller hears that the user is busy, and leaves a missed call', async () => {
  await carol.press('Start voice call');
  await carol.sees('bob is on another call.');
  await lastRow(carol, 'Unanswered voice call');
  await bob.conv('carol').locator('.dot', { hasText: '1' }).waitFor();
  await bob.choose('carol');
  await lastRow(bob, 'Missed voice call');
  await bob.conv('carol').locator('.dot').waitFor({ state: 'detached' });
  await bob.choose('alice');
});

test('ICE restarts when either side reconnects with a new session', async () => {
  const fragment = async () => (await alice.path())[1].usernameFragment;
  for (const { page } of [bob, alice]) {
    const before = await fragment();
    await page.evaluate(() => window.seen.sockets.at(-1).close());
    await eventually(async () => assert.notEqual(await fragment(), before));
    await each([alice, bob], (p) => p.hears());
  }
});

test('the call outlasts a cut between the regions, and hanging up needs no signal', async () => {
  const wan = (how) => each(['us-east', 'ap-south'], (from) => promisify(execFile)(PARLEY_PROGRAM,
    ['admin', 'wan', '--admin', PARLEY_ADMIN, '--from', from, '--to', 'eu-west', how]));
  await wan('--cut');
  await each([alice, bob], (p) => p.hears());
  await hangUp(bob, alice);
  await alice.sees('Call ended.');
  await wan('--reset');
  await bob.send('Thanks');
  await alice.receives('Thanks');
  await each([alice, bob], (p) => lastRow(p, /^Voice call, \d+:\d\d/));
  assert.equal(await alice.page.locator('.call-event').count(), 1);
});

test('a video call shows both cameras and a shared screen', async () => {
  await alice.press('Start video call');
  await bob.incoming.waitFor();
  assert.equal(await bob.page.getByText('Call ended.').count(), 0, 'that was the call before');
  await review(bob, 'incoming');
  await bob.press('Audio only');
  await bob.watches('.call-main');
  assert.equal((await bob.devices()).length, 1);
  await bob.press('Turn on camera');
  await alice.watches('.call-main');
  await alice.press('Share screen');
  await bob.watches('.call-beside');
  await bob.watches('.call-main');
  await review(bob, 'screen');
  await alice.press('Stop sharing');
  await bob.page.locator('.call-beside').waitFor({ state: 'hidden' });
  await bob.page.keyboard.press('Escape');
  await bob.watches('.call-main');
  await review(bob, 'minimized');
  await bob.press('Turn off camera');
  await alice.page.locator('.call-main').waitFor({ state: 'hidden' });
});

test('devices can be changed during the call', async () => {
  await alice.press('Call settings');
  for (const kind of ['Microphone', 'Camera', 'Speaker']) {
    const field = alice.page.getByRole('combobox', { name: kind });
    await field.selectOption({ index: await field.locator('option').count() - 1 });
    const [label, id] = await field.evaluate((el) => [el.selectedOptions[0].text, el.value]);
    await eventually(async () => (kind === 'Speaker'
      ? assert.equal(await alice.call.locator('audio').evaluate((el) => el.sinkId), id)
      : assert.ok((await alice.devices()).includes(label))));
  }
  await review(alice, 'devices');
  await alice.press('Close');
  await bob.hears();
  await bob.watches('.call-main');
  await hangUp(alice, bob);
});

test('with "always relay", media flows through two relays, and no other address is sent', async () => {
  for (const person of [carol, bob]) {
    if (person === carol) await carol.press('Back to conversations');
    await person.settings('Calls');
    await person.page.getByRole('checkbox', { name: 'Always relay calls' }).check();
    await review(person, 'settings');
    await person.press('Close');
    await person.page.evaluate(() => { window.seen.signals.length = 0; });
  }
  await bob.choose('carol');
  await bob.press('Start video call');
  await carol.incoming.waitFor();
  await review(carol, 'incoming');
  await carol.press('Accept');
  await each([bob, carol], (p) => p.watches('.call-main'));
  await each([bob, carol], (p) => p.hears());
  const [[ofBob], [ofCarol]] = await each([bob, carol], (p) => p.path());
  assert.deepEqual([ofBob.candidateType, ofCarol.candidateType], ['relay', 'relay']);
  assert.notEqual(new URL(ofBob.url).pathname, new URL(ofCarol.url).pathname);
  for (const { page } of [bob, carol]) {
    const sent = (await page.evaluate(() => window.seen.signals)).join();
    assert.deepEqual([...new Set(sent.match(/ typ \w+( raddr \S+)?/g))], [' typ relay raddr 0.0.0.0']);
  }
  await review(carol, 'video');
  await carol.press('Minimize call');
  await carol.choose('bob');
  await review(carol, 'minimized');
  await hangUp(carol, bob);
  await bob.choose('alice');
});

test('all devices ring, and the others stop when one accepts or declines', async () => {
  const second = await Caller.enter(browser, 'bob');
  await alice.press('Start voice call');
  await bob.incoming.waitFor();
  await second.press('Accept');
  await bob.sees('This call was answered on another device.');
  await alice.hears();
  assert.equal(await bob.page.evaluate(() => window.seen.connections.at(-1).connectionState), 'closed');
  await hangUp(alice, second);

  await alice.press('Start voice call');
  await second.incoming.waitFor();
  await bob.press('Decline');
  await alice.sees('bob declined the call.');
  await each([alice, bob, second], (p) => p.idle());
  await lastRow(alice, 'Declined voice call');
  await second.leave();
});

test('two people who call each other at once get one call', async () => {
  const rows = await alice.page.locator('.call-event').count();
  await each([alice, bob], (p) => p.button('Start voice call').dispatchEvent('click'));
  await each([alice, bob], (p) => p.connected());
  await each([alice, bob], (p) => p.hears());
  await hangUp(alice, bob);
  await lastRow(alice, /^Voice call, /);
  await eventually(async () => assert.equal(await alice.page.locator('.call-event').count(), rows + 1));
});

test('a caller who keeps redialing leaves the page usable, and can be blocked from the call', async () => {
  for (let calls = 0; calls < 2; calls++) {
    await carol.press('Start voice call');
    await bob.press('Decline');
    await each([carol, bob], (p) => p.idle());
  }
  await bob.choose('alice');
  await bob.page.locator('textarea').filter({ visible: true }).first().focus();
  await carol.press('Start voice call');
  await bob.incoming.waitFor();
  assert.equal(await bob.page.evaluate(() => document.activeElement.tagName), 'TEXTAREA');
  await bob.choose('carol');
  await review(bob, 'redial');
  await bob.press('Block caller');
  await bob.sees('You blocked carol. You can unblock');
  await each([carol, bob], (p) => p.idle());
  await carol.press('Start voice call');
  await carol.page.getByRole('dialog', { name: 'Call failed' }).waitFor();
  await carol.press('OK');
  assert.equal(await bob.incoming.count(), 0);
  await bob.choose('alice');
});

test('closing the page or signing out ends the call', async () => {
  const second = await Caller.enter(browser, 'alice');
  await second.choose('bob');
  await connect(second, bob);
  await second.leave();
  await bob.idle();

  await connect(alice, bob);
  await alice.settings('Account');
  await alice.press('Sign out');
  await each([alice, bob], (p) => p.idle());
  await review(bob, 'timeline');
});
