// The invitations of one client. It routes signals to them, starts those that others send, and settles glare.

import { peerOf } from '../state/calls.mjs';
import { Invitation } from './invitation.mjs';
import { open } from './payloads.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Payload } from './payloads.mjs' */

const MAX_KEPT = 100; // invitations. Those that have ended are kept, so that a late `invite` doesn't ring again

/** @type {WeakMap<Client, Invitations>} */
const byClient = new WeakMap();

/** @param {Client} client */
export function invitationsOf(client) {
  const invitations = byClient.get(client) ?? new Invitations(client);
  byClient.set(client, invitations);
  return invitations;
}

class Invitations {
  #client;
  /** @type {Map<string, Invitation>} by conversation and ID, the oldest first */
  #kept = new Map();
  /** @type {Map<string, (invitation: Invitation) => void>} by purpose */
  #listeners = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
    client.onFrame('welcome', () => {
      for (const invitation of this.#kept.values()) invitation.onReconnect();
    });
  }

  /**
   * Calls f with each invitation for a purpose that another user sends.
   * @param {string} purpose
   * @param {(invitation: Invitation) => void} f
   */
  listen(purpose, f) {
    this.#listeners.set(purpose, f);
  }

  /**
   * Invites all devices of the other member of a conversation.
   * @param {Conversation} c
   * @param {string} purpose
   * @param {Record<string, unknown>} details
   */
  invite(c, purpose, details = {}) {
    const client = this.#client;
    return this.#keep(new Invitation(client, c, { id: client.env.uuid(), user: peerOf(client, c), purpose, details }));
  }

  /**
   * Handles a `signal` frame.
   * @param {{conv: string, from: string, session: string, payload: string}} frame
   */
  async receive({ conv, from, session, payload: text }) {
    const client = this.#client;
    const c = from !== client.me && await client.directory.find(conv);
    const payload = c && await open(client, c, from, text).catch(() => null);
    if (!payload) return;
    const known = this.#kept.get(`${conv}/${payload.id}`);
    if (known && known.reason !== 'lapsed') {
      if (known.user === from) known.receive(payload, session);
    } else if (payload.type === 'invite' && peerOf(client, c) === from) {
      this.#ring(c, from, payload, session);
    }
  }

  /**
   * @param {Conversation} c
   * @param {string} user
   * @param {Payload} payload
   * @param {string} session
   */
  #ring(c, user, payload, session) {
    const { id, device, purpose = '', details } = payload;
    const listener = this.#listeners.get(purpose);
    const own = [...this.#kept.values()].find((i) => i.state === 'inviting' && i.c === c && i.purpose === purpose);
    if (!listener || (own && own.id < id)) return; // on glare, the lesser ID wins
    // Repeating the ends of all earlier ones would let the inviter use up this user's rate limit.
    for (const old of this.#kept.values()) {
      if (old.c === c && old.purpose === purpose && !old.isOutgoing && old.state === 'ended') old.forget();
    }
    const fields = { id, user, purpose, details: details ?? {}, inviter: device };
    const invitation = this.#keep(new Invitation(this.#client, c, fields));
    invitation.replaces = own ?? null;
    listener(invitation);
    own?.end('glare');
    invitation.receive(payload, session);
  }

  /** @param {Invitation} invitation */
  #keep(invitation) {
    for (const [key, old] of this.#kept) {
      if (this.#kept.size < MAX_KEPT) break;
      if (old.state !== 'ended') continue;
      old.forget();
      this.#kept.delete(key);
    }
    this.#kept.set(`${invitation.c.id}/${invitation.id}`, invitation);
    return invitation;
  }
}
