// Client is for programs: it receives each event once and in order, and sends each message once, across lost connections and
// changes of region.

import { throwIfAborted } from './abort.mjs';
import { Connection, RequestError } from './connection.mjs';
import { Delivery } from './delivery.mjs';
import { Files } from './files.mjs';
import { newKey } from './keys.mjs';
import { Listeners } from './listeners.mjs';
import { Requests } from './requests.mjs';
import { SessionState } from './session_state.mjs';

const LATER = new Set(['rate_limited', 'unavailable']);
const LONGEST_FORWARD_PAUSE = 30_000; // ms between attempts to forward an unavailable message

// system is what the client uses of a browser, Node.js or React Native.
const system = {
  get WebSocket() { return globalThis.WebSocket; }, // a polyfill may be installed after this module is loaded
  get DecompressionStream() { return globalThis.DecompressionStream; },
  get window() { return globalThis.addEventListener ? globalThis : undefined; }, // or a worker's scope
  get document() { return globalThis.document; },
  get canStream() { return Boolean(globalThis.Response) && 'body' in Response.prototype; }, // not in React Native
  fetch: (...args) => fetch(...args),
  now: () => performance.now(),
  setTimeout: (f, ms) => setTimeout(f, ms),
  clearTimeout: (timer) => clearTimeout(timer),
  random: Math.random,
};

// originOf returns the HTTP origin of a URL in an option. It throws if no connection could ever be made.
function originOf(url, option) {
  try {
    const { origin } = new URL(String(url).trim().replace(/^ws/i, 'http')); // React Native's URL knows only HTTP
    if (/^https?:/.test(origin)) return origin;
  } catch {
    // The error below says what is right.
  }
  throw new TypeError(`${option}: ${JSON.stringify(url)}: want an http or https URL, such as https://chat.example.net`);
}

// addLastMessage sets the `last_message` that a welcome omits because it is the same as `last`.
function addLastMessage(conversation) {
  const { last } = conversation;
  const hasContent = last?.text || last?.data || last?.files || last?.mentions;
  if (hasContent && last.kind === 'message' && !last.in_thread) conversation.last_message ??= last;
}

// untilAborted settles like a step of sending a message, unless a signal aborts first.
function untilAborted(step, signal, key) {
  if (!signal) return step;
  return new Promise((resolve, reject) => {
    const abort = () => {
      const error = new RequestError({ code: 'aborted', message: 'The send was aborted. The message may be stored' });
      reject(Object.assign(error, { name: 'AbortError', key, cause: signal.reason }));
    };
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort);
    step.then(resolve, reject).then(() => signal.removeEventListener('abort', abort));
  });
}

export class Client {
  #listeners = new Listeners();
  #pauses = new Map(); // timer -> function that ends the pause
  #delivery;
  #files;
  #session;
  #waiting = []; // {resolve, reject}: called with the next welcome, or when the client ends
  #sends = new Map(); // conversation -> promise of the end of the last message's turn
  #ended = null; // an error

