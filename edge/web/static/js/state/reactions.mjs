// A page has only the newest reactions to a message, and the server's totals for all of them.
//
// Later events adjust the totals at once. That is an estimate, because a reaction may repeat one that isn't held, and a
// removal doesn't say what it removes. So the totals are then requested again. The server can't count encrypted
// reactions, so those are loaded instead.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { t } from '../shared/i18n.mjs';
import { isEncrypted } from './encrypted.mjs';
import { reactionOf } from './items.mjs';
import { idOf } from './log.mjs';
import { isUnavailable, Retry } from './retries.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { Log } from './log.mjs' */
/** @import { ChatEvent } from './summaries.mjs' */

/**
 * @typedef {object} Totals
 * @property {string} message
 * @property {string} upto
 * @property {{text: string, count: number, mine?: string[]}[]} counts
 * @property {boolean} [more]
 */

/**
 * @typedef {object} ReactedItem what `itemsOf` makes of a message
 * @property {ChatEvent} event
 * @property {boolean} deleted
 * @property {Map<string, Map<string, string>>} reactions by text and user, the ID of a standing one
 * @property {Map<string, ChatEvent[]>} [reactionEvents] by text, including removed ones
 * @property {Map<string, ChatEvent>} removals deletions, by the ID of their target
 */

/**
 * @typedef {object} Reaction
 * @property {string} text
 * @property {number} count of people
 * @property {boolean} isMinimum whether there may be more
 * @property {boolean} isMine
 * @property {string[]} mine the IDs of the user's own events
 * @property {Map<string, string>} users those who are known, each with the ID of an event
 */

const PAGE = 200; // reactions
const MAX_PAGES = 50; // of an encrypted message's reactions, unless the user asks for all
const MIN_DELAY = 250; // ms before outdated totals are requested
const DELAY_PER_MEMBER = 4; // ms more at most, so that a larger room doesn't send more requests per second

/**
 * Notes in the messages of a page their totals, and where their older reactions continue.
 * @param {{events: ChatEvent[], more_reactions?: string[], reaction_totals?: Totals[]}} page
 */
export function noteMoreReactions({ events, more_reactions: ids = [], reaction_totals: all = [] }) {
  for (const message of events.filter((event) => ids.includes(idOf(event)))) {
    const oldest = events.find(({ kind, ref }) => kind === 'reaction' && ref === idOf(message));
    const totals = all.find((counted) => counted.message === idOf(message));
    message.moreReactions = { before: oldest && idOf(oldest), totals };
  }
}

/**
 * Returns the totals of a message. In an encrypted conversation, a server could only have made them up.
 * @param {ChatEvent & {conv?: string}} message
 */
const totalsOf = ({ conv = '', moreReactions }) => (isEncrypted(conv) ? undefined : moreReactions?.totals);

/**
 * Reports whether a message has reactions that are neither held nor counted.
 * @param {ChatEvent} message
 */
export function hasUncounted(message) {
  if (!message.moreReactions) return false;
  const totals = totalsOf(message);
  return !totals || Boolean(totals.more);
}

/**
 * Returns the reactions that a message shows.
 * @param {ReactedItem} item
 * @param {string} me
 * @returns {Reaction[]}
 */
