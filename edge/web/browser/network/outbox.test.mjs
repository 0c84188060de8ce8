// What is typed is what is sent: uploads, tabs, drafts and edits, 300 ms from a real node.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { SIGNED_OUT } from '../../static/js/state/token.mjs';
import { check } from '../accessible.mjs';
import { DESK, eventually, launch, Person } from '../person.mjs';
import { startDistance } from './distance.mjs';
import { actAs, NODE, tokenOf, TRUST } from './node.mjs';

const network = await startDistance(NODE, 300);
const browser = await launch({ args: [TRUST, network.flag] });
const context = await browser.newContext(DESK);
const api = await actAs('alice');
await api.create({ kind: 'room', name: 'Elsewhere', members: [] });
const routes = (page) => page.on('dialog', (dialog) => dialog.accept()); // the warning before an upload is lost
const alice = await Person.open(browser, 'alice', `${NODE}/#token=${tokenOf('alice')}`, { context, routes });
const { page } = alice;
after(() => alice.leave().finally(() => browser.close()));

const fileOf = (size) => ({ name: 'plan.txt', mimeType: 'text/plain', buffer: Buffer.alloc(size, 'a') });
const attach = (tab, size = 10) => tab.page.locator('.composer input[type=file]').last().setInputFiles(fileOf(size));
const stallUploads = (tab) => tab.page.route('**/v1/files', () => {});
const click = (name) => page.getByRole('button', { name, exact: true }).last().click();
const holds = (tab, text) => eventually(async () => assert.equal(await tab.field.inputValue(), text));
const shows = (...texts) => eventually(async () => assert.deepEqual(await alice.messageTexts(), texts));
const anotherTab = () => Person.open(browser, 'alice', page.url(), { context, routes, enter: () => {} });

async function enterRoom(name, members = []) {
  const conv = await api.create({ kind: 'room', name, members });
  await alice.choose(name);
  return conv;
}

async function attachAgain() {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), click('Attach again')]);
  await chooser.setFiles(fileOf(10));
}

/** Closes a tab with an upload and a message behind it, in the open conversation. */
async function closeDuringUpload() {
  const other = await anotherTab();
  await stallUploads(other);
  await other.field.fill('the plan');
  await holds(alice, 'the plan');
  await attach(other);
  await other.field.press('Enter');
  await other.send('next');
  await page.getByText('Uploading in another tab…').waitFor();
  await page.getByText('Waiting for an earlier upload…').waitFor();
  await holds(alice, '');
  await other.leave();
  await shows('next');

  await attachAgain();
  await shows('next', 'the plan');
  await alice.message('the plan').getByText('plan.txt').waitFor();
}

/** Interrupts an edit in all ways, in the open room. */
async function interruptEdit(room) {
  await alice.field.fill('a draft');
  await alice.act('next', 'Edit message');
  await alice.field.fill('next week');
  for (const action of ['Reply', 'Edit message']) await alice.act('the plan', action);
  await page.getByText('Save or cancel this edit first.').waitFor();
  await alice.choose('Elsewhere');
  await alice.choose(room);
  await holds(alice, 'next week');
  await page.reload();
  await holds(alice, 'next week');

  await alice.field.press('Enter');
  await shows('next week', 'the plan');
  await page.locator('.msg.pale').waitFor({ state: 'detached' });
  await holds(alice, 'a draft');
}

test('a slow upload shows its progress, and is sent in order from another room', async () => {
  await enterRoom('Slow');
  network.limit(400);
  await attach(alice, 400_000);
  await alice.send('the plan');
  await page.locator('.upload progress[max="400000"]').waitFor();
  await alice.send('next');
  await alice.choose('Elsewhere');
  network.limit(Infinity);
  await alice.conv('Slow').filter({ hasText: 'next' }).waitFor();
  await alice.choose('Slow');
  await shows('the plan', 'next');
});

test('an upload can be canceled, and a reload keeps the text of one in a thread', async () => {
  const conv = await enterRoom('Lost');
  await assert.rejects(api.say(conv, 'with a file that isn’t uploaded', { files: [{}] }));
  await stallUploads(alice);
  await attach(alice);
  await alice.send('canceled');
  await alice.send('root');
  await page.locator('.upload').getByRole('button', { name: 'Cancel' }).click();
  await holds(alice, 'canceled');
  assert.ok(await alice.field.evaluate((el) => el === document.activeElement));
  await shows('root');

  await alice.act('root', 'Reply in thread');
  await page.getByRole('textbox', { name: 'Reply' }).fill('the plan');
  await attach(alice);
  await page.keyboard.press('Enter');
  await page.locator('.thread .upload').waitFor();
  await check(page, 'an upload');
  await page.reload();
  await page.unrouteAll();
  await alice.conv('Lost').getByText('Not sent').waitFor();
  await page.locator('.thread').getByText('The upload was interrupted.').waitFor();
  await check(page, 'a lost upload', ['dark', 'light']);
  await click('Send text only');
  await page.locator('.thread [data-id]', { hasText: 'the plan' }).waitFor();
  await click('Close thread');
});

