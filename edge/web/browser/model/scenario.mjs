// The people, conversations and tabs of one seed, and how they come to rest.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';

import { idOf } from '../../../client/js/order.mjs';
import { unsentKey } from '../../static/js/state/outbox.mjs';
import { Store } from '../../static/js/state/store.mjs';
import { begin, tokenIn, Tokens } from '../../static/js/state/token.mjs';
import { Browser, storageOf } from './browser.mjs';
import { checkMarks, checkStorage, checkWritten } from './check_effects.mjs';
import { checkActivity, checkDetails, checkPeople, checkSaved } from './check_panels.mjs';
import { checkEntry, checkSections } from './check_sidebar.mjs';
import { checkJumps, checkLoaded, checkScreen } from './check_timeline.mjs';
import { equal } from './compare.mjs';
import { Account } from './fold.mjs';
import { Network } from './network.mjs';
import { Tab } from './tab.mjs';
import { Session, World } from './world.mjs';

export const ME = 'ann';
export const OWNER = 'ben';
export const HOMES = { ann: 'aa', amy: 'aa', abe: 'aa', ben: 'bb', bea: 'bb', bob: 'bb' };
const QUIET = 1600; // ms without a frame, after which no mark or request waits
const DIALOG_DELAY = 100; // ms in which a dialog learns of a change, such as a presence that has just arrived
const BUSY = 90_000; // ms after which tabs must have become quiet
const SLOW = 7000; // ms within which presence changes
export const AFTER_FAULTS = 45_000; // ms within which all retries are done

/** A source of random choices. */
class Dice {
  #seed;
  #count = 0;

  constructor(seed) {
    this.#seed = seed;
  }

  random() {
    return createHash('sha256').update(`${this.#seed} ${this.#count++}`).digest().readUInt32BE() / 2 ** 32;
  }

  chance(p) {
    return this.random() < p;
  }

  pick(values) {
    const all = [...values];
    return all[Math.floor(this.random() * all.length)];
  }
}

export class Scenario extends Dice {
  world = new World();
  /** @type {Map<string, Session>} by user, without the erased ones. That of ME is her other device. */
  sessions = new Map(Object.keys(HOMES).map((user) => [user, null]));
  /** @type {Map<string, any[]>} by conversation, the events that the sessions have sent */
  sent = new Map();
  /** @type {string[]} the rooms that OWNER has made for everyone */
  rooms = [];
  /** What the server had at the last check. */
  account = new Account();
  /** @type {Map<string, string>} the unique word of each message and edit, by its key */
  words = new Map();
  /** @type {Tab[]} the first is in front */
  tabs = [];
  /** The conversation and ID of each message whose `@here` has reached the user. */
  hails = new Set();
  /** Those of them from before the user was last removed, which the browser may forget. */
  lapsedHails = new Set();
  /** The sections that the user has collapsed. */
  collapsed = new Set();
  /** The users whose presence may be hidden from the user. */
  hidden = new Set();
  /** @type {WeakMap<Tab, Set<string>>} the users who changed their profiles while the tab didn't watch them */
  unannounced = new WeakMap();
  /** Where the user has moved past messages, in any tab. */
  passed = [];

  // What has happened since the last check.

  /** What the user has written: {conv, key, fields, mayFail, mayWait}. */
  written = [];
  /** The conversations in which the user may have been unable to post. */
  restricted = new Set();
  /** The conversations in which messages were marked as read without being seen. */
  markedRead = new Set();
  /** Whether anything has failed that is retried only after a while. */
  hadFaults = false;

  #count = 0;
  #clientDice;

  constructor(seed) {
    super(seed);
    this.#clientDice = new Dice(`client ${seed}`);
    this.network = new Network(this.world, HOMES[ME], new Dice(`network ${seed}`));
    this.browser = new Browser(this.network, this.world.time.env().setTimeout);
    this.world.afterTurn = () => this.tabs.forEach((tab) => tab.verifyDrawn());
  }

  get tab() {
    return this.tabs[0];
  }

  /** The user's other device. */
  get device() {
    return this.sessions.get(ME);
  }

  newWord() {
    return `w${++this.#count}w`;
  }

