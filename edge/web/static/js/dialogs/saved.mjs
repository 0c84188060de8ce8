// The messages that the user has saved for later, the latest saved first.

import { h, iconButton, Rows, setText } from '../shared/dom.mjs';
import { UNAVAILABLE_MESSAGE } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { faceOf, row } from '../views/view_search.mjs';

/** @import { Client } from '../state/client.mjs' */

/** @typedef {{conv: string, ref: string}} Bookmark */

const PAGE = 20; // messages

/**
 * @param {Client} client
 * @param {(conv: string, message: string, thread?: string) => void} go
 */
export function savedMessages(client, go) {
  let shown = PAGE;
  const list = h('ul', { class: 'saved-list', 'aria-label': t('Saved messages'), tabindex: -1 });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const status = h('p', { class: 'hint', role: 'status' });
  const more = h('button', { class: 'link', type: 'button', onclick: () => update(shown += PAGE) }, t('Show more'));
  const open = (/** @type {Parameters<typeof go>} */ ...place) => {
    box.close();
    go(...place);
  };
  const remove = (/** @type {Bookmark} */ bookmark) => {
    setText(problem, '');
    list.focus(); // the button is about to go
    client.notify.change({ ...bookmark, saved: false }).catch(({ message }) => setText(problem, message));
  };
  const rows = new Rows(list, {
    face(/** @type {Bookmark} */ bookmark) {
      const event = client.quotes.get(bookmark.conv, bookmark.ref);
      const pending = client.quotes.isUnavailable(bookmark.conv, bookmark.ref) ? UNAVAILABLE_MESSAGE : t('Loading…');
      const absence = event === null ? t('This message is no longer available.') : pending;
      const message = event ? { ...faceOf(client, bookmark.conv, { event }, true), stop: true } : { absence };
      return { ...message, key: bookmark.conv + bookmark.ref, bookmark };
    },
    make(/** @type {any} */ face) {
      const li = face.absence ? h('li', {}, h('p', { class: 'hint' }, face.absence)) : row(face, open);
      li.append(iconButton('close', t('Remove from saved'), () => remove(face.bookmark)));
      return li;
    },
  });
  const update = (count = shown) => {
    const { saved } = client.notify;
    const isOnline = client.connection.state === 'online';
    rows.update(saved.slice(-count).reverse());
    more.hidden = saved.length <= count;
    setText(status, saved.length === 0 ? t('Nothing saved. Choose “Save for later” in a message’s menu.')
      : isOnline ? '' : t('Saved messages will load when you’re back online.'));
  };
  update();
  const box = dialog(t('Saved messages'), problem, list, status, more);
  box.classList.add('wide');
  return { box, update };
}
