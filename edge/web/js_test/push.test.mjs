import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { closeRead, listShown } from '../static/js/state/push.mjs';
import { CONV, conversation, FakeTime, settle, Tab, US, withLocks } from './fake.mjs';

// The views read the page when they are imported.
globalThis.document = { addEventListener() {}, querySelector: () => ({ dataset: {} }) };
globalThis.window = new EventTarget();
const { Alerts, notify } = await import('../static/js/views/alerts.mjs');

const navigator = withLocks();
const TURN = 4000; // ms
const ALICE = { user: 'alice', key: 'BPk', secret: 'of-alice' };
const BOB = { user: 'bob', key: 'BPk', secret: 'of-bob' };

/** Stands in for a ServiceWorkerRegistration. Like Chromium, it forgets what is being shown while it is listed. */
class Registration {
  shown = new Map(); // by tag
  #showing = new Set();
  pushManager = { subscribe: async ({ applicationServerKey }) => ({ endpoint: `for ${applicationServerKey}` }) };

  async showNotification(title, { tag, ...options }) {
    this.#showing.add(tag);
    await setImmediate();
    if (!this.#showing.delete(tag)) return;
    this.shown.set(tag, { title, tag, ...options, close: () => this.shown.delete(tag) });
  }

  async getNotifications({ tag } = {}) {
    this.#showing.clear();
    return [...this.shown.values()].filter((notification) => !tag || notification.tag === tag);
  }
}

/** Runs the service worker. respond answers its requests. By default, it waits for nothing but its turn. */
function startWorker(subscribers, respond, setTimeout = (f, ms) => ms === TURN || f(), stored = new Map()) {
  const [listeners, requests, registration] = [new Map(), [], new Registration()];
  const cache = {
    keys: async () => [],
    matchAll: async () => subscribers.map((s) => Response.json(s)),
    match: async (name) => stored.has(name) ? new Response(stored.get(name)) : undefined,
    put: async (name, response) => { stored.set(name, await response.text()); },
  };
  runInNewContext(readFileSync(new URL('../static/worker.js', import.meta.url), 'utf8'), {
    AbortSignal,
    Date,
    Response,
    URLSearchParams,
    navigator,
    registration,
    addEventListener: (type, listener) => listeners.set(type, listener),
    caches: { open: async () => cache, match: cache.match },
    setTimeout,
    fetch: async (url, { method = 'GET', headers, body = '' }) => {
      requests.push(`${method} ${decodeURIComponent(url)} ${headers.Authorization} ${body}`.trim());
      return respond(url);
    },
  });
  const fire = (type, event) => new Promise((resolve) => { listeners.get(type)({ ...event, waitUntil: resolve }); });
  const push = (conv, event) => fire('push', { data: { json: () => ({ conv, event, count: 1 }) } });
  return { fire, push, requests, registration, shown: () => [...registration.shown.keys()] };
}

test('a push closes the other notifications that were read elsewhere', async () => {
  let read = [];
  const worker = startWorker([ALICE], () => Response.json({ read }));
  await worker.push('tea', 'us/1');
  assert.deepEqual(worker.requests, []);
  await worker.push('cake', 'us/2');
  assert.deepEqual(worker.requests, ['GET /v1/push/read?user=alice&message=tea/us/1 Bearer of-alice']);
  read = ['tea/us/1', 'cake/us/1', 'milk/us/3'];
  await worker.push('milk', 'us/3');
  assert.deepEqual(worker.shown(), ['cake', 'milk']);
});

test('no notification is lost if pushes arrive together, or while a page lists them', async () => {
  const worker = startWorker([], () => {});
  const pushes = [worker.push('tea', 'us/1'), worker.push('cake', 'us/2')];
  await settle();
  await Promise.all([...pushes, listShown(worker.registration)]);
  assert.deepEqual(worker.shown(), ['tea', 'cake']);
});

test('a push is shown even if the server is unreachable', async () => {
  const worker = startWorker([ALICE], () => { throw new TypeError('offline'); });
  await worker.push('tea', 'us/1');
  await worker.push('cake', 'us/2');
  assert.deepEqual(worker.shown(), ['tea', 'cake']);
});

test('a ringing push stays on screen until it is over, or a missed call replaces it', async () => {
  const timers = [];
  const worker = startWorker([ALICE], () => Response.json({ read: [] }), (f, ms) => ms === TURN || timers.push(f));
  const push = (content) => worker.fire('push', { data: { json: () => content } });
  const pushes = ['tea', 'cake'].map((conv) => push({ conv, event: 'us/1', call: 'ringing' }));
  const shown = () => [...worker.registration.shown.values()].map((n) => [n.body, Boolean(n.requireInteraction)]);
  while (timers.length < 2) await setImmediate();
  assert.deepEqual(shown(), [['Incoming call', true], ['Incoming call', true]]);
  await push({ conv: 'tea', event: 'us/2', count: 1, call: 'missed' });
  for (const timer of timers) timer();
  await Promise.all(pushes);
  assert.deepEqual(shown(), [['Missed call', false], ['Called you', false]]);
});

test('a correction, and another copy of a message, replace its notification without alerting', async () => {
  const worker = startWorker([], () => {});
  const push = async (content) => {
    await worker.fire('push', { data: { json: () => ({ conv: 'tea', ...content }) } });
    const { body, renotify, silent = false } = worker.registration.shown.get('tea');
    return [body, renotify, silent];
  };
  assert.deepEqual(await push({ event: 'us/2', message_key: 'b', text: 'two' }), ['two', true, false]);
  assert.deepEqual(await push({ event: 'eu/1', message_key: 'b', text: 'two' }), ['two', false, false]);
  assert.deepEqual(await push({ event: 'us/1', message_key: 'a', text: 'one', silent: true }), ['one', false, true]);
  assert.deepEqual(await push({ event: 'us/3', message_key: 'c', text: 'three' }), ['three', true, false]);

  worker.registration.shown.get('tea').data.ringsUntil = Date.now() + 45_000;
  assert.deepEqual(await push({ event: 'us/3', text: 'Deleted', silent: true }), ['three', true, false]);
});

/** Runs a worker whose rings never run out. `push` resolves once the push is shown, with the notification. */
function startOrderedWorker(stored) {
  const worker = startWorker([], () => {}, () => {}, stored);
  const push = async ({ conv = 'tea', ...content }) => {
    worker.fire('push', { data: { json: () => ({ conv, event: 'us/1', ...content }) } });
    await navigator.locks.request(`push ${conv}`, () => {});
    return worker.registration.shown.get(conv);
  };
  return { ...worker, push };
}

const permutations = (items) => (items.length === 0 ? [[]] : items.flatMap(
  (item, i) => permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest])));

