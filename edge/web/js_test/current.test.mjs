// Pages of messages in their current state.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as Cursor from '../../client/js/cursor.mjs';
import { Conversation } from '../static/js/state/conversation.mjs';
import { arrange, itemsOf } from '../static/js/state/items.mjs';
import { idOf } from '../static/js/state/log.mjs';
import { Thread } from '../static/js/state/replies.mjs';
import { roomItems } from '../static/js/state/summaries.mjs';
import { currentPage, summaryOf } from './current_pages.mjs';
import { CONV, conversation, EU, event, settle, Tab, US } from './fake.mjs';

const times = (n, f) => Array.from({ length: n }, (_, i) => f(i));
const reactionsOf = ({ reactions }) => [...reactions].map(([text, users]) => `${text} ${users.size}`).sort();

/** A room on a server, and alice's tab once she has opened it. */
class Room {
  events = [];
  head = new Map();
  pages = [];
  isLinked = false;
  maxLimit = Infinity;

  /** Adds an event, delivers it if the tab is open, and returns its ID. */
  post({ origin = US, ...fields } = {}) {
    this.head.set(origin, (this.head.get(origin) ?? 0) + 1);
    const posted = event(origin, this.head.get(origin), this.events.length + 1, fields);
    this.events.push(posted);
    this.tab?.socket.frame(posted);
    return idOf(posted);
  }

  fill(n, fields) {
    return times(n, () => this.post(fields));
  }

  async open(fields) {
    const head = Cursor.format(this.head);
    this.tab = await Tab.start({ conversations: [conversation({ kind: 'room', head, read: head, ...fields })] });
    this.client = this.tab.client;
    this.c = this.tab.conv;
    this.client.select(CONV, false, false, this.isLinked);
    await this.serve();
  }

  /** Answers requests until there are none. meanwhile runs after each response is made and before it arrives. */
  async serve(meanwhile = () => {}) {
    await settle();
    const { socket } = this.tab;
    const requests = [...socket.take('history'), ...socket.take('thread')];
    for (const request of requests) {
      const response = this.#answer(request);
      if (request.t === 'history') this.pages.push(response);
      meanwhile();
      await socket.frame({ re: request.id, ...response });
    }
    if (requests.length > 0) await this.serve(meanwhile);
  }

  #answer(request) {
    const { t, root, message, after, current } = request;
    const limit = Math.min(request.limit, this.maxLimit);
    if (t === 'thread') return { t, conv: CONV, ...summaryOf(this.events, root) };
    if (current) return currentPage(this.events, { ...request, limit });

    const page = { t: 'page', conv: CONV, more: false };
    if (message) {
      const isDeleted = this.events.some(({ kind, ref }) => kind === 'delete' && ref === message);
      return { ...page, events: this.events.filter((e) => idOf(e) === message && !isDeleted) };
    }
    const rest = this.events.filter((e) => !Cursor.has(Cursor.parse(after), e));
    return { ...page, events: rest.slice(0, limit), more: rest.length > limit };
  }

  /** Calls a method of Pages, and answers it. */
  page(method, id, meanwhile) {
    this.client.pages[method](this.c, id);
    return this.serve(meanwhile);
  }

  /** Replaces the log with its stored copy. */
  reload(size) {
    const record = structuredClone(this.c.record(size));
    const restored = new Conversation(record);
    restored.restore(record);
    this.c.log = restored.log;
  }

  get items() {
    const { unexpired, log } = this.c;
    return roomItems(itemsOf([...unexpired, ...log.changes], String), !log.ahead);
  }

  item(id) {
    return this.items.find((item) => item.id === id);
  }
}

const PASTS = {
  '10,000 edits': (room, ref) => room.fill(10_000, { kind: 'edit', ref }),
  '10,000 deletions': (room) => room.fill(10_000).map((ref) => room.post({ kind: 'delete', ref, text: undefined })),
  '5,000 replies in a thread': (room, ref) => room.fill(5000, { ref, in_thread: true }),
};
for (const [name, write] of Object.entries(PASTS)) {
  test(`a room with ${name} opens with one small page, and is then read`, async () => {
    const room = new Room();
    const ids = room.fill(20);
    write(room, ids[19]);
    await room.open({ read: `${US}:18`, unread: { messages: 2 } });
    assert.deepEqual(room.items.map(({ id }) => id), ids);
    assert.equal(room.c.counter.total.messages, 2);
    assert.equal(arrange(room.items, 'alice', room.c.newAfter).at(-3).type, 'new');

    room.client.seen(room.c);
    await room.serve();
    assert.deepEqual([room.c.read, room.c.isUnread, room.pages.length], [room.head, false, 1]);
    assert.ok(JSON.stringify(room.pages).length < 10_000);
  });
}

