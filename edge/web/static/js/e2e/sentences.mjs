// The library's sentences in the user's language. The library words them in English and knows no catalogs, so they are
// chosen again here, by their code. A test checks that the English is the same.

import { list, plural, t } from '../shared/i18n.mjs';
import { EncryptionError } from './protocol.mjs';

/** @import { Code } from '../../../../client/js/e2e/errors.mjs' */

/** @typedef {string | ((count: number, names: string) => string)} Sentence a function if it is about some users */

/** @type {Record<string, string>} by the code of a message's warning */
export const WARNINGS = {
  former_key: t('Signed with a key that the sender has since replaced.'),
  unverified_key: t('Signed with a key that this device has never accepted, so someone else may have written it.'),
  revoked_device: t('Sent from a device that was removed, so someone else may have written it.'),
  repeated: t('This is a copy of something that this device received earlier, not a new message.'),
};

/** @type {Record<Code, Sentence>} */
const BY_CODE = {
  unsupported: t("This server doesn't support end-to-end encryption. Ask your administrator to upgrade it."),
  unsupported_browser: t("This browser can't use end-to-end encryption. Update it, and open Parley over HTTPS."),
  not_encrypted: t("This conversation isn't end-to-end encrypted."),
  not_set_up: t('Set up encryption first.'),
  already_set_up: t('Encryption is already set up. Approve this device from another one, or enter your recovery code.'),
  not_ready: t("This device isn't approved for encrypted conversations. "
    + 'Set up encryption, approve it from another device, or enter your recovery code.'),
  wrong_recovery_code: t("That recovery code isn't correct. Check it and try again."),
  former_recovery_code: t('That code belongs to your earlier keys. It has unlocked your older messages on this device. '
    + 'Approve the device, or enter your new code, to send.'),
  set_full: t('Your key storage is full. Sign out everywhere to make room, and try again.'),
  no_such_device: t("That isn't one of your other devices. To remove this device, use another one."),
  not_listed: (count, names) => plural(count,
    'Add {names} to this room first.',
    'Add {names} to this room first.', { names }),
  conflict: t('A different message was already sent with this key. Send it as a new message.'),
  not_admitted: t("You haven't been admitted to this encrypted room yet. Ask a member to admit you."),
  in_doubt: (count, names) => plural(count,
    "{names} wouldn't be able to read this message, because they joined through someone who has since been "
      + 'removed or reset their keys. Admit them, or send without them.',
    "{names} wouldn't be able to read this message, because they joined through someone who has since been "
      + 'removed or reset their keys. Admit them, or send without them.', { names }),
  no_keys: (count, names) => plural(count,
    "{names} can't receive encrypted messages yet. Ask them to open Parley and set up encryption.",
    "{names} can't receive encrypted messages yet. Ask them to open Parley and set up encryption.", { names }),
  key_changed: (count, names) => plural(count,
    'The encryption key of {names} has changed. Compare safety numbers, and then accept the new key.',
    'The encryption key of {names} has changed. Compare safety numbers, and then accept the new key.', { names }),
  too_large: t('This message is too long. Shorten it and try again.'),
  damaged_file: t("This file is damaged and can't be decrypted. Ask the sender to send it again."),

  deleted: t('This message was deleted.'),
  plain_text: t("This message wasn't encrypted, so it may be forged and is hidden. Ask the sender to send it again."),
  no_device: t('To read this message, approve this device from another one, or enter your recovery code.'),
  not_recipient: t("This message was sent before you were admitted, or to a key that this device doesn't have. "
    + 'Go online on your other devices, or ask the sender to send it again.'),
  malformed: t("This message is damaged and can't be decrypted. Ask the sender to send it again."),
  mismatch: t("This message doesn't match what its sender signed, so it's hidden. Ask the sender to send it again."),
  unknown_device: t("This message came from a device that its sender hasn't approved. "
    + "If it doesn't appear soon, ask them to send it again."),
  revoked_device: t('This message came from a device after it was removed. Ask the sender whether they wrote it.'),
  not_member: t("The sender of this message hasn't been admitted to this conversation. "
    + 'Admit them if they belong here.'),
  replay: t('This message is a copy or an older version of another one. You can ignore it.'),
  unavailable: t("The keys for this message couldn't be loaded. It will appear when you're back online."),
};

/** @type {Record<string, Sentence>} */
const BY_REASON = {
  unconfirmed_code: t('That code belongs to other keys than this device last used. Compare your fingerprint with '
    + "the device where you set them up, confirm that they're yours, and enter it again."),
  nobody_admits: t('Nobody is left in this encrypted room who can admit you. Create a new room instead.'),
  erased: (_, name) => t("{name} can't receive messages, because their account was erased.", { name }),
};

/**
 * Returns the sentence for an error of the library, or for an unreadable message. An unknown case keeps its English.
 * @param {{code: string, reason?: string, message: string, users: string[]}} failure
 */
export function sentenceOf({ code, reason, message, users }) {
  const sentence = (reason ? BY_REASON[reason] : BY_CODE[/** @type {Code} */ (code)]) ?? message;
  return typeof sentence === 'function' ? sentence(users.length, list(users)) : sentence;
}

/**
 * Throws an error again, with a translated message if it is the library's.
 * @param {unknown} error
 * @returns {never}
 */
export function throwTranslated(error) {
  if (error instanceof EncryptionError) error.message = sentenceOf(error);
  throw error;
}

/**
 * Returns an object of the library whose methods fail with translated messages, so that any view can show them.
 * @template {object} T
 * @param {T} api
 * @returns {T}
 */
export const withTranslatedErrors = (api) => new Proxy(api, {
  get(target, name) {
    const member = Reflect.get(target, name);
    if (typeof member !== 'function') return member;

    return (/** @type {unknown[]} */ ...args) => {
      try {
        const result = member.apply(target, args);
        return result instanceof Promise ? result.catch(throwTranslated) : result;
      } catch (error) {
        return throwTranslated(error);
      }
    };
  },
});
