// One device's side of an invitation: from ringing, through the choice of a device, to a reliable stream of messages.
//
// Signals get lost, so a side repeats what it has to say until the other side has reacted, and answers what is outdated
// with how things stand. Nothing here reveals a network address.

import { seal } from './payloads.mjs';
import { Stream } from './stream.mjs';
import { Timers } from './timers.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Body, Message, Payload } from './payloads.mjs' */
/** @import { Batch } from './stream.mjs' */

const REPEAT_EVERY = 1000; // ms
const BATCH_FOR = 20; // ms in which messages are collected
const RING_FOR = 60_000; // ms
const SILENCE = 15_000; // ms without a word from the inviter, after which an invitation lapses
const END_FOR = 30_000; // ms for which an end is repeated
const REFUSALS = ['forbidden', 'not_found', 'too_large']; // any other error counts as a lost signal

/**
 * Dispatches `change` when its state changes, `message` with a Message as the detail, and `reconnect` when this device
 * has a new connection to the server.
 */
export class Invitation extends EventTarget {
  /** @type {'inviting' | 'ringing' | 'accepted' | 'open' | 'ended'} */
  state;
  /** Whether a device of the invited user has responded. */
  isDelivered = false;
  /** Why it ended: a reason of the protocol, or "elsewhere", "dismissed", "lapsed" or "refused". */
  reason = '';
  isEndedHere = false;
  /** For the reason "refused", a sentence for the user. */
  problem = '';
  /** @type {Invitation | null} the user's own invitation, which gave way to this one */
  replaces = null;

  #client;
  #timers;
  #stream = new Stream();
  /** This side's ID. It is new for each invitation, so that no payload of another one can be replayed. */
  #device;
  /** @type {string | undefined} the other side's: the inviter, or the device that was selected */
  #other;
  /** @type {string | undefined} the session that the other side has last used */
  #session;
  #sending = 0; // signals that the server hasn't answered

  /**
   * @param {Client} client
   * @param {Conversation} c
   * @param {{id: string, user: string, purpose: string, details: Record<string, unknown>, inviter?: string}} fields
   *   user is the other person, and inviter their device if they have invited
   */
  constructor(client, c, { id, user, purpose, details, inviter }) {
    super();
    this.c = c;
    this.id = id;
    this.user = user;
    this.purpose = purpose;
    this.details = details;
    this.isOutgoing = !inviter;
    this.state = inviter ? 'ringing' : 'inviting';
    this.#client = client;
    this.#timers = new Timers(client);
    this.#device = client.env.uuid();
    this.#other = inviter;
    if (inviter) {
      const giveUp = () => (this.state === 'ringing' ? this.dismiss() : this.end('failed'));
      this.#timers.set('deadline', RING_FOR + SILENCE, giveUp); // even if the inviter never does
      return;
    }
    this.#timers.set('limit', RING_FOR, () => this.end('unanswered'));
    this.#say();
  }

  /** Asks the inviter to select this device. */
  accept() {
    if (this.state !== 'ringing') return;
    this.state = 'accepted';
    this.#say(this.#session);
    this.#changed();
  }

  /** Stops ringing on this device only. */
  dismiss() {
    if (this.state === 'ringing') this.#close('dismissed');
  }

  /**
   * Ends the invitation for both users.
   * @param {string} reason
   */
  end(reason) {
    if (this.state === 'ended') return;
    this.isEndedHere = true;
    this.#close(reason, true);
  }

  /**
   * Delivers a message to the other side, once and in order. It ends the invitation if too many are unacknowledged.
   * @param {Message} message
   */
  send(message) {
    if (this.state !== 'open') return;
    if (this.#stream.isFull) {
      this.end('failed');
      return;
    }
    this.#stream.add(message);
    this.#saySoon();
  }

