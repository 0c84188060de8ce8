// Reporting a message to the administrators, and a room's bans, for its owners.

import { h } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { authorOf, plain } from '../shared/markdown.mjs';
import { contentOf } from '../state/items.mjs';
import { dialog, form } from './view_dialog.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** @typedef {{user: string, by: string, ts: number}} Ban */

const REASONS = [
  ['spam', 'Spam'],
  ['harassment', 'Harassment or bullying'],
  ['inappropriate', 'Inappropriate content'],
  ['other', 'Something else'],
];

/**
 * Asks why a message is being reported, and reports it.
 * @param {Client} client
 * @param {Conversation} c
 * @param {{id: string, text?: string, forwarded?: string, event: any}} item
 */
export function report(client, c, item) {
  let reason = '';
  const choices = REASONS.map(([value, label]) => h('label', {},
    h('input', { type: 'radio', name: 'reason', value, onchange: () => { reason = value; } }), label));
  const send = async () => {
    if (!reason) throw new Error('Choose a reason.');
    await client.request({ t: 'report', conv: c.id, ref: item.id, reason });
    box.close();
    client.on.notice('Report sent');
  };
  const preview = item.text ? plain(item.text, authorOf(item)) : contentOf(item.event);
  const box = dialog('Report message', h('p', { class: 'quoted', dir: 'auto' }, preview), form('Report', send,
    h('fieldset', { class: 'choice reasons' }, h('legend', {}, 'What’s wrong with this message?'), choices),
    h('p', { class: 'hint' }, 'Administrators will see this message and your name, but nothing else from the ',
      'conversation. The author won’t be told.')));
}

/**
 * Bans a user from a room once the owner has confirmed it.
 * @param {Client} client
 * @param {Conversation} c
 * @param {string} user
 * @param {() => void} [onBanned]
 */
export function confirmBan(client, c, user, onBanned = () => {}) {
  const name = client.profiles.name(user);
  const el = form('Ban', async () => {
    await client.request({ t: 'ban', conv: c.id, user });
    box.close();
    onBanned();
  }, h('p', {}, h('bdi', {}, name), name !== user && ` (${user})`, ' and their bots will be removed from this room. ',
    'They can’t rejoin, even with an invite link, until they’re unbanned.'));
  el.classList.add('destructive');
  const box = dialog('Ban from this room?', el);
}

/**
 * Returns the section of a room's dialog that lists its bans, and the function that reloads it. The section is hidden
 * while there are none, and on a server without bans.
 * @param {Client} client
 * @param {Conversation} c
 */
export function bans(client, c) {
  const list = h('ul', { class: 'links' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const more = h('button', { class: 'link', type: 'button', onclick: () => act(() => load(last)) }, 'Show more');
  const el = h('section', { class: 'bans', hidden: true }, h('h3', {}, 'Banned'), list, more, problem);
  let last = '';

  /** @param {Ban} ban */
  function row({ user, by, ts }) {
    const isByOwner = by !== '@admin';
    const unban = () => act(async () => {
      await client.request({ t: 'unban', conv: c.id, user });
      await load();
      el.closest('dialog')?.querySelector('button')?.focus(); // the button that had it is gone
    });
    return h('li', {},
      h('span', { class: 'member' }, h('strong', {}, user),
        h('span', { class: 'meta' }, `By ${isByOwner ? client.profiles.name(by) : 'an administrator'} · ${when(ts)}`)),
      isByOwner
        && h('button', { class: 'link', type: 'button', 'aria-label': `Unban ${user}`, onclick: unban }, 'Unban'));
  }

  /** @param {string} [after] */
  async function load(after) {
    const page = await client.request({ t: 'bans', conv: c.id, after });
    if (!after) list.replaceChildren();
    list.append(...page.bans.map(row));
    last = page.bans.at(-1)?.user;
    more.hidden = !page.more;
    el.hidden = list.childElementCount === 0;
  }

  /** @param {() => Promise<void>} work */
  function act(work) {
    problem.textContent = '';
    return work().catch((error) => { problem.textContent = error.message; });
  }

  return { el, reload: () => act(load) };
}
