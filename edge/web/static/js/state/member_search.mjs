// Finds the members of a conversation by name, and decides whom a message mentions. The client holds only the first
// page of a large room's members, so the server searches the others.

import { addressed, fullNameIn, namedExactly, typedNames, usernameIn } from '../shared/mentions.mjs';
import { JOINED, keyOf, lengthsIn } from '../shared/names.mjs';

/** @import { Client } from './client.mjs' */
/** @import { Conversation } from './conversation.mjs' */

/** @typedef {{user: string, home: string, role?: string}} Member */
/** @typedef {{user: string, name?: string}} Person */

/**
 * @typedef {object} Found what the searches in a conversation have found
 * @property {number} at when the first one began
 * @property {number} count how many members there were then
 * @property {Map<string, Member>} members by username
 * @property {string[]} complete the keys of texts whose matches are all among them
 */

const LIMIT = 50; // members in a response
const FRESH_FOR = 60_000; // ms
const PATIENCE = 2000; // ms for which a message waits for its names; less than its head start on other tabs
const MAX_NAMES = 10; // that are looked up for one message
const MAX_PARTS = 4; // of a name, with which a search is narrowed
const MAX_TEXT = 40; // UTF-16 units, which fit the server's limit in bytes
/** A word, or one character of a script without spaces. */
const PART = new RegExp(`${JOINED.source}\\p{M}*|(?:(?!${JOINED.source})[\\p{L}\\p{M}\\p{N}])+`, 'gu');
/** Too short for the server to look for it within a word, so a longer text can match more. */
const SHORT_HANGUL = /(?:^| )\p{sc=Hang}{1,2}$/u;

