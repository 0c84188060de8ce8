// What the page shows after a response that is older than a live frame, or after a request that had no connection.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Conversation } from '../static/js/state/conversation.mjs';
import { CONV, conversation, event, settle, Tab, US } from './fake.mjs';

const room = (more) => conversation({ kind: 'room', name: 'tea', members: undefined, read: `${US}:3`, ...more });

for (const [kind, texts] of Object.entries({ edit: ['new'], delete: [] })) {
  test(`a pinned message follows the ${kind} that crosses the list of pins`, async () => {
    const t = await Tab.start({ conversations: [room()] });
    t.client.select(CONV);
    await settle();
    await t.socket.frame(event(US, 4, 40, { kind, ref: `${US}/3`, text: texts[0] }));
    await t.socket.answer('pins', { t: 'page', conv: CONV, events: [event(US, 3, 30, { text: 'old' })] });
    await t.socket.answer('pins', { t: 'page', conv: CONV, events: texts.map((text) => event(US, 3, 30, { text })) });
    assert.deepEqual(t.conv.pins.map(({ text }) => text), texts);
  });
}

test('a change of a profile outlasts the response that it has crossed', async () => {
  const t = await Tab.start();
  t.client.profiles.of('bob');
  await t.time.pass(30);
  await t.socket.frame({ t: 'profile', user: 'bob', name: 'Robert' });
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'bob', name: 'Bob', bot: true }] });
  assert.deepEqual(t.client.profiles.of('bob'), { name: 'Robert', picture: '', bot: true });
});

test('a room that was opened offline gets its members with the next connection, and not with later ones', async () => {
  const t = await Tab.start({ conversations: [room()] });
  await t.socket.drop();
  t.client.select(CONV);
  await t.time.pass(t.client.connection.retryAt - t.time.t);
  await t.online({ conversations: [room()] });
  await t.socket.answer('info', room());
  await t.socket.answer('members', { t: 'members', conv: CONV, members: [{ user: 'bob', home: 'eu-west' }] });
  assert.deepEqual(t.conv.people.map(({ user }) => user), ['bob']);

  await t.again({ conversations: [room()] });
  assert.deepEqual(t.socket.take('info'), []);
});

test('the open room gets its members again after a gap, even if the list has announced its head', async () => {
  const members = (role) => ({ t: 'members', conv: CONV, members: [{ user: 'bob', home: 'eu-west', role }] });
  const t = await Tab.start({ conversations: [room()] });
  t.client.select(CONV);
  await t.socket.answer('info', room());
  await t.socket.answer('members', members('member'));

  const later = room({ head: `${US}:900` });
  await t.again({ conversations: [later] });
  await t.socket.frame({ t: 'gap', conv: CONV, head: later.head });
  await t.socket.answer('info', later);
  await t.socket.answer('members', members('owner'));
  assert.equal(t.conv.owner('bob'), true);
});

test('the stored badge of a room adds the mentions in its threads to its own', async () => {
  const t = await Tab.start({ conversations: [room({ read: '', unread: { messages: 1, mentions: 1 } })] });
  await t.socket.frame({ t: 'thread_mark', conv: CONV, root: `${US}/3`, following: true });
  await t.socket.frame(event(US, 4, 40, { ref: `${US}/3`, in_thread: true, mentions: ['alice'] }));
  assert.equal(t.client.countsOf(t.conv).mentions, 2);

  const record = structuredClone(t.conv.record(100));
  const restored = new Conversation(record);
  restored.restore(record);
  assert.equal(t.client.countsOf(restored).mentions, 2);
});

test('the preview keeps an edit that has crossed a description or a page', async () => {
  const last = event(US, 3, 30, { text: 'first' });
  const edit = (seq, text) => event(US, seq, 10 * seq, { kind: 'edit', ref: `${US}/3`, text });
  const described = room({ head: `${US}:4`, last: { ...last, text: 'second' } });
  const t = await Tab.start({ conversations: [described] });
  t.client.select(CONV);
  await settle();
  await t.socket.frame(edit(5, 'third'));

  await t.socket.answer('info', described);
  assert.equal(t.conv.last.text, 'third');
  await t.socket.answer('history', { t: 'page', conv: CONV, current: true, events: [last, edit(4, 'second')] });
  assert.equal(t.conv.last.text, 'third');
});

