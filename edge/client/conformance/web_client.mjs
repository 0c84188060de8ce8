// Runs the web client's state for this suite, as a user who has the direct conversation open and scrolls to its start.
// Of a room, the page shows only how far it has come. It writes that as {"shows": "us-east.k3f9ab:4"}.

import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Client } from '../../web/static/js/state/client.mjs';
import { Store } from '../../web/static/js/state/store.mjs';
import * as Cursor from '../js/cursor.mjs';
import { idOf } from '../js/order.mjs';

const { PARLEY_URL: url, PARLEY_TOKEN: token } = process.env;
const env = {
  WebSocket: globalThis.WebSocket, DecompressionStream, fetch, setTimeout, clearTimeout,
  now: () => performance.now(), date: Date.now, random: Math.random, uuid: randomUUID,
};
const store = new Store();
const written = new Set();

/** @param {object} line */
function write(line) {
  const text = JSON.stringify(line);
  if (!written.has(text)) process.stdout.write(`${text}\n`);
  written.add(text);
}

function draw() {
  for (const c of client.list()) {
    if (!c.direct) write({ shows: Cursor.format(Cursor.max(c.head, c.log.cursor)) });
    else if (client.open !== c.id) client.select(c.id);
    else if (c.log.more) client.pages.load(c);
    else if (c.log.loaded) for (const event of c.log.events) if (event.from !== client.me) write({ event: idOf(event) });
  }
}

/** @param {any[]} records what the archive has kept */
function start(records) {
  let isDue = false;
  const changed = () => {
    if (isDue) return;
    isDue = true;
    setImmediate(() => {
      isDue = false;
      draw();
    });
  };
  const on = { changed, notice: console.error, signedOut: (/** @type {string} */ ended) => write({ ended }) };
  /** @type {any} */
  const started = new Client(/** @type {any} */ ({ url, token, user: 'alice', store, on, env }));
  started.connection.on.answer = (/** @type {any} */ frame) => frame.t === 'sent' && write({ sent: idOf(frame) });
  started.restore(records);
  started.start();
  return started;
}

let client = start([]);
for await (const line of createInterface({ input: process.stdin })) {
  const { send, order, restart } = JSON.parse(line);
  if (send) client.send(send.conv, send);
  if (order) write({ order: client.get(client.open).log.events.map(idOf) });
  if (restart) {
    client.stop();
    client = start(client.list().map((/** @type {any} */ c) => structuredClone(c.record(50))));
  }
}
process.exit();
