// Single messages of any conversation, for the previews of links and for saved messages. The server gives a message
// only to members of its conversation.

/** @import { Client } from './client.mjs' */

const MOST = 1000; // messages that are remembered
const RETRY_AFTER = 10_000; // ms

export class Quotes {
  #client;
  /** @type {Map<string, {event?: any}>} by conversation and ID */
  #known = new Map();
  /** Requests take turns, so that a page full of links doesn't use up the user's rate limit. */
  #turn = Promise.resolve();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('event', (/** @type {{conv: string, kind: string, ref?: string}} */ { conv, kind, ref }) => {
      if (kind === 'edit' || kind === 'delete') this.#known.delete(`${conv} ${ref}`);
    });
    // After each of these, an edit or a deletion may have been skipped.
    for (const type of ['welcome', 'gap', 'conversation']) client.onFrame(type, () => this.#known.clear());
  }

  /**
   * Returns a message with its latest text: null if the user can't read it, or undefined until that is known.
   * @param {string} conv
   * @param {string} id
   */
  get(conv, id) {
    const { connection, directory } = this.#client;
    const [c, key] = [this.#client.get(conv), `${conv} ${id}`];
    if (c ? !c.member : connection.welcome && !directory.more) return null;
    if (!this.#known.has(key) && connection.state === 'online') {
      if (this.#known.size >= MOST) this.#known.clear();
      const entry = {};
      this.#known.set(key, entry);
      this.#turn = this.#turn.then(() => this.#load(entry, conv, id));
    }
    const event = this.#known.get(key)?.event;
    return event && (!c || c.hasExpired(event)) ? null : event;
  }

  /** @type {(entry: {event?: any}, conv: string, id: string) => Promise<void>} */
  async #load(entry, conv, id) {
    try {
      const { events } = await this.#client.request({ t: 'history', conv, message: id });
      await this.#client.directory.find(conv);
      entry.event = events.length === 1 && events[0].kind === 'message' ? events[0] : null; // an earlier server sends a page
    } catch (error) {
      const forget = () => {
        if (this.#known.get(`${conv} ${id}`) === entry) this.#known.delete(`${conv} ${id}`);
        this.#client.on.changed();
      };
      if (/** @type {{code: string}} */ (error).code === 'not_found') entry.event = null;
      else this.#client.after(forget, RETRY_AFTER);
    }
    this.#client.on.changed();
  }
}
