// The invite links of a room.

import { copy } from '../shared/clipboard.mjs';
import { h, setText } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { listed } from '../state/items.mjs';
import { twice } from '../dialogs/controls.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Tab } from './details.mjs' */

/** @typedef {{token: string, url: string, uses: number, used?: number, expires: number}} Invitation */

/**
 * Returns the section of the Members tab that creates, copies and revokes links.
 * @param {Client} client
 * @param {Conversation} c
 * @returns {Tab}
 */
export function inviteLinks(client, c) {
  const list = h('ul', { class: 'links' });
  const status = h('p', { class: 'hint', role: 'status' });
  const problem = h('p', { class: 'problem', role: 'alert' });
  const create = h('button', {
    class: 'link',
    type: 'button',
    onclick: () => act(async () => {
      const { url } = await client.request({ t: 'invite', conv: c.id });
      const admission = c.isEncrypted ? ` ${t('They can read messages once a member admits them.')}` : '';
      setText(status, await copy(url, t('Link copied. Anyone with the link can join this room.') + admission));
    }),
  }, t('Create link'));
  const el = h('section', {}, h('header', {}, h('h3', {}, t('Invite links')), create), list, status, problem);

  /** @param {Invitation} invitation */
  function row({ token, url, uses, used = 0, expires }) {
    const revoke = () => act(() => client.request({ t: 'uninvite', conv: c.id, token }));
    return h('li', {},
      h('span', { class: 'member' },
        h('span', { class: 'address', title: url, dir: 'ltr' }, url),
        h('span', { class: 'meta' }, plural(uses, '{used} of {count} use · Expires {date}',
          '{used} of {count} uses · Expires {date}', { used, date: when(expires) }))),
      h('button', { class: 'link', type: 'button', onclick: async () => setText(status, await copy(url)) }, t('Copy')),
      h('button', { class: 'link danger', type: 'button', onclick: twice(revoke) }, t('Revoke')));
  }

  async function load() {
    const { invitations, unreachable = [] } = await client.request({ t: 'invitations', conv: c.id });
    const hadFocus = list.contains(document.activeElement);
    list.replaceChildren(...(invitations ?? []).map(row));
    if (hadFocus) create.focus();
    if (unreachable.length === 0) return;
    const regions = listed(unreachable);
    setText(status, t('Links created in {regions} can’t be shown right now. Try again later.', { regions }));
  }

  /** @param {() => Promise<void>} work */
  async function act(work) {
    setText(problem, '');
    setText(status, '');
    await work().then(load).catch((error) => setText(problem, error.message));
  }

  return {
    el,
    update: () => { el.hidden = !c.isActive; },
    load: () => load().catch(() => {}), // the member list reports what goes wrong
    onEvent: ({ kind, text = '' }) => kind === 'setting' && text.startsWith('revoked ') && load().catch(() => {}),
  };
}
