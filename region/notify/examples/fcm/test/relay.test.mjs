// Follows the steps in docs/integrate/phone-apps.md, with a real node and a mock of FCM. TestRelayToFCM runs it.

import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { createHmac, generateKeyPairSync, randomUUID } from 'node:crypto';
import { EventEmitter, on, once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { networkInterfaces } from 'node:os';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { Webhook } from 'standardwebhooks';

import { createPushHandlers } from '../../../../../edge/client/examples/react-native/push.mjs';
import { Device, faultOf } from './device.mjs';

assert.deepEqual(Object.keys(networkInterfaces()), ['lo'], 'want a network namespace without a route out');

const { PARLEY_PROGRAM, TEST_DIR, PATH } = process.env;
const [PARLEY, RELAY] = ['http://127.0.0.1:8080', 'http://127.0.0.1:8090'];
const SECRET = 'the secret that signs the tokens of the test';
const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
process.chdir(TEST_DIR);

/** Returns the guide's block of code that contains some text. */
function fromGuide(part) {
  const guide = readFileSync(pathOf('../../../../../docs/integrate/phone-apps.md'), 'utf8');
  const block = [...guide.matchAll(/^( *)```\w+\n(.*?)^\1```/gms)].find(([, , code]) => code.includes(part));
  assert.ok(block, `the guide has no code with ${part}`);
  return block[2].replaceAll(new RegExp(`^${block[1]}`, 'gm'), '');
}

const shell = (script, env) => execFileSync('bash', ['--norc', '-ec', script], { env: { PATH, ...env }, encoding: 'utf8' });

// The mock of FCM, and of the service that issues its access tokens.
shell(`openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mock -keyout mock.key -out mock.pem \
  -addext subjectAltName=DNS:fcm.googleapis.com,DNS:oauth2.googleapis.com 2>&1`);
const accepted = new EventEmitter(); // emits each message under its token
const log = []; // every message that the mock was sent
const errors = new Map(); // by token
const devices = new Map(); // by token
const mock = createServer({ key: readFileSync('mock.key'), cert: readFileSync('mock.pem') }, async (request, response) => {
  const body = await text(request);
  const respond = (status, value) => response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(value));
  if (request.url === '/token') return respond(200, { access_token: 'fake', expires_in: 3600 });

  assert.deepEqual([request.url, request.headers.authorization], ['/v1/projects/fake/messages:send', 'Bearer fake']);
  const { message } = JSON.parse(body);
  log.push(message);
  const [code, errorCode, reason = errorCode] = errors.get(message.token) ?? deliver(message);
  if (code) {
    const details = [{ '@type': 'type.googleapis.com/google.firebase.fcm.v1.FcmError', errorCode }];
    respond(code, { error: { code, message: reason, details } });
    return accepted.emit(`failed ${message.token}`, message);
  }
  respond(200, { name: 'projects/fake/messages/1' });
  accepted.emit(message.token, message);
}).listen(443, '127.0.0.1').unref();

/** Passes a message on to its device. Returns FCM's status, error code and text if it is rejected. */
function deliver(message) {
  const device = devices.get(message.token);
  if (!device) return [400, 'INVALID_ARGUMENT', 'The registration token is not a valid FCM registration token'];
  const fault = faultOf(message);
  if (fault) return [400, 'INVALID_ARGUMENT', fault];
  return device.accept(message) ? [] : [429, 'QUOTA_EXCEEDED'];
}

const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
writeFileSync('service-account.json', JSON.stringify({
  type: 'service_account',
  project_id: 'fake',
  client_email: 'relay@fake.invalid',
  private_key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
}));
shell(fromGuide('openssl rand'));

// The guide starts server.mjs in its own directory.
writeFileSync('server.mjs', `import ${JSON.stringify(pathOf('../server.mjs'))};`);
const relayEnv = { PATH, NODE_EXTRA_CA_CERTS: 'mock.pem', NODE_OPTIONS: `--import=${pathOf('loopback.mjs')}` };
async function startRelay() {
  const script = fromGuide('SERVICE_ACCOUNT_FILE').replace('node server.mjs', 'exec $&');
  const child = spawn('bash', ['--norc', '-ec', script], { env: relayEnv, stdio: ['ignore', 'pipe', 'inherit'] });
  const printed = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
  assert.equal(`${printed}`, fromGuide('listening on'));
  return child;
}
let relay = await startRelay();

writeFileSync('token.secret', SECRET);
mkdirSync('files');
writeFileSync('parley.yaml', `
region: us-east
node: us-east-1
data_dir: node
edge: { listen: "127.0.0.1:8080", advertise: "${PARLEY}" }
probes: { every: 0s }
files: { to: files }
auth: { keys: [{ id: test, secret_file: token.secret }] }
${fromGuide('notifications:')}`);
const node = spawn(PARLEY_PROGRAM, ['serve', '--config', 'parley.yaml'], { env: { PATH }, stdio: ['ignore', 'ignore', 'inherit'] });
after(() => {
  node.kill('SIGKILL');
  relay.kill();
  mock.close();
});

