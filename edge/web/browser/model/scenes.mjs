// Steps that start from a quiet tab, and check what happens in the next moments.

import { idOf } from '../../../client/js/order.mjs';
import { reactionsOf } from '../../static/js/state/reactions.mjs';
import { describeMissingRooms } from '../../static/js/state/rooms.mjs';
import { excerpt } from '../../static/js/state/search.mjs';
import { checkEntry } from './check_sidebar.mjs';
import { checkScreen } from './check_timeline.mjs';
import { includes } from './compare.mjs';
import { anyoneElse, EMOJI } from './picks.mjs';
import { enterRoom, reloadAt } from './places.mjs';
import { AFTER_FAULTS, HOMES, ME, OWNER } from './scenario.mjs';
import { burst } from './steps_others.mjs';
import { noteWritten, openThread, write } from './steps_user.mjs';

/** Writes without a connection. The screen must then show the last known state plus the outbox. */
async function writeOffline(s) {
  await s.check();
  const { tab } = s;
  s.setOnline(false);
  if (s.chance(0.3)) tab.open(s.pick(s.sent.keys()));
  if (s.chance(0.3)) openThread(s);

  const written = [];
  for (let i = 0; i < 3 && tab.c?.member; i++) {
    const wasLoaded = tab.c.log.loaded;
    written.push(write(s));
    await s.world.pass(100);
    s.report(wasLoaded && !tab.c.log.loaded ? ['offline: the timeline is empty'] : []);
    s.report([...checkScreen(tab, s.account.rooms.get(tab.c.id))].map((problem) => `offline, ${problem}`));
    s.expectInTabs('outbox', ({ outbox }) => outbox.items.map(({ key }) => key), s.written.map(({ key }) => key));
  }
  if (s.chance(0.5)) await s.reload();
  return written.join(' ');
}

/** Reloads without a connection. The tab must show what it had, from the browser's storage. */
async function reloadOffline(s) {
  const { info: { id: conv } } = await enterRoom(s);
  await s.world.until(s.tab.toEnd(false));
  await s.check();

  s.setOnline(false);
  await s.reload();
  const { tab } = s;
  const rooms = [...s.account.rooms.values()].filter(Boolean);
  s.expect('stored conversations', rooms.filter(({ info }) => !tab.client.get(info.id)).length, 0);
  s.report(rooms.flatMap((room) => [...checkEntry(s, tab, room)].filter((problem) => !problem.startsWith('title'))));

  tab.open(conv);
  await s.world.pass(100);
  s.expect('stored room', tab.c.log.loaded, true);
  for (const [user, name] of tab.client.store.get(`profiles.${ME}/`) ?? []) {
    s.expect('stored name', tab.client.profiles.name(user), name || user);
  }
  s.report(checkScreen(tab, s.account.rooms.get(conv)));
  s.setOnline(true);
}

/** Has someone write a message. It must alert once, have a delivery time, and cost no request for a crowd's sake. */
async function receive(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const sender = anyoneElse(s, conv);
  const isHail = s.chance(0.4) && !s.account.blocked.includes(sender.user);
  const sentBefore = s.network.sent.length;
  const mentions = isHail ? ['@active'] : undefined;
  const id = canPost && await s.world.until(s.send(sender, conv, { text: s.newWord(), mentions }));
  if (!id) return;

  if (isHail) s.hails.add(`${conv} ${id}`);
  await s.settle();
  s.expect('alerts', s.tab.alerts, [`${conv} ${id}`]);
  const { event } = s.tab.items.find((item) => item.id === id) ?? {};
  if (event) {
    s.expect('delivery', [event.took < 2000, Boolean(event.delayed)], [true, false]);
    s.expect('highlighted', s.tab.client.hails.has(event), isHail);
  }
  const requests = s.network.sent.slice(sentBefore).filter(({ t }) => t !== 'mark' && t !== 'users');
  const mayRetry = s.world.time.t < s.network.retryAt + AFTER_FAULTS;
  if (!isHail && !mayRetry) s.expect('requests', requests, []);
}

/** Has both regions write in a partition. The late message must be labeled, and stay unread until it is seen. */
async function partition(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  if (!canPost) return;
  await s.world.until(s.tab.toEnd(true));

  s.hadFaults = true;
  await s.world.run('cut');
  const late = await s.world.until(s.send(s.sessions.get(OWNER), conv, { text: s.newWord() }));
  await s.world.pass(3000);
  for (let i = s.pick([1, 15]); i > 0; i--) await s.world.until(s.send(s.device, conv, { text: s.newWord() }));
  await s.check();
  s.expect('late message is delayed', s.tab.items.find(({ id }) => id === late)?.event.delayed, true);
}

