// Scripted: a fake server of several regions in one object, with a fake clock. Tests route the WebSockets of pages to it, and can
// so cause events that are rare on a real server.

import { createHash, randomUUID } from 'node:crypto';
import { currentPage, totalsOf } from '../js_test/current_pages.mjs';

const NAMESPACE = Buffer.from('7c9f3a526d0e5b419f6a2f5c1f0b8e34', 'hex');

const parse = (cursor = '') => new Map(cursor.split(',').filter(Boolean).map((pair) => [pair.split(':')[0], Number(pair.split(':')[1])]));

const format = (cursor) => [...cursor].sort().map(([origin, seq]) => `${origin}:${seq}`).join(',');

export const CODE = '012345'; // confirms any address for e-mail

export class Scripted {
  // homes is {user: region}; delay(from, to) is how long an event takes between regions, in ms.
  constructor(homes, { delay = () => 0, now = () => Date.now() } = {}) {
    Object.assign(this, { homes, delay, now });
    this.conversations = new Map();
    this.sessions = new Set();
    this.ts = 0;
    this.pushKey = undefined; // with one, it has push notifications
    this.zones = undefined; // to which rooms can be pinned
    this.notified = new Map(); // user -> their settings
    this.profiles = new Map(); // user -> the fields that they have set
    this.subscriptions = new Map(); // endpoint -> user
    this.unreachable = []; // regions that don't answer for the directory of rooms
    this.gate = null; // a promise that pages of history wait for
    this.pages = []; // the current pages that it has sent
    this.findsMembers = true; // false if it forbids that, as for a participant
  }

  // connect begins a session; send takes frames to the page, close ends its socket.
  connect({ send, close, region }) {
    const session = { send, close, region, user: null, watched: new Set() };
    this.sessions.add(session);
    return {
      receive: (frame) => this.#receive(session, frame),
      gone: () => this.sessions.delete(session),
    };
  }

  create(by, { kind, name = '', members = [], key = randomUUID(), zone, encryptedId, ...settings }) {
    const users = [...new Set([by, ...members])];
    const unknown = users.find((user) => !this.homes[user]);
    if (unknown) throw refusal('not_found', `user ${unknown} is not registered`);
    const pair = kind === 'dm' ? [by, members[0] ?? by].sort().join('\n') : `${by}\n\n${key}`;
    const id = encryptedId ?? uuid5(pair);
    if (this.conversations.has(id)) return this.conversations.get(id);
    const conv = { id, kind, name, zone, owner: by, users: [], heads: new Map(), events: [], reads: new Map() };
    conv.settings = { public: settings.public, announcement: settings.announcement };
    this.conversations.set(id, conv);
    this.#join(conv, by, users);
    return conv;
  }

  #join(conv, by, users) {
    const origin = `${this.homes[by]}.k3f9ab`;
    const came = new Map(conv.heads).set(origin, (conv.heads.get(origin) ?? 0) + 1);
    conv.users.push(...users);
    for (const user of users) conv.reads.set(user, format(came)); // who comes in has read what was there
    for (const s of this.sessions) if (users.includes(s.user)) s.send({ t: 'conversation', ...this.#frame(conv, s.user) });
    this.send(by, conv.id, { kind: 'join', text: users.join(' ') });
  }

  remove(by, id, users) {
    this.send(by, id, { kind: 'leave', text: users.join(' ') });
    const conv = this.conversations.get(id);
    conv.users = conv.users.filter((user) => !users.includes(user));
  }

  // addBot creates a bot in one room.
  addBot(by, { name, convs: [id], access }) {
    const bot = { t: 'bot', name, user: `${by}:${name}`, access, created: this.now() };
    const conv = this.conversations.get(id);
    this.homes[bot.user] = this.homes[by];
    (conv.bots ??= []).push(bot);
    this.#join(conv, by, [bot.user]);
    return { ...bot, token: `bot~${this.homes[by]}~${bot.user}~${randomUUID()}` };
  }

  // configure changes the settings of a room.
  configure(by, id, settings) {
    for (const [name, off] of [['public', 'private'], ['announcement', 'discussion'], ['archived', 'unarchived']]) {
      if (settings[name] === undefined) continue;
      this.conversations.get(id).settings[name] = settings[name];
      this.send(by, id, { kind: 'setting', text: settings[name] ? name : off });
    }
  }

  // setProfile changes fields of a user's profile, and tells the user and their watchers.
  setProfile(user, fields) {
    const profile = { ...this.profiles.get(user), ...'status' in fields && { status_until: undefined }, ...fields };
    this.profiles.set(user, { ...profile, ...profile.hide_time && { time_zone: undefined } });
    const frame = { t: 'profile', ...this.#profileOf(user) };
    for (const s of this.sessions) if (s.user === user || s.watched.has(user)) s.send(frame);
  }

  #profileOf(user) {
    return { user, name: '', bot: user.includes(':'), ...this.profiles.get(user) };
  }

  // rooms returns a page of the directory.
  #rooms(user, { query = '', after = '0', limit }) {
    const found = [...this.conversations.values()]
      .filter(({ settings }) => settings.public)
      .filter(({ name, topic = '' }) => `${name}\n${topic}`.toLowerCase().includes(query.toLowerCase()))
      .sort((a, b) => a.name.localeCompare(b.name))
      .map(({ id, name, topic, zone, users, settings: { announcement, archived } }) => (
        { id, name, topic, zone, announcement, archived, member_count: users.length, joined: users.includes(user) }));
    const end = Number(after) + limit;
    const next = found.length > end ? String(end) : undefined;
    return { t: 'rooms', rooms: found.slice(Number(after), end), next, unreachable: this.unreachable };
  }

