// The people who are banned from a room, for its owners.

import { h, Rows } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { Lookup } from '../state/lookup.mjs';
import { listEnd } from './parts.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Tab } from './details.mjs' */

/** @typedef {{user: string, by: string, ts: number}} Ban */

/**
 * Returns the section of the Members tab that lists bans. It is hidden while there are none.
 * @param {Client} client
 * @param {Conversation} c
 * @returns {Tab}
 */
export function bans(client, c) {
  /** @type {Lookup<Ban>} */
  const lookup = new Lookup(client, async (_, after) => {
    const page = await client.request({ t: 'bans', conv: c.id, after }).catch((error) => {
      if (error.code !== 'lost') throw error; // the member list reports that
      return { bans: [] };
    });
    return { results: page.bans, next: page.more ? page.bans.at(-1).user : undefined };
  });
  const unban = (/** @type {string} */ user) => client.request({ t: 'unban', conv: c.id, user })
    .catch((error) => client.on.notice(error.message));
  const list = h('ul', { class: 'links' });
  const rows = new Rows(list, {
    face: (/** @type {Ban} */ { user, by, ts }) => (
      { key: user, owner: by === '@admin' ? '' : client.profiles.name(by), at: when(ts) }),
    make: (/** @type {{key: string, owner: string, at: string}} */ { key: user, owner, at }) => h('li', {},
      h('span', { class: 'member' },
        h('strong', {}, user), h('span', { class: 'meta' }, owner
          ? t('By {name} · {date}', { name: owner, date: at })
          : t('By an administrator · {date}', { date: at }))),
      owner && h('button', {
        class: 'link', type: 'button', 'aria-label': t('Unban {name}', { name: user }), onclick: () => unban(user),
      }, t('Unban'))),
  });
  const end = listEnd(lookup);
  const el = h('section', {}, h('h3', {}, t('Banned')), list, end.el);
  const load = () => lookup.query !== null && c.isOwned && lookup.reload();
  return {
    el,
    update() {
      lookup.search(c.isOwned ? '' : null);
      el.hidden = lookup.results.length === 0 && !lookup.error;
      rows.update(lookup.results);
      end.update({ isEmpty: false });
    },
    load,
    onEvent: ({ kind }) => kind === 'setting' && load(),
  };
}
