// Reading while old messages are temporarily unavailable.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as Cursor from '../../client/js/cursor.mjs';
import { FileList } from '../static/js/panel/file_list.mjs';
import { itemsOf } from '../static/js/state/items.mjs';
import { Thread } from '../static/js/state/replies.mjs';
import { Retry } from '../static/js/state/retries.mjs';
import { conversationItems, newsBelow } from '../static/js/state/timeline.mjs';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const UNAVAILABLE = { t: 'error', code: 'unavailable', message: 'down', retry_ms: 500 }; // as from a released server
const CUT = { more: true, older_unavailable: true };
const LONGEST_WAIT = 10_000; // ms

const id = (seq) => `${US}/${seq}`;
const seqs = (events) => events.map(({ seq }) => seq);
const message = (seq, fields) => event(US, seq, seq, fields);
const reply = (seq) => message(seq, { ref: id(1), in_thread: true });
const page = (events, fields) => ({ t: 'page', conv: CONV, current: true, events, more: false, ...fields });
const pageOf = (numbers, fields) => page(numbers.map((seq) => message(seq)), fields);

function found(numbers, fields) {
  return { t: 'found', results: numbers.map((seq) => ({ event: message(seq) })), more: false, ...fields };
}

/** Opens a room with some messages, of which alice has read the first ones. */
async function open(count, read = count) {
  const fields = { kind: 'room', head: `${US}:${count}`, read: `${US}:${read}`, unread: { messages: count - read } };
  const t = await Tab.start({ conversations: [conversation(fields)], heartbeat_ms: 1e9 });
  t.client.select(CONV);
  await settle();
  return t;
}

/** Answers the one request of a type, and lets the client process that. */
async function answer(t, type, response) {
  await settle();
  const request = await t.socket.answer(type, response);
  await settle();
  return request;
}

/** Checks that redraws repeat a request only after a wait, and only once. It returns that request. */
async function retried(t, redraw, type, response) {
  redraw();
  await settle();
  assert.deepEqual(t.socket.take(type), []);

  await t.time.pass(1000);
  redraw();
  redraw();
  return answer(t, type, response);
}

test('retries back off up to a limit, and a new connection ends their wait', async () => {
  const t = await open(3);
  const { retries } = t.client;
  const retry = new Retry();
  const delays = Array.from({ length: 7 }, () => {
    retries.postpone(retry);
    return [...t.time.timers.values()].at(-1).at - t.time.t;
  });
  assert.deepEqual(delays, [375, 750, 1500, 3000, 6000, 7500, 7500]);

  await t.again();
  assert.equal(retries.isPending(retry), false);
});

test('only two retries are in flight', async () => {
  const t = await open(3);
  const all = Array.from({ length: 5 }, () => new Retry());
  const running = [];
  const read = () => new Promise((resolve) => { running.push(resolve); });
  const redraw = () => all.map((retry) => t.client.retries.run(retry, read));
  for (const retry of all) t.client.retries.postpone(retry);

  await t.time.pass(1000);
  redraw();
  assert.equal(running.length, 2);

  running[0]();
  await settle();
  redraw();
  assert.equal(running.length, 3);
});

test('a short page is shown, stored as a part, and continued', async () => {
  const t = await open(4);
  await answer(t, 'history', pageOf([3, 4], CUT));
  assert.deepEqual([t.conv.log.lacksOlder, t.conv.record(100).more], [true, true]);

  const load = () => t.client.pages.load(t.conv);
  await retried(t, load, 'history', UNAVAILABLE);
  assert.equal((await retried(t, load, 'history', pageOf([1, 2]))).before, id(3));
  assert.deepEqual([seqs(t.conv.log.events), t.conv.log.lacksOlder], [[1, 2, 3, 4], false]);
});

test('late messages behind an unavailable one are shown and kept current, but not stored', async () => {
  const head = `${EU}:2,${US}:4`;
  const t = await Tab.start({ conversations: [conversation({ kind: 'room', head, read: head })], heartbeat_ms: 1e9 });
  t.client.select(CONV);
  await answer(t, 'history', pageOf([4], CUT));

  const late = [1, 2].map((seq) => event(EU, seq, seq));
  const load = () => t.client.pages.load(t.conv);
  const shown = () => itemsOf(t.conv.unexpired, String).filter(({ deleted }) => !deleted).map((item) => item.id);
  for (const [i, before] of [[1, id(4)], [0, `${EU}/2`]]) {
    load();
    const request = await answer(t, 'history', page([late[i]], { more: i > 0 }));
    assert.deepEqual([request.local_only, request.before], [true, before]);
  }
  assert.deepEqual(shown(), [`${EU}/1`, `${EU}/2`, id(4)]);
  assert.deepEqual(seqs(t.conv.record(100).events), [4]);

  await t.socket.frame(event(EU, 3, 3, { kind: 'delete', ref: `${EU}/1` }));
  assert.deepEqual(shown(), [`${EU}/2`, id(4)]);

  const request = await retried(t, load, 'history', page([late[1], message(3)]));
  assert.deepEqual([request.local_only, request.before], [undefined, id(4)]);
  assert.deepEqual(shown(), [`${EU}/2`, id(3), id(4)]);
});

