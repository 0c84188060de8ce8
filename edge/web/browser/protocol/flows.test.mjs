// End-to-end encryption with a server that is honest, and at times unreliable.

import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { fileStore } from '../../../client/js/e2e/file_store.mjs';
import { idOf } from '../../../client/js/order.mjs';
import { decryptFile, encryptedSize, encryptFile } from '../../static/js/e2e/protocol.mjs';
import { payloadOf, read, refusal, serve, states } from '../../js_test/e2e_server.mjs';

test('a direct conversation carries messages, edits and reactions, and the server sees none of them', async (t) => {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const { id: conv } = await alice.createDirect('bob');
  const files = [{ id: 'us.f1', name: 'plan', type: 'application/pdf', size: 3, width: 0, height: 0, identity: 'K' }];
  const message = await alice.send(conv, '<b>tea</b> \ud83d', { data: '/+8=', files, mentions: ['bob'] });
  assert.deepEqual([message.text, message.files], [undefined, [{ id: 'us.f1' }]]);
  assert.doesNotMatch(atob(message.data), /tea|plan/);
  const opened = await bob.open(message);
  assert.deepEqual([opened.text, opened.data], ['<b>tea</b> \ufffd', '/+8=']);
  assert.deepEqual([opened.files, opened.mentions], [files, ['bob']]);

  const about = { ref: idOf(message), target: message };
  assert.equal(await read(alice, await bob.send(conv, '👍', { kind: 'reaction', ...about })), '👍');
  const first = await alice.send(conv, 'coffee', { kind: 'edit', ...about });
  server.time -= 5000;
  const second = await alice.send(conv, 'cocoa', { kind: 'edit', ...about });
  assert.deepEqual([await read(bob, second), await read(bob, first)], ['cocoa', '(replay)']);
  const pinned = await bob.open({ ...message, data: second.data }, { summary: true });
  assert.deepEqual([pinned.text, pinned.kind, pinned.edited], ['cocoa', 'message', true]);
  assert.equal((await alice.person('bob')).safetyNumber, (await bob.person('alice')).safetyNumber);

  await assert.rejects(alice.send(conv, 'x'.repeat(16385)), { code: 'too_large' });
  await assert.rejects(alice.send(conv, '\0'.repeat(16384)), { code: 'too_large' });
  await assert.rejects(alice.send(conv, 'x', { files: [{ ...files[0], size: 0 }] }), /files: want/);
  const awkward = await alice.send(conv, '', { files: [{ ...files[0], name: `\n${'茶'.repeat(99)}`, type: '' }] });
  const [{ name, type }] = (await bob.open(awkward)).files;
  assert.deepEqual([name, type], [` ${'茶'.repeat(84)}`, 'application/octet-stream']);
  await assert.rejects(alice.send(conv, 'x', { kind: 'edit', ref: 'us.a/1' }), /target: missing/);
  await assert.rejects(alice.send((await alice.createDirect('carol')).id, 'x'), { code: 'no_keys', users: ['carol'] });
});

test('an approved or recovered device reads the whole history, and a revoked one nothing new', async (t) => {
  const server = serve(t);
  server.pageSize = 3;
  const [alice, bob] = await server.users('alice', 'bob');
  const { id: conv } = await bob.createDirect('alice');
  const old = await bob.send(conv, 'old');

  const phone = await server.device('alice');
  assert.deepEqual([phone.status, await read(phone, old)], ['unapproved', '(no_device)']);
  await assert.rejects(phone.setUp(), { code: 'already_set_up' });
  const code = await phone.requestApproval({ name: 'é'.repeat(100) });
  assert.deepEqual([phone.status, phone.verificationCode], ['waiting', code]);
  await assert.rejects(phone.send(conv, 'x'), { code: 'not_ready' });
  await alice.refresh();
  const [request] = alice.requests();
  assert.deepEqual([request.code, request.name], [code, 'é'.repeat(64)]);
  const isReady = new Promise((resolve) => { phone.onChange(() => phone.status === 'ready' && resolve()); });
  await alice.approve(request.id);
  await isReady;
  assert.equal(await read(phone, old), 'old');
  const fromPhone = await phone.send(conv, 'from the phone');

  await assert.rejects(phone.revoke(request.id), { code: 'no_such_device' });
  await alice.revoke(request.id);
  const later = await bob.send(conv, 'later');
  assert.deepEqual([await read(phone, later), phone.status], ['(not_recipient)', 'revoked']);
  assert.equal(await read(bob, fromPhone), 'from the phone');
  assert.deepEqual(alice.devices().map((d) => [d.current, d.revoked]), [[true, false], [false, true]]);

  const laptop = await server.device('alice');
  await assert.rejects(laptop.recover(bob.recoveryCode), { code: 'wrong_recovery_code' });
  await laptop.recover(alice.recoveryCode.toLowerCase().replaceAll('-', ' ').replaceAll('0', 'o'));
  assert.deepEqual([await read(laptop, old), await read(laptop, later)], ['old', 'later']);
});

