// Client is for programs: it receives each event once and in order, and sends each message once, across lost connections and
// changes of region.

import { Connection, RequestError } from './connection.mjs';
import * as Cursor from './cursor.mjs';
import { Listeners } from './listeners.mjs';
import { uuid } from './uuid.mjs';

const PAGE = 200; // events that one answer has at most
const HELLO_BYTES = 200_000; // of cursors, which leaves room for a token in a frame
const CURSOR_EXTRA = 48; // bytes of an entry of hello besides the cursor
const LATER = new Set(['rate_limited', 'unavailable']);

// system is what the client uses of a browser or of Node.js.
const system = {
  get WebSocket() { return globalThis.WebSocket; }, // a polyfill may be installed after this module is loaded
  fetch: (...args) => fetch(...args),
  now: () => performance.now(),
  setTimeout: (f, ms) => setTimeout(f, ms),
  clearTimeout: (timer) => clearTimeout(timer),
  random: Math.random,
};

// originOf returns the HTTP origin of the option `url`. It throws if no connection could ever be made.
function originOf(url) {
  try {
    const { origin } = new URL(url);
    if (/^(http|ws)s?:/.test(origin)) return origin.replace(/^ws/, 'http');
  } catch {
    // The error below says what is right.
  }
  throw new TypeError(`url: ${JSON.stringify(url)}: want an http or https URL, such as https://chat.example.net`);
}

export class Client {
  #listeners = new Listeners();
  #pauses = new Map(); // timer -> function that ends the pause
  #conversations = new Map(); // id -> {id, cursor, isOpen, filling, held, isLeftOut, since}, the latest active last
  #waiting = []; // {resolve, reject}: called with the next welcome, or when the client ends
  #sends = new Map(); // conversation -> promise of the last message
  #ended = null; // an error
  #hasResumed = false; // there was a welcome
  #startedAt = 0; // the server's time of the first welcome, while no welcome has been complete

