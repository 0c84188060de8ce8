// The user's devices: their list, approving and removing one, and signing out of this one.

import { h, Rows, setText } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { plural, rich, t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { deviceLabel } from '../shared/device_label.mjs';
import { betaNote, button, codeBlock, confirmed } from './parts.mjs';
import { inListOrder, removeDevice } from './removal.mjs';
import { enterEarlierCode } from './rescue.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Keyring } from './keyring.mjs' */
/** @import { Encryption } from './protocol.mjs' */

/**
 * @typedef {object} Device
 * @property {string} id
 * @property {string} name
 * @property {number} ts
 * @property {boolean} [current]
 * @property {boolean} [revoked]
 * @property {boolean} [signedOut]
 * @property {string} [code] while it waits for approval
 */

/**
 * Shows the list of devices, with those that wait for approval.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {() => void} onReset
 */
export function manageDevices(client, keyring, onReset) {
  const { e2e } = keyring;
  const remove = (/** @type {Device} */ device) => removeDevice(keyring, device)
    .catch((error) => client.on.notice(error.message));
  const row = {
    face: (/** @type {Device} */ device) => ({ key: device.id, device }),
    make: (/** @type {{device: Device}} */ { device }) => {
      const { ts, current, revoked, signedOut, code } = device;
      const name = deviceLabel(device.name);
      const isRemoved = revoked && !signedOut;
      const action = code ? button(t('Review'), () => reviewRequest(client, keyring, device))
        : button(t('Remove'), () => remove(device), 'link danger');
      action.setAttribute('aria-label', code ? t('Review {name}', { name }) : t('Remove {name}', { name }));
      return h('li', {},
        h('span', { class: 'member' }, h('strong', {}, h('bdi', {}, name)),
          h('span', { class: 'meta' },
            code ? t('Waiting for approval') : t('Added {dateOrTime}', { dateOrTime: when(ts) }))),
        current || isRemoved ? h('span', { class: 'hint' }, isRemoved ? t('Removed') : t('This device')) : action);
    },
  };
  const [list, pastList] = [t('Devices'), t('Signed-out devices')]
    .map((label) => h('ul', { class: 'members', 'aria-label': label }));
  const [rows, pastRows] = [new Rows(list, row), new Rows(pastList, row)];
  const summary = h('summary', {});
  const past = h('details', { class: 'e2e-past' }, summary,
    h('p', { class: 'hint' },
      t('These devices said that they deleted their keys. Remove any that you don’t recognize.')),
    pastList);
  const advice = h('p', { class: 'hint' }, t('If a device was removed and you didn’t do it, reset your keys.'));
  const reset = () => {
    box.close();
    onReset();
  };
  const box = dialog(t('Encryption'),
    h('p', {}, t('These devices can read your encrypted conversations until you remove them. '
      + 'Remove any that you no longer use.')),
    list,
    past,
    advice,
    h('p', { class: 'hint' }, t('To add a device, sign in on it and open an encrypted conversation.')),
    ownFingerprint(client, e2e),
    evictionNote(),
    e2e.hasFormerKeys && h('p', { class: 'hint' }, t('Can’t read older messages?'), ' ',
      button(t('Enter an earlier recovery code'), () => enterEarlierCode(client, keyring))),
    h('p', { class: 'hint' }, t('Recovery code lost or exposed?'), ' ', button(t('Reset your keys'), reset)),
    betaNote());
  const update = () => {
    if (e2e.status !== 'ready') box.close();
    const devices = inListOrder(e2e.devices());
    const signedOut = devices.filter((device) => device.signedOut);
    rows.update([...e2e.requests(), ...devices.filter((device) => !signedOut.includes(device))]);
    pastRows.update(signedOut);
    past.hidden = signedOut.length === 0;
    setText(summary, plural(signedOut.length, '{count} signed-out device', '{count} signed-out devices'));
    advice.hidden = !devices.some((device) => device.revoked && !device.signedOut);
  };
  update();
  box.addEventListener('close', client.onChange(update));
}

/**
 * Returns the fingerprint that the user's other devices ask about after a reset.
 * @param {Client} client
 * @param {Encryption} e2e
 */
function ownFingerprint({ me, on }, e2e) {
  const el = h('section', { class: 'e2e-step' });
  e2e.person(me).then(({ fingerprint }) => el.append(
    h('p', {}, h('strong', {}, t('Your key fingerprint.'), ' '),
      t('After a reset, your other devices ask you to compare it.')),
    codeBlock(fingerprint, t('Key fingerprint')),
  ), (error) => on.notice(error.message));
  return el;
}

/** Returns a note that appears if the browser hasn't promised to keep the keys. */
function evictionNote() {
  const el = h('p', { class: 'hint', hidden: true }, t('This browser may delete its keys when it’s low on space, or '
    + 'after a week without a visit. Keep your recovery code.'));
  navigator.storage?.persisted?.().then((isPersisted) => { el.hidden = isPersisted; }, () => {});
  return el;
}

/**
 * Asks whether to approve a new device.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Device} request
 */
export function reviewRequest(client, keyring, { id, name, code = '' }) {
  const { e2e } = keyring;
  /** @type {(work: Promise<unknown>, outcome: string) => Promise<void>} */
  const decide = async (work, outcome) => {
    await keyring.noting(work);
    box.close();
    client.on.notice(outcome);
  };
  const rejected = t('Device rejected. If it wasn’t yours, secure your account.');
  const reject = form(t('Reject'), () => decide(e2e.revoke(id), rejected));
  reject.querySelector('button').className = 'secondary danger';
  const box = dialog(t('Approve a new device?'),
    h('p', {}, rich('{device} is asking to read all of your encrypted conversations. '
      + 'Approve it only if it’s in front of you and shows the same code:',
    { device: h('strong', {}, h('bdi', {}, deviceLabel(name))) })),
    codeBlock(code, t('Verification code')),
    h('div', { class: 'e2e-actions end' },
      reject, form(t('Codes match, approve'), () => decide(e2e.approve(id), t('Device approved')))));
  box.addEventListener('close', client.onChange(() => e2e.requests().some((other) => other.id === id) || box.close()));
}

/**
 * Resolves with whether the user wants to sign out, although that destroys this device's keys.
 * @param {Encryption} e2e
 * @param {boolean} isEverywhere
 */
export async function confirmSignOut(e2e, isEverywhere) {
  const wouldLose = await e2e.wouldLoseKeys().catch(() => true);
  const isReady = e2e.status === 'ready';
  const isLast = isReady
    && !e2e.devices().some(({ current, revoked, signedOut }) => !current && !revoked && !signedOut);
  if (e2e.keyChanged || (wouldLose && !isLast)) {
    const remedy = isReady ? t('To keep them, close this and stay online for a minute.')
      : t('To keep them, close this and approve this device first.');
    return confirmed(t('Sign out and delete your keys?'), [
      t('This device may have the only keys to your earlier messages. Signing out here deletes them.'),
      e2e.keyChanged ? t('To keep them, close this and select Review at the top of the page.') : remedy,
    ], t('Delete keys and sign out'));
  }
  if (!isReady) return true;
  const recovery = isEverywhere
    ? t('To read encrypted messages here again, you’ll need your recovery code, or another device that still has '
      + 'its keys and is signed in again.')
    : t('To read encrypted messages here again, you’ll need your recovery code, or another device that still has '
      + 'its keys.');
  return confirmed(isLast ? t('Sign out of your only device?') : t('Sign out and delete your keys?'), [
    t('Signing out deletes the encryption keys on this device.'),
    isLast
      ? t('You’ll need your recovery code to read your encrypted messages again. Without it, they’re lost for good.')
      : recovery,
  ], t('Delete keys and sign out'));
}
