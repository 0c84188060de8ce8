// The dialog with a room's members and bans.

import { h } from '../shared/dom.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { confirm } from './confirm.mjs';
import { Listing, table } from './listing.mjs';
import { identity, moment, rowButton, switcher } from './parts.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Room } from './sources.mjs' */

/** What a ban does, for its confirmation. */
export const BAN_EFFECT = 'They and their bots will be removed from the room. '
  + 'They can’t rejoin, even with an invitation, until they’re unbanned.';

/**
 * @param {Admin} admin
 * @param {Room} room
 * @param {(changes: Partial<Room>) => void} onChange
 */
export function showMembers(admin, room, onChange) {
  const current = { ...room };
  const onBanned = (/** @type {string} */ user, /** @type {number} */ removed) => {
    current.member_count -= removed;
    current.owners = current.owners.filter((owner) => owner !== user);
    onChange(current);
  };
  const lists = [() => memberList(admin, room.id, onBanned), () => banList(admin, room.id)];
  const body = h('div', {}, lists[0]());
  const tabs = switcher('List', ['Members', 'Banned'], (i) => body.replaceChildren(lists[i]()));
  dialog(admin.roomName(room.id), tabs, body).classList.add('list-dialog');
  tabs.querySelector('input')?.focus();
}

/**
 * @param {Admin} admin
 * @param {string} room
 * @param {(user: string, removed: number) => void} onBanned
 */
function memberList(admin, room, onBanned) {
  const ban = (/** @type {string} */ user) => confirm(admin, {
    title: `Ban ${user} from ${admin.roomName(room)}?`,
    body: [BAN_EFFECT],
    label: 'Ban',
    isDestructive: true,
    async run() {
      await admin.send('rooms/ban', { room, user });
      onBanned(user, list.remove((member) => member.user === user || member.user.startsWith(`${user}:`)));
      return { message: `${user} was banned.` };
    },
  });
  /** @type {Listing<{user: string, home: string, role: string}>} */
  const list = new Listing({
    noun: 'members',
    empty: 'No members',
    load: (page) => admin.read('rooms/members', { ...page, room }),
    key: ({ user }) => user,
    layout: table('Members', [
      ['Name', ({ user, home, role }) => identity(user, user, { below: role === 'owner' ? `Owner · ${home}` : home })],
      ['', ({ user }) => user !== admin.client.me && rowButton('Ban', `Ban ${user}`, () => ban(user))],
    ]),
  });
  return list.el;
}

/**
 * @param {Admin} admin
 * @param {string} room
 */
function banList(admin, room) {
  const unban = (/** @type {string} */ user) => confirm(admin, {
    title: `Unban ${user}?`,
    body: ['They can be added or invited again, or rejoin if the room is public.'],
    label: 'Unban',
    async run() {
      await admin.send('rooms/unban', { room, user });
      list.remove((ban) => ban.user === user);
      return { message: `${user} was unbanned.` };
    },
  });
  /** @type {Listing<{user: string, by: string, time: string}>} */
  const list = new Listing({
    noun: 'bans',
    empty: 'No one is banned from this room',
    load: (page) => admin.read('rooms/bans', { ...page, room }),
    key: ({ user }) => user,
    layout: table('Banned', [
      ['Name', ({ user, by, time }) => identity(user, user, {
        below: h('span', {}, `Banned by ${by === '@admin' ? 'an administrator' : by} · `, moment(time)),
      })],
      ['', ({ user }) => rowButton('Unban', `Unban ${user}`, () => unban(user))],
    ]),
  });
  return list.el;
}
