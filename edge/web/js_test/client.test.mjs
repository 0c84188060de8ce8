// The client against a scripted server: the test plays the node, frame by frame.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Client } from '../static/js/state/client.mjs';
import { Store } from '../static/js/state/store.mjs';
import { CONV, conversation, EU, event, FakeTime, settle, sockets, Tab, US, welcome } from './fake.mjs';

const OTHER = 'aaaaaaaa-6d0e-5b41-9f6a-2f5c1f0b8e34';

test('the conversations are listed with their last words, the latest active first', async () => {
  const t = await Tab.start({ conversations: [
    conversation({ last: event(US, 3, 30) }), conversation({ id: OTHER, kind: 'room', name: 'Room', last: event(US, 9, 20, { conv: OTHER }) }),
  ] });
  const shown = () => t.client.list().map((c) => [c.title('alice'), c.last.text]);
  assert.deepEqual(shown(), [['bob', `${US}/3`], ['Room', `${US}/9`]]);
  await t.socket.frame(event(US, 4, 40, { conv: OTHER, text: 'new' }));
  assert.deepEqual(shown(), [['Room', 'new'], ['bob', `${US}/3`]]);
  await t.socket.frame(event(US, 5, 50, { conv: OTHER, kind: 'edit', ref: `${US}/4`, text: 'newer' }));
  await t.socket.frame(event(US, 4, 60, { kind: 'reaction', ref: `${US}/3`, text: '+1' }));
  assert.deepEqual(shown(), [['Room', 'newer'], ['bob', `${US}/3`]], 'a reaction is no last word');
});

test('the list has the newest wording, also of what was edited while this tab was away', async () => {
  const t = await Tab.start({ conversations: [conversation({ last: event(US, 3, 30) })] });
  await t.again({ conversations: [conversation({ last: event(US, 3, 30, { text: 'better' }) })] });
  assert.equal(t.conv.last.text, 'better');
});

test('a reconnect resumes from cursors, the open conversation first', async () => {
  const t = await Tab.start({ conversations: [
    conversation({ id: OTHER, head: `${EU}:7`, last: event(EU, 7, 99, { conv: OTHER }) }), conversation({ last: event(US, 3, 30) }),
  ] });
  await t.open();
  await t.socket.frame(event(US, 4, 40));
  await t.socket.frame(event(EU, 1, 41));
  const hello = await t.again();
  assert.equal(JSON.stringify(hello.cursors), JSON.stringify({ [CONV]: `${EU}:1,${US}:4`, [OTHER]: `${EU}:7` }));
  await t.socket.frame(event(US, 5, 50));
  assert.deepEqual(t.ids, ['us-east/3', 'us-east/4', 'eu-west/1', 'us-east/5']);
  assert.deepEqual(t.socket.take('history'), [], 'what is resumed is not paged');
});

test('a hello holds as many cursors as fit a frame, and the rest begins anew', async () => {
  const ids = Array.from({ length: 30 }, (_, i) => `${String(i).padStart(8, '0')}-6d0e-5b41-9f6a-2f5c1f0b8e34`);
  const conversations = ids.map((id, i) => conversation({ id, last: event(US, 3, 1000 - i, { conv: id }) }));
  const t = await Tab.start({ conversations, limits: { frame_bytes: 2000 } });
  const hello = await t.again({ conversations: conversations.map((c) => ({ ...c, head: `${US}:9` })) });
  const resumed = Object.keys(hello.cursors);
  assert.deepEqual(resumed, ids.slice(0, resumed.length));
  assert.ok(resumed.length > 5 && JSON.stringify(hello).length < 2000, `${resumed.length} in ${JSON.stringify(hello).length} bytes`);
  assert.equal(t.client.cursors()[resumed[0]], `${US}:3`, 'the replay brings the rest');
  assert.equal(t.client.get(ids.at(-1)).log.cursor.get(US), 9, 'live after the head in welcome');
});

