// The dialogs about who talks with whom: a new conversation, and the members of one.

import { avatar, h, setText } from '../shared/dom.mjs';
import { hue } from '../shared/format.mjs';
import { uuid } from '../shared/random.mjs';
import { dialog, field, form, select, twice } from './view_dialog.mjs';
import { invitations } from './view_invitations.mjs';
import { bans, confirmBan } from './view_moderation.mjs';
import { people } from './view_profile.mjs';
import { accessToggles, entered, roomSettings } from './view_room_settings.mjs';

// newConversation starts a direct conversation or a room. isPublic starts with the choice of a public room.
export function newConversation(client, onOpen, isPublic = false) {
  const whom = people(client, 'To', 'Separate names with commas. For notes to self, enter your own name.', { autofocus: !isPublic });
  const nameProps = { dir: 'auto', autocapitalize: 'sentences', autofocus: isPublic };
  const name = field('Room name', 'Leave blank to start a direct message.', nameProps);
  const { toggles, changes } = accessToggles({ isPublic });
  const zones = client.connection.welcome?.zones ?? [];
  const residency = select('Data residency', 'Only people whose home region is in the zone can join. You can’t change this later.',
    [['', 'No restriction'], ...zones.map((zone) => [zone, `Store only in ${zone}`])]);
  let key = '';
  // A repeat of the same words, after an answer was lost, makes no second room.
  const changed = () => { key = uuid(); };
  changed();
  const box = dialog('New conversation', form('Create', async () => {
    const members = await client.profiles.namesIn(whom.input.value);
    const room = entered(name, 'name');
    const access = { public: isPublic || undefined, ...changes };
    const zone = residency.input.value || undefined;
    if (!room && zone) throw new Error('Enter a room name. Direct messages can’t be restricted to a zone.');
    if (!room && (access.public || access.announcement)) throw new Error('Enter a room name.');
    if (!room && members.length !== 1) throw new Error(members.length === 0 ? 'Add at least one person, or enter a room name.' : 'Enter a room name to chat with more than one person.');
    const fields = room ? { kind: 'room', name: room, key, zone, ...access } : { kind: 'dm' };
    const id = await client.create({ ...fields, members });
    box.close();
    onOpen(id);
  }, whom.el, name.el, ...toggles, zones.length > 0 && residency.el));
  box.addEventListener('input', changed);
}

// members returns the dialog, and what draws it anew. onLeft is called once the user has left, and onWrite with a member to write to.
export function members(client, c, { onLeft, onWrite }) {
  const list = h('ul', { class: 'members' }, h('li', { class: 'hint' }, 'Loading…'));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const more = h('button', { class: 'link', type: 'button', hidden: true, onclick: () => load(last) }, 'Show more');
  let last; // the last one shown
  const owns = () => c.member && !c.direct && (c.role === 'owner' || c.owner(client.me));
  const banned = bans(client, c);

  const shown = new Map(); // user -> what of their row changes: a face and a word
  const row = ({ user, home, role }) => {
    const own = user === client.me;
    const may = !c.direct && c.member && (own || c.owner(client.me));
    const profile = client.profiles.of(user);
    const face = avatar(user, 'person', '', { name: profile.name || user, picture: profile.picture });
    const word = h('span', {});
    const name = profile.name || user;
    const write = () => {
      box.close();
      onWrite(user);
    };
    if (!own) shown.set(user, { face, word });
    return h('li', { 'data-user': user }, face,
      h('span', { class: 'member' }, own || c.direct ? h('strong', {}, name, own && ' (you)') : h('button', { class: 'name', type: 'button', title: `Message ${name}`, onclick: write }, name),
        h('span', { class: 'meta' }, profile.name && h('span', {}, user), h('span', { class: 'net' }, h('span', { class: `region ${hue(home)}`, title: 'Home region' }, home)), role === 'owner' && h('span', {}, 'Owner'), word)),
      h('span', { class: 'member-actions' },
        !own && owns() && h('button', {
          class: 'link', type: 'button', onclick: () => give(user, role === 'owner' ? 'member' : 'owner'),
        }, role === 'owner' ? 'Make member' : 'Make owner'),
        may && h('button', {
          class: 'link danger', type: 'button', 'aria-label': own ? 'Leave room' : `Remove ${user}`,
          onclick: twice(() => remove(user)),
        }, own ? 'Leave' : 'Remove'),
        !own && owns() && h('button', {
          class: 'link danger', type: 'button', 'aria-label': `Ban ${user}`,
          onclick: () => confirmBan(client, c, user, load),
        }, 'Ban')));
  };

  async function load(after) {
    try {
      const page = await client.membersOf(c, after);
      if (!after) {
        c.people = page.members;
        if (owns()) banned.reload();
        const user = list.contains(document.activeElement) && document.activeElement.closest('li').dataset.user;
        list.replaceChildren(...page.members.map(row));
        if (user) (list.querySelector(`[data-user="${CSS.escape(user)}"] button`) ?? box.querySelector('button')).focus();
      } else list.append(...page.members.map(row));
      last = page.members.at(-1)?.user;
      more.hidden = !page.more;
      update();
    } catch (failure) {
      problem.textContent = failure.message;
    }
  }

  // update shows the present status of the members.
  function update() {
    for (const [user, { face, word }] of shown) {
      const status = client.signals.statusOf(user);
      for (const name of ['online', 'away']) face.classList.toggle(name, name === status);
      setText(word, { online: 'Online', away: 'Away' }[status] ?? '');
    }
  }

  async function remove(user) {
    try {
      await client.remove(c.id, [user]);
      if (user !== client.me) {
        await load();
        return;
      }
      box.close();
      onLeft();
    } catch (failure) {
      problem.textContent = failure.message;
    }
  }

  async function give(user, role) {
    try {
      await client.role(c.id, [user], role);
      await load();
    } catch (failure) {
      problem.textContent = failure.message;
    }
  }

  const settings = () => {
    box.close();
    roomSettings(client, c);
  };
  const names = people(client, 'Add people', 'Separate names with commas.', { required: true });
  const box = dialog(c.direct ? 'Members' : c.title(client.me), c.topic && h('p', { class: 'topic', dir: 'auto' }, c.topic),
    c.zone && h('p', { class: 'hint' }, `Messages and files are stored only in the ${c.zone} zone. `,
      'Only people whose home region is there can join, and push and email notifications don’t show previews.'),
    list, more, problem,
    !c.direct && c.isActive && form('Add', async () => {
      await client.add(c.id, await client.profiles.namesIn(names.input.value));
      names.input.value = '';
      await load();
    }, names.el),
    !c.direct && c.isActive && invitations(client, c),
    banned.el,
    owns() && h('button', { class: 'secondary', type: 'button', onclick: settings }, 'Room settings'));
  if (c.direct) box.append(h('button', { class: 'secondary', type: 'button', onclick: twice(() => remove(client.me)) }, 'Hide conversation'));
  if (c.direct && c.other(client.me)) {
    box.append(form(c.blocked ? 'Unblock' : 'Block', async () => {
      await client.block(c, !c.blocked);
      box.close();
    }));
  }
  load();
  return { box, update };
}
