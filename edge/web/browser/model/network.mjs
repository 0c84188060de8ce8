// What lies between a browser and its node: delays, losses, and a node that is slow or busy.

import assert from 'node:assert/strict';

import { idOf } from '../../../client/js/order.mjs';

/** @import { World } from './world.mjs' */

/** The requests that a node answers in parallel with everything else. */
const READS = new Set(['activity', 'blocks', 'find', 'history', 'info', 'list', 'members', 'notify', 'pins', 'rooms',
  'search', 'thread', 'threads', 'users']);
const OF_OLD_MESSAGES = new Set(['history', 'pins']);
/** What is left of a list, by its request, if an outage hides all of it. */
const INCOMPLETE = {
  activity: { t: 'activity', items: [], incomplete: true },
  blocks: { t: 'blocks', incomplete: true },
  rooms: { t: 'rooms', rooms: [], unreachable: ['bb'] },
  search: { t: 'found', results: [], incomplete: true },
  threads: { t: 'threads', threads: [], incomplete: true },
};
const OLD_UNAVAILABLE = { t: 'error', code: 'unavailable', message: 'try again', reason: 'history' };
const HOLDS = [10, 60, 300, 900]; // ms
const RETRY = 600; // ms
const MAX_REPEATS = 12; // of a request within that time, each of which a step or a live event may have caused

export class Network {
  /** One way, in ms. */
  delay = 20;
  isUp = true;
  /** The chance that a response waits while live events pass it, and that those wait while responses pass them. */
  crossing = 0;
  /** The chance that the node refuses a request for now, or responds with an incomplete list. */
  refusal = 0;
  /** Whether single messages are unavailable, as old ones are in an outage. */
  lacksOld = false;
  /** The time before which pages lack all messages, as in an outage of the database. */
  availableSince = 0;
  /** The code of the error with which all reads fail for good, if they do. */
  failure = '';
  /** The most conversations, pins or threads that the node lists at a time. */
  listed = Infinity;
  /** Whether uploads are rejected. */
  rejectsFiles = false;
  /** @type {number[]} the statuses with which the next HTTP requests fail */
  statuses = [];
  /** The frames that the tabs have sent, except for pings. */
  sent = [];
  /** How many marks with the settings of a direct conversation the nodes have sent. */
  settingsMarks = 0;
  /** How many responses the nodes have left out, because the tab had them. */
  unchanged = 0;
  /** When a frame other than a ping, its response or a heartbeat last reached the network or a tab. */
  usedAt = 0;
  /** When the last refused request is due again. */
  retryAt = 0;
  /** Called with a line for each frame other than a ping. */
  trace = () => {};

  /**
   * @param {World} world
   * @param {string} region
   * @param {{chance: (p: number) => boolean, pick: (values: any[]) => any}} dice
   */
  constructor(world, region, dice) {
    Object.assign(this, { world, region, dice });
  }

  /** Returns a WebSocket class. */
  socketClass() {
    const network = this;
    return class extends Socket {
      constructor() {
        super(network);
      }
    };
  }

  /** Makes an HTTP request, as `put` in shared/put.mjs does. */
  async put({ method = 'GET', url, headers = {}, body }) {
    const text = await body?.text() ?? '';
    await new Promise((resolve) => { this.world.time.env().setTimeout(resolve, 4 * this.delay); });
    this.usedAt = this.world.time.t;
    if (!this.isUp) throw new Error('The network is down.');
    if (this.rejectsFiles && method === 'POST') return { status: 415, text: '{}', header: () => null };
    const status = this.statuses.shift();
    if (status) return { status, text: '{}', headers: { 'Retry-After': '1' } };

    const { pathname, search } = new URL(url);
    const request = [method, pathname + search, JSON.stringify(headers), text];
    const response = await this.world.start('http', this.region, ...request);
    const fields = new Headers(response.headers);
    return { ...response, header: (name) => fields.get(name) };
  }

  /** Returns the response with which the node refuses a request, or nothing. */
  refuse({ t, id, ...fields }) {
    const isRead = READS.has(t) && (t !== 'notify' || Object.keys(fields).length === 0);
    if (isRead && this.failure) return { t: 'error', re: id, code: this.failure, message: 'never' };

    const lacksOld = this.lacksOld && (fields.forward || (t === 'history' && fields.message));
    if (lacksOld) return { ...OLD_UNAVAILABLE, re: id };

    const isRefusable = isRead || t === 'send' || t === 'watch';
    if (!isRefusable || !this.refusal || !this.dice.chance(this.refusal)) return undefined;

    this.retryAt = this.world.time.t + 2 * this.delay + Math.max(...HOLDS) + RETRY;
    if (INCOMPLETE[t] && this.dice.chance(1 / 3)) return { ...INCOMPLETE[t], re: id };

    const code = this.dice.pick(['rate_limited', 'unavailable']);
    const isOld = code === 'unavailable' && (OF_OLD_MESSAGES.has(t) || fields.forward);
    return { t: 'error', re: id, code, message: 'try again', retry_ms: RETRY, reason: isOld ? 'history' : undefined };
  }

  /** Returns what the node makes of a request. */
  restrict(frame) {
    const isShortened = (frame.t === 'pins' || frame.t === 'threads') && this.listed < Infinity;
    return isShortened ? { ...frame, limit: this.listed } : frame;
  }