async function call(user, method, path, body) {
  const now = Math.floor(Date.now() / 1000);
  const encode = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const claims = `${encode({ alg: 'HS256' })}.${encode({ sub: user, home: 'us-east', iat: now, exp: now + 600 })}`;
  const token = `${claims}.${createHmac('sha256', SECRET).update(claims).digest('base64url')}`;
  const headers = { Authorization: `Bearer ${token}` };
  const response = await fetch(`${PARLEY}/v1${path}`, { method, headers, body: JSON.stringify(body) });
  assert.ok(response.ok, `${method} ${path}: ${await response.clone().text()}`);
  return response.status === 204 ? {} : response.json();
}

for (const user of ['alice', 'bob']) {
  for (let attempt = 1; !await call(user, 'PATCH', '/profile', { name: user.toUpperCase() }).catch((error) => {
    if (node.exitCode !== null || attempt === 600) throw error;
  }); attempt++) await sleep(100);
}

const backend = { Authorization: `Bearer ${readFileSync('backend.key', 'utf8').trim()}` };
async function changeDevice(method, user, token, headers = backend) {
  return (await fetch(`${RELAY}/devices`, { method, headers, body: JSON.stringify({ user, token }) })).status;
}

/** Registers a new device, and returns it. */
async function addDevice(user, token) {
  devices.set(token, new Device());
  await changeDevice('PUT', user, token);
  return devices.get(token);
}

/** The example app on Android. Only its storage and its screen outlast a push. */
class App {
  shown = new Map(); // texts, by tag
  badge = 0;
  #stored = new Map();

  start() {
    return createPushHandlers({
      getItem: async (name) => this.#stored.get(name) ?? null,
      setItem: async (name, value) => this.#stored.set(name, value),
    }, {
      show: async ({ tag, body }) => this.shown.set(tag, body),
      cancel: async (tag) => this.shown.delete(tag),
      cancelAll: async () => this.shown.clear(),
      setBadge: async (badge) => { this.badge = badge; },
    });
  }

  /** Handles some pushes at once, and returns the texts and the badge. */
  async receive(pushes) {
    const { onMessage } = this.start();
    await Promise.all(pushes.map((data) => onMessage({ data })));
    return [...[...this.shown.values()].sort(), this.badge];
  }
}

const permutations = (items) => (items.length === 0 ? [[]] : items.flatMap(
  (item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest])));

async function restartRelay() {
  relay.kill();
  await once(relay, 'exit');
  relay = await startRelay();
}

/** Sends a request as Parley does. */
function post(notification, id = randomUUID(), secret = readFileSync('notify.key', 'utf8').trim(), at = new Date()) {
  const body = JSON.stringify(notification);
  const headers = {
    'webhook-id': id,
    'webhook-timestamp': `${Math.floor(at / 1000)}`,
    'webhook-signature': new Webhook(secret).sign(id, at, body),
  };
  return fetch(`${RELAY}/notify`, { method: 'POST', headers, body });
}

/** Describes a message, and checks that only an alert makes itself noticed. */
function summary({ android, apns, notification }) {
  const { action, badge, body = '' } = android.data;
  const isAlert = action === 'alert';
  const { aps } = apns.payload;
  assert.deepEqual([notification, android.notification], [undefined, undefined]);
  assert.equal(android.priority, isAlert ? 'high' : 'normal');
  assert.equal('sound' in aps, isAlert);
  assert.equal('alert' in aps && aps['interruption-level'] !== 'passive', isAlert);
  assert.equal(aps.badge, Number(badge));
  return `${action} ${badge} ${body}`.trim();
}

/** Returns what the mock was sent for a device since the last call. */
function sentTo(token) {
  const messages = log.filter((message) => message.token === token);
  log.splice(0, log.length, ...log.filter((message) => message.token !== token));
  return messages.map(summary);
}

