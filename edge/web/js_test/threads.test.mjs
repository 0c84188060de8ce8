import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { Conversation } from '../static/js/state/conversation.mjs';
import { itemsOf, unsentEvent } from '../static/js/state/items.mjs';
import { closeRead } from '../static/js/state/push.mjs';
import { Thread } from '../static/js/state/replies.mjs';
import { roomItems } from '../static/js/state/summaries.mjs';
import { CONV, conversation, EU, event, Tab, US, withLocks } from './fake.mjs';

const navigator = withLocks();
const ROOT = `${US}/3`;
const root = () => event(US, 3, 30);
const reply = (origin, seq, ts, more) => event(origin, seq, ts, { ref: ROOT, in_thread: true, ...more });
const change = (kind, seq, ref, text) => event(US, seq, 100 + seq, { kind, ref, thread: ROOT, text });
const inThread = ({ unread, mentions, unread_in_room: inRoom } = {}) => (
  inRoom ? {} : { unread_in_thread: unread, mentions_in_thread: mentions });
const followed = (more) => ({ conv: CONV, root: ROOT, following: true, ...inThread(more), ...more });
const shown = ({ conv: { log } }) => roomItems(itemsOf(log.events), !log.ahead);
const unread = (t) => t.client.threads.unreadOf(t.conv, ROOT);

/** Signs in alice, who has read the conversation and follows some threads. */
async function start(threads = [], list = {}) {
  const t = await Tab.start({ conversations: [conversation({ read: `${US}:3` })] });
  await t.socket.answer('threads', { t: 'threads', threads, ...list });
  return t;
}

function openThread(t) {
  const thread = new Thread(t.client, t.conv, ROOT);
  t.client.thread = thread;
  return { thread, look: (...ids) => thread.look(itemsOf(thread.log.events), ids) };
}

async function synced(t, answer = followed()) {
  await t.time.pass(500);
  return t.socket.answer('thread', { t: 'thread', ...answer });
}

test('a room shows a summary in place of the replies, and follows their edits and deletions', async () => {
  const t = await start();
  await t.open([root(), reply(US, 4, 40)]);
  await t.socket.frame(event(US, 4, 40, { ref: ROOT, in_thread: true })); // the page had it already
  await t.socket.frame(reply(EU, 1, 50, { from: 'carol', text: 'Friday' }));
  const summary = () => shown(t).map((item) => [item.replies, item.summary.participants, item.summary.last.text]);
  assert.deepEqual(summary(), [[2, ['carol', 'bob'], 'Friday']]);
  await t.socket.frame({ ...change('edit', 5, `${EU}/1`, 'Monday'), from: 'carol' });
  assert.deepEqual(summary(), [[2, ['carol', 'bob'], 'Monday']]);
  await t.socket.frame(change('delete', 6, `${EU}/1`));
  assert.deepEqual(summary(), [[1, ['bob'], `${US}/4`]]);
  await t.socket.frame(event(US, 7, 200, { ref: ROOT }));
  assert.deepEqual(shown(t).map(({ id, replies }) => [id, replies]), [[ROOT, 2], [`${US}/7`, 0]]);
});

test('where the first message of a thread is gone, its first reply leads to the others', () => {
  const events = [reply(US, 4, 40, { text: undefined }), reply(US, 5, 50), reply(US, 6, 60)];
  const rows = (hasStart) => roomItems(itemsOf(events), true, hasStart).map((i) => [i.id, i.root, i.replies]);
  assert.deepEqual(rows(false), [], 'it may be further up');
  assert.deepEqual(rows(true), [[`${US}/5`, ROOT, 1]]);
});

test('a thread whose first message hasn’t arrived is requested by a reply', async () => {
  const t = await start();
  const absent = `${EU}/1`;
  await t.socket.frame(reply(US, 4, 40, { ref: absent, mentions: ['alice'] }));
  await t.socket.frame({ t: 'thread_mark', ...followed({ root: absent }) });
  const thread = followed({ root: absent, unread: 1, mentions: 1, last_reply: { id: `${US}/4`, ts: 40 } });
  assert.equal((await synced(t, thread)).root, `${US}/4`);
  assert.equal(t.client.countsOf(t.conv).mentions, 1);
  t.client.thread = new Thread(t.client, t.conv, absent);
  assert.equal(t.socket.take('history')[0].thread, `${US}/4`);
});