/** Hails the user in a room that isn't open, so that it stays unread. */
async function hail(s) {
  await s.check();
  const conv = s.pick(s.rooms.filter((id) => id !== s.tab.c?.id));
  const sender = anyoneElse(s, conv);
  const id = await s.world.until(s.send(sender, conv, { text: s.newWord(), mentions: ['@active'] }));
  if (id && !s.account.blocked.includes(sender.user)) s.hails.add(`${conv} ${id}`);
  await s.check();
}

/** Has an administrator delete an unread reply that the tab knows only as a number. */
async function moderateUnread(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const ref = canPost && await s.world.until(s.send(s.device, conv, { text: s.newWord() }));
  if (!ref) return;

  await s.world.pass(200);
  await burst(s, conv, 3, () => ({ text: s.newWord(), ref, in_thread: true }));
  await s.world.pass(200);
  s.browser.archive.delete(conv);
  await s.reload();
  await s.check();
  const { id, region } = s.sent.get(conv).at(-1);
  await s.world.run('moderate', region, conv, id);
  await s.check();
}

/** Closes the tab right after it has shown a new message, which must then be read on the server. */
async function glance(s) {
  const { info: { id: conv } } = await enterRoom(s);
  await s.world.until(s.tab.toEnd(true));
  await s.settle();
  s.tab.dismiss();
  await s.check();

  const id = await s.world.until(s.send(anyoneElse(s, conv), conv, { text: s.newWord() }));
  await s.world.pass(350);
  const wasSeen = s.browser.seen.has(`${conv} ${id}`);
  await s.reload();
  await s.check();
  if (wasSeen) s.expect('unread after closing', s.account.rooms.get(conv).unread.length, 0);
}

/** Has the user and someone else type. */
async function type(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const { client, c } = s.tab;
  const other = anyoneElse(s, conv);
  if (!canPost || s.hidden.has(other.user) || !c.people.some(({ user }) => user === other.user)) return;

  other.typing = [];
  other.post({ t: 'typing', conv });
  const sentBefore = s.network.sent.length;
  for (let i = 0; i < 3; i++) client.typing(conv);
  await s.world.pass(2000);
  s.expect('typing', [[...c.typing.keys()], other.typing.map(({ from }) => from)], [[other.user], [ME]]);
  s.expect('typing frames', s.network.sent.slice(sentBefore).filter(({ t }) => t === 'typing').length, 1);

  const end = s.pick([
    () => s.world.until(s.send(other, conv, { text: s.newWord() })).then(() => s.world.pass(1500)),
    () => s.world.pass(5500),
    () => s.setOnline(false),
  ]);
  await end();
  s.expect('still typing', [...c.typing.keys()], []);
}

/** Has the user search for a word or an author while she types, and ask for more results. */
async function search(s, isForWord) {
  await s.check();
  const { search: messages } = s.tab.client;
  const word = s.pick(s.account.rooms.get(s.rooms[0])?.standing ?? [])?.text.split(' ')[0];
  const query = isForWord ? word ?? 'w' : `from:${OWNER}`;
  const conv = s.pick([null, s.rooms[0]]);

  messages.look(query.slice(0, -2), conv);
  s.tab.draw();
  await s.world.pass(s.pick([10, 300]));
  messages.look(query, conv);
  s.tab.draw();
  const settle = async () => {
    await s.world.pass(400);
    await s.settle();
    for (let i = 0; i < 10 && (messages.state !== '' || messages.isIncomplete); i++) await s.world.pass(1000);
  };
  s.network.refusal = s.pick([0, 1]);
  await settle();
  const order = s.pick(['newest', 'best']);
  messages.sort(order);
  await settle();
  messages.loadMore();
  await settle();

  const frame = { t: 'search', query, order, conv: conv ?? undefined, limit: 40 };
  const { results, more = false } = await s.ask(s.device, frame);
  const ids = (all) => all.map(({ event }) => idOf(event));
  s.expect(`results of ${query}`, ids(messages.results), ids(results));
  s.expect('incomplete results', [messages.isIncomplete, messages.error], [false, '']);
  s.expect('more results', [Boolean(messages.more), messages.state], [more, '']);
  for (const result of query === word ? messages.results : []) {
    const matches = excerpt(result).filter(({ isMatch }) => isMatch).map(({ text }) => text);
    const start = excerpt(result).map(({ text }) => text).join('').slice(0, 100); // a long one is clipped
    s.expect('excerpt', [start, matches], [result.event.text.slice(0, 100), [word]]);
    s.expect('words', messages.wordsOf(idOf(result.event)), [word]);
  }

  messages.look('');
  s.tab.draw();
  s.expect('results of nothing', messages.results, []);
}

