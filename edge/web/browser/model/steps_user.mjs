// What the user does in a tab, at any moment: also offline, and in the middle of requests.

import { unsentKey } from '../../static/js/state/outbox.mjs';
import { ownReactions } from '../../static/js/state/reactions.mjs';
import { SECTIONS, toggleSection } from '../../static/js/state/sections.mjs';
import { anyConv, anyoneElse, anyRow, EMOJI, withEvent } from './picks.mjs';
import { ME } from './scenario.mjs';
import { anySetting } from './steps_others.mjs';

/**
 * Records the latest item of the outbox, and what its event must have.
 * @param {{mayFail?: boolean, mayWait?: boolean}} [leeway] mayWait lets later messages pass it
 */
export function noteWritten(s, fields, leeway) {
  const { key, conv } = s.tab.client.outbox.items.at(-1);
  s.words.set(key, fields.text?.split(' ')[0]);
  s.written.push({ conv, key, fields, mayFail: Boolean(fields.ref), mayWait: s.tabs.length > 1, ...leeway });
}

/** Has the user write, or change something that is on screen. */
export function write(s) {
  const { tab } = s;
  const { client, c } = tab;
  if (!c?.member) return '';

  const item = anyRow(s);
  const target = { ref: item?.id, thread: item?.root };
  const [reaction] = item ? EMOJI.flatMap((emoji) => ownReactions(item, ME, emoji)).filter((id) => !unsentKey(id)) : [];
  const text = s.newWord();
  const fields = s.pick([
    { text },
    { text: `${text} @room`, mentions: ['@room'] },
    client.thread && { text, ref: client.thread.id, inThread: true },
    item && { text, ...target },
    item && { kind: 'reaction', text: s.pick(EMOJI), ...target },
    reaction && { kind: 'delete', ref: reaction, thread: item.root ?? item.id },
    item?.event.from === ME && { kind: 'edit', text, ...target },
    item?.event.from === ME && !item.root && { kind: 'delete', ...target },
  ].filter(Boolean));

  client.send(c.id, fields);
  noteWritten(s, fields);
  if (fields.inThread) client.thread.toEnd();
  else if (!fields.kind) tab.toEnd(false);
  return JSON.stringify(fields);
}

/** Has the user write a message, and edit it before it has an ID. */
function writeAndEdit(s) {
  const { client, c } = s.tab;
  if (!c?.member) return;

  const [text, edited] = [s.newWord(), s.newWord()];
  const finalText = new Promise((resolve) => { client.after(() => resolve(text), 5); });
  client.send(c.id, { text: ':code:' }, { finalText });
  noteWritten(s, { text });
  client.send(c.id, { kind: 'edit', text: edited, ref: `unsent/${client.outbox.items.at(-1).key}` });
  noteWritten(s, { kind: 'edit', text: edited });
  return s.world.pass(10);
}

function forward(s) {
  const { client, c } = s.tab;
  const [item, conv] = [anyRow(s), anyConv(s)];
  if (!item || item.files || !client.get(conv)?.member) return '';

  client.forward(c, item, conv);
  noteWritten(s, { text: item.text }, { mayFail: true, mayWait: true });
  s.words.delete(s.written.at(-1).key);
  return `${item.id} ${conv.slice(0, 4)}`;
}

export function openThread(s) {
  const { tab } = s;
  const item = s.pick(tab.items.filter(({ replies }) => replies > 0)) ?? s.pick(tab.onScreen);
  if (item?.type === 'message' && !item.event.unsent) tab.openThread(item.root ?? item.id);
  return tab.client.thread?.id;
}

/** Pages through the open thread, or dismisses its unseen replies. */
export function moveInThread(s, move = s.pick(['load', 'next', 'toEnd', 'dismiss'])) {
  const { client: { thread }, replies } = s.tab;
  if (!thread) return '';

  if (move === 'dismiss') {
    s.markedRead.add(thread.c.id);
    thread.dismiss(replies, thread.unseen(replies).at(-1)?.event ?? null);
  } else thread[move]();
  return move;
}

function markActivityRead(s) {
  const { activity } = s.tab.client;
  const row = activity.shown && s.pick(activity.rowsOf(activity.shown).filter(({ unread }) => unread > 0));
  if (!row) return '';

  s.markedRead.add(row.items[0].event.conv);
  activity.markRead(row);
  return row.key;
}

function collapse(s) {
  const name = s.pick(SECTIONS);
  if (!s.collapsed.delete(name)) s.collapsed.add(name);
  toggleSection(s.tab.client, name);
  for (const tab of s.tabs.slice(1)) tab.draw();
}

/** Does what a profile card does. */
function openCard(s) {
  const { profiles, signals } = s.tab.client;
  const { user } = anyoneElse(s, s.tab.c?.id);
  profiles.refresh(user);
  signals.watch([user]);
  return user;
}

/** Opens a second tab, goes to the other one, or closes it. */
async function changeTab(s) {
  const conv = s.tab.c?.id;
  if (s.tabs.length === 1) {
    await s.openTab();
    s.tab.open(conv);
    return 'opened';
  }

  if (s.chance(0.3)) s.tabs.reverse();
  else s.tabs.splice(s.pick([0, 1]), 1)[0].close();
  for (const [i, tab] of s.tabs.entries()) {
    tab.isHidden = i > 0;
    tab.draw();
  }
  return s.tabs.length;
}

async function reload(s) {
  const conv = s.tab.c?.id;
  Object.assign(s.network, { delay: s.pick([2, 20, 150]), listed: s.pick([1, 2, Infinity, Infinity]) });
  await s.reload();
  s.tab.open(conv);
  if (s.chance(0.6)) s.tab.client.activity.show({});
  s.tab.draw();
  return `${s.network.delay} ${s.network.listed}`;
}

/** @type {import('./picks.mjs').Steps} */
export const USER = {
  open: [4, (s, conv = s.pick(s.chance(0.6) ? s.rooms : s.sent.keys())) => s.tab.open(conv) ?? conv.slice(0, 4)],
  scroll: [4, (s, rows = s.pick([-300, -60, -10, 10, 60, 300])) => s.tab.c && (s.tab.scroll(rows) ?? rows)],
  toEnd: [1, (s) => { if (s.tab.c) s.tab.toEnd(true); }],
  dismiss: [0.5, (s) => { if (s.tab.c?.log.loaded) s.tab.dismiss(); }],
  jump: [2, withEvent('message', (s, conv, { id }) => s.tab.open(conv, id))],
  openThread: [2, openThread],
  moveInThread: [1.5, moveInThread],
  closeThread: [0.7, (s) => s.tab.openThread(null)],
  write: [3, write],
  writeAndEdit: [0.5, writeAndEdit],
  forward: [0.5, forward],
  showActivity: [1, (s) => {
    const filter = s.pick([{}, {}, { unread: true }, { kind: s.pick(['mention', 'reply', 'reaction']) }, null]);
    s.tab.client.activity.show(filter);
    s.expect('filter of activity', s.tab.client.activity.shown?.filter ?? null, filter);
    s.tab.draw();
    return JSON.stringify(filter);
  }],
  markActivityRead: [0.7, markActivityRead],
  set: [1, (s) => { s.tab.client.notify.change(anySetting(s)).catch(() => {}); }],
  collapse: [0.3, collapse],
  openCard: [0.5, openCard],
  save: [1, (s) => s.world.until(s.tab.save())],
  reload: [1.5, reload],
  changeTab: [0.7, changeTab],
};
