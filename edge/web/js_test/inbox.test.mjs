// What an app's inbox needs from the JavaScript client: receipts, fallback regions and files.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startApp } from './app.mjs';
import { CONV, conversation, event, FakeTime, settle, sockets, US } from './fake.mjs';

const [HOME, OTHER] = ['https://parley.test', 'https://eu.parley.test'];

/** Starts a client whose HTTP requests go to `serve`, which returns a Response, or nothing if it never responds. */
async function startWithHTTP(serve, options = {}, window = undefined) {
  const [time, net, requests] = [new FakeTime(), sockets(), []];
  const regions = [{ name: 'us-east', url: HOME }, { name: 'eu-west', url: OTHER }];
  const fetch = (url, init) => {
    if (url.endsWith('/v1/locate')) {
      const region = url.startsWith(HOME) ? 'us-east' : 'eu-west';
      return Promise.resolve({ status: 200, json: async () => ({ region, regions }) });
    }
    if (!url.includes('/files')) return new Promise(() => {});
    requests.push(`${init.method} ${url} ${init.headers.Authorization}`);
    return new Promise((resolve, reject) => {
      init.signal.addEventListener('abort', () => reject(init.signal.reason));
      const [status, headers = {}, text = ''] = serve(url, init) ?? [];
      if (status) resolve({ status, headers: new Headers(headers), text: async () => text });
    });
  };
  const env = { ...time.env(), WebSocket: net.FakeSocket, fetch, window };
  const { client } = await startApp({ env, ...options });
  const online = (more) => {
    net.last().open();
    const welcome = { t: 'welcome', user: 'alice', region: 'us-east', conversations: [], limits: { file_bytes: 100 } };
    return net.last().answer('hello', { ...welcome, ...more });
  };
  /** Loses connections until the client tries a URL. */
  const failUntil = async (url) => {
    for (let tries = 0; !net.last().url.startsWith(url.replace('http', 'ws')); tries++) {
      assert.ok(tries < 10, `the client never tries ${url}`);
      net.last().onopen();
      await net.last().drop();
      await time.pass(client.connection.retryAt - time.t);
    }
  };
  return { client, time, net, requests, online, failUntil };
}

test('a mark listener is called for each reader, and the frame keeps its others', async () => {
  const { client, net, online } = await startApp();
  const marks = [];
  client.on('mark', ({ conv, from, upto, others }) => marks.push([conv, from, upto, others?.length]));
  await online();
  await net.last().frame({ t: 'mark', conv: CONV, from: 'bob', upto: `${US}:3`, others: [{ from: 'carol', upto: `${US}:2` }] });
  assert.deepEqual(marks, [[CONV, 'carol', `${US}:2`, undefined], [CONV, 'bob', `${US}:3`, 1]]);
});

test('a welcome has the last message, also if that is the last event', async () => {
  const { client, online } = await startApp();
  const [message, join] = [event(US, 3, 30), event(US, 3, 30, { kind: 'join' })];
  await online({ conversations: [conversation({ last: message }), conversation({ id: 'other', last: join })] });
  assert.deepEqual((await client.connected()).conversations.map((c) => c.last_message), [message, undefined]);
});

test('a client whose first URL is down connects to the second', async () => {
  const { client, online, failUntil } = await startWithHTTP(() => {}, { url: [HOME, 'https://spare.test/path'] });
  await failUntil('https://spare.test');
  await online({ region: 'eu-west' });
  assert.equal((await client.connected()).region, 'eu-west');
  assert.deepEqual(client.resumeState().regions, [OTHER]);
  assert.equal(client.connection.places.own.name, 'us-east', 'so that it returns there, if that is its home');
});

test('a reloaded page finds the other regions in its resume state', async () => {
  const first = await startWithHTTP(() => {});
  let saved;
  first.client.on('state', () => { saved = JSON.stringify(first.client.resumeState()); });
  await first.online();
  const resume = JSON.parse(saved);
  const second = await startWithHTTP(() => {}, { resume });
  assert.deepEqual(second.client.resumeState().regions, [OTHER], 'for a further reload');
  await second.failUntil(OTHER);
  await assert.rejects(startApp({ resume: { cursors: {}, regions: ['ftp://a'] } }), /^TypeError: resume.regions: /);
  await assert.rejects(startApp({ url: [] }), /^TypeError: url: /);
});

