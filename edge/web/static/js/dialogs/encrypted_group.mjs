// An encrypted group is a private room that is named after its members.

import { clip } from '../shared/format.mjs';

/** @import { Client } from '../state/client.mjs' */

const LONGEST = 40; // characters of each username, so that all that are listed fit a room's name
const MOST_NAMED = 5; // users

/**
 * Returns the name of a group of three or more. It is English in every language, because a group is recognized by it.
 * @param {string[]} users
 */
function groupName(users) {
  const names = users.map((user) => clip(user, LONGEST));
  const rest = names.splice(names.length > MOST_NAMED ? MOST_NAMED - 1 : -1);
  return `${names.join(', ')}, and ${rest.length > 1 ? `${rest.length} others` : rest[0]}`;
}

/**
 * Returns the ID of the user's encrypted group with some others, and creates the group if necessary. Only a room that
 * the user has created is reused: anyone else could have prepared one with the same name and members.
 * @param {Client} client
 * @param {{members: string[], key: string, zone?: string}} group
 * @returns {Promise<string>}
 */
export async function encryptedGroup(client, { members, key, zone }) {
  const users = [client.me, ...members].sort();
  const { e2e } = await client.encrypted.load();
  await client.directory.listAll();
  for (const c of client.list()) {
    const isAlike = c.isEncrypted && c.name?.includes(', and ') && c.count === users.length && c.zone === (zone ?? '');
    if (!isAlike || !c.isActive || c.isAnnouncement || !await e2e.isCreator(c.id)) continue;
    /** @type {{members: {user: string}[]}} */
    const { members: all } = await client.membersOf(c);
    const readers = [...all.map(({ user }) => user), ...e2e.admitted(c.id)]; // the server may leave some out
    if (all.length === users.length && readers.every((user) => users.includes(user))) return c.id;
  }
  const name = groupName(users);
  return client.create({ kind: 'room', name, key, zone, members, encrypted: true });
}
