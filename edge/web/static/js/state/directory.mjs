// Directory finds out which conversations the user has, and how they stand: from the lists and answers of the server, and from
// events of conversations that were not known.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { isAfter, latestStamp } from '../../../../client/js/resume.mjs';
import { explain } from '../shared/errors.mjs';
import { t } from '../shared/i18n.mjs';
import { Conversation } from './conversation.mjs';

const LISTED = 200; // the most that one answer lists
const RECOUNTS = 4; // requests at a time
const RECOUNT_RETRY = 30_000; // ms, unless the server names a delay
const EDIT_RECOUNT = 500; // ms after a count that an edit has overtaken
const NEVER = { ts: -1, n: 0 }; // a stamp before all others

export class Directory {
  #recounting = new Set();
  /** How many descriptions of conversations it has taken. */
  #taken = 0;
  /** @type {WeakMap<Conversation, number>} the number of each one's latest description */
  #described = new WeakMap();
  /** @type {WeakMap<Conversation, number>} the number that each one's latest read mark has among the descriptions */
  #marked = new WeakMap();
  /** How many it had taken when this connection began. */
  #takenBefore = 0;

  constructor(client) {
    this.client = client;
    this.more = false; // the server has more conversations to list
    this.last = undefined; // id of the last one listed
    this.lastEvent = undefined; // the latest event of that one
    this.since = null; // conversations with a later event than this stamp have yet to be listed
    this.listing = false;
    this.strangers = new Map(); // conversations heard of by an event or a gap only -> cursor of what came
    this.sought = new Set(); // ids of conversations that listAlso has asked for on this connection
    client.onFrame('welcome', () => this.sought.clear());
  }

  // listMore lists on until there is a conversation to show that was not known.
  async listMore() {
    const { conversations } = this.client;
    const known = conversations.size;
    await this.#listWhile(() => conversations.size === known);
  }

  // listAll lists all conversations, for a search among them.
  async listAll() {
    await this.#listWhile(() => true);
  }

  // find returns a conversation that may not be listed yet, or null if the user is not in it.
  async find(id) {
    try {
      if (!this.client.get(id) && this.client.connection.switching) await this.client.connection.switching;
      return this.client.get(id) ?? await this.#info(id);
    } catch {
      return null;
    }
  }

  // listAlso asks for conversations that the settings name and that are not listed yet, once on each connection.
  async listAlso(ids) {
    for (const id of ids) {
      if (this.client.get(id) || this.sought.has(id)) continue;
      this.sought.add(id);
      if (await this.find(id)) this.client.on.changed();
    }
  }

