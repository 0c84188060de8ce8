// Compares the open conversation and thread of a quiet tab with the model.

import * as Cursor from '../../../client/js/cursor.mjs';
import { arrange } from '../../static/js/state/items.mjs';
import { compare, idOf } from '../../static/js/state/log.mjs';
import { hasUncounted, ownReactions, reactionsOf } from '../../static/js/state/reactions.mjs';
import { needsSummary } from '../../static/js/state/summaries.mjs';
import { newsBelow } from '../../static/js/state/timeline.mjs';
import { checkNotices } from './check_notices.mjs';
import { between, equal } from './compare.mjs';

/** @import { Room } from './fold.mjs' */
/** @import { Tab } from './tab.mjs' */

/** Reports whether an event is between the ends of a log, or unsent. */
const isHeldBy = (log, event) => event.origin === 'unsent' || (log.loaded
  && (!log.more || compare(event, log.events[0]) >= 0) && (!log.ahead || compare(event, log.events.at(-1)) <= 0));

/** Checks that a timeline has all messages between its ends, and all unsent ones. */
function* checkRows(what, items, log, all, room) {
  const wanted = new Set(all.filter(({ event }) => isHeldBy(log, event)).map(({ id }) => id));
  const rows = items.filter(({ type, deleted }) => type === 'message' && !deleted);

  const shown = rows.map(({ id }) => id);
  const missing = [...wanted].filter((id) => !shown.includes(id));
  yield* equal(`missing in ${what}`, missing, []);
  if (missing.length === 0) yield* equal(`order in ${what}`, shown.filter((id) => wanted.has(id)), [...wanted]);

  for (const item of rows) {
    const message = room.messages.get(item.id);
    yield* equal(`text in ${what} of ${item.id}`, item.text, message?.text);
    if (!message) continue;

    const describe = ({ event, root }, isEdited) => [isEdited, root, event.files?.map(({ name }) => name)];
    yield* equal(`details in ${what} of ${item.id}`, describe(item, item.edited), describe(message, message.isEdited));
    const reactions = reactionsOf(item, room.me)
      .map(({ text, count, isMinimum, isMine }) => `${text} ${count}${isMinimum ? '+' : ''}${isMine ? '*' : ''}`);
    yield* equal(`reactions in ${what} to ${item.id}`, reactions.sort(), room.reactionsTo(item.id));
    yield* equal(`uncounted reactions to ${item.id}`, hasUncounted(item.event), false);
    for (const { text, mine } of reactionsOf(item, room.me)) {
      yield* equal(`own ${text} to ${item.id}`, ownReactions(item, room.me, text), mine);
    }
  }
}

/** Checks the lines between rows, and which messages go under the name above them. */
function* checkArrangement({ items, c }, room) {
  const rows = arrange(items, room.me, c.newAfter);
  const isNew = ({ type, event }) => type === 'message' && event.from !== room.me && !Cursor.has(c.newAfter, event);
  const belowLines = rows.filter((_, i) => rows[i - 1]?.type === 'new').map(({ key }) => key);
  const firstNew = c.newAfter && items.find(isNew);
  yield* equal('first new message', belowLines, firstNew ? [firstNew.key] : []);
  yield* equal('arranged rows', rows.filter(({ event }) => event).length, items.length);

  const dayOf = (row) => new Date(row?.ts).toDateString();
  const days = items.filter((item, i) => dayOf(item) !== dayOf(items[i - 1])).map(dayOf);
  yield* equal('days', rows.filter(({ type }) => type === 'day').map(dayOf), days);

  for (const [i, row] of rows.entries()) {
    const above = rows[i - 1];
    if (row.type !== 'message') continue;

    const continues = above?.type === 'message' && above.event.from === row.event.from
      && above.replyTo === row.replyTo && row.ts - above.ts < 300_000;
    yield* equal(`grouping of ${row.id}`, [row.group, Boolean(above?.followed)], [continues, continues]);
  }
}

