// A device's keys: in a store that an older version wrote, and with the faults of WebKit's IndexedDB and WebCrypto.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { decrypterWith, encrypterTo, recipientOf } from '../../client/js/e2e/primitives.mjs';
import { memoryStore } from '../static/js/e2e/protocol.mjs';
import { read, serveWithoutTimers, states } from './e2e_server.mjs';

/** @param {unknown} value */
const hasX25519 = (value) => value?.algorithm?.name === 'X25519'
  || (typeof value === 'object' && Object.values(value ?? {}).some(hasX25519));

/** The ways in which a store can lose an X25519 key. */
const LOSSES = {
  'the value': () => null,
  'the key': (value) => ({ ...value, identity: null }),
};

/** Returns a store that reads a value with an X25519 key back as something else. */
function lossyStore(lose, store = memoryStore()) {
  const reread = (value) => (hasX25519(value) ? lose(value) : value);
  return {
    ...store,
    get: async (key) => reread(await store.get(key)),
    update: (key, change) => store.update(key, (value) => change(reread(value))),
  };
}

for (const [name, lose] of Object.entries(LOSSES)) {
  test(`a store that loses ${name} gets identities under a non-extractable AES key`, async (t) => {
    const server = serveWithoutTimers(t);
    const [bob] = await server.users('bob');
    const store = lossyStore(lose);
    const first = await server.device('alice', store);
    await first.setUp();
    const { id: conv } = await bob.createDirect('alice');
    const old = await bob.send(conv, 'old');
    first.close();

    const reloaded = await server.device('alice', store);
    assert.deepEqual([await read(reloaded, old), await read(bob, await reloaded.send(conv, 'hi'))], ['old', 'hi']);
    await reloaded.reset();
    assert.equal(await read(await server.device('alice', store), old), 'old');
    const stored = [await store.get('device'), ...await store.get('former')];
    assert.ok(stored.every(({ wrapped: { key } }) => key.algorithm.name === 'AES-GCM' && !key.extractable));
    assert.doesNotMatch(JSON.stringify(stored), /AGE-SECRET-KEY/);
    assert.deepEqual(await store.keys('probe'), []);
  });

  test(`a device whose store has already lost ${name} can be approved again`, async (t) => {
    const server = serveWithoutTimers(t);
    const [alice, bob] = await server.users('alice', 'bob');
    const old = await bob.send((await bob.createDirect('alice')).id, 'old');
    alice.close();
    const device = await server.device('alice', lossyStore(lose, alice.store));
    assert.deepEqual([device.status, await read(device, old)], ['unapproved', '(no_device)']);
    await device.recover(alice.recoveryCode);
    assert.deepEqual([device.status, await read(device, old)], ['ready', 'old']);
  });
}

test('a key pair that WebKit fails to generate is generated again', async (t) => {
  const server = serveWithoutTimers(t);
  const fail = () => Promise.reject(new DOMException('The operation failed', 'OperationError'));
  const { mock } = t.mock.method(crypto.subtle, 'generateKey');
  mock.mockImplementationOnce(fail);
  const device = await server.device('alice');
  mock.mockImplementationOnce(fail);
  await device.setUp();
  mock.mockImplementation(fail);
  await assert.rejects(server.device('bob'), { code: 'unsupported_browser' });
});

test('an identity that WebKit refuses to import, because its first byte is zero, is used all the same', async (t) => {
  const server = serveWithoutTimers(t);
  const identity = 'AGE-SECRET-KEY-1QR44L0505M0H2NAXL67L8GMQ6KDZWVKPTDFYSGT2EENM7VARJFYSKMX94Y';
  const ciphertext = await encrypterTo([await recipientOf(identity)]).encrypt('tea');
  const importKey = crypto.subtle.importKey.bind(crypto.subtle);
  crypto.subtle.importKey = async (format, data, ...rest) => {
    if (format === 'pkcs8' && data[16] === 0) throw new DOMException('Data provided is invalid', 'DataError');
    return importKey(format, data, ...rest);
  };
  t.after(() => delete crypto.subtle.importKey);
  await server.device('alice');
  assert.equal(await decrypterWith([identity]).decrypt(ciphertext, 'text'), 'tea');
});

// In this file, alice has reset her key on her laptop, which left her phone behind. She has also approved a tablet,
// which added carol to the room and was then revoked.
const released = JSON.parse(readFileSync(new URL('testdata/e2e_released.json', import.meta.url)));

/** Returns a server with the released records, and a device for each released store. */
async function restore(t) {
  const server = serveWithoutTimers(t);
  server.time = released.time;
  for (const [name, records] of Object.entries(released.sets)) server.sets.set(name, new Set(records));
  server.members.set(released.conv, new Set(['bob', 'alice', 'carol']));
  const devices = {};
  for (const [name, values] of Object.entries(released.stores)) {
    const store = { ...memoryStore(), holdsCryptoKeys: false };
    for (const [key, value] of Object.entries(values)) await store.update(key, () => value);
    devices[name] = await server.device(values.device.user, store);
  }
  return { server, ...devices };
}

test('stores from the first release of encryption open unchanged', async (t) => {
  const { server, laptop, phone, bob } = await restore(t);
  const { conv, events } = released;
  assert.deepEqual([laptop.status, bob.status, phone.status], ['ready', 'ready', 'revoked']);
  assert.deepEqual([laptop.keyChanged, bob.keyChanged, phone.keyChanged], [false, false, true]);
  assert.deepEqual(await laptop.store.get('device'), released.stores.laptop.device);
  assert.ok(!server.requests.some(({ t: type }) => type === 'add_records'));
  assert.equal((await bob.person('alice')).verified, true);
  assert.deepEqual(await states(bob, conv), { alice: 'member', bob: 'member', carol: 'member' });
  for (const device of [laptop, bob]) {
    const opened = await Promise.all(events.map((event) => device.open(event)));
    assert.deepEqual(opened.map(({ text, warning }) => [text, warning]), [['before', 'former_key'], ['after', '']]);
  }
  assert.equal(await read(phone, events[0]), 'before');
  assert.equal(await read(bob, { ...events[1], seq: 99, ts: released.time }), '(replay)');
  assert.equal(await read(bob, { ...await laptop.send(conv, 'new'), seq: 100 }), 'new');

  server.requests.length = 0;
  bob.receive({ t: 'records_changed', user: 'alice' });
  await bob.person('alice');
  assert.ok(server.requests[0].sets[0].digest, 'requests that the server no longer shares cause no download');
});
