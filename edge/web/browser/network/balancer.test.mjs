// A first visit during an upgrade, through a load balancer that speaks HTTP/1.1.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { after, test } from 'node:test';
import { DESK, launch, PATIENCE } from '../person.mjs';

const { PARLEY_PAGE } = process.env;
const VERSION = /\/s\/[0-9a-f]{20}\//g;
const HEADERS = ['Content-Type', 'Cache-Control', 'Content-Security-Policy'];

const browser = await launch();
after(() => browser.close());

const [real] = (await (await fetch(PARLEY_PAGE)).text()).match(VERSION);
const versions = [real, `/s/${'0'.repeat(20)}/`];

/**
 * Responds as a node with built-in accounts, whose files have one of the versions.
 * @param {string} version
 * @param {string} path
 * @param {import('node:http').ServerResponse} response
 */
async function serve(version, path, response) {
  if (path === '/v1/login') {
    response.writeHead(200, { 'Content-Type': 'application/json' }).end('{"accounts":true}');
    return;
  }
  const answer = await fetch(PARLEY_PAGE + path.replace(VERSION, (asked) => (asked === version ? real : '/s/other/')));
  response.writeHead(answer.status, Object.fromEntries(HEADERS.map((name) => [name, answer.headers.get(name)])));
  if (path !== '/') response.end(Buffer.from(await answer.arrayBuffer()));
  else response.end((await answer.text()).replace(VERSION, version).replace('"accounts" content="', '$&on'));
}

test('the sign-in page loads although the requests for each file alternate between two releases', async (t) => {
  const turns = new Map();
  const balancer = createServer(({ url }, response) => {
    turns.set(url, (turns.get(url) ?? url.length) + 1);
    serve(versions[turns.get(url) % 2], url, response).catch(() => response.destroy());
  });
  await once(balancer.listen(0, '127.0.0.1'), 'listening');
  const page = await browser.newPage(DESK);
  t.after(() => page.close().then(() => balancer.close().closeAllConnections()));

  await page.goto(`http://127.0.0.1:${balancer.address().port}`, { waitUntil: 'commit' });
  await page.locator('input[type="password"]').waitFor({ timeout: PATIENCE });
});
