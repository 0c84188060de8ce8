// SessionState remembers what the application has told a session, and tells the next one: the watched users, the away
// status, and the read marks that the server has not confirmed.

import * as Cursor from './cursor.mjs';

/** @import { Requests } from './requests.mjs' */

const MAX_USERS = 200; // in one frame

export class SessionState {
  /** @type {boolean | undefined} undefined until the application has said it */
  #isAway;
  #document;
  /** @type {Set<string>} */
  #watched = new Set();
  /** @type {Map<string, any>} `mark` frames by conversation */
  #marks = new Map();
  /** @type {Set<any>} copies of the `watch` and `unwatch` requests in progress */
  #changes = new Set();

  /**
   * @param {boolean} [isAway]
   * @param {{hidden?: boolean}} [document] says whether the user is away, until the application does
   */
  constructor(isAway, document) {
    this.#isAway = isAway;
    this.#document = document;
  }

  get isAway() {
    return this.#isAway ?? Boolean(this.#document?.hidden);
  }

  /**
   * Notes the start of a request, and returns the frame with which to repeat it. A `watch` or `unwatch` loses the users
   * of each later opposite request, so that repeating it undoes nothing.
   * @param {any} frame
   */
  begin(frame) {
    this.sending(frame);
    if (!['watch', 'unwatch'].includes(frame.t) || !Array.isArray(frame.users)) return frame;

    const isKept = (/** @type {string} */ user) => !frame.users.includes(user);
    for (const earlier of this.#changes) if (earlier.t !== frame.t) earlier.users = earlier.users.filter(isKept);
    const change = { ...frame };
    this.#changes.add(change);
    return change;
  }

  /**
   * Reports whether later requests have left nothing to repeat.
   * @param {any} frame a result of `begin`
   */
  isObsolete(frame) {
    return this.#changes.has(frame) && frame.users.length === 0;
  }

  /**
   * Notes the end of a request.
   * @param {any} frame a result of `begin`
   */
  end(frame) {
    this.#changes.delete(frame);
  }

  /**
   * Notes a frame that the application is about to send.
   * @param {any} frame
   */
  sending(frame) {
    const setsAway = frame.t === 'ping' && (frame.away ?? this.#isAway) !== undefined;
    if (setsAway) this.#isAway = Boolean(frame.away);
    else if (frame.t === 'unwatch') this.forget(frame.users ?? []);
    else if (frame.t === 'mark' && typeof frame.upto === 'string') {
      const upto = Cursor.max(Cursor.parse(this.#marks.get(frame.conv)?.upto), Cursor.parse(frame.upto));
      this.#marks.set(frame.conv, { ...frame, upto: Cursor.format(upto) });
    }
  }

  /**
   * Notes that users are no longer watched.
   * @param {string[]} users
   */
  forget(users) {
    for (const user of users) this.#watched.delete(user);
  }

  /**
   * Returns a frame as it is to be sent. A `ping` without `away` would tell the server that the user is back.
   * @param {any} frame
   */
  withAway(frame) {
    return frame.t === 'ping' && frame.away === undefined && this.isAway ? { ...frame, away: true } : frame;
  }

  /**
   * Notes a request that the server has accepted.
   * @param {any} frame
   */
  accepted(frame) {
    if (frame.t === 'watch') for (const user of frame.users) this.#watched.add(user);
  }

  /**
   * Notes a frame that the server has pushed.
   * @param {any} frame
   * @param {string} user the user of the session
   */
  received(frame, user) {
    if (frame.t === 'error' && frame.code === 'not_found') this.#marks.delete(frame.conv);
    else if (frame.t === 'mark' && frame.from === user) this.#confirm(frame.conv, frame.upto);
  }

  /**
   * Restores the state in a new session. The connection's own pings carry the away status.
   * @param {any} connection
   * @param {Requests} requests
   */
  restore(connection, requests) {
    for (const { id, read } of connection.welcome.conversations) this.#confirm(id, read);
    for (const mark of this.#marks.values()) connection.post(mark);
    const users = [...this.#watched];
    while (users.length > 0) this.#watch(users.splice(0, MAX_USERS), requests);
  }

  /**
   * @param {string} conv
   * @param {string} read
   */
  #confirm(conv, read) {
    if (Cursor.covers(Cursor.parse(read), Cursor.parse(this.#marks.get(conv)?.upto))) this.#marks.delete(conv);
  }

  /**
   * Watches users again. If the server refuses because of some, it finds them by halving, and forgets them.
   * @param {string[]} users
   * @param {Requests} requests
   */
  async #watch(users, requests) {
    try {
      await requests.ask(() => {
        const wanted = users.filter((user) => this.#watched.has(user));
        return wanted.length > 0 ? { t: 'watch', users: wanted } : null;
      });
    } catch {
      if (requests.isOver) return;
      if (users.length === 1) this.#watched.delete(users[0]);
      else for (const half of [users.splice(0, users.length >> 1), users]) this.#watch(half, requests);
    }
  }
}
