// The question to someone who opens an invite link.

import { h } from '../shared/dom.mjs';
import { isolate, t } from '../shared/i18n.mjs';
import { describeLink } from '../state/accounts.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { hasAccounts } from '../views/view_signin.mjs';

/**
 * Returns a sentence that names the inviter and the room. It has the username too, since anyone can pick any name.
 * @param {{room?: string, inviter?: string, inviter_name?: string}} link
 */
export function invitedBy({ room, inviter, inviter_name: name }) {
  if (!inviter) return t('You’ve been invited to a room.');
  const values = { name: name ? `${isolate(name)} (${inviter})` : inviter, room: room ?? '' };
  return room ? t('{name} invited you to {room}.', values) : t('{name} invited you to a room.', values);
}

/**
 * Returns the ID of the room that an invitation is for, or '' if it is malformed.
 * @param {string} token
 */
function roomOf(token) {
  const [, encoded] = /^[^~]*~([\w-]{22})~/.exec(token) ?? [];
  const bytes = encoded ? atob(encoded.replaceAll('-', '+').replaceAll('_', '/')) : '';
  const hex = [...bytes].map((byte) => byte.charCodeAt(0).toString(16).padStart(2, '0')).join('');
  return hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}

// invited asks whether to join the room of a link that was opened, unless the user is in it. joined is called with it.
export async function invited(client, token, joined) {
  const conv = roomOf(token);
  const room = conv && await client.directory.find(conv);
  if (room?.member) {
    joined(room.id);
    return;
  }
  const intro = h('span', {}, invitedBy({}));
  const about = h('p', {}, intro, ' ', t('Its members will see that you joined.'));
  const box = dialog(t('Join this room?'), about, form(t('Join'), async () => {
    const { id } = client.directory.take(await client.request({ t: 'join', invitation: token }));
    box.close();
    joined(id);
  }));
  box.querySelector('.primary').focus();
  if (!hasAccounts) return;
  describeLink(`join=${token}`).then((link) => { intro.textContent = invitedBy(link); }, (error) => {
    if (error.field !== 'link' || !box.open) return; // Join may still work
    box.close();
    dialog(t('This link doesn’t work'), h('p', { role: 'alert' }, error.message));
  });
}
