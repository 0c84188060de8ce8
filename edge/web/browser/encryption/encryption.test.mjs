// End-to-end encryption in three real regions. Each test continues from the one before, and all text is "secret".

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { check, touch } from '../accessible.mjs';
import { eventually, launch, Person, PHONE } from '../person.mjs';

const LINKS = JSON.parse(process.env.PARLEY_LINKS);
const { PARLEY_PICTURES: PICTURES } = process.env;
const PNG = readFileSync(new URL('../../static/icon-192.png', import.meta.url));

const browser = await launch();
const devices = [];
const traffic = []; // all that the pages have sent
let hasFailed = false;
after(async () => {
  try {
    for (const device of devices) await device.leave();
  } finally {
    await browser.close();
  }
});

async function open(name, options = { viewport: { width: 1280, height: 820 } }) {
  const routes = (page) => {
    page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => traffic.push(String(payload))));
    page.on('request', (request) => {
      const metadata = request.headers()['upload-metadata']?.split(/[ ,]/).map((part) => Buffer.from(part, 'base64'));
      traffic.push(`${request.url()} ${metadata}`);
    });
  };
  const device = await Person.open(browser, name, LINKS[name].replace('&view=network', ''), { ...options, routes });
  devices.push(device);
  return device;
}

/** Declares a test that is skipped after a failure, since it builds on the others. */
const step = (name, run) => test(name, async (t) => {
  if (hasFailed) return t.skip();
  hasFailed = true;
  await run().catch(async (error) => {
    for (const { name: user, page, problems } of devices) console.log(user, problems, await page.innerText('body'));
    throw error;
  });
  hasFailed = false;
});

const click = ({ page }, name) => page.getByRole('button', { name, exact: true }).last().click();
const sees = ({ page }, text) => page.getByText(text).filter({ visible: true }).first().waitFor();
const code = async ({ page }, name) => (await page.getByRole('group', { name, exact: true }).textContent()).trim();

/** Checks a screen's accessibility in both themes. */
async function inspect({ page }, name) {
  for (const theme of ['dark', 'light']) {
    await check(page, name, [theme]);
    if (PICTURES) await page.screenshot({ path: `${PICTURES}/${name}-${theme}.png` });
  }
}

async function saveCode(person) {
  const recoveryCode = await code(person, 'Recovery code');
  await person.page.getByLabel('I saved my recovery code').check();
  await click(person, 'Done');
  return recoveryCode;
}

async function setUp(person) {
  await click(person, 'Set up encryption');
  await click(person, 'Continue');
  return saveCode(person);
}

async function create(person, to, room = '') {
  await click(person, 'New conversation');
  await person.page.getByRole('textbox', { name: 'To', exact: true }).fill(to);
  await person.page.getByRole('textbox', { name: 'Room name' }).fill(room);
  await person.page.getByLabel('End-to-end encryption').check();
  await inspect(person, 'create');
  await click(person, 'Create');
}

const [alice, bob, carol] = [await open('alice'), await open('bob'), await open('carol')];
let phone;
let recoveryCode;

step('the first encrypted room sets up keys, and a member without keys is admitted later', async () => {
  assert.deepEqual(traffic.filter((line) => line.includes('/e2e/')), [], 'nothing is downloaded before');
  await eventually(async () => { // the regions finalize their version after they start
    await alice.page.reload();
    await alice.online();
    await click(alice, 'New conversation');
    await alice.page.getByLabel('End-to-end encryption').waitFor({ timeout: 1000 });
    await alice.page.keyboard.press('Escape');
  });
  await create(alice, 'bob', 'Plans');
  await sees(alice, 'Parley will create keys');
  await inspect(alice, 'setup');
  await click(alice, 'Continue');
  await code(alice, 'Recovery code');
  await alice.page.keyboard.press('Escape'); // the code stays
  await inspect(alice, 'recovery-code');
  recoveryCode = await saveCode(alice);
  await sees(alice, /hasn’t set up encryption yet/);
  await alice.send('secret before');
  await alice.receives('secret before');

  await bob.choose('Plans');
  await sees(bob, 'Set up encryption to read');
  await inspect(bob, 'no-keys');
  await setUp(bob);
  await sees(bob, 'once a member admits you');
  await sees(alice, /is waiting to be admitted/);
  await click(alice, 'Review');
  await sees(alice, /^Waiting to be admitted$/);
  await inspect(alice, 'admit');
  await alice.page.getByRole('button', { name: /^Admit/ }).click();
  await alice.closeDetails();
  await bob.send('secret hello');
  await alice.receives('secret hello');
  await sees(bob, /sent before you were admitted/);
});

