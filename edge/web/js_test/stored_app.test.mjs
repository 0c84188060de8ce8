import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mock, test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { FakeTime } from './fake.mjs';
import { outcomeOf, passSeconds, silence, trickle } from './slow_network.mjs';

const ORIGIN = 'https://parley.test';
const [APP, LAZY] = ['app', 'lazy'].map((name) => `/s/${'a'.repeat(20)}/${name}.mjs`);
const PAGE = `<script src="${APP}"></script>`;

// Some versions of Node.js cancel a response's body when its clone is garbage collected. A mock retains its results.
mock.method(Response.prototype, 'clone');

const respond = (text, type) => new Response(text, { headers: { 'Content-Type': type } });
const parley = (path) => (path === '/' ? respond(PAGE, 'text/html') : respond(path, 'text/javascript'));
const gateway = () => respond('Please wait', 'text/html');

/** Installs the service worker. Its network can be replaced. */
async function install() {
  const [listeners, stored, time] = [new Map(), new Map(), new FakeTime()];
  const worker = { time, stored, network: parley };
  const cache = {
    keys: async () => [...stored.keys()].map((path) => ({ url: ORIGIN + path })),
    put: async (path, response) => stored.set(path, [await response.text(), response.headers.get('Content-Type')]),
    delete: async (path) => stored.delete(path),
  };
  runInNewContext(readFileSync(new URL('../static/worker.js', import.meta.url), 'utf8'), {
    setTimeout: (f, ms, value) => time.env().setTimeout(() => f(value), ms),
    clearTimeout: time.env().clearTimeout,
    AbortController,
    URL,
    Date: { now: () => time.t },
    location: { origin: ORIGIN },
    skipWaiting: () => {},
    addEventListener: (type, listener) => listeners.set(type, listener),
    caches: { open: async () => cache, match: async (path) => stored.get(path) && respond(...stored.get(path)) },
    fetch: async (request, options = {}) => worker.network(new URL(request.url ?? request, ORIGIN).pathname, options),
  });
  await new Promise((resolve) => { listeners.get('install')({ waitUntil: resolve }); });
  worker.get = async (path) => {
    const request = { method: 'GET', url: ORIGIN + path, mode: path === '/' ? 'navigate' : 'cors' };
    const response = await new Promise((resolve) => {
      listeners.get('fetch')({ request, respondWith: resolve, waitUntil: () => {} });
    });
    return response.text();
  };
  return worker;
}

test('the stored app opens within 3 s if the network is silent, or stops within the page', async () => {
  const worker = await install();
  for (const network of [() => silence(), () => trickle(worker.time, '', { stalls: true })]) {
    worker.network = network;
    const load = async () => [await worker.get('/'), await worker.get('/reload.js'), await worker.get(APP)];
    const outcome = outcomeOf(load());
    await passSeconds(worker.time, 3);
    assert.deepEqual(outcome, { value: [PAGE, '/reload.js', APP] });
  }
});

test('what a gateway answers is passed on, and never stored', async () => {
  const worker = await install();
  const before = new Map(worker.stored);
  const upgraded = PAGE.replace('aaaa', 'bbbb');
  for (const page of ['Please wait', PAGE, upgraded]) {
    worker.network = (path) => (path === '/' ? respond(page, 'text/html') : gateway());
    assert.deepEqual([await worker.get('/'), await worker.get(LAZY)], [page, 'Please wait']);
    await passSeconds(worker.time, 1);
    assert.deepEqual(worker.stored, before);
  }
});

test('a gateway’s answer in the storage or in the browser’s cache is replaced', async () => {
  const worker = await install();
  worker.stored.set(APP, ['Please wait', 'text/html']);
  worker.network = (path, { cache }) => (cache === 'reload' ? parley(path) : gateway());
  assert.deepEqual([await worker.get(APP), worker.stored.get(APP)[0]], [APP, APP]);
});

test('a file fails only when its bytes stop', async () => {
  const worker = await install();
  for (const [stalls, want] of [[true, { error: 'AbortError' }], [false, { value: '12345' }]]) {
    worker.network = (_, { signal }) => trickle(worker.time, '12345', { signal, stalls });
    const outcome = outcomeOf(worker.get(LAZY));
    await passSeconds(worker.time, 135);
    assert.deepEqual(outcome, want);
  }
});