test('members read from their admission to their removal', async (t) => {
  const server = serve(t);
  const [alice, bob, carol] = await server.users('alice', 'bob', 'carol');
  const { id: conv } = await alice.createRoom({ name: 'Tea', members: ['bob', 'dave'], key: 'k', zone: 'eu' });
  assert.equal((await alice.createRoom({ name: 'Tea', members: ['bob', 'dave'], key: 'k', zone: 'eu' })).id, conv);
  const before = await alice.send(conv, 'before');
  await bob.add(conv, ['carol']);
  assert.deepEqual((await alice.seal({ conv, text: 'x' })).skipped, ['dave']);
  await assert.rejects(alice.admit(conv, ['dave']), { code: 'no_keys' });
  await assert.rejects(alice.admit(conv, ['erin']), { code: 'not_listed' });

  const [dave] = await server.users('dave');
  assert.equal((await states(alice, conv)).dave, 'pending');
  await assert.rejects(dave.send(conv, 'x'), { code: 'not_admitted' });
  await carol.admit(conv, ['dave']);
  await assert.rejects(carol.remove(conv, 'dave'), { code: 'forbidden' });
  const fromBob = await bob.send(conv, 'from bob');
  await alice.remove(conv, 'bob', { ban: true });
  const after = await dave.send(conv, 'after');
  const texts = (device) => Promise.all([before, fromBob, after].map((event) => read(device, event)));
  assert.deepEqual(await texts(bob), ['before', 'from bob', '(not_recipient)']);
  assert.deepEqual(await texts(carol), ['(not_recipient)', 'from bob', 'after'], 'whom bob added stays');

  await alice.add(conv, ['bob']);
  await carol.leave(conv);
  assert.deepEqual(await states(dave, conv), { alice: 'member', bob: 'member', dave: 'member' });
  assert.equal(await read(bob, await dave.send(conv, 'again')), 'again');
});

test('a reset warns others, who must accept the key and admit it', async (t) => {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const phone = await server.approved(bob);
  const { id: conv } = await alice.createRoom({ members: ['bob'] });
  const old = await bob.send(conv, 'old');
  const before = await alice.person('bob');
  await alice.setVerified('bob', before.key, true);
  assert.equal((await alice.person('bob')).verified, true);

  assert.notEqual(await bob.reset(), bob.recoveryCode);
  await phone.refresh();
  assert.deepEqual([phone.status, await read(bob, old)], ['revoked', 'old']);
  await assert.rejects(alice.send(conv, 'x'), { code: 'key_changed', users: ['bob'] });
  const after = await alice.person('bob');
  assert.deepEqual([after.keyChanged, after.verified], [true, false]);
  assert.notEqual(after.safetyNumber, before.safetyNumber);
  await assert.rejects(alice.acceptKey('bob', before.key), { code: 'key_changed' });
  await alice.acceptKey('bob', after.key);
  assert.equal((await states(alice, conv)).bob, 'pending');
  await alice.admit(conv, ['bob']);
  const fresh = await alice.send(conv, 'new');
  assert.deepEqual([await read(bob, fresh), await read(phone, fresh)], ['new', '(not_recipient)']);
  assert.equal((await alice.open(old)).formerKey, true);
});

test('devices that were changed on both sides of a partition heal, and removal wins', async (t) => {
  const server = serve(t);
  server.announces = false;
  const [alice, bob] = await server.users('alice', 'bob');
  const [phone, lost] = [await server.approved(alice), await server.approved(alice)];
  await phone.refresh();
  const { id: conv } = await bob.createDirect('alice');
  const common = [...server.set('alice')];

  const tablet = await server.approved(phone);
  const east = await bob.send(conv, 'east');
  const eastern = [...server.set('alice')];
  server.sets.set('alice', new Set(common));
  await alice.revoke(lost.id);
  server.upload({ user: 'alice' }, eastern);

  await phone.refresh();
  const count = server.set('alice').size;
  for (const device of [alice, tablet, phone]) await device.refresh();
  assert.equal(server.set('alice').size, count, 'one generation heals it');
  const healed = await bob.send(conv, 'healed');
  for (const device of [alice, phone, tablet]) {
    assert.deepEqual([await read(device, east), await read(device, healed)], ['east', 'healed']);
  }
  assert.equal(await read(lost, healed), '(not_recipient)');
});