test('far back in the history, summaries come with the page, and lose a deleted text', async () => {
  const t = await start();
  const last = { id: `${EU}/1`, from: 'carol', ts: 50, text: 'secret' };
  const events = [event(US, 3, 30, { replies: 4 })];
  t.conv.log.around({ events, more: true, newer: true }, []);
  t.client.threads.onPage(t.conv, events, [{ root: ROOT, participants: ['carol'], last_reply: last }]);
  await t.socket.frame(change('delete', 4, `${EU}/1`));
  assert.deepEqual([shown(t)[0].replies, shown(t)[0].summary.last.text], [3, undefined]);
  await t.socket.frame(reply(US, 5, 200));
  assert.deepEqual([shown(t)[0].replies, shown(t)[0].summary.participants], [4, ['bob', 'carol']]);
});

test('an empty page that promises more isn’t requested again at once', async () => {
  const empty = { t: 'page', conv: CONV, events: [], more: true };
  const t = await Tab.start();
  await t.open([root()], true);
  const lookUp = () => t.client.seen(t.conv);
  const next = () => {
    t.conv.log.around({ events: [root()], more: true, newer: true }, []);
    t.client.pages.next(t.conv);
  };
  for (const ask of [lookUp, next]) {
    ask();
    await t.socket.answer('history', empty);
    ask();
    assert.deepEqual(t.socket.take('history'), []);
    await t.time.pass(5000);
    ask();
    await t.socket.answer('history', { ...empty, more: false });
  }
});

test('replies in threads are neither the room’s unread messages nor its last one', async () => {
  const counts = { messages: 5, mentions: 1, in_threads: 5, mentions_in_threads: 1 };
  const frame = conversation({ unread: counts, last: reply(US, 3, 30), last_in_room: event(US, 2, 20) });
  const t = await Tab.start({ conversations: [frame] });
  await t.socket.frame(reply(US, 4, 40, { mentions: ['alice'] }));
  assert.deepEqual([t.client.isUnread(t.conv), t.conv.isCalled, t.conv.last.seq], [false, false, 2]);
});

test('a followed thread counts its replies, each once, and only mentions by name', async () => {
  const t = await start([followed({ unread: 2, last_reply: { id: `${US}/4`, ts: 40 } })]);
  await t.socket.frame(reply(US, 4, 40));
  await t.socket.frame(reply(US, 5, 50, { mentions: ['@room'] }));
  await t.socket.frame(reply(US, 6, 60, { mentions: ['alice'] }));
  await t.socket.frame(reply(US, 7, 70, { from: 'alice' }));
  await t.socket.frame(reply(US, 8, 80, { ref: `${US}/1` }));
  await t.socket.frame(event(US, 9, 90, { ref: ROOT })); // also in the room
  assert.equal(unread(t), 5);
  assert.deepEqual(t.client.countsOf(t.conv), { messages: 5, mentions: 1, more: false });
  t.conv.readTo(new Map([[US, 9]]), 'alice');
  assert.equal(unread(t), 4, 'the room’s mark reads only the reply that the room shows');
  await t.time.pass(500);
  assert.deepEqual(t.socket.take('thread').map((frame) => frame.root), [`${US}/1`], 'only the unknown one');
  t.client.markRead(t.conv);
  assert.equal(t.client.isUnread(t.conv), false);
  assert.equal((await synced(t)).upto, `${US}:9`);
});

test('a reply that the server has counted for the room and for its thread is one on the badge', async () => {
  for (const [unread, inRoom, expected] of [
    [{ messages: 1 }, 1, 1], // it is in the room
    [{ messages: 2, in_threads: 1 }, 0, 2], // it stays in its thread, and the room has another message
    [{ messages: 1 }, 0, 2], // likewise, and the room was read past it
  ]) {
    const t = await Tab.start({ conversations: [conversation({ head: `${US}:6`, read: `${US}:4`, unread })] });
    const threads = [followed({ unread: 1, unread_in_room: inRoom, last_reply: { id: `${US}/5`, ts: 50 } })];
    await t.socket.answer('threads', { t: 'threads', threads });
    assert.equal(t.client.countsOf(t.conv).messages, expected);
  }
  const t = await start();
  await t.socket.frame(event(US, 4, 40, { ref: ROOT, mentions: ['alice'] }));
  await synced(t, followed({ unread: 1, unread_in_room: 1, mentions: 1, last_reply: { id: `${US}/4`, ts: 40 } }));
  assert.deepEqual(t.client.countsOf(t.conv), { messages: 1, mentions: 1, more: false });
});

