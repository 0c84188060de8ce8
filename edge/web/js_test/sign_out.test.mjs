// What each way of ending a session leaves in the browser.

import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { Store } from '../static/js/state/store.mjs';
import { CONV, Tab } from './fake.mjs';

// The views read the page when they are imported.
globalThis.document = { addEventListener() {}, querySelector: () => ({ content: '' }), getElementById: () => null };
const { AccountLink } = await import('../static/js/app/account_link.mjs');

const [DRAFT, KEYS, OF_BOB] = [`draft.alice/${CONV}`, 'device.alice/disowned', `draft.bob/${CONV}`];

/** Signs alice in, in a browser that keeps something of her and of bob. */
async function start(token = `e30.${btoa('{"sub":"alice"}')}.`) {
  const { client, store } = await Tab.start();
  for (const name of [DRAFT, KEYS, OF_BOB]) store.set(name, 'kept');
  const session = { token, tab: new Store(), tokens: { tellSignOut: mock.fn() }, signedOut: mock.fn() };
  const archive = { remove: mock.fn() };
  return { account: new AccountLink({ client, session, archive }), archive, client, session, store };
}

test('locking out an intruder leaves nothing of the user but their keys, in any tab', async (t) => {
  const { account, archive, client, session, store } = await start();
  client.outbox.add({ conv: CONV, text: 'unsent' });
  t.mock.method(globalThis, 'fetch', async () => new Response(null, { status: 204 }));
  await account.signOutEverywhere();
  assert.deepEqual(store.names(''), [KEYS, OF_BOB]);
  assert.equal(archive.remove.mock.callCount(), 1);
  assert.deepEqual(session.tokens.tellSignOut.mock.calls[0].arguments, ['alice']);
  assert.match(session.signedOut.mock.calls[0].arguments[0], /Sign in again to finish/);
});

test('a sign-out that fails removes nothing', async (t) => {
  const { account, archive, store } = await start();
  t.mock.method(globalThis, 'fetch', async () => Response.json({ code: 'unavailable' }, { status: 503 }));
  await assert.rejects(account.signOutEverywhere());
  assert.deepEqual([store.get(DRAFT), archive.remove.mock.callCount()], ['kept', 0]);
});

test('a refused token removes the stored conversations, and keeps drafts and keys', async () => {
  const { account, archive, store } = await start();
  await account.onRefused(new AbortController().signal);
  assert.deepEqual([archive.remove.mock.callCount(), store.get(DRAFT), store.get(KEYS)], [1, 'kept', 'kept']);
});

for (const [answer, wanted] of [[{ user: 'alice' }, [1, 0]], [{ user: 'bob' }, [0, 1]], [{}, [0, 1]]]) {
  test(`a refused cookie continues only with a new session of its user: ${JSON.stringify(answer)}`, async (t) => {
    const { account, client, session } = await start('cookie:alice');
    client.connection.on.welcome(client.connection.welcome);
    client.connection.places.knowing.add('eu-west');
    const open = t.mock.method(client.connection, 'open', () => {});
    t.mock.method(globalThis, 'fetch', async () => Response.json(answer));
    const { signal } = new AbortController();

    await account.onRefused(signal);
    assert.deepEqual([open.mock.callCount(), session.signedOut.mock.callCount()], wanted);
    assert.equal(client.connection.places.knowing.has('eu-west'), answer.user !== 'alice');
    await account.onRefused(signal);
    assert.deepEqual([open.mock.callCount(), session.signedOut.mock.callCount()], [wanted[0], wanted[1] + 1]);
  });
}
