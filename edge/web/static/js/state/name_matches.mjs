// While a region is unreachable, the server accepts only exact usernames that it knows. For any other name, the user
// picks one of the people whom it may mean.

import { t } from '../shared/i18n.mjs';
import { hasWord } from '../shared/names.mjs';

/** @import { Client } from './client.mjs' */

/** @typedef {{user: string, name?: string}} Person */

const MOST = 8; // people offered

/**
 * Returns the name that the server couldn't look up, the people to offer instead, and what to tell the user. It
 * returns null for any other failure.
 * @param {Client} client
 * @param {any} error of a request
 * @param {string[]} names in that request
 * @returns {Promise<{name: string, people: Person[], message: string} | null>}
 */
export async function nameMatches(client, { reason, text_args: args }, names) {
  const name = reason === 'name' && names.find((typed) => typed === args?.name);
  if (!name) return null;

  /** @type {Person[]} */
  const listed = await client.profiles.find(name).catch(() => []); // the directory may be off
  const people = new Map([...listed, ...membersLike(client, name)].map((person) => [person.user, person]));
  const problem = people.delete(name) ? t('“{name}” is in a region that can’t be reached right now.', { name })
    : t('Can’t look up “{name}” while a region is unreachable.', { name });
  const advice = people.size > 0 ? t('Select who you meant, or try again later.')
    : t('Check the username, or try again later.');
  return { name, people: [...people.values()].slice(0, MOST), message: `${problem} ${advice}` };
}

/**
 * Returns the loaded members of the user's conversations who match a text: each of its words starts their username or
 * a word of their name.
 * @param {Client} client
 * @param {string} text
 * @returns {Person[]}
 */
function membersLike(client, text) {
  const typed = text.split(/\s+/);
  const matches = (/** @type {string} */ names) => typed.every((word) => hasWord(names, word));
  const users = new Set(client.list().flatMap((c) => c.listed).map(({ user }) => user));
  return [...users].map((user) => ({ user, ...client.profiles.known.get(user) }))
    .filter(({ user, name = '', deactivated }) => !deactivated && matches(`${user} ${name}`));
}
