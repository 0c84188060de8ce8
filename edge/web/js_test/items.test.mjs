import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Log } from '../static/js/state/log.mjs';
import { arrange, itemsOf, lastWords, notice, reactionOf, unsentEvent } from '../static/js/state/items.mjs';
import { event } from './fake.mjs';

const reactions = (item) => [...item.reactions].map(([text, users]) => [text, [...users.keys()]]);
const unsent = (more) => unsentEvent({ key: 'k', at: 99, kind: 'message', state: 'queued', ...more }, 'alice');

test('edits count for their author only, and a reaction can be taken back', () => {
  const [a, b] = itemsOf([
    event('u', 1, 10), event('u', 2, 20),
    event('u', 3, 30, { kind: 'edit', ref: 'u/1', text: 'better' }),
    event('u', 4, 40, { kind: 'edit', ref: 'u/1', text: 'forged', from: 'mallory' }),
    event('u', 6, 60, { kind: 'reaction', ref: 'u/2', text: '+1', from: 'carol' }),
    event('u', 7, 70, { kind: 'reaction', ref: 'u/2', text: 'Yes', from: 'carol' }),
    event('u', 8, 80, { kind: 'delete', ref: 'u/7', from: 'carol' }),
    event('u', 9, 90, { kind: 'something-new' }),
  ]);
  assert.deepEqual([a.text, a.edited, b.deleted, reactions(b)], ['better', true, false, [['+1', ['carol']]]]);
});

test('a deleted message shows as one, whether it was seen before or is served without content', () => {
  const items = itemsOf([event('u', 1, 1), event('u', 2, 2, { text: undefined }), event('u', 3, 3, { text: undefined, data: 'AA==' }),
    event('u', 4, 4, { kind: 'edit', ref: 'u/2', text: undefined }), event('u', 5, 5, { kind: 'delete', ref: 'u/1', from: 'owner' })]);
  assert.deepEqual(items.map((i) => [i.text, i.deleted, i.edited]), [['', true, false], ['', true, false], ['', false, false]]);
});

test('the topic of an erased user is no longer shown', () => {
  const items = itemsOf([event('u', 1, 1, { kind: 'topic', text: 'secret' }), event('u', 2, 2, { kind: 'topic', text: 'plans' }),
    event('u', 3, 3, { kind: 'delete', ref: 'u/1' })]);
  assert.deepEqual(items.map((i) => i.key), ['u/2']);
});

test('copies of one key are one message, and refs to a copy mean the one that stands', () => {
  const items = itemsOf([
    event('eu', 1, 10, { key: 'same', text: 'hi' }),
    event('us', 1, 20, { key: 'same', text: 'hi' }),
    event('us', 2, 25, { key: 'same', from: 'carol', text: 'another sender' }),
    event('ap', 1, 30, { key: 'same', kind: 'dup', text: undefined, ref: 'us/1' }),
    event('us', 3, 40, { kind: 'reaction', ref: 'us/1', text: '+1' }),
    event('us', 4, 50, { kind: 'edit', ref: 'ap/1', text: 'hi there' }),
    event('us', 5, 60, { ref: 'ap/1', text: 'an answer' }),
    event('us', 6, 70, { kind: 'dup', key: 'older', ref: 'us/0' }), // of one that is not held
  ]);
  assert.deepEqual(items.map((i) => [i.id, i.text, i.replyTo]), [['eu/1', 'hi there', undefined], ['us/2', 'another sender', undefined], ['us/5', 'an answer', 'eu/1']]);
  assert.deepEqual([reactions(items[0]), items[2].quoted === items[0]], [[['+1', ['bob']]], true]);
});

test('what the user does shows before it is sent, and once when it is', () => {
  const message = event('u', 1, 10, { from: 'alice' });
  const said = unsent({ text: 'new' });
  assert.deepEqual(itemsOf([message, said]).map((i) => [i.text, Boolean(i.event.unsent)]), [['u/1', false], ['new', true]]);
  assert.equal(itemsOf([message, event('u', 2, 20, { from: 'alice', key: 'k', text: 'new' }), said]).length, 2);
  const [edited] = itemsOf([message, unsent({ kind: 'edit', ref: 'u/1', text: 'better' })]);
  assert.deepEqual([edited.text, edited.changing], ['better', true]);
  const [kept, failed] = itemsOf([message, unsent({ kind: 'edit', ref: 'u/1', text: 'better', state: 'failed' })]);
  assert.deepEqual([kept.text, failed.type], ['u/1', 'failed']);
});

