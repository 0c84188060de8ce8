// Steps that take a quiet tab far from the newest messages, and back.

import { between } from './compare.mjs';
import { anyoneElse, withEvent } from './picks.mjs';
import { enterRoom, reloadAt } from './places.mjs';
import { burst } from './steps_others.mjs';
import { moveInThread } from './steps_user.mjs';

/** Opens a link in a new tab. With a working network, it must lead to its message. */
async function openLink(s, conv, { id }) {
  await s.check();
  await s.reload();
  if (!s.tab.client.get(conv)) await s.settle();
  s.tab.open(conv, id);
  await s.settle();

  const isShown = [...s.tab.onScreen, ...s.tab.replies].some((item) => item.id === id);
  s.report(s.account.rooms.get(conv)?.messages.get(id)?.text && !isShown ? [`link: ${id} isn't shown`] : []);
}

/** Returns to a room with many unread messages. It must open at the first, and keep them unread unless skipped. */
async function returnToBacklog(s) {
  const { info: { id: conv } } = await enterRoom(s);
  s.markedRead.add(conv);
  s.tab.client.markRead(s.tab.c);
  await s.check();

  const count = s.pick([20, 230]);
  s.tabs.shift().close();
  await s.world.until(s.send(anyoneElse(s, conv), conv, { text: s.newWord() }));
  const first = s.sent.get(conv).at(-1).id;
  await s.world.pass(200);
  await burst(s, conv, count, () => ({ text: s.newWord() }));
  s.browser.archive.delete(conv);

  await s.openTab();
  await s.settle();
  s.tab.open(conv);
  await s.check();
  s.expect('first row', s.tab.onScreen[0]?.id, first);

  const skips = s.chance(0.5);
  if (!skips) s.tab.client.send(conv, { text: s.newWord() });
  s.tab.toEnd(skips);
  await s.check();
  s.expect('at the end of a backlog', s.tab.c.log.ahead, false);
  if (skips) s.expect('unread after skipping', s.account.rooms.get(conv).unread.length, 0);
}

/** Opens a link to an old message, reads on, and goes to the end. It keeps its place through a gap. */
async function readThePast(s) {
  const { info: { id: conv }, standing } = await enterRoom(s);
  const { id } = s.pick(standing.filter(({ event }) => !event.in_thread).slice(20, -130)) ?? {};
  if (!id) return '';

  await reloadAt(s, conv, id);
  const { tab } = s;
  s.expect('linked message', tab.onScreen[0]?.id, id);
  for (let i = 0; i < 2; i++) {
    tab.scroll(100);
    await s.check();
  }

  if (tab.top) {
    const place = tab.onScreen[0].key;
    tab.client.restart(tab.c, tab.c.head);
    tab.client.on.changed();
    await s.check();
    s.expect('place after a gap', tab.onScreen[0]?.key, place);
  }
  tab.toEnd(false);
  await s.check();
  s.expect('at the end', tab.c.log.ahead, false);
  return id;
}

/** Has the user scroll far back and return, so that the tab lets go of both ends. The way back may fail at first. */
async function scrollThrough(s) {
  const { info: { id: conv }, standing } = await enterRoom(s);
  await burst(s, conv, Math.max(0, 450 - standing.length), () => ({ text: s.newWord() }));
  await s.world.until(s.tab.toEnd(true));
  for (const rows of [-1, -1, -1, -1, -1, -1, 1, 1, 1]) {
    s.tab.scroll(150 * rows);
    await s.settle();
  }
  await s.check();

  s.hadFaults = true;
  s.network.refusal = s.pick([0, 1]);
  await s.world.until(s.tab.toEnd(false));
  await s.check();
  s.expect('at the end', s.tab.c.log.ahead, false);
}

/** Has the user follow a link into a long thread that she follows, and move through it while it grows. */
async function longThread(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const ref = canPost && await s.world.until(s.send(s.device, conv, { text: s.newWord() }));
  if (!ref) return;

  await s.world.pass(200);
  await burst(s, conv, 240, () => ({ text: s.newWord(), ref, in_thread: true }));
  const reply = s.sent.get(conv).at(-s.pick([30, 120, 200]));
  await reloadAt(s, conv, reply.id);
  s.expect('linked reply', s.tab.replies.some(({ id }) => id === reply.id), true);

  for (let i = 0; i < 3; i++) {
    const { thread } = s.tab.client;
    const [size, hadNewer] = [s.tab.replies.length, thread.log.ahead];
    const move = s.pick(['next', 'toEnd', 'load', 'dismiss']);
    const hasMore = { next: hadNewer, load: thread.log.more }[move];
    await s.run(move, () => moveInThread(s, move));
    await s.world.until(s.send(anyoneElse(s, conv), conv, { text: s.newWord(), ref, in_thread: true }));
    await s.check();

    if (hasMore) s.report(between(`replies after ${move}`, s.tab.replies.length, size + 2, Infinity));
    if (move === 'toEnd') s.expect('later replies', thread.log.ahead, false);
    if (move === 'dismiss') s.expect('unseen replies', thread.unseen(s.tab.replies).length, 0);
  }
}

/** @type {import('./picks.mjs').Steps} */
export const PAGING = {
  openLink: [0.7, withEvent('message', openLink)],
  returnToBacklog: [0.34, returnToBacklog],
  readThePast: [0.67, readThePast],
  scrollThrough: [0.34, scrollThrough],
  longThread: [0.34, longThread],
};
