// Steps in which a part of the data is unavailable for a while. The tab must show the rest, say what is missing, ask
// for it at a slow pace, and complete itself without the user's help.

import { between } from './compare.mjs';
import { anyoneElse } from './picks.mjs';
import { closeOtherTabs, enterRoom } from './places.mjs';
import { OWNER } from './scenario.mjs';

const OUTAGE = 40_000; // ms
const RETRIES = 12; // of one read within that time
const RECOVERY = 12_000; // ms within which the last of them is done

/** Lets an outage last, and checks the pace of the requests of a type, which some number of reads repeat. */
async function endure(s, type, reads) {
  const sentBefore = s.network.sent.length;
  await s.world.pass(OUTAGE);
  const { length } = s.network.sent.slice(sentBefore).filter(({ t }) => t === type);
  const saved = type === 'history' ? s.tab.client.notify.saved.length : 0; // each is a read of its own
  s.report(between(`${type} requests in an outage`, length, 3, (reads + saved) * RETRIES));
}

/**
 * Has someone write a thread, and then a second reply and a quote. It opens their room in a new page, for which only
 * the last two are available.
 */
async function beginOutage(s) {
  closeOtherTabs(s);
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const sender = anyoneElse(s, conv);
  const send = (fields) => s.world.until(s.send(sender, conv, { text: s.newWord(), ...fields }));
  const root = canPost && await send();
  if (!root) return undefined;

  const oldReply = await send({ ref: root, in_thread: true });
  await s.world.pass(200);
  const since = s.world.time.t;
  const [reply, quote] = [await send({ ref: root, in_thread: true }), await send({ ref: root })];
  await s.world.pass(200);
  s.markedRead.add(conv);
  s.tab.client.markRead(s.tab.c);
  await s.check();

  s.browser.archive.delete(conv);
  Object.assign(s.network, { availableSince: since, listed: Infinity });
  await s.reload();
  await s.world.pass(3000);
  s.tab.open(conv);
  await s.world.pass(4000);
  s.hadFaults = true;
  return { root, oldReply, reply, quote, send };
}

const idsOf = (items) => items.filter(({ type }) => type === 'message').map(({ id }) => id);

/** Has the user read a room, and jump to a message that is unavailable. */
async function oldMessages(s) {
  const outage = await beginOutage(s);
  if (!outage) return;

  const { root, quote, send } = outage;
  const { tab } = s;
  const { c } = tab;
  s.expect('available messages', [idsOf(tab.items), c.log.lacksOlder, c.error], [[quote], true, '']);
  s.expect('unavailable quote', tab.items.at(-1).quoted, { isUnavailable: true });
  await s.world.until(tab.jumpTo(root));
  s.expect('blocked jump', [tab.jumps.at(-1).outcome, c.blockedJump?.id], ['blocked', root]);

  const live = await send();
  await endure(s, 'history', 4);
  s.expect('messages in an outage', [idsOf(tab.items), c.blockedJump.isReady], [[quote, live], false]);

  s.network.availableSince = 0;
  await s.world.pass(RECOVERY);
  s.expect('after the outage', [c.log.lacksOlder, c.blockedJump.isReady], [false, true]);
  await s.world.until(tab.jumpTo(root));
  s.expect('repeated jump', [tab.jumps.at(-1).outcome, c.blockedJump], ['held', null]);
  await s.check();
}

/** Has the user follow a link to an unavailable reply. */
async function oldReplies(s) {
  const outage = await beginOutage(s);
  if (!outage) return;

  const { root, oldReply, reply, quote } = outage;
  const { tab } = s;
  tab.openThread(root, oldReply);
  const { thread } = tab.client;
  await endure(s, 'history', 6);
  s.expect('available replies', [idsOf(tab.replies), thread.log.lacksOlder, thread.error], [[reply, quote], true, '']);
  s.expect('blocked jump', [thread.blockedJump?.id, thread.blockedJump?.isReady], [oldReply, false]);

  s.network.availableSince = 0;
  await s.world.pass(RECOVERY);
  s.expect('replies after the outage', [idsOf(tab.replies), thread.log.lacksOlder, thread.blockedJump.isReady],
    [[root, oldReply, reply, quote], false, true]);
  await s.check();
}

/** Has the user page through the public rooms until they become unavailable, and then search offline. */
async function missingRegion(s) {
  closeOtherTabs(s);
  const word = s.newWord();
  for (const key of ['a', 'b', 'c', 'd', 'e'].map((letter) => `${word} ${letter}`)) {
    await s.ask(s.sessions.get(OWNER), { t: 'create', kind: 'room', name: key, key, members: [], public: true });
  }
  await s.check();

  const { directory, client: { search } } = s.tab;
  const describe = () => [directory.results.map(({ name }) => name.at(-1)).join(''), directory.hasMore,
    directory.isLoading, directory.isDegraded, directory.error !== ''];
  directory.search(word);
  search.look(`in:"${word} a" w`);
  await s.settle();
  s.expect('first rooms', describe(), ['ab', true, false, false, false]);
  s.expect('room to join for a search', [search.joinable?.name, search.state], [`${word} a`, 'failed']);
  search.look('');

  s.network.failure = 'unavailable';
  directory.loadMore();
  s.expect('loading', directory.isLoading, true);
  await endure(s, 'rooms', 1);
  s.expect('rooms in an outage', describe(), ['ab', true, false, true, true]);

  s.network.failure = '';
  await s.world.pass(RECOVERY);
  s.expect('rooms after the outage', describe(), ['abcd', true, false, false, false]);
  s.setOnline(false);
  directory.search(`${word} e`);
  s.expect('rooms while typing', describe(), ['abcd', false, true, false, false]);
  await s.world.pass(1000);
  await s.settle();
  s.expect('last room', describe(), ['e', false, false, false, false]);
  directory.search(null);
  s.hadFaults = true;
  s.tab.draw();
}

/** @type {import('./picks.mjs').Steps} */
export const OUTAGES = {
  oldMessages: [0.34, oldMessages],
  oldReplies: [0.34, oldReplies],
  missingRegion: [0.34, missingRegion],
};
