// What a conversation shows of its threads: not the replies that stay in them, but a summary below each first message.
//
// Where the log has all replies to a message, its summary is made from them. Otherwise it comes with the page, and new
// events adjust it. If their effect is in doubt, the server is asked again.

import { idOf } from './log.mjs';

/** @import { Warning } from './encrypted.mjs' */

/**
 * @typedef {object} Preview the last reply of a thread
 * @property {string} id
 * @property {string} from
 * @property {number} ts
 * @property {string} [text]
 * @property {string[]} [mentions]
 * @property {{name: string}[]} [files]
 * @property {Warning} [warning]
 * @property {boolean} [isInRoom] whether the conversation shows it too
 */

/**
 * @typedef {object} Summary
 * @property {string[]} participants the latest first
 * @property {Preview} [last]
 */

/**
 * @typedef {object} ChatEvent
 * @property {string} origin
 * @property {number} seq
 * @property {number} ts
 * @property {string} kind
 * @property {string} [key]
 * @property {string} from
 * @property {string} [text]
 * @property {string[]} [mentions]
 * @property {Warning} [warning]
 * @property {string} [ref]
 * @property {string} [thread]
 * @property {boolean} [in_thread]
 * @property {boolean} [imported]
 * @property {{state: string}} [unsent] its item in the outbox
 * @property {number} [replies] as its page said
 * @property {Set<string>} [came] the replies since then
 * @property {Set<string>} [gone] the replies that were deleted since
 * @property {{id: string, ts: number}} [counted] the last reply that its page included in `replies`
 * @property {boolean} [lacksReplies] whether the log may lack replies to it, even if it reaches the present
 * @property {boolean} [isInDoubt] whether new events may have made its summary wrong
 * @property {{before?: string, totals?: import('./reactions.mjs').Totals}} [moreReactions] if the log lacks older
 *   reactions to it: where they continue, and what the server has counted
 * @property {Summary} [summary]
 */

/**
 * @typedef {object} Item what `itemsOf` makes of an event
 * @property {string} type
 * @property {string} key
 * @property {string} id
 * @property {ChatEvent} event
 * @property {number} ts
 * @property {string} text
 * @property {string[]} [mentions]
 * @property {{name: string}[]} [files]
 * @property {Warning} [warning]
 * @property {boolean} deleted
 * @property {string} [root]
 * @property {number} replies
 * @property {Summary} [summary]
 */

const MAX_PARTICIPANTS = 5;
const NO_WORDS = { text: undefined, mentions: undefined, files: undefined, warning: undefined };

/**
 * Returns the first message of an event's thread, or undefined if the event refers to nothing.
 * @param {{ref?: string, thread?: string}} event
 */
export const rootOf = ({ ref, thread }) => thread ?? ref;

/**
 * Returns how many replies a message has, by its page and the events since.
 * @param {ChatEvent} event
 */
export function repliesTo({ replies = 0, came, gone }) {
  return replies + (came?.size ?? 0) - (gone?.size ?? 0);
}

/**
 * Attaches the summaries of a page to its first messages.
 * @param {ChatEvent[]} events
 * @param {{root: string, participants?: string[], last_reply?: Preview}[]} threads
 */
export function attachSummaries(events, threads) {
  const byRoot = new Map(threads.map((thread) => [thread.root, thread]));
  for (const event of events) {
    const thread = byRoot.get(idOf(event));
    if (thread) event.summary = { participants: thread.participants ?? [], last: thread.last_reply };
  }
}

/**
 * Notes in the messages of a room's page which replies the server has counted, and whether any are left out.
 * @param {{events: ChatEvent[], threads?: {root: string, last_reply?: Preview}[]}} page
 * @param {boolean} isFarBack whether the log doesn't take new replies
 */
export function attachCounts({ events, threads = [] }, isFarBack) {
  const messages = events.filter(({ kind }) => kind === 'message');
  for (const root of messages.filter(({ ref }) => !ref)) {
    const id = idOf(root);
    const { last_reply: last } = threads.find((thread) => thread.root === id) ?? {};
    root.counted = last && { id: last.id, ts: last.ts };
    root.lacksReplies = isFarBack || messages.filter((event) => rootOf(event) === id).length < (root.replies ?? 0);
  }
}

/**
 * Replaces a summary with what the server says about the thread.
 * @param {ChatEvent} root
 * @param {{replies?: number, participants?: string[], last_reply?: Preview}} thread
 * @param {ChatEvent[]} events those of its log
 */