test('the client reconnects as soon as the browser is online, until it is closed', async (t) => {
  const window = new EventTarget();
  const removed = t.mock.method(window, 'removeEventListener');
  const { client, net, online } = await startWithHTTP(() => {}, {}, window);
  await online();
  window.dispatchEvent(new Event('offline'));
  assert.equal(client.connection.reason, 'this device is offline');
  window.dispatchEvent(new Event('online'));
  assert.equal(net.all.length, 2);
  client.close();
  assert.equal(removed.mock.callCount(), 2);
});

test('an upload continues in the next region, with the next token', async () => {
  let n = 0;
  const serve = (url, { method }) => {
    if (method === 'POST') return [201, { Location: '/v1/files/us-east.1' }];
    if (url.startsWith(OTHER)) return [200, { 'Upload-Offset': method === 'HEAD' ? '2' : '5' }];
    return undefined;
  };
  const { client, time, requests, online, failUntil } = await startWithHTTP(serve, { token: () => `t${++n}` });
  await online();
  const progress = new Set();
  const uploaded = client.upload(new Blob(['hello']), { name: 'a.txt', onProgress: (bytes) => progress.add(bytes) });
  await time.pass(1);
  await settle();
  await failUntil(OTHER);
  await online({ region: 'eu-west' });
  await time.pass(1000);
  assert.deepEqual(await uploaded, { id: 'us-east.1' });
  assert.deepEqual([...progress], [0, 2, 5]);
  assert.deepEqual(requests, [
    `POST ${HOME}/v1/files Bearer t1`,
    `PATCH ${HOME}/v1/files/us-east.1 Bearer t1`,
    `HEAD ${OTHER}/v1/files/us-east.1 Bearer t${n}`, // finds a live connection
    `HEAD ${OTHER}/v1/files/us-east.1 Bearer t${n}`,
    `PATCH ${OTHER}/v1/files/us-east.1 Bearer t${n}`,
  ]);
});

test('an upload fails if it is refused, too large, canceled, or the client ends', async () => {
  const problem = JSON.stringify({ code: 'unsupported', detail: 'files: not enabled' });
  let answer = [501, {}, problem];
  const { client, online } = await startWithHTTP(() => answer);
  await online();
  const file = new Blob(['hello']);
  await assert.rejects(client.upload(file), { code: 'unsupported', message: 'files: not enabled' });
  await assert.rejects(client.upload(new Blob([new Uint8Array(101)])), { code: 'too_large' });
  answer = undefined;
  const canceling = new AbortController();
  const canceled = assert.rejects(client.upload(file, { signal: canceling.signal }), { name: 'AbortError' });
  const closed = assert.rejects(client.upload(file), { code: 'closed' });
  await settle();
  canceling.abort();
  await canceled;
  client.close();
  await closed;
});

test('an upload can be stopped before it starts', async () => {
  const { client, online } = await startWithHTTP(() => {});
  const [file, canceling] = [new Blob(['hello']), new AbortController()];
  const canceled = assert.rejects(client.upload(file, { signal: canceling.signal }), { name: 'AbortError' });
  canceling.abort();
  await canceled;
  await online();
  const closed = assert.rejects(client.upload(file), { code: 'closed' });
  client.close();
  await closed;
});

test('a file URL comes from the region that responds', async () => {
  const serve = (url) => {
    if (url.includes('/missing')) return [404, {}, JSON.stringify({ code: 'not_found', detail: 'file: not found' })];
    return url.startsWith(OTHER) ? [200, {}, JSON.stringify({ url: '/v1/files/us-east.1/signed' })] : undefined;
  };
  const { client, time, online, failUntil } = await startWithHTTP(serve);
  await online();
  const url = client.fileURL(CONV, 'us-east.1', { thumbnail: true });
  await settle();
  await failUntil(OTHER);
  await online({ region: 'eu-west' });
  await time.pass(1000);
  assert.equal(await url, `${OTHER}/v1/files/us-east.1/signed/thumbnail`);
  await assert.rejects(client.fileURL(CONV, 'missing'), { code: 'not_found' });
});

test('an upload to a room that the user has left fails', async () => {
  const { client, online } = await startWithHTTP(() => [404, {}, '{"code":"not_found","detail":"Not a member."}']);
  await online();
  await assert.rejects(client.upload(new Blob(['a']), { conv: CONV }), { code: 'not_found' });
});

test('an app gets receipts in rooms unless it declines them', async () => {
  for (const noRoomReceipts of [undefined, true]) {
    const { online } = await startApp({ noRoomReceipts });
    assert.equal((await online()).no_room_receipts, noRoomReceipts);
  }
});
