// The user's commands that change something on the server. Each runs in a quiet tab, and must have its effect.

import * as Cursor from '../../../client/js/cursor.mjs';
import { anyoneElse, anyRow } from './picks.mjs';
import { ME, OWNER } from './scenario.mjs';

/** @import { Scenario } from './scenario.mjs' */

/**
 * Runs a command, checks the tabs, and compares something that the server then has.
 * @param {Scenario} s
 * @param {string} what
 * @param {unknown} command its promise, if it has one
 * @param {() => unknown} read
 * @param {unknown} want
 */
async function expectEffect(s, what, command, read, want) {
  await s.world.until(command);
  await s.check();
  s.expect(what, read(), want);
}

/** Returns a step for the open conversation, which it gets with a function that returns its model. */
const inOpenConv = (step) => async (s) => {
  if (!s.tab.c?.member) s.tab.open(s.pick(s.rooms));
  await s.check();
  const { client, c } = s.tab;
  if (c?.member) await step(s, client, c, () => s.account.rooms.get(c.id));
};

/** Opens a conversation as soon as a command resolves with its ID, and returns that. */
const enter = (s, command) => s.world.until(command.then((conv) => {
  if (!s.sent.has(conv)) s.sent.set(conv, []);
  s.tab.open(conv);
  return conv;
}));

/** Has the user create a room, make some changes as its owner, and end her membership. */
async function ownRoom(s) {
  await s.settle();
  const { client } = s.tab;
  const [name, other] = [s.newWord(), s.pick([...s.sessions.keys()].filter((user) => ![ME, OWNER].includes(user)))];
  const conv = await enter(s, client.create({ kind: 'room', name, key: name, members: [OWNER] }));

  const c = client.get(conv);
  const room = () => s.account.rooms.get(conv);
  const roleOf = (user) => () => room().members.find((member) => member.user === user)?.role === 'owner';
  const hasOther = () => room().members.some(({ user }) => user === other);
  await expectEffect(s, 'added', client.add(conv, [other]), hasOther, true);

  const word = s.newWord();
  const exclude = () => (s.chance(0.5) ? client.remove(conv, [other]) : client.ban(conv, other));
  const changes = [
    () => expectEffect(s, 'name', client.rename(conv, word), () => room().info.name, word),
    () => expectEffect(s, 'topic', client.setTopic(conv, word), () => room().info.topic, word),
    () => expectEffect(s, 'owner', client.role(conv, [OWNER], 'owner'), roleOf(OWNER), true),
    () => expectEffect(s, 'public', client.rooms.configure(c, { public: true }), () => room().info.public, true),
    () => expectEffect(s, 'removed', exclude(), hasOther, false),
  ];
  for (const change of changes) if (s.chance(0.5)) await change();

  const draft = `draft.${ME}/${conv}`;
  client.drafts.set(draft, { text: word });
  const isDeleted = s.chance(0.6);
  await expectEffect(s, 'room', isDeleted ? client.rooms.delete(c) : client.remove(conv, [ME]), room, null);
  if (isDeleted) s.expect('deleted room', [client.get(conv), client.drafts.get(draft)], [null, null]);
  s.sent.delete(conv);
  s.tab.open(s.pick(s.rooms));
}

/** Has the user find a public room in the directory and join it. Its owner then deletes it. */
async function joinRoom(s) {
  const [owner, name] = [s.sessions.get(OWNER), s.newWord()];
  const conv = await s.create(owner, { kind: 'room', name, key: name, members: [], public: true });
  await s.settle();

  const { client, directory } = s.tab;
  directory.search(name);
  await s.settle();
  const found = directory.results.find(({ id }) => id === conv);
  s.expect('in the directory', found && client.rooms.isJoined(found), false);

  await enter(s, client.rooms.join(conv).then(() => conv));
  await expectEffect(s, 'joined', null, () => client.rooms.isJoined(found), true);
  directory.search(null);
  s.tab.draw();

  await s.ask(owner, { t: 'delete_room', conv });
  await s.settle();
  s.expect('deleted room', client.get(conv), null);
  s.expect('toasts', s.tab.notices.filter((text) => text.includes(name)).length, 1);
  s.sent.delete(conv);
  s.tab.open(s.pick(s.rooms));
}

