import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { sectionsOf } from '../static/js/shared/layout.mjs';
import { plain } from '../static/js/shared/markdown.mjs';

const encoded = (layout) => btoa(JSON.stringify({ layout }));

test('a layout splits the text into parts, and puts the title of a field above its value', () => {
  const parts = [{ role: 'field', lines: 1, short: true }, { role: 'footer', lines: 2, ts: 5000 }];
  const data = encoded([{ parts: [{ lines: 1 }] }, { color: '#d93025', parts }]);
  assert.deepEqual(sectionsOf('@room\n**Free:** 4%\na\nb', data), [
    { color: '', parts: [{ role: 'text', text: '@room', isShort: false, ts: 0 }] },
    {
      color: '#d93025',
      parts: [
        { role: 'field', text: '**Free**\n4%', isShort: true, ts: 0 },
        { role: 'footer', text: 'a\nb', isShort: false, ts: 5000 },
      ],
    },
  ]);
});

test('data that is no layout of the text is ignored', () => {
  const counted = (...counts) => encoded([{ parts: counts.map((lines) => ({ lines })) }]);
  for (const data of [
    undefined, '!', btoa('\x00\xff'), btoa('null'), encoded({}), encoded([null]), encoded([{ parts: [null] }]),
    counted(1), counted(3), counted(3, -1), counted('2'), counted(1.5, 0.5), counted(2, ...Array(400).fill(0)),
  ]) assert.equal(sectionsOf('a\nb', data), null, data);
});

test('an invalid color, role or time is left out', () => {
  const data = encoded([{ color: 'url(x)', parts: [{ role: 'x sr', lines: 1, ts: 1e18 }] }]);
  assert.deepEqual(sectionsOf('a', data), [{ color: '', parts: [{ role: 'text', text: 'a', isShort: false, ts: 0 }] }]);
});

test('the messages that the server makes of real payloads leave no marks or escapes', () => {
  const dir = new URL('../../../internal/text/markdown/slack/testdata/', import.meta.url);
  const names = readdirSync(dir).filter((name) => name.endsWith('.golden'));
  assert.ok(names.length >= 5);
  for (const name of names) {
    const [, data, text] = /\ndata: (.*?)\n\n(.*)\n$/s.exec(readFileSync(new URL(name, dir), 'utf8'));
    for (const part of sectionsOf(text, btoa(data)).flatMap(({ parts }) => parts)) {
      assert.doesNotMatch(plain(part.text, 'ann:alerts'), /\*\*|\]\(http|\\[-*_[\]]|`/, name);
    }
  }
});
