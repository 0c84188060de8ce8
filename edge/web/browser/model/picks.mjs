// How steps choose their conversations, people and events.

import { ME } from './scenario.mjs';

/** @import { Scenario } from './scenario.mjs' */

/**
 * Steps with how often each day has them. A step returns what it has done, for the report of a failure.
 * @typedef {Record<string, [weight: number, step: (s: Scenario) => unknown]>} Steps
 */

export const EMOJI = ['👍', '👎', '🎉'];

/** Picks a conversation, often the open one. */
export const anyConv = (s) => (s.tab.c && s.chance(0.6) ? s.tab.c.id : s.pick(s.chance(0.5) ? s.rooms : s.sent.keys()));

/** Picks one of the rooms that have everyone. */
export const anyRoom = (s) => (s.rooms.includes(s.tab.c?.id) && s.chance(0.7) ? s.tab.c.id : s.pick(s.rooms));

/** Picks the session of another user who is signed in, and if possible in a conversation. */
export function anyoneElse(s, conv) {
  const others = [...s.sessions.values()].filter(({ user, status }) => user !== ME && status !== 'offline');
  const members = s.account.rooms.get(conv)?.members ?? [];
  return s.pick(others.filter(({ user }) => members.some((member) => member.user === user))) ?? s.pick(others);
}

export const anyone = (s, conv) => (s.chance(1 / 6) ? s.device : anyoneElse(s, conv));

export const newText = (s, mentionChance = 0.2) => (
  { text: s.newWord(), mentions: s.chance(mentionChance) ? [s.pick([ME, ME, '@room'])] : undefined });

/** Returns the fields of an event that refers to another one. */
export const about = ({ id, ref, thread }) => ({ ref: id, thread: thread ?? ref });

/** Picks an event of a conversation, often one that is recent, the user's, or shown somewhere. */
export function anyEvent(s, conv, kind = 'message') {
  const { onScreen, client: { activity, notify }, c } = s.tab;
  const all = s.sent.get(conv).filter((event) => event.kind === kind);
  const among = (ids) => all.filter(({ id, ref }) => ids.includes(id) || ids.includes(ref));
  const listed = [...c?.pins ?? [], ...activity.shown?.items.slice(0, 5).map(({ event }) => event) ?? []];

  return s.pick(s.pick([
    all,
    all.slice(-10),
    all.filter(({ ref }) => ref).slice(-5),
    all.filter(({ from, mentions }) => from === ME || mentions).slice(-5),
    among(onScreen.map(({ id }) => id)),
    among([...listed.map(({ origin, seq }) => `${origin}/${seq}`), ...notify.saved.map(({ ref }) => ref)]),
  ])) ?? all.at(-1);
}

/** Returns a step that does something to an event, if the conversation has one of that kind. */
export const withEvent = (kind, step) => async (s) => {
  const conv = anyConv(s);
  const event = anyEvent(s, conv, kind);
  return event && `${conv.slice(0, 4)} ${event.id} ${await step(s, conv, event) ?? ''}`;
};

/** Picks a message that is on screen and has been sent. */
export const anyRow = (s) => s.pick([...s.tab.onScreen, ...s.tab.replies.slice(-3)]
  .filter(({ type, deleted, event }) => type === 'message' && !deleted && !event.unsent));