/** Has the user page through the public rooms, and look for a person. */
async function browse(s) {
  for (let i = 0; i < 3; i++) {
    const key = s.newWord();
    const frame = { t: 'create', kind: 'room', name: `club ${key}`, key, members: [], public: true };
    await s.ask(s.sessions.get(OWNER), frame);
  }
  await s.check();
  const { client, directory } = s.tab;
  const query = s.pick(['', 'club']);

  s.network.refusal = s.pick([0, 1]);
  directory.search('cl');
  await s.world.pass(s.pick([10, 200]));
  directory.search(query);
  await s.world.pass(400);
  await s.settle();
  s.expect('missing rooms', describeMissingRooms(directory).includes('bb'), directory.unreachable.length > 0);
  for (let i = 0; i < 10 && (directory.error || directory.unreachable.length > 0); i++) await s.world.pass(1000);
  s.expect('missing rooms', describeMissingRooms(directory), '');
  await s.world.until(directory.loadMore());

  const { rooms, next } = await s.ask(s.device, { t: 'rooms', query: query || undefined, limit: 4 });
  const ids = (all) => all.map(({ id }) => id);
  s.expect('directory', [ids(directory.results), directory.isLoading], [ids(rooms), false]);
  if (next) s.expect('more rooms', directory.hasMore, true);
  directory.search(null);
  s.tab.draw();
  s.expect('closed directory', directory.results, []);

  const found = await s.world.until(client.profiles.find(OWNER));
  s.tab.draw();
  s.expect('person', found[0]?.user, OWNER);
  s.expect('names', await s.world.until(client.profiles.namesIn(`${OWNER} ${ME}, ${OWNER}`)), [OWNER, ME]);
  s.tab.draw();
}

/** Has the user send files, whose uploads may be slow, be rejected at first, or end with their tab. */
async function attach(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const { client } = s.tab;
  if (!canPost) return '';

  const [draft, text] = [`draft.${ME}/${conv}`, s.newWord()];
  const files = ['a.txt', 'b.txt', 'c.txt'].map((name) => new File([`content of ${name}`], name));
  const fate = s.pick(['sent', 'rejected', 'reloaded']);
  s.network.rejectsFiles = fate === 'rejected';
  client.files.add(draft, files, conv);
  client.files.remove(draft, client.files.of(draft)[1]);
  s.expect('drafted files', client.files.of(draft).length, 2);
  s.expect('files that a reload would lose', [client.files.hasDrafted, client.files.isBusy], [true, true]);

  client.send(conv, { text }, { draft });
  const { key } = client.outbox.items.at(-1);
  noteWritten(s, { text, files: fate === 'reloaded' ? ['b.txt'] : ['a.txt', 'c.txt'] }, { mayWait: fate !== 'sent' });
  client.send(conv, { text: s.newWord() });
  noteWritten(s, {});
  s.expect('drafted files', client.files.of(draft), []);

  if (fate === 'reloaded') await s.reload();
  if (fate !== 'sent') {
    await s.world.pass(3000);
    await s.settle();
    s.expectInTabs('upload', ({ outbox }) => outbox.items.map(({ state }) => state), ['failed']);
    if (fate === 'rejected') client.retry(key);
    else s.tab.client.attachments.replace(key, [files[1]]);
  }
  await s.world.pass(2000);
  await s.check();

  const [{ id, name }] = s.account.rooms.get(conv).events.find((event) => event.key === key).files;
  const source = () => s.world.until(s.tab.client.files.source(conv, { id }));
  for (const [statuses, words] of [[[404], 'no longer'], [[503, 503], 'temporarily'], [[500], '.']]) {
    s.network.statuses = statuses;
    s.report(includes('failed download', await source().catch(({ message }) => message), words));
  }
  s.network.statuses = [429, 429];
  const url = await source();
  s.network.statuses = [404];
  s.expect('known download', await source(), url);
  s.network.statuses = [];
  s.expect('download', (await s.world.until(s.network.put({ url }))).text, `content of ${name}`);
  s.expectInTabs('uploads', ({ files: all, store }) => [all.isBusy, store.names('uploading.')], [false, []]);
  return fate;
}

