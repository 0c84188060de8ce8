// The dialog that shows what still gives access to an account after all of its devices were signed out.

import { h, loadStyles } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { list, plural, t } from '../shared/i18n.mjs';
import { ownBots } from '../panel/bots.mjs';
import { describeAccess, renewToken } from '../panel/integrations.mjs';
import { confirm } from '../panel/parts.mjs';
import { call } from '../state/accounts.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { actionRow } from '../dialogs/controls.mjs';

/** @import { Bot } from '../panel/bots.mjs' */
/** @import { Client } from '../state/client.mjs' */

/**
 * @typedef {object} Account from GET /v1/account
 * @property {boolean} [built_in]
 * @property {boolean} [admin]
 * @property {boolean} [password]
 * @property {string} [email]
 * @property {{name: string}[]} [passkeys]
 */

await loadStyles(new URL('../panel/panel.css', import.meta.url)); // for a bot's new token

/**
 * Opens the dialog, or rejects with a sentence for the user.
 * @param {Client} client
 * @param {object} options
 * @param {string} options.token
 * @param {boolean} options.isAfterSignOut all other devices have just been signed out
 * @param {false | (() => Promise<unknown>)} options.onAccount opens the dialog for built-in accounts, if they are on
 */
export async function reviewAccess(client, { token, isAfterSignOut, onAccount }) {
  /** @type {[Account, Bot[]]} */
  const [account, bots] = await Promise.all([onAccount ? call('GET', '/v1/account', { token }) : {}, ownBots(client)]);
  const intro = isAfterSignOut
    ? t('Your other devices were signed out, and your invite links no longer work. '
      + 'If you get email digests, enter your address again in your notification settings.')
    : t('Changing your password or signing out everywhere signs out your other devices, suspends your bots, '
      + 'and ends your invite links and email digests.');
  const signInHint = `${describeSignIn(account)} ${t('Remove anything that you don’t recognize.')}`;
  const manageEncryption = async () => (await client.encrypted.load()).screens.manage();
  dialog(t('Review access'), h('p', {}, intro),
    bots.length > 0 && botSection(client, bots),
    section(t('Check what remains'),
      onAccount && account.built_in && actionRow(t('Manage sign-in'), signInHint, onAccount),
      client.encrypted.isAvailable
        && actionRow(t('Manage encryption'), t('Approved devices keep their encryption keys.'), manageEncryption),
      h('p', { class: 'hint' }, t('People who were added to your rooms are still members.')),
      account.admin
        && h('p', { class: 'hint' }, t('The audit log shows what was done with your administrator role.'))));
}

/**
 * Returns a sentence that lists the ways into a built-in account.
 * @param {Account} account
 */
function describeSignIn({ password, passkeys = [], email }) {
  const values = { email: email ?? '', passkeys: list(passkeys.map(({ name }) => t('“{name}”', { name }))) };
  if (passkeys.length === 0) {
    if (password && email) return t('You can sign in with your password or a reset link sent to {email}.', values);
    if (password) return t('You can sign in with your password.');
    return email ? t('You can sign in with a reset link sent to {email}.', values) : '';
  }
  if (password && email) {
    return plural(passkeys.length,
      'You can sign in with your password, the passkey {passkeys}, or a reset link sent to {email}.',
      'You can sign in with your password, the passkeys {passkeys}, or a reset link sent to {email}.', values);
  }
  if (password) {
    return plural(passkeys.length, 'You can sign in with your password or the passkey {passkeys}.',
      'You can sign in with your password or the passkeys {passkeys}.', values);
  }
  if (email) {
    return plural(passkeys.length, 'You can sign in with the passkey {passkeys} or a reset link sent to {email}.',
      'You can sign in with the passkeys {passkeys} or a reset link sent to {email}.', values);
  }
  return plural(passkeys.length, 'You can sign in with the passkey {passkeys}.',
    'You can sign in with the passkeys {passkeys}.', values);
}

/**
 * @param {string} title
 * @param {...(Node | false | undefined)} body
 * @returns {HTMLElement}
 */
function section(title, ...body) {
  return h('section', { class: 'setting', 'aria-label': title }, h('h3', {}, title), ...body);
}

/**
 * @param {Client} client
 * @param {Bot[]} bots
 */
function botSection(client, bots) {
  const advice = t('Suspended bots keep their rooms. '
    + 'Give a new token to those that you recognize, and delete the rest.');
  return section(t('Your webhooks and bots'),
    bots.some((bot) => bot.suspended) && h('p', { class: 'hint' }, advice),
    h('ul', { class: 'links' }, bots.map((bot) => botRow(client, bot))));
}

/**
 * @param {Client} client
 * @param {Bot} bot
 * @returns {HTMLElement}
 */
function botRow(client, bot) {
  /** @type {(label: string, spoken: string, style: string, onclick: () => void) => HTMLElement} */
  const action = (label, spoken, style, onclick) =>
    h('button', { class: style, type: 'button', 'aria-label': spoken, onclick }, label);
  const renew = () => renewToken(client, bot, (renewed) => row.replaceWith(botRow(client, renewed)));
  const remove = () => confirm(t('Delete {name}?', { name: bot.name }),
    [t('It will leave its rooms. This can’t be undone.')], t('Delete'),
    () => client.request({ t: 'remove_bot', name: bot.name }).then(() => row.remove()));
  const row = h('li', {},
    h('span', { class: 'member' }, h('bdi', {}, bot.name),
      h('span', { class: 'meta' }, `${describeAccess(bot)} · ${t('Created {when}', { when: when(bot.created) })}`)),
    bot.suspended && action(t('New token'), t('New token: {name}', { name: bot.name }), 'link', renew),
    action(t('Delete'), t('Delete: {name}', { name: bot.name }), 'link danger', remove));
  return row;
}
