// The directory of public rooms, and what owners can do with a room as a whole.

import { plural, t } from '../shared/i18n.mjs';
import { ADMINISTRATOR, listed } from './items.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */
/** @import { Page } from './lookup.mjs' */

/**
 * @typedef {object} Room an entry of the directory
 * @property {string} id
 * @property {string} name
 * @property {string} [topic]
 * @property {string} [zone]
 * @property {number} member_count
 * @property {boolean} [announcement]
 * @property {boolean} [archived]
 * @property {boolean} [joined]
 */

/**
 * Returns the facts of a room in one line.
 * @param {Room} room
 * @param {boolean} isJoined
 */
export function describeRoom({ member_count: members, announcement, archived, zone }, isJoined) {
  return [
    isJoined && t('Joined'),
    archived && t('Archived'),
    plural(members, '{count} member', '{count} members'),
    announcement && t('Announcements'),
    zone && t('Stored in {zone}', { zone }),
  ].filter(Boolean).join(' · ');
}

/**
 * Says that the directory is incomplete, or returns an empty string.
 * @param {{unreachable: string[], isIncomplete: boolean}} lookup
 */
export function describeMissingRooms({ unreachable, isIncomplete }) {
  if (unreachable.length === 0) {
    return isIncomplete ? t('Some rooms may be missing. Try the beginning of the name.') : '';
  }
  return plural(unreachable.length, 'Some rooms may be missing because {regions} can’t be reached.',
    'Some rooms may be missing because {regions} can’t be reached.', { regions: listed(unreachable) });
}

export class Rooms {
  #client;
  /** @type {Map<string, string>} who has deleted each room that the server hasn't reported as gone yet */
  #deletedBy = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('event', this.#onEvent.bind(this));
    client.onFrame('error', this.#onError.bind(this));
  }

  /**
   * Returns a page of the public rooms whose name or topic matches a query.
   * @param {string} query
   * @param {number} limit
   * @param {string} [after]
   * @returns {Promise<Page<Room>>}
   */
  async list(query, limit, after) {
    const page = await this.#client.request({ t: 'rooms', query: query || undefined, after, limit });
    const { unreachable, incomplete: isIncomplete } = page;
    return { results: page.rooms ?? [], next: page.next || undefined, unreachable, isIncomplete };
  }

  /**
   * Reports whether the user is a member of a room in the directory.
   * @param {Room} room
   * @returns {boolean}
   */
  isJoined({ id, joined = false }) {
    return this.#client.get(id)?.member ?? joined;
  }

  /**
   * Joins a public room.
   * @param {string} conv
   */
  async join(conv) {
    this.#client.directory.take(await this.#client.request({ t: 'join_room', conv }));
  }

  /**
   * Changes the settings of a room. Those that are undefined keep their value.
   * @param {Conversation} c
   * @param {{public?: boolean, announcement?: boolean, archived?: boolean}} settings
   */
  async configure(c, settings) {
    await this.#client.request({ t: 'configure', conv: c.id, ...settings });
    await this.#client.directory.refresh(c);
  }

  /**
   * Deletes a room for all of its members.
   * @param {Conversation} c
   */
  async delete(c) {
    await this.#client.request({ t: 'delete_room', conv: c.id });
    this.#forget(c, this.#client.me);
  }

  /**
   * A deleted room stays until the server says that it is gone, because a replay may continue with its restoration.
   * @param {{kind: string, from: string, text?: string}} event
   * @param {Conversation | null} c
   */
  #onEvent({ kind, from, text }, c) {
    if (!c || kind !== 'setting') return;
    if (text === 'deleted') this.#deletedBy.set(c.id, from);
    if (text === 'restored') this.#deletedBy.delete(c.id);
  }

  /**
   * @param {{code: string}} error
   * @param {Conversation | null} c
   */
  #onError({ code }, c) {
    const by = c && this.#deletedBy.get(c.id);
    if (c && by && code === 'not_found') this.#forget(c, by);
  }

  /**
   * Removes everything that this browser has of a deleted room, and tells the user.
   * @param {Conversation} c
   * @param {string} by who deleted it
   */
  #forget(c, by) {
    const client = this.#client;
    const { me, outbox, search } = client;
    this.#deletedBy.delete(c.id);
    if (!client.conversations.delete(c.id)) return;
    c.member = false; // for requests that are still to be sent
    for (const { key } of outbox.of(c.id)) outbox.settle(key);
    client.attachments.update();
    client.drafts.clear(`draft.${me}/${c.id}`);
    search.forget(c.id);
    const room = c.title(me);
    if (by === me) client.on.notice(t('You deleted “{room}”.', { room }));
    else if (by === ADMINISTRATOR) client.on.notice(t('An administrator deleted “{room}”.', { room }));
    else client.on.notice(t('{name} deleted “{room}”.', { name: client.profiles.name(by), room }));
    client.on.changed();
  }
}