test('unread messages behind an unavailable one aren’t counted as below the screen', async () => {
  const fields = { kind: 'room', head: `${EU}:2,${US}:5`, read: `${US}:3`, unread: { messages: 4 } };
  const t = await Tab.start({ conversations: [conversation(fields)], heartbeat_ms: 1e9 });
  t.client.select(CONV);
  await answer(t, 'history', pageOf([4, 5], CUT));
  t.client.pages.load(t.conv);
  await answer(t, 'history', page([event(EU, 1, 1), event(EU, 2, 2)]));

  const items = conversationItems(t.client, t.conv);
  t.client.seen(t.conv, items[2].event, items[2].event);
  assert.deepEqual(newsBelow(t.conv, items, t.client.me), { number: 1, isMinimum: true });
});

test('a late message behind an unavailable one gets its reaction totals', async () => {
  const head = `${EU}:1,${US}:4`;
  const t = await Tab.start({ conversations: [conversation({ kind: 'room', head, read: head })], heartbeat_ms: 1e9 });
  t.client.select(CONV);
  await answer(t, 'history', pageOf([4], CUT));
  t.client.pages.load(t.conv);
  await answer(t, 'history', page([event(EU, 1, 1)], { current: true, more_reactions: [`${EU}/1`] }));

  const request = await answer(t, 'history', page([]));
  assert.deepEqual([request.totals_only, request.reactions], [true, `${EU}/1`]);
});

test('a late message behind an unavailable one counts its new replies', async () => {
  const head = `${EU}:1,${US}:4`;
  const t = await Tab.start({ conversations: [conversation({ kind: 'room', head, read: head })], heartbeat_ms: 1e9 });
  t.client.select(CONV);
  await answer(t, 'history', pageOf([4], CUT));
  t.client.pages.load(t.conv);
  await answer(t, 'history', page([event(EU, 1, 1, { replies: 3 })]));

  await t.socket.frame(message(5, { ref: `${EU}/1`, in_thread: true }));
  assert.equal(itemsOf(t.conv.unexpired, String)[0].replies, 4);
});

test('a thread’s incomplete count doesn’t replace its summary', async () => {
  const t = await open(1);
  await answer(t, 'history', page([message(1, { replies: 5, isInDoubt: true })]));
  const thread = { t: 'thread', conv: CONV, root: id(1) };
  t.client.threads.flush();
  await answer(t, 'thread', { ...thread, replies: 1, incomplete: true });
  assert.equal(t.conv.log.events[0].replies, 5);

  await t.time.pass(1000);
  await t.socket.pong();
  await t.time.pass(LONGEST_WAIT);
  await answer(t, 'thread', { ...thread, replies: 6 });
  assert.equal(t.conv.log.events[0].replies, 6);
});

test('after a blocked resume without a newest page, live messages stay, but aren’t stored or read', async () => {
  const t = await open(1);
  await answer(t, 'history', pageOf([1]));
  await t.socket.frame({ t: 'gap', conv: CONV, head: `${US}:2`, unavailable: true });
  await t.socket.frame(message(3));
  await answer(t, 'history', UNAVAILABLE);
  await t.socket.frame(message(4));
  t.client.seen(t.conv);

  const { sparse, read } = t.conv.record(100);
  assert.deepEqual([seqs(t.conv.log.events), sparse, read], [[3, 4], false, `${US}:1`]);

  await retried(t, () => {}, 'history', pageOf([1, 2, 3]));
  assert.deepEqual(seqs(t.conv.log.events), [1, 2, 3, 4]);
});

test('a room that is no longer open isn’t retried', async () => {
  const t = await open(3);
  await answer(t, 'history', UNAVAILABLE);
  t.client.select(null);
  await t.time.pass(LONGEST_WAIT);
  assert.deepEqual(t.socket.take('history'), []);
});

test('a backlog opens at its read mark on a slow connection', async () => {
  const t = await open(500, 1);
  const [request] = t.socket.take('history');
  await t.time.pass(4000);
  await t.socket.frame({ ...pageOf([1]), re: request.id });

  assert.deepEqual(t.socket.take('history').map(({ around }) => around), [id(1)]);
});

