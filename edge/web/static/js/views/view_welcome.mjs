// The first screen, and the one between conversations: it greets the user, and offers what to read and what to do next.

import { avatar, h, icon, isNarrow, Rows, setText } from '../shared/dom.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { badgeOf } from '../state/badges.mjs';
import { roomIcon } from './view_sections.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/**
 * @typedef {object} Handlers
 * @property {(conv: string) => void} open
 * @property {() => void} browse
 * @property {() => void} createRoom
 * @property {() => void} write
 * @property {() => void} editProfile
 * @property {(() => void) | false} invite false without built-in accounts
 */

const SUGGESTED = 4; // conversations. A phone welcomes the user until they have more
const RECOUNT_AFTER = 2000; // ms
const RECOUNT_PER_MEMBER = 50; // ms

export class WelcomeView {
  #client;
  #places;
  #title = h('h2', { id: 'welcome-title' });
  #summary = h('p', {});
  #suggested;
  #rows;
  #profile;
  /** @type {Set<Conversation>} */
  #recounting = new Set();

  /**
   * @param {Client} client
   * @param {{wide: Element, narrow: Element}} places where it is shown: beside the list, or below it
   * @param {Handlers} on
   */
  constructor(client, places, on) {
    this.#client = client;
    this.#places = places;
    const list = h('ul', {});
    this.#rows = new Rows(list, {
      face: (/** @type {Conversation} */ c) => faceOf(client, c),
      make: (/** @type {ReturnType<typeof faceOf>} */ face) => {
        const { key, title, user, picture } = face;
        const symbol = user ? avatar(user, 'person', '', { name: title, picture }) : roomIcon(face);
        return tile(symbol, title, face.detail, () => on.open(key), face.isEncrypted, face.isTopic);
      },
    });
    this.#suggested = h('div', { class: 'suggested' }, h('h3', {}, t('Jump in')), list);
    /** @type {(name: string, title: string, detail: string, onclick: () => void) => HTMLElement} */
    const step = (name, ...rest) => tile(h('span', { class: 'avatar step' }, icon(name)), ...rest);
    this.#profile = step('smile', t('Set up your profile'), t('Add your name and a photo.'), on.editProfile);
    this.el = h('section', { class: 'welcome', 'aria-labelledby': this.#title.id },
      h('div', {},
        h('header', {}, this.#title, this.#summary),
        this.#suggested,
        h('div', {}, h('h3', {}, t('Next steps')), h('ul', {},
          step('search', t('Find a room'), t('See what your team is talking about.'), on.browse),
          step('plus', t('Create a room'), t('Give a project or topic its own place.'), on.createRoom),
          step('thread', t('Send a direct message'), t('Talk one-on-one, or in a small group.'), on.write),
          on.invite && step('invite', t('Invite your team'), t('Share a link to bring people in.'), on.invite),
          this.#profile))));
    isNarrow.addEventListener('change', () => client.on.changed());
  }

  /**
   * Asks for a room's members after a while. All of them would ask after each join, so a large room waits longer.
   * @param {Conversation} c
   */
  #recount(c) {
    if (this.#recounting.has(c)) return;
    this.#recounting.add(c);
    this.#client.after(() => {
      this.#recounting.delete(c);
      c.isCountStale = false;
      this.#client.directory.refresh(c);
    }, RECOUNT_AFTER + Math.random() * c.count * RECOUNT_PER_MEMBER);
  }

  /** @param {boolean} isSearching whether the list shows the results of a search */
  update(isSearching) {
    const client = this.#client;
    const { me, profiles } = client;
    const isDue = !client.open && (client.connection.welcome || client.conversations.size > 0); // or they are loading
    const all = isDue ? client.list().filter((c) => !c.isArchived) : [];
    if (!isDue || (isNarrow.matches && (isSearching || all.length > SUGGESTED))) {
      this.el.remove();
      return;
    }
    const place = isNarrow.matches ? this.#places.narrow : this.#places.wide;
    if (this.el.parentNode !== place) place.append(this.el);
    const { name, picture } = profiles.of(me);
    const unread = all.map((c) => ({ c, ...badgeOf(client, c) })).filter(({ isBold }) => isBold)
      .sort((a, b) => Math.sign(b.count) - Math.sign(a.count)).map(({ c }) => c);
    setText(this.#title, t('Welcome, {name}', { name: name || me }));
    setText(this.#summary, summarize(all.length, unread.length));
    const shown = [...new Set([...unread, ...all])].slice(0, SUGGESTED);
    for (const c of shown) if (c.isCountStale) this.#recount(c);
    this.#rows.update(shown);
    this.#suggested.hidden = all.length === 0;
    this.#profile.hidden = Boolean(name && picture);
  }
}

/**
 * @param {number} all conversations
 * @param {number} unread those that are bold
 */
function summarize(all, unread) {
  if (all === 0) return t('Parley is where your team talks, wherever they are. Here’s how to get started.');
  if (unread > 0) {
    return plural(unread, 'You have unread messages in {count} conversation.',
      'You have unread messages in {count} conversations.');
  }
  return t('Pick a conversation, or start a new one.');
}

/**
 * Returns all that the tile of a conversation shows.
 * @param {Client} client
 * @param {Conversation} c
 */
function faceOf(client, c) {
  const user = c.person(client.me);
  const { messages, mentions, more } = client.countsOf(c);
  let detail = c.isOneToOne ? t('Direct message') : c.topic || plural(c.count, '{count} member', '{count} members');
  if (mentions > 0) detail = plural(mentions, '{count} mention', '{count} mentions');
  else if (more) detail = t('New messages');
  else if (messages > 0) detail = plural(messages, '{count} new message', '{count} new messages');
  const isTopic = detail === c.topic;
  const picture = user && client.profiles.of(user).picture;
  const { isGroup, isPublic, isEncrypted } = c;
  return { key: c.id, title: client.title(c), user, picture, isGroup, isPublic, isEncrypted, detail, isTopic };
}

/**
 * @param {Element} symbol
 * @param {string} title
 * @param {string} detail
 * @param {() => void} onclick
 * @param {boolean} [isEncrypted]
 * @param {boolean} [isTopic] whether the detail is a room's topic, which can be in any language
 */
function tile(symbol, title, detail, onclick, isEncrypted = false, isTopic = false) {
  return h('li', {}, h('button', { class: 'tile', type: 'button', onclick },
    symbol, h('bdi', { class: isEncrypted && 'encrypted' }, title),
    h('bdi', { class: 'hint', lang: isTopic && '' }, detail)));
}
