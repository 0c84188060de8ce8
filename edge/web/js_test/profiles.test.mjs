import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Tab, US, event } from './fake.mjs';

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

test('a server without profiles is asked once on each connection', async () => {
  const t = await Tab.start();
  t.client.profiles.name('bob');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'error', code: 'unsupported', message: 't: unknown' });
  t.client.profiles.name('carol');
  await t.time.pass(30);
  assert.deepEqual([t.client.profiles.isSupported, t.socket.take('users')], [false, []]);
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

for (const [when, act] of Object.entries({
  'after a reconnect': (t) => t.again(),
  'when its user writes': (t) => {
    t.time.t += 300_001;
    return t.socket.frame(event(US, 4, 40, { from: 'eva' }));
  },
})) {
  test(`a cleared name doesn’t come back from an earlier page ${when}`, async () => {
    const t = await Tab.start();
    const { profiles } = t.client;
    profiles.noteAuthors({ authors: [{ user: 'eva', name: 'Eva' }] });
    assert.equal(profiles.name('eva'), 'Eva');
    await t.time.pass(30);
    await t.socket.answer('users', { t: 'profiles', users: [{ user: 'eva', name: '' }] });

    await act(t);
    assert.equal(profiles.name('eva'), 'eva');
  });
}
