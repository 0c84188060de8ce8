// Ways out of trouble with the user's own keys, outside the steps of the setup.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Keyring } from './keyring.mjs' */

/** @returns {{input: HTMLInputElement, el: HTMLElement}} */
export const codeField = () => field(t('Recovery code'), t('32 letters and numbers. Dashes and case don’t matter.'),
  { required: true, autofocus: true, dir: 'ltr' });

/**
 * Returns the form that ends all sessions. Unlike the one in the settings, it keeps this device's keys.
 * @param {() => Promise<void>} signOut
 * @param {...HTMLElement} content
 * @returns {HTMLElement}
 */
export const signOutForm = (signOut, ...content) => form(t('Sign out everywhere'), signOut, ...content,
  h('p', { class: 'hint' }, t('This device keeps its keys, but your drafts and unsent messages will be lost. '
    + 'If someone may know your password, also change it.')));

/** @param {() => Promise<void>} signOut */
export function explainFullStorage(signOut) {
  dialog(t('Your key storage is full'), signOutForm(signOut,
    h('p', {}, t('This can happen after many sign-ins, or if someone else is using your account. Sign out everywhere '
      + 'to make room. Then sign in on this device, and try again.'))));
}

/**
 * Asks for the code of keys that were reset, which unlocks the messages that were sent to them.
 * @param {Client} client
 * @param {Keyring} keyring
 */
export function enterEarlierCode(client, keyring) {
  const code = codeField();
  const box = dialog(t('Enter an earlier recovery code'), form(t('Unlock messages'), async () => {
    await keyring.noting(keyring.e2e.recover(code.input.value));
    box.close();
    client.on.notice(t('Recovery code accepted'));
  }, h('p', {}, t('Messages from before your keys were reset need the recovery code that you had then.')), code.el));
}
