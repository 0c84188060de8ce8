// What a stolen device or a member can arrange before their removal, and what they can sign after it.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { Devices } from '../../client/js/e2e/devices.mjs';
import { nextGenerations, recorded } from '../../client/js/e2e/generations.mjs';
import { base64url, bytesOf, decrypterWith, encrypterTo, newIdentity } from '../../client/js/e2e/primitives.mjs';
import { parseRecord } from '../../client/js/e2e/records.mjs';
import { idOf } from '../../client/js/order.mjs';
import { addition, forge, keysOf, newKeys, plant, recordsOf, upload, withheld } from './e2e_forgery.mjs';
import { read, serveWithoutTimers, states } from './e2e_server.mjs';

const MAX = Number.MAX_SAFE_INTEGER;

/** Returns alice, bob, their direct conversation, and a device of alice whose `keys` a thief has. */
async function theft(t) {
  const server = serveWithoutTimers(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const stolen = await server.approved(alice);
  const { id: conv } = await bob.createDirect('alice');
  return { server, alice, bob, stolen, conv, keys: await keysOf(stolen) };
}

/** Returns the IDs of the devices that a device sees as active. */
async function active(device) {
  await device.refresh();
  return device.devices().filter(({ revoked }) => !revoked).map(({ id }) => id);
}

/** Uploads a generation that all devices of its user can open. */
async function plantGeneration(server, keys, n) {
  const { identity, recipient } = await newIdentity();
  const readers = await recordsOf(server, keys.user, 'request');
  const content = JSON.stringify({ identities: [identity] });
  const wrapped = base64url(await encrypterTo([recipient, ...readers.map((r) => r.recipient)]).encrypt(content));
  return plant(server, keys, { t: 'generation', n, recipient, wrapped });
}

for (const isOlder of [false, true]) {
  test(`a receipt keeps no approval in the revocation of ${isOlder ? 'an older' : 'this'} client`, async (t) => {
    const { server, alice, stolen, keys } = await theft(t);
    const approval = await withheld(server, keys, { t: 'approve', device: (await newKeys('alice', keys.root)).id });
    const receipt = await plant(server, keys, { t: 'receipt', ids: [approval.id] });
    if (isOlder) await plant(server, await keysOf(alice), { t: 'revoke', device: stolen.id, keeps: [approval.id] });
    else await alice.revoke(stolen.id);
    if (!isOlder) server.set('alice').delete(receipt.jws);
    upload(server, approval);
    const newcomer = await server.device('alice');
    assert.deepEqual(await active(newcomer), [(await keysOf(alice)).id]);
  });
}

test('a revocation keeps only the devices that were shown', async (t) => {
  const { server, alice, stolen, keys } = await theft(t);
  const tablet = await server.approved(stolen);
  await alice.refresh();
  const { id } = await keysOf(alice);
  assert.deepEqual(alice.devices().map(({ approvedBy }) => approvedBy), ['', id, stolen.id]);
  await plant(server, keys, { t: 'approve', device: (await newKeys('alice', keys.root)).id });
  await alice.refresh();
  await alice.revoke(stolen.id);
  assert.deepEqual(await active(alice), [id, tablet.id]);
});

test('a thief who revokes first does not choose what is kept', async (t) => {
  const { server, alice, stolen, keys } = await theft(t);
  const [helper, hidden] = [await newKeys('alice', keys.root), await newKeys('alice', keys.root)];
  const [direct, indirect] = await Promise.all(
    [keys, helper].map((by) => withheld(server, by, { t: 'approve', device: hidden.id })));
  const shown = await plant(server, keys, { t: 'approve', device: helper.id });
  await plant(server, keys, { t: 'revoke', device: helper.id, keeps: [indirect.id] });
  await plant(server, keys, { t: 'revoke', device: stolen.id, keeps: [shown.id, direct.id] });
  const before = await active(alice);
  await alice.revoke(stolen.id);
  upload(server, direct, indirect);
  assert.deepEqual(await active(alice), before);
});

test('a revocation that found the set full is uploaded when it is repeated', async (t) => {
  const { server, alice, bob, stolen, conv } = await theft(t);
  Object.assign(server, { maxRecords: 0, reserve: 0 });
  for (let i = 0; i < 2; i++) await assert.rejects(alice.revoke(stolen.id), { code: 'set_full' });
  server.reserve = 10;
  await alice.revoke(stolen.id);
  const event = await bob.send(conv, 'safe');
  assert.deepEqual([await read(alice, event), await read(stolen, event)], ['safe', '(not_recipient)']);

  server.sets.delete('alice');
  await alice.refresh();
  assert.equal(server.set('alice').size, 0, 'restoring old records never uses the reserve');
});

for (const n of [MAX - 2, MAX]) {
  test(`a generation with the number ${n} stops nobody`, async (t) => {
    const { server, alice, bob, stolen, conv, keys } = await theft(t);
    await plantGeneration(server, keys, n);
    const tablet = await server.approved(alice);
    const count = server.set('alice').size;
    for (const device of [alice, tablet]) await device.refresh();
    assert.equal(server.set('alice').size, count, 'healing ends');
    const before = await bob.send(conv, 'before');
    await alice.revoke(stolen.id);
    const laptop = await server.approved(tablet);
    const after = await bob.send(conv, 'after');
    assert.deepEqual([await read(laptop, before), await read(laptop, after)], ['before', 'after']);
    assert.equal(await read(stolen, after), '(not_recipient)');
    assert.ok((await recordsOf(server, 'alice', 'generation')).at(-1).n < 10);
  });
}

test('identities without a generation are not passed on, and many others take several generations', async (t) => {
  const server = serveWithoutTimers(t);
  const [alice] = await server.users('alice');
  const keys = await keysOf(alice);
  const records = await Promise.all([...server.set('alice')].map(parseRecord));
  const { identity } = await newIdentity();
  const names = Array.from({ length: 202 }, (_, i) => `recipient ${i}`);
  const generations = names.slice(1).map((recipient) => ({ recipient }));
  const held = recorded(new Map(names.map((recipient) => [recipient, identity])), generations);
  assert.equal(held.size, 201);

  const next = await nextGenerations(new Devices(keys.root, records), keys.recipient, held);
  assert.deepEqual(next.map(({ n }) => n), [2, 3]);
  const decrypter = decrypterWith([keys.identity]);
  const [first, second] = await Promise.all(
    next.map(async ({ wrapped }) => JSON.parse(await decrypter.decrypt(bytesOf(wrapped), 'text')).identities));
  assert.deepEqual([first.length, second.slice(1)], [1 + 200, [first[0], identity]]);
});

test("a revocation's time never hides a message", async (t) => {
  const { server, alice, bob, stolen, conv, keys } = await theft(t);
  const [honest, early] = [await alice.send(conv, 'honest'), await stolen.send(conv, 'early')];
  await alice.revoke(stolen.id);
  const late = await forge(server, keys, conv, 'bob');
  const { code, opened } = await bob.open(late);
  assert.deepEqual([code, opened.text, opened.warning], ['revoked_device', 'forged', 'revoked_device']);
  assert.equal((await bob.open(early)).warning, '');
  const stranger = await bob.open(await forge(server, await newKeys('alice', keys.root), conv, 'bob'));
  assert.deepEqual([stranger.code, stranger.opened], ['unknown_device', undefined]);

  await plant(server, keys, { t: 'revoke', ts: 1, device: (await keysOf(alice)).id });
  for (const event of [honest, early]) {
    const { ok, warning } = await bob.open(event);
    assert.deepEqual([ok, warning], [true, 'revoked_device']);
  }
});

test('a message with a warning displaces none without', async (t) => {
  const { server, alice, bob, stolen, conv, keys } = await theft(t);
  const copy = await forge(server, keys, conv, 'bob', { key: 'k', ts: server.time + 60_000 });
  const message = await alice.send(conv, 'tea', { key: 'k' });
  const about = { kind: 'edit', ref: idOf(message), target: message };
  const edit = { ...about, target: { user: 'alice', key: 'k' }, ts: MAX };
  assert.equal(await read(bob, copy), 'forged');
  const forged = await forge(server, keys, conv, 'bob', edit);
  assert.equal(await read(bob, forged), 'forged');
  assert.equal(await read(alice, await forge(server, keys, conv, 'alice', edit)), 'forged');
  const tie = await alice.send(conv, 'tie', about);

  await alice.revoke(stolen.id);
  assert.equal(await read(bob, message), 'tea');
  assert.equal(await read(bob, await alice.send(conv, 'coffee', about)), 'coffee');
  assert.equal(await read(bob, tie), 'tie');
  assert.equal(await read(bob, server.post('alice', copy)), '(replay)');
  assert.equal((await bob.open(copy)).opened.replaces, undefined);
});

/** Returns a room of alice and mallory, whose `keys` it has, and others who aren't in it. */
async function room(t) {
  const server = serveWithoutTimers(t);
  const [alice, mallory, carol, eve] = await server.users('alice', 'mallory', 'carol', 'eve');
  const { id: conv } = await alice.createRoom({ members: ['mallory'] });
  return { server, alice, mallory, carol, eve, conv, keys: await keysOf(mallory) };
}

for (const hasLooked of [true, false]) {
  test(`a removal keeps only the additions that ${hasLooked ? 'were shown' : 'preceded its request'}`, async (t) => {
    const { server, alice, mallory, eve, conv, keys } = await room(t);
    await mallory.add(conv, ['carol']);
    if (hasLooked) assert.deepEqual((await alice.members(conv)).map((m) => m.addedBy), ['alice', 'mallory', 'alice']);
    const slipped = await addition(server, keys, conv, [eve]);
    const slipIn = () => {
      upload(server, slipped);
      server.join(conv, 'eve');
    };
    if (hasLooked) slipIn();
    else server.intercept = ({ t: type }) => { if (type === 'remove') slipIn(); };
    await alice.remove(conv, 'mallory');
    assert.deepEqual(await states(alice, conv), { alice: 'member', carol: 'member', eve: 'pending' });
  });
}

test('the removal before a send keeps no member whom the server hides', async (t) => {
  const { server, alice, eve, conv, keys } = await room(t);
  server.time += 61_000;
  upload(server, await addition(server, keys, conv, [eve]));
  server.leave(conv, 'mallory');
  await alice.send(conv, 'mallory is gone');
  server.join(conv, 'eve');
  assert.equal((await states(alice, conv)).eve, 'pending');
});

test('a member who signs a removal first does not choose what is kept', async (t) => {
  const { server, alice, carol, eve, conv, keys } = await room(t);
  const carols = await keysOf(carol);
  const shown = await addition(server, keys, conv, [carol]);
  const direct = await addition(server, keys, conv, [eve]);
  const indirect = await addition(server, carols, conv, [eve], shown);
  const leave = (by, ...kept) => plant(
    server, by, { t: 'remove', conv, member: { user: by.user, root: by.root }, keeps: kept.map(({ id }) => id) });
  upload(server, shown);
  await leave(carols, indirect);
  await leave(keys, shown, direct);
  await alice.remove(conv, 'mallory');
  upload(server, direct, indirect);
  server.join(conv, 'eve');
  assert.equal((await states(alice, conv)).eve, 'pending');
});

test('a member cannot forestall their removal, by removing the remover or by predicting its ID', async (t) => {
  const { server, alice, conv, keys } = await room(t);
  const { user, root } = await keysOf(alice);
  await plant(server, keys, { t: 'remove', conv, member: { user, root } });
  await alice.remove(conv, 'mallory');
  const { member, nonce } = (await recordsOf(server, conv, 'remove')).at(-1);
  assert.deepEqual([member.user, nonce.length], ['mallory', 22]);
});

test('those whom a member admitted stay when that member leaves', async (t) => {
  const { alice, mallory, conv } = await room(t);
  await mallory.members(conv);
  await mallory.add(conv, ['carol']);
  await mallory.leave(conv);
  assert.deepEqual(await states(alice, conv), { alice: 'member', carol: 'member' });
});
