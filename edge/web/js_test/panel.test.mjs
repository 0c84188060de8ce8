// The logic of the details panel: its address, and the lists of files and bots.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createBot, freeName, listBots, revokeBot } from '../static/js/panel/bots.mjs';
import { FileList } from '../static/js/panel/file_list.mjs';
import { detailsAddress, detailsIn, parse } from '../static/js/shared/address.mjs';
import { CONV, event, settle, Tab, US } from './fake.mjs';

const UNSUPPORTED = { t: 'error', code: 'unsupported', message: 'no' };

const withFiles = (seq, ...names) => event(US, seq, seq * 10, { files: names.map((name) => ({ id: name, name })) });
const found = (events, more = {}) => ({ t: 'found', results: events.map((e) => ({ event: e })), more: false, ...more });
const namesIn = (list) => list.entries.map(({ file }) => file.name);

test('an address names a tab of the details, and still its conversation', () => {
  const address = detailsAddress(CONV, 'files');
  assert.deepEqual(detailsIn(address), { conv: CONV, tab: 'files' });
  assert.equal(parse(address).conv, CONV);
  for (const odd of ['', `#conv=${CONV}`, '#conv=x&details=files', `${address}&thread=${US}/1`]) {
    assert.equal(detailsIn(odd), null, odd);
  }
});

test('files are listed in pages without gaps, with new ones and without deleted or expired ones', async () => {
  const t = await Tab.start();
  const [old, two, three] = [withFiles(1, 'old'), withFiles(2, 'a', 'b'), withFiles(3, 'c')];
  await t.open([old, two, three]);
  const list = new FileList(t.client, t.conv);
  list.lookup.refresh();
  const asked = await t.socket.answer('search', found([three, two], { more: true, after: 'x' }));
  assert.deepEqual([asked.query, asked.conv], ['has:file', CONV]);
  assert.deepEqual(namesIn(list), ['c', 'a', 'b']);
  await t.socket.frame(withFiles(4, 'new'));
  list.lookup.loadMore();
  assert.equal((await t.socket.answer('search', found([old]))).after, 'x');
  assert.deepEqual(namesIn(list), ['new', 'c', 'a', 'b', 'old']);

  await t.socket.frame(event(US, 5, 50, { kind: 'delete', ref: `${US}/2` }));
  list.onEvent({ kind: 'delete', ref: `${US}/3` });
  t.conv.expiredBefore = 15;
  assert.deepEqual(namesIn(list), ['new']);
});

test('without a search, the files of loaded messages are listed and found by name', async () => {
  const t = await Tab.start();
  await t.open([withFiles(2, 'Plan.pdf', 'logo.png'), withFiles(3, 'notes.txt')]);
  const list = new FileList(t.client, t.conv);
  list.lookup.refresh();
  await t.socket.answer('search', UNSUPPORTED);
  assert.deepEqual([namesIn(list), list.shortfall], [['notes.txt', 'Plan.pdf', 'logo.png'], 'off']);
  list.lookup.search('plan');
  assert.deepEqual(namesIn(list), ['Plan.pdf']);
});

test('a bot gets a valid name that its creator doesn’t use yet', () => {
  for (const [title, creator, taken, want] of [
    ['GitHub Actions', 'alice', [], 'github-actions'],
    ['Überwachung: CI!', 'alice', [], 'uberwachung-ci'],
    ['警報', 'alice', ['bot', 'bot-2'], 'bot-3'],
    ['x'.repeat(64), 'alice', ['x'.repeat(32)], `${'x'.repeat(30)}-2`],
    ['abc def', 'a'.repeat(59), [], 'abc'],
  ]) assert.equal(freeName(title, creator, taken), want);
});

test('the bots of a room are read past empty pages', async () => {
  const t = await Tab.start();
  const listing = listBots(t.client, CONV);
  await t.socket.answer('room_bots', { t: 'bots', bots: [], next: 'bob' });
  assert.equal((await t.socket.answer('room_bots', { t: 'bots', bots: [{ user: 'bob:ci' }] })).after, 'bob');
  assert.deepEqual(await listing, [{ user: 'bob:ci' }]);
});

test('a bot that also works in other rooms is only removed from this one', async () => {
  const t = await Tab.start();
  revokeBot(t.client, CONV, { name: 'both', user: 'alice:both', shared: true });
  assert.deepEqual((await t.socket.answer('remove', { t: 'ok' })).users, ['alice:both']);
});

test('the token of a new bot is returned even if its display name can’t be saved', async (context) => {
  const { mock } = context.mock.method(globalThis, 'fetch', async () => { throw new Error('no network'); });
  const t = await Tab.start();
  const creating = createBot(t.client, CONV, 'CI', 'write');
  await t.socket.answer('list_bots', { t: 'bots', bots: [{ name: 'ci' }] });
  const { name, convs, access } = await t.socket.answer('add_bot', { t: 'bot', user: 'alice:ci-2', token: 'bot~x' });
  await settle();
  assert.deepEqual([name, convs, access, await creating], ['ci-2', [CONV], 'write', 'bot~x']);
  const [url, { headers, body }] = mock.calls[0].arguments;
  assert.deepEqual([url, headers.Authorization, body],
    ['https://parley.test/v1/profile', 'Bearer bot~x', '{"name":"CI"}']);
});
