// Addresses, mentions and emoji.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { format, invitationIn, parse } from '../static/js/shared/address.mjs';
import * as emoji from '../static/js/shared/emoji.mjs';
import { addressed, calls, mentions, withNames } from '../static/js/shared/mentions.mjs';

const CONV = '7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34';

test('an address leads to a conversation or a message, and to nothing else', () => {
  for (const message of [null, 'us-east.k3f9ab/17']) assert.deepEqual(parse(format(CONV, message)), { conv: CONV, message, thread: null });
  assert.deepEqual(parse(format(CONV, null, 'eu.k/4')), { conv: CONV, message: null, thread: 'eu.k/4' });
  for (const odd of ['', '#', '#token=a.b.c', '#conv=x', `#conv=${CONV}x`, '#message=us-east.k3f9ab/17']) assert.deepEqual(parse(odd), { conv: null, message: null, thread: null });
  assert.deepEqual(parse(`#conv=${CONV}&message="]`), { conv: CONV, message: null, thread: null });
  assert.equal(format(null), '');
  assert.deepEqual(['#join=us-east~sAEC_-w~S', '#join=', '#join=a b', '#conv=x'].map(invitationIn), ['us-east~sAEC_-w~S', null, null, null]);
  for (const end of ['.', ').', '%3E,', '%E3%80%82']) assert.equal(invitationIn(`#join=eu~a~S${end}`), 'eu~a~S');
});

test('a mention is the name of a user after an @, without the punctuation that follows', () => {
  const users = new Map([['bob', ''], ['bob.lee', ''], ['a:b@c', '']]);
  const found = (text) => {
    const parts = mentions(text, users);
    assert.equal(parts.map((p) => p.text).join(''), text, 'nothing is lost');
    return parts.map((p) => p.user).filter(Boolean);
  };
  for (const [text, want] of [
    ['@bob', ['bob']], ['hi @bob.', ['bob']], ['@bob.lee: yes', ['bob.lee']], ['(@bob, @bob)', ['bob', 'bob']], ['@bobby', []], ['me@bob', []], ['@@bob', []], ['@carol @', []],
    ['@a:b@c', ['a:b@c']], ['', []],
  ]) assert.deepEqual(found(text), want, text);
});

test('a message says whom it mentions: members, names that may be of members, and all of a room', () => {
  const people = [{ user: 'bob' }, { user: 'carol' }];
  const text = '@bob, `@carol` and @dave. Or @room?';
  assert.deepEqual(addressed(text, people, true), ['bob', '@room']);
  assert.deepEqual(addressed(text, people, false), ['bob', 'dave', '@room']);
  assert.equal(addressed('carol', people, true), undefined);
  for (const [event, want] of [
    [{ mentions: ['@room'], text: '' }, true], [{ mentions: ['bob'], text: '@carol' }, false], [{ text: '@carol' }, true], [{ text: '@room' }, false], [{}, false],
  ]) assert.equal(calls(event, 'carol'), want, JSON.stringify(event));
});

test('names match in any case, unless that is ambiguous, and an exact username wins', () => {
  const names = { bob: 'Bob Lee', sam: 'Twin', Sam: 'twin', eve: 'bob', u1: 'Émile', u2: '田中', u3: 'here is' };
  const members = Object.keys(names).map((user) => ({ user }));
  for (const [text, want] of [
    ['@Bob!', ['bob']], ['@bob', ['bob']], ['@Sam', ['Sam']], ['@SAM', undefined], ['@bob lee', ['bob']],
    ['@Twin', ['sam']], ['@TWIN', undefined], ['@émile.', ['u1']], ['@Émiles', undefined], ['@田中さん', ['u2']],
    ['@here is news', ['@active']], ['@Channel:', ['@room']], ['@channels', undefined],
  ]) assert.deepEqual(addressed(text, members, true, (user) => names[user]), want, text);
  assert.deepEqual(addressed('@here', [{ user: 'here' }], true), ['here']);
  assert.deepEqual(addressed('@Bob, @Here.', members, false), ['Bob', '@active'], 'the server knows the others');
  const shown = withNames('@BOB, @bob lee, @émile, @here', ['bob', 'u1', '@room'], (user) => names[user]);
  assert.equal(shown, '@Bob Lee, @Bob Lee, @Émile, @here');
});

test('in one line, mentions show names, and other text stays', () => {
  const nameOf = (user) => ({ bob: 'Robert Brown' })[user] ?? user;
  assert.equal(withNames('@bob, @carol, @room: bob@bob', ['bob', '@room'], nameOf), '@Robert Brown, @carol, @room: bob@bob');
  assert.equal(withNames('@bob', undefined, nameOf), '@bob');
});

test('codes become emoji, except in code and links', () => {
  const groups = emoji.parse(readFileSync(new URL('../static/lib/emoji.txt', import.meta.url), 'utf8'));
  for (const [typed, sent] of Object.entries({
    ':+1:': '👍',
    'ok :-1:, (:100:) **:tada:** _:thinking_face:_ :thinking:': 'ok 👎, (💯) **🎉** _🤔_ 🤔',
    ':fire::+1::skin-tone-4::nope: :flag-de:': '🔥👍🏽:nope: 🇩🇪',
    ':female-technologist::skin-tone-6: :v::skin-tone-2:': '👩🏿‍💻 ✌🏻',
    '> :x:\n- :warning:: 好:ok:': '> ❌\n- ⚠️: 好🆗',
    '`:+1:` :+1: ``a :+1: b``': '`:+1:` 👍 ``a :+1: b``',
    '```yaml\n:+1:\n```\n:+1:': '```yaml\n:+1:\n```\n👍',
    ':0: `:+1:` :1:': ':0: `:+1:` :1:',
  })) assert.equal(emoji.withEmoji(typed, groups), sent);
  for (const text of [
    '10:100:5 job:x:rate5m fe80::a:b:1 std::thread::spawn ::thread::spawn :no_such_emoji: :constructor:',
    'https://example.org/:fire:/a [a](https://example.org/:fire:)',
    '~~~\n:fire:\n~~~',
    '```\n:fire: in a block that is never closed',
  ]) assert.equal(emoji.withEmoji(text, groups), text);
  const first = (code) => emoji.search(groups, code)[0].emoji;
  assert.deepEqual(['+1', 'smile', 'tad', 'white_check'].map(first), ['👍', '😄', '🎉', '✅']);
});

test('emoji are found by their names and by other words', () => {
  const groups = emoji.parse(readFileSync(new URL('../static/lib/emoji.txt', import.meta.url), 'utf8'));
  assert.ok(groups.length === 9 && groups.every((group) => group.length > 50), 'of a whole keyboard');
  const first = (query) => emoji.search(groups, query)[0]?.emoji;
  assert.deepEqual(['party popper', 'thumbs_up', 'flag: ukr', 'rocket', 'nothing like it'].map(first), ['🎉', '👍', '🇺🇦', '🚀', undefined]);
  assert.ok(emoji.search(groups, 'lol').some((e) => e.emoji === '😂'));
});
