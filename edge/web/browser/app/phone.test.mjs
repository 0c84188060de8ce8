// The React Native example, bundled by Metro with the packed client, against real nodes in two regions.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';

import { Client } from '../../../client/js/index.mjs';
import { withoutLocation } from '../../../client/js/media/location.mjs';
import { eventually } from '../person.mjs';
import { bundle, Phone } from './phone.mjs';

const { PARLEY_APP: app, PARLEY_READY, PARLEY_TOKENS } = process.env;
const { url } = JSON.parse(readFileSync(PARLEY_READY, 'utf8')).regions[0].nodes[0];
const tokens = JSON.parse(PARLEY_TOKENS);

writeFileSync(join(app, 'index.js'), "global.app = { ...require('./chat.mjs'), ...require('./push.mjs') };");
const code = await bundle(app, 'index.js');

const seen = [];
const ben = new Client({ url, token: tokens.ben }).on('event', (event) => seen.push(event));
const textsFromAnn = () => seen.filter(({ from, kind }) => from === 'ann' && kind === 'message').map(({ text }) => text);
after(() => ben.close());

const storage = new Map();
const received = [];
const failed = [];

/** Starts ann's app. */
async function launch(t, { isOnline = true } = {}) {
  const phone = Object.assign(new Phone(app, storage), { isOnline });
  const global = phone.run(code);
  t.after(() => phone.kill());
  const chat = await global.app.openChat({
    url,
    user: 'ann',
    token: async () => tokens.ann,
    onEvent: ({ kind, text }) => kind === 'message' && received.push(text),
    onFailed: (message, reason) => failed.push({ ...message, reason }),
  });
  if (isOnline) await chat.client.connected();
  return { phone, global, ...chat };
}

let conv;

test('Hermes compiles the bundle', () => {
  const compiler = createRequire(join(app, 'package.json')).resolve('hermes-compiler/package.json');
  const hermesc = join(compiler, '../hermesc', process.platform === 'darwin' ? 'osx-bin' : 'linux64-bin', 'hermesc');
  execFileSync(hermesc, ['-w', '-emit-binary', '-out', join(app, 'bundle.hbc'), '-'], { input: code });
});

test('the app chats without other globals', async (t) => {
  const { global, client, send } = await launch(t);
  const missing = ['crypto', 'TextEncoder', 'btoa', 'ReadableStream', 'structuredClone', 'document'];
  assert.deepEqual(missing.filter((name) => global[name]), []);

  await ben.connected();
  ({ id: conv } = await client.request({ t: 'create', kind: 'room', name: 'Phones', members: ['ben'] }));
  await send({ conv, text: 'hello 👋' });
  await eventually(() => assert.deepEqual(textsFromAnn(), ['hello 👋']));
  await eventually(() => assert.equal(client.resumeState().regions.length, 1));
  await assert.rejects(client.send({ conv, text: '語'.repeat(100_000) }), { code: 'too_large' });
});

test('the app is away in the background', async (t) => {
  const { phone } = await launch(t);
  let status;
  ben.on('presence', (frame) => { if (frame.user === 'ann') ({ status } = frame); });
  await ben.request({ t: 'watch', users: ['ann'] });

  phone.setAppState('background');
  await eventually(() => assert.equal(status, 'away'));
  phone.setAppState('active');
  await eventually(() => assert.equal(status, 'online'));
});

test('a picked file arrives whole, and its description is refused', async (t) => {
  const { global, client, sendFile } = await launch(t);
  const [path, content] = [join(app, 'picked'), randomBytes(2_500_000)];
  writeFileSync(path, content);
  const picked = { uri: pathToFileURL(path).href, name: 'Grüße.bin' };
  await assert.rejects(client.upload(picked, picked), /want a Blob or a File/);

  await sendFile(conv, picked);
  await eventually(() => assert.equal(seen.at(-1).files?.[0].name, picked.name));
  const response = await fetch(await client.fileURL(conv, seen.at(-1).files[0].id));
  assert.ok(content.equals(Buffer.from(await response.arrayBuffer())));

  const limit = new global.AbortController();
  const upload = client.upload(new global.Blob(['text']), { signal: limit.signal });
  limit.abort();
  await assert.rejects(upload, { name: 'AbortError' });
});

test('a picked photo arrives without its location', async (t) => {
  const { client, sendFile } = await launch(t);
  const photo = new URL('../../../../region/files/testdata/located.jpg', import.meta.url);
  await sendFile(conv, { uri: photo.href, name: 'located.jpg' });
  await eventually(() => assert.equal(seen.at(-1).files?.[0].name, 'located.jpg'));

  const original = new Blob([readFileSync(photo)]);
  const received = await (await fetch(await client.fileURL(conv, seen.at(-1).files[0].id))).arrayBuffer();
  assert.notDeepEqual(received, await original.arrayBuffer());
  assert.deepEqual(received, await (await withoutLocation(original)).arrayBuffer());
});

test('the outbox and the cursors outlast a kill, and each message arrives once', async (t) => {
  const first = await launch(t);
  await ben.send({ conv, text: 'before' });
  await eventually(() => assert.equal(received.at(-1), 'before'));
  first.phone.setOnline(false, { isReported: true });
  for (const text of ['one', 'two', 'three']) await first.send({ conv, text });
  first.phone.kill();

  const outbox = JSON.parse(storage.get('parley.ann.outbox'));
  await ben.send({ conv, text: 'missed' });
  const ann = new Client({ url, token: tokens.ann }); // as if an attempt had gone through
  await ann.send(outbox[0].message).finally(ann.close);
  outbox[2].createdAt -= 24 * 3_600_000;
  storage.set('parley.ann.outbox', JSON.stringify(outbox));

  const { phone, send, discard } = await launch(t, { isOnline: false });
  await send({ conv, text: 'four' });
  phone.setOnline(true, { isReported: true });
  await eventually(() => assert.deepEqual(received.slice(-5), ['before', 'missed', 'one', 'two', 'four']));
  assert.deepEqual(failed.map(({ text, reason }) => [text, reason]), [['three', 'It may have been sent already.']]);

  await discard(failed[0].key);
  await eventually(() => assert.equal(storage.get('parley.ann.outbox'), '[]'));
});

test('after an outage that NetInfo misses, a send goes to the same region, and never by event stream', async (t) => {
  const { phone, client, send } = await launch(t);
  const sockets = () => phone.urls.filter((tried) => tried.startsWith('ws'));
  await eventually(() => assert.equal(client.resumeState().regions.length, 1));
  phone.setOnline(false, { isReported: false });
  await new Promise((resolve) => {
    client.on('state', () => sockets().length > 8 && !client.connection.places.away && resolve());
  });

  phone.setOnline(true, { isReported: false });
  await send({ conv, text: 'back' });
  await eventually(() => assert.equal(received.at(-1), 'back'));
  assert.equal(sockets().at(-1), sockets()[0]);
  assert.deepEqual(phone.urls.filter((tried) => tried.includes('/stream')), []);
});