test('the unread replies that an earlier version has stored count without their split', async () => {
  const t = await Tab.start({ conversations: [conversation({ read: `${US}:3` })] });
  const counts = { replies: 2, mentions: 1, more: false };
  t.conv.restore({ cursor: `${US}:3`, threads: [[ROOT, { following: true, unread: counts, read: '' }]] });
  assert.deepEqual(t.client.threads.totalOf(t.conv), { replies: 2, mentions: 1 });
});

test('a thread that was counted before the room’s mark was sent is counted again', async () => {
  const t = await start();
  await t.socket.frame(event(US, 4, 40, { ref: ROOT }));
  t.client.markRead(t.conv);
  await synced(t, followed({ unread: 1, unread_in_room: 1 }));
  await t.time.pass(500);
  await synced(t);
  assert.equal(unread(t), 0);
});

test('the deleted last reply of a thread that isn’t loaded is no longer unread', async () => {
  const thread = followed({ last_reply: { id: `${EU}/1`, ts: 35 } });
  const t = await start([thread]);
  await t.socket.frame(reply(US, 4, 40));
  await t.socket.frame(change('delete', 5, `${US}/4`));
  assert.equal(unread(t), 0);
});

test('a thread from before the connection is requested at its next reply, and a later one isn’t', async () => {
  const t = await start();
  await t.socket.frame(event(US, 4, 40));
  await t.socket.frame(reply(US, 5, 50, { ref: `${US}/4` }));
  await t.socket.frame(reply(US, 6, 60));
  assert.equal((await synced(t, followed({ unread: 1 }))).root, ROOT);
  assert.equal(unread(t), 1);
});

test('the list is paged, requested again after an outage, and drops what was read meanwhile', async () => {
  const t = await start([], { incomplete: true });
  await t.time.pass(10_000);
  await t.socket.answer('threads', { t: 'threads', threads: [], next: 'x' });
  const { after } = await t.socket.answer('threads', { t: 'threads', threads: [followed({ unread: 1 })] });
  assert.deepEqual([after, unread(t)], ['x', 1]);
  await t.again();
  await t.socket.answer('threads', { t: 'threads', threads: [] });
  assert.equal(unread(t), 0);
});

test('another device’s mark, and following by a mention, change the count', async () => {
  const t = await start();
  await t.open([root()]);
  for (const seq of [4, 5]) await t.socket.frame(reply(US, seq, seq * 10));
  assert.equal(unread(t), 0);
  await t.socket.frame({ t: 'thread_mark', ...followed() });
  assert.equal(unread(t), 2);
  await t.socket.frame({ t: 'thread_mark', ...followed({ read: `${US}:4` }) });
  assert.equal(unread(t), 1);
  await t.socket.frame(change('delete', 6, `${US}/5`));
  assert.equal(unread(t), 0);
});

test('an unseen reply holds back its origin’s mark, which is sent again after a lost connection', async () => {
  const t = await start([followed()]);
  await t.open([root()]);
  const { look } = openThread(t);
  assert.deepEqual(t.socket.take('history'), [], 'the room has the whole thread');
  for (const frame of [reply(US, 4, 60), reply(EU, 1, 40), reply(EU, 2, 70)]) await t.socket.frame(frame);
  look(`${US}/4`, `${EU}/2`);
  assert.equal((await synced(t)).upto, `${US}:4`);
  look(`${EU}/1`);
  assert.equal(unread(t), 0);
  await t.time.pass(500);
  await t.again();
  await t.socket.answer('threads', { t: 'threads', threads: [followed({ read: `${US}:4`, unread: 2 })] });
  assert.equal(unread(t), 0);
  assert.equal((await synced(t)).upto, `${EU}:2,${US}:4`);
});

test('an open thread keeps its count while it loads, and its state after a gap elsewhere', async () => {
  const t = await start([followed({ unread: 2 })]);
  const { thread, look } = openThread(t);
  look();
  assert.equal(unread(t), 2);
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [root()], threads: [followed()] });
  await t.socket.frame({ t: 'gap', conv: 'another', head: `${US}:2000` });
  await synced(t, { conv: CONV, root: ROOT });
  assert.equal(thread.mark.isCurrent, true);
});

