// Pins knows the pinned messages of a conversation, which anyone who can post there changes.

import { idOf } from './log.mjs';

const MOST = 100; // pinned messages in a conversation

export class Pins {
  constructor(client) {
    this.client = client;
    this.isSupported = true; // until the server refuses
    client.onFrame('welcome', () => {
      this.isSupported = true;
      const c = client.get(client.open);
      if (c) this.load(c);
    });
    client.onFrame('event', ({ kind, ref }, c) => {
      if (!c || c.id !== client.open) return; // it is asked when it is opened
      if (kind === 'pin' || kind === 'unpin' || ((kind === 'edit' || kind === 'delete') && this.has(c, ref))) this.load(c);
    });
  }

  // may reports whether the user may change the pinned messages of c.
  may(c) {
    return this.isSupported && c.isActive && (!c.isAnnouncement || c.isOwned);
  }

  has(c, id) {
    return c.pins.some((event) => idOf(event) === id);
  }

  // load asks for the pinned messages of c, the latest pinned first.
  async load(c) {
    const { client } = this;
    if (!this.isSupported || !c.member || client.connection.state !== 'online') return;
    const turn = c.pinsAsked = (c.pinsAsked ?? 0) + 1;
    const found = new Map();
    try {
      for (let after, more = true; more;) {
        const page = await client.request({ t: 'pins', conv: c.id, after });
        if (turn !== c.pinsAsked) return;
        for (const event of page.events) found.set(idOf(event), event);
        more = page.more && page.events.length > 0;
        after = more ? idOf(page.events.at(-1)) : undefined;
      }
      c.pins = [...found.values()];
    } catch (error) {
      if (error.code === 'unsupported') this.isSupported = false;
    }
    client.on.changed();
  }

  // change pins a message, or ends that.
  async change(c, id, on) {
    if (on && c.pins.length >= MOST) throw new Error(`You can pin up to ${MOST} messages here. Unpin one first.`);
    await this.client.request({ t: on ? 'pin' : 'unpin', conv: c.id, ref: id });
  }
}