step('edits, reactions, threads, pins and search work, also after a reload', async () => {
  await bob.act('secret hello', 'Edit message');
  await bob.send('secret greeting');
  await alice.act('secret greeting', 'React with 🎉');
  await eventually(async () => assert.deepEqual(await bob.reactions('secret greeting'), [['🎉', 1, false]]));
  await alice.act('secret greeting', 'Pin message');
  await alice.act('secret greeting', 'Reply in thread');
  await alice.page.getByRole('textbox', { name: 'Reply' }).fill('secret reply @bob');
  await alice.page.keyboard.press('Enter');
  await sees(bob, /secret reply/);
  await click(alice, 'Close thread');
  await bob.page.reload();
  await bob.receives('secret greeting');
  await bob.details('Pins');
  await bob.panel.getByText('secret greeting').waitFor();
  await bob.closeDetails();
  await click(bob, 'Search this conversation');
  await bob.page.keyboard.type('secret greet');
  await bob.page.locator('.result mark', { hasText: 'greet' }).waitFor();
  await inspect(bob, 'search');
  await bob.page.keyboard.press('Escape');
  await bob.page.locator('.side-link').click();
  await bob.page.locator('.activity-row', { hasText: 'secret reply' }).first().waitFor();
  await bob.page.reload();
});

