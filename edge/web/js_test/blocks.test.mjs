import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, event, settle, Tab, US } from './fake.mjs';

// The views read the page when they are imported.
globalThis.document = { addEventListener() {}, querySelector: () => ({ dataset: {} }) };
globalThis.window = new EventTarget();
const { Alerts } = await import('../static/js/views/alerts.mjs');

const HIDDEN = '00000000-0000-5000-8000-000000000000'; // the direct conversation with bob, which isn't listed
const room = { conversations: [conversation({ kind: 'room', name: 'tea', role: 'member', read: `${US}:3` })] };
const blocks = (users, more) => ({ t: 'blocks', users, ...more });

/**
 * Starts a tab with a room at a notification level. Its `alerts` delivers messages, and says whether they alert.
 * @param {import('node:test').TestContext} t
 * @param {string} level
 */
async function start(t, level) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let count = 0;
  const locks = { request: () => { count++; } }; // one tab shows each alert
  Object.defineProperty(globalThis, 'navigator', { value: { locks }, configurable: true });
  const tab = await Tab.start(room);
  await tab.socket.frame({ t: 'notify', level, convs: {} });
  const view = new Alerts(tab.client, { looking: () => false });
  tab.client.on.message = (c, e) => view.onMessage(c, e);
  let seq = 3;
  const alerts = async (fields, meanwhile = () => {}) => {
    const before = count;
    await tab.socket.frame(event(US, ++seq, tab.time.t, fields));
    t.mock.timers.tick(1000);
    await meanwhile();
    await settle();
    return count > before;
  };
  return Object.assign(tab, { alerts });
}

test('a blocked user and their bots raise no alert, even if the list of blocks is late', async (t) => {
  const tab = await start(t, 'all');
  assert.equal(await tab.alerts({ from: 'bob' }, () => tab.socket.answer('blocks', blocks(['bob']))), false);
  assert.equal(await tab.alerts({ from: 'bob:bot' }), false);
  assert.equal(await tab.alerts({ from: 'bob', mentions: ['alice'], ref: `${US}/1`, in_thread: true }), false);
  assert.equal(await tab.alerts({ from: 'bobby' }), true);
});

test('an unread mention by a blocked user doesn’t make other messages alert', async (t) => {
  const tab = await start(t, 'mentions');
  await tab.socket.answer('blocks', blocks(['bob']));
  assert.equal(await tab.alerts({ from: 'bob', mentions: ['alice'] }), false);
  assert.equal(await tab.alerts({ from: 'carol', mentions: [] }), false);
  assert.equal(await tab.alerts({ from: 'carol', mentions: ['@room'] }), true);
});

test('@here from a blocked user doesn’t reach the user', async () => {
  const tab = await Tab.start(room);
  await tab.socket.answer('blocks', blocks(['bob']));
  Object.defineProperty(tab.client.connection, 'clock', { value: { offset: 0 } });
  for (const [i, from] of ['bob', 'carol'].entries()) {
    await tab.socket.frame(event(US, 4 + i, tab.time.t, { from, mentions: ['@active'] }));
    assert.equal(tab.conv.counter.total.mentions, i, from);
  }
});

test('the list of blocks follows other devices, and outlasts an outage', async () => {
  const { client, socket, time } = await Tab.start(room);
  const mark = (blocked) => socket.frame({
    t: 'mark', conv: HIDDEN, from: 'alice', upto: '', dm_settings: { blocked },
  });
  await socket.answer('blocks', blocks([]));
  await mark(true);
  await mark(true);
  await socket.answer('blocks', blocks(['bob']));
  await mark(false);
  await socket.answer('blocks', blocks(['carol'], { incomplete: true }));
  assert.deepEqual(['bob', 'carol'].map((user) => client.blocks.silences(user)), [true, true]);
  await time.pass(5000);
  await socket.answer('blocks', blocks(['carol']));
  assert.equal(client.blocks.silences('bob'), false);
});

test('a message that overtakes the response to hiding a conversation brings it back', async () => {
  const { client, socket } = await Tab.start();
  const hidden = client.remove(CONV, ['alice']);
  await socket.frame({ t: 'mark', conv: CONV, from: 'alice', upto: '', dm_settings: { left: true } });
  await socket.frame(event(US, 4, 1));
  await socket.answer('remove', { t: 'ok' });
  await hidden;
  assert.equal(client.list().length, 1);
});

test('a welcome without blocks replaces the request, and ends the stored blocks', async () => {
  const tab = await Tab.start(room);
  await tab.socket.answer('blocks', blocks(['bob']));
  assert.equal(tab.client.blocks.silences('bob'), true);

  await tab.again({ ...room, no_blocks: true });
  assert.equal(tab.client.blocks.silences('bob'), false);
  assert.deepEqual(tab.socket.take('blocks'), []);
});
