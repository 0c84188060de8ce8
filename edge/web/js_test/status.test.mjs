// The status and local time on profiles.

import assert from 'node:assert/strict';
import { test } from 'node:test';

process.env.TZ = 'America/New_York'; // before the modules create their formats
const { minutesAhead, timeIn, until } = await import('../static/js/shared/format.mjs');
const { CONV, event, FakeTime, Tab, US } = await import('./fake.mjs');

/** Responds to the request for alice's own profile, and returns the changes that her client then sends. */
async function reportsAfter(t, own, more = { can_set_status: true }) {
  t.client.profiles.of('alice');
  await t.time.pass(30);
  await t.socket.answer('users', { t: 'profiles', users: [{ user: 'alice', name: '', ...own }], ...more });
  const sent = t.socket.take('profile');
  for (const { id } of sent) await t.socket.frame({ t: 'ok', re: id });
  return sent.map((frame) => frame.time_zone);
}

test('a device reports its time zone once, and again when that changes', async (context) => {
  const t = await Tab.start();
  assert.deepEqual(await reportsAfter(t, {}), ['America/New_York']);
  await t.again();
  assert.deepEqual(await reportsAfter(t, { time_zone: 'Asia/Tokyo' }), [], 'another device has traveled');
  context.after(() => { process.env.TZ = 'America/New_York'; });
  process.env.TZ = 'Europe/Paris';
  await t.again();
  assert.deepEqual(await reportsAfter(t, { time_zone: 'Asia/Tokyo' }), ['Europe/Paris']);
});

test('the device on which the user writes reports its time zone again', async () => {
  const t = await Tab.start();
  await reportsAfter(t, {});
  await t.again();
  await reportsAfter(t, { time_zone: 'Asia/Tokyo' });
  t.client.send(CONV, { text: 'back home' });
  const [{ key }] = t.socket.take('send');
  await t.socket.frame(event(US, 4, 40, { from: 'alice', key }));
  assert.deepEqual(t.socket.take('profile').map((frame) => frame.time_zone), ['America/New_York']);
});

test('no time zone is sent if the user hides it, or the server can’t store it', async () => {
  assert.deepEqual(await reportsAfter(await Tab.start(), { hide_time: true }), []);
  const t = await Tab.start();
  assert.deepEqual([await reportsAfter(t, {}, {}), t.client.profiles.canSetStatus], [[], false]);
});

test('a status expires and the local time advances without a frame', async () => {
  const t = await Tab.start({}, { time: new FakeTime(17 * 60_000 - 2000) });
  const { profiles } = t.client;
  const end = t.time.t + 1000;
  await t.socket.frame({ t: 'profile', user: 'bob', name: '', status: 'Lunch', status_until: end, time_zone: 'UTC' });
  const shown = () => [profiles.statusOf('bob'), profiles.localTimeOf('bob').match(/:(\d\d)/)[1]];
  assert.deepEqual(shown(), ['Lunch', '16']);
  let drawn;
  const stop = t.client.onChange(() => { drawn = shown(); });
  await t.time.pass(2100);
  assert.deepEqual(drawn, ['', '17']);
  stop();
  await t.socket.frame({ t: 'profile', user: 'bob', name: '', hide_time: true });
  await t.time.pass(100);
  assert.deepEqual([profiles.localTimeOf('bob'), drawn], ['', ['', '17']]);
});

test('local times follow daylight saving time, and name another day', () => {
  const [winter, march] = [Date.UTC(2027, 0, 15, 20), Date.UTC(2027, 2, 20, 20)];
  const zones = ['Europe/London', 'Asia/Kathmandu', 'America/St_Johns', 'Pacific/Honolulu', 'Mars/Olympus'];
  assert.deepEqual(zones.map((zone) => minutesAhead(zone, winter)), [300, 645, 90, -300, null]);
  assert.equal(minutesAhead('Europe/London', march), 240);
  const times = zones.map((zone) => timeIn(zone, winter).replace(/\s/g, ' '));
  assert.deepEqual(times, ['8:00 PM', 'Sat 1:45 AM', '4:30 PM', '10:00 AM', '']);
});

test('the end of a status has its day unless that is today', () => {
  const at = (day, hour) => new Date(2027, 0, day, hour).getTime();
  const ends = [at(15, 17), at(16, 0), at(16, 9), at(18, 0)].map((ts) => until(ts, at(15, 12)).replace(/\s/g, ' '));
  const want = ['Until 5:00 PM', 'Until the end of today', 'Until Jan 16, 9:00 AM', 'Until the end of Jan 17'];
  assert.deepEqual(ends, want);
});
