import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ranges } from '../static/js/state/ranges.mjs';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const local = (seq, more) => event(US, seq, seq * 10_000, more);
const remote = (seq, ts, more) => event(EU, seq, ts, more);
const locals = (first, last) => Array.from({ length: last - first + 1 }, (_, i) => local(first + i));

/** Opens a conversation whose latest page has some events. about is what the server says of it. */
async function open(events, about = {}, { more = false, store, isLinked } = {}) {
  const frame = conversation({ head: `${US}:9`, read: `${US}:9`, ...about });
  const t = await Tab.start({ conversations: [frame] }, { store });
  if (frame.unread?.more) await t.socket.answer('info', frame);
  t.client.select(CONV, false, false, isLinked);
  await settle();
  await t.socket.answer('info', frame);
  await t.socket.answer('history', { t: 'page', conv: CONV, events, more });
  return t;
}

/** Has the events from first to last on screen. */
async function look(t, first, last) {
  t.client.seen(t.conv, last, first);
  await settle();
}

/** Returns the last mark that the client sends, if any. */
async function mark(t) {
  await t.time.pass(1000);
  return t.socket.take('mark').at(-1)?.upto;
}

const missed = (t) => t.conv.reading.missed.map(({ text, delayed }) => `${text}${delayed ? ' delayed' : ''}`);
const unread = (t) => t.conv.counter.total.messages;

test('a late message holds back the mark of its origin alone, until it is on screen', async () => {
  const t = await open(locals(1, 9));
  const [first, second, third] = [remote(1, 15_000), remote(2, 45_000), remote(3, 110_000)];
  for (const e of [first, second, local(10), third]) await t.socket.frame(e);
  await look(t, local(7), third);
  assert.deepEqual(missed(t), [`${EU}/1 delayed`, `${EU}/2 delayed`]);
  assert.deepEqual([await mark(t), unread(t)], [`${US}:10`, 2]);
  await look(t, local(1), local(3));
  assert.deepEqual([await mark(t), unread(t), missed(t)], [`${EU}:1,${US}:10`, 1, []]);
  await look(t, local(7), third);
  assert.deepEqual([await mark(t), missed(t)], [undefined, [`${EU}/2 delayed`]], 'jumping past it does not read it');
  await look(t, local(4), local(6));
  assert.deepEqual([await mark(t), unread(t)], [`${EU}:3,${US}:10`, 0]);
});

test('a message that overtakes another by a moment is no delay', async () => {
  const t = await open(locals(1, 9));
  await t.socket.frame(remote(1, 89_900));
  await look(t, local(7), local(9));
  assert.deepEqual([await mark(t), t.conv.log.events.some(({ delayed }) => delayed)], [`${EU}:1,${US}:9`, false]);
});

test('a replay after a reconnect is no delay, but is not read above the screen', async () => {
  const t = await open(locals(1, 9));
  const head = `${EU}:1,${US}:14`;
  await t.again({ conversations: [conversation({ head, read: `${US}:9`, last: local(14), unread: { messages: 6 } })] });
  for (const e of [...locals(10, 13), remote(1, 135_000), local(14)]) await t.socket.frame(e);
  await look(t, local(12), local(14));
  assert.deepEqual([missed(t), unread(t)], [[`${US}/10`, `${US}/11`], 2]);
  assert.equal(await mark(t), undefined, 'a mark for the other origin would make them look late on other devices');
  await look(t, local(9), local(11));
  assert.equal(await mark(t), head);
});

test('messages that were below the screen are read by jumping past them', async () => {
  const t = await open(locals(1, 9), { read: `${US}:1`, unread: { messages: 8 } });
  await look(t, local(1), local(3));
  assert.deepEqual([await mark(t), missed(t)], [`${US}:3`, []]);
  await look(t, local(8), local(9));
  assert.equal(await mark(t), `${US}:9`);
});

