// The connection: signing in, being lost, and where to go then.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServerClock } from '../../client/js/clock.mjs';
import { Connection } from '../../client/js/connection.mjs';
import { CONV, conversation, event, FakeTime, settle, sockets, Tab, US, welcome } from './fake.mjs';

test('the token goes out in hello and nowhere else', async () => {
  const t = await Tab.start();
  assert.deepEqual([t.socket.url, t.socket.protocol], ['wss://parley.test/v1/ws', 'parley.v1.json']);
  await t.socket.drop();
  await t.time.pass(1000);
  t.socket.open();
  const [hello] = t.socket.take('hello');
  assert.deepEqual([hello.token, hello.device], ['secret', 'web']);
});

test('a token that is not good leads to the sign-in form, without another try', async () => {
  for (const [how, why] of [
    [(t) => t.socket.drop(4001, 'the token has expired'), 'the token has expired'],
    [(t) => t.socket.drop(4005), 'this session was signed out'],
    [async (t) => {
      await t.socket.drop();
      await t.time.pass(1000);
      t.socket.open();
      await t.socket.answer('hello', { t: 'error', code: 'unauthenticated', message: 'token: expired' });
    }, 'token: expired'],
  ]) {
    const t = await Tab.start();
    await how(t);
    const made = t.net.all.length;
    await t.time.pass(120_000);
    assert.deepEqual([t.signedOut, t.net.all.length], [[why], made]);
  }
});

test('a hello that came too late is said again', async () => {
  const t = await Tab.start();
  await t.socket.drop();
  await t.time.pass(1000);
  t.socket.open();
  await t.socket.drop(4001, 'no valid hello in time');
  await t.time.pass(5000);
  await t.online();
  assert.deepEqual([t.client.connection.state, t.signedOut], ['online', []]);
});

test('goaway names the wait', async () => {
  const t = await Tab.start();
  await t.socket.frame({ t: 'goaway', reason: 'drain', retry_ms: 5000 });
  await t.socket.drop(1012);
  assert.deepEqual([t.client.connection.state, t.client.connection.reason], ['waiting', 'drain']);
  await t.time.pass(4900);
  assert.equal(t.net.all.length, 1);
  await t.time.pass(200);
  assert.equal(t.net.all.length, 2);
});

test('tries grow further apart with the outage, and start over after it', async () => {
  const t = await Tab.start();
  let outage = 0;
  const lose = async () => {
    await t.socket.drop();
    const wait = t.client.connection.retryAt - t.time.t;
    assert.equal(Math.round(wait), Math.round(0.75 * Math.min(30_000, Math.max(500, outage / 4))), `after ${outage} ms`);
    await t.time.pass(wait);
    outage += wait;
  };
  while (outage < 200_000) await lose();
  for (let node = 0; node < 3; node++) { // which restart one after the other
    await t.online();
    outage = 0;
    await lose();
    await lose();
  }
});

test('a node gone silent is left after an unanswered ping', async () => {
  const t = await Tab.start();
  await t.time.pass(60_000);
  assert.equal(t.net.all[0].closed, true);
  assert.ok(t.net.all.length > 1);
});

// sending is a tab that has just sent a message, on a connection whose first pings are answered.
async function sending() {
  const t = await Tab.start();
  await t.open();
  t.pong = async () => {
    for (const { id } of t.socket.take('ping')) await t.socket.frame({ t: 'pong', re: id });
  };
  t.send = async () => {
    await t.time.pass(2000);
    await t.pong();
    t.client.send(CONV, { text: 'hello' });
    await settle();
  };
  await t.send();
  return t;
}

test('an unanswered send leads to a probe, and then to another connection within 4 s', async () => {
  const t = await sending();
  for (const seq of [4, 5]) { // the second hang costs no more than the first
    const hung = t.socket;
    const [{ key }] = hung.take('send');
    await t.time.pass(1000);
    assert.equal(hung.take('ping').length, 1);
    await t.time.pass(2500);
    assert.deepEqual([hung.closed, t.client.connection.state], [true, 'waiting']);
    await t.time.pass(500);
    await t.online();
    assert.equal((await t.socket.answer('send', { t: 'sent', conv: CONV, origin: US, seq, ts: seq, n: 0 })).key, key);
    await t.send();
  }
});

test('a link that takes a second each way is kept while a send waits', async () => {
  const t = await sending();
  for (let i = 0; i < 10; i++) {
    await t.time.pass(3000);
    await t.pong();
  }
  assert.deepEqual([t.net.all.length, t.client.connection.state], [1, 'online']);
});

