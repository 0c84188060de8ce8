// The dialog that invites people: it creates a link to a room, and the room too if there is none yet.

import { copy } from '../shared/clipboard.mjs';
import { h } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { plural, t, tAs } from '../shared/i18n.mjs';
import { uuid } from '../shared/random.mjs';
import { call } from '../state/accounts.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field, select } from '../dialogs/controls.mjs';
import { button } from './forms.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * Opens the dialog, or rejects with a sentence for the user.
 * @param {string} token
 * @param {Client} client
 * @param {(id: string) => void} onOpen opens a conversation
 */
export async function invitePeople(token, client, onOpen) {
  const { can_invite: admitsNewcomers, admin } = await call('GET', '/v1/account', { token });
  if (document.querySelector('dialog')) return; // a double click
  const rooms = client.list().filter((c) => c.member && !c.direct);
  const labelOf = (/** @type {any} */ c) =>
    (c.isEncrypted ? t('{room} (encrypted)', { room: client.title(c) }) : client.title(c));
  const room = select(t('Room'), '', [...rooms.map((c) => [c.id, labelOf(c)]), ['', t('New room…')]]);
  if (rooms.some(({ id }) => id === client.open)) room.input.value = client.open;
  const isFirst = admin && rooms.length === 0; // it is where the team meets
  const name = field(t('Room name'), isFirst ? t('This room is public, and every new user joins it.') : '', {
    value: rooms.length === 0 && tAs('room', 'General'), dir: 'auto', autocapitalize: 'sentences', maxlength: 64,
    pattern: '.*\\S.*', required: true,
  });
  const showName = () => { name.el.hidden = name.input.disabled = room.input.value !== ''; };
  room.input.addEventListener('change', showName);
  showName();

  const key = uuid(); // so that a retry creates no second room
  const choice = form(t('Create invite link'), async () => {
    const fields = { kind: 'room', name: name.input.value.trim(), members: [], key, public: isFirst || undefined };
    const conv = room.input.value || await client.create(/** @type {any} */ (fields));
    if (isFirst) await call('POST', '/v1/admin/default-rooms/set', { token, body: { room: conv, default: true } });
    const invitation = await client.request({ t: 'invite', conv });
    onOpen(conv);
    choice.replaceWith(linkOf(invitation));
    box.querySelector('.primary').focus();
  }, rooms.length > 0 && room.el, name.el);
  const box = dialog(t('Invite people'), h('p', {}, admitsNewcomers
    ? t('Anyone with the link can create an account and join the room.')
    : t('Your link works only for people who have an account. To invite someone new, ask an administrator.')),
  choice);
  (rooms.length > 0 ? room : name).input.focus();
}

/**
 * @param {{url: string, uses: number, expires: number}} invitation
 * @returns {HTMLElement}
 */
function linkOf({ url, uses, expires }) {
  const hint = plural(uses, '{count} use · Expires {when}. You can revoke it in the room’s Members tab.',
    '{count} uses · Expires {when}. You can revoke it in the room’s Members tab.', { when: when(expires) });
  const link = field(t('Invite link'), hint, {
    value: url, readonly: true, dir: 'ltr', onfocus: () => link.input.select(),
  });
  const status = h('p', { class: 'hint', role: 'status' });
  const copyLink = async () => { status.textContent = await copy(url, t('Link copied.')); };
  return h('div', { class: 'invitations' }, link.el, status, button(t('Copy link'), copyLink, 'primary'));
}
