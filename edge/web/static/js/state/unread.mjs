// Unread counts the messages of others that the user has not read: those that the server has counted, and later ones.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { idOf } from './log.mjs';
import { rootOf } from './summaries.mjs';
import { parseId, UnreadEdits } from './unread_edits.mjs';

const MOST = 200; // messages whose IDs are known

// isMessage reports whether an event is a message of another user that was not deleted, as far as the event says.
// Replies that stay in their thread are counted there. A missed call counts as a message. Imported ones are read.
export const isMessage = ({ kind, from, text, data, files, in_thread: isInThread = false, imported = false }, me) => (
  (kind === 'message' || kind === 'call_missed') && !imported && from !== me && !isInThread && Boolean(text || data || files));

export class Unread {
  #threads;

  /** @param {Map<string, {read: Map<string, number>}>} threads the user's marks, by first message */
  constructor(threads = new Map()) {
    this.#threads = threads;
    this.readAhead = new Set(); // IDs of the messages that the server has left out: see isReadAhead
    this.isDirect = false; // what is read ahead leaves `messages` too
    this.upto = new Map(); // cursor of what the numbers cover
    this.counted = new Map(); // the read mark from which they start
    this.messages = 0;
    this.mentions = 0;
    this.more = false; // there are earlier unread messages, which were not counted
    this.isExact = true; // false once the user has read some of what the numbers cover, and not all
    this.isCut = false; // the server may count further if it is asked about this conversation alone
    this.followed = new Map(); // cursor up to which no event has been missed since the server's count
    this.hidden = { replies: 0, mentions: 0 }; // unread by the room's mark, but in threads
    this.news = new Map(); // id -> {origin, seq, thread, isCall}: messages that the numbers do not cover
    this.hails = new Map(); // id -> {origin, seq, thread}: messages whose @here reached the user, unknown to the server
    this.edits = new UnreadEdits();
    this.missesEdit = false; // an edit may have changed the numbers, so the server must count again
  }

  // count sets the numbers from a frame of the server. If the frame has none, it is only known
  // whether there are unread messages.
  count({ kind, group, head, read, unread }) {
    this.isDirect = kind === 'dm' || Boolean(group);
    const [all, seen] = [Cursor.parse(head), Cursor.parse(read)];
    const { messages, more: isMinimum = false, upto } = unread ?? { messages: 0, more: !Cursor.covers(seen, all) };
    const { mentions = 0, mentions_in_threads: mentionsInThreads = 0 } = unread?.edited ?? unread ?? {};
    const more = isMinimum && !unread?.more_only_in_threads;
    if (!Cursor.covers(this.followed, all)) for (const edit of this.edits.latest.values()) edit.isCounted = false;
    const isCurrent = this.isExact && !this.isCut && Cursor.covers(this.followed, all);
    const hasReadMore = unread?.read_ahead?.some((id) => !this.readAhead.has(id));
    const isSame = !this.missesEdit && !hasReadMore && isCurrent && Cursor.covers(this.counted, seen);
    if (unread && more && isSame) return; // a minimum adds nothing
    this.readAhead = new Set(unread?.read_ahead);
    Object.assign(this, { messages, mentions, more, upto: upto === undefined ? all : Cursor.parse(upto), isExact: true });
    this.isCut = Boolean(unread) && more;
    this.followed = new Map(this.upto);
    this.hidden = { replies: unread?.in_threads ?? 0, mentions: mentionsInThreads };
    this.messages -= this.hidden.replies;
    this.mentions -= this.hidden.mentions;
    this.counted = seen;
    this.#forget(this.upto);
    this.missesEdit = [...this.edits.latest.values()].some((edit) => this.#misses(edit)); // it overtook the frame
  }

  // replace counts again from events, which include all between read and upto.
  replace(events, upto, read, me) {
    Object.assign(this, { messages: 0, mentions: 0, more: false, isExact: true, upto: new Map(read), counted: read });
    this.news.clear();
    const ids = new Set(events.map(idOf));
    for (const [id, hail] of this.hails) if (!ids.has(id) && Cursor.has(upto, hail)) this.hails.delete(id);
    const hidden = { ...this.hidden };
    for (const event of events) if (event.kind !== 'edit') this.add(event, me, read);
    Object.assign(this, { hidden, upto: new Map(upto), followed: new Map(upto), isCut: false });
  }

  // add counts a new event.
  add(event, me, read) {
    const { origin, seq, kind, ref } = event;
    if (seq === (this.followed.get(origin) ?? 0) + 1) this.followed.set(origin, seq);
    if (kind === 'delete') this.hails.delete(ref);
    this.hail(event, read);
    if (kind === 'edit') this.#edit(event, me, read);
    if (kind === 'delete' && this.edits.remove(ref) && !Cursor.has(this.upto, event)) this.missesEdit = true;
    if (kind === 'delete' && ref && !this.news.delete(ref)) {
      const deleted = parseId(ref);
      if (this.messages > 0 && !Cursor.has(this.upto, event) && Cursor.has(this.upto, deleted) && !Cursor.has(read, deleted)) this.isExact = false;
    }
    if (event.in_thread && !event.imported && event.from !== me && !Cursor.has(this.upto, event)) {
      this.hidden.replies++;
      if (event.mentions?.includes(me)) this.hidden.mentions++;
    }
    if (!isMessage(event, me) || Cursor.has(read, event) || Cursor.has(this.upto, event)) return;
    this.news.set(idOf(event), { origin, seq, thread: rootOf(event), isCall: this.edits.calls(event, me) });
    if (this.news.size > MOST) this.#fold(read);
  }

  /**
   * Reports whether its thread's mark covers a message in the room. No device's badge then counts it.
   * @param {{origin: string, seq: number, ref?: string, thread?: string}} event
   */
  isReadAhead(event) {
    const mark = this.#threads.get(rootOf(event) ?? idOf(event));
    return this.readAhead.has(idOf(event)) || (mark !== undefined && Cursor.has(mark.read, event));
  }

  /** Reports whether a message that is beyond the room's mark counts as a mention. */
  calls(event, me) {
    return this.edits.calls(event, me) && !this.isReadAhead(event);
  }

  /** Applies a new edit to the count of mentions. */
  #edit(event, me, read) {
    const previous = this.edits.latest.get(event.ref);
    const edit = this.edits.add(event, me, read);
    if (!edit) return;

    const message = this.news.get(event.ref);
    if (message) message.isCall = edit.isCall;
    const changesNothing = previous?.isCounted && previous.isCall === edit.isCall;
    this.missesEdit ||= !changesNothing && this.#misses(edit);
    edit.isCounted = !Cursor.has(this.upto, event);
  }

