// The model: what a room should look like, from its raw events and the user's marks. It uses none of the web client's
// state code.

import * as Cursor from '../../../client/js/cursor.mjs';
import { compare, idOf } from '../../../client/js/order.mjs';

/**
 * @typedef {object} Message
 * @property {string} id
 * @property {any} event
 * @property {string} text empty once it is deleted or has expired
 * @property {string[]} mentions
 * @property {boolean} isEdited
 * @property {string} [root]
 * @property {Map<string, any>} reactions the standing events, by ID
 */

export class Room {
  /** @type {Map<string, Message>} in order */
  messages = new Map();
  /** The other events that may get a row, such as joins and calls. */
  notices = [];

  /**
   * Reads a conversation as a user. It returns null unless they are a member.
   * @param {import('./world.mjs').Session} session
   * @param {string} conv
   * @param {any[]} threads those that the user follows
   * @param {Room | null} [earlier] only later events are read, because a deletion is an event too
   */
  static async read(session, conv, threads, earlier) {
    const info = await session.ask({ t: 'info', conv });
    if (info.code === 'not_found') return null;

    const events = [...earlier?.events ?? []];
    const after = new Map(events.map(({ origin, seq }) => [origin, seq]));
    while (!Cursor.covers(after, Cursor.parse(info.head))) {
      const page = await session.get({ t: 'history', conv, after: Cursor.format(after), limit: 200 });
      events.push(...page.events);
      for (const { origin, seq } of page.events) after.set(origin, seq);
      if (!page.more) break;
    }

    const [{ members }, pins] = await Promise.all(['members', 'pins'].map((t) => session.get({ t, conv })));
    const followed = new Map(threads.filter((thread) => thread.conv === conv && thread.following)
      .map(({ root, read }) => [root, Cursor.parse(read)]));
    return new Room({ me: session.user, info, members, pins: pins.events.map(idOf), followed }, events.sort(compare));
  }

  constructor({ me, info, members, pins, followed }, events) {
    Object.assign(this, { me, info, members, pins, followed, events, read: Cursor.parse(info.read) });
    this.isDirect = info.kind === 'dm' || Boolean(info.group);

    const deleted = new Set(events.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
    for (const event of events) {
      const { kind, ref, thread, mentions = [] } = event;
      const id = idOf(event);
      const isGone = deleted.has(id) || event.ts < info.expired_before;
      const text = isGone ? '' : event.text ?? '';
      const target = this.messages.get(ref);
      if (kind === 'message') {
        const root = thread ?? ref;
        this.messages.set(id, { id, event, text, mentions, root, reactions: new Map(), isEdited: false });
      } else if (kind === 'edit') {
        if (text && target?.text) Object.assign(target, { text, mentions, isEdited: true });
      } else if (kind === 'reaction') {
        if (text) target?.reactions.set(id, event);
      } else if (kind !== 'delete' && !isGone) this.notices.push({ id, event, text, mentions });
    }
    this.standing = [...this.messages.values()].filter(({ text }) => text);
  }

  /** Returns the room as it will be once the items of an outbox are sent. */
  with(outbox) {
    const unsent = outbox.map(({ key, kind, text, ref, thread, inThread, files }) => ({
      origin: 'unsent', seq: key, ts: Infinity, from: this.me, kind, text, ref, thread, in_thread: inThread, files,
    }));
    return unsent.length > 0 ? new Room(this, [...this.events, ...unsent]) : this;
  }

  /** Whether the user owns the room. */
  get isOwned() {
    return this.members.some(({ user, role }) => user === this.me && role === 'owner') && !this.isDirect;
  }

  /** Whether the room's settings let the user post. */
  get canPost() {
    return !this.info.archived && (!this.info.announcement || this.isOwned);
  }

  repliesTo(id) {
    return this.standing.filter(({ root }) => root === id);
  }

  /** Returns the count of each reaction to a message, with a star for the user's own. */
  reactionsTo(id) {
    const users = new Map();
    for (const { text, from } of this.messages.get(id).reactions.values()) {
      users.set(text, (users.get(text) ?? new Set()).add(from));
    }
    return [...users].map(([text, all]) => `${text} ${all.size}${all.has(this.me) ? '*' : ''}`).sort();
  }

  /** Reports whether the server lists a message as read by the mark of its thread. */
  isReadAhead({ id }) {
    return Boolean(this.info.unread?.read_ahead?.includes(id));
  }

  /** The unread messages that the room's count includes. */
  get counted() {
    return this.unread.filter((message) => !this.isDirect || !this.isReadAhead(message));
  }

  /** The messages and missed calls of the room itself that its mark doesn't cover. */
  get unread() {
    return [...this.standing, ...this.notices.filter(({ event }) => event.kind === 'call_missed')]
      .filter(({ event }) => event.from !== this.me && !event.in_thread && !Cursor.has(this.read, event))
      .sort((a, b) => compare(a.event, b.event));
  }

  /** Returns the unread replies of a thread, if the user follows it. */
  unreadIn(root) {
    const read = this.followed.get(root);
    const isRead = (event) => Cursor.has(read, event) || (!event.in_thread && Cursor.has(this.read, event));
    return read ? this.repliesTo(root).filter(({ event }) => event.from !== this.me && !isRead(event)) : [];
  }
}

/** Returns the entries of all pages of a list. */
async function readAll(session, frame, field) {
  const all = [];
  for (let page = null; !page || page.next;) {
    page = await session.get({ ...frame, after: page?.next, limit: 100 });
    all.push(...page[field] ?? []);
  }
  return all;
}

/** What the server has for a user. */
export class Account {
  /** @type {Map<string, Room | null>} */
  rooms = new Map();

  /**
   * @param {import('./world.mjs').Session} session
   * @param {{convs: string[], users: string[], filter?: object}} wanted filter is that of the activity in view
   * @param {Account} earlier
   */
  static async read(session, { convs, users, filter }, earlier) {
    const [threads, unreadActivity, shownActivity, settings, blocks, profiles] = await Promise.all([
      readAll(session, { t: 'threads' }, 'threads'),
      readAll(session, { t: 'activity', unread: true }, 'items'),
      filter && readAll(session, { t: 'activity', ...filter }, 'items'),
      session.get({ t: 'notify' }),
      session.get({ t: 'blocks' }),
      session.get({ t: 'users', users }),
    ]);

    const account = Object.assign(new Account(), { unreadActivity, shownActivity, settings });
    account.blocked = blocks.users ?? [];
    account.profiles = new Map(profiles.users.map((profile) => [profile.user, profile]));
    for (const conv of convs) account.rooms.set(conv, await Room.read(session, conv, threads, earlier.rooms.get(conv)));
    return account;
  }
}
