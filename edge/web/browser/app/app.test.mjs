// Two users chat in the example app. Alice has its development server, where React's strict mode mounts each component
// twice, and dave, who is new to Parley, has its production build.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { eventually, launch, Person } from '../person.mjs';
import { startGateway } from './gateway.mjs';

const { PARLEY_APP, PARLEY_READY, PARLEY_ORIGINS } = process.env;
const { regions, secret_file: secretFile } = JSON.parse(readFileSync(PARLEY_READY, 'utf8'));
const [homeURL, otherURL] = regions.map(({ nodes }) => nodes[0].url);
const options = {
  cwd: PARLEY_APP,
  env: { ...process.env, VITE_PARLEY_URL: homeURL, PARLEY_SECRET_FILE: secretFile, TOKEN_LIFETIME: '20s' },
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
  const users = [await User.open(browser, 'alice', development), await User.open(browser, 'dave', production)];
  const all = (f) => Promise.all(users.map(f));

  // talk has everyone send a message, and waits until both pages show the same ones, each of them once.
  const sent = [];
  const talk = async (text) => {
    await all((user) => user.send(text));
    sent.push(...users.map(({ name }) => `${name}: ${text}`));
    await eventually(async () => {
      const [first, second] = await all((user) => user.messageTexts());
      assert.deepEqual(first, second);
      assert.match(first[0], /^alice: Welcome to Parley/, 'the history is shown');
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
