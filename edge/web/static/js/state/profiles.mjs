// Profiles: the names and pictures of users. They are requested when a view needs them, many at once.

import { foldName } from '../shared/mentions.mjs';

const USERNAMES = /^[\w.:@-]+( [\w.:@-]+)+$/;
const ASKED = 200; // users in one request
const TOGETHER = 30; // ms in which requests are collected
const FRESH = 300_000; // ms after which the profile of a user who writes is requested again: changes can be lost

export class Profiles {
  constructor(client) {
    this.client = client;
    this.isSupported = true; // until the server refuses
    this.known = new Map(); // user -> {name, picture, bot?}
    this.asked = new Map(); // user whose profile was requested on this connection -> local time
    this.waiting = new Set(); // users whose profile is to be requested
    client.onFrame('profile', (profile) => this.#take(profile));
    const joined = new Set(); // users who haven't written since they joined: a newcomer's name is saved after that
    client.onFrame('event', ({ from, kind, text = '' }) => {
      if (joined.delete(from) || this.asked.get(from) < client.now() - FRESH) this.asked.delete(from);
      if (kind !== 'join') return;
      for (const user of text.split(' ')) if (!this.known.get(user)?.name) joined.add(user);
    });
    client.onFrame('welcome', () => {
      this.isSupported = true;
      this.asked.clear(); // changes can have been missed
    });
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
    if (user && this.isSupported && !this.asked.has(user) && client.connection.state === 'online') {
      this.asked.set(user, client.now());
      if (this.waiting.size === 0) client.after(() => this.#ask(), TOGETHER);
      this.waiting.add(user);
    }
    return this.known.get(user) ?? { name: '', picture: '' };
  }

  // name is what others see of a user: the name of the profile, or the user name.
  name(user) {
    return this.of(user).name || user;
  }

  // find returns the profiles of users by the beginnings of words in their names.
  async find(text) {
    const { users } = await this.client.request({ t: 'find', text, limit: 8 });
    for (const profile of users) this.#take(profile);
    return users;
  }

  /**
   * Returns the usernames and display names in a list that the user has typed. Commas separate them. So do spaces
   * between usernames, unless they spell someone's display name.
   * @param {string} text
   * @returns {Promise<string[]>}
   */
  async namesIn(text) {
    const names = [];
    for (const entry of text.split(/[,;，、]/).map((part) => part.trim().replace(/\s+/g, ' ')).filter(Boolean)) {
      const isNamed = ({ name = '' }) => foldName(name) === foldName(entry);
      const isList = USERNAMES.test(entry) && !(await this.find(entry).catch(() => [])).some(isNamed);
      names.push(...(isList ? entry.split(' ') : [entry]));
    }
    return [...new Set(names)];
  }

  // set changes the profile of this user. Fields that are undefined stay as they are.
  async set({ name, picture }) {
    await this.client.request({ t: 'profile', name, picture });
    this.asked.delete(this.client.me);
    this.client.on.changed();
  }

  async #ask() {
    const users = [...this.waiting].slice(0, ASKED);
    for (const user of users) this.waiting.delete(user);
    if (this.waiting.size > 0) this.client.after(() => this.#ask(), TOGETHER);
    try {
      const answer = await this.client.request({ t: 'users', users });
      for (const profile of answer.users) this.#take(profile);
      this.#keep();
      this.client.on.changed();
    } catch (error) {
      if (error.code === 'unsupported') this.isSupported = false;
      else if (error.code !== 'lost') for (const user of users) this.known.get(user) ?? this.known.set(user, { name: '', picture: '' });
    }
  }

  #take({ user, name = '', picture = '', bot = this.known.get(user)?.bot }) { // a change doesn't repeat bot
    this.asked.set(user, this.client.now());
    this.known.set(user, { name, picture, bot });
  }

  #keep() {
    const { store, me } = this.client;
    const rows = [...this.known].map(([user, { name, picture, bot }]) => [user, name, picture, bot]);
    store.set(`profiles.${me}/`, rows.filter(([, ...fields]) => fields.some(Boolean)).slice(-ASKED));
  }
}
