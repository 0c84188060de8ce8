// What takes the place of the message field where a member can't post, and says why.

import { h, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

export class ReadOnlyView {
  /** @type {Conversation | null} */
  #conversation = null;
  #client;
  #reason = h('span', {});
  #unarchive;
  #resolve = h('button', { class: 'link', type: 'button', onclick: () => this.#conversation?.obstacle?.run() });

  /**
   * @param {Client} client
   * @param {() => void} onEscape
   */
  constructor(client, onEscape) {
    this.#client = client;
    const unarchive = () => this.#conversation && client.rooms.configure(this.#conversation, { archived: false })
      .catch((error) => client.on.notice(error.message));
    this.#unarchive = h('button', { class: 'link', type: 'button', onclick: unarchive }, t('Unarchive'));
    const onkeydown = (/** @type {KeyboardEvent} */ { key }) => key === 'Escape' && onEscape();
    /** @type {HTMLElement} It takes the focus whenever the field would. */
    this.el = h('p', { class: 'read-only', role: 'status', tabindex: -1, hidden: true, onkeydown },
      this.#reason, ' ', this.#unarchive, this.#resolve);
  }

  /** @param {Conversation} c */
  show(c) {
    this.#conversation = c;
    const { profiles, me } = this.#client;
    const other = c.other(me)?.user;
    if (other) profiles.freshen(other);
    const gone = other && profiles.of(other).deactivated
      && t('{name}’s account is deactivated.', { name: profiles.name(other) });
    this.el.hidden = !c.member || (c.canPost && !gone);
    this.#unarchive.hidden = !(c.isArchived && c.isOwned);
    const archived = t('This room is archived. You can read and search it, but not post.');
    const reason = c.obstacle?.text ?? (c.isArchived ? archived : t('Only owners can post in this room.'));
    this.#resolve.hidden = !c.obstacle?.action;
    setText(this.#resolve, c.obstacle?.action ?? '');
    if (!this.el.hidden) setText(this.#reason, gone || reason);
  }
}