test('late messages above the loaded ones are looked up, and can be dismissed', async () => {
  const about = { head: `${EU}:4,${US}:9`, read: `${US}:8`, unread: { messages: 3, mentions: 1 } };
  const t = await open(locals(6, 9), about, { more: true });
  assert.deepEqual([unread(t), t.conv.isCalled], [3, true], 'the first page does not reset the count');
  await look(t, local(7), local(9));
  assert.equal(await mark(t), `${US}:9`);
  const events = [remote(1, 1, { kind: 'reaction' }), remote(2, 2, { text: '@alice' }), remote(4, 4)];
  const { after } = await t.socket.answer('history', { t: 'page', conv: CONV, events, more: false });
  await look(t, local(7), local(9));
  assert.deepEqual([after.includes(`${US}:9`), missed(t)], [true, ['@alice delayed', `${EU}/4 delayed`]]);
  assert.deepEqual([await mark(t), unread(t), t.socket.take('history')], [`${EU}:1,${US}:9`, 2, []]);
  t.client.marks.dismiss(t.conv);
  assert.deepEqual([await mark(t), unread(t), missed(t)], [`${EU}:4,${US}:9`, 0, []]);
});

test('a mention above a long backlog stays in the count', async () => {
  const about = { head: `${US}:300`, read: `${US}:1`, unread: { messages: 100, more: true } };
  const t = await open(locals(51, 300), about, { more: true, isLinked: true });
  await look(t, local(299), local(300));
  const events = [local(2, { text: '@alice', mentions: ['alice'] }), ...locals(3, 50)];
  t.conv.reading.onLookedUp({ after: t.conv.read, upto: t.conv.log.start }, { events, more: false }, 'alice');
  await look(t, local(299), local(300));
  assert.deepEqual([unread(t), t.conv.isCalled], [297, true]);
});

test('after a gap, the mark waits until the skipped events are known', async () => {
  const t = await open(locals(1, 9));
  await t.socket.frame({ t: 'gap', conv: CONV, head: `${EU}:1,${US}:12` });
  await t.socket.answer('history', { t: 'page', conv: CONV, events: locals(10, 12), more: true });
  await look(t, local(10), local(12));
  await t.socket.answer('history', { t: 'error', code: 'unavailable', message: 'try again' });
  await look(t, local(10), local(12));
  assert.deepEqual([await mark(t), t.socket.take('history')], [undefined, []]);
  await t.time.pass(5000);
  await look(t, local(10), local(12));
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [remote(1, 1, { kind: 'lost' })], more: false });
  await look(t, local(10), local(12));
  assert.equal(await mark(t), `${EU}:1,${US}:12`);
});

test('events that the history leaves out are not looked up again', async () => {
  const t = await open(locals(6, 9), { read: `${US}:3`, unread: { messages: 4 } }, { more: true });
  await look(t, local(6), local(9));
  await t.socket.answer('history', { t: 'page', conv: CONV, events: locals(6, 7), more: true });
  await look(t, local(6), local(9));
  assert.deepEqual([await mark(t), t.socket.take('history')], [`${US}:9`, []]);
});

test('a late message above the loaded ones is not passed over while the user reads the past', async () => {
  const t = await open(locals(4, 9), {}, { more: true });
  t.conv.log.drop(3);
  for (const e of [remote(1, 15_000), remote(2, 45_000)]) await t.socket.frame(e);
  await look(t, local(4), local(6));
  assert.deepEqual([await mark(t), missed(t)], [undefined, [`${EU}/1 delayed`]]);
});

test('deleted messages, copies and own messages hold nothing back', async () => {
  const t = await open(locals(1, 9));
  const events = [
    remote(1, 11_000), remote(2, 12_000, { from: 'alice' }), remote(3, 13_000, { key: `${US}-1` }),
    remote(4, 14_000, { kind: 'delete', ref: `${EU}/1` }),
  ];
  for (const e of events) await t.socket.frame(e);
  await look(t, local(7), local(9));
  assert.deepEqual([await mark(t), missed(t), unread(t)], [`${EU}:4,${US}:9`, [], 0]);
});

