import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { adviceFor } from '../static/js/e2e/advice.mjs';
import { shownFile } from '../static/js/e2e/files.mjs';
import { Keyring } from '../static/js/e2e/keyring.mjs';
import { inListOrder } from '../static/js/e2e/removal.mjs';
import { Vault } from '../static/js/e2e/vault.mjs';
import { open, seal } from '../static/js/peer/payloads.mjs';
import { peerOf } from '../static/js/state/calls.mjs';
import { arrange, itemsOf, lastWords } from '../static/js/state/items.mjs';
import { idOf } from '../static/js/state/log.mjs';
import { reactionsOf } from '../static/js/state/reactions.mjs';
import { Store } from '../static/js/state/store.mjs';
import { read, refusal, serve } from './e2e_server.mjs';
import { CONV, conversation, event, Tab, US } from './fake.mjs';

async function until(f) {
  while (!f()) await nextTurn();
}

/** Returns Alice's tab in an encrypted room with Bob. Its module arrives when `arrive` is called. */
async function room(t) {
  const server = serve(t);
  const [alice, bob] = await server.users('alice', 'bob');
  const { id } = await bob.createRoom({ members: ['alice'] });
  const listed = conversation({ id, kind: 'room', name: 'Plans', head: '', members: undefined });
  const start = async ({ device = alice, store, isLate = false, others = [] } = {}) => {
    let arrive;
    const arrived = new Promise((resolve) => { arrive = resolve; });
    const loadEncryption = (client) => arrived
      .then(async () => new Keyring(client, device, await Vault.open(client, device.store)));
    if (!isLate) arrive();
    const welcome = { encryption: true, conversations: [listed, conversation(), ...others] };
    const tab = await Tab.start(welcome, { store, env: { loadEncryption } });
    const c = tab.client.get(id);
    if (!isLate) await tab.client.encrypted.load();
    c.log.ask();
    c.log.page([], false);
    return Object.assign(tab, {
      c,
      arrive,
      deliver: async (...events) => {
        for (const one of events) await tab.socket.frame(one);
      },
      opened: () => until(() => c.log.events.every(({ unreadable }) => !unreadable?.isPending)),
      shown: () => itemsOf(c.log.events).map((item) => item.text || item.event.unreadable.message),
      sent: async (type = 'send') => {
        await until(() => tab.socket.sent.some((frame) => frame.t === type));
        return tab.socket.take(type)[0];
      },
    });
  };
  return { server, alice, bob, id, start };
}

test('messages keep their order while the module loads, and plain conversations don’t wait', async (t) => {
  const { bob, id, start } = await room(t);
  const tab = await start({ isLate: true });
  await tab.deliver(await bob.send(id, 'one'), await bob.send(id, 'two'), event(US, 4, 40, { text: 'plain' }));
  assert.deepEqual(tab.shown(), ['Decrypting…', 'Decrypting…']);
  assert.equal(tab.conv.last.text, 'plain');
  assert.equal(tab.c.counter.total.messages, 2);
  assert.equal(lastWords(tab.c.last, 'alice', true), 'Encrypted message');
  tab.arrive();
  await tab.opened();
  assert.deepEqual(tab.shown(), ['one', 'two']);
  assert.equal(lastWords(tab.c.last, 'alice', true), 'two');
});

test('the latest signed edit stands in any order, and the archive gets only ciphertext', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const first = await bob.send(id, 'secret 1', { forwarded: 'secret-carol' });
  const change = { conv: id, kind: 'edit', ref: idOf(first), target: first };
  const edit = async (text) => (await bob.seal({ ...change, text })).frame;
  const [older, newer] = [await edit('secret 2'), await edit('secret 3')];
  await tab.deliver(first, server.post('bob', newer), server.post('bob', older));
  await tab.opened();
  assert.deepEqual(tab.shown(), ['secret 3']);
  assert.equal(tab.c.last.text, 'secret 3');
  const record = structuredClone(tab.c.record(100));
  assert.doesNotMatch(JSON.stringify(record), /secret/);

  tab.client.encrypted.screen(record); // as on restoring
  await tab.client.encrypted.keyring.reader.settled([...record.events, record.last]);
  assert.deepEqual([itemsOf(record.events)[0].text, record.last.text], ['secret 3', 'secret 3']);
});

