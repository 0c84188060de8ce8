// What the views would show of a tab's state. It may change only together with a call of `changed`.

import { badgeOf } from '../../static/js/state/badges.mjs';
import { idOf } from '../../static/js/state/log.mjs';
import { reactionsOf } from '../../static/js/state/reactions.mjs';
import { sectionsOf } from '../../static/js/state/sections.mjs';

/** @import { Tab } from './tab.mjs' */

/**
 * Returns a text for each part of the screen. Like the views, it requests the profiles that it needs.
 * @param {Tab} tab
 * @param {any[]} items of the open conversation
 * @param {any[]} replies of the open thread
 * @returns {Record<string, string>}
 */
export function screenOf(tab, items, replies) {
  const { client, c, directory } = tab;
  const { activity, profiles, search, signals, me } = client;
  // A status that expires is drawn again only at the next full minute.
  const statusOf = (user) => (profiles.detailsOf(user).status_until ? '' : profiles.statusOf(user));
  const describePerson = (user) => [profiles.name(user), statusOf(user), signals.statusOf(user)];
  const describeRow = (item) => [item.key, item.text, item.event.unsent?.error, item.replies, item.summary?.last?.text,
    item.type === 'message' && reactionsOf(item, me).map(({ count }) => count)];
  const describeEntry = (entry) => [client.title(entry), badgeOf(client, entry), entry.last?.text];
  const visible = new Set(tab.onScreen.map(({ key }) => key));

  const parts = {
    connection: client.connection.state,
    sidebar: sectionsOf(client).map(({ name, shown }) => [name, shown.map(describeEntry)]),
    me: describePerson(me),
    header: c && [c.topic, c.count, c.canPost, c.pins.map(({ text }) => text), [...c.typing.keys()]],
    members: c?.people.map(({ user, role }) => [role, describePerson(user)]),
    history: c && [c.error, c.log.loaded, c.blockedJump?.isReady],
    timeline: items.filter(({ key }) => visible.has(key)).map(describeRow),
    thread: client.thread && [client.thread.mark.following, replies.slice(-3).map(describeRow)],
    activityBadge: activity.unread,
    activity: activity.shown && activity.rowsOf(activity.shown).map(({ key, unread }) => [key, unread]),
    saved: client.notify.saved.map(({ conv, ref }) => client.quotes.get(conv, ref)?.text),
    search: [search.state, search.error, search.results.map(({ event }) => idOf(event))],
    directory: [directory.error, directory.results.map(({ name }) => name)],
  };
  return Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, JSON.stringify(part)]));
}