test('an overloaded node gets more time after each reconnect', async () => {
  const t = await sending();
  for (const silence of [3500, 6000]) {
    await t.time.pass(silence - 1);
    assert.equal(t.client.connection.state, 'online');
    await t.time.pass(501);
    await t.online();
  }
  for (let i = 0; i < 3; i++) {
    await t.time.pass(8000);
    await t.pong();
  }
  assert.deepEqual([t.net.all.length, t.client.connection.state], [3, 'online']);
});

test('a WebSocket that does not open is given up early, but only once', async () => {
  const t = await Tab.start();
  await t.socket.drop();
  await t.time.pass(500 + 2500 + 1000);
  assert.deepEqual(t.net.all.map(({ closed }) => closed), [true, true, false]);
  await t.time.pass(3500);
  await t.online();
  assert.deepEqual([t.net.all.length, t.client.connection.state], [3, 'online']);
});

test('the clock trusts the shortest round trip', () => {
  const clock = new ServerClock();
  clock.add(1000, 1200, 6150); // lopsided: the true offset is 5000
  clock.add(2000, 2010, 7005);
  clock.add(3000, 3300, 8290);
  assert.deepEqual([clock.rtt, clock.offset], [300, 5000]);
  for (let i = 0; i < 8; i++) clock.add(4000, 4100, 9070);
  assert.equal(clock.offset, 5020, 'the good one has aged out');
});

const REGIONS = { region: 'us-east', regions: [{ name: 'us-east', url: 'https://us-east.test' }, { name: 'eu-west', url: 'https://eu-west.test' }] };

// away has a page of us-east, which does not answer, connected to eu-west.
async function away(home = 'us-east') {
  const time = new FakeTime();
  const net = sockets();
  const t = { time, net, ready: false, distance: 80 };
  t.connection = new Connection({
    url: 'https://us-east.test', token: 'token', cursors: () => ({}),
    on: { state: () => {}, welcome: () => {}, frame: () => {}, signedOut: () => {} },
    env: { ...time.env(), WebSocket: net.FakeSocket, fetch: async (url, { mode }) => {
      if (mode === 'same-origin') throw new TypeError('Failed to fetch'); // as for a page of another origin
      if (url === 'https://eu-west.test/v1/locate') await new Promise((resolve) => { time.env().setTimeout(resolve, t.distance); });
      if (url.endsWith('/v1/locate')) return { status: 200, json: async () => REGIONS };
      assert.equal(url, 'https://us-east.test/readyz?dns');
      return { status: t.ready ? 200 : 503, json: async () => { throw new Error('not JSON'); } };
    } },
  });
  t.online = async (region) => {
    net.last().open();
    await net.last().answer('hello', welcome({ region, home }));
    const socket = net.last();
    const { send } = socket;
    socket.send = (data) => { // a node that answers pings
      const frame = JSON.parse(data);
      if (frame.t === 'ping') settle().then(() => socket.onmessage?.({ data: JSON.stringify({ t: 'pong', re: frame.id }) }));
      else send.call(socket, data);
    };
    await socket.frame({ t: 'pong', re: socket.take('ping')[0].id });
  };
  t.hosts = () => net.all.map((s) => new URL(s.url).host.split('.')[0]);
  t.lose = async () => {
    await net.last().drop();
    await time.pass(t.connection.retryAt - time.t);
  };
  t.connection.open();
  await t.online('us-east');
  await t.lose();
  assert.deepEqual(t.hosts(), ['us-east', 'us-east'], 'it may merely have lost a node');
  await t.lose();
  assert.deepEqual(t.hosts(), ['us-east', 'us-east', 'eu-west']);
  await t.online('eu-west');
  return t;
}

test('a region that does not answer is left for another, and returned to when it is ready', async () => {
  const t = await away();
  await t.time.pass(35_000);
  assert.equal(t.hosts().length, 3, 'as long as it is not ready, nothing changes');
  t.ready = true;
  for (let i = 0; i < 7; i++) await t.time.pass(1000);
  assert.deepEqual(t.hosts().slice(3), ['us-east']);
  await t.online('us-east');
  assert.deepEqual([t.connection.state, t.connection.places.away], ['online', false]);
});

test('a client in its home region returns only to a host that is clearly nearer', async () => {
  const t = await away('eu-west');
  Object.assign(t, { ready: true, distance: 9 });
  await t.time.pass(60_000);
  assert.deepEqual(t.hosts().slice(3), []);
  t.distance = 80;
  for (let i = 0; i < 15; i++) await t.time.pass(1000);
  assert.equal(t.hosts()[3], 'us-east');
});

