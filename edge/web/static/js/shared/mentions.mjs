// Mentions: @ and a name, as text of a message, and in its field `mentions`.

import { fold } from './fold.mjs';
import { parse } from './markdown.mjs';

// ROOM mentions all members.
export const ROOM = '@room';

/** Mentions the members who are active when the message arrives. */
export const ACTIVE = '@active';

/** @param {string} user */
export const isGroup = (user) => user === ROOM || user === ACTIVE;

const MOST = 50; // mentions that one message can have
const UNMARKED = new Set(['code', 'pre', 'a']); // elements in which an @ mentions nobody

/** The names that mean ROOM. Here means ACTIVE instead, except in the messages of earlier clients. */
const EVERYONE = ['room', 'here', 'channel'];
const isEveryone = (name) => EVERYONE.includes(name.toLowerCase());

// An @ that is not within a word or an e-mail address, and the username that may follow.
const MENTION = /(?<![A-Za-z0-9._:@-])@(?=([A-Za-z0-9._:@-]{0,64}))/g;
const TRAILING = /[.:@-]$/;
// A display name doesn't end within a word, but particles follow it directly in Chinese, Japanese, Korean and Thai.
const IN_WORD = /^(?![\p{scx=Han}\p{scx=Hira}\p{scx=Kana}\p{scx=Hang}\p{scx=Thai}])[.:@-]*[\p{L}\p{M}\p{N}_]/u;

/** @typedef {Map<string, string>} People the display names of those who can be mentioned, by username or ROOM */
/** @typedef {{user: string, length: number}} Match whom the first characters after an @ mean */

/**
 * Returns a word, and what remains of it as each punctuation mark at its end is removed.
 * @param {string} word
 * @returns {string[]}
 */
const readingsOf = (word) => (word ? [word, ...(TRAILING.test(word) ? readingsOf(word.slice(0, -1)) : [])] : []);

/**
 * Returns whom a word means without a doubt: the user with exactly that username, or the room.
 * @param {string} word
 * @param {{has: (user: string) => boolean}} users
 * @returns {Match | undefined}
 */
function exactMatch(word, users) {
  for (const name of readingsOf(word)) {
    const isForAll = name === 'room' || (isEveryone(name) && !users.has(name));
    const groups = isForAll ? /^here$/i.test(name) ? [ACTIVE, ROOM] : [ROOM] : [];
    const user = [...groups, name].find((candidate) => users.has(candidate));
    if (user) return { user, length: name.length };
  }
  return undefined;
}

/**
 * Returns whom the text after an @ means, unless that is ambiguous. An exact match wins. Otherwise the longest name
 * does, and among equally long ones a username comes first, and then a display name in its own case.
 * @param {string} rest the text after the @
 * @param {string} word the username that it may begin with
 * @param {People} people
 * @returns {Match | undefined}
 */
function bestMatch(rest, word, people) {
  const exact = exactMatch(word, people);
  const readings = readingsOf(word.toLowerCase());
  const matches = exact ? [{ ...exact, rank: 0 }] : [];
  for (const [user, name] of people) {
    if (isGroup(user) || (exact && user !== exact.user)) continue;
    if (!exact && readings.includes(user.toLowerCase())) matches.push({ user, length: user.length, rank: 0 });
    const typed = rest.slice(0, name.length);
    if (name && fold(typed) === fold(name) && !IN_WORD.test(rest.slice(name.length))) {
      matches.push({ user, length: name.length, rank: name === user ? 0 : typed === name ? 1 : 2 });
    }
  }
  const [best] = matches.sort((a, b) => b.length - a.length || a.rank - b.rank);
  const isAmbiguous = matches.some((m) => m.user !== best.user && m.length === best.length && m.rank === best.rank);
  return isAmbiguous ? undefined : best;
}

/**
 * Splits a text into {text} and, for mentions, {text, user, name}. The name is what to show after the @.
 * @param {string} text
 * @param {People} people
 * @returns {{text: string, user?: string, name?: string}[]}
 */
export function mentions(text, people) {
  const parts = [];
  let at = 0;
  for (const { 1: word, index } of text.matchAll(MENTION)) {
    const match = index >= at && bestMatch(text.slice(index + 1), word, people);
    if (!match) continue;
    if (index > at) parts.push({ text: text.slice(at, index) });
    at = index + 1 + match.length;
    const { user } = match;
    const typed = text.slice(index + 1, at);
    parts.push({ text: `@${typed}`, user, name: isGroup(user) ? typed : people.get(user) || user });
  }
  if (at < text.length) parts.push({ text: text.slice(at) });
  return parts;
}

/**
 * Returns the users whom a text mentions by their exact usernames.
 * @param {string | undefined} text
 * @param {{has: (user: string) => boolean}} users
 * @returns {string[]}
 */
const namedExactly = (text, users) =>
  [...(text ?? '').matchAll(MENTION)].flatMap(([, word]) => exactMatch(word, users)?.user ?? []);

/**
 * @param {string[]} users
 * @param {(user: string) => string} nameOf
 * @returns {People}
 */
const peopleOf = (users, nameOf) => new Map(users.map((user) => [user, isGroup(user) ? '' : nameOf(user)]));

/**
 * Returns those whose mentions are marked in a message, with their names.
 * @param {{text?: string, mentions?: string[]}} message
 * @param {Set<string>} members
 * @param {(user: string) => string} nameOf
 * @returns {[string, string][]}
 */
export const mentioned = ({ text, mentions: users = [] }, members, nameOf) =>
  [...peopleOf([...users, ...namedExactly(text, members)], nameOf)];

// withNames returns a text with the names of the users that it mentions in place of their user names.
export function withNames(text, users, nameOf) {
  if (!users?.length) return text;
  return mentions(text, peopleOf(users, nameOf)).map((part) => (part.user ? `@${part.name}` : part.text)).join('');
}

/**
 * Returns the users that a message mentions, for its field. Unless all members are known, only the server can tell whom
 * a name means, so any username counts as it was typed.
 * @param {string | undefined} text
 * @param {{user: string}[]} members
 * @param {boolean} areAll
 * @param {(user: string) => string} nameOf
 * @returns {string[] | undefined}
 */
export function addressed(text, members, areAll, nameOf = () => '') {
  if (!text?.includes('@')) return undefined;
  const people = peopleOf([...members.map(({ user }) => user), ROOM, ACTIVE], nameOf);
  const anybody = { has: (name) => people.has(name) || !(TRAILING.test(name) || isEveryone(name)) };
  const usersIn = (words) =>
    (areAll ? mentions(words, people).flatMap(({ user }) => user ?? []) : namedExactly(words, anybody));
  const within = ({ tag, nodes, text: words }) =>
    (UNMARKED.has(tag) ? [] : words === undefined ? nodes.flatMap(within) : usersIn(words));
  const users = [...new Set(parse(text).flatMap(within))].slice(0, MOST);
  return users.length > 0 ? users : undefined;
}

// calls reports whether a message mentions a user. One of a client that does not send the field is searched for the name.
export function calls({ mentions: users, text }, me) {
  return users ? users.includes(me) || users.includes(ROOM) : namedExactly(text, new Set([me])).length > 0;
}
