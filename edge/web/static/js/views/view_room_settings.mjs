// The settings of a room, for its owners: its name and topic, who can join and post, archiving and deletion.

import { h } from '../shared/dom.mjs';
import { tooLong } from './view_composer.mjs';
import { dialog, field, form, toggle } from './view_dialog.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** In bytes. */
const LIMITS = { name: 256, topic: 1024 };

/**
 * Returns the name or topic in a field. It throws if that is too long.
 * @param {{input: HTMLInputElement}} field
 * @param {'name' | 'topic'} what
 */
export function entered({ input }, what) {
  const text = input.value.trim();
  const long = tooLong(text, LIMITS[what], what);
  if (long) throw new Error(long);
  return text;
}

/**
 * Returns the checkboxes for who can join and who can post, and the settings that the user has changed with them.
 * @param {{isPublic?: boolean, isAnnouncement?: boolean}} initial
 */
export function accessToggles({ isPublic = false, isAnnouncement = false }) {
  /** @type {{public?: boolean, announcement?: boolean}} */
  const changes = {};
  /** @type {(name: keyof typeof changes, label: string, hint: string, wasOn: boolean) => HTMLElement} */
  const setting = (name, label, hint, wasOn) => toggle(label, hint, wasOn, (/** @type {boolean} */ isOn) => {
    if (isOn === wasOn) delete changes[name];
    else changes[name] = isOn;
  });
  const toggles = [
    setting('public', 'Public room', 'Anyone can find this room, join it, and read all of its history.', isPublic),
    setting('announcement', 'Announcement room', 'Only owners can post. Members can read and react.', isAnnouncement),
  ];
  return { toggles, changes };
}

/**
 * Shows the settings of a room.
 * @param {Client} client
 * @param {Conversation} c
 */
export function roomSettings(client, c) {
  const { name: oldName = '', topic: oldTopic, isArchived } = c;
  const props = { dir: 'auto', autocapitalize: 'sentences', disabled: isArchived };
  const name = field('Room name', '', { ...props, value: oldName });
  const topic = field('Topic', 'Let people know what this room is about.', { ...props, value: oldTopic });
  const { toggles, changes } = accessToggles(c);

  // Only what the user has changed is sent, so that another owner's concurrent changes stay.
  const save = async () => {
    const [newName, newTopic] = [entered(name, 'name'), entered(topic, 'topic')];
    if (!newName && (changes.public ?? c.isPublic)) throw new Error('Enter a room name. A public room needs one.');
    const configure = () => Object.keys(changes).length > 0 && client.rooms.configure(c, changes);
    if (!changes.public) await configure(); // a private room's new name and topic must never be listed
    if (newName !== oldName) await client.rename(c.id, newName);
    if (newTopic !== oldTopic) await client.setTopic(c.id, newTopic);
    if (changes.public) await configure(); // nor its old ones
    box.close();
  };
  const archive = async () => {
    await client.rooms.configure(c, { archived: !isArchived });
    box.close();
  };
  const archiveHint = isArchived
    ? 'This room is archived. Unarchive it to post or edit its details.'
    : 'Make this room read-only. Members can still read and search it.';
  const box = dialog('Room settings',
    form('Save', save, name.el, topic.el, ...toggles),
    actionRow(isArchived ? 'Unarchive' : 'Archive', archiveHint, archive),
    actionRow('Delete…', 'Permanently delete this room and all of its messages and files.', async () => {
      box.close();
      confirmDelete(client, c);
    }, 'destructive'));
}

/**
 * Returns a button beside its explanation.
 * @param {string} label
 * @param {string} hint
 * @param {() => Promise<void>} work
 * @param {string[]} classes
 */
function actionRow(label, hint, work, ...classes) {
  const el = form(label, work, h('p', { class: 'hint' }, hint));
  el.classList.add('action-row', ...classes);
  return el;
}

/**
 * Deletes a room once the user has typed its name.
 * @param {Client} client
 * @param {Conversation} c
 */
function confirmDelete(client, c) {
  const title = c.title(client.me);
  const name = field(['Enter “', h('bdi', {}, title), '” to confirm'], '', { autofocus: true, dir: 'auto' });
  const simplify = (/** @type {string} */ text) => text.normalize('NFKC').replace(/\s+/g, ' ').trim().toLowerCase();
  const warning = 'All of its messages and files will be permanently deleted for everyone. This can’t be undone.';
  const el = form('Delete room', async () => {
    const isConfirmed = simplify(name.input.value) === simplify(title);
    if (!isConfirmed) throw new Error('The name doesn’t match. Check the spelling.');
    await client.rooms.delete(c);
    box.close();
  }, h('p', {}, warning), name.el);
  el.classList.add('destructive');
  const box = dialog('Delete this room?', el);
}
