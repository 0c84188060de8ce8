import assert from 'node:assert/strict';
import { test } from 'node:test';

import { checkTranslations, inOrderOf, missingKeys } from './catalog_rules.mjs';
import { extractTexts } from './texts.mjs';

const ENGLISH = {
  _note: 'A note',
  'Hi, {name}': 'Hi, {name}',
  '{count} files_one': 'One file',
  '{count} files_other': '{count} files',
};

/** @param {string} code */
const extract = (code) => extractTexts([{ path: 'a.mjs', code }]);

test('each function’s texts are extracted under their keys', () => {
  const { texts, problems } = extract(`t('Hi, ' + '{name}', { name }); plural(n, 'One file', '{count} files');
    h('p', {}, tAs('verb', 'Call'), rich('See {link}.', { link }))`);
  assert.deepEqual(problems, []);
  assert.deepEqual({ _note: 'A note', ...texts }, { ...ENGLISH, Call_verb: 'Call', 'See {link}.': 'See {link}.' });
});

test('a text that can’t be extracted or filled in is reported', () => {
  assert.deepEqual(extract('t(`Hi, ${name}`);\nt("Hi, {name}", { user });\nt("{count} files")').problems, [
    'a.mjs:1: t takes string literals, with placeholders such as {name}',
    'a.mjs:2: no value for {name}',
    'a.mjs:3: no value for {count}',
  ]);
});

test('a translated text in a class name is reported', () => {
  assert.deepEqual(extract("h('p', { class: t('or'), title: t('or') })").problems, [
    'a.mjs:1: class takes no translated text',
  ]);
});

test('a translation keeps its placeholders, and has all of its language’s plural forms', () => {
  const files = (/** @type {Record<string, string>} */ forms) => (
    Object.fromEntries(Object.entries(forms).map(([form, text]) => [`{count} files_${form}`, text])));
  for (const [language, catalog, want] of [
    ['de', { 'Hi, {name}': '' }, []],
    ['de', { 'Hi, {name}': 'Hallo, {Name}' }, [/lacks \{name\}/, /has \{Name\}/]],
    ['de', { 'Hi, {name}': 'Hallo, {{name}}' }, [/brace/]],
    ['de', { Bye: 'Tschüss' }, [/isn't used/]],
    ['de', files({ one: 'Eine Datei', other: '{count} Dateien' }), []],
    ['de', files({ one: 'Eine Datei', other: 'Dateien' }), [/_other" lacks \{count\}/]],
    ['pt-BR', files({ one: 'Um arquivo', other: '{count} arquivos' }), [/_one" lacks \{count\}/]], // which is also for 0
    ['ja', files({ one: '{count} 件', other: '{count} 件' }), [/the forms are other/]],
    ['ar', files({ zero: '-', one: '-', two: '-', few: '{count}', other: '{count}' }), [/_many" is missing/]],
  ]) {
    const problems = checkTranslations(ENGLISH, { _note: 'By a model', ...catalog }, language);
    assert.equal(problems.length, want.length, problems.join('\n'));
    want.forEach((pattern, i) => assert.match(problems[i], pattern));
  }
});

test('a catalog loses what is unused, and may lack texts', () => {
  const catalog = { Bye: 'さようなら', '{count} files_other': '{count} 件', _note: 'By a model' };
  assert.deepEqual(Object.keys(inOrderOf(ENGLISH, catalog, 'ja')), ['_note', '{count} files_other']);
  assert.deepEqual(missingKeys(ENGLISH, catalog), ['Hi, {name}']);
});
