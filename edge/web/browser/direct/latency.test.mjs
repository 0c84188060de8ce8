// Times each message on both of its paths between two distant regions. The direct path has the same delay as the link.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { launchForCalls, LINKS } from '../calls/calling.mjs';
import { connect, Connector, wan } from './connecting.mjs';
import { Hop } from './hop.mjs';

const DELAY = 93; // ms, half the round trip between us-east and ap-south in config/rtt.yaml
const WARM_UP = 10;
const MESSAGES = 100;

/** Runs in the page. It leads the connection through the hop, and records when a message passes, by its key. */
function instrument() {
  const times = { sent: {}, direct: {}, log: {} };
  window.times = times;
  const note = (path, type, data) => {
    const now = Date.now();
    const { t, key } = JSON.parse(data);
    if (t === type) times[path][key] ??= now;
  };
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor() {
      super({ bundlePolicy: 'max-bundle' }); // without the relays
      window.connection = this;
    }

    async addIceCandidate(init) {
      const [address, port] = / udp \d+ 127\.0\.0\.1 (\d+) /.exec(init.candidate) ?? [];
      if (!address) return;
      const moved = address.replace(/\d+ $/, `${await window.hopPort(Number(port))} `);
      await super.addIceCandidate({ ...init, candidate: init.candidate.replace(address, moved) });
    }

    createDataChannel(label, options) {
      const channel = super.createDataChannel(label, options);
      const send = channel.send.bind(channel);
      channel.addEventListener('message', ({ data }) => note('direct', 'send', data));
      channel.send = (data) => {
        note('sent', 'send', data); // the page sends here first, and to the server in the same task
        send(data);
      };
      return channel;
    }
  };
  window.WebSocket = class extends WebSocket {
    constructor(...args) {
      super(...args);
      this.addEventListener('message', ({ data }) => typeof data === 'string' && note('log', 'event', data));
    }
  };
}

const hop = new Hop(DELAY);
const browser = await launchForCalls();
after(() => Promise.all([browser.close(), hop.close()]));

const enter = (name) => Connector.open(browser, name, LINKS[name], {
  async routes(page) {
    await page.exposeFunction('hopPort', (port) => hop.portOf(port));
    await page.addInitScript(instrument);
  },
});

function summary(values) {
  const sorted = values.toSorted((a, b) => a - b);
  const at = (share) => sorted[Math.ceil(share * sorted.length) - 1];
  return `min ${sorted[0]} ms, p50 ${at(0.5)} ms, p90 ${at(0.9)} ms`;
}

test('each message takes both paths over the same distance, and is shown once', async (t) => {
  for (const ends of [['us-east', 'ap-south'], ['ap-south', 'us-east']]) await wan(...ends, '--delay', `${DELAY}ms`);
  const [alice, carol] = [await enter('alice'), await enter('carol')];
  await alice.start('carol');
  await carol.choose('alice');
  await connect(alice, carol);
  const texts = Array.from({ length: WARM_UP + MESSAGES }, (_, i) => `Message ${i}`);
  for (const [i, text] of texts.entries()) {
    await alice.field.fill(text);
    await alice.page.keyboard.press('Enter');
    await carol.page.waitForFunction((n) => {
      const keys = Object.keys(window.times.direct);
      return keys.length > n && keys.every((key) => window.times.log[key]);
    }, i, { polling: 150 }); // rarely, so that the test takes no CPU time from what it measures
  }
  await carol.receives(texts.at(-1));
  assert.deepEqual((await carol.page.locator('.bubble > p').allTextContents()).slice(-10), texts.slice(-10));

  const [{ sent }, { direct, log }] = await Promise.all([alice, carol].map((p) => p.page.evaluate(() => window.times)));
  const keys = Object.keys(sent).slice(WARM_UP);
  const between = (from, to) => keys.map((key) => to[key] - from[key]);
  assert.equal(keys.length, MESSAGES);
  for (const path of [direct, log]) assert.ok(Math.min(...between(sent, path)) >= DELAY - 2, 'a path is too short');
  t.diagnostic(`direct: ${summary(between(sent, direct))}`);
  t.diagnostic(`through the log: ${summary(between(sent, log))}`);
  t.diagnostic(`gain: ${summary(between(direct, log))}`);
  t.diagnostic(`the direct copy came first for ${between(direct, log).filter((ms) => ms > 0).length} of ${MESSAGES}`);
});