  // send appends an event and delivers it. late is how long ago it was accepted. With at, it has that time, and
  // sorts before later events.
  send(from, id, { kind = 'message', text, ref, key = randomUUID(), late = 0, at, forward, data, thread, in_thread, mentions, files }) {
    const conv = this.conversations.get(id);
    const origin = `${this.homes[from]}.k3f9ab`;
    const seq = (conv.heads.get(origin) ?? 0) + 1;
    this.ts = Math.max(this.ts + 1, this.now() - late);
    const event = { conv: id, origin, seq, ts: at ?? this.ts, n: at ? seq : 0, from, key, kind, text, data, ref, forwarded: forward && this.#author(forward) };
    Object.assign(event, { thread, in_thread, mentions, files });
    conv.heads.set(origin, seq);
    conv.events.splice(conv.events.findLastIndex(({ ts }) => ts <= event.ts) + 1, 0, event);
    for (const s of this.sessions) {
      if (!conv.users.includes(s.user)) continue;
      const wait = this.delay(this.homes[from], s.region);
      if (wait === 0) s.send({ t: 'event', ...event });
      else setTimeout(() => s.send({ t: 'event', ...event }), wait);
    }
    return event;
  }

  #author({ conv, ref }) {
    const { from, forwarded } = this.conversations.get(conv).events.find(({ origin, seq }) => `${origin}/${seq}` === ref);
    return forwarded ?? from;
  }

  // read notes that a user has read all of a conversation, on another device.
  read(user, id) {
    const conv = this.conversations.get(id);
    conv.reads.set(user, format(conv.heads));
    for (const s of this.sessions) if (s.user === user) s.send({ t: 'mark', conv: id, from: user, upto: format(conv.heads) });
  }

