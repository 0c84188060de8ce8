// What the page knows about calls before their modules are downloaded: who can be called, and how calls are listed.

import { stopwatch } from '../shared/format.mjs';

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
  const name = media === 'video' ? 'Video call' : 'Voice call';
  if (kind === 'call_missed') return `${from === me ? 'Unanswered' : 'Missed'} ${name.toLowerCase()}`;
  if (kind === 'call_declined') return `Declined ${name.toLowerCase()}`;
  if (kind === 'call_ended' && seconds) return `${name}, ${stopwatch(Number(seconds))}`;
  if (kind === 'call_ended') return wasAnswered ? `${name} didn’t connect` : '';
  return `${from === me ? 'Outgoing' : 'Incoming'} ${name.toLowerCase()}`;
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
