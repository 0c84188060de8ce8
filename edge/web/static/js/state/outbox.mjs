// Outbox: what this user has said in this browser and has no `sent` for yet. Each item has a name of its own in the store, so that
// several tabs do not overwrite each other's. Every tab shows and can send all of them: the same key is said once.
//
// One send of a conversation is under way at a time, so that a refusal of one can never let
// a later one overtake it. What may have left is sent again with the same key, so that
// however often it is sent, it is said once. Only a forward whose original is unavailable lets later messages pass.
//
// An edit of an unsent message refers to it by its key, and waits for its ID. It never changes the message's own text,
// which this or another tab may have sent already. The removal of a reaction that may have been sent waits likewise.

import { t } from '../shared/i18n.mjs';
import { idOf } from './log.mjs';

const MOST = 500;
const MOST_RECENT = 100; // acknowledged events that are remembered
const UNSENT = 'unsent/'; // with its key, the ID of a message until the server gives it one
// A region remembers a key for 24 hours. After that a repeat could be a second message.
const REMEMBERED = 23 * 3_600_000;
const TIMER_SLACK = 5; // ms by which a timer may fire early
// An older item that a page takes up has waited for the user to come back, and not for the server.
const ABANDONED = 600_000;
const LATER = new Set(['rate_limited', 'unavailable']);

/** Orders items as they were written. */
const byAge = (a, b) => a.at - b.at || a.n - b.n;

/** Reports whether an item has files that aren't uploaded. */
export const lacksFiles = ({ files }) => Boolean(files?.some(({ id }) => !id));

/**
 * Reports whether an item is a forward that waits until its original is available: see forwards.mjs.
 * @param {{state: string, lacksOriginal?: boolean}} item
 */
export const awaitsOriginal = ({ state, lacksOriginal }) => state === 'queued' && Boolean(lacksOriginal);

/**
 * Returns the key in the ID of an unsent message, or nothing for any other ID.
 * @param {string} [id]
 */
export const unsentKey = (id) => (id?.startsWith(UNSENT) ? id.slice(UNSENT.length) : undefined);

/** Returns the item for what is stored. Attachments finds out whether its files are still being uploaded. */
function fromStored(stored) {
  return { ...stored, state: stored.state === 'failed' || lacksFiles(stored) ? 'failed' : 'queued' };
}

export class Outbox {
  /** The items that this tab doesn't send yet. */
  held = new WeakSet();
  /** @type {Map<string, any>} the user's latest events by key, which a log that is far back doesn't hold */
  recent = new Map();
  /** The items that another open tab has added. It reports their wait. */
  #foreign = new WeakSet();
  /** The items that another tab has removed. One that is under way stays until its response. */
  #removed = new WeakSet();

  // node() returns the node of the latest connection. onAcknowledged is Connection.acknowledged.
  // storeOf(conv) returns where the items of a conversation are kept.
  constructor({ now, date, uuid, store, storeOf = () => store, node = () => undefined, onAcknowledged = () => {} }) {
    Object.assign(this, { now, date, uuid, store, storeOf, node, onAcknowledged });
    this.user = null;
    // {key, conv, kind, text, ref, thread, inThread, mentions, files, forward, forwarded, target, at, n, state, tried, left, error}, in the order said: by at, then n. at and tried are dates: they
    // are kept over a reload. left is when the one try left, or null after others.
    // wait is {since, node, attempt}: the date and the node at which its wait began, and the date of its latest try.
    // state is queued, sending, failed or uploading. attachments.mjs has the fields of a message with files.
    this.items = [];
    this.holdUntil = 0; // the server wants silence until then
    this.heldConvs = new Map(); // the same for single conversations, during an outage
  }

  // open takes up what a user had said before this page.
  open(user) {
    if (this.user === user) return;
    this.user = user;
    this.items = [];
    this.recent.clear();
    this.restore(this.store);
  }

