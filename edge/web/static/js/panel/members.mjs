// The Members tab: who is in a room or group, and the ways to add, promote and remove people in a room.

import { avatar, h, iconButton, Rows, setText } from '../shared/dom.mjs';
import { regionClass } from '../shared/format.mjs';
import { plural, rich, t } from '../shared/i18n.mjs';
import { keyOf } from '../shared/names.mjs';
import { Lookup } from '../state/lookup.mjs';
import { KEEP_TYPING } from '../state/profiles.mjs';
import { form, menu } from '../views/view_dialog.mjs';
import { keepLinkChoice } from '../dialogs/keep_link.mjs';
import { confirmBan, confirmSignedRemoval } from '../dialogs/moderation.mjs';
import { people } from '../dialogs/people_field.mjs';
import { bans } from './bans.mjs';
import { inviteLinks } from './invite_links.mjs';
import { confirm, listEnd, PRESENCE, searchField } from './parts.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { MakeTab, Tab } from './details.mjs' */

/** @typedef {{user: string, home: string, role?: string}} Member */

const SEARCH_FROM = 10; // members

/** @type {MakeTab} */
export function membersTab(client, c) {
  if (c.isGroup) return memberList(client, c);
  const names = people(client, t('Add people'), t('Separate names with commas.'), { required: true });
  const add = form(t('Add'), () => names.withNames(async (typed) => {
    await client.add(c.id, typed);
    names.input.value = '';
  }), names.el);
  const sections = [inviteLinks(client, c), memberList(client, c), bans(client, c)];
  return {
    el: h('div', {}, add, sections.map(({ el }) => el)),
    update() {
      add.hidden = !c.isActive;
      for (const section of sections) section.update();
    },
    load: () => sections.forEach((section) => section.load?.()),
    onEvent: (event) => sections.forEach((section) => section.onEvent?.(event)),
  };
}

/**
 * The client keeps the first page of members up to date. Further pages are loaded again when that one changes.
 * @param {Client} client
 * @param {Conversation} c
 * @returns {Tab}
 */
function memberList(client, c) {
  let pages = 1;
  let firstPage = c.people;
  /** @type {Lookup<Member>} */
  const lookup = new Lookup(client, async () => {
    if (pages === 1) {
      await client.directory.listMembers(c);
      return { results: c.listed };
    }

    /** @type {Member[]} */
    const results = [];
    for (let n = 0, more = true; n < pages && more; n++) {
      const page = await client.membersOf(c, results.at(-1)?.user);
      results.push(...page.members);
      more = page.more;
    }
    return { results };
  });
  let canSearch = true;
  /** @type {Lookup<Member>} the matches among the members who aren't loaded */
  const others = new Lookup(client, async (text) => {
    const page = await client.profiles.members.search(c, text);
    canSearch = page !== null;
    return page ?? { results: [] };
  });
  const title = h('h3', {});
  const search = searchField(t('Find members'), () => client.on.changed());
  const list = h('ul', { class: 'members', 'aria-label': t('Members') });
  const rows = new Rows(list, {
    face: (/** @type {Member} */ member) => faceOf(client, c, member),
    make: (/** @type {ReturnType<typeof faceOf>} */ face) => row(client, c, face),
  });
  const end = listEnd(lookup, () => {
    pages++;
    lookup.reload();
  });
  const update = () => {
    if (firstPage !== c.people) {
      if (pages > 1) lookup.reload();
      else client.watchMembers(c.listed); // newcomers
    }
    firstPage = c.people;
    /** @type {Member[]} */
    const all = pages > 1 && !c.isEncrypted && lookup.results.length > 0 ? lookup.results : c.people;
    const query = search.value.trim();
    const isPartial = all.length > 0 && all.length < c.count;
    others.search(query && isPartial && !c.isEncrypted ? query : null);
    others.retryMissing();

    const words = keyOf(query).split(' ');
    const matches = (/** @type {Member} */ { user }) => {
      const key = keyOf(`${client.profiles.name(user)} ${user}`);
      return words.every((word) => key.includes(word));
    };
    const shown = [...new Map([...others.results, ...all].filter(matches).map((m) => [m.user, m])).values()];
    const isSearched = others.query !== null && canSearch && !others.error;
    const hasMore = isPartial && !isSearched;
    const none = hasMore
      ? plural(all.length, 'No match in the first {count} member', 'No match among the first {count} members')
      : t('No members found');
    let note = shown.length === 0 ? none : '';
    if (others.isLoading) note &&= t('Loading…');
    else if (others.isIncomplete) note = KEEP_TYPING;
    setText(title, plural(c.count, '{count} member', '{count} members'));
    search.hidden = c.count < SEARCH_FROM && !search.value;
    rows.update(shown);
    end.update({ isEmpty: all.length === 0, note, hasMore });
  };
  const onEvent = (/** @type {{kind: string}} */ { kind }) => {
    if (['join', 'leave', 'role'].includes(kind)) others.reload();
  };
  return { el: h('section', {}, title, search, list, end.el), update, load: () => lookup.refresh(), onEvent };
}

