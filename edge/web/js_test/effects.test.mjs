// A page applies the changes of a room that come with their effect.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, event, settle, Tab, US } from './fake.mjs';

const member = (user) => ({ user, home: 'us-east', role: user === 'bob' ? 'owner' : 'member' });

/** Opens a room of alice, its owner bob, and users from u100 on. */
async function openRoom(count) {
  const users = ['alice', 'bob', ...Array.from({ length: count - 2 }, (_, i) => `u${100 + i}`)];
  const info = conversation({ kind: 'room', name: 'plans', members: undefined, member_count: count, role: 'member' });
  const page = { t: 'members', conv: CONV, members: users.slice(0, 200).map(member), more: count > 200 };
  const tab = await Tab.start({ conversations: [info] });
  tab.client.select(CONV);
  await settle();
  await tab.socket.answer('info', info);
  await tab.socket.answer('members', page);
  tab.socket.sent = [];

  const change = (kind, text, effect) => {
    const seq = tab.conv.log.cursor.get(US) + 1;
    return tab.socket.frame(event(US, seq, seq, { kind, text, effect }));
  };
  return {
    tab,
    c: tab.conv,
    info,
    page,
    change,
    join: (user, n) => change('join', user, { member_count: n, joined: [member(user)] }),
    leave: (user, n) => change('leave', user, { member_count: n }),
    names: () => tab.conv.people.map(({ user }) => user),
    requests: () => tab.socket.sent.map(({ t }) => t),
  };
}

test('joins, duplicate joins and leaves take no request, and the first page has no holes', async () => {
  const { c, join, leave, names, requests } = await openRoom(500);
  await join('carol', 501);
  await join('carol', 501);
  await join('zoe', 502);
  await leave('u100', 501);
  assert.deepEqual([c.count, names().slice(0, 4), names().at(-1)], [501, ['alice', 'bob', 'carol', 'u101'], 'u297']);
  assert.deepEqual(requests(), []);
});

test('a small room lists and watches its newcomer', async () => {
  const { join, names, requests } = await openRoom(2);
  await join('zoe', 3);
  assert.deepEqual([names(), requests()], [['alice', 'bob', 'zoe'], ['watch']]);
});

test('names, topics, roles, settings and bans take no request', async () => {
  const { c, change, requests } = await openRoom(3);
  await change('rename', 'new plans', {});
  await change('topic', 'ask alice', {});
  await change('role', 'owner u100', {});
  await change('setting', 'archived', {});
  await change('setting', 'banned zoe', {});
  assert.deepEqual([c.name, c.topic, c.owner('u100'), c.isArchived], ['new plans', 'ask alice', true, true]);
  assert.deepEqual(requests(), []);
});

for (const [what, ...args] of [
  ['a join without an effect', 'join', 'zoe'],
  ['a rename without an effect', 'rename', 'late'],
  ['an unknown setting', 'setting', 'future', {}],
  ['the user’s own role', 'role', 'owner alice', {}],
  ['the user’s own leave', 'leave', 'alice', { member_count: 2 }],
  ['an owner’s leave', 'leave', 'bob', { member_count: 2 }],
  ['a count that differs from the list', 'leave', 'u100', { member_count: 7 }],
]) {
  test(`the server is asked after ${what}`, async () => {
    const { change, requests } = await openRoom(3);
    await change(...args);
    assert.deepEqual(requests(), ['info']);
  });
}

test('older responses don’t undo the changes that have overtaken them', async () => {
  const { tab, c, info, page, change, leave, names, requests } = await openRoom(3);
  tab.client.directory.refresh(c);
  await change('rename', 'new plans', {});
  await tab.socket.answer('info', info);
  await leave('u100', 2);
  await tab.socket.answer('members', page);
  assert.deepEqual([c.name, c.count, names(), requests()], ['new plans', 2, ['alice', 'bob'], []]);
});

test('a join isn’t counted twice if the responses had it already', async () => {
  const { c, join, names } = await openRoom(3);
  await join('u100', 3);
  assert.deepEqual([c.count, names()], [3, ['alice', 'bob', 'u100']]);
});

test('members that were missed in a gap are requested', async () => {
  const { tab, info, join, requests } = await openRoom(500);
  const head = `${US}:2000`;
  await tab.again({ conversations: [{ ...info, head }] });
  await tab.socket.frame({ t: 'gap', conv: CONV, head });
  await join('zoe', 501);
  assert.ok(requests().includes('info'));
});

test('a large room watches its first member from another region', async () => {
  const { change, requests } = await openRoom(50);
  await change('join', 'zoe', { member_count: 51, joined: [{ ...member('zoe'), home: 'eu-west' }] });
  assert.deepEqual(requests(), ['watch']);
});
