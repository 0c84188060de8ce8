// What the tests stand in for: a socket whose server is the test, and a clock that moves only
// when told.

import assert from 'node:assert/strict';
import { Client } from '../static/js/state/client.mjs';
import { Store } from '../static/js/state/store.mjs';

export const CONV = '7c9f3a52-6d0e-5b41-9f6a-2f5c1f0b8e34';
export const US = 'us-east.k3f9ab';
export const EU = 'eu-west.k3f9ac';

export class FakeTime {
  constructor(now = 1_000_000) {
    this.t = now;
    this.set = 0; // by how much the time of day was set forward
    this.timers = new Map();
    this.next = 1;
  }

  env() {
    return {
      now: () => this.t,
      date: () => this.t + this.set,
      setTimeout: (f, ms) => { this.timers.set(this.next, { f, at: this.t + ms }); return this.next++; },
      clearTimeout: (id) => this.timers.delete(id),
      random: () => 0.5,
    };
  }

  // pass lets time go by, firing what falls due in order.
  async pass(ms) {
    const end = this.t + ms;
    for (;;) {
      const due = [...this.timers].filter(([, x]) => x.at <= end).sort((a, b) => a[1].at - b[1].at || a[0] - b[0])[0];
      if (!due) break;
      this.timers.delete(due[0]);
      this.t = Math.max(this.t, due[1].at);
      due[1].f();
      await settle();
    }
    this.t = end;
    await settle();
  }
}

// settle lets promises run.
export async function settle() {
  for (let i = 0; i < 20; i++) await null;
}

/** Gives the modules a navigator whose Web Locks all share one queue, and returns it. */
export function withLocks() {
  const last = new Map(); // by name
  const request = (name, ...args) => {
    const done = (last.get(name) ?? Promise.resolve()).then(args.at(-1));
    last.set(name, done.catch(() => {}));
    return done;
  };
  const value = { locks: { request } };
  Object.defineProperty(globalThis, 'navigator', { value, configurable: true });
  return value;
}

// sockets returns a WebSocket class that notes every socket made.
export function sockets() {
  const all = [];
  class FakeSocket {
    constructor(url, protocol) {
      Object.assign(this, { url, protocol, sent: [], closed: false });
      all.push(this);
    }

    send(data) { this.sent.push(JSON.parse(data)); }

    close() { this.closed = true; }

    // What the server does.
    open() { this.onopen(); }

    async frame(frame) {
      this.onmessage({ data: JSON.stringify(frame) });
      await settle();
    }

    async drop(code = 1006, reason = '') {
      this.onclose?.({ code, reason });
      await settle();
    }

    // take removes and returns the frames of one type.
    take(t) {
      const out = this.sent.filter((f) => f.t === t);
      this.sent = this.sent.filter((f) => f.t !== t);
      return out;
    }

    /** Answers the pings, so that the connection outlasts their deadline. */
    async pong() {
      for (const { id } of this.take('ping')) await this.frame({ t: 'pong', re: id });
    }

    // answer answers the one frame of a type, and returns it.
    async answer(t, answer) {
      const asked = this.take(t);
      assert.equal(asked.length, 1, `${asked.length} frames ${t}`);
      await this.frame({ re: asked[0].id, ...answer });
      return asked[0];
    }
  }
  return { FakeSocket, all, last: () => all.at(-1) };
}

export function event(origin, seq, ts, more = {}) {
  return { t: 'event', conv: CONV, origin, seq, ts, n: 0, from: 'bob', key: `${origin}-${seq}`, kind: 'message', text: `${origin}/${seq}`, ...more };
}

export function conversation(more = {}) {
  return { t: 'conversation', id: CONV, kind: 'dm', name: '', members: [{ user: 'alice', home: 'us-east' }, { user: 'bob', home: 'eu-west' }], member_count: 2, head: `${US}:3`, read: '', ...more };
}

export function welcome(more = {}) {
  return {
    t: 'welcome', user: 'alice', session: 's', region: 'us-east', home: 'us-east', node: 'us-east-1', heartbeat_ms: 20_000, more: false,
    conversations: [conversation()], limits: { frame_bytes: 65_536, text_bytes: 16_384 }, ...more,
  };
}

// Tab is a client whose server and clock are the test's.
export class Tab {
  // start signs alice in. more is what her welcome says besides.
  static async start(more, { store = new Store(), time = new FakeTime(), env = {} } = {}) {
    const tab = new Tab();
    const net = sockets();
    let keys = 0;
    Object.assign(tab, { store, time, net, notices: [], signedOut: [] });
    tab.client = new Client({
      url: 'https://parley.test',
      token: 'secret',
      store,
      on: { changed: () => {}, notice: (m) => tab.notices.push(m), signedOut: (m) => tab.signedOut.push(m) },
      env: { ...time.env(), WebSocket: net.FakeSocket, uuid: () => `key-${++keys}`, fetch: async () => { throw new Error('nobody there'); }, ...env },
    });
    tab.client.start();
    await tab.online(more);
    return tab;
  }

  get socket() { return this.net.last(); }

  get conv() { return this.client.get(CONV); }

  // online opens the socket that was made last, and returns its hello.
  async online(more) {
    this.socket.open();
    return this.socket.answer('hello', welcome(more));
  }

  // again loses the connection, and makes the next.
  async again(more) {
    await this.socket.drop();
    await this.time.pass(this.client.connection.retryAt - this.time.t);
    return this.online(more);
  }

  // open has the conversation in view, with a page of events.
  async open(events = [event(US, 3, 30)], more = false) {
    this.client.select(CONV);
    await settle();
    await this.socket.answer('info', conversation());
    return this.socket.answer('history', { t: 'page', conv: CONV, events, more });
  }

  get ids() { return this.conv.log.events.map((e) => `${e.origin.split('.')[0]}/${e.seq}`); }
}