test('a conversation whose cursor did not fit hello is caught up by list, or asked for', async () => {
  const ids = Array.from({ length: 30 }, (_, i) => `${String(i).padStart(8, '0')}-6d0e-5b41-9f6a-2f5c1f0b8e34`);
  const about = (id, i, seq = 3) => conversation({ id, head: `${US}:${seq}`, read: `${US}:3`, last: event(US, seq, 1000 * seq - i, { conv: id }) });
  const t = await Tab.start({ conversations: ids.map((id, i) => about(id, i)), limits: { frame_bytes: 2000 } });
  const [listed, active, left] = ids.slice(-3);
  await t.again({ conversations: [about(ids[0], 0)], more: true });
  await t.socket.frame(event(US, 9, 9000, { conv: active }));
  await t.socket.answer('info', about(active, 28, 9));
  assert.equal((await t.socket.answer('list', { t: 'error', code: 'rate_limited', message: 'slower', retry_ms: 700 })).after, ids[0]);
  await t.time.pass(700);
  await t.socket.answer('list', { t: 'conversations', conversations: ids.slice(1, -2).map((id, i) => about(id, i, 7)), more: false });
  assert.equal(t.client.get(listed).isUnread, true, 'what was said meanwhile is news');
  assert.equal(t.client.get(active).log.cursor.get(US), 9);
  assert.equal((await t.socket.answer('info', { t: 'error', code: 'not_found', message: 'no such conversation' })).conv, left);
  assert.equal(t.client.get(left).member, false);
  assert.deepEqual(t.socket.take('info'), []);
});

test('who missed too much sees the newest page, and has the rest in history', async () => {
  const t = await Tab.start();
  await t.open();
  await t.again();
  await t.socket.frame({ t: 'gap', conv: CONV, head: `${US}:2000` });
  await t.socket.frame(event(US, 2001, 99));
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 2000, 90)], more: true });
  assert.deepEqual(t.ids, ['us-east/2000', 'us-east/2001']);
  assert.deepEqual(t.client.cursors(), { [CONV]: `${US}:2001` });
  t.client.pages.load(t.conv);
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 1999, 80)], more: true });
  assert.deepEqual(t.ids, ['us-east/1999', 'us-east/2000', 'us-east/2001']);
});

test('a gap in a conversation that is not open has its last words told', async () => {
  const t = await Tab.start();
  await t.socket.frame({ t: 'gap', conv: CONV, head: `${US}:2000` });
  await t.socket.answer('info', conversation({ head: `${US}:2000`, last: event(US, 2000, 90) }));
  assert.equal(t.conv.last.seq, 2000);
  assert.deepEqual(t.client.cursors(), { [CONV]: `${US}:2000` });
});

test('an event left out by the server is found in the newest page', async () => {
  const t = await Tab.start();
  await t.open();
  await t.socket.frame(event(US, 5, 50));
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, 30), event(US, 4, 40), event(US, 5, 50)], more: false });
  assert.deepEqual(t.ids, ['us-east/3', 'us-east/4', 'us-east/5']);
});

test('a page that the node puts off is asked for again when it says', async () => {
  const t = await Tab.start();
  t.client.select(CONV);
  await settle();
  await t.socket.answer('history', { t: 'error', code: 'unavailable', message: 'not now', retry_ms: 700 });
  await t.time.pass(600);
  assert.deepEqual(t.socket.take('history'), []);
  await t.time.pass(200);
  await t.socket.answer('history', { t: 'error', code: 'internal', message: 'a defect' });
  assert.equal(t.conv.error, 'Something went wrong. Please try again.');
  t.client.pages.load(t.conv);
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, 30)], more: true });
  assert.equal(t.conv.error, '');
  t.client.pages.load(t.conv);
  await t.socket.answer('history', { t: 'error', code: 'unavailable', message: 'not now', retry_ms: 700 });
  t.client.pages.load(t.conv);
  assert.deepEqual(t.socket.take('history'), []);
  await t.time.pass(700);
  t.client.pages.load(t.conv);
  assert.equal(t.socket.take('history')[0].before, `${US}/3`);
});

test('a conversation that is told of by an event alone is asked for', async () => {
  const t = await Tab.start();
  const conv = OTHER;
  await t.socket.frame(event(EU, 8, 80, { conv }));
  await t.socket.frame(event(EU, 9, 90, { conv }));
  await t.socket.answer('info', conversation({ id: conv, kind: 'room', name: 'Old', head: `${EU}:8,${US}:2`, last: event(EU, 8, 80, { conv }) }));
  assert.equal(t.client.cursors()[conv], `${EU}:9,${US}:2`);
  assert.equal(t.client.list()[0].id, conv);
  assert.equal(t.client.get(conv).isUnread, true);
  assert.deepEqual(t.socket.take('info'), []);
});

