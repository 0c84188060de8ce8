// Requests that a busy server refuses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { call } from '../static/js/state/accounts.mjs';
import { startApp } from './app.mjs';
import { CONV, settle, Tab } from './fake.mjs';

const SHED = { t: 'error', code: 'rate_limited', retry_ms: 500 };
const BUSY = { t: 'error', code: 'unavailable', retry_ms: 2000 };
const OK = { t: 'ok' };

test('a repeated watch does not undo a later unwatch', async () => {
  const { client, net, time, online } = await startApp();
  await online();
  const exchange = async (t, users, response) => {
    const result = client.request({ t, users });
    await settle();
    await net.last().answer(t, response);
    return { result };
  };

  const obsolete = await exchange('watch', ['eve'], SHED);
  await exchange('watch', ['bob', 'cem', 'dan'], SHED);
  await exchange('unwatch', ['dan', 'eve'], OK);
  await time.pass(500);
  assert.deepEqual((await net.last().answer('watch', OK)).users, ['bob', 'cem']);
  assert.deepEqual(await obsolete.result, OK);

  await net.last().drop();
  await time.pass(500);
  await online();
  assert.deepEqual((await net.last().answer('watch', SHED)).users, ['bob', 'cem']);
  await exchange('unwatch', ['cem'], OK);
  await time.pass(500);
  assert.deepEqual((await net.last().answer('watch', OK)).users, ['bob']);
});

test('names are requested again after the delay', async () => {
  const t = await Tab.start();
  t.client.profiles.name('bob');
  await t.time.pass(30);
  await t.socket.answer('users', BUSY);
  await t.time.pass(1999);
  assert.deepEqual(t.socket.take('users'), []);
  await t.time.pass(1);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'bob', name: 'Bob' }] });
  assert.equal(t.client.profiles.name('bob'), 'Bob');
});

test('notification settings are requested again, but not on a later connection', async () => {
  const t = await Tab.start();
  const loaded = t.client.notify.load();
  await t.socket.answer('notify', BUSY);
  await t.time.pass(2000);
  await t.socket.answer('notify', BUSY);
  await t.again();
  await t.time.pass(2000);
  assert.deepEqual(t.socket.take('notify'), []);
  await loaded;
});

test('the URL of a file is requested again', async ({ mock }) => {
  const t = await Tab.start();
  const shed = Response.json(SHED, { status: 429, headers: { 'Retry-After': '1' } });
  const responses = [shed, Response.json({ url: '/a' })];
  mock.method(globalThis, 'fetch', async () => responses.shift());
  const after = mock.method(t.client, 'after', (f) => f());
  assert.equal(await t.client.files.url(CONV, 'a'), 'https://parley.test/a');
  assert.equal(after.mock.calls[0].arguments[1], 1000);
});

test('the URL of a file is kept for one conversation and one connection', async ({ mock }) => {
  const t = await Tab.start();
  const paths = ['/a', '/b', '/c'];
  mock.method(globalThis, 'fetch', async () => Response.json({ url: paths.shift(), expires: 2 * Date.now() }));
  const pathIn = async (conv) => new URL(await t.client.files.url(conv, 'a')).pathname;
  assert.deepEqual([await pathIn(CONV), await pathIn(CONV), await pathIn('other')], ['/a', '/a', '/b']);

  await t.again();
  assert.equal(await pathIn(CONV), '/c');
});

const UNCHECKED = { code: 'unavailable', reason: 'busy', retry_ms: 1 };
for (const [name, problem, isConnected, attempts] of [
  ['is repeated for a while if it was never checked', UNCHECKED, true, 21],
  ['is not repeated after the user has left', UNCHECKED, false, 1],
  ['is not repeated if it may have had an effect', { code: 'unavailable', retry_ms: 1 }, true, 1],
  ['is not repeated after too many guesses', { code: 'rate_limited', retry_ms: 1 }, true, 1],
]) {
  test(`a sign-in ${name}`, async ({ mock }) => {
    const fetched = mock.method(globalThis, 'fetch', async () => Response.json(problem, { status: 503 }));
    await assert.rejects(call('POST', '/v1/login/password', { form: { isConnected } }), { code: problem.code });
    assert.equal(fetched.mock.callCount(), attempts);
  });
}
