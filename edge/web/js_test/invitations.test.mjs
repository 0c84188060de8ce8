import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Stream } from '../static/js/peer/stream.mjs';
import { Network } from './peers.mjs';

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);
const BAD = { loss: 0.3, repeats: 0.2, jitter: 1500 };

/** Signs in a device that collects its invitations for the purpose "test", and their messages. */
async function listener(network, user) {
  const device = Object.assign(await network.device(user), { all: [], heard: [] });
  const keep = (invitation) => {
    device.all.push(device.latest = invitation);
    invitation.addEventListener('message', ({ detail }) => device.heard.push(detail.n));
    if (invitation.replaces) invitation.accept();
  };
  device.invitations.listen('test', keep);
  device.invite = () => keep(device.invitations.invite(device.c, 'test'));
  return device;
}

async function setUp(options, ...users) {
  const network = new Network(options);
  const devices = [];
  for (const user of users) devices.push(await listener(network, user));
  return [network, ...devices];
}

/** Fails if the devices still send signals after a while. */
async function assertQuiet(network, seed) {
  await network.pass(35_000);
  const { length } = network.signals;
  await network.pass(5000);
  assert.equal(network.signals.length, length, `seed ${seed}`);
}

test('on a bad network, one device is selected, the others stop, and messages arrive once and in order', async () => {
  for (const seed of SEEDS) {
    const [network, alice, ...bobs] = await setUp({ seed, ...BAD }, 'alice', 'bob', 'bob', 'bob');
    alice.invite();
    await network.until(() => bobs.every(({ latest }) => latest));
    bobs[0].latest.accept();
    bobs[1].latest.accept();
    await network.until(() => bobs.every(({ latest }) => ['open', 'ended'].includes(latest.state)));
    assert.deepEqual(bobs.map(({ latest }) => latest.reason).sort(), ['', 'elsewhere', 'elsewhere'], `seed ${seed}`);
    const bob = bobs.find(({ latest }) => latest.state === 'open');
    const numbers = Array.from({ length: 30 }, (_, n) => n);
    for (const n of numbers) {
      for (const side of [alice, bob]) side.latest.send({ type: 'n', n });
      if (n % 10 === 5) [alice, bob][n % 4 >> 1].reconnect();
      await network.pass(200);
    }
    await network.until(() => alice.heard.length + bob.heard.length >= 2 * numbers.length);
    await assertQuiet(network, seed);
    assert.deepEqual([alice, ...bobs].flatMap(({ heard }) => heard), [...numbers, ...numbers], `seed ${seed}`);
    bob.latest.end('hangup');
    await network.until(() => alice.latest.reason === 'hangup');
    await assertQuiet(network, seed);
    assert.deepEqual(bobs.map(({ all }) => all.length), [1, 1, 1], `seed ${seed}: no device rings twice`);
  }
});

test('on a bad network, the lesser ID wins glare, and no device keeps ringing', async () => {
  for (const seed of SEEDS) {
    const [network, alice, bob, ...others] = await setUp({ seed, ...BAD }, 'alice', 'bob', 'alice', 'bob');
    alice.invite();
    bob.invite();
    const [least] = [alice.latest.id, bob.latest.id].sort();
    await network.until(() => alice.latest.state === 'open' && bob.latest.state === 'open');
    assert.deepEqual([alice.latest.id, bob.latest.id], [least, least], `seed ${seed}`);
    await assertQuiet(network, seed);
    const left = [alice, bob, ...others].flatMap(({ all }) => all).filter(({ state }) => state !== 'ended');
    assert.equal(left.length, 2, `seed ${seed}`);
  }
});

test('on a bad network, declining or canceling stops all devices', async () => {
  for (const seed of SEEDS) {
    const [network, ...devices] = await setUp({ seed, ...BAD }, 'alice', 'bob', 'bob');
    const [side, reason] = seed % 2 ? [devices[0], 'canceled'] : [devices[1], 'declined'];
    devices[0].invite();
    await network.until(() => devices.every(({ latest }) => latest));
    side.latest.end(reason);
    await assertQuiet(network, seed);
    assert.deepEqual(devices.flatMap(({ all }) => all.map((i) => i.reason)), [reason, reason, reason], `seed ${seed}`);
  }
});

