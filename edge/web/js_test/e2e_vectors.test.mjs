// The test vectors of end-to-end encryption, which the Go client passes too.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { openVault } from '../../client/js/e2e/account.mjs';
import { safetyNumber, verificationCode } from '../../client/js/e2e/codes.mjs';
import { rewrappable, unwrap } from '../../client/js/e2e/generations.mjs';
import { Membership } from '../../client/js/e2e/membership.mjs';
import { bytesOf } from '../../client/js/e2e/primitives.mjs';
import { RecordSet } from '../../client/js/e2e/record_set.mjs';
import { parseRecord } from '../../client/js/e2e/records.mjs';
import { decryptFile, memoryStore } from '../static/js/e2e/protocol.mjs';
import { serve } from './e2e_server.mjs';

const vectors = JSON.parse(readFileSync(new URL('../../client/e2e/testdata/vectors.json', import.meta.url)));

async function setOf(owner, records) {
  const set = new RecordSet(owner, memoryStore(), () => {});
  await set.add(await set.parse(records ?? []));
  return set;
}

const sorted = (names) => [...names ?? []].sort();

test('verification codes and safety numbers', async () => {
  for (const { user, root, device, code } of vectors.digits) {
    assert.equal(await verificationCode(user, root, device), code);
  }
  for (const { users, number } of vectors.safety) assert.equal(await safetyNumber(...users), number);
});

test('vaults', async () => {
  for (const { record, code, seed, identity } of vectors.vaults) {
    const opened = await openVault(await parseRecord(record), code).catch((error) => error.code);
    if (seed) assert.deepEqual([opened.signer.key.d, opened.identity], [seed, identity]);
    else assert.equal(opened, 'wrong_recovery_code');
  }
});

test('files', async () => {
  for (const { identity, ciphertext, plaintext = '' } of vectors.files) {
    const plain = await new Response(await decryptFile(new Blob([bytesOf(ciphertext)]), identity)).arrayBuffer();
    assert.deepEqual(new Uint8Array(plain), bytesOf(plaintext));
  }
});

for (const { name, user, records, want, unwrap: keys } of vectors.users) {
  test(`user: ${name}`, async () => {
    const devices = (await setOf({ user }, records)).devices();
    assert.equal(devices.root, want.root ?? '');
    assert.deepEqual(devices.active, sorted(want.active));
    assert.deepEqual(devices.waiting, sorted(want.waiting));
    const revoked = devices.revokes.flatMap(({ device, also }) => [device, ...also]);
    assert.deepEqual(sorted(new Set(revoked)), sorted(want.revoked));
    assert.equal(devices.best?.recipient ?? '', want.generation ?? '');
    for (const { identity, recipients, held } of keys ?? []) {
      assert.deepEqual(sorted((await unwrap(devices.generations, [identity])).keys()), sorted(recipients));
      assert.deepEqual(sorted((await unwrap(rewrappable(devices), [identity])).keys()), sorted(held));
    }
  });
}

for (const { name, conv, users, records, want } of vectors.rooms) {
  test(`room: ${name}`, async () => {
    const sets = {};
    for (const user of Object.keys(users)) sets[user] = await setOf({ user }, users[user]);
    const devicesOf = ({ user, root }) => (sets[user]?.hasRoot(root) ? sets[user].devices(root) : undefined);
    const membership = new Membership((await setOf({ conv }, records)).records, devicesOf);
    assert.deepEqual(sorted(membership.members.keys()), sorted(want.members));
    assert.deepEqual(sorted(membership.ever.keys()), sorted(want.ever));
  });
}

test('messages and signals', (t) => checkMessages(t, vectors.messages));
test('warnings', (t) => checkMessages(t, vectors.warnings));

async function checkMessages(t, { conv, users, records, accepted, reader, cases, signals }) {
  const server = serve(t);
  server.members.set(conv, new Set(Object.keys(users)));
  for (const [name, set] of Object.entries({ ...users, [conv]: records })) server.sets.set(name, new Set(set));
  const store = memoryStore();
  await store.update('device', () => reader);
  for (const [user, roots] of Object.entries(accepted)) {
    await store.update(`user/${user}`, () => ({ records: [], accepted: roots, verified: '', digest: '' }));
  }
  const device = await server.device(reader.user, store);

  for (const { name, event, referenced, summary, want, reason } of cases) {
    for (const key of await store.keys('seen/')) await store.delete(key); // each case stands alone
    const target = referenced && { from: referenced.user, key: referenced.key };
    const result = await device.open(event, { target, summary });
    const opened = result.ok ? result : result.opened;
    assert.deepEqual([result.code, Boolean(opened)], [reason, Boolean(want)], name);
    if (!want) continue;
    const kind = opened.edited ? 'edit' : opened.kind;
    assert.deepEqual([opened.text, kind], [want.text, want.kind], name);
    assert.deepEqual([opened.formerKey, opened.warning], [want.former_key ?? false, want.warning ?? ''], name);
    if (!opened.edited) assert.equal(opened.ref, want.ref, name);
  }
  for (const { name, from, signal, payload, reason } of signals ?? []) {
    const result = await device.verifySignal({ conv, from, payload: signal }).catch((error) => error.code);
    assert.equal(result, reason ?? payload, name);
  }
}
