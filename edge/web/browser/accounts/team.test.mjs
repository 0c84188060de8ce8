// A team starts to use Parley in three regions. Each step continues where the one before it ended.
//
// Between steps, ada (the administrator, in us-east), grace and linus are online with the room General open.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { fileURLToPath } from 'node:url';
import { check } from '../accessible.mjs';
import { ConsolePage } from '../admin/console_page.mjs';
import { eventually, PHONE } from '../person.mjs';
import { admin, arrive, pageOf, SETUP_LINK, step } from './team.mjs';

const PASSWORDS = {
  ada: 'plum kettle orbit sofa',
  linus: 'gravel piano lantern moss',
  ken: 'meadow tulip anchor wax',
  next: 'walnut ferry cobalt drum',
};

let ada, grace, linus, ken;
let adminConsole; // ada's
let invitation; // ada's link to General

after(() => assert.deepEqual([ada, grace, linus, ken].flatMap((member) => member?.problems ?? []), []));

/** Replaces `invitation` with a new link. */
async function inviteAgain() {
  await ada.button('Invite people').click();
  await ada.button('Create invite link').click();
  invitation = await ada.input('Invite link').inputValue();
  await ada.closeDialogs();
}

step('the printed link creates the first administrator, who invites the team', async () => {
  ada = await arrive('ada', SETUP_LINK);
  await ada.reaches('Set up Parley');
  await ada.register({ fullName: 'Ada', password: PASSWORDS.ada });
  await ada.button('Create invite link').click();
  invitation = await ada.input('Invite link').inputValue();
  await check(ada.page, 'the invite link');
  await ada.closeDialogs();
  await ada.send('Welcome!');
  await ada.receives('Welcome!');
  await ada.page.getByText('New users now join this room automatically').waitFor();
}, { isInGate: true });

step('a newcomer follows the invitation, creates a passkey and ends up in the room', async () => {
  grace = await arrive('grace', invitation);
  await grace.sees('Ada (ada) invited you to General.');
  await grace.register({ fullName: 'Grace' });
  await grace.send('Glad to be here');
  await ada.message('Glad to be here').getByText('Grace', { exact: true }).waitFor();
  await ada.sees(/grace joined the room/i);
  assert.equal((await grace.passkeys()).length, 1);
}, { isInGate: true });

step('autofill signs in with the passkey, and a signed-in user downloads no sign-in screen', async () => {
  await grace.signOut();
  await grace.online(); // the authenticator accepts the suggestion
  const downloads = [];
  grace.page.on('request', (request) => downloads.push(request.url()));
  await grace.page.reload();
  await grace.online();
  assert.deepEqual(downloads.filter((url) => url.includes('/js/account/')), []);
  await grace.choose('General');
}, { isInGate: true });

step('a page on localhost shares its session with the regions, which advertise 127.0.0.1', async () => {
  const shared = ['eu-west', 'ap-south'].map((region) => grace.page.waitForResponse(`${pageOf(region)}v1/session`));
  await grace.page.reload();
  for (const response of await Promise.all(shared)) assert.equal((await response.json()).user, 'grace');
  await grace.choose('General');
});

step('the setup link works only once', async () => {
  const late = await arrive('late', SETUP_LINK);
  await late.reaches('This link doesn’t work');
  await late.button('Continue to Parley').click();
  await late.reaches('Sign in');
  await late.leave();
});

step('a taken name and a weak password are rejected, and the invitation still works in another region', async () => {
  linus = await arrive('Grace', pageOf('eu-west') + new URL(invitation).hash, PHONE);
  const rejected = (label) => linus.input(label).and(linus.page.locator('[aria-invalid]:focus')).waitFor();
  await linus.register();
  await rejected('Username');
  assert.deepEqual(await linus.passkeys(), []);
  linus.name = 'linus';
  await linus.register({ password: 'a'.repeat(20) });
  await rejected('Password');
  await linus.register({ password: PASSWORDS.linus });
  await linus.send('Hello from my phone');
  await Promise.all([ada, grace].map((member) => member.receives('Hello from my phone')));
});

