// A tab without a DOM. It calls the state code as the views do, for a screen with a fixed number of rows.

import { Archive } from '../../static/js/state/archive.mjs';
import { Client } from '../../static/js/state/client.mjs';
import { compare, idOf } from '../../static/js/state/log.mjs';
import { Lookup } from '../../static/js/state/lookup.mjs';
import { Thread } from '../../static/js/state/replies.mjs';
import { Store } from '../../static/js/state/store.mjs';
import { rootOf } from '../../static/js/state/summaries.mjs';
import { conversationItems, threadItems } from '../../static/js/state/timeline.mjs';
import { SIGNED_OUT, Tokens, userOf } from '../../static/js/state/token.mjs';
import { storageOf } from './browser.mjs';
import { screenOf } from './screen.mjs';

const ROWS = 12;
const NEAR = 20; // rows from an end of the log at which the next page is fetched
const HELD = 300; // far fewer than in the view, so that small rooms are let go of too
const NEARBY = 200;
export const ACTIVITY_ITEMS = 120; // that the user scrolls through

export class Tab {
  items = [];
  replies = [];
  /** The event of the first row on screen, 'new' for the first unread one, or null at the end. */
  top = null;
  /** The outcome of each jump: {conv, id, outcome}. */
  jumps = [];
  /** The toasts since the last check. */
  notices = [];
  /** The conversation and ID of each message that has alerted. */
  alerts = [];
  /** Where the user has moved down past messages: {conv, from, to}. Without `to`, they have gone to the end. */
  passed = [];
  /** A hidden tab is drawn, but nobody reads it. */
  isHidden = false;
  /** Whether the user was signed out while the page was open. */
  isSignedOut = false;
  /** Whether the server keeps the user's settings, once it has responded. */
  hasSettings;
  /** When the first change happened that a dialog, which draws itself, hasn't been told of. */
  dialogStaleSince = Infinity;
  window = new EventTarget();
  /** The conversation of each jump that hasn't ended. */
  #jumping = [];
  #isDue = false;
  #isClosed = false;
  /** What `screenOf` returned when the tab was last drawn. */
  #drawn = null;
  /** Whether any of the client's code may have run since `verifyDrawn`. */
  #hasRun = false;

