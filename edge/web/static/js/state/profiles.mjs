// Profiles: the names, pictures, statuses and time zones of users. They are requested when a view needs them, many at
// once.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { fold } from '../shared/fold.mjs';
import { ownZone, timeIn } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { isEncrypted } from './encrypted.mjs';
import { MemberSearch } from './member_search.mjs';
import { requestPatiently } from './retries.mjs';

const USERNAMES = /^[\w.:@-]+( [\w.:@-]+)+$/;
const ASKED = 200; // users in one request
const TOGETHER = 30; // ms in which requests are collected
const FRESH = 300_000; // ms after which the profile of a user who writes is requested again: changes can be lost
const MINUTE = 60_000;

/** What a list of people says if `search` was incomplete. */
export const KEEP_TYPING = t('Keep typing to find more people.');

/** @typedef {{status?: string, status_until?: number, time_zone?: string, hide_time?: boolean}} Details */

/** @param {{name?: string, picture?: string}} [profile] */
const isBlank = (profile) => !profile?.name && !profile?.picture;

export class Profiles {
  /** @type {Map<string, Details>} by user. They aren't stored, because they go out of date */
  #details = new Map();
  /** @type {Map<string, {name: string, picture: string, isStale?: boolean}>} by user: the authors of pages */
  #authors = new Map();
  /** @type {Map<string, {conv: string, origin: string, seq: number}>} by user: an event whose page has their name */
  #written = new Map();
  /** @type {Set<string>} the users whom views have shown while there was no connection */
  #shownOffline = new Set();
  #date;
  #isTicking = false;
  /** @type {Set<Promise<void>>} the requests in flight */
  #asking = new Set();

  constructor(client, env) {
    this.client = client;
    this.#date = env.date;
    this.members = new MemberSearch(client);
    this.canSetStatus = false; // and a time zone
    this.known = new Map(); // user -> {name, picture, bot?, deactivated?}
    this.asked = new Map(); // user whose profile was requested on this connection -> local time
    this.waiting = new Set(); // users whose profile is to be requested
    client.onFrame('profile', (profile) => {
      this.#authors.delete(profile.user);
      this.#take({ ...this.#marksOf(profile.user), ...profile });
    });
    const joined = new Set(); // users who haven't written since they joined: a newcomer's name is saved after that
    client.onFrame('event', ({ conv, origin, seq, from, kind, text = '', own }) => {
      this.#written.set(from, { conv, origin, seq });
      if (own && kind === 'message') this.#reportZone(true);
      if (joined.delete(from) || this.asked.get(from) < client.now() - FRESH) {
        this.asked.delete(from);
        if (kind === 'message') this.#authors.delete(from); // a member's profile can be read
      }
      if (kind !== 'join') return;
      for (const user of text.split(' ')) if (!this.known.get(user)?.name) joined.add(user);
    });
    client.onFrame('welcome', () => {
      this.asked.clear(); // changes can have been missed
      for (const author of this.#authors.values()) author.isStale = true;
      this.#askForShown();
    });
  }

  /** Requests the profiles that are on screen, together with the other requests of a new connection. */
  #askForShown() {
    for (const user of this.#shownOffline) {
      this.asked.set(user, this.client.now());
      this.waiting.add(user);
    }
    this.#shownOffline.clear();
    this.#ask();
  }

  // restore takes up what an earlier page has stored for the user.
  restore() {
    const { store, me } = this.client;
    for (const [user, name, picture, bot] of store.get(`profiles.${me}/`) ?? []) {
      this.known.set(user, { name, picture, bot });
    }
  }

