// Notices and previews in another language, and the names that must not follow it.

import assert from 'node:assert/strict';
import { afterEach, test } from 'node:test';

import { encryptedGroup } from '../static/js/dialogs/encrypted_group.mjs';
import { useLanguage } from '../static/js/shared/i18n.mjs';
import { lastWords, listed, notice } from '../static/js/state/items.mjs';

afterEach(() => useLanguage({ language: 'en' }));

test('a notice is one sentence, whose words a translation can reorder', () => {
  useLanguage({
    language: 'de',
    texts: {
      '{name} made {names} owners_one': '{name} hat {names} zum Inhaber gemacht',
      '{name} made {names} owners_other': '{name} hat {names} zu Inhabern gemacht',
      'An administrator banned {member}': '{member} wurde von einem Administrator gesperrt',
    },
  });
  for (const [kind, from, text, want] of [
    ['role', 'bob', 'owner ann', 'bob hat ann zum Inhaber gemacht'],
    ['role', 'bob', 'owner ann cid', 'bob hat ann und cid zu Inhabern gemacht'],
    ['setting', '@admin', 'banned cid', 'cid wurde von einem Administrator gesperrt'],
  ]) assert.equal(notice({ kind, from, text }), want);
});

test('an administrator is named in the notices of their changes', () => {
  for (const [kind, text, deed] of [
    ['join', 'ann', 'added ann'],
    ['leave', 'ann', 'removed ann'],
    ['rename', 'Tea', 'renamed the room to “Tea”'],
    ['topic', '', 'cleared the topic'],
    ['role', 'owner ann cid', 'made ann and cid owners'],
    ['role', 'member ann', 'removed ann as an owner'],
    ['setting', 'archived', 'archived this room'],
    ['setting', 'unbanned ann', 'unbanned ann'],
  ]) assert.equal(notice({ kind, from: '@admin', text }), `An administrator ${deed}`);
});

test('a right-to-left name does not reorder a list', () => {
  assert.equal(listed(['أحمد', 'bob']), '\u2068أحمد\u2069 and bob');
});

test('a call that the server lists in English is described by the client', () => {
  const preview = (/** @type {string} */ text) => (
    lastWords({ kind: 'message', from: 'bob', key: 'call/1/end', text }, 'alice', true));
  for (const text of ['Missed voice call', 'Declined video call', 'Voice call', 'Video call, 1:02:05', 'Group call']) {
    assert.equal(preview(text), text);
  }

  useLanguage({ language: 'de', texts: { 'Video call': 'Videoanruf' } });
  assert.equal(preview('Video call'), 'Videoanruf');
});

test('an encrypted group has the same name in every language', async () => {
  useLanguage({ language: 'ar', direction: 'rtl' });
  const client = {
    me: 'a',
    encrypted: { load: async () => ({}) },
    directory: { listAll: async () => {} },
    list: () => [],
    create: (/** @type {{name: string}} */ { name }) => name,
  };
  for (const [members, want] of [
    ['bc', 'a, b, and c'],
    ['bcde', 'a, b, c, d, and e'],
    ['bcdef', 'a, b, c, d, and 2 others'],
  ]) assert.equal(await encryptedGroup(client, { members: [...members], key: 'key' }), want);
});
