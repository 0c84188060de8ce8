// The server's sentences in the user's language.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RequestError } from '../../client/js/connection.mjs';
import { Upload } from '../../client/js/uploads.mjs';
import { explain, explainUpload } from '../static/js/shared/errors.mjs';
import { useLanguage } from '../static/js/shared/i18n.mjs';
import { deviceLabel } from '../static/js/shared/device_label.mjs';
import { AccountError } from '../static/js/state/accounts.mjs';

// Japanese sentences don't end with a period, which is what marks the server's English as written for users.
useLanguage({
  language: 'ja',
  texts: {
    user_banned: '{user} はこのルームへの参加を禁止されています。',
    password_too_long_other: '{count} 文字以内にしてください。',
    file_too_large_mb: '上限は {size} MB です。',
    search_too_broad: '検索結果が多すぎます。',
    '{browser} on {system}': '{system} の {browser}',
  },
});

const BANNED = { t: 'error', code: 'forbidden', message: 'bob is banned from this room.' };

test('the error of a request is translated by its text ID', () => {
  const error = new RequestError({ ...BANNED, text_id: 'user_banned', text_args: { user: 'bob' } });
  for (const t of ['add', 'role']) assert.equal(explain(error, { t }), 'bob はこのルームへの参加を禁止されています。');

  const tooBroad = { code: 'bad_request', message: 'Too many messages match.', text_id: 'search_too_broad' };
  assert.equal(explain(tooBroad, { t: 'search', query: 'a' }), '検索結果が多すぎます。');
});

test('a sentence without an ID or a translation stays English', () => {
  for (const id of [undefined, 'from_a_later_version']) {
    assert.equal(explain(new RequestError({ ...BANNED, text_id: id }), { t: 'add' }), BANNED.message);
  }
});

test('the error of an account is translated, with its number', () => {
  const problem = { detail: 'Use at most 128 characters.', text_id: 'password_too_long', text_args: { count: '128' } };
  assert.equal(new AccountError(problem).message, '128 文字以内にしてください。');
});

test('the error of an upload is translated', async () => {
  const text = JSON.stringify({
    detail: 'This file is too large. The limit is 5 MB.', text_id: 'file_too_large_mb', text_args: { size: '5' },
  });
  const upload = new Upload(new File(['hello'], 'a.txt'), {
    base: () => 'https://parley.test', token: 't', changed: () => {}, explain: explainUpload,
    put: async () => ({ status: 400, header: () => null, text }),
  });
  await upload.ended;
  assert.equal(upload.problem, '上限は 5 MB です。');
});

test('the name of a device is translated, unless its user has chosen it', () => {
  assert.equal(deviceLabel('Samsung Internet on Android'), 'Android の Samsung Internet');
  assert.equal(deviceLabel('Laptop on loan'), 'Laptop on loan');
});
