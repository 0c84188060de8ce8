// The console's retention periods: the installation's, and those of single rooms.

import { h } from '../shared/dom.mjs';
import { field, select } from '../dialogs/controls.mjs';
import { confirm } from './confirm.mjs';
import { exactTime } from './english.mjs';
import { Listing, table } from './listing.mjs';
import { button, counted, reporting, rowButton } from './parts.mjs';
import { chooseRoom, roomIdentity } from './sources.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */

/**
 * @typedef {object} Period
 * @property {number} days 0 for forever
 * @property {string} [starts] deletion is on hold until then
 */

const MAX_DAYS = 36_500;
const SUGGESTED_DAYS = 365;

/** @param {Period} period */
const describe = ({ days }) => (days ? counted(days, 'day') : 'Forever');

/** @param {Period} period */
const describeHold = ({ starts }) => starts && `Deletion starts ${exactTime(Date.parse(starts))}`;

/** @type {Section} */
export const retentionSection = {
  id: 'retention',
  title: 'Retention',
  icon: 'clock',
  about: 'How long messages and their files are kept. After a change, nothing is deleted for 24 hours.',
  render(admin) {
    const overall = h('div', { class: 'card setting-card', hidden: true });
    const summary = h('div', {});
    const reload = () => list.reload();
    const changeRoom = (/** @type {string} */ room) => changeRoomRetention(admin, room, reload);
    const changeDefault = async () => edit(admin, await admin.read('retention', { limit: 1 }), undefined, reload);
    overall.append(summary, rowButton('Change…', 'Change the default period', reporting(admin, changeDefault)));
    /** @type {Listing<Period & {room: string}>} */
    const list = new Listing({
      noun: 'rooms',
      empty: 'All rooms use the default period',
      tools: h('div', { class: 'together' }, h('h2', {}, 'Rooms with their own period'),
        button('Add a room…', () => chooseRoom(admin, changeRoom))),
      async load(request) {
        const page = await admin.read('retention', request);
        for (const { room, name } of page.rooms) admin.noteRoom(room, name);
        overall.hidden = false;
        summary.replaceChildren(h('h2', {}, 'Default period'), h('p', { class: 'figure' }, describe(page.installation)),
          h('p', { class: 'hint' }, 'For direct messages, and all rooms that aren’t listed below.'),
          h('p', { class: 'hint' }, describeHold(page.installation)));
        return page;
      },
      key: ({ room }) => room,
      layout: table('Rooms with their own period', [
        ['Room', ({ room }) => roomIdentity(admin, { id: room })],
        ['Period', describe],
        ['Status', (period) => describeHold(period) || 'In effect'],
        ['', ({ room }) => rowButton('Change…', `Change the period of ${admin.roomName(room)}`,
          reporting(admin, () => changeRoom(room)))],
      ]),
    });
    return h('div', { class: 'stack' }, overall, list.el);
  },
};

/**
 * Asks for a room's period.
 * @param {Admin} admin
 * @param {string} room
 * @param {() => void} [onChange]
 */
export async function changeRoomRetention(admin, room, onChange) {
  edit(admin, await admin.read('retention', { room }), room, onChange);
}

/**
 * Asks for a period, and again if that would delete messages.
 * @param {Admin} admin
 * @param {{installation: Period, rooms: Period[]}} periods
 * @param {string | undefined} room undefined for the installation
 * @param {() => void} [onChange]
 */
function edit(admin, { installation, rooms }, room, onChange) {
  const current = room ? rooms[0] : installation;
  const inherit = ['inherit', `Use the default (${describe(installation).toLowerCase()})`];
  const own = [['forever', 'Forever'], ['days', 'For a set time']];
  const mode = select('Keep messages', '', room ? [inherit, ...own] : own);
  const days = field('Days', 'Older messages are permanently deleted, with their files.', {
    type: 'number', min: 1, max: MAX_DAYS, required: true, value: current?.days || SUGGESTED_DAYS,
  });
  const showDays = () => { days.el.hidden = days.input.disabled = mode.input.value !== 'days'; };
  if (current) mode.input.value = current.days ? 'days' : 'forever';
  mode.input.addEventListener('change', showDays);
  showDays();

  const save = async (/** @type {object} */ change) => {
    const result = await admin.send('retention/set', { ...change, confirm: true });
    onChange?.();
    return { ...result, message: `Messages will be kept ${result.days ? `for ${describe(result)}` : 'forever'}.` };
  };
  confirm(admin, {
    title: room ? `Retention for ${admin.roomName(room)}` : 'Default retention period',
    body: [mode.el, days.el],
    label: 'Save',
    async run() {
      const { value } = mode.input;
      const change = { room, [value]: value === 'days' ? days.input.valueAsNumber : true };
      const effect = await admin.send('retention/set', { ...change, dry_run: true });
      if (effect.days === 0) return save(change);
      return { next: { ...warning(effect, room && admin.roomName(room)), run: () => save(change) } };
    },
  });
}

/**
 * Returns the question before a period that deletes messages.
 * @param {Period & {messages: number}} effect
 * @param {string} [where] the name of a room
 */
function warning(effect, where = 'all direct messages, and all rooms without their own period') {
  const existing = `At least ${counted(effect.messages, 'existing message')} will be deleted.`;
  return {
    title: `Delete messages older than ${describe(effect)}?`,
    body: [
      `This applies to ${where}. Deleted messages and files can’t be recovered.`,
      effect.messages > 0 && h('p', {}, h('strong', {}, existing)),
      'Deletion starts in 24 hours. Until then, you can undo this by choosing another period.',
    ],
    label: 'Set period',
    isDestructive: true,
  };
}