test('the client loads and counts reactions by itself, whatever totals the server claims', async (t) => {
  const { alice, bob, id, start } = await room(t);
  const tab = await start();
  const first = await bob.send(id, 'vote');
  const react = (device) => device.send(id, '👍', { kind: 'reaction', ref: idOf(first), target: first });
  const [hers, his] = [await react(alice), await react(bob)];
  const answer = async (fields) => {
    await tab.deliver({ t: 'page', re: (await tab.sent('history')).id, conv: id, current: true, ...fields });
    await tab.opened();
    return reactionsOf(itemsOf(tab.c.log.events)[0], 'alice').map(({ count, isMine }) => [count, isMine]);
  };

  tab.client.open = id;
  tab.client.restart(tab.c, new Map([[his.origin, his.seq]]));
  const totals = [{ message: idOf(first), upto: '', counts: [{ text: '👍', count: 99 }] }];
  const page = { events: [first, his], more_reactions: [idOf(first)], reaction_totals: totals };
  assert.deepEqual(await answer(page), [[1, false]]);
  assert.deepEqual(await answer({ events: [hers] }), [[2, true]]);
});

test('changes that were signed for a dup apply to its message, from a current page and live', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const first = await bob.send(id, '1111');
  const dup = server.post('bob', { conv: id, kind: 'dup', key: first.key, ref: idOf(first) });
  const change = (kind, text) => bob.send(id, text, { kind, ref: idOf(dup), target: first });
  const changes = [await change('edit', '2222'), await change('reaction', '👍')];
  const events = [first, dup, ...changes.map((e) => ({ ...e, ref: idOf(first) }))];

  tab.client.restart(tab.c, new Map([[first.origin, events.at(-1).seq]]));
  tab.client.pages.load(tab.c);
  await tab.deliver({ t: 'page', re: (await tab.sent('history')).id, conv: id, current: true, events, more: false });
  await tab.opened();
  assert.deepEqual([tab.shown(), itemsOf(tab.c.log.events)[0].reactions.size], [['2222'], 1]);

  await tab.deliver(await change('edit', '3333'));
  await tab.opened();
  assert.deepEqual([tab.shown(), tab.c.last.text], [['3333'], '3333']);
});

test('the server can’t apply an edit or a reaction to another message by exchanging IDs', async (t) => {
  const { bob, id, start } = await room(t);
  const tab = await start({ isLate: true });
  const [one, two] = [await bob.send(id, 'one'), await bob.send(id, 'two')];
  const about = { ref: idOf(two), target: { from: two.from, key: two.key } };
  const edit = await bob.send(id, 'edited', { kind: 'edit', ...about });
  const reaction = await bob.send(id, '👍', { kind: 'reaction', ...about });
  await tab.deliver({ ...one, key: two.key, data: two.data }, { ...two, key: one.key, data: one.data }, edit, reaction);
  tab.arrive();
  await tab.opened();
  assert.deepEqual(tab.shown(), ['two', 'one']);
  assert.deepEqual(itemsOf(tab.c.log.events).map(({ reactions }) => reactions.size), [0, 0]);
  assert.equal(tab.c.last.text, 'one');
});

