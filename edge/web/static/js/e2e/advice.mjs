// What an encrypted conversation tells the user about keys: one thing at a time, the most urgent first.

import { plural, t } from '../shared/i18n.mjs';
import { listed } from '../state/items.mjs';

/** @import { Member } from './roster.mjs' */

/**
 * @typedef {object} Advice
 * @property {string} text
 * @property {boolean} isBlocking whether it takes the place of the composer
 * @property {string} [action] the label of a button
 * @property {'device' | 'person' | 'admission' | 'code'} [opens] what the button leads to
 * @property {string} [user]
 */

/** @type {Record<string, [string, string]>} by the status of this device, or `key_changed` while it must ask */
const DEVICE = {
  none: [t('Set up encryption to read and send messages here.'), t('Set up encryption')],
  unapproved: [t('Approve this device to read and send messages here.'), t('Approve this device')],
  waiting: [t('This device is waiting for approval from one of your other devices.'), t('Show code')],
  revoked: [t('This device is no longer approved. Approve it again to continue.'), t('Approve this device')],
  key_changed: [t('Your encryption keys were reset. Confirm whether that was you to continue.'), t('Review')],
};

/** @type {Record<string, string>} why a member can't read new messages, by their state */
export const ACCESS = {
  pending: t('Waiting to be admitted'),
  no_keys: t('Hasn’t set up encryption'),
  key_changed: t('Safety number changed'),
  no_generation: t('Needs to open Parley'),
  erased: t('Account erased'),
  unlisted: t('Admitted, but no longer listed'),
};

/** @type {Advice} */
export const LOCKED = {
  text: t('Some older messages may have been sent to your earlier keys.'),
  action: t('Enter an earlier recovery code'),
  opens: 'code',
  isBlocking: false,
};

/** @type {Advice} */
export const MISMATCH = {
  text: t('Parley can’t verify who this conversation is with, so you can’t write here. Tell your administrator.'),
  isBlocking: true,
};

/**
 * Reports whether a room's records admit a member, who can then write and admit others. That includes a member who is
 * pending only because whoever added them is gone.
 * @param {Member} member
 */
export const canAdmit = ({ state, addedBy }) => state !== 'erased'
  && (Boolean(addedBy) || !['pending', 'no_keys', 'unlisted'].includes(state));

/**
 * @param {string} status of this device
 * @param {Member[]} members
 * @param {{me: string, isDirect: boolean, nameOf: (user: string) => string}} context
 * @returns {Advice | null}
 */
export function adviceFor(status, members, { me, isDirect, nameOf }) {
  if (DEVICE[status]) return { text: DEVICE[status][0], action: DEVICE[status][1], opens: 'device', isBlocking: true };
  const having = (/** @type {string} */ state) => members.filter((m) => m.state === state && m.user !== me)
    .map(({ user }) => user);
  const namesOf = (/** @type {string[]} */ users) => listed(users.map(nameOf));
  const [[changed], pending, keyless, absent] = ['key_changed', 'pending', 'no_keys', 'no_generation'].map(having);
  if (changed) {
    const text = t('Your safety number with {name} changed. Review it before you send more messages.',
      { name: nameOf(changed) });
    return { text, action: t('Review'), opens: 'person', user: changed, isBlocking: true };
  }
  if (members.some((member) => member.user === me && member.state === 'pending' && !canAdmit(member))) {
    const text = members.some(canAdmit) ? t('You can read and send messages once a member admits you.')
      : t('Nobody is left in this encrypted room who can admit you. Create a new room instead.');
    return { text, isBlocking: true };
  }
  if (pending.length > 0) {
    const text = plural(pending.length,
      '{names} is waiting to be admitted, and can’t read messages until then.',
      '{names} are waiting to be admitted, and can’t read messages until then.', { names: namesOf(pending) });
    return { text, action: t('Review'), opens: 'admission', isBlocking: false };
  }
  if (isDirect && having('erased').length > 0) {
    return { text: t('This account was erased, so you can’t send messages here.'), isBlocking: true };
  }
  if (keyless.length > 0) {
    const names = namesOf(keyless);
    const text = isDirect
      ? t('{name} hasn’t set up encryption yet. You can send messages once they have.', { name: names })
      : plural(keyless.length,
        '{names} hasn’t set up encryption yet. They can read only what’s sent after they do and a member admits them.',
        '{names} haven’t set up encryption yet. They can read only what’s sent after they do and a member admits them.',
        { names });
    return { text, isBlocking: isDirect };
  }
  if (absent.length > 0) {
    const names = namesOf(absent);
    const text = isDirect
      ? t('{name} needs to open Parley to update their keys. You can send messages after that.', { name: names })
      : plural(absent.length,
        '{names} needs to open Parley to update their keys. They can read only what’s sent after that.',
        '{names} need to open Parley to update their keys. They can read only what’s sent after that.', { names });
    return { text, isBlocking: isDirect };
  }
  return null;
}