test('a device that is opened later rings, and one that was dismissed leaves the others ringing', async () => {
  const [network, alice, first] = await setUp({}, 'alice', 'bob');
  alice.invite();
  await network.until(() => first.latest);
  first.latest.dismiss();
  await network.pass(30_000);
  const second = await listener(network, 'bob');
  await network.until(() => second.latest);
  second.latest.accept();
  await network.until(() => alice.latest.state === 'open');
  assert.deepEqual(first.all.map(({ reason }) => reason), ['dismissed']);
});

test('ringing stops while the inviter is silent, and resumes when they are back', async () => {
  const [network, alice, bob] = await setUp({}, 'alice', 'bob');
  alice.invite();
  await network.until(() => bob.latest);
  alice.isCut = true;
  await network.until(() => bob.latest.reason === 'lapsed', 20_000);
  alice.isCut = false;
  await network.until(() => bob.latest.state === 'ringing');
});

test('a device that was not selected cannot end the invitation or add messages', async () => {
  const [network, alice, bob, other] = await setUp({}, 'alice', 'bob', 'bob');
  alice.invite();
  await network.until(() => other.latest);
  bob.latest.accept();
  await network.until(() => alice.latest.state === 'open');
  const common = { v: 1, id: alice.latest.id, device: 'other' };
  const data = { type: 'data', first: 0, received: 0, messages: [{ type: 'n', n: 1 }] };
  for (const body of [data, { type: 'end', reason: 'declined' }]) {
    network.signal(other, { payload: JSON.stringify({ ...common, ...body }) });
  }
  await network.pass(1000);
  assert.deepEqual([alice.latest.state, alice.heard], ['open', []]);
});

test('invalid payloads, unknown purposes and the user\'s own invitations do not ring', async () => {
  const [network, alice, bob, own] = await setUp({}, 'alice', 'bob', 'alice');
  const invite = { v: 1, id: 'a', device: 'b', type: 'invite', purpose: 'test' };
  const changes = [{ v: 2 }, { id: '../x' }, { device: 7 }, { purpose: 'other' }, { type: 'data' }, { type: 'new' }];
  const payloads = ['', 'null', '{', '[]', ...changes.map((change) => JSON.stringify({ ...invite, ...change }))];
  for (const payload of payloads) network.signal(alice, { payload });
  await network.pass(1000);
  assert.equal(bob.all.length, 0);
  network.signal(alice, { payload: JSON.stringify(invite) });
  await network.pass(1000);
  assert.deepEqual([bob.all.length, own.all.length], [1, 0]);
});

test('a stream splits what does not fit one signal', () => {
  const [sender, receiver] = [new Stream(), new Stream()];
  for (const type of ['a', 'b', 'c']) sender.add({ type, sdp: 'x'.repeat(9000) });
  const batches = [];
  while (!sender.isIdle) {
    batches.push(receiver.take(sender.batch()).map(({ type }) => type));
    sender.take(receiver.batch());
  }
  assert.deepEqual(batches, [['a', 'b'], ['c']]);
});

const inviteWith = (id) => ({ payload: JSON.stringify({ v: 1, id, device: 'b', type: 'invite', purpose: 'test' }) });

test('an inviter who never gives up cannot keep a device ringing, or waiting after it has accepted', async () => {
  const [network, alice, ...bobs] = await setUp({}, 'alice', 'bob', 'bob');
  for (let seconds = 0; seconds < 100; seconds += 10) {
    network.signal(alice, inviteWith('a'));
    await network.pass(10_000);
    bobs[1].latest.accept();
  }
  assert.deepEqual(bobs.map(({ all }) => all.map(({ reason }) => reason)), [['dismissed'], ['failed']]);
});

test('a flood of invitations does not multiply the signals of a device that is busy', async () => {
  const [network, alice, bob] = await setUp({}, 'alice', 'bob');
  bob.invitations.listen('test', (invitation) => invitation.end('busy'));
  for (let i = 0; i < 50; i++) network.signal(alice, inviteWith(`id-${i}`));
  await network.pass(500);
  const { length } = network.signals;
  await network.pass(5000);
  assert.equal(network.signals.length - length, 5);
});

test('an invitation ends if its messages pile up without an acknowledgment', async () => {
  const [network, alice, bob] = await setUp({}, 'alice', 'bob');
  alice.invite();
  await network.until(() => bob.latest);
  bob.latest.accept();
  await network.until(() => alice.latest.state === 'open');
  for (let n = 0; n < 1000; n++) alice.latest.send({ type: 'n', n });
  assert.equal(alice.latest.state, 'open');
  alice.latest.send({ type: 'n' });
  assert.equal(alice.latest.reason, 'failed');
});