export function replaceSummary(root, { replies = 0, participants = [], last_reply: last }, events) {
  const id = idOf(root);
  const deleted = new Set(events.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
  const held = events.filter((event) => event.kind === 'message' && rootOf(event) === id && !deleted.has(idOf(event)));
  root.lacksReplies ||= held.length < replies; // its page may have had a reply that was deleted before the count

  Object.assign(root, { replies, came: undefined, gone: undefined, isInDoubt: false });
  root.counted = last && { id: last.id, ts: last.ts };
  root.summary = { participants, last };
}

/**
 * Adjusts the summaries for an event that arrives after their pages, and returns the first messages of the threads that
 * it may have changed. It is idempotent.
 * @param {{withLocal: ChatEvent[], changes: ChatEvent[]}} log
 * @param {ChatEvent} event
 */
export function countReply({ withLocal: events, changes }, event) {
  const { kind, ref, text, mentions, warning } = event;
  if (!ref) return [];
  if (kind === 'delete') return countDeletion(events.concat(changes), ref, event.thread);

  const root = events.find((e) => idOf(e) === rootOf(event));
  if (!root) return [];

  const last = root.summary?.last;
  if (last?.id === ref && kind === 'edit') Object.assign(last, { text, mentions, warning });
  if (kind === 'message') {
    const isCopy = events.some((e) => e.key === event.key && e.from === event.from && e.origin !== event.origin);
    if (isCopy) root.isInDoubt = true;
    else addReply(root, event);
  }
  return [root];
}

/**
 * @param {ChatEvent[]} events
 * @param {string} ref the deleted event
 * @param {string} [thread] the deletions by administrators and erasures name none
 */
function countDeletion(events, ref, thread) {
  const deleted = events.find((event) => idOf(event) === ref);
  if (deleted && (deleted.kind !== 'message' || !deleted.ref)) return [];

  const hasReply = (/** @type {ChatEvent} */ root) => root.summary?.last?.id === ref || root.came?.has(ref);
  const named = deleted ? rootOf(deleted) : thread;
  const certain = events.filter((event) => idOf(event) === named || hasReply(event));
  const roots = named || certain.length > 0 ? certain
    : events.filter((event) => repliesTo(event) > 0 && mayFollow(ref, idOf(event)));

  for (const root of roots) {
    const last = root.summary?.last;
    if (last?.id === ref) Object.assign(last, NO_WORDS);
    if (deleted || hasReply(root)) (root.gone ??= new Set()).add(ref);
    root.isInDoubt = true;
  }
  return roots;
}

/**
 * Reports whether an event may be later than another one, as far as their IDs tell.
 * @param {string} id
 * @param {string} other
 */
export function mayFollow(id, other) {
  const [origin, seq] = id.split('/');
  const [otherOrigin, otherSeq] = other.split('/');
  return origin !== otherOrigin || Number(seq) > Number(otherSeq);
}

/**
 * Reports whether a reply is known to be the last one of a summary, or later.
 * @param {{id: string, ts: number}} reply
 * @param {Summary | undefined} summary
 */
function isLatest({ id, ts }, summary) {
  const last = summary?.last;
  return !last || ts > last.ts || (ts === last.ts && !mayFollow(last.id, id));
}

/**
 * @param {ChatEvent} root
 * @param {ChatEvent} event
 */
function addReply(root, event) {
  const { from, ts, text, mentions, warning } = event;
  const id = idOf(event);
  if (root.counted && ts <= root.counted.ts) {
    if (id !== root.counted.id) root.isInDoubt = true; // either it is late, or the page was ahead of the live events
    return;
  }

  if (root.came?.has(id)) return;
  (root.came ??= new Set()).add(id);
  if (isLatest({ id, ts }, root.summary)) root.summary = withReply(root.summary, { id, from, ts, text, mentions, warning });
  else root.isInDoubt = true; // its author's place among the participants
}

/**
 * Reports whether a summary must be requested again: it is in doubt, and depends on the server's.
 * @param {ChatEvent} root
 */
export const needsSummary = ({ isInDoubt, lacksReplies, counted }) => Boolean(isInDoubt && (lacksReplies || counted));

/**
 * Returns the items that the conversation shows, with their summaries. Where the first message of a thread is gone,
 * such as by expiring, the first reply takes its place.
 * @param {Item[]} items
 * @param {boolean} isComplete whether they reach the present
 * @param {boolean} [hasStart] whether they begin where the history does
 */
export function roomItems(items, isComplete, hasStart = false) {
  /** @type {Map<string | undefined, Item>} */
  const roots = new Map();
  const shown = [];
  const hasAllReplies = (/** @type {Item} */ { event }) => isComplete && !event.lacksReplies;
  for (const item of items) {
    const { type, key, id, event, ts, text, mentions, files, warning } = item;
    const isFailed = event.unsent?.state === 'failed';
    if (!event.in_thread) shown.push(item);
    else if (isFailed) shown.push({ type: 'failed', key, event, ts }); // its thread may be closed
    if (type !== 'message') continue;
    const root = roots.get(item.root);
    if (!item.root) {
      Object.assign(item, hasAllReplies(item) ? { replies: 0 } : { summary: event.summary });
      roots.set(id, item);
    } else if (root && !item.deleted && !isFailed) {
      const isUncounted = hasAllReplies(root) || Boolean(event.unsent);
      const reply = { id, from: event.from, ts, text, mentions, files, warning, isInRoom: !event.in_thread };
      const isLast = root.summary !== root.event.summary || isLatest(reply, root.summary); // held replies are in order
      if (isUncounted || isLast) root.summary = withReply(root.summary, reply);
      if (isUncounted) root.replies++;
    } else if (!root && hasStart && event.in_thread && !item.deleted && !isFailed) {
      shown.push(item);
      roots.set(item.root, item);
    }
  }
  return shown;
}

/**
 * @param {Summary | undefined} summary
 * @param {Preview} last
 * @returns {Summary}
 */
function withReply(summary, last) {
  const others = summary?.participants.filter((user) => user !== last.from) ?? [];
  return { participants: [last.from, ...others].slice(0, MAX_PARTICIPANTS), last };
}