step('a passkey and a password work in every region', async () => {
  await grace.context.clearCookies();
  await grace.page.goto(pageOf('ap-south'));
  await grace.choose('General');
  await grace.send('Hello from far away');
  await linus.receives('Hello from far away');

  const laptop = await arrive('ADA', pageOf('eu-west'));
  await laptop.signIn(PASSWORDS.linus);
  await laptop.page.getByRole('alert').getByText(/password/).waitFor();
  await laptop.signIn(PASSWORDS.ada);
  await laptop.choose('General');
  await laptop.signOut();
  await laptop.leave();
});

step('a user signs out another device', async () => {
  const tablet = await arrive('ada', pageOf('ap-south'), { userAgent: 'Mozilla/5.0 (Android 14) Firefox/130.0' });
  await tablet.signIn(PASSWORDS.ada);
  await tablet.online();
  await ada.openAccount();
  await ada.confirm('Sign out Firefox on Android');
  await tablet.sees('You’ve been signed out.');
  await ada.sees('Firefox on Android was signed out.');
  assert.equal(await ada.page.getByRole('region', { name: 'Devices' }).getByRole('listitem').count(), 1);
  await ada.closeDialogs();
  await tablet.leave();
});

step('a user changes their password, and adds, renames and removes a passkey', async () => {
  const asAda = (path, body) => ada.page.evaluate((request) => fetch(request.path, {
    method: 'POST', headers: { Authorization: 'Bearer cookie:ada', 'Content-Type': 'application/json' },
    body: JSON.stringify(request.body),
  }).then((response) => response.json()), { path, body });
  const { token: former } = await asAda('/v1/bots', { name: 'deploys' });
  const statusWith = (token) => ada.page.evaluate((bearer) => fetch('/v1/conversations', {
    headers: { Authorization: `Bearer ${bearer}` },
  }).then((response) => response.status), token);
  const copy = await arrive('ada', pageOf('us-east'));
  await copy.context.addCookies(await ada.context.cookies());
  await copy.page.reload();
  await copy.online();
  const otherTab = await ada.context.newPage();
  await otherTab.goto(ada.page.url());
  await otherTab.getByText('Hello from far away').filter({ visible: true }).first().waitFor();
  await ada.page.bringToFront();
  await ada.openAccount();
  await ada.button('Change password').click();
  await ada.input('Current password').fill(PASSWORDS.ada);
  await ada.input('New password').fill(PASSWORDS.next);
  await ada.button('Save password').click();
  await ada.sees('Password saved.');
  await copy.sees('You’ve been signed out.');
  await copy.leave();
  await linus.send('Still there?');
  await otherTab.getByText('Still there?').filter({ visible: true }).first().waitFor();
  await otherTab.close();
  await ada.button('New token: deploys').click();
  await ada.button('Create token').click();
  const renewed = await ada.input('Token').inputValue();
  assert.deepEqual([await statusWith(former), await statusWith(renewed)], [401, 200]);
  await ada.button('Done').click();
  await ada.button('Delete: deploys').click();
  await ada.button('Delete').click();
  await ada.button('Delete: deploys').waitFor({ state: 'detached' });
  await ada.closeDialogs();
  await ada.openAccount();
  await ada.button('Add a passkey').click();
  await ada.input('Password').fill(PASSWORDS.next);
  await ada.button('Confirm').click();
  await ada.sees('Passkey added.');
  await ada.page.getByRole('button', { name: /^Rename / }).click();
  await ada.input('Name').fill('Laptop');
  await ada.input('Name').press('Enter');
  await ada.confirm('Remove Laptop');
  await ada.sees('Passkey removed.');
  await ada.closeDialogs();

  await inviteAgain(); // the new password has revoked her link
});

