// A page has only the newest reactions to a message. The others are loaded when the user asks for them.

import { idOf } from './log.mjs';
import { isUnavailable, Retry } from './retries.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { ChatEvent } from './summaries.mjs' */

const PAGE = 200; // reactions

/** @type {WeakSet<ChatEvent>} */
const loading = new WeakSet();
/** @type {WeakMap<ChatEvent, Retry>} not in the events, which are stored */
const retries = new WeakMap();

/**
 * Notes in the messages of a page where their older reactions continue.
 * @param {{events: ChatEvent[], more_reactions?: string[]}} page
 */
export function noteMoreReactions({ events, more_reactions: ids = [] }) {
  for (const message of events.filter((event) => ids.includes(idOf(event)))) {
    const oldest = events.find(({ kind, ref }) => kind === 'reaction' && ref === idOf(message));
    message.moreReactions = { before: oldest && idOf(oldest) };
  }
}

/**
 * Loads the remaining reactions to a message, for as long as the conversation or the open thread holds it.
 * @param {Client} client
 * @param {Conversation} c
 * @param {ChatEvent} message
 */
export async function loadReactions(client, c, message) {
  if (loading.has(message)) return;
  const holders = () => [c.log, client.thread?.log].filter((log) => log?.events.includes(message));
  const frame = { t: 'history', conv: c.id, current: true, reactions: idOf(message), limit: PAGE };
  const retry = retries.get(message) ?? new Retry();

  retries.set(message, retry);
  loading.add(message);
  try {
    while (message.moreReactions && holders().length > 0) {
      const request = client.request({ ...frame, before: message.moreReactions.before });
      await c.log.during(request, ({ events, more, current }, crossed) => {
        if (!current) throw new Error('Couldn’t load more reactions. Try again later.');

        const ids = new Set(events.map(idOf));
        const removals = crossed.filter(({ ref }) => ids.has(ref));
        for (const log of holders()) log.merge([...events, ...removals]);
        message.moreReactions = more && events.length > 0 ? { before: idOf(events[0]) } : undefined;
      });
      client.on.changed();
    }
    client.retries.settle(retry);
  } catch (error) {
    client.retries.settle(retry, isUnavailable(error));
    if (!retry.isNeeded) client.on.notice(/** @type {Error} */ (error).message);
  }
  loading.delete(message);
  client.on.changed();
}

/**
 * Asks again for the reactions that the user has wanted in vain, if that is due. It returns whether there are any.
 * @param {Client} client
 * @param {ChatEvent} message of the open conversation
 */
export function retryReactions(client, message) {
  const retry = retries.get(message);
  if (!retry?.isNeeded) return false;

  client.retries.run(retry, () => loadReactions(client, client.get(client.open), message));
  return true;
}