test('the mark does not cover a message that is still on its way before an own one', async () => {
  const t = await open(locals(1, 9));
  t.client.send(CONV, { text: 'mine' });
  await t.socket.answer('send', { t: 'sent', conv: CONV, origin: US, seq: 11, ts: 110_000, n: 0 });
  await look(t, local(7), local(11));
  assert.equal(await mark(t), undefined);
});

test('what was seen behind a late message stays seen after a reload, until another device reads it', async () => {
  const events = [local(1), remote(1, 15_000), ...locals(2, 8), remote(2, 85_000), local(9)];
  const about = { head: `${EU}:2,${US}:9`, unread: { messages: 2 } };
  const before = await open(events, about);
  await look(before, local(7), local(9));
  const t = await open(events, about, { store: before.store });
  await look(t, local(9), local(9));
  assert.deepEqual([missed(t), unread(t)], [[`${EU}/1 delayed`], 1]);
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: `${EU}:1,${US}:9` });
  await look(t, local(9), local(9));
  assert.deepEqual([await mark(t), missed(t), t.store.names('seen.')], [about.head, [], []]);
});

test('ranges merge where they touch', () => {
  const ranges = new Ranges();
  for (const [first, last] of [[7, 8], [1, 2], [4, 4], [12, 11], [3, 3]]) ranges.add('a', first, last);
  assert.deepEqual(ranges.beyond(new Map()), [['a', 1, 4], ['a', 7, 8]]);
  assert.deepEqual([0, 4, 5, 6].map((seq) => ranges.endFrom('a', seq)), [4, 4, 5, 8]);
  assert.deepEqual(ranges.beyond(new Map([['a', 4]])), [['a', 7, 8]]);
});

const naming = (seq, more) => local(seq, { text: '@alice', mentions: ['alice'], ...more });
const mentions = (t) => t.conv.counter.total.mentions;

/** Sees a new mention while the messages from 3 to 8 are skipped, and returns the requests about threads. */
async function seeMention(mention, thread) {
  const t = await open(locals(1, 9), { kind: 'room', read: `${US}:2`, unread: { messages: 7 } });
  await t.socket.frame(mention);
  await look(t, local(9), mention);
  const response = { t: 'thread', conv: CONV, root: mention.ref, following: true, ...thread };
  if (thread) await t.socket.answer('thread', response);
  assert.equal(await mark(t), undefined);
  return { t, marks: t.socket.take('thread').filter(({ upto }) => upto).map(({ root, upto }) => [root, upto]) };
}

test('a mention that is seen behind unread messages is read by the mark of its thread', async () => {
  const { t, marks } = await seeMention(naming(10));
  assert.deepEqual([marks, mentions(t), unread(t)], [[[`${US}/10`, `${US}:10`]], 0, 6]);

  const reply = await seeMention(naming(10, { ref: `${US}/1` }), { unread: 1, unread_in_room: 1 });
  assert.deepEqual([reply.marks, mentions(reply.t)], [[[`${US}/1`, `${US}:10`]], 0]);
});

test('a seen mention stays, as on other devices, if its mark would pass unread replies', async () => {
  const mention = naming(10, { ref: `${US}/1` });
  const { t, marks } = await seeMention(mention, { unread: 2, unread_in_room: 1, unread_in_thread: 1 });
  await look(t, local(9), mention);
  assert.deepEqual([marks, mentions(t), t.client.threads.isUnread(t.conv, mention)], [[], 1, true]);
});

test('a mention that another device has read ahead leaves the count, also when the room is opened', async () => {
  const about = { kind: 'room', read: `${US}:2`, unread: { messages: 7, mentions: 1 }, head: `${US}:9` };
  const t = await Tab.start({ conversations: [conversation(about)] });
  await t.socket.frame({ t: 'thread_mark', conv: CONV, root: `${US}/9`, read: `${US}:9` });
  about.unread = { messages: 7, read_ahead: [`${US}/9`] };
  await t.socket.answer('info', conversation(about));
  assert.equal(mentions(t), 0);

  const fresh = await open([...locals(1, 8), naming(9)], about);
  assert.deepEqual([mentions(fresh), unread(fresh)], [0, 7]);
});

