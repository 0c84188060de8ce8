// The dialog with a room's members and bans.

import { h } from '../shared/dom.mjs';
import { hasRegions } from '../state/settings.mjs';
import { confirm } from './confirm.mjs';
import { dialog } from './english.mjs';
import { keepLinkChoice } from './keep_link.mjs';
import { Listing, table } from './listing.mjs';
import { actionMenu, identity, moment, rowButton, switcher } from './parts.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Room } from './sources.mjs' */

/** @typedef {{user: string, home: string, role: string, bot?: boolean}} Member */
/** @typedef {(user: string, change: {removed?: number, isOwner?: boolean}) => void} OnMember */

/** What a ban does, for its confirmation. */
export const BAN_EFFECT = 'They and their bots will be removed from the room. '
  + 'They can’t rejoin, even with an invitation, until they’re unbanned.';

/** What a ban does to the user's invite link. */
export const BAN_LINK_EFFECT = 'Otherwise, any link they used for a private room is revoked, so they can’t return '
  + 'under another name.';

/**
 * @param {Admin} admin
 * @param {Room} room
 * @param {(changes: Partial<Room>) => void} onChange
 */
export function showMembers(admin, room, onChange) {
  const current = { ...room };
  /** @type {OnMember} */
  const onMember = (user, { removed = 0, isOwner = false }) => {
    current.member_count -= removed;
    current.owners = [...current.owners.filter((owner) => owner !== user), ...isOwner ? [user] : []];
    onChange(current);
  };
  const lists = [() => memberList(admin, room.id, onMember), () => banList(admin, room.id)];
  const body = h('div', {}, lists[0]());
  const tabs = switcher('List', ['Members', 'Banned'], (i) => body.replaceChildren(lists[i]()));
  dialog(admin.roomName(room.id), tabs, body).classList.add('list-dialog');
  tabs.querySelector('input')?.focus();
}

/**
 * @param {Admin} admin
 * @param {string} room
 * @param {OnMember} onMember
 */
function memberList(admin, room, onMember) {
  const ban = (/** @type {string} */ user) => {
    const link = keepLinkChoice(BAN_LINK_EFFECT);
    confirm(admin, {
      title: `Ban ${user} from ${admin.roomName(room)}?`,
      body: [BAN_EFFECT, link.el],
      label: 'Ban',
      isDestructive: true,
      async run() {
        await admin.send('rooms/ban', { room, user, ...link.fields });
        const isTheirBot = (/** @type {Member} */ member) => Boolean(member.bot)
          && member.user.slice(0, member.user.lastIndexOf(':')) === user;
        const removed = list.remove((member) => member.user === user || isTheirBot(member));
        onMember(user, { removed });
        return { message: `${user} was banned.` };
      },
    });
  };
  const setRole = (/** @type {Member} */ member, /** @type {boolean} */ isOwner) => confirm(admin, {
    title: isOwner ? `Make ${member.user} an owner?` : `Remove ${member.user} as an owner?`,
    body: ['Owners can change the room’s settings, remove members, and delete messages or the whole room.'],
    label: isOwner ? 'Make owner' : 'Remove as owner',
    async run() {
      const role = isOwner ? 'owner' : 'member';
      await admin.send('rooms/set-role', { room, user: member.user, role });
      list.change(member, { role });
      onMember(member.user, { isOwner });
      return { message: `${member.user} is ${isOwner ? 'now' : 'no longer'} an owner.` };
    },
  });
  /** @type {Listing<Member>} */
  const list = new Listing({
    noun: 'members',
    empty: 'No members',
    load: (page) => admin.read('rooms/members', { ...page, room }),
    key: ({ user }) => user,
    layout: table('Members', [
      ['Name', ({ user, home, role }) => identity(user, user, {
        below: [role === 'owner' && 'Owner', hasRegions() && home].filter(Boolean).join(' · '),
      })],
      ['', (member) => actionMenu(admin, member.user, [
        member.role === 'owner'
          ? ['person', 'Remove as owner…', () => setRole(member, false)]
          : !member.bot && ['shield', 'Make owner…', () => setRole(member, true)],
        member.user !== admin.client.me && ['ban', 'Ban…', () => ban(member.user), 'danger'],
      ])],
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
