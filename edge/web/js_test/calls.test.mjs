import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ALWAYS_RELAY } from '../static/js/peer/ice.mjs';
import { peerOf } from '../static/js/state/calls.mjs';
import { itemsOf, lastWords } from '../static/js/state/items.mjs';
import { conversation, EU, event, Tab, US } from './fake.mjs';
import { Network, RELAY } from './peers.mjs';

async function setUp(options) {
  const network = new Network(options);
  return { network, alice: await network.device('alice'), bob: await network.device('bob') };
}

async function ringing(options, isVideo = false) {
  const world = await setUp(options);
  world.alice.dial(isVideo);
  await world.network.until(() => world.bob.state === 'incoming' && world.alice.state === 'ringing');
  return world;
}

const connected = ({ network, alice, bob }) => (
  network.until(() => alice.state === 'connected' && bob.state === 'connected'));

async function talking(options, isVideo = false) {
  const world = await ringing(options, isVideo);
  world.bob.call.join(isVideo);
  await connected(world);
  return world;
}

test('neither side gathers an address, and the callee opens no device, before the callee accepts', async () => {
  const world = await ringing({}, true);
  const { network, alice, bob } = world;
  await network.pass(20_000);
  assert.deepEqual([network.connections, bob.media.tracks], [[], []]);
  bob.call.join(false);
  await connected(world);
  assert.deepEqual([alice.media.live, bob.media.live], [['audio', 'video'], ['audio']]);
});

test('a call on a bad network connects, and ends with its length in the log and all devices off', async () => {
  for (let seed = 1; seed <= 5; seed++) {
    const { network, alice, bob } = await talking({ seed, loss: 0.3, repeats: 0.2, jitter: 800 }, true);
    await network.pass(10_000);
    const { seconds } = bob.call;
    bob.call.hangUp();
    await network.until(() => alice.state === 'idle');
    assert.deepEqual(network.log.slice(0, 3), ['alice started', 'alice answered', `bob ended ${seconds}`]);
    assert.deepEqual([...alice.media.live, ...bob.media.live], []);
    assert.deepEqual(network.connections.map((c) => c.connectionState), ['closed', 'closed']);
  }
});

test('each way in which a call is not answered has its sentence and its record', async () => {
  for (const [act, outcome, log] of [
    [({ bob }) => bob.call.hangUp(), 'bob declined the call.', 'bob declined'],
    [({ alice }) => alice.call.hangUp(), '', 'alice missed'],
    [() => {}, 'bob didn’t answer.', 'alice missed'],
  ]) {
    const world = await ringing();
    const { network, alice, bob } = world;
    act(world);
    await network.until(() => alice.state === 'idle' && bob.state === 'idle', 70_000);
    assert.deepEqual([alice.outcomes, bob.outcomes, network.log], [[outcome], [''], ['alice started', log]]);
  }
});

test('a third unanswered call is a redial, until one connects or five minutes pass', async () => {
  const world = await setUp();
  const { network, alice, bob } = world;
  const isRedial = async (answers = false) => {
    alice.dial();
    await network.until(() => bob.state === 'incoming');
    const { call } = bob;
    if (answers) {
      call.join(false);
      await connected(world);
    }
    alice.call.hangUp();
    await network.until(() => alice.state === 'idle' && bob.state === 'idle');
    return call.isRedial;
  };
  assert.deepEqual([await isRedial(), await isRedial(), await isRedial(), await isRedial(true)],
    [false, false, true, true]);
  assert.deepEqual([await isRedial(), await isRedial(), await isRedial()], [false, false, true]);
  await network.pass(5 * 60_000);
  assert.equal(await isRedial(), false);
});

test('a user who is in a call is busy', async () => {
  const { network, bob } = await talking();
  const second = await network.device('alice');
  second.dial();
  await network.until(() => second.outcomes.length > 0);
  assert.deepEqual([second.outcomes, bob.state], [['bob is on another call.'], 'connected']);
  assert.equal(network.log.at(-1), 'alice missed');
});

test('two users who call each other at once get one call, without a missed one', async () => {
  for (let seed = 1; seed <= 6; seed++) {
    const world = await setUp({ seed, loss: 0.3, jitter: 500 });
    const { network, alice, bob } = world;
    alice.dial(true);
    bob.dial(false);
    await connected(world);
    assert.deepEqual(network.reports.map(({ state }) => state).sort(), ['answered', 'ended', 'started', 'started']);
    assert.deepEqual([alice.outcomes, bob.outcomes, bob.media.live], [[], [], ['audio']]);
  }
});

test('a call that arrives while the user is dialing the same person is answered', async () => {
  const world = await setUp();
  let allow;
  world.bob.media.asking = new Promise((resolve) => { allow = resolve; });
  world.bob.dial();
  world.alice.dial();
  await world.network.until(() => world.alice.state === 'ringing');
  allow();
  await connected(world);
  assert.deepEqual(world.network.log, ['alice started', 'alice answered']);
  assert.equal(world.network.reports[0].reports_answer, true);
});

