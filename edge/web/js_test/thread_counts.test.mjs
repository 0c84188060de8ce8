// The server's counts of a thread, when live events cross its responses.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { conversationItems } from '../static/js/state/timeline.mjs';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const ROOT = `${US}/3`;
const reply = (origin, seq, ts, more) => event(origin, seq, ts, { ref: ROOT, in_thread: true, ...more });
const deletion = (seq, ref) => event(US, seq, 100 + seq, { kind: 'delete', ref, thread: ROOT, text: undefined });
const previewOf = ({ origin, seq, ts, from }) => ({ id: `${origin}/${seq}`, ts, from });
const followed = (unread, last, more) => (
  { conv: CONV, root: ROOT, following: true, unread, last_reply: last && previewOf(last), ...more });
const unreadOf = (t) => t.client.threads.unreadOf(t.conv, ROOT);
const repliesOf = (t) => conversationItems(t.client, t.conv)[0].replies;

/** Signs in alice, whose request for the followed threads is then on its way. */
const start = (head = `${US}:3`) => Tab.start({ conversations: [conversation({ head, read: head })] });
const list = (t, ...threads) => t.socket.answer('threads', { t: 'threads', threads });

/** Answers the requests for the thread, if the tab makes any, and returns their number. */
async function serve(t, thread) {
  await t.time.pass(500);
  const requests = t.socket.take('thread');
  for (const { id } of requests) await t.socket.frame({ t: 'thread', re: id, ...thread });
  return requests.length;
}

/** Opens the conversation, whose page is then on its way. */
async function open(head) {
  const t = await start(head);
  await list(t);
  t.client.select(CONV);
  await settle();
  return t;
}

const page = (t, events, thread) => (
  t.socket.answer('history', { t: 'page', conv: CONV, current: true, events, threads: [{ root: ROOT, ...thread }] }));

test('a reply that is deleted while its page is read doesn’t stand in for one that the page leaves out', async () => {
  const t = await open(`${US}:5`);
  const thread = { replies: 1, last_reply: previewOf(reply(US, 4, 40)) };
  await page(t, [event(US, 3, 30, { replies: 1 }), reply(US, 5, 50, { in_thread: false })], thread);
  await t.socket.frame(deletion(6, `${US}/5`));
  await serve(t, thread);
  assert.equal(repliesOf(t), 1);
});

test('unread replies from two regions count once if their count overtakes them', async () => {
  const t = await start();
  const [first, last] = [reply(EU, 1, 40), reply(US, 4, 50)];
  await list(t, followed(2, last));
  await t.socket.frame(first);
  await t.socket.frame(last);
  await serve(t, followed(2, last));
  assert.equal(unreadOf(t), 2);
});

test('a late reply is unread, whether it crosses a count or follows it', async () => {
  for (const crosses of [true, false]) {
    const t = await start(`${US}:4`);
    const [late, last] = [reply(EU, 1, 35), reply(US, 4, 40)];
    await t.socket.frame({ t: 'thread_mark', conv: CONV, root: ROOT, following: true });
    await serve(t, followed(1, last));
    if (crosses) await t.socket.frame(late);
    await list(t, followed(1, last));
    if (!crosses) await t.socket.frame(late);
    await serve(t, followed(2, last));
    assert.equal(unreadOf(t), 2);
  }
});

test('a count that is older than another one doesn’t lose the replies between them', async () => {
  const t = await start(`${US}:4`);
  const [first, last] = [reply(US, 4, 40), reply(US, 5, 50)];
  await t.socket.frame(last);
  await serve(t, followed(2, last));
  await list(t, followed(1, first));
  assert.equal(unreadOf(t), 2);
  assert.equal(await serve(t, followed(2, last)), 0, 'a later reply raises no doubt');
});

test('a reply that is deleted while it is counted isn’t unread', async () => {
  const t = await start(`${US}:4`);
  await t.socket.frame(deletion(5, `${US}/4`));
  await list(t, followed(1, reply(US, 4, 40)));
  await serve(t, followed(0));
  assert.equal(unreadOf(t), 0);
});

