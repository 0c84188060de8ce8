// Client owns everything this tab knows: the connection, the conversations and the outbox.
// Views read it, call its methods, and redraw on `changed`. New kinds of frames need no change here: see request and onFrame.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { fitCursors } from '../../../../client/js/resume.mjs';
import { retryFailedLoads } from '../shared/retry.mjs';
import { Activity } from './activity.mjs';
import { Attachments } from './attachments.mjs';
import { Blocks } from './blocks.mjs';
import { Conversation } from './conversation.mjs';
import { Directory } from './directory.mjs';
import { Drafts } from './drafts.mjs';
import { Effects, lacksMembers, LISTED } from './effects.mjs';
import { Encrypted, isEncrypted, ScreenedConnection } from './encrypted.mjs';
import { explain } from '../shared/errors.mjs';
import { t } from '../shared/i18n.mjs';
import { Files } from './files.mjs';
import { Forwards } from './forwards.mjs';
import { Log } from './log.mjs';
import { ACTIVE, addressed, calls } from '../shared/mentions.mjs';
import { Hails } from './hails.mjs';
import { Marks } from './marks.mjs';
import { Notify } from './notify.mjs';
import { Outbox, unsentKey } from './outbox.mjs';
import { Pages } from './pages.mjs';
import { Pins } from './pins.mjs';
import { Profiles } from './profiles.mjs';
import { Quotes } from './quotes.mjs';
import { Reactions } from './reactions.mjs';
import { Retries } from './retries.mjs';
import { Rooms } from './rooms.mjs';
import { Search } from './search.mjs';
import { Sender } from './sender.mjs';
import { Signals } from './signals.mjs';
import { Threads } from './threads.mjs';

const MOST = 600; // events held of a conversation whose past is not in view; beyond,
const KEPT = 300; // so many stay
const SCROLLED = 5000; // events held of one that the user has scrolled back and left
const SMALL = 20; // members up to which a newcomer is watched at once, rather than when their status is shown
const NEARBY = 50; // of the list, as many others of direct conversations are watched
const OBSERVED_EVERY = 16; // ms in which changes are collected for onChange
const ROOM_CHANGES = new Set(['rename', 'topic', 'role', 'setting']);
const WORDED = new Set(['message', 'edit']); // what can mention users

const USERNAME_CHARACTERS = '-.0123456789:@ABCDEFGHIJKLMNOPQRSTUVWXYZ_abcdefghijklmnopqrstuvwxyz'; // in sort order

// usernameBefore returns a name that sorts shortly before another, so that the page after it includes that other name.
function usernameBefore(user) {
  const previous = USERNAME_CHARACTERS[USERNAME_CHARACTERS.indexOf(user.at(-1)) - 1];
  return previous ? `${user.slice(0, -1)}${previous}z` : user;
}

export class Client {
  /** @type {(() => void)[]} see nextState */
  #awaitingState = [];

