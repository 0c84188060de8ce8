// A user signs in at an OpenID provider, at pages of two real regions.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { eventually, launch, Person } from '../person.mjs';

const { PARLEY_PASSWORD } = process.env;
const [US, EU] = process.env.PARLEY_URLS.split(' ');
const own = { isLost: false, sockets: [] }; // alice's way to the page's host
let browser;
let alice;

before(async () => { browser = await launch(); });
after(() => browser.close());

// between is a proxy between a page and its own host.
async function between(page) {
  await page.routeWebSocket((url) => url.host === new URL(US).host, (socket) => {
    own.sockets.push(socket);
    if (own.isLost) socket.close({ code: 1001 });
    else socket.connectToServer();
  });
}

// submit fills in the provider's form.
async function submit(page, name) {
  await page.locator('[name=username]').fill(name);
  await page.locator('[name=password]').fill(PARLEY_PASSWORD);
  await page.locator('[type=submit]').click();
}

// through signs in at the provider's form.
const through = (name) => async (page) => {
  await page.getByRole('link', { name: 'Sign in' }).click();
  await submit(page, name);
};

test('a user who is refused learns why, and what to do', async () => {
  const person = await Person.open(browser, 'bot', US, { enter: through('alice:bot'), offline: true });
  await person.page.getByRole('alert').getByText('Your username contains a colon').waitFor();
  await person.page.getByText('send the details below to your Parley administrator').waitFor();
  await person.page.getByRole('link', { name: 'Back to Parley' }).click();
  await person.page.getByRole('link', { name: 'Sign in' }).waitFor();
  await person.leave();
});

test('a user signs in, and scripts cannot read the session', async () => {
  alice = await Person.open(browser, 'alice', US, { enter: through('alice'), routes: between });
  const readable = await alice.page.evaluate(() => JSON.stringify([document.cookie, { ...localStorage }, { ...sessionStorage }]));
  assert.match(readable, /cookie:alice/);
  assert.doesNotMatch(readable, /eyJ/, 'no token');
});

test('the user stays signed in, in a new tab and after a restart of the browser', async () => {
  const tab = await Person.open(browser, 'alice', US, { context: alice.context, enter: () => {} });
  await tab.leave();
  const { cookies } = await alice.context.storageState();
  const session = cookies.find(({ name, domain }) => name.endsWith('parley-session') && EU.includes(domain) === false);
  assert.ok(session.httpOnly && session.secure && session.sameSite === 'Strict' && session.expires > Date.now() / 1000 + 6 * 86_400, JSON.stringify(session));
  const restarted = await Person.open(browser, 'alice', US, { storageState: { cookies, origins: [] }, enter: () => {} });
  await restarted.leave();
  await restarted.context.close();
});

test('two tabs sign in at once, and each returns to its message', async () => {
  const post = (path, body) => alice.page.evaluate(async ([to, json]) => {
    const headers = { Authorization: 'Bearer cookie:alice', 'Content-Type': 'application/json' };
    return (await fetch(to, { method: 'POST', headers, body: JSON.stringify(json) })).json();
  }, [path, body]);
  const context = await browser.newContext();
  const tabs = [];
  for (const name of ['first', 'second']) {
    const { id } = await post('/v1/conversations', { name, members: [] });
    const { origin, seq } = await post(`/v1/conversations/${id}/messages`, { text: `in the ${name} room` });
    const enter = async (page) => {
      await page.getByRole('link', { name: 'Sign in' }).click();
      await page.locator('[name=username]').waitFor();
    };
    const link = `${US}/#conv=${id}&message=${origin}/${seq}`;
    tabs.push([name, await Person.open(browser, 'alice', link, { context, enter, offline: true })]);
  }
  for (const [name, tab] of tabs) {
    await submit(tab.page, 'alice');
    const focused = () => tab.page.evaluate(() => document.activeElement.querySelector('.bubble > p')?.innerText);
    await eventually(async () => assert.equal(await focused(), `in the ${name} room`));
    await tab.leave();
  }
  await context.close();
});

test('another region accepts the session while the page’s own host does not answer', async () => {
  const { context, page } = alice;
  await eventually(async () => assert.equal((await context.cookies(EU)).length, 1));
  await alice.settings('Network'); // the page downloads the settings from its host
  await page.keyboard.press('Escape');
  await page.route(`${US}/**`, (route) => route.abort());
  own.isLost = true;
  for (const socket of own.sockets) socket.close({ code: 1001 });
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Network' }).click();
  await page.locator('.facts', { hasText: /Region\s*eu\s*Server/ }).waitFor();
  await page.getByRole('tab', { name: 'Account' }).click();
  await page.getByRole('button', { name: 'Sign out', exact: true }).click();
  await page.getByRole('alert').getByText('You’re still signed in.').waitFor();
  await page.keyboard.press('Escape');
});

test('the user signs out everywhere', async () => {
  const tab = await Person.open(browser, 'alice', US, { context: alice.context, enter: () => {} });
  await tab.page.locator('.me').click();
  await tab.page.getByRole('tab', { name: 'Account' }).click();
  await tab.page.getByRole('button', { name: 'Sign out everywhere' }).click();
  await tab.page.getByRole('button', { name: 'Confirm: Sign out everywhere' }).click();
  for (const person of [tab, alice]) await person.page.getByRole('link', { name: 'Sign in' }).waitFor();
  await tab.page.reload();
  await tab.page.getByRole('link', { name: 'Sign in' }).waitFor();
  await tab.leave();
  await alice.leave();
});