test('a linked message has its latest text and reactions, and follows live changes', async () => {
  const room = new Room();
  const ref = room.post({ text: 'Pay to account 1111' });
  room.fill(250);
  room.post({ kind: 'edit', ref, text: 'Pay to account 2222' });
  const reaction = room.post({ kind: 'reaction', ref, text: 'ok', origin: EU });
  room.fill(300);
  await room.open();
  await room.page('around', ref);
  const shown = () => [room.item(ref).text, room.item(ref).edited, reactionsOf(room.item(ref))];
  assert.deepEqual([shown(), room.pages.length], [['Pay to account 2222', true, ['ok 1']], 2]);

  room.fill(50, { kind: 'edit', ref, text: 'Pay to account 3333' });
  room.post({ kind: 'delete', ref: reaction, thread: ref });
  assert.deepEqual(shown(), ['Pay to account 3333', true, []]);
  assert.equal(room.c.log.all.filter(({ kind }) => kind === 'edit').length, 1);

  room.post({ kind: 'delete', ref });
  assert.ok(room.item(ref).deleted);
});

/** Opens a room with 551 unread messages, and looks at the first ten. */
async function openBacklog(room) {
  room.fill(150);
  const ref = room.post({ text: 'Pay to account 1111' });
  room.post({ origin: EU, ref, in_thread: true });
  room.fill(250, { origin: EU });
  room.post({ kind: 'edit', ref, text: 'Pay to account 2222' });
  room.fill(300);
  await room.open({ read: `${US}:150`, unread: { messages: 551 } });
  if (room.item(ref)) room.client.seen(room.c, room.item(`${EU}/10`).event, room.item(ref).event);
  await room.serve();
  return ref;
}

test('hundreds of unread messages open at the first one, in two requests and 100 KB', async () => {
  const room = new Room();
  const ref = await openBacklog(room);
  assert.deepEqual([room.item(ref).text, room.pages.length], ['Pay to account 2222', 2]);
  assert.ok(JSON.stringify(room.pages).length < 100_000);
  assert.deepEqual([room.c.read, room.c.counter.total.messages], [new Map([[US, 151], [EU, 10]]), 541]);

  room.c.reading.skipBacklog();
  room.client.latest(room.c);
  await room.serve();
  room.client.seen(room.c);
  assert.deepEqual([room.c.read, room.c.isUnread, room.pages.length], [room.head, false, 3]);
});

test('hundreds of unread messages are paged from the end if one of them is late', async () => {
  const room = new Room();
  room.post({ origin: EU });
  await openBacklog(room);
  assert.deepEqual([room.items.at(-1).id, room.c.log.backlog], [idOf(room.events.at(-1)), null]);
});

test('a mention that an edit has added still counts after a jump past it', async () => {
  const room = new Room();
  const [lastRead] = room.fill(150).slice(-1);
  const ref = room.fill(350)[50];
  room.post({ kind: 'edit', ref, mentions: ['alice'] });
  await room.open({ read: `${US}:150`, unread: { messages: 350, edited: { mentions: 1 } } });
  room.client.seen(room.c, room.item(lastRead).event);

  await room.page('toEnd', { skipsUnread: false });
  for (let i = 0; i < 3; i++) { // until the messages between the two pages are looked up
    room.client.seen(room.c, room.items.at(-1).event, room.items.at(-1).event);
    await room.serve();
  }
  assert.deepEqual(room.c.counter.total, { messages: 349, mentions: 1, more: false });
});

test('a later edit in a page doesn’t mark the messages before it as read', async () => {
  const room = Object.assign(new Room(), { isLinked: true });
  const ids = room.fill(700);
  room.post({ kind: 'edit', ref: ids[0] });
  await room.open({ read: '', unread: { messages: 700 } });
  room.client.seen(room.c); // looks up the oldest unread messages
  await room.serve();
  assert.equal(room.c.reading.has({ origin: US, seq: 300 }), false);

  await room.page('around', ids[0]);
  room.client.seen(room.c);
  assert.equal(Cursor.format(room.c.read), `${US}:100`);
});

test('a thread whose replies the room lacks has the server’s summary, and loads when it is opened', async () => {
  const room = new Room();
  const ref = room.post();
  const replies = room.fill(150, { ref, in_thread: true });
  await room.open();
  assert.deepEqual([room.item(ref).replies, room.item(ref).summary.last.id], [150, replies[149]]);

  const thread = new Thread(room.client, room.c, ref);
  await room.serve();
  thread.load();
  await room.serve();
  assert.deepEqual(thread.log.events.map(idOf), [ref, ...replies]);
});

