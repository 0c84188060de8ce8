// The About tab: what a conversation is, and what the user can do with it as a whole.

import { avatar, h, Rows } from '../shared/dom.mjs';
import { regionClass } from '../shared/format.mjs';
import { plural, t, tAs } from '../shared/i18n.mjs';
import { peerOf } from '../state/calls.mjs';
import { listed } from '../state/items.mjs';
import { hasRegions } from '../state/settings.mjs';
import { actionRow } from '../dialogs/controls.mjs';
import { confirm, PRESENCE } from './parts.mjs';
import { confirmDelete, editRoom } from './room_settings.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Actions, MakeTab } from './details.mjs' */

/**
 * @typedef {object} Part a block of the tab, which is drawn again when what it shows changes
 * @property {string} key
 * @property {unknown} shows
 * @property {() => HTMLElement} draw
 */

/** @type {MakeTab} */
export function aboutTab(client, c, on) {
  const el = h('div', {});
  const rows = new Rows(el, {
    face: (/** @type {Part} */ part) => part,
    make: (/** @type {Part} */ { draw }) => draw(),
  });
  const partsOf = c.isOneToOne ? personParts : c.isGroup ? groupParts : roomParts;
  return { el, update: () => rows.update(partsOf(client, c, on).filter(Boolean)) };
}

/**
 * @param {Client} client
 * @param {Conversation} c
 * @param {Actions} on
 * @returns {(Part | false)[]}
 */
function roomParts(client, c, on) {
  const title = c.title(client.me);
  const owners = c.people.length < c.count ? [] : c.people.filter((/** @type {any} */ { role }) => role === 'owner');
  const archive = () => client.rooms.configure(c, { archived: !c.isArchived });
  const leaveSigned = () => client.encrypted.load().then(({ screens }) => screens.removeMember(c, client.me, false))
    .then((hasLeft) => hasLeft && on.left(), (error) => client.on.notice(error.message));
  const leave = () => confirm(t('Leave this room?'), [
    c.isPublic ? t('You can join again while it’s public.') : t('To come back, you’ll need to be added or invited.'),
    c.people.some((/** @type {any} */ { user }) => user.startsWith(`${client.me}:`) && client.profiles.of(user).bot)
      && ` ${t('Your webhooks and bots will stop working here.')}`,
  ], t('Leave room'), () => remove(client, c, on));
  return [
    identity([c.id, 'room', '', { name: title }], title, c.topic, ''),
    facts([
      [t('Access'), c.isPublic
        ? t('Public. Anyone can find and join this room.')
        : t('Private. Members add or invite others.')],
      [t('Posting'),
        c.isArchived ? t('Nobody. This room is archived.') : c.isAnnouncement ? t('Owners only') : t('All members')],
      [plural(owners.length, 'Owner', 'Owners'),
        listed(owners.map((/** @type {any} */ { user }) => client.profiles.name(user)))],
      retention(c),
      [t('Storage'), c.zone && t('Messages and files are stored only in the {zone} zone. Only people whose home '
        + 'region is there can join, and push and email notifications don’t show previews.', { zone: c.zone })],
    ]),
    c.isOwned && action('edit', t('Edit…'), t('Change the name, the topic, and who can join and post.'),
      () => editRoom(client, c)),
    action('leave', t('Leave…'), t('Stop getting this room’s messages.'), c.isEncrypted ? leaveSigned : leave),
    c.isOwned && (c.isArchived
      ? action('archive', t('Unarchive'), t('Unarchive this room to post or edit its details.'), archive)
      : action('archive', tAs('verb', 'Archive'), t('Make this room read-only. Members can still read and search it.'),
        archive)),
    c.isOwned && action('delete', t('Delete…'), t('Permanently delete this room and all of its messages and files.'),
      () => confirmDelete(client, c), 'destructive'),
  ];
}

/**
 * @param {Client} client
 * @param {Conversation} c
 * @param {Actions} on
 * @returns {(Part | false)[]}
 */
