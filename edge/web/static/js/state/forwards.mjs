// The server compares a forwarded message with its original, which may be unavailable during an outage. The message
// then waits in the outbox, and later ones pass it. Sending it again would hold up the whole connection, so Forwards
// asks for the original until that is back.

import { t } from '../shared/i18n.mjs';
import { awaitsOriginal } from './outbox.mjs';

/** @import { Client } from './client.mjs' */

/**
 * A forwarded message in the outbox.
 * @typedef {object} Forward
 * @property {string} key
 * @property {string} conv
 * @property {{conv: string, ref: string}} forward the original
 * @property {string} state
 * @property {string} error
 * @property {number} [attemptsInDoubt] how many attempts, of any tab, may have gone through
 * @property {boolean} [isSent]
 */

const FIRST_DELAY = 1000; // ms
const MAX_DELAY = 10_000;

export class Forwards {
  #client;
  #random;
  #delay = FIRST_DELAY;
  #isChecking = false;

  /**
   * @param {Client} client
   * @param {() => number} [random]
   */
  constructor(client, random = Math.random) {
    this.#client = client;
    this.#random = random;
  }

  /** @returns {Forward[]} */
  get #items() {
    return this.#client.outbox.items.filter(({ forward }) => forward);
  }

  /**
   * Reports whether a message already waits for an original, so that another copy needn't try.
   * @param {Forward['forward']} original
   */
  isAwaited({ conv, ref }) {
    return this.#items.filter(awaitsOriginal).some(({ forward }) => forward.conv === conv && forward.ref === ref);
  }

  /** Schedules the next check, if a message waits for its original. */
  update() {
    const items = this.#items;
    if (items.length === 0) this.#delay = FIRST_DELAY;
    if (this.#isChecking || this.#client.connection.state !== 'online' || !items.some(awaitsOriginal)) return;

    this.#isChecking = true;
    this.#client.after(() => this.#check(), this.#delay * (1 - this.#random() / 2));
    this.#delay = Math.min(2 * this.#delay, MAX_DELAY);
  }

  /**
   * Discards a message in all tabs, and tells the user if that may be too late.
   * @param {string} key
   * @param {(warning: string) => void} [warn]
   */
  cancel(key, warn = this.#client.on.notice) {
    const client = this.#client;
    const item = client.outbox.refresh(key);
    client.discard(key);
    if (!item || item.attemptsInDoubt) {
      warn(t('This message may have been forwarded already. If it appears, you can delete it.'));
    }
  }

  /**
   * Sends the messages whose originals are back. It has one request in flight, because each can take many seconds.
   * Messages between the same two conversations keep their order.
   */
  async #check() {
    const { outbox, sender } = this.#client;
    const blocked = new Set();
    for (const { key, conv, forward } of this.#items.filter(awaitsOriginal)) {
      const route = `${forward.conv} ${conv}`;
      if (blocked.has(route) || await this.#isUnavailable(forward)) {
        blocked.add(route);
        continue;
      }

      const item = outbox.refresh(key);
      if (item && awaitsOriginal(item)) outbox.change(item, { lacksOriginal: false });
      sender.flush();
    }

    this.#isChecking = false;
    this.update();
  }

  /**
   * Reports whether an original is still worth waiting for. If it is gone, the next `send` says so.
   * @param {Forward['forward']} original
   */
  async #isUnavailable({ conv, ref }) {
    try {
      await this.#client.request({ t: 'history', conv, message: ref });
      return false;
    } catch (error) {
      return ['unavailable', 'lost'].includes(/** @type {{code: string}} */ (error).code);
    }
  }
}
