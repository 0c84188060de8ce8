// A group message is a private room that is named after its members.

import { clip } from '../shared/format.mjs';
import { listed } from '../state/items.mjs';

/** @import { Client } from '../state/client.mjs' */

const LONGEST = 24; // characters of each name
const MAX_NAME_BYTES = 256;

/**
 * Returns the name for a group of the user and some others, and a way to find the room that they have already.
 * @param {Client} client
 * @param {string[]} typed usernames or display names
 */
export async function groupOf(client, typed) {
  const people = await Promise.all([client.me, ...typed].map((text) => personNamed(client, text)));
  const users = new Set(people.map(({ user }) => user));
  const names = [...new Map(people.map(({ user, name }) => [user, name || user])).values()].sort();
  let name = '';
  for (let most = LONGEST; !name || new Blob([name]).size > MAX_NAME_BYTES; most--) {
    name = listed(names.map((text) => clip(text, most)));
  }
  return {
    name,
    /** @type {(isEncrypted: boolean, zone?: string) => Promise<string | undefined>} */
    async find(isEncrypted, zone = '') {
      await client.directory.listAll();
      for (const c of client.list()) {
        const isGroup = c.name?.includes(', and '); // the names in it may have changed since
        const isAlike = c.count === users.size && c.isEncrypted === isEncrypted && c.zone === zone;
        if (!isGroup || !isAlike || !c.isActive || c.isPublic || c.isAnnouncement) continue;
        /** @type {{members: {user: string}[]}} anyone can give a room this name */
        const { members } = await client.membersOf(c);
        if (members.length === users.size && members.every(({ user }) => users.has(user))) return c.id;
      }
      return undefined;
    },
  };
}

/**
 * Returns whom a text names, as far as the page can tell. The server decides when the room is created.
 * @param {Client} client
 * @param {string} text
 * @returns {Promise<{user: string, name?: string}>}
 */
async function personNamed({ profiles }, text) {
  const typed = text.replace(/^@/, '');
  if (profiles.known.has(typed)) return { user: typed, name: profiles.known.get(typed).name };
  /** @type {{user: string, name?: string}[]} */
  const found = await profiles.find(typed).catch(() => []);
  const is = (name = '') => name.toLowerCase() === typed.toLowerCase();
  return found.find(({ user }) => is(user)) ?? found.find(({ name }) => is(name)) ?? { user: typed };
}
