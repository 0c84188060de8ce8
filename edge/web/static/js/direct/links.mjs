// The direct connections of one client, at most one in each conversation, and their early messages.

import { invitationsOf } from '../peer/invitations.mjs';
import { peerOf } from '../state/calls.mjs';
import { canBeEarly, Early, serverTime } from './early.mjs';
import { Link, PURPOSE } from './link.mjs';
import { Transfers } from './transfers.mjs';

/** @import { Invitation } from '../peer/invitation.mjs' */
/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Frame } from './wire.mjs' */

export class Links {
  #client;
  #changed;
  /** @type {Map<string, Link>} by conversation. One that has ended stays until the user closes it */
  #links = new Map();
  /** @type {WeakMap<Conversation, Early>} they outlast their connection */
  #early = new WeakMap();

  /**
   * Becomes the client's `direct`.
   * @param {Client} client
   * @param {() => void} changed is called when a connection or a file changes
   */
  constructor(client, changed) {
    this.#client = client;
    this.#changed = changed;
    client.direct = this;
    invitationsOf(client).listen(PURPOSE, (invitation) => this.#onInvitation(invitation));
    client.onFrame('event', (/** @type {any} */ event, /** @type {Conversation} */ c) => {
      this.#early.get(c)?.onEvent(event);
    });
    client.onChange(() => {
      for (const link of this.all) if (link.c.blocked || client.get(link.c.id) !== link.c) link.end();
    });
  }

  get all() {
    return [...this.#links.values()];
  }

  /** @param {string} conv */
  of(conv) {
    return this.#links.get(conv);
  }

  /**
   * Asks the other member of a conversation for a connection, or accepts their request.
   * @param {Conversation} c
   */
  connect(c) {
    const link = this.of(c.id);
    if (peerOf(this.#client, c)) (link && link.state !== 'ended' ? link : this.#create(c)).join();
  }

  /**
   * Ends a connection, and forgets it with its files. A request stays on the user's other devices.
   * @param {Link} link
   */
  remove(link) {
    link.invitation?.dismiss();
    link.end();
    for (const transfer of link.transfers.list) link.transfers.forget(transfer);
    this.#links.delete(link.c.id);
    this.#changed();
  }

  /**
   * Passes a `send` frame to the other side, as it goes to the server.
   * @param {Frame} frame
   */
  onSend(frame) {
    const link = this.of(frame.conv);
    if (!link || !canBeEarly(frame)) return;
    const arrival = serverTime(this.#client) + Math.round((this.#client.connection.clock.rtt ?? 0) / 2);
    link.send({ ...frame, ts: Math.max(arrival, link.c.last?.ts ?? 0) });
  }

  /** @param {Conversation} c */
  earlyIn(c) {
    return this.#early.get(c);
  }

  /** @param {Invitation} invitation */
  #onInvitation(invitation) {
    const link = this.of(invitation.c.id);
    if (link?.state === 'requesting' && link.invitation === invitation.replaces) link.attach(invitation); // both ask
    else if (link?.state === 'connected') invitation.end('busy');
    else this.#create(invitation.c).attach(invitation); // they may have lost the earlier one
  }

  /** @param {Conversation} c */
  #create(c) {
    const before = this.of(c.id);
    before?.invitation?.dismiss();
    before?.end();
    const transfers = before?.transfers ?? new Transfers(this.#changed);
    const early = this.#early.get(c) ?? new Early(this.#client, c, peerOf(this.#client, c));
    this.#early.set(c, early);
    const link = new Link(this.#client, c, transfers, { message: (frame) => early.add(frame), changed: this.#changed });
    this.#links.set(c.id, link);
    return link;
  }
}
