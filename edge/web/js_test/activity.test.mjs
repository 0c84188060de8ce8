import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const page = (items, more = {}) => ({ t: 'activity', items, ...more });
const item = (kind, e, more = {}) => ({ kind, ts: e.ts, event: e, unread: 1, ...more });
const mention = (seq, origin = US) => event(origin, seq, seq, { mentions: ['alice'] });
const own = event(US, 1, 1, { from: 'alice' });
const reaction = (seq, from, ref = `${US}/1`) => event(US, seq, seq, { kind: 'reaction', text: '👍', from, ref });

/** Returns a tab that has loaded some unread items. */
async function start(items, welcome) {
  const t = await Tab.start(welcome);
  await t.time.pass(250);
  assert.equal((await t.socket.answer('activity', page(items))).unread, true);
  return t;
}

/** Lets some seconds pass on a connection that stays alive. */
async function passAnsweringPings(t, seconds) {
  for (let i = 0; i < seconds; i++) {
    await t.time.pass(1000);
    for (const { id } of t.socket.take('ping')) await t.socket.frame({ t: 'pong', re: id });
  }
}

/** Returns whether a frame makes the client ask for its activity within a second. */
async function asksAfter(t, frame) {
  await t.socket.frame(frame);
  await t.time.pass(1000);
  const asked = t.socket.take('activity');
  for (const { id } of asked) await t.socket.frame({ re: id, ...page([item('mention', mention(2))]) });
  return asked.length > 0;
}

test('the badge counts the reactions to a message once, and nothing that the user has read or cannot see', async () => {
  const reactions = [reaction(3, 'carol'), reaction(2, 'bob')].map((e) => item('reaction', e, { parent: own }));
  const t = await start([...reactions, item('mention', mention(1, EU)), item('poll', mention(2, EU))]);
  const { activity } = t.client;
  assert.deepEqual(activity.unread, { count: 2, more: false });
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: `${US}:3` });
  assert.equal(activity.unread.count, 1, 'the late mention stays unread');
  t.conv.member = false;
  assert.equal(activity.unread.count, 0);
});

test('only frames that may change the activity cause a request', async () => {
  const t = await start([item('mention', mention(2))]);
  for (const [frame, expected] of [
    [event(US, 4, 4), false],
    [reaction(5, 'carol', `${US}/4`), false],
    [reaction(6, 'carol'), true],
    [reaction(7, 'alice'), false],
    [mention(8), true],
    [event(US, 9, 9, { kind: 'edit', ref: `${US}/4`, mentions: ['@room'] }), true],
    [event(US, 10, 10, { kind: 'delete', ref: `${US}/4`, text: undefined }), false],
    [event(US, 11, 11, { kind: 'delete', ref: `${US}/2`, text: undefined }), true],
    [{ t: 'gap', conv: CONV, head: `${US}:2000` }, true],
  ]) assert.equal(await asksAfter(t, frame), expected, JSON.stringify(frame));
});

test('only the first reaction to another user’s message that isn’t loaded causes a request', async () => {
  const t = await start([]);
  assert.equal(await asksAfter(t, reaction(4, 'carol', `${US}/3`)), true);
  assert.equal(await asksAfter(t, reaction(5, 'dave', `${US}/3`)), false);
  await t.socket.frame(reaction(6, 'carol'));
  assert.equal(await asksAfter(t, event(US, 7, 7, { kind: 'delete', ref: `${US}/6`, from: 'carol' })), true);
  await t.socket.frame(reaction(8, 'dave'));
  await t.time.pass(1000);
  await t.socket.answer('activity', page([item('reaction', reaction(8, 'dave'), { parent: own })]));
  assert.equal(await asksAfter(t, reaction(9, 'bob')), true, 'the user’s own message');
});

test('the members of a large room spread their requests, unless they are mentioned by name', async () => {
  const t = await start([], { conversations: [conversation({ kind: 'room', member_count: 10_000 })] });
  assert.equal(await asksAfter(t, event(US, 4, 4, { mentions: ['@room'] })), false);
  await passAnsweringPings(t, 15);
  await t.socket.answer('activity', page([]));
  assert.equal(await asksAfter(t, mention(5)), true);
});

test('a refresh covers all loaded pages, and a change during a request causes another', async () => {
  const t = await start([]);
  t.client.activity.show({ kind: 'mention' });
  const feed = t.client.activity.shown;
  const items = (from, n) => Array.from({ length: n }, (_, i) => item('mention', mention(from - i)));
  await t.socket.answer('activity', page(items(100, 50), { next: 'a' }));
  feed.loadMore();
  feed.refresh();
  assert.equal((await t.socket.answer('activity', page(items(50, 50)))).after, 'a');
  await settle();
  const { after, limit, kind } = await t.socket.answer('activity', page(items(101, 60), { next: 'b' }));
  assert.deepEqual([after, limit, kind], [undefined, 100, 'mention']);
  await t.socket.answer('activity', page(items(41, 41)));
  assert.deepEqual([feed.items.length, feed.next], [101, undefined]);
});

test('marking an entry as read moves the mark of its thread, and not that of the conversation', async () => {
  const t = await start([item('mention', mention(3)), item('mention', mention(2))]);
  const { activity } = t.client;
  activity.markRead(activity.rowsOf({ items: [item('mention', mention(3))] })[0]);
  await t.time.pass(2000);
  const [{ root, upto }] = t.socket.take('thread');
  assert.deepEqual([root, upto, activity.unread.count], [`${US}/3`, `${US}:3`, 1]);
  assert.deepEqual(t.socket.take('mark'), []);
});

