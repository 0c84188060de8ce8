import assert from 'node:assert/strict';
import { test } from 'node:test';
import { badgeOf } from '../static/js/state/badges.mjs';
import { peerOf } from '../static/js/state/calls.mjs';
import { Conversation } from '../static/js/state/conversation.mjs';
import { sectionsOf } from '../static/js/state/sections.mjs';
import { conversation, Tab } from './fake.mjs';

const members = ['alice', 'bob', 'carol'].map((user) => ({ user }));
const group = (more) => conversation({ id: 'g', kind: 'room', group: true, members, member_count: 3, ...more });

test('a group is listed, counts and notifies like a direct conversation, but has nobody to call', async () => {
  const { client, socket } = await Tab.start({ conversations: [group({ unread: { messages: 3 } })] });
  await socket.frame({ t: 'notify', convs: {} });
  client.connection.welcome.calls = true;
  const c = client.get('g');
  assert.deepEqual(sectionsOf(client).map(({ name }) => name), ['Direct messages']);
  assert.deepEqual([badgeOf(client, c).text, client.notify.level(c)], ['3', 'all']);
  assert.ok(!peerOf(client, c));
});

test('a group’s title follows a new name, and an erased one', async () => {
  const { client, socket } = await Tab.start({ conversations: [group()] });
  for (const [name, title] of [['Zed', 'carol, Zed'], [undefined, 'bob, carol']]) {
    await socket.frame({ t: 'profile', user: 'bob', name });
    assert.equal(client.title(client.get('g')), title);
  }
});

test('the archive keeps a group, and an encrypted room never passes for one', () => {
  assert.equal(new Conversation(new Conversation(group()).record(10)).title('alice'), 'bob, carol');
  const id = '00000000-0000-e000-8000-000000000000';
  assert.equal(new Conversation(group({ id })).direct, false);
});
