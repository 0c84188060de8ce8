// The JavaScript client in an application: tokens, listeners and frameworks.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { Client } from '../../client/js/index.mjs';
import { startApp } from './app.mjs';
import { CONV, event, settle, US } from './fake.mjs';

test('an expired token is renewed, and a waiting message is sent', async () => {
  let n = 0;
  const { client, net, time, online } = await startApp({ token: async () => `token-${++n}` });
  assert.equal((await online()).token, 'token-1');
  const sent = client.send({ conv: CONV, text: 'hello' });
  await settle();
  const [{ key }] = net.last().take('send');
  await net.last().drop(4001, 'the token has expired');
  await time.pass(500);
  assert.equal((await online()).token, 'token-2');
  assert.equal((await net.last().answer('send', { t: 'sent', seq: 4 })).key, key);
  assert.equal((await sent).seq, 4);
});

test('a token function that fails or hangs is reported and retried', async () => {
  const results = [() => { throw new Error('no network'); }, () => undefined, () => new Promise(() => {}), () => 'good'];
  const errors = [];
  const { client, time, online } = await startApp({ token: () => results.shift()() });
  assert.equal(client.connection.reason, 'token: no network');
  client.on('token_error', ({ message }) => errors.push(message));
  await time.pass(14_000);
  assert.deepEqual(errors, ['the function must return a non-empty string', 'the function has not returned within 10 s']);
  assert.equal((await online()).token, 'good');
});

test('the client ends when two tokens in a row are rejected', async () => {
  const { client, net, time } = await startApp({ token: () => 'bad' });
  const ended = assert.rejects(client.connected(), { code: 'unauthenticated' });
  for (let i = 0; i < 2; i++) {
    net.last().open();
    await net.last().answer('hello', { t: 'error', code: 'unauthenticated' });
    await time.pass(500);
  }
  await ended;
  assert.equal(net.all.length, 2);
});

test('the token of another user ends the client before anything is sent with it', async () => {
  const tokens = ['of alice', 'of bob'];
  const { client, net, time, env, online } = await startApp({ token: () => tokens.shift() });
  await online();
  const seen = [];
  client.on('welcome', ({ user }) => seen.push(user));
  env.fetch = async (url) => seen.push(url);
  await net.last().drop();
  client.post({ t: 'mark', conv: CONV, upto: `${US}:3` });
  const calls = [client.send({ conv: CONV, text: 'hi' }), client.request({ t: 'list' }), client.upload(new Blob(['a']))];
  const failed = calls.map((call) => assert.rejects(call, { code: 'unauthenticated', message: /belongs to bob/ }));
  await time.pass(500);
  await online({ user: 'bob' });
  assert.deepEqual([net.last().sent, net.last().closed, seen, time.timers.size], [[], true, [], 0]);
  assert.equal(client.connection.token, 'of alice');
  await Promise.all(failed);
});

test('a frame that is too large fails without being sent, and blocks nothing', async () => {
  const { client, net, online } = await startApp();
  await online();
  net.last().take('ping');
  const text = '語'.repeat(100_000);
  const calls = [client.send({ conv: CONV, text }), client.request({ t: 'search', query: text })];
  const failed = calls.map((call) => assert.rejects(call, { code: 'too_large' }));
  assert.equal(client.post({ t: 'typing', conv: text }), false);
  client.send({ conv: CONV, key: 'fits', text: 'é'.repeat(100_000) });
  await settle();
  assert.deepEqual(net.last().sent.map(({ key }) => key), ['fits']);
  await Promise.all(failed);
});

test('an aborted send fails with its key, is not repeated, and keeps its place while it is unanswered', async () => {
  const { client, net, time, online } = await startApp();
  await online();
  const aborting = new AbortController();
  const send = (text, signal) => client.send({ conv: CONV, text }, { signal }).catch((error) => error);
  const aborted = [send('sent', aborting.signal), send('queued', aborting.signal), send('late', AbortSignal.abort('no'))];
  const next = send('next', new AbortController().signal);
  await settle();
  aborting.abort('no');
  const errors = await Promise.all(aborted);
  for (const { code, cause } of errors) assert.deepEqual([code, cause], ['aborted', 'no']);

  await settle();
  const { key } = await net.last().answer('send', { t: 'error', code: 'unavailable', retry_ms: 100 });
  assert.equal(errors[0].key, key);
  await time.pass(100);
  assert.equal((await net.last().answer('send', { t: 'sent', seq: 4 })).text, 'next');
  assert.equal((await next).seq, 4);
});

