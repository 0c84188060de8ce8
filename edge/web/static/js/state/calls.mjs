// What the page knows about calls before their modules are downloaded: who can be called, and how calls are listed.

import { stopwatch } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/** @typedef {{kind: string, from: string, key?: string, text?: string}} CallEvent */

/**
 * Returns the user who can be called in a conversation, or '' if calls aren't possible there.
 * @param {Client} client
 * @param {Conversation} c
 * @returns {string}
 */
export function peerOf(client, c) {
  const user = client.connection.welcome?.calls && !c.blocked && !c.obstacle && c.other(client.me)?.user;
  const { bot, deactivated } = user ? client.profiles.of(user) : {};
  return user && !bot && !deactivated ? user : '';
}

/** @param {CallEvent} event */
export const isCall = ({ kind }) => kind.startsWith('call_');

/**
 * Describes a call's event. It returns '' for one that isn't shown: it has expired, or gave way to another call.
 * @param {CallEvent} event
 * @param {string} me
 * @param {boolean} [wasAnswered]
 */
export function describeCall({ kind, from, text = '' }, me, wasAnswered = false) {
  const [media, seconds] = text.split(' ');
  if (!media) return '';
  const isVideo = media === 'video';
  if (kind === 'call_missed' && from === me) return isVideo ? t('Unanswered video call') : t('Unanswered voice call');
  if (kind === 'call_missed') return isVideo ? t('Missed video call') : t('Missed voice call');
  if (kind === 'call_declined') return isVideo ? t('Declined video call') : t('Declined voice call');
  if (kind === 'call_ended' && seconds) {
    const duration = stopwatch(Number(seconds));
    return isVideo ? t('Video call, {duration}', { duration }) : t('Voice call, {duration}', { duration });
  }
  if (kind === 'call_ended' && !wasAnswered) return '';
  if (kind === 'call_ended') return isVideo ? t('Video call didn’t connect') : t('Voice call didn’t connect');
  if (from === me) return isVideo ? t('Outgoing video call') : t('Outgoing voice call');
  return isVideo ? t('Incoming video call') : t('Incoming voice call');
}

/**
 * Reports whether an event ends a call whose answer is among some events.
 * @param {CallEvent} event
 * @param {CallEvent[]} events
 */
export const endsAnswered = ({ kind, key }, events) =>
  kind === 'call_ended' && events.some((e) => e.kind === 'answered' && e.key === key?.replace(/end$/, 'answer'));

/**
 * Returns the event that stands for each call: its first end, or else its start.
 * @template {CallEvent} T
 * @param {T[]} events sorted
 * @returns {Set<T>}
 */
export function standingCalls(events) {
  /** @type {Map<string | undefined, T>} by the call's ID */
  const calls = new Map();
  for (const event of events.filter(isCall)) {
    const id = event.key?.split('/')[1];
    if ((calls.get(id)?.kind ?? 'call_started') === 'call_started') calls.set(id, event);
  }
  return new Set(calls.values());
}