test('an incomplete list is requested again', async () => {
  const t = await Tab.start();
  await t.time.pass(250);
  await t.socket.answer('activity', page([], { incomplete: true }));
  await passAnsweringPings(t, 30);
  await t.socket.answer('activity', page([]));
  await passAnsweringPings(t, 30);
  assert.deepEqual(t.socket.take('activity'), []);
});

test('an @here that reached the user is listed, and keeps its badges after a reload until it is deleted', async () => {
  const t = await start([]);
  const here = event(US, 4, 4, { text: '@here lunch', mentions: ['@active'] });
  Object.assign(t.client.connection, { since: 0 }).clock.add(0, 0, 0); // so that it arrives live
  await t.socket.frame(here);
  const badges = ({ client, conv }) => [client.activity.unread.count, conv.counter.total.mentions];
  assert.deepEqual(badges(t), [1, 1]);
  assert.deepEqual(t.socket.take('history'), []);

  const reload = async (events) => {
    const tab = await Tab.start({ conversations: [conversation({ head: `${US}:4` })] }, { store: t.store });
    await tab.time.pass(250);
    await tab.socket.answer('activity', page([]));
    assert.deepEqual(badges(tab), [0, 1]);
    await settle();
    await tab.socket.answer('history', { t: 'page', conv: CONV, events });
    return tab;
  };
  const tab = await reload([here]);
  assert.deepEqual(badges(tab), [1, 1]);
  const listed = (filter, items, next) => tab.client.activity.rowsOf({ filter, items, next, isLoaded: true }).length;
  const newer = [item('mention', event(EU, 1, 5, { mentions: ['alice'] }))];
  assert.deepEqual([listed({}, newer), listed({}, newer, 'more'), listed({ kind: 'reply' }, [])], [2, 1, 0]);
  assert.deepEqual(badges(await reload([])), [0, 0]);
});

test('an @here is remembered for its user alone, in a thread without a badge, and until they sign out', async () => {
  const t = await start([]);
  const reply = () => event(US, 4, 4, { text: '@here', mentions: ['@active'], thread: `${US}/1`, in_thread: true });
  Object.assign(t.client.connection, { since: 0 }).clock.add(0, 0, 0); // so that it arrives live
  await t.socket.frame(reply());
  const { client, conv } = await Tab.start({ conversations: [conversation({ head: `${US}:4` })] }, { store: t.store });
  assert.deepEqual([client.hails.has(reply()), client.hails.has({ ...reply(), seq: 5 })], [true, false]);
  assert.equal(conv.counter.total.mentions, 0);
  assert.deepEqual(t.client.activity.rowsOf({ filter: {}, items: [], isLoaded: true }), []);
  const bob = await Tab.start({ user: 'bob' }, { store: t.store });
  assert.equal(bob.client.hails.has(reply()), false);
  client.forget();
  assert.equal(client.hails.has(reply()), false);
});

const later = { conversations: [conversation({ head: `${US}:4` })] };
const whileOffline = async (t) => {
  await t.socket.drop();
  await t.client.activity.refresh();
};
const blockBob = (t) => t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', dm_settings: { blocked: true } });

for (const [name, requests, { first = page([]), blocked = [], before, welcome, threads = [] }] of [
  ['nothing new', 0, {}],
  ['a message that had arrived', 0, { before: (t) => t.socket.frame(event(US, 4, 4)), welcome: later }],
  ['a missed event', 1, { welcome: later }],
  ['a new conversation', 1, { welcome: { conversations: [conversation(), conversation({ id: 'new' })] } }],
  ['unlisted conversations', 1, { welcome: { more: true } }],
  ['an outage', 1, { welcome: { incomplete: true } }],
  ['an item that another device may have read', 1, { first: page([item('mention', mention(2))]) }],
  ['an incomplete list', 1, { first: page([], { incomplete: true }) }],
  ['a block that may have ended', 1, { blocked: ['bob'] }],
  ['a new block', 1, { before: blockBob }],
  ['a thread that another device has followed', 1, { threads: [{ conv: CONV, root: `${US}/1`, following: true }] }],
  ['a lost request', 1, { before: (t) => { t.client.activity.refresh(); } }],
  ['a request that was due while offline', 1, { before: whileOffline }],
  ['a list in view', 2, { before: (t) => t.client.activity.show({}) }],
]) {
  test(`a reconnect with ${name} ${requests > 0 ? 'requests' : 'does not request'} the activity`, async () => {
    const t = await Tab.start();
    await t.time.pass(250);
    await t.socket.answer('activity', first);
    await t.socket.answer('blocks', { t: 'blocks', users: blocked });
    await before?.(t);

    await t.again(welcome);
    await t.socket.answer('threads', { t: 'threads', threads });
    await t.time.pass(1000);
    assert.equal(t.socket.take('activity').length, requests);
  });
}

test('a list that an edit has overtaken is requested again', async () => {
  const t = await Tab.start();
  await t.time.pass(250);
  await t.socket.frame(event(US, 4, 4, { kind: 'edit', ref: `${US}/2`, mentions: ['carol'] }));
  await t.socket.answer('activity', page([item('mention', mention(2))]));
  await t.socket.answer('activity', page([]));
  assert.equal(t.client.activity.unread.count, 0);
});

test('only the user’s own join causes a request', async () => {
  const t = await start([item('mention', mention(2))]);
  assert.equal(await asksAfter(t, event(US, 4, 4, { kind: 'join', text: 'carol' })), false);
  assert.equal(await asksAfter(t, event(US, 5, 5, { kind: 'join', text: 'dan alice' })), true);
});