test('days are put in, runs of one sender grouped, and news has a line above it', () => {
  const day = 86_400_000;
  const events = [
    event('u', 1, day), event('u', 2, day + 1000), event('u', 3, day + 2000, { kind: 'join', text: 'carol' }),
    event('u', 4, day + 3000), event('u', 5, day + 4000, { from: 'alice' }), event('u', 6, 5 * day),
  ];
  const types = (newAfter) => arrange(itemsOf(events), 'alice', newAfter && new Map([['u', newAfter]])).map((i) => i.type + (i.group ? '+' : ''));
  assert.deepEqual(types(null), ['day', 'message', 'message+', 'notice', 'message', 'message', 'day', 'message']);
  assert.deepEqual(types(4), ['day', 'message', 'message+', 'notice', 'message', 'message', 'day', 'new', 'message']);
});

test('a run of replies to one message is a group of its own', () => {
  const events = [event('u', 1, 1000), event('u', 2, 2000, { ref: 'u/1' }), event('u', 3, 3000, { ref: 'u/1' }), event('u', 4, 4000, { ref: 'u/2' }), event('u', 5, 5000)];
  const groups = arrange(itemsOf(events), 'alice', null).filter(({ type }) => type === 'message').map(({ group }) => group);
  assert.deepEqual(groups, [false, false, true, false, false]);
});

test('joins and leaves say who did what', () => {
  for (const [kind, text, want] of [
    ['join', 'bob carol dan', 'bob created this room and added carol and dan'], ['join', 'carol', 'bob added carol'], ['join', 'bob', 'bob joined the room'],
    ['leave', 'bob', 'bob left the room'], ['leave', 'carol dan', 'bob removed carol and dan'], ['join', 'a b c d e f g', 'bob added a, b, c, d, and 3 others'],
    ['join', 'a b c', 'bob added a, b, and c'],
    ['rename', 'Tea', 'bob renamed the room to “Tea”'], ['rename', undefined, 'bob removed the room name'],
    ['topic', 'Scones', 'bob set the topic to “Scones”'], ['topic', undefined, 'bob cleared the topic'],
    ['role', 'owner carol', 'bob made carol an owner'], ['role', 'owner bob', 'bob is now an owner'], ['role', 'member carol', 'bob removed carol as an owner'],
  ]) assert.equal(notice({ kind, from: 'bob', text }), want);
  const start = event('u', 1, 1, { kind: 'join', text: 'bob alice' });
  assert.equal(itemsOf([start], undefined, true)[0].text, 'bob started this conversation');
  assert.equal(lastWords(start, 'alice', true), 'bob started this conversation');
});

test('the list shows who had the last word', () => {
  assert.equal(lastWords(event('u', 1, 1, { from: 'alice' }), 'alice', true), 'You: \u2068u/1\u2069');
  assert.equal(lastWords(event('u', 1, 1), 'alice', true), 'u/1');
  assert.equal(lastWords(event('u', 1, 1, { text: undefined }), 'alice', false), 'bob: \u2068Message deleted\u2069');
  assert.equal(lastWords(event('u', 1, 1, { kind: 'join', text: 'alice' }), 'alice', false), 'bob added alice');
});

test('emoji that differ only in how they ask to be drawn are one reaction', () => {
  for (const [one, other] of [['❤', '❤️'], ['☝🏽', '☝🏽'], ['1⃣', '1️⃣'], ['🏳‍🌈', '🏳️‍🌈']]) assert.equal(reactionOf(one), other);
  for (const text of ['👍', '+1', 'ok', '❤️‍🔥', '👩🏽‍🚀', '🇺🇦']) assert.equal(reactionOf(text), text);
  const [message] = itemsOf([
    event('u', 1, 1), event('u', 2, 2, { kind: 'reaction', ref: 'u/1', text: '❤', from: 'alice' }), event('u', 3, 3, { kind: 'reaction', ref: 'u/1', text: '❤️' }),
  ]);
  assert.deepEqual([...message.reactions].map(([text, users]) => [text, users.size]), [['❤️', 2]]);
});

