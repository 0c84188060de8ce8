// One call on this device: its invitation, its connection and its media.

import { iceConfig } from '../peer/ice.mjs';
import { invitationsOf } from '../peer/invitations.mjs';
import { Peer } from '../peer/peer.mjs';
import { t } from '../shared/i18n.mjs';
import { peerOf } from '../state/calls.mjs';
import { Devices, SOURCES } from './devices.mjs';
import { record } from './record.mjs';

/** @import { Invitation } from '../peer/invitation.mjs' */
/** @import { Message } from '../peer/payloads.mjs' */
/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Source } from './devices.mjs' */

export const PURPOSE = 'call';

/** @typedef {'incoming' | 'starting' | 'calling' | 'ringing' | Peer['state'] | 'ended'} State */

export class Call {
  /** @type {Invitation | null} null while an outgoing call waits for its devices */
  invitation = null;
  /** @type {Peer | null} */
  peer = null;
  isMuted = false;
  /** Whether the other person keeps calling without an answer. */
  isRedial = false;
  /** Why the call couldn't be started or accepted, for the user. */
  problem = '';
  /** @type {Partial<Record<Source, MediaStreamTrack>>} the other side's tracks */
  remote = {};
  /** Which of them are on. */
  remoteOn = { microphone: true, camera: false, screen: false };

  #client;
  #changed;
  #isJoining = false;
  #isEnded = false;
  /** @type {RTCConfiguration | null} once the user has joined, and the devices are ready */
  #config = null;
  /** @type {RTCRtpSender[]} in the order of SOURCES */
  #senders = [];
  /** @type {number | null} */
  #connectedAt = null;

