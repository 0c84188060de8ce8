// Tells the writer that someone whom they have mentioned isn't in the room, and offers to add them.

import { h } from '../shared/dom.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { addressed, fullNameIn, isGroup, mentions, typedNames } from '../shared/mentions.mjs';
import { listed } from '../state/items.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

const MOST = 5; // names that are looked up

/**
 * Returns what to search the directory for, to find an outsider whom the text after an @ may mean.
 * @param {string} rest
 * @param {Map<string, string>} members their display names, by username
 */
function queriesFor(rest, members) {
  const [{ user, text }] = mentions(`@${rest}`, members);
  const [word] = addressed(`@${rest.split(/\s/, 1)[0]}`, [], false) ?? [];
  if (!word || isGroup(word)) return [];
  const fullName = fullNameIn(rest);
  if (user) return fullName.length >= text.length ? [fullName] : [];
  return fullName ? [word, fullName] : [word];
}

export class OutsidersView {
  el = h('p', { class: 'hint outsiders', role: 'status', hidden: true });
  #client;
  #turn = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  clear() {
    this.#turn++;
    this.el.hidden = true;
  }

  /**
   * Shows the offer if a message that was sent calls for it. The words of an encrypted one stay on this device.
   * @param {Conversation} c
   * @param {string} text
   */
  async check(c, text) {
    this.clear();
    if (c.direct || c.isEncrypted) return;
    const [client, turn] = [this.#client, this.#turn];
    const members = new Map(c.people.map(({ user }) => [user, client.profiles.of(user).name]));
    const queries = typedNames(text).flatMap((rest) => queriesFor(rest, members));
    if (queries.length === 0) return;
    const found = (await Promise.all([...new Set(queries)].slice(0, MOST)
      .map((query) => client.profiles.find(query).catch(() => [])))).flat();
    const names = new Map(members);
    for (const { user, name } of found) names.set(user, name);
    const meant = addressed(text, [...found, ...c.people], true, (user) => names.get(user)) ?? [];
    /** @type {string[]} */
    const users = [];
    for (const user of meant) {
      if (!isGroup(user) && !members.has(user) && !await this.#isMember(c, user)) users.push(user);
    }
    if (users.length === 0 || turn !== this.#turn) return;
    const add = () => client.add(c.id, users).then(() => this.clear(), (error) => client.on.notice(error.message));
    this.el.replaceChildren(
      plural(users.length, '{names} isn’t in this room, and wasn’t notified.',
        '{names} aren’t in this room, and weren’t notified.',
        { names: listed(users.map((user) => client.profiles.name(user))) }), ' ',
      h('button', { class: 'link', type: 'button', onclick: add }, t('Add to room')), ' ',
      h('button', { class: 'link', type: 'button', onclick: () => this.clear() }, t('Dismiss')));
    this.el.hidden = false;
  }

  /**
   * @param {Conversation} c
   * @param {string} user
   */
  async #isMember(c, user) {
    const near = await this.#client.membersLike(c, user.slice(0, -1) || user); // the page begins after that name
    return near.some((/** @type {{user: string}} */ member) => member.user === user);
  }
}
