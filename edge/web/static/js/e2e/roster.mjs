// Who is in an encrypted conversation, according to its ID and its signed records. The server's own word could make the
// page show one person while it encrypts to another.

import { directID } from './protocol.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Encryption } from './protocol.mjs' */

/** @typedef {{user: string, state: string, addedBy?: string}} Member */

const RETRY_AFTER = 5000; // ms after which a failed request for members is repeated

export class Roster {
  /** @type {Map<string, Member[]>} of the conversations that have been open */
  members = new Map();
  /** @type {WeakSet<Conversation>} the direct conversations whose ID fits nobody whom the server has named */
  mismatched = new WeakSet();
  #client;
  #e2e;
  /** @type {WeakMap<object, Promise<void>>} by the server's list for a direct conversation */
  #checks = new WeakMap();
  /** @type {string | null} the conversation whose members are up to date */
  #listed = null;
  /** @type {Promise<unknown> | null} */
  #listing = null;

  /**
   * @param {Client} client
   * @param {Encryption} e2e
   */
  constructor(client, e2e) {
    this.#client = client;
    this.#e2e = e2e;
  }

  /** Notes that keys, records or members have changed. */
  invalidate() {
    this.#listed = null;
  }

  /** Checks the direct conversations, and keeps the members of the open conversation up to date. */
  update() {
    const client = this.#client;
    for (const c of client.conversations.values()) this.identify(c);
    const c = client.get(client.open);
    if (!c?.isEncrypted || !c.member || client.connection.state !== 'online') this.invalidate();
    else if (this.#listed !== c.id && !this.#listing) {
      this.#listed = c.id;
      this.#listing = this.list(c).catch(() => {
        client.after(() => {
          this.invalidate();
          this.update();
        }, RETRY_AFTER);
      }).finally(() => {
        this.#listing = null;
        client.on.changed();
      });
    }
  }

  /**
   * Finds out with whom an encrypted direct conversation is, unless that is known.
   * @param {Conversation} c
   */
  identify(c) {
    if (!c.isUnidentified) return undefined;
    if (!this.#checks.has(c.listed)) this.#checks.set(c.listed, this.#check(c));
    return this.#checks.get(c.listed);
  }

  /** @param {Conversation} c */
  async #check(c) {
    const { me, on } = this.#client;
    const users = [me, ...c.listed.map((/** @type {Member} */ { user }) => user)];
    const ids = await Promise.all(users.map((user) => directID(me, user)));
    if (ids.includes(c.id)) c.verify([...new Set([me, users[ids.indexOf(c.id)]])]);
    if (c.isUnidentified) this.mismatched.add(c);
    else this.mismatched.delete(c);
    on.changed();
  }

  /**
   * Loads and returns the members.
   * The list includes signed members whom the server leaves out, since it could list them just for the next message.
   * @param {Conversation} c
   */
  async list(c) {
    const listed = await this.#e2e.members(c.id);
    const unlisted = this.#e2e.admitted(c.id).filter((user) => !listed.some((member) => member.user === user));
    const members = [...listed, ...unlisted.map((user) => ({ user, state: 'unlisted' }))];
    this.members.set(c.id, members);
    const added = listed.filter(({ user, addedBy }) => addedBy && addedBy !== user);
    c.addedBy = new Map(added.map(({ user, addedBy }) => [user, addedBy]));
    c.verify(members.map(({ user }) => user));
    return members;
  }
}
