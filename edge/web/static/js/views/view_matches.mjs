// The people and public rooms that a search has found, between the conversations and the messages.

import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { Lookup } from '../state/lookup.mjs';
import { KEEP_TYPING } from '../state/profiles.mjs';
import { describeMissingRooms, describeRoom } from '../state/rooms.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Room } from '../state/rooms.mjs' */

/** @typedef {{user: string, name?: string, picture?: string, bot?: boolean}} Profile */

/**
 * @typedef {object} Match a row
 * @property {string} key the username, or the ID of the room
 * @property {string} title
 * @property {string} detail
 * @property {string} [picture]
 * @property {Room} [room]
 */

const SHOWN = 5; // rows in a section
const REQUESTED = 20; // rooms, because the user's own are left out
const MAX_NAME_BYTES = 128;
const MESSAGE_SYNTAX = /["“”„«»]|(^|\s)(from|in|before|after|on|has)[:：]/i;

export class MatchesView {
  #client;
  #on;
  #people;
  #rooms;
  #sections;
  #status = h('p', { class: 'hint', role: 'status' });

  /**
   * @param {Client} client
   * @param {{write: (user: string) => void, open: (conv: string) => void}} on
   */
  constructor(client, on) {
    this.#client = client;
    this.#on = on;
    /** @type {Lookup<Profile>} */
    this.#people = new Lookup(client, (text) => unlessDisabled(client.profiles.search(text)));
    /** @type {Lookup<Room>} */
    this.#rooms = new Lookup(client, (text) => unlessDisabled(client.rooms.list(text, REQUESTED)));
    this.#sections = [t('People'), t('Public rooms')].map((name) => {
      const list = h('ul', {});
      const rows = new Rows(list, { face: (/** @type {object} */ face) => face, make: this.#row.bind(this) });
      return { rows, el: h('section', { 'aria-label': name }, h('h2', {}, name), list) };
    });
    this.el = h('div', { class: 'matches' }, this.#sections.map(({ el }) => el), this.#status);
  }

  get isLoading() {
    return this.#people.isLoading || this.#rooms.isLoading;
  }

  /** Whether the first row can't change anymore. A person doesn't wait for the rooms of a slow region. */
  get isFirstFinal() {
    return !this.#people.isLoading && !(this.#rooms.isLoading && this.#sections[0].el.hidden);
  }

  get isEmpty() {
    return this.#sections.every(({ el }) => el.hidden);
  }

  /**
   * Searches for a name. An at sign before it limits the search to people, and a number sign to rooms.
   * @param {string} query
   */
  search(query) {
    const sign = query.trim()[0]?.normalize('NFKC');
    const name = query.trim().replace(/^[@#＠＃]\s*/, '');
    const isName = name !== '' && !MESSAGE_SYNTAX.test(name) && new Blob([name]).size <= MAX_NAME_BYTES;
    this.#people.search(isName && sign !== '#' ? name : null);
    this.#rooms.search(isName && sign !== '@' ? name : null);
  }

  /** @param {Conversation[]} listed the conversations that are shown already, and so are left out */
  update(listed) {
    const { me, rooms, connection } = this.#client;
    const keys = new Set(listed.map((c) => (!c.isEncrypted && c.person(me)) || c.id));
    const typed = this.#people.query?.toLowerCase();
    const isExact = (/** @type {Profile} */ { user }) => Number(user.toLowerCase() === typed);
    /** @type {Match[][]} */
    const found = [
      [...this.#people.results].sort((a, b) => isExact(b) - isExact(a)).map(({ user, name, picture, bot }) => ({
        key: user,
        title: name || user,
        detail: [name && user, user === me && t('You'), bot && t('Bot')].filter(Boolean).join(' · '),
        picture,
      })),
      this.#rooms.results.map((room) => ({
        key: room.id,
        title: room.name,
        detail: describeRoom(room, rooms.isJoined(room)),
        room,
      })),
    ];
    for (const [i, { rows, el }] of this.#sections.entries()) {
      const shown = found[i].filter(({ key }) => !keys.has(key)).slice(0, SHOWN);
      rows.update(shown.map((match, n) => ({ ...match, isTabStop: n === 0 })));
      el.hidden = shown.length === 0;
    }
    this.#people.retryMissing();
    this.#rooms.retryMissing();
    const hasFailed = connection.state === 'online' && (this.#people.error || this.#rooms.error);
    const missing = this.#people.isIncomplete ? KEEP_TYPING : describeMissingRooms(this.#rooms);
    setText(this.#status, hasFailed ? t('Some people or rooms may be missing. Try again in a moment.') : missing);
  }

  /** @param {Match & {isTabStop: boolean}} match */
  #row(match) {
    const { key, title, detail, picture, room, isTabStop } = match;
    return h('li', {},
      h('button', { class: 'match', type: 'button', tabindex: isTabStop ? 0 : -1, onclick: () => this.#choose(match) },
        room ? avatar(title, 'room') : avatar(key, 'person', '', { name: title, picture }),
        h('span', { class: 'match-main' }, h('bdi', {}, title), detail && h('span', { class: 'meta' }, detail))));
  }

  /** @param {Match} match */
  #choose({ key, room }) {
    if (!room) this.#on.write(key);
    else if (this.#client.rooms.isJoined(room)) this.#on.open(key);
    else this.#client.on.dialog('confirmJoin', room, this.#on.open);
  }
}

/**
 * Turns the refusal of a server without a directory into an empty page.
 * @template T
 * @param {Promise<import('../state/lookup.mjs').Page<T>>} request
 */
function unlessDisabled(request) {
  return request.catch((error) => {
    if (error.code !== 'forbidden') throw error;
    return { results: [] };
  });
}
