// Transport carries the messages of one connection: over a WebSocket or, where that cannot be opened, over an event stream. It
// has the interface of a WebSocket, and calls onprogress when a part of a frame arrives.

import { EventStream } from './event_stream.mjs';
import { canReadPieces, PIECES, Pieces } from './pieces.mjs';

export const OPEN_WITHIN = 5000; // ms for a WebSocket; some proxies never answer

export class Transport {
  // base is the base URL of a node or region. env.WebSocket may be missing, as in Node.js 20. With canStream: false, onclose is
  // called if no WebSocket can be opened. With mustStream, none is tried.
  constructor(base, env, { canStream = true, mustStream = false } = {}) {
    Object.assign(this, { base, env, timer: null, isStream: false });
    const hasStreams = env.canStream !== false;
    const fail = () => (canStream && hasStreams ? this.#stream() : this.#end());
    if (!env.WebSocket && !hasStreams) throw new Error('want a WebSocket, or a fetch that can stream');
    if (!env.WebSocket || (mustStream && hasStreams)) {
      this.#stream();
      return;
    }
    const protocols = canReadPieces(env) ? ['parley.v1.json', PIECES] : 'parley.v1.json';
    const socket = new env.WebSocket(`${new URL(base).origin.replace(/^http/, 'ws')}/v1/ws`, protocols);
    if (hasStreams) this.timer = env.setTimeout(fail, OPEN_WITHIN); // otherwise it gets the connection's whole deadline
    this.carrier = socket;
    this.pieces = new Pieces(env.DecompressionStream, {
      frame: (data) => this.onmessage?.({ data }),
      damaged: () => this.#end(),
    });
    socket.binaryType = 'arraybuffer';
    socket.onmessage = ({ data }) => {
      if (typeof data !== 'string') this.onprogress?.();
      this.pieces.add(data);
    };
    socket.onopen = () => {
      env.clearTimeout(this.timer);
      socket.onerror = null;
      socket.onclose = (close) => this.pieces.afterFrames(() => this.onclose?.(close));
      this.onopen?.();
    };
    socket.onclose = socket.onerror = fail; // a script is not told why. Node.js 20 has no close after an error
  }

  // isIdle reports whether no message waits for a request of an event stream.
  get isIdle() {
    return !this.isStream || this.carrier.isIdle;
  }

  // isPartial reports whether only a part of a frame has arrived.
  get isPartial() {
    return this.isStream ? this.carrier.isPartial : this.pieces.isPartial;
  }

  // hidesProgress reports whether a frame may be arriving unseen, as on a device that can't read pieces.
  get hidesProgress() {
    return !this.isStream && this.carrier.protocol !== PIECES;
  }

  send(message) {
    this.carrier.send(message);
  }

  close() {
    this.onopen = this.onmessage = this.onprogress = this.onclose = null;
    this.#leave();
  }

  #leave() {
    const { carrier } = this;
    this.env.clearTimeout(this.timer);
    if (!carrier) return;
    carrier.onopen = carrier.onmessage = carrier.onclose = carrier.onerror = null;
    carrier.close();
  }

  #end() {
    const { onclose } = this;
    this.close();
    onclose?.({});
  }

  #stream() {
    this.#leave();
    this.isStream = true;
    const stream = new EventStream(this.base, this.env);
    this.carrier = stream;
    stream.onmessage = (message) => this.onmessage?.(message);
    stream.onprogress = () => this.onprogress?.();
    stream.onopen = () => this.onopen?.();
    stream.onclose = (close) => this.onclose?.(close);
  }
}