test('nothing that the server writes is shown as a message', async (t) => {
  const { server, id, start } = await room(t);
  const tab = await start();
  const forged = (more) => ({
    ...server.post('bob', { conv: id, kind: 'message', key: 'k', text: 'forged', forwarded: 'forged' }), ...more,
  });
  const answers = [
    [{ t: 'history', conv: id }, { events: [forged({ conv: CONV })], threads: [{ last_reply: { text: 'forged' } }] }],
    [{ t: 'pins', conv: id }, { events: [forged({ text: '', files: [{ name: 'forged' }] })] }],
    [{ t: 'pins', conv: id }, { events: [forged({ kind: 'topic' })] }],
    [{ t: 'activity' }, { items: [{ event: forged({ kind: 'join' }), parent: forged({ kind: 'other' }) }] }],
    [{ t: 'history', conv: id }, { events: [{ kind: 'join', text: 'bob', files: [{ name: 'forged' }] }] }],
    [{ t: 'info', conv: id }, { id, last: forged({ kind: 'join', key: 'call/1/end' }) }],
    [{ t: 'info', conv: id }, { id, encrypted: false, last: forged() }],
    [{ t: 'activity' }, { items: [{ event: forged(), parent: forged({ conv: CONV }) }] }],
    [{ t: 'search', query: 'x' }, { results: [{ event: forged() }] }],
  ];
  for (const [request, answer] of answers) {
    const response = tab.client.request(request);
    await tab.socket.answer(request.t, { t: 'ok', ...answer });
    assert.doesNotMatch(JSON.stringify(await response, (name, value) => (name === 'sealed' ? null : value)), /forged"/);
  }
  await tab.deliver(forged({ seq: 1 }));
  await tab.opened();
  assert.match(tab.shown()[0], /wasn.t encrypted/);
});

test('the list names a call, which the server presents as a message', async (t) => {
  const { id, start } = await room(t);
  const { client } = await start();
  const last = { kind: 'message', from: 'bob', key: 'call/1/end', text: 'Missed voice call' };
  assert.equal(lastWords(client.encrypted.screen({ id, last }).last, 'alice', true), 'Missed voice call');
});

test('a message becomes readable once the device is approved', async (t) => {
  const { server, alice, bob, id, start } = await room(t);
  const device = await server.device('alice');
  const tab = await start({ device });
  await tab.deliver(await bob.send(id, 'hello'));
  await tab.opened();
  assert.match(tab.shown()[0], /approve this device/);
  await device.recover(alice.recoveryCode);
  await until(() => tab.shown()[0] === 'hello');
});

test('a message waits for the module, and leaves as the same ciphertext after a reload', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start({ isLate: true });
  tab.client.send(id, { text: 'secret' });
  tab.client.send(CONV, { text: 'plain' });
  assert.deepEqual(tab.socket.take('send').map(({ text }) => text), ['plain']);
  tab.arrive();
  const frame = await tab.sent();
  assert.doesNotMatch(JSON.stringify(frame), /secret/);
  assert.equal((await bob.open(server.post('alice', frame))).text, 'secret');

  tab.client.discard('key-2');
  const reloaded = await start({ store: tab.store });
  const again = await reloaded.sent();
  assert.equal(again.data, frame.data);
  await reloaded.socket.frame({ t: 'sent', re: again.id, origin: US, seq: 1, ts: 1, n: 0 });
  assert.deepEqual(reloaded.shown(), ['secret'], 'without a flicker');
  assert.doesNotMatch(JSON.stringify(reloaded.c.record(100)), /secret/);
});

test('a member who leaves after a gap can’t read the next message, though the gap is still open', async (t) => {
  const { server, alice, bob, id, start } = await room(t);
  const tab = await start();
  await tab.deliver({ t: 'gap', conv: id, head: `${US}:3`, unavailable: true });
  assert.equal(await read(bob, await alice.send(id, 'before')), 'before');

  server.members.get(id).delete('bob');
  await tab.deliver(event(US, 4, 40, { conv: id, kind: 'leave', text: 'bob' }));
  tab.client.send(id, { text: 'secret' });
  const sent = server.post('alice', await tab.sent());
  server.join(id, 'bob');
  assert.equal(await read(bob, sent), '(not_recipient)');
});

test('a message isn’t sent if it can’t be encrypted, and says why', async (t) => {
  const { server, id, start } = await room(t);
  const tab = await start({ device: await server.device('alice') });
  tab.client.send(id, { text: 'secret' });
  await until(() => tab.client.outbox.items[0].state === 'failed');
  assert.match(tab.client.outbox.items[0].error, /This device isn.t approved/);
  assert.deepEqual(tab.socket.take('send'), []);
});

test('forwarding encrypts a copy, and never leads out of encryption', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const item = { id: `${US}/3`, text: 'secret', event: { from: 'carol' } };
  await assert.rejects(tab.client.forward(tab.c, item, CONV), /only be forwarded to encrypted/);
  await tab.client.forward(tab.conv, item, id);
  const frame = await tab.sent();
  assert.doesNotMatch(JSON.stringify(frame), /secret|forward/);
  const { text, forwarded } = await bob.open(server.post('alice', frame));
  assert.deepEqual([text, forwarded], ['secret', 'carol']);
});

