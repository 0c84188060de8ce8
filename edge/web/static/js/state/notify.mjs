// Notify has the user's settings for conversations: which of them are favourites or marked as unread, and which messages notify. The
// server keeps them for all devices of the user.

import { requestPatiently } from './retries.mjs';

export class Notify {
  constructor(client) {
    this.client = client;
    this.settings = null; // {level?, convs, favourites?, marked_unread?, unread_from?, saved?, quiet?, email?, email_confirmed?, changed?} of the server, once it has answered
    this.key = ''; // for subscriptions to push messages; empty if the server sends none
    this.changed = 0; // that of the latest settings on this connection
    client.onFrame('welcome', ({ push_key: key = '' }) => {
      this.key = key;
      this.changed = 0;
    });
    client.onFrame('notify', (frame) => this.#take(frame)); // another device has changed them
  }

  // restore takes up what this browser keeps for the time before the server has answered.
  restore() {
    this.settings ??= this.client.store.get(this.#kept);
  }

  // load requests the settings. The server takes over what earlier versions have muted in this browser.
  // It returns whether there are settings.
  async load() {
    const { client } = this;
    try {
      this.#take(await requestPatiently(client, { t: 'notify' }));
      client.on.changed();
      const muted = `muted.${client.me}/`;
      for (const name of client.store.names(muted)) {
        const conv = name.slice(muted.length);
        if (!this.settings.convs[conv]) await this.change({ conv, level: 'mentions' }).catch((error) => { if (error.code !== 'not_found') throw error; });
        client.store.set(name, null);
      }
    } catch {
      // The next connection takes this up again.
    }
    return this.settings !== null;
  }

  // change sets the given ones of level, favourite and marked_unread, with conv for one conversation, quiet, email and email_code. The
  // level "default" removes the chosen one.
  async change(fields) {
    this.#take(await this.client.request({ t: 'notify', ...fields }));
    this.client.on.changed();
  }

  #take({ t: _type, re: _answer, ...settings }) {
    const { changed = 0 } = settings;
    if (changed < this.changed) return; // there were later ones already
    this.changed = changed;
    this.#keep(settings);
    this.client.directory.listAlso([...settings.favourites ?? [], ...settings.marked_unread ?? []]);
  }

  #keep(settings) {
    this.settings = settings;
    const { level, convs, favourites, marked_unread, unread_from } = settings;
    this.client.store.set(this.#kept, { level, convs, favourites, marked_unread, unread_from });
  }

  isFavourite(c) {
    return Boolean(this.settings?.favourites?.includes(c.id));
  }

  // isMarkedUnread reports whether lists show c as unread, whatever the user has read.
  isMarkedUnread(c) {
    return c.member && Boolean(this.settings?.marked_unread?.includes(c.id));
  }

  /** Returns the message from which the user has marked a conversation as unread, or null. */
  unreadFrom(c) {
    return (this.isMarkedUnread(c) && this.settings.unread_from?.find(({ conv }) => conv === c.id)?.ref) || null;
  }

  /** @returns {{conv: string, ref: string}[]} the saved messages, the latest saved last */
  get saved() {
    return this.settings?.saved ?? [];
  }

  isSaved(conv, ref) {
    return this.saved.some((other) => other.ref === ref && other.conv === conv);
  }

  // markUnread has lists show c as unread until the user opens it, or ends that. ref is the first unread message.
  async markUnread(c, on, ref = undefined) {
    if (on === this.isMarkedUnread(c) && !ref) return;
    if (ref) c.newFrom = ref;
    const others = (this.settings?.marked_unread ?? []).filter((id) => id !== c.id);
    if (!on) this.#keep({ ...this.settings, marked_unread: others }); // at once
    await this.change({ conv: c.id, marked_unread: on, ref }).catch((error) => { if (on) this.client.on.notice(error.message); });
  }

  // level is "all", "mentions" or "none".
  level(c) {
    return this.settings?.convs[c.id] ?? this.general(c);
  }

  // general is the level of c without one of its own.
  general(c) {
    return this.settings?.level ?? (c.direct ? 'all' : 'mentions');
  }

  // isMuted reports whether the user has chosen to be notified of less than all messages of c.
  isMuted(c) {
    return (this.settings?.convs[c.id] ?? 'all') !== 'all';
  }

  // isQuiet reports whether the user has quiet hours at a time.
  isQuiet(date) {
    const { from, to, zone } = this.settings?.quiet ?? {};
    if (!from) return false;
    const now = new Intl.DateTimeFormat('en-GB', { timeZone: zone, hour: '2-digit', minute: '2-digit' }).format(date);
    return from < to ? from <= now && now < to : from <= now || now < to;
  }

  get #kept() {
    return `conversations.${this.client.me}/settings`;
  }
}
