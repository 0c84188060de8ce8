import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { Admin } from '../static/js/admin/api.mjs';
import { put } from '../static/js/shared/put.mjs';
import { transfer } from '../static/js/shared/transfer.mjs';
import { call } from '../static/js/state/accounts.mjs';
import { Upload } from '../../client/js/uploads.mjs';
import { FakeTime } from './fake.mjs';
import { outcomeOf, passSeconds, silence, trickle } from './slow_network.mjs';

/** Replaces the timers and fetch, and returns the clock. */
function fakeNetwork(t, respond) {
  const time = new FakeTime();
  for (const name of ['setTimeout', 'clearTimeout']) t.mock.method(globalThis, name, time.env()[name]);
  t.mock.method(globalThis, 'fetch', async (url, { signal }) => respond(signal, url));
  return time;
}

const textOf = (url) => outcomeOf(transfer(url).then((response) => response.text()));

test('a response may take as long as its bytes arrive', async (t) => {
  const time = fakeNetwork(t, (signal) => trickle(time, '12345', { signal }));
  const outcomes = [new Admin(null, 'token').read('users'), call('GET', '/v1/account')].map(outcomeOf);
  await passSeconds(time, 110);
  assert.deepEqual(outcomes, [{ value: 12345 }, { value: 12345 }]);
  assert.equal(time.timers.size, 0);
});

test('a request fails when no answer comes, or its body stops', async (t) => {
  const time = fakeNetwork(t, (signal, url) => (
    url === '/silent' ? silence(signal) : trickle(time, '1', { signal, stalls: true })));
  for (const [url, seconds] of [['/silent', 30], ['/stalling', 50]]) {
    const outcome = textOf(url);
    await passSeconds(time, seconds - 1);
    assert.deepEqual(outcome, {});
    await passSeconds(time, 2);
    assert.deepEqual(outcome, { error: 'AbortError' });
  }
});

test('a request waits longer behind another transfer, but not for good', async (t) => {
  const time = fakeNetwork(t, (signal, url) => (
    url === '/silent' ? silence(signal) : trickle(time, '12345678', { signal })));
  const outcomes = ['/silent', '/long'].map(textOf);
  await passSeconds(time, 119);
  assert.deepEqual(outcomes, [{}, {}]);
  await passSeconds(time, 2);
  assert.deepEqual(outcomes, [{ error: 'AbortError' }, {}]);
});

test('an upload that stalls resumes, with more patience', async (t) => {
  const time = fakeNetwork(t);
  const parts = [];
  globalThis.XMLHttpRequest = class {
    upload = {};
    status = 200;
    open(method) { this.method = method; }
    setRequestHeader() {}
    getResponseHeader(name) { return name === 'Location' ? '/v1/files/1' : '2'; }
    abort() { this.onloadend(); }
    send() {
      if (this.method === 'PATCH') {
        parts.push(this);
        return;
      }
      this.onload();
      this.onloadend();
    }
  };
  const options = { base: () => '', token: 't', put, after: time.env().setTimeout, changed: () => {} };
  const upload = new Upload(new File(['hello'], 'a.txt'), options);
  for (const loaded of [1, 2, 3, 4]) {
    await passSeconds(time, 50);
    parts[0].upload.onprogress({ loaded });
  }
  assert.equal(parts.length, 1);
  await passSeconds(time, 65);
  assert.deepEqual([parts.length, upload.sent], [2, 2]);
  await passSeconds(time, 100);
  assert.equal(parts.length, 2);
  await passSeconds(time, 25);
  assert.equal(parts.length, 3);
});

/** Uploads 2.5 MiB. Requests with credentials get no response from the first part on, and fetch gets `respond`'s. */
function uploadOnBlockedConnection(t, token, respond) {
  const time = fakeNetwork(t);
  fetch.mock.mockImplementation(async (url, request) => respond(request));
  globalThis.XMLHttpRequest = class {
    upload = {};
    status = 201;
    open(method) { this.method = method; }
    setRequestHeader() {}
    getResponseHeader(name) { return name === 'Location' ? '/v1/files/1' : null; }
    abort() {
      this.onabort();
      this.onloadend();
    }
    send() {
      if (this.method !== 'POST') return;
      this.onload();
      this.onloadend();
    }
  };
  const options = { base: () => '', token, put, after: time.env().setTimeout, changed: () => {} };
  const upload = new Upload(new File([new Uint8Array(2.5 * 2 ** 20)], 'a.bin'), options);
  time.env().setTimeout(() => upload.noteReconnect(), 1000);
  return { time, upload };
}

const offsetAt = (offset) => new Response(null, { headers: { 'Tus-Resumable': '1.0.0', 'Upload-Offset': offset } });

test('an upload gets around a blocked connection within a minute, in small parts without credentials', async (t) => {
  const offsets = [2 ** 18];
  const { time, upload } = uploadOnBlockedConnection(t, 't', ({ body, credentials }) => {
    assert.equal(credentials, 'omit');
    if (body) offsets.push(offsets.at(-1) + body.size);
    return offsetAt(offsets.at(-1));
  });
  await passSeconds(time, 60);
  assert.equal(upload.state, 'done');
  assert.deepEqual(offsets.map((offset) => offset / 2 ** 20), [0.25, 1.25, 2.25, 2.5]);
});

test('a part without credentials is repeated when it stalls, and can be canceled', async (t) => {
  const parts = [];
  const { time, upload } = uploadOnBlockedConnection(t, 't', ({ body, signal }) => {
    if (!body) return offsetAt(0);
    parts.push(signal);
    return silence(signal);
  });
  await passSeconds(time, 150);
  assert.deepEqual(parts.map(({ aborted }) => aborted), [true, false]);
  upload.cancel();
  assert.ok(parts[1].aborted);
});

for (const [what, token, probes] of [['a tokenless session', 'cookie:alice', 0], ['a gateway', 't', 1]]) {
  test(`an upload that needs the cookie of ${what} waits for a blocked connection instead of failing`, async (t) => {
    const { time, upload } = uploadOnBlockedConnection(t, token, () => new Response('', { status: 401 }));
    await passSeconds(time, 60);
    assert.deepEqual([upload.state, fetch.mock.callCount()], ['sending', probes]);
  });
}

test('the page sends no request without a watchdog', () => {
  const folder = new URL('../static/js/', import.meta.url);
  const sends = (name) => /\bfetch\(|new XMLHttpRequest/.test(readFileSync(new URL(name, folder), 'utf8'));
  const senders = readdirSync(folder, { recursive: true }).filter((name) => name.endsWith('.mjs') && sends(name));
  // The shell passes fetch to the JavaScript client, which has its own deadlines.
  assert.deepEqual(senders.sort(), ['app/shell.mjs', 'shared/put.mjs', 'shared/transfer.mjs']);
});
