import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const STATIC = new URL('../static/', import.meta.url);

// One such selector, whatever it matches, makes Chromium restyle all drawn messages for each row that scrolls in.
test('no style sheet selects the siblings of any element', () => {
  const sheets = readdirSync(STATIC, { recursive: true }).filter((name) => name.endsWith('.css'));
  assert.ok(sheets.includes('app.css'));
  for (const name of sheets) {
    const found = readFileSync(new URL(name, STATIC), 'utf8').match(/.*\*\s*[+~].*/g);
    assert.equal(found, null, `${name}: use :not(:first-child) instead`);
  }
});
