import assert from 'node:assert/strict';
import { test } from 'node:test';
import { directionOf, firstDirection } from '../static/js/shared/direction.mjs';
import { inOneLine } from '../static/js/shared/mentions.mjs';
import { lastWords } from '../static/js/state/items.mjs';

test('a mention, a room, a URL or code doesn’t decide the direction of a sentence', () => {
  for (const [text, want] of [
    ['hello مرحبا', 'ltr'], ['مرحبا bob', 'rtl'], ['@bob هل هذا جيد؟', 'rtl'], ['＠bob.lee, @room: שלום', 'rtl'],
    ['@أحمد علي sure', 'ltr'], ['#عام is open', 'ltr'], ['[#عام](https://example.org/) is open', 'ltr'],
    ['https://example.org/a هنا', 'rtl'], ['`make` لا يعمل', 'rtl'], ['```\nls\n```\n> - **نعم**', 'rtl'],
    ['[دليل](https://example.org/) ok', 'rtl'], ['bob@example.org نعم', 'ltr'], ['\u200fok', 'rtl'],
    ['@bob 12', 'auto'], ['', 'auto'],
  ]) assert.equal(directionOf(text, ['أحمد علي']), want, text);
});

test('a message in one line has the direction of its sentence, and its names keep their place', () => {
  const line = (text, user) => inOneLine({ text, mentions: [user] }, 'ann', () => (user === 'bob' ? 'Bob' : 'أحمد'));
  assert.equal(line('@bob **ok**', 'bob'), '@Bob ok');
  assert.equal(line('@ahmed 5 is OK?', 'ahmed'), '\u200e\u2068@أحمد\u2069 5 is OK?');
  assert.equal(line('@bob نعم', 'bob'), '\u200f\u2068@Bob\u2069 نعم');
});

test('a URL or code keeps its own direction in a right-to-left line', () => {
  const line = (text) => inOneLine({ text }, 'ann', String);
  assert.equal(line('هنا https://example.org/ أو `f()`'), 'هنا \u2068https://example.org/\u2069 أو \u2068f()\u2069');
  assert.equal(line('https://example.org/ هنا'), '\u200f\u2068https://example.org/\u2069 هنا');
  assert.equal(line('see https://example.org/ or `f()`'), 'see https://example.org/ or f()');
});

test('the name at the start of a preview doesn’t decide its direction', () => {
  const directionFor = (name, event) => firstDirection(lastWords({ from: 'ann', ...event }, 'me', false, () => name));
  assert.equal(directionFor('أحمد', { kind: 'message', text: 'is that OK?' }), 'ltr');
  assert.equal(directionFor('Bob', { kind: 'message', text: 'نعم' }), 'rtl');
  assert.equal(directionFor('أحمد', { kind: 'rename', text: 'Launch' }), 'ltr');
});