  // on: { changed(), notice(message), signedOut(message), message?(conversation, event): a new message of another user }
  // Views also call on.profile(user), which shows a user's profile, on.dialog(name, ...args), and on.connect() for a
  // direct connection.
  // env.now() is a clock that nobody sets: it tells how long something takes. env.date() is the time of day.
  // user is the one that the token names, for the time before the server has confirmed it.
  constructor({ url, token, user = '', store, away, hidden, isActive = () => true, on, env }) {
    this.observers = new Set();
    this.reactions = new Reactions(this);
    let isDue = false;
    const changed = () => {
      on.changed();
      this.reactions.update();
      if (isDue || this.observers.size === 0) return;
      isDue = true;
      this.after(() => {
        isDue = false;
        for (const f of this.observers) f();
      }, OBSERVED_EVERY);
    };
    this.on = { ...on, changed };
    this.user = user;
    this.isActive = isActive; // whether @here reaches the user
    this.env = env;
    this.now = env.now;
    this.after = env.setTimeout;
    this.listeners = []; // {type, f}
    this.conversations = new Map();
    this.open = null; // id of the conversation in view
    this.isLinked = false; // it was opened at a message, not at its first unread one
    this.thread = null; // the Thread in view, of this conversation
    this.outbox = new Outbox({
      now: env.now,
      date: env.date,
      uuid: env.uuid,
      store,
      storeOf: (conv) => this.encrypted.storeOf(conv),
      node: () => this.connection.waits.node,
      onAcknowledged: (...wait) => this.connection.acknowledged(...wait),
    });
    this.store = store;
    this.encrypted = new Encrypted(this, env.loadEncryption);
    this.directory = new Directory(this);
    this.effects = new Effects();
    this.retries = new Retries(this, () => {
      const c = this.get(this.open);
      if (c) this.pages.show(c);
      changed();
    });
    this.pages = new Pages(this);
    this.sender = new Sender(this);
    this.forwards = new Forwards(this, env.random);
    this.marks = new Marks(this);
    this.profiles = new Profiles(this, env);
    this.files = new Files(this, env);
    this.attachments = new Attachments(this);
    this.drafts = new Drafts(this);
    this.search = new Search(this);
    this.activity = new Activity(this, env.random);
    this.blocks = new Blocks(this);
    this.hails = new Hails(this);
    this.notify = new Notify(this);
    this.pins = new Pins(this);
    this.quotes = new Quotes(this);
    this.threads = new Threads(this);
    this.rooms = new Rooms(this);
    /** @type {any} the Links of js/direct, once that is downloaded */
    this.direct = null;
    this.connection = new ScreenedConnection(this.encrypted, {
      url,
      token,
      device: 'web',
      calls: true,
      noRoomReceipts: true,
      env,
      away,
      hidden,
      cursors: (bytes) => this.cursors(bytes),
      on: {
        state: () => this.#state(),
        welcome: (frame) => this.#welcome(this.encrypted.screen(frame)),
        frame: (frame) => this.#frame(this.encrypted.screen(frame)),
        unwatched: (users) => this.signals.forget(users),
        signedOut: (message) => on.signedOut(message),
      },
    });
    this.signals = new Signals({ now: env.now, after: env.setTimeout, connection: this.connection, changed });
  }

  // restore takes up the records of an archive, unless the server has listed the conversations.
  restore(records) {
    if (this.connection.welcome) return;
    for (const record of records) {
      const c = new Conversation(this.encrypted.screen(record));
      this.hails.restore(c);
      c.restore(record);
      c.stale = this.connection.greeted; // hello has gone without its cursor
      this.conversations.set(c.id, c);
    }
  }

  start() {
    if (this.user) {
      this.outbox.open(this.user);
      this.attachments.update();
      this.profiles.restore();
      this.notify.restore();
    }
    this.connection.open();
  }

  stop() {
    this.attachments.stop();
    this.marks.send();
    this.threads.flush();
    this.connection.close();
    this.encrypted.keyring?.close();
  }

  get me() {
    return this.connection.welcome?.user ?? this.user;
  }

  get(id) {
    return this.conversations.get(id) ?? null;
  }

  // isUnavailable reports whether c is in a part of the region that is down. An incomplete welcome leaves those stale that had no
  // cursor in hello.
  isUnavailable(c) {
    const { hasOutage, unavailable } = this.connection;
    return hasOutage && (unavailable.has(c.id) || (c.stale && !this.directory.listing && !this.directory.more));
  }

  // title is what c is called in lists: a direct conversation by the current names of the others.
  title(c) {
    return c.title(this.me, (user) => this.profiles.name(user, c.id));
  }

  // list returns the conversations, the latest active first, with favorites before the others and archived rooms last.
  // One that the user has left or hidden stays while it is open, or has words for it that were not sent.
  list() {
    const isShown = (c) => (c.member && !c.isHidden) || c.id === this.open || this.outbox.of(c.id).length > 0;
    const shown = this.#latestFirst().filter(isShown);
    const rank = (c) => (c.isArchived ? 2 : Number(!this.notify.isFavourite(c)));
    return shown.sort((a, b) => rank(a) - rank(b));
  }