  /** Reports whether a message counts as a mention because of its `@here`. */
  isHailed(conv, { id, isEdited }) {
    return this.hails.has(`${conv} ${id}`) && !isEdited;
  }

  async start() {
    await this.heal();
    await this.world.pass(1000 - (this.world.time.t % 1000)); // nodes take a few ms more or less to start
    await this.signIn();
    for (const name of ['tea', 'cake']) {
      const fields = { kind: 'room', name, key: name, members: Object.keys(HOMES) };
      this.rooms.push(await this.create(this.sessions.get(OWNER), fields));
    }
    await this.world.pass(1000);
    for (const session of this.sessions.values()) { // until then, their presence is hidden
      for (const conv of this.rooms) await this.world.until(this.send(session, conv, { text: this.newWord() }));
    }
    await this.openTab(await this.fetchToken());
  }

  async signIn() {
    for (const user of this.sessions.keys()) this.sessions.set(user, await Session.open(this.world, user, HOMES[user]));
  }

  /** Has a session create a conversation, and returns its ID unless that is refused. */
  async create(session, fields) {
    const { t, id } = await this.ask(session, { t: 'create', ...fields });
    if (t === 'error') return undefined;
    if (!this.sent.has(id)) this.sent.set(id, []);
    return id;
  }

  /** Runs a step, and writes it to the report. */
  async run(name, step) {
    process.stderr.write(`${name} `);
    process.stderr.write(`${await step(this) ?? ''}\n`);
  }

  /** Lets time pass until a session has the response to a request. */
  ask(session, frame) {
    return this.world.until(session.ask(frame));
  }

  /** Has the user return from the operator's sign-in page with a token, and returns the sessionStorage of that tab. */
  async fetchToken() {
    const session = new Map();
    const own = new Store(storageOf(session));
    const token = await this.world.run('token', ME, HOMES[ME]);
    const arrive = (state) => tokenIn(`#${new URLSearchParams({ token, state })}`, own);

    this.expect('address without a token', tokenIn('#room', own), null);
    begin(own);
    this.expect('link of someone else', arrive('guessed'), { token, expected: false });
    const state = begin(own);
    this.expect('sign-in', [arrive(state), arrive(state)], [{ token, expected: true }, { token, expected: false }]);

    new Tokens(new Store(this.browser.newStorage()), own).set(token);
    return session;
  }

