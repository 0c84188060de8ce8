// The admin console's errors are in English, although it shares their code with the translated interface.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { useLanguage } from '../static/js/shared/i18n.mjs';

// Modules translate their constants when they load, so the others are imported after this.
const texts = JSON.parse(readFileSync(new URL('../static/locales/ja.json', import.meta.url), 'utf8'));
useLanguage({ language: 'ja', texts });
const { download } = await import('../static/js/admin/english.mjs');
const { explainAdmin } = await import('../static/js/shared/errors.mjs');

test('a failed request is explained in English', () => {
  for (const code of ['lost', 'rate_limited', 'unauthenticated', 'unavailable', 'forbidden']) {
    assert.match(explainAdmin({ code }), /^[A-Z][\w’ .]+\.$/, code);
  }
});

test('a failed download is explained in English', async (t) => {
  const detail = 'Another export is running. Try again when it has finished.';
  const refuse = async () => Response.json({ code: 'rate_limited', detail, text_id: 'export_running' }, { status: 429 });
  const { mock } = t.mock.method(globalThis, 'fetch', refuse);
  await assert.rejects(download('/v1/admin/export', 'bob.zip', 'token'), { message: detail });

  mock.mockImplementation(() => Promise.reject(new TypeError('Failed to fetch')));
  await assert.rejects(download('/v1/admin/export', 'bob.zip', 'token'), /The download was interrupted/);
});
