import assert from 'node:assert/strict';
import { test } from 'node:test';

import { endsInCode } from '../static/js/shared/markdown.mjs';

test('a code block is open until its own fence closes it', () => {
  const open = ['```', '```js\nlet a', 'see ```\nx', '```\n~~~', '~~~\nx', '````\n```'];
  const closed = ['a', '```a```', '```\n~~~^^^\n```', '~~~\ncode~~~', '~~~~~~', '~~~ hi', '```\nx\n``` after'];
  assert.deepEqual([...open, ...closed].filter(endsInCode), open);
});