export function reactionsOf({ event, deleted, reactions, reactionEvents, removals }, me) {
  if (deleted || (!reactionEvents && !event.moreReactions)) return [];

  const totals = totalsOf(event);
  const counts = new Map(totals?.counts.map((total) => [reactionOf(total.text), total]));
  const upto = Cursor.parse(totals?.upto ?? '');
  const isReflected = (/** @type {ChatEvent | undefined} */ e) => e && !e.unsent && Cursor.has(upto, e);

  return [...new Set([...counts.keys(), ...reactions.keys()])].map((text) => {
    const total = counts.get(text);
    const held = reactionEvents?.get(text) ?? [];
    const own = new Set([...total?.mine ?? [], ...held.filter(({ from }) => from === me).map(idOf)]);
    const mine = [...own].filter((id) => !removals.has(id));
    const users = new Map(reactions.get(text));
    if (mine.length > 0 && !users.has(me)) users.set(me, mine[0]);

    const counted = held.filter((e) => isReflected(e) && !isReflected(removals.get(idOf(e)))).map(({ from }) => from);
    if (total?.mine) counted.push(me);
    const unknown = Math.max(0, (total?.count ?? 0) - new Set(counted).size);

    const isMinimum = !total && hasUncounted(event);
    return { text, count: users.size + unknown, isMinimum, isMine: mine.length > 0, mine, users };
  }).filter(({ count }) => count > 0);
}

/**
 * Returns the IDs of the user's reactions to a message with a text. Removing the reaction deletes all of them.
 * @param {ReactedItem} item
 * @param {string} me
 * @param {string} text
 */
export function ownReactions(item, me, text) {
  return reactionsOf(item, me).find((reaction) => reaction.text === reactionOf(text))?.mine ?? [];
}

/**
 * Reports whether one of some events may have changed the totals of a message.
 * @param {ChatEvent} message
 * @param {ChatEvent[]} events
 */
function mayOutdate(message, events) {
  const id = idOf(message);
  const upto = Cursor.parse(totalsOf(message)?.upto ?? '');
  return events.some((event) => {
    if (Cursor.has(upto, event)) return false;
    if (event.kind !== 'delete') return event.ref === id && (event.kind === 'reaction' || event.kind === 'dup');

    const target = events.find((other) => idOf(other) === event.ref);
    if (target) return target.kind === 'reaction' && target.ref === id;
    return !event.thread || [id, message.thread, message.ref].includes(event.thread);
  });
}

/** The requests for one message. They aren't noted in its event, which is stored. */
class Progress {
  retry = new Retry();
  pages = 0;
  /** Whether the user has asked for all reactions. */
  wantsAll = false;
  isOutdated = false;
  /** Whether it is too early to replace outdated totals. */
  isDelayed = false;
  /** @type {unknown} the welcome of a connection on which asking again is useless */
  refusedOn;
}