test('ICE restarts after an interruption, although both sides have new sessions', async () => {
  const world = await talking({ loss: 0.2, jitter: 200 });
  const { network, alice, bob } = world;
  network.ice = { servers: [{ urls: ['turn:other.test'] }] };
  for (const connection of network.connections) connection.become('disconnected');
  alice.reconnect();
  bob.reconnect();
  assert.deepEqual([alice.state, bob.state], ['reconnecting', 'reconnecting']);
  await connected(world);
  await network.pass(70_000);
  assert.deepEqual([alice.state, bob.state], ['connected', 'connected']);
  for (const { config } of network.connections) assert.deepEqual(config.iceServers, network.ice.servers);
});

test('the callee asks for a restart after a new connection to the server, and after an interruption', async () => {
  const { network, bob } = await talking();
  const [, callee] = network.connections;
  bob.reconnect();
  await network.until(() => callee.round === 2);
  await network.pass(1000);
  callee.become('failed');
  await network.until(() => bob.state === 'connected');
});

test('a connection that cannot be made or restored ends the call with a sentence', async () => {
  const lost = await talking();
  for (const connection of lost.network.connections) Object.assign(connection, { isReachable: false }).become('failed');
  await lost.network.until(() => lost.bob.state === 'idle', 70_000);
  assert.match(lost.bob.outcomes[0], /^The connection was lost\./);

  const { network, alice, bob } = await ringing();
  bob.call.join(false);
  await network.pass(0);
  bob.isCut = true;
  await network.until(() => alice.state === 'idle');
  assert.match(alice.outcomes[0], /^Couldn’t connect to bob\./);
});

test('"always relay" of the user or the operator allows only the relay, also after a restart', async () => {
  const world = await setUp();
  const { network, alice, bob } = world;
  alice.store.set(ALWAYS_RELAY, true);
  alice.dial();
  await network.until(() => bob.state === 'incoming');
  network.ice = { servers: RELAY, relay_only: true };
  bob.call.join(false);
  await connected(world);
  network.ice = { servers: [] };
  alice.store.set(ALWAYS_RELAY, null);
  alice.reconnect();
  bob.reconnect();
  await network.pass(5000);
  assert.ok(network.connections[0].round > 1);
  assert.deepEqual(network.connections.map(({ config }) => config.iceTransportPolicy), ['relay', 'relay']);
});

test('"always relay" without a relay neither calls nor answers', async () => {
  const { network, alice, bob } = await setUp();
  network.ice = { servers: [{ urls: 'stun:stun.test' }], relay_only: true };
  alice.dial();
  await network.pass(1000);
  assert.match(alice.outcomes[0], /^Calls must go through a relay/);
  assert.deepEqual(network.signals, []);

  network.ice = { servers: [] };
  bob.store.set(ALWAYS_RELAY, true);
  alice.dial();
  await network.until(() => bob.state === 'incoming');
  await bob.call.join(false);
  await network.pass(1000);
  assert.match(bob.call.problem, /^No relay is available/);
  assert.deepEqual([bob.state, network.connections], ['incoming', []]);
});

test('a microphone that fails says why, and nobody is called', async () => {
  const { network, alice } = await setUp();
  for (const [name, sentence] of [
    ['NotAllowedError',
      'Parley can’t access your microphone. Allow it for this site in your browser settings, and try again.'],
    ['NotFoundError', 'No microphone was found. Connect one and try again.'],
    ['NotReadableError', 'Couldn’t start your microphone. Close other apps that use it, and try again.'],
  ]) {
    alice.media.errors = { audio: name };
    alice.dial(true);
    await network.pass(100);
    assert.equal(alice.outcomes.pop(), sentence);
  }
  assert.deepEqual([network.signals, network.log, alice.media.live], [[], [], []]);
});

test('a video call goes on without a camera, and an unplugged choice falls back to the default', async () => {
  const { network, alice } = await setUp();
  alice.store.set('device.microphone', 'headset');
  alice.media.errors = { video: 'NotFoundError', headset: 'OverconstrainedError' };
  alice.dial(true);
  await network.until(() => alice.state === 'ringing');
  assert.deepEqual([alice.notices, alice.media.live], [['No camera was found. Connect one and try again.'], ['audio']]);
});

test('devices that are allowed only after the call has ended are turned off', async () => {
  const { network, alice } = await setUp();
  let allow;
  alice.media.asking = new Promise((resolve) => { allow = resolve; });
  alice.dial(true);
  await network.pass(100);
  alice.call.hangUp();
  allow();
  await network.pass(1000);
  assert.deepEqual([alice.media.tracks.length, alice.media.live, network.signals], [2, [], []]);
});

