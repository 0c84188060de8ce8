// The API of end-to-end encryption, which index.d.ts describes, and its work in the background.

import { Account } from './account.mjs';
import { fingerprint, safetyNumber } from './codes.mjs';
import { Conversations } from './conversations.mjs';
import { Directory } from './directory.mjs';
import { codeOf, EncryptionError } from './errors.mjs';
import { isDirect, isEncrypted } from './ids.mjs';
import { isKeychain } from './keychain.mjs';
import { Opener } from './opener.mjs';
import { prepare } from './primitives.mjs';
import { Readers } from './readers.mjs';
import { Replays } from './replays.mjs';
import { Retries } from './retries.mjs';
import { Sealer } from './sealer.mjs';

/** @import { Event, Frame } from '../index.js' */
/** @import { Change, Draft, NewRoom, OpenOptions, Options, Request } from './index.js' */
/** @import { Owner } from './record_set.mjs' */

/** How often a request is repeated after `rate_limited`. */
const MAX_REPEATS = 10;

/** How long to wait before reading records again, after a failure or if the server announces no changes. */
const POLL_MS = 10_000;

/** How long signing out waits for the server. */
const SIGN_OUT_MS = 3000;

/** Devices wait a random time before healing a fork. If they all did at once, each round would be a new fork. */
const HEAL_MS = { least: 500, spread: 2500 };

/**
 * Returns a request function that waits out rate limits.
 * @param {Request} request
 * @returns {Request}
 */
const patient = (request) => async (frame) => {
  for (let repeats = 0; ; repeats++) {
    try {
      return await request(frame);
    } catch (error) {
      if (codeOf(error) === 'unsupported') throw new EncryptionError('unsupported');
      if (codeOf(error) !== 'rate_limited' || repeats === MAX_REPEATS) throw error;
      const { retry_ms: wait = 1000 } = /** @type {{retry_ms?: number}} */ (error);
      await new Promise((resolve) => { setTimeout(resolve, wait); });
    }
  }
};

/** @param {Frame} event */
const changesMembers = ({ kind }) => kind === 'join' || kind === 'leave';

/**
 * Waits for a step that must not keep the user from signing out, and ignores its failure.
 * @param {Promise<unknown>} step
 */
async function briefly(step) {
  let timer;
  await Promise.race([step.catch(() => {}), new Promise((resolve) => { timer = setTimeout(resolve, SIGN_OUT_MS); })]);
  clearTimeout(timer);
}

export class Encryption {
  #user;
  #store;
  #directory;
  #account;
  #conversations;
  #retries;
  #readers;
  #sealer;
  #opener;
  #unwatch;
  /** @type {Set<(change: Change) => void>} */
  #listeners = new Set();
  /** @type {Map<string, ReturnType<typeof setTimeout>>} */
  #timers = new Map();
  #isClosed = false;

  /** @param {Options} options */
  static async open(options) {
    if (!await prepare()) throw new EncryptionError('unsupported_browser');
    const encryption = new Encryption(options);
    try {
      await encryption.#account.load();
    } catch (error) {
      encryption.close();
      throw error;
    }
    return encryption;
  }