/** Has the user start a direct conversation, and block or hide it for a while. */
async function ownDirect(s) {
  await s.settle();
  const { client } = s.tab;
  const other = anyoneElse(s);
  const conv = await enter(s, client.create({ kind: 'dm', members: [other.user] }));
  s.restricted.add(conv);
  s.hidden.add(other.user);

  const c = client.get(conv);
  const isBlocked = () => s.account.blocked.includes(other.user);
  await expectEffect(s, 'blocked', client.block(c, true), isBlocked, true);
  client.send(conv, { text: s.newWord() });
  await s.settle();
  s.expect('refusals', client.outbox.items.map(({ error }) => error.startsWith('You blocked')), [true]);
  await expectEffect(s, 'blocked', client.block(c, false), isBlocked, false);

  await s.world.until(client.remove(conv, [ME]));
  await s.settle();
  s.expectInTabs('hidden', (each) => Boolean(each.get(conv)?.member), false);
  await s.world.until(s.send(other, conv, { text: s.newWord() }));
  await s.check();
}

async function pin(s, client, c, room) {
  const id = anyRow(s)?.id;
  if (!id || !room().canPost) return;

  const on = !client.pins.has(c, id);
  await expectEffect(s, 'pinned', client.pins.change(c, id, on), () => room().pins.includes(id), on);
}

async function follow(s, client, c, room) {
  const root = s.pick(room().standing.filter((message) => message.root))?.root;
  if (!room().messages.get(root)?.text) return;

  const on = !room().followed.has(root);
  s.markedRead.add(c.id);
  await expectEffect(s, 'followed', client.threads.follow(c, root, on), () => room().followed.has(root), on);
}

async function markUnread(s, client, c) {
  const isMarked = () => Boolean(s.account.settings.marked_unread?.includes(c.id));
  await expectEffect(s, 'marked as unread', client.notify.markUnread(c, true, anyRow(s)?.id), isMarked, true);
  await expectEffect(s, 'marked as unread', s.tab.open(c.id), isMarked, false);
}

async function markRead(s) {
  await s.check();
  const unreadIn = (room) => [room.unread, ...[...room.followed.keys()].map((root) => room.unreadIn(root))].flat();
  const conv = s.pick([...s.account.rooms.values()].filter((room) => room && unreadIn(room).length > 0))?.info.id;
  if (!conv) return;

  const { client } = s.tab;
  s.markedRead.add(conv);
  const read = () => unreadIn(s.account.rooms.get(conv)).map(({ id }) => id);
  await expectEffect(s, 'unread', client.markRead(client.get(conv)), read, []);
}

async function markAllActivityRead(s) {
  await s.settle();
  for (const conv of s.sent.keys()) s.markedRead.add(conv);
  const marking = s.tab.client.activity.markAllRead(undefined);
  const isUnseen = ({ event }) => event.in_thread || !s.tab.seenIn(s.tab.client.get(event.conv))(event);
  await expectEffect(s, 'unread activity', marking, () => s.account.unreadActivity.filter(isUnseen).length, 0);
}

/** Has the user go to the end and dismiss what she has missed, after which the server's mark must cover everything. */
async function catchUp(s, client, c, room) {
  await s.world.until(s.tab.toEnd(true));
  await s.settle();
  const isRead = () => Cursor.covers(room().read, Cursor.parse(room().info.head));
  await expectEffect(s, 'read to the end', s.tab.dismiss(), isRead, true);
}

async function setProfile(s) {
  await s.settle();
  const fields = s.pick([{ name: `Ann ${s.newWord()}` }, { status: s.newWord() }]);
  const [[field, value]] = Object.entries(fields);
  await expectEffect(s, field, s.tab.client.profiles.set(fields), () => s.account.profiles.get(ME)[field], value);
}

/** @type {import('./picks.mjs').Steps} */
export const COMMANDS = {
  ownRoom: [0.34, ownRoom],
  joinRoom: [0.34, joinRoom],
  ownDirect: [0.34, ownDirect],
  ownPin: [0.5, inOpenConv(pin)],
  follow: [0.7, inOpenConv(follow)],
  markUnread: [0.34, inOpenConv(markUnread)],
  markRead: [0.34, markRead],
  markAllActivityRead: [0.34, markAllActivityRead],
  catchUp: [0.34, inOpenConv(catchUp)],
  setProfile: [0.34, setProfile],
};
