// An application with the JavaScript client, whose server and clock are the test's.

import { Client } from '../../client/js/index.mjs';
import { FakeTime, settle, sockets, welcome } from './fake.mjs';

/**
 * Starts a client that is about to connect.
 * @param {object} [options] of the client
 */
export async function startApp(options) {
  const [time, net] = [new FakeTime(), sockets()];
  const env = { ...time.env(), WebSocket: net.FakeSocket, fetch: () => new Promise(() => {}) };
  /** @type {any} */
  const client = new Client(/** @type {any} */ ({ url: 'https://parley.test', token: 'secret', env, ...options }));
  /**
   * Accepts the latest connection, and returns its hello.
   * @param {object} [more] fields of the welcome
   */
  const online = (more) => {
    net.last().open();
    return net.last().answer('hello', welcome(more));
  };
  /** @param {object} [more] fields of the welcome */
  const reconnect = async (more) => {
    await net.last().drop();
    await time.pass(500);
    return online(more);
  };
  await settle();
  return { client, time, net, env, online, reconnect };
}