  /** Catches up on a new connection to the server. */
  onReconnect() {
    if (this.#timers.has('repeat')) this.#say();
    this.dispatchEvent(new Event('reconnect'));
  }

  /** Stops repeating the end. */
  forget() {
    this.#timers.clearAll();
  }

  /**
   * Handles a payload of the other user.
   * @param {Payload} payload
   * @param {string} session that has sent it
   */
  receive(payload, session) {
    const { type, device, to } = payload;
    const isForOther = to !== undefined && to !== this.#device;
    if (isForOther && type !== 'select') return;
    if (device === this.#other) this.#session = session;
    if (type === 'end') this.#post({ type: 'ack', to: device }, session);
    if (this.state === 'ended') this.#receiveLate(payload, session);
    else if (this.state === 'inviting') this.#receiveResponse(payload, session);
    else if (device !== this.#other) {
      const isWaiting = type === 'ringing' || type === 'accept';
      if (this.isOutgoing && isWaiting) this.#post({ type: 'select', to: this.#other }, session);
    } else if (type === 'end') this.#close(payload.reason ?? '');
    else if (this.state === 'open') this.#receiveOpen(payload, session);
    else if (isForOther) this.#close('elsewhere');
    else this.#receiveWaiting(payload, session);
  }

  /**
   * Handles what any device of the invited user says before one is selected.
   * @param {Payload} payload
   * @param {string} session
   */
  #receiveResponse({ type, device, reason = '' }, session) {
    if (type === 'end') {
      this.#close(reason, true); // the other devices still ring
    } else if (type === 'accept') {
      this.#other = device;
      this.#session = session;
      this.#post({ type: 'select', to: device });
      this.#open();
    } else if (type === 'ringing' && !this.isDelivered) {
      this.isDelivered = true;
      this.#changed();
    }
  }

  /**
   * Handles what the inviter says before this device is selected.
   * @param {Payload} payload
   * @param {string} session
   */
  #receiveWaiting(payload, session) {
    if (payload.type === 'invite') {
      this.#timers.set('limit', SILENCE, () => (this.state === 'ringing' ? this.#close('lapsed') : this.end('failed')));
      this.#say(session);
    } else if (this.state === 'accepted' && payload.to && ['select', 'data'].includes(payload.type)) {
      this.#open();
      this.#receiveOpen(payload, session);
    }
  }

  /**
   * @param {Payload} payload
   * @param {string} session
   */
  #receiveOpen(payload, session) {
    if (payload.type === 'accept') this.#post({ type: 'select', to: this.#other }, session);
    if (payload.type !== 'data') return;
    const batch = /** @type {Batch} */ (payload);
    if (batch.messages.length > 0) this.#saySoon(); // acknowledges them
    for (const detail of this.#stream.take(batch)) {
      if (this.state === 'open') this.dispatchEvent(new CustomEvent('message', { detail }));
    }
  }

  /**
   * Handles a payload after the end.
   * @param {Payload} payload
   * @param {string} session
   */
  #receiveLate({ type, device }, session) {
    if (type === 'ack' || type === 'end') {
      if (device === (this.#other ?? device)) this.#timers.clearAll();
    } else if (this.isOutgoing || this.isEndedHere) {
      this.#post({ type: 'end', reason: this.reason, to: device }, session);
    }
  }

  #open() {
    this.state = 'open';
    this.#timers.clearAll();
    this.#changed();
  }

  /**
   * @param {string} reason
   * @param {boolean} isNews whether the other user's devices have yet to learn of it
   */
  #close(reason, isNews = false) {
    this.state = 'ended';
    this.reason = reason;
    this.#timers.clearAll();
    if (isNews) {
      this.#timers.set('limit', END_FOR, () => this.#timers.clearAll());
      this.#say();
    }
    this.#changed();
  }

  #changed() {
    this.dispatchEvent(new Event('change'));
  }

  #saySoon() {
    if (!this.#timers.has('batch')) this.#timers.set('batch', BATCH_FOR, () => this.#say(this.#session));
  }

  /**
   * Sends how things stand on this side, and repeats it.
   * @param {string} [session] without one, it goes to all sessions
   */
  #say(session) {
    const { state, purpose, details, reason } = this;
    const to = this.#other;
    if (state === 'inviting') this.#post({ type: 'invite', purpose, details });
    else if (state === 'open') this.#post({ type: 'data', to, ...this.#stream.batch() }, session);
    else if (state === 'ended') this.#post({ type: 'end', reason });
    else this.#post({ type: state === 'ringing' ? 'ringing' : 'accept', to }, session);
    this.#repeatLater();
  }

  /** A repeat goes to all sessions, because the other side may have a new one. A slow connection gets none. */
  #repeatLater() {
    this.#timers.set('repeat', REPEAT_EVERY, () => {
      if (this.state === 'open' && this.#stream.isIdle) return;
      if (this.#sending > 0) this.#repeatLater();
      else this.#say();
    });
  }

  /**
   * Sends one signal.
   * @param {Body} body
   * @param {string} [session]
   */
  async #post(body, session) {
    const frame = { t: 'signal', conv: this.c.id, to: session };
    this.#sending++;
    try {
      const payload = await seal(this.#client, this.c, { ...body, id: this.id, device: this.#device });
      await this.#client.connection.request({ ...frame, payload });
    } catch (/** @type {any} */ error) {
      const isOfServer = typeof error.code === 'string';
      if (this.state === 'ended' || (isOfServer && !REFUSALS.includes(error.code))) return;
      // A block can overtake the `end` that goes with it, and then the server refuses that too.
      const isRinging = this.state === 'ringing' || (this.state === 'inviting' && this.isDelivered);
      if (isRinging && error.code === 'forbidden') {
        this.#close('declined');
        return;
      }
      this.problem = isOfServer ? this.#client.explain(error, frame) : error.message;
      this.#close('refused');
    } finally {
      this.#sending--;
    }
  }
}