test('a search has the recent matches while older messages are unavailable, and then all', async (t) => {
  const { bob, id, start } = await room(t);
  const tab = await start();
  const [old, recent] = [await bob.send(id, 'old tea'), await bob.send(id, 'new tea')];
  const find = async (...responses) => {
    const found = tab.client.request({ t: 'search', conv: id, query: 'tea', limit: 20 });
    for (const response of responses) await tab.socket.frame({ re: (await tab.sent('history')).id, ...response });
    const { results, incomplete = false } = await found;
    return [results.map(({ event }) => event.text), incomplete];
  };

  const cut = { t: 'page', events: [recent], more: true, older_unavailable: true };
  assert.deepEqual(await find(cut, { t: 'error', code: 'unavailable', message: 'down' }), [['new tea'], true]);
  assert.deepEqual(await find({ t: 'page', events: [old], more: false }), [['new tea', 'old tea'], false]);
});

test('a search reads the history, and its words stay in the client', async (t) => {
  const { server, alice, bob, id, start } = await room(t);
  const tab = await start();
  const events = [
    await bob.send(id, 'Café at noon'), await alice.send(id, 'the cafeteria'), await bob.send(id, 'decaf'),
    await bob.send(id, 'cafe, deleted'),
  ];
  events.push(server.post('bob', { conv: id, kind: 'delete', key: 'd', ref: idOf(events[3]) }));
  const find = (query, more) => tab.client.request({ t: 'search', conv: id, query, limit: 20, ...more });
  const texts = ({ results }) => results.map(({ event: { text }, spans }) => [text, ...spans.flat()]);
  const found = find('CAFE');
  for (const [page, more] of [[events.slice(2), true], [events.slice(0, 2), false]]) {
    await tab.socket.frame({ t: 'page', re: (await tab.sent('history')).id, events: page, more });
  }
  assert.deepEqual(texts(await found), [['the cafeteria', 4, 8], ['Café at noon', 0, 4]]);
  assert.deepEqual(texts(await find('from:bob "at noon" after:2020-01-01')), [['Café at noon', 5, 12]]);
  const first = await find('cafe', { limit: 1 });
  assert.deepEqual(texts(await find('cafe', { after: first.after })), [['Café at noon', 0, 4]]);
  assert.deepEqual(texts(await find('has:file')), []);
  await assert.rejects(find('on:never'), { code: 'bad_request' });
  assert.deepEqual(tab.socket.take('search'), []);
});

test('call signals are signed, and only those that their sender signed are accepted', async (t) => {
  const { server, bob, id, start } = await room(t);
  const { client, c } = await start();
  const ack = { v: 1, type: 'ack', id: 'call', device: 'phone' };
  const sent = await seal(client, c, ack);
  assert.deepEqual(JSON.parse(await bob.verifySignal({ conv: id, from: 'alice', payload: sent })), ack);
  assert.deepEqual(await open(client, c, 'bob', await bob.signSignal(id, JSON.stringify(ack))), ack);
  assert.equal(await open(client, c, 'bob', JSON.stringify(ack)), null);
  assert.equal(await open(client, c, 'bob', sent), null);

  const unapproved = await start({ device: await server.device('alice') });
  await assert.rejects(seal(unapproved.client, unapproved.c, ack), (error) => !error.code && /approved/.test(error));
});

test('a decrypted file keeps its type only if that can’t run scripts', () => {
  const typeOf = (type, size = 1) => shownFile({ type, size }).type;
  assert.equal(typeOf('image/png'), 'image/png');
  for (const type of ['text/html', 'image/svg+xml', 'application/pdf', 'image/png; x=1', '']) {
    assert.equal(typeOf(type), 'application/octet-stream', type);
  }
  assert.equal(typeOf('video/mp4', 2 ** 30), 'application/octet-stream');
});

