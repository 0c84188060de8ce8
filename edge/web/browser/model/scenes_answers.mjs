// Steps in which the user answers before she has caught up, or without a connection.

import { badgeOf } from '../../static/js/state/badges.mjs';
import { idOf } from '../../static/js/state/log.mjs';
import { ownReactions } from '../../static/js/state/reactions.mjs';
import { anyoneElse } from './picks.mjs';
import { closeOtherTabs, enterRoom, reloadAt } from './places.mjs';
import { ME, OWNER } from './scenario.mjs';
import { burst } from './steps_others.mjs';

/** @import { Scenario } from './scenario.mjs' */

/**
 * Opens a room at the first of some unread messages. It returns the room's ID, unless the user can't post there.
 * @param {Scenario} s
 * @param {number} count
 */
async function openBacklog(s, count) {
  closeOtherTabs(s);
  const { info: { id: conv }, canPost } = await enterRoom(s);
  if (!canPost) return '';
  s.markedRead.add(conv);
  s.tab.client.markRead(s.tab.c);
  await s.check();

  s.tabs.shift()?.close();
  await burst(s, conv, count, () => ({ text: s.newWord() }));
  s.browser.archive.delete(conv);
  await s.openTab();
  await s.settle();
  s.tab.open(conv);
  await s.check();
  return conv;
}

/**
 * Has the user send a message, as the composer does, and returns its text.
 * @param {Scenario} s
 */
function answer(s) {
  const text = s.newWord();
  s.tab.client.send(s.tab.c.id, { text });
  s.tab.toEnd(false);
  return text;
}

/**
 * Answers in a backlog while offline. After the reconnect, the answer must be on screen.
 * @param {Scenario} s
 */
async function answerOffline(s) {
  const conv = await openBacklog(s, 260);
  if (!conv) return;

  s.setOnline(false);
  const text = answer(s);
  await s.world.pass(1000);
  await s.check();
  s.expect('last row', s.tab.onScreen.at(-1)?.text, text);
  s.expect('skipped messages are unread', s.account.rooms.get(conv).unread.length > 200, true);
}

/**
 * Replies far back in a thread while offline. After the reconnect, the reply must be on screen.
 * @param {Scenario} s
 */
async function replyOffline(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const ref = canPost && await s.world.until(s.send(s.device, conv, { text: s.newWord() }));
  if (!ref) return;

  await s.world.pass(200);
  await burst(s, conv, 130, () => ({ text: s.newWord(), ref, in_thread: true }));
  await reloadAt(s, conv, s.sent.get(conv).at(-120).id);

  const { client } = s.tab;
  const text = s.newWord();
  s.setOnline(false);
  client.send(conv, { text, ref, inThread: true });
  client.thread.toEnd();
  await s.world.pass(1000);
  await s.check();
  s.expect('last reply', s.tab.replies.at(-1)?.text, text);
}

/**
 * Answers among unread messages, and then sees two mentions, of which one quotes the answer. They must be read
 * everywhere.
 * @param {Scenario} s
 */
async function seeMentions(s) {
  const conv = await openBacklog(s, 40);
  if (!conv) return;
  answer(s);
  await s.check();

  const { unread } = s.account.rooms.get(conv);
  const texts = [];
  for (const ref of [undefined, s.tab.onScreen.at(-1)?.id]) {
    const text = `${s.newWord()} @${ME}`;
    texts.push(text);
    await s.world.until(s.send(anyoneElse(s, conv), conv, { text, mentions: [ME], ref }));
  }
  await s.check();

  const room = s.account.rooms.get(conv);
  const listed = s.account.unreadActivity.filter((/** @type {any} */ { event }) => texts.includes(event.text));
  s.expect('mentions on other devices', [room.info.unread.mentions ?? 0, listed.length], [0, 0]);
  s.expect('first unread message', room.unread[0].id, unread[0].id);
  s.expect('badge', badgeOf(s.tab.client, s.tab.c).count, 0);

  await s.reload();
  await s.check();
  s.expect('badge after a reload', badgeOf(s.tab.client, s.tab.client.get(conv)).count, 0);
  s.tab.open(conv);
  await s.check();
}

