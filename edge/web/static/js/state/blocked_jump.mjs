// A jump to a message that is temporarily unavailable. It isn't completed later, because that would take the user away
// from what they are reading by then. They are told when it can be.

import { isUnavailable, Retry } from './retries.mjs';

/** @import { Client } from './client.mjs' */

/**
 * Reports whether an error says nothing about whether a message exists.
 * @param {unknown} error
 */
export const blocksJump = (error) => isUnavailable(error) || /** @type {{code?: string}} */ (error).code === 'lost';

export class BlockedJump {
  #client;
  #frame;
  #retry = new Retry();

  /**
   * @param {Client} client
   * @param {string} id of the message
   * @param {object} frame the request that has failed
   */
  constructor(client, id, frame) {
    this.id = id;
    this.#client = client;
    this.#frame = frame;
    client.retries.postpone(this.#retry);
  }

  get isReady() {
    return !this.#retry.isNeeded;
  }

  /** Asks again, if that is due. */
  retryMissing() {
    const { retries } = this.#client;
    retries.run(this.#retry, async () => {
      const error = await this.#client.request(this.#frame).then(() => null, (failure) => failure);
      if (error && blocksJump(error)) retries.postpone(this.#retry, error);
      else retries.settle(this.#retry);
    });
  }
}