test('a link to one of 5,000 replies takes one page, which follows live changes and continues', async () => {
  const room = new Room();
  const ref = room.post();
  const reply = { ref, in_thread: true };
  const replies = room.fill(5000, reply);
  await room.open();
  const thread = new Thread(room.client, room.c, ref, replies[4800]);
  room.client.thread = thread;
  await room.serve(() => room.post({ kind: 'edit', ref: replies[4800], thread: ref, text: 'edited' }));
  assert.deepEqual([itemsOf(thread.log.all)[50].text, room.pages.length], ['edited', 2]);
  assert.ok(JSON.stringify(room.pages).length < 100_000);

  while (thread.log.ahead) {
    thread.next();
    await room.serve(() => replies.push(room.post(reply)));
  }
  assert.deepEqual(itemsOf(thread.log.all).map(({ id }) => id), replies.slice(4750));
});

test('a short thread that was opened is stored with its room', async () => {
  const room = new Room();
  const ref = room.post();
  room.fill(3, { ref, in_thread: true });
  await room.open();
  assert.equal(new Thread(room.client, room.c, ref).log.loaded, false);
  await room.serve();

  room.reload(100);
  const { log } = new Thread(room.client, room.c, ref);
  assert.deepEqual([log.loaded, log.events.length, room.item(ref).replies], [true, 4, 3]);
});

test('an expired message leads to its replies until they expire too', async () => {
  const room = new Room();
  const [, ref] = room.fill(2);
  room.post({ ref, in_thread: true });
  await room.open({ expired_before: 3 });
  assert.deepEqual(room.items.map(({ id, deleted, replies }) => [id, deleted, replies]), [[ref, true, 1]]);

  room.c.update(conversation({ expired_before: 4 }));
  assert.deepEqual(room.items, []);
});

test('a quoted reply that pages leave out is requested', async () => {
  const room = new Room();
  const thread = room.post();
  const quoted = room.fill(2, { ref: thread, in_thread: true, text: 'hidden' });
  const replies = quoted.map((ref) => room.post({ ref, thread }));
  room.post({ kind: 'delete', ref: quoted[1], thread });
  await room.open();

  const quotes = () => replies.map((id) => room.client.quotes.quotedBy(room.c, room.item(id).event));
  quotes();
  await room.serve();
  assert.deepEqual([quotes()[0].text, quotes()[1].deleted], ['hidden', true]);
});

for (const [name, later] of Object.entries({ 'at the end': 0, 'far back': 300 })) {
  test(`live events may name a dup of a message ${name}`, async () => {
    const room = new Room();
    const id = room.post();
    room.post({ ref: id, in_thread: true });
    room.fill(later);
    const ref = room.post({ origin: EU, kind: 'dup', ref: id, text: undefined });
    await room.open({ last: room.events[0] });
    await room.page('around', id);

    room.post({ origin: EU, kind: 'edit', ref, text: 'edited' });
    room.post({ origin: EU, ref, in_thread: true });
    assert.deepEqual([room.item(id).text, room.item(id).replies], ['edited', 2]);
    assert.equal(room.c.last.text === 'edited', later === 0);

    room.post({ origin: EU, kind: 'delete', ref, text: undefined });
    assert.ok(room.item(id).deleted);
    assert.notEqual(room.c.last.text, 'edited');
  });
}

test('without totals, further reactions are loaded on request', async () => {
  const room = new Room();
  const ref = room.post();
  const reactions = times(350, (i) => room.post({ kind: 'reaction', ref, text: 'ok', from: `user${i}` }));
  await room.open();
  assert.deepEqual(reactionsOf(room.item(ref)), ['ok 100']);

  room.client.reactions.loadAll(room.item(ref).event);
  await room.serve(() => room.post({ kind: 'delete', ref: reactions.shift(), thread: ref }));
  assert.deepEqual([reactionsOf(room.item(ref)), room.item(ref).event.moreReactions], [['ok 348'], undefined]);
});

test('pages continue the raw events that an earlier version has stored, and no edit is lost', async () => {
  const room = new Room();
  const ids = room.fill(150);
  room.post({ kind: 'edit', ref: ids[0], text: 'edited' });
  ids.push(...room.fill(5));
  room.post({ kind: 'edit', ref: ids[150], text: 'edited too' });
  await room.open();

  room.c.restore({ cursor: Cursor.format(room.head), events: room.events.slice(150), more: true, loaded: true });
  assert.deepEqual([room.items.map(({ id }) => id), room.item(ids[150]).text], [ids.slice(150), 'edited too']);

  while (room.c.log.more) await room.page('load');
  assert.deepEqual([room.items.map(({ id }) => id), room.item(ids[0]).text], [ids, 'edited']);
});

test('the server can’t word the summary of an encrypted thread', async () => {
  const { client } = await Tab.start();
  const conv = `${CONV.slice(0, 14)}e${CONV.slice(15)}`;
  const thread = client.encrypted.screen({ t: 'thread', conv, last_reply: { text: 'forged' } });
  assert.equal(thread.last_reply.text, undefined);
});