test('unread replies above the loaded ones hold back the mark', async () => {
  const t = await start();
  const { thread, look } = openThread(t);
  const page = (events) => ({ t: 'page', conv: CONV, events, more: true, threads: [followed({ unread: 2 })] });
  await t.socket.answer('history', page([reply(EU, 9, 90)]));
  look(`${EU}/9`);
  assert.equal(thread.mark.read.size, 0);
  thread.load();
  await t.socket.answer('history', page([reply(EU, 8, 80)]));
  look(`${EU}/8`);
  assert.deepEqual([[...thread.mark.read], unread(t)], [[[EU, 9]], 0]);
  assert.equal(thread.hasUnloaded(itemsOf(thread.log.events)), false);
});

test('a sent reply stays in its thread, and a refused one shows as a notice', async () => {
  const t = await start();
  await t.open([root()]);
  t.client.send(CONV, { text: 'mine', ref: ROOT, inThread: true });
  const sent = await t.socket.answer('send', { t: 'sent', conv: CONV, origin: US, seq: 4, ts: 40, n: 0 });
  assert.deepEqual([sent.in_thread, shown(t).length], [true, 1]);
  t.client.send(CONV, { text: 'refused', ref: ROOT, inThread: true });
  await t.socket.answer('send', { t: 'error', code: 'forbidden', message: 'no' });
  const items = roomItems(itemsOf([root(), unsentEvent(t.client.outbox.items[0], 'alice')]), true);
  assert.deepEqual(items.map(({ type, replies }) => [type, replies]), [['message', 0], ['failed', undefined]]);
});

test('a long thread doesn’t push the room’s messages out of memory or out of the archive', async () => {
  const t = await start([followed()]);
  await t.open([root(), ...Array.from({ length: 300 }, (_, i) => reply(EU, i + 1, 40 + i))]);
  await t.socket.frame({ t: 'thread_mark', ...followed({ read: `${EU}:298` }) });
  const record = structuredClone(t.conv.record(100));
  const restored = new Conversation(record);
  restored.restore(record);
  assert.deepEqual([restored.log.events.length, restored.threads.get(ROOT).unread.replies], [301, 2]);
  for (let seq = 4; seq < 400; seq++) t.conv.log.deliver(reply(US, seq, 1000 + seq));
  t.client.trim(t.conv);
  assert.equal(shown(t)[0].replies, 696);
  const { log } = openThread(t).thread;
  assert.deepEqual([log.events.length, log.more], [500, true], 'its panel begins with the latest replies');
});

test('the notification of a reply outlasts the room’s mark, until its thread is read', async () => {
  const t = await start([followed()]);
  await t.socket.frame(reply(US, 4, 40));
  t.conv.readTo(new Map([[US, 4]]), 'alice');
  const close = test.mock.fn();
  const worker = { getNotifications: async () => [{ data: { conv: CONV, event: `${US}/4`, thread: ROOT }, close }] };
  await closeRead(t.client, worker);
  assert.equal(close.mock.callCount(), 0);
  t.client.threads.markRead(t.conv, ROOT);
  await closeRead(t.client, worker);
  assert.equal(close.mock.callCount(), 1);
});

test('a click on the push of a reply opens its thread, with or without an open page', async () => {
  const [listeners, windows, opened] = [{}, [], []];
  let notification;
  runInNewContext(readFileSync(new URL('../static/worker.js', import.meta.url), 'utf8'), {
    navigator,
    setTimeout: () => {},
    addEventListener: (type, f) => { listeners[type] = f; },
    caches: { open: async () => ({ keys: async () => [] }) },
    clients: { matchAll: async () => windows, openWindow: (url) => opened.push(url) },
    registration: {
      getNotifications: async () => [],
      showNotification: (_, options) => { notification = { ...options, close: () => {} }; },
    },
  });
  const dispatch = (type, fields) => new Promise((waitUntil) => { listeners[type]({ ...fields, waitUntil }); });
  const push = { conv: CONV, title: 'Launch', from: 'Bob', text: 'Friday', event: `${US}/4`, thread: ROOT, count: 1 };
  await dispatch('push', { data: { json: () => push } });
  assert.equal(notification.body, 'Bob replied in a thread: Friday');
  await dispatch('notificationclick', { notification });
  windows.push({ focus: () => {}, postMessage: (message) => opened.push({ ...message }) });
  await dispatch('notificationclick', { notification });
  assert.deepEqual(opened, [`/#conv=${CONV}&thread=${ROOT}`, { open: CONV, thread: ROOT }]);
});
