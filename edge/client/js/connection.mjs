// Connection maintains a session: hello, requests and their answers, pings, and reconnects. It does not interpret other frames.
//
// It connects to the configured URL or, while that does not answer, to another region (places.mjs). There it regularly checks
// the configured URL, and returns when that answers again and is clearly nearer, or is the user's home region and no farther
// away. Once on each connection to the configured URL it measures the round trips to the other regions, and moves to one that
// is clearly nearer. On an event stream it regularly tries a WebSocket, and continues on that.
//
// The requests that listeners make during a welcome go out as one frame (sync.mjs).
//
// It asks the server for heartbeats, and pings only if one is overdue or there is something to report. If nothing
// arrives while a send waits for its answer, it probes the node with a ping, and reconnects if that stays silent too.
//
// Each part of a frame restarts the deadlines. Where progress is invisible, they grow: with the size of a request, and
// with each connection that is given up. After a handshake that got no answer, the next has a smaller hello or uses an
// event stream.
//
// States: "connecting" (until welcome), "online", "waiting" (until retryAt), and "closed" (by close(), or because the token is
// not valid or is another user's).

import { utf8Of } from './bytes.mjs';
import { ServerClock } from './clock.mjs';
import { isCookie } from './cookie.mjs';
import { isNearer, Places } from './places.mjs';
import { Sync } from './sync.mjs';
import { OPEN_WITHIN, Transport } from './transport.mjs';
import { Waits } from './waits.mjs';

const PING_EVERY = 15_000; // or a heartbeat
const HEARTBEAT_HIDDEN = 60_000; // between the heartbeats for a page or an app that nobody sees
const HEARTBEAT_LATE = 1500;
const PING_FIRST = 400; // between the first pings, which measure the server's clock
const PING_FIRST_COUNT = 2; // the first competes with the requests of the first screen
const ANSWER_WITHIN = 10_000; // for any frame after a ping, and for welcome after connecting
const ANSWER_MOST = 640_000; // ANSWER_WITHIN doubles up to this, and is reset when a connection has lasted as long
const UPLOAD_BYTES = 4096; // what 16 kbit/s carry within PATIENCE_LEAST, and so within the server's 5 s for hello
const SLOW_HANDSHAKE = 4000; // one that fails later has probably missed a deadline
const PROBE_AFTER = 1000; // of silence while a send is unanswered
// For any frame after a probe: enough for a link that takes a second each way. It doubles with each connection that is given up,
// so that a slower link or an overloaded node causes no loop. A send that is answered within PROBE_AFTER resets it.
const PATIENCE_LEAST = 2500;
const PATIENCE_MOST = 20_000;
const RETRY_FIRST = 500;
const RETRY_LONGEST = 30_000;
const RETRY_SHARE = 1 / 4; // of the time without a connection, so that clients return soon after a short outage
const STABLE_AFTER = 10_000; // a return to the configured URL succeeded if the connection lasts this long
const HOME_EVERY = 10_000; // between checks of the configured URL from another region; doubles after each failed return
const HOME_SELDOM = 320_000;
const MEASURE_AFTER = 10_000; // after welcome, the round trips to the regions are measured
const SAME_DISTANCE = 10; // ms; well below what isNearer requires, so that a client that has returned doesn't leave again
const PROBES = 3; // measurements of a round trip; the shortest counts
const SOCKET_AFTER = 60_000; // after this time on an event stream, a WebSocket is tried; doubles after each attempt
const SOCKET_SELDOM = 1_800_000;
const IDLE_EVERY = 50; // ms between checks whether all requests are answered

// What every node accepts. A higher limit in welcome may not hold for a region that relays, or for an event stream.
const FRAME_BYTES = 256 * 1024;

const REPEATED = new Set(['ping', 'send']); // the requests that the next connection makes again
const NETWORK_EVENTS = ['online', 'offline'];

const TOKEN_CLOSE = 4001;
const REVOKED_CLOSE = 4005;
const SIGN_IN_CODES = new Set(['unauthenticated', 'forbidden']);

// sizeOf returns an upper bound for the bytes of a text in UTF-8.
function sizeOf(text) {
  return text.length + 2 * text.replace(/[ -~]+/g, '').length;
}

// checkSize returns the error for a frame over which the server would close the connection, or null.
function checkSize(text) {
  if (3 * text.length <= FRAME_BYTES) return null;
  const bytes = utf8Of(text).length;
  if (bytes <= FRAME_BYTES) return null;
  return new RequestError({ code: 'too_large', message: `frame of ${bytes} bytes: want at most ${FRAME_BYTES}` });
}

