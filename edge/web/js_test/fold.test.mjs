import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

import { fold } from '../static/js/shared/fold.mjs';

test('folds text as the server does', () => {
  const cases = JSON.parse(readFileSync(new URL('../../../internal/text/fold/testdata/cases.json', import.meta.url), 'utf8'));
  for (const [text, folded] of cases) assert.equal(fold(text), folded);
});