  /** @param {Options} options */
  constructor({ user, request: send, store, connected = async () => {}, now: clock = Date.now }) {
    const now = () => Math.round(clock());
    const request = patient(async (frame) => {
      this.#checkOpen();
      const response = await send(frame);
      this.#checkOpen(); // nothing may be stored after `forget`
      return response;
    });
    this.#user = user;
    this.#store = store;
    this.#directory = new Directory(user, request, store, (owner) => this.#changed(owner), () => this.#pollLater());
    this.#account = new Account(user, this.#directory, store, now);
    const replays = new Replays(store, this.#directory);
    this.#retries = new Retries(store, now);
    this.#readers = new Readers(store);
    this.#conversations = new Conversations(
      user, request, this.#directory, this.#account, this.#retries, this.#readers, now);
    this.#sealer = new Sealer(this.#account, this.#conversations, this.#retries, replays, connected, now);
    this.#opener = new Opener(user, this.#account, this.#directory, this.#conversations, replays, now);
    this.#unwatch = store.watch?.((key) => this.#reload(key).catch(() => {}));
  }

  #checkOpen() {
    if (this.#isClosed) throw new EncryptionError('not_ready');
  }

  close() {
    this.#isClosed = true;
    this.#unwatch?.();
    this.#listeners.clear();
    for (const timer of this.#timers.values()) clearTimeout(timer);
  }

  async forget() {
    this.#isClosed = true;
    this.#account.keychain.forget();
    await this.#store.clear();
    this.close();
  }

  // ---- changes

  /** @param {(change: Change) => void} listener */
  onChange(listener) {
    this.#listeners.add(listener);
    return () => { this.#listeners.delete(listener); };
  }

  /** @param {Change} change */
  async #changed(change) {
    if (change.user === this.#user) {
      this.#healLater();
      await this.#account.updateCodes();
    }
    for (const listener of this.#listeners) queueMicrotask(() => listener(change));
  }

  /** @param {string} key what another tab changed in the store, or '' if it signed out */
  async #reload(key) {
    if (!isKeychain(key) && key !== '') return this.#directory.reload(key);
    await this.#account.load();
    await this.#changed({ user: this.#user });
    if (key === '') this.close();
  }

  /**
   * Runs a task after a time, unless one of that name is waiting.
   * @param {string} name
   * @param {number} ms
   * @param {() => void} task
   */
  #later(name, ms, task) {
    if (this.#isClosed || this.#timers.has(name)) return;
    const timer = setTimeout(() => {
      this.#timers.delete(name);
      task();
    }, ms);
    Object(timer).unref?.(); // in Node.js, it doesn't keep the process alive
    this.#timers.set(name, timer);
  }

  #healLater() {
    const wait = HEAL_MS.least + Math.random() * HEAL_MS.spread;
    this.#later('heal', wait, () => this.#account.heal().catch(() => {})); // a failure leads to another change
  }

  #pollLater() {
    this.#later('poll', POLL_MS, () => this.#catchUp([{ user: this.#user }, ...this.#directory.failed()]));
  }

