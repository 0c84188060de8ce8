// Compares with the server what a quiet tab shows beside its timeline: details, pins, people, saved messages, Activity.

import { peerOf } from '../../static/js/state/calls.mjs';
import { idOf } from '../../static/js/state/log.mjs';
import { between, equal } from './compare.mjs';
import { ACTIVITY_ITEMS } from './tab.mjs';

/** @import { Account, Room } from './fold.mjs' */
/** @import { Scenario } from './scenario.mjs' */
/** @import { Tab } from './tab.mjs' */

const COUNTED = 100; // unread items of Activity

/**
 * Checks the details of the open conversation.
 * @param {Tab} tab
 * @param {Room} room
 */
export function* checkDetails({ client, c }, room) {
  const { info, members, pins, canPost, isOwned } = room;
  const describe = (people) => people.map(({ user, home, role }) => `${user} ${home} ${role === 'owner'}`).sort();
  yield* equal('members', [c.count, describe(c.people)], [members.length, describe(members)]);
  yield* equal('topic', c.topic, info.topic ?? '');
  yield* equal('settings', [c.isPublic, c.isAnnouncement, c.isArchived, c.blocked],
    [info.public, info.announcement, info.archived, info.blocked].map(Boolean));
  yield* equal('rights', [c.isOwned, c.canPost, client.pins.may(c)], [isOwned, canPost, canPost]);

  const other = info.kind === 'dm' ? members.find(({ user }) => user !== room.me).user : '';
  const isCallable = !info.blocked && !client.profiles.of(other).deactivated && client.connection.welcome.calls;
  yield* equal('person', [c.person(room.me), peerOf(client, c)], [other, isCallable ? other : '']);

  yield* equal('pins', c.pins.map((pin) => [idOf(pin), pin.text]), pins.map((id) => [id, room.messages.get(id).text]));
  yield* equal('pinned', [client.pins.count(c), pins.filter((id) => client.pins.has(c, id))], [pins.length, pins]);
}

/**
 * Checks the presence and the profiles of the user and of those in the open conversation.
 * @param {Scenario} s
 * @param {Tab} tab
 */
export function* checkPeople(s, tab) {
  const { profiles, signals, blocks, me, open } = tab.client;
  const { rooms, blocked } = s.account;
  for (const user of s.sessions.keys()) yield* equal(`block of ${user}`, blocks.silences(user), blocked.includes(user));

  for (const user of new Set([me, ...rooms.get(open)?.members.map((member) => member.user) ?? []])) {
    const session = s.sessions.get(user);
    if (!session) continue;

    if (user !== me && !s.hidden.has(user)) {
      const status = session.status === 'offline' ? '' : session.status;
      yield* equal(`presence of ${user}`, [signals.statusOf(user), signals.isUnreachable(user)], [status, false]);
    }
    if (s.unannounced.get(tab)?.has(user)) continue;

    const { name, status = '', status_until: until, time_zone: zone } = s.account.profiles.get(user);
    const have = [profiles.name(user), profiles.statusOf(user), profiles.localTimeOf(user) !== ''];
    yield* equal(`profile of ${user}`, have, [name || user, until <= s.world.time.t ? '' : status, Boolean(zone)]);
  }

  const { timeZone } = new Intl.DateTimeFormat().resolvedOptions();
  yield* equal('time zone', s.account.profiles.get(me).time_zone, timeZone);
}

/**
 * @param {Tab} tab
 * @param {Account} account
 */
export function* checkSaved({ client: { notify, quotes }, hasSettings }, { settings, rooms }) {
  yield* equal('settings on the server', hasSettings, true);
  yield* equal('saved', notify.saved, settings.saved ?? []);
  for (const { conv, ref } of notify.saved) {
    const quoted = quotes.get(conv, ref);
    const text = rooms.get(conv)?.messages.get(ref)?.text || null;
    yield* equal(`saved ${ref}`, [notify.isSaved(conv, ref), quoted && quoted.text], [true, text]);
  }
}

/** Returns the rows that some items of the server make, each with the least and the most that may be unread. */
function rowsFor(client, items) {
  const rows = new Map();
  for (const { kind, event, parent, unread = 0 } of items) {
    const about = { mention: idOf(event), reply: event.thread ?? event.ref, reaction: event.ref }[kind];
    const key = `${kind} ${event.conv} ${about}`;
    const row = rows.get(key) ?? { key, texts: [event.text, parent?.text], least: 0, most: 0 };
    rows.set(key, row);

    // The sidebar's check has the counts of threads.
    const c = client.get(event.conv);
    row.least += kind === 'reply' ? Math.min(unread, client.threads.unreadOf(c, about)) : unread;
    row.most += unread >= COUNTED ? Infinity : unread;
  }
  return [...rows.values()];
}

/**
 * Checks the badge of Activity, and the list in view.
 * @param {Scenario} s
 * @param {Tab} tab
 */
export function* checkActivity(s, { client }) {
  const { activity } = client;
  const { unreadActivity, shownActivity, rooms } = s.account;
  const hails = [...rooms.values()].filter(Boolean).flatMap(({ info, standing, unread }) => standing
    .filter((message) => s.isHailed(info.id, message))
    .map((message) => ({ kind: 'mention', event: message.event, unread: Number(unread.includes(message)) })));

  const { count, more } = activity.unread;
  const least = rowsFor(client, unreadActivity).filter((row) => row.least > 0).length;
  const most = rowsFor(client, [...unreadActivity, ...hails]).filter((row) => row.most > 0).length;
  yield* between('unread activity', count, more ? 0 : least, most);
  if (more) yield* between('activity behind a minimum', unreadActivity.length, COUNTED, Infinity);

  const feed = activity.shown;
  if (!feed || !shownActivity) return;

  // A list of unread items keeps those that were read since it was loaded.
  const hailKeys = rowsFor(client, hails).map(({ key }) => key);
  const loaded = feed.items.filter(({ event }) => rooms.get(event.conv)).length;
  const wanted = rowsFor(client, shownActivity.slice(0, feed.next ? loaded : Infinity));
  const isWanted = ({ key, unread }) => !feed.filter.unread || unread > 0 || wanted.some((row) => row.key === key);
  const rows = activity.rowsOf(feed).filter(({ key }) => !hailKeys.includes(key)).filter(isWanted);

  yield* equal('activity list', [feed.isLoaded, feed.isLoading, feed.error], [true, false, null]);
  if (feed.next) yield* between('loaded activity', feed.items.length, ACTIVITY_ITEMS, Infinity);
  if (!feed.filter.unread && !feed.next && (feed.filter.kind ?? 'mention') === 'mention') {
    const keys = activity.rowsOf(feed).map(({ key }) => key);
    const isMissing = (key) => !keys.includes(key) && !s.lapsedHails.has(key.replace('mention ', ''));
    yield* equal('@here missing in activity', hailKeys.filter(isMissing), []);
  }
  if (feed.filter.unread && feed.next) return;

  yield* equal('activity rows', rows.map(({ key }) => key), wanted.map(({ key }) => key));
  for (const [i, { key, items: [{ event, parent }], unread }] of rows.entries()) {
    if (wanted[i]?.key !== key) return;
    yield* equal(`texts of ${key}`, [event.text, parent?.text], wanted[i].texts);
    yield* between(`unread in ${key}`, unread, wanted[i].least, wanted[i].most);
  }
}
