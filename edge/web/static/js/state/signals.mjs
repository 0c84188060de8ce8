// Signals: the status of other users, and who is typing. Signals can be lost, and end with the connection.

const WATCHED = 500; // users at most; the server allows some more
const BATCH = 200; // users in one request
const TYPING_FOR = 6000; // ms for which a typing signal counts
const TYPING_EVERY = 3000; // ms between the typing signals of this user
const LATE = 1000; // ms after a message in which a typing signal of its sender may be older than the message
const PAUSE_AFTER_SEND = 1500; // ms after a message in which this user sends no typing signal, because others would ignore it

export class Signals {
  constructor({ now, after, connection, changed }) {
    Object.assign(this, { now, after, connection, changed });
    this.presence = new Map(); // user -> their latest `presence` frame
    this.watched = new Set();
    this.pausedUntil = 0; // local time until which no typing signal is sent for lastConv
    this.lastConv = null; // the conversation of the latest typing signal or message of this user
  }

  // clear removes all signals, and the watches, when the connection is lost.
  clear(conversations) {
    this.presence.clear();
    this.watched = new Set(); // a waiting retry belongs to the previous set
    for (const c of conversations) c.typing.clear();
  }

  // watch requests the status of users, and its changes. It repeats a request that a busy server has refused.
  async watch(users) {
    const most = Math.min(BATCH, WATCHED - this.watched.size);
    const some = [...new Set(users)].filter((user) => !this.watched.has(user)).slice(0, most);
    if (some.length === 0 || this.connection.state !== 'online') return;
    const { watched } = this;
    for (const user of some) watched.add(user);
    try {
      await this.connection.request({ t: 'watch', users: some });
      if (some.length === BATCH) await this.watch(users);
    } catch (error) {
      // The server refuses the whole request if one of the users shares no conversation with this user any more. The others are
      // requested when they are next in view.
      if (error.code === 'forbidden') for (const user of some) watched.delete(user);
      if (error.retry_ms === undefined) return;

      this.after(() => {
        if (watched !== this.watched) return;
        for (const user of some) watched.delete(user);
        this.watch(users);
      }, error.retry_ms);
    }
  }

  /**
   * Notes that the server hasn't watched some users. They are requested when they are next in view.
   * @param {string[]} users
   */
  forget(users) {
    for (const user of users) this.watched.delete(user);
  }

  onPresence(presence) {
    if (this.watched.has(presence.user)) this.presence.set(presence.user, presence);
  }

  // statusOf returns "online" or "away", or "" for a user who is offline or whose status is unknown.
  statusOf(user) {
    const { status } = this.presence.get(user) ?? {};
    return status === 'online' || status === 'away' ? status : '';
  }

  // isUnreachable reports whether the home region of a user cannot be reached.
  isUnreachable(user) {
    return Boolean(this.presence.get(user)?.unreachable);
  }

  // sendTyping tells the other members that this user is typing.
  sendTyping(conv) {
    if (this.now() < this.pausedUntil && this.lastConv === conv) return;
    if (!this.connection.post({ t: 'typing', conv })) return;
    this.pausedUntil = this.now() + TYPING_EVERY;
    this.lastConv = conv;
  }

  // onSent records that this user has sent a message.
  onSent(conv) {
    this.pausedUntil = this.now() + PAUSE_AFTER_SEND;
    this.lastConv = conv;
  }

  // onMessage records a new message. Its sender is no longer typing.
  onMessage(c, user) {
    c.typing.delete(user);
    c.lastMessageAt.set(user, this.now());
  }

  onTyping(c, user) {
    if (this.now() - (c.lastMessageAt.get(user) ?? -LATE) < LATE) return;
    const until = this.now() + TYPING_FOR;
    c.typing.set(user, until);
    this.after(() => {
      if (c.typing.get(user) === until) c.typing.delete(user);
      this.changed();
    }, TYPING_FOR);
  }
}