  // restore adds the items of a store that aren't known yet.
  restore(store) {
    const known = new Set(this.items.map(({ key }) => key));
    const found = store.names(this.#name('')).map((name) => store.get(name))
      .filter((item) => item && !known.has(item.key)).sort(byAge).map(fromStored);
    for (const item of found) if (!(this.date() - item.wait?.since < ABANDONED)) item.wait = this.#beginWait();
    this.items.unshift(...found);
  }

  // giveWay takes an item back if it has lost its turn since it was taken, and reports whether it did.
  giveWay(item) {
    if (this.#next(item.conv) === item && !this.#removed.has(item)) return false;
    if (item.state === 'sending') item.state = 'queued';
    return true;
  }

  /** Returns the item of a conversation whose turn it is. */
  #next(conv) {
    const waiting = this.waitingForUploads(conv);
    const isWaiting = (item) => waiting.has(item) || awaitsOriginal(item) || unsentKey(item.ref);
    return this.of(conv).find((item) => item.state !== 'failed' && !isWaiting(item));
  }

  /**
   * Returns what an encrypted change of an unsent event must sign, as Encrypted.targetOf does for a sent one.
   * @param {string} [ref]
   */
  targetOf(ref) {
    const key = unsentKey(ref);
    return key && { from: this.user, key };
  }

  /** @param {string} key */
  has(key) {
    return this.items.some((item) => item.key === key);
  }

  /**
   * Returns the edits that wait for a message's ID.
   * @param {string} key
   */
  editsOf(key) {
    return this.items.filter(({ ref }) => ref === UNSENT + key);
  }

  /**
   * Discards an item unless a tab may have sent it, and reports whether it is gone.
   * @param {string} key
   */
  withdraw(key) {
    const item = this.items.find((i) => i.key === key);
    if (item?.tried || this.refresh(key)?.tried) return false;
    this.settle(key);
    return true;
  }

  /** Queues the edits of a message that has become an event, or discards them with the message. */
  #settleEdits(key, event) {
    for (const edit of this.editsOf(key)) {
      if (!event) {
        this.settle(edit.key);
        continue;
      }

      const { files } = this.items.find((item) => item.key === key) ?? event; // they may have been uploaded since
      const target = edit.target && { ...edit.target, files };
      this.change(edit, { ref: idOf(event), target, state: 'queued', error: '' });
    }
  }

  /**
   * Returns the messages that are uploading, and those behind them in the room or the same thread.
   * @param {string} conv
   * @returns {Set<object>}
   */
  waitingForUploads(conv) {
    const places = new Set();
    const waiting = new Set();
    for (const item of this.of(conv)) {
      const place = item.inThread ? item.thread ?? item.ref : conv;
      if (item.state === 'uploading') places.add(place);
      if (item.kind === 'message' && places.has(place)) waiting.add(item);
    }
    return waiting;
  }

