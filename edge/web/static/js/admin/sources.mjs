// The lists of users and rooms, which several sections search.

import { dialog } from './english.mjs';
import { Listing, table } from './listing.mjs';
import { counted, identity, reporting, rowButton } from './parts.mjs';

/** @import { Admin } from './api.mjs' */

/**
 * @typedef {object} User
 * @property {string} user
 * @property {string} [name]
 * @property {string} home
 * @property {boolean} [administrator]
 * @property {boolean} [deactivated]
 * @property {boolean} [online]
 * @property {string} [last_seen]
 * @property {number} bots
 * @property {number} [storage_bytes]
 */

/**
 * @typedef {object} Room
 * @property {string} id
 * @property {string} name may be empty
 * @property {number} member_count
 * @property {string[]} owners the first few
 * @property {string[]} [bots] among these owners
 * @property {string} [zone]
 * @property {boolean} [public]
 * @property {boolean} [announcement]
 * @property {boolean} [archived]
 * @property {boolean} [default]
 */

/**
 * Returns what a Listing needs to search all users.
 * @param {Admin} admin
 */
export const userSource = (admin) => ({
  noun: 'users',
  search: 'Search users',
  empty: 'No users yet',
  key: (/** @type {User} */ { user }) => user,
  load: (/** @type {object} */ request) => admin.read('users', request),
});

/**
 * @param {Admin} admin
 * @param {User} user
 */
export const userIdentity = (admin, { user, name, online }) => identity(user, name || user, {
  below: [name && user, user === admin.client.me && 'You'].filter(Boolean).join(' · '), isOnline: online,
});

/**
 * Returns what a Listing needs to search all rooms.
 * @param {Admin} admin
 */
export const roomSource = (admin) => ({
  noun: 'rooms',
  search: 'Search rooms',
  empty: 'No rooms yet',
  key: (/** @type {Room} */ { id }) => id,
  async load(/** @type {object} */ request) {
    const page = await admin.read('rooms', request);
    for (const { id, name } of page.rooms) admin.noteRoom(id, name);
    return page;
  },
});

/**
 * @param {Admin} admin
 * @param {{id: string}} room
 * @param {string} [below]
 */
export const roomIdentity = (admin, { id }, below) => identity(id, admin.roomName(id), { kind: 'room', below });

/**
 * Returns a searchable list of users with one button each.
 * @param {Admin} admin
 * @param {string} label of the buttons
 * @param {(user: string) => unknown} choose
 */
export function userChoice(admin, label, choose) {
  /** @type {Listing<User>} */
  const list = new Listing({
    ...userSource(admin),
    layout: table('Users', [
      ['Name', (user) => userIdentity(admin, user)],
      ['', ({ user }) => rowButton(label, `${label} ${user}`, reporting(admin, () => choose(user)))],
    ]),
  });
  return list.el;
}

/**
 * Returns a searchable list of rooms with one button each.
 * @param {Admin} admin
 * @param {string} label of the buttons
 * @param {(id: string) => unknown} choose
 * @param {(room: Room) => boolean} [canChoose]
 */
export function roomChoice(admin, label, choose, canChoose = () => true) {
  /** @type {Listing<Room>} */
  const list = new Listing({
    ...roomSource(admin),
    layout: table('Rooms', [
      ['Name', (room) => roomIdentity(admin, room,
        `${room.public ? 'Public' : 'Private'} · ${counted(room.member_count, 'member')}`)],
      ['', (room) => canChoose(room)
        && rowButton(label, `${label} ${admin.roomName(room.id)}`, reporting(admin, () => choose(room.id)))],
    ]),
  });
  return list.el;
}

/**
 * Asks for a room.
 * @param {Admin} admin
 * @param {(id: string) => unknown} choose
 */
export function chooseRoom(admin, choose) {
  const box = dialog('Choose a room', roomChoice(admin, 'Choose', (id) => {
    box.close();
    return choose(id);
  }));
  box.classList.add('list-dialog');
  box.querySelector('input').focus();
}