// RequestError is the `error` answer to a request. With the code "lost", the connection was lost before the answer, and the
// outcome is unknown.
export class RequestError extends Error {
  constructor({
    code, message, retry_ms: retryMs, reason = undefined, text_id: id = undefined, text_args: args = undefined,
  }) {
    super(message || code);
    this.code = code;
    this.retry_ms = retryMs;
    this.reason = reason;
    this.text_id = id;
    this.text_args = args;
  }
}

export class Connection {
  // on: { state(), welcome(frame), frame(frame), answer?(frame), signedOut(message), tokenError?(error), unwatched?(users) }.
  // token is a string, or a function that returns one for each connection. cursors(bytes) returns the cursors of hello that fit,
  // away() whether the user is inactive, and hidden() whether the page or app is off the screen. Call check() when one of the
  // last two changes. fallbacks and remembered are those of Places.
  constructor({
    url, fallbacks, remembered, token, device = '', calls = false, noRoomReceipts = false, cursors, away = () => false,
    hidden = () => false, on, env,
  }) {
    Object.assign(this, { device, calls, noRoomReceipts, cursors, away, hidden, on, env });
    this.getToken = typeof token === 'function' ? token : null;
    this.token = this.getToken ? '' : token; // of the latest connection that was this user's
    this.helloToken = this.token; // of the latest attempt; only welcome says whose it is
    this.tokenCall = null; // the call of getToken that the next connection waits for
    this.asks = new Map(); // AbortController of an unanswered HTTP request -> its timer
    this.places = new Places(url, fallbacks, remembered);
    this.clock = new ServerClock();
    this.waits = new Waits(() => env.now());
    this.sync = new Sync();
    this.isReporting = false; // a ping with waits is unanswered
    this.isKnownAway = false; // what the latest ping has said
    this.heartbeatMs = PING_EVERY; // what this connection has asked for
    this.state = 'closed';
    this.offline = false;
    this.lostAt = null; // local time at which the last connection was lost, or the first one was tried
    this.retryAt = 0;
    this.failedAt = 0; // local time at which the wait for retryAt began
    this.isAskedToWait = false; // the server has chosen retryAt
    this.isHurried = false; // the next delay is short: the user is waiting, or another region is to be tried
    this.reason = ''; // why the latest connection failed or ended
    this.code = ''; // of the error with which the server rejected the latest connection, if it did
    this.refusals = 0; // consecutive connections that the server closed because of the token, before welcome
    this.welcome = null; // the latest welcome frame
    this.unavailable = new Set(); // ids of the conversations that the latest outage frame of this connection names
    this.since = 0; // local time of the latest welcome
    this.greeted = false; // whether hello was sent, with its cursors
    this.socket = null;
    this.timers = new Map(); // name -> timer
    this.due = new Map(); // name -> local time of a check of the present place, which a token renewal doesn't postpone
    this.requests = new Map(); // id -> {resolve, reject, bytes, type}
    this.switching = null; // while it changes connections by choice, a promise for the end of that attempt
    this.endSwitch = () => {};
    this.sends = new Map(); // id of an unanswered send -> local time at which it was sent
    this.patience = PATIENCE_LEAST;
    this.answerWithin = ANSWER_WITHIN;
    this.greetedAt = 0; // local time of the latest hello
    this.cursorBytes = Infinity; // the space for the cursors of hello
    this.needsStream = new Set(); // URLs whose WebSockets open but carry nothing, as behind some proxies
    this.openWithin = Infinity; // ms for a WebSocket to open, where one has opened before
    this.nextId = 1;
    this.homeEvery = HOME_EVERY;
    this.rtt = null; // round trips to send with the next ping: region -> ms
    this.trial = null; // a WebSocket that may replace the event stream
  }

  // Vue wraps only plain objects in a Proxy, through which private methods cannot be called.
  get [Symbol.toStringTag]() {
    return 'Connection';
  }

  /** @param {{type: string}} event the browser's `online` or `offline` */
  #onNetwork = ({ type }) => this.network(type === 'online');