const BACKLOG_STARTS = {
  refused: (t) => answer(t, 'history', UNAVAILABLE),
  async silent(t) {
    t.socket.take('history');
    await t.time.pass(2000);
    for (const ping of t.socket.take('ping')) await t.socket.frame({ t: 'pong', re: ping.id });
  },
  async cut(t) {
    await answer(t, 'history', pageOf([1]));
    await answer(t, 'history', pageOf([1], { newer: true, newer_unavailable: true }));
  },
};

for (const [name, fail] of Object.entries(BACKLOG_STARTS)) {
  test(`a backlog whose start is ${name} opens at its end, and stays unread`, async () => {
    const t = await open(500, 1);
    await fail(t);
    await answer(t, 'history', pageOf([499, 500], CUT));
    t.client.seen(t.conv);
    await answer(t, 'history', page([message(2, { kind: 'join' })], { more: true, newer_unavailable: true }));
    await retried(t, () => t.client.seen(t.conv), 'history', UNAVAILABLE);

    assert.deepEqual([seqs(t.conv.log.events), Cursor.format(t.conv.read)], [[499, 500], `${US}:1`]);
  });
}

test('the unavailable rest of a backlog can’t be skipped, and loads later', async () => {
  const t = await open(500, 1);
  const next = () => t.client.pages.next(t.conv);
  await answer(t, 'history', pageOf([1]));
  await answer(t, 'history', pageOf([1, 2], { newer: true }));
  next();
  await answer(t, 'history', UNAVAILABLE);

  t.conv.reading.skipBacklog();
  assert.deepEqual([t.conv.log.lacksNewer, t.conv.reading.has(message(3))], [true, false]);

  await retried(t, next, 'history', pageOf([3], { more: true }));
  assert.deepEqual([t.conv.log.lacksNewer, seqs(t.conv.log.events)], [false, [1, 2, 3]]);
});

test('a jump doesn’t wait for a retry, whose page then leaves no hole', async () => {
  const t = await open(500);
  await answer(t, 'history', pageOf([500], CUT));
  await t.time.pass(1000);
  t.client.pages.load(t.conv);
  const [retry] = t.socket.take('history');

  t.client.pages.idle(t.conv).then(() => t.client.pages.around(t.conv, id(7)));
  await answer(t, 'history', pageOf([7], { more: true, newer: true }));
  await t.socket.frame({ re: retry.id, ...pageOf([499], { more: true }) });
  assert.deepEqual(seqs(t.conv.log.events), [7]);
});

test('a blocked jump finds out when it is possible, and leaves the user in place', async () => {
  const t = await open(500);
  await answer(t, 'history', pageOf([500], { more: true }));
  t.client.pages.around(t.conv, id(7));
  await answer(t, 'history', UNAVAILABLE);
  const jump = t.conv.blockedJump;
  assert.equal(jump.isReady, false);

  await retried(t, () => jump.retryMissing(), 'history', pageOf([7]));
  assert.deepEqual([jump.isReady, seqs(t.conv.log.events)], [true, [500]]);
});

test('a link to an old reply opens its thread at the end, whose mark waits for the old replies', async () => {
  const t = await open(4);
  await answer(t, 'history', pageOf([4], CUT));
  const thread = new Thread(t.client, t.conv, id(1), id(2));
  await answer(t, 'history', UNAVAILABLE);
  await answer(t, 'history', page([reply(3)], { ...CUT, threads: [{ root: id(1), following: true, unread: 1 }] }));
  thread.look(itemsOf(thread.log.events, String), [id(3)]);
  assert.deepEqual([thread.blockedJump.id, thread.error, thread.mark.read.size], [id(2), '', 0]);

  await retried(t, () => thread.retryMissing(), 'history', page([message(1), reply(2)]));
  assert.deepEqual([seqs(thread.log.events), thread.log.lacksOlder], [[1, 2, 3], false]);
});

test('a thread shows its old first message if the room has it', async () => {
  const t = await open(3);
  await answer(t, 'history', page([message(1, { replies: 2 })]));
  const thread = new Thread(t.client, t.conv, id(1));
  await answer(t, 'history', page([reply(3)], CUT));
  assert.deepEqual(seqs(thread.shown), [1, 3]);

  await retried(t, () => thread.retryMissing(), 'history', page([message(1), reply(2)]));
  assert.deepEqual(seqs(thread.shown), [1, 2, 3]);
});

