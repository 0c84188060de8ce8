// The network between a browser and a region.

import { once } from 'node:events';
import { connect, createServer } from 'node:net';

/**
 * Forwards TCP connections to a node, and delays its responses. A test can't intercept requests in the browser instead,
 * because that replaces the browser's own CORS preflights.
 * @param {string} url the node's URL
 * @param {number} delay in ms
 */
export async function startGateway(url, delay) {
  const node = new URL(url);
  const sockets = new Set();
  let isCut = false;
  const server = createServer((client) => {
    if (isCut) {
      client.destroy();
      return;
    }
    const upstream = connect(Number(node.port), node.hostname);
    sockets.add(client);
    client.pipe(upstream);
    upstream.on('data', (data) => setTimeout(() => client.write(data), delay));
    upstream.on('close', () => setTimeout(() => client.end(), delay));
    client.on('close', () => {
      sockets.delete(client);
      upstream.destroy();
    });
    for (const socket of [client, upstream]) socket.setNoDelay().on('error', () => {}); // close follows
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return {
    /** The entry of Chromium's --host-resolver-rules that leads through the gateway. */
    rule: `MAP ${node.host} 127.0.0.1:${server.address().port}`,
    cut() {
      isCut = true;
      for (const socket of sockets) socket.destroy();
    },
    mend() { isCut = false; },
  };
}
