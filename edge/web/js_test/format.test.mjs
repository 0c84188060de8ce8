// Times and texts as people read them.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { clip, day, dayAt, initials, when } from '../static/js/shared/format.mjs';

const { TZ } = process.env;
after(() => {
  if (TZ === undefined) delete process.env.TZ;
  else process.env.TZ = TZ;
});

test('a day is what the calendar says, however long it lasts and whether it has a midnight', () => {
  process.env.TZ = 'Europe/Berlin';
  const hour = (...at) => new Date(...at).getTime();
  // Clocks go back on 25 October 2026, which lasts 25 hours.
  assert.equal(day(hour(2026, 9, 25, 0, 30), hour(2026, 9, 26, 0, 15)), 'Yesterday');
  assert.equal(day(hour(2026, 9, 24, 23, 30), hour(2026, 9, 25, 23, 45)), 'Yesterday');
  assert.equal(dayAt(hour(2026, 9, 25), 1) - dayAt(hour(2026, 9, 25)), 25 * 3_600_000);
  process.env.TZ = 'America/Sao_Paulo';
  // 4 November 2018 began at 01:00.
  assert.equal(dayAt(hour(2018, 10, 4, 12)), hour(2018, 10, 4, 1));
  assert.equal(dayAt(hour(2018, 10, 4, 12), 1), hour(2018, 10, 5));
  assert.equal(day(hour(2018, 10, 4, 1, 30), hour(2018, 10, 5, 0, 30)), 'Yesterday');
  assert.match(when(hour(2018, 10, 5, 0, 30), hour(2018, 10, 5, 23)), /30/);
});

test('a text is cut between what people see as characters', () => {
  assert.equal(clip('short', 5), 'short');
  assert.equal(clip('longer', 4), 'long…');
  const family = '👩‍👩‍👧‍👦';
  assert.equal(clip(family.repeat(3), 2), `${family.repeat(2)}…`);
  assert.equal(clip(family, 1), family);
  assert.equal(clip(`noe\u0308l and more`, 3), 'noe\u0308…');
});

test('initials are whole characters', () => {
  for (const [name, want] of [
    ['bob', 'BO'], ['Release 2.4', 'R2'], ['', '#'], ['…', '…'], ['🎉', '🎉'], ['👩🏽‍🚀 crew', 'CR'], ['नमस्ते', 'नम'], ['e\u0301clair', 'E\u0301C'], ['שלום עולם', 'שע'],
  ]) assert.equal(initials(name), want, name);
});

test('a day of another year has its year', () => {
  const now = new Date(2026, 5, 1).getTime();
  assert.match(day(new Date(2019, 2, 4).getTime(), now), /2019/);
  assert.doesNotMatch(day(new Date(2026, 2, 4).getTime(), now), /2026/);
});
