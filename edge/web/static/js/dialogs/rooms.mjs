// The directory of public rooms, and the question before joining one from a search.

import { avatar, h, Rows, setText } from '../shared/dom.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { Lookup } from '../state/lookup.mjs';
import { describeMissingRooms, describeRoom } from '../state/rooms.mjs';
import { arrows, dialog, form } from '../views/view_dialog.mjs';
import { field } from './controls.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Room } from '../state/rooms.mjs' */

const PAGE = 50; // rooms

/**
 * Asks whether to join a room, because its members are told.
 * @param {Client} client
 * @param {Room} room
 * @param {(conv: string) => void} onJoined
 */
export function confirmJoin(client, room, onJoined) {
  const join = async () => {
    await client.rooms.join(room.id);
    box.close();
    onJoined(room.id);
  };
  const box = dialog(t('Join {room}?', { room: room.name }),
    room.topic && h('p', { class: 'topic', dir: 'auto', lang: '' }, room.topic),
    h('p', { class: 'hint' }, describeRoom(room, false)),
    form(t('Join'), join));
  box.querySelector('.primary').focus();
}

/** The dialog that lists and searches public rooms. */
export class RoomBrowser {
  #client;
  #on;
  #lookup;
  #rows;
  #isJoining = false;
  #list = h('ul', { class: 'members rooms', 'aria-label': t('Public rooms') });
  #status = h('p', { class: 'hint', role: 'status' });
  #problem = h('p', { class: 'problem', role: 'alert' });
  #search = field(t('Search rooms'), '', {
    type: 'search',
    placeholder: t('Name or topic'),
    autofocus: true,
    dir: 'auto',
  });
  #more = h('button', { class: 'link', type: 'button', onclick: () => this.#showMore() }, t('Show more'));
  #retry = h('button', { class: 'link', type: 'button', onclick: () => this.#reload() }, t('Try again'));

  /**
   * @param {Client} client
   * @param {{open: (conv: string) => void, create: () => void}} on
   */
  constructor(client, on) {
    this.#client = client;
    this.#on = on;
    this.#lookup = new Lookup(client, (query, after) => client.rooms.list(query, PAGE, after));
    this.#rows = new Rows(this.#list, {
      face: (/** @type {Room} */ room) => ({ key: room.id, room, isJoined: client.rooms.isJoined(room) }),
      make: this.#row.bind(this),
    });
    const create = () => {
      this.box.close();
      on.create();
    };
    /** @type {HTMLDialogElement} */
    this.box = dialog(t('Browse rooms'),
      this.#search.el,
      h('div', { class: 'room-results' }, this.#status, this.#retry, this.#list, this.#more),
      this.#problem,
      h('button', { class: 'secondary', type: 'button', onclick: create }, t('Create a public room')));
    this.box.classList.add('room-browser');
    this.box.addEventListener('input', () => this.#searched());
    this.box.addEventListener('keydown', (event) => this.#key(event));
    this.box.addEventListener('close', () => this.#lookup.search(null));
    this.#searched();
  }

  update() {
    const { results, isLoading, hasMore, error, query } = this.#lookup;
    this.#rows.update([...new Map(results.map((room) => [room.id, room])).values()]); // a renamed one can come twice
    this.#lookup.retryMissing();
    const missing = describeMissingRooms(this.#lookup);
    const none = query ? t('No rooms found') : t('No public rooms yet');
    const empty = results.length === 0 ? none : '';
    setText(this.#status, isLoading ? empty && t('Loading…') : error || missing || empty);
    this.#more.hidden = !hasMore;
    this.#retry.hidden = isLoading || !(error || missing);
  }

  /** @param {{room: Room, isJoined: boolean}} face */
  #row({ room, isJoined }) {
    const action = isJoined ? tAs('verb', 'Open') : t('Join');
    return h('li', {},
      avatar(room.name, 'room'),
      h('span', { class: 'member' },
        h('strong', {}, h('bdi', {}, room.name)),
        h('span', { class: 'meta' }, describeRoom(room, isJoined)),
        room.topic && h('span', { class: 'quoted', lang: '' }, h('bdi', {}, room.topic))),
      h('button', {
        class: isJoined ? 'secondary' : 'primary',
        type: 'button',
        'aria-label': isJoined ? t('Open {room}', { room: room.name }) : t('Join {room}', { room: room.name }),
        onclick: () => this.#enter(room),
      }, action));
  }

  /** @returns {HTMLElement[]} the button of each room */
  get #buttons() {
    return [...this.#list.querySelectorAll('button')];
  }

  #searched() {
    setText(this.#problem, '');
    this.#lookup.search(this.#search.input.value.trim());
    this.#list.parentElement.scrollTop = 0;
    this.update();
  }

  #reload() {
    this.#search.input.focus(); // the button disappears
    this.#lookup.reload();
  }

  async #showMore() {
    const shown = this.#buttons.length;
    await this.#lookup.loadMore();
    const hasFocus = document.activeElement === this.#more;
    this.update();
    if (hasFocus) (this.#buttons[shown] ?? this.#buttons.at(-1))?.focus();
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const { input } = this.#search;
    const [first] = this.#buttons;
    if (event.target === input && (event.key === 'ArrowDown' || event.key === 'Enter')) {
      event.preventDefault();
      if (!this.#lookup.isLoading) first?.focus(); // until then, the rows are those of an earlier query
    } else if (event.target === first && event.key === 'ArrowUp') {
      event.preventDefault();
      input.focus();
    } else if (this.#list.contains(event.target)) {
      arrows(event, 'button', this.#list);
    }
  }

  /**
   * Opens a room, after joining it if necessary.
   * @param {Room} room
   */
  async #enter(room) {
    if (this.#isJoining) return;
    this.#isJoining = true;
    setText(this.#problem, '');
    try {
      if (!this.#client.rooms.isJoined(room)) await this.#client.rooms.join(room.id);
      if (!this.box.open) return; // the user has moved on
      this.box.close();
      this.#on.open(room.id);
    } catch (error) {
      setText(this.#problem, /** @type {Error} */ (error).message);
    } finally {
      this.#isJoining = false;
    }
  }
}