test('a conversation names the most urgent problem, and blocks writing if nobody could read it', () => {
  const advise = (status, byUser, isDirect = false) => {
    const members = Object.entries(byUser).map(([user, state]) => ({ user, state }));
    const advice = adviceFor(status, members, { me: 'alice', isDirect, nameOf: (user) => user });
    return advice && [advice.isBlocking, advice.opens];
  };
  assert.equal(advise('ready', { alice: 'member', bob: 'member' }), null);
  assert.deepEqual(advise('revoked', { bob: 'key_changed' }), [true, 'device']);
  assert.deepEqual(advise('key_changed', { bob: 'member' }), [true, 'device']);
  assert.deepEqual(advise('ready', { bob: 'pending', carol: 'key_changed' }), [true, 'person']);
  assert.deepEqual(advise('ready', { alice: 'pending', bob: 'pending' }), [true, undefined]);
  assert.deepEqual(advise('ready', { bob: 'no_keys', carol: 'pending' }), [false, 'admission']);
  assert.deepEqual(advise('ready', { bob: 'no_keys' }), [false, undefined]);
  assert.deepEqual(advise('ready', { bob: 'no_keys' }, true), [true, undefined]);
});

test('a message under an earlier key has its warning in the timeline, the list and a search', async (t) => {
  const { server, alice, bob, id, start } = await room(t);
  await alice.members(id);
  const event = await bob.send(id, 'hello');
  await bob.reset();
  await alice.acceptKey('bob', (await alice.person('bob')).key);
  const tab = await start();
  await tab.deliver(event);
  await tab.opened();
  assert.deepEqual(tab.shown(), ['hello']);
  assert.match(itemsOf(tab.c.log.events)[0].warning.text, /^[A-Z].*\.$/);
  assert.equal(lastWords(tab.c.last, 'alice', true), '[Earlier key] hello');
  assert.doesNotMatch(JSON.stringify(tab.c.record(100)), /Earlier key/);
  const found = tab.client.request({ t: 'search', conv: id, query: 'hello', limit: 20 });
  await tab.socket.frame({ t: 'page', re: (await tab.sent('history')).id, events: [event], more: false });
  assert.equal((await found).results[0].event.warning.label, 'Earlier key');

  await tab.deliver({ ...server.post('bob', { conv: id, kind: 'message', key: 'k' }), warning: { label: 'forged' } });
  assert.equal(tab.c.last.warning, undefined);
});

test('a resent message and edit are shown as copies if a failover has lost the first ones', async (t) => {
  const { server, alice, bob, id, start } = await room(t);
  const resend = async (seq, lost) => {
    assert.ok((await alice.open(lost)).ok);
    return { ...server.post('bob', lost), origin: 'eu.b', seq };
  };
  const [copy, kept] = [await resend(1, await bob.send(id, 'deploy')), await bob.send(id, 'tea')];
  const edit = await resend(2, await bob.send(id, 'cocoa', { kind: 'edit', ref: idOf(kept), target: kept }));

  const tab = await start({ device: await server.device('alice', alice.store) });
  await tab.deliver(copy);
  await tab.opened();
  assert.equal(lastWords(tab.c.last, 'alice', true), '[Copy] deploy');
  assert.doesNotMatch(JSON.stringify(tab.c.record(100)), /deploy|copy/i);

  tab.client.restart(tab.c, new Map([[kept.origin, kept.seq], [edit.origin, edit.seq]]));
  tab.client.pages.load(tab.c);
  await tab.deliver({ t: 'page', re: (await tab.sent('history')).id, conv: id, events: [copy, kept, edit] });
  assert.match(tab.c.log.events[0].repeated, /^This is a copy/, 'while a known copy is checked again');
  await tab.opened();
  assert.deepEqual(tab.shown(), ['deploy', 'cocoa']);
  for (const { repeated } of itemsOf(tab.c.log.events)) assert.match(repeated, /^This is a copy/);
});

test('a replay adds nothing beside its original, and the server can’t call a message a copy', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const first = await bob.send(id, 'yes');
  await tab.deliver({ ...first, repeated: 'forged' });
  await tab.opened();
  await tab.deliver(server.post('bob', first));
  await tab.opened();
  assert.deepEqual(itemsOf(tab.c.log.events).map(({ text, repeated }) => [text, repeated]), [['yes', undefined]]);
});

