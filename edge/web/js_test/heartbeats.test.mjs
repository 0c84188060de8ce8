// A connection to a server that sends heartbeats.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServerClock } from '../../client/js/clock.mjs';
import { Connection } from '../../client/js/connection.mjs';
import { FakeTime, sockets, welcome } from './fake.mjs';

/** Returns a connection whose first pings are answered. `page` has what it reports. */
async function start(page = {}) {
  const [time, net] = [new FakeTime(), sockets()];
  const connection = new Connection({
    url: 'https://chat.test',
    token: 'token',
    cursors: () => ({}),
    away: () => page.isAway,
    hidden: () => page.isHidden,
    on: { state: () => {}, welcome: () => {}, frame: assert.fail, signedOut: assert.fail },
    env: { ...time.env(), WebSocket: net.FakeSocket, fetch: () => new Promise(() => {}) },
  });
  connection.open();
  const socket = net.last();
  socket.open();
  const hello = await socket.answer('hello', welcome());
  await socket.pong();
  await time.pass(400);
  await socket.pong();

  const beatAfter = async (ms) => {
    await time.pass(ms);
    await socket.frame({ t: 'heartbeat', now: time.t });
  };
  await beatAfter(10_000);
  await socket.pong(); // it has reported its round trip
  return { connection, socket, time, page, hello, beatAfter };
}

for (const [isHidden, every] of [[false, 15_000], [true, 60_000]]) {
  test(`a client that asks for a heartbeat every ${every} ms sends nothing while they come`, async () => {
    const { connection, socket, hello, beatAfter } = await start({ isHidden, isAway: isHidden });
    for (let i = 0; i < 10; i++) await beatAfter(every + (i % 2) * 1000);
    assert.deepEqual([hello.heartbeat_ms, socket.sent, connection.state], [every, [], 'online']);
  });
}

test('a visible client leaves a silent connection within 27 s', async () => {
  const { socket, time, beatAfter } = await start();
  await beatAfter(15_000);
  await time.pass(26_000);
  assert.deepEqual([socket.take('ping').length, socket.closed], [1, false]);
  await time.pass(1000);
  assert.ok(socket.closed);
});

test('a connection that lacks heartbeats but answers pings stays', async () => {
  const { connection, socket, time } = await start();
  for (let i = 0; i < 5; i++) {
    await time.pass(16_500);
    await socket.answer('ping', { t: 'pong' });
  }
  assert.equal(connection.state, 'online');
});

test('heartbeats don’t keep a connection on which requests are lost', async () => {
  const { connection, socket, time, beatAfter } = await start();
  connection.check();
  await beatAfter(9000);
  await time.pass(1000);
  assert.ok(socket.closed);
});

test('a page that is hidden and shown again changes its heartbeats at once', async () => {
  const { connection, socket, page } = await start();
  for (const [isHidden, want] of [[true, [true, 60_000]], [true, [true, undefined]], [false, [undefined, 15_000]]]) {
    Object.assign(page, { isHidden, isAway: isHidden });
    connection.check();
    const ping = await socket.answer('ping', { t: 'pong' });
    assert.deepEqual([ping.away, ping.heartbeat_ms], want);
  }
});

test('a change of away that nobody has announced goes with the next heartbeat', async () => {
  const { socket, page, beatAfter } = await start();
  page.isAway = true;
  await beatAfter(15_000);
  assert.equal((await socket.answer('ping', { t: 'pong' })).away, true);
  await beatAfter(15_000);
  assert.deepEqual(socket.sent, []);
});

test('the clock follows the least delayed of the latest heartbeats', () => {
  const clock = new ServerClock();
  clock.add(0, 20, 5010);
  for (const [i, delay] of [300, 10, 80].entries()) clock.addHeartbeat(1000 * i + delay, 1000 * i + 5040);
  assert.equal(clock.offset, 5000, 'three may all be late');
  clock.addHeartbeat(4500, 9040);
  assert.equal(clock.offset, 5040);
});