const ONE = { order: 'a', event: 'us/1', text: 'one' };
const SECRET = { order: 'b', event: 'us/2', text: 'secret' };
const CORRECTION = { ...ONE, order: 'c', silent: true };
const RING = { order: 'b', event: 'us/2', call: 'ringing' };

for (const [name, pushes, want] of [
  ['deleted text is replaced', [ONE, SECRET, CORRECTION], ['one', false]],
  ['a call rings', [ONE, RING, CORRECTION], ['Incoming call', true]],
  ['a correction that shows an earlier missed call stops no ring', [RING, { ...CORRECTION, call: 'missed' }], ['Incoming call', true]],
  ['a missed call does not ring', [ONE, RING, { order: 'c', event: 'us/3', call: 'missed' }], ['Missed call', false]],
]) {
  test(`${name}, in whichever order the pushes arrive, and each of them shows something`, async (t) => {
    for (const arrival of permutations(pushes)) {
      const worker = startOrderedWorker();
      const shows = t.mock.method(worker.registration, 'showNotification');
      const { body, requireInteraction = false } = (await Promise.all(arrival.map(worker.push))).at(-1);
      assert.deepEqual([body, requireInteraction], want, JSON.stringify(arrival));
      if (!requireInteraction) assert.equal(shows.mock.callCount(), pushes.length);
    }
  });
}

test('an outdated push shows no text after a dismissal and a restart, until the order is forgotten', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const stored = new Map();
  await startOrderedWorker(stored).push(CORRECTION);
  const worker = startOrderedWorker(stored);
  const { body, silent } = await worker.push(SECRET);
  assert.deepEqual([body, silent], ['New message', true]);
  assert.equal((await worker.push({ text: 'from an earlier version' })).body, 'from an earlier version');

  t.mock.timers.tick(24 * 3_600_000);
  await worker.push({ conv: 'cake', order: 'a' });
  assert.doesNotMatch(stored.get('/orders'), /tea/);
});

test('pushes that have waited for the browser alert once for each conversation', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  const worker = startOrderedWorker();
  assert.deepEqual([(await worker.push(ONE)).renotify, (await worker.push(SECRET)).renotify], [true, false]);
  t.mock.timers.tick(5000);
  assert.equal((await worker.push({ order: 'c', event: 'us/3' })).renotify, true);
});

test('a push is shown even if its order cannot be stored', async () => {
  const full = Object.assign(new Map(), { set() { throw new Error('quota exceeded'); } });
  assert.equal((await startOrderedWorker(full).push(ONE)).body, 'one');
});

test('a changed subscription is sent for each user, and again after a temporary failure', async () => {
  const statuses = [401, 503, 204];
  const worker = startWorker([ALICE, BOB], () => new Response(null, { status: statuses.shift() }));
  await worker.fire('pushsubscriptionchange', { newSubscription: { endpoint: 'new' } });
  assert.deepEqual(worker.requests, ['alice', 'bob', 'bob'].map(
    (user) => `PUT /v1/push/subscription?user=${user} Bearer of-${user} {"endpoint":"new"}`));
});

