// One direct connection: its invitation, its peer, and what travels over it.

import { iceConfig } from '../peer/ice.mjs';
import { invitationsOf } from '../peer/invitations.mjs';
import { Peer } from '../peer/peer.mjs';
import { Timers } from '../peer/timers.mjs';
import { peerOf } from '../state/calls.mjs';
import { Wire } from './wire.mjs';

/** @import { Invitation } from '../peer/invitation.mjs' */
/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Transfers } from './transfers.mjs' */
/** @import { Frame } from './wire.mjs' */

export const PURPOSE = 'direct';
export const CHECK_EVERY = 60_000; // ms
const ROUTE_EVERY = 2000; // ms
const REASON_WITHIN = 2000; // ms in which the other side may say why it has closed the channels

export class Link {
  /** @type {Invitation | null} null until an outgoing one is sent */
  invitation = null;
  /** @type {{isRelayed: boolean, rtt: number} | null} the latest path, once it has been connected */
  route = null;
  /** Why it couldn't be requested or accepted, for the user. */
  problem = '';
  /** Whether this page has ended it. An invitation also ends here when the other side closes the transport. */
  isEndedHere = false;

  #client;
  #on;
  #timers;
  /** @type {RTCConfiguration | null} once the user has agreed */
  #config = null;
  /** @type {Peer | null} */
  #peer = null;
  /** @type {Wire | null} */
  #wire = null;
  #isJoining = false;
  #isEnded = false;

  /**
   * @param {Client} client
   * @param {Conversation} c
   * @param {Transfers} transfers
   * @param {{message: (frame: Frame) => void, changed: () => void}} on
   */
  constructor(client, c, transfers, on) {
    this.#client = client;
    this.#on = on;
    this.#timers = new Timers(client);
    this.c = c;
    this.transfers = transfers;
    this.user = peerOf(client, c);
  }

  /** @returns {'incoming' | 'requesting' | Peer['state'] | 'ended'} */
  get state() {
    if (this.#isEnded) return 'ended';
    if (!this.invitation || this.invitation.state === 'inviting') return 'requesting';
    if (!this.#isJoining) return 'incoming';
    if (!this.route) return 'connecting'; // nothing is sent before the user can see whether it is relayed
    return this.#peer?.state === 'connected' && this.#wire?.isOpen ? 'connected' : 'reconnecting';
  }

  /** Requests the connection, or accepts it. If that fails, an incoming request stays. */
  async join() {
    if (this.#isJoining || this.#isEnded) return;
    this.#isJoining = true;
    this.problem = '';
    this.#on.changed();
    try {
      this.#config = await iceConfig(this.#client);
    } catch (error) {
      if (this.#isEnded) return;
      this.problem = /** @type {Error} */ (error).message;
      this.#isJoining = false;
      if (this.invitation) this.#on.changed();
      else this.#finish();
      return;
    }
    if (this.#isEnded) return;
    if (this.invitation) this.invitation.accept();
    else this.attach(invitationsOf(this.#client).invite(this.c, PURPOSE));
  }

  /**
   * Gives the link its invitation. That of the other user replaces the user's own if both ask at once.
   * @param {Invitation} invitation
   */
  attach(invitation) {
    this.invitation = invitation;
    invitation.addEventListener('change', () => {
      if (invitation !== this.invitation) return;
      if (invitation.state === 'open') this.#connect(invitation);
      if (invitation.state === 'ended') this.#finish();
      else this.#on.changed();
    });
    if (this.#config) invitation.accept();
    this.#on.changed();
  }

  /** Cancels, declines or ends the connection. */
  end() {
    const { invitation } = this;
    if (this.#isEnded) return;
    this.isEndedHere = true;
    if (!invitation) this.#finish();
    else if (invitation.state === 'inviting') invitation.end('canceled');
    else invitation.end(invitation.state === 'ringing' ? 'declined' : 'hangup');
  }

  /** @param {Frame} frame */
  send(frame) {
    if (this.state === 'connected') this.#wire?.send(frame);
  }

  /** @param {Invitation} invitation */
  #connect(invitation) {
    const changed = () => this.#look();
    const setUp = (/** @type {RTCPeerConnection} */ connection) => {
      this.#wire = new Wire(connection, {
        frame: (frame) => (frame.t === 'send' ? this.#on.message(frame) : this.transfers.receive(frame)),
        chunk: (file, bytes) => this.transfers.take(file, bytes),
        changed,
      });
      this.transfers.attach(this.#wire, invitation.isOutgoing);
    };
    const config = /** @type {RTCConfiguration} */ (this.#config);
    this.#checkLater(invitation);
    try {
      this.#peer = new Peer(this.#client, invitation, config, { setUp, changed });
    } catch {
      invitation.end('failed'); // the browser rejects the relay's address
    }
  }

  /**
   * Sends a signal now and then. After a block or a deactivation the server refuses it, which ends the invitation even
   * if the other side doesn't.
   * @param {Invitation} invitation
   */
  #checkLater(invitation) {
    this.#timers.set('check', CHECK_EVERY, () => {
      invitation.send({ type: 'check' });
      this.#checkLater(invitation);
    });
  }

  /** Follows the state of the channels, and the path, which can change at any time. */
  async #look() {
    if (this.#isEnded) return;
    this.#on.changed();
    if (this.#wire?.isClosed && !this.#timers.has('closed')) {
      this.#timers.set('closed', REASON_WITHIN, () => this.invitation?.end('failed'));
    }
    if (!this.#wire?.isOpen) return;
    this.#timers.set('route', ROUTE_EVERY, () => this.#look());
    this.route = await this.#peer?.route() ?? this.route;
    this.#on.changed();
  }

  #finish() {
    this.#isEnded = true;
    this.#timers.clearAll();
    this.transfers.stop();
    this.#wire?.close();
    this.#on.changed();
  }
}