test('an edit from a removed device is only quoted, and its time doesn’t hold back a later edit', async (t) => {
  const { server, bob, id, start } = await room(t);
  const stolen = await server.approved(bob);
  const first = await bob.send(id, 'original');
  const change = { conv: id, kind: 'edit', ref: idOf(first), target: first };
  const now = server.time;
  server.time += 3_600_000;
  const { frame } = await stolen.seal({ ...change, text: 'forged' });
  server.time = now;
  await bob.revoke(stolen.id);
  const tab = await start();
  const state = () => [...itemsOf(tab.c.log.events), tab.c.last].map(({ text, warning }) => [text, warning?.label]);
  await tab.deliver(first, server.post('bob', frame));
  await tab.opened();
  assert.deepEqual(state(), Array(2).fill(['original', undefined]));
  const { text, warning } = itemsOf(tab.c.log.events)[0].doubtfulEdit;
  assert.deepEqual([text, warning.label], ['forged', 'Removed device']);
  await tab.deliver(await bob.send(id, 'corrected', change));
  await tab.opened();
  assert.deepEqual(state(), Array(2).fill(['corrected', undefined]));
  assert.equal(itemsOf(tab.c.log.events)[0].doubtfulEdit, undefined);
});

test('an edit with a warning replaces only a text with the same warning', () => {
  const outcome = (...codes) => {
    const events = codes.map((code, i) => event(US, i + 1, i + 1, {
      from: 'bob', key: `k${i}`, text: `text ${i}`, signedAt: i, warning: code ? { code, label: 'Alike' } : undefined,
      ...i > 0 && { kind: 'edit', ref: `${US}/1` },
    }));
    const [{ text, doubtfulEdit }] = itemsOf(events);
    return [text, doubtfulEdit?.text];
  };
  for (const code of ['former_key', 'unverified_key', 'revoked_device']) {
    assert.deepEqual(outcome('', code), ['text 0', 'text 1']);
    assert.deepEqual(outcome(code, code), ['text 1', undefined]);
    assert.deepEqual(outcome(code, ''), ['text 1', undefined]);
    assert.deepEqual(outcome(code, '', code), ['text 1', 'text 2']);
  }
  assert.deepEqual(outcome('former_key', 'unverified_key'), ['text 0', 'text 1']);
});

test('a message on screen gets its warning when its sender’s key is replaced', async (t) => {
  const { alice, bob, id, start } = await room(t);
  const tab = await start();
  const first = await bob.send(id, 'one');
  const change = { kind: 'edit', ref: idOf(first), target: first };
  for (const text of ['', 'two', 'three']) {
    await tab.deliver(text ? await bob.send(id, text, change) : first);
    await tab.opened();
  }
  await bob.reset();
  await alice.acceptKey('bob', (await alice.person('bob')).key);
  await until(() => tab.c.last.warning);
  await tab.client.encrypted.keyring.reader.settled(tab.c.log.events);
  const [{ text, warning, doubtfulEdit }] = itemsOf(tab.c.log.events);
  assert.deepEqual([text, warning.label, doubtfulEdit], ['three', 'Earlier key', undefined]);
  assert.equal(lastWords(tab.c.last, 'alice', true), '[Earlier key] three');
});

test('an edit on screen gives way to the original once its device is known to be removed', async (t) => {
  const { server, bob, id, start } = await room(t);
  const stolen = await server.approved(bob);
  const tab = await start();
  const first = await bob.send(id, 'original');
  const now = server.time;
  server.time += 3_600_000;
  await tab.deliver(first, await stolen.send(id, 'forged', { kind: 'edit', ref: idOf(first), target: first }));
  await tab.opened();
  assert.deepEqual(tab.shown(), ['forged']);
  server.time = now;
  await bob.revoke(stolen.id);
  await until(() => tab.shown()[0] === 'original');
  assert.equal(itemsOf(tab.c.log.events)[0].doubtfulEdit.warning.label, 'Removed device');
});

