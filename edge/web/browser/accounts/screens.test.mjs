// The screens of built-in accounts against scripted responses: axe-core finds no violation in either theme, on a desk
// or a phone, and failures lead somewhere. With PARLEY_PICTURES, it writes screenshots to that folder.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { check } from '../accessible.mjs';
import { DESK, launch, PHONE } from '../person.mjs';
import { Scripted, tokenOf } from '../scripted.mjs';
import { Member } from './member.mjs';
import { PAGE, refusal, RESPONSES, routeAccounts } from './responses.mjs';

const { PARLEY_PAGE, PARLEY_PICTURES } = process.env;
const PASSWORD = 'plum kettle orbit sofa';

const world = new Scripted({ alice: 'us-east' });
const browser = await launch();
after(() => browser.close());

/**
 * Opens the page. The member's responses can be changed later.
 * @param {string} fragment
 * @param {object} [changed] responses by route: JSON, or a function of the body and the headers
 * @param {object} [options] of the browser
 */
async function arrive(fragment, changed = {}, options = DESK) {
  const responses = { ...RESPONSES, ...changed };
  const routes = async (page) => {
    await routeAccounts(page, responses);
    await page.routeWebSocket(/\/v1\/ws$/, (socket) => {
      const session = world.connect({ region: 'us-east', send: (frame) => socket.send(JSON.stringify(frame)) });
      socket.onMessage((data) => session.receive(JSON.parse(data)));
      socket.onClose(() => session.gone());
    });
  };
  const member = await Member.arrive(browser, 'alice', `${PAGE}/${fragment}`, { ...options, routes });
  return Object.assign(member, { responses });
}

/** @param {Member} member */
async function signInWithToken(member) {
  await member.button('Use a token').click();
  await member.page.getByRole('textbox', { name: 'Token' }).fill(tokenOf('alice'));
  await member.button('Sign in').click();
  await member.online();
}

/** @param {Member} member */
const focused = ({ page }) => page.evaluate(() => document.activeElement.name);

for (const [where, options] of Object.entries({ desk: DESK, phone: PHONE })) {
  test(`axe-core finds no violation on a ${where}`, async () => {
    const alice = await arrive('', {}, options);
    const { page } = alice;
    const judge = async (heading) => {
      await alice.reaches(heading);
      for (const theme of ['light', 'dark']) {
        await check(page, heading, [theme]);
        const path = `${PARLEY_PICTURES}/${heading.toLowerCase().replace(/\W+/g, '-')}-${where}-${theme}.png`;
        if (PARLEY_PICTURES) await page.screenshot({ path });
      }
    };
    await alice.signIn('wrong');
    await alice.sees('Incorrect username or password.');
    await judge('Sign in');
    await alice.button('Forgot password?').click();
    await judge('Reset your password');
    await alice.button('Send reset link').click();
    await judge('Check your email');
    await alice.button('Back to sign-in').click();
    await alice.button('Create an account').click();
    await alice.register({ password: PASSWORD });
    await alice.sees('This username is taken.');
    await judge('Create your account');
    for (const [link, heading] of Object.entries({
      setup: 'Set up Parley', join: 'Join Launch', reset: 'Recover your account', email: 'Confirm your email',
    })) {
      await page.goto(`${PAGE}/#${link}=secret`);
      await judge(heading);
      assert.equal(page.url(), `${PAGE}/`);
    }
    await alice.button('Confirm email').click();
    await judge('Email confirmed');
    alice.responses['POST /v1/login/link'] = refusal(404, 'not_found', 'link', 'This link has expired.');
    await alice.button('Continue to Parley').click(); // to the invitation, which is still pending
    await judge('This link doesn’t work');
    await alice.button('Continue to Parley').click();
    await alice.button('Use a token').click();
    await judge('Sign in with a token');
    await alice.button('Back to sign-in').click();
    await signInWithToken(alice);
    await alice.button('Invite people').click();
    await judge('Invite people');
    await alice.closeDialogs();
    await page.locator('.me').click();
    await page.getByRole('tab', { name: 'Account' }).click();
    await judge('Settings');
    await alice.button('Manage sign-in').click();
    await judge('Account');
    await alice.button('Change password').click();
    await judge('Change password');
    await page.keyboard.press('Escape');
    await alice.button('Rename Safari on iOS').click();
    await judge('Rename passkey');
    await page.keyboard.press('Escape');
    await alice.button('Add a passkey').click();
    await judge('Confirm it’s you');
    await alice.leave();
  });
}

test('users download their data, or learn why they can’t', async () => {
  const busy = 'Another export is running. Try again when it has finished.';
  const alice = await arrive('', { 'GET /v1/export': refusal(429, 'rate_limited', '', busy) });
  await signInWithToken(alice);
  await alice.settings('Account');
  await alice.button('Download my data').click();
  await alice.page.getByText(busy).waitFor();
  alice.responses['GET /v1/export'] = {};
  const saving = alice.page.waitForEvent('download');
  await alice.button('Download my data').click();
  assert.equal((await saving).suggestedFilename(), 'parley-alice.zip');
  await alice.leave();
});