step('a user with only a passkey confirms with it, and adds a password', async () => {
  await grace.openAccount();
  await grace.button('Add a password').click();
  await grace.input('New password').fill(PASSWORDS.next);
  await grace.button('Save password').click();
  await grace.button('Use a passkey').click();
  await grace.sees('Password saved.');
  await grace.reaches('Review access');
  await grace.closeDialogs();
});

step('securing an account replaces its password, and keeps the passkey that confirms it', async () => {
  const intruder = await arrive('grace', pageOf('eu-west'));
  await intruder.signIn(PASSWORDS.next);
  await intruder.online();
  await intruder.openAccount();
  await intruder.button('Add a passkey').click();
  await intruder.input('Password').fill(PASSWORDS.next);
  await intruder.button('Confirm').click();
  await intruder.sees('Passkey added.');

  await grace.openAccount();
  await grace.button('Secure account').click();
  await grace.input('New password').fill(PASSWORDS.ken);
  await grace.input('New password').press('Enter');
  await grace.button('Use a passkey').click();
  await grace.sees('Account secured.');
  await grace.sees('You can sign in with your password or the passkey “');
  await grace.closeDialogs();
  await intruder.reaches('Sign in');
  await intruder.leave();
});

step('an administrator’s link recovers an account, and signs out its devices', async () => {
  const resetLink = async () => /http\S+#reset=\S+/.exec(await admin('us-east', 'reset-link', '--user', 'linus'))[0];
  const lost = linus;
  linus = await arrive('linus', await resetLink());
  await linus.page.getByRole('radio', { name: /^Password/ }).check();
  await linus.input('New password').fill(PASSWORDS.next);
  await linus.button('Save and continue').click();
  await linus.sees('Your other devices were signed out, and your invite links no longer work.');
  await linus.closeDialogs();
  await lost.sees('You’ve been signed out.');
  await lost.leave();

  await linus.page.goto(await resetLink()); // while signed in, and with a passkey
  await linus.button('Save and continue').click();
  await linus.sees('You can sign in with the passkey');
  await linus.closeDialogs();
  await linus.choose('General');
  assert.equal((await linus.passkeys()).length, 1);
});

step('a newcomer in a third region finds a public room in the directory, and joins it', async () => {
  await grace.button('Browse rooms').click();
  await grace.button('Create a public room').click();
  await grace.input('Room name').fill('Book club');
  await grace.button('Create').click();
  await grace.reaches('Book club');
  await grace.send('Chapter one');
  await grace.receives('Chapter one');
  await grace.choose('General');

  ken = await arrive('ken', `${pageOf('ap-south')}${new URL(invitation).hash}).`); // from a sentence
  await ken.register({ password: PASSWORDS.ken });
  await ken.reaches('General');
  await ken.button('Browse rooms').click();
  await ken.input('Search rooms').fill('book');
  await ken.button('Join Book club').click();
  await ken.receives('Chapter one');
  assert.equal(await ken.button('Admin console').count(), 0);
  await ken.choose('General');
});

step('a signed-in user learns at once that an invitation doesn’t work', async () => {
  await ken.page.goto(`${pageOf('ap-south')}#join=us-east~${'A'.repeat(21)}Q~X`);
  await ken.reaches('This link doesn’t work');
  await ken.closeDialogs();
});

step('an invitation opens its room for a member', async () => {
  await ken.choose('Book club');
  await ken.page.goto(pageOf('ap-south') + new URL(invitation).hash);
  await ken.reaches('General');
  assert.equal(await ken.page.getByRole('dialog').count(), 0);
});