test('a thread without any available page keeps new replies', async () => {
  const t = await open(4);
  await answer(t, 'history', pageOf([4], CUT));
  t.client.thread = new Thread(t.client, t.conv, id(1));
  await answer(t, 'history', UNAVAILABLE);
  await t.socket.frame(reply(5));
  assert.deepEqual(seqs(t.client.thread.log.events), [5]);
});

test('pins show the available ones first, and then wait for all', async () => {
  const t = await open(3);
  const { pins } = t.client;
  const redraw = () => pins.retryMissing(t.conv);
  await answer(t, 'pins', UNAVAILABLE);
  assert.equal((await retried(t, redraw, 'pins', pageOf([3], { skipped: [id(1)] }))).skip_unavailable, true);
  assert.deepEqual([seqs(t.conv.pins), pins.count(t.conv), pins.has(t.conv, id(1))], [[3], 2, true]);

  assert.equal((await retried(t, redraw, 'pins', pageOf([3, 1]))).skip_unavailable, false);
  assert.deepEqual([seqs(t.conv.pins), pins.count(t.conv), t.conv.pinsRetry.isNeeded], [[3, 1], 2, false]);
});

test('old saved messages that hang don’t hold up a recent one', async () => {
  const t = await open(9);
  const { quotes } = t.client;
  const redraw = () => [4, 3, 2, 1, 9].map((seq) => quotes.get(CONV, id(seq))?.seq);
  await answer(t, 'history', pageOf([9], CUT));
  redraw();
  await settle();
  const [hanging] = t.socket.take('history');

  await t.time.pass(1000);
  assert.equal((await answer(t, 'history', pageOf([9]))).message, id(9));

  await t.socket.frame({ re: hanging.id, ...UNAVAILABLE });
  redraw();
  await settle();
  assert.deepEqual([4, 1, 9].map((seq) => quotes.isUnavailable(CONV, id(seq))), [true, true, false]);

  await retried(t, () => quotes.get(CONV, id(1)), 'history', pageOf([1]));
  assert.equal(quotes.get(CONV, id(1)).seq, 1);
});

test('an incomplete search keeps its results until all its pages are replaced', async () => {
  const t = await open(9);
  const { search } = t.client;
  const shown = () => [search.results.map((result) => result.event.seq), search.isIncomplete];
  search.look('tea');
  await t.time.pass(250);
  await answer(t, 'search', found([9], { incomplete: true, more: true, after: 'a' }));
  search.loadMore();
  await answer(t, 'search', found([5]));

  await retried(t, () => search.retryMissing(), 'search', UNAVAILABLE);
  await retried(t, () => search.retryMissing(), 'search', found([9, 8], { more: true, after: 'b' }));
  assert.deepEqual(shown(), [[9, 5], true]);

  assert.equal((await answer(t, 'search', found([5]))).after, 'b');
  assert.deepEqual(shown(), [[9, 8, 5], false]);
});

test('the list of files completes itself', async () => {
  const t = await open(9);
  const files = new FileList(t.client, t.conv);
  const { lookup } = files;
  lookup.refresh();
  await answer(t, 'search', UNAVAILABLE);

  await retried(t, () => lookup.retryMissing(), 'search', found([9], { incomplete: true }));
  assert.deepEqual([seqs(lookup.results), files.shortfall, lookup.error], [[9], 'incomplete', '']);

  await retried(t, () => lookup.retryMissing(), 'search', found([9, 1]));
  assert.deepEqual([seqs(lookup.results), files.shortfall], [[9, 1], '']);
});

test('more reactions load once they are available', async () => {
  const t = await open(2);
  await answer(t, 'history', pageOf([1], { more_reactions: [id(1)] }));
  const [first] = t.conv.log.events;
  const redraw = () => t.client.reactions.areUnavailable(first);
  t.client.reactions.loadAll(first);
  await answer(t, 'history', UNAVAILABLE);
  assert.equal(redraw(), true);

  await retried(t, redraw, 'history', page([message(2, { kind: 'reaction', ref: id(1) })]));
  assert.deepEqual([seqs(t.conv.log.events), redraw(), t.notices], [[1, 2], false, []]);
});

test('a room whose page was refused loads once the user is added again', async () => {
  const t = await open(3);
  const refusal = { t: 'error', code: 'not_found', message: 'no such conversation' };
  await answer(t, 'history', refusal);
  await answer(t, 'info', refusal);
  assert.equal(t.conv.member, false);

  await t.socket.frame(conversation({ kind: 'room', head: `${US}:5` }));
  await answer(t, 'history', pageOf([4, 5]));
  assert.deepEqual([seqs(t.conv.log.events), t.conv.error], [[4, 5], '']);
});