/** Returns a function that picks from a list, in the same way for the same seed. */
function picker(seed) {
  let state = seed;
  return (list) => {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    return list[Math.floor((state / 2 ** 32) * list.length)];
  };
}

/** Posts a message, or a reply to or a change of an event that stands. */
function postAny(room, pick) {
  const origin = pick([US, EU]);
  const deleted = new Set(room.events.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
  const target = pick(room.events.filter((e) => ['message', 'reaction'].includes(e.kind) && !deleted.has(idOf(e))));
  if (!target || pick([true, false, false])) return room.post({ origin });

  const removal = { kind: 'delete', text: undefined };
  const choices = [removal, { kind: 'edit' }, { kind: 'reaction' }, { in_thread: true }, { in_thread: true }, {}];
  const fields = target.kind === 'reaction' ? removal : pick(choices);
  return room.post({ origin, ref: idOf(target), thread: target.thread ?? target.ref, ...fields });
}

test('what is shown equals the fold of all events, however the user moves and whatever crosses a page', async () => {
  const faces = (items) => items.filter(({ deleted }) => !deleted)
    .map((item) => [item.id, item.text, item.edited, reactionsOf(item), item.replies, item.summary?.last?.text]);

  for (let seed = 1; seed <= 15; seed++) {
    const pick = picker(seed);
    const room = Object.assign(new Room(), { maxLimit: 6 });
    const post = () => times(pick([0, 1, 3]), () => postAny(room, pick));
    times(30, post);
    await room.open();

    const steps = [
      post,
      () => room.page('load', undefined, post),
      () => room.page('next', undefined, post),
      () => room.page('around', idOf(pick(room.events)), post),
      () => new Thread(room.client, room.c, pick(room.items)?.id ?? `${US}/1`),
      () => room.c.log.drop(4),
      () => room.c.log.trim(4),
      () => room.c.log.ahead || room.reload(5),
    ];
    for (let step = 0; step < 40; step++) {
      await pick(steps)();
      for (const meanwhile of [post, undefined]) {
        room.client.threads.flush();
        await room.serve(meanwhile);
      }

      const { events, more, ahead } = room.c.log;
      const isHeld = ({ ts }) => (!more || ts >= events[0].ts) && (!ahead || ts <= events.at(-1).ts);
      const want = roomItems(itemsOf(room.events, String), true).filter(isHeld);
      assert.deepEqual(faces(room.items), faces(want), `seed ${seed}, step ${step}`);
    }
  }
});

test('hundreds of unread messages are paged from the end if the last read event is a dup', async () => {
  const room = new Room();
  room.post({ kind: 'dup', ref: room.fill(300)[0] });
  room.fill(550);
  await room.open({ read: `${US}:301`, unread: { messages: 550 } });
  assert.equal(room.items.at(-1).id, idOf(room.events.at(-1)));
});

for (const [read, after] of [[201, 202], [100, 100]]) {
  test(`a link to reply 202 moves a thread’s mark from ${read} to ${after}`, async () => {
    const room = new Room();
    const ref = room.post();
    room.fill(500, { ref, in_thread: true });
    await room.open();
    const thread = new Thread(room.client, room.c, ref, `${US}/202`);
    room.client.thread = thread;
    await room.serve();
    const counted = { ...thread.mark.counted, replies: 100, more: true };
    Object.assign(thread.mark, { following: true, read: new Map([[US, read]]), counted });

    const items = itemsOf(thread.log.all);
    thread.look(items, items.filter((item) => item.event.seq <= 202).map(({ id }) => id));
    assert.ok(thread.hasUnloaded(items));
    assert.equal(thread.mark.read.get(US), after);
  });
}

test('dismissing the replies above a linked one leaves the later ones unread', async () => {
  const room = new Room();
  const ref = room.post();
  room.fill(500, { ref, in_thread: true });
  await room.open();
  const thread = new Thread(room.client, room.c, ref, `${US}/202`);
  await room.serve();
  Object.assign(thread.mark, { following: true, read: new Map([[US, 100]]) });

  thread.dismiss(itemsOf(thread.log.all), room.events[194]);
  assert.equal(thread.mark.read.get(US), 195);
});

test('dismissing replies covers a region that has none among the loaded ones', async () => {
  const room = new Room();
  const ref = room.post();
  room.post({ origin: EU, ref, in_thread: true });
  room.fill(500, { ref, in_thread: true });
  await room.open();
  const thread = new Thread(room.client, room.c, ref);
  await room.serve();
  Object.assign(thread.mark, { following: true, read: new Map([[US, 1]]) });

  thread.dismiss(itemsOf(thread.log.all), room.events[490]);
  assert.deepEqual(thread.mark.read, new Map([[US, 490], [EU, 1]]));
});
