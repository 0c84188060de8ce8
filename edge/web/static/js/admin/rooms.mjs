// The console's list of rooms, and the commands about one of them.

import { h } from '../shared/dom.mjs';
import { confirm } from './confirm.mjs';
import { number } from './english.mjs';
import { canExport, exportRoom } from './export.mjs';
import { Listing, table } from './listing.mjs';
import { showMembers } from './members.mjs';
import { actionMenu, counted, group, rowButton, tag, userLink } from './parts.mjs';
import { changeRoomRetention } from './retention.mjs';
import { roomIdentity, roomSource } from './sources.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */
/** @import { Room } from './sources.mjs' */

const OWNERS_SHOWN = 3;

/** @type {Section} */
export const roomsSection = {
  id: 'rooms',
  title: 'Rooms',
  icon: 'hash',
  about: 'All public and private rooms. You can see who is in a private room, but not its messages.',
  render(admin, search) {
    const members = (/** @type {Room} */ room) => showMembers(admin, room, (changes) => list.change(room, changes));
    /** @type {Listing<Room>} */
    const list = new Listing({
      ...search,
      ...roomSource(admin),
      layout: table('Rooms', [
        ['Name', (room) => roomIdentity(admin, room)],
        ['Type', (room) => group(room.public ? 'Public' : 'Private', room.default && tag('Default', 'good'),
          room.announcement && tag('Announcements'), room.archived && tag('Archived', 'warn'))],
        ['Owners', ({ owners, bots }) => owners.length > 0 && group(
          ...owners.slice(0, OWNERS_SHOWN).map((owner) => userLink(owner, bots)),
          owners.length > OWNERS_SHOWN && h('span', { class: 'hint' }, 'and others'))],
        ['Zone', ({ zone }) => zone],
        ['Members', (room) => rowButton(number(room.member_count),
          `${counted(room.member_count, 'member')} of ${admin.roomName(room.id)}`, () => members(room), 'link'),
        'numeric'],
        ['', (room) => actionMenu(admin, admin.roomName(room.id), [
          ['people', 'Members and bans', () => members(room)],
          ['clock', 'Message retention…', () => changeRoomRetention(admin, room.id)],
          canExport(admin, room) && ['download', 'Export…', () => exportRoom(admin, room.id)],
          room.default && ['star', 'Remove from default rooms', () => setDefault(admin, room, list)],
          !room.default && room.public && !room.archived
            && ['star', 'Add to default rooms', () => setDefault(admin, room, list)],
          ['inbox', room.archived ? 'Unarchive…' : 'Archive…', () => archive(admin, room, list)],
          ['trash', 'Delete…', () => remove(admin, room, list), 'danger'],
        ])],
      ]),
    });
    return list.el;
  },
};

/**
 * @param {Admin} admin
 * @param {Room} room
 * @param {Listing<Room>} list
 */
async function setDefault(admin, room, list) {
  await admin.send('default-rooms/set', { room: room.id, default: !room.default });
  list.change(room, { default: !room.default });
  admin.notify(`New users will ${room.default ? 'no longer ' : ''}join ${room.name} automatically.`);
}

/**
 * @param {Admin} admin
 * @param {Room} room
 * @param {Listing<Room>} list
 */
function archive(admin, room, list) {
  const name = admin.roomName(room.id);
  const label = room.archived ? 'Unarchive' : 'Archive';
  confirm(admin, {
    title: `${label} ${name}?`,
    body: [room.archived
      ? 'Members will be able to post again.'
      : 'The room becomes read-only. Members can still read and search it, and you can unarchive it later.'],
    label,
    async run() {
      await admin.send(room.archived ? 'rooms/unarchive' : 'rooms/archive', { room: room.id });
      list.change(room, { archived: !room.archived });
      return { message: `${name} was ${label.toLowerCase()}d.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {Room} room
 * @param {Listing<Room>} list
 */
function remove(admin, room, list) {
  const name = admin.roomName(room.id);
  confirm(admin, {
    title: `Delete ${name}?`,
    body: [`All of its messages and files will be permanently deleted for its ${counted(room.member_count, 'member')}. `
      + 'This can’t be undone.'],
    label: 'Delete room',
    isDestructive: true,
    typed: name,
    async run() {
      await admin.send('rooms/delete', { room: room.id });
      list.remove(({ id }) => id === room.id);
      return { message: `${name} was deleted.` };
    },
  });
}
