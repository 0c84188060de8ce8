// The conversation's link to the thread panel, which it downloads on first use.

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** @typedef {[c: Conversation | null, id: string | null, message?: string | null]} Wanted */
/** @typedef {{show: (...wanted: Wanted) => void, update: (context: object) => void}} View */

export class ThreadLink {
  #client;
  #load;
  #close;
  /** @type {View | null} */
  #view = null;
  #isRequested = false;
  /** @type {Wanted | null} what to show once the view is there */
  #wanted = null;

  /**
   * @param {Client} client
   * @param {() => Promise<View>} load
   * @param {() => void} close
   */
  constructor(client, load, close) {
    this.#client = client;
    this.#load = load;
    this.#close = close;
  }

  /** Whether a thread is about to be shown. */
  get isLoading() {
    return this.#wanted !== null;
  }

  get isOpen() {
    return this.isLoading || Boolean(this.#client.thread);
  }

  /**
   * Opens the thread of a message at one of its replies, or closes the panel if the ID is null.
   * @param {Wanted} wanted
   */
  show(...wanted) {
    this.#view?.show(...wanted);
    this.#wanted = wanted[1] && !this.#view ? wanted : null;
    if (this.#wanted) this.load();
  }

  load() {
    if (this.#isRequested) return;
    this.#isRequested = true;
    this.#load().then((view) => {
      this.#view = view;
      if (this.#wanted) this.show(...this.#wanted);
    }, (error) => {
      this.#isRequested = false;
      if (!this.#wanted) return;
      this.#client.on.notice(error.message);
      this.#close();
    });
  }

  /** @param {object} context that of the conversation's messages */
  update(context) {
    this.#view?.update(context);
  }
}
