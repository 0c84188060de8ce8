// The two data channels of a direct connection: one for JSON frames, and one for the bytes of files, so that a file
// doesn't hold up a message. docs/integrate/calls.md describes the protocol.

/** @typedef {{t: string, [field: string]: any}} Frame */

const MAX_FRAME = 131_072; // characters, which is more than a server accepts
const HEADER = 4; // bytes before a chunk: the number of its file
const LOW_WATER = 262_144; // bytes that wait to be sent

export class Wire {
  #frames;
  #chunks;
  /** @type {(() => void)[]} */
  #waiting = [];

  /**
   * @param {RTCPeerConnection} connection
   * @param {{frame: (frame: Frame) => void, chunk: (file: number, bytes: Uint8Array) => void, changed: () => void}} on
   *   What the other side sends is untrusted: only its form is checked here.
   */
  constructor(connection, on) {
    this.#frames = connection.createDataChannel('frames', { negotiated: true, id: 0 });
    this.#chunks = connection.createDataChannel('chunks', { negotiated: true, id: 1 });
    this.#chunks.binaryType = 'arraybuffer';
    this.#chunks.bufferedAmountLowThreshold = LOW_WATER;
    this.#chunks.onbufferedamountlow = () => this.#wake();
    this.#frames.onmessage = ({ data }) => {
      const frame = parse(data);
      if (frame) on.frame(frame);
    };
    this.#chunks.onmessage = ({ data }) => {
      if (!(data instanceof ArrayBuffer) || data.byteLength <= HEADER) return;
      on.chunk(new DataView(data).getUint32(0), new Uint8Array(data, HEADER));
    };
    for (const channel of [this.#frames, this.#chunks]) channel.onopen = channel.onclose = on.changed;
  }

  get isOpen() {
    return this.#frames.readyState === 'open' && this.#chunks.readyState === 'open';
  }

  get isClosed() {
    return this.#frames.readyState === 'closed' || this.#chunks.readyState === 'closed';
  }

  /** @param {Frame} frame */
  send(frame) {
    const text = JSON.stringify(frame);
    if (text.length <= MAX_FRAME) post(this.#frames, text);
  }

  /**
   * @param {number} file
   * @param {Uint8Array} bytes
   */
  sendChunk(file, bytes) {
    const message = new Uint8Array(HEADER + bytes.length);
    new DataView(message.buffer).setUint32(0, file);
    message.set(bytes, HEADER);
    post(this.#chunks, message);
  }

  /** Resolves once the network has taken most of the chunks, or the connection has ended. */
  async drained() {
    while (this.isOpen && this.#chunks.bufferedAmount > LOW_WATER) {
      await /** @type {Promise<void>} */ (new Promise((resolve) => { this.#waiting.push(resolve); }));
    }
  }

  close() {
    for (const channel of [this.#frames, this.#chunks]) {
      channel.onmessage = channel.onopen = channel.onclose = null;
      channel.close();
    }
    this.#wake();
  }

  #wake() {
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}

/**
 * Sends on a channel. One that fails is closed, because the other side can't continue after a gap.
 * @param {RTCDataChannel} channel
 * @param {any} message
 */
function post(channel, message) {
  try {
    if (channel.readyState === 'open') channel.send(message);
  } catch {
    channel.close();
  }
}

/**
 * @param {unknown} data
 * @returns {Frame | null}
 */
function parse(data) {
  if (typeof data !== 'string' || data.length > MAX_FRAME) return null;
  try {
    const frame = JSON.parse(data);
    return typeof frame.t === 'string' ? frame : null;
  } catch {
    return null;
  }
}
