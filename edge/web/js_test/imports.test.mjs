import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const JS = new URL('../static/js/', import.meta.url);

/** Each directory may import from itself and from those before it. */
const LAYERS = ['code', 'shared', 'state', 'peer', 'views', 'dialogs', 'thread', 'settings', 'call', 'direct',
  'panel', 'activity', 'account', 'admin', 'e2e', 'app'];

test('imports point from admin, account and panel to views to state to shared, and never back', () => {
  assert.deepEqual(readdirSync(JS).sort(), ['app.mjs', 'start.mjs', ...LAYERS].sort());
  for (const [i, layer] of LAYERS.entries()) {
    const forbidden = ['app.mjs', 'start.mjs', ...LAYERS.slice(i + 1)].map((name) => new URL(name, JS).href);
    for (const name of readdirSync(new URL(layer, JS))) {
      const file = new URL(`${layer}/${name}`, JS);
      for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?:from |import ?\(?)'(\.[^']+)'/g)) {
        const { href } = new URL(path, file);
        assert.ok(!forbidden.some((prefix) => href.startsWith(prefix)), `${layer}/${name} imports ${path}`);
      }
    }
  }
});

test('no module imports itself through others', () => {
  const done = new Set();
  const visit = (file, path) => {
    assert.ok(!path.includes(file.href), [...path, file.href].map((href) => href.slice(JS.href.length)).join(' -> '));
    if (done.has(file.href) || !file.href.startsWith(JS.href)) return;
    for (const [, name] of readFileSync(file, 'utf8').matchAll(/^(?:import|export) [^;]*? from '(\.[^']+)';/gm)) {
      visit(new URL(name, file), [...path, file.href]);
    }
    done.add(file.href);
  };
  for (const name of readdirSync(JS, { recursive: true })) if (name.endsWith('.mjs')) visit(new URL(name, JS), []);
});