test('leaving the page asks first while a draft has an uploaded file', async () => {
  const asks = () => page.evaluate(() => !dispatchEvent(new Event('beforeunload', { cancelable: true })));
  await enterRoom('Drafted');
  await Promise.all([page.waitForResponse('**/v1/files'), attach(alice)]);
  await page.locator('.composer progress').waitFor({ state: 'hidden' });
  await alice.choose('Elsewhere');
  assert.ok(await asks());

  await alice.choose('Drafted');
  await alice.send('the plan');
  await shows('the plan');
  assert.ok(!await asks());
});

test('another tab takes over from a closed one, and an edit is kept beside the draft', async () => {
  await enterRoom('Tabs');
  await closeDuringUpload();
  await interruptEdit('Tabs');
});

test('a page from the back/forward cache drops a message that was discarded meanwhile', async () => {
  await enterRoom('Cached');
  await stallUploads(alice);
  await attach(alice);
  await alice.send('the plan');
  await page.locator('.upload').waitFor();
  await page.evaluate(() => {
    dispatchEvent(new Event('pagehide'));
    localStorage.removeItem(Object.keys(localStorage).find((key) => key.includes('unsent.')));
    dispatchEvent(new Event('pageshow'));
  });
  await page.locator('.upload').waitFor({ state: 'detached' });
  await page.unrouteAll();
});

test('sending a draft leaves a different one in another tab', async () => {
  await enterRoom('Drafts');
  const other = await anotherTab();
  await alice.field.fill('mine');
  await holds(other, 'mine');
  await other.field.fill('something else');
  await alice.field.press('Enter');
  await other.receives('mine');
  await holds(other, 'something else');
  await holds(alice, '');
  await other.leave();
});

test('what is typed after Enter isn’t sent to everyone', async () => {
  const members = Array.from({ length: 20 }, (_, n) => `member${n}`);
  await Promise.all(members.map(actAs));
  await enterRoom('Large', members);
  await page.route('**/dialogs/index.mjs', () => {});
  await page.reload();
  await alice.field.fill('@room lunch');
  await page.keyboard.type('\nsee you\n');
  await alice.answer('Send to everyone');
  await shows('@room lunch');
  await page.unrouteAll();
  await page.reload();
});

test('an encrypted room keeps messages and edits in the same way', async () => {
  await alice.online();
  await click('New conversation');
  await page.getByRole('textbox', { name: 'Room name' }).fill('Secret');
  await page.getByLabel('End-to-end encryption').check();
  await click('Create');
  await click('Continue');
  await page.getByLabel('I saved my recovery code').check();
  await click('Done');
  await alice.choose('Secret');
  await closeDuringUpload();
  await interruptEdit('Secret');

  const held = new Promise((resolve) => { page.route('**/e2e/vault.mjs', resolve); });
  await page.reload();
  await page.getByPlaceholder('Loading your draft…').press('x');
  await (await held).continue();
  await holds(alice, 'a draft');
  await page.unrouteAll();

  const upload = new Promise((resolve) => { page.route('**/v1/files', resolve, { times: 1 }); });
  await attach(alice);
  await alice.send('teh end');
  await alice.field.press('ArrowUp');
  await alice.send('the end');
  await (await upload).continue();
  await page.locator('.msg.pale').waitFor({ state: 'detached' });
  await page.reload();
  await shows('next week', 'the plan', 'the end');
});

test('a sign-out in another tab leaves nothing of this tab’s outbox', async () => {
  await enterRoom('Signed out');
  await stallUploads(alice);
  await attach(alice);
  await alice.send('the plan');
  await page.evaluate((name) => { // as if this tab had stored the message just after the other one had removed it
    const removal = { key: `parley.${name}`, oldValue: '"alice"', storageArea: localStorage };
    dispatchEvent(new StorageEvent('storage', removal));
  }, SIGNED_OUT);
  assert.doesNotMatch(await page.evaluate(() => Object.keys(localStorage).join()), /unsent|uploading/);
});
