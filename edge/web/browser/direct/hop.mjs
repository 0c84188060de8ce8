// A UDP hop on loopback that puts distance between two peers.

import { createSocket } from 'node:dgram';
import { once } from 'node:events';

const LOOPBACK = '127.0.0.1';

/**
 * Gives each real port a stand-in. A packet to one stand-in leaves, after the delay, from that of its sender. So the
 * peers see only stand-ins, and can't discover a shorter path.
 */
export class Hop {
  #delay;
  #sockets = new Map(); // real port -> promise of its stand-in
  #isClosed = false;

  /** delay is one way, in ms. */
  constructor(delay) {
    this.#delay = delay;
  }

  /** Returns the port that stands in for a real one. */
  async portOf(real) {
    return (await this.#socketOf(real)).address().port;
  }

  async close() {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) (await socket).close();
  }

  #socketOf(real) {
    if (!this.#sockets.has(real)) {
      const socket = createSocket('udp4').bind(0, LOOPBACK).on('message', async (packet, { address, port }) => {
        if (address !== LOOPBACK || !this.#sockets.has(port)) return; // ICE tries again once its port is known
        const from = await this.#sockets.get(port);
        setTimeout(() => this.#isClosed || from.send(packet, real, LOOPBACK), this.#delay);
      });
      this.#sockets.set(real, once(socket, 'listening').then(() => socket));
    }
    return this.#sockets.get(real);
  }
}
