// The WebRTC connection of an open invitation. It lasts as long as the invitation, and ends that if it can't connect.
//
// Only the inviter makes offers, so they never collide. The other side asks for one when it needs an ICE restart.

import { iceConfig } from './ice.mjs';
import { Timers } from './timers.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Invitation } from './invitation.mjs' */
/** @import { Message } from './payloads.mjs' */

const CONNECT_WITHIN = 30_000; // ms
const RECONNECT_WITHIN = 60_000; // ms
const RESTART_AFTER = 2000; // ms in which an interruption may end by itself
const RESTART_EVERY = 10_000; // ms

/**
 * @typedef {object} Hooks
 * @property {(connection: RTCPeerConnection) => void} setUp adds tracks or data channels. The inviter calls it before
 *   its first offer, and the other side between that offer and its answer
 * @property {() => void} changed is called when the state changes
 */

export class Peer {
  /** @type {'connecting' | 'connected' | 'reconnecting'} */
  state = 'connecting';

  #client;
  #invitation;
  #hooks;
  #timers;
  #connection;
  #steps = Promise.resolve();

  /**
   * Starts to gather addresses. Call it from the `change` event that opens the invitation, so that it misses nothing.
   * @param {Client} client
   * @param {Invitation} invitation
   * @param {RTCConfiguration} config from iceConfig
   * @param {Hooks} hooks
   */
  constructor(client, invitation, config, hooks) {
    if (invitation.state !== 'open') throw new Error(`the invitation is ${invitation.state}, and must be open`);
    this.#client = client;
    this.#invitation = invitation;
    this.#hooks = hooks;
    this.#timers = new Timers(client);
    this.#connection = new RTCPeerConnection(config);
    this.#connection.onconnectionstatechange = () => this.#onStateChange();
    this.#connection.onicecandidate = ({ candidate }) => {
      if (candidate) invitation.send({ type: 'candidate', candidate: candidate.toJSON() });
    };
    invitation.addEventListener('message', (event) => {
      this.#step(() => this.#receive(/** @type {CustomEvent<Message>} */ (event).detail));
    });
    invitation.addEventListener('reconnect', () => this.#restart());
    invitation.addEventListener('change', () => {
      if (invitation.state !== 'ended') return;
      this.#timers.clearAll();
      this.#connection.close();
    });
    this.#keepTrying(RESTART_EVERY, CONNECT_WITHIN);
    if (!invitation.isOutgoing) return;
    this.#connection.onnegotiationneeded = () => this.#step(() => this.#describe());
    hooks.setUp(this.#connection);
  }

  /**
   * Returns the path that is in use, with its round trip in ms.
   * @returns {Promise<{isRelayed: boolean, rtt: number} | null>}
   */
  async route() {
    const report = await this.#connection.getStats().catch(() => []);
    const stats = new Map(/** @type {Iterable<[string, any]>} */ (report));
    const all = [...stats.values()];
    const pair = stats.get(all.find(({ type }) => type === 'transport')?.selectedCandidatePairId)
      ?? all.find(({ selected }) => selected); // Firefox
    if (!pair) return null;
    const ends = [stats.get(pair.localCandidateId), stats.get(pair.remoteCandidateId)];
    const isRelayed = ends.some((end) => end?.candidateType === 'relay' || end?.relayProtocol);
    return { isRelayed, rtt: 1000 * (pair.currentRoundTripTime ?? 0) };
  }

  /**
   * Runs a step of the negotiation after the earlier ones.
   * @param {() => Promise<void>} f
   */
  #step(f) {
    this.#steps = this.#steps.then(f).catch(() => this.#invitation.end('failed'));
  }

  /** Sends an offer, or the answer to one. */
  async #describe() {
    const connection = this.#connection;
    await connection.setLocalDescription();
    this.#invitation.send({ type: 'description', description: connection.localDescription?.toJSON() });
    // The other side closes this when it hangs up, which is noticed even if its signal can't be sent.
    const transport = connection.sctp?.transport ?? connection.getSenders()[0]?.transport;
    if (!transport) return;
    transport.onstatechange = () => {
      if (transport.state === 'closed') this.#invitation.end('hangup');
    };
  }

  /** @param {Message} message */
  async #receive({ type, description, candidate }) {
    const connection = this.#connection;
    const { isOutgoing } = this.#invitation;
    if (type === 'candidate') {
      await connection.addIceCandidate(candidate).catch(() => {}); // it may be from before a restart
    } else if (type === 'restart' && isOutgoing) {
      connection.restartIce();
    } else if (type === 'description' && description.type === (isOutgoing ? 'answer' : 'offer')) {
      const isFirst = !connection.remoteDescription;
      await connection.setRemoteDescription(description);
      if (isOutgoing) return;
      if (isFirst) this.#hooks.setUp(connection);
      await this.#describe();
    }
  }

  #onStateChange() {
    const { connectionState } = this.#connection;
    if (connectionState === 'connected') {
      this.state = 'connected';
      this.#timers.clearAll();
    } else if (this.state === 'connected' && connectionState !== 'closed') {
      this.state = 'reconnecting';
      this.#keepTrying(RESTART_AFTER, RECONNECT_WITHIN);
    }
    this.#hooks.changed();
  }

  /**
   * Restarts ICE until there is a connection.
   * @param {number} delay in ms before the first restart
   * @param {number} limit in ms
   */
  #keepTrying(delay, limit) {
    const restart = () => {
      this.#timers.set('restart', RESTART_EVERY, restart);
      this.#restart();
    };
    this.#timers.set('restart', delay, restart);
    this.#timers.set('limit', limit, () => this.#invitation.end('failed'));
  }

  /** Looks for a new path. The present one stays in use meanwhile. */
  async #restart() {
    if (this.#invitation.state !== 'open') return;
    const config = await iceConfig(this.#client).catch(() => null); // another node or region may have another relay
    if (this.#invitation.state !== 'open') return;
    this.#step(async () => {
      const connection = this.#connection;
      const wasRelayed = connection.getConfiguration().iceTransportPolicy === 'relay';
      if (config) connection.setConfiguration(wasRelayed ? { ...config, iceTransportPolicy: 'relay' } : config);
      if (this.#invitation.isOutgoing) connection.restartIce();
      else this.#invitation.send({ type: 'restart' });
    });
  }
}
