import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nameMatches } from '../static/js/state/name_matches.mjs';
import { Tab } from './fake.mjs';

const found = (...users) => ({ t: 'profiles', users: users.map((user) => ({ user })) });

for (const [what, name, directory, users, message] of [
  ['offers the directory’s matches and fellow members', 'Bob', found('bobby'), ['bobby', 'bob'], /Select who/],
  ['offers fellow members without a directory', 'Bob', { t: 'error', code: 'forbidden' }, ['bob'], /Select who/],
  ['is not offered again', 'dave', found('dave'), [], /“dave” is in a region that can’t be reached/],
  ['may have no matches', 'Zoe', found(), [], /Check the username/],
]) {
  test(`a name that the server can’t look up ${what}`, async () => {
    const t = await Tab.start();
    await t.open();
    t.conv.listed = [{ user: 'alice' }, { user: 'bob' }];
    const members = ['region', name];
    const failed = t.client.create({ kind: 'group', members }).catch((error) => nameMatches(t.client, error, members));
    await t.socket.answer('create', {
      t: 'error', code: 'unavailable', reason: 'name', message: 'no', text_args: { name },
    });
    await t.socket.answer('find', directory);

    const matches = await failed;
    assert.equal(matches.name, name);
    assert.deepEqual(matches.people.map(({ user }) => user), users);
    assert.match(matches.message, message);
    assert.deepEqual(t.socket.take('create'), [], 'only the user picks');
  });
}

test('a name of several words matches the fellow members who have all of them', async () => {
  const t = await Tab.start();
  await t.open();
  t.conv.listed = [{ user: 'bob' }, { user: 'cd' }];
  t.client.profiles.known.set('bob', { name: 'Bob Diaz' }).set('cd', { name: 'Carol M. Díaz' });

  const matches = nameMatches(t.client, { reason: 'name', text_args: { name: 'Carol Diaz' } }, ['Carol Diaz']);
  await t.socket.answer('find', found());
  assert.deepEqual((await matches).people.map(({ user }) => user), ['cd']);
});

test('the name in a translated error is known from its arguments', async () => {
  const t = await Tab.start();
  const failure = { reason: 'name', message: '„Carol“ kann nicht gesucht werden.', text_args: { name: 'Carol' } };
  const matches = nameMatches(t.client, failure, ['bob', 'Carol']);
  await t.socket.answer('find', found());
  assert.equal((await matches).name, 'Carol');
});