function groupParts(client, c, on) {
  const title = client.title(c);
  return [
    identity([c.id, 'room', '', { name: title }], title, t('Group message')),
    facts([
      [t('Access'), plural(c.count, 'Only these {count} people. To include someone else, start a new conversation.',
        'Only these {count} people. To include someone else, start a new conversation.')],
      retention(c),
    ]),
    hide(client, c, on),
  ];
}

/**
 * @param {Client} client
 * @param {Conversation} c
 * @param {Actions} on
 * @returns {(Part | false)[]}
 */
function personParts(client, c, on) {
  const other = c.other(client.me);
  const { user, home } = other ?? { user: client.me, home: client.connection.welcome?.home };
  const name = client.profiles.name(user);
  const presence = other ? client.signals.statusOf(user) : '';
  const block = () => client.block(c, !c.blocked);
  const connect = () => {
    on.close();
    client.on.connect();
  };
  return [
    identity([user, 'person', presence, { name, picture: client.profiles.of(user).picture }], client.title(c),
      other ? PRESENCE[presence] : t('Only you can see these messages.')),
    facts([
      [t('Username'), user],
      [t('Status'), client.profiles.statusOf(user), '', ''],
      [t('Time'), client.profiles.localTimeOf(user)],
      [t('Home region'), hasRegions() && home, regionClass(home ?? '')],
      retention(c),
    ]),
    Boolean(peerOf(client, c))
      && action('connect', t('Connect'), t('Send files of any size directly between your devices.'), connect),
    hide(client, c, on),
    Boolean(other) && (c.blocked
      ? action('block', t('Unblock'), t('You blocked {name}.', { name }), block)
      : action('block', t('Block'), t('Stop direct messages and notifications from {name}.', { name }), block,
        'destructive')),
  ];
}

/**
 * Returns the action that hides a direct conversation.
 * @param {Client} client
 * @param {Conversation} c
 * @param {Actions} on
 */
function hide(client, c, on) {
  const ask = () => confirm(t('Hide this conversation?'),
    [t('Its messages are kept, and it comes back with the next one.')],
    t('Hide conversation'), () => remove(client, c, on));
  return action('hide', t('Hide…'), t('Remove this conversation from your list.'), ask);
}

/**
 * Takes the user out of a conversation.
 * @param {Client} client
 * @param {Conversation} c
 * @param {Actions} on
 */
async function remove(client, c, on) {
  await client.remove(c.id, [client.me]);
  on.left();
}

/**
 * @param {Parameters<typeof avatar>} face
 * @param {string} title
 * @param {string} [below]
 * @param {string} [lang] of the text below: empty if a user wrote it
 * @returns {Part}
 */
function identity(face, title, below, lang) {
  const draw = () => h('div', { class: 'summary' },
    avatar(...face), h('h3', { dir: 'auto' }, title), below && h('p', { dir: 'auto', lang }, below));
  return { key: 'identity', shows: [face, title, below], draw };
}

/**
 * @param {string[][]} all each a term, its value unless that is unknown, and perhaps the value's class and language
 * @returns {Part}
 */
function facts(all) {
  const draw = () => h('dl', { class: 'facts' }, all.filter(([, value]) => value)
    .map(([term, value, style, lang]) => h('div', {},
      h('dt', {}, term), h('dd', { class: style, lang }, h('bdi', {}, value)))));
  return { key: 'facts', shows: all, draw };
}

/** @param {Conversation} c */
function retention({ retentionDays: days }) {
  const text = days && plural(days, 'Messages are deleted after {count} day.',
    'Messages are deleted after {count} days.');
  return [t('History'), text || ''];
}

/**
 * @param {string} key
 * @param {string} label
 * @param {string} hint
 * @param {() => unknown} work
 * @param {string[]} classes
 * @returns {Part}
 */
function action(key, label, hint, work, ...classes) {
  return { key, shows: [label, hint], draw: () => actionRow(label, hint, work, ...classes) };
}