export class MemberSearch {
  #client;
  /** @type {WeakMap<Conversation, Found>} */
  #found = new WeakMap();
  #isSupported = true;
  /** @type {Promise<unknown>} the search for suggestions that is in flight */
  #suggesting = Promise.resolve();
  #turn = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('welcome', () => { this.#isSupported = true; });
  }

  /**
   * Returns the members who match a text, or null if the server can't search them for this user.
   * @param {Conversation} c
   * @param {string} text
   * @returns {Promise<{results: Member[], isIncomplete: boolean} | null>}
   */
  async search(c, text) {
    if (!this.#isSupported) return null;

    const found = this.#foundIn(c);
    const frame = { t: 'find', conv: c.id, text: text.slice(0, MAX_TEXT).replace(/\p{Cs}/u, ''), limit: LIMIT };
    const response = await this.#client.request(frame).catch((error) => {
      if (error.code !== 'forbidden') throw error;
    });
    if (!response) {
      this.#isSupported = false;
      return null;
    }

    const { users = [], members = [], incomplete } = response;
    this.#client.profiles.learn(users);
    for (const member of members) found.members.set(member.user, member);
    const key = keyOf(text);
    if (!incomplete && text.search(PART) >= 0 && !SHORT_HANGUL.test(key)) found.complete.push(key);
    return { results: members, isIncomplete: Boolean(incomplete) };
  }

  /**
   * Returns members among whom are those with a name that begins with a text.
   * @param {Conversation} c what is typed in an encrypted one stays on this device
   * @param {string} text
   * @returns {Promise<Member[]>}
   */
  async candidates(c, text) {
    if (this.#hasAll(c)) {
      await this.#patiently(this.#loadNames(c)).catch(() => {});
      return c.people;
    }

    const turn = ++this.#turn;
    await this.#suggesting; // its result may cover this text too
    if (text && turn === this.#turn) {
      this.#suggesting = this.#cover(c, text).catch(() => {});
      await this.#suggesting;
    }
    return this.#isSupported || text.includes(' ') ? this.#known(c) : this.#client.membersLike(c, text);
  }

  /**
   * Reports whether a text has a name that `resolve` must look up. A known username needs no lookup, unless it looks
   * like the beginning of a full name.
   * @param {Conversation} c
   * @param {string} text
   */
  needsLookup(c, text) {
    const isAllKnown = this.#hasAll(c) && c.people.every(({ user }) => this.#client.profiles.known.has(user));
    const names = this.#unsettled(c, text);
    return isAllKnown ? !c.isEncrypted && names.some(fullNameIn) : names.length > 0;
  }

  /**
   * Returns whom a text mentions. If a lookup fails or takes too long, only usernames count.
   * @param {Conversation} c
   * @param {string} text
   */
  async resolve(c, text) {
    const names = this.#unsettled(c, text);
    const looked = names.slice(0, MAX_NAMES);
    const fullNames = c.isEncrypted ? [] : looked.flatMap((name) => fullNameIn(name) || []);
    /** @type {Person[]} */
    const others = [];
    let isSure = false;
    const findMembers = async () => {
      if (this.#hasAll(c)) await this.#loadNames(c);
      else isSure = (await Promise.all(looked.map((name) => this.#narrow(c, name)))).every(Boolean);
    };
    const findOthers = async (/** @type {string} */ name) => others.push(...await this.#client.profiles.find(name));

    const lookups = [findMembers(), ...fullNames.map(findOthers)].map((lookup) => lookup.catch((error) => {
      if (error.code === 'lost') throw error;
    }));
    await this.#patiently(Promise.all(lookups));
    return this.mentionsIn(c, text, isSure && looked.length === names.length, others);
  }

  /**
   * Returns whom a text mentions, as far as the members are known.
   * @param {Conversation} c
   * @param {string} text
   * @param {boolean} [isSure] whether all members whom it may mean are known
   * @param {Person[]} [others] users whom it may mean, and who needn't be members
   * @returns {string[] | undefined}
   */
  mentionsIn(c, text, isSure = false, others = []) {
    const { me, profiles } = this.#client;
    const nameOf = (/** @type {string} */ user) => profiles.known.get(user)?.name ?? '';
    const members = this.#known(c);
    const users = new Set(members.map(({ user }) => user));
    const areAll = isSure || (members.length >= c.count && members.every(({ user }) => profiles.known.has(user)));

    // The full name of an outsider must not mention a member whose username it begins with.
    const taken = new Set([...users].map((user) => keyOf(nameOf(user))));
    const typed = typedNames(text).map(lengthsIn);
    const outsiders = others.filter(({ user, name = '' }) =>
      !users.has(user) && !taken.has(keyOf(name)) && name.includes(' ') && typed.some((lengthOf) => lengthOf(name)));
    const meant = (addressed(text, [...members, ...outsiders], areAll, nameOf) ?? [])
      .filter((user) => !areAll || !outsiders.some((outsider) => outsider.user === user));
    if (meant.length > 0) return meant;

    // Readers search a message without mentions for their usernames. Mentioning its author notifies nobody.
    return typedNames(text).some((name) => namedExactly(`@${name}`, users).length > 0) ? [me] : undefined;
  }

  /** @param {Conversation} c */
  #hasAll(c) {
    return c.isEncrypted || c.people.length >= c.count;
  }

  /** @param {Conversation} c */
  #foundIn(c) {
    const now = this.#client.now();
    let found = this.#found.get(c);
    if (!found || found.count !== c.count || now - found.at > FRESH_FOR) {
      found = { at: now, count: c.count, members: new Map(), complete: [] };
      this.#found.set(c, found);
    }
    return found;
  }

  /**
   * @param {Conversation} c
   * @returns {Member[]}
   */
  #known(c) {
    const held = c.people.length > 0 ? c.people : c.listed; // until they are verified
    const found = this.#hasAll(c) ? [] : this.#foundIn(c).members.values();
    return [...new Map([...held, ...found].map((member) => [member.user, member])).values()];
  }

  /**
   * Returns the text after each @ whose meaning may depend on display names.
   * @param {Conversation} c
   * @param {string} text
   */
  #unsettled(c, text) {
    const users = new Set(this.#known(c).map(({ user }) => user));
    const isSettled = (/** @type {string} */ name) => {
      const user = usernameIn(name, users);
      return user && !(users.has(user) && fullNameIn(name));
    };
    return [...new Set(typedNames(text))].filter((name) => /^\S/.test(name) && !isSettled(name));
  }

  /** @param {Conversation} c */
  #loadNames(c) {
    return this.#client.profiles.load(c.people.map(({ user }) => user));
  }

  /**
   * Searches for a text, unless an earlier search covers it, and reports whether all its matches are known.
   * @param {Conversation} c
   * @param {string} text
   */
  async #cover(c, text) {
    const key = keyOf(text);
    if (this.#foundIn(c).complete.some((earlier) => key.startsWith(earlier))) return true;
    const page = await this.search(c, text);
    return page !== null && !page.isIncomplete;
  }

  /**
   * Finds the members whose name a text may begin with, and reports whether those are all. Nothing marks the end of
   * the name, so each search takes more of the text. Those with exactly a shorter name came first in its search.
   * @param {Conversation} c
   * @param {string} text
   */
  async #narrow(c, text) {
    const parts = [...text.slice(0, MAX_TEXT).matchAll(PART)].slice(0, MAX_PARTS);
    for (const { 0: part, index } of parts) if (await this.#cover(c, text.slice(0, index + part.length))) return true;
    return parts.length === 0;
  }

  /** @param {Promise<unknown>} work */
  #patiently(work) {
    return Promise.race([work, new Promise((resolve) => { this.#client.after(resolve, PATIENCE); })]);
  }
}