  /**
   * Opens a new tab in front.
   * @param {Map<string, string>} session its sessionStorage
   */
  async openTab(session = new Map()) {
    if (this.tab) this.tab.isHidden = true;
    this.tabs.unshift(new Tab(this.world, this.browser, { session, random: () => this.#clientDice.random() }));
    this.tab.passed = this.passed;
    await this.world.until(this.tab.restored);
  }

  async reload() {
    const tab = this.tabs.shift();
    tab.close();
    await this.openTab(tab.session);
  }

  /** Has a session send an event, and returns its ID. It may be refused, for example if its region lacks the target. */
  async send(session, conv, fields) {
    const key = `sent-${++this.#count}`;
    this.words.set(key, fields.text);
    const response = await session.ask({ t: 'send', conv, key, ...fields });
    if (response.t !== 'sent') return undefined;

    const { user: from, region } = session;
    this.sent.get(conv)?.push({ kind: 'message', ...fields, id: idOf(response), from, region });
    return idOf(response);
  }

  setOnline(isUp) {
    this.network.isUp = isUp;
    for (const { client } of this.tabs) client.connection.network(isUp);
  }

  async heal() {
    await this.world.run('heal');
    while (!await this.world.run('is-linked')) await this.world.pass(500);
  }

  /** Repairs all faults, and waits until the tabs are quiet. */
  async settle() {
    const { world, network } = this;
    await this.heal();
    Object.assign(network, { refusal: 0, lacksOld: false, availableSince: 0, failure: '', rejectsFiles: false });
    this.setOnline(true);

    const deadline = world.time.t + BUSY;
    const pause = async () => {
      assert.ok(world.time.t < deadline, `the tab is never quiet: ${JSON.stringify(network.sent.at(-1))}`);
      await world.pass(QUIET / 4);
    };
    for (const { client: { connection, directory } } of this.tabs) {
      await world.until(connection.request({ t: 'ping' }).catch(() => {})); // it finds a socket that has lost something
      while (connection.state !== 'online') await pause();
      while (directory.more) await world.until(directory.listMore()).then(pause);
    }

    const start = world.time.t;
    while (world.time.t < Math.max(start, network.usedAt) + QUIET) await pause();
  }

  /** Settles, and compares the tabs with the model. */
  async check() {
    const before = this.account;
    await this.settle();

    let problems = await this.#compare(before);
    if (problems.length > 0) {
      await this.world.pass(this.hadFaults ? AFTER_FAULTS : SLOW);
      await this.settle();
      problems = await this.#compare(before);
    }
    this.report(problems);

    for (const { key } of [...this.tab.client.outbox.items]) this.tab.client.discard(key);
    for (const tab of this.tabs) Object.assign(tab, { jumps: [], notices: [] });
    this.written = [];
    this.markedRead.clear();
    this.restricted.clear();
    for (const [conv, room] of this.account.rooms) if (!room?.canPost || room.isDirect) this.restricted.add(conv);
    this.hadFaults = false;
  }

  /** Reads what the server has, and returns the differences. */
  async #compare(before) {
    const filter = this.tab.client.activity.shown?.filter;
    const wanted = { convs: [...this.sent.keys()], users: Object.keys(HOMES), filter };
    this.account = await this.world.until(Account.read(this.device, wanted, this.account));
    await this.tab.save();

    const problems = this.tabs.flatMap((tab) => [...this.#checkTab(tab)]);
    for (const [conv, room] of this.account.rooms) {
      if (!room) {
        if (this.browser.archive.has(conv)) problems.push(`storage: has ${conv}`);
        continue;
      }
      problems.push(...checkWritten(this, room), ...checkStorage(this, room));
      problems.push(...checkMarks(this, room, before.rooms.get(conv)));
    }
    return problems;
  }

  * #checkTab(tab) {
    const { client, alerts } = tab;
    const { rooms } = this.account;
    for (const [conv, room] of rooms) {
      if (Boolean(client.get(conv)?.member) === Boolean(room) || room?.info.hidden_upto) continue;
      yield `member of ${conv}: want ${Boolean(room)}`;
      return;
    }

    const isStuck = ({ state, ref }) => state !== 'failed' && !client.outbox.has(unsentKey(ref));
    yield* equal('stuck in the outbox', client.outbox.items.filter(isStuck).map(({ key }) => key), []);
    yield* equal('repeated alerts', alerts.filter((id, i) => alerts.indexOf(id) < i), []);
    yield* equal('signed out', tab.isSignedOut, false);
    yield* equal('stale dialog', this.world.time.t - tab.dialogStaleSince > DIALOG_DELAY, false);
    if (!this.hadFaults) yield* equal('toasts', tab.notices.filter((text) => !/deleted “/.test(text)), []);
    alerts.length = 0;

    for (const room of [...rooms.values()].filter((each) => each && !each.info.hidden_upto)) {
      const problems = [...checkEntry(this, tab, room), ...checkJumps(tab, room)];
      if (client.open === room.info.id) {
        problems.push(...checkScreen(tab, room), ...checkLoaded(tab, room), ...checkDetails(tab, room));
      }
      yield* problems.map((problem) => `${room.info.id.slice(0, 4)} ${problem}`);
    }
    yield* checkSections(tab, this.account, this.collapsed);
    yield* checkPeople(this, tab);
    yield* checkSaved(tab, this.account);
    if (tab === this.tab) yield* checkActivity(this, tab);
  }

  /** Fails unless two values are equal as JSON. */
  expect(what, have, want) {
    this.report(equal(what, have, want));
  }

  /** Fails unless a function returns a value for the client of each tab. */
  expectInTabs(what, read, want) {
    for (const { client } of this.tabs) this.expect(what, read(client), want);
  }

  /** @param {Iterable<string>} problems */
  report(problems) {
    const lines = [...problems].slice(0, 10);
    if (lines.length > 0) throw new Error(lines.map((line) => `\n! ${line}`).join(''));
  }
}
