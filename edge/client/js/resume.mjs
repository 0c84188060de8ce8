// Rules for resuming that the client and the web client share.

const CURSOR_EXTRA = 48; // bytes of an entry of hello besides the cursor

/** @typedef {{ts: number, n: number}} Stamp the time of an event, by the clock of the region that accepted it */

/**
 * Returns the cursors for a hello. The server replays those conversations; the client must ask for the others.
 * @param {[string, string][]} cursors of conversations by ID, the most important first
 * @param {number} bytes the space for them
 * @returns {Record<string, string>}
 */
export function fitCursors(cursors, bytes) {
  let room = bytes;
  return Object.fromEntries(cursors.filter(([, cursor]) => (room -= cursor.length + CURSOR_EXTRA) >= 0));
}

/**
 * Reports whether there is an event, and it is later than a stamp.
 * @param {Stamp | null | undefined} event
 * @param {Stamp} stamp
 */
export function isAfter(event, stamp) {
  return event != null && (event.ts - stamp.ts || event.n - stamp.n) > 0;
}

/**
 * Returns the stamp of the latest event that some conversations show.
 * @param {Iterable<{last?: Stamp | null}>} conversations
 * @param {number} [least] the earliest time to return
 * @returns {Stamp}
 */
export function latestStamp(conversations, least = 0) {
  let latest = { ts: least, n: 0 };
  for (const { last } of conversations) if (last && isAfter(last, latest)) latest = { ts: last.ts, n: last.n };
  return latest;
}
