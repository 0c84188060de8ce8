import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tokenize } from '../static/js/code/tokens.mjs';

const scoped = (code, language) => tokenize(code, language).filter(([, scope]) => scope);

test('code is split into tokens, by the name or an alias of its language', () => {
  assert.deepEqual(scoped('return "a" // b', 'go'), [['return', 'keyword'], ['"a"', 'string'], ['// b', 'comment']]);
  assert.deepEqual(scoped('+ a\n- b', 'diff'), [['+ a', 'addition'], ['- b', 'deletion']]);
  for (const language of ['js', 'py', 'sh', 'yml', 'c++', 'c#', 'toml', 'docker', 'proto', 'ps1']) {
    assert.notDeepEqual(tokenize('x', language), [], language);
  }
});

test('markup in code stays text', () => {
  const code = `<span class="hljs-keyword">&amp;lt;</span><script>alert('&#x27;')</script>`;
  for (const language of ['html', 'js', 'text']) {
    assert.equal(tokenize(code, language).map(([text]) => text).join(''), code);
  }
});

test('an unknown language has no tokens', () => {
  for (const language of ['klingon', 'constructor']) assert.deepEqual(tokenize('return 1', language), []);
});
