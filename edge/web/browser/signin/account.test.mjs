// Signing in and out with a token, against a scripted server.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../accessible.mjs';
import { tokenOf } from '../scripted.mjs';
import { open, world } from '../shared.mjs';
import { PAGE } from '../world.mjs';

const { PARLEY_LED_PAGE: LED } = process.env;

test('a link signs the user in, and its token disappears from the address', async () => {
  const bob = await open('bob');
  const { page } = bob;
  assert.equal(page.url(), `${PAGE}/`);
  assert.equal(await page.evaluate(() => history.length), 2, 'nor in the history');
  await page.evaluate(() => sessionStorage.setItem('parley.token', '"nobody"'));
  await page.reload();
  await page.getByRole('alert').getByText('Your sign-in is invalid or has expired.').waitFor();
  await check(page, 'the sign-in form');
  await page.getByRole('textbox', { name: 'Token' }).fill(tokenOf('bob'));
  await page.getByRole('button', { name: 'Sign in' }).click();
  await bob.online();
  await page.locator('.me').click();
  await page.getByRole('tab', { name: 'Network' }).click();
  await page.locator('.facts', { hasText: /Region\s*eu-west\s*Server\s*eu-west-1\s*Latency\s*\S+ m?s/ }).waitFor();
  await page.getByRole('tab', { name: 'Account' }).click();
  await page.getByRole('button', { name: 'Sign out', exact: true }).click();
  await page.getByRole('textbox', { name: 'Token' }).waitFor();
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
  await bob.leave();
});

test('a user without a token gets one from the operator’s page, and returns with it', async () => {
  const through = async (page) => {
    await page.getByRole('link', { name: 'Sign in' }).press('Enter');
  };
  const bob = await open('bob', { url: `${LED}/`, enter: through });
  assert.equal(bob.page.url(), `${LED}/`);
  await bob.leave();
});

test('a link to a conversation survives the operator’s page', async () => {
  const { id } = world.create('bob', { kind: 'dm', members: ['carol'] });
  world.send('carol', id, { text: 'worth a link' });
  const enter = (page) => page.getByRole('link', { name: 'Sign in' }).click();
  const bob = await open('bob', { url: `${LED}/#conv=${id}`, context: null, enter });
  await bob.receives('worth a link');
  assert.equal(bob.page.url(), `${LED}/#conv=${id}`);
  await bob.leave();
});

test('a link with a token of another user asks before it changes the account', async () => {
  const link = `${PAGE}/#token=${tokenOf('bob')}`;
  const carol = await open('carol', { context: null, enter: async (page) => {
    await page.getByRole('heading', { name: 'Sign in as carol?' }).waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('textbox', { name: 'Token' }).waitFor();
    assert.equal(await page.evaluate(() => sessionStorage.length), 0);
    await page.goto(`${PAGE}/#token=${tokenOf('carol')}`);
    await page.getByRole('button', { name: 'Sign in as carol' }).click();
  } });
  const { page } = carol;
  const question = page.getByRole('dialog', { name: 'Sign in as bob?' });
  const { id } = world.create('bob', { kind: 'dm', members: ['carol'] });
  world.send('bob', id, { text: `see ${link}` });
  await carol.choose('bob');
  await page.evaluate((to) => { location.href = to; }, link); // as a click would in this tab
  await question.getByText('You’re currently signed in as carol.').waitFor();
  assert.equal(page.url(), `${PAGE}/#conv=${id}`);
  await page.getByRole('button', { name: 'Keep current session' }).click();
  await carol.send('still carol'); // in the same conversation
  await carol.receives('still carol');
  assert.equal(await page.locator('.me strong').innerText(), 'carol');
  await page.goto(link);
  await question.getByRole('button', { name: 'Sign in as bob' }).click();
  await page.locator('.me strong', { hasText: 'bob' }).waitFor();
  await carol.leave();
});

test('a link signs the user in although the browser has a token that is refused', async () => {
  const bob = await open('bob');
  const { page } = bob;
  await page.evaluate((link) => {
    sessionStorage.setItem('parley.token', '"nobody"');
    history.replaceState(null, '', link);
  }, `/#token=${tokenOf('carol')}`);
  await page.reload();
  await page.locator('main.signin').getByRole('button', { name: 'Sign in as carol' }).click();
  await page.locator('.me strong', { hasText: 'carol' }).waitFor();
  await bob.leave();
});

test('other tabs are signed out with the user, and not with a token that is refused', async () => {
  const bob = await open('bob');
  const { page } = bob;
  const other = await page.context().newPage();
  await other.goto(PAGE);
  await other.locator('.me').waitFor();
  await page.evaluate(() => {
    window.removal = new Promise((resolve) => { window.addEventListener('storage', ({ key }) => { if (key === 'parley.token') resolve(); }); });
  });
  await other.evaluate(() => localStorage.removeItem('parley.token')); // as a tab does whose token is refused
  await page.evaluate(() => window.removal);
  assert.equal(await page.locator('.me strong').count(), 1);
  await other.locator('.me').click();
  await other.getByRole('tab', { name: 'Account' }).click();
  await other.getByRole('button', { name: 'Sign out', exact: true }).click();
  await page.getByRole('textbox', { name: 'Token' }).waitFor();
  await other.close();
  await bob.leave();
});

test('the archive is removed even before it has been loaded, as when a token is refused at once', async () => {
  const bob = await open('bob');
  const left = await bob.page.evaluate(async () => {
    const { Archive } = await import(new URL('state/archive.mjs', document.querySelector('script[type="module"]').src));
    for (const archive of [new Archive('dora'), new Archive('erin')]) {
      await archive.load();
      await archive.save([{ id: 'room', member: true, record: () => ({ id: 'room', mark: 1 }) }]);
    }
    await new Archive('dora').remove();
    return [(await new Archive('dora').load()).length, (await new Archive('erin').load()).length];
  });
  assert.deepEqual(left, [0, 1]);
  await bob.leave();
});

test('a page whose version is no longer served reloads, but not endlessly', async () => {
  let served = 0;
  let old = 1; // how many times more the page is one of before
  const routes = async (page) => {
    page.on('request', (request) => { if (request.resourceType() === 'document') served++; });
    await page.route(/\/s\/[0-9a-f]{20}\//, (route) => (served <= old ? route.fulfill({ status: 404, body: 'gone' }) : route.continue()));
  };
  const bob = await open('bob', { routes });
  assert.equal(served, 2);
  old = Infinity;
  await bob.page.evaluate(() => sessionStorage.setItem('parley.reloads', '8')); // skips the backoff
  await bob.page.reload();
  await bob.page.getByRole('button', { name: 'Couldn’t load Parley' }).waitFor();
  old = 0;
  await bob.page.getByRole('button', { name: 'Try again' }).click();
  await bob.online();
  await bob.leave();
});
