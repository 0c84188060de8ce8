// The dialog that starts a conversation.

import { plural, t, tAs } from '../shared/i18n.mjs';
import { uuid } from '../shared/random.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field, select, toggle } from './controls.mjs';
import { encryptedGroup } from './encrypted_group.mjs';
import { people } from './people_field.mjs';
import { accessToggles, entered } from './room_access.mjs';

const MAX_GROUP = 9; // people, including the user

// newConversation starts a direct conversation, a group or a room. isPublic starts with the choice of a public room.
export function newConversation(client, onOpen, isPublic = false) {
  const whom = people(client, tAs('recipients', 'To'),
    t('Separate names with commas. For notes to self, enter your own name.'), { autofocus: !isPublic });
  const nameProps = { dir: 'auto', autocapitalize: 'sentences', autofocus: isPublic };
  const name = field(t('Room name'), t('Leave blank for a direct or group message.'), nameProps);
  const { toggles, changes } = accessToggles({ isPublic });
  let isEncrypted = false;
  const encryption = toggle(t('End-to-end encryption (beta)'), t('Only members can read messages, not the server or '
    + 'its administrators. Up to 100 people. You can’t change this later.'), false, (isOn) => {
    isEncrypted = toggles[0].hidden = isOn;
  });
  const zones = client.connection.welcome?.zones ?? [];
  const residency = select(t('Data residency'),
    t('Only people whose home region is in the zone can join. You can’t change this later.'),
    [['', t('No restriction')], ...zones.map((zone) => [zone, t('Store only in {zone}', { zone })])]);
  let key = '';
  // A repeat of the same words, after an answer was lost, makes no second room.
  const changed = () => { key = uuid(); };
  changed();
  const box = dialog(t('New conversation'), form(t('Create'), () => whom.withNames(async (typed) => {
    const members = typed.length > 1 ? typed.filter((user) => user !== client.me) : typed;
    const room = entered(name, 'name');
    const isEncryptedGroup = isEncrypted && !room && members.length > 1;
    const access = { public: isPublic || undefined, ...changes };
    if (isEncrypted) access.public = undefined;
    const zone = residency.input.value || undefined;
    if (!room && !isEncryptedGroup && zone) {
      throw new Error(t('Enter a room name. Direct messages can’t be restricted to a zone.'));
    }
    if (!room && (access.public || access.announcement)) throw new Error(t('Enter a room name.'));
    if (!room && members.length === 0) throw new Error(t('Add at least one person, or enter a room name.'));
    if (!room && !isEncrypted && members.length >= MAX_GROUP) {
      throw new Error(plural(MAX_GROUP,
        'A group message can have up to {count} person. Enter a room name to create a room.',
        'A group message can have up to {count} people. Enter a room name to create a room.'));
    }
    const kind = members.length > 1 ? 'group' : 'dm';
    const fields = room ? { kind: 'room', name: room, key, zone, ...access } : { kind };
    if (isEncrypted && !await (await client.encrypted.load()).screens.prepare()) return;
    const id = isEncryptedGroup ? await encryptedGroup(client, { members, key, zone })
      : await client.create({ ...fields, members, encrypted: isEncrypted || undefined });
    box.close();
    onOpen(id);
  }), whom.el, name.el, ...toggles, client.encrypted.isAvailable && encryption, zones.length > 0 && residency.el));
  box.addEventListener('input', changed);
}
