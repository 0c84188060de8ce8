// The directory of rooms, and the effects of a room's settings.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explain } from '../static/js/shared/errors.mjs';
import { Conversation } from '../static/js/state/conversation.mjs';
import { itemsOf } from '../static/js/state/items.mjs';
import { Lookup } from '../static/js/state/lookup.mjs';
import { CONV, conversation, event, settle, Tab, US } from './fake.mjs';

const room = (more) => conversation({ kind: 'room', name: 'Plans', members: undefined, role: 'member', ...more });
const setting = (seq, text) => event(US, seq, seq * 10, { kind: 'setting', text });

async function startLookup() {
  const t = await Tab.start();
  return { t, lookup: new Lookup(t.client, (query, after) => t.client.rooms.list(query, 1, after)) };
}

test('a lookup waits until the user stops typing, and ignores the response to an earlier query', async () => {
  const { t, lookup } = await startLookup();
  lookup.search('d');
  lookup.search('de');
  await t.time.pass(1000);
  const asked = t.socket.take('rooms');
  assert.deepEqual(asked.map(({ query }) => query), ['de']);
  lookup.search('dev');
  await t.time.pass(1000);
  await t.socket.answer('rooms', { t: 'rooms', rooms: [{ name: 'dev' }] });
  await t.socket.frame({ t: 'rooms', re: asked[0].id, rooms: [{ name: 'design' }] });
  assert.deepEqual([lookup.results, lookup.isLoading], [[{ name: 'dev' }], false]);
});

test('a failed page can be requested again, and the unreachable regions of all pages add up', async () => {
  const { t, lookup } = await startLookup();
  lookup.search('');
  await t.socket.answer('rooms', { t: 'rooms', rooms: [{ name: 'a' }], next: 'a', unreachable: ['eu-west'] });
  lookup.loadMore();
  await t.socket.answer('rooms', { t: 'error', code: 'unavailable', message: 'no leader' });
  assert.match(lookup.error, /temporarily unavailable/);
  lookup.loadMore();
  const { after } = await t.socket.answer('rooms', { t: 'rooms', rooms: [{ name: 'b' }], unreachable: ['ap-south'] });
  assert.equal(after, 'a');
  assert.deepEqual(lookup.results.map(({ name }) => name), ['a', 'b']);
  assert.deepEqual([lookup.unreachable, lookup.hasMore, lookup.error], [['eu-west', 'ap-south'], false, '']);
});

test('what a member can do depends on the settings and their role, also after a reload without a network', () => {
  for (const [frame, canPost, isActive] of [
    [{ public: true }, true, true],
    [{ announcement: true }, false, true],
    [{ announcement: true, role: 'owner' }, true, true],
    [{ archived: true, role: 'owner' }, false, false],
  ]) {
    const c = new Conversation(new Conversation(room(frame)).record(10));
    assert.deepEqual([c.canPost, c.isActive], [canPost, isActive], JSON.stringify(frame));
  }
});

test('a room that is archived moves to the end of the list', async () => {
  const t = await Tab.start({ conversations: [room({ last: event(US, 3, 30) }), conversation({ id: 'other' })] });
  await t.socket.frame(setting(4, 'archived'));
  await t.socket.answer('info', room({ archived: true }));
  assert.deepEqual(t.client.list().map(({ id }) => id), ['other', CONV]);
});

test('a change of a setting is a notice, unless the setting is unknown', () => {
  const events = [setting(1, 'public'), setting(2, 'constructor'), { ...setting(3, 'archived'), from: '@admin' }];
  const notices = itemsOf(events, (user) => user).map(({ text }) => text);
  assert.deepEqual(notices, ['bob made this room public', 'An administrator archived this room']);
});

test('a ban is a notice with the names of both people', () => {
  const events = [setting(1, 'banned carol'), { ...setting(2, 'unbanned carol'), from: '@admin' }];
  events.push(setting(3, 'banned'));
  const notices = itemsOf(events, (user) => user.toUpperCase()).map(({ text }) => text);
  assert.deepEqual(notices, ['BOB banned CAROL', 'An administrator unbanned CAROL']);
});

test('people who join a public room at the same time have not added each other', () => {
  const join = event(US, 1, 10, { kind: 'join', text: 'bob carol', data: btoa('public') });
  assert.equal(itemsOf([join], (user) => user)[0].text, 'bob and carol joined the room');
});

test('nothing of a deleted room stays in the browser, and the user is told once', async () => {
  const t = await Tab.start({ conversations: [room()] });
  t.client.send(CONV, { text: 'unsent' });
  t.store.set(`draft.alice/${CONV}/${US}/1`, { text: 'a draft in a thread' });
  t.client.search.results = [{ event: event(US, 1, 10) }];
  await t.socket.frame(setting(4, 'deleted'));
  await t.socket.frame({ t: 'error', code: 'not_found', conv: CONV, message: 'no such conversation' });
  await settle();
  assert.equal(t.client.get(CONV), null);
  assert.deepEqual([t.store.names('draft.'), t.store.names('unsent.'), t.client.search.results], [[], [], []]);
  assert.deepEqual(t.notices, ['bob deleted “Plans”.']);
});

test('a restored room comes back, and its history says what happened', async () => {
  const t = await Tab.start({ conversations: [room()] });
  await t.socket.frame(setting(4, 'deleted'));
  await t.socket.frame({ t: 'error', code: 'not_found', conv: CONV, message: 'This room was deleted.' });
  await t.socket.frame({ ...room(), t: 'conversation' });
  assert.equal(t.client.get(CONV).member, true);
  assert.deepEqual(itemsOf([setting(4, 'deleted'), setting(5, 'restored')], (user) => user).map(({ text }) => text),
    ['bob deleted this room', 'This room was restored because its deletion was no longer authorized']);
});

test('the replay of a void deletion keeps the room and its unsent messages', async () => {
  const t = await Tab.start({ conversations: [room()] });
  t.client.send(CONV, { text: 'unsent' });
  await t.socket.frame(setting(4, 'deleted'));
  await t.socket.frame(setting(5, 'restored'));
  assert.equal(t.client.outbox.of(CONV).length, 1);
  assert.deepEqual(t.notices, []);
});

test('the server says whether a room is archived or for announcements', () => {
  for (const [request, message] of [
    [{ t: 'send' }, 'Only owners can post in this room.'],
    [{ t: 'send', kind: 'edit' }, 'This room is archived.'],
    [{ t: 'send', kind: 'delete' }, 'This message has already been deleted.'],
    [{ t: 'rename' }, 'This room is archived.'],
  ]) assert.equal(explain({ code: 'forbidden', message }, request), message);
});
