// The script's end of bridge_test.go: real nodes behind WebSockets, and the clock that they share with the script.

import assert from 'node:assert/strict';
import { readSync, writeFileSync } from 'node:fs';
import { setImmediate as nextTask } from 'node:timers/promises';

import { FakeTime } from '../../js_test/fake.mjs';

const PATIENCE = 120_000; // ms of virtual time

const [REQUESTS, REPLIES] = [3, 4]; // file descriptors; Node.js may make the standard ones non-blocking
const buffer = Buffer.alloc(1 << 16);

/** Sends a request to the bridge, and returns its reply. It blocks, so a script that waits for nothing else ends. */
function exchange(request) {
  writeFileSync(REQUESTS, `${JSON.stringify(request)}\n`);
  const chunks = [];
  do {
    const size = readSync(REPLIES, buffer);
    assert.ok(size > 0, 'the bridge has ended');
    chunks.push(Buffer.from(buffer.subarray(0, size)));
  } while (chunks.at(-1).at(-1) !== '\n'.charCodeAt(0));
  return JSON.parse(Buffer.concat(chunks));
}

export class World {
  time = new FakeTime(0);
  #commands = [];
  #sockets = [];
  /** Called whenever the script has handled all that is due. */
  afterTurn = () => {};

  /**
   * Runs a command of the bridge, and returns its result.
   * @param {string} name
   * @param {string[]} args
   */
  async run(name, ...args) {
    const result = this.start(name, ...args);
    await this.#turn(0);
    return result;
  }

  /**
   * Has the next turn run a command, and resolves with its result.
   * @param {string} name
   * @param {string[]} args
   */
  start(name, ...args) {
    return new Promise((resolve) => { this.#commands.push({ name, args, resolve }); });
  }

  /** @param {number} ms */
  async pass(ms) {
    const end = this.time.t + ms;
    while (this.time.t < end) await this.#turn(end - this.time.t);
  }

  /**
   * Lets time pass until a promise is settled, and returns it.
   * @template T
   * @param {Promise<T>} promise
   */
  async until(promise) {
    const deadline = this.time.t + PATIENCE;
    const state = { isSettled: false };
    Promise.allSettled([promise]).then(() => { state.isSettled = true; });
    await nextTask();
    while (!state.isSettled) {
      assert.ok(this.time.t < deadline, 'no response');
      await this.#turn(1000);
    }
    return promise;
  }

  /** Sends the waiting commands, and advances to the next frame or timer. */
  async #turn(limit) {
    const { time } = this;
    const due = [...time.timers.values()].reduce((first, { at }) => Math.min(first, at - time.t), limit);
    const commands = this.#commands.splice(0);
    const wait = commands.some(({ resolve }) => resolve) ? 0 : Math.max(0, Math.ceil(due));
    const { now_ms: now, results, frames = [] } = exchange({ commands, wait_ms: wait });
    time.t = now;
    for (const { socket, data } of frames) this.#sockets[socket](data);
    for (const [i, { resolve }] of commands.entries()) resolve?.(results[i]);
    await time.pass(0);
    await nextTask();
    this.afterTurn();
  }

  /**
   * Connects to a region.
   * @param {'open' | 'open-plain'} command
   * @param {string} region
   * @param {(data: string) => void} receive it gets no data when the socket is closed
   */
  connect(command, region, receive) {
    const socket = this.#sockets.push(receive) - 1;
    const add = (name, ...args) => { this.#commands.push({ name, socket, args }); };
    add(command, region);
    return { send: (data) => add('send', data), close: () => add('close') };
  }
}

/** A user's connection without any of the client's code. */
export class Session {
  /** The `typing` frames that it has received. */
  typing = [];
  /** @type {'online' | 'away' | 'offline'} */
  status = 'online';
  #socket;
  #waiting = new Map();
  #lastId = 0;

  /**
   * @param {World} world
   * @param {string} user
   * @param {string} region
   */
  static async open(world, user, region) {
    const token = await world.run('token', user, region);
    const session = Object.assign(new Session(), { user, region });
    session.#socket = world.connect('open-plain', region, (data) => data && session.#receive(JSON.parse(data)));

    const welcome = await world.until(session.ask({ t: 'hello', token, no_room_receipts: true }));
    assert.equal(welcome.t, 'welcome', welcome.message);
    return session;
  }

  #receive(frame) {
    if (frame.t === 'typing') this.typing.push(frame);
    this.#waiting.get(frame.re)?.(frame);
    this.#waiting.delete(frame.re);
  }

  /** Resolves with the response to a frame, which may be an error. */
  ask(frame) {
    const id = ++this.#lastId;
    this.post({ ...frame, id });
    return new Promise((resolve) => { this.#waiting.set(id, resolve); });
  }

  /** Resolves with the response to a request that must succeed. */
  async get(frame) {
    const response = await this.ask(frame);
    assert.notEqual(response.t, 'error', `${frame.t}: ${response.message}`);
    return response;
  }

  post(frame) {
    this.#socket.send(JSON.stringify(frame));
  }

  close() {
    this.status = 'offline';
    this.#socket.close();
  }
}
