// The Pins tab: the pinned messages of a conversation. Each leads to its place.

import { h, Rows, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { faceOf, row } from '../views/view_search.mjs';
import { placeholder } from './parts.mjs';

/** @import { MakeTab } from './details.mjs' */

/**
 * Says why the list isn't complete, or returns an empty string.
 * @param {import('../state/conversation.mjs').Conversation} c
 */
function describeMissing({ pins, skippedPins, pinsRetry }) {
  if (pinsRetry.isNeeded) {
    return pins.length > 0
      ? t('Some pinned messages are temporarily unavailable. We’ll keep trying.')
      : t('Pinned messages are temporarily unavailable. We’ll keep trying.');
  }
  return pins.length === 0 && !skippedPins ? t('Loading…') : '';
}

/** @type {MakeTab} */
export function pinsTab(client, c, on) {
  const none = placeholder(t('No pinned messages'), client.pins.may(c)
    ? t('You can pin a message from its menu, to keep it easy to find.')
    : t('Room owners can pin a message from its menu, to keep it easy to find.'));
  const offline = placeholder(t('You’re offline'), t('Pinned messages will load when you’re back online.'));
  const list = h('ul', { class: 'pinned', 'aria-label': t('Pinned messages') });
  const status = h('p', { class: 'hint', role: 'status' });
  const unpin = (/** @type {string} */ id) => client.pins.change(c, id, false)
    .catch((error) => client.on.notice(error.message));
  const rows = new Rows(list, {
    face: (/** @type {any} */ event) => ({
      ...faceOf(client, c.id, { event }),
      stop: true,
      canUnpin: client.pins.may(c),
    }),
    make: (/** @type {any} */ face) => {
      const li = row(face, on.go);
      const label = t('Unpin message from {name}', { name: face.name });
      const props = { class: 'link', type: 'button', 'aria-label': label, onclick: () => unpin(face.id) };
      if (face.canUnpin) li.append(h('button', props, t('Unpin')));
      return li;
    },
  });
  return {
    el: h('div', {}, list, none, offline, h('div', { class: 'list-end' }, status)),
    update() {
      const isOnline = client.connection.state === 'online';
      const missing = isOnline ? describeMissing(c) : '';
      client.pins.retryMissing(c);

      setText(status, missing);
      rows.update(c.pins);
      list.hidden = c.pins.length === 0;
      none.hidden = c.pins.length > 0 || !isOnline || missing !== '';
      offline.hidden = c.pins.length > 0 || isOnline;
    },
  };
}
