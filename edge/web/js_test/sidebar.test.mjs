import assert from 'node:assert/strict';
import { test } from 'node:test';
import { badgeOf, totalBadge } from '../static/js/state/badges.mjs';
import { neighborOf, sectionsOf, toggleSection } from '../static/js/state/sections.mjs';
import { conversation, event, Tab, US } from './fake.mjs';

const read = { unread: { messages: 0 } };
const room = (id, more) => conversation({ id, kind: 'room', name: id, members: undefined, ...read, ...more });
const direct = (id, more) => conversation({ id, members: [{ user: 'alice' }, { user: id }], ...read, ...more });
const at = (ts) => ({ last: event(US, 3, ts) });
const listed = ({ client }) => sectionsOf(client).map(({ name, shown }) => [name, ...shown.map(({ id }) => id)].join());

async function start(conversations, settings) {
  const t = await Tab.start({ conversations });
  await t.socket.frame({ t: 'notify', convs: {}, ...settings });
  return t;
}

test('a badge counts mentions and direct messages, and other unread conversations are bold', async () => {
  const muted = { convs: { c: 'mentions' } };
  for (const [name, frame, settings, text, isBold] of [
    ['a read room', room('c'), {}, '', false],
    ['an unread room', room('c', { unread: { messages: 5 } }), {}, '', true],
    ['mentions', room('c', { unread: { messages: 200, mentions: 2, more: true } }), {}, '2', true],
    ['a muted room', room('c', { unread: { messages: 5 } }), muted, '', false],
    ['a mention in a muted room', room('c', { unread: { messages: 5, mentions: 1 } }), muted, '1', true],
    ['marked as unread', room('c'), { ...muted, marked_unread: ['c'] }, '', true],
    ['direct messages', direct('c', { unread: { messages: 3, mentions: 1 } }), {}, '3', true],
    ['muted direct messages', direct('c', { unread: { messages: 3 } }), muted, '', false],
    ['many direct messages', direct('c', { unread: { messages: 200, more: true } }), {}, '99+', true],
    ['a frame without counts', direct('c', { unread: undefined }), {}, '1+', true],
  ]) {
    const { client } = await start([frame], settings);
    const badge = badgeOf(client, client.get('c'));
    assert.deepEqual([badge.text, badge.isBold], [text, isBold], name);
  }
});

test('followed threads count like their conversation, and are bold wherever they notify', async () => {
  for (const [name, frame, level, mentions, want] of [
    ['replies in a room', room('c'), 'all', 0, ['', true, false]],
    ['a mention', room('c'), 'all', 1, ['1', true, true]],
    ['replies to a direct message', direct('c'), 'all', 0, ['3', true, false]],
    ['muted, except for mentions', room('c'), 'mentions', 0, ['', true, false]],
    ['muted', room('c'), 'none', 0, ['', false, false]],
  ]) {
    const { client, socket } = await start([frame], { convs: { c: level } });
    const thread = { conv: 'c', root: `${US}/1`, following: true, unread: 3, mentions };
    Object.assign(thread, { unread_in_thread: 3, mentions_in_thread: mentions });
    await socket.answer('threads', { t: 'threads', threads: [thread] });
    const { text, isBold, hasMention } = badgeOf(client, client.get('c'));
    assert.deepEqual([text, isBold, hasMention], want, name);
  }
});

test('the total is the sum of the badges', async () => {
  const { client } = await start([
    room('a', { unread: { messages: 9 } }),
    room('b', { unread: { messages: 9, mentions: 2 } }),
    direct('bob', { unread: { messages: 3 } }),
  ]);
  assert.deepEqual(totalBadge(client, client.list()), { count: 5, text: '5', isBold: true });
  assert.deepEqual(totalBadge(client, [client.get('a')]), { count: 0, text: '', isBold: true });
  assert.deepEqual(totalBadge(client, []), { count: 0, text: '', isBold: false });
});

test('rooms and favorites are sorted by name, and direct messages by their latest message', async () => {
  const t = await start([
    room('Team 10', at(9)), room('team 9', at(8)), room('old', { archived: true }), room('ops', at(7)),
    direct('bob', at(1)), direct('carol', at(2)), direct('dave', at(3)),
  ], { favourites: ['ops', 'dave', 'old'] });
  assert.deepEqual(listed(t),
    ['Favorites,dave,ops', 'Rooms,team 9,Team 10', 'Direct messages,carol,bob', 'Archived,old']);
});

test('a collapsed section shows what is unread or open, until the user signs out', async () => {
  const t = await start([room('a'), room('b', { unread: { messages: 1 } }), room('c')]);
  t.client.select('c');
  toggleSection(t.client, 'Rooms');
  assert.deepEqual(listed(t), ['Rooms,b,c']);
  t.client.forget();
  assert.deepEqual(listed(t), ['Rooms,a,b,c']);
});

test('the neighbors of a conversation are those in the sidebar', async () => {
  const { client } = await start([direct('bob', { unread: { messages: 1 }, ...at(9) }), room('b', at(8)), room('a')]);
  const neighbors = () => [[-1, false], [1, false], [1, true]].map((how) => neighborOf(client, ...how)?.id);
  assert.deepEqual(neighbors(), ['bob', 'a', 'bob']);
  client.select('a');
  assert.deepEqual(neighbors(), [undefined, 'b', 'bob']);
});
