import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';

const SCRIPT = readFileSync(new URL('../static/reload.js', import.meta.url), 'utf8');
const ORIGIN = 'https://parley.test';
const FILES = ['a', 'b', 'c'].map((name) => `${ORIGIN}/s/${'a'.repeat(20)}/${name}.mjs`);

/**
 * Lets a page fail to load, and resolves with what it does in the end, and after how many milliseconds.
 * @param {Map<string, string>} stored the tab's sessionStorage
 * @param {{isFound?: (url: string) => boolean, isException?: boolean}} [options]
 */
function fail(stored, { isFound = () => false, isException = false } = {}) {
  return new Promise((resolve) => {
    const listeners = new Map();
    const window = {};
    let waited = 0;
    runInNewContext(SCRIPT, {
      window,
      AbortSignal,
      Math: { random: () => 0.5 },
      addEventListener: (type, listener) => listeners.set(type, listener),
      setTimeout: (f, ms) => { waited += ms; f(); },
      fetch: async (url) => ({ ok: isFound(url), arrayBuffer: async () => {} }),
      performance: { getEntriesByType: () => [{ name: FILES[2] }, { name: `${ORIGIN}/v1/team` }] },
      location: { origin: ORIGIN, reload: () => resolve({ did: 'reload', waited }) },
      sessionStorage: {
        getItem: (key) => stored.get(key) ?? null,
        setItem: (key, value) => stored.set(key, String(value)),
        removeItem: (key) => stored.delete(key),
      },
      document: {
        querySelector: () => null,
        querySelectorAll: () => FILES.slice(0, 2).map((href) => ({ href })),
        createElement: () => ({ addEventListener() {} }),
        getElementById: () => ({ replaceChildren: () => resolve({ did: 'give up', waited }) }),
      },
    });
    listeners.get('error')({ target: isException ? window : {} });
    listeners.get('DOMContentLoaded')?.();
  });
}

test('missing files are requested until they arrive, and then the page reloads', async () => {
  const requests = new Map();
  const isFound = (url) => requests.set(url, (requests.get(url) ?? 0) + 1).get(url) > 2 * FILES.indexOf(url);
  assert.equal((await fail(new Map(), { isFound })).did, 'reload');
  assert.deepEqual([...requests.values()], [1, 3, 5]);
});

test('reloads back off and end, and the user can start them again', async () => {
  const stored = new Map();
  for (const waited of [0, 250, 500, 1000, 2000, 4000, 8000, 8000]) {
    assert.deepEqual(await fail(stored), { did: 'reload', waited });
  }
  assert.equal((await fail(stored)).did, 'give up');
  assert.equal((await fail(stored)).did, 'reload');
});

test('an exception gets only one reload', async () => {
  const stored = new Map();
  assert.equal((await fail(stored, { isException: true })).did, 'reload');
  assert.equal((await fail(stored, { isException: true })).did, 'give up');
});