step('a report leads to a ban, and the old invitation doesn’t undo it', async () => {
  await ken.send('Buy cheap watches');
  await grace.act('Buy cheap watches', 'Report message…');
  await grace.page.getByRole('radio', { name: 'Spam' }).check();
  await grace.button('Report').click();
  await grace.sees('Report sent');
  await eventually(async () => {
    await ada.page.evaluate(() => document.dispatchEvent(new Event('visibilitychange')));
    assert.equal(await ada.button('Admin console').getAttribute('title'), 'Admin console: 1 report to review');
  });
  await ada.sees('A message was reported.');

  adminConsole = new ConsolePage(ada.page);
  await adminConsole.go('Reports');
  await adminConsole.refreshUntil(ada.page.getByRole('blockquote').getByText('Buy cheap watches'));
  await check(ada.page, 'a report');
  await ada.button('Ban from room…').click();
  await ada.input('Also delete the message').check();
  await adminConsole.answer('Ban');
  await ada.sees('No reports to review');
  await grace.sees('An administrator banned ken');
  for (const member of [grace, linus]) await member.message('Buy cheap watches').waitFor({ state: 'detached' });

  await ken.sees('You’re no longer a member.');
  await ken.page.goto(pageOf('ap-south') + new URL(invitation).hash);
  await ken.button('Join').click();
  await ken.sees(/You.re banned from this room/);
  await ken.closeDialogs();
  await ken.choose('Book club');
  await ken.send('Still here');
  await ken.receives('Still here');
});

step('a deactivated user is signed out, and can’t sign in until they are reactivated', async () => {
  await adminConsole.go('Users');
  await ada.input('Search users').fill('KEN');
  await ada.input('Search users').press('Enter');
  await adminConsole.refreshUntil(ada.page.getByText('1 shown'));
  await adminConsole.act('ken', 'Deactivate…');
  await adminConsole.answer('Deactivate');
  await ada.sees('ken was deactivated.');
  await ken.sees('You’ve been signed out.');
  await adminConsole.refreshUntil(adminConsole.row('ken').getByText('Deactivated'));
  await ken.signIn(PASSWORDS.ken);
  await ken.sees('Your account is deactivated.');
  await grace.start('ken');
  await eventually(async () => {
    await grace.page.reload();
    await grace.page.getByText('ken’s account is deactivated.').waitFor({ timeout: 3000 });
  });
  await grace.choose('General');

  await adminConsole.act('ken', 'Reactivate…');
  await adminConsole.answer('Reactivate');
  await ada.sees('ken was reactivated.');
  await eventually(async () => {
    const [response] = await Promise.all([ken.page.waitForResponse('**/login/password'), ken.signIn(PASSWORDS.ken)]);
    assert.equal(response.status(), 200);
  });
  await ken.online();
});

step('the console manages a room’s owners, bans, retention and export', async () => {
  await adminConsole.go('Rooms');
  await adminConsole.act('General', 'Members and bans');
  await adminConsole.act('linus', 'Make owner…');
  await adminConsole.answer('Make owner');
  await ada.sees('linus is now an owner.');
  await ada.page.getByRole('radio', { name: 'Banned' }).check();
  await ada.button('Unban ken').click();
  await adminConsole.answer('Unban');
  await ada.sees('No one is banned from this room');
  await adminConsole.answer('Close');

  await adminConsole.act('Book club', 'Add to default rooms');
  await adminConsole.refreshUntil(adminConsole.row('Book club').getByText('Default'));
  await adminConsole.act('Book club', 'Export…');
  const [file] = await Promise.all([ada.page.waitForEvent('download'), adminConsole.answer('Download')]);
  assert.match(readFileSync(await file.path(), 'latin1'), /^PK.*index\.html/s);

  await adminConsole.act('General', 'Message retention…');
  await ada.page.getByLabel('Keep messages').selectOption('days');
  await ada.input('Days').fill('30');
  await adminConsole.answer('Save');
  await adminConsole.answer('Set period');
  await ada.sees('Messages will be kept for 30 days.');
  await adminConsole.go('Retention');
  await adminConsole.row('General').getByText('Deletion starts').waitFor();
});