  open() {
    for (const type of NETWORK_EVENTS) this.env.window?.addEventListener(type, this.#onNetwork); // only once
    this.#drop('reconnecting');
    if (this.getToken) this.#renewToken();
    else this.#dial();
  }

  // renewToken gets a token before it connects, because the server waits only briefly for hello.
  async #renewToken() {
    const call = {};
    this.tokenCall = call;
    const fail = (error) => {
      if (this.tokenCall !== call) return;
      this.#retry(`token: ${error?.message ?? error}`);
      this.on.tokenError?.(error);
    };
    this.#timer('answer', ANSWER_WITHIN, () => fail(new Error(`the function has not returned within ${ANSWER_WITHIN / 1000} s`)));
    let token;
    try {
      token = await this.getToken.call(undefined);
      if (typeof token !== 'string' || token === '') throw new TypeError('the function must return a non-empty string');
    } catch (error) {
      fail(error);
      return;
    }
    if (this.tokenCall !== call) return;
    this.helloToken = token;
    if (!this.welcome) this.token = token;
    this.#dial();
  }

  #dial() {
    let socket;
    try {
      const { url } = this.places.at;
      socket = new Transport(url, this.env, { mustStream: this.needsStream.has(url) });
    } catch (error) {
      this.#wait(error.message); // the browser refuses connections to this URL
      return;
    }
    const openedAt = this.env.now();
    socket.onopen = () => {
      this.#clear('open');
      this.openWithin = socket.isStream ? Infinity : Math.max(PATIENCE_LEAST, 2 * (this.env.now() - openedAt));
      this.#hello();
    };
    // A node that hangs still accepts connections. The next attempt waits longer, and can fall back to an event stream.
    if (this.openWithin < OPEN_WITHIN) {
      this.#timer('open', this.openWithin, () => {
        this.openWithin = Infinity;
        this.#wait('the server is not responding');
      });
    }
    this.#use(socket);
  }

  #use(socket) {
    this.state = 'connecting';
    this.leaving = null; // the goaway frame, once received
    this.socket = socket;
    this.#awaitWelcome();
    socket.onprogress = () => {
      if (this.state === 'online') this.#clear('answer');
      else this.#awaitWelcome();
      this.#watchSends();
    };
    socket.onmessage = ({ data }) => this.#receive(this.sync.parse(data));
    socket.onclose = (close) => this.#closed(close);
    this.on.state();
  }

  #awaitWelcome() {
    this.#timer('answer', this.answerWithin, () => {
      this.#adaptHandshake({ isTimeout: true });
      this.#giveUp('the server is not responding');
    });
  }

  // giveUp leaves a silent connection. If a frame may have been arriving, the next connection waits longer.
  #giveUp(reason) {
    const mayBeSlow = this.greeted && (this.socket.isPartial || this.socket.hidesProgress);
    if (mayBeSlow) this.answerWithin = Math.min(ANSWER_MOST, 2 * this.answerWithin);
    this.#wait(reason);
  }

  // adaptHandshake changes the next handshake after one that got no answer. It returns whether time ran out.
  #adaptHandshake({ isTimeout }) {
    const { base, isStream, isPartial } = this.socket;
    this.needsStream.delete(base);
    if (!this.greeted || this.leaving || this.env.now() - this.greetedAt < SLOW_HANDSHAKE) return false;
    const canShrink = this.cursorBytes > UPLOAD_BYTES && this.#uploadTime() > 0;
    if (canShrink) this.cursorBytes = UPLOAD_BYTES;
    if (!isStream && !isPartial && (isTimeout || !canShrink)) this.needsStream.add(base);
    return true;
  }

  // uploadTime returns how much longer than usual the next answer may take, because requests are large. Those of an
  // event stream arrive together.
  #uploadTime() {
    let ahead = 0;
    for (const { bytes } of this.requests.values()) {
      ahead = this.socket.isStream ? ahead + bytes : Math.max(ahead, bytes);
    }
    return Math.floor(ahead / UPLOAD_BYTES) * this.patience;
  }

  close() {
    this.#drop('signed out');
    this.state = 'closed';
    for (const type of NETWORK_EVENTS) this.env.window?.removeEventListener(type, this.#onNetwork);
    this.due.clear();
    for (const [limit, timer] of this.asks) {
      this.env.clearTimeout(timer);
      limit.abort();
    }
  }

  // network records whether this device has a network. Without one, the connection ends at once instead of after a ping, and
  // failures do not count against the regions.
  network(isAvailable) {
    if (isAvailable && this.offline) this.waits.noteOnline();
    this.offline = !isAvailable;
    if (isAvailable && this.state === 'online') this.#trySocket(SOCKET_AFTER);
    else if (isAvailable && !this.isAskedToWait) this.retryNow();
    else if (!isAvailable && this.state !== 'closed') this.#wait('');
  }

  retryNow() {
    if (this.state === 'waiting') this.open();
  }

  // retrySoon is retryNow for a user who has acted. It heeds the server, and allows only one attempt in RETRY_FIRST.
  retrySoon() {
    if (this.state === 'connecting') this.isHurried = true;
    if (this.state !== 'waiting' || this.isAskedToWait) return;

    const now = this.env.now();
    this.retryAt = Math.min(this.retryAt, this.failedAt + RETRY_FIRST);
    if (this.retryAt <= now) this.open();
    else this.#timer('retry', this.retryAt - now, () => this.open());
  }

  // check sends a ping at once, to report away() and hidden(), or to detect a connection that was lost while the device slept.
  check() {
    if (this.state === 'online') this.#ping();
  }

  // hasOutage reports whether some conversations are unavailable although there is a connection.
  get hasOutage() {
    return this.state === 'online' && (Boolean(this.welcome.incomplete) || this.unavailable.size > 0);
  }

  // post sends a frame that has no answer. It returns false without a connection, or if the frame is too large.
  post(frame) {
    if (this.state !== 'online') return false;
    const text = JSON.stringify(frame);
    if (checkSize(text)) return false;
    this.socket.send(text);
    return true;
  }

  // request sends a frame, and resolves with its answer.
  request(frame) {
    if (this.state !== 'online') return Promise.reject(new RequestError({ code: 'lost', message: 'Not connected' }));
    return this.#request(frame);
  }

  // acknowledged reports the wait of a message, if it was long. The parameters are those of Waits.add.
  acknowledged(waited, attempt, node) {
    this.waits.add(waited, attempt, node);
    this.#reportWaits();
  }

  // reportWaits sends the unreported waits, one ping at a time. A ping that is lost with its connection is not
  // repeated, so that no wait counts twice.
  async #reportWaits() {
    if (this.isReporting || this.state !== 'online') return;
    const waits = this.waits.take();
    if (waits.length === 0) return;
    this.isReporting = true;
    await this.#request({ t: 'ping', away: this.away() || undefined, waits }).catch(() => {});
    this.isReporting = false;
    this.#reportWaits();
  }

  #request(frame) {
    return new Promise((resolve, reject) => { this.#call(frame, resolve, reject); });
  }

  // call sends a request. One of the functions receives the outcome before any later frame is handled.
  #call(frame, resolve, reject) {
    const id = this.nextId++;
    const text = JSON.stringify({ ...frame, id });
    const refusal = frame.t === 'hello' ? null : checkSize(text); // the cursors of hello are chosen to fit
    if (refusal) {
      reject(refusal);
      return;
    }

    if (frame.t === 'unwatch') this.#sendSync(); // it must not overtake a watch
    const isPart = this.sync.add({ ...frame, id });
    this.requests.set(id, { resolve, reject, bytes: isPart ? 0 : sizeOf(text), type: frame.t });
    if (isPart) return;

    if (frame.t === 'ping') this.isKnownAway = Boolean(frame.away);
    if (frame.t === 'send') {
      this.sends.set(id, this.env.now());
      if (this.sends.size === 1) this.#watchSends();
    }
    this.socket.send(text);
  }

  /** Sends the requests that were gathered. If the server refuses them as a whole, each gets its own try. */
  #sendSync() {
    const { frame, parts } = this.sync.end() ?? {};
    if (!frame) return;

    const onSynced = ({ digests = [], skipped = [] }) => {
      this.sync.keep(digests);
      if (skipped.length > 0) this.on.unwatched?.(skipped);
    };
    this.#call(frame, onSynced, ({ code }) => {
      if (code !== 'lost') for (const part of parts) this.socket.send(JSON.stringify(part));
    });
  }

  // watchSends starts to measure the silence anew, if a send is unanswered. A node answers a ping at once, also while the send
  // waits for an election.
  #watchSends() {
    this.#clear('probe');
    if (this.sends.size === 0) return;
    this.#timer('probe', PROBE_AFTER, () => {
      this.#timer('probe', this.patience + this.#uploadTime(), () => {
        this.patience = Math.min(PATIENCE_MOST, 2 * this.patience);
        this.#wait('the server stopped responding');
      });
      this.#ping();
    });
  }

  #hello() {
    this.greeted = true;
    this.greetedAt = this.env.now();
    this.waits.noteActive(this.away());
    this.heartbeatMs = this.#wantedHeartbeat();
    const hello = {
      t: 'hello', token: this.helloToken, device: this.device, cursors: this.cursors(this.cursorBytes),
      merge_marks: true, partial: true, progress: true, heartbeat_ms: this.heartbeatMs, ...(this.calls && { calls: true }),
      listening_ms: this.waits.listening(), ...(this.noRoomReceipts && { no_room_receipts: true }),
    };
    this.#call(hello, (welcome) => this.#online(welcome), (error) => this.#refused(error));
  }

  // refused handles the error that answers hello. A token function gets a second chance: it may have returned an old token.
  #refused({ code, message, retry_ms: retryMs }) {
    if (code === 'lost') return;
    if (!SIGN_IN_CODES.has(code)) this.#wait(message, retryMs, code);
    else if (this.places.away && isCookie(this.token)) this.#wait(`this browser is not signed in to ${this.places.at.name}`);
    else if (code === 'unauthenticated' && this.getToken && ++this.refusals === 1) this.#retry(message, retryMs, code);
    else this.#signOut(message);
  }

  #receive(frame) {
    if (frame.t === 'progress') {
      this.socket.onprogress();
      return;
    }
    if (frame.t === 'heartbeat') { // it doesn't show that requests reach the server, so their deadlines stay
      this.#heartbeat(frame);
      return;
    }
    if (this.state === 'online') this.#clear('answer');
    if (this.sends.size > 0) {
      if (this.sends.has(frame.re) && this.env.now() - this.sends.get(frame.re) < PROBE_AFTER) this.patience = PATIENCE_LEAST;
      if (this.sends.delete(frame.re) && frame.code === 'unavailable') this.waits.noteUnavailable();
      this.#watchSends();
    }
    if (frame.t === 'goaway') {
      // The server closes the connection next. If it does not, the client does.
      this.leaving = frame;
      if (frame.regions) this.places.learn(frame.regions);
      const isDrained = this.state === 'online' && frame.regions?.every(({ name }) => name !== this.welcome.region);
      if (isDrained) this.places.leave(({ name }) => !isCookie(this.token) || this.places.knowing.has(name));
      this.#timer('leave', ANSWER_WITHIN, () => this.#closed({}));
      return;
    }
    if (frame.t === 'outage') this.unavailable = new Set(frame.convs);
    const request = this.requests.get(frame.re);
    if (!request) {
      if (frame.re === undefined) this.on.frame(frame);
      return;
    }
    this.requests.delete(frame.re);
    this.on.answer?.(frame);
    if (frame.t === 'error') request.reject(new RequestError(frame));
    else request.resolve(frame);
  }

  #online(welcome) {
    const { user } = this.welcome ?? welcome;
    if (welcome.user !== user) {
      this.#signOut(`token: belongs to ${welcome.user}: want a token of ${user}, or a new client`);
      return;
    }

    this.#clear('answer');
    this.token = this.helloToken;
    this.welcome = welcome;
    this.since = this.env.now();
    this.refusals = 0;
    this.isHurried = false;
    if (this.since - this.greetedAt < PATIENCE_LEAST) this.cursorBytes = Infinity;
    if (!this.socket.isStream) this.needsStream.clear();
    this.#timer('lasted', ANSWER_MOST, () => { this.answerWithin = ANSWER_WITHIN; });
    this.state = 'online';
    this.places.arrived(welcome.region);
    this.clock = new ServerClock();
    this.pings = 0;
    this.#ping();
    this.waits.noteWelcome(welcome.node);
    this.#reportWaits();
    this.#schedule('stable', STABLE_AFTER, () => {
      if (!this.places.away) this.homeEvery = HOME_EVERY;
    });
    if (this.places.away) {
      this.#scheduleHome();
      if (this.places.count === 0) this.locate(); // the own host has never answered
    } else if (welcome.better) this.locate().then(() => this.#findNearer()); // other clients of this network have measured a nearer region
    else {
      this.locate();
      this.#schedule('nearer', MEASURE_AFTER, () => this.#findNearer());
    }
    this.#trySocketAfter(SOCKET_AFTER);
    this.endSwitch();
    if (welcome.sync) this.sync.begin();
    try {
      this.on.welcome(welcome);
    } finally {
      this.#sendSync();
    }
    this.on.state();
  }

  /** @param {{now: number}} frame */
  #heartbeat({ now }) {
    if (this.state !== 'online') return;
    this.clock.addHeartbeat(this.env.now(), now);
    this.waits.noteActive(this.away());

    const hasNews = this.rtt || Boolean(this.away()) !== this.isKnownAway || this.#wantedHeartbeat() !== this.heartbeatMs;
    if (hasNews) this.#ping();
    else if (this.pings >= PING_FIRST_COUNT) this.#schedulePing();
    this.on.state();
  }

  #wantedHeartbeat() {
    return this.hidden() ? HEARTBEAT_HIDDEN : PING_EVERY;
  }

  #schedulePing() {
    const quiet = this.heartbeatMs + HEARTBEAT_LATE;
    this.#timer('ping', this.pings < PING_FIRST_COUNT ? PING_FIRST : quiet, () => this.#ping());
  }

  // trySocketAfter tries to replace an event stream by a WebSocket after a time in ms.
  #trySocketAfter(ms) {
    if (this.socket.isStream && this.env.WebSocket) this.#timer('socket', ms, () => this.#trySocket(Math.min(SOCKET_SELDOM, 2 * ms)));
  }

  // trySocket continues the session on a WebSocket, if one can be opened and before the server gives up waiting for its hello.
  // Until then the event stream stays. next is the time in ms until the next attempt.
  #trySocket(next) {
    const { socket: stream, env } = this;
    if (!stream.isStream || !env.WebSocket || this.trial) return;
    this.#clear('socket');
    const trial = new Transport(this.places.at.url, env, { canStream: false });
    this.trial = trial;
    const fail = () => {
      trial.close();
      this.trial = null;
      this.#clear('trial');
      this.#trySocketAfter(next);
    };
    trial.onclose = fail;
    // Pending requests are answered on the stream. The cursors of hello cover the events that the stream has delivered.
    const move = () => {
      if (this.requests.size > 0 || !stream.isIdle) {
        this.#timer('trial', IDLE_EVERY, move);
        return;
      }
      this.trial = null;
      this.#drop('switching to a WebSocket');
      this.#beginSwitch();
      this.#use(trial);
      if (this.socket === trial) this.#hello(); // unless a listener has closed the connection
    };
    // Where a WebSocket has carried nothing, this one must first. A node answers a ping before hello with an error.
    const test = () => {
      trial.onmessage = move;
      this.#timer('trial', OPEN_WITHIN, fail);
      trial.send(JSON.stringify({ t: 'ping', id: this.nextId++ }));
    };
    trial.onopen = this.needsStream.has(stream.base) ? test : move;
  }

  // ask returns the answer of a place to an HTTP request, or null. In the mode no-cors, the browser only reports that there was one.
  async #ask(path, place = this.places.own, mode = place === this.places.own ? 'cors' : 'no-cors', credentials = 'same-origin') {
    if (this.state === 'closed') return null;
    const limit = new AbortController();
    const timer = this.env.setTimeout(() => limit.abort(), ANSWER_WITHIN);
    this.asks.set(limit, timer);
    try {
      const answer = await this.env.fetch(new URL(place.url).origin + path, { signal: limit.signal, cache: 'no-store', mode, credentials });
      return answer.status < 500 ? await answer.json().catch(() => ({})) : null;
    } catch {
      return null;
    } finally {
      this.env.clearTimeout(timer);
      this.asks.delete(limit);
    }
  }

  // locate asks the connected region for the list of regions, and whether it can reach them.
  async locate() {
    if (this.state !== 'online') return;
    const { region, regions } = await this.#ask('/v1/locate', this.places.at, 'cors') ?? {};
    if (!Array.isArray(regions)) return;
    this.places.learn(regions, region);
    this.on.state();
    if (isCookie(this.token) && !this.places.away) await this.#share();
  }

  // share makes the page's host copy the session cookie to the hosts of the other regions, so that they accept this browser too.
  async #share() {
    const without = this.places.others.filter(({ name, unreachable }) => !unreachable && !this.places.knowing.has(name));
    await Promise.all(without.map(async ({ name }) => {
      const answer = await this.#ask(`/v1/session/copy?region=${encodeURIComponent(name)}`, this.places.own, 'cors', 'include');
      if (answer?.user) this.places.knowing.add(name);
    }));
  }

  #scheduleHome() {
    this.#schedule('home', this.places.chosen ? HOME_SELDOM : this.homeEvery, () => this.#goHome());
  }

  // goHome returns to the page's own host if that is ready again, and better than the connected region.
  async #goHome() {
    const { socket } = this;
    const nearer = await this.#ask('/readyz?dns') && await this.#isOwnBetter();
    if (this.rtt && this.socket === socket) await this.#report();
    if (this.socket !== socket) return; // the connection has changed meanwhile
    if (!nearer) {
      this.due.clear();
      this.#scheduleHome();
      return;
    }
    this.#move(() => {
      this.homeEvery = Math.min(HOME_SELDOM, this.homeEvery * 2);
      this.places.home();
    });
  }

  /**
   * Leaves a working connection for another region, at a moment when no request would fail because of that. There is
   * no deadline, since a response can take minutes on a slow link.
   * @param {() => void} choosePlace
   */
  #move(choosePlace) {
    const isBusy = [...this.requests.values()].some(({ type }) => !REPEATED.has(type));
    if (isBusy) {
      this.#timer('move', IDLE_EVERY, () => this.#move(choosePlace));
      return;
    }
    this.due.clear();
    choosePlace();
    this.open();
    if (this.state === 'connecting') this.#beginSwitch();
  }

  /** Sets `switching` until the new connection is online or has failed. */
  #beginSwitch() {
    this.switching = new Promise((resolve) => {
      this.endSwitch = () => {
        this.switching = null;
        resolve(undefined);
      };
    });
  }

  // report sends the round trips now, so that the connection doesn't count as a visit. It waits only briefly for the answer.
  #report() {
    return new Promise((resolve) => {
      this.#timer('report', PROBE_AFTER, resolve);
      this.#ping().then(resolve);
    });
  }

  // isOwnBetter returns whether the page's own host is clearly nearer than the connected region. For the user's home region it
  // is enough to be no farther away, because the others only relay to it. If it is clearly nearer, the next ping says so.
  async #isOwnBetter() {
    const { region, home } = this.welcome;
    const isRelayedToOwn = region !== home && this.places.own.name === home;
    let connected = await this.#distance(this.places.at);
    const own = await this.#distance(this.places.own);
    const isBetter = () => isNearer(own, connected)
      || (isRelayedToOwn && own !== Infinity && own <= connected + SAME_DISTANCE);
    if (isBetter()) connected = Math.min(connected, await this.#distance(this.places.at)); // as in findNearer
    const { name } = this.places.own;
    if (name && connected !== Infinity && isNearer(own, connected)) this.rtt = { [name]: own, [region]: connected };
    return isBetter();
  }

  // distance returns the round trip to a place, in ms.
  async #distance(place) {
    await this.#ask('/v1/locate', place); // opens the connection, which takes longer
    let shortest = Infinity;
    for (let i = 0; i < PROBES; i++) {
      const asked = this.env.now();
      if (!await this.#ask('/v1/locate', place)) return Infinity;
      shortest = Math.min(shortest, this.env.now() - asked);
    }
    return shortest;
  }

  // findNearer measures the round trips to the regions, sends them with the next ping, and moves to a region that is clearly nearer.
  async #findNearer() {
    const { socket } = this;
    // No way through the region that this is connected to is much shorter than the direct one.
    const mayBeNearer = (place, than) => !place.unreachable && isNearer(Math.max((place.rtt_ms ?? 0) - than, 0), than);
    const pinged = this.clock.rtt ?? Infinity; // a ping goes at least as far, so it often saves the measurement
    const needsMeasuring = this.places.others.some((place) => mayBeNearer(place, pinged));
    let here = needsMeasuring ? await this.#distance(this.places.at) : pinged;
    const rtt = {};
    let [nearest, shortest] = [null, here];
    for (const place of this.places.others) {
      if (isCookie(this.token) && !this.places.knowing.has(place.name)) continue;
      if (!mayBeNearer(place, here)) continue;
      const there = await this.#distance(place);
      if (there === Infinity) continue;
      rtt[place.name] = there;
      if (isNearer(there, here) && there < shortest) [nearest, shortest] = [place, there];
    }
    // The client's own network may have been slow at first. That must neither move it nor reach the server.
    if (nearest) here = Math.min(here, await this.#distance(this.places.at));
    if (this.socket !== socket || this.state !== 'online' || here === Infinity) return; // the connection has changed meanwhile
    this.rtt = { [this.places.at.name]: here, ...rtt };
    if (!nearest || !isNearer(shortest, here)) {
      this.due.delete('nearer');
      return;
    }
    await this.#ping();
    if (this.socket !== socket) return;
    this.#move(() => this.places.moveTo(nearest));
  }

  async #ping() {
    const { clock } = this;
    const sentAt = this.env.now();
    this.pings++;
    this.waits.noteActive(this.away());
    if (this.pings <= PING_FIRST_COUNT || !this.timers.has('answer')) { // the deadline can exceed PING_EVERY
      const within = this.answerWithin + this.#uploadTime();
      this.#timer('answer', within, () => this.#giveUp('the server stopped responding'));
    }
    const ping = { t: 'ping' };
    if (this.#wantedHeartbeat() !== this.heartbeatMs) {
      this.heartbeatMs = this.#wantedHeartbeat();
      ping.heartbeat_ms = this.heartbeatMs;
    }
    this.#schedulePing();
    try {
      if (this.away()) ping.away = true;
      if (this.rtt) ping.rtt = this.rtt;
      this.rtt = null;
      const pong = await this.#request(ping);
      clock.add(sentAt, this.env.now(), pong.now);
      this.on.state();
    } catch {
      // onclose reports the loss of the connection.
    }
  }

  #closed({ code, reason }) {
    if (code === REVOKED_CLOSE) {
      this.#signOut(reason || 'this session was signed out');
      return;
    }
    if (code === TOKEN_CLOSE && this.state === 'online' && this.getToken) {
      this.#retry(reason || 'the token has expired', this.env.now() - this.since > RETRY_FIRST ? 0 : undefined);
      return;
    }
    if (this.state !== 'online' && this.#adaptHandshake({ isTimeout: false })) {
      this.#wait(reason || 'the server is not responding');
      return;
    }
    // Before welcome, the first such close may mean that hello was late, for example because the device slept.
    if (code === TOKEN_CLOSE && (this.state === 'online' || ++this.refusals > 1)) {
      this.#signOut(reason || 'the token has expired');
      return;
    }
    const lost = this.state === 'online' ? 'the connection was lost' : 'the server is unreachable';
    this.#wait(this.leaving?.reason || reason || lost, this.leaving?.retry_ms);
  }

  #signOut(message) {
    this.close();
    this.on.signedOut(message);
  }

  // wait is retry after a failure that counts against the place.
  #wait(reason, retryMs, code) {
    if (!this.offline) this.places.failed();
    this.isHurried ||= !this.offline && this.places.isSecondChoice;
    this.due.clear();
    this.#retry(reason, retryMs, code);
  }

  // retry connects again after retryMs, the delay that the server has sent. Without it, the delay grows with the time since the
  // connection was lost.
  #retry(reason, retryMs, code = '') {
    if (this.state === 'online') this.lostAt = null;
    this.lostAt ??= this.env.now();
    this.waits.noteActive(this.away());
    this.#drop(reason);
    if (!this.isHurried && this.places.isSecondChoice) this.places.home(); // the network may return during a long delay
    const outage = this.isHurried ? 0 : this.env.now() - this.lostAt;
    const most = Math.min(RETRY_LONGEST, Math.max(RETRY_FIRST, RETRY_SHARE * outage));
    const delay = retryMs ?? (most / 2) * (1 + this.env.random());
    this.reason = this.offline ? 'this device is offline' : reason;
    this.code = code;
    this.failedAt = this.env.now();
    this.retryAt = this.failedAt + delay;
    this.isAskedToWait = retryMs > 0;
    this.isHurried = false;
    this.state = 'waiting';
    this.#timer('retry', delay, () => this.open());
    this.on.state();
  }

  // drop closes the socket, and ends its timers and requests.
  #drop(reason) {
    for (const name of [...this.timers.keys()]) this.#clear(name);
    const { socket, trial } = this;
    this.socket = this.trial = this.tokenCall = null;
    trial?.close();
    this.greeted = false;
    this.state = 'connecting'; // before the requests are rejected
    this.endSwitch();
    if (socket) {
      socket.onopen = socket.onmessage = socket.onclose = null;
      socket.close();
    }
    const requests = [...this.requests.values()];
    this.requests.clear();
    this.sends.clear();
    this.sync.drop();
    this.unavailable.clear();
    for (const { reject } of requests) reject(new RequestError({ code: 'lost', message: `Disconnected: ${reason}` }));
  }

  // schedule sets a timer, but keeps the time at which it was due on an earlier connection.
  #schedule(name, ms, f) {
    if (!this.due.has(name)) this.due.set(name, this.env.now() + ms);
    this.#timer(name, Math.max(0, this.due.get(name) - this.env.now()), f);
  }

  #timer(name, ms, f) {
    this.#clear(name);
    this.timers.set(name, this.env.setTimeout(() => {
      this.timers.delete(name);
      f();
    }, ms));
  }

  #clear(name) {
    this.env.clearTimeout(this.timers.get(name));
    this.timers.delete(name);
  }
}
