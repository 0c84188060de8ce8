// Root keys: what someone with a user's token or an old recovery code can do, and what a reset keeps.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { openVault } from '../../client/js/e2e/account.mjs';
import { unwrap } from '../../client/js/e2e/generations.mjs';
import { base64url, encrypterTo } from '../../client/js/e2e/primitives.mjs';
import { forge, keysOf, newKeys, plant, plantRoot, recordsOf, upload, withheld } from './e2e_forgery.mjs';
import { payloadOf, read, serveWithoutTimers } from './e2e_server.mjs';

/** Accepts a user's current key on a device. */
const accept = async (device, user) => device.acceptKey(user, (await device.person(user)).key);

/** Returns alice, bob, their direct conversation, and a message from bob. */
async function couple(server) {
  const [alice, bob] = await server.users('alice', 'bob');
  const { id: conv } = await bob.createDirect('alice');
  return { alice, bob, conv, old: await bob.send(conv, 'old') };
}

/** Has a device ask for approval, and another one give it. */
async function approve(approver, device) {
  const code = await device.requestApproval();
  await approver.refresh();
  await approver.approve(approver.requests().find((request) => request.code === code).id);
  await device.refresh();
}

test('a device asks before it joins a new root, and a reset takes the account back with its history', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob, conv, old } = await couple(server);
  const thief = await server.device('alice');
  await thief.reset();
  await alice.refresh();
  const self = await alice.person('alice');
  assert.deepEqual([alice.status, alice.keyChanged, self.keyChanged], ['revoked', true, true]);
  assert.equal(self.fingerprint, (await thief.person('alice')).fingerprint);
  assert.ok((await thief.person('bob')).safetyNumber.startsWith(`${self.fingerprint} `));
  await assert.rejects(alice.requestApproval(), { code: 'key_changed' });
  await assert.rejects(alice.send(conv, 'secret'), { code: 'not_ready' });

  const code = await alice.reset();
  await accept(bob, 'alice');
  const fresh = await bob.send(conv, 'fresh');
  const laptop = await server.device('alice');
  await laptop.recover(code);
  const texts = async (device) => [await read(device, old), await read(device, fresh)];
  for (const device of [alice, laptop]) assert.deepEqual(await texts(device), ['old', 'fresh']);
  assert.deepEqual(await texts(thief), ['(not_recipient)', '(not_recipient)']);
});

test('a device that is approved again after a reset elsewhere passes the history on', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, old } = await couple(server);
  const phone = await server.device('alice');
  await phone.reset();
  await accept(alice, 'alice');
  assert.deepEqual([alice.status, alice.keyChanged], ['revoked', false]);
  await approve(phone, alice);
  await phone.refresh();
  assert.deepEqual([alice.status, await read(alice, old), await read(phone, old)], ['ready', 'old', 'old']);
  assert.deepEqual((await alice.store.get('former')).map(({ key }) => key), [undefined], 'no signing key is kept');
});

test('an earlier recovery code unlocks the history, which only a confirmed root gets', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, old } = await couple(server);
  alice.close();
  const phone = await server.device('alice');
  await phone.reset();

  const laptop = await server.device('alice');
  await assert.rejects(laptop.recover(alice.recoveryCode), { code: 'former_recovery_code' });
  assert.deepEqual([await read(laptop, old), laptop.keyChanged], ['old', true]);
  const tablet = await server.approved(phone);
  await assert.rejects(tablet.recover(alice.recoveryCode), { code: 'former_recovery_code' });
  await tablet.refresh();
  assert.equal(await read(phone, old), '(not_recipient)');

  await phone.recover(alice.recoveryCode);
  assert.equal(await read(await server.approved(phone), old), 'old');
});

test('roots beyond a gap neither count nor come alive', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob, conv } = await couple(server);
  for (const n of [3, 4, Number.MAX_SAFE_INTEGER]) await plantRoot(server, 'alice', { n });
  assert.equal(await read(alice, await bob.send(conv, 'unmoved')), 'unmoved');
  const changes = [];
  alice.onChange(() => changes.push(alice.keyChanged));
  for (let i = 0; i < 2; i++) {
    await alice.reset();
    assert.deepEqual([alice.status, (await bob.person('alice')).key], ['ready', (await keysOf(alice)).root]);
  }
  assert.ok(!changes.includes(true), "a device's own reset never makes it ask");

  await plantRoot(server, 'carol', { n: 1001 });
  const [carol] = await server.users('carol');
  assert.deepEqual([carol.status, (await bob.person('carol')).keyChanged], ['ready', false]);
});

test('a former root that is signed again with a higher number is a changed key', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob, conv } = await couple(server);
  const old = await alice.send(conv, 'old');
  const [first] = await recordsOf(server, 'alice', 'root');
  await alice.reset();
  await accept(bob, 'alice');
  const { signer } = await openVault(first, alice.recoveryCode);
  let again;
  do again = await withheld(server, signer, { t: 'root', n: 3, recovery: first.recovery });
  while (again.id > first.id);
  upload(server, again);
  await assert.rejects(bob.send(conv, 'secret'), { code: 'key_changed' });
  assert.equal((await bob.open(old)).warning, 'former_key');
  await alice.refresh();
  assert.equal(alice.keyChanged, true);
});

