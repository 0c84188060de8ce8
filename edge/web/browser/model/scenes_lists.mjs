// Steps about the list of conversations, their settings, and lists of people.

import { nameMatches } from '../../static/js/state/name_matches.mjs';
import { includes } from './compare.mjs';
import { anyoneElse } from './picks.mjs';
import { closeOtherTabs, enterRoom } from './places.mjs';
import { ME, OWNER } from './scenario.mjs';

/** Opens a page that lists one conversation. It must add the favorite, and the one in which someone then writes. */
async function shortList(s) {
  closeOtherTabs(s);
  const owner = s.sessions.get(OWNER);
  const convs = [];
  for (const name of [s.newWord(), s.newWord(), s.newWord()]) {
    convs.push(await s.create(owner, { kind: 'room', name, key: name, members: [ME] }));
    await s.world.pass(200);
  }
  const [favorite, active] = convs;
  await s.check();
  await s.ask(s.device, { t: 'notify', conv: favorite, favourite: true });

  s.browser.archive.clear();
  s.network.listed = 1;
  await s.reload();
  await s.world.pass(4000);
  const { client } = s.tab;
  s.expect('listed favorite', Boolean(client.get(favorite)), true);

  const text = s.newWord();
  await s.world.until(s.send(owner, active, { text }));
  await s.world.pass(4000);
  const c = client.get(active);
  s.expect('active conversation', [c?.last?.text, c && client.countsOf(c).messages], [text, 1]);

  s.network.listed = Infinity;
  await s.ask(s.device, { t: 'notify', conv: favorite, favourite: false });
  for (const conv of convs) {
    await s.ask(owner, { t: 'delete_room', conv });
    s.sent.delete(conv);
  }
  await s.settle();
  s.tab.open(s.pick(s.rooms));
}

/** Has the user mark a room as unread from a message, and return to it. */
async function markUnread(s) {
  closeOtherTabs(s);
  const { info: { id: conv }, standing } = await enterRoom(s);
  const ref = standing.findLast(({ event }) => !event.in_thread)?.id;
  const { client, c } = s.tab;
  const describe = () => [client.notify.isMarkedUnread(c), client.notify.unreadFrom(c)];
  if (!ref) return;

  await s.world.until(client.notify.markUnread(c, true, ref));
  s.tab.open(s.rooms.find((id) => id !== conv));
  await s.check();
  s.expect('marked as unread', describe(), [true, ref]);

  s.tab.open(conv);
  s.expect('marked while it opens', describe(), [false, null]);
  await s.check();
  s.expect('marked on the server', Boolean(s.account.settings.marked_unread?.includes(conv)), false);
}

/** Has the user's other device set quiet hours, which may span midnight. */
async function quietHours(s) {
  const quietAt = ({ notify }) => ['05', '12', '23'].map((hour) => notify.isQuiet(new Date(`2030-01-01T${hour}:00Z`)));
  for (const [from, to] of [['22:00', '07:00'], ['07:00', '22:00']]) {
    await s.ask(s.device, { t: 'notify', quiet: { from, to, zone: 'UTC' } });
    await s.check();
    s.expectInTabs('quiet hours', quietAt, [from > to, from < to, from > to]);
  }

  await s.ask(s.device, { t: 'notify', quiet: {} });
  await s.check();
  s.expectInTabs('quiet hours', quietAt, [false, false, false]);
}

/** Has the views ask for more profiles than one request takes, and for the members that a typed name may mean. */
async function manyPeople(s) {
  const { info: { id: conv }, members } = await enterRoom(s);
  const other = anyoneElse(s, conv);
  const { user } = other;
  if (!members.some((member) => member.user === user)) return;

  const name = `${user} ${s.newWord()}`;
  await s.ask(other, { t: 'profile', name });
  await s.reload();
  await s.settle();
  const { profiles } = s.tab.client;
  for (let i = 0; i < 250; i++) profiles.of(`nobody${i}`);
  profiles.known.delete(user);
  profiles.refresh(user);
  s.tab.open(conv);
  await s.check();
  s.expect('name behind a crowd', profiles.name(user), name);

  const typed = user.slice(0, 2).toUpperCase();
  const offer = (error) => s.world.until(nameMatches(s.tab.client, error, ['other', typed]));
  s.expect('offer after another error', await offer({ text_args: { name: typed } }), null);
  const { people, message } = await offer({ reason: 'name', text_args: { name: typed } });
  s.expect('offered', people.some((person) => person.user === user), true);
  s.report(includes('offer', message, typed, 'Select'));
  s.tab.draw();
}

/** @type {import('./picks.mjs').Steps} */
export const LISTS = {
  shortList: [0.34, shortList],
  markUnread: [0.34, markUnread],
  quietHours: [0.34, quietHours],
  manyPeople: [0.34, manyPeople],
};
