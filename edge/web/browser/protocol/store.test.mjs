// The library in a browser: under the page's content security policy, with its keys in IndexedDB, and in two tabs.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { read, serve } from '../../js_test/e2e_server.mjs';
import { DESK, launch } from '../person.mjs';

/** Opens a tab in which `e2e` is alice's device. */
async function openTab(context, server) {
  const page = await context.newPage();
  await page.exposeFunction('answer', (frame) => server.request('alice', frame));
  await page.goto(process.env.PARLEY_PAGE);
  await page.evaluate(async () => {
    const app = document.querySelector('script[type=module]').src;
    const { Encryption, indexedDBStore } = await import(new URL('e2e/protocol.mjs', app));
    globalThis.store = indexedDBStore('alice');
    globalThis.e2e = await Encryption.open({ user: 'alice', store: globalThis.store, request: globalThis.answer });
  });
  const call = (name, ...args) => page.evaluate(([method, values]) => globalThis.e2e[method](...values), [name, args]);
  const reaches = (status) => page.evaluate((wanted) => new Promise((resolve) => {
    const check = () => globalThis.e2e.status === wanted && resolve();
    globalThis.e2e.onChange(check);
    check();
  }), status);
  return { page, call, reaches };
}

test('tabs are one device, whose keys scripts cannot read', async (t) => {
  const browser = await launch();
  t.after(() => browser.close());
  const context = await browser.newContext(DESK);
  const server = serve(t);
  server.announces = false;
  const [bob] = await server.users('bob');
  const tabs = [await openTab(context, server), await openTab(context, server)];

  const setUps = await Promise.allSettled(tabs.map((tab) => tab.call('setUp')));
  assert.deepEqual(setUps.map(({ status }) => status).sort(), ['fulfilled', 'rejected']);
  await Promise.all(tabs.map((tab) => tab.reaches('ready')));
  assert.deepEqual(await tabs[0].page.evaluate(async () => {
    const { key, identity } = await globalThis.store.get('device');
    return [key, identity].map(({ algorithm, extractable }) => [algorithm.name, extractable]);
  }), [['Ed25519', false], ['X25519', false]]);

  const { id: conv } = await bob.createDirect('alice');
  const draft = { conv, key: 'k', text: 'once' };
  const [first, second] = await Promise.all(tabs.map((tab) => tab.call('seal', draft)));
  assert.deepEqual(second, first);
  assert.equal(await read(bob, server.post('alice', first.frame)), 'once');

  await tabs[0].page.close();
  const later = await openTab(context, server);
  assert.deepEqual(await later.call('seal', draft), first);
  assert.equal((await later.call('open', await bob.send(conv, 'hello'))).text, 'hello');

  await later.call('forget');
  await tabs[1].reaches('unapproved');
  assert.deepEqual(await tabs[1].page.evaluate(() => globalThis.store.keys('')), []);
});
