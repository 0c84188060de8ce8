// The conversations in the sidebar, below the headings of their sections.

import { avatar, h, icon, iconButton, Rows } from '../shared/dom.mjs';
import { clip, when, writing } from '../shared/format.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { inOneLine } from '../shared/mentions.mjs';
import { badgeOf } from '../state/badges.mjs';
import { lastWords } from '../state/items.mjs';
import { SECTIONS, toggleSection } from '../state/sections.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Section } from '../state/sections.mjs' */

/** @typedef {{open: (conv: string) => void, menu: (conv: string) => void}} Handlers */

/** The section of the conversations that a search has found. */
export const FOUND = 'Conversations';

/** @type {Record<string, string>} by the name of the section */
const HEADINGS = {
  [FOUND]: t('Conversations'),
  Favorites: t('Favorites'),
  Rooms: t('Rooms'),
  'Direct messages': t('Direct messages'),
  Archived: tAs('section', 'Archived'),
};

/** @type {Record<string, string>} */
const PRESENCES = { online: t('online'), away: t('away') };

export class SectionsView {
  #client;
  #sections;
  /** @type {Conversation | undefined} */
  #tabStop; // the list is one stop of the Tab key, and arrows go on from there

  /**
   * @param {Client} client
   * @param {Handlers} on
   */
  constructor(client, on) {
    this.#client = client;
    this.#sections = [FOUND, ...SECTIONS].map((name, i) => {
      const toggle = h('button', { class: 'fold', type: 'button', onclick: () => toggleSection(client, name) },
        icon('chevron'), HEADINGS[name]);
      const heading = h('h2', { id: `list-${i}` });
      const list = h('ul', { 'aria-labelledby': heading.id });
      const rows = new Rows(list, {
        face: (/** @type {Conversation} */ c) => faceOf(client, c, c === this.#tabStop),
        make: (/** @type {Face} */ face) => row(face, on),
      });
      return { name, toggle, heading, rows, el: h('div', { class: 'section' }, heading, list) };
    });
    this.el = h('div', {}, this.#sections.map(({ el }) => el));
  }

  /**
   * Shows sections. The focus follows a conversation to another section.
   * @param {Section[]} sections
   */
  update(sections) {
    const focused = this.el.querySelector('[data-conv]:focus-within')?.getAttribute('data-conv');
    const all = sections.flatMap(({ shown }) => shown);
    this.#tabStop = all.find(({ id }) => id === this.#client.open) ?? all[0];
    for (const { name, toggle, heading, rows, el } of this.#sections) {
      const section = sections.find((other) => other.name === name);
      const canCollapse = section?.isCollapsed !== undefined;
      el.hidden = !section;
      rows.update(section?.shown ?? []);
      if (!heading.firstChild || canCollapse !== heading.contains(toggle)) {
        heading.replaceChildren(canCollapse ? toggle : HEADINGS[name]);
      }
      toggle.ariaExpanded = String(!section?.isCollapsed);
      toggle.tabIndex = !this.#tabStop && section === sections[0] ? 0 : -1;
    }
    if (!focused || this.el.contains(document.activeElement)) return;
    /** @type {HTMLElement | null} */
    const moved = this.el.querySelector(`[data-conv="${focused}"] .conv`);
    moved?.focus();
  }
}

/** @typedef {ReturnType<typeof faceOf>} Face */

/**
 * Returns all that a row shows.
 * @param {Client} client
 * @param {Conversation} c
 * @param {boolean} isTabStop
 */
function faceOf(client, c, isTabStop) {
  const { me, open, profiles } = client;
  const nameOf = (/** @type {string} */ user) => profiles.name(user, c.id);
  const user = c.person(me);
  const typing = c.isOneToOne && c.typing.size > 0 ? t('Typing…') : writing([...c.typing.keys()].map(nameOf));
  const name = `draft.${me}/${c.id}`;
  const draft = c.id !== open && (client.drafts.get(`${name}/edit`) ?? client.drafts.get(name))?.text;
  const last = c.last && !c.hasExpired(c.last) ? lastWords(c.last, me, c.direct, nameOf, c.isGroup) : '';
  return {
    key: c.id,
    title: client.title(c),
    user,
    picture: user && profiles.of(user).picture,
    presence: user && user !== me ? client.signals.statusOf(user) : '',
    isGroup: c.isGroup,
    isPublic: c.isPublic,
    isEncrypted: c.isEncrypted,
    preview: c.member ? clip(typing
      || (draft ? t('Draft: {text}', { text: inOneLine({ text: draft }, me, nameOf) }) : last), 120)
      : t('You’re no longer a member'),
    at: c.last ? when(c.last.ts) : '',
    badge: badgeOf(client, c),
    isTyping: typing !== '',
    hasDraft: Boolean(draft),
    hasFailed: client.outbox.of(c.id).some((/** @type {{state: string}} */ { state }) => state === 'failed'),
    hasLeft: !c.member,
    isMuted: client.notify.isMuted(c),
    isOpen: c.id === open,
    isTabStop,
  };
}

/**
 * Draws a row. The style sheet decides whether there is room for the preview and its time.
 * @param {Face} face
 * @param {Handlers} on
 */
function row(face, on) {
  const { key, title, user, picture, presence, badge, isTyping, isMuted } = face;
  const classes = ['conv', badge.isBold && 'unread', isMuted && 'muted', face.hasLeft && 'left'].filter(Boolean);
  const states = [
    PRESENCES[presence], face.isGroup ? t('group') : !user && !face.isPublic && t('private'), isMuted && t('muted'),
    face.hasDraft && t('has a draft'), badge.isBold && t('unread'), badge.hasMention && t('mentions you'),
  ];
  const isPreviewOurs = isTyping || face.hasLeft;
  const props = {
    class: classes.join(' '),
    type: 'button',
    tabindex: face.isTabStop ? 0 : -1,
    'aria-current': face.isOpen ? 'true' : null,
    onclick: () => on.open(key),
  };
  return h('li', { 'data-conv': key },
    h('button', props,
      user ? avatar(user, 'person', presence, { name: title, picture }) : roomIcon(face),
      h('span', { class: 'conv-main' },
        h('span', { class: `conv-title${face.isEncrypted ? ' encrypted' : ''}`, dir: 'auto', lang: '' }, title),
        h('time', {}, face.at),
        h('span', { class: `conv-line${isTyping ? ' writes' : ''}`, dir: 'auto', lang: isPreviewOurs ? null : '' },
          face.preview),
        h('span', { class: 'news' },
          user && isTyping && icon('more'),
          face.hasFailed && h('span', { class: 'problem' }, t('Not sent')),
          face.hasDraft && icon('pencil'),
          isMuted && icon('bellOff'),
          badge.text && h('span', { class: `dot number${badge.hasMention ? ' called' : ''}` }, badge.text),
          h('span', { class: 'sr' }, ` ${states.filter(Boolean).join(', ')}`)))),
    iconButton('more', t('More options for {name}', { name: title }), () => on.menu(key),
      { class: 'conv-more', tabindex: -1, 'aria-haspopup': 'menu' }));
}

/**
 * Returns what stands before a title: people for a group, a number sign for a public room, and otherwise a lock.
 * @param {{isGroup?: boolean, isPublic?: boolean}} room
 */
export const roomIcon = ({ isGroup, isPublic }) =>
  h('span', { class: 'avatar room-icon' }, icon(isGroup ? 'people' : isPublic ? 'hash' : 'lock'));
