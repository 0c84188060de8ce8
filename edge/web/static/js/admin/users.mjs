// The console's list of people, and the commands about one of them.

import { copy } from '../shared/clipboard.mjs';
import { h } from '../shared/dom.mjs';
import { regionClass } from '../shared/format.mjs';
import { hasRegions } from '../state/settings.mjs';
import { field, select } from '../dialogs/controls.mjs';
import { hasAccounts } from '../views/view_signin.mjs';
import { confirm } from './confirm.mjs';
import { bytes, exactTime, number } from './english.mjs';
import { exportUser } from './export.mjs';
import { keepLinkChoice } from './keep_link.mjs';
import { Listing, table } from './listing.mjs';
import { actionMenu, counted, group, moment, searchLink, tag } from './parts.mjs';
import { userIdentity, userSource } from './sources.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */
/** @import { User } from './sources.mjs' */

/** @typedef {(changes: Partial<User>) => void} OnChange */

/** @type {Section} */
export const usersSection = {
  id: 'users',
  title: 'Users',
  icon: 'people',
  about: 'Everyone with an account.',
  render(admin, search) {
    /** @type {Listing<User>} */
    const list = new Listing({
      ...search,
      ...userSource(admin),
      layout: table('Users', [
        ['Name', (u) => userIdentity(admin, u)],
        ['Role', (u) => group(u.administrator && tag('Administrator', 'good'),
          u.deactivated ? tag('Deactivated', 'bad') : !u.administrator && 'Member')],
        hasRegions() && ['Home region', ({ home }) => h('span', { class: regionClass(home) }, home)],
        ['Last seen', (u) => (u.online ? 'Online' : u.last_seen && moment(u.last_seen))],
        ['Bots', (u) => u.bots > 0 && searchLink('bots', `${u.user}:`, number(u.bots)), 'numeric'],
        ['Storage', (u) => u.storage_bytes !== undefined && bytes(u.storage_bytes), 'numeric'],
        ['', (u) => menuOf(admin, u, (changes) => list.change(u, changes))],
      ]),
    });
    return list.el;
  },
};

/**
 * @param {Admin} admin
 * @param {User} u
 * @param {OnChange} onChange
 */
function menuOf(admin, u, onChange) {
  const { user, administrator, deactivated } = u;
  const isOther = user !== admin.client.me; // nobody can lock themselves out
  const roleLabel = administrator ? 'Remove administrator role…' : 'Make administrator…';
  return actionMenu(admin, user, [
    isOther && (administrator || !deactivated) && ['shield', roleLabel, () => changeRole(admin, u, onChange)],
    hasAccounts && !deactivated && ['send', 'Send password reset…', () => sendReset(admin, user)],
    hasAccounts && !deactivated && !administrator && ['link', 'Create reset link…', () => createResetLink(admin, user)],
    hasRegions() && ['globe', 'Change home region…', () => move(admin, u, onChange)],
    ['download', 'Export data…', () => exportUser(admin, user)],
    isOther && !deactivated && ['lock', 'Sign out everywhere…', () => signOut(admin, user, onChange)],
    deactivated && ['refresh', 'Reactivate…', () => reactivate(admin, user, onChange)],
    isOther && !deactivated && ['ban', 'Deactivate…', () => deactivate(admin, user, onChange), 'danger'],
    isOther && ['trash', 'Erase…', () => erase(admin, user, onChange), 'danger'],
  ]);
}

/**
 * @param {Admin} admin
 * @param {User} u
 * @param {OnChange} onChange
 */
