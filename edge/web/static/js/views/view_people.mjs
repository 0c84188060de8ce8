// The dialogs about who talks with whom: a new conversation, and the members of one.

import { avatar, h, setText } from '../shared/dom.mjs';
import { hue } from '../shared/format.mjs';
import { uuid } from '../shared/random.mjs';
import { tooLong } from './view_composer.mjs';
import { dialog, field, form, select, twice } from './view_dialog.mjs';
import { invitations } from './view_invitations.mjs';
import { people } from './view_profile.mjs';

const ROOM_NAME = 256; // bytes at most
const TOPIC = 1024; // likewise

// entered is the name or topic that a user has entered. It throws if that is too long.
function entered({ input }, most, what) {
  const text = input.value.trim();
  const long = tooLong(text, most, what);
  if (long) throw new Error(long);
  return text;
}

export function newConversation(client, onOpen) {
  const whom = people(client, 'To', 'Separate names with commas. For notes to self, enter your own name.', { autofocus: true });
  const name = field('Room name', 'Leave blank to start a direct message.', { dir: 'auto', autocapitalize: 'sentences' });
  const zones = client.connection.welcome?.zones ?? [];
  const residency = select('Data residency', 'Only people whose home region is in the zone can join. You can’t change this later.',
    [['', 'No restriction'], ...zones.map((zone) => [zone, `Store only in ${zone}`])]);
  let key = '';
  // A repeat of the same words, after an answer was lost, makes no second room.
  const changed = () => { key = uuid(); };
  changed();
  const box = dialog('New conversation', form('Create', async () => {
    const members = await client.profiles.namesIn(whom.input.value);
    const room = entered(name, ROOM_NAME, 'name');
    const zone = residency.input.value || undefined;
    if (!room && zone) throw new Error('Enter a room name. Direct messages can’t be restricted to a zone.');
    if (!room && members.length !== 1) throw new Error(members.length === 0 ? 'Add at least one person, or enter a room name.' : 'Enter a room name to chat with more than one person.');
    const id = await client.create(room ? { kind: 'room', name: room, members, key, zone } : { kind: 'dm', members });
    box.close();
    onOpen(id);
  }, whom.el, name.el, zones.length > 0 && residency.el));
  box.addEventListener('input', changed);
}

// members returns the dialog, and what draws it anew. onLeft is called once the user has left, and onWrite with a member to write to.
export function members(client, c, { onLeft, onWrite }) {
  const list = h('ul', { class: 'members' }, h('li', { class: 'hint' }, 'Loading…'));
  const problem = h('p', { class: 'problem', role: 'alert' });
  const more = h('button', { class: 'link', type: 'button', hidden: true, onclick: () => load(last) }, 'Show more');
  let last; // the last one shown
  const owns = () => c.member && !c.direct && (c.role === 'owner' || c.owner(client.me));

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
      !own && owns() && h('button', { class: 'link', type: 'button', onclick: () => give(user, role === 'owner' ? 'member' : 'owner') },
        role === 'owner' ? 'Make member' : 'Make owner'),
      may && h('button', { class: 'link danger', type: 'button', 'aria-label': own ? 'Leave room' : `Remove ${user}`, onclick: twice(() => remove(user)) },
        own ? 'Leave' : 'Remove'));
  };

  async function load(after) {
    try {
      const page = await client.membersOf(c, after);
      if (!after) {
        c.people = page.members;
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

  const name = field('Room name', '', { dir: 'auto', value: c.name, autocapitalize: 'sentences' });
  const topic = field('Topic', 'Let people know what this room is about.', { dir: 'auto', value: c.topic, autocapitalize: 'sentences' });
  const names = people(client, 'Add people', 'Separate names with commas.', { required: true });
  const box = dialog(c.direct ? 'Members' : c.title(client.me), c.topic && h('p', { class: 'topic', dir: 'auto' }, c.topic),
    c.zone && h('p', { class: 'hint' }, `Messages and files are stored only in the ${c.zone} zone. `,
      'Only people whose home region is there can join, and push and email notifications don’t show previews.'),
    list, more, problem,
    !c.direct && c.member && form('Add', async () => {
      await client.add(c.id, await client.profiles.namesIn(names.input.value));
      names.input.value = '';
      await load();
    }, names.el),
    !c.direct && c.member && invitations(client, c),
    owns() && form('Rename', () => client.rename(c.id, entered(name, ROOM_NAME, 'name')), name.el),
    owns() && form('Set topic', () => client.setTopic(c.id, entered(topic, TOPIC, 'topic')), topic.el));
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