test('a conversation come into is announced with the head below its first event', async () => {
  const t = await Tab.start();
  await t.socket.frame(conversation({ id: OTHER, kind: 'room', name: 'New', head: `${EU}:8`, read: `${EU}:9` }));
  await t.socket.frame(event(EU, 9, 90, { conv: OTHER, kind: 'join', text: 'alice' }));
  assert.equal(t.client.cursors()[OTHER], `${EU}:9`);
  assert.equal(t.client.get(OTHER).isUnread, false, 'what was said before is no news');
});

test('one who creates a room gets it by the answer, which the first event follows', async () => {
  const t = await Tab.start();
  const made = t.client.create({ kind: 'room', name: 'New', members: ['bob'], key: 'k' });
  const asked = await t.socket.answer('create', conversation({ id: OTHER, kind: 'room', name: 'New', head: '' }));
  assert.deepEqual([asked.kind, asked.name, asked.members, asked.key], ['room', 'New', ['bob'], 'k']);
  assert.equal(await made, OTHER);
  await t.socket.frame(event(US, 1, 10, { conv: OTHER, kind: 'join', from: 'alice', text: 'alice bob' }));
  assert.equal(t.client.cursors()[OTHER], `${US}:1`);
  const refused = t.client.create({ kind: 'dm', members: ['nobody'] });
  const said = assert.rejects(refused, { message: /^Couldn’t find “nobody”\./, code: 'not_found' });
  await t.socket.answer('create', { t: 'error', code: 'not_found', message: 'user nobody is not registered' });
  await said;
});

test('one who is removed is out, unless the server says otherwise', async () => {
  const t = await Tab.start();
  await t.open();
  const leave = (seq) => t.socket.frame(event(US, seq, seq * 10, { kind: 'leave', text: 'carol alice' }));
  await leave(4);
  await t.socket.answer('info', conversation({ head: `${US}:5` }));
  assert.equal(t.conv.member, true, 'removed and added again meanwhile');
  await t.socket.frame(event(US, 5, 50, { kind: 'join', text: 'alice' }));
  await t.socket.answer('info', conversation({ head: `${US}:5` }));
  await leave(6);
  await t.socket.answer('info', { t: 'error', code: 'not_found', message: 'no such conversation' });
  assert.equal(t.conv.member, false);
  assert.deepEqual(t.client.cursors(), {}, 'there is nothing to resume');
  await t.socket.frame(conversation({ head: `${US}:9` }));
  assert.equal(t.conv.member, true);
  assert.deepEqual(t.client.cursors(), { [CONV]: `${US}:9` });
  assert.equal(t.socket.take('history').length, 1, 'the open one is paged again');
});

test('one who was removed while away is out', async () => {
  const t = await Tab.start();
  await t.again({ conversations: [] });
  await t.socket.frame({ t: 'error', conv: CONV, code: 'not_found', message: 'cursors: no such conversation' });
  assert.equal(t.conv.member, false);
  assert.deepEqual(t.notices, []);
});

test('marks say what is read, on all devices', async () => {
  const t = await Tab.start({ conversations: [conversation({ read: `${US}:2`, last: event(US, 3, 30) }), conversation({ id: OTHER, last: event(US, 3, 20) })] });
  assert.deepEqual(t.client.list().map((c) => c.isUnread), [true, true]);
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: `${US}:3` });
  assert.equal(t.conv.isUnread, false);
  await t.socket.frame(event(US, 4, 40, { from: 'alice' }));
  assert.equal(t.conv.isUnread, false, 'one’s own words are no news');
});

