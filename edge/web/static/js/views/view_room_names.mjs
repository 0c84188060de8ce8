// Room names in the composer. They are typed as #name, and sent as Markdown links, which every client can follow.

import { format as addressOf } from '../shared/address.mjs';
import { UNSPACED } from '../shared/links.mjs';
import { replaceInProse } from '../shared/markdown.mjs';
import { hasWord, lengthsIn } from '../shared/names.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** @typedef {{id: string, name: string, archived?: boolean, isPublic?: boolean}} Room */

const LISTED = 200; // public rooms in a request
const FRESH_FOR = 60_000; // ms
const PATIENCE = 500; // ms for which the user's own rooms wait for the public ones

// As with a mention, a name neither begins nor ends within a word, except in scripts without spaces.
const START = String.raw`(?<![A-Za-z0-9#&/\\]|[A-Za-z0-9][._:@-])[#＃]`;
const END = String.raw`(?!(?!${UNSPACED.source})[._:@-]*[\p{L}\p{M}\p{N}])`;

/** Matches a name that is being typed, at the end of a text. */
export const BEGUN_ROOM = new RegExp(`${START}([^\\s#＃]*)$`, 'u');

export class RoomNames {
  #client;
  /** @type {Map<string, string>} the ID for each name that was picked in this draft, or that an edited message had */
  picked = new Map();
  /** @type {Promise<{results: Room[], next?: string}> | undefined} */
  #directory;
  /** @type {Room[]} the first page of the directory */
  #listed = [];
  #listedAt = -Infinity;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** @returns {Room[]} */
  get #own() {
    return this.#client.list().filter((c) => c.member && !c.direct && c.name);
  }

  /**
   * Returns the suggestions for the beginning of a word in a room's name.
   * @param {string} word
   * @param {Conversation} c what is typed in an encrypted one stays on this device
   */
  async find(word, c) {
    const late = new Promise((resolve) => { setTimeout(resolve, PATIENCE, []); });
    const others = c.isEncrypted ? [] : await Promise.race([this.#public(word).catch(() => []), late]);
    /** @type {Room[]} */
    const rooms = [...new Map([...this.#own, ...others].map((room) => [room.id, room])).values()];
    const fits = (/** @type {string} */ name) => [name, ...name.split(/[\s_([-]+/)].some((part) => hasWord(part, word));
    return rooms.filter(({ name }) => isLinkable(name) && fits(name))
      .map(({ id, name }) => ({ text: `#${name} `, label: `#${name}`, onPick: () => this.picked.set(name, id) }));
  }

  /** @param {string} word */
  async #public(word) {
    const { rooms, now } = this.#client;
    if (!this.#directory || now() - this.#listedAt > FRESH_FOR) {
      [this.#directory, this.#listedAt] = [rooms.list('', LISTED), now()];
    }
    const { results, next } = await this.#directory.catch((error) => {
      this.#directory = undefined;
      throw error;
    });
    this.#listed = results;
    return next && word.length > 1 ? (await rooms.list(word, LISTED)).results : results;
  }

  /**
   * Returns a text with a link in place of each #name. A private room must have been picked, since its link tells
   * the readers that it exists. So must one of the user's rooms with the same name.
   * @param {string} text
   */
  linked(text) {
    if (!/[#＃]/.test(text)) return text;
    /** @type {Map<string, string>} */
    const ids = new Map();
    for (const { id, name, isPublic } of this.#own) ids.set(name, isPublic && !ids.has(name) ? id : '');
    const openFirst = [...this.#listed].sort((a, b) => Number(a.archived ?? false) - Number(b.archived ?? false));
    for (const { id, name } of openFirst) if (!ids.has(name)) ids.set(name, id);
    for (const [name, id] of this.picked) ids.set(name, id);
    const meant = spellingsIn(text, [...ids.keys()].filter(isLinkable));
    if (meant.size === 0) return text;
    const typed = [...meant.keys()].sort((a, b) => b.length - a.length)
      .map((spelling) => spelling.replace(/[$()*+.?^{|}[\]\\]/g, '\\$&'));
    return replaceInProse(text, new RegExp(`${START}(?:${typed.join('|')})${END}`, 'gu'), (tag) => {
      const name = meant.get(tag.slice(1)) ?? '';
      const id = ids.get(name);
      return id ? `[#${name}](${location.origin}/${addressOf(id)})` : tag;
    });
  }

  /**
   * The inverse of `linked`, for a message that is edited.
   * @param {string} text
   */
  unlinked(text) {
    const picked = new Map(this.picked);
    const short = text.replace(/\[#((?:[^[\]]|\[[^[\]]*\])+)\]\([^\s)]+#conv=([\da-f-]{36})\)/g, (_, name, id) => {
      this.picked.set(name, id);
      return `#${name}`;
    });
    if (this.linked(short) === text) return short;
    this.picked = picked; // some link is of another kind
    return text;
  }
}

/**
 * Reports whether a name can be the text of a link, in which brackets must come in pairs.
 * @param {string} name
 */
const isLinkable = (name) => !/[[\]\\`]/.test(name.replace(/\[([^[\]]*)\]/g, '$1'));

/**
 * Returns the name that each spelling after a # in a text means: exactly that one, or else the only one that differs
 * in nothing but case and accents. It is '' if several do.
 * @param {string} text
 * @param {string[]} names
 * @returns {Map<string, string>}
 */
function spellingsIn(text, names) {
  const meant = new Map();
  const starts = [...text.matchAll(new RegExp(`${START}(?=\\S)`, 'gu'))].map(({ index }) => index + 1);
  const lengths = starts.map((start) => lengthsIn(text.slice(start)));
  for (const name of names) {
    const spell = (/** @type {number} */ start, /** @type {number} */ i) =>
      (text.startsWith(name, start) ? name : text.slice(start, start + lengths[i](name)));
    for (const typed of new Set(starts.map(spell))) {
      if (typed === name) meant.set(typed, name);
      else if (typed && meant.get(typed) !== typed) meant.set(typed, meant.has(typed) ? '' : name);
    }
  }
  return meant;
}