test('password managers can tell the fields apart', async () => {
  const alice = await arrive('');
  const fields = () => alice.page.locator('form input[autocomplete]').evaluateAll((inputs) =>
    inputs.map((input) => `${input.type} ${input.getAttribute('autocomplete')} ${input.value}`.trim()));
  await alice.reaches('Sign in');
  assert.deepEqual(await fields(), ['text username webauthn', 'password current-password']);
  await alice.button('Show password').click();
  assert.equal((await fields())[1], 'text current-password');
  await alice.signIn('wrong');
  assert.equal((await fields())[1], 'password current-password wrong');
  await alice.page.goto(`${PAGE}/#setup=secret`);
  await alice.reaches('Set up Parley');
  assert.deepEqual(await fields(), ['text name', 'text username', 'password new-password']);
  await alice.page.goto(`${PAGE}/#reset=secret`);
  await alice.reaches('Recover your account');
  assert.deepEqual(await fields(), ['text username alice', 'password new-password']);
  await alice.leave();
});

test('a link survives a reload and an outage, and the rejected field gets the focus', async () => {
  const alice = await arrive('#setup=secret', { 'POST /v1/login/link': null });
  await alice.sees('Can’t reach Parley.');
  Object.assign(alice.responses, RESPONSES);
  await alice.button('Try again').click();
  await alice.reaches('Set up Parley');
  await alice.page.reload();
  await alice.register({ password: PASSWORD });
  await alice.sees('This username is taken.');
  assert.equal(await focused(alice), 'username');
  await alice.button('Cancel').click();
  await alice.button('Sign in with a passkey').click();
  await alice.sees('Parley is temporarily unavailable.');
  await alice.leave();
});

test('a link of another region leads there', async () => {
  const url = `${PARLEY_PAGE}/elsewhere#reset=secret`;
  const alice = await arrive('#reset=secret', { 'POST /v1/login/link': { kind: 'reset', url } });
  await alice.page.waitForURL(url);
  await alice.leave();
});

test('a screen offers only what the server supports', async () => {
  const alice = await arrive('#join=secret', {
    'GET /v1/login': { accounts: true, min_password: 15, passkey_domain: 'example.net' },
    'POST /v1/login/link': { kind: 'join', room: 'Launch', inviter: 'bob', newcomers: false },
  });
  await alice.sees('bob invited you to Launch. Sign in to accept.');
  const buttons = await alice.page.getByRole('button').allTextContents();
  assert.deepEqual(buttons, ['Show', 'Forgot password?', 'Sign in', 'Use a token']);
  await alice.button('Forgot password?').click();
  await alice.sees('Ask an administrator for a reset link.');
  await alice.button('Back to sign-in').click();
  await signInWithToken(alice);
  await alice.page.getByRole('dialog', { name: 'Join this room?' }).getByText('bob invited you to Launch.').waitFor();
  await alice.leave();
});

test('a change asks for confirmation again once the proof has expired, and not before', async () => {
  let proofs = 0;
  let valid = '1';
  const alice = await arrive('', {
    'POST /v1/account/proof': () => ({ proof: String(++proofs) }),
    'PUT /v1/account/email': (_, headers) =>
      (headers['parley-proof'] === valid ? {} : refusal(403, 'forbidden', 'proof')),
  });
  await signInWithToken(alice);
  await alice.openAccount();
  const save = async (email, { confirms }) => {
    await alice.input('Email address').fill(email);
    await alice.input('Email address').press('Enter');
    if (confirms) {
      await alice.input('Password').fill(PASSWORD);
      await alice.button('Confirm').click();
    }
    await alice.sees(`A confirmation link was sent to ${email}.`);
  };
  await save('one@example.net', { confirms: true });
  await save('two@example.net', { confirms: false });
  valid = '2';
  await save('three@example.net', { confirms: true });
  await alice.leave();
});

test('a page that can’t download the sign-in screens offers to reload', async () => {
  const alice = await arrive('');
  await alice.reaches('Sign in');
  await alice.page.route(/\/js\/account\//, (route) => route.fulfill({ status: 404 }));
  await alice.page.evaluate(() => sessionStorage.setItem('parley.reloads', '8')); // skips the automatic reloads
  await alice.page.reload();
  await alice.sees('Reload the page to sign in.');
  await alice.page.unroute(/\/js\/account\//);
  await alice.button('Reload').click();
  await alice.reaches('Sign in');
  await alice.leave();
});

test('a terminal gets its code only after the user has signed in and approved it', async () => {
  const challenge = 'c'.repeat(43);
  const approved = [];
  const alice = await arrive(`#terminal=${challenge}`, {
    'POST /v1/terminal/code': (body) => {
      approved.push(body.challenge);
      return { code: 'sealed' };
    },
  });
  const { page } = alice;
  await signInWithToken(alice);
  await alice.reaches('Sign in to your terminal');
  await check(page, 'terminal');
  assert.deepEqual(approved, []);
  await alice.button('Continue').click();
  assert.equal(await alice.input('Code').inputValue(), 'sealed');
  assert.deepEqual(approved, [challenge]);
  await check(page, 'code');
  await alice.closeDialogs();

  await page.goto(`${PAGE}/#terminal=${challenge}.4000@example.net`);
  await alice.sees('This link is incomplete.');
  await alice.closeDialogs();

  await page.route('http://127.0.0.1:4000/*', (route) => route.fulfill({ body: 'terminal' }));
  await page.goto(`${PAGE}/#terminal=${challenge}.4000`);
  await alice.button('Continue').click();
  await page.waitForURL('http://127.0.0.1:4000/?code=sealed');
  await alice.leave();
});