  // listWhile lists one page after the other, while there are more and they are wanted. It resolves with false where the
  // connection was lost before that.
  async #listWhile(wanted) {
    if (this.listing) return false;
    this.listing = true;
    try {
      while (this.more && wanted()) await this.#listPage();
      return true;
    } catch (error) {
      if (error.code !== 'lost') this.client.on.notice(`${t('Couldn’t load more conversations.')} ${explain(error)}`);
      return false;
    } finally {
      this.listing = false;
      this.client.on.changed();
    }
  }

  async #listPage() {
    const { client } = this;
    try {
      const request = client.connection.request({ t: 'list', after: this.last, limit: LISTED, partial: true });
      const asked = this.#taken;
      await client.effects.during(request, ({ conversations, more }) => this.list(conversations, more, asked));
      client.on.changed();
    } catch (error) {
      if (error.code === 'not_found' && this.last) { // the user has left it, so the list starts again
        this.last = undefined;
        return;
      }
      if (error.retry_ms === undefined) throw error;
      await new Promise((resolve) => { client.after(resolve, error.retry_ms); });
    }
  }

  // welcome takes the first page of a connection's list.
  welcome({ conversations, more }) {
    const known = this.client.conversations;
    if (known.size > 0) this.since ??= latestStamp(known.values());
    this.#takenBefore = this.#taken;
    this.list(conversations, more);
  }

  /**
   * Asks about a conversation that an event has moved ahead of the pages still to be listed. It may have changed while
   * there was no connection, and no page will say so.
   * @param {Conversation} c
   * @param {{ts: number, n: number}} event
   */
  onEvent(c, event) {
    const isListed = this.#described.get(c) > this.#takenBefore;
    if (!isListed && !c.asking && this.lastEvent && isAfter(event, this.lastEvent)) this.refresh(c);
  }

  /**
   * Asks for the unread count again if the user's new read mark has left it in doubt.
   * @param {Conversation} c
   */
  onMark(c) {
    this.#marked.set(c, ++this.#taken);
    if (!c.counter.isExact) this.refresh(c);
  }

  // catchUp lists the conversations that became active without a connection, and those whose cursors did not fit hello.
  // Those that the list does not have became active while it was read, or the user has left them: info tells.
  async catchUp() {
    const stale = () => [...this.client.conversations.values()].filter((c) => c.stale);
    const isBehind = () => this.since === NEVER || (this.since !== null && isAfter(this.lastEvent, this.since));
    if (!await this.#listWhile(() => isBehind() || stale().length > 0)) return;
    this.since = null;
    for (const c of stale()) await this.refresh(c);
  }

  // refresh asks how c stands: whether the user is in it, and who else.
  async refresh(c) {
    const { client } = this;
    if (c.asking) {
      c.asking = 'again';
      return;
    }
    c.asking = 'once';
    c.isListedStale = true;
    try {
      await this.#describe(c);
      if (!c.direct && c.id === client.open) await this.listMembers(c);
    } catch (error) {
      if (error.code === 'not_found') c.member = false;
      else if (error.retry_ms !== undefined) client.after(() => this.refresh(c), error.retry_ms);
    }
    const { asking } = c;
    c.asking = '';
    if (asking === 'again') this.refresh(c);
    client.on.changed();
  }

  /**
   * Requests the first page of a room's members.
   * @param {Conversation} c
   */
  listMembers(c) {
    return this.client.effects.during(this.client.membersOf(c), ({ members }) => {
      c.people = members;
      c.isListedStale = false;
    });
  }

  /** @param {string} conv */
  #info(conv) {
    const { effects, connection } = this.client;
    const asked = this.#taken;
    return effects.during(connection.request({ t: 'info', conv }), (frame) => this.take(frame, asked));
  }

  /** @param {Conversation} c */
  async #describe(c) {
    await this.#info(c.id);
    c.counter.isCut = false;
  }

  /** Asks for the unread counts that a list has cut short, first those of direct conversations. */
  #recountNext() {
    const { conversations, connection } = this.client;
    if (connection.state !== 'online') return;
    const isDue = (c) => c.counter.isCut && c.member && !c.stale && !this.#recounting.has(c);
    const due = [...conversations.values()].filter(isDue).sort((a, b) => b.direct - a.direct);
    for (const c of due.slice(0, RECOUNTS - this.#recounting.size)) this.#recount(c);
  }

  /** @param {Conversation} c */
  async #recount(c) {
    const { client } = this;
    this.#recounting.add(c);
    try {
      await this.#describe(c);
    } catch ({ code, retry_ms: delay }) {
      if (code === 'not_found') c.member = false;
      else if (code !== 'lost') await new Promise((resolve) => { client.after(resolve, delay ?? RECOUNT_RETRY); });
    }
    this.#recounting.delete(c);
    this.#recountNext();
    client.on.changed();
  }

  // list takes a page of conversations.
  list(frames, more, asked) {
    for (const frame of frames) this.take(frame, asked);
    this.last = frames.at(-1)?.id ?? this.last;
    this.lastEvent = frames.at(-1)?.last;
    this.more = more && frames.length > 0;
    queueMicrotask(() => { // the open conversation's requests go first
      this.#recountNext();
      this.#refreshOmitted();
    });
  }

  /** Asks about the direct conversations that the list has passed over: the user may have hidden them elsewhere. */
  #refreshOmitted() {
    const { conversations, connection } = this.client;
    if (connection.state !== 'online' || connection.hasOutage) return;
    for (const c of conversations.values()) {
      const isShown = c.direct && c.member && !c.isHidden;
      const isListed = this.#described.get(c) > this.#takenBefore;
      const isPassed = !this.more || (this.lastEvent && isAfter(c.last, this.lastEvent));
      if (isShown && !isListed && isPassed && !c.stale && !c.asking) this.refresh(c);
    }
  }

  // take notes what a `conversation` says, unless a newer one has overtaken it. asked is #taken at its request.
  take(frame, asked = Infinity) {
    const { client } = this;
    let c = client.get(frame.id);
    const read = Cursor.parse(frame.read);
    if (c && this.#described.get(c) > asked && !Cursor.covers(Cursor.parse(frame.head), c.head)) return c;

    if (!c) {
      c = new Conversation(frame);
      this.#described.set(c, ++this.#taken);
      client.hails.restore(c);
      client.conversations.set(c.id, c);
      return c;
    }
    this.#described.set(c, ++this.#taken);
    c.update(frame);
    c.restored = false;
    client.threads.settleDoubts(c);
    if (!c.member || c.stale) {
      const hasDroppedEvents = this.strangers.has(c.id); // they may be later than this head
      const isCurrent = c.member && !hasDroppedEvents && Cursor.covers(c.log.cursor, c.head);
      c.member = true;
      c.stale = false;
      if (!isCurrent) client.restart(c, c.head);
    }
    if (!Cursor.covers(read, c.read)) client.marks.add(c); // what was sent has not arrived
    c.readTo(read, client.me);
    if (!c.counter.isExact && this.#marked.get(c) > asked) this.refresh(c); // a read mark has overtaken the count
    if (c.counter.missesEdit) client.after(() => c.counter.missesEdit && this.refresh(c), EDIT_RECOUNT);
    return c;
  }

  // meet asks for a conversation of which only an event has told, or has told again.
  meet(event) {
    const { conv, origin, seq } = event;
    if (event.isHailed) this.find(conv).then((c) => c?.counter.hail(event, c.read)).then(this.client.on.changed);
    this.discover(conv, new Map([[origin, seq]]));
  }

  // discover asks for a conversation whose live events have come as far as a cursor. During an import there are many,
  // so it waits where the server says so.
  async discover(conv, cursor) {
    const { client, strangers } = this;
    const met = strangers.get(conv);
    strangers.set(conv, Cursor.max(met ?? cursor, cursor));
    if (met) return;
    for (;;) {
      try {
        const asked = this.#taken;
        const c = this.take(await client.connection.request({ t: 'info', conv }), asked);
        c.log.cursor = Cursor.max(c.log.cursor, strangers.get(conv));
        if (c.direct) client.activity.onUnhidden();
        break;
      } catch (error) {
        if (error.code === 'lost') this.since = NEVER; // it may be anywhere in the next connection's list
        if (error.retry_ms === undefined) break;
        await new Promise((resolve) => { client.after(resolve, error.retry_ms); });
      }
    }
    strangers.delete(conv);
    client.on.changed();
  }
}