test("a node's notifications, corrections and withdrawals reach FCM with the right badge", { timeout: 180_000 }, async () => {
  devices.set('phone', new Device());
  shell(fromGuide('curl'), { FCM_TOKEN: 'phone' });
  const messages = on(accepted, 'phone');
  const expect = async (want) => {
    const [message] = (await messages.next()).value;
    assert.equal(summary(message), want);
    return message;
  };
  const { id: direct } = await call('alice', 'POST', '/conversations', { kind: 'dm', members: ['bob'] });
  const { id: room } = await call('alice', 'POST', '/conversations', { name: 'Tea', members: ['bob'] });
  const send = (conv, body) => call('alice', 'POST', `/conversations/${conv}/messages`, body);

  const one = await send(direct, { text: 'one' });
  const { android, apns } = await expect('alert 1 one');
  assert.deepEqual([apns.headers['apns-collapse-id'], android.data.sender], [direct, 'alice']);
  await send(direct, { text: 'two' });
  const three = await send(direct, { text: 'three' });
  await expect('alert 3 three');

  errors.set('phone', [500, 'INTERNAL']);
  await send(room, { text: 'tea?', mentions: ['bob'] });
  await once(accepted, 'failed phone');
  errors.clear();
  await expect('alert 4 ALICE: tea?'); // Parley has retried

  await call('alice', 'DELETE', `/conversations/${direct}/messages/${three.origin}/${three.seq}`);
  await expect('replace 3 two');
  await call('bob', 'PUT', `/conversations/${direct}/read`, { upto: `${one.origin}:${one.seq}` });
  await expect('recount 2 two');
  await call('alice', 'DELETE', `/conversations/${room}/members/bob`);
  await expect('withdraw 1');
});

test('requests without the right signature or secret are refused', async () => {
  await changeDevice('PUT', 'cem', 'cems');
  const notification = { user: 'cem', conv: 'tea', count: 1 };
  assert.equal((await post(notification, 'a', btoa('x'.repeat(32)))).status, 401);
  assert.equal((await post(notification, 'b', undefined, new Date(Date.now() - 3600_000))).status, 401);
  assert.equal((await fetch(`${RELAY}/notify`, { method: 'POST', body: JSON.stringify(notification) })).status, 401);
  assert.equal((await post({ conv: 'tea' })).status, 400);
  assert.equal(await changeDevice('PUT', 'cem', 'other', {}), 401);
  assert.equal(await changeDevice('PUT', 'cem', ''), 400);
  assert.equal(await changeDevice('DELETE', 'cem', 'cems'), 204);
  assert.equal((await post(notification)).status, 204);
  assert.deepEqual([...sentTo('cems'), ...sentTo('other')], []);
});

test('a message alerts once, even after a restart, and a call leaves the badge alone', async () => {
  await addDevice('dan', 'dans');
  const first = { user: 'dan', conv: 'tea', message_key: 'k', event: 'us/1', count: 1 };
  await post(first, 'first');
  await restartRelay();
  await post({ ...first, event: 'eu/1', count: 2 }); // another region's copy
  await post(first, 'first');
  await post({ user: 'dan', conv: 'tea', message_key: 'c', call: 'ringing' });
  await post({ user: 'dan', conv: 'tea', message_key: 'c', call: 'stopped', read: true });
  assert.deepEqual(sentTo('dans'), ['alert 1 New message', 'recount 2 New message', 'alert 2 Incoming call', 'withdraw 2']);
});

test('Parley is asked to retry only temporary failures, and only for the devices that had them', async () => {
  for (const token of ['good', 'busy', 'gone']) await addDevice('eve', token);
  const notify = (id) => post({ user: 'eve', conv: 'tea', message_key: id, count: 1 }, id);
  const attempts = () => ['good', 'busy', 'gone'].map((token) => sentTo(token).length);

  errors.set('gone', [404, 'UNREGISTERED']).set('busy', [429, 'QUOTA_EXCEEDED']);
  const { status, headers } = await notify('a');
  assert.deepEqual([status, headers.get('Retry-After'), attempts()], [429, '60', [1, 1, 1]]);
  errors.delete('busy');
  assert.deepEqual([(await notify('a')).status, attempts()], [204, [0, 1, 0]]);
  errors.set('busy', [400, 'INVALID_ARGUMENT']);
  assert.deepEqual([(await notify('b')).status, attempts()], [422, [1, 1, 0]]);
});

test('a call rings after three people have sent eight messages each', async () => {
  const phone = await addDevice('fay', 'fays');
  for (const conv of ['ann', 'ben', 'cid']) {
    for (let count = 1; count <= 8; count++) await post({ user: 'fay', conv, message_key: conv + count, count });
  }
  await post({ user: 'fay', conv: 'ann', message_key: 'c', call: 'ringing' });
  assert.deepEqual([phone.android.length, phone.android.at(-1).call], [25, 'ringing']);
});

test('the app shows the latest state in whichever order the pushes arrive, whichever region has sent them', async () => {
  const phone = await addDevice('gil', 'gils');
  const notify = (conv, text, fields) => post({ user: 'gil', conv, message_key: text, text, ...fields });
  await notify('tea', 'secret', { event: 'us/3', count: 3 });
  await notify('cake', 'read elsewhere', { event: 'us/1', count: 1 });
  await restartRelay();
  await notify('tea', 'two', { event: 'eu/1', count: 2, silent: true });
  await notify('tea', 'two', { event: 'eu/1', count: 1, silent: true });
  await post({ user: 'gil', conv: 'cake', read: true });
  assert.deepEqual(phone.android.map(({ action }) => action), ['alert', 'alert', 'replace', 'recount', 'withdraw']);
  assert.deepEqual(phone.ios.map(({ order }) => order), phone.android.map(({ order }) => order));

  for (const [first, ...rest] of permutations(phone.android)) {
    const app = new App();
    await app.receive([first]);
    assert.deepEqual(await app.receive(rest), ['two', 1]);
  }
});

