// Compares the sidebar of a quiet tab with the model.

import { badgeOf, totalBadge } from '../../static/js/state/badges.mjs';
import { lastWords } from '../../static/js/state/items.mjs';
import { compare, idOf } from '../../static/js/state/log.mjs';
import { neighborOf, sectionsOf } from '../../static/js/state/sections.mjs';
import { between, counts, equal, includes } from './compare.mjs';

/** @import { Account, Room } from './fold.mjs' */
/** @import { Scenario } from './scenario.mjs' */
/** @import { Tab } from './tab.mjs' */

const COUNTED = 99; // unread messages below which no count is a minimum

/** Checks the unread counts of a conversation and its threads, and returns the unread messages. */
function* checkCounts(c, room, hasSeen) {
  const { messages, more } = c.counter.total;
  yield* counts('unread', { number: messages, isMinimum: more }, room.counted, hasSeen);
  if (room.isDirect && !more) yield* equal('direct messages, as on other devices', messages, room.counted.length);
  if (more && !room.info.unread?.more) yield* between('behind a minimum', room.unread.length, COUNTED, Infinity);

  const inThreads = [];
  let isMinimum = more;
  for (const root of new Set([...room.followed.keys(), ...c.threads.keys()])) {
    const { replies = 0, more: hasMore = false } = c.threads.get(root)?.unread ?? {};
    const unread = room.unreadIn(root);
    yield* counts(`unread replies to ${root}`, { number: replies, isMinimum: hasMore }, unread, hasSeen);
    inThreads.push(...unread);
    isMinimum ||= hasMore;
  }
  return { inRoom: room.counted, inThreads, isMinimum };
}

/**
 * Checks a conversation's entry.
 * @param {Scenario} s
 * @param {Tab} tab
 * @param {Room} room
 */
export function* checkEntry(s, tab, room) {
  const { client } = tab;
  const { info, me } = room;
  const c = client.get(info.id);
  const { settings } = s.account;
  const hasSeen = tab.seenIn(c);
  const { inRoom, inThreads, isMinimum } = yield* checkCounts(c, room, hasSeen);

  const isMuted = (settings.convs?.[c.id] ?? 'all') !== 'all';
  const isMarked = Boolean(settings.marked_unread?.includes(c.id));
  const unread = [...new Set([...inRoom, ...inThreads])];
  const isNamed = (message) => message.mentions.includes(me)
    || (inRoom.includes(message) && message.mentions.includes('@room'));
  const named = unread.filter((message) => isNamed(message) && !room.isReadAhead(message));
  const hailed = inRoom.filter((message) => !isNamed(message) && s.isHailed(c.id, message))
    .filter((message) => !room.isReadAhead(message));
  const calling = [...named, ...hailed];

  yield* counts('all unread', { number: client.countsOf(c).messages, isMinimum }, unread, hasSeen);
  const { count, isBold } = badgeOf(client, c);
  yield* counts('badge', { number: count, isMinimum }, room.isDirect && !isMuted ? unread : calling, hasSeen);
  if (!isMinimum) { // having seen it here doesn't clear a mention that other devices show
    const elsewhere = named.filter((message) => inRoom.includes(message));
    yield* between('mentions', c.counter.total.mentions, elsewhere.length, elsewhere.length + hailed.length);
  }
  if (isMarked) yield* equal('bold when marked as unread', [isBold, client.isUnread(c)], [true, true]);
  else if (!isMuted || unread.length === 0) {
    yield* counts('bold', { number: Number(isBold), isMinimum: isBold }, unread, hasSeen);
  }
  if (!isMuted) yield* equal('unread in lists', client.isUnread(c), isBold);

  const level = settings.convs?.[c.id] ?? settings.level ?? (room.isDirect ? 'all' : 'mentions');
  yield* equal('notifications', [client.notify.level(c), client.notify.isMuted(c)], [level, isMuted]);
  yield* checkTitle(client, c, room);
  yield* checkPreview(client, c, room);
}

function* checkTitle(client, c, room) {
  const others = room.members.filter(({ user }) => user !== room.me).map(({ user }) => client.profiles.name(user));
  const title = room.isDirect ? others.sort((a, b) => a.localeCompare(b)).join(', ') : room.info.name;
  yield* equal('title', client.title(c), title);
}

function* checkPreview(client, c, room) {
  const { last } = c;
  const newest = room.standing.findLast(({ event }) => !event.in_thread);
  if (newest && !(last && compare(last, newest.event) >= 0)) yield `preview: want ${newest.id} or a later event`;
  if (last?.kind !== 'message' || last.key?.startsWith('call/')) return;

  const { text } = room.messages.get(idOf(last));
  const other = c.isOneToOne ? '' : client.profiles.name(last.from);
  const line = lastWords(last, room.me, c.direct, (user) => client.profiles.name(user), c.isGroup);
  yield* equal('preview', last.text ?? '', text);
  yield* includes('preview', line, text.split(' ')[0] || 'deleted', last.from === room.me ? 'You:' : other);
}

/**
 * Checks the sections, their order, and the badge of the whole app.
 * @param {Tab} tab
 * @param {Account} account
 * @param {Set<string>} collapsed the names of sections
 */
export function* checkSections({ client }, { rooms, settings }, collapsed) {
  const sectionOf = ({ info, isDirect }) => {
    if (info.archived) return 'Archived';
    if (settings.favourites?.includes(info.id)) return 'Favorites';
    return isDirect ? 'Direct messages' : 'Rooms';
  };
  const sections = sectionsOf(client);
  const listed = client.list().filter(({ member }) => member);

  for (const c of listed.filter(({ id }) => rooms.get(id))) {
    const name = sectionOf(rooms.get(c.id));
    const isShown = !collapsed.has(name) || c.id === client.open || badgeOf(client, c).isBold;
    const have = sections.filter(({ shown }) => shown.includes(c)).map((section) => section.name);
    yield* equal(`section of ${client.title(c)}`, have, isShown ? [name] : []);
  }

  for (const { name, shown } of sections) {
    const byTitle = (a, b) => client.title(a).localeCompare(client.title(b), undefined, { numeric: true });
    const byActivity = (a, b) => (b.last?.ts ?? 0) - (a.last?.ts ?? 0);
    const sorted = shown.toSorted(name === 'Direct messages' ? byActivity : byTitle);
    yield* equal(`order of ${name}`, shown.map(({ id }) => id), sorted.map(({ id }) => id));
  }

  const all = sections.flatMap(({ shown }) => shown.map(({ id }) => id));
  yield* equal('next conversation', neighborOf(client, 1, false)?.id, all[all.indexOf(client.open) + 1]);
  const total = listed.reduce((sum, c) => sum + badgeOf(client, c).count, 0);
  yield* equal('app badge', totalBadge(client, listed).count, total);
}
