import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, Tab, US, event } from './fake.mjs';

test('names are requested together when they are needed, and once', async () => {
  const t = await Tab.start();
  const { profiles } = t.client;
  assert.deepEqual(['bob', 'carol', 'bob'].map((user) => profiles.name(user)), ['bob', 'carol', 'bob']);
  await t.time.pass(30);
  const asked = await t.socket.answer('users', { t: 'profiles', users: [{ user: 'bob', name: 'Bob', picture: '/v1/pictures/bob/1' }, { user: 'carol', name: '' }] });
  assert.deepEqual(asked.users, ['bob', 'carol']);
  assert.deepEqual([profiles.name('bob'), profiles.name('carol'), t.client.title(t.conv)], ['Bob', 'carol', 'Bob']);
  await t.socket.frame({ t: 'profile', user: 'carol', name: 'Carol' });
  assert.equal(profiles.name('carol'), 'Carol');
  await t.time.pass(1000);
  assert.deepEqual(t.socket.take('users'), []);
});

test('a bot stays a bot when its profile changes', async () => {
  const t = await Tab.start();
  const { profiles } = t.client;
  profiles.of('bob:ci');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'bob:ci', name: '', bot: true }] });
  await t.socket.frame({ t: 'profile', user: 'bob:ci', name: 'Builds' });
  assert.deepEqual(profiles.of('bob:ci'), { name: 'Builds', picture: '', bot: true });
});

test('a newcomer’s name is requested again when they first write', async () => {
  const t = await Tab.start();
  const { profiles } = t.client;
  const event = (seq, fields) =>
    t.socket.frame({ t: 'event', conv: t.conv.id, origin: 'new.k', seq, ts: seq, ...fields });
  await event(1, { from: 'bob', kind: 'join', text: 'grace' });
  profiles.of('grace');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'grace', name: '' }] });
  await event(2, { from: 'grace', kind: 'message', text: 'Hello' });
  profiles.of('grace');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'grace', name: 'Grace' }] });
  assert.equal(profiles.name('grace'), 'Grace');
});

test('a former member has the name that a page gives its author', async () => {
  const t = await Tab.start();
  const { profiles, pages } = t.client;
  pages.load(t.conv);
  const authors = [{ user: 'eva', name: 'Eva', picture: '/v1/pictures/eva/1' }];
  await t.socket.answer('history', { t: 'page', conv: t.conv.id, events: [], more: false, authors });
  assert.equal(profiles.name('eva'), 'Eva');

  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'eva', name: '' }] });
  assert.deepEqual([profiles.name('eva'), profiles.of('eva').picture], ['Eva', '/v1/pictures/eva/1']);

  await t.socket.frame({ t: 'profile', user: 'eva', name: '' });
  assert.equal(profiles.name('eva'), 'eva');
});

const EVA = { user: 'eva', name: 'Eva' };
const pageBy = (...authors) => ({ t: 'page', conv: CONV, events: [event(US, 2, 20, { from: 'eva' })], authors });

/** Shows Eva's name, and answers the request for her profile. */
async function showEva(t, name = '') {
  t.client.profiles.name('eva');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'eva', name }] });
}

for (const [what, answer, name] of [
  ['stays', pageBy(EVA), 'Eva'],
  ['stays if her shard is down', pageBy(), 'Eva'],
  ['stays if the room is unavailable', { t: 'error', code: 'unavailable', message: '' }, 'Eva'],
  ['goes if it was erased', pageBy({ user: 'eva' }), 'eva'],
  ['goes with her events', { ...pageBy(), events: [] }, 'eva'],
  ['goes with the room', { t: 'error', code: 'not_found', message: '' }, 'eva'],
]) {
  test(`after a reconnect, a former member’s name ${what}`, async () => {
    const t = await Tab.start();
    const { profiles } = t.client;
    profiles.noteAuthors(pageBy(EVA));
    await showEva(t);
    assert.deepEqual(t.socket.take('history'), []);

    await t.again();
    await showEva(t);
    assert.equal(profiles.name('eva'), 'Eva');
    const { after, limit } = await t.socket.answer('history', answer);
    assert.deepEqual([after, limit, profiles.name('eva')], [`${US}:1`, 1, name]);
  });
}

test('a member who wrote and left since the last page has a name after a reconnect', async () => {
  const t = await Tab.start();
  await t.socket.frame(event(US, 4, 40, { from: 'eva' }));
  await showEva(t, 'Eva');

  await t.again();
  await showEva(t);
  await t.socket.answer('history', pageBy(EVA));
  assert.equal(t.client.profiles.name('eva'), 'Eva');
});

test('a cleared name doesn’t come back from an earlier page when its user writes', async () => {
  const t = await Tab.start();
  t.client.profiles.noteAuthors(pageBy(EVA));
  await showEva(t);

  t.time.t += 300_001;
  await t.socket.frame(event(US, 4, 40, { from: 'eva' }));
  assert.equal(t.client.profiles.name('eva'), 'eva');
});
