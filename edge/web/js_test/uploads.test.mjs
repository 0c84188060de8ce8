import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Upload } from '../../client/js/uploads.mjs';
import { explainUpload } from '../static/js/shared/errors.mjs';
import { FakeTime } from './fake.mjs';

// A server that speaks tus. fail(method) may return {status} of a refusal, or throw where the connection is lost.
function server(fail = () => null) {
  const at = { content: '', asked: [], made: 0 };
  at.put = async ({ method, url, headers, body, progress, credentials }) => {
    at.asked.push(method);
    at.credentials = credentials;
    const refusal = fail(method, at);
    const answer = (status, fields = {}, text = '') => ({ status, header: (name) => fields[name] ?? null, text });
    if (refusal) return answer(refusal.status, refusal.fields, refusal.text);
    if (method === 'POST') {
      at.metadata = headers['Upload-Metadata'];
      return answer(201, { Location: `/v1/files/us.${++at.made}` });
    }
    assert.equal(url, `https://parley.test/v1/files/us.${at.made}`);
    if (method === 'HEAD') return answer(200, { 'Upload-Offset': String(at.content.length) });
    assert.equal(headers['Upload-Offset'], String(at.content.length));
    progress(2);
    at.content += await body.text();
    return answer(204, { 'Upload-Offset': String(at.content.length) });
  };
  return at;
}

function upload(at, time, token = 't', conv = undefined) {
  const file = new File(['hello'], 'Grüße.txt', { type: 'text/plain' });
  return new Upload(file, { conv, base: () => 'https://parley.test', token, put: at.put, after: time.env().setTimeout, changed: () => {}, explain: explainUpload });
}

test('an upload goes on where a lost connection has ended it', async () => {
  const time = new FakeTime();
  let lost = false;
  const at = server((method, { content }) => {
    if (method !== 'PATCH' || lost) return null;
    lost = true;
    at.content = `${content}hel`; // has arrived
    throw new Error('lost');
  });
  const one = upload(at, time);
  while (one.state !== 'waiting') await new Promise(setImmediate);
  assert.equal(one.problem, 'Waiting for connection…');
  await time.pass(1000);
  await one.ended;
  assert.deepEqual([one.state, one.id, at.content, at.asked], ['done', 'us.1', 'hello', ['POST', 'PATCH', 'HEAD', 'PATCH']]);
  assert.equal(at.metadata, `filename ${Buffer.from('Grüße.txt').toString('base64')},filetype ${Buffer.from('text/plain').toString('base64')}`);
});

test('an upload waits while the store is away, and ends with a refusal', async () => {
  const time = new FakeTime();
  let answer = { status: 503, fields: { 'Retry-After': '5' } };
  const one = upload(server(() => answer), time);
  while (one.state !== 'waiting') await new Promise(setImmediate);
  assert.equal(one.problem, 'Uploads are temporarily unavailable. Retrying…');
  answer = { status: 413, text: '{"detail":"file: too large"}' };
  await time.pass(5000);
  await one.ended;
  assert.deepEqual([one.state, one.problem], ['failed', 'This file is too large. Choose a smaller one.']);
});

test('the host of another region gets the session cookie with an upload, and otherwise no cookies', async () => {
  for (const [token, credentials] of [['cookie:alice', 'include'], ['t', 'same-origin']]) {
    const at = server();
    await upload(at, new FakeTime(), token).ended;
    assert.equal(at.credentials, credentials);
  }
});

test('an upload over the quota fails with the sentence of the server', async () => {
  const detail = "You don't have enough storage left for this file. Delete messages with files to free up space.";
  const one = upload(server(() => ({ status: 400, text: JSON.stringify({ detail }) })), new FakeTime());
  await one.ended;
  assert.deepEqual([one.state, one.problem], ['failed', detail]);
});

test('an upload that begins anew, as at a standby, names its conversation again', async () => {
  const time = new FakeTime();
  const at = server((method, { made }) => (method === 'PATCH' && made === 1 ? { status: 404 } : null));
  const one = upload(at, time, 't', 'room');
  while (one.state !== 'waiting') await new Promise(setImmediate);
  at.metadata = '';
  await time.pass(1000);
  await one.ended;
  assert.deepEqual([one.state, at.made, at.metadata.split(',').at(-1)], ['done', 2, `conv ${btoa('room')}`]);
});

// Uploads 1,280 KiB through a proxy that refuses larger bodies than limit, and returns the size of each part in KiB.
async function throughProxy(base, limit, refuse = () => ({ status: 413, header: () => null, text: '<html>' })) {
  const parts = [];
  let offset = 0;
  const put = async ({ headers, body, progress }) => {
    if (body) {
      assert.equal(headers['Upload-Offset'], String(offset));
      parts.push(body.size / 1024);
      progress(body.size);
      if (body.size > limit) return refuse();
      offset += body.size;
    }
    return { status: 200, header: (name) => (name === 'Location' ? '/v1/files/us.1' : String(offset)) };
  };
  const file = new File([new Uint8Array(1280 * 1024)], 'a');
  const one = new Upload(file, { base: () => base, token: 't', put, after: (then) => then(), changed: () => {} });
  await one.ended;
  return [one.state, ...parts];
}

test('falls back to parts that a proxy accepts, and remembers their size', async () => {
  assert.deepEqual(await throughProxy('https://a.test', 2 ** 20), ['done', 1280, 1024, 256]);
  assert.deepEqual(await throughProxy('https://a.test', 2 ** 20), ['done', 1024, 256]);
  assert.deepEqual(await throughProxy('https://b.test', 600_000), ['done', 1280, 1024, 512, 512, 256]);
  assert.deepEqual(await throughProxy('https://c.test', 1), ['failed', 1280, 1024, 512, 256, 128, 64, 32, 16]);
});

test('falls back to smaller parts when the browser hides the refusal', async () => {
  const hidden = () => Promise.reject(new Error('no answer'));
  assert.deepEqual(await throughProxy('https://d.test', 2 ** 20, hidden), ['done', 1280, 1024, 256]);
});
