// The choice, in the question before a ban or a deactivation, to keep the invite links that the user joined with.

import { toggle } from '../dialogs/controls.mjs';

/**
 * Returns a checkbox, and the fields of the command, which follow it.
 * @param {string} hint says which links the command revokes otherwise
 * @returns {{el: HTMLElement, fields: {keep_invitations?: true}}}
 */
export function keepLinkChoice(hint) {
  /** @type {{keep_invitations?: true}} */
  const fields = {};
  const el = toggle('Keep the invite link they joined with', hint, false, (isOn) => {
    fields.keep_invitations = isOn || undefined;
  });
  return { el, fields };
}
