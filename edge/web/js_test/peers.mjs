// Devices whose signals cross a network that loses, repeats and reorders them, with stand-ins for WebRTC and media.

import { Phone, outcomeOf } from '../static/js/call/phone.mjs';
import { invitationsOf } from '../static/js/peer/invitations.mjs';
import { Client } from '../static/js/state/client.mjs';
import { Store } from '../static/js/state/store.mjs';
import { CONV, conversation, FakeTime, settle, welcome } from './fake.mjs';

export const RELAY = [{ urls: ['turn:relay.test'], username: 'u', credential: 'c' }];

/** Returns a generator of numbers from 0 to 1. */
function seeded(seed) {
  let state = Math.imul(seed, 0x9e3779b1) || 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** Stands in for a negotiated RTCDataChannel. Its `other` is the end of the connection that has its ID too. */
class Channel {
  readyState = 'connecting';
  bufferedAmount = 0;
  isHeld = false; // whether the network takes nothing
  #buffer = [];

  send(data) {
    this.#buffer.push(typeof data === 'string' ? data : data.buffer);
    this.bufferedAmount += data.length;
    if (!this.isHeld) queueMicrotask(() => this.flush());
  }

  flush() {
    for (const data of this.#buffer.splice(0)) this.other.onmessage?.({ data });
    this.bufferedAmount = 0;
    this.onbufferedamountlow?.();
  }

  close() {
    for (const end of [this, this.other ?? this]) {
      end.readyState = 'closed';
      queueMicrotask(() => end.onclose?.());
    }
  }
}

/** Stands in for RTCPeerConnection. It connects once it has both descriptions and a candidate of the latest round. */
class Connection {
  static all = [];
  connectionState = 'new';
  transceivers = [];
  channels = [];
  candidateType = 'host';
  round = 0; // of ICE
  isReachable = true;
  #isOfferPending = false;
  #needsOffer = false;

  constructor(config) {
    this.config = config;
    Connection.all.push(this);
  }

  getConfiguration() { return this.config; }

  setConfiguration(config) { this.config = config; }

  getTransceivers() { return this.transceivers; }

  getSenders() { return this.transceivers.map(({ sender }) => sender); }

  addTransceiver(kind) {
    const sender = { track: null, replaceTrack: async (track) => { sender.track = track; } };
    this.transceivers.push({ kind, sender, receiver: { track: { kind } } });
    this.restartIce();
  }

  createDataChannel(_, { id }) {
    this.channels[id] = new Channel();
    this.restartIce();
    return this.channels[id];
  }

  async getStats() {
    const pair = { selected: true, localCandidateId: 'local' };
    return [['pair', pair], ['local', { candidateType: this.candidateType }]];
  }

  restartIce() {
    if (!this.#needsOffer && !this.#isOfferPending) queueMicrotask(() => this.onnegotiationneeded?.());
    this.#needsOffer = true;
  }

  async setLocalDescription() {
    const type = this.remoteDescription?.type === 'offer' ? 'answer' : 'offer';
    this.#isOfferPending = type === 'offer';
    this.#needsOffer = false;
    const round = ++this.round;
    const description = { type, sdp: this.transceivers.map(({ kind }) => kind).join(' ') };
    this.localDescription = { toJSON: () => description };
    settle().then(() => this.onicecandidate({ candidate: { toJSON: () => ({ candidate: '192.0.2.1', round }) } }));
  }

  async setRemoteDescription(description) {
    if (description.type === 'answer' && !this.#isOfferPending) throw new Error('an answer without an offer');
    if (this.transceivers.length === 0) for (const kind of description.sdp.split(' ')) this.addTransceiver(kind);
    this.remoteDescription = description;
    this.#isOfferPending = false;
    if (this.#needsOffer) this.onnegotiationneeded?.();
  }

  async addIceCandidate({ round }) {
    if (this.remoteDescription && round === this.round && this.isReachable) this.become('connected');
  }

  become(state) {
    this.connectionState = state;
    this.onconnectionstatechange();
    const ends = Connection.all.filter((end) => end.connectionState === 'connected' && !end.channels[0]?.other);
    if (ends.length !== 2) return;
    for (const [i, { channels }] of ends.entries()) {
      for (const [id, channel] of channels.entries()) {
        Object.assign(channel, { other: ends[1 - i].channels[id], readyState: 'open' });
        queueMicrotask(() => channel.onopen?.());
      }
    }
  }

  close() { this.connectionState = 'closed'; }
}

/** Stands in for MediaDevices. */
class Media {
  tracks = []; // all that were opened
  errors = {}; // by "audio", "video", "screen" or a device's ID: the name of the error with which it fails
  asking = Promise.resolve(); // for permission

  async getUserMedia(constraints) {
    const [[kind, { deviceId }]] = Object.entries(constraints);
    await this.asking;
    const name = this.errors[deviceId?.exact] ?? this.errors[kind];
    if (name) throw new DOMException('', name);
    const track = { kind, device: deviceId?.exact, enabled: true, isLive: true, stop: () => { track.isLive = false; } };
    this.tracks.push(track);
    return { getTracks: () => [track] };
  }

  getDisplayMedia() { return this.getUserMedia({ screen: {} }); }

  get live() { return this.tracks.filter(({ isLive }) => isLive).map(({ kind }) => kind).sort(); }
}

export class Network {
  time = new FakeTime();
  devices = [];
  signals = []; // all that were sent, as {from, text}
  reports = []; // the `call` frames that were accepted
  ice = { servers: RELAY };
  refusals = {}; // by the type of a frame: the error that answers it
  #sessions = 0;

  /** loss and repeats are shares of the signals, and jitter the longest delay in ms. */
  constructor({ seed = 1, loss = 0, repeats = 0, jitter = 0 } = {}) {
    Object.assign(this, { random: seeded(seed), loss, repeats, jitter });
    Object.assign(globalThis, { RTCPeerConnection: Connection, MediaStream: Object });
    Connection.all = this.connections = [];
  }

  pass(ms) { return this.time.pass(ms); }

  /** Lets time pass until f holds. */
  async until(f, limit = 60_000) {
    for (let waited = 0; !f(); waited += 100) {
      if (waited > limit) throw new Error(`never true: ${f}`);
      await this.pass(100);
    }
  }

  /** The calls that were reported, in short. */
  get log() {
    return this.reports.map(({ from, state, seconds }) => [from, state, seconds].filter(Boolean).join(' '));
  }

  /** Signs in a device of alice or bob. */
  async device(user) {
    const device = { user, notices: [], outcomes: [], media: new Media(), store: new Store(), isCut: false };
    Object.assign(device, { sends: [], alerts: [] });
    const network = this;
    class Socket {
      constructor() {
        device.socket = this;
        queueMicrotask(() => (device.isCut ? this.onclose?.({}) : this.onopen?.()));
      }

      send(data) { queueMicrotask(() => network.#serve(device, JSON.parse(data))); }

      close() {}
    }
    const { random } = this;
    const client = new Client({
      url: 'https://parley.test',
      token: 'secret',
      store: device.store,
      on: { changed() {}, notice: (text) => device.notices.push(text), message: (_, e) => device.alerts.push(e) },
      env: {
        ...this.time.env(),
        WebSocket: Socket,
        uuid: () => random().toString(36).slice(2),
        fetch: () => Promise.reject(new Error('nobody there')),
      },
    });
    const invitations = invitationsOf(client);
    client.onFrame('signal', (frame) => invitations.receive(frame));
    const phone = new Phone(client, device.media, {
      changed() {},
      ended: (call) => device.outcomes.push(outcomeOf(call, call.user).text),
    });
    this.devices.push(device);
    client.start();
    await this.until(() => client.connection.state === 'online');
    return Object.defineProperties(Object.assign(device, {
      client,
      invitations,
      c: client.get(CONV),
      dial: (isVideo = false) => phone.dial(device.c, isVideo),
      reconnect: () => device.socket.onclose({}),
    }), { call: { get: () => phone.call }, state: { get: () => phone.call?.state ?? 'idle' } });
  }

  #serve(device, frame) {
    const answer = (fields) => device.socket.onmessage?.({ data: JSON.stringify({ ...fields, re: frame.id }) });
    const refusal = this.refusals[frame.t];
    if (refusal) return answer({ t: 'error', ...refusal });
    switch (frame.t) {
      case 'hello':
        device.session = `session-${++this.#sessions}`;
        return answer(welcome({ user: device.user, session: device.session, calls: true }));
      case 'info': return answer(conversation());
      case 'users': return answer({ t: 'profiles', profiles: [] });
      case 'ice': return answer({ t: 'ice', ...this.ice });
      case 'call': this.reports.push({ from: device.user, ...frame }); break;
      case 'send': return device.sends.push(frame); // the test answers it
      case 'history': return answer({ t: 'page', conv: CONV, events: [], more: false });
      case 'signal': this.signal(device, frame); break;
      default:
    }
    return answer({ t: 'ok', now: this.time.t });
  }

  /** Passes on a device's signal. */
  signal(sender, { conv = CONV, to, payload }) {
    const data = JSON.stringify({ t: 'signal', conv, from: sender.user, session: sender.session, to, payload });
    this.signals.push({ from: sender.user, text: payload });
    for (const device of this.devices) {
      if (device === sender || sender.isCut || (to && to !== device.session)) continue;
      for (let copies = this.random() < this.repeats ? 2 : 1; copies > 0; copies--) {
        if (this.random() < this.loss) continue;
        const deliver = () => !device.isCut && device.socket.onmessage?.({ data });
        this.time.env().setTimeout(deliver, 10 + this.random() * this.jitter);
      }
    }
  }
}