step('the console creates a reset link, moves and erases a user, and deletes a room', async () => {
  await adminConsole.go('Users');
  await adminConsole.act('grace', 'Create reset link…');
  await adminConsole.answer('Create link');
  assert.match(await ada.input('Reset link').inputValue(), /#reset=./);
  await adminConsole.answer('Close');
  await adminConsole.act('ken', 'Change home region…');
  await ada.page.getByLabel('New home region').selectOption('eu-west');
  await adminConsole.answer('Move');
  await ada.sees('ken was moved to eu-west.');
  await adminConsole.refreshUntil(adminConsole.row('ken').getByText('eu-west'));

  await grace.choose('Book club');
  await grace.receives('Still here');
  await adminConsole.act('ken', 'Erase…');
  await adminConsole.dialog.getByRole('textbox').fill('ken');
  await adminConsole.answer('Erase user');
  await ada.sees('ken was erased.');
  await grace.message('Still here').waitFor({ state: 'detached' });

  await adminConsole.go('Rooms');
  await adminConsole.act('Book club', 'Delete…');
  await adminConsole.dialog.getByRole('textbox').fill('Book club');
  await adminConsole.answer('Delete room');
  await grace.conv('Book club').waitFor({ state: 'detached' });
  await grace.choose('General');
});

step('the console shows the regions, the SLO report, and all of this in the audit log', async () => {
  await adminConsole.go('Regions');
  for (const region of ['ap-south', 'eu-west', 'us-east']) await ada.reaches(region);
  await check(ada.page, 'the regions');
  const [report] = await Promise.all([
    ada.page.waitForEvent('popup'), ada.page.getByRole('link', { name: 'Last hour' }).click(),
  ]);
  await report.getByText('eu-west').filter({ visible: true }).first().waitFor();
  await report.close();

  await adminConsole.go('Audit log');
  await ada.input('Search by user or command').fill('ken');
  await ada.input('Search by user or command').press('Enter');
  await adminConsole.refreshUntil(adminConsole.row('Erase user').getByText('Succeeded'));
  assert.deepEqual(await ada.page.getByRole('rowheader').locator('strong').allTextContents(),
    ['Erase user', 'Move user', 'Unban from room', 'Reactivate user', 'Deactivate user', 'Ban from room']);
  await ada.button('Back to chat').click();
  await ada.reaches('General');
});

step('a name is suggested without its accents', async () => {
  await inviteAgain(); // ken’s deactivation has revoked the link with which he joined
  const marta = await arrive('marta', invitation);
  await marta.register({ fullName: 'Marta Álvarez' });
  await marta.send('Hola');
  await ada.message('Hola').getByText('Marta Álvarez').waitFor();
  await ada.field.pressSequentially('@alv');
  await ada.page.getByRole('option', { name: 'Marta Álvarez' }).waitFor();
  await marta.leave();
});

step('an administrator sets the team’s name and logo, which other regions show before a sign-in', async () => {
  await adminConsole.go('Team');
  await ada.page.getByLabel('Team name').fill('Analytical Engines');
  await ada.page.getByLabel('Upload logo').setInputFiles(fileURLToPath(new URL('../../static/icon-192.png', import.meta.url)));
  await ada.button('Remove logo').waitFor();
  await ada.button('Save').click();
  await ada.page.locator('.toast', { hasText: 'Saved.' }).waitFor();
  await ada.button('Back to chat').click();
  await ada.page.locator('.side .brand:has(img)', { hasText: 'Analytical Engines' }).waitFor();
  const visitor = await arrive('visitor', pageOf('ap-south'));
  await eventually(async () => {
    await visitor.page.reload({ waitUntil: 'networkidle' });
    assert.equal(await visitor.page.title(), 'Sign in · Analytical Engines');
  });
  await visitor.page.waitForFunction(() => document.querySelector('.signin .brand img')?.naturalWidth === 128);
  await visitor.leave();
});