  // of returns the profile of a user as far as it is known, and requests it if it was not.
  of(user) {
    const { client } = this;
    if (user && client.connection.state !== 'online') this.#shownOffline.add(user);
    else if (user && !this.asked.has(user)) {
      this.asked.set(user, client.now());
      if (this.waiting.size === 0) client.after(() => this.#ask(), TOGETHER);
      this.waiting.add(user);
    }
    const profile = this.known.get(user) ?? { name: '', picture: '' };
    return isBlank(profile) ? { ...profile, ...this.#authors.get(user) } : profile;
  }

  /**
   * Keeps the authors of a page. To a participant, the profile of a former member looks empty.
   * @param {{conv: string, events: object[], authors?: {user: string, name?: string, picture?: string}[]}} page
   */
  noteAuthors({ conv, events, authors = [] }) {
    for (const { from, origin, seq } of events) this.#written.set(from, { conv, origin, seq });
    for (const { user, name = '', picture = '' } of authors) this.#authors.set(user, { name, picture });
  }

  /**
   * Returns what others see of a user: the name of the profile, or the username. Keys belong to usernames, and the
   * server supplies profiles. So in an encrypted conversation the username comes first, where it is never cut off.
   * @param {string} user
   * @param {string} [conv] where it is shown
   * @returns {string}
   */
  name(user, conv) {
    const { name } = this.of(user);
    if (!isEncrypted(conv)) return name || user;
    return name && name.toLowerCase() !== user.toLowerCase() ? `${user} (${name})` : user;
  }

  /**
   * Returns the details of a user's profile as far as they are known, without a status that has expired.
   * @param {string} user
   * @returns {Details}
   */
  detailsOf(user) {
    this.of(user);
    const { status, status_until: until, ...rest } = this.#details.get(user) ?? {};
    const isCurrent = status && !(until <= this.#date());
    if (rest.time_zone || (isCurrent && until)) this.#tick();
    return isCurrent ? { status, status_until: until, ...rest } : rest;
  }

  /** @param {string} user */
  statusOf(user) {
    return this.detailsOf(user).status ?? '';
  }

  /**
   * Returns a phrase such as "3:04 PM local time", or nothing if the user doesn't share it.
   * @param {string} user
   */
  localTimeOf(user) {
    const zone = this.detailsOf(user).time_zone;
    const time = zone && timeIn(zone, this.#date());
    return time ? t('{time} local time', { time }) : '';
  }

  /** Has the views drawn again at the next full minute. */
  #tick() {
    if (this.#isTicking) return;
    this.#isTicking = true;
    this.client.after(() => {
      this.#isTicking = false;
      this.client.on.changed();
    }, MINUTE - (this.#date() % MINUTE));
  }

  /**
   * Requests a profile again. The server sends the changes of watched users only.
   * @param {string} user
   */
  refresh(user) {
    this.asked.delete(user);
    this.of(user);
  }

  /**
   * Requests a profile again if it may be out of date. Nothing announces a deactivation.
   * @param {string} user
   */
  freshen(user) {
    if (this.asked.get(user) < this.client.now() - FRESH) this.refresh(user);
  }

  // find returns the profiles of users by the beginnings of words in their names.
  async find(text) {
    return (await this.search(text)).results;
  }

  /**
   * Is like find, but also says whether the text was too common to find everyone.
   * @param {string} text
   */
  async search(text) {
    const { users = [], incomplete } = await this.client.request({ t: 'find', text, limit: 8 });
    this.learn(users);
    return { results: users, isIncomplete: Boolean(incomplete) };
  }

  /** @param {{user: string}[]} profiles that a search has found */
  learn(profiles) {
    for (const profile of profiles) this.#take(profile);
    this.client.on.changed();
  }

  /**
   * Resolves once the profiles of some users are known, or have failed to load.
   * @param {string[]} users
   */
  async load(users) {
    const missing = users.filter((user) => !this.known.has(user));
    for (const user of missing) this.of(user);
    while (missing.some((user) => this.waiting.has(user))) this.#ask();
    if (missing.length > 0) await Promise.all(this.#asking);
  }

  /**
   * Returns the usernames and display names in a list that the user has typed. Commas separate them. So do spaces
   * between usernames, unless they spell someone's display name.
   * @param {string} text
   * @returns {Promise<string[]>}
   */
  async namesIn(text) {
    const names = [];
    for (const entry of text.split(/[,;，；、،؛]/).map((part) => part.trim().replace(/\s+/g, ' ')).filter(Boolean)) {
      const isNamed = ({ name = '' }) => fold(name) === fold(entry);
      const isList = USERNAMES.test(entry) && !(await this.find(entry).catch(() => [])).some(isNamed);
      names.push(...(isList ? entry.split(' ') : [entry]));
    }
    return [...new Set(names)];
  }

  // set changes the profile of this user. Fields that are undefined stay as they are.
  async set(fields) {
    await this.client.request({ t: 'profile', ...fields });
    this.asked.delete(this.client.me);
    this.client.on.changed();
  }

  /**
   * Puts this device's time zone into the user's profile, unless they hide it. A device reports each zone once, so that
   * one left at home doesn't undo the report of one that travels, and again whenever the user writes on it.
   * @param {boolean} [isInUse]
   */
  async #reportZone(isInUse = false) {
    const { store, me } = this.client;
    const [key, zone, own] = [`profiles.${me}/zone`, ownZone(), this.#details.get(me)];
    if (!this.canSetStatus || !zone || own?.hide_time || (!isInUse && store.get(key) === zone)) return;
    try {
      if (own?.time_zone !== zone) {
        this.#details.set(me, { ...own, time_zone: zone }); // so that the next message doesn't repeat it
        await this.set({ time_zone: zone });
      }
      store.set(key, zone);
    } catch {
      // The next connection tries again.
    }
  }

  #ask() {
    const request = this.#askForWaiting().finally(() => this.#asking.delete(request));
    this.#asking.add(request);
  }

  async #askForWaiting() {
    const users = [...this.waiting].slice(0, ASKED).sort(); // so that the response can equal an earlier one
    if (users.length === 0) return;
    for (const user of users) this.waiting.delete(user);
    if (this.waiting.size > 0) this.client.after(() => this.#ask(), TOGETHER);
    const crossed = new Map(); // by user: the changes that the response may lack
    const unsubscribe = this.client.onFrame('profile', (profile) => crossed.set(profile.user, profile));
    try {
      const answer = await requestPatiently(this.client, { t: 'users', users }).finally(unsubscribe);
      const inDoubt = answer.users.filter((profile) => this.#mayHaveLeft(profile));
      for (const profile of answer.users) this.#take(profile);
      for (const [user, profile] of crossed) this.#take({ ...this.#marksOf(user), ...profile });
      this.#refreshAuthors(inDoubt);
      if (users.includes(this.client.me)) {
        this.canSetStatus = Boolean(answer.can_set_status);
        this.#reportZone();
      }
      this.#keep();
      this.client.on.changed();
    } catch (error) {
      if (error.code !== 'lost') for (const user of users) this.known.get(user) ?? this.known.set(user, { name: '', picture: '' });
    }
  }

  /**
   * Reports whether a profile has lost its name and picture, and no page of this connection says if they were erased.
   * @param {{user: string, name?: string, picture?: string}} profile
   */
  #mayHaveLeft(profile) {
    const author = this.#authors.get(profile.user);
    if (!isBlank(profile) || (author && !author.isStale)) return false;
    return !isBlank(author) || !isBlank(this.known.get(profile.user));
  }

  /**
   * Requests a page with one event of each user, for its author. If that fails, the name stays until the next
   * connection asks again.
   * @param {{user: string}[]} profiles
   */
  async #refreshAuthors(profiles) {
    for (const { user } of profiles) {
      try {
        const page = await this.#pageBy(user);
        if (page?.events.some(({ from }) => from === user)) this.noteAuthors(page);
        else this.#authors.delete(user);
      } catch (error) {
        if (error.code === 'not_found') this.#authors.delete(user);
      }
      this.client.on.changed();
    }
  }

  /**
   * Returns a page with an event of a user, if one is known. Unlike `message`, `after` also finds notices, reactions
   * and deleted messages.
   * @param {string} user
   */
  async #pageBy(user) {
    const { conv, origin, seq } = this.#written.get(user) ?? {};
    const c = this.client.get(conv);
    if (!c) return null;

    const after = Cursor.max(c.head, c.log.cursor);
    if (seq > 1) after.set(origin, seq - 1);
    else after.delete(origin);
    return requestPatiently(this.client, { t: 'history', conv, after: Cursor.format(after), limit: 1 });
  }

  /**
   * Returns what the announcement of a change doesn't repeat.
   * @param {string} user
   */
  #marksOf(user) {
    const { bot, deactivated } = this.known.get(user) ?? {};
    return { bot, deactivated };
  }

  #take(profile) {
    const { user, name = '', picture = '', bot = this.known.get(user)?.bot, deactivated } = profile;
    const { status, status_until, time_zone, hide_time } = profile;
    this.#details.set(user, { status, status_until, time_zone, hide_time });
    this.asked.set(user, this.client.now());
    this.known.set(user, { name, picture, bot, ...(deactivated && { deactivated }) });
  }

  #keep() {
    const { store, me } = this.client;
    const rows = [...this.known].map(([user, { name, picture, bot }]) => [user, name, picture, bot]);
    store.set(`profiles.${me}/`, rows.filter(([, ...fields]) => fields.some(Boolean)).slice(-ASKED));
  }
}