  /**
   * @param {Client} client
   * @param {Conversation} c
   * @param {{isVideo: boolean, media: MediaDevices | undefined, changed: () => void}} options
   */
  constructor(client, c, { isVideo, media, changed }) {
    this.#client = client;
    this.#changed = changed;
    this.c = c;
    this.user = peerOf(client, c);
    this.isVideo = isVideo;
    this.devices = new Devices(media, client.store, (source) => this.#onLost(source));
  }

  /** @returns {State} */
  get state() {
    const { invitation } = this;
    if (this.#isEnded) return 'ended';
    if (!invitation) return 'starting';
    if (invitation.state === 'inviting') return invitation.isDelivered ? 'ringing' : 'calling';
    return this.peer?.state ?? (this.#isJoining ? 'connecting' : 'incoming');
  }

  get wasConnected() {
    return this.#connectedAt !== null;
  }

  /** How long the call has been connected. */
  get seconds() {
    return this.#connectedAt === null ? 0 : Math.floor((this.#client.now() - this.#connectedAt) / 1000);
  }

  /**
   * Places the call, or accepts it. If that fails, an incoming call keeps ringing.
   * @param {boolean} withCamera
   */
  async join(withCamera) {
    if (this.#isJoining || this.#isEnded) return;
    this.#isJoining = true;
    this.problem = '';
    this.#changed();
    try {
      const config = await iceConfig(this.#client);
      if (this.#isEnded) return;
      const camera = withCamera && this.devices.start('camera').catch((error) => error); // browsers ask once for both
      await this.devices.start('microphone');
      const cameraError = await camera;
      if (this.#isEnded) return;
      if (cameraError) this.#client.on.notice(cameraError.message);
      this.#config = config;
    } catch (error) {
      if (this.#isEnded) return;
      this.problem = /** @type {Error} */ (error).message;
      this.#isJoining = false;
      this.devices.stopAll();
      if (this.invitation) this.#changed();
      else this.#finish();
      return;
    }
    if (this.invitation) this.invitation.accept();
    else this.attach(invitationsOf(this.#client).invite(this.c, PURPOSE, { video: this.isVideo }));
    this.#publish();
  }

  /**
   * Gives the call its invitation. That of the other user replaces the user's own if both call at once.
   * @param {Invitation} invitation
   */
  attach(invitation) {
    this.invitation = invitation;
    record(this.#client, invitation, () => (this.wasConnected ? Math.max(1, this.seconds) : 0));
    invitation.addEventListener('change', () => {
      if (invitation !== this.invitation) return;
      if (invitation.state === 'open') this.#connect(invitation);
      if (invitation.state === 'ended') this.#finish();
      else this.#changed();
    });
    invitation.addEventListener('message', (event) => {
      const { type, microphone, camera, screen } = /** @type {CustomEvent<Message>} */ (event).detail;
      if (type !== 'media') return;
      this.remoteOn = { microphone: Boolean(microphone), camera: Boolean(camera), screen: Boolean(screen) };
      this.#changed();
    });
    if (this.#config) invitation.accept();
    this.#changed();
  }

  /** Cancels, declines or ends the call. */
  hangUp() {
    const { invitation } = this;
    if (!invitation) this.#finish();
    else if (invitation.state === 'inviting') invitation.end('canceled');
    else invitation.end(invitation.state === 'ringing' ? 'declined' : 'hangup');
  }

  /** @param {boolean} isMuted */
  mute(isMuted) {
    this.isMuted = isMuted;
    if (!isMuted && this.#config && !this.devices.isOn('microphone')) this.turn('microphone', true);
    else this.#publish();
  }

  /**
   * Turns a source on or off. Turning it on again switches to the device that the user has chosen since.
   * @param {Source} source
   * @param {boolean} isOn
   */
  async turn(source, isOn) {
    if (this.#isEnded) return;
    try {
      if (isOn) await this.devices.start(source);
      else this.devices.stop(source);
    } catch (error) {
      if (source === 'microphone') this.isMuted = true;
      this.#client.on.notice(/** @type {Error} */ (error).message);
    }
    this.#publish();
  }

  /** @param {Source} source */
  #onLost(source) {
    if (source === 'camera') this.#client.on.notice(t('Your camera was disconnected.'));
    this.turn(source, source === 'microphone'); // another microphone takes over
  }

  /** @param {Invitation} invitation */
  #connect(invitation) {
    const setUp = (/** @type {RTCPeerConnection} */ connection) => {
      if (invitation.isOutgoing) for (const kind of ['audio', 'video', 'video']) connection.addTransceiver(kind);
      const lipSync = new MediaStream();
      this.#senders = connection.getTransceivers().slice(0, SOURCES.length).map((transceiver, i) => {
        transceiver.direction = 'sendrecv';
        if (SOURCES[i] !== 'screen') transceiver.sender.setStreams?.(lipSync);
        this.remote[SOURCES[i]] = transceiver.receiver.track;
        return transceiver.sender;
      });
      this.#publish();
    };
    const changed = () => {
      if (this.peer?.state === 'connected') this.#connectedAt ??= this.#client.now();
      this.#changed();
    };
    const config = /** @type {RTCConfiguration} */ (this.#config);
    try {
      this.peer = new Peer(this.#client, invitation, config, { setUp, changed });
    } catch {
      invitation.end('failed'); // the browser rejects the relay's address
    }
  }

  /** Sends the present tracks, and says which are on. Swapping tracks needs no new offer. */
  #publish() {
    if (this.#isEnded) return;
    const { tracks } = this.devices;
    if (tracks.microphone) tracks.microphone.enabled = !this.isMuted;
    for (const [i, sender] of this.#senders.entries()) {
      sender.replaceTrack(tracks[SOURCES[i]] ?? null).catch(() => {}); // the connection has closed
    }
    const [camera, screen] = [Boolean(tracks.camera), Boolean(tracks.screen)];
    this.invitation?.send({ type: 'media', microphone: !this.isMuted, camera, screen });
    this.#changed();
  }

  #finish() {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.devices.stopAll();
    this.#changed();
  }
}
