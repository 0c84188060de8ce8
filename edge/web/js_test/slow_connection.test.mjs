// The connection on networks that are slow, or that stop carrying frames.

import assert from 'node:assert/strict';
import test from 'node:test';
import { deflateRawSync } from 'node:zlib';
import { Connection } from '../../client/js/connection.mjs';
import { PIECES } from '../../client/js/pieces.mjs';
import { FakeTime, settle, sockets, welcome } from './fake.mjs';

/** Starts a connection. Its event streams are in `streams`, and answer pings unless `isStalled` is set. */
function start({ protocol = PIECES, cursors = () => ({}) } = {}) {
  const t = { time: new FakeTime(), net: sockets(), streams: [], heard: [], isStalled: false };
  const fetch = async (url, { body }) => {
    if (url.endsWith('/v1/stream')) {
      const chunks = new ReadableStream({
        start: (stream) => { t.streams.push((text) => stream.enqueue(Buffer.from(text))); },
      });
      return { ok: true, body: chunks };
    }
    if (t.isStalled) return new Promise(() => {});
    for (const line of body.split('\n')) t.streams.at(-1)(`data: {"t":"pong","re":${JSON.parse(line).id}}\n\n`);
    return { ok: true };
  };
  const on = { state() {}, welcome() {}, frame: (f) => t.heard.push(f.text), signedOut: assert.fail };
  const env = { ...t.time.env(), WebSocket: t.net.FakeSocket, DecompressionStream, fetch };
  t.connection = new Connection({ url: 'https://parley.test', token: 'token', cursors, on, env });
  t.connection.open();
  t.open = () => {
    Object.assign(t.net.last(), { protocol }).open();
    return t.net.last();
  };
  t.piece = (flags, bytes) => t.net.last().onmessage({ data: Uint8Array.of(flags, ...Buffer.from(bytes)).buffer });
  t.nextState = () => new Promise((resolve) => { on.state = resolve; });
  t.stateAfter = async (ms) => {
    await settle();
    await t.time.pass(ms);
    return t.connection.state;
  };
  return t;
}

const WELCOME = `data: ${JSON.stringify(welcome())}\n\n`;

test('a frame may take any time while its pieces arrive, but not once they stop', async () => {
  const t = start();
  const [{ id }] = t.open().take('hello');
  for (const letter of JSON.stringify(welcome({ re: id }))) {
    t.piece(0, letter);
    assert.equal(await t.stateAfter(9000), 'connecting');
  }
  t.piece(1, '');
  await t.nextState();
  t.connection.request({ t: 'send' }).catch(() => {});
  for (let i = 0; i < 30; i++) {
    t.piece(0, ' ');
    assert.equal(await t.stateAfter(3000), 'online');
  }
  assert.equal(await t.stateAfter(500), 'waiting');
});

test('progress frames keep a connection waiting for a relayed welcome, until they stop', async () => {
  const t = start();
  assert.equal(t.open().take('hello')[0].progress, true);
  for (let i = 0; i < 5; i++) {
    t.net.last().frame({ t: 'progress' });
    assert.equal(await t.stateAfter(9000), 'connecting');
  }
  assert.deepEqual(t.heard, []);
  assert.equal(await t.stateAfter(1000), 'waiting');
});

test('on an event stream, progress frames can precede a welcome or a refusal', async () => {
  const refusal = 'data: {"t":"error","re":1,"code":"unavailable","retry_ms":7000}\n\n';
  const t = start();
  for (const [answer, state] of [[refusal, 'waiting'], [WELCOME, 'online']]) {
    await t.net.last().drop();
    for (let i = 0; i < 3; i++) {
      t.streams.at(-1)('data: {"t":"progress"}\n\n');
      assert.equal(await t.stateAfter(9000), 'connecting');
    }
    t.streams.at(-1)(answer);
    assert.equal(await t.stateAfter(6000), state);
    await t.time.pass(1000);
  }
  assert.equal(t.streams.length, 2);
});

test('later frames and the close wait for a frame that is being decompressed', async () => {
  const t = start();
  await t.open().answer('hello', welcome());
  const compressed = deflateRawSync('{"t":"event","text":"très long"}');
  const closed = t.nextState();
  t.piece(2, compressed.subarray(0, 10));
  t.piece(3, compressed.subarray(10));
  t.net.last().frame({ t: 'event', text: 'short' });
  t.net.last().drop();
  await closed;
  assert.deepEqual(t.heard, ['très long', 'short']);
});

test('nothing is delivered after a damaged frame', async () => {
  const t = start();
  await t.open().answer('hello', welcome());
  const closed = t.nextState();
  t.piece(3, [255, 255]);
  t.net.last().frame({ t: 'event', text: 'later' });
  await closed;
  assert.deepEqual([await t.stateAfter(0), t.heard], ['waiting', []]);
});

test('the deadline grows only with a server that sends no pieces', async () => {
  for (const [protocol, deadlines] of [['parley.v1.json', [10, 20, 40]], [PIECES, [10, 10, 10]]]) {
    const t = start({ protocol });
    for (const seconds of deadlines) {
      await t.open().answer('hello', welcome());
      assert.equal(await t.stateAfter(seconds * 1000), 'online');
      assert.equal(await t.stateAfter(2000), 'connecting');
    }
  }
});

test('a large message has the time that it takes at 16 kbit/s', async () => {
  const t = start();
  await t.open().answer('hello', welcome());
  t.connection.request({ t: 'send', data: '語'.repeat(20_000) }).catch(() => {});
  assert.equal(await t.stateAfter(35_000), 'online');
  assert.equal(await t.stateAfter(5000), 'connecting');
});

test('a hello that was too slow gets smaller', async () => {
  const t = start({ cursors: (bytes) => ({ all: 'x'.repeat(Math.min(bytes, 20_000)) }) });
  t.open();
  await t.time.pass(5000);
  await t.net.last().drop(4001);
  await t.time.pass(500);
  assert.equal(t.open().take('hello')[0].cursors.all.length, 4096);
});

test('an event stream replaces WebSockets for as long as they carry nothing', async () => {
  const t = start();
  t.open();
  await t.time.pass(10_500);
  t.streams[0](WELCOME);
  assert.equal(await t.stateAfter(60_000), 'online');
  const mute = t.open();
  assert.deepEqual([await t.stateAfter(125_000), mute.closed, t.streams.length], ['online', true, 1]);
  await t.open().answer('ping', { t: 'error', code: 'unauthenticated' });
  await t.net.last().answer('hello', welcome());
  assert.deepEqual([t.connection.state, t.connection.socket.isStream], ['online', false]);
});

test('on an event stream, the bytes of a welcome are progress, and heartbeats are not', async () => {
  for (const [chunks, state] of [[['data: ', ' ', ' '], 'connecting'], [[':\n\n', ':', '\n\n'], 'waiting']]) {
    const t = start();
    await t.net.last().drop();
    for (const chunk of chunks) {
      t.streams[0](chunk);
      await t.stateAfter(3400);
    }
    assert.equal(t.connection.state, state);
  }
});

test('an event stream ends if its requests stall, although events arrive', async () => {
  const t = start();
  t.isStalled = true;
  await t.net.last().drop();
  t.streams[0](WELCOME);
  for (let i = 0; i < 6; i++) {
    assert.equal(await t.stateAfter(5000), 'online');
    t.streams[0]('data: {"t":"event"}\n\n');
  }
  assert.equal(await t.stateAfter(200), 'waiting');
});