function changeRole(admin, { user, administrator }, onChange) {
  confirm(admin, {
    title: administrator ? `Remove ${user}’s administrator role?` : `Make ${user} an administrator?`,
    body: [administrator
      ? 'They’ll lose access to the admin console, and keep their account and rooms.'
      : 'They’ll be able to do everything in this console, including erasing users and deleting rooms.'],
    label: administrator ? 'Remove role' : 'Make administrator',
    async run() {
      const result = await admin.send(administrator ? 'demote' : 'promote', { user });
      onChange({ administrator: !administrator });
      return { ...result, message: `${user} is ${administrator ? 'no longer' : 'now'} an administrator.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {string} user
 */
function sendReset(admin, user) {
  confirm(admin, {
    title: `Send ${user} a password reset?`,
    body: ['The link goes to their confirmed email address. Their current password works until they use it.'],
    label: 'Send email',
    async run() {
      await admin.send('users/send-reset', { user });
      return { message: `A reset link was sent to ${user}.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {string} user
 */
function createResetLink(admin, user) {
  confirm(admin, {
    title: `Create a reset link for ${user}?`,
    body: ['Anyone with the link can take over the account, so make sure that the request came from its owner.',
      'Using the link removes their password and passkeys, and signs them out everywhere.'],
    label: 'Create link',
    async run() {
      const { url, expires } = await admin.send('reset-link', { user });
      const hint = `It works once, until ${exactTime(Date.parse(expires))}. It won’t be shown again.`;
      const link = field('Reset link', hint, { value: url, readonly: true, onfocus: () => link.input.select() });
      const run = async () => {
        const hasFailed = await copy(url, '') !== ''; // its own sentence is translated
        if (hasFailed) throw new Error('Couldn’t copy. Allow clipboard access in your browser and try again.');
        return { message: 'Link copied.' };
      };
      return { next: { title: `Reset link for ${user}`, body: [link.el], label: 'Copy link', run } };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {User} u
 * @param {OnChange} onChange
 */
async function move(admin, { user, home }, onChange) {
  /** @type {{regions: {region: string, error?: string}[]}} */
  const { regions } = await admin.read('regions');
  const others = regions.filter(({ region, error }) => region !== home && !error);
  if (others.length === 0) throw new Error('No other region is available.');
  const to = select('New home region', `Currently ${home}.`, others.map(({ region }) => [region, region]));
  confirm(admin, {
    title: `Move ${user}`,
    body: ['Their conversations and bots move with them, and their devices reconnect. This can take a few minutes.',
      to.el],
    label: 'Move',
    async run() {
      const region = to.input.value;
      await admin.send('users/move', { user, to: region });
      onChange({ home: region });
      return { message: `${user} was moved to ${region}.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {string} user
 * @param {OnChange} onChange
 */
function signOut(admin, user, onChange) {
  confirm(admin, {
    title: `Sign ${user} out everywhere?`,
    body: ['They’ll need to sign in again on every device, and to give their bots new tokens.',
      'Their invite links and email digests end. Their password and passkeys keep working.'],
    label: 'Sign out',
    async run() {
      const result = await admin.send('revoke', { user });
      onChange({ online: false });
      return { ...result, message: `${user} was signed out.` };
    },
  });
}

/**
 * Asks whether to lock a user out.
 * @param {Admin} admin
 * @param {string} user
 * @param {OnChange} [onChange]
 */
export function deactivate(admin, user, onChange) {
  const link = keepLinkChoice('Otherwise, any link they used is revoked, so they can’t return under another name.');
  confirm(admin, {
    title: `Deactivate ${user}?`,
    body: ['They’ll be signed out and can’t sign in until you reactivate them. Their messages and files stay.',
      'Their bots and invitations are revoked, and they stop owning their rooms. Reactivation doesn’t restore these.',
      link.el],
    label: 'Deactivate',
    isDestructive: true,
    async run() {
      const result = await admin.send('deactivate', { user, ...link.fields });
      onChange?.({ deactivated: true, online: false, bots: 0 });
      return { ...result, message: `${user} was deactivated.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {string} user
 * @param {OnChange} onChange
 */
function reactivate(admin, user, onChange) {
  confirm(admin, {
    title: `Reactivate ${user}?`,
    body: ['They’ll be able to sign in again and return to their conversations.'],
    label: 'Reactivate',
    async run() {
      const result = await admin.send('reactivate', { user });
      onChange({ deactivated: false });
      return { ...result, message: `${user} was reactivated.` };
    },
  });
}

/**
 * @param {Admin} admin
 * @param {string} user
 * @param {OnChange} onChange
 */
function erase(admin, user, onChange) {
  const total = h('p', { role: 'status' }, 'Counting their messages…');
  admin.send('erase', { user, only_count: true }).then(
    ({ events, error }) => `${error ? 'At least ' : ''}${counted(events, 'message')} will be deleted.`,
    () => 'Their messages couldn’t be counted.',
  ).then((text) => total.replaceChildren(h('strong', {}, text)));
  confirm(admin, {
    title: `Erase ${user}?`,
    body: ['This deactivates the account, and permanently deletes its messages, files, profile, password and passkeys, '
      + 'along with its bots’ messages. It can’t be undone.', total],
    label: 'Erase user',
    isDestructive: true,
    typed: user,
    async run() {
      const { error, pending } = await admin.send('erase', { user });
      onChange({ deactivated: true, online: false, bots: 0 });
      if (error) throw new Error(`Some of their content hasn’t been erased yet. Try again later. (${error})`);
      onChange({ name: '', administrator: false, storage_bytes: undefined });
      return { message: `${user} was erased.`, pending };
    },
  });
}
