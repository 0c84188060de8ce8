// The webhooks and bots of a room. A webhook is a bot that can only post.

import { transfer } from '../shared/transfer.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * @typedef {object} Bot
 * @property {string} name
 * @property {string} user its creator, a colon and its name
 * @property {'read' | 'write'} [access] absent for both
 * @property {number} created
 * @property {boolean} [shared] it also works in other rooms
 * @property {boolean} [suspended] it needs a new token, because its creator was signed out everywhere
 * @property {string[]} [convs]
 */

const MAX_NAME = 32; // characters of a bot's name
const MAX_USER = 64; // and of its username
const PROFILE_TIMEOUT = 5000; // ms

/** @param {Bot} bot */
export const creatorOf = ({ user }) => user.slice(0, user.lastIndexOf(':'));

/**
 * Returns the bots in a room.
 * @param {Client} client
 * @param {string} conv
 * @returns {Promise<Bot[]>}
 */
export async function listBots(client, conv) {
  const all = [];
  for (let after; ;) {
    const { bots, next } = await client.request({ t: 'room_bots', conv, after });
    all.push(...bots);
    if (!next) return all;
    after = next;
  }
}

/**
 * Creates a bot that is limited to a room, and resolves with its token.
 * @param {Client} client
 * @param {string} conv
 * @param {string} title its display name
 * @param {Bot['access']} access
 * @returns {Promise<string>}
 */
export async function createBot(client, conv, title, access) {
  const name = freeName(title, client.me, (await ownBots(client)).map((bot) => bot.name));
  const { user, token } = await client.request({ t: 'add_bot', name, convs: [conv], access });
  // Only a bot can set its profile. Without one it goes by its username, which is no reason to lose the token.
  await transfer(`${client.connection.places.at.url}/v1/profile`, {
    method: 'PATCH',
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
    credentials: 'omit',
    body: JSON.stringify({ name: title }),
    patience: PROFILE_TIMEOUT,
  }).catch(() => {});
  client.profiles.asked.delete(user);
  return token;
}

/**
 * Deletes a bot, or only removes it from the room if it also works in others.
 * @param {Client} client
 * @param {string} conv
 * @param {Bot} bot
 */
export async function revokeBot(client, conv, bot) {
  if (bot.shared) {
    await client.remove(conv, [bot.user]);
    return;
  }
  await client.request({ t: 'revoke_bot', conv, user: bot.user });
}

/**
 * Derives a valid name for a bot from its display name. All rooms share the names of a creator's bots.
 * @param {string} title
 * @param {string} creator
 * @param {string[]} taken
 */
export function freeName(title, creator, taken) {
  const words = title.normalize('NFKD').replace(/\p{M}/gu, '').toLowerCase().match(/[a-z0-9]+/g) ?? ['bot'];
  const length = Math.min(MAX_NAME, MAX_USER - creator.length - 1);
  for (let n = 1; ; n++) {
    const suffix = n === 1 ? '' : `-${n}`;
    const name = words.join('-').slice(0, Math.max(1, length - suffix.length)).replace(/-$/, '') + suffix;
    if (!taken.includes(name)) return name;
  }
}

/**
 * Returns the bots that the user has created.
 * @param {Client} client
 * @returns {Promise<Bot[]>}
 */
export async function ownBots(client) {
  return (await client.request({ t: 'list_bots' })).bots;
}