function* checkSummaries(tab, room) {
  const isOffline = tab.client.connection.state !== 'online';
  for (const { type, id, event, root, replies, summary } of tab.items) {
    if (type !== 'message' || root) continue;
    if (isOffline && needsSummary(event)) continue; // a closed room leaves its doubts until it opens

    const wanted = room.repliesTo(id);
    yield* equal(`replies to ${id}`, replies, wanted.length);
    if (replies === 0 || wanted.length === 0) continue;

    const people = [...new Set(wanted.map(({ event }) => event.from).reverse())];
    yield* equal(`last reply to ${id}`, summary?.last?.text, wanted.at(-1).text);
    yield* equal(`participants of ${id}`, summary?.participants, people.slice(0, summary?.participants.length || 1));
  }
}

/**
 * Checks the open room and thread. This also holds offline, as long as nobody else has written.
 * @param {Tab} tab
 * @param {Room} stored
 */
export function* checkScreen(tab, stored) {
  const { c, client: { thread, outbox } } = tab;
  const room = stored.with(outbox.of(c.id).filter(({ state }) => state !== 'failed'));
  const isNotFailed = ({ event }) => event.unsent?.state !== 'failed';

  const inRoom = room.standing.filter(({ event }) => !event.in_thread);
  yield* checkRows('the room', tab.items.filter(isNotFailed), c.log, inRoom, room);
  yield* checkNotices(tab, room.notices.filter(({ event }) => isHeldBy(c.log, event)));
  yield* checkArrangement(tab, room);
  yield* checkSummaries(tab, room);
  if (!thread) return;

  const inThread = room.standing.filter(({ id, root }) => id === thread.id || root === thread.id);
  yield* checkRows('the thread', tab.replies.filter(isNotFailed), thread.log, inThread, room);
}

/**
 * Checks those parts of the screen that need a connection.
 * @param {Tab} tab
 * @param {Room} room
 */
export function* checkLoaded(tab, room) {
  const { c, client: { thread, me } } = tab;
  for (const { log, error, loading, blockedJump } of thread ? [c, thread] : [c]) {
    const isBlocked = blockedJump?.isReady === false;
    const state = { isLoaded: log.loaded, error, isLoading: Boolean(loading), isBlocked };
    yield* equal('loading', state, { isLoaded: true, error: '', isLoading: false, isBlocked: false });
  }
  if (thread) yield* equal('unavailable replies', [thread.log.lacksOlder, thread.log.lacksNewer], [false, false]);
  if (tab.at === 0) yield* equal('older messages above the screen', c.log.more, false);
  if (thread && room.repliesTo(thread.id).length > 0) {
    yield* equal('following', thread.mark.following, room.followed.has(thread.id));
  }

  for (const { id, replyTo, quoted, deleted } of tab.onScreen) {
    const text = quoted?.deleted ? '' : quoted?.text;
    if (replyTo && !deleted) yield* equal(`quote in ${id}`, text, room.messages.get(replyTo).text);
  }
  if (!tab.top) return;

  const isPlaceLost = c.log.more && compare(tab.top, c.unexpired[0] ?? c.log.events[0]) < 0;
  if (isPlaceLost) yield `place: ${idOf(tab.top)} is no longer held`;
  if (tab.isHidden) return;

  const last = tab.onScreen.at(-1)?.event;
  const below = room.unread.filter(({ event }) => last && compare(event, last) > 0);
  const { number, isMinimum } = newsBelow(c, tab.items, me);
  const least = isMinimum ? 0 : below.filter(({ event }) => !tab.seenIn(c)(event)).length;
  // Far back, the number is the conversation's count, which may include messages that were passed.
  const most = c.log.ahead ? room.unread : below;
  yield* between('new messages below', number, least, most.length);
}

/**
 * Checks the jumps in a room since the last call. One fails only if its message is gone, or the connection was lost.
 * @param {Tab} tab
 * @param {Room} room
 */
export function* checkJumps(tab, room) {
  for (const { conv, id, outcome } of tab.jumps) {
    const exists = conv === room.info.id && room.messages.get(id)?.text;
    if (exists && outcome === 'gone') yield `jump: ${id} is said to be deleted`;
  }
}