test('a send that is aborted between attempts frees its conversation', async () => {
  const { client, net, online } = await startApp();
  await online();
  const aborting = new AbortController();
  const first = client.send({ conv: CONV, text: 'first' }, { signal: aborting.signal });
  client.send({ conv: CONV, text: 'next' });
  await settle();
  await net.last().answer('send', { t: 'error', code: 'unavailable', retry_ms: 60_000 });

  aborting.abort();
  await assert.rejects(first, { code: 'aborted' });
  await settle();
  assert.equal((await net.last().answer('send', { t: 'sent', seq: 4 })).text, 'next');
});

test('errors of listeners are reported, and disturb nothing', async (t) => {
  const logged = t.mock.method(console, 'error', () => {});
  const { client, net, online } = await startApp();
  const [errors, seqs] = [[], []];
  const note = ({ seq }) => seqs.push(seq);
  client.on('welcome', () => { throw new Error('welcome'); });
  await online();
  assert.deepEqual([client.connection.state, logged.mock.callCount()], ['online', 1]);
  client.on('listener_error', ({ message }) => errors.push(message));
  client.on('event', async ({ seq }) => { throw new Error(`event ${seq}`); }).on('event', note);
  await net.last().frame(event(US, 4, 40));
  client.off('event', note);
  await net.last().frame(event(US, 5, 50));
  assert.deepEqual([errors, seqs], [['event 4', 'event 5'], [4]]);
});

test('a client that is closed at once opens no connection', async () => {
  const { env, net } = await startApp();
  new Client({ url: 'https://parley.test', token: 'secret', env }).close();
  await settle();
  assert.equal(net.all.length, 1);
});

test('close is idempotent, and leaves no timers', async () => {
  const { client, net, time, online } = await startApp();
  let ends = 0;
  client.on('ended', () => ends++);
  await online();
  const failed = assert.rejects(client.send({ conv: CONV, text: 'hello' }), { code: 'closed' });
  await settle();
  await net.last().answer('send', { t: 'error', code: 'rate_limited', retry_ms: 60_000 });
  client.close();
  client.close();
  assert.deepEqual([time.timers.size, ends], [0, 1]);
  await failed;
});

test('a token that arrives after close is not used', async () => {
  let resolve;
  const { client, net, time } = await startApp({ token: () => new Promise((r) => { resolve = r; }) });
  client.close();
  resolve('late');
  await settle();
  assert.deepEqual([net.all.length, time.timers.size], [0, 0]);
});

test('the client works through a Proxy', async () => {
  const { client, online } = await startApp();
  const proxy = new Proxy(client, {});
  proxy.on('event', () => {});
  await online();
  assert.equal((await proxy.connected()).user, 'alice');
  proxy.close();
});

test('the constructor rejects what could never connect', async () => {
  for (const url of [undefined, '', '/chat', 'chat.example.net', 'localhost:8080', 'ftp://parley.test']) {
    assert.throws(() => new Client({ url, token: 'secret' }), /^TypeError: url: .*want an http or https URL/);
  }
  assert.throws(() => new Client({ url: 'https://parley.test' }), /^TypeError: token: want/);
  const { net } = await startApp({ url: 'wss://parley.test/ignored' });
  assert.equal(net.last().url, 'wss://parley.test/v1/ws');
});

test('the package can be imported without the globals of a browser', () => {
  const code = `for (const name of ['WebSocket', 'fetch', 'crypto', 'performance', 'navigator']) delete globalThis[name];
    console.log(typeof (await import('${new URL('../../client/js/index.mjs', import.meta.url)}')).Client);`;
  assert.equal(String(execFileSync(process.execPath, ['--input-type=module', '-e', code])), 'function\n');
});
