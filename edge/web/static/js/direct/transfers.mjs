// The files of a conversation's direct connection, in both directions.

import { plural } from '../shared/i18n.mjs';
import { safeName } from './names.mjs';
import { Incoming, Outgoing } from './transfer.mjs';

/** @import { Frame, Wire } from './wire.mjs' */

export const MAX_OPEN = 20; // files in each direction that are offered or on their way
const MAX_LISTED = 100; // beyond, the oldest that have ended are forgotten
const MAX_ID = 2 ** 32 - 1;
const REASONS = ['declined', 'full', 'unreadable', 'unwritable', 'invalid']; // any other counts as "canceled"

export class Transfers {
  /** @type {(Incoming | Outgoing)[]} the oldest first, with those of earlier connections */
  list = [];
  #changed;
  /** @type {Wire | undefined} */
  #wire;
  #nextId = 0;
  #lastOffered = -1;

  /** @param {() => void} changed */
  constructor(changed) {
    this.#changed = changed;
  }

  /**
   * Starts to use a new connection.
   * @param {Wire} wire
   * @param {boolean} isInviter whether this side's files have the even numbers
   */
  attach(wire, isInviter) {
    this.#wire = wire;
    this.#nextId = isInviter ? 0 : 1;
    this.#lastOffered = -1;
  }

  /**
   * Offers files to the other side. If they are too many, it throws a sentence for the user.
   * @param {File[]} files
   */
  offer(files) {
    if (this.#countOpen(Outgoing) + files.length > MAX_OPEN) {
      throw new Error(plural(MAX_OPEN,
        'You can send up to {count} file at a time.', 'You can send up to {count} files at a time.'));
    }
    for (const file of files) {
      this.#add(new Outgoing(this.#settingOf(this.#nextId), file));
      this.#nextId += 2;
    }
  }

  /**
   * Handles a frame. Those about a file that has ended are ignored, because they may have crossed its `stop`.
   * @param {Frame} frame
   */
  receive(frame) {
    const transfer = this.#find(frame.file);
    if (frame.t === 'offer') this.#onOffer(frame);
    else if (frame.t === 'stop') transfer?.stop(REASONS.includes(frame.reason) ? frame.reason : 'canceled');
    else if (transfer instanceof Outgoing && ['written', 'saved'].includes(frame.t)) transfer.receive(frame);
  }

  /**
   * @param {number} id
   * @param {Uint8Array} chunk
   */
  take(id, chunk) {
    const transfer = this.#find(id);
    if (transfer instanceof Incoming) transfer.take(chunk);
  }

  /** Stops all files, because the connection has ended. */
  stop() {
    for (const transfer of this.list) transfer.stop('lost');
  }

  /**
   * Removes a file from the list, once it has ended.
   * @param {Incoming | Outgoing} transfer
   */
  forget(transfer) {
    if (transfer.isOpen) return;
    if (transfer instanceof Incoming && transfer.state === 'done') transfer.sink?.release?.();
    this.list = this.list.filter((other) => other !== transfer);
    this.#changed();
  }

  /** @param {Frame} frame */
  #onOffer({ file: id, name, size }) {
    if (!Number.isInteger(id) || id <= this.#lastOffered || id > MAX_ID || id % 2 === this.#nextId % 2) return;
    this.#lastOffered = id;
    if (typeof name !== 'string' || !Number.isSafeInteger(size) || size < 0 || this.#countOpen(Incoming) >= MAX_OPEN) {
      this.#wire?.send({ t: 'stop', file: id, reason: 'invalid' });
    } else this.#add(new Incoming(this.#settingOf(id), safeName(name), size));
  }

  /** @param {Incoming | Outgoing} transfer */
  #add(transfer) {
    this.list.push(transfer);
    for (const old of this.list) if (this.list.length > MAX_LISTED) this.forget(old);
    this.#changed();
  }

  /** @param {number} id */
  #find(id) {
    return this.list.find((transfer) => transfer.id === id && transfer.wire === this.#wire && transfer.isOpen);
  }

  /** @param {number} id */
  #settingOf(id) {
    return { id, wire: /** @type {Wire} */ (this.#wire), changed: this.#changed };
  }

  /** @param {typeof Incoming | typeof Outgoing} direction */
  #countOpen(direction) {
    return this.list.filter((transfer) => transfer instanceof direction && transfer.isOpen).length;
  }
}
