import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CHECK_EVERY } from '../static/js/direct/link.mjs';
import { ALWAYS_RELAY } from '../static/js/peer/ice.mjs';
import { CONV } from './fake.mjs';
import { apart, connect, deviceOn, linked } from './linked.mjs';

test('no address is gathered until the other side accepts, and no call is recorded', async () => {
  const { network, alice, bob } = await apart({ loss: 0.3, repeats: 0.2, jitter: 300 });
  alice.connect();
  await network.pass(20_000);
  assert.deepEqual([alice.title, bob.title], ['Waiting for bob to accept…', 'alice wants to connect directly']);
  assert.equal(network.connections.length, 0);
  await connect({ network, alice, bob });
  assert.deepEqual([alice.title, bob.title, bob.state], ['Connected directly', 'Connected directly', 'idle']);
  assert.deepEqual(network.log, []);
});

test('a request that is declined, canceled or ignored says so, and reveals nothing', async () => {
  const { network, alice, bob } = await apart();
  for (const [act, expected] of [
    [() => bob.link.end(), ['bob declined', '']],
    [() => alice.link.end(), ['', '']],
    [() => network.pass(60_000), ['bob didn’t answer', '']],
  ]) {
    alice.connect();
    await network.until(() => alice.link.invitation?.isDelivered);
    await act();
    await network.until(() => [alice, bob].every(({ link }) => link.state === 'ended'));
    assert.deepEqual([alice.title, bob.title], expected);
  }
  assert.equal(network.connections.length, 0);
});

test('two users who ask at once get one connection', async () => {
  const { network, alice, bob } = await apart();
  alice.connect();
  bob.connect();
  await network.until(() => [alice, bob].every(({ link }) => link.state === 'connected'));
  assert.equal(network.connections.length, 2);
});

test('an earlier connection is no consent to another device', async () => {
  const { network, alice, bob } = await linked();
  const laptop = await deviceOn(network, 'alice');
  laptop.connect();
  await network.until(() => laptop.link.state === 'ended');
  assert.deepEqual([laptop.title, bob.title],
    ['bob is already connected to another of your devices', 'Connected directly']);
  network.connections[1].become('disconnected');
  alice.isCut = true;
  laptop.connect();
  await network.until(() => laptop.link.invitation?.isDelivered);
  assert.equal(bob.link.state, 'incoming');
  assert.equal(network.connections.length, 2);
});

test('a relay is named when the path moves to it, and a missing one keeps the address hidden', async () => {
  const { network, alice, bob } = await linked();
  network.connections[0].candidateType = 'relay';
  await network.until(() => alice.title === 'Connected through a relay');
  alice.link.end();
  network.ice = { servers: [] };
  bob.store.set(ALWAYS_RELAY, true);
  alice.connect();
  await network.until(() => bob.link.state === 'incoming');
  bob.connect();
  await network.until(() => bob.link.problem);
  assert.equal(bob.link.state, 'incoming');
  assert.match(bob.link.problem, /No relay is available/);
  assert.equal(network.connections.length, 2);
});

test('a block closes the connection, also one that the device has missed', async () => {
  for (const isHeard of [true, false]) {
    const { network, alice, bob } = await linked();
    network.refusals.signal = { code: 'forbidden', message: 'Blocked.' };
    if (isHeard) bob.hears({ t: 'mark', conv: CONV, from: 'bob', upto: '', dm_settings: { blocked: true } });
    await network.pass(isHeard ? 100 : CHECK_EVERY + 100);
    assert.equal(bob.link.state, 'ended');
    assert.equal(network.connections[1].connectionState, 'closed');
    await network.until(() => alice.link.state === 'ended', 3000);
  }
});

test('channels that close without a word are a lost connection, and a hangup is not', async () => {
  const pair = await linked();
  const { network, alice, bob } = pair;
  alice.link.end();
  await network.pass(5000);
  assert.equal(bob.title, 'alice disconnected');
  await connect(pair);
  bob.link.invitation.end('hangup'); // as its peer does if the closed transport is noticed before the signal
  assert.equal(bob.title, 'alice disconnected');
  await network.until(() => alice.link.state === 'ended');
  await connect(pair);
  alice.channels[1].close();
  await network.pass(5000);
  assert.deepEqual([alice.title, bob.title], ['Connection lost', 'Connection lost']);
});
