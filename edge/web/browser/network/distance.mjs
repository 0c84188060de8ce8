// A distant network between a browser and a node, which counts what crosses it.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * Forwards TCP connections with a delay. A connection's round trips are its longest chain of requests and responses
 * in which each was sent after the previous one had arrived, and one for TCP's handshake.
 * @param {string} url the node's URL
 * @param {number} roundTrip in ms
 */
export async function startDistance(url, roundTrip) {
  const node = new URL(url);
  let counts = [];
  const later = (f) => setTimeout(f, roundTrip / 2);
  const forward = (client) => {
    const upstream = connect(Number(node.port), node.hostname).setNoDelay().on('error', () => {}); // close follows
    const count = { asked: 1, answered: 1, bytes: 0 };
    counts.push(count);
    client.on('data', (data) => {
      const trip = count.answered + 1;
      later(() => {
        count.asked = trip;
        upstream.write(data);
      });
    });
    upstream.on('data', (data) => {
      const trip = count.asked;
      later(() => {
        count.answered = trip;
        count.bytes += data.length;
        client.write(data);
      });
    });
    client.on('close', () => later(() => upstream.destroy()));
    upstream.on('close', () => later(() => client.end()));
  };
  const server = createServer((client) => {
    client.setNoDelay().on('error', () => {});
    setTimeout(() => client.destroyed || forward(client), roundTrip);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    /** The argument that leads Chromium through this network. */
    flag: `--host-resolver-rules=MAP ${node.host} 127.0.0.1:${server.address().port}`,
    reset() { counts = []; },
    /** Returns the round trips of the busiest connection, and the bytes that the browser has received on all. */
    totals: () => ({
      trips: Math.max(...counts.map(({ answered }) => answered)),
      bytes: counts.reduce((sum, { bytes }) => sum + bytes, 0),
    }),
  };
}
