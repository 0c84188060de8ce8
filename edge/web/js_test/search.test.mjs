import assert from 'node:assert/strict';
import { test } from 'node:test';
import { excerpt } from '../static/js/state/search.mjs';
import { CONV, EU, event, settle, Tab, US } from './fake.mjs';

const shown = (text, ...spans) => excerpt({ event: { text }, spans }).map(({ text: part, isMatch }) => (isMatch ? `[${part}]` : part)).join('');

test('an excerpt has the marked words without the marks of the text', () => {
  assert.equal(shown('**tea** at `two`', [2, 5], [12, 15]), '[tea] at [two]');
  assert.equal(shown('teatime or\ntea', [11, 14]), 'teatime or [tea]');
  assert.equal(shown('[here](https://example.org/tea) or there', [27, 30]), 'here or there');
  assert.equal(shown('东京都厅', [1, 3]), '东[京都]厅');
  assert.equal(shown(`${'before '.repeat(30)}tea${' after'.repeat(99)}`, [210, 213]).slice(0, 60), `…${'before '.repeat(5)}[tea] after after after `.slice(0, 60));
});

test('a search for a date has the time zone of the device', async () => {
  const t = await Tab.start();
  t.client.search.query = 'on:2026-12-24';
  t.client.search.sort('newest');
  const asked = await t.socket.answer('search', { t: 'found', results: [], more: false });
  assert.equal(asked.time_zone, new Intl.DateTimeFormat().resolvedOptions().timeZone);
});

test('a search in a public room that the user isn’t in offers to join it', async () => {
  const t = await Tab.start();
  const { search } = t.client;
  search.query = 'tea in:"book CLUB"';
  search.retry();
  await t.socket.answer('search', { t: 'error', code: 'bad_request', message: 'query: in:book CLUB: want a room' });
  const rooms = [{ id: 'a', name: 'Book club 2' }, { id: 'b', name: 'Book club', archived: true }];
  assert.equal((await t.socket.answer('rooms', { t: 'rooms', rooms })).query, 'book CLUB');
  await settle();
  assert.deepEqual([search.joinable.id, search.error], ['b', 'Join “Book club” to search its messages.']);
  search.retry();
  await t.socket.answer('search', { t: 'found', results: [], more: false });
  assert.deepEqual([search.joinable, search.error], [null, '']);
});

test('an excerpt of a text without spaces begins shortly before its match', () => {
  const parts = excerpt({ event: { from: 'bob', text: `${'あ'.repeat(400)}会議です` }, spans: [[400, 402]] });
  assert.deepEqual(parts.map(({ text }) => text), ['…', 'あ'.repeat(20), '会議', 'です']);
});

test('an excerpt has the direction of its sentence', () => {
  assert.equal(excerpt({ event: { from: 'ann', text: '@bob نعم' } }).map(({ text }) => text).join(''), '\u200f@bob نعم');
});

test('open results follow deletions and edits, even those that cross an answer', async () => {
  const t = await Tab.start();
  const { search } = t.client;
  const found = (seq) => ({ event: event(US, seq, seq, { text: 'tea' }), spans: [[0, 3]] });
  let seq = 0;
  const change = (kind, target, text) => t.socket.frame(event(EU, ++seq, 100 + seq, { kind, ref: `${US}/${target}`, text }));
  search.query = 'tea';
  search.retry();
  await change('delete', 1);
  await t.socket.answer('search', { t: 'found', results: [found(1), found(2), found(3)], more: false });
  await change('delete', 2);
  await change('edit', 3, 'coffee');
  assert.deepEqual(search.results.map((result) => [result.event.seq, result.event.text]), [[3, 'coffee']]);
});