/** Shows a message with more reactions than a page has, while they change. The user then asks who has reacted. */
async function popularMessage(s) {
  const { info: { id: conv }, canPost } = await enterRoom(s);
  const ref = canPost && await s.world.until(s.send(anyoneElse(s, conv), conv, { text: s.newWord() }));
  if (!ref) return;

  await s.world.pass(200);
  const react = (session, text) => s.world.until(s.send(session, conv, { kind: 'reaction', text, ref }));
  const early = [await react(s.device, EMOJI[2]), await react(anyoneElse(s, conv), EMOJI[0])];
  await burst(s, conv, s.pick([110, 320]), () => ({ kind: 'reaction', text: EMOJI[1], ref }));
  await reloadAt(s, conv, ref);

  // The page lacks the early reactions, so only the server knows what their removal changes.
  const [own, other] = early.map((id) => s.sent.get(conv).find((event) => event.id === id));
  const remove = (event) => s.send(s.sessions.get(event?.from) ?? s.device, conv, { kind: 'delete', ref: event?.id });
  for (const change of [() => remove(other), () => react(anyoneElse(s, conv), EMOJI[2]), () => remove(own)]) {
    s.network.refusal = s.pick([0, 0, 1]);
    s.hadFaults = s.network.refusal > 0;
    await s.world.until(change());
    await s.world.pass(500);
    await s.check();
  }

  const row = () => s.tab.items.find(({ id }) => id === ref);
  if (!row()?.event.moreReactions) return;
  s.network.failure = 'internal';
  s.tab.client.reactions.loadAll(row().event);
  await Promise.resolve(); // it asks in a microtask, which must not wait for the next timer
  await s.world.pass(3000);
  s.expect('toasts about reactions', s.tab.notices.splice(0).length, 1);

  s.setOnline(false);
  await s.settle();
  if (row().event.moreReactions) s.tab.client.reactions.loadAll(row().event);
  await s.check();
  const reactions = reactionsOf(row(), ME);
  s.expect('people who reacted', reactions.map(({ users }) => users.size), reactions.map(({ count }) => count));
  s.expect('reactions that aren’t loaded', row().event.moreReactions, undefined);
}

/** Has an owner change a room in a partition, while the other region demotes her. Each change must be undone. */
async function conflict(s) {
  const [rival, ...others] = [...s.sessions.values()].filter(({ user, status }) => (
    HOMES[user] === HOMES[ME] && user !== ME && status !== 'offline'));
  if (!rival) return;

  await s.heal();
  const owner = s.sessions.get(OWNER);
  const [member, outsider] = [...s.sessions.keys()].filter((user) => HOMES[user] !== HOMES[ME] && user !== OWNER);
  const name = s.newWord();
  const conv = await s.create(owner, { kind: 'room', name, key: name, members: [ME, rival.user, member] });
  await s.ask(owner, { t: 'role', conv, users: [rival.user], role: 'owner' });
  const isOn = s.chance(0.5);
  const settings = (on) => [
    { t: 'configure', public: on },
    { t: 'configure', announcement: on },
    { t: 'role', users: [ME], role: on ? 'owner' : 'member' },
    outsider && { t: on ? 'ban' : 'unban', user: outsider },
  ];
  for (const frame of isOn ? [] : settings(true)) if (frame) await s.ask(owner, { ...frame, conv });
  await s.check();
  s.tab.open(conv);

  s.hadFaults = true;
  await s.world.run('cut');
  await s.ask(owner, { t: 'role', conv, users: [rival.user], role: 'member' });
  const changes = [
    ...settings(isOn),
    { t: 'remove', users: [member] },
    others[0] && { t: 'add', users: [others[0].user] },
  ];
  for (const frame of changes) if (frame && s.chance(0.8)) await s.ask(rival, { ...frame, conv });
  await s.check();

  await s.ask(owner, { t: 'delete_room', conv });
  await s.settle();
  s.sent.delete(conv);
  s.tab.open(s.pick(s.rooms));
}

/** @type {import('./picks.mjs').Steps} */
export const SCENES = {
  writeOffline: [0.7, writeOffline],
  reloadOffline: [0.34, reloadOffline],
  receive: [0.7, receive],
  glance: [0.34, glance],
  partition: [0.34, partition],
  hail: [0.5, hail],
  moderateUnread: [0.34, moderateUnread],
  type: [0.34, type],
  searchWord: [0.34, (s) => search(s, true)],
  searchAuthor: [0.34, (s) => search(s, false)],
  browse: [0.34, browse],
  attach: [0.5, attach],
  popularMessage: [0.34, popularMessage],
  conflict: [0.34, conflict],
};