test('what another device does to a thread outlasts an older count', async () => {
  for (const change of [{ following: false }, { following: true, read: `${US}:4` }]) {
    const t = await start(`${US}:4`);
    const last = reply(US, 4, 40);
    await t.socket.frame({ t: 'thread_mark', conv: CONV, root: ROOT, ...change });
    await serve(t, followed(0, last, change));
    await list(t, followed(1, last));
    await serve(t, followed(0, last, change));
    assert.equal(unreadOf(t), 0);
  }
});

test('a thread is listed again if a busy server doesn’t describe its conversation', async () => {
  const last = reply(US, 4, 40);
  const busy = { t: 'error', code: 'unavailable', message: 'busy' };
  for (const isListed of [true, false]) {
    const t = await Tab.start({ conversations: [], more: true });
    await list(t, ...isListed ? [followed(1, last)] : []);
    if (!isListed) await t.socket.frame({ t: 'thread_mark', conv: CONV, root: ROOT, following: true });
    await t.socket.answer('info', busy);

    await t.time.pass(10_000);
    await list(t, followed(1, last));
    await t.socket.answer('info', conversation({ head: `${US}:4` }));
    assert.equal(unreadOf(t), 1);
  }
});

test('marking all activity as read covers a thread whose last reply is listed as a mention', async () => {
  const t = await start(`${EU}:1,${US}:4`);
  const last = reply(US, 4, 50, { mentions: ['alice'] });
  await list(t, followed(2, last));
  t.client.activity.markAllRead(undefined);
  await settle();
  await t.socket.answer('activity', { t: 'activity', items: [{ kind: 'mention', ts: 50, event: last, unread: 1 }] });
  assert.equal(t.socket.take('thread').at(-1).upto, `${EU}:1,${US}:4`);
});

test('a thread counts in Activity once the mention that stood in for it is read', async () => {
  const marks = [
    { t: 'mark', conv: CONV, from: 'alice', upto: `${US}:4` },
    { t: 'thread_mark', conv: CONV, root: ROOT, following: true, read: `${US}:4` },
  ];
  for (const mark of marks) {
    const t = await start();
    const last = reply(US, 4, 50, { mentions: ['alice'], in_thread: false });
    const activity = (kind) => (
      t.socket.answer('activity', { t: 'activity', items: [{ kind, event: last, unread: 1 }] }));
    await list(t, followed(2, last));
    await t.time.pass(500);
    await activity('mention');

    await t.socket.frame(mark);
    await t.time.pass(500);
    await activity('reply');
    assert.equal(t.client.activity.unread.count, 1);
  }
});

test('a reply in the room doesn’t replace a summary’s last reply from the same millisecond', async () => {
  const t = await open(`${US}:5`);
  const events = [event(US, 3, 30, { replies: 2 }), reply(US, 4, 40, { in_thread: false })];
  await page(t, events, { replies: 2, last_reply: previewOf(reply(US, 5, 40)) });
  assert.equal(conversationItems(t.client, t.conv)[0].summary.last.id, `${US}/5`);
});

test('a reply that is read in the room while it is counted isn’t unread', async () => {
  const t = await start(`${US}:4`);
  const last = reply(US, 4, 40, { in_thread: false });
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: `${US}:4` });
  await list(t, followed(1, last, { unread_in_room: 1 }));
  await serve(t, followed(0, last));
  assert.equal(unreadOf(t), 0);
});

test('the views are drawn again when sending the room’s mark clears a thread', async () => {
  const last = reply(US, 4, 40, { in_thread: false });
  const about = conversation({ head: `${US}:4`, read: `${US}:3`, unread: { messages: 1 } });
  const t = await Tab.start({ conversations: [about] });
  await list(t, followed(1, last, { unread_in_room: 1 }));
  t.client.select(CONV);
  await settle();
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, 30, { replies: 1 }), last] });
  t.client.seen(t.conv);

  const drawn = [];
  t.client.on.changed = () => drawn.push(unreadOf(t));
  t.client.marks.send();
  assert.deepEqual(drawn, [0]);
});
