// SessionState remembers what the application has told a session, and tells the next one: the watched users, the away
// status, and the read marks that the server has not confirmed.

import * as Cursor from './cursor.mjs';

/** @import { Requests } from './requests.mjs' */

const MAX_USERS = 200; // in one frame

export class SessionState {
  isAway = false;
  /** @type {Set<string>} */
  #watched = new Set();
  /** @type {Map<string, any>} `mark` frames by conversation */
  #marks = new Map();

  /**
   * Notes a frame that the application is about to send.
   * @param {any} frame
   */
  sending(frame) {
    if (frame.t === 'ping') this.isAway = Boolean(frame.away);
    else if (frame.t === 'unwatch') for (const user of frame.users ?? []) this.#watched.delete(user);
    else if (frame.t === 'mark' && typeof frame.upto === 'string') {
      const upto = Cursor.max(Cursor.parse(this.#marks.get(frame.conv)?.upto), Cursor.parse(frame.upto));
      this.#marks.set(frame.conv, { ...frame, upto: Cursor.format(upto) });
    }
  }

  /**
   * Notes a request that the server has accepted.
   * @param {any} frame
   */
  accepted(frame) {
    if (frame.t === 'watch') for (const user of frame.users) this.#watched.add(user);
    else if (frame.t === 'unwatch') this.sending(frame); // an earlier watch may have been answered meanwhile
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
      await requests.ask({ t: 'watch', users });
    } catch {
      if (requests.isOver) return;
      if (users.length === 1) this.#watched.delete(users[0]);
      else for (const half of [users.splice(0, users.length >> 1), users]) this.#watch(half, requests);
    }
  }
}