test('a message of somebody else is news, whatever else was said after it', async () => {
  const last = event(US, 3, 30, { from: 'alice' });
  const t = await Tab.start({ conversations: [conversation({ head: `${US}:3`, read: `${US}:3`, last })] });
  const news = () => t.conv.isUnread;
  const read = (upto) => t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto });
  assert.equal(news(), false);
  await t.socket.frame(event(EU, 1, 20));
  assert.equal(news(), true, 'it came late, after a cut');
  await read(`${EU}:1,${US}:3`);
  await t.socket.frame(event(EU, 2, 40));
  await t.socket.frame(event(US, 4, 41, { from: 'alice' }));
  assert.equal(news(), true, 'it crossed one of hers');
  await read(`${EU}:2,${US}:3`);
  assert.equal(news(), false);
  await t.socket.frame(event(EU, 3, 50));
  await t.socket.frame(event(EU, 4, 51, { kind: 'join', text: 'dan' }));
  assert.equal(news(), true, 'somebody came in after it');
  await t.socket.frame(event(EU, 5, 52, { kind: 'delete', ref: `${EU}/3` }));
  assert.equal(news(), false, 'it was deleted');
  await t.socket.frame(event(EU, 6, 53, { kind: 'reaction', ref: `${US}/4`, text: '+1' }));
  assert.equal(news(), false, 'a reaction is none');
  await t.again({ conversations: [conversation({ head: `${EU}:7,${US}:5`, read: `${EU}:6,${US}:4`, last: event(US, 5, 60, { from: 'alice' }) })] });
  assert.equal(news(), true, 'before one of hers, while this tab was away');
});

test('marks go out once in a while, and again where they were lost', async () => {
  const t = await Tab.start({ conversations: [conversation({ read: `${US}:2` })] });
  await t.open();
  t.client.seen(t.conv);
  await t.socket.frame(event(US, 4, 40));
  t.client.seen(t.conv);
  await t.time.pass(1000);
  assert.deepEqual(t.socket.take('mark'), [{ t: 'mark', conv: CONV, upto: `${US}:4`, room_only: true }]);
  await t.again({ conversations: [conversation({ read: `${US}:2` })] });
  await t.time.pass(1000);
  assert.deepEqual(t.socket.take('mark'), [{ t: 'mark', conv: CONV, upto: `${US}:4`, room_only: true }]);
});

test('whether others are there is known while the server tells', async () => {
  const t = await Tab.start();
  const { signals } = t.client;
  assert.deepEqual((await t.socket.answer('watch', { t: 'ok' })).users, ['bob'], 'the list shows it');
  await t.socket.frame({ t: 'presence', user: 'bob', status: 'online', since: 5 });
  assert.equal(signals.statusOf('bob'), 'online');
  await t.socket.frame(conversation({ id: OTHER, members: [{ user: 'alice' }, { user: 'carol' }] }));
  assert.deepEqual((await t.socket.answer('watch', { t: 'ok' })).users, ['carol'], 'who begins to talk is watched too');
  await t.again();
  assert.equal(signals.statusOf('bob'), '');
  await t.socket.answer('watch', { t: 'error', code: 'unsupported', message: 't: unknown' });
  t.client.select(CONV);
  assert.deepEqual([t.socket.take('watch'), t.notices], [[], []]);
});

for (const code of ['rate_limited', 'unavailable']) {
  test(`a watch that is refused as ${code} is repeated after retry_ms, but not on a later connection`, async () => {
    const t = await Tab.start();
    const refusal = { t: 'error', code, message: 'overloaded', retry_ms: 3000 };
    await t.socket.answer('watch', refusal);
    t.client.signals.watch(['bob']);
    await t.time.pass(2999);
    assert.deepEqual(t.socket.take('watch'), []);
    await t.time.pass(1);
    assert.deepEqual((await t.socket.answer('watch', refusal)).users, ['bob']);

    await t.again();
    await t.socket.answer('watch', { t: 'ok' });
    await t.time.pass(3000);
    assert.deepEqual(t.socket.take('watch'), []);
  });
}

test('typing is told every few seconds, and shown for a few', async () => {
  const t = await Tab.start({ conversations: [conversation(), conversation({ id: OTHER })] });
  const told = () => t.socket.take('typing').map((f) => f.conv);
  t.client.typing(CONV);
  t.client.typing(CONV);
  assert.deepEqual(told(), [CONV]);
  t.client.typing(OTHER);
  assert.deepEqual(told(), [OTHER], 'whoever goes elsewhere is writing there at once');
  await t.socket.frame({ t: 'typing', conv: CONV, from: 'bob' });
  await t.time.pass(4000);
  await t.socket.frame({ t: 'typing', conv: CONV, from: 'bob' });
  await t.time.pass(4000);
  assert.deepEqual([...t.conv.typing.keys()], ['bob']);
  await t.time.pass(3000);
  assert.deepEqual([...t.conv.typing.keys()], []);
});

