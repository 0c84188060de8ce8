// Mentions: @ and a name, as text of a message, and in its field `mentions`.

import { directed, directionOf } from './direction.mjs';
import { hasRightToLeft } from './i18n.mjs';
import { parse, plain } from './markdown.mjs';
import { JOINED, keyOf, lengthsIn } from './names.mjs';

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

/** An @ that is not within a word or an e-mail address. Japanese and Chinese keyboards type it in full width. */
export const AT = '(?<![A-Za-z0-9._:@＠Ａ-Ｚａ-ｚ-])[@＠]';
const MENTION = new RegExp(AT, 'g');
/** The username that a text may begin with. "José" doesn't begin with the username "Jos". */
const USERNAME = /^(?:(?![\w.:@-]*\w[\u00c0-\u024f\u0300-\u036f\u1e00-\u1eff])[\w.:@-]{1,64}|[Ａ-Ｚａ-ｚ０-９．＿－]{1,64})/;
const TRAILING = /[.:@-]$/;
// A display name doesn't end within a word, but particles follow it directly in Chinese, Japanese, Korean and Thai.
const IN_WORD = new RegExp(`^(?!${JOINED.source})[.:@-]*[\\p{L}\\p{M}\\p{N}_]`, 'u');
const NEXT_WORD = /^[^\S\n]+\p{L}/u;
const FULL_NAME = /^[\w.-]{1,40}\w[^\S\n]\p{Lu}\p{Ll}[\p{L}\p{M}]{0,20}/u;

/** @typedef {Map<string, string>} People the display names of those who can be mentioned, by username or ROOM */
/** @typedef {{user: string, length: number}} Match whom the first characters after an @ mean */

/** @param {string} rest the text after an @ */
const wordOf = (rest) => USERNAME.exec(rest)?.[0].normalize('NFKC') ?? '';

/**
 * Returns the first two words after an @ if they look like a full name that begins with a username, or else "".
 * @param {string} rest
 */
export const fullNameIn = (rest) => FULL_NAME.exec(rest)?.[0] ?? '';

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
 * Returns the user or group whose exact name the text after an @ begins with.
 * @param {string} rest
 * @param {Set<string>} users
 */
export const usernameIn = (rest, users) =>
  exactMatch(wordOf(rest), { has: (user) => isGroup(user) || users.has(user) })?.user;

/**
 * Returns whom the text after an @ means, null if that is in doubt, and undefined if nobody matches. The longest name
 * wins, and among equally long ones a username comes first, and then a display name in its own case. Anybody can choose
 * any display name, so one never wins over an exact username: if it is longer, the mention is in doubt.
 * @param {string} rest the text after the @
 * @param {People} people
 * @returns {Match | null | undefined}
 */
function bestMatch(rest, people) {
  const word = wordOf(rest);
  const exact = exactMatch(word, people);
  if (exact && isGroup(exact.user)) return exact;

  const readings = readingsOf(word.toLowerCase());
  const lengthOf = lengthsIn(rest);
  const matches = exact ? [{ ...exact, rank: 0 }] : [];
  for (const [user, name] of people) {
    if (isGroup(user)) continue;
    if (!exact && readings.includes(user.toLowerCase())) matches.push({ user, length: user.length, rank: 0 });
    const length = lengthOf(name);
    if (length > 0 && !IN_WORD.test(rest.slice(length))) {
      matches.push({ user, length, rank: name === user && !exact ? 0 : rest.startsWith(name) ? 1 : 2 });
    }
  }

  const [best] = matches.sort((a, b) => b.length - a.length || a.rank - b.rank);
  if (!best) return undefined;
  if (exact && best.user !== exact.user) return null;
  const isTied = matches.some((m) => m.user !== best.user && m.length === best.length && m.rank === best.rank);
  const isGivenName = !exact && best.rank === 0 && isGivenNameOfOther(best.user, people);
  return isTied || isGivenName ? null : best;
}

/**
 * Reports whether a username is also the first word of somebody else's name.
 * @param {string} user
 * @param {People} people
 */
const isGivenNameOfOther = (user, people) =>
  [...people].some(([other, name]) => other !== user && keyOf(name).startsWith(`${user.toLowerCase()} `));

/**
 * Returns whom the text after an @ mentions when it is sent. "@Alex Kim" doesn't mention alex, who is Alex Weber, even
 * if no Alex Kim is known. Readers use bestMatch, because the sender has already decided.
 * @param {string} rest
 * @param {People} people
 */
function sureMatch(rest, people) {
  const match = bestMatch(rest, people);
  if (!match || isGroup(match.user)) return match;

  const typed = rest.slice(0, match.length);
  const isWhole = typed === match.user || lengthsIn(rest)(people.get(match.user) ?? '') === match.length;
  const mayBeGivenName = /[A-Z]/.test(typed) && fullNameIn(rest).startsWith(typed);
  return mayBeGivenName && !isWhole ? null : match;
}

