// Signing out and in again: what it stores, what it keeps, and what a thief gains by posing as signed out.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { base64url, encrypterTo, newIdentity } from '../../client/js/e2e/primitives.mjs';
import { forge, keysOf, newKeys, plant, plantRoot, recordsOf, withheld } from './e2e_forgery.mjs';
import { read, refusal, serveWithoutTimers } from './e2e_server.mjs';

/** Returns alice, bob and their direct conversation. */
async function pair(t) {
  const server = serveWithoutTimers(t);
  const [alice, bob] = await server.users('alice', 'bob');
  return { server, alice, bob, conv: (await bob.createDirect('alice')).id };
}

test('signing out and recovering shares one generation, and misses no message', async (t) => {
  const { server, alice, bob, conv } = await pair(t);
  const events = [];
  let device = alice;
  for (const week of ['1', '2', '3']) {
    events.push(await device.send(conv, `sent ${week}`));
    await device.retire();
    await device.forget();
    events.push(await bob.send(conv, `missed ${week}`));
    device = await server.device('alice');
    await device.recover(alice.recoveryCode);
  }
  for (const event of events) {
    const { ok, warning } = await device.open(event);
    assert.deepEqual([ok, warning], [true, '']);
  }
  const generations = await recordsOf(server, 'alice', 'generation');
  assert.deepEqual(generations.map((g) => g.for.length), [1, 1, 1, 1]);
  assert.equal(new Set(generations.map(({ recipient }) => recipient)).size, 1);
  assert.deepEqual(device.devices().map(({ signedOut }) => signedOut), [true, true, true, false]);
});

test('a device that kept its keys after signing out continues with new ones', async (t) => {
  const { alice } = await pair(t);
  const { id } = await keysOf(alice);
  await alice.retire();
  assert.equal(alice.status, 'unapproved');
  await alice.recover(alice.recoveryCode);
  assert.equal(alice.status, 'ready');
  assert.notEqual((await keysOf(alice)).id, id);
});

test('signing out neither fails nor waits for a silent server', async (t) => {
  const { server, alice, bob } = await pair(t);
  server.intercept = (_, user) => (user === 'alice' ? Promise.reject(refusal('unavailable')) : new Promise(() => {}));
  await alice.retire();
  const retiring = bob.retire();
  t.mock.timers.tick(3000);
  await retiring;
});

test('a revocation includes the signed-out devices whose approvals it keeps', async (t) => {
  const { server, alice, bob, conv } = await pair(t);
  const stolen = await server.approved(alice);
  const browser = await server.approved(stolen);
  const tablet = await server.approved(browser);
  const early = await browser.send(conv, 'early');
  await browser.retire();
  const plan = await alice.planRevocation(stolen.id);
  assert.deepEqual(plan.stays.map(({ id }) => id), [tablet.id]);
  const keys = await keysOf(browser);
  await plant(server, keys, { t: 'approve', device: (await newKeys('alice', keys.root)).id });
  await plan.revoke();

  assert.deepEqual((await recordsOf(server, 'alice', 'revoke')).map(({ also }) => also), [[browser.id]]);
  assert.deepEqual(alice.devices().map(({ revoked }) => revoked), [false, true, true, false]);
  assert.equal((await bob.open(early)).warning, '');
  assert.equal(await read(bob, await forge(server, keys, conv, 'bob')), '(revoked_device)');
  const late = await bob.send(conv, 'late');
  assert.deepEqual([await read(tablet, late), await read(browser, late)], ['late', '(not_recipient)']);
});

test('attempts that found the set full do not use up the renewed reserve', async (t) => {
  const { server, alice } = await pair(t);
  const stolen = await server.approved(alice);
  await (await server.approved(stolen)).retire();
  await alice.refresh();
  Object.assign(server, { maxRecords: 0, reserve: 0 });
  for (let i = 0; i < 3; i++) await assert.rejects(alice.revoke(stolen.id), { code: 'set_full' });
  server.reserve = 2;
  await alice.revoke(stolen.id);
  assert.equal((await recordsOf(server, 'alice', 'revoke')).length, 1);
});

test('a revocation cannot include the root key', async (t) => {
  const { server, alice } = await pair(t);
  const keys = await keysOf(alice);
  await assert.rejects(withheld(server, keys, { t: 'revoke', device: keys.id, also: [keys.root] }), TypeError);
});

test('a device knows whether signing out would lose keys', async (t) => {
  const { server, alice } = await pair(t);
  assert.equal(await alice.wouldLoseKeys(), true, 'the last device');
  const second = await server.approved(alice);
  assert.equal(await alice.wouldLoseKeys(), false);
  await second.retire();
  await alice.refresh();
  assert.equal(await alice.wouldLoseKeys(), true, 'the last that is signed in');

  const phone = await server.device('alice');
  assert.equal(await phone.wouldLoseKeys(), false, 'no keys');
  await phone.reset();
  await alice.acceptKey('alice', (await alice.person('alice')).key);
  await alice.requestApproval();
  assert.equal(await alice.wouldLoseKeys(), true, 'the only way to the history');
  await phone.refresh();
  await phone.approve(phone.requests()[0].id);
  await alice.refresh();
  assert.equal(await alice.wouldLoseKeys(), false, 'the history was passed on');
});

test("generations under a token thief's root add no work to opening a message", async (t) => {
  const { server, alice, bob, conv } = await pair(t);
  const event = await bob.send(conv, 'hello');
  await alice.open(event);
  const derive = t.mock.method(crypto.subtle, 'deriveBits');
  const cost = async () => {
    derive.mock.resetCalls();
    assert.equal(await read(alice, event), 'hello');
    return derive.mock.callCount();
  };
  const before = await cost();
  const thief = await plantRoot(server, 'alice', { n: 2 });
  const { identity, recipient } = await newIdentity();
  const content = JSON.stringify({ identities: [identity] });
  const wrapped = base64url(await encrypterTo([(await keysOf(alice)).recipient]).encrypt(content));
  await plant(server, thief, { t: 'generation', n: 1, recipient, wrapped });
  await alice.refresh();
  await bob.person('alice');
  assert.equal(await cost(), before + 1, 'a change of the set derives only the recipient of this device again');
});