  /** Returns what is left of a response while old messages are unavailable, or nothing if all of it is. */
  withoutOld({ t, id, around, since, after, local_only: isLocal }, response) {
    const events = response.events?.filter(({ ts }) => ts >= this.availableSince);
    if (t !== 'history' || events?.length === response.events?.length) return undefined;
    if (isLocal) return JSON.stringify({ ...response, events, more: false });

    const hasStart = around ? events.some((event) => idOf(event) === around) : events.length > 0 && !since && !after;
    const page = { ...response, events, more: true, older_unavailable: true };
    return JSON.stringify(hasStart ? page : { ...OLD_UNAVAILABLE, re: id });
  }

  /** Returns for how many ms a frame waits at the node. */
  hold(chance) {
    return chance && this.dice.chance(chance) ? this.dice.pick(HOLDS) : 0;
  }
}

class Socket {
  #network;
  #delay;
  #node;
  #isBroken = false;
  /** @type {Map<number, object>} the pending requests */
  #requests = new Map();
  /** @type {Set<string>} the responses that wait */
  #held = new Set();
  /** @type {{request: string, at: number}[]} the latest requests to a busy node */
  #refusable = [];
  /** When the last of the frames that keep their order leaves the node. */
  #orderedAt = 0;

  /** @param {Network} network */
  constructor(network) {
    this.#network = network;
    this.#delay = network.delay;
    this.#node = network.world.connect('open', network.region, (data) => this.#receive(data));
    this.#cross(() => this.onopen?.());
  }

  send(data) {
    const frame = JSON.parse(data);
    const isSync = frame.t === 'sync';
    if (isSync) for (const [name, part] of Object.entries(frame)) if (part.t) frame[name] = this.#admit(part);

    const admitted = isSync ? frame : this.#admit(frame);
    if (admitted) this.#cross(() => this.#node.send(JSON.stringify(admitted)));
  }

  /** Returns what the node makes of a request, or nothing if it refuses it. */
  #admit(frame) {
    const network = this.#network;
    this.#requests.set(frame.id, frame);
    if (frame.t !== 'ping') {
      this.#note('>', JSON.stringify(frame));
      this.#countRepeats(frame);
      network.sent.push(frame);
    }

    const refusal = network.refuse(frame);
    if (!refusal) return network.restrict(frame);
    this.#cross(() => this.#receive(JSON.stringify(refusal)));
    return undefined;
  }

  close() {
    this.#after(this.#delay, () => this.#node.close());
  }

  /** Throws if the client repeats a refused request again and again without waiting as it was told. */
  #countRepeats({ id, ...fields }) {
    const { world: { time }, refusal, failure } = this.#network;
    const request = JSON.stringify(fields);
    const recent = this.#refusable.filter(({ at }) => time.t - at < RETRY);
    this.#refusable = refusal > 0 || failure ? [...recent, { request, at: time.t }] : [];
    const isStorm = recent.filter((earlier) => earlier.request === request).length >= MAX_REPEATS;
    assert.ok(!isStorm, `request ${id} ignores retry_ms: ${request}`);
  }

  /** Takes a frame from the node. */
  #receive(data) {
    const network = this.#network;
    const frame = JSON.parse(data || '{}');
    const request = (frame.re && this.#requests.get(frame.re)) || {};
    this.#requests.delete(frame.re);
    if (frame.dm_settings) network.settingsMarks += 1;
    if (frame.t === 'unchanged') network.unchanged += 1;

    if (request.t === 'ping' || frame.t === 'heartbeat') this.#cross(() => this.onmessage?.({ data }));
    else if (frame.t === 'synced') { // it follows the responses to its parts
      const waitsFor = Math.max(this.#orderedAt - network.world.time.t, this.#held.size > 0 ? Math.max(...HOLDS) : 0);
      this.#deliver(data, waitsFor + 1);
    } else if (READS.has(request.t) || request.t === 'send') {
      this.#sendResponse(network.withoutOld(request, frame) ?? this.#shorten(frame) ?? data);
    } else {
      // A node sends no response about a conversation after the frame that ends the user's membership.
      const mayEndMembership = frame.kind === 'leave' || frame.t === 'error';
      if (mayEndMembership) for (const response of this.#held) this.#release(response);

      const { t: now } = network.world.time;
      this.#orderedAt = Math.max(this.#orderedAt, now + network.hold(network.crossing / 4));
      this.#deliver(this.#shorten(frame) ?? data, this.#orderedAt - now);
    }
  }

  /** Returns a list with fewer conversations, if the frame has too many. */
  #shorten(frame) {
    const { listed } = this.#network;
    if (!(frame.conversations?.length > listed)) return undefined;
    return JSON.stringify({ ...frame, conversations: frame.conversations.slice(0, listed), more: true });
  }

  #sendResponse(data) {
    const hold = this.#network.hold(this.#network.crossing);
    this.#held.add(data);
    if (hold > 0) this.#after(hold, () => this.#release(data));
    else this.#release(data);
  }

  #release(data) {
    if (this.#held.delete(data)) this.#deliver(data, 0);
  }

  #deliver(data, wait) {
    this.#cross(() => {
      if (this.onmessage) this.#note('<', data);
      if (data) this.onmessage?.({ data });
      else this.onclose?.({ code: 1006 });
    }, wait);
  }

  #note(direction, data) {
    const network = this.#network;
    network.usedAt = network.world.time.t;
    network.trace(`${network.usedAt % 1e6} ${direction} ${data}`);
  }

  /** Calls f after the delay. Once the network has lost something, the socket stays silent. */
  #cross(f, wait = 0) {
    this.#after(wait + this.#delay, () => {
      this.#isBroken ||= !this.#network.isUp;
      if (!this.#isBroken) f();
    });
  }

  #after(ms, f) {
    this.#network.world.time.env().setTimeout(f, ms);
  }
}