test('who has said it is typing no more, even where the signal comes after the words', async () => {
  const t = await Tab.start();
  const typing = async () => {
    await t.socket.frame({ t: 'typing', conv: CONV, from: 'bob' });
    return [...t.conv.typing.keys()];
  };
  assert.deepEqual(await typing(), ['bob']);
  await t.socket.frame(event(US, 4, 40));
  assert.deepEqual(await typing(), []);
  await t.time.pass(1500);
  assert.deepEqual(await typing(), ['bob'], 'the next words');
  // The other side of it: what is told after one's own words is told late enough to count.
  t.client.send(CONV, { text: 'a' });
  t.client.typing(CONV);
  assert.deepEqual(t.socket.take('typing'), []);
  await t.time.pass(1500);
  t.client.typing(CONV);
  assert.equal(t.socket.take('typing').length, 1);
});

test('frames and kinds that are not known are passed over', async () => {
  const t = await Tab.start();
  await t.open();
  await t.socket.frame({ t: 'novelty', conv: CONV });
  const heard = [];
  t.client.onFrame('novelty', ({ what }, c) => heard.push([what, c?.id]));
  await t.socket.frame({ t: 'novelty', conv: CONV, what: 'new' });
  assert.deepEqual(heard, [['new', CONV]]);
  await t.socket.frame(event(US, 4, 40, { kind: 'poll' }));
  assert.deepEqual(t.client.cursors(), { [CONV]: `${US}:4` });
});

test('of a long conversation the past is let go, but not from under a page on its way', async () => {
  const t = await Tab.start();
  await t.open(Array.from({ length: 700 }, (_, i) => event(US, i + 4, i)), true);
  t.client.pages.load(t.conv);
  t.client.select(null);
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, -1)], more: true });
  assert.deepEqual([t.ids.length, t.ids[0], t.ids[1]], [701, 'us-east/3', 'us-east/4']);
  t.client.trim(t.conv);
  assert.deepEqual([t.ids.length, t.conv.log.more], [300, true]);
});

test('how long a message took is told of what was delivered live', async () => {
  const t = await Tab.start();
  await t.open();
  const sentAt = t.time.t;
  t.time.t += 40;
  await t.socket.answer('ping', { t: 'pong', now: sentAt + 20 + 5000 }); // the node's clock is 5 s ahead
  await t.socket.frame(event(EU, 1, t.time.t + 5000 - 85));
  assert.equal(t.conv.log.events.at(-1).took, undefined, 'said before this connection stood');
  t.time.t += 1000;
  await t.socket.frame(event(EU, 2, t.time.t + 5000 - 85));
  assert.equal(t.conv.log.events.at(-1).took, 85);
  await t.socket.frame(event(US, 4, t.time.t + 5003));
  assert.equal(t.conv.log.events.at(-1).took, 0, 'clocks differ a little');
  await t.socket.frame(event(US, 5, t.time.t + 5010 - 7, { from: 'alice' })); // at another device
  assert.equal(t.conv.log.events.at(-1).took, 0);
});

test('more conversations are listed on demand', async () => {
  const t = await Tab.start({ more: true });
  t.client.directory.listMore();
  const asked = await t.socket.answer('list', { t: 'conversations', conversations: [conversation({ id: OTHER })], more: false });
  assert.equal(asked.after, CONV);
  assert.deepEqual([t.client.conversations.size, t.client.directory.more], [2, false]);
  assert.equal(welcome().more, false);
});

