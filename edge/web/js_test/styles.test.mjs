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

/** What would stay as it is in English, in a mirrored layout or in another language. */
const UNTRANSLATABLE = {
  'a physical side': /(?:margin-|padding-|border-|align: |float: )(?:left|right)|[ {](?:left|right): (?!50%)/,
  'different left and right sides': /(?:margin|padding|inset): [\w.-]+ ([\w.-]+) [\w.-]+ (?!\1;)[\w.-]+;/,
  'an alignment that Chromium ignores': /match-parent/,
  'a word': /content: [^;]*"[^";\\]*[A-Za-z]{2}[^";]*";/,
  'a change of case': /text-transform/,
  'letter spacing, which takes Arabic apart': /letter-spacing/,
};

test('the style sheets outside the admin console assume no language or direction', () => {
  const sheets = readdirSync(STATIC, { recursive: true }).filter((name) => /(?<!console)\.css$/.test(name));
  for (const name of sheets) {
    const sheet = readFileSync(new URL(name, STATIC), 'utf8');
    for (const [what, pattern] of Object.entries(UNTRANSLATABLE)) {
      assert.equal(pattern.exec(sheet)?.[0], undefined, `${name} has ${what}`);
    }
  }
});
