// The JavaScript client's choice of region, while its tokens expire.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../client/js/index.mjs';
import { Client as PageClient } from '../static/js/state/client.mjs';
import { Store } from '../static/js/state/store.mjs';
import { FakeTime, settle, sockets, welcome } from './fake.mjs';

const [OWN, OTHER] = ['parley.test', 'eu.parley.test'];
const REGIONS = { [OWN]: 'us-east', [OTHER]: 'eu-west' };

/** @param {any} env */
const connectLibrary = (env) => new Client(/** @type {any} */ ({ url: `https://${OWN}`, token: () => 'secret', env }));

/** @param {any} env */
function connectPage(env) {
  const on = { changed() {} };
  const client = new PageClient({ url: `https://${OWN}`, token: 'secret', store: new Store(), on, env });
  client.start();
  return client;
}

/**
 * Starts a client in two regions.
 * @param {Record<string, number>} rtt ms by host; the test may change them, and Infinity is an outage
 * @param {{home?: string, lifetime?: number, reports?: object[], connect?: (env: any) => any}} [options] the user's
 *   region, the ms after which a token expires, a list that gets the round trips in pings, and what makes the client
 * @returns {Promise<{pass: (ms: number) => Promise<string>, client: any, net: any}>} `pass` lets time pass, and
 *   returns the host of the latest connection
 */
async function start(rtt, { home = 'us-east', lifetime = Infinity, reports = [], connect = connectLibrary } = {}) {
  const [time, net] = [new FakeTime(), sockets()];
  /** @param {string} url */
  async function fetch(url) {
    const { host } = new URL(url);
    if (rtt[host] === Infinity) throw new Error('refused');
    await new Promise((resolve) => { time.env().setTimeout(resolve, rtt[host]); });
    const regions = Object.entries(REGIONS).map(([at, name]) => ({ name, url: `https://${at}` }));
    return { status: 200, json: async () => ({ region: regions.find((region) => region.url.endsWith(`/${host}`))?.name, regions }) };
  }
  const env = { ...time.env(), WebSocket: net.FakeSocket, fetch };
  const client = connect(env);
  const { connection } = client;
  await settle();
  const host = () => new URL(net.last().url).host;
  const pass = async (/** @type {number} */ ms) => {
    for (const end = time.t + ms; time.t < end; await time.pass(500)) {
      const socket = net.last();
      if (connection.state === 'waiting') continue;
      if (rtt[host()] === Infinity) await socket.drop();
      else if (connection.state === 'connecting') {
        socket.open();
        await socket.answer('hello', welcome({ region: host() === OWN ? 'us-east' : 'eu-west', home }));
      } else if (time.t - connection.since >= lifetime) await socket.drop(4001, 'the token has expired');
      else {
        for (const [re, { type }] of [...connection.requests]) { // what a page asks by itself
          if (type !== 'ping' && type !== 'search') await socket.frame({ t: 'error', re, code: 'unsupported' });
        }
        for (const ping of socket.take('ping')) {
          if (ping.rtt) reports.push({ at: host(), ...ping.rtt });
          await socket.frame({ t: 'pong', re: ping.id, now: time.t });
        }
      }
    }
    return host();
  };
  return { pass, client, net };
}

test('after an outage, the client returns to its home region if that is no farther away', async () => {
  for (const { own, home, want } of [
    { own: 40, home: 'us-east', want: OWN },
    { own: 41, home: 'us-east', want: OTHER },
    { own: 30, home: 'eu-west', want: OTHER },
  ]) {
    const rtt = { [OWN]: own, [OTHER]: 30 };
    const { pass } = await start(rtt, { home });
    await pass(1000);
    rtt[OWN] = Infinity;
    assert.equal(await pass(15_000), OTHER);
    rtt[OWN] = own;
    assert.equal(await pass(30_000), want, `${own} ms, home ${home}`);
  }
});

test('token renewals postpone neither the move to a nearer region nor the return', async () => {
  const rtt = { [OWN]: 100, [OTHER]: 30 };
  const { pass } = await start(rtt, { lifetime: 8000 });
  assert.equal(await pass(20_000), OTHER);
  rtt[OWN] = 3;
  assert.equal(await pass(280_000), OTHER);
  assert.equal(await pass(40_000), OWN);
});

test('the client reports its round trips before it returns to a nearer region', async () => {
  const rtt = { [OWN]: 3, [OTHER]: 90 };
  /** @type {object[]} */
  const reports = [];
  const { pass } = await start(rtt, { reports });
  await pass(1000);
  rtt[OWN] = Infinity;
  assert.equal(await pass(15_000), OTHER);
  rtt[OWN] = 3;
  assert.equal(await pass(30_000), OWN);
  assert.deepEqual(reports[0], { at: OTHER, 'us-east': 3, 'eu-west': 90 });
});

test('a briefly slow network neither moves the client nor makes it report a nearer region', async () => {
  for (const [near, far] of [[OWN, OTHER], [OTHER, OWN]]) {
    for (let firstSlow = 0; firstSlow <= 10; firstSlow++) {
      const rtt = { [near]: 20, [far]: 110 };
      /** @type {any[]} */
      const reports = [];
      let requests = -Infinity;
      /** @param {any} env */
      const connect = (env) => connectLibrary({
        ...env,
        async fetch(/** @type {string} */ url) {
          const isSlow = requests >= firstSlow && requests < firstSlow + 4;
          requests++;
          if (isSlow) await new Promise((resolve) => { env.setTimeout(resolve, 500); });
          return env.fetch(url);
        },
      });
      const { pass } = await start(rtt, { reports, connect });
      assert.equal(await pass(near === OWN ? 5000 : 325_000), near); // just before it measures

      requests = 0;
      reports.length = 0;
      for (let i = 0; i < 10; i++) assert.equal(await pass(5000), near, `slow from request ${firstSlow}`);
      assert.ok(requests > 0);
      const [here, there] = near === OWN ? ['us-east', 'eu-west'] : ['eu-west', 'us-east'];
      assert.deepEqual(reports.filter((report) => report[there] < report[here]), []);
    }
  }
});

test('no request fails because the client moves to a nearer region, or returns', async () => {
  const rtt = { [OWN]: 100, [OTHER]: 30 };
  const { pass, client, net } = await start(rtt, { connect: connectPage });
  for (const { from, to, due } of [{ from: OWN, to: OTHER, due: 10_000 }, { from: OTHER, to: OWN, due: 320_000 }]) {
    await pass(due);
    const pending = client.request({ t: 'search' });
    assert.equal(await pass(60_000), from);
    await net.last().answer('search', { t: 'results' });
    assert.equal((await pending).t, 'results');

    assert.equal(await pass(1), to);
    assert.equal(client.connection.state, 'connecting');
    const held = client.request({ t: 'search' });
    await pass(1);
    await net.last().answer('search', { t: 'results' });
    assert.equal((await held).t, 'results');
    rtt[OWN] = 3;
  }
});

test('the requests that a move has held fail with the new connection', async () => {
  const { pass, client, net } = await start({ [OWN]: 100, [OTHER]: 30 }, { connect: connectPage });
  for (let steps = 0; await pass(1) === OWN; steps++) assert.ok(steps < 60, 'it has not moved in 30 s');

  const held = assert.rejects(client.request({ t: 'search' }), { code: 'lost' });
  net.last().open();
  await net.last().drop();
  await held;
});
