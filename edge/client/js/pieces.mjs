// Pieces joins and decompresses the large frames of a WebSocket with the subprotocol PIECES. The browser's own
// compression would include tokens, and a browser shows nothing of a message before its end.

export const PIECES = 'parley.v1.json.pieces';

// The flags in the first byte of a piece.
const LAST = 1;
const COMPRESSED = 2;

/** @typedef {typeof DecompressionStream} Decompressor */

/**
 * Reports whether a platform can read pieces.
 * @param {{DecompressionStream?: Decompressor}} env
 */
export function canReadPieces(env) {
  try {
    return Boolean(env.DecompressionStream && new env.DecompressionStream('deflate-raw'));
  } catch {
    return false; // early versions lack the format
  }
}

export class Pieces {
  #Decompressor;
  #on;
  /** @type {Uint8Array[]} of the frame that is arriving */
  #parts = [];
  /** @type {Promise<void> | null} the last step that waits for a frame to be decoded */
  #last = null;

  /**
   * @param {Decompressor} Decompressor
   * @param {{frame: (text: string) => void, damaged: () => void}} on
   */
  constructor(Decompressor, on) {
    this.#Decompressor = Decompressor;
    this.#on = on;
  }

  /** Whether only a part of a frame has arrived. */
  get isPartial() {
    return this.#parts.length > 0;
  }

  /** @param {string | ArrayBuffer} message a whole frame, or a piece */
  add(message) {
    if (typeof message === 'string') {
      this.afterFrames(() => this.#on.frame(message));
      return;
    }
    const piece = new Uint8Array(message);
    this.#parts.push(piece.subarray(1));
    if (!(piece[0] & LAST)) return;
    const parts = this.#parts.splice(0);
    this.#enqueue(() => this.#decode(parts, piece[0]).then(this.#on.frame, this.#on.damaged));
  }

  /**
   * Calls a function once all whole frames are passed on, which is usually at once.
   * @param {() => void} step
   */
  afterFrames(step) {
    if (this.#last) this.#enqueue(step);
    else step();
  }

  /** @param {() => void | Promise<void>} step */
  #enqueue(step) {
    const before = this.#last;
    const last = new Promise((resolve) => {
      // If the step throws, that is reported as an unhandled rejection, and the next one still runs.
      Promise.resolve(before).then(step).finally(() => {
        if (this.#last === last) this.#last = null;
        resolve(undefined);
      });
    });
    this.#last = last;
  }

  /**
   * @param {Uint8Array[]} parts
   * @param {number} flags
   */
  async #decode(parts, flags) {
    const bytes = new ReadableStream({
      start(controller) {
        for (const part of parts) controller.enqueue(part);
        controller.close();
      },
    });
    return new Response(flags & COMPRESSED ? bytes.pipeThrough(new this.#Decompressor('deflate-raw')) : bytes).text();
  }
}
