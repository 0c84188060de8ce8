// What an encrypted conversation tells the user about keys: one thing at a time, the most urgent first.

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
  none: ['Set up encryption to read and send messages here.', 'Set up encryption'],
  unapproved: ['Approve this device to read and send messages here.', 'Approve this device'],
  waiting: ['This device is waiting for approval from one of your other devices.', 'Show code'],
  revoked: ['This device is no longer approved. Approve it again to continue.', 'Approve this device'],
  key_changed: ['Your encryption keys were reset. Confirm whether that was you to continue.', 'Review'],
};

/** @type {Record<string, string>} why a member can't read new messages, by their state */
export const ACCESS = {
  pending: 'Waiting to be admitted',
  no_keys: 'Hasn’t set up encryption',
  key_changed: 'Safety number changed',
  no_generation: 'Needs to open Parley',
  erased: 'Account erased',
  unlisted: 'Admitted, but no longer listed',
};

/** @type {Advice} */
export const LOCKED = {
  text: 'Some older messages may have been sent to your earlier keys.',
  action: 'Enter an earlier recovery code',
  opens: 'code',
  isBlocking: false,
};

/** @type {Advice} */
export const MISMATCH = {
  text: 'Parley can’t verify who this conversation is with, so you can’t write here. Tell your administrator.',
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
  /** @type {(users: string[], one: string, many: string) => string} */
  const subject = (users, one, many) => `${listed(users.map(nameOf))} ${users.length === 1 ? one : many}`;
  const [[changed], pending, keyless, absent] = ['key_changed', 'pending', 'no_keys', 'no_generation'].map(having);
  if (changed) {
    const text = `Your safety number with ${nameOf(changed)} changed. Review it before you send more messages.`;
    return { text, action: 'Review', opens: 'person', user: changed, isBlocking: true };
  }
  if (members.some((member) => member.user === me && member.state === 'pending' && !canAdmit(member))) {
    const text = members.some(canAdmit) ? 'You can read and send messages once a member admits you.'
      : 'Nobody is left in this encrypted room who can admit you. Create a new room instead.';
    return { text, isBlocking: true };
  }
  if (pending.length > 0) {
    const text = `${subject(pending, 'is', 'are')} waiting to be admitted, and can’t read messages until then.`;
    return { text, action: 'Review', opens: 'admission', isBlocking: false };
  }
  if (isDirect && having('erased').length > 0) {
    return { text: 'This account was erased, so you can’t send messages here.', isBlocking: true };
  }
  const outcome = isDirect ? 'You can send messages' : 'They can read only what’s sent';
  if (keyless.length > 0) {
    const when = isDirect ? 'once they have' : 'after they do and a member admits them';
    const text = `${subject(keyless, 'hasn’t', 'haven’t')} set up encryption yet. ${outcome} ${when}.`;
    return { text, isBlocking: isDirect };
  }
  if (absent.length > 0) {
    const text = `${subject(absent, 'needs', 'need')} to open Parley to update their keys. ${outcome} after that.`;
    return { text, isBlocking: isDirect };
  }
  return null;
}