  /** @param {Frame} frame */
  receive(frame) {
    if (this.#isClosed) return;
    if (frame.t === 'welcome') {
      this.#directory.invalidate();
      this.#conversations.invalidate();
      if (!frame.encryption) return;
      this.#catchUp(this.#directory.stale());
      this.#healLater();
    } else if (frame.t === 'records_changed') {
      const owner = frame.conv ? { conv: frame.conv } : { user: frame.user };
      this.#directory.invalidate(owner);
      if (frame.conv) this.#conversations.invalidate(frame.conv);
      this.#catchUp([owner]);
    } else if (frame.t === 'gap' || changesMembers(frame)) {
      if (!isEncrypted(frame.conv)) return;
      // The user may have been out of the room, and only members are told that its records have changed.
      this.#directory.invalidate({ conv: frame.conv });
      this.#conversations.invalidate(frame.conv);
      this.#changed({ conv: frame.conv });
    } else if (frame.t === 'conversation' || frame.events?.some(changesMembers)) {
      // A response can overtake the live events.
      const conv = frame.conv ?? frame.id;
      if (isEncrypted(conv) && !isDirect(conv)) this.#conversations.invalidate(conv);
    }
  }

  /** @param {Owner[]} owners */
  async #catchUp(owners) {
    await Promise.allSettled(owners.map((owner) => this.#directory.sync([owner])));
    if (!this.#directory.isFresh({ user: this.#user })) this.#pollLater();
  }

  async refresh() {
    const owner = { user: this.#user };
    this.#directory.invalidate(owner);
    await this.#directory.sync([owner]);
    await this.#account.updateCodes();
    await this.#account.heal();
    if (!this.#directory.isFresh(owner)) this.#pollLater();
  }

  // ---- the user's devices

  get status() {
    return this.#account.status;
  }

  get keyChanged() {
    return this.#account.mustAsk;
  }

  get hasFormerKeys() {
    return this.#account.set.roots.length > 1;
  }

  get verificationCode() {
    return this.requests().find(({ id }) => id === this.#account.device?.id)?.code ?? '';
  }

  requests() {
    const { root, waiting, requests } = this.#account.set.devices();
    return waiting.flatMap((id) => {
      const [request, code] = [requests.get(id), this.#account.codes.get(`${root} ${id}`)];
      return request && code ? [{ id, name: request.name, code, ts: request.ts }] : [];
    }).sort((a, b) => a.ts - b.ts);
  }

  devices() {
    return this.#account.show();
  }

  setUp({ name = '' } = {}) {
    return this.#account.setUp(name);
  }

  reset({ name = '' } = {}) {
    return this.#account.setUp(name, async (device, root) => {
      const stored = (await this.#store.keys('room/')).map((key) => key.slice('room/'.length));
      return this.#conversations.handOver(device, root, stored);
    });
  }

  requestApproval({ name = '' } = {}) {
    return this.#account.requestApproval(name);
  }

  /** @param {string} code */
  recover(code, { name = '' } = {}) {
    return this.#account.recover(code, name);
  }

  /** @param {string} id */
  approve(id) {
    return this.#account.approve(id);
  }

  /** @param {string} id */
  revoke(id) {
    return this.#account.revoke(id);
  }

  /** @param {string} id */
  planRevocation(id) {
    return this.#account.planRevocation(id);
  }

  retire() {
    return briefly(this.#account.retire());
  }

  async wouldLoseKeys() {
    this.#directory.invalidate({ user: this.#user });
    await briefly(this.#directory.sync([{ user: this.#user }]));
    return this.#account.wouldLoseKeys();
  }

  // ---- other users

  /** @param {string} user */
  async person(user) {
    await this.#directory.sync([{ user }, { user: this.#user }]);
    const { root, hasKeyChanged, saved } = this.#directory.get({ user });
    const keyChanged = user === this.#user ? this.keyChanged : hasKeyChanged;
    // Never a root that only the server says is this user's.
    const own = { user: this.#user, root: this.#account.device?.root ?? '' };
    return {
      user,
      key: root,
      hasKeys: root !== '',
      keyChanged,
      verified: root !== '' && saved.verified === root && !keyChanged,
      fingerprint: root && await fingerprint({ user, root }),
      safetyNumber: root && own.root ? await safetyNumber(own, { user, root }) : '',
    };
  }

  /**
   * @param {string} user
   * @param {string} key
   */
  async acceptKey(user, key) {
    await this.#directory.load([{ user }]);
    const set = this.#directory.get({ user });
    if (key !== set.root) throw new EncryptionError('key_changed', [user]);
    if (key) await set.accept(key);
  }

  /**
   * @param {string} user
   * @param {string} key
   * @param {boolean} isVerified
   */
  async setVerified(user, key, isVerified) {
    if (isVerified) await this.acceptKey(user, key);
    await this.#directory.get({ user }).update(() => ({ verified: isVerified ? key : '' }));
  }

  // ---- conversations

  /** @param {string} conv */
  isEncrypted(conv) {
    return isEncrypted(conv);
  }

  /** @param {NewRoom} room */
  createRoom(room) {
    return this.#conversations.createRoom(room);
  }

  /** @param {string} user */
  createDirect(user) {
    return this.#conversations.createDirect(user);
  }

  /** @param {string} conv */
  members(conv) {
    return this.#conversations.members(conv);
  }

  /** @param {string} conv */
  isCreator(conv) {
    return this.#conversations.isCreator(conv);
  }

  /** @param {string} conv */
  admitted(conv) {
    if (isDirect(conv)) return [];
    return [...new Set([...this.#conversations.membership(conv).members.values()].map(({ user }) => user))].sort();
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   */
  add(conv, users) {
    return this.#conversations.add(conv, users);
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   */
  admit(conv, users) {
    return this.#conversations.admit(conv, users);
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   */
  sendWithout(conv, users) {
    return this.#readers.set(conv, users, false);
  }

  /**
   * @param {string} conv
   * @param {string} user
   */
  remove(conv, user, { ban = false, keepInvitations = false } = {}) {
    return this.#conversations.remove(conv, user, { ban, keepInvitations });
  }

  /**
   * @param {string} conv
   * @param {string} user
   */
  planRemoval(conv, user) {
    return this.#conversations.planRemoval(conv, user);
  }

  /** @param {string} conv */
  leave(conv) {
    return this.#conversations.remove(conv, this.#user, { ban: false, keepInvitations: false });
  }

  // ---- messages and calls

  /** @param {Draft} draft */
  seal(draft) {
    return this.#sealer.seal(draft);
  }

  /**
   * @param {string} conv
   * @param {string} key
   */
  sent(conv, key) {
    return this.#retries.forget(conv, key);
  }

  /**
   * @param {Event} event
   * @param {OpenOptions} options
   */
  open(event, options = {}) {
    return this.#opener.open(event, options);
  }

  /**
   * @param {string} conv
   * @param {string} payload
   */
  signSignal(conv, payload) {
    return this.#sealer.signSignal(conv, payload);
  }

  /** @param {{conv: string, from: string, payload: string}} frame */
  verifySignal(frame) {
    return this.#opener.verifySignal(frame);
  }
}
