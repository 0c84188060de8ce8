import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CONV, conversation, settle, Tab } from './fake.mjs';

const OTHER = '00000000-0000-4000-8000-000000000002';

test('the server takes over what an earlier version has muted in this browser', async () => {
  const t = await Tab.start();
  const { notify } = t.client;
  t.store.set(`muted.alice/${CONV}`, true);
  const loading = notify.load();
  await settle();
  await t.socket.answer('notify', { t: 'notify', convs: {}, email: '' });
  assert.deepEqual((({ conv, level }) => [conv, level])(await t.socket.answer('notify', { t: 'notify', convs: { [CONV]: 'mentions' }, email: '' })), [CONV, 'mentions']);
  assert.equal(await loading, true);
  assert.deepEqual(t.store.names('muted.'), []);
  assert.deepEqual([notify.level(t.conv), notify.isMuted(t.conv)], ['mentions', true]);
});

test('of the settings from several devices the latest count', async () => {
  const t = await Tab.start();
  const { notify } = t.client;
  await t.socket.frame({ t: 'notify', convs: {}, favourites: [CONV], marked_unread: [CONV], changed: 5 });
  await t.socket.frame({ t: 'notify', convs: {}, changed: 4 });
  assert.deepEqual([notify.isFavourite(t.conv), t.client.isUnread(t.conv)], [true, true]);
  t.client.select(CONV);
  assert.equal(notify.isMarkedUnread(t.conv), false, 'it was opened');
  await t.socket.answer('info', conversation());
  assert.deepEqual((({ conv, marked_unread }) => [conv, marked_unread])(await t.socket.answer('notify', { t: 'notify', convs: {}, favourites: [OTHER], changed: 6 })), [CONV, false]);
  assert.equal(notify.isFavourite(t.conv), false);
  await t.socket.answer('info', conversation({ id: OTHER, kind: 'room', name: 'Long ago' }));
  assert.deepEqual(t.client.list().map(({ id }) => id), [OTHER, CONV], 'favourites are listed however old they are');
});

test('quiet hours may go past midnight', async () => {
  const t = await Tab.start();
  await t.socket.frame({ t: 'notify', convs: {}, quiet: { from: '22:00', to: '07:00', zone: 'Europe/Berlin' } });
  const quiet = ['20:59', '21:00', '05:59', '06:00'].map((time) => t.client.notify.isQuiet(new Date(`2026-12-24T${time}Z`)));
  assert.deepEqual(quiet, [false, true, true, false]);
});
