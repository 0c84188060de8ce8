// The screens of end-to-end encryption, on two devices of alice. The other users have keys, but no page.

/** @import { PeerServer } from './peer_server.mjs' */
/** @import { Visitor } from './visitor.mjs' */

const ROOM = 'Σχέδια';

/** Waits for a code, and reviews the screen that shows it. */
async function reviewCode(visitor, label, screen) {
  await visitor.find('group', label).waitFor();
  await visitor.review(screen);
}

/** @param {Visitor} alice */
async function saveCode(alice) {
  await alice.find('checkbox', 'I saved my recovery code').check();
  await alice.press('Done');
}

/** @param {Visitor} alice */
async function createRoom(alice) {
  await alice.press('New conversation');
  await alice.find('textbox', 'To_recipients').fill('bob, carol, dave');
  await alice.page.getByRole('textbox', { name: alice.say('Room name') }).fill(ROOM);
  await alice.page.getByRole('checkbox', { name: alice.say('End-to-end encryption (beta)') }).check();
  await alice.review('e2e create');
  await alice.dialog('Create', 'button', 'e2e setup');
  await alice.press('Continue');

  await alice.press('Done');
  await alice.sees('Save your recovery code, and then select the checkbox.');
  await reviewCode(alice, 'Recovery code', 'e2e recovery code');
  await saveCode(alice);
  await alice.page.locator('.e2e-banner.advice').waitFor();
  await alice.review('e2e members without keys');
}

/** Bob admits dave and writes, and alice admits carol. */
async function converse(world, alice, bob, conv) {
  await world.keys.users('carol', 'dave');
  await bob.admit(conv, ['dave']);
  world.send('bob', conv, (await bob.seal({ conv, text: 'Μυστικό' })).frame);
  world.send('bob', conv, { text: 'Χωρίς κρυπτογράφηση' });
  await alice.person.receives('Μυστικό');
  await alice.find('button', 'Review').waitFor();
  await alice.review('e2e conversation');

  await alice.openDetails('Encryption');
  await alice.reviewAt('Waiting to be admitted', 'e2e tab');
  await alice.page.locator('[data-user=bob]').getByRole('button', { name: alice.say('Verify {name}') }).click();
  await reviewCode(alice, 'Safety number', 'e2e safety number');
  await alice.closeDialogs();

  await alice.page.getByRole('tab', { name: alice.say('Members') }).click();
  await alice.page.locator('[data-user=bob]').getByRole('button', { name: alice.say('Manage {name}') }).click();
  await alice.dialog('Remove from room…', 'menuitem', 'e2e remove member');
  await alice.closeDialogs();
  await alice.press('Close details');
}

/** Bob's message arrives after he has removed the device that sent it. */
async function warn(world, alice, bob, conv) {
  const lost = await world.keys.approved(bob);
  const { frame } = await lost.seal({ conv, text: 'Ύποπτο' });
  await bob.revoke(lost.id);
  world.send('bob', conv, frame);
  await alice.page.locator('.remark.warned').waitFor();
  await alice.review('e2e warning');
}

/** Bob resets his keys, which puts a remark on his earlier message. */
async function acceptNewKey(alice, bob) {
  await bob.reset({ name: 'second' });
  await alice.reviewAt('Your safety number with {name} changed. Review it before you send more messages.', 'e2e key changed');
  await alice.dialog('Review', 'button', 'e2e new safety number');
  await alice.press('Accept new number');
  await alice.reviewAt('Admit all', 'e2e admit');
  await alice.press('Admit all');
  await alice.page.locator('dialog').first().waitFor({ state: 'detached' });
  await alice.page.locator('.remark:not(.warned)').first().waitFor();
  await alice.review('e2e remarks');
}

/**
 * @param {Visitor} first
 * @param {Visitor} second
 */
async function linkDevice(first, second) {
  await second.person.choose(ROOM);
  await second.reviewAt('Approve this device to read and send messages here.', 'e2e locked');
  await second.dialog('Approve this device', 'button', 'e2e choose approval');
  await second.press('Use recovery code');
  await second.find('textbox', 'Recovery code').fill('2345-ABCD-6723-EFGH-2345-JKLM-6723-NPQR');
  await second.press('Continue');
  await second.reviewAt("That recovery code isn't correct. Check it and try again.", 'e2e enter code');
  await second.press('Try another way');
  await second.press('Use another device');
  await reviewCode(second, 'Verification code', 'e2e waiting');

  await first.reviewAt('A new device is asking to read your encrypted conversations.', 'e2e request');
  await first.dialog('Review', 'button', 'e2e approve');
  await first.press('Codes match, approve');
  await second.person.receives('Μυστικό');
}

/** @param {Visitor} alice */
async function manageDevices(alice) {
  await alice.openSettings('Account');
  await alice.dialog('Sign out', 'button', 'e2e sign out');
  await alice.closeDialogs(1);
  await alice.press('Manage encryption');
  await reviewCode(alice, 'Key fingerprint', 'e2e devices');

  const open = await alice.page.locator('dialog').count();
  await alice.dialog('Remove {name}', 'button', 'e2e remove device');
  await alice.closeDialogs(open);
}

/**
 * @param {Visitor} first resets the keys, from the list of devices
 * @param {Visitor} second
 */
async function reset(first, second) {
  await first.press('Reset your keys');
  await first.reviewAt('Reset your keys?', 'e2e reset');
  await first.press('Reset keys');
  await saveCode(first);
  await first.press('Manage encryption');
  await first.dialog('Enter an earlier recovery code', 'button', 'e2e earlier code');

  await second.reviewAt('Your encryption keys were reset. Was that you?', 'e2e was that you');
  await second.press('Review');
  await reviewCode(second, 'Key fingerprint', 'e2e did you reset');
  await second.press('That wasn’t me');
  await second.reviewAt('Secure your account', 'e2e secure account');
}

/** Bob starts a direct conversation. */
async function converseDirectly(world, alice, bob) {
  const { id } = await bob.createDirect('alice');
  world.create('bob', { kind: 'dm', members: ['alice'], encryptedId: id });
  world.send('bob', id, (await bob.seal({ conv: id, text: 'Μεταξύ μας' })).frame);
  await alice.showSidebar();
  await alice.person.conv('bob').waitFor();
  await alice.review('e2e sidebar');
  await alice.person.choose('bob');
  await alice.person.receives('Μεταξύ μας');
  await alice.review('e2e direct conversation');
}

/**
 * @param {PeerServer} world
 * @param {Visitor} first
 * @param {Visitor} second
 */
export async function tourEncryption(world, first, second) {
  const [bob] = await world.keys.users('bob');
  await createRoom(first);
  const [conv] = world.conversations.keys();
  await converse(world, first, bob, conv);
  await warn(world, first, bob, conv);
  await acceptNewKey(first, bob);
  await linkDevice(first, second);
  await converseDirectly(world, first, bob);
  await manageDevices(first);
  await reset(first, second);
}