test('an unread count outlasts an older one from a slow list', async () => {
  const t = await Tab.start({ conversations: [room({ id: 'another' })], more: true });
  t.client.directory.listMore();
  await t.socket.frame(event(US, 5, 50));
  await t.socket.answer('info', room({ head: `${US}:5`, unread: { messages: 2 } }));
  const older = room({ head: `${US}:4`, unread: { messages: 1 } });
  await t.socket.answer('list', { t: 'conversations', conversations: [older] });
  assert.equal(t.conv.counter.total.messages, 2);
});

test('the pins of the open room are listed again when the user is added back', async () => {
  const t = await Tab.start({ conversations: [room()] });
  t.client.select(CONV);
  await settle();
  await t.socket.answer('pins', { t: 'page', conv: CONV, events: [event(US, 3, 30)] });
  await t.socket.frame({ t: 'error', code: 'not_found', conv: CONV });
  await t.socket.frame(room({ head: `${US}:9` }));
  await t.socket.answer('pins', { t: 'page', conv: CONV, events: [] });
  assert.deepEqual(t.conv.pins, []);
});

test('an @here that is newer than the stored messages still counts after they are counted again', () => {
  const c = new Conversation(room({ read: `${US}:2` }));
  c.counter.hail({ ...event(US, 4, 40), isHailed: true }, c.read);
  c.countFrom([event(US, 3, 30)], 'alice');
  assert.equal(c.counter.total.mentions, 1);
});

test('a conversation that becomes active before the list reaches it gets its read mark', async () => {
  const other = room({ id: '00000000-0000-5000-8000-000000000002', last: event(US, 3, 50) });
  const unread = room({ read: `${US}:2`, unread: { messages: 1 }, last: event(US, 3, 30) });
  const t = await Tab.start({ conversations: [other, unread] });
  await t.again({ conversations: [other], more: true });
  await t.socket.frame(event(US, 4, 60));
  await t.socket.answer('info', room({ head: `${US}:4`, unread: { messages: 1 } }));
  assert.equal(t.conv.counter.total.messages, 1);

  await t.socket.frame(event(US, 5, 70));
  assert.deepEqual(t.socket.take('info'), []);
});

test('a profile that a search has changed is drawn', async () => {
  const t = await Tab.start();
  let changes = 0;
  t.client.on.changed = () => { changes++; };
  const search = t.client.profiles.find('rob');
  await t.socket.answer('find', { t: 'profiles', users: [{ user: 'bob', name: 'Robert' }] });
  await search;
  assert.deepEqual([t.client.profiles.name('bob'), changes], ['Robert', 1]);
});

test('unread threads are drawn although a later list is due', async () => {
  const t = await Tab.start({ conversations: [room()] });
  await t.socket.frame({ t: 'conversation', ...room() });
  let changes = 0;
  t.client.on.changed = () => { changes++; };
  const thread = { conv: CONV, root: `${US}/1`, following: true, unread: 2 };
  await t.socket.answer('threads', { t: 'threads', threads: [thread] });
  await settle();
  assert.deepEqual([t.client.threads.unreadOf(t.conv, thread.root), changes > 0], [2, true]);
});

test('an edit doesn’t make a reply unread that was read on another device during a reconnect', async () => {
  const t = await Tab.start({ conversations: [room()] });
  const root = `${US}/2`;
  await t.open([event(US, 2, 20), event(US, 3, 30, { ref: root, in_thread: true })]);
  await t.socket.frame({ t: 'thread_mark', conv: CONV, root, following: true, read: `${US}:2` });
  await t.again({ conversations: [room()] });
  await t.socket.answer('threads', { t: 'threads', threads: [] });

  await t.socket.frame(event(US, 4, 40, { kind: 'edit', ref: `${US}/3`, thread: root, text: 'new' }));
  await t.time.pass(500);
  await t.socket.answer('thread', { t: 'thread', conv: CONV, root, following: true, read: `${US}:3` });
  await settle();
  assert.equal(t.client.threads.unreadOf(t.conv, root), 0);
});