test('a message says when it was written if the server’s time differs', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const events = [await bob.send(id, 'on time')];
  const { frame: held } = await bob.seal({ conv: id, text: 'held back' });
  const now = server.time;
  server.time = 9e15; // beyond the range of dates
  const { frame: odd } = await bob.seal({ conv: id, text: 'odd' });
  server.time = now + 11 * 60_000;
  await tab.deliver(...events, server.post('bob', held), server.post('bob', odd));
  await tab.opened();
  assert.deepEqual(tab.c.log.events.map(({ written }) => written && written.ts >= 9e15), [undefined, false, true]);
});

test('an encrypted direct conversation is named only after the user whom its ID fits', async (t) => {
  const { server, alice, start } = await room(t);
  await server.users('mallory');
  const { id } = await alice.createDirect('mallory');
  const named = (...users) => conversation({ id, direct: true, members: users.map((user) => ({ user })) });
  const claims = [
    [named('alice', 'bob'), 'Encrypted conversation', ''],
    [named('alice'), 'Encrypted conversation', ''],
    [{ ...named('alice', 'bob', 'mallory'), kind: 'room', direct: false, name: 'bob' }, 'mallory (bob)', 'mallory'],
  ];
  for (const [claim, title, peer] of claims) {
    const { client } = await start({ others: [claim] });
    const c = client.get(id);
    const { roster } = client.encrypted.keyring;
    client.connection.welcome.calls = true;
    client.profiles.known.set('mallory', { name: 'bob' });
    await roster.identify(c);
    assert.deepEqual([client.title(c), peerOf(client, c), roster.mismatched.has(c)], [title, peer, !peer]);
    client.directory.take(named('alice', 'bob'));
    await roster.identify(c);
    assert.equal(client.title(c), title, 'whatever the server says later');
  }
});

test('an encrypted room never passes for a direct conversation, and shows all of its signed members', async (t) => {
  const { server, bob, id, start } = await room(t);
  await server.users('mallory');
  await bob.add(id, ['mallory']);
  server.leave(id, 'mallory'); // until the next message
  const { client, c } = await start();
  client.directory.take(conversation({ id, name: 'Plans', direct: true }));
  assert.deepEqual([c.direct, c.other('alice'), c.people], [false, null, []]);
  const shown = (await client.encrypted.keyring.roster.list(c)).map(({ state }) => state);
  assert.deepEqual(shown, ['member', 'member', 'unlisted']);
  client.directory.take(conversation({ id }));
  assert.deepEqual([c.people.map(({ user }) => user), c.count], [['alice', 'bob', 'mallory'], 3]);
});

test('an encrypted room knows who added each member, except its creator', async (t) => {
  const { server, alice, id, start } = await room(t);
  await server.users('carol');
  await alice.add(id, ['carol']);
  const { client, c } = await start();
  await client.encrypted.keyring.roster.list(c);
  assert.deepEqual(Object.fromEntries(c.addedBy), { alice: 'bob', carol: 'alice' });
});

test('removed devices are listed after the others', async (t) => {
  const { server, alice } = await room(t);
  const [kept, removed] = [await server.approved(alice), await server.approved(alice)];
  await alice.revoke(removed.id);
  const listed = inListOrder(alice.devices()).map(({ id, current }) => current || id);
  assert.deepEqual(listed, [true, kept.id, removed.id]);
});

test('a user is told to wait for admission only if someone can admit them', () => {
  const advise = (...members) => adviceFor('ready',
    members.map(([user, addedBy]) => ({ user, addedBy, state: 'pending' })),
    { me: 'alice', isDirect: false, nameOf: (user) => user }).text;
  assert.match(advise(['alice', ''], ['bob', '']), /Create a new room/);
  assert.match(advise(['alice', ''], ['bob', 'alice']), /once a member admits you/);
  assert.match(advise(['alice', 'bob'], ['bob', '']), /^bob is waiting/);
});