  #beginWait() {
    return { since: this.date(), node: this.node(), attempt: this.date() };
  }

  #name(key) {
    return `unsent.${this.user}/${key}`;
  }

  #keep(item) {
    if (this.#removed.has(item)) return;
    this.storeOf(item.conv).set(this.#name(item.key), item);
  }

  /** Changes an item that isn't under way, unless it has left the outbox. Its wait begins anew. */
  change(item, fields) {
    if (!this.items.includes(item)) return;
    Object.assign(item, fields, { wait: this.#beginWait() });
    this.#keep(item);
  }

  /**
   * Applies another tab's change of an item. It returns the item if the change has queued it.
   * @param {string} name
   * @param {any} stored null if it was sent or discarded
   */
  follow(name, stored) {
    const known = this.items.find(({ key }) => this.#name(key) === name);
    if (!stored) {
      if (known) this.#removed.add(known);
      this.#dropRemoved();
      return undefined;
    }

    const item = { wait: this.#beginWait(), ...fromStored(stored) };
    if (known) {
      const wasQueued = known.state === 'queued' || known.state === 'sending';
      if (wasQueued && item.state === 'queued') item.state = known.state;
      Object.assign(known, item, { files: item.files, mentions: item.mentions, left: known.left });
      return !wasQueued && known.state === 'queued' ? known : undefined;
    }

    this.#foreign.add(item);
    this.items.splice(this.items.findLastIndex((other) => byAge(other, item) <= 0) + 1, 0, item);
    return item.state === 'queued' ? item : undefined;
  }

  /**
   * Returns an item as it is stored now, unless it is gone. The event for another tab's change may come late.
   * @param {string} key
   */
  refresh(key) {
    const item = this.items.find((i) => i.key === key);
    if (!item) return undefined;

    const stored = this.storeOf(item.conv).get(this.#name(key));
    this.follow(this.#name(key), stored);
    return stored ? item : undefined;
  }

  #dropRemoved() {
    this.items = this.items.filter((item) => !this.#removed.has(item) || item.state === 'sending');
  }

  add({ conv, kind = 'message', text, ref, thread, inThread, mentions, files, forward, forwarded, target }, more = {}) {
    if (this.items.length >= MOST) {
      throw new Error(t('Too many messages are waiting to be sent. Try again once they’ve gone through.'));
    }
    const item = { key: this.uuid(), conv, kind, text, ref, thread, inThread, mentions, files, forward, forwarded, target, at: this.date(), n: (this.items.at(-1)?.n ?? 0) + 1, state: 'queued', tried: 0, left: null, error: '' };
    this.items.push(item);
    this.change(item, more);
    return item;
  }

  // take returns the frames that may go out now, and marks them as under way.
  take() {
    const [now, date] = [this.now(), this.date()];
    this.#dropRemoved();
    if (now < this.holdUntil) return [];
    const busy = new Set(this.items.filter((i) => i.state === 'sending').map((i) => i.conv));
    const out = [];
    for (const item of this.items) {
      if (item.state !== 'queued' || busy.has(item.conv) || now < (this.heldConvs.get(item.conv) ?? 0)) continue;
      if (item.tried && date - item.tried > REMEMBERED) {
        const error = t('An earlier attempt may have gone through. Check before you retry.');
        Object.assign(item, { state: 'failed', tried: 0, error });
        continue;
      }
      if (unsentKey(item.ref) && !this.has(unsentKey(item.ref))) { // another tab has sent or discarded its message
        Object.assign(item, { state: 'failed', error: t('The message changed in another tab. Edit it again.') });
        continue;
      }
      if (item !== this.#next(item.conv)) continue;
      busy.add(item.conv);
      if (this.held.has(item)) continue;
      item.wait.attempt = date;
      if (item.forward) item.attemptsInDoubt = (item.attemptsInDoubt ?? Number(item.tried > 0)) + 1;
      Object.assign(item, { state: 'sending', tried: item.tried || date, left: item.tried ? null : now });
      const { conv, key, kind, text, ref, thread, inThread, mentions, files, forward } = item;
      out.push({ t: 'send', conv, key, kind, text, ref, thread, in_thread: inThread, mentions, files: files?.map(({ id }) => ({ id })), forward });
      this.#keep(item); // before it leaves, or a reload would not know that it may have
    }
    return out;
  }

  // acknowledge is settle for an item that the server has, and reports its wait.
  acknowledge(key, event) {
    if (event) this.recent.set(key, event);
    if (this.recent.size > MOST_RECENT) this.recent.delete(this.recent.keys().next().value);

    const { state, wait } = this.items.find((i) => i.key === key && !this.#foreign.has(i)) ?? {};
    const date = this.date();
    if (wait && state !== 'failed') this.onAcknowledged(date - wait.since, date - wait.attempt, wait.node);
    for (const item of this.items) if (item.key === key) item.isSent = true;
    return this.settle(key, event);
  }

  // settle removes what turned out to be said, or is given up. It returns how long that took
  // from here to the region's log and back, where this was the one try. event is what it has become, if it was said.
  settle(key, event) {
    this.#settleEdits(key, event);
    const at = this.items.findIndex((i) => i.key === key);
    if (at < 0) return undefined;
    const [{ conv, state, left }] = this.items.splice(at, 1);
    this.storeOf(conv).set(this.#name(key), null);
    return state === 'sending' && left !== null ? this.now() - left : undefined;
  }

  // refused notes an error: some mean "later", the others are final until the user asks for
  // another try. It returns how long to wait before the next take. During an outage, other conversations don't wait.
  refused(key, { code, reason, message, retry_ms: wait = 1000 }, hasOutage = false) {
    const item = this.items.find((i) => i.key === key);
    if (item?.state !== 'sending' && item?.state !== 'queued') return 0; // another tab has got further
    if (item.forward && code === 'unavailable' && reason === 'history') {
      this.#awaitOriginal(item);
      return 0;
    }
    if (!LATER.has(code) && item.kind === 'reaction' && this.editsOf(key).length > 0) { // the user has removed it
      this.settle(key);
      return 0;
    }
    if (!LATER.has(code)) {
      const hasLostFiles = code === 'not_found' && Boolean(item.files) && !item.forwarded;
      Object.assign(item, { state: 'failed', tried: 0, error: message, hasLostFiles });
      this.#keep(item);
      return 0;
    }
    item.state = 'queued';
    if (hasOutage && code === 'unavailable') {
      this.heldConvs.set(item.conv, this.now() + wait - TIMER_SLACK);
      return wait;
    }
    this.holdUntil = Math.max(this.holdUntil, this.now() + wait);
    return this.holdUntil - this.now();
  }

  /** Sets a forward aside after an attempt that had no effect. If none had any, it can wait beyond REMEMBERED. */
  #awaitOriginal(item) {
    item.state = 'queued';
    this.refresh(item.key);
    const attemptsInDoubt = Math.max(0, item.attemptsInDoubt - 1);
    this.change(item, { lacksOriginal: true, attemptsInDoubt, tried: attemptsInDoubt > 0 ? item.tried : 0 });
  }

  // lost: the connection is gone, and with it the answers under way.
  lost() {
    for (const item of this.items) if (item.state === 'sending') item.state = 'queued';
    this.#dropRemoved();
    this.holdUntil = 0;
    this.heldConvs.clear();
  }

  retry(key) {
    const item = this.items.find((i) => i.key === key);
    if (item?.state === 'failed' && !lacksFiles(item)) this.change(item, { state: 'queued', error: '' });
  }

  /** Discards all items. */
  clear() {
    for (const { key } of [...this.items]) this.settle(key);
  }

  of(conv) {
    return this.items.filter((i) => i.conv === conv);
  }
}