test('deleted texts leave a phone that was offline, even if FCM has discarded their withdrawals', async () => {
  const [phone, app] = [await addDevice('hal', 'hals'), new App()];
  const convs = ['a', 'b', 'c', 'd', 'e'];
  async function deleteWhileOffline(round) {
    for (const conv of convs) await post({ user: 'hal', conv, message_key: conv + round, text: 'secret', count: 1 });
    assert.deepEqual(await app.receive(phone.android.splice(0)), [...convs.map(() => 'secret'), 5]);
    phone.setOffline(true);
    for (const conv of convs) await post({ user: 'hal', conv, read: true });
  }

  await deleteWhileOffline(1);
  phone.setOffline(false);
  assert.deepEqual(await app.receive(phone.android.splice(0)), [0]);

  await deleteWhileOffline(2);
  for (let count = 1; count <= 96; count++) await post({ user: 'hal', conv: 'f', message_key: `${count}`, count });
  phone.setOffline(false);
  assert.deepEqual([phone.hasDiscarded, phone.android.length], [true, 1]);
  await app.start().onDeletedMessages();
  assert.deepEqual(await app.receive(phone.android), ['New message', 'You may have new messages', 96]);
});

test('a recount does not displace the alert that waits for an iPhone, but a deletion does', async () => {
  const phone = await addDevice('ida', 'idas');
  const arriveLater = async (...notifications) => {
    phone.setOffline(true);
    for (const notification of notifications) await post({ user: 'ida', conv: 'tea', ...notification });
    phone.setOffline(false);
    return phone.ios.splice(0).map(({ action }) => action);
  };
  const two = { message_key: 'two', count: 2 };
  assert.deepEqual(await arriveLater(two, { ...two, count: 1, silent: true }), ['alert']);
  assert.deepEqual(await arriveLater({ message_key: 'three', count: 2 }, { ...two, silent: true }), ['replace']);
  assert.deepEqual(await arriveLater({ message_key: 'four', count: 3 }, { read: true }), ['withdraw']);
});

test('a token is dropped if FCM calls it invalid, but not if the payload is', async () => {
  await addDevice('jon', 'valid');
  await changeDevice('PUT', 'jon', 'garbled');
  const notify = async (fields) => {
    const { status } = await post({ user: 'jon', conv: 'tea', message_key: randomUUID(), count: 1, ...fields });
    return [status, sentTo('valid').length, sentTo('garbled').length];
  };
  assert.deepEqual(await notify(), [204, 1, 1]);
  assert.deepEqual(await notify({ title: 'x'.repeat(5000) }), [422, 1, 0]);
  assert.deepEqual(await notify(), [204, 1, 0]);
});

test("a pinned room's messages alert once each, and the app gets a key for each", async () => {
  const phone = await addDevice('kim', 'kims');
  for (const event of ['eu/1', 'eu/1', 'eu/2']) await post({ user: 'kim', conv: 'tea', event, count: 1 });
  const pushes = phone.android.map(({ action, message_key }) => `${action} ${message_key}`);
  assert.deepEqual(pushes, ['alert tea/eu/1', 'recount tea/eu/1', 'alert tea/eu/2']);
});

test('signing out everywhere removes the devices, but not those that come before a retry', async () => {
  const stolen = await addDevice('lea', 'stolen');
  await call('lea', 'DELETE', '/sessions');
  const isNotified = async (phone) => {
    await post({ user: 'lea', conv: 'tea', message_key: randomUUID(), count: 1 });
    return phone.android.splice(0).length > 0;
  };
  for (let attempt = 1; await isNotified(stolen); attempt++) {
    assert.ok(attempt < 100, 'the phone still gets pushes');
    await sleep(100);
  }

  const signOut = { user: 'lea', conv: 'none', read: true, signed_out: true };
  await post(signOut, 'repeated');
  const own = await addDevice('lea', 'own');
  await post(signOut, 'repeated');
  assert.ok(await isNotified(own));
});

test('the relay does not start without a service account', () => {
  const { status, stderr } = spawnSync(process.execPath, ['server.mjs'], { env: relayEnv, encoding: 'utf8' });
  assert.equal(status, 1);
  assert.match(stderr, /SERVICE_ACCOUNT_FILE: want the path of a file/);
});