/**
 * Answers among unread messages, and then sees an `@here`, a reply and a reaction. They must be read everywhere.
 * @param {Scenario} s
 */
async function seeResponses(s) {
  const conv = await openBacklog(s, 40);
  if (!conv) return;
  answer(s);
  await s.check();

  const { unread } = s.account.rooms.get(conv);
  const ref = s.tab.onScreen.at(-1)?.id;
  const sender = anyoneElse(s, conv);
  const hail = await s.world.until(s.send(sender, conv, { text: s.newWord(), mentions: ['@active'] }));
  if (hail && !s.account.blocked.includes(sender.user)) s.hails.add(`${conv} ${hail}`);
  const reply = await s.world.until(s.send(sender, conv, { text: s.newWord(), ref }));
  const reaction = await s.world.until(s.send(sender, conv, { kind: 'reaction', text: '👍', ref }));
  await s.check();

  const room = s.account.rooms.get(conv);
  const listed = s.account.unreadActivity.filter((/** @type {any} */ { event }) =>
    event.conv === conv && [reply, reaction].includes(idOf(event)));
  s.expect('activity on other devices', listed.map(({ kind }) => kind), []);
  s.expect('@here on other devices', !hail || room.isReadAhead({ id: hail }), true);
  s.expect('first unread message', room.unread[0].id, unread[0].id);
}

/**
 * Follows a link to the last of many unread direct messages. Those on screen must leave the count everywhere.
 * @param {Scenario} s
 */
async function seeDirectMessages(s) {
  await enterRoom(s);
  const direct = s.pick([...s.account.rooms.values()].filter((room) => room?.isDirect));
  if (!direct) return;

  const conv = direct.info.id;
  const before = s.sent.get(conv).length;
  await burst(s, conv, 40, () => ({ text: s.newWord() }));
  await s.check();
  if (s.sent.get(conv).length < before + 40) return; // its sender is blocked or has gone

  const { id } = s.account.rooms.get(conv).unread.at(-1);
  s.tab.open(conv, id);
  await s.check();
  s.expect('direct message on other devices', s.account.rooms.get(conv).counted.some((m) => m.id === id), false);
}

/**
 * Adds a reaction and takes it back, either offline or while it is on its way.
 * @param {Scenario} s
 */
async function takeReactionBack(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const ref = canPost && await s.world.until(s.send(s.sessions.get(OWNER), conv, { text: s.newWord() }));
  if (!ref) return;
  await s.world.until(s.tab.toEnd(false));
  await s.check();

  const own = () => {
    s.tab.draw();
    return ownReactions(s.tab.items.find(({ event }) => idOf(event) === ref), ME, '👍');
  };
  for (const isOnline of [false, true]) {
    s.setOnline(isOnline);
    s.tab.client.send(conv, { kind: 'reaction', ref, text: '👍' });
    s.tab.client.send(conv, { kind: 'delete', ref: own()[0], thread: ref });
    s.expect('own reactions', own(), []);
    if (!isOnline) s.expect('waiting to be sent', s.tab.client.outbox.of(conv).length, 0);
    await s.check();
    s.expect('reactions', s.account.rooms.get(conv).reactionsTo(ref), []);
  }
}

/** @type {import('./picks.mjs').Steps} */
export const ANSWERS = {
  answerOffline: [0.34, answerOffline],
  replyOffline: [0.34, replyOffline],
  seeDirectMessages: [0.34, seeDirectMessages],
  seeMentions: [0.34, seeMentions],
  seeResponses: [0.34, seeResponses],
  takeReactionBack: [0.34, takeReactionBack],
};