test('what a wrong clock has dated a year ahead stands where it was said', () => {
  const [day, year] = [86_400_000, 365 * 86_400_000];
  const log = new Log('e:1,u:2');
  log.ask();
  log.page([event('u', 1, day), event('u', 2, day + year), event('e', 1, day + year + 1)], false);
  log.deliver(event('e', 2, day + 5000, { epoch: 1 }));
  const items = arrange(itemsOf(log.events), 'alice', null);
  assert.deepEqual(items.map((i) => [i.type, i.ts - day, i.id]),
    [['day', 0, undefined], ['message', 0, 'u/1'], ['message', 5000, 'u/2'], ['message', 5000, 'e/1'], ['message', 5000, 'e/2']]);
});

test('an undo says what was reversed and why, but not by whom', () => {
  for (const [kind, text, outcome] of [
    ['join', 'eve', 'eve was added back'],
    ['leave', 'bob', 'bob was removed'],
    ['leave', 'bob cid', 'bob and cid were removed'],
    ['role', 'owner ann', 'ann is an owner again'],
    ['role', 'member bob cid', 'bob and cid are no longer owners'],
    ['setting', 'private', 'This room is private again'],
    ['setting', 'banned cid', 'cid is banned again'],
    ['setting', 'unbanned cid', 'cid is no longer banned'],
  ]) {
    const undo = event('u', 1, 1, { kind, from: 'bob', text, data: btoa('undo') });
    const want = `${outcome} because of a conflicting change in another region`;
    assert.deepEqual([itemsOf([undo])[0].text, lastWords(undo, 'alice', false)], [want, want]);
  }
  assert.deepEqual(itemsOf([event('u', 1, 1, { kind: 'setting', text: 'later', data: btoa('undo') })]), []);
});

test('people who join one after the other share a line', () => {
  const join = (seq, text, data) => event('u', seq, seq, { kind: 'join', from: 'ann', text, data: data && btoa(data) });
  const crowd = Array.from({ length: 36 }, (_, i) => join(i + 4, `u${i}`, i % 2 ? 'invitation' : 'public'));
  const events = [join(1, 'ann'), join(2, 'ben'), join(3, 'cem'), ...crowd, event('u', 40, 40, { text: 'hi' })];
  assert.deepEqual(itemsOf([...events, join(41, 'dee', 'invitation')]).map(({ text }) => text), [
    'ann joined the room', 'ann added ben and cem', 'u0, u1, u2, u3, and 32 others joined the room', 'hi',
    'dee joined the room',
  ]);
});

test('the room says whose invite link was revoked, and why', () => {
  const revoked = event('u', 2, 1, { kind: 'setting', text: 'revoked ann ben', from: '@admin' });
  assert.deepEqual(itemsOf([revoked]).map(({ text }) => text),
    ['ann’s invite link was revoked because ben joined with it and has lost access']);
});

test('a ban has one notice', () => {
  const events = [['setting', 'banned ben'], ['leave', 'ben:ci'], ['leave', 'ben'], ['leave', 'cem']]
    .map(([kind, text], i) => event('u', i + 2, i, { kind, text, from: 'ann' }));
  assert.deepEqual(itemsOf(events).map(({ text }) => text), ['ann banned ben', 'ann removed cem']);
});

test('only the first of a day’s consecutive imported messages is labeled', () => {
  const [imported, later] = [{ imported: true }, 3 * 86_400_000];
  const rows = arrange(itemsOf([
    event('u', 1, 10, imported), event('u', 2, 20, { ...imported, from: 'carol' }),
    event('u', 3, later, imported), event('u', 4, later + 1),
  ]), 'alice', null).filter(({ type }) => type === 'message');
  assert.deepEqual(rows.map((row) => row.isFirstImported), [true, false, true, false]);
});
