// A server for the tests of end-to-end encryption. Tests reach into its sets and member lists to make it hostile.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';

import { directID, roomID } from '../../client/js/e2e/ids.mjs';
import { Encryption, memoryStore } from '../static/js/e2e/protocol.mjs';

export const refusal = (code) => Object.assign(new Error(code), { code });

/** The payload of a record. */
export const payloadOf = (jws) => JSON.parse(Buffer.from(jws.split('.')[1], 'base64url'));

/** Reports whether a record is a device's request, which has its name. */
function isRequest(jws) {
  try {
    return payloadOf(jws).t === 'request';
  } catch {
    return false;
  }
}

export class Server {
  time = 1_800_000_000_000;
  sets = new Map(); // user or conversation -> Set of records
  members = new Map(); // conversation -> Set of users, the owner first
  devices = [];
  requests = [];
  pageSize = 1000;
  maxRecords = Infinity;
  /** How many records beyond `maxRecords` a user can upload with `replace`, until they are signed out everywhere. */
  reserve = 100;
  announces = true;
  /** Sees each request first. It can throw, or return a response. */
  intercept = () => undefined;
  #seq = 0;
  #reserved = new Map(); // user -> how much of the reserve is used

  set(name) {
    if (!this.sets.has(name)) this.sets.set(name, new Set());
    return this.sets.get(name);
  }

  /** Returns a device that is connected, and has `store` and `send` besides the API. */
  async device(user, store = memoryStore()) {
    const request = (frame) => this.request(user, frame);
    const device = await Encryption.open({ user, store, request, now: () => ++this.time });
    Object.assign(device, { user, store });
    device.send = async (conv, text, more) => this.post(user, (await device.seal({ conv, text, ...more })).frame);
    this.devices.push(device);
    await device.refresh();
    return device;
  }

  /** Returns the first devices of some users, each with its `recoveryCode`. */
  users(...users) {
    return Promise.all(users.map(async (user) => {
      const device = await this.device(user);
      return Object.assign(device, { recoveryCode: await device.setUp({ name: 'first' }) });
    }));
  }

  /** Returns another device of a user, approved by the given one. */
  async approved(approver) {
    const device = await this.device(approver.user);
    const code = await device.requestApproval({ name: 'second' });
    await approver.refresh();
    device.id = approver.requests().find((request) => request.code === code).id;
    await approver.approve(device.id);
    await device.refresh();
    return device;
  }

  /** Turns a `send` frame into its event. */
  post(from, frame) {
    return { ...frame, t: 'event', from, origin: 'us.a', seq: ++this.#seq, ts: ++this.time, n: 0 };
  }

  push(frame) {
    if (this.announces) for (const device of this.devices) device.receive(frame);
  }

  join(conv, user) {
    this.members.get(conv).add(user);
    this.push({ t: 'event', conv, kind: 'join' });
  }

  leave(conv, user) {
    this.members.get(conv).delete(user);
    this.push({ t: 'event', conv, kind: 'leave' });
  }

  upload(owner, records) {
    for (const record of records) this.set(owner.conv ?? owner.user).add(record);
    this.push({ t: 'records_changed', ...owner });
  }

  signOutEverywhere(user) {
    this.#reserved.delete(user);
  }

  close() {
    for (const device of this.devices) device.close();
  }

  async request(user, frame) {
    return structuredClone(await this.#answer(user, JSON.parse(JSON.stringify(frame))));
  }

  async #answer(user, frame) {
    this.requests.push({ user, ...frame });
    const intercepted = await this.intercept(frame, user);
    if (intercepted) return intercepted;
    for (const { conv } of [frame, ...frame.sets ?? []]) {
      if (conv && !this.members.get(conv)?.has(user)) throw refusal('not_found');
    }
    const { conv } = frame;
    switch (frame.t) {
      case 'records': return { sets: frame.sets.map((query) => this.#read(user, query)) };
      case 'add_records': return this.#add(conv ? { conv } : { user }, frame);
      case 'create': return this.#create(user, frame);
      case 'list': {
        const joined = [...this.members].filter(([, users]) => users.has(user));
        return { conversations: joined.map(([id]) => ({ id })), more: false };
      }
      case 'info': case 'members': return { members: [...this.members.get(conv)].map((name) => ({ user: name })) };
      case 'add': return frame.users.forEach((name) => this.join(conv, name));
      case 'remove': case 'ban': {
        const removed = frame.user ?? frame.users[0];
        if (removed !== user && [...this.members.get(conv)][0] !== user) throw refusal('forbidden');
        return this.leave(conv, removed);
      }
      default: return assert.fail(`unexpected request ${frame.t}`);
    }
  }

  #read(reader, { user, conv, digest: known, after = '0' }) {
    const all = [...this.set(conv ?? user)].filter((jws) => reader === user || !isRequest(jws)).sort();
    const digest = all.length > 0 ? createHash('sha256').update(all.join()).digest('base64url') : undefined;
    const set = { user, conv, digest, watched: this.announces };
    if (digest === known) return set;
    const end = Number(after) + this.pageSize;
    return { ...set, records: all.slice(Number(after), end), more: end < all.length, after: String(end) };
  }

  #add(owner, { records, replace }) {
    const set = this.set(owner.conv ?? owner.user);
    const added = new Set(records.filter((record) => !set.has(record))).size;
    if (added > 0 && set.size + added > this.maxRecords) {
      const reserved = added + (this.#reserved.get(owner.user) ?? 0);
      if (!replace || owner.conv || reserved > this.reserve) throw refusal('too_large');
      this.#reserved.set(owner.user, reserved);
    }
    this.upload(owner, records);
  }

  async #create(user, { kind, members, key, zone }) {
    const id = await (kind === 'dm' ? directID(user, members[0] ?? user) : roomID(user, key, zone));
    if (!this.members.has(id)) this.members.set(id, new Set([user, ...members]));
    return { t: 'conversation', id, encrypted: true };
  }
}

/** Returns a server that lasts for a test. */
export function serve(t) {
  const server = new Server();
  t.after(() => server.close());
  return server;
}

/** Returns a server whose devices heal only when the test has them refresh, and never in the background. */
export function serveWithoutTimers(t) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  return serve(t);
}

/** Returns the text of an event as a device reads it, or the reason why it can't. */
export async function read(device, event, options) {
  const opened = await device.open(event, options);
  if (!opened.ok) assert.match(opened.message, /^[A-Z].*\.$/s, 'a reason is a sentence');
  return opened.ok ? opened.text : `(${opened.code})`;
}

/** Returns the state of each member. */
export async function states(device, conv) {
  return Object.fromEntries((await device.members(conv)).map(({ user, state }) => [user, state]));
}