test("a later root's code is not passed to the devices of an earlier one", async (t) => {
  const server = serveWithoutTimers(t);
  server.announces = false;
  const { alice, bob, conv } = await couple(server);
  const [tablet, stolen] = [await server.approved(alice), await server.approved(alice)];
  const { root: hidden } = await plantRoot(server, 'alice', { n: 2 });
  const code = await alice.reset();
  await accept(bob, 'alice');
  const secret = await bob.send(conv, 'secret');
  server.sets.set('alice', new Set([...server.set('alice')].filter((jws) => payloadOf(jws).root !== hidden)));
  await assert.rejects(tablet.recover(code), { code: 'former_recovery_code' });
  await tablet.refresh();
  assert.deepEqual([await read(tablet, secret), await read(stolen, secret)], ['secret', '(not_recipient)']);
});

test('a root that the device was never under adds nothing to what it passes on', async (t) => {
  const server = serveWithoutTimers(t);
  const [alice] = await server.users('alice');
  const thief = await plantRoot(server, 'alice', { n: 2 });
  const content = JSON.stringify({ identities: [thief.identity] });
  const wrapped = base64url(await encrypterTo([(await keysOf(alice)).recipient]).encrypt(content));
  await plant(server, thief, { t: 'generation', n: 1, recipient: thief.recipient, wrapped });
  await alice.reset();
  await alice.refresh();
  const passed = await unwrap(await recordsOf(server, 'alice', 'generation'), [(await keysOf(alice)).identity]);
  assert.deepEqual([passed.size, passed.has(thief.recipient)], [2, false]);
});

test('a generation that follows a withheld revocation is not passed on through a former root', async (t) => {
  const server = serveWithoutTimers(t);
  server.announces = false;
  const { alice, bob, conv } = await couple(server);
  const { root } = await keysOf(alice);
  const { signer } = await openVault((await recordsOf(server, 'alice', 'root'))[0], alice.recoveryCode);
  const phone = await server.approved(alice);
  await phone.recover(await alice.reset());
  const stolen = await server.approved(alice);
  await phone.refresh();
  await accept(bob, 'alice');
  await alice.revoke(stolen.id);
  const secret = await bob.send(conv, 'secret');
  const { recipient, after, wrapped, jws: original } = (await recordsOf(server, 'alice', 'generation')).at(-1);
  for (const jws of [original, (await recordsOf(server, 'alice', 'revoke'))[0].jws]) server.set('alice').delete(jws);
  const copier = await newKeys('alice', root);
  await plant(server, signer, { t: 'approve', device: copier.id });
  await plant(server, copier, { t: 'generation', recipient, after, wrapped });
  await phone.refresh();
  assert.deepEqual([await read(phone, secret), await read(stolen, secret)], ['secret', '(not_recipient)']);
});

test('only the current root is accepted, and messages under others carry a warning', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob, conv } = await couple(server);
  const old = await alice.send(conv, 'old');
  await bob.setVerified('alice', (await bob.person('alice')).key, true);
  const forged = await forge(server, await plantRoot(server, 'alice', { n: 0 }), conv, 'bob');
  const { keyChanged, verified } = await bob.person('alice');
  assert.deepEqual([keyChanged, verified], [false, true]);
  const warnings = (device) => Promise.all([old, forged].map(async (event) => (await device.open(event)).warning));
  const { code, opened } = await bob.open(forged);
  assert.deepEqual([code, opened.warning], ['key_changed', 'unverified_key'], 'no program acts on it by accident');
  assert.deepEqual(await warnings(await server.approved(bob)), ['', 'unverified_key'], 'also at first sight');

  await plantRoot(server, 'alice', { n: 2, ts: 1 });
  await accept(bob, 'alice');
  assert.deepEqual(await warnings(bob), ['former_key', 'unverified_key']);
  const { formerKey, warningMessage } = await bob.open(old);
  assert.ok(formerKey && warningMessage.endsWith('.'));
});

test('a full set loses nothing, and takes a reset once the user has signed out everywhere', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob, old } = await couple(server);
  Object.assign(server, { maxRecords: 0, reserve: 4 });
  await plantRoot(server, 'alice', { n: 2 });
  const filler = { t: 'add_records', records: ['a', 'b', 'c', 'd'], replace: true };
  await server.request('alice', filler);
  const error = await alice.reset().catch((thrown) => thrown);
  assert.equal(error.code, 'set_full');

  server.signOutEverywhere('alice');
  await alice.refresh();
  assert.equal((await bob.person('alice')).key, (await keysOf(alice)).root);
  for (const junk of filler.records) server.set('alice').delete(junk);
  const [root] = (await recordsOf(server, 'alice', 'root')).slice(-1);
  const { identity } = await openVault(root, error.recoveryCode);
  assert.equal((await unwrap(await recordsOf(server, 'alice', 'generation'), [identity])).size, 2);
  assert.equal(await read(alice, old), 'old');
});

test('a store that has accepted roots in the order of arrival trusts the highest that counts', async (t) => {
  const server = serveWithoutTimers(t);
  const { alice, bob } = await couple(server);
  await alice.reset();
  await accept(bob, 'alice');
  await plantRoot(server, 'alice', { n: 4 }); // after a gap
  await bob.refresh();
  await bob.person('alice');
  bob.close();
  await bob.store.update('user/alice', ({ records, verified, digest }) => {
    const roots = records.map(payloadOf).filter((record) => record.t === 'root');
    return { records, verified, digest, accepted: [2, 4, 1].map((n) => roots.find((root) => root.n === n).root) };
  });
  const upgraded = await server.device('bob', bob.store);
  assert.equal((await upgraded.person('alice')).keyChanged, false);

  await plantRoot(server, 'alice', { n: 3 });
  await upgraded.refresh();
  assert.equal((await upgraded.person('alice')).keyChanged, true, 'closing the gap moves no trust');
});
