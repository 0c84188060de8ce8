import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromServer, list, plural, rich, shortList, t, tAs, useLanguage } from '../static/js/shared/i18n.mjs';
import { chooseLanguage } from '../static/js/shared/languages.mjs';

const isolated = (text) => `\u2068${text}\u2069`;

test('the browser’s first language that has a catalog decides, unless the user has chosen one', () => {
  for (const [preferred, setting, want] of [
    [['es-MX', 'en'], 'auto', { language: 'es', locale: 'es-MX' }],
    [['fr', 'de-CH'], 'auto', { language: 'de', locale: 'de-CH' }],
    [['pt-PT'], 'auto', { language: 'pt-BR', locale: 'pt-PT' }],
    [['zh-CN'], 'auto', { language: 'zh-Hans', locale: 'zh-CN' }],
    [['zh-TW'], 'auto', { language: 'en' }],
    [['en-GB', 'de'], 'auto', { language: 'en' }],
    [['en-US@posix'], 'auto', { language: 'en' }],
    [['de', 'en-GB'], 'en', { language: 'en', locale: 'en-GB' }],
    [['en-US'], 'ja', { language: 'ja', locale: 'ja' }],
  ]) assert.deepEqual(chooseLanguage(preferred, setting), want);
});

test('a text is translated by its English and its context, or else stays English', () => {
  useLanguage({ language: 'de', locale: 'de', texts: { Call: 'Anruf', Call_verb: 'Anrufen', Empty: '' } });
  assert.deepEqual([t('Call'), tAs('verb', 'Call'), t('Empty'), t('constructor')], ['Anruf', 'Anrufen', 'Empty', 'constructor']);
  assert.equal(plural(1200, '{count} file', '{count} files'), '1.200 files');
  assert.equal(list(['a', 'b', 'c'], 'disjunction'), 'a, b oder c');
  assert.equal(shortList(['a', 'b', 'c']), 'a, b, c');
});

test('a number gets its language’s plural form', () => {
  const forms = ['zero', 'one', 'two', 'few', 'many', 'other'];
  useLanguage({ language: 'ar', texts: Object.fromEntries(forms.map((form) => [`{count} files_${form}`, form])) });
  assert.deepEqual([0, 1, 2, 3, 11, 100].map((n) => plural(n, '{count} file', '{count} files')), forms);
});

test('a value is never read as a placeholder, and can’t reorder its sentence', () => {
  useLanguage({ language: 'en' });
  assert.equal(t('{a} and {b}', { a: '{b} $&', b: 'أحمد' }), `{b} $& and ${isolated('أحمد')}`);
  useLanguage({ language: 'ar', direction: 'rtl', texts: { 'See {link}, {name}': '{name}: {link}' } });
  const link = {};
  assert.deepEqual(rich('See {link}, {name}', { link, name: 'Bob' }), ['', isolated('Bob'), ': ', link, '']);
});

test('a name at the start of a sentence doesn’t decide its direction', () => {
  useLanguage({ language: 'en' });
  assert.equal(t('{name} left.', { name: 'أحمد' }), `\u200e${isolated('أحمد')} left.`);
  assert.deepEqual(rich('{name} left.', { name: 'أحمد' }), ['\u200e', isolated('أحمد'), ' left.']);
  assert.equal(t('{name} left.', { name: 'Bob' }), 'Bob left.');

  useLanguage({ language: 'ar', direction: 'rtl', texts: { '{name} left.': '{name} غادر.' } });
  assert.equal(t('{name} left.', { name: 'Bob' }), `\u200f${isolated('Bob')} غادر.`);
  assert.equal(t('{name} left.', { name: 'أحمد' }), `${isolated('أحمد')} غادر.`);
});

test('the server’s sentence is translated by its ID, and stays English without a known one', () => {
  const texts = { zoned: 'Nur in {zone}.', pins_one: 'Nur eine.', pins_other: 'Nur {count}.' };
  useLanguage({ language: 'de', locale: 'de', texts });
  assert.equal(fromServer('Only in eu.', 'zoned', { zone: 'eu' }), 'Nur in eu.');
  assert.deepEqual(['1', '1000'].map((count) => fromServer('…', 'pins', { count })), ['Nur eine.', 'Nur 1.000.']);
  assert.deepEqual([fromServer('Old {x}.'), fromServer('New.', 'unknown', { count: '2' })], ['Old {x}.', 'New.']);
});
