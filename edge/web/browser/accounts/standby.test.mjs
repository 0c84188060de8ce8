// Two users sign up in their home region. It is killed, and they sign in at its standby.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { eventually, launch } from '../person.mjs';
import { Member } from './member.mjs';

const { PARLEY_HOME, PARLEY_HOME_PID, PARLEY_STANDBY, PARLEY_HOME_STATUS } = process.env;
const PASSWORD = 'plum kettle orbit sofa';

const browser = await launch();
after(() => browser.close());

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
  await eventually(async () => assert.ok((await fetch(PARLEY_HOME_STATUS)).ok));
  const grace = await signUp('grace');
  const linus = await signUp('linus', PASSWORD);
  await grace.start('linus', 'General');
  await grace.send('Before the outage');
  await linus.choose('General');
  await linus.receives('Before the outage');
  await eventually(async () => {
    const { standby } = await (await fetch(PARLEY_HOME_STATUS)).json();
    assert.ok(standby.users >= 2 && standby.prepared === standby.users, JSON.stringify(standby));
  });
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
  await linus.receives('During the outage');

  await linus.openAccount();
  await linus.button('Change password').click();
  await linus.input('Current password').fill(PASSWORD);
  await linus.input('New password').fill('walnut ferry cobalt drum');
  await linus.button('Save password').click();
  await linus.page.getByRole('alert').getByText(/home region/).waitFor();
  await grace.leave();
  await linus.leave();
});