test('what the archive has is shown before there is a connection, and continued', async () => {
  const t = await Tab.start({ conversations: [conversation({ last: event(US, 3, 30) }), conversation({ id: OTHER, kind: 'room', name: 'Room', last: event(US, 3, 20, { conv: OTHER }) })] });
  await t.open([event(US, 1, 10, { text: 'secret' }), event(US, 2, 20, { kind: 'delete', ref: `${US}/1` }), event(US, 3, 30)]);
  const records = t.client.list().map((c) => structuredClone(c.record(100)));
  assert.equal(JSON.stringify(records).includes('secret'), false, 'deleted texts are not kept');
  const later = new Tab();
  const net = sockets();
  Object.assign(later, { net, time: new FakeTime() });
  later.client = new Client({
    url: 'https://parley.test', token: 'secret', user: 'alice', store: new Store(), on: { changed: () => {}, notice: () => {}, signedOut: () => {} },
    env: { ...later.time.env(), WebSocket: net.FakeSocket, uuid: () => 'k', fetch: async () => { throw new Error('nobody there'); } },
  });
  later.client.restore(records);
  later.client.start();
  assert.deepEqual(later.client.list().map((c) => [c.title('alice'), c.log.events.length]), [['bob', 3], ['Room', 0]]);
  later.client.send(CONV, { text: 'offline' });
  const hello = await later.online({ conversations: [conversation({ head: `${US}:9` }), conversation({ id: OTHER, kind: 'room', name: 'Room', head: `${US}:9` })] });
  assert.deepEqual(hello.cursors, { [CONV]: `${US}:3` }, 'only what is held is continued');
  assert.equal(later.client.get(OTHER).log.cursor.get(US), 9);
  assert.equal(later.socket.take('send')[0].text, 'offline');
});

test('the archive is shown while a hello waits for its answer, and then brought up to date', async () => {
  const later = await restoredLate();
  assert.deepEqual(later.ids, ['us-east/3']);
  await later.socket.answer('hello', welcome({ conversations: [conversation({ head: `${US}:4` })] }));
  await later.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, 30), event(US, 4, 40)] });
  assert.deepEqual(later.ids, ['us-east/3', 'us-east/4']);
});

/** Returns a tab whose archive has loaded after its hello was sent. */
async function restoredLate() {
  const t = await Tab.start();
  await t.open();
  const later = Object.assign(new Tab(), { net: sockets() });
  const env = { ...t.client.env, WebSocket: later.net.FakeSocket };
  later.client = new Client({ url: 'https://parley.test', token: 'secret', store: new Store(), on: t.client.on, env });
  later.client.start();
  later.socket.open();
  later.client.restore([structuredClone(t.conv.record(100))]);
  later.client.select(CONV);
  return later;
}

test('a conversation without a cursor in hello keeps its messages if it has missed none', async () => {
  const t = await restoredLate();
  await t.socket.answer('hello', welcome({ conversations: [conversation()] }));
  assert.deepEqual([t.ids, t.socket.take('history')], [['us-east/3'], []]);
  await t.socket.frame(event(US, 4, 40));
  assert.deepEqual(t.ids, ['us-east/3', 'us-east/4']);
});

test('a conversation without a cursor in hello loads an event that has overtaken the list', async () => {
  const t = await restoredLate();
  await t.socket.answer('hello', welcome({ conversations: [conversation({ id: OTHER })], more: true }));
  await t.socket.frame(event(US, 4, 40));
  await t.socket.answer('list', { t: 'conversations', conversations: [conversation()] });
  await t.socket.answer('history', { t: 'page', conv: CONV, events: [event(US, 3, 30), event(US, 4, 40)] });
  assert.deepEqual(t.ids, ['us-east/3', 'us-east/4']);
});

test('a message that mentions the user is told apart until it is read', async () => {
  const t = await Tab.start();
  await t.socket.frame(event(US, 4, 40, { text: 'mail bob@alice.example' }));
  assert.equal(t.conv.isCalled, false);
  await t.socket.frame(event(US, 5, 50, { text: 'ask @alice.' }));
  assert.equal(t.conv.isCalled, true);
  await t.socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: `${US}:5` });
  assert.equal(t.conv.isCalled, false);
});

test('a list of people has display names, and usernames with spaces between them', async () => {
  const t = await Tab.start();
  const names = t.client.profiles.namesIn('Bob, dan  lee; ann cem, Émile Weiß, Bob,');
  await t.socket.answer('find', { t: 'profiles', users: [{ user: 'dan', name: 'Dan Lee' }] });
  await t.socket.answer('find', { t: 'profiles', users: [] });
  assert.deepEqual(await names, ['Bob', 'dan lee', 'ann', 'cem', 'Émile Weiß']);
  t.client.add(CONV, await names);
  assert.equal((await t.socket.answer('add', { t: 'ok' })).display_names, true);
});

test('the page declines receipts in rooms', async () => {
  const tab = await Tab.start();
  assert.equal((await tab.again()).no_room_receipts, true);
});