  constructor({ url, token, device = '', calls = false, noRoomReceipts = false, away, cursors, resume, env = system }) {
    if (resume && cursors) throw new TypeError('resume, cursors: want only one of them');
    if (resume && typeof resume.cursors !== 'object') throw new TypeError('resume: want a result of resumeState()');
    if (!token || !['string', 'function'].includes(typeof token)) throw new TypeError('token: want a string, or a function that returns one');
    const [first, ...fallbacks] = [url].flat();
    this.env = env;
    // Private fields cannot be reached through a Proxy, such as Vue's ref.
    for (const name of Object.getOwnPropertyNames(Client.prototype)) if (name !== 'constructor') this[name] = this[name].bind(this);
    let hasStarted = false;
    this.#session = new SessionState(away, env.document);
    this.#delivery = new Delivery(resume ?? { cursors }, (name, frame) => this.#pass(name, frame));
    this.connection = new Connection({
      url: originOf(first, 'url'),
      fallbacks: fallbacks.map((other) => originOf(other, 'url')),
      remembered: [resume?.regions ?? []].flat().map((other) => originOf(other, 'resume.regions')),
      token,
      device,
      calls,
      noRoomReceipts,
      env,
      cursors: (bytes) => this.#delivery.hello(bytes),
      away: () => this.#session.isAway,
      hidden: () => env.document?.hidden ?? this.#session.isAway,
      on: {
        state: () => hasStarted && this.#emit('state', { online: this.connection.state === 'online', reason: this.connection.reason }),
        welcome: (frame) => this.#welcome(frame),
        frame: (frame) => this.#frame(frame),
        answer: (frame) => this.#answer(frame),
        unwatched: (users) => this.#session.forget(users),
        tokenError: (error) => this.#emit('token_error', error),
        signedOut: (message) => this.#end(new RequestError({ code: 'unauthenticated', message })),
      },
    });
    this.#files = new Files(this, (ms) => this.#pause({ retry_ms: ms }));
    env.document?.addEventListener?.('visibilitychange', this.#onAwayChange);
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

  // setAway says whether the user is away from the app. The server notifies only users who are.
  setAway(isAway) {
    this.#session.sending({ t: 'ping', away: Boolean(isAway) });
    this.#onAwayChange();
  }

  // onAwayChange tells the server at once, because a phone suspends an app soon after it has left the screen.
  #onAwayChange = () => {
    this.connection.check();
    if (!this.#session.isAway) this.connection.retrySoon();
  };

  // close ends the client. What is not answered fails.
  close() {
    this.connection.close();
    this.#end(new RequestError({ code: 'closed', message: 'The client was closed' }));
  }

  #end(error) {
    if (this.#ended) return;
    this.#ended = error;
    this.env.document?.removeEventListener?.('visibilitychange', this.#onAwayChange);
    for (const { reject } of this.#waiting.splice(0)) reject(error);
    for (const [timer, resolve] of this.#pauses) {
      this.env.clearTimeout(timer);
      resolve();
    }
    this.#listeners.emit('ended', error);
  }

  // resumeState returns what was delivered, for the `resume` of a later client. In a listener, it includes the present event.
  resumeState() {
    const regions = this.connection.places.regionURLs;
    return { ...this.#delivery.state(), ...(regions.length > 0 && { regions }) };
  }

  // cursors returns what was delivered, by conversation, for the `cursors` of a later client.
  cursors() {
    return this.#delivery.state().cursors;
  }

  // outage returns what is unavailable while a part of the region is down.
  outage() {
    const { hasOutage, welcome, unavailable } = this.connection;
    return { incomplete: hasOutage && Boolean(welcome.incomplete), convs: [...unavailable] };
  }

  // request sends any frame of the protocol that has an answer, and resolves with that. It waits for a connection, and as long as
  // the server asks where there were too many. After a lost connection it fails with the code `lost`: the outcome is unknown.
  async request(frame) {
    const repeated = this.#session.begin(frame);
    try {
      for (let attempt = frame; ; attempt = repeated) {
        await this.connected();
        if (this.#session.isObsolete(attempt)) return { t: 'ok' };
        try {
          const answer = await this.connection.request(this.#session.withAway(attempt));
          this.#session.accepted(repeated);
          return answer;
        } catch (error) {
          if (error.code !== 'rate_limited') throw error;
          await this.#pause(error);
        }
      }
    } finally {
      this.#session.end(repeated);
    }
  }

  // post sends a frame without an answer, such as `typing`. It returns false if there is no connection. A `mark` is repeated
  // with each connection until the server has it.
  post(frame) {
    this.#session.sending(frame);
    return this.connection.post(this.#session.withAway(frame));
  }

  // send sends a message, an edit, a deletion or a reaction, and resolves with the server's `sent`. It repeats it with the same key
  // until there is an answer. Messages of one conversation keep their order, so the next one waits for the
  // answer to an attempt that is under way, even if the signal has aborted it.
  send(message, { signal } = {}) {
    const frame = { t: 'send', ...message, key: message.key ?? newKey() };
    const before = this.#sends.get(frame.conv) ?? Promise.resolve();
    const start = { at: this.env.now(), node: this.connection.waits.node };
    this.connection.retrySoon();
    let endTurn;
    const turn = new Promise((resolve) => { endTurn = resolve; });
    const sent = before.then(() => this.#sendOnce(frame, start, signal, endTurn));
    sent.then(endTurn, endTurn);
    this.#sends.set(frame.conv, turn);
    turn.then(() => { if (this.#sends.get(frame.conv) === turn) this.#sends.delete(frame.conv); });
    return untilAborted(sent, signal, frame.key);
  }

  // upload resolves with the ID of a file, for the `files` of a message.
  upload(file, options) {
    return this.#files.upload(file, options);
  }

  // fileURL resolves with a temporary URL of a file in a conversation.
  fileURL(conv, id, options) {
    return this.#files.url(conv, id, options);
  }

  async #sendOnce(frame, start, signal, endTurn) {
    for (;;) {
      await untilAborted(this.connected(), signal, frame.key);
      throwIfAborted(signal);
      try {
        const sentAt = this.env.now();
        const sent = await this.connection.request(frame);
        this.connection.acknowledged(this.env.now() - start.at, this.env.now() - sentAt, start.node);
        return sent;
      } catch (error) {
        if (error.reason === 'history') { // later messages would wait behind this forward for the whole outage
          endTurn();
          error.retry_ms = (error.retry_ms ?? 0) + Math.min(this.env.now() - start.at, LONGEST_FORWARD_PAUSE);
        }
        if (LATER.has(error.code)) await untilAborted(this.#pause(error), signal, frame.key);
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

  #welcome(welcome) {
    for (const conversation of welcome.conversations) addLastMessage(conversation);
    this.#emit('frame', welcome);
    const requests = new Requests(this.connection, (ms) => this.#pause({ retry_ms: ms }));
    this.#delivery.welcome(welcome, requests);
    this.#session.restore(this.connection, requests);
    for (const { resolve } of this.#waiting.splice(0)) resolve(welcome);
    this.#emit('welcome', welcome);
  }

  #answer(frame) {
    this.#emit('frame', frame);
    this.#delivery.answer(frame);
  }

  #frame(frame) {
    this.#emit('frame', frame);
    if (this.#ended) return; // a listener has closed the client, so the event must not count as delivered
    this.#delivery.frame(frame);
    if (frame.t === 'mark') for (const other of frame.others ?? []) this.#pass('mark', { t: 'mark', conv: frame.conv, ...other });
    if (frame.t !== 'event') this.#pass(frame.t, frame);
  }

  // pass hands a frame to the application.
  #pass(name, frame) {
    this.#session.received(frame, this.connection.welcome?.user);
    this.#emit(name, frame);
  }
}