test('who cannot be taken home is told so, and what they write is sent when they can be', async () => {
  const t = await Tab.start();
  await t.open();
  await t.socket.drop();
  t.client.send(CONV, { text: 'hello' });
  await t.time.pass(1000);
  t.socket.open();
  await t.socket.answer('hello', { t: 'error', code: 'unavailable', message: 'your home region, eu-west, cannot be reached', retry_ms: 1000 });
  assert.deepEqual([t.client.connection.state, t.client.connection.reason], ['waiting', 'your home region, eu-west, cannot be reached']);
  await t.time.pass(1000);
  await t.online();
  assert.equal(t.socket.take('send')[0].text, 'hello');
});

test('one that is ready but does not serve is returned to ever more seldom', async () => {
  const t = await away();
  t.ready = true;
  const returns = [];
  for (let i = 0; i < 3; i++) {
    const began = t.time.t;
    while (t.hosts().at(-1) === 'eu-west') await t.time.pass(1000);
    returns.push(t.time.t - began);
    while (t.hosts().at(-1) !== 'eu-west') await t.lose();
    await t.online('eu-west');
  }
  assert.deepEqual(returns, [12_000, 22_000, 42_000], 'and a moment to see how far both are');
});

test('a device without a network says nothing of the regions', async () => {
  const t = await away();
  t.connection.network(false);
  for (let i = 0; i < 3; i++) {
    assert.deepEqual([t.connection.state, t.connection.reason], ['waiting', 'this device is offline']);
    await t.time.pass(t.connection.retryAt - t.time.t);
    await t.net.last().drop();
  }
  t.connection.network(true);
  assert.deepEqual(new Set(t.hosts().slice(2)), new Set(['eu-west']));
  await t.online('eu-west');
  assert.equal(t.connection.state, 'online');
});

test('leaves a region that a goaway omits, and returns once it passes the DNS check', async () => {
  const t = await away();
  t.ready = true;
  while (t.hosts().at(-1) !== 'us-east') await t.time.pass(1000);
  await t.online('us-east');

  t.ready = false;
  await t.net.last().frame({ t: 'goaway', retry_ms: 100, regions: [{ name: 'eu-west', url: 'https://eu-west.test' }] });
  await t.lose();
  assert.equal(t.hosts().at(-1), 'eu-west');
  await t.online('eu-west');
  for (let i = 0; i < 120; i++) await t.time.pass(1000);
  assert.equal(t.hosts().at(-1), 'eu-west');

  t.ready = true;
  for (let i = 0; i < 120 && t.hosts().at(-1) !== 'us-east'; i++) await t.time.pass(1000);
  assert.equal(t.hosts().at(-1), 'us-east');
  t.connection.close();
});

test('a goaway names the regions to go to', async () => {
  const t = await Tab.start();
  await t.socket.frame({ t: 'goaway', reason: 'drain', retry_ms: 0, regions: [
    { name: 'odd', url: 'javascript:1' }, { name: 'us-east', url: 'https://us-east.test' }, { name: 'eu-west', url: 'https://eu-west.test:8443/' },
  ] });
  await t.socket.drop(1012);
  await t.time.pass(0);
  await t.socket.drop();
  await t.time.pass(2000);
  assert.equal(t.socket.url, 'wss://eu-west.test:8443/v1/ws');
});

// misrouted has a page whose name leads to us-east, 90 ms away. eu-west is 10 ms away, and ap-south too far from us-east to be near.
async function misrouted(better, pingMs = 90) {
  const time = new FakeTime();
  const net = sockets();
  const asked = new Set();
  const located = { region: 'us-east', regions: [
    { name: 'us-east', url: 'https://us-east.test' }, { name: 'eu-west', url: 'https://eu-west.test', rtt_ms: 85 }, { name: 'ap-south', url: 'https://ap-south.test', rtt_ms: 200 },
  ] };
  const connection = new Connection({
    url: 'https://chat.test', token: 'token', cursors: () => ({}),
    on: { state: () => {}, welcome: () => {}, frame: () => {}, signedOut: () => {} },
    env: { ...time.env(), WebSocket: net.FakeSocket, fetch: async (url) => {
      const { host } = new URL(url);
      asked.add(host);
      await new Promise((resolve) => { time.env().setTimeout(resolve, host === 'eu-west.test' ? 10 : 90); });
      return { status: 200, json: async () => located };
    } },
  });
  connection.open();
  net.last().open();
  await net.last().answer('hello', welcome({ region: 'us-east', ...better && { better } }));
  for (const wait of better ? [] : [pingMs, 400]) {
    await time.pass(wait);
    await net.last().pong();
  }
  return { time, net, asked, connection };
}

test('a page whose pings are quick measures nothing, and reports their round trip', async () => {
  const t = await misrouted(undefined, 15);
  t.asked.clear();
  await t.time.pass(17_500);
  assert.deepEqual([t.net.last().take('ping')[0].rtt, [...t.asked]], [{ 'us-east': 15 }, []]);
});

