// One file on its way over a direct connection. Neither side holds more of it than a window: the sender reads on only
// when the receiver has written to its disk.

/** @import { Frame, Wire } from './wire.mjs' */

/**
 * @typedef {object} Sink where a received file is written
 * @property {(bytes: Uint8Array<ArrayBuffer>) => Promise<void>} write
 * @property {() => Promise<void>} close keeps the file
 * @property {() => Promise<void>} abort removes what was written
 * @property {() => void} [download] hands the browser's copy of a complete file to the user again
 * @property {() => void} [release] lets go of that copy
 */

/**
 * @typedef {object} Setting
 * @property {number} id
 * @property {Wire} wire
 * @property {() => void} changed
 */

export const CHUNK = 64_000; // bytes. Every browser takes messages of 64 KiB
export const WINDOW = 128 * CHUNK; // bytes that are sent and not yet written
const READ = 16 * CHUNK; // bytes that are read at once

class Transfer {
  /** @type {'offered' | 'running' | 'done' | 'stopped'} */
  state = 'offered';
  /** The bytes that the receiver has written. */
  written = 0;
  /** Why it has stopped: a reason of the protocol, or "lost". */
  reason = '';
  isStoppedHere = false;

  /**
   * @param {Setting} setting
   * @param {string} name
   * @param {number} size
   */
  constructor({ id, wire, changed }, name, size) {
    this.id = id;
    this.wire = wire;
    this.changed = changed;
    this.name = name;
    this.size = size;
  }

  get isOpen() {
    return this.state === 'offered' || this.state === 'running';
  }

  /**
   * Stops the transfer on both sides.
   * @param {'canceled' | 'declined' | 'full' | 'unreadable' | 'unwritable' | 'invalid'} reason
   */
  cancel(reason) {
    if (!this.isOpen) return;
    this.isStoppedHere = true;
    this.wire.send({ t: 'stop', file: this.id, reason });
    this.stop(reason);
  }

  /**
   * Stops this side.
   * @param {string} reason
   */
  stop(reason) {
    if (!this.isOpen) return;
    this.state = 'stopped';
    this.reason = reason;
    this.changed();
  }
}

export class Outgoing extends Transfer {
  #file;
  #sent = 0;
  #isSending = false;

  /**
   * Offers a file.
   * @param {Setting} setting
   * @param {File} file
   */
  constructor(setting, file) {
    super(setting, file.name, file.size);
    this.#file = file;
    this.wire.send({ t: 'offer', file: this.id, name: this.name, size: this.size });
  }

  /** @param {Frame} frame */
  receive({ t, bytes }) {
    if (t === 'written' && Number.isSafeInteger(bytes) && bytes >= this.written && bytes <= this.#sent) {
      this.state = 'running';
      this.written = bytes;
      this.#send();
    } else if (t === 'saved' && this.state === 'running' && this.#sent === this.size) {
      this.state = 'done';
    } else this.cancel('invalid');
    this.changed();
  }

  async #send() {
    if (this.#isSending) return;
    this.#isSending = true;
    try {
      while (this.isOpen && this.#sent < this.size && this.#sent + READ <= this.written + WINDOW) {
        const bytes = new Uint8Array(await this.#file.slice(this.#sent, this.#sent + READ).arrayBuffer());
        if (bytes.length !== Math.min(READ, this.size - this.#sent)) throw new Error('the file has shrunk');
        for (let at = 0; at < bytes.length; at += CHUNK) {
          await this.wire.drained();
          if (!this.isOpen) return;
          const chunk = bytes.subarray(at, at + CHUNK);
          this.#sent += chunk.length;
          this.wire.sendChunk(this.id, chunk);
        }
      }
    } catch {
      this.cancel('unreadable');
    }
    this.#isSending = false;
  }
}

export class Incoming extends Transfer {
  /** @type {Sink | null} once the user has accepted */
  sink = null;
  /** @type {Uint8Array[]} chunks that wait for the disk */
  #queue = [];
  #received = 0;
  #isWriting = false;

  /** Whether all bytes are here, so that the other side is no longer needed. */
  get hasArrived() {
    return this.sink !== null && this.#received === this.size;
  }

  /**
   * Asks for the file's bytes.
   * @param {Sink} sink
   */
  accept(sink) {
    if (this.state !== 'offered') { // it has stopped while the user chose a place
      sink.abort().catch(() => {});
      return;
    }
    this.sink = sink;
    this.state = 'running';
    this.wire.send({ t: 'written', file: this.id, bytes: 0 });
    this.changed();
    this.#write(sink);
  }

  /** @param {Uint8Array} chunk */
  take(chunk) {
    const isExpected = chunk.length === Math.min(CHUNK, this.size - this.#received);
    if (!this.sink || !isExpected || this.#received + chunk.length > this.written + WINDOW) {
      this.cancel('invalid');
      return;
    }
    this.#received += chunk.length;
    this.#queue.push(chunk);
    this.#write(this.sink);
  }

  /** @param {string} reason */
  stop(reason) {
    if (!this.isOpen || (this.hasArrived && !this.isStoppedHere)) return;
    this.#queue = [];
    this.sink?.abort().catch(() => {});
    super.stop(reason);
  }

  /** @param {Sink} sink */
  async #write(sink) {
    if (this.#isWriting) return;
    this.#isWriting = true;
    try {
      while (this.#queue.length > 0) {
        const bytes = joined(this.#queue.splice(0));
        await sink.write(bytes);
        if (!this.isOpen) return;
        this.written += bytes.length;
        this.wire.send({ t: 'written', file: this.id, bytes: this.written });
        this.changed();
      }
      if (this.written === this.size) await this.#finish(sink);
    } catch (/** @type {any} */ error) {
      this.cancel(error?.name === 'QuotaExceededError' ? 'full' : 'unwritable');
    }
    this.#isWriting = false;
  }

  /** @param {Sink} sink */
  async #finish(sink) {
    await sink.close();
    if (!this.isOpen) return;
    this.state = 'done';
    this.wire.send({ t: 'saved', file: this.id });
    this.changed();
  }
}

/** @param {Uint8Array[]} chunks */
function joined(chunks) {
  const all = new Uint8Array(chunks.reduce((size, { length }) => size + length, 0));
  let at = 0;
  for (const chunk of chunks) {
    all.set(chunk, at);
    at += chunk.length;
  }
  return all;
}