  /** Reports whether an edit is later than the numbers, and may change them. They don't say which messages count. */
  #misses({ event, isCall }) {
    if (Cursor.has(this.upto, event) || this.news.has(event.ref)) return false;
    if (event.thread && (isCall || this.hidden.mentions > 0)) return true;
    return Cursor.has(this.upto, parseId(event.ref)) && (isCall || this.mentions > 0);
  }

  /** Counts a message as a mention if its @here has reached the user. */
  hail(event, read) {
    const { origin, seq, isHailed, in_thread: isInThread } = event;
    if (!isHailed || isInThread || Cursor.has(read, event) || this.edits.latest.get(idOf(event))?.endsHail) return;
    const thread = rootOf(event);
    if (this.hails.size < MOST) this.hails.set(idOf(event), { origin, seq, thread }); // a badge shows fewer
  }

  /** Subtracts the messages that were read since the count. events include all of them. */
  countDown(events, read, me) {
    if (!this.isExact || this.more) return;

    this.edits.addAll(events, me, this.counted);
    const deleted = new Set(events.filter(({ kind }) => kind === 'delete').map(({ ref }) => ref));
    const isCounted = (e) => Cursor.has(this.upto, e) && !Cursor.has(this.counted, e) && !deleted.has(idOf(e));
    const passed = events.filter((event) => isMessage(event, me) && Cursor.has(read, event) && isCounted(event));
    this.messages = Math.max(0, this.messages - this.#unread(passed).length);
    this.mentions = Math.max(0, this.mentions - passed.filter((event) => this.calls(event, me)).length);
    this.counted = read;
  }

  // readTo records that the user has read up to a cursor.
  readTo(read) {
    this.#forget(read);
    this.#forget(read, this.hails);
    this.edits.readTo(read);
    if (Cursor.covers(read, this.upto) && this.news.size === 0) this.hidden = { replies: 0, mentions: 0 };
    if (Cursor.covers(read, this.upto)) Object.assign(this, { messages: 0, mentions: 0, more: false, isExact: true });
    else if ((this.messages > 0 || this.more) && Cursor.count(read, this.upto) < Cursor.count(this.counted, this.upto)) this.isExact = false;
    this.isCut &&= this.more;
  }

  get total() {
    const news = this.#unread([...this.news.values()]);
    const calling = news.filter((message) => message.isCall && !this.isReadAhead(message));
    const mentions = this.mentions + calling.length + this.unreadHails;
    return { messages: this.messages + news.length, mentions, more: this.more };
  }

  /** How many of the mentions in `total` are by `@here`. */
  get unreadHails() {
    return [...this.hails.values()].filter((hail) => !this.isReadAhead(hail)).length;
  }

  /** Returns those of some messages beyond the room's mark that count as unread. */
  #unread(messages) {
    return this.isDirect ? messages.filter((message) => !this.isReadAhead(message)) : messages;
  }

  #forget(cursor, known = this.news) {
    for (const [id, event] of known) if (Cursor.has(cursor, event)) known.delete(id);
  }

  // fold adds the messages with known IDs to the numbers.
  #fold(read) {
    const { messages } = this.total;
    const mentions = this.total.mentions - this.unreadHails;
    for (const { origin, seq } of this.news.values()) this.upto = Cursor.max(this.upto, new Map([[origin, seq]]));
    Object.assign(this, { messages, mentions, counted: read });
    this.news.clear();
  }
}