test('an earlier or unverified key is noted once per run of a sender’s messages, and other warnings always', () => {
  const [former, unverified] = ['former_key', 'unverified_key'].map((code) => ({ code, label: '', coversRun: true }));
  const removed = { code: 'revoked_device', label: 'Removed device' };
  const sent = [['bob', former], ['carol'], ['bob', former], ['carol', former], ['bob'], ['bob', former],
    ['bob', unverified], ['bob', unverified], ['bob', unverified], ['bob', removed], ['bob', removed]];
  const events = sent.map(([from, warning], i) => event(US, i + 1, i + 1, { from, key: `k${i}`, text: 'hi', warning }));
  const items = arrange(itemsOf(events), 'alice', null).filter(({ type }) => type === 'message');
  assert.deepEqual(items.flatMap(({ repeatsWarning }, i) => (repeatsWarning ? [i] : [])), [2, 7, 8]);
  assert.deepEqual([items[0].repeats, items[5].repeats, items[6].repeats], [1, 0, 2]);
});

test('drafts and unsent messages outlast a reload in order, and are stored only as ciphertext', async (t) => {
  const { server, bob, id, start } = await room(t);
  const store = new Store();
  const draft = `draft.alice/${id}`;
  const stored = () => JSON.stringify([...store.page]);
  const item = { key: 'old', conv: id, kind: 'message', text: 'secret 0', at: 1, n: 1, state: 'queued' };
  store.set(draft, { text: 'secret draft' }); // as released clients left them
  store.set('unsent.alice/old', item);
  store.set(`draft.alice/${CONV}`, { text: 'plain' });
  const tab = await start({ store });
  tab.client.send(id, { text: 'secret 1', files: [{ id: 'f', name: 'secret.txt', identity: 'secret key' }] });
  tab.client.discard('key-1');
  tab.client.send(id, { text: 'secret 2' });
  assert.doesNotMatch(stored(), /secret/);
  await until(() => tab.client.encrypted.secrets.unsaved.size === 0);
  assert.doesNotMatch(stored(), /secret/);
  assert.match(stored(), /plain/);

  const reloaded = await start({ store, isLate: true });
  reloaded.client.send(id, { text: 'secret 3' });
  reloaded.arrive();
  for (const text of ['secret 0', 'secret 2', 'secret 3']) {
    const frame = await reloaded.sent();
    const event = server.post('alice', frame);
    assert.equal((await bob.open(event)).text, text);
    await reloaded.socket.frame({ ...event, t: 'sent', re: frame.id });
  }
  assert.equal(reloaded.client.encrypted.storeOf(id).get(draft).text, 'secret draft');
  assert.deepEqual(store.names('sealed.'), [`sealed.${draft}`]);
  reloaded.client.forget();
  assert.deepEqual(store.names('sealed.'), []);
});

test('a message whose files were lost is sealed anew under the same key', async (t) => {
  const { server, bob, id, start } = await room(t);
  const tab = await start();
  const { identity } = await tab.client.encrypted.keyring.files.encrypt(new Blob(['plan']));
  tab.client.send(id, { text: 'the plan', files: [{ id: 'us.1', name: 'plan.txt', type: 'text/plain', size: 4, identity }] });
  const first = await tab.sent();
  await tab.socket.frame({ t: 'error', code: 'not_found', re: first.id });
  tab.client.attachments.replace(first.key, []);
  const second = await tab.sent();
  assert.deepEqual([second.key, second.files], [first.key, undefined]);
  assert.equal((await bob.open(server.post('alice', second))).text, 'the plan');
});

test('a draft whose key the browser has deleted is dropped', async (t) => {
  const { server, id, start } = await room(t);
  const { client, store } = await start();
  client.encrypted.storeOf(id).set(`draft.alice/${id}`, { text: 'secret' });
  await until(() => store.names('sealed.').length > 0);
  await start({ store, device: await server.device('alice') });
  assert.deepEqual(store.names('sealed.'), []);
});

test('full key storage is noted, so that the page offers to sign out everywhere', async (t) => {
  const { server, alice, start } = await room(t);
  const second = await server.approved(alice);
  const { keyring } = (await start()).client.encrypted;
  server.intercept = ({ t: type }) => {
    if (type === 'add_records') throw refusal('too_large');
  };
  await assert.rejects(keyring.noting(alice.revoke(second.id)), { code: 'set_full' });
  assert.ok(keyring.isFull);
});
