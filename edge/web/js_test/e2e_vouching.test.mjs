// Only a person vouches for a member: sending doesn't, and a removal keeps only whom its plan showed.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { roomID } from '../../client/js/e2e/ids.mjs';
import { addition, forgeAddition, keysOf, newKeys, plant, recordsOf, upload, withheld } from './e2e_forgery.mjs';
import { read, serveWithoutTimers, states } from './e2e_server.mjs';

const usersOf = (members) => members.map(({ user }) => user);

test('a member whom a replaced key admitted is pending until a person admits them', async (t) => {
  const server = serveWithoutTimers(t);
  const [alice, bob, carol, eve] = await server.users('alice', 'bob', 'carol', 'eve');
  const { id: conv } = await bob.createRoom({ members: ['alice'] });
  await alice.add(conv, ['carol']);
  const old = await keysOf(alice);
  await alice.reset();
  await bob.acceptKey('alice', (await bob.person('alice')).key);
  await forgeAddition(server, old, conv, eve);

  await assert.rejects(bob.seal({ conv, text: 'who is here?' }), { code: 'in_doubt', users: ['carol', 'eve'] });
  await bob.sendWithout(conv, ['carol', 'eve']);
  assert.deepEqual((await bob.seal({ conv, text: 'who is here?' })).skipped, ['alice', 'carol', 'eve']);
  assert.deepEqual(await recordsOf(server, conv, 'remove'), []);
  assert.deepEqual((await bob.members(conv)).at(-1), { user: 'eve', state: 'pending', addedBy: 'alice' });
  await bob.admit(conv, ['alice', 'carol']);
  assert.equal((await bob.members(conv)).at(-1).state, 'pending', 'bob has neither admitted nor removed eve');
  const event = await bob.send(conv, 'secret');
  const texts = await Promise.all([alice, carol, eve].map((device) => read(device, event)));
  assert.deepEqual(texts, ['secret', 'secret', '(not_recipient)']);
});

for (const wasRemoved of [false, true]) {
  test(`a replaced key cannot vouch by removing itself${wasRemoved ? ', after an earlier removal' : ''}`, async (t) => {
    const server = serveWithoutTimers(t);
    const [alice, bob, eve] = await server.users('alice', 'bob', 'eve');
    const { id: conv } = await bob.createRoom({ members: ['alice'] });
    if (wasRemoved) {
      await bob.remove(conv, 'alice');
      await bob.add(conv, ['alice']);
    }
    const old = await keysOf(alice);
    await alice.reset();
    await bob.acceptKey('alice', (await bob.person('alice')).key);
    const added = await addition(server, old, conv, [eve], (await recordsOf(server, conv, 'add'))[0]);
    upload(server, added);
    server.join(conv, 'eve');
    await plant(server, old, { t: 'remove', conv, member: { user: 'alice', root: old.root }, keeps: [added.id] });
    await assert.rejects(bob.send(conv, 'secret'), { code: 'in_doubt', users: ['eve'] });
    await bob.sendWithout(conv, ['eve']);
    assert.equal(await read(eve, await bob.send(conv, 'secret')), '(not_recipient)');
    await bob.admit(conv, ['eve']);
    assert.equal(await read(eve, await bob.send(conv, 'welcome')), 'welcome');
  });
}

test('a removal takes out a second root key that the create names', async (t) => {
  const server = serveWithoutTimers(t);
  const [mallory, bob, carol] = await server.users('mallory', 'bob', 'carol');
  const twin = await newKeys('carol');
  const members = [await keysOf(bob), await keysOf(carol), twin].map(({ user, root }) => ({ user, root }));
  const create = await withheld(server, await keysOf(mallory), { t: 'create', nonce: 'n', members });
  const conv = await roomID('mallory', create.id);
  server.members.set(conv, new Set(['bob', 'carol', 'mallory']));
  server.upload({ conv }, [create.jws]);

  server.time += 61_000;
  server.leave(conv, 'mallory');
  await bob.send(conv, 'mallory is gone');
  assert.deepEqual(await recordsOf(server, conv, 'remove'), [], 'sending removes neither one without the other');

  const plan = await bob.planRemoval(conv, 'mallory');
  assert.deepEqual(usersOf(plan.stays), ['bob', 'carol']);
  await plan.remove();
  const removed = (await recordsOf(server, conv, 'remove')).map(({ member }) => member.root);
  assert.deepEqual(removed.sort(), [create.root, twin.root].sort());
});

test('a plan keeps nobody who arrives while the dialog is open', async (t) => {
  const server = serveWithoutTimers(t);
  const [alice, mallory, , eve] = await server.users('alice', 'mallory', 'carol', 'eve');
  const { id: conv } = await alice.createRoom({ members: ['mallory'] });
  await mallory.add(conv, ['carol']);
  const plan = await alice.planRemoval(conv, 'mallory');
  assert.deepEqual(usersOf(plan.stays), ['carol']);
  upload(server, await addition(server, await keysOf(mallory), conv, [eve]));
  server.join(conv, 'eve');
  await alice.members(conv);
  await plan.ban();
  assert.deepEqual(await states(alice, conv), { alice: 'member', carol: 'member', eve: 'pending' });
});

test('a removal or a ban keeps the invitation only if it is asked to', async (t) => {
  const server = serveWithoutTimers(t);
  const [alice] = await server.users('alice', 'bob', 'carol', 'dan', 'eve');
  const { id: conv } = await alice.createRoom({ members: ['bob', 'carol', 'dan', 'eve'] });
  await alice.remove(conv, 'bob');
  await alice.remove(conv, 'carol', { keepInvitations: true });
  await (await alice.planRemoval(conv, 'dan')).remove({ keepInvitations: true });
  await (await alice.planRemoval(conv, 'eve')).ban({ keepInvitations: true });
  const sent = server.requests.filter((frame) => ['remove', 'ban'].includes(frame.t));
  assert.deepEqual(sent.map((frame) => frame.keep_invitations), [undefined, true, true, true]);
});

test("a room's only member keeps it after a reset on an approved device, and only there", async (t) => {
  const server = serveWithoutTimers(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const phone = await server.approved(alice);
  const { id: conv } = await alice.createRoom({});
  const { id: other } = await alice.createRoom({});
  await phone.reset();
  await phone.reset();
  assert.equal(await read(phone, await phone.send(conv, 'note')), 'note');
  await phone.add(conv, ['bob']);
  await bob.acceptKey('alice', (await bob.person('alice')).key);
  assert.deepEqual(await states(bob, conv), { alice: 'member', bob: 'member' });

  const stranger = await server.device('alice');
  await stranger.reset();
  await assert.rejects(stranger.send(other, 'note'), { code: 'not_admitted', message: /Create a new room/ });
  await assert.rejects(stranger.send(conv, 'note'), { code: 'not_admitted', message: /Ask a member/ });
});
