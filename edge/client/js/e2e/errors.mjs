// Why something can't be done or read, and what to do about it.

const SENTENCES = {
  unsupported: "This server doesn't support end-to-end encryption. Ask your administrator to upgrade it.",
  unsupported_browser: "This browser can't use end-to-end encryption. Update it, and open Parley over HTTPS.",
  not_encrypted: "This conversation isn't end-to-end encrypted.",
  not_set_up: 'Set up encryption first.',
  already_set_up: 'Encryption is already set up. Approve this device from another one, or enter your recovery code.',
  not_ready: "This device isn't approved for encrypted conversations. "
    + 'Set up encryption, approve it from another device, or enter your recovery code.',
  wrong_recovery_code: "That recovery code isn't correct. Check it and try again.",
  former_recovery_code: 'That code belongs to your earlier keys. It has unlocked your older messages on this device. '
    + 'Approve the device, or enter your new code, to send.',
  set_full: 'Your key storage is full. Sign out everywhere to make room, and try again.',
  no_such_device: "That isn't one of your other devices. To remove this device, use another one.",
  not_listed: 'Add NAMES to this room first.',
  conflict: 'A different message was already sent with this key. Send it as a new message.',
  not_admitted: "You haven't been admitted to this encrypted room yet. Ask a member to admit you.",
  in_doubt: "NAMES wouldn't be able to read this message, because they joined through someone who has since been "
    + 'removed or reset their keys. Admit them, or send without them.',
  no_keys: "NAMES can't receive encrypted messages yet. Ask them to open Parley and set up encryption.",
  key_changed: 'The encryption key of NAMES has changed. Compare safety numbers, and then accept the new key.',
  too_large: 'This message is too long. Shorten it and try again.',
  damaged_file: "This file is damaged and can't be decrypted. Ask the sender to send it again.",

  deleted: 'This message was deleted.',
  plain_text: "This message wasn't encrypted, so it may be forged and is hidden. Ask the sender to send it again.",
  no_device: 'To read this message, approve this device from another one, or enter your recovery code.',
  not_recipient: "This message was sent before you were admitted, or to a key that this device doesn't have. "
    + 'Go online on your other devices, or ask the sender to send it again.',
  malformed: "This message is damaged and can't be decrypted. Ask the sender to send it again.",
  mismatch: "This message doesn't match what its sender signed, so it's hidden. Ask the sender to send it again.",
  unknown_device: "This message came from a device that its sender hasn't approved. "
    + "If it doesn't appear soon, ask them to send it again.",
  revoked_device: 'This message came from a device after it was removed. Ask the sender whether they wrote it.',
  not_member: "The sender of this message hasn't been admitted to this conversation. Admit them if they belong here.",
  replay: 'This message is a copy or an older version of another one. You can ignore it.',
  unavailable: "The keys for this message couldn't be loaded. It will appear when you're back online.",
};

/** The sentence of `key_changed` for the recovery code of a current root that the device has left. */
export const UNCONFIRMED_CODE = 'That code belongs to other keys than this device last used. '
  + "Compare your fingerprint with the device where you set them up, confirm that they're yours, and enter it again.";

/** The sentence of `not_admitted` in a room without a member who could admit the user. */
export const NOBODY_ADMITS = 'Nobody is left in this encrypted room who can admit you. Create a new room instead.';

/** The sentence of `no_keys` in a direct conversation with a user who was erased. */
export const ERASED = "NAMES can't receive messages, because their account was erased.";

/** The reason of each sentence that isn't its code's usual one. */
const REASONS = new Map([[UNCONFIRMED_CODE, 'unconfirmed_code'], [NOBODY_ADMITS, 'nobody_admits'], [ERASED, 'erased']]);

/** @typedef {keyof typeof SENTENCES} Code */

export class EncryptionError extends Error {
  name = 'EncryptionError';

  /**
   * @param {Code} code
   * @param {string[]} users whom it is about
   * @param {string} sentence
   */
  constructor(code, users = [], sentence = SENTENCES[code]) {
    super(sentence.replace('NAMES', () => new Intl.ListFormat('en').format(users)));
    this.code = code;
    this.users = users;
    if (REASONS.has(sentence)) this.reason = REASONS.get(sentence);
  }
}

/** @param {unknown} error */
export const codeOf = (error) => /** @type {{code?: string} | undefined} */ (error)?.code;
