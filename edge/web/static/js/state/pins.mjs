// Pins knows the pinned messages of a conversation, which anyone who can post there changes.

import { plural } from '../shared/i18n.mjs';
import { idOf } from './log.mjs';

const MOST = 100; // pinned messages in a conversation

export class Pins {
  constructor(client) {
    this.client = client;
    client.onFrame('welcome', () => {
      const c = client.get(client.open);
      if (c) this.load(c);
    });
    for (const type of ['gap', 'conversation']) {
      client.onFrame(type, (_, c) => {
        if (c && c.id === client.open) this.load(c);
      });
    }
    client.onFrame('event', ({ kind, ref }, c) => {
      if (!c || c.id !== client.open) return; // it is asked when it is opened
      if (kind === 'pin' || kind === 'unpin' || ((kind === 'edit' || kind === 'delete') && this.has(c, ref))) this.load(c);
    });
  }

  // may reports whether the user may change the pinned messages of c.
  may(c) {
    return c.isActive && (!c.isAnnouncement || c.isOwned);
  }

  has(c, id) {
    return c.pins.some((event) => idOf(event) === id) || Boolean(c.skippedPins?.includes(id));
  }

  /** Returns the number of pinned messages, including the unavailable ones. */
  count(c) {
    return c.pins.length + (c.skippedPins?.length ?? 0);
  }

  /** Asks again, if that is due. Once the other pins are shown, the request can wait for a slow source. */
  retryMissing(c) {
    this.client.retries.run(c.pinsRetry, () => this.load(c, { skipsUnavailable: !c.skippedPins }));
  }

  // load asks for the pinned messages of c, the latest pinned first.
  async load(c, { skipsUnavailable = true } = {}) {
    const { client } = this;
    if (!c.member || client.connection.state !== 'online') return;
    const turn = c.pinsAsked = (c.pinsAsked ?? 0) + 1;
    const found = new Map();
    const skipped = new Set();
    const changed = new Set(); // by the edits and deletions that cross the responses
    const unsubscribe = client.onFrame('event', ({ conv, kind, ref }) => {
      if (conv === c.id && (kind === 'edit' || kind === 'delete')) changed.add(ref);
    });
    try {
      for (let after, more = true; more;) {
        const page = await client.request({ t: 'pins', conv: c.id, after, skip_unavailable: skipsUnavailable });
        if (turn !== c.pinsAsked) return;
        for (const event of page.events) found.set(idOf(event), event);
        for (const id of page.skipped ?? []) skipped.add(id);
        after = page.events.map(idOf).at(-1) ?? page.skipped?.at(-1);
        more = page.more && after !== undefined;
      }
      c.pins = [...found.values()];
      c.skippedPins = [...skipped].filter((id) => !found.has(id));
      client.retries.settle(c.pinsRetry, c.skippedPins.length > 0);
      if ([...changed].some((id) => this.has(c, id))) this.load(c);
    } catch (error) {
      if (turn !== c.pinsAsked) return;
      if (skipsUnavailable) c.skippedPins = null;
      if (error.code !== 'lost') client.retries.postpone(c.pinsRetry, error);
    } finally {
      unsubscribe();
    }
    client.on.changed();
  }

  // change pins a message, or ends that.
  async change(c, id, on) {
    if (on && this.count(c) >= MOST) {
      throw new Error(plural(MOST, 'You can pin up to {count} message here. Unpin one first.',
        'You can pin up to {count} messages here. Unpin one first.'));
    }
    await this.client.request({ t: on ? 'pin' : 'unpin', conv: c.id, ref: id });
  }
}
