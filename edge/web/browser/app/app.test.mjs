// A buyer and a seller chat in the example app. The buyer has its development server, where React's strict mode mounts
// each component twice, and the seller has its production build.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';

import { eventually, launch, Person } from '../person.mjs';
import { startGateway } from './gateway.mjs';

const { PARLEY_APP, PARLEY_READY, PARLEY_ORIGINS } = process.env;
const { regions, secret_file: secretFile } = JSON.parse(readFileSync(PARLEY_READY, 'utf8'));
const [homeURL, otherURL] = regions.map(({ nodes }) => nodes[0].url);
const options = {
  cwd: PARLEY_APP,
  env: {
    ...process.env,
    PARLEY_REGIONS: `us-east=${homeURL},eu-west=${otherURL}`,
    PARLEY_SECRETS: dirname(secretFile),
    TOKEN_LIFETIME: '20s',
  },
};

/** Runs the app's server until the test ends. */
async function serve(t, origin, ...args) {
  const env = { ...options.env, PORT: new URL(origin).port };
  const server = spawn('node', ['server.mjs', ...args], { ...options, env, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => server.kill());
  const exited = once(server, 'exit').then(([code]) => assert.fail(`the app's server exited with ${code}`));
  const listening = new Promise((resolve) => {
    server.stdout.on('data', (text) => text.includes('Open http') && resolve());
  });
  await Promise.race([listening, exited]);
}

/** Posts a message in a user's only conversation, with more edits, and more replies in its thread, than a page has. */
async function streamAnswer(origin, user) {
  const { token } = await (await fetch(`${origin}/api/token?user=${user}`, { method: 'POST' })).json();
  const call = async (method, path, body) => {
    const request = { method, headers: { Authorization: `Bearer ${token}` }, body: JSON.stringify(body) };
    const response = await fetch(`${homeURL}/v1/conversations${path}`, request);
    assert.ok(response.ok, `${method} ${path}: ${response.status}`);
    return response.json();
  };

  const { conversations: [{ id }] } = await call('GET', '');
  const sent = await call('POST', `/${id}/messages`, { text: 'Draft' });
  const ref = `${sent.origin}/${sent.seq}`;
  for (let i = 1; i <= 60; i++) {
    await call('PATCH', `/${id}/messages/${ref}`, { text: `Draft ${i}` });
    await call('POST', `/${id}/messages`, { text: 'A reply', ref, in_thread: true });
  }
}

/** A user of the app. It records what the page's WebSockets carry. */
class User extends Person {
  static async open(browser, name, origin) {
    const seen = { sockets: new Set(), tokens: new Set() };
    const routes = (page) => page.on('websocket', (socket) => {
      if (!socket.url().endsWith('/v1/ws')) return; // Vite has one too
      socket.on('close', () => seen.sockets.delete(socket));
      socket.on('framesent', ({ payload }) => {
        const { t, token } = JSON.parse(payload);
        if (t !== 'hello') return;
        seen.sockets.add(socket);
        seen.tokens.add(token);
      });
    });
    return Object.assign(await super.open(browser, name, `${origin}/?user=${name}`, { routes, enter: () => {} }), seen);
  }

  online(region = 'us-east') {
    return this.page.getByRole('status').filter({ hasText: `Connected to ${region}` }).waitFor();
  }

  async reload() {
    this.sockets.clear();
    await this.page.reload();
  }

  order() {
    return this.page.getByRole('button', { name: /^Order/ });
  }

  messageTexts() {
    return this.page.getByRole('listitem').allTextContents();
  }
}

test('the app chats through a token renewal, a failover and the return', async (t) => {
  const [development, production] = PARLEY_ORIGINS.split(',');
  execFileSync('npm', ['run', 'build'], options);
  await serve(t, development, '--dev');
  await serve(t, production);
  const [home, other] = [await startGateway(homeURL, 0), await startGateway(otherURL, 150)];
  const browser = await launch({ args: [`--host-resolver-rules=${home.rule},${other.rule}`] });
  t.after(() => browser.close());
  const users = [await User.open(browser, 'customer-1', development), await User.open(browser, 'customer-2', production)];
  const [buyer, seller] = users;
  [buyer.shownAs, seller.shownAs] = ['Buyer (US)', 'Seller (US)'];
  const all = (f) => Promise.all(users.map(f));

  await buyer.page.getByRole('button', { name: 'Place an order' }).click();
  await buyer.send('Is it in stock?');
  await seller.order().filter({ hasText: '2 unread' }).filter({ hasText: 'Is it in stock?' }).waitFor();
  await seller.order().click();
  await seller.order().filter({ hasNotText: 'unread' }).waitFor();
  const receipt = buyer.page.getByText('Seen by Seller (US)');
  await receipt.waitFor();
  await buyer.reload();
  await buyer.order().click();
  await receipt.waitFor();

  await seller.reload();
  await streamAnswer(production, 'customer-1');
  await seller.order().filter({ hasText: '61 unread' }).click();
  await eventually(async () => {
    assert.deepEqual((await seller.messageTexts()).slice(1), ['Buyer (US): Is it in stock?', 'Buyer (US): Draft 60']);
  });
  await seller.order().filter({ hasNotText: 'unread' }).waitFor();

  await buyer.send('Call 555-0100');
  await buyer.page.getByRole('alert').filter({ hasText: "Please don't share phone numbers." }).waitFor();

  // talk has everyone send a message, and waits until both pages show the same ones, each of them once.
  const sent = [];
  const talk = async (text) => {
    await all((user) => user.send(text));
    sent.push(...users.map(({ shownAs }) => `${shownAs}: ${text}`));
    await eventually(async () => {
      const [first, second] = await all((user) => user.messageTexts());
      assert.deepEqual(first, second);
      assert.match(first[0], /^Marketplace: Thanks for your order/, 'the history is shown');
      assert.deepEqual(first.slice(-sent.length).sort(), sent.toSorted());
      for (const { sockets } of users) assert.equal(sockets.size, 1, 'a page has one connection');
    });
  };
  await talk('hello');

  await all(async ({ tokens }) => {
    const before = tokens.size;
    await eventually(() => assert.ok(tokens.size > before, 'the token is renewed'));
  });
  await talk('with a new token');

  home.cut();
  await talk('during the failover');
  await all((user) => user.online('eu-west'));
  await seller.reload();
  await seller.order().click();
  await talk('after a reload without the first region');

  home.mend();
  await all((user) => user.online('us-east'));
  await talk('back home');

  await all(async ({ page }) => {
    const headers = { traceparent: `00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`, 'X-Requested-With': 'fetch' };
    const get = async ([url, init]) => (await fetch(url, init)).status;
    assert.equal(await page.evaluate(get, [`${homeURL}/v1/team`, { headers }]), 200);
    assert.equal(await page.getByRole('alert').textContent(), '');
  });
  await all((user) => user.leave());
});