/** Returns the thread marks that the client sends. */
async function threadMarks(t) {
  await t.time.pass(1000);
  return t.socket.take('thread').filter(({ upto }) => upto).map(({ root, upto }) => [root, upto]);
}

test('an @here that is seen behind unread messages is read by the mark of its thread', async () => {
  const { t, marks } = await seeMention(local(10, { text: '@here', mentions: ['@active'] }));
  assert.deepEqual([marks, mentions(t)], [[[`${US}/10`, `${US}:10`]], 0]);
});

test('an @here that another device has read ahead leaves the count', async () => {
  const t = await Tab.start({ conversations: [conversation({ kind: 'room' })] });
  t.conv.countUnread(local(10, { text: '@here', mentions: ['@active'], isHailed: true }), 'alice');
  assert.equal(mentions(t), 1);
  await t.socket.frame({ t: 'thread_mark', conv: CONV, root: `${US}/10`, read: `${US}:10` });
  assert.equal(mentions(t), 0);
});

test('a direct message that is seen behind unread ones is read by the mark of its thread', async () => {
  const t = await open(locals(1, 9), { kind: 'dm', read: `${US}:2`, unread: { messages: 7 } });
  await look(t, local(8), local(9));
  assert.deepEqual(await threadMarks(t), [[`${US}/9`, `${US}:9`], [`${US}/8`, `${US}:8`]]);
  assert.equal(unread(t), 5);
});

test('a direct message that another device has read ahead leaves the count', async () => {
  const about = { kind: 'dm', read: `${US}:2`, unread: { messages: 7 }, head: `${US}:9` };
  const t = await Tab.start({ conversations: [conversation(about)] });
  await t.socket.frame(local(10));
  for (const seq of [10, 9]) {
    await t.socket.frame({ t: 'thread_mark', conv: CONV, root: `${US}/${seq}`, read: `${US}:${seq}` });
  }
  assert.equal(unread(t), 7);

  await t.socket.answer('info', conversation({ ...about, unread: { messages: 6, read_ahead: [`${US}/9`] } }));
  assert.equal(unread(t), 6);
});

test('beyond 100 messages that are read ahead, seen ones stay unread as on other devices', async () => {
  const about = { kind: 'dm', head: `${US}:130`, read: `${US}:2`, unread: { messages: 128 } };
  const t = await open(locals(1, 130), about, { isLinked: true });
  await look(t, local(11), local(130));
  assert.deepEqual([(await threadMarks(t)).length, unread(t)], [100, 28]);
});

test('a reaction behind unread messages is read once its message is on screen', async () => {
  const own = local(9, { from: 'alice' });
  const reaction = local(10, { kind: 'reaction', text: '👍', ref: `${US}/9` });
  const t = await open([...locals(1, 8), own], { kind: 'room', read: `${US}:2`, unread: { messages: 6 } });
  await t.socket.frame(reaction);
  await t.time.pass(500);
  const items = [{ kind: 'reaction', ts: reaction.ts, event: reaction, parent: own, unread: 1 }];
  await t.socket.answer('activity', { t: 'activity', items });

  await look(t, local(5), local(8));
  assert.deepEqual([await threadMarks(t), t.client.activity.unread.count], [[], 1]);

  await look(t, local(6), own);
  await t.socket.answer('thread', { t: 'thread', conv: CONV, root: `${US}/9` });
  assert.deepEqual([await threadMarks(t), t.client.activity.unread.count], [[[`${US}/9`, `${US}:10`]], 0]);
});

test('mentions above the loaded messages stay in the count while no mark covers them', async () => {
  const about = { kind: 'room', read: `${US}:2`, unread: { messages: 7, mentions: 2 } };
  const t = await open(locals(7, 9), about, { more: true, isLinked: true });
  t.conv.reading.skip(US, 4, 6); // as after "Jump to latest"
  await look(t, local(7), local(9));
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [local(3), naming(4), naming(5), local(6)] });
  await look(t, local(7), local(9));
  assert.deepEqual([await mark(t), mentions(t)], [undefined, 2]);
});