/** Keeps the counts in the open conversation and thread right, with one request at a time. */
export class Reactions {
  #client;
  /** @type {WeakMap<ChatEvent, Progress>} */
  #progress = new WeakMap();
  #isScheduled = false;
  #isRequesting = false;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** Requests what has become necessary. It is called after every change. */
  update() {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      this.#requestNext();
    });
  }

  /**
   * Loads the remaining reactions to a message, for as long as the open conversation or thread holds it.
   * @param {ChatEvent} message
   */
  loadAll(message) {
    Object.assign(this.#progressOf(message), { wantsAll: true, refusedOn: undefined });
    this.update();
  }

  /**
   * Reports whether some of a message's reactions are temporarily unavailable.
   * @param {ChatEvent} message
   */
  areUnavailable(message) {
    return Boolean(this.#progress.get(message)?.retry.isNeeded);
  }

  /** @param {ChatEvent} message */
  #progressOf(message) {
    const progress = this.#progress.get(message) ?? new Progress();
    this.#progress.set(message, progress);
    return progress;
  }

  /**
   * @param {Conversation} c
   * @returns {Log[]}
   */
  #logsOf(c) {
    const { thread } = this.#client;
    return thread?.c === c ? [c.log, thread.log] : [c.log];
  }

  #requestNext() {
    const client = this.#client;
    const c = client.get(client.open);
    if (!c?.member) return;

    const logs = this.#logsOf(c);
    const messages = logs.flatMap((log) => log.local.addTo(log.events).filter((event) => event.moreReactions));
    if (messages.length === 0) return;
    const events = logs.flatMap((log) => log.all);
    for (const message of messages) this.#checkTotals(c, message, events);

    if (this.#isRequesting || client.connection.state !== 'online') return;
    const next = messages.findLast((message) => this.#isDue(c, message));
    if (next) this.#request(c, next);
  }

  /**
   * Schedules a request for a message's totals, if they have become outdated.
   * @param {Conversation} c
   * @param {ChatEvent} message
   * @param {ChatEvent[]} events
   */
  #checkTotals(c, message, events) {
    const client = this.#client;
    const progress = this.#progressOf(message);
    if (progress.isOutdated || !totalsOf(message) || !mayOutdate(message, events)) return;

    progress.isOutdated = true;
    progress.isDelayed = true;
    client.after(() => {
      progress.isDelayed = false;
      this.update();
    }, MIN_DELAY + client.env.random() * (c.count ?? 0) * DELAY_PER_MEMBER);
  }

  /**
   * @param {Conversation} c
   * @param {ChatEvent} message
   */
  #isDue(c, message) {
    const { connection, retries } = this.#client;
    const { retry, pages, wantsAll, isOutdated, isDelayed, refusedOn } = this.#progressOf(message);
    if (retries.isPending(retry) || refusedOn === connection.welcome) return false;
    if (wantsAll) return true;
    if (c.isEncrypted) return pages < MAX_PAGES;
    return !totalsOf(message) || (isOutdated && !isDelayed);
  }

  /**
   * Makes the next request for a message, or records why that fails.
   * @param {Conversation} c
   * @param {ChatEvent} message
   */
  async #request(c, message) {
    const client = this.#client;
    const progress = this.#progressOf(message);
    const frame = { t: 'history', conv: c.id, current: true, reactions: idOf(message) };
    const needsEvents = progress.wantsAll || c.isEncrypted;

    this.#isRequesting = true;
    try {
      await (needsEvents ? this.#loadPage(c, message, frame) : this.#loadTotals(c, message, frame));
      client.retries.settle(progress.retry);
    } catch (/** @type {any} */ error) {
      if (isUnavailable(error) || error.code === 'lost') {
        client.retries.postpone(progress.retry, error);
      } else {
        client.retries.settle(progress.retry);
        progress.refusedOn = client.connection.welcome;
        if (progress.wantsAll) client.on.notice(error.message);
      }
    }
    this.#isRequesting = false;
    client.on.changed();
  }

  /**
   * Replaces the totals of a message. The server has none if the reactions are too many.
   * @param {Conversation} c
   * @param {ChatEvent} message
   * @param {object} frame
   */
  #loadTotals(c, message, frame) {
    const client = this.#client;
    const progress = this.#progressOf(message);
    return c.log.during(client.request({ ...frame, totals_only: true, limit: 1 }), (page, crossed) => {
      const totals = page.reaction_totals?.[0];
      message.moreReactions = { ...message.moreReactions, totals };
      progress.isOutdated = false;
      if (!totals && !progress.wantsAll) progress.refusedOn = client.connection.welcome;
      this.#checkTotals(c, message, crossed); // the log may have dropped them
    });
  }

  /**
   * Loads the next page of a message's reactions.
   * @param {Conversation} c
   * @param {ChatEvent} message
   * @param {object} frame
   */
  #loadPage(c, message, frame) {
    const request = this.#client.request({ ...frame, limit: PAGE, before: message.moreReactions?.before });
    return c.log.during(request, ({ events, more, current }, crossed) => {
      if (!current) throw new Error(t('Couldn’t load more reactions. Try again later.'));

      const ids = new Set(events.map(idOf));
      const removals = crossed.filter(({ ref }) => ids.has(ref));
      for (const log of this.#logsOf(c)) if (log.events.includes(message)) log.merge([...events, ...removals]);

      const hasMore = more && events.length > 0;
      message.moreReactions = hasMore ? { ...message.moreReactions, before: idOf(events[0]) } : undefined;
      this.#progressOf(message).pages++;
    });
  }
}
