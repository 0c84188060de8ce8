// The package as a developer installs it, in three real regions. carol is a Go client that echoes.

import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';

import { eventually } from '../person.mjs';

const USERS = JSON.parse(process.env.PARLEY_USERS); // {name: {url, token}}
const source = fileURLToPath(new URL('../../../client/js', import.meta.url));
const app = mkdtempSync(join(tmpdir(), 'parley-app-'));
after(() => rmSync(app, { recursive: true }));

const installed = join(app, 'node_modules/parley-client');
mkdirSync(installed, { recursive: true });
const archive = execFileSync('npm', ['pack', '--silent', source], { cwd: app, encoding: 'utf8' }).trim();
execFileSync('tar', ['-xzf', archive, '--strip-components=1', '-C', installed], { cwd: app });

/** Writes a module of the app, and returns its path. */
function write(name, text) {
  writeFileSync(join(app, name), text);
  return join(app, name);
}

const { Client, idOf } = await import(write('base.mjs', "export * from 'parley-client';")); // without the libraries
for (const name of ['age-encryption', 'jose']) {
  symlinkSync(join(source, 'node_modules', name), join(app, 'node_modules', name));
}
const { attach, decryptFile, encryptedSize, encryptFile, memoryStore } = await import(
  write('e2e.mjs', "export * from 'parley-client/e2e';"));

/** Returns a new device of a user. */
async function connect(t, user) {
  const client = new Client(USERS[user]);
  t.after(() => client.close());
  const events = [];
  client.on('event', (event) => events.push(event));
  const e2e = await attach(client, memoryStore());
  const send = async (draft) => client.send((await e2e.seal(draft)).frame);
  const receives = (from, text) => eventually(async () => {
    for (const event of events.filter((e) => e.from === from && e.data)) {
      const opened = await e2e.open(event);
      if (opened.text === text) return { event, opened };
    }
    return assert.fail(`${user} has no "${text}" from ${from}`);
  });
  return { client, e2e, send, receives };
}

async function upload(user, blob) {
  const { url, token } = USERS[user];
  const { identity, stream } = await encryptFile(blob);
  const headers = { Authorization: `Bearer ${token}`, 'Tus-Resumable': '1.0.0' };
  const metadata = `filename ${btoa('encrypted')}`;
  const created = await fetch(`${url}/v1/files`, {
    method: 'POST',
    headers: { ...headers, 'Upload-Length': encryptedSize(blob.size), 'Upload-Metadata': metadata },
  });
  const location = new URL(created.headers.get('Location'), url);
  const patched = await fetch(location, {
    method: 'PATCH',
    headers: { ...headers, 'Upload-Offset': 0, 'Content-Type': 'application/offset+octet-stream' },
    body: await new Response(stream).blob(),
  });
  assert.equal(patched.status, 204);
  return { id: location.pathname.split('/').at(-1), name: 'plan.txt', type: 'text/plain', size: blob.size, identity };
}

async function download(user, conv, { id, identity }) {
  const { url, token } = USERS[user];
  const headers = { Authorization: `Bearer ${token}` };
  const response = await fetch(`${url}/v1/conversations/${conv}/files/${id}`, { headers });
  return new Response(await decryptFile(response.body, identity)).text();
}

/** Starts the README's bot as a user. */
async function startBot(t, user) {
  const examples = [...readFileSync(join(installed, 'README.md'), 'utf8').matchAll(/```js\n(.*?)```/gs)];
  const script = write('bot.mjs', examples.map(([, code]) => code).find((code) => code.includes('attach(')));
  const env = { URL: USERS[user].url, TOKEN: USERS[user].token };
  const bot = spawn(process.execPath, [script], { cwd: app, env, stdio: ['ignore', 'pipe', 'inherit'] });
  t.after(() => bot.kill());
  for await (const line of createInterface(bot.stdout)) if (line === 'ready') return;
  assert.fail('the bot ended');
}

test('JavaScript and Go read each other', async (t) => {
  await startBot(t, 'bob');
  const alice = await connect(t, 'alice');
  const recoveryCode = await alice.e2e.setUp();
  for (const user of ['bob', 'carol']) await eventually(async () => assert.ok((await alice.e2e.person(user)).hasKeys));

  const { id: direct } = await alice.e2e.createDirect('bob');
  const draft = { conv: direct, key: 'retried', text: 'echo <tea> & 🍵' };
  assert.deepEqual([(await alice.send(draft)).dup, (await alice.send(draft)).dup], [undefined, true]);
  await alice.receives('bob', '<tea> & 🍵');

  const { id: conv } = await alice.e2e.createRoom({ name: 'Tea', members: ['bob'] });
  await assert.rejects(alice.client.send({ conv, text: 'plain' }), { code: 'forbidden' });
  await alice.e2e.add(conv, ['carol']);
  const content = 'x'.repeat(70_000);
  await alice.send({ conv, text: 'a file', files: [await upload('alice', new Blob([content]))] });
  const { opened } = await alice.receives('carol', 'Go read a file');
  assert.equal(await eventually(() => download('alice', conv, opened.files[0])), content);

  const laptop = await connect(t, 'alice');
  await laptop.e2e.recover(recoveryCode);
  await eventually(() => assert.equal(alice.e2e.devices().length, 2));
  await laptop.e2e.revoke(alice.e2e.devices().find(({ current }) => current).id);
  await eventually(() => assert.equal(alice.e2e.status, 'revoked'));
  const carol = await connect(t, 'carol'); // a sender honors a revocation once it has reached their region
  const query = { t: 'records', sets: [{ user: 'alice' }] };
  const digestAt = async ({ client }) => (await client.request(query)).sets[0].digest;
  await eventually(async () => assert.equal(await digestAt(carol), await digestAt(laptop)));
  await laptop.e2e.remove(conv, 'bob');
  const longest = '<'.repeat(16_000);
  await laptop.send({ conv, text: longest });
  const { event: answer } = await laptop.receives('carol', `Go read ${longest}`);
  assert.equal((await alice.e2e.open(answer)).code, 'not_recipient');

  const { event: mine } = await laptop.receives('alice', longest);
  await laptop.send({ conv, kind: 'edit', ref: idOf(mine), target: mine, text: 'an edit' });
  await laptop.receives('carol', 'Go read an edit');
  await laptop.client.request({ t: 'pin', conv, ref: idOf(mine) });
  const { events: [pinned] } = await laptop.client.request({ t: 'pins', conv });
  assert.equal((await laptop.e2e.open(pinned, { conv, summary: true })).text, 'an edit');
});