  #frame(conv, user) {
    const head = format(conv.heads);
    const latest = conv.events.findLast((e) => ['message', 'join', 'leave'].includes(e.kind));
    const last = latest && { ...latest, text: conv.events.findLast((e) => e.kind === 'edit' && e.ref === `${latest.origin}/${latest.seq}`)?.text ?? latest.text };
    const members = conv.kind === 'dm' ? { members: conv.users.map((u) => ({ user: u, home: this.homes[u] })) } : {};
    const read = conv.reads.get(user) ?? '';
    const news = conv.events.filter((e) => e.kind === 'message' && e.from !== user && e.seq > (parse(read).get(e.origin) ?? 0));
    const unread = { messages: news.length, mentions: news.filter((e) => e.text?.includes(`@${user}`)).length };
    return { id: conv.id, kind: conv.kind, name: conv.name, topic: conv.topic, zone: conv.zone, role: conv.kind === 'dm' ? undefined : user === conv.owner ? 'owner' : 'member', member_count: conv.users.length, head, read, unread, last, ...members, ...conv.settings };
  }

  #findMembers(conv, { text, limit }) {
    const words = text.normalize('NFKC').toLowerCase().split(/[^\p{L}\p{N}]+/u);
    const nameOf = (user) => `${this.profiles.get(user)?.name ?? ''} ${user}`.toLowerCase();
    const found = conv.users.filter((user) => words.every((word) => nameOf(user).includes(word))).sort();
    const shown = found.slice(0, limit);
    return {
      t: 'profiles', conv: conv.id, users: shown.map((user) => this.#profileOf(user)), incomplete: found.length > limit,
      members: shown.map((user) => ({ user, home: this.homes[user], role: user === conv.owner ? 'owner' : 'member' })),
    };
  }

  #receive(session, { t, id, ...frame }) {
    const answer = (what) => session.send({ re: id, ...what });
    try {
      this.#answer(session, t, frame, answer);
    } catch (error) {
      if (!error.code) throw error;
      answer({ t: 'error', code: error.code, message: error.message });
    }
  }

  #answer(session, t, frame, answer) {
    if (t === 'hello') {
      this.#hello(session, frame, answer);
      return;
    }
    const conv = this.conversations.get(frame.conv);
    if (t === 'join_room') {
      if (!conv?.settings.public) throw refusal('not_found', 'no such public room');
      this.#join(conv, session.user, [session.user]);
      answer({ t: 'conversation', ...this.#frame(conv, session.user) });
      return;
    }
    if (frame.conv && !conv?.users.includes(session.user)) throw refusal('not_found', 'no such conversation of yours');
    switch (t) {
      case 'ping': answer({ t: 'pong', now: this.now() }); break;
      case 'info': answer({ t: 'conversation', ...this.#frame(conv, session.user) }); break;
      case 'create': answer({ t: 'conversation', ...this.#frame(this.create(session.user, frame), session.user) }); break;
      case 'members': {
        const rest = conv.users.filter((user) => user > (frame.after ?? '')).sort();
        const members = rest.slice(0, frame.limit)
          .map((user) => ({ user, home: this.homes[user], role: user === conv.owner ? 'owner' : 'member' }));
        answer({ t: 'members', conv: conv.id, members, more: rest.length > members.length });
        break;
      }
      case 'rename': case 'topic':
        conv[t === 'topic' ? t : 'name'] = frame[t === 'topic' ? t : 'name'];
        this.send(session.user, conv.id, { kind: t, text: frame.topic ?? frame.name });
        answer({ t: 'ok' });
        break;
      case 'rooms': answer(this.#rooms(session.user, frame)); break;
      case 'configure': this.configure(session.user, conv.id, frame); answer({ t: 'ok' }); break;
      case 'delete_room':
        this.send(session.user, conv.id, { kind: 'setting', text: 'deleted' });
        for (const s of this.sessions) {
          if (conv.users.includes(s.user)) s.send({ t: 'error', code: 'not_found', conv: conv.id, message: 'deleted' });
        }
        conv.users = [];
        conv.settings = {};
        answer({ t: 'ok' });
        break;
      case 'find': {
        if (conv) {
          if (!this.findsMembers) throw refusal('forbidden', 'no search here');
          answer(this.#findMembers(conv, frame));
          break;
        }
        const users = Object.keys(this.homes).filter((user) => user.startsWith(frame.text.toLowerCase()));
        answer({ t: 'profiles', users: users.map((user) => this.#profileOf(user)), incomplete: this.isFindIncomplete });
        break;
      }
      case 'pin': case 'unpin':
        conv.pins = (conv.pins ?? []).filter((ref) => ref !== frame.ref);
        if (t === 'pin') conv.pins.unshift(frame.ref);
        this.send(session.user, conv.id, { kind: t, text: frame.ref });
        answer({ t: 'ok' });
        break;
      case 'pins': answer({ t: 'page', conv: conv.id, events: (conv.pins ?? []).map((ref) => conv.events.find((e) => `${e.origin}/${e.seq}` === ref)), more: false }); break;
      case 'add': this.#join(conv, session.user, frame.users); answer({ t: 'ok' }); break;
      case 'remove':
        conv.keepsInvitations = frame.keep_invitations;
        this.remove(session.user, conv.id, frame.users);
        answer({ t: 'ok' });
        break;
      case 'block': case 'unblock': conv.settings.blocked = t === 'block'; answer({ t: 'ok' }); break;
      case 'activity': answer({ t, items: [] }); break;
      case 'blocks': answer({ t }); break;
      case 'threads': answer({ t, threads: [] }); break;
      case 'invitations': answer({ t: 'invitations', invitations: [] }); break;
      case 'list_bots': answer({ t: 'bots', bots: [] }); break;
      case 'room_bots': answer({ t: 'bots', bots: conv.bots ?? [] }); break;
      case 'add_bot': answer(this.addBot(session.user, frame)); break;
      case 'report': (conv.reports ??= []).push(frame); answer({ t: 'ok' }); break;
      case 'bans': answer({ t: 'bans', conv: conv.id, bans: conv.bans ?? [], more: false }); break;
      case 'ban': case 'unban':
        conv.keepsInvitations = frame.keep_invitations;
        conv.bans = (conv.bans ?? []).filter(({ user }) => user !== frame.user);
        this.send(session.user, conv.id, { kind: 'setting', text: `${t}ned ${frame.user}` });
        if (t === 'ban') {
          conv.bans.push({ user: frame.user, by: session.user, ts: this.now() });
          this.remove(session.user, conv.id, [frame.user]);
        }
        answer({ t: 'ok' });
        break;
      case 'history': {
        if (frame.message) {
          const [latest] = conv.events.filter((e) => e.ref === frame.message && ['edit', 'delete'].includes(e.kind)).slice(-1);
          const found = conv.events.filter((e) => `${e.origin}/${e.seq}` === frame.message && latest?.kind !== 'delete');
          answer({ t: 'page', conv: conv.id, events: found.map((e) => ({ ...e, text: (latest ?? e).text })), more: false });
          break;
        }
        if (frame.current) {
          const page = currentPage(conv.events, frame);
          const counted = frame.totals_only ? [frame.reactions] : page.more_reactions;
          page.reaction_totals = counted.map((message) => totalsOf(conv.events, message, session.user));
          this.pages.push(page);
          if (this.gate) this.gate.then(() => answer(page));
          else answer(page);
          break;
        }
        const have = parse(frame.after);
        const rest = conv.events.filter((e) => e.seq > (have.get(e.origin) ?? 0));
        answer({ t: 'page', conv: conv.id, events: rest.slice(0, frame.limit), more: rest.length > frame.limit });
        break;
      }
      case 'users':
        answer({ t: 'profiles', users: frame.users.map((user) => this.#profileOf(user)), can_set_status: true });
        break;
      case 'profile': this.setProfile(session.user, frame); answer({ t: 'ok' }); break;
      case 'push':
        this.subscriptions.set(frame.subscription.endpoint, session.user);
        this.pushSecret = frame.secret;
        answer({ t: 'ok' });
        break;
      case 'unpush': this.subscriptions.delete(frame.endpoint); answer({ t: 'ok' }); break;
      case 'notify': answer(this.#notify(session.user, frame)); break;
      case 'search': answer(this.#search(session.user, frame)); break;
      case 'send': {
        const again = conv.events.find((e) => e.from === session.user && e.key === frame.key);
        const { origin, seq, ts, n } = again ?? this.send(session.user, conv.id, frame);
        answer({ t: 'sent', conv: conv.id, origin, seq, ts, n, ...(again && { dup: true }) });
        break;
      }
      case 'mark': case 'typing': this.#signal(session, conv, t, frame); break;
      case 'watch':
        answer({ t: 'ok' });
        for (const user of frame.users) {
          session.watched.add(user);
          this.#sendPresence(session, user);
        }
        break;
      default: throw refusal('unsupported', `no ${t} here`);
    }
  }

  // notify changes the settings for conversations and notifications, tells all devices of the user, and returns them.
  #notify(user, { conv, level, favourite, marked_unread: marked, ref, saved, email, email_code, ...others }) {
    const settings = this.notified.get(user) ?? { convs: {}, favourites: [], marked_unread: [], changed: 0 }; // with an email, which may be empty, the server sends some
    this.notified.set(user, settings);
    for (const [name, on] of [['favourites', favourite], ['marked_unread', marked]]) {
      if (on !== undefined) settings[name] = [...settings[name].filter((id) => id !== conv), ...(on ? [conv] : [])];
    }
    if (saved !== undefined) settings.saved = [...(settings.saved ?? []).filter((b) => b.conv !== conv || b.ref !== ref), ...(saved ? [{ conv, ref }] : [])];
    if (marked !== undefined) settings.unread_from = [...(settings.unread_from ?? []).filter((b) => b.conv !== conv), ...(ref ? [{ conv, ref }] : [])];
    if (level === 'default' && conv) delete settings.convs[conv];
    else if (level === 'default') delete settings.level;
    else if (level && conv) settings.convs[conv] = level;
    else if (level) settings.level = level;
    Object.assign(settings, others, email !== undefined && { email, email_confirmed: false });
    if (email_code && email_code !== CODE) throw refusal('bad_request', 'This code is incorrect. Enter the code from the latest email.');
    if (email_code) settings.email_confirmed = true;
    settings.changed++;
    for (const s of this.sessions) if (s.user === user) s.send({ t: 'notify', ...settings });
    return { t: 'notify', ...settings };
  }

  // search finds messages that have all words of a query, and those of one sender with from:.
  #search(user, { query, conv, order, after = '0', limit }) {
    const words = query.toLowerCase().split(/\s+/);
    const from = words.find((word) => word.startsWith('from:'))?.slice(5);
    if (from === '') throw refusal('bad_request', "query: from: isn't a valid filter. Use a username, such as from:bob.");
    const place = words.find((word) => word.startsWith('in:'))?.slice(3);
    const isPlace = ({ name, users }) => users.includes(user) && name?.toLowerCase() === place;
    if (place) conv = [...this.conversations.values()].find(isPlace)?.id;
    if (place && !conv) throw refusal('bad_request', `query: in:${place}: want a room that you are in`);
    const texts = words.filter((word) => !/^(from|has|in):/.test(word));
    const hasFiles = (e) => e.files || !words.includes('has:file');
    const spans = ({ text }) => texts.flatMap((word) => [...text.toLowerCase().matchAll(word)].map(({ index }) => [index, index + word.length])).sort((a, b) => a[0] - b[0]);
    const found = [...this.conversations.values()].filter((c) => c.users.includes(user) && (!conv || c.id === conv)).flatMap((c) => c.events)
      .filter((e) => e.kind === 'message' && hasFiles(e) && (!from || e.from === from) && texts.every((word) => e.text.toLowerCase().includes(word)))
      .sort((a, b) => (order === 'best' ? spans(b).length - spans(a).length : 0) || b.ts - a.ts);
    const end = Number(after) + limit;
    return { t: 'found', results: found.slice(Number(after), end).map((event) => ({ event, spans: spans(event) })), more: found.length > end, after: String(end) };
  }

  // sendPresence sends the status of a user.
  #sendPresence(session, user) {
    session.send({ t: 'presence', user, status: [...this.sessions].some((s) => s.user === user) ? 'online' : 'offline', since: this.now() });
  }

  #signal(session, conv, t, { upto }) {
    if (t === 'mark') conv.reads.set(session.user, upto);
    for (const s of this.sessions) if (s !== session && conv.users.includes(s.user)) s.send({ t, conv: conv.id, from: session.user, upto });
  }

  #hello(session, { token, cursors = {} }, answer) {
    const user = userOf(token);
    if (!this.homes[user]) throw refusal('unauthenticated', 'the token is not valid');
    session.user = user;
    for (const s of this.sessions) if (s.watched.has(user)) this.#sendPresence(s, user);
    const all = [...this.conversations.values()].filter((c) => c.users.includes(user)).sort((a, b) => b.events.at(-1).ts - a.events.at(-1).ts);
    answer({
      t: 'welcome', user, session: randomUUID(), region: session.region, home: this.homes[user], node: `${session.region}-1`, heartbeat_ms: 20_000, zones: this.zones, push_key: this.pushKey,
      conversations: all.slice(0, 200).map((c) => this.#frame(c, user)), more: all.length > 200, limits: { frame_bytes: 131_072, text_bytes: 16_384 },
    });
    for (const [id, cursor] of Object.entries(cursors)) {
      const have = parse(cursor);
      for (const e of this.conversations.get(id).events) if (e.seq > (have.get(e.origin) ?? 0)) session.send({ t: 'event', ...e });
    }
  }
}

// tokenOf is a token of a user, which nobody has signed.
export function tokenOf(user) {
  return `e30.${Buffer.from(JSON.stringify({ sub: user })).toString('base64url')}.none`;
}

function userOf(token) {
  const [, claims] = token.split('.');
  return claims && JSON.parse(Buffer.from(claims, 'base64url')).sub;
}

function refusal(code, message) {
  return Object.assign(new Error(message), { code });
}

function uuid5(name) {
  const bytes = createHash('sha1').update(NAMESPACE).update(name).digest().subarray(0, 16);
  bytes[6] = (bytes[6] & 0x0f) | 0x50;
  bytes[8] = (bytes[8] & 0x3f) | 0x80;
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})(.{12})$/, '$1-$2-$3-$4-$5');
}
