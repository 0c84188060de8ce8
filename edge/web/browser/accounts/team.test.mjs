// A team starts to use Parley in three regions. Each step continues where the one before it ended.
//
// Between steps, ada (the administrator, in us-east), grace and linus are online with the room General open.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { check } from '../accessible.mjs';
import { PHONE } from '../person.mjs';
import { admin, arrive, pageOf, SETUP_LINK, step } from './team.mjs';

const PASSWORDS = {
  ada: 'plum kettle orbit sofa',
  linus: 'gravel piano lantern moss',
  next: 'walnut ferry cobalt drum',
};

let ada, grace, linus;
let invitation; // ada's link to General

after(() => assert.deepEqual([ada, grace, linus].flatMap((member) => member?.problems ?? []), []));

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
}, { isInGate: true });

step('a newcomer follows the invitation, creates a passkey and ends up in the room', async () => {
  grace = await arrive('grace', invitation);
  await grace.sees('Ada (ada) invited you to General.');
  await grace.register({ fullName: 'Grace' });
  await grace.send('Glad to be here');
  await ada.message('Glad to be here').getByText('Grace', { exact: true }).waitFor();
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
  await ada.openAccount();
  await ada.button('Change password').click();
  await ada.input('Current password').fill(PASSWORDS.ada);
  await ada.input('New password').fill(PASSWORDS.next);
  await ada.button('Save password').click();
  await ada.sees('Password saved.');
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
});

step('a user with only a passkey confirms with it, and adds a password', async () => {
  await grace.openAccount();
  await grace.button('Add a password').click();
  await grace.input('New password').fill(PASSWORDS.next);
  await grace.button('Save password').click();
  await grace.button('Use a passkey').click();
  await grace.sees('Password saved.');
  await grace.closeDialogs();
});

step('an administrator’s link recovers an account, and signs out its devices', async () => {
  const resetLink = async () => /http\S+#reset=\S+/.exec(await admin('us-east', 'reset-link', '--user', 'linus'))[0];
  const lost = linus;
  linus = await arrive('linus', await resetLink());
  await linus.page.getByRole('radio', { name: /^Password/ }).check();
  await linus.input('New password').fill(PASSWORDS.next);
  await linus.button('Save and continue').click();
  await linus.online();
  await lost.sees('You’ve been signed out.');
  await lost.leave();

  await linus.page.goto(await resetLink()); // while signed in, and with a passkey
  await linus.button('Save and continue').click();
  await linus.choose('General');
  assert.equal((await linus.passkeys()).length, 1);
});