/**
 * Returns all that the row of a member shows.
 * @param {Client} client
 * @param {Conversation} c
 * @param {Member} member
 */
function faceOf(client, c, { user, home, role }) {
  const { name, picture, bot, deactivated } = client.profiles.of(user);
  const isMe = user === client.me;
  const adder = c.addedBy.get(user);
  return {
    key: user,
    user,
    home,
    name: client.profiles.name(user, c.id),
    hasUsername: !c.isEncrypted && Boolean(name) && name !== user,
    picture,
    isMe,
    isBot: Boolean(bot),
    isDeactivated: Boolean(deactivated),
    isOwner: role === 'owner',
    presence: isMe ? '' : client.signals.statusOf(user),
    status: client.profiles.statusOf(user),
    access: c.access.get(user) ?? '',
    addedBy: adder && client.profiles.name(adder, c.id),
    isAddedByMe: adder === client.me,
    isManaged: c.isOwned && !isMe,
  };
}

/**
 * @param {Client} client
 * @param {Conversation} c
 * @param {ReturnType<typeof faceOf>} face
 */
function row(client, c, face) {
  const { user, home, name, hasUsername, picture, isMe, isBot, isOwner, presence, status, access, isManaged } = face;
  const changeRole = () => client.role(c.id, [user], isOwner ? 'member' : 'owner')
    .catch((error) => client.on.notice(error.message));
  const fullName = () => h('bdi', {}, h('bdi', {}, name), hasUsername && ` (${user})`);
  const remove = () => {
    const link = keepLinkChoice(c);
    confirm(t('Remove from this room?'), [
      h('span', {}, isBot ? rich('{name} will lose access to this room.', { name: fullName() })
        : rich('{name} and their bots will lose access to this room.', { name: fullName() })),
      c.isPublic && !isBot ? ` ${t('They can join again, unless you ban them.')}` : '',
    ], t('Remove'), () => client.remove(c.id, [user], link.options), link.el);
  };
  const removeSigned = () => confirmSignedRemoval(client, c, user, false);
  /** @type {import('../views/view_dialog.mjs').Entry[][]} */
  const groups = [[['shield', isOwner ? t('Make member') : t('Make owner'), changeRole]], [
    ['close', t('Remove from room…'), c.isEncrypted ? removeSigned : remove, 'danger'],
    ['ban', t('Ban from room…'), () => confirmBan(client, c, user), 'danger'],
  ]];
  const options = iconButton('more', t('Manage {name}', { name: user }), () => menu(options, { name, groups }),
    { 'aria-haspopup': 'menu' });
  const showProfile = () => client.on.profile(user);
  return h('li', { 'data-user': user },
    avatar(user, 'person', presence, { name, picture }),
    h('span', { class: 'member' },
      h('button', { class: 'name', type: 'button', onclick: showProfile },
        isMe ? rich('{name} (you)', { name: h('bdi', {}, name) }) : h('bdi', {}, name)),
      h('span', { class: 'meta' },
        hasUsername && h('span', {}, user),
        h('span', { class: 'net' }, h('span', { class: regionClass(home), title: t('Home region') }, home)),
        PRESENCE[presence] && h('span', {}, PRESENCE[presence]),
        face.addedBy && h('span', {},
          face.isAddedByMe ? t('Added by you') : rich('Added by {name}', { name: h('bdi', {}, face.addedBy) })),
        access && h('span', {}, access),
        status && h('bdi', { lang: '' }, status))),
    isBot && h('span', { class: 'tag' }, t('Bot')),
    face.isDeactivated && h('span', { class: 'tag' }, t('Deactivated')),
    isOwner && h('span', { class: 'tag' }, t('Owner')),
    isManaged && options);
}