/**
 * Splits a text into {text} and, for mentions, {text, user, name}. The name is what to show after the @.
 * @param {string} text
 * @param {People} people
 * @param {typeof bestMatch} [matchOf]
 * @returns {{text: string, user?: string, name?: string}[]}
 */
export function mentions(text, people, matchOf = bestMatch) {
  const parts = [];
  let at = 0;
  for (const { index } of text.matchAll(MENTION)) {
    const match = index >= at && matchOf(text.slice(index + 1), people);
    if (!match) continue;
    if (index > at) parts.push({ text: text.slice(at, index) });
    at = index + 1 + match.length;
    const { user } = match;
    const typed = text.slice(index + 1, at);
    parts.push({ text: text[index] + typed, user, name: isGroup(user) ? typed : people.get(user) || user });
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
export const namedExactly = (text, users) =>
  afterEachAt(text ?? '').flatMap((rest) => exactMatch(wordOf(rest), users)?.user ?? []);

/** @param {string} text */
const afterEachAt = (text) => [...text.matchAll(MENTION)].map(({ index }) => text.slice(index + 1));

/**
 * Returns the pieces of a message that can have mentions.
 * @param {string | undefined} text
 * @returns {string[]}
 */
function proseOf(text = '') {
  const within = ({ tag, nodes, text: words }) => (UNMARKED.has(tag) ? [] : words ?? nodes.flatMap(within));
  return /[@＠]/.test(text) ? parse(text).flatMap(within) : [];
}

/**
 * Returns the text after each @ of a message, except in code and links.
 * @param {string | undefined} text
 */
export const typedNames = (text) => proseOf(text).flatMap(afterEachAt);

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
  [...peopleOf(users.length > 0 ? users : namedExactly(text, members), nameOf)];

// withNames returns a text with the names of the users that it mentions in place of their user names.
export function withNames(text, users, nameOf) {
  if (!users?.length) return text;
  const parts = mentions(text, peopleOf(users, nameOf));
  const mayReorder = parts.some((part) => hasRightToLeft(part.name ?? part.text));
  const shown = (name) => (mayReorder ? `\u2068@${name}\u2069` : `@${name}`);
  return parts.map((part) => (part.user ? shown(part.name) : part.text)).join('');
}

/**
 * Returns a message in one line, with the names of those whom it mentions, and in the direction of its sentence.
 * @param {{text?: string, mentions?: string[]}} message
 * @param {string} author as for `parse`
 * @param {(user: string) => string} nameOf
 */
export function inOneLine({ text = '', mentions: users = [] }, author, nameOf) {
  const line = withNames(plain(text, author), users, nameOf);
  return hasRightToLeft(line) ? directed(line, directionOf(text, [...peopleOf(users, nameOf).values()])) : line;
}

/**
 * Returns the username after an @ if some members are unknown. The server corrects its case, so a capitalized word
 * that may begin a longer name doesn't count.
 * @param {string} rest
 * @param {People} people
 * @returns {string | string[]}
 */
function usernameAmongUnknown(rest, people) {
  const anybody = { has: (name) => people.has(name) || !(TRAILING.test(name) || isEveryone(name)) };
  const match = exactMatch(wordOf(rest), anybody);
  const known = bestMatch(rest, people);
  if (!match || known === null) return [];
  if (people.has(match.user)) return match.user;

  const mayContinue = /[A-Z]/.test(match.user) && NEXT_WORD.test(rest.slice(match.length));
  const isOfAnother = known && known.length > match.length && known.user !== match.user.toLowerCase();
  return isOfAnother || (mayContinue && !(known?.length > match.length)) ? [] : match.user;
}

/**
 * Returns the users that a message mentions, for its field. Unless all members whom it may mean are known, a display
 * name could be ambiguous, so only usernames count.
 * @param {string | undefined} text
 * @param {{user: string}[]} members
 * @param {boolean} areAll
 * @param {(user: string) => string} nameOf
 * @returns {string[] | undefined}
 */
export function addressed(text, members, areAll, nameOf = () => '') {
  const prose = proseOf(text);
  if (prose.length === 0) return undefined;
  const people = peopleOf([...members.map(({ user }) => user), ROOM, ACTIVE], nameOf);
  const usersIn = (words) => (areAll ? mentions(words, people, sureMatch).flatMap(({ user }) => user ?? [])
    : afterEachAt(words).flatMap((rest) => usernameAmongUnknown(rest, people)));
  const users = [...new Set(prose.flatMap(usersIn))].slice(0, MOST);
  return users.length > 0 ? users : undefined;
}

// calls reports whether a message mentions a user. One of a client that does not send the field is searched for the name.
export function calls({ mentions: users, text }, me) {
  return users ? users.includes(me) || users.includes(ROOM) : namedExactly(text, new Set([me])).length > 0;
}
