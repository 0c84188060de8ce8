// Three users sign up in their home region, which is then killed. Two sign in at its standby, and one moves there.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { eventually, launch } from '../person.mjs';
import { Member } from './member.mjs';

const { PARLEY_PROGRAM, PARLEY_HOME, PARLEY_HOME_PID, PARLEY_HOME_ADMIN, PARLEY_STANDBY } = process.env;
const PASSWORD = 'plum kettle orbit sofa';

const browser = await launch();
after(() => browser.close());

/** Waits until the home region is healthy, and its standby has all of its users. */
function untilProtected() {
  return eventually(async () => {
    const { stdout } = await promisify(execFile)(PARLEY_PROGRAM, ['status', '--json', '--admin', PARLEY_HOME_ADMIN]);
    const { standby } = JSON.parse(stdout);
    assert.ok(!standby.why && standby.prepared === standby.users, stdout);
  });
}

/**
 * @param {string} name
 * @param {string} [password]
 */
async function signUp(name, password) {
  const member = await Member.arrive(browser, name, PARLEY_HOME);
  await member.button('Create an account').click();
  await member.register({ password });
  await untilAccepted(member, 'Create account'); // the regions may still be connecting
  return member;
}

/**
 * Waits until a member is online, and clicks a button again whenever the page shows an error.
 * @param {Member} member
 * @param {string} button
 */
async function untilAccepted(member, button) {
  const problem = member.page.locator('.signin .problem:not(:empty)');
  await eventually(async () => {
    await problem.or(member.page.locator('.shell')).waitFor();
    const [text] = await problem.allTextContents();
    if (!text) return;
    await member.button(button).click();
    assert.fail(text);
  });
  await member.online();
}

test('the standby accepts a passkey and a password while the home region is down, but changes neither', async () => {
  await untilProtected();
  const grace = await signUp('grace');
  const linus = await signUp('linus', PASSWORD);
  const ada = await signUp('ada'); // her page stays open
  await grace.start('linus, ada', 'General');
  await grace.send('Before the outage');
  await linus.choose('General');
  await linus.receives('Before the outage');
  await ada.choose('General');
  await eventually(async () => assert.notDeepEqual(await ada.context.cookies(PARLEY_STANDBY), []));
  await untilProtected();
  for (const member of [grace, linus]) {
    await member.page.goto('about:blank');
    await member.context.clearCookies();
  }
  process.kill(Number(PARLEY_HOME_PID), 'SIGKILL');

  await linus.page.goto(PARLEY_STANDBY);
  await linus.signIn(PASSWORD);
  await untilAccepted(linus, 'Sign in'); // until the standby has taken over
  // Without autofill, so that the button is what signs in.
  await grace.page.addInitScript(() => {
    if (window.PublicKeyCredential) PublicKeyCredential.isConditionalMediationAvailable = async () => false;
  });
  await grace.page.goto(PARLEY_STANDBY);
  await grace.button('Sign in with a passkey').click();
  for (const member of [grace, linus]) await member.choose('General');
  await grace.send('During the outage');
  for (const member of [linus, ada]) await member.receives('During the outage');

  await linus.openAccount();
  await linus.button('Change password').click();
  await linus.input('Current password').fill(PASSWORD);
  await linus.input('New password').fill('walnut ferry cobalt drum');
  await linus.button('Save password').click();
  await linus.page.getByRole('alert').getByText(/home region/).waitFor();
  for (const member of [grace, linus, ada]) await member.leave();
});
