// The Files tab: the files of a conversation, each with the way to its message.

import { h, icon, iconButton, Rows, setText } from '../shared/dom.mjs';
import { bytes, when } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { mediaKind } from '../shared/media.mjs';
import { idOf } from '../state/log.mjs';
import { open, picture, shownName } from '../views/view_files.mjs';
import { remarks } from '../views/view_text.mjs';
import { FileList } from './file_list.mjs';
import { listEnd, placeholder, searchField } from './parts.mjs';

/** @import { MakeTab } from './details.mjs' */
/** @import { File, Message } from './file_list.mjs' */

const SHORTFALLS = {
  '': '',
  off: t('Search is turned off, so only the files in loaded messages are listed.'),
  incomplete: t('Some files may be missing. We’ll keep trying.'),
};

/** @type {MakeTab} */
export function filesTab(client, c, on) {
  const files = new FileList(client, c);
  const { lookup } = files;
  const url = (/** @type {string} */ conv, /** @type {File} */ file) => client.files.source(conv, file);
  const search = searchField(t('Search files'), () => {
    lookup.search(search.value.trim());
    client.on.changed();
  });
  const none = placeholder(t('No files yet'), t('Files and images that are shared here will appear in this list.'));
  const list = h('ul', { class: 'members shared-files', 'aria-label': t('Files') });
  const end = listEnd(lookup);

  /** @param {{file: File, id: string, sender: string, at: string, warning: Message['warning']}} face */
  function row({ file, id, sender, at, warning }) {
    const name = shownName(file.name);
    const problem = h('span', { class: 'problem', role: 'alert' });
    const onclick = () => {
      setText(problem, '');
      open(url(c.id, file), name).catch((error) => setText(problem, error.message));
    };
    const isPicture = mediaKind(file.type) === 'image' && file.width && file.height;
    return h('li', {},
      isPicture ? picture(c.id, file, url) : h('span', { class: 'tile' }, icon('file')),
      h('span', { class: 'member' },
        h('button', { class: 'name', type: 'button', onclick }, h('bdi', { lang: '' }, name)),
        h('span', { class: 'meta' }, h('span', {}, bytes(file.size), ' · ', h('bdi', {}, sender), ' · ', at)),
        remarks({ warning }),
        problem),
      iconButton('thread', t('Show {file} in the conversation', { file: name }), () => on.go(c.id, id)));
  }

  const rows = new Rows(list, {
    face: (/** @type {{file: File, message: Message}} */ { file, message }) => ({
      key: `${idOf(message)} ${file.id}`,
      file,
      id: idOf(message),
      sender: client.profiles.name(message.from, c.id),
      at: when(message.ts),
      warning: message.warning,
    }),
    make: row,
  });
  return {
    el: h('div', {}, search, list, none, end.el),
    update() {
      const { entries, shortfall } = files;
      const isEmpty = entries.length === 0;
      rows.update(entries);
      list.hidden = isEmpty;
      none.hidden = !isEmpty || Boolean(lookup.query || lookup.isLoading || lookup.error || shortfall);
      end.update({ isEmpty, note: SHORTFALLS[shortfall] || (isEmpty && lookup.query ? t('No files found') : '') });
    },
    load: () => lookup.refresh(),
    onEvent: (event) => files.onEvent(event),
  };
}