test('a reply is unread if the head has overtaken its thread’s count', async () => {
  const t = await Tab.start({ conversations: [room({ head: `${US}:5` })] });
  const last = { id: `${US}/4`, from: 'bob', ts: 40 };
  const thread = { conv: CONV, root: `${US}/1`, following: true, unread: 1, unread_in_thread: 1, last_reply: last };
  await t.socket.answer('threads', { t: 'threads', threads: [thread] });
  await settle();
  await t.socket.frame(event(US, 5, 50, { ref: thread.root, in_thread: true }));
  assert.equal(t.client.threads.unreadOf(t.conv, thread.root), 2);
});

test('an edit in a slow page doesn’t bring back a deleted preview', () => {
  const c = new Conversation(room({ head: `${US}:5`, last: event(US, 3, 30, { text: undefined }) }));
  c.updateLast(event(US, 4, 40, { kind: 'edit', ref: `${US}/3`, text: 'secret' }));
  assert.equal(c.last.text, undefined);
});

test('the list goes on after its last conversation is deleted', async () => {
  const [deleted, later] = [2, 3].map((n) => room({ id: `00000000-0000-5000-8000-00000000000${n}` }));
  const t = await Tab.start({ conversations: [deleted], more: true });
  const listing = t.client.directory.listMore();
  await t.socket.answer('list', { t: 'error', code: 'not_found', message: 'no such conversation' });
  await t.socket.answer('list', { t: 'conversations', conversations: [later] });
  await listing;
  assert.ok(t.client.get(later.id));
});

test('a thread’s count is requested again if it predates the room’s mark and a faster count', async () => {
  const t = await Tab.start({ conversations: [room({ head: `${US}:4` })] });
  const root = `${US}/1`;
  const thread = { t: 'thread', conv: CONV, root, following: true, last_reply: { id: `${US}/4`, from: 'bob', ts: 40 } };
  await t.socket.frame({ t: 'mark', conv: CONV, from: t.client.me, upto: `${US}:4` });
  t.client.threads.onPage(t.conv, [], [thread]);
  t.client.threads.onPage(t.conv, [], [{ ...thread, unread: 1, unread_in_room: 1 }]);

  await t.time.pass(500);
  await t.socket.answer('thread', thread);
  await settle();
  assert.equal(t.client.threads.unreadOf(t.conv, root), 0);
});

test('a room’s count is requested again if a read mark from another device has overtaken it', async () => {
  const t = await Tab.start({ conversations: [room({ id: 'another' })], more: true });
  t.client.directory.listMore();
  await t.socket.frame(room());
  await t.socket.frame({ t: 'mark', conv: CONV, from: t.client.me, upto: `${US}:4` });
  const older = room({ head: `${US}:5`, unread: { messages: 2 } });
  await t.socket.answer('list', { t: 'conversations', conversations: [older] });

  await t.socket.answer('info', room({ head: `${US}:5`, read: `${US}:4`, unread: { messages: 1 } }));
  assert.equal(t.conv.counter.total.messages, 1);
});

test('a reply that is sent and deleted while its thread’s count is under way is not unread', async () => {
  const t = await Tab.start({ conversations: [room({ head: `${US}:4` })] });
  const root = `${US}/1`;
  const last = { id: `${US}/4`, from: 'bob', ts: 40 };
  const thread = { conv: CONV, root, following: true, unread: 1, unread_in_thread: 1, last_reply: last };
  await t.socket.frame(event(US, 5, 50, { ref: root, in_thread: true }));
  await t.socket.frame(event(US, 6, 60, { kind: 'delete', ref: `${US}/5`, thread: root, text: undefined }));
  await t.socket.answer('threads', { t: 'threads', threads: [thread] });
  await settle();
  assert.equal(t.client.threads.unreadOf(t.conv, root), 1);
});
