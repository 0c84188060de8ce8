// Steps that compare the screen after a reconnect with that of a browser which has never seen the account.

import { sectionsOf } from '../../static/js/state/sections.mjs';
import { Store } from '../../static/js/state/store.mjs';
import { Tokens } from '../../static/js/state/token.mjs';
import { Browser, storageOf } from './browser.mjs';
import { equal } from './compare.mjs';
import { Network } from './network.mjs';
import { newText } from './picks.mjs';
import { closeOtherTabs, enterRoom } from './places.mjs';
import { HOMES, ME, OWNER } from './scenario.mjs';
import { screenOf } from './screen.mjs';
import { OTHERS } from './steps_others.mjs';
import { Tab } from './tab.mjs';

/** @import { Scenario } from './scenario.mjs' */

const CHANGES = ['say', 'reply', 'edit', 'delete', 'pin', 'changeRoom', 'changePresence', 'changeProfile', 'startDirect',
  'readElsewhere', 'markThreadElsewhere', 'setElsewhere'];
const LOADED_WITHIN = 8000; // ms, which includes the time in which presence changes

/**
 * Returns the parts of a screen that are the same in every browser. The timeline and unread counts also depend on what
 * was seen in this one, so only the model checks them.
 * @param {Tab} tab
 */
function sharedPartsOf(tab) {
  const { client, c } = tab;
  const { me, members, saved } = screenOf(tab, tab.items, tab.replies);
  const describe = (/** @type {any} */ entry) => [entry.id, client.title(entry), entry.blocked, client.notify.level(entry)];
  const { settings } = client.notify;
  return {
    me,
    members,
    saved,
    sidebar: sectionsOf(client).map(({ name }) => name),
    conversations: client.list().map(describe).sort(),
    header: [c.topic, c.count, c.canPost, c.pins.map((/** @type {any} */ { text }) => text)],
    settings: [settings.favourites, settings.marked_unread],
    blocked: Object.keys(HOMES).filter((user) => client.blocks.silences(user)),
  };
}

/**
 * Checks the tab, and compares it with the same room in a new browser.
 * @param {Scenario} s
 */
async function compareWithFresh(s) {
  await s.check();
  const network = new Network(s.world, HOMES[ME], s);
  const browser = new Browser(network, s.world.time.env().setTimeout, true);
  const session = new Map();
  const tokens = new Tokens(new Store(browser.newStorage()), new Store(storageOf(session)));
  tokens.set(await s.world.run('token', ME, HOMES[ME]));

  const fresh = new Tab(s.world, browser, { session, random: () => s.random() });
  fresh.isHidden = true;
  await s.world.pass(LOADED_WITHIN / 8);
  await s.world.until(fresh.client.directory.listAll());
  fresh.open(s.tab.c.id);
  await s.world.pass(LOADED_WITHIN);

  const [have, want] = [s.tab, fresh].map(sharedPartsOf);
  fresh.close();
  s.report(Object.entries(want).flatMap(([name, part]) => [...equal(`${name} after a reconnect`, have[name], part)]));
}

/**
 * Has others change things while the tab is offline.
 * @param {Scenario} s
 */
async function missChanges(s) {
  closeOtherTabs(s);
  await enterRoom(s);
  s.setOnline(false);
  for (let i = 0; i < 3; i++) {
    const name = s.pick(CHANGES);
    await s.run(name, OTHERS[name][1]);
  }
  await s.world.pass(1000);
  await compareWithFresh(s);
}

/**
 * Reconnects twice without a change. The second time, the node must leave out what the first has brought.
 * @param {Scenario} s
 */
async function missNothing(s) {
  closeOtherTabs(s);
  const { info: { id: conv } } = await enterRoom(s);
  const owner = s.sessions.get(OWNER);
  const ref = await s.world.until(s.send(owner, conv, { text: `${s.newWord()} ${'long '.repeat(60)}end` }));
  if ((await s.ask(owner, { t: 'pin', conv, ref })).t === 'error') return;
  await s.check();

  s.setOnline(false);
  await s.check();
  const before = s.network.unchanged;
  s.setOnline(false);
  await compareWithFresh(s);
  s.expect('responses that were left out', s.network.unchanged > before, true);
}

/**
 * Has the user get a message while the tab is offline, and hide its conversation on their other device.
 * @param {Scenario} s
 */
async function hideElsewhere(s) {
  closeOtherTabs(s);
  const owner = s.sessions.get(OWNER);
  const conv = await s.create(owner, { kind: 'dm', members: [ME] });
  s.restricted.add(conv);
  s.hidden.add(OWNER);
  await s.world.until(s.send(owner, conv, newText(s, 0)));
  await enterRoom(s);

  s.setOnline(false);
  if (s.chance(0.5)) await s.world.until(s.send(owner, conv, newText(s, 0)));
  await s.world.pass(1000);
  s.markedRead.add(conv);
  await s.ask(s.device, { t: 'block', conv });
  await s.ask(s.device, { t: 'remove', conv, users: [ME] });
  if (s.chance(0.3)) await s.reload();
  await s.settle();
  s.tab.open(s.pick(s.rooms));
  await compareWithFresh(s);

  await s.ask(s.device, { t: 'unblock', conv });
  await s.world.pass(1000);
  await s.world.until(s.send(owner, conv, newText(s, 0)));
  await s.check();
  s.expect('listed after a new message', s.tab.client.list().some(({ id }) => id === conv), true);
}

/** @type {import('./picks.mjs').Steps} */
export const RECONNECTS = {
  missChanges: [0.7, missChanges],
  missNothing: [0.34, missNothing],
  hideElsewhere: [0.34, hideElsewhere],
};