step('an image has a preview, and a web page can only be downloaded', async () => {
  const html = { name: 'secret.html', mimeType: 'text/html', buffer: Buffer.from('<p>secret page</p>') };
  const stored = alice.page.waitForRequest((request) => request.method() === 'PATCH');
  await alice.page.locator('.composer input[type=file]').first()
    .setInputFiles([html, { name: 'secret.png', mimeType: 'image/png', buffer: PNG }]);
  await stored;
  const fetched = bob.page.waitForResponse(/\/v1\/files\//);
  await alice.send('secret files');
  assert.match(await (await fetch((await fetched).url())).text(), /^age-encryption\.org/);
  await bob.page.locator('.photo img[src^="blob:"]').waitFor();
  const saved = bob.page.waitForEvent('download');
  await bob.page.locator('.file', { hasText: 'secret.html' }).click();
  assert.equal((await saved).suggestedFilename(), 'secret.html');
  assert.deepEqual(readFileSync(await (await saved).path()), html.buffer);
  assert.equal(await bob.page.evaluate(() => document.querySelector('.photo img').naturalWidth), 192);
  await inspect(bob, 'room');
});

step('an encrypted direct conversation stands beside the plain one, and takes forwarded files', async () => {
  await alice.start('bob');
  await alice.send('in the clear');
  await create(alice, 'bob');
  await alice.page.locator('.conversation-title h2.encrypted').waitFor();
  await alice.send('secret direct');
  await alice.choose('Plans');
  await alice.act('secret files', 'Forward…');
  assert.equal(await alice.page.locator('.targets li').count(), 2, 'only the encrypted ones');
  await alice.page.getByRole('button', { name: /^Send to bob, encrypted/i }).click();
  await alice.page.getByRole('button', { name: /^Sent to bob/i }).waitFor();
  await alice.page.keyboard.press('Escape');
  await bob.page.locator('.conv', { has: bob.page.locator('.encrypted', { hasText: /alice/i }) }).click();
  await bob.receives('secret direct');
  await bob.message('secret files').locator('.photo img[src^="blob:"]').waitFor();
  await inspect(bob, 'direct');
  await bob.choose('Plans');
});

step('a second device reads the history once it is approved, and nothing new once it is removed', async () => {
  phone = await open('alice', PHONE);
  await phone.page.locator('.conv', { has: phone.page.locator('.encrypted', { hasText: /bob/i }) }).click();
  await sees(phone, /To read this message, approve this device/);
  await inspect(phone, 'phone-locked');
  await click(phone, 'Approve this device');
  await sees(phone, 'Your keys are on your other devices');
  await inspect(phone, 'phone-choose');
  await touch(phone.page, 'the choice of approval');
  await click(phone, 'Use another device');
  const shown = await code(phone, 'Verification code');
  await inspect(phone, 'phone-wait');
  await sees(alice, 'A new device is asking');
  await inspect(alice, 'request');
  await click(alice, 'Review');
  assert.equal(await code(alice, 'Verification code'), shown);
  await inspect(alice, 'approve');
  await alice.answer('Codes match, approve');
  await phone.receives('secret direct');
  await click(phone, 'Back to conversations');
  await inspect(phone, 'phone-list');
  await phone.choose('Plans');
  await phone.receives('secret before');
  await phone.send('secret from the phone');
  await bob.receives('secret from the phone');
  await alice.receives('secret from the phone');

  await alice.settings('Account');
  await click(alice, 'Manage encryption');
  await sees(alice, /^This device$/);
  await inspect(alice, 'devices');
  await alice.page.getByRole('button', { name: /^Remove Chrome/ }).click();
  await click(alice, 'Remove device');
  await sees(phone, 'This device is no longer approved');
  await alice.page.reload();
  await alice.send('secret after the removal');
  await bob.receives('secret after the removal');
  await phone.page.locator('.unreadable', { hasText: /key that this device doesn.t have/ }).waitFor();
});

step('signing out destroys the keys, and the recovery code restores the history', async () => {
  const stored = () => alice.page.evaluate(async () => {
    const result = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
    const values = {};
    for (const { name } of await indexedDB.databases()) {
      const db = await result(indexedDB.open(name));
      const [store] = db.objectStoreNames;
      values[name] = await result(db.transaction(store).objectStore(store).getAll());
      db.close();
    }
    return { ...values, localStorage: { ...localStorage } };
  });
  const before = await stored();
  assert.ok(before.parley.length > 0 && before['parley-e2e/alice'].length > 0);
  assert.doesNotMatch(JSON.stringify(before), /secret[ .]/);
  await alice.settings('Account');
  await click(alice, 'Sign out');
  await sees(alice, 'Sign out of your only device?');
  await inspect(alice, 'sign-out');
  await click(alice, 'Delete keys and sign out');
  await alice.page.locator('.shell').waitFor({ state: 'detached' });
  assert.deepEqual((await stored())['parley-e2e/alice'] ?? [], []);

  await alice.page.goto(LINKS.alice.replace('&view=network', ''));
  await click(alice, 'Sign in as alice');
  await alice.choose('Plans');
  await click(alice, 'Approve this device');
  await click(alice, 'Use recovery code');
  await alice.page.getByRole('textbox', { name: 'Recovery code' }).fill('A'.repeat(32));
  await click(alice, 'Continue');
  await sees(alice, /recovery code isn.t correct/);
  await inspect(alice, 'recover');
  await alice.page.getByRole('textbox', { name: 'Recovery code' }).fill(recoveryCode.toLowerCase());
  await click(alice, 'Continue');
  await alice.receives('secret after the removal');
});

step('both see the same safety number, and a reset stops messages until it is accepted', async () => {
  const numbers = [];
  for (const person of [bob, alice]) {
    await person.details('Encryption');
    await person.page.getByRole('button', { name: /^Verify/ }).click();
    numbers.push(await code(person, 'Safety number'));
    await person.page.getByLabel('Mark as verified').check();
    await inspect(person, 'safety-number');
    await person.page.keyboard.press('Escape');
    await person.page.getByRole('button', { name: /^Verified/ }).waitFor();
    await person.closeDetails();
  }
  assert.match(numbers[0], /^\d{5}( \d{5}){11}$/);
  assert.equal(numbers[0], numbers[1]);

  await bob.settings('Account');
  await click(bob, 'Manage encryption');
  await click(bob, 'Reset your keys');
  await inspect(bob, 'reset');
  await click(bob, 'Reset keys');
  await saveCode(bob);
  await bob.page.reload();
  await bob.receives('secret greeting');
  await sees(alice, /Your safety number with bob changed/i);
  assert.equal(await alice.field.isVisible(), false);
  await click(alice, 'Review');
  assert.notEqual(await code(alice, 'Safety number'), numbers[0]);
  await inspect(alice, 'key-changed');
  await alice.answer('Accept new number');
  await alice.send('secret for the new key');
  await bob.receives('secret for the new key');
});

step('members are added and banned with signed records, and can leave', async () => {
  await carol.settings('Account');
  await click(carol, 'Manage encryption');
  await click(carol, 'Continue');
  await saveCode(carol);
  await carol.page.reload();
  await alice.details('Members');
  assert.equal(await alice.panel.getByRole('tab', { name: 'Integrations' }).count(), 0);
  await alice.page.getByRole('textbox', { name: 'Add people' }).fill('carol');
  await click(alice, 'Add');
  await carol.choose('Plans');
  await carol.send('secret from carol');
  await alice.receives('secret from carol');
  const records = () => traffic.filter((line) => /^\{"t":"add_records"/.test(line))
    .flatMap((line) => JSON.parse(line).records)
    .map((jws) => JSON.parse(Buffer.from(jws.split('.')[1], 'base64url')));
  const removes = (by, member) => eventually(() => assert.ok(
    records().some((record) => record.t === 'remove' && record.user === by && record.member.user === member)));
  await alice.manage('carol', 'Ban from room…');
  await alice.answer('Ban');
  await removes('alice', 'carol');
  await bob.details('About');
  await click(bob, 'Leave…');
  await bob.answer('Leave room');
  await removes('bob', 'bob');
});

step('the server saw no text, until a report includes some', async () => {
  assert.ok(traffic.some((line) => line.includes('in the clear')));
  assert.deepEqual(traffic.filter((line) => /secret[ .]/.test(line)), []);
  await alice.act('secret from carol', 'Report message…');
  await sees(alice, 'your report includes the decrypted text');
  await alice.page.getByLabel('Spam').check();
  await alice.answer('Report');
  assert.deepEqual(traffic.filter((line) => /secret[ .]/.test(line)).map((line) => JSON.parse(line).t), ['report']);
});
