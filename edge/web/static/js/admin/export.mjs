// The console's ZIP exports of a user's data and of a room.

import { h } from '../shared/dom.mjs';
import { confirm } from './confirm.mjs';
import { download } from './english.mjs';
import { counted, switcher } from './parts.mjs';
import { roomChoice, userChoice } from './sources.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */

/** @type {Section} */
export const exportSection = {
  id: 'export',
  title: 'Export',
  icon: 'download',
  about: 'Download a ZIP file with JSON, readable pages and attachments. Direct messages and private rooms that you '
    + 'aren’t in can be exported only by an operator.',
  render(admin) {
    const lists = [
      () => userChoice(admin, 'Export', (user) => exportUser(admin, user)),
      () => roomChoice(admin, 'Export', (room) => exportRoom(admin, room), (room) => canExport(admin, room)),
    ];
    const body = h('div', {}, lists[0]());
    const tabs = switcher('What to export', ['Users', 'Rooms'], (i) => body.replaceChildren(lists[i]()));
    return h('div', { class: 'stack' }, tabs, body);
  },
};

/**
 * Reports whether a room is one that the administrator can read. The page may not know all of their rooms yet.
 * @param {Admin} admin
 * @param {{id: string, public?: boolean}} room
 */
export const canExport = ({ client }, room) =>
  Boolean(room.public || (client.get(room.id)?.member ?? client.directory.more));

/**
 * @param {Admin} admin
 * @param {string} user
 */
export const exportUser = (admin, user) => offer(admin, { user }, `Export ${user}’s data`,
  (n) => `The file has their account details, and what they posted in ${counted(n, 'room')}.`);

/**
 * @param {Admin} admin
 * @param {string} room
 */
export const exportRoom = (admin, room) => offer(admin, { room }, `Export ${admin.roomName(room)}`,
  () => 'The file has the room’s members, messages and attachments.');

/**
 * Says what an export will and won't have, and offers it.
 * @param {Admin} admin
 * @param {Record<string, string>} subject
 * @param {string} title
 * @param {(conversations: number) => string} describe
 */
async function offer(admin, subject, title, describe) {
  /** @type {{file_name: string, conversations: number, left_out?: string[], missing?: string[]}} */
  const { file_name: name, conversations, left_out: leftOut = [], missing = [] } =
    await admin.read('export/preview', subject);
  confirm(admin, {
    title,
    body: [
      describe(conversations),
      ...leftOut,
      missing.length > 0 && h('ul', { class: 'banner' }, missing.map((text) => h('li', {}, text))),
    ],
    label: 'Download',
    async run() {
      await download(`/v1/admin/export?${new URLSearchParams(subject)}`, name, admin.token);
      return { message: `Downloading ${name}` };
    },
  });
}
