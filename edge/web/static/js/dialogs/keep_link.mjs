// The choice, in the question before a removal or a ban, to keep the invite link that the member joined with.

import { t } from '../shared/i18n.mjs';
import { toggle } from './controls.mjs';

/** @import { Conversation } from '../state/conversation.mjs' */

/**
 * Returns a checkbox, and the options of the request, which follow it. A public room keeps its links anyway, and so
 * has no checkbox.
 * @param {Conversation} c
 * @returns {{el: HTMLElement | false, options: {keepInvitations: boolean}}}
 */
export function keepLinkChoice(c) {
  const options = { keepInvitations: false };
  const hint = t('Otherwise, any link they used is revoked, so they can’t return under another name.');
  const el = !c.isPublic
    && toggle(t('Keep the invite link they joined with'), hint, false, (isOn) => { options.keepInvitations = isOn; });
  return { el, options };
}
