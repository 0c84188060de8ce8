// What a conversation shows of its threads: not the replies that stay in them, but a summary below each first message.
//
// Replies sort after their first message. So a log that reaches the present has all of them, and summaries are exact.
// Far back in the history they come with the pages, and new events adjust them.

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
 * @property {string} from
 * @property {string} [text]
 * @property {string[]} [mentions]
 * @property {Warning} [warning]
 * @property {string} [ref]
 * @property {string} [thread]
 * @property {boolean} [in_thread]
 * @property {{state: string}} [unsent] its item in the outbox
 * @property {number} [replies] as its page said
 * @property {Set<string>} [came] the replies since then
 * @property {Set<string>} [gone] those of the page that were deleted since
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
 * Adjusts a summary for an event that arrives after the page with the first message of its thread.
 * @param {{events: ChatEvent[]}} log
 * @param {ChatEvent} event
 */
export function countReply({ events }, event) {
  const { kind, ref, from, ts, text, mentions, warning } = event;
  const root = ref && events.find((e) => idOf(e) === rootOf(event));
  if (!root) return;
  const last = root.summary?.last;
  if (kind === 'message') {
    (root.came ??= new Set()).add(idOf(event));
    const reply = { id: idOf(event), from, ts, text, mentions, warning };
    if (ts >= (last?.ts ?? 0)) root.summary = withReply(root.summary, reply);
  } else if (last?.id === ref && (kind === 'edit' || kind === 'delete')) {
    Object.assign(last, { text, mentions, warning });
  }
  if (kind !== 'delete' || ref === idOf(root) || root.came?.delete(ref)) return;
  const isReply = last?.id === ref || events.some((e) => idOf(e) === ref && e.kind === 'message');
  if (isReply) (root.gone ??= new Set()).add(ref);
}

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
  for (const item of items) {
    const { type, key, id, event, ts, text, mentions, files, warning } = item;
    const isFailed = event.unsent?.state === 'failed';
    if (!event.in_thread) shown.push(item);
    else if (isFailed) shown.push({ type: 'failed', key, event, ts }); // its thread may be closed
    if (type !== 'message') continue;
    const root = roots.get(item.root);
    if (!item.root) {
      Object.assign(item, isComplete ? { replies: 0 } : { summary: event.summary });
      roots.set(id, item);
    } else if (root && isComplete && !item.deleted && !isFailed) {
      const isInRoom = !event.in_thread;
      root.summary = withReply(root.summary, { id, from: event.from, ts, text, mentions, files, warning, isInRoom });
      root.replies++;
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