  /**
   * Opens the page with the stored token. Its archive loads before or after it connects.
   * @param {{session: Map<string, string>, random: () => number}} options session is the tab's sessionStorage
   */
  constructor(world, browser, { session, random }) {
    const { setTimeout: after, ...clock } = world.time.env();
    const { network } = browser;
    const store = new Store(browser.newStorage());
    const tokens = new Tokens(store, new Store(storageOf(session)));
    const token = tokens.get();
    const user = userOf(token);
    const run = (f) => {
      this.#hasRun = true;
      if (!this.#isClosed) f();
    };

    Object.assign(this, { browser, session, tokens });
    this.client = new Client({
      url: 'https://parley.test',
      token,
      user,
      store,
      on: {
        changed: () => {
          this.dialogStaleSince = Math.min(this.dialogStaleSince, world.time.t);
          this.#changed();
        },
        notice: (text) => this.notices.push(text),
        message: (c, event) => this.alerts.push(`${c.id} ${idOf(event)}`),
        signedOut: (why) => { throw new Error(why); },
      },
      env: {
        ...clock,
        setTimeout: (f, ms) => after(() => run(f), ms),
        random,
        uuid: () => `key-${++browser.keys}`,
        WebSocket: network.socketClass(),
        fetch: () => Promise.reject(new Error('only WebSockets and files get through')),
        put: (request) => new Promise((resolve, reject) => {
          network.put(request).then((response) => run(() => resolve(response)), (error) => run(() => reject(error)));
        }),
        withoutLocation: async (file) => file,
      },
    });
    this.#start(user, 50 * random());
  }

  /** Does what the shell does for a new client. */
  #start(user, archiveDelay) {
    const { client, browser } = this;
    this.archive = new Archive(user);
    this.directory = new Lookup(client, (query, after) => client.rooms.list(query, 2, after));

    browser.windows.set(client.store.storage, this.window);
    this.#withWindow(() => {
      client.store.replayMissedChanges();
      client.store.onChanged((name, removed) => {
        if (name === SIGNED_OUT && removed === user) this.#leave();
        else client.onStored(name);
      });
      this.window.dispatchEvent(new Event('pageshow'));
    });
    client.onChange(() => { this.dialogStaleSince = Infinity; });

    client.onFrame('welcome', async () => {
      client.thread?.resume();
      this.hasSettings = await client.notify.load();
    });
    client.start();
    this.restored = new Promise((resolve) => { browser.after(resolve, archiveDelay); }).then(async () => {
      client.restore(browser.isPrivate ? [] : await this.archive.load());
      this.#changed();
    });
  }

  #withWindow(f) {
    globalThis.window = this.window;
    f();
    delete globalThis.window;
  }

  close() {
    this.#isClosed = true;
    this.browser.windows.delete(this.client.store.storage);
    this.client.drafts.save();
    this.client.stop();
  }

  /** Signs the user out in all tabs, and resolves when the archive is empty. */
  signOut() {
    this.client.forget();
    const removal = this.archive.remove();
    this.tokens.tellSignOut(this.client.me);
    this.#leave();
    return removal;
  }

  #leave() {
    this.isSignedOut = true;
    this.client.outbox.clear();
    this.tokens.forget(true);
    this.close();
  }

  /** Puts the page into the back/forward cache, where it gets no storage events. */
  freeze() {
    const { client, browser } = this;
    client.attachments.leave();
    client.drafts.save();
    this.window.dispatchEvent(new Event('pagehide'));
    browser.windows.delete(client.store.storage);
  }

  /** Shows a frozen page again. */
  thaw() {
    const { client, browser } = this;
    browser.windows.set(client.store.storage, this.window);
    this.#withWindow(() => this.window.dispatchEvent(new Event('pageshow')));
    client.attachments.comeBack();
  }

  save() {
    return this.archive.save(this.client.list());
  }

  get c() {
    return this.client.get(this.client.open);
  }

  /** The index of the first row on screen. */
  get at() {
    const { items, top } = this;
    const last = Math.max(0, items.length - ROWS);
    const at = top && top !== 'new' ? items.findIndex(({ event }) => compare(event, top) >= 0) : -1;
    return at < 0 ? last : Math.min(at, last);
  }

  get onScreen() {
    return this.items.slice(this.at, this.at + ROWS);
  }

  /** Returns a function that reports whether an event was seen or passed, by this page or an earlier one. */
  seenIn(c) {
    const stored = this.client.store.get(`seen.${this.client.me}/${c.id}`) ?? [];
    return (event) => c.reading.has(event)
      || stored.some(([origin, first, last]) => origin === event.origin && first <= event.seq && event.seq <= last);
  }

  get visibleReplies() {
    return this.replies.slice(-ROWS);
  }

  /** Opens a conversation at a message, or else at its first unread one. */
  open(conv, message) {
    if (!this.client.get(conv)) return;
    if (this.c) this.c.place = null;
    this.client.thread = null;
    this.client.select(conv, false, false, Boolean(message));
    this.top = this.c.newAfter && !message ? 'new' : null;
    if (message) this.jumpTo(message);
    this.draw();
  }

  openThread(root, linked) {
    this.client.thread = root ? new Thread(this.client, this.c, root, linked) : null;
    this.draw();
  }

  scroll(rows) {
    const from = this.onScreen[0]?.event;
    const at = Math.max(0, this.at + rows);
    const isAtEnd = at + ROWS >= this.items.length && !this.c.log.ahead;
    const sent = this.items.filter(({ event }) => !event.unsent);
    this.top = isAtEnd ? null : (sent[at] ?? sent.at(-1))?.event ?? null;
    if (rows < 0) this.c.awaitsEnd = false;
    if (rows > 0) this.passed.push({ conv: this.c.id, from, to: this.top });
    this.draw();
  }

  /** Dismisses the unseen messages above the screen. */
  dismiss() {
    this.passed.push({ conv: this.c.id, to: this.onScreen[0]?.event });
    this.client.marks.dismiss(this.c);
  }

  async jumpTo(id) {
    const { c } = this;
    c.reading.keepUnread();
    c.awaitsEnd = false;
    const { outcome, event } = await this.#whileJumping(this.client.pages.locate(c, id).then((result) => {
      if (this.c === c && result.outcome === 'held') this.top = result.event;
      return result;
    }));
    if (this.#isClosed || this.c !== c) return;

    this.jumps.push({ conv: c.id, id, outcome });
    if (outcome === 'reply') this.openThread(rootOf(event), idOf(event));
    this.draw();
  }

  async toEnd(skipsUnread) {
    const { c } = this;
    if (skipsUnread) this.passed.push({ conv: c.id, from: this.onScreen[0]?.event });
    await this.#whileJumping(this.client.pages.toEnd(c, { skipsUnread }).then(() => {
      if (this.c === c) this.top = null;
    }));
    this.#changed();
  }

  #whileJumping(promise) {
    const { c } = this;
    this.#jumping.push(c);
    return promise.finally(() => this.#jumping.splice(this.#jumping.indexOf(c), 1));
  }

  #changed() {
    if (this.#isDue) return;
    this.#isDue = true;
    this.client?.after(() => {
      this.#isDue = false;
      this.draw();
    }, 16);
  }

  draw() {
    if (this.#isClosed) return;
    if (this.c) this.#drawConversation();
    else Object.assign(this, { items: [], replies: [] });
    this.#drawLists();
    this.#drawn = screenOf(this, this.items, this.replies);
    this.#hasRun = false;
  }

  /** Throws if the state has changed what is on screen, without having the views drawn again. */
  verifyDrawn() {
    const { client, c } = this;
    const { network, windows } = this.browser;
    this.#hasRun ||= network.usedAt === client.now();
    // A read of several steps is drawn at its end, and what another tab stores is shown after the tab's own event.
    const isWaiting = client.connection.requests.size > 0 || client.now() <= network.retryAt || windows.size > 1;
    if (!this.#hasRun || isWaiting || this.#isDue || !this.#drawn) return;

    this.#hasRun = false;
    const items = c ? conversationItems(client, c) : [];
    const now = screenOf(this, items, client.thread ? threadItems(client, client.thread) : []);
    const part = Object.keys(now).find((name) => now[name] !== this.#drawn[name]);
    if (part) throw new Error(`\n! not drawn again: ${part} was ${this.#drawn[part]}\n! and is ${now[part]}`);
  }

  #drawLists() {
    const { activity, connection, search } = this.client;
    const feed = activity.shown;
    feed?.retryMissing();
    if (feed && !feed.error && feed.items.length < ACTIVITY_ITEMS && connection.state === 'online') feed.loadMore();
    search.retryMissing();
    this.directory.retryMissing();
  }

  #drawConversation() {
    const { client, c } = this;
    if (c.awaitsEnd && client.connection.state === 'online') this.toEnd(false);
    const isJumping = this.#jumping.includes(c);
    c.blockedJump?.retryMissing();
    client.pins.retryMissing(c);
    if (!this.top && !isJumping) client.trim(c);
    this.items = conversationItems(client, c);
    this.#drawThread();
    if (!c.log.loaded || isJumping) return;

    if (this.top === 'new') {
      this.top = this.items.find(({ event }) => !event.unsent && !c.reading.has(event))?.event ?? null;
      c.seeksUnread = false;
    }
    const events = this.onScreen.map(({ event }) => event).filter(({ unsent }) => !unsent);
    if (c.log.ahead) this.top ??= events[0];
    c.place = this.top && !c.awaitsEnd ? events[0] ?? null : null;
    if (!this.isHidden) {
      for (const event of events) this.browser.seen.add(`${c.id} ${idOf(event)}`);
      client.seen(c, events.at(-1) ?? null, events[0] ?? null);
    }
    for (const item of this.onScreen) if (item.replyTo) item.quoted ??= client.quotes.quotedBy(c, item.event);
    this.#loadNearby(c);
  }

  #loadNearby(c) {
    const isFull = !c.loading && c.log.size > HELD;
    if (c.error) return;
    if (this.at < NEAR && c.log.more) {
      if (isFull && this.top) c.log.drop(NEARBY);
      this.client.pages.load(c);
    } else if (c.log.ahead && this.at + ROWS + NEAR > this.items.length) {
      if (isFull) c.log.trim(NEARBY);
      this.client.pages.next(c);
    }
  }

  #drawThread() {
    const { thread } = this.client;
    this.replies = thread ? threadItems(this.client, thread) : [];
    if (!thread) return;

    if (thread.awaitsEnd && this.client.connection.state === 'online') thread.toEnd();
    const { log } = thread;
    if (log.more && !thread.error && (thread.linked || (!log.ahead && thread.hasUnloaded(this.replies)))) thread.load();
    const visible = this.isHidden ? [] : this.visibleReplies.filter(({ event }) => !event.unsent).map(({ id }) => id);
    for (const id of visible) this.browser.seen.add(`${thread.c.id} ${id}`);
    thread.look(this.replies, visible);
    thread.retryMissing();
    thread.blockedJump?.retryMissing();
  }
}
