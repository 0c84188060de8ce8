// Whom the user has blocked. The conversations don't tell, because those with blocked users may be hidden or unlisted.

/** @import { Welcome } from '../../../../client/js/index.d.ts' */
/** @import { Client } from './client.mjs' */

const RETRY = 5000; // ms after which a failed or incomplete list is requested again

export class Blocks {
  /** @type {Promise<void>} resolves when the latest request has ended */
  loading = Promise.resolve();
  /** The server has last told this tab that the user blocks nobody. */
  isKnownEmpty = false;
  #client;
  /** @type {Map<string, boolean>} by conversation: what its latest mark on this connection has said */
  #marked = new Map();
  #requests = 0;

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('welcome', (/** @type {Welcome} */ { no_blocks: isEmpty }) => {
      this.#marked.clear();
      if (isEmpty) this.#clear();
      else this.#reload();
    });
    client.onFrame('mark', this.#onMark.bind(this));
  }

  get #name() {
    return `conversations.${this.#client.me}/blocks`;
  }

  /** @returns {string[]} until the server has answered, what it said last time */
  get #users() {
    return this.#client.store.get(this.#name) ?? [];
  }

  /**
   * Reports whether a sender must not alert the user, who has blocked them or their creator.
   * @param {string} sender
   */
  silences(sender) {
    const creator = sender.replace(/:[^:]*$/, '');
    return this.#users.some((user) => user === sender || user === creator);
  }

  /** @param {{conv: string, dm_settings?: {blocked?: boolean}}} frame */
  #onMark({ conv, dm_settings: settings }) {
    if (!settings || this.#marked.get(conv) === Boolean(settings.blocked)) return;
    this.#marked.set(conv, Boolean(settings.blocked));
    this.isKnownEmpty = false;
    this.#reload();
  }

  #clear() {
    this.#requests += 1;
    this.loading = Promise.resolve();
    this.isKnownEmpty = true;
    this.#client.store.set(this.#name, null);
  }

  #reload() {
    this.#requests += 1;
    this.loading = this.#load(this.#requests);
  }

  /** @param {number} number of this request. A later one supersedes it */
  async #load(number) {
    const client = this.#client;
    const { users = [], incomplete = false } = await client.request({ t: 'blocks' })
      .catch(() => ({ incomplete: true }));
    if (number !== this.#requests) return;
    this.isKnownEmpty = !incomplete && users.length === 0;
    const all = incomplete ? [...new Set([...this.#users, ...users])] : users;
    client.store.set(this.#name, all.length > 0 ? all : null);
    if (!incomplete) return;
    client.after(() => {
      if (number === this.#requests && client.connection.state === 'online') this.#reload();
    }, RETRY);
  }
}