test('a page that was sent to the wrong region tells the distances and moves to the nearest one', async () => {
  for (const [better, after] of [[undefined, 9510], [{ name: 'eu-west', url: 'https://eu-west.test' }, 0]]) {
    const t = await misrouted(better);
    await t.time.pass(after - 1);
    assert.equal(t.net.all.length, 1);
    await t.time.pass(1000);
    const ping = t.net.all[0].take('ping').find((frame) => frame.rtt);
    assert.deepEqual(ping.rtt, { 'us-east': 90, 'eu-west': 10 });
    await t.net.all[0].frame({ t: 'pong', re: ping.id });
    assert.deepEqual([t.net.last().url, t.asked.has('ap-south.test')], ['wss://eu-west.test/v1/ws', false]);
  }
});

// streaming is the server of an event stream. The test sends its frames with event(), and answers what is in posted.
function streaming() {
  const t = { lines: [], waits: null, posted: [], aborted: false };
  t.event = (frame) => {
    t.lines.push(`event: ${frame.t}\ndata: ${JSON.stringify(frame)}\n\n`);
    t.waits?.();
  };
  const read = async () => {
    while (t.lines.length === 0) await new Promise((resolve) => { t.waits = resolve; });
    return { done: false, value: new TextEncoder().encode(t.lines.shift()) };
  };
  t.fetch = async (url, { body, signal } = {}) => {
    if (url === 'https://parley.test/v1/stream') {
      signal.addEventListener('abort', () => { t.aborted = true; });
      t.event(welcome());
      return { ok: true, body: { getReader: () => ({ read }) } };
    }
    if (!url.startsWith('https://parley.test/v1/stream/')) throw new Error('nobody there');
    for (const frame of body.split('\n').map((line) => JSON.parse(line))) {
      if (frame.t === 'ping') t.event({ t: 'pong', re: frame.id, now: 0 });
      else t.posted.push(frame);
    }
    return { ok: true };
  };
  return t;
}

// blocked is a client that an event stream serves, because a WebSocket could not be opened.
async function blocked() {
  const time = new FakeTime();
  const t = { time, net: sockets(), stream: streaming(), heard: [] };
  t.connection = new Connection({
    url: 'https://parley.test', token: 'token', cursors: () => ({ [CONV]: `${US}:${t.heard.length}` }),
    on: { state: () => {}, welcome: () => {}, frame: ({ seq }) => t.heard.push(seq), signedOut: () => {} },
    env: { ...time.env(), WebSocket: t.net.FakeSocket, fetch: t.stream.fetch },
  });
  t.connection.open();
  await t.net.last().drop();
  assert.equal(t.connection.state, 'online');
  return t;
}

test('a client on an event stream continues on a WebSocket as soon as one can be opened, and misses nothing', async () => {
  const { time, net, stream, heard, connection } = await blocked();
  await time.pass(60_000);
  assert.equal(net.all.length, 2);
  await net.last().drop();
  await time.pass(119_000);
  assert.deepEqual([net.all.length, connection.state, stream.aborted], [2, 'online', false], 'where they are blocked, the stream stays');
  await time.pass(1000);
  assert.equal(net.all.length, 3);
  const answer = connection.request({ t: 'info', conv: CONV });
  net.last().open();
  await time.pass(1000);
  assert.deepEqual(net.last().sent, [], 'it waits for what is under way');
  stream.event(event(US, 1, 10));
  stream.event({ ...conversation(), re: stream.posted[0].id });
  assert.equal((await answer).id, CONV);
  await time.pass(50);
  const hello = await net.last().answer('hello', welcome());
  assert.deepEqual([hello.cursors, stream.aborted, connection.state], [{ [CONV]: `${US}:1` }, true, 'online']);
  stream.event(event(US, 2, 20)); // too late
  await net.last().frame(event(US, 2, 20));
  assert.deepEqual(heard, [1, 2]);
});

test('in a new network, a client on an event stream tries a WebSocket at once', async () => {
  const { time, net, connection } = await blocked();
  connection.network(true);
  connection.network(true);
  assert.equal(net.all.length, 2);
  net.last().open();
  await time.pass(1000);
  assert.equal(net.last().take('hello').length, 1);
});

test('a listener may close the connection while it switches to a WebSocket', async () => {
  const { time, net, connection } = await blocked();
  connection.network(true);
  connection.on.state = () => connection.close();
  net.last().open();
  await time.pass(1000);
  assert.deepEqual([connection.state, net.last().sent, time.timers.size], ['closed', [], 0]);
});
