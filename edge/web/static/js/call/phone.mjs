// The one call that a page can have at a time.

import { invitationsOf } from '../peer/invitations.mjs';
import { t } from '../shared/i18n.mjs';
import { Call, PURPOSE } from './call.mjs';

/** @import { Invitation } from '../peer/invitation.mjs' */
/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

// A call is a redial if this many from the same person have rung in vain within REDIAL_TIME.
const MAX_UNANSWERED = 2;
const REDIAL_TIME = 5 * 60_000; // ms

export class Phone {
  /** @type {Call | null} */
  call = null;

  #client;
  #media;
  #on;
  /** @type {WeakMap<Conversation, number[]>} when its latest calls rang, since one last connected */
  #rings = new WeakMap();

  /**
   * @param {Client} client
   * @param {MediaDevices | undefined} media
   * @param {{changed: () => void, ended: (call: Call) => void}} on
   */
  constructor(client, media, on) {
    this.#client = client;
    this.#media = media;
    this.#on = on;
    invitationsOf(client).listen(PURPOSE, (invitation) => this.#onInvitation(invitation));
    client.onFrame('mark', () => {
      if (this.call?.c.blocked) this.call.hangUp();
    });
  }

  /**
   * Calls the other member of a conversation, or answers their call.
   * @param {Conversation} c
   * @param {boolean} isVideo
   */
  dial(c, isVideo) {
    if (this.call && this.call.c !== c) {
      this.#client.on.notice(t('You’re already in a call. End it to start another.'));
    } else (this.call ?? this.#create(c, isVideo)).join(isVideo);
  }

  /** @param {Invitation} invitation */
  #onInvitation(invitation) {
    const { call } = this;
    if (!call) this.#ring(invitation);
    else if (call.c === invitation.c && call.invitation === invitation.replaces) call.attach(invitation); // both call
    else if (call.c === invitation.c && call.state === 'incoming') { // they have redialed, and the end was lost
      call.invitation?.dismiss();
      this.#onInvitation(invitation);
    } else invitation.end('busy');
  }

  /** @param {Invitation} invitation */
  #ring(invitation) {
    const { c, details } = invitation;
    const now = this.#client.now();
    const recent = (this.#rings.get(c) ?? []).filter((at) => now - at < REDIAL_TIME);
    this.#rings.set(c, [...recent, now].slice(-MAX_UNANSWERED));
    const call = this.#create(c, Boolean(details.video));
    call.isRedial = recent.length === MAX_UNANSWERED;
    call.attach(invitation);
  }

  /**
   * @param {Conversation} c
   * @param {boolean} isVideo
   */
  #create(c, isVideo) {
    const changed = () => {
      if (call.state === 'ended' && this.call === call) {
        this.call = null;
        if (call.wasConnected) this.#rings.delete(c);
        this.#on.ended(call);
      }
      this.#on.changed();
    };
    const call = new Call(this.#client, c, { isVideo, media: this.#media, changed });
    this.call = call;
    return call;
  }
}

/**
 * Returns what to tell the user about a call that has ended, if anything. A failure needs their attention.
 * @param {Call} call
 * @param {string} name of the other person
 * @returns {{text: string, isFailure?: boolean}}
 */
export function outcomeOf({ invitation, problem, wasConnected }, name) {
  if (!invitation) return { text: problem, isFailure: true };
  const { reason, isOutgoing, isEndedHere, isDelivered } = invitation;
  if (reason === 'refused') return { text: invitation.problem, isFailure: true };
  if (reason === 'failed') {
    const text = wasConnected
      ? t('The connection was lost. Check your network and call again.')
      : t('Couldn’t connect to {name}. A firewall may be blocking calls. '
        + 'Try another network, or contact your administrator.', { name });
    return { text, isFailure: true };
  }
  if (reason === 'hangup') return { text: t('Call ended.') };
  if (reason === 'elsewhere') return { text: t('This call was answered on another device.') };
  if (reason === 'unanswered' && isOutgoing) {
    if (isDelivered) return { text: t('{name} didn’t answer.', { name }) };
    return { text: t('{name} isn’t available. They’ll see that you called.', { name }) };
  }
  if (!isOutgoing || isEndedHere) return { text: '' };
  if (reason === 'busy') return { text: t('{name} is on another call.', { name }) };
  return { text: t('{name} declined the call.', { name }) };
}
