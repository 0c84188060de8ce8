// Checks what quiet tabs have left behind: messages and read marks on the server, and data in the browser.

import * as Cursor from '../../../client/js/cursor.mjs';
import { compare, idOf } from '../../../client/js/order.mjs';
import { equal, isSentence } from './compare.mjs';

/** @import { Room } from './fold.mjs' */
/** @import { Scenario } from './scenario.mjs' */

/**
 * Checks that what the user has written since the last check is on the server, once and in order, or visibly failed.
 * @param {Scenario} s
 * @param {Room} room
 */
export function* checkWritten(s, room) {
  const conv = room.info.id;
  const { outbox } = s.tab.client;
  const inOrder = [];
  for (const { key, fields, mayFail, mayWait } of s.written.filter((written) => written.conv === conv)) {
    const events = room.events.filter((event) => event.key === key && event.from === room.me);
    const { state, error: failure } = outbox.items.find((item) => item.key === key) ?? {};
    if (state) {
      if (state !== 'failed') continue; // it is the edit of a failed message, or stuck
      if (!mayFail && !s.restricted.has(conv)) yield `${key} has failed: ${failure}`;
      yield* isSentence(`failure of ${key}`, failure);
      continue;
    }

    yield* equal(`copies of ${key}`, events.length, 1);
    const [event] = events;
    if (!event?.text) continue; // it is a deletion, or deleted

    const { kind, text, ref, in_thread: inThread, mentions, files } = event;
    const have = { kind, text, ref, inThread, mentions, files: files?.map(({ name }) => name) };
    for (const name of Object.keys(have).filter((field) => field in fields)) {
      yield* equal(`${name} of ${key}`, have[name], fields[name]);
    }
    if (kind === 'message' && !inThread && !mayWait) inOrder.push(event.seq);
  }
  yield* equal('order of what was written', inOrder, inOrder.toSorted((a, b) => a - b));
}

/** Reports whether an event is in a range. An end that is missing or unsent sets no limit. */
function isWithin(event, { from, to }) {
  const isInOrder = (a, b) => !a || !b || a.unsent || b.unsent || compare(a, b) <= 0;
  return isInOrder(from, event) && isInOrder(event, to);
}

/**
 * Checks that the server's marks have moved over what was read, and over nothing else.
 * @param {Scenario} s
 * @param {Room} room
 * @param {Room | null} [before] at the last check
 */
export function* checkMarks(s, room, before) {
  const { tab, browser } = s;
  const conv = room.info.id;
  const wasSeen = ({ id }) => browser.seen.has(`${conv} ${id}`);
  for (const { client } of s.tabs) {
    yield* equal('read mark', Cursor.format(client.get(conv)?.read ?? room.read), Cursor.format(room.read));
  }

  if (tab.c?.id === conv) {
    const views = [[room.unread, tab.onScreen], [room.unreadIn(tab.client.thread?.id), tab.visibleReplies]];
    for (const [[first], rows] of views) {
      if (first && rows.some(({ id }) => id === first.id)) yield `mark: ${first.id} is on screen, but unread`;
    }
  }
  if (!before || s.markedRead.has(conv)) return;

  const passed = s.passed.filter((range) => range.conv === conv);
  const wasPassed = ({ event }) => !event.in_thread && passed.some((range) => isWithin(event, range));
  const unread = new Set([...room.unread, ...[...room.followed.keys()].flatMap((root) => room.unreadIn(root))]);

  const newlyRead = room.standing.filter(({ event, root }) => {
    if (!event.in_thread) return !Cursor.has(before.read, event) && Cursor.has(room.read, event);
    return before.followed.has(root) && room.followed.has(root) && !Cursor.has(before.followed.get(root), event)
      && !unread.has(room.messages.get(idOf(event)));
  });
  const lost = newlyRead.find((message) => message.event.from !== room.me && !wasSeen(message) && !wasPassed(message));
  if (lost) yield `mark: ${lost.id} is read, but was never on screen`;
}

/**
 * Checks that the browser stores no word of a message that is gone, including its edits, and no unsent message that was
 * sent.
 * @param {Scenario} s
 * @param {Room} room
 */
export function* checkStorage({ browser, words }, room) {
  const stored = new Set(JSON.stringify(browser.archive.get(room.info.id) ?? '').match(/\bw\d+w\b/g));
  for (const { event } of room.standing) if (event.forwarded) stored.delete(event.text.split(' ')[0]);
  for (const event of room.events) {
    const message = room.messages.get(event.kind === 'edit' ? event.ref : idOf(event));
    const word = words.get(event.key);
    // Until the server has deleted an expired message, a log may hold its later edits without it.
    const outlastsMessage = message?.event.ts < room.info.expired_before && event.ts >= room.info.expired_before;
    const isGone = message?.text === '' && !outlastsMessage;
    if (isGone && stored.has(word)) yield `storage: has ${word} of the ${event.kind} ${idOf(event)}`;
    if (browser.local.has(`parley.unsent.${event.from}/${event.key}`)) yield `storage: has ${event.key}`;
  }
}