test('the worker subscribes again if the browser has not, unless everyone has signed out', async () => {
  const renewal = 'PUT /v1/push/subscription?user=bob Bearer of-bob {"endpoint":"for BPk"}';
  for (const [subscribers, requests] of [[[BOB], [renewal]], [[], []]]) {
    const worker = startWorker(subscribers, () => new Response(null, { status: 204 }));
    await worker.fire('pushsubscriptionchange', {});
    assert.deepEqual(worker.requests, requests);
  }
});

test('a page closes the notifications that were read, also of conversations that are not listed', async () => {
  const t = await Tab.start();
  t.conv.read = new Map([[US, 2]]);
  const unlisted = '00000000-0000-4000-8000-000000000002';
  const registration = new Registration();
  for (const [tag, conv, seq] of [['read', CONV, 2], ['unread', CONV, 3], ['unlisted', unlisted, 1]]) {
    await registration.showNotification('', { tag, data: { conv, event: `${US}/${seq}` } });
  }
  const closing = closeRead(t.client, registration);
  await settle();
  await t.socket.answer('info', conversation({ id: unlisted, head: `${US}:1`, read: `${US}:1` }));
  await closing;
  assert.deepEqual([...registration.shown.keys()], ['unread']);
});

/** Starts the worker and a page on a clock of the test, while another page hangs in its turn until `release`. */
function startBehindHungPage(t) {
  const time = new FakeTime();
  const setTimeout = (f, ms, value) => time.env().setTimeout(() => f(value), ms);
  t.mock.method(globalThis, 'setTimeout', setTimeout);
  t.mock.method(Date, 'now', () => time.t);
  const worker = startWorker([], () => {}, setTimeout);
  const registration = Object.assign(worker.registration, { active: true });
  navigator.serviceWorker = { getRegistration: async () => registration };
  let release;
  const hung = new Promise((resolve) => { release = resolve; });
  navigator.locks.request('notifications', () => hung);
  t.after(() => release());
  return { ...worker, release, time };
}

/** The ways to show a notification, with the ms for which a page that hangs delays each. */
const SHOWS = [
  ['a page', () => notify('', { tag: 'tea' }), TURN],
  ['a push', (worker) => worker.push('tea', 'us/1'), 2 * TURN],
];

for (const [name, show, delay] of SHOWS) {
  test(`${name} shows a notification once, although another page hangs, and nothing lists meanwhile`, async (t) => {
    const worker = startBehindHungPage(t);
    const [shows, lists] = ['showNotification', 'getNotifications'].map((f) => t.mock.method(worker.registration, f));
    const listing = listShown(worker.registration);
    const showing = show(worker);
    await settle();
    await worker.time.pass(delay);
    await setImmediate();
    assert.deepEqual([worker.shown(), lists.mock.callCount()], [['tea'], 0]);
    worker.release();
    await showing;
    assert.deepEqual([(await listing).length, shows.mock.callCount()], [1, 1]);
  });

  test(`${name} loses no notification if a slow page ends its turn while that is being shown`, async (t) => {
    const worker = startBehindHungPage(t);
    const earlier = listShown(worker.registration);
    const showing = show(worker);
    await settle();
    await worker.time.pass(delay);
    worker.release();
    await Promise.all([earlier, showing, listShown(worker.registration)]);
    assert.deepEqual(worker.shown(), ['tea']);
  });
}

test('a page that had to wait to close a notification leaves a newer one of the conversation', async (t) => {
  const { client } = await Tab.start();
  const worker = startBehindHungPage(t);
  const alerts = new Alerts(client, {});
  for (const tag of ['tea', 'cake']) {
    await worker.registration.showNotification('', { tag });
    alerts.notified.add(tag);
  }
  await alerts.count([]);
  alerts.notified.add('tea');
  worker.release();
  await setImmediate();
  assert.deepEqual(worker.shown(), ['tea']);
});

test('notifications are in the language of the stored catalog, and a name doesn’t decide their direction', async () => {
  const texts = {
    'New message': 'Neue Nachricht',
    '{count} new messages_other': '{count} neue Nachrichten',
    push_message_deleted: 'Gelöscht',
  };
  const stored = new Map([['/catalog', JSON.stringify({ language: 'de', texts })]]);
  const worker = startWorker([], () => {}, undefined, stored);
  const bodyOf = async (content) => {
    await worker.fire('push', { data: { json: () => ({ conv: 'tea', count: 1, ...content }) } });
    return worker.registration.shown.get('tea').body;
  };
  assert.equal(await bodyOf({}), 'Neue Nachricht');
  assert.equal(await bodyOf({ count: 3 }), '3 neue Nachrichten');
  assert.equal(await bodyOf({ call: 'missed' }), 'Missed call');
  assert.equal(await bodyOf({ text: 'Deleted', text_id: 'push_message_deleted' }), 'Gelöscht');
  assert.equal(await bodyOf({ title: 'Tea', from: 'أحمد', text: 'OK?' }), '\u2068أحمد\u2069: OK?');
  assert.equal(await bodyOf({ text: 'هنا https://example.org/.' }), 'هنا \u2068https://example.org/\u2069.');
});
