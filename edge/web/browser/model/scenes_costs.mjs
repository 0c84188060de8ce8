// Steps that change one thing at a time in a quiet tab, and count its requests. A needless request is invisible on
// screen, but every member of a room makes it. One change at a time also keeps the requests for one from making up for
// a miss of another.

import { between } from './compare.mjs';
import { enterRoom } from './places.mjs';
import { AFTER_FAULTS } from './scenario.mjs';
import { OTHERS } from './steps_others.mjs';
import { USER } from './steps_user.mjs';

/** The limit of a request that depends on what is shown, or that has several pages. */
const SOME = 20;
const ALWAYS = { mark: SOME, users: SOME };
const AFTER_CHANGE = { activity: SOME, history: SOME, info: SOME, members: SOME, pins: SOME, thread: SOME };
const AFTER_WELCOME = { ...AFTER_CHANGE, hello: 1, list: SOME, notify: 2, threads: SOME, watch: SOME };
/** A thread mark may cover a mention in the room's count. The open room's description comes with its members. */
const AFTER_THREAD_MARK = { activity: SOME, info: 1, members: 1, thread: SOME };
/** The steps whose event the user may read ahead, which takes a thread mark. */
const RESPONSES = ['say', 'reply', 'react'];

/** The most requests of each type that a tab may make after a step, apart from ALWAYS. */
const BUDGETS = {
  idle: {},
  say: { activity: SOME },
  reply: { activity: SOME, history: SOME, thread: SOME },
  react: { activity: SOME, history: SOME },
  edit: AFTER_CHANGE,
  delete: AFTER_CHANGE,
  unreact: AFTER_CHANGE,
  moderate: AFTER_CHANGE,
  pin: { pins: SOME },
  setTopic: {},
  changeRoom: { info: 2, members: 2, watch: 1, thread: SOME }, // info may say that a thread’s start has expired
  changeProfile: {},
  changePresence: {},
  markThreadElsewhere: AFTER_THREAD_MARK,
  readElsewhere: { activity: SOME, info: SOME, members: SOME, thread: SOME },
  setElsewhere: { history: SOME },
  write: { ...AFTER_CHANGE, send: 1 },
  reopen: { ...AFTER_CHANGE, notify: 1 },
  reconnect: AFTER_WELCOME,
  reload: AFTER_WELCOME,
};

const STEPS = {
  idle: (s) => s.world.pass(35_000),
  reopen: (s) => s.tab.open(s.tab.c?.id),
  reconnect: (s) => s.setOnline(false),
  // Only a change that was made in the user's region comes with its result.
  setTopic: async (s) => (await s.ask(s.device, { t: 'topic', conv: s.pick(s.rooms), topic: s.newWord() })).t,
};

/** Runs a step, checks the tabs, and compares their requests with the step's budget. */
async function spend(s, name) {
  const sentBefore = s.network.sent.length;
  const marksBefore = s.network.settingsMarks;
  const activity = s.account.unreadActivity.length > 0 ? SOME : 0; // any read mark may change it
  const mayReadAhead = RESPONSES.includes(name) && s.account.rooms.get(s.tab.c?.id)?.unread.length > 0;
  await s.run(name, STEPS[name] ?? { ...OTHERS, ...USER }[name][1]);
  await s.check();

  const blocks = s.network.settingsMarks - marksBefore; // such a mark doesn't say whether it is a change
  const budget = { ...ALWAYS, activity: blocks > 0 ? SOME : activity, blocks, ...BUDGETS[name] };
  if (mayReadAhead) Object.assign(budget, AFTER_THREAD_MARK);
  const types = s.network.sent.slice(sentBefore).map(({ t }) => t);
  for (const type of new Set(types)) {
    const count = types.filter((other) => other === type).length;
    s.report(between(`${type} requests after ${name}`, count, 0, s.tabs.length * (budget[type] ?? 0)));
  }
}

/** Runs some steps, once no earlier request is due again. */
async function oneByOne(s) {
  await enterRoom(s);
  await s.world.pass(s.network.retryAt + AFTER_FAULTS - s.world.time.t);
  await s.settle();

  const changes = ['reply', 'react', 'edit', 'delete'];
  for (let i = 0; i < 7; i++) await spend(s, s.pick([...Object.keys(BUDGETS), ...changes]));
}

/** @type {import('./picks.mjs').Steps} */
export const COSTS = {
  oneByOne: [1.5, oneByOne],
};
