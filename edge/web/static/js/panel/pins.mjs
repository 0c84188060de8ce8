// The Pins tab: the pinned messages of a conversation. Each leads to its place.

import { h, Rows } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { idOf } from '../state/log.mjs';
import { excerpt } from '../state/search.mjs';
import { row } from '../views/view_search.mjs';
import { placeholder } from './parts.mjs';

/** @import { MakeTab } from './details.mjs' */

/** @type {MakeTab} */
export function pinsTab(client, c, on) {
  const who = c.direct ? 'You can' : 'Room owners can';
  const none = placeholder('No pinned messages', `${who} pin a message from its menu, to keep it easy to find.`);
  const offline = placeholder('You’re offline', 'Pinned messages will load when you’re back online.');
  const list = h('ul', { class: 'pinned', 'aria-label': 'Pinned messages' });
  const unpin = (/** @type {string} */ id) => client.pins.change(c, id, false)
    .catch((error) => client.on.notice(error.message));
  const rows = new Rows(list, {
    face: (/** @type {any} */ event) => ({
      key: idOf(event),
      id: idOf(event),
      conv: c.id,
      from: event.from,
      name: client.profiles.name(event.from, c.id),
      picture: client.profiles.of(event.from).picture,
      at: when(event.ts),
      parts: excerpt({ event }),
      warning: event.warning,
      written: event.written,
      stop: true,
      canUnpin: client.pins.may(c),
    }),
    make: (/** @type {any} */ face) => {
      const li = row(face, on.go);
      const label = `Unpin message from ${face.name}`;
      const props = { class: 'link', type: 'button', 'aria-label': label, onclick: () => unpin(face.id) };
      if (face.canUnpin) li.append(h('button', props, 'Unpin'));
      return li;
    },
  });
  return {
    el: h('div', {}, list, none, offline),
    update() {
      const isOnline = client.connection.state === 'online';
      rows.update(c.pins);
      list.hidden = c.pins.length === 0;
      none.hidden = c.pins.length > 0 || !isOnline;
      offline.hidden = c.pins.length > 0 || isOnline;
    },
  };
}