test('mute outlasts a change of microphone, and the other side learns what is on', async () => {
  const { network, alice, bob } = await talking();
  const sent = () => network.connections[0].getSenders().map(({ track }) => track && `${track.kind} ${track.enabled}`);
  alice.call.mute(true);
  alice.media.tracks[0].onended(); // unplugged
  await alice.call.turn('screen', true);
  await network.pass(1000);
  assert.deepEqual(sent(), ['audio false', null, 'screen true']);
  assert.deepEqual(bob.call.remoteOn, { microphone: false, camera: false, screen: true });
  alice.media.tracks.at(-1).onended(); // the browser's own button
  alice.call.mute(false);
  await alice.call.turn('camera', true);
  await network.pass(1000);
  assert.deepEqual(sent(), ['audio true', 'video true', null]);
  assert.deepEqual(bob.call.remoteOn, { microphone: true, camera: true, screen: false });
});

test('a refusal ends the call with the server\'s sentence, and an outage only delays it', async () => {
  const { network, alice, bob } = await setUp();
  network.refusals = { signal: { code: 'unavailable' }, call: { code: 'unavailable' } };
  alice.dial();
  await network.pass(5000);
  network.refusals = {};
  await network.until(() => bob.state === 'incoming' && network.log.length === 1);
  alice.call.hangUp();
  await network.until(() => bob.state === 'idle');
  network.refusals = { signal: { code: 'forbidden', message: 'You can’t call bob.' } };
  alice.dial();
  await network.until(() => alice.outcomes.length === 2);
  assert.deepEqual(alice.outcomes, ['', 'You can’t call bob.']);
});

test('a block while the call rings is a decline, although no signal says so', async () => {
  const { network, alice, bob } = await ringing();
  network.refusals = { signal: { code: 'forbidden', message: 'Blocked.' } };
  await network.until(() => alice.state === 'idle' && bob.state === 'idle');
  assert.deepEqual([alice.outcomes, bob.outcomes], [['bob declined the call.'], ['']]);
});

test('only another person can be called, where the server has calls and the user has not blocked them', async () => {
  const callee = async (more) => {
    const t = await Tab.start(more);
    return peerOf(t.client, t.conv);
  };
  assert.equal(await callee({ calls: true }), 'bob');
  assert.equal(await callee({}), '');
  for (const change of [{ kind: 'room' }, { blocked: true }, { members: [{ user: 'alice' }] }]) {
    assert.equal(await callee({ calls: true, conversations: [conversation(change)] }), '');
  }
});

const callEvent = (seq, from, id, state, text, origin = US) => event(origin, seq, seq, {
  from, kind: `call_${state}`, key: `call/${id}/${state === 'started' ? 'start' : 'end'}`, text,
});

test('the timeline has one row for each call', () => {
  const events = [
    callEvent(1, 'bob', 'a', 'started', 'video'), callEvent(2, 'bob', 'a', 'ended', 'video 3725'),
    callEvent(3, 'alice', 'a', 'ended', 'video 3724', EU),
    callEvent(4, 'bob', 'b', 'missed', 'voice'), callEvent(5, 'bob', 'b', 'started', 'voice'),
    callEvent(6, 'alice', 'c', 'missed', 'voice'),
    callEvent(7, 'alice', 'd', 'declined', 'video'),
    callEvent(8, 'alice', 'glare', 'started', 'voice'), callEvent(9, 'alice', 'glare', 'ended', 'voice'),
    callEvent(10, 'bob', 'expired', 'missed', undefined),
    callEvent(11, 'bob', 'e', 'started', 'voice'),
    { ...callEvent(12, 'bob', 'f', 'started', 'voice'), kind: 'answered', key: 'call/f/answer' },
    callEvent(13, 'bob', 'f', 'ended', 'voice'),
  ];
  assert.deepEqual(itemsOf(events, String, true, 'alice').map(({ text }) => text), [
    'Video call, 1:02:05', 'Missed voice call', 'Unanswered voice call', 'Declined video call', 'Incoming voice call',
    'Voice call didn’t connect',
  ]);
});

test('the sidebar shows the latest call, and counts only a missed one as unread', async () => {
  const last = event(US, 3, 3, { from: 'alice', key: 'call/a/end', text: 'Missed voice call' });
  const unread = { messages: 0 };
  const t = await Tab.start({ conversations: [conversation({ last, unread, read: `${US}:3` })] });
  const row = () => [lastWords(t.conv.last, 'alice', true), t.client.countsOf(t.conv).messages];
  assert.deepEqual(row(), ['Unanswered voice call', 0]);
  await t.socket.frame(callEvent(4, 'bob', 'b', 'started', 'video'));
  assert.deepEqual(row(), ['Incoming video call', 0]);
  await t.socket.frame(callEvent(5, 'bob', 'b', 'missed', 'video'));
  assert.deepEqual(row(), ['Missed video call', 1]);
});
