// Invitations to a room by link: those that a member has made, and the question to who opens one.

import { copy } from '../shared/clipboard.mjs';
import { h } from '../shared/dom.mjs';
import { count, when } from '../shared/format.mjs';
import { describeLink } from '../state/accounts.mjs';
import { dialog, form, twice } from './view_dialog.mjs';
import { hasAccounts } from './view_signin.mjs';

// invitations returns the part of a room's dialog that makes, copies and withdraws links. A server without invitations has none.
export function invitations(client, c) {
  const list = h('ul', { class: 'links' });
  const told = h('p', { class: 'hint', role: 'status' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const el = h('section', { class: 'invitations', hidden: true }, h('h3', {}, 'Invite links'), list, told, problem, h('button', {
    class: 'secondary', type: 'button', onclick: () => act(async () => {
      const made = await client.request({ t: 'invite', conv: c.id });
      told.textContent = await copy(made.url, 'Link copied. Anyone with the link can join this room.');
    }),
  }, 'Create link'));

  const row = ({ token, url, uses, used = 0, expires }) => h('li', {},
    h('span', { class: 'member' }, h('span', { class: 'address', title: url }, url), h('span', { class: 'meta' }, `${used} of ${count(uses, 'use')} · Expires ${when(expires)}`)),
    h('button', { class: 'link', type: 'button', onclick: async () => { told.textContent = await copy(url); } }, 'Copy'),
    h('button', { class: 'link danger', type: 'button', onclick: twice(() => act(() => client.request({ t: 'uninvite', conv: c.id, token }))) }, 'Revoke'));

  async function load() {
    const { invitations: all, unreachable = [] } = await client.request({ t: 'invitations', conv: c.id });
    list.replaceChildren(...(all ?? []).map(row));
    el.hidden = false;
    if (unreachable.length > 0) told.textContent = `Links created in ${unreachable.join(', ')} can’t be shown right now. Try again later.`;
  }

  async function act(work) {
    problem.textContent = '';
    try {
      await work();
      await load();
      if (!el.contains(document.activeElement)) el.querySelector('.secondary').focus(); // its row is gone
    } catch (error) {
      problem.textContent = error.message;
    }
  }

  load().catch(() => {});
  return el;
}

/**
 * Returns a sentence that names the inviter and the room. It has the username too, since anyone can pick any name.
 * @param {{room?: string, inviter?: string, inviter_name?: string}} link
 */
export function invitedBy({ room, inviter, inviter_name: name }) {
  if (!inviter) return 'You’ve been invited to a room.';
  return `${name ? `${name} (${inviter})` : inviter} invited you to ${room || 'a room'}.`;
}

// invited asks whether to join the room of a link that was opened. joined is called with the room.
export function invited(client, token, joined) {
  const intro = h('span', {}, invitedBy({}));
  if (hasAccounts) describeLink(`join=${token}`).then((link) => { intro.textContent = invitedBy(link); }, () => {});
  const box = dialog('Join this room?', h('p', {}, intro, ' Its members will see that you joined.'), form('Join', async () => {
    const { id } = client.directory.take(await client.request({ t: 'join', invitation: token }));
    box.close();
    joined(id);
  }));
  box.querySelector('.primary').focus();
}