  constructor({ url, token, device = '', calls = false, cursors = {}, env = system }) {
    if (!token || !['string', 'function'].includes(typeof token)) throw new TypeError('token: want a string, or a function that returns one');
    this.env = env;
    // Private fields cannot be reached through a Proxy, such as Vue's ref.
    for (const name of Object.getOwnPropertyNames(Client.prototype)) if (name !== 'constructor') this[name] = this[name].bind(this);
    let hasStarted = false;
    for (const [id, cursor] of Object.entries(cursors)) this.#begin(id, Cursor.parse(cursor));
    this.connection = new Connection({
      url: originOf(url),
      token,
      device,
      calls,
      env,
      cursors: () => this.#hello(),
      on: {
        state: () => hasStarted && this.#emit('state', { online: this.connection.state === 'online', reason: this.connection.reason }),
        welcome: (frame) => this.#welcome(frame),
        frame: (frame) => this.#frame(frame),
        tokenError: (error) => this.#emit('token_error', error),
        signedOut: (message) => this.#end(new RequestError({ code: 'unauthenticated', message })),
      },
    });
    // A client that is closed at once, as in React's strict mode, opens no connection.
    queueMicrotask(() => {
      if (!this.#ended) this.connection.open();
      hasStarted = true;
    });
  }

  // on calls f with each event or other frame of a type, with `state` when the connection changes, and with `ended`.
  on(name, f) {
    this.#listeners.add(name, f);
    return this;
  }

  // off removes a listener that `on` has added.
  off(name, f) {
    this.#listeners.remove(name, f);
    return this;
  }

  #emit(name, value) {
    if (!this.#ended) this.#listeners.emit(name, value);
  }

  // connected resolves with the welcome of the present connection, or of the next one.
  connected() {
    if (this.#ended) return Promise.reject(this.#ended);
    if (this.connection.state === 'online') return Promise.resolve(this.connection.welcome);
    return new Promise((resolve, reject) => { this.#waiting.push({ resolve, reject }); });
  }

  // close ends the client. What is not answered fails.
  close() {
    this.connection.close();
    this.#end(new RequestError({ code: 'closed', message: 'The client was closed' }));
  }

  #end(error) {
    if (this.#ended) return;
    this.#ended = error;
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    for (const [timer, resolve] of this.#pauses) {
      this.env.clearTimeout(timer);
      resolve();
    }
    this.#listeners.emit('ended', error);
  }

  // cursors returns what was delivered, by conversation, for the `cursors` of a later client.
  cursors() {
    return Object.fromEntries([...this.#conversations].map(([id, { cursor }]) => [id, Cursor.format(cursor)]));
  }

  // outage returns what is unavailable while a part of the region is down.
  outage() {
    const { hasOutage, welcome, unavailable } = this.connection;
    return { incomplete: hasOutage && Boolean(welcome.incomplete), convs: [...unavailable] };
  }

  // request sends any frame of the protocol that has an answer, and resolves with that. It waits for a connection, and as long as
  // the server asks where there were too many. After a lost connection it fails with the code `lost`: the outcome is unknown.
  async request(frame) {
    for (;;) {
      await this.connected();
      try {
        return await this.connection.request(frame);
      } catch (error) {
        if (error.code !== 'rate_limited') throw error;
        await this.#pause(error);
      }
    }
  }

  // post sends a frame without an answer, such as `typing`. It returns false if there is no connection.
  post(frame) {
    return this.connection.post(frame);
  }

  // send sends a message, an edit, a deletion or a reaction, and resolves with the server's `sent`. It repeats it with the same key
  // until there is an answer. Messages of one conversation keep their order.
  send(message) {
    const frame = { t: 'send', key: uuid(), ...message };
    const before = this.#sends.get(frame.conv) ?? Promise.resolve();
    const start = { at: this.env.now(), node: this.connection.waits.node };
    const sent = before.catch(() => {}).then(() => this.#sendOnce(frame, start));
    this.#sends.set(frame.conv, sent);
    const forget = () => { if (this.#sends.get(frame.conv) === sent) this.#sends.delete(frame.conv); };
    sent.then(forget, forget);
    return sent;
  }

  async #sendOnce(frame, start) {
    for (;;) {
      await this.connected();
      try {
        const sentAt = this.env.now();
        const sent = await this.connection.request(frame);
        this.connection.acknowledged(this.env.now() - start.at, this.env.now() - sentAt, start.node);
        return sent;
      } catch (error) {
        if (LATER.has(error.code)) await this.#pause(error);
        else if (error.code !== 'lost') throw error;
      }
    }
  }

  // pause waits as long as an error asks, or until the client ends.
  async #pause({ retry_ms: wait = 1000 }) {
    if (this.#ended) return;
    let timer;
    await new Promise((resolve) => {
      timer = this.env.setTimeout(resolve, wait);
      this.#pauses.set(timer, resolve);
    });
    this.#pauses.delete(timer);
  }

  // ---- delivery

  #begin(id, cursor, isOpen = false) {
    const c = { id, cursor, isOpen, filling: false, held: [], isLeftOut: false, since: 0 };
    this.#conversations.set(id, c);
    return c;
  }

  // hello returns the cursors to resume from, the latest active first, as many as fit.
  #hello() {
    const out = {};
    let room = HELLO_BYTES;
    for (const c of [...this.#conversations.values()].reverse()) {
      const cursor = Cursor.format(c.cursor);
      room -= cursor.length + CURSOR_EXTRA;
      c.isLeftOut = room < 0;
      c.isOpen = false;
      c.held = [];
      if (!c.isLeftOut) out[c.id] = cursor;
    }
    return out;
  }

  #welcome(welcome) {
    const known = [...this.#conversations.values()];
    for (const about of [...welcome.conversations].reverse()) {
      if (this.#conversations.has(about.id)) continue;
      // One that the user has joined while there was no connection begins with what they have not read. One that an outage has
      // hidden since the first welcome begins there.
      const isMissed = this.#hasResumed && (about.last?.ts ?? Infinity) >= this.#startedAt;
      const c = this.#begin(about.id, Cursor.parse(isMissed ? about.read : about.head));
      if (!isMissed) continue;
      c.since = this.#startedAt;
      this.#fill(c);
    }
    if (!welcome.incomplete) this.#startedAt = 0;
    else if (!this.#hasResumed) this.#startedAt = welcome.now;
    this.#hasResumed = true;
    for (const c of known) if (c.isLeftOut) this.#fill(c);
    for (const { resolve } of this.#waiting.splice(0)) resolve(welcome);
    this.#emit('welcome', welcome);
  }

  #frame(frame) {
    const c = this.#conversations.get(frame.conv ?? frame.id);
    if (frame.t === 'event') {
      this.#event(c ?? this.#meet(frame), frame);
      return;
    }
    if (frame.t === 'gap' && c) this.#fill(c);
    else if (frame.t === 'conversation' && !c) this.#begin(frame.id, Cursor.parse(frame.head));
    else if (frame.t === 'conversation' && !Cursor.covers(c.cursor, Cursor.parse(frame.head))) this.#fill(c);
    else if (frame.t === 'error' && frame.code === 'not_found' && c) this.#conversations.delete(c.id);
    this.#emit(frame.t, frame);
  }

  // meet begins a conversation that an event alone has told of: each origin begins with its first event. For the next connection the
  // head says where the others are.
  #meet({ conv, origin, seq }) {
    const c = this.#begin(conv, new Map([[origin, seq - 1]]), true);
    this.connection.request({ t: 'info', conv }).then(({ head }) => {
      for (const [other, last] of Cursor.parse(head)) if (!c.cursor.has(other)) c.cursor.set(other, last);
    }, () => {}); // the connection was lost, or the user has left
    return c;
  }

  #event(c, event) {
    const next = (c.cursor.get(event.origin) ?? (c.isOpen ? event.seq - 1 : 0)) + 1;
    if (event.seq < next) return; // delivered before
    if (c.filling || event.seq > next) {
      c.held.push(event);
      this.#fill(c);
      return;
    }
    this.#deliver(c, event);
  }

  #deliver(c, event) {
    c.cursor.set(event.origin, event.seq);
    this.#conversations.delete(c.id);
    this.#conversations.set(c.id, c);
    if (event.ts < c.since) return; // from before this client started
    this.#emit('event', event);
  }

  // fill reads the events that were missed from history, and delivers them before those that came meanwhile.
  async #fill(c) {
    if (c.filling) return;
    c.filling = true;
    try {
      for (let more = true; more;) {
        const page = await this.request({ t: 'history', conv: c.id, after: Cursor.format(c.cursor), limit: PAGE });
        for (const event of page.events) if (!Cursor.has(c.cursor, event)) this.#deliver(c, event);
        more = page.more && page.events.length > 0;
      }
      c.filling = false;
      c.since = 0;
      for (const event of c.held.splice(0)) if (!Cursor.has(c.cursor, event)) this.#deliver(c, event);
    } catch (error) {
      c.filling = false;
      if (error.code === 'not_found') this.#conversations.delete(c.id);
      else if (error.code === 'unavailable') this.#pause(error).then(() => this.#fill(c));
      // After a lost connection, the next one begins at the cursor.
    }
  }
}
