import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as Cursor from '../../client/js/cursor.mjs';
import { compare, idOf, Log } from '../static/js/state/log.mjs';
import { event } from './fake.mjs';

const ids = (log) => log.events.map(idOf);

function paged(events = [], more = false, head = '') {
  const log = new Log(head);
  log.ask();
  log.page(events, more);
  return log;
}

test('a cursor reads and writes in the protocol’s form', () => {
  for (const text of ['', 'a.1:7', 'eu-west.k3f9:4,eu.k3f9:5,us-east.k3f9ab:17']) assert.equal(Cursor.format(Cursor.parse(text)), text);
  assert.equal(Cursor.format(new Map([['eu.k', 5], ['eu-west.k', 4]])), 'eu-west.k:4,eu.k:5', 'sorted by origin, not by pair');
  const a = Cursor.parse('a.1:3,b.1:5');
  assert.deepEqual(['b.1:5', 'a.1:4', 'c.1:1', ''].map((b) => Cursor.covers(a, Cursor.parse(b))), [true, false, false, true]);
  assert.equal(Cursor.format(Cursor.max(a, Cursor.parse('a.1:4,b.1:2,c.1:1'))), 'a.1:4,b.1:5,c.1:1');
});

test('events stand in (ts, n, origin) order, however they arrive', () => {
  const events = [event('a', 1, 10), event('b', 1, 10), event('a', 2, 10, { n: 1 }), event('c', 1, 11), event('a', 3, 12)];
  for (const order of [[0, 1, 2, 3, 4], [3, 1, 0, 2, 4], [0, 2, 4, 1, 3], [1, 3, 0, 2, 4]]) { // each keeps each origin's own
    const log = paged();
    for (const i of order) assert.ok(log.deliver(events[i]));
    assert.deepEqual(ids(log), ['a/1', 'b/1', 'a/2', 'c/1', 'a/3']);
    assert.equal(Cursor.format(log.cursor), 'a:3,b:1,c:1');
  }
});

test('one that is missing is noticed, and one told twice is held once', () => {
  const log = paged([event('a', 1, 1)], false, 'a:1');
  assert.equal(log.deliver(event('a', 3, 3)), false);
  assert.equal(log.deliver(event('a', 2, 2)), true);
  log.put(event('a', 2, 2, { took: 5 }));
  assert.deepEqual(ids(log), ['a/1', 'a/2']);
  assert.equal(log.events[1].took, 5);
});

test('an own event shown before its delivery moves no cursor', () => {
  const log = paged();
  log.put(event('a', 1, 1));
  assert.equal(Cursor.format(log.cursor), '');
  assert.equal(log.deliver(event('a', 1, 1)), true);
  assert.deepEqual([ids(log), Cursor.format(log.cursor)], [['a/1'], 'a:1']);
});

test('a conversation that nobody looks at holds its cursor alone', () => {
  const log = new Log('a:4');
  for (let seq = 5; seq <= 500; seq++) log.deliver(event('a', seq, seq));
  assert.deepEqual([log.events.length, Cursor.format(log.cursor)], [0, 'a:500']);
});

test('trimming leaves a place to page from', () => {
  const log = paged(Array.from({ length: 10 }, (_, i) => event('a', i + 1, i)));
  log.trim(4);
  assert.deepEqual([ids(log), log.more], [['a/7', 'a/8', 'a/9', 'a/10'], true]);
});

// random gives the same numbers for the same seed.
function random(seed) {
  let state = seed;
  return (n) => {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
}

// Three regions say things, and each origin's are delivered in order, some late. Pages are read
// from what is there when they are asked for, or up to when they arrive.
test('nothing is missing between the first event held and the last, whatever arrives when', () => {
  for (let seed = 1; seed <= 500; seed++) {
    const next = random(seed);
    const said = []; // in the order of delivery
    const seqs = new Map();
    const log = new Log('');
    let page = null;
    const read = () => {
      const sorted = [...said].sort(compare);
      const upto = page.before ? sorted.findIndex((e) => idOf(e) === page.before) : sorted.length;
      const from = Math.max(0, upto - 4);
      page.answer ??= [sorted.slice(from, upto).map((e) => ({ ...e })), from > 0];
    };
    for (let step = 0; step < 80; step++) {
      const what = next(7);
      if (what < 3) {
        const origin = 'abc'[next(3)];
        const seq = (seqs.get(origin) ?? 0) + 1;
        const before = said.findLast((e) => e.origin === origin)?.ts ?? 0;
        seqs.set(origin, seq);
        said.push(event(origin, seq, Math.max(before + 1, step * 10 - next(300))));
        assert.ok(log.deliver({ ...said.at(-1) }));
      } else if (what === 3 && !page && (!log.loaded || log.more)) {
        page = { before: log.loaded ? idOf(log.events[0]) : null };
        if (!log.loaded) log.ask();
      } else if (what === 4 && page) {
        read();
      } else if (what === 6 && !page) {
        log.trim(1 + next(5));
      } else if (what === 5 && page) {
        read();
        log.page(...page.answer);
        page = null;
      }
      if (!log.loaded) continue;
      const all = [...said].sort(compare).map(idOf);
      const want = log.more ? all.slice(all.indexOf(idOf(log.events[0]))) : all;
      assert.deepEqual(ids(log), want, `seed ${seed}, step ${step}`);
    }
  }
});

test('the events before those held are known for each origin', () => {
  const log = new Log('u:3,v:1');
  log.ask();
  log.page([event('u', 2, 20), event('v', 1, 25), event('u', 3, 30)], true);
  assert.deepEqual([...log.start], [['u', 1], ['v', 0]]);
  log.deliver(event('w', 1, 5));
  assert.deepEqual([...log.start], [['u', 1], ['v', 0], ['w', 1]], 'an origin of which nothing is held');
  log.more = false;
  assert.deepEqual([...log.start], []);
});

test('who scrolls far back and returns misses nothing', async () => {
  const log = new Log('u:9,v:1');
  log.ask();
  log.page([2, 3, 4, 5, 6, 7, 8, 9].map((n) => event('u', n, n * 10)), true);
  log.drop(3);
  assert.deepEqual([log.events.map((e) => e.seq), [...log.end]], [[2, 3, 4], [['u', 4], ['v', 1]]]);
  log.deliver(event('u', 10, 100));
  assert.equal(log.events.length, 3, 'what is said meanwhile is in history');
  log.next([event('u', 5, 50), event('u', 6, 60)], true);
  const page = Promise.resolve([7, 8, 9, 10].map((n) => event('u', n, n * 10)));
  const taken = log.during(page, (events, crossed) => log.next(events, false, crossed));
  log.deliver(event('u', 11, 110)); // crosses the page
  await taken;
  assert.deepEqual([log.events.map((e) => e.seq), log.ahead], [[2, 3, 4, 5, 6, 7, 8, 9, 10, 11], false]);
  log.deliver(event('u', 12, 120));
  assert.equal(log.events.at(-1).seq, 12);
});

test('a reference follows paged and live dups, without a scan of the held events', () => {
  let reads = 0;
  const original = { ...event('a', 1, 1), get kind() { reads++; return 'message'; } };
  const log = paged([original, event('b', 1, 2, { kind: 'dup', ref: 'a/1' })], false, 'a:1,b:1');
  log.deliver(event('c', 1, 3, { kind: 'dup', ref: 'b/1' }));

  reads = 0;
  const reply = event('c', 2, 4, { ref: 'c/1', thread: 'b/1' });
  log.deliver(reply);
  assert.deepEqual([reply.ref, reply.thread, reads], ['a/1', 'a/1', 0]);
});
