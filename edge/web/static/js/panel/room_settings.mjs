// The dialogs in which owners edit and delete a room.

import { h } from '../shared/dom.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';
import { accessToggles, entered } from '../dialogs/room_access.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/**
 * Edits a room's name and topic, and who can join and post.
 * @param {Client} client
 * @param {Conversation} c
 */
export function editRoom(client, c) {
  const { name: oldName = '', topic: oldTopic, isArchived } = c;
  const props = { dir: 'auto', lang: '', autocapitalize: 'sentences', disabled: isArchived };
  const name = field(t('Room name'), '', { ...props, value: oldName });
  const topic = field(t('Topic'), t('Let people know what this room is about.'), { ...props, value: oldTopic });
  const { toggles, changes } = accessToggles(c);

  // Only what the user has changed is sent, so that another owner's concurrent changes stay.
  const save = async () => {
    const [newName, newTopic] = [entered(name, 'name'), entered(topic, 'topic')];
    if (!newName && (changes.public ?? c.isPublic)) throw new Error(t('Enter a room name. A public room needs one.'));
    const configure = () => Object.keys(changes).length > 0 && client.rooms.configure(c, changes);
    if (!changes.public) await configure(); // a private room's new name and topic must never be listed
    if (newName !== oldName) await client.rename(c.id, newName);
    if (newTopic !== oldTopic) await client.setTopic(c.id, newTopic);
    if (changes.public) await configure(); // nor its old ones
    box.close();
  };
  const box = dialog(t('Edit room'), form(t('Save'), save, name.el, topic.el, ...toggles));
}

/**
 * Deletes a room once the user has typed its name.
 * @param {Client} client
 * @param {Conversation} c
 */
export function confirmDelete(client, c) {
  const title = c.title(client.me);
  const label = rich('Enter “{room}” to confirm', { room: h('bdi', {}, title) });
  const name = field(label, '', { autofocus: true, dir: 'auto' });
  const simplify = (/** @type {string} */ text) => text.normalize('NFKC').replace(/\s+/g, ' ').trim().toLowerCase();
  const warning = t('All of its messages and files will be permanently deleted for everyone. This can’t be undone.');
  const el = form(t('Delete room'), async () => {
    const isConfirmed = simplify(name.input.value) === simplify(title);
    if (!isConfirmed) throw new Error(t('The name doesn’t match. Check the spelling.'));
    await client.rooms.delete(c);
    box.close();
  }, h('p', {}, warning), name.el);
  el.classList.add('destructive');
  const box = dialog(t('Delete this room?'), el);
}
