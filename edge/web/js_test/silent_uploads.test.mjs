// Uploads of the web client and of apps, when the chat reconnects.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Upload } from '../../client/js/uploads.mjs';
import { startApp } from './app.mjs';
import { CONV, Tab } from './fake.mjs';
import { outcomeOf, passSeconds } from './slow_network.mjs';

const LIMITS = { limits: { file_bytes: 100 } };
const FILE = new File(['hello'], 'a.txt');

/** A server behind a proxy that passes on only whole requests. `delayOf(request)` is the ms until the response. */
function serve(time, delayOf) {
  let offset = 0;
  const { setTimeout: after } = time.env();
  return async (request) => {
    const { method, signal, patience = Infinity } = request;
    await new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
      after(() => reject(Object.assign(new Error('no progress'), { isStalled: true })), patience);
      after(resolve, delayOf(request));
    });
    if (method === 'PATCH') offset = FILE.size;
    return { status: 200, header: (name) => (name === 'Location' ? '/v1/files/1' : String(offset)) };
  };
}

/** Returns a function that lets seconds go by, in which the chat stays connected. */
const passing = ({ time, net }) => async (seconds) => {
  for (let i = 0; i < seconds; i++) {
    for (const { id } of net.last().take('ping')) await net.last().frame({ t: 'pong', re: id, now: time.t });
    await passSeconds(time, 1);
  }
};

async function uploadInPage(delayOf) {
  const tab = await Tab.start(LIMITS);
  const { files } = tab.client;
  Object.assign(files, { put: serve(tab.time, delayOf), withoutLocation: async (file) => file });
  files.add(CONV, [FILE], CONV);
  const [upload] = files.of(CONV);
  return { pass: passing(tab), reconnect: () => tab.again(LIMITS), isDone: () => upload.state === 'done' };
}

async function uploadInApp(delayOf) {
  const app = await startApp();
  const put = serve(app.time, delayOf);
  app.env.fetch = async (url, init) => {
    if (!url.includes('/files')) throw new Error('nobody there');
    const { status, header } = await put(init);
    return { status, headers: { get: header }, text: async () => '' };
  };
  await app.online(LIMITS);
  const outcome = outcomeOf(app.client.upload(FILE));
  return { pass: passing(app), reconnect: () => app.reconnect(LIMITS), isDone: () => 'value' in outcome };
}

for (const [where, start] of [['the page', uploadInPage], ['an app', uploadInApp]]) {
  for (const [first, answered] of [['POST', 0], ['PATCH', 1]]) {
    test(`in ${where}, an upload gets past a silent ${first} and five dead connections within a minute`, async () => {
      const delays = [...Array(answered).fill(300), ...Array(6).fill(Infinity)];
      const { pass, reconnect, isDone } = await start(() => delays.shift() ?? 300);
      await pass(5);
      await reconnect();
      await pass(59);
      assert.ok(isDone());
    });
  }

  test(`in ${where}, an upload starts although only requests without credentials get a response`, async () => {
    const { pass, reconnect, isDone } = await start(({ credentials }) => (credentials === 'omit' ? 300 : Infinity));
    await pass(5);
    await reconnect();
    await pass(59);
    assert.ok(isDone());
  });

  test(`in ${where}, an upload ends on a link so slow that the chat keeps reconnecting`, async () => {
    const { pass, reconnect, isDone } = await start(({ method }) => (method === 'PATCH' ? 55_000 : 8000));
    for (let i = 0; i < 30 && !isDone(); i++) {
      await pass(20);
      await reconnect();
    }
    assert.ok(isDone());
  });
}

test('a reconnect does not interrupt a part that makes progress', async () => {
  const parts = [];
  const { pass, reconnect, isDone } = await uploadInPage((request) => {
    if (request.method !== 'PATCH') return 300;
    parts.push(request);
    return 50_000;
  });
  await pass(5);
  await reconnect();
  await pass(5);
  parts[0].progress(1);
  await pass(45);
  assert.deepEqual([isDone(), parts.length], [true, 1]);
});

test('an upload with a session cookie uses its upload token until that expires', async () => {
  const parts = [];
  let offset = 0;
  const put = async ({ method, headers, credentials }) => {
    const hasExpired = offset >= 3;
    const isSilent = credentials === 'include' && method !== 'POST' && !hasExpired;
    if (isSilent) throw Object.assign(new Error('no progress'), { isStalled: true });
    if (credentials === 'omit' && hasExpired) return { status: 401, header: () => null };

    if (method === 'PATCH') offset = parts.push(`${credentials} ${headers.Authorization}`);
    const all = { Location: '/1', 'Tus-Resumable': '1.0.0', 'Upload-Offset': offset, 'Upload-Token': 'upload:x' };
    return { status: 200, header: (name) => all[name] };
  };

  const upload = new Upload(FILE, { token: 'cookie:ann', base: () => '', put, after: (f) => f(), changed: () => {} });
  await upload.ended;
  assert.equal(upload.state, 'done');
  assert.deepEqual(parts, [...Array(3).fill('omit Bearer upload:x'), ...Array(2).fill('include Bearer cookie:ann')]);
});

test('an app with a session cookie uses its upload token, and the cookie again if that is refused', async () => {
  const app = await startApp({ token: 'cookie:ben' });
  const parts = [];
  app.env.fetch = async (url, { method, headers, credentials, signal }) => {
    if (!url.includes('/files')) throw new Error('nobody there');
    const isRefused = parts.length >= 3;
    const isSilent = credentials === 'include' && method !== 'POST' && !isRefused;
    if (isSilent) await new Promise((_, reject) => { signal.addEventListener('abort', () => reject(signal.reason)); });
    if (credentials === 'omit' && isRefused) return new Response(null, { status: 401 });

    if (method === 'PATCH') parts.push(`${credentials} ${headers.Authorization}`);
    const tus = { Location: '/v1/files/1', 'Tus-Resumable': '1.0.0', 'Upload-Offset': parts.length };
    return new Response(null, { headers: { ...tus, 'Upload-Token': 'upload:y' } });
  };
  await app.online(LIMITS);

  const outcome = outcomeOf(app.client.upload(FILE));
  await passing(app)(300);
  assert.ok('value' in outcome);
  assert.deepEqual(parts, [...Array(3).fill('omit Bearer upload:y'), ...Array(2).fill('include Bearer cookie:ben')]);
});
