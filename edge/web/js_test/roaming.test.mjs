// The JavaScript client's choice of region, while its tokens expire.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../../client/js/index.mjs';
import { FakeTime, settle, sockets, welcome } from './fake.mjs';

const [OWN, OTHER] = ['parley.test', 'eu.parley.test'];
const REGIONS = { [OWN]: 'us-east', [OTHER]: 'eu-west' };

/**
 * Starts a client in two regions.
 * @param {Record<string, number>} rtt ms by host; the test may change them, and Infinity is an outage
 * @param {{home?: string, lifetime?: number, reports?: object[]}} [options] the user's region, the ms after which a token
 *   expires, and a list that gets the round trips in pings
 * @returns {Promise<(ms: number) => Promise<string>>} lets time pass, and returns the host of the latest connection
 */
async function start(rtt, { home = 'us-east', lifetime = Infinity, reports = [] } = {}) {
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
  const { connection } = new Client(/** @type {any} */ ({ url: `https://${OWN}`, token: () => 'secret', env }));
  await settle();
  const host = () => new URL(net.last().url).host;
  return async (ms) => {
    for (const end = time.t + ms; time.t < end; await time.pass(500)) {
      const socket = net.last();
      if (connection.state === 'waiting') continue;
      if (rtt[host()] === Infinity) await socket.drop();
      else if (connection.state === 'connecting') {
        socket.open();
        await socket.answer('hello', welcome({ region: host() === OWN ? 'us-east' : 'eu-west', home }));
      } else if (time.t - connection.since >= lifetime) await socket.drop(4001, 'the token has expired');
      else {
        for (const ping of socket.take('ping')) {
          if (ping.rtt) reports.push({ at: host(), ...ping.rtt });
          await socket.frame({ t: 'pong', re: ping.id, now: time.t });
        }
      }
    }
    return host();
  };
}

test('after an outage, the client returns to its home region if that is no farther away', async () => {
  for (const { own, home, want } of [
    { own: 40, home: 'us-east', want: OWN },
    { own: 41, home: 'us-east', want: OTHER },
    { own: 30, home: 'eu-west', want: OTHER },
  ]) {
    const rtt = { [OWN]: own, [OTHER]: 30 };
    const pass = await start(rtt, { home });
    await pass(1000);
    rtt[OWN] = Infinity;
    assert.equal(await pass(15_000), OTHER);
    rtt[OWN] = own;
    assert.equal(await pass(30_000), want, `${own} ms, home ${home}`);
  }
});

test('token renewals postpone neither the move to a nearer region nor the return', async () => {
  const rtt = { [OWN]: 100, [OTHER]: 30 };
  const pass = await start(rtt, { lifetime: 8000 });
  assert.equal(await pass(20_000), OTHER);
  rtt[OWN] = 3;
  assert.equal(await pass(280_000), OTHER);
  assert.equal(await pass(40_000), OWN);
});

test('the client reports its round trips before it returns to a nearer region', async () => {
  const rtt = { [OWN]: 3, [OTHER]: 90 };
  /** @type {object[]} */
  const reports = [];
  const pass = await start(rtt, { reports });
  await pass(1000);
  rtt[OWN] = Infinity;
  assert.equal(await pass(15_000), OTHER);
  rtt[OWN] = 3;
  assert.equal(await pass(30_000), OWN);
  assert.deepEqual(reports[0], { at: OTHER, 'us-east': 3, 'eu-west': 90 });
});
