// Reliable, ordered messages over a path that loses, repeats and reorders. Each batch starts at the first message that
// isn't acknowledged, so a receiver never sees a gap, and buffers nothing.

/** @import { Message } from './payloads.mjs' */

/** @typedef {{first: number, messages: Message[], received: number}} Batch */

const BATCH_SIZE = 20_000; // characters of JSON, unless one message is longer. A signal holds 32 KiB
const MAX_UNACKNOWLEDGED = 1000; // messages. The other side can cause them, because each offer gets an answer

export class Stream {
  /** @type {Message[]} */
  #unacknowledged = [];
  #acknowledged = 0;
  #received = 0;

  /** Whether the other side has acknowledged all messages. */
  get isIdle() {
    return this.#unacknowledged.length === 0;
  }

  /** Whether no more messages should be added. */
  get isFull() {
    return this.#unacknowledged.length >= MAX_UNACKNOWLEDGED;
  }

  /** @param {Message} message */
  add(message) {
    this.#unacknowledged.push(message);
  }

  /**
   * Returns what to send next.
   * @returns {Batch}
   */
  batch() {
    let size = 0;
    const messages = this.#unacknowledged.filter((message, i) => {
      size += JSON.stringify(message).length;
      return i === 0 || size <= BATCH_SIZE;
    });
    return { first: this.#acknowledged, messages, received: this.#received };
  }

  /**
   * Takes a batch of the other side, and returns its new messages.
   * @param {Batch} batch
   */
  take({ first, messages, received }) {
    this.#acknowledged += this.#unacknowledged.splice(0, Math.max(0, received - this.#acknowledged)).length;
    const fresh = first > this.#received ? [] : messages.slice(this.#received - first);
    this.#received += fresh.length;
    return fresh;
  }
}