  #latestFirst() {
    return [...this.conversations.values()].sort((a, b) => (b.last?.ts ?? 0) - (a.last?.ts ?? 0));
  }

  // cursors says what to resume from: the conversation in view first, then the latest active,
  // as many as fit a frame and bytes. How far the others have come is listed after welcome.
  cursors(bytes = Infinity) {
    const room = (this.connection.welcome?.limits?.frame_bytes ?? 65_536) - this.connection.token.length - 1000;
    const all = this.#latestFirst().sort((a, b) => (b.id === this.open) - (a.id === this.open));
    const held = all.filter((c) => c.member && (!c.restored || c.log.loaded)); // a replay could not continue the others
    const out = fitCursors(held.map((c) => [c.id, Cursor.format(c.log.cursor)]), Math.min(bytes, room));
    for (const c of all) c.stale = c.member && !(c.id in out);
    return out;
  }

  // trim lets go of the past of c. History has it. A page that is on its way must find its place.
  trim(c) {
    if (!c.loading && c.log.size > MOST) c.log.trim(KEPT);
  }

  // request sends a frame, such as {t: 'rename', conv, name}, and resolves with the answer. It repeats the frame as the server says
  // where it exceeds what the user may ask for. A refusal is a RequestError with its code, and a message for the user.
  async request(frame) {
    for (;;) {
      if (this.connection.switching) await this.connection.switching; // that is no outage, so it causes no error
      try {
        return await this.connection.request(frame);
      } catch (error) {
        if (error.code !== 'rate_limited') throw Object.assign(error, { message: this.explain(error, frame) });
        await new Promise((resolve) => { this.after(resolve, error.retry_ms ?? 1000); });
      }
    }
  }

  // explain returns what to tell the user about the error that answers a frame.
  explain(error, frame) {
    if (error.code === 'encryption') return error.message;
    return explain(error, frame, this.get(frame.conv)?.refusal(this.me));
  }

  // onFrame calls f(frame, conversation or null) with each frame of a type that answers no request, and has the views drawn anew.
  // `welcome` is one: what the server has to be asked for on each connection is asked for then.
  // It returns a function that unsubscribes.
  onFrame(type, f) {
    const listener = { type, f };
    this.listeners.push(listener);
    return () => { this.listeners = this.listeners.filter((other) => other !== listener); };
  }

  // onChange calls f after changes, until the returned function is called. It is for dialogs that draw themselves.
  onChange(f) {
    this.observers.add(f);
    return () => this.observers.delete(f);
  }

  /** Resolves when the connection next reports its state. */
  nextState() {
    return new Promise((resolve) => { this.#awaitingState.push(resolve); });
  }

  // notifyListeners returns whether there are listeners for the type of the frame.
  #notifyListeners(frame, c = null) {
    const interested = this.listeners.filter(({ type }) => type === frame.t);
    for (const { f } of interested) f(frame, c);
    return interested.length > 0;
  }

  // ---- what the user does

  // select opens a conversation. scrolled says that the place where the user has left the one before is to be kept.
  // With staysMarked, it stays marked as unread: something covers it, or the page was only reloaded.
  select(id, scrolled = false, staysMarked = false, isLinked = false) {
    const before = this.get(this.open);
    if (before && !(scrolled && before.log.events.length <= SCROLLED)) this.trim(before);
    if (before) before.awaitsEnd = false;
    this.open = id;
    this.isLinked = isLinked;
    const c = this.get(id);
    if (c) {
      c.blockedJump = null;
      c.newAfter = c.isUnread ? c.read : null;
      c.newFrom = this.notify.unreadFrom(c);
      c.seeksUnread = c.isUnread && !isLinked && !c.newFrom;
      if (!c.log.loaded) this.pages.load(c);
      if (!staysMarked) this.notify.markUnread(c, false);
      this.directory.refresh(c);
      this.pins.load(c);
      this.threads.settleDoubts(c);
      if (c.direct) this.watchMembers(c.listed); // nothing announces one that this tab has created
    }
    this.on.changed();
  }

  // send sends an event: a message, or a change of one. It throws if too many are waiting to be sent.
  // The message takes the files that were added to draft, and waits for their upload.
  // known is its target (Encrypted.targetOf), in case that is no longer loaded.
  // finalText is a promise of its text with emoji in place of their codes, for which it waits too.
  send(conv, { text, kind = 'message', ref, thread, inThread, files }, { draft = '', known, finalText } = {}) {
    if (kind === 'delete' && unsentKey(ref) && this.outbox.withdraw(unsentKey(ref))) {
      this.sender.flush();
      return;
    }

    const mentions = WORDED.has(kind) ? this.mentionsIn(this.get(conv), text) : undefined;
    const unsent = isEncrypted(conv) ? this.outbox.targetOf(ref) : undefined;
    const target = this.encrypted.targetOf(conv, ref) ?? known ?? unsent;
    const message = { conv, text, kind, ref, thread, inThread, mentions, files, target };
    const item = this.files.of(draft).length > 0 ? this.attachments.add(message, draft) : this.outbox.add(message);
    if (finalText) this.sender.hold(item, finalText.then((final) => this.#reword(item, final)));
    this.signals.onSent(conv);
    this.connection.retrySoon();
    this.sender.flush();
  }

  /** Changes the text of an item of the outbox, unless another tab has sent it meanwhile. */
  #reword(item, text) {
    const c = this.get(item.conv);
    if (c && !item.tried) this.outbox.change(item, { text, mentions: this.mentionsIn(c, text) });
  }

  /**
   * Returns whom a text for a conversation mentions.
   * @param {Conversation} c
   * @param {string} text
   */
  mentionsIn(c, text) {
    const people = c.people.length > 0 ? c.people : c.listed; // until they are verified
    return addressed(text, people, people.length >= c.count, (user) => this.profiles.known.get(user)?.name ?? '');
  }

  // forward sends a message of c to another conversation. The server names the author of the original.
  // Into an encrypted conversation it goes as a copy. It returns the item of the outbox.
  async forward(c, { id, text, files, forwarded, event }, conv) {
    const message = { conv, text, files, forwarded: forwarded || event.from };
    if (isEncrypted(conv)) message.files = await (await this.encrypted.load()).files.copy(c.id, files, conv);
    else if (c.isEncrypted) throw new Error(t('This message can only be forwarded to encrypted conversations.'));
    else message.forward = { conv: c.id, ref: id };
    const lacksOriginal = message.forward && this.forwards.isAwaited(message.forward);
    const item = this.outbox.add(message, { lacksOriginal });
    this.sender.flush();
    return item;
  }

  retry(key) {
    this.attachments.retry(key);
    this.outbox.retry(key);
    this.sender.flush();
  }

  discard(key) {
    this.outbox.settle(key);
    this.sender.flush();
  }

  /**
   * Takes up what another tab has stored or removed.
   * @param {string} name
   */
  onStored(name) {
    const stored = () => this.encrypted.secrets.get(name) ?? this.store.get(name);
    if (name.startsWith(`unsent.${this.me}/`)) this.sender.follow(name, stored());
    if (name.startsWith(`draft.${this.me}/`)) this.drafts.follow(name);
    if (name.startsWith(`uploading.${this.me}/`)) this.sender.flush();
  }

  // forget removes what this browser keeps for the user, who signs out.
  forget() {
    this.outbox.clear();
    for (const kind of ['unsent', 'draft']) this.encrypted.secrets.clear(`${kind}.${this.me}/`);
    for (const kind of ['unsent', 'uploading', 'draft', 'muted', 'pushed', 'profiles', 'conversations', 'seen', 'hails']) this.store.clear(`${kind}.${this.me}/`);
  }

  typing(conv) {
    this.signals.sendTyping(conv);
  }

  // seen notes that the events of c from first to last are on screen: by default, all that are held.
  seen(c, last = c.log.events.at(-1) ?? null, first = c.log.events[0] ?? null) {
    if (c.log.loaded) this.marks.look(c, first, last);
  }

  // markRead notes that the user has read all of c, without a look at it.
  markRead(c) {
    this.notify.markUnread(c, false);
    c.readTo(Cursor.max(c.head, c.log.cursor), this.me);
    for (const root of this.threads.unreadIn(c)) this.threads.markRead(c, root);
    this.marks.add(c);
    this.on.changed();
  }

  // isUnread reports whether lists show c as unread: it has unread messages or followed threads, or the user has
  // marked it.
  isUnread(c) {
    return c.isUnread || this.notify.isMarkedUnread(c) || this.threads.unreadIn(c).length > 0;
  }

  /**
   * Returns the numbers for badges: the unread messages of a conversation and of its followed threads.
   * @param {Conversation} c
   */
  countsOf(c) {
    if (!c.member) return { messages: 0, mentions: 0, more: false };
    const [room, threads] = [c.counter.total, this.threads.totalOf(c)];
    return { messages: room.messages + threads.replies, mentions: room.mentions + threads.mentions, more: room.more };
  }

  // create makes a conversation, or finds the one that there is. The same key is the same room. zone pins a room.
  async create(fields) {
    const frame = fields.encrypted ? await (await this.encrypted.load()).create(fields)
      : await this.request({ t: 'create', ...fields, display_names: true });
    return this.directory.take(frame).id;
  }

  async add(conv, users) {
    await this.#changeMembers({ t: 'add', conv, users, display_names: true });
  }

  async remove(conv, users, { keepInvitations = false } = {}) {
    const before = new Map(this.get(conv)?.log.cursor);
    await this.#changeMembers({ t: 'remove', conv, users, ...keepInvitations && { keep_invitations: true } });
    const c = this.get(conv);
    const mayBeBack = c?.direct && !Cursor.covers(before, c.log.cursor); // the server's mark says whether it is
    if (c && users.includes(this.me) && !mayBeBack) c.member = false;
    this.on.changed();
  }

  async ban(conv, user, { keepInvitations = false } = {}) {
    await this.#changeMembers({ t: 'ban', conv, user, ...keepInvitations && { keep_invitations: true } });
  }

  // changeMembers sends such a request. In an encrypted room, the change is also signed.
  async #changeMembers(frame) {
    await (isEncrypted(frame.conv) ? (await this.encrypted.load()).changeMembers(frame) : this.request(frame));
  }

  async rename(conv, name) {
    await this.request({ t: 'rename', conv, name });
  }

  async setTopic(conv, topic) {
    await this.request({ t: 'topic', conv, topic });
  }

  async role(conv, users, role) {
    await this.request({ t: 'role', conv, users, role });
  }

  // block keeps the other one of a direct conversation from writing there, or ends that.
  async block(c, on) {
    await this.request({ t: on ? 'block' : 'unblock', conv: c.id });
    await this.directory.refresh(c);
  }

  // membersOf lists the next members of c after a user, and whether there are more.
  async membersOf(c, after) {
    const page = await this.request({ t: 'members', conv: c.id, after, limit: LISTED });
    this.watchMembers(page.members);
    return page;
  }

  // membersLike returns members of c among whom those are whose name begins with a word.
  async membersLike(c, word) {
    if (c.isEncrypted) return c.people; // the word is part of a message
    if (c.people.length >= c.count || !word) return c.people;
    const lower = word.toLowerCase();
    const spellings = new Set([word, lower, word[0].toUpperCase() + lower.slice(1)]); // the server sorts by case
    const pageFrom = (user) => this.membersOf(c, usernameBefore(user)).catch(() => ({ members: [] }));
    const pages = await Promise.all([...spellings].map(pageFrom));
    const all = [...c.people, ...pages.flatMap(({ members }) => members)];
    return [...new Map(all.map((member) => [member.user, member])).values()];
  }

  // latest begins c anew at its end.
  latest(c) {
    this.restart(c, c.head);
    this.on.changed();
  }

  // watch requests the status of members, and its changes.
  watchMembers(members) {
    this.signals.watch(members.map(({ user }) => user).filter((user) => user !== this.me));
  }

  // ---- frames of the server

  #state() {
    for (const resolve of this.#awaitingState.splice(0)) resolve();
    if (this.connection.state !== 'online') {
      this.outbox.lost();
      this.signals.clear(this.conversations.values());
    }
    this.on.changed();
  }

  #welcome(welcome) {
    this.outbox.open(welcome.user);
    this.retries.endWaits();
    this.directory.welcome(welcome);
    for (const c of this.conversations.values()) {
      c.error = '';
      this.pages.show(c);
    }
    const open = this.get(this.open);
    if (open?.member && !open.direct && open.isListedStale) this.directory.refresh(open); // it was opened offline
    const near = this.list().filter((c) => c.direct).slice(0, NEARBY);
    this.watchMembers([...open?.listed ?? [], ...near.flatMap((c) => c.listed)]);
    this.#notifyListeners(welcome);
    retryFailedLoads();
    this.sender.flush();
    this.directory.catchUp();
  }

  #frame(frame) {
    const c = this.get(frame.conv ?? frame.id);
    const isKnown = this.#take(c, frame);
    if (this.#notifyListeners(frame, c) || isKnown) this.on.changed();
  }

  // take processes a frame. It returns false if it does not know the type.
  #take(c, frame) {
    switch (frame.t) {
      case 'event':
        if (this.#hails(frame)) frame.isHailed = true;
        if (c && !c.stale) this.#event(c, frame);
        else this.directory.meet(frame);
        break;
      case 'conversation': this.#announced(c, frame); break;
      case 'gap':
        if (c) this.restart(c, Cursor.parse(frame.head));
        else this.directory.discover(frame.conv, Cursor.parse(frame.head));
        break;
      case 'mark': if (c) this.#marked(c, frame); break;
      case 'presence': this.signals.onPresence(frame); break;
      case 'typing': if (c && frame.from !== this.me) this.signals.onTyping(c, frame.from); break;
      case 'outage': break; // the connection has recorded it
      case 'error': this.#error(c, frame); break;
      default: return false;
    }
    return true;
  }

  #event(c, event) {
    if (c.direct && (!c.member || c.isHidden)) this.activity.onUnhidden();
    if (c.direct) c.member = true; // one that the user has left comes back
    const mine = event.from === this.me;
    const isNews = !mine && !event.imported;
    const took = mine ? this.outbox.acknowledge(event.key, event) : undefined;
    Object.assign(event, { fresh: isNews, own: took !== undefined, took: took ?? (event.imported ? undefined : this.#took(event)) });
    if (!mine) c.reading.onDelivered(event);
    if (!c.log.deliver(event)) {
      // The server has left something out, against its promise. The newest page has it.
      this.restart(c, new Map([[event.origin, event.seq]]));
    }
    this.onEvent(c, event);
    if (isNews && (event.kind === 'message' || event.kind === 'call_missed')) this.on.message?.(c, event);
    this.signals.onMessage(c, event.from);
    if (event.kind === 'join' || event.kind === 'leave') this.#membersChanged(c, event);
    else if (ROOM_CHANGES.has(event.kind)) this.#roomChanged(c, event);
    else if (event.kind === 'edit' && c.counter.missesEdit && !c.asking) this.directory.refresh(c);
    else if (event.kind === 'delete' && (!c.counter.isExact || c.counter.missesEdit)) this.directory.refresh(c);
    this.directory.onEvent(c, event);
    if (mine) this.sender.flush();
  }

  /** Applies a join or leave, or asks for its result. */
  #membersChanged(c, event) {
    const homes = new Set(c.listed.map(({ home }) => home));
    const isApplied = this.effects.take(c, event, this.me);
    const hasLeft = event.kind === 'leave' && event.text.split(' ').includes(this.me);
    if (c.id !== this.open && !hasLeft) c.isCountStale = !isApplied;
    else if (!isApplied || (!c.asking && lacksMembers(c))) this.directory.refresh(c);
    else if (c.count <= SMALL) this.watchMembers(c.listed);
    else { // the notice about an unreachable region needs a watched member there
      const fromNewHomes = c.listed.filter(({ home }) => !homes.has(home));
      if (fromNewHomes.length > 0) this.watchMembers(fromNewHomes);
    }
  }

  /** Applies another change of a room, or asks for its result. */
  #roomChanged(c, event) {
    const isConfirmation = event.kind === 'setting' && event.text?.startsWith('confirmed ');
    if (!isConfirmation && !this.effects.take(c, event, this.me)) this.directory.refresh(c);
  }

  /** Reports whether a message reaches the user by @here alone: it has arrived live, while they are active. */
  #hails(event) {
    return event.kind === 'message' && event.mentions?.includes(ACTIVE) && event.from !== this.me && !event.imported
      && this.#took(event) !== undefined && !calls(event, this.me) && this.isActive()
      && !this.blocks.silences(event.from);
  }

  // onEvent updates c after a new event, which the server has sent or accepted.
  onEvent(c, event) {
    c.updateLast(event);
    c.countUnread(event, this.me);
    this.threads.summarize(c, event);
    if (this.thread?.c === c) this.thread.add(event);
  }

  // took returns the delivery time of an event, from its region's log to here. It is undefined for events from before this
  // connection, which were not delivered live.
  #took({ ts }) {
    const { clock: { offset }, since } = this.connection;
    if (offset === null || ts < since + offset) return undefined;
    return Math.max(0, this.now() + offset - ts);
  }

  // announced adds a conversation that the user has joined, perhaps again.
  #announced(known, frame) {
    const c = this.directory.take(frame);
    if (known && !Cursor.covers(c.log.cursor, c.head)) this.restart(c, c.head);
    if (!frame.unread && c.counter.more) this.directory.refresh(c); // it only says that there are later events
    if (c.direct) this.watchMembers(c.listed);
  }

  // restart continues c after head. Earlier events were not sent, and must be read from the history.
  restart(c, head) {
    if (!Cursor.covers(c.log.cursor, head)) c.isListedStale = true;
    c.reading.keepUnread();
    if (c.awaitsEnd) c.place = null;
    c.log = new Log(Cursor.format(Cursor.max(c.log.cursor, head)));
    c.error = '';
    if (this.thread?.c === c) this.thread.restart();
    if (c.id === this.open) this.pages.show(c);
    const hasNews = !Cursor.covers(c.head, head); // its latest message and the number of unread ones have changed
    const showsStaleMembers = c.id === this.open && !c.direct && c.isListedStale;
    if (hasNews || showsStaleMembers) this.directory.refresh(c);
  }

  #marked(c, { from, upto, others = [], dm_settings: settings }) {
    if (settings) { // the user has left or blocked a direct conversation, here or on another device, or ended that
      c.member = !settings.left;
      c.hiddenUpto = undefined;
      c.blocked = Boolean(settings.blocked);
    }
    for (const mark of [{ from, upto }, ...others]) {
      const cursor = Cursor.parse(mark.upto);
      if (mark.from === this.me) {
        c.readTo(cursor, this.me);
        this.threads.onRoomMark(c, cursor);
        this.directory.onMark(c);
      } else if (c.isOneToOne) c.seen = Cursor.max(c.seen, cursor);
    }
  }

  #error(c, failure) {
    const { code, conv } = failure;
    if (code === 'not_found' && conv && !c) return; // a deleted room
    if (code === 'not_found' && c) c.member = false; // removed while this tab was away
    else if (code !== 'rate_limited') this.on.notice(explain(failure));
  }
}
