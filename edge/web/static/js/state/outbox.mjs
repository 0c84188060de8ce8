// Outbox: what this user has said in this browser and has no `sent` for yet. Each item has a name of its own in the store, so that
// several tabs do not overwrite each other's. A tab that starts also sends what others have left: the same key is said once.
//
// One send of a conversation is under way at a time, so that a refusal of one can never let
// a later one overtake it. What may have left is sent again with the same key, so that
// however often it is sent, it is said once.

const MOST = 500;
// A region remembers a key for 24 hours. After that a repeat could be a second message.
const REMEMBERED = 23 * 3_600_000;
const TIMER_SLACK = 5; // ms by which a timer may fire early
// An older item that a page takes up has waited for the user to come back, and not for the server.
const ABANDONED = 600_000;
const LATER = new Set(['rate_limited', 'unavailable']);

export class Outbox {
  // node() returns the node of the latest connection. onAcknowledged is Connection.acknowledged.
  // storeOf(conv) returns where the items of a conversation are kept.
  constructor({ now, date, uuid, store, storeOf = () => store, node = () => undefined, onAcknowledged = () => {} }) {
    Object.assign(this, { now, date, uuid, store, storeOf, node, onAcknowledged });
    this.user = null;
    // {key, conv, kind, text, ref, thread, inThread, mentions, files, forward, forwarded, target, at, n, state, tried, left, error}, in the order said: by at, then n. at and tried are dates: they
    // are kept over a reload. left is when the one try left, or null after others.
    // wait is {since, node, attempt}: the date and the node at which its wait began, and the date of its latest try.
    this.items = [];
    this.holdUntil = 0; // the server wants silence until then
    this.heldConvs = new Map(); // the same for single conversations, during an outage
  }

  // open takes up what a user had said before this page.
  open(user) {
    if (this.user === user) return;
    this.user = user;
    this.items = [];
    this.restore(this.store);
  }

  // restore adds the items of a store that aren't known yet.
  restore(store) {
    const known = new Set(this.items.map(({ key }) => key));
    const found = store.names(this.#name('')).map((name) => store.get(name))
      .filter((item) => item && !known.has(item.key)).sort((a, b) => a.at - b.at || a.n - b.n)
      .map((item) => (item.state === 'failed' ? item : { ...item, state: 'queued' }));
    for (const item of found) if (!(this.date() - item.wait?.since < ABANDONED)) item.wait = this.#beginWait();
    this.items.unshift(...found);
  }

  // giveWay queues an item again if an earlier one was restored after it was taken, and reports whether it did.
  giveWay(item) {
    const isLater = this.of(item.conv).find(({ state }) => state !== 'failed') !== item;
    if (isLater) item.state = 'queued';
    return isLater;
  }

  #beginWait() {
    return { since: this.date(), node: this.node(), attempt: this.date() };
  }

  #name(key) {
    return `unsent.${this.user}/${key}`;
  }

  #keep(item) {
    this.storeOf(item.conv).set(this.#name(item.key), item);
  }

  // removed: another tab has sent or discarded an item.
  removed(name) {
    this.items = this.items.filter(({ key }) => this.#name(key) !== name);
  }

  add({ conv, kind = 'message', text, ref, thread, inThread, mentions, files, forward, forwarded, target }) {
    if (this.items.length >= MOST) throw new Error('Too many messages are waiting to be sent. Try again once they’ve gone through.');
    const item = { key: this.uuid(), conv, kind, text, ref, thread, inThread, mentions, files, forward, forwarded, target, at: this.date(), n: (this.items.at(-1)?.n ?? 0) + 1, state: 'queued', tried: 0, left: null, error: '' };
    item.wait = this.#beginWait();
    this.items.push(item);
    this.#keep(item);
  }

  // take returns the frames that may go out now, and marks them as under way.
  take() {
    const [now, date] = [this.now(), this.date()];
    if (now < this.holdUntil) return [];
    const busy = new Set(this.items.filter((i) => i.state === 'sending').map((i) => i.conv));
    const out = [];
    for (const item of this.items) {
      if (item.state !== 'queued' || busy.has(item.conv) || now < (this.heldConvs.get(item.conv) ?? 0)) continue;
      if (item.tried && date - item.tried > REMEMBERED) {
        Object.assign(item, { state: 'failed', tried: 0, error: 'An earlier attempt may have gone through. Check before you retry.' });
        continue;
      }
      busy.add(item.conv);
      item.wait.attempt = date;
      Object.assign(item, { state: 'sending', tried: item.tried || date, left: item.tried ? null : now });
      const { conv, key, kind, text, ref, thread, inThread, mentions, files, forward } = item;
      out.push({ t: 'send', conv, key, kind, text, ref, thread, in_thread: inThread, mentions, files: files?.map(({ id }) => ({ id })), forward });
      this.#keep(item); // before it leaves, or a reload would not know that it may have
    }
    return out;
  }

  // acknowledge is settle for an item that the server has, and reports its wait.
  acknowledge(key) {
    const { state, wait } = this.items.find((i) => i.key === key) ?? {};
    const date = this.date();
    if (wait && state !== 'failed') this.onAcknowledged(date - wait.since, date - wait.attempt, wait.node);
    return this.settle(key);
  }

  // settle removes what turned out to be said, or is given up. It returns how long that took
  // from here to the region's log and back, where this was the one try.
  settle(key) {
    const at = this.items.findIndex((i) => i.key === key);
    if (at < 0) return undefined;
    const [{ conv, state, left }] = this.items.splice(at, 1);
    this.storeOf(conv).set(this.#name(key), null);
    return state === 'sending' && left !== null ? this.now() - left : undefined;
  }

  // refused notes an error: some mean "later", the others are final until the user asks for
  // another try. It returns how long to wait before the next take. During an outage, other conversations don't wait.
  refused(key, { code, message, retry_ms: wait = 1000 }, hasOutage = false) {
    const item = this.items.find((i) => i.key === key);
    if (!item) return 0;
    if (!LATER.has(code)) {
      Object.assign(item, { state: 'failed', tried: 0, error: message });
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

  // lost: the connection is gone, and with it the answers under way.
  lost() {
    for (const item of this.items) if (item.state === 'sending') item.state = 'queued';
    this.holdUntil = 0;
    this.heldConvs.clear();
  }

  retry(key) {
    const item = this.items.find((i) => i.key === key);
    if (item?.state !== 'failed') return;
    Object.assign(item, { state: 'queued', error: '', wait: this.#beginWait() });
    this.#keep(item);
  }

  of(conv) {
    return this.items.filter((i) => i.conv === conv);
  }
}
