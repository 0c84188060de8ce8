// A distant or narrow network between a browser and a node, which counts what crosses it.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const PACKET_BYTES = 1400;

/**
 * Returns one direction of a link, which all connections share.
 * @param {number} delay in ms
 */
function direction(delay) {
  let freeAt = 0;
  let previous = Promise.resolve();
  const link = {
    kbit: Infinity,
    /**
     * Calls a function once some bytes have crossed, after all earlier ones.
     * @param {number} bytes
     * @param {() => void} onArrival
     */
    carry(bytes, onArrival) {
      freeAt = Math.max(freeAt, performance.now()) + (8 * bytes) / link.kbit;
      const arrival = sleep(freeAt + delay - performance.now());
      previous = previous.then(() => arrival).then(onArrival);
    },
    /**
     * @param {Buffer} data
     * @param {(packet: Buffer) => void} onPacket
     */
    send(data, onPacket) {
      const size = link.kbit === Infinity ? data.length : PACKET_BYTES;
      for (let offset = 0; offset < data.length; offset += size) {
        const packet = data.subarray(offset, offset + size);
        link.carry(packet.length, () => onPacket(packet));
      }
    },
  };
  return link;
}

/**
 * Forwards TCP connections with a delay. A connection's round trips are its longest chain of requests and responses
 * in which each was sent after the previous one had arrived, and one for TCP's handshake.
 * @param {string} url the node's URL
 * @param {number} roundTrip in ms
 * @param {number} [port] where to listen
 */
export async function startDistance(url, roundTrip, port = 0) {
  const node = new URL(url);
  let counts = [];
  let era = 0; // connections of an earlier one are silent
  let readable = Infinity; // bytes until the silence
  let onSent = () => {};
  const up = direction(roundTrip / 2);
  const down = direction(roundTrip / 2);
  const forward = (client) => {
    const upstream = connect(Number(node.port), node.hostname).setNoDelay().on('error', () => {}); // close follows
    const count = { asked: 1, answered: 1, bytes: 0 };
    counts.push(count);
    const born = era;
    const isSilent = () => born < era;
    client.unref().on('data', (data) => {
      readable -= data.length;
      if (isSilent() || readable <= 0) client.pause(); // so that the sender's buffers fill up
      const trip = count.answered + 1;
      up.send(data, (packet) => {
        if (isSilent()) return;
        count.asked = trip;
        upstream.write(packet);
        onSent(packet.length);
      });
    });
    upstream.unref().on('data', (data) => {
      const trip = count.asked;
      down.send(data, (packet) => {
        if (isSilent()) return;
        count.answered = trip;
        count.bytes += packet.length;
        client.write(packet);
      });
    });
    client.on('close', () => up.carry(0, () => isSilent() || upstream.destroy()));
    upstream.on('close', () => down.carry(0, () => isSilent() || client.end()));
  };
  const server = createServer((client) => {
    client.setNoDelay().on('error', () => {});
    setTimeout(() => client.destroyed || forward(client), roundTrip);
  });
  await once(server.listen(port, '127.0.0.1').unref(), 'listening');
  return {
    /** The argument that leads Chromium through this network. */
    flag: `--host-resolver-rules=MAP ${node.host} 127.0.0.1:${server.address().port}`,
    /** @param {number} kbit the bandwidth in each direction, in kbit/s */
    limit(kbit) {
      up.kbit = kbit;
      down.kbit = kbit;
    },
    /**
     * Makes all open connections drop everything, as when a router forgets them. New ones work.
     * @param {number} bytes how many more reach the node before that
     */
    async silenceAfter(bytes) {
      readable = bytes;
      let left = bytes;
      await new Promise((resolve) => {
        onSent = (sent) => {
          left -= sent;
          if (left <= 0) resolve();
        };
      });
      era++;
      readable = Infinity;
    },
    reset() { counts = []; },
    /** Returns the round trips of the busiest connection, and the bytes that the browser has received on all. */
    totals: () => ({
      trips: Math.max(...counts.map(({ answered }) => answered)),
      bytes: counts.reduce((sum, { bytes }) => sum + bytes, 0),
    }),
  };
}