test('records that the server has lost or refused are uploaded again', async (t) => {
  const server = serve(t);
  server.announces = false;
  const [alice, bob] = await server.users('alice', 'bob');
  const { id: conv } = await alice.createRoom({ members: ['bob'] });
  await bob.members(conv);
  const phone = await server.approved(alice);
  server.intercept = ({ t: type }) => { if (type === 'add_records') throw refusal('unavailable'); };
  await assert.rejects(alice.revoke(phone.id), { code: 'unavailable' });
  server.intercept = () => undefined;
  server.sets.delete(conv);
  await bob.members(conv);
  await alice.refresh();
  assert.deepEqual([...server.set(conv)].map((jws) => payloadOf(jws).t), ['create']);
  await phone.refresh();
  assert.equal(phone.status, 'revoked');
});

test('a failed read is repeated in the background, and reported as a change', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const server = serve(t);
  server.announces = false;
  const [alice, bob] = await server.users('alice', 'bob');
  const event = await alice.send((await alice.createDirect('bob')).id, 'hello');
  server.intercept = () => { throw refusal('unavailable'); };
  assert.equal(await read(bob, event), '(unavailable)');
  server.intercept = () => undefined;
  const changed = new Promise((resolve) => { bob.onChange(({ user }) => user === 'alice' && resolve()); });
  t.mock.timers.tick(10_000);
  await changed;
  assert.equal(await read(bob, event), 'hello');
});

test('a device can be revoked when the set is full', async (t) => {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const stolen = await server.approved(alice);
  server.upload({ user: 'alice' }, Array.from({ length: 20 }, (_, i) => `junk${i}`));
  server.maxRecords = server.set('alice').size;
  await alice.revoke(stolen.id);
  const event = await bob.send((await bob.createDirect('alice')).id, 'safe');
  assert.deepEqual([await read(alice, event), await read(stolen, event)], ['safe', '(not_recipient)']);
});

test('a restarted process resends the same ciphertext, reads offline, and notices a replay', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'parley-e2e-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const server = serve(t);
  server.announces = false;
  const [bob] = await server.users('bob');
  const first = await server.device('alice', fileStore(directory));
  await first.setUp();
  const { id: conv } = await first.createDirect('bob');
  const draft = { conv, key: 'A/../b', text: 'once' };
  const [sealed, concurrent] = await Promise.all([first.seal(draft), first.seal(draft)]);
  assert.deepEqual(concurrent, sealed);
  const event = await bob.send(conv, 'deploy');
  assert.equal(await read(first, event), 'deploy');
  first.close();
  for (const name of readdirSync(directory)) assert.equal(statSync(join(directory, name)).mode & 0o777, 0o600);

  await assert.rejects(server.device('bob', fileStore(directory)), /has the keys of alice/);
  const second = await server.device('alice', fileStore(directory));
  server.intercept = () => { throw refusal('lost'); };
  assert.deepEqual(await second.seal(draft), sealed);
  await assert.rejects(second.seal({ ...draft, text: 'twice' }), { code: 'conflict' });
  assert.deepEqual([await read(second, server.post('bob', event)), await read(second, event)], ['(replay)', 'deploy']);

  server.intercept = () => undefined;
  server.time += 49 * 3_600_000;
  assert.notEqual((await second.seal(draft)).frame.data, sealed.frame.data, 'it expires');
  await second.forget();
  assert.deepEqual(readdirSync(directory), []);
});

test('a watched conversation takes no request for each message', async (t) => {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const { id: conv } = await alice.createRoom({ members: ['bob'] });
  await read(bob, await alice.send(conv, 'first'));
  server.requests.length = 0;
  assert.equal(await read(bob, await alice.send(conv, 'second')), 'second');
  assert.deepEqual(server.requests, []);
});

test('a server without encryption is an error, and rate limits are waited out', async (t) => {
  const server = serve(t);
  const [alice] = await server.users('alice');
  const refusals = [refusal('unsupported'), Object.assign(refusal('rate_limited'), { retry_ms: 0 })];
  server.intercept = ({ sets }) => { if (sets?.[0].user === 'bob') throw refusals.pop(); };
  await assert.rejects(alice.createDirect('bob'), { name: 'EncryptionError', code: 'unsupported' });
  assert.deepEqual(refusals, []);
});

test('files are streams of a known size, and damage is an error', async () => {
  const bytesOf = async (stream) => Buffer.from(await new Response(await stream).arrayBuffer());
  for (const size of [0, 65_536, 70_000]) {
    const plain = Buffer.alloc(size, 'tea');
    const { identity, stream } = await encryptFile(new Blob([plain]));
    const sealed = await bytesOf(stream);
    assert.equal(sealed.length, encryptedSize(size));
    assert.deepEqual(await bytesOf(decryptFile(new Blob([sealed]).stream(), identity)), plain);
    for (const damaged of [sealed.subarray(0, -1), sealed.subarray(1)]) {
      await assert.rejects(bytesOf(decryptFile(new Blob([damaged]), identity)), { code: 'damaged_file' });
    }
    const download = new ReadableStream({ pull: (controller) => controller.error(refusal('lost')) });
    await assert.rejects(decryptFile(download, identity), { code: 'lost' });
  }
});
