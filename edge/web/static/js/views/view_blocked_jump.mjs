// The bar above a composer that says that a linked message is unavailable, and leads to it once it is back.

import { h, iconButton, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

/** @import { BlockedJump } from '../state/blocked_jump.mjs' */

/** @typedef {{blockedJump: BlockedJump | null}} Owner a conversation or a thread */

export class BlockedJumpView {
  /** @type {Owner} */
  #owner = { blockedJump: null };
  #text = h('span', { role: 'status' });
  #jump;
  #dismiss;

  /**
   * @param {HTMLElement} scroller takes the focus when the buttons disappear
   * @param {(id: string) => void} onJump
   */
  constructor(scroller, onJump) {
    const close = () => {
      this.#owner.blockedJump = null;
      this.update(this.#owner);
      scroller.focus({ preventScroll: true });
    };
    const jump = () => {
      const { blockedJump } = this.#owner;
      close();
      if (blockedJump) onJump(blockedJump.id);
    };

    this.#jump = h('button', { class: 'link', type: 'button', hidden: true, onclick: jump }, t('Jump to message'));
    this.#dismiss = iconButton('close', t('Dismiss'), close, { hidden: true });
    this.el = h('div', { class: 'blocked-jump' }, this.#text, this.#jump, this.#dismiss);
  }

  /** @param {Owner} owner */
  update(owner) {
    const { blockedJump } = owner;
    this.#owner = owner;
    blockedJump?.retryMissing();

    const text = blockedJump?.isReady
      ? t('That message is available again.')
      : t('That message is temporarily unavailable.');
    setText(this.#text, blockedJump ? text : '');
    this.el.classList.toggle('shown', Boolean(blockedJump));
    this.#jump.hidden = !blockedJump?.isReady;
    this.#dismiss.hidden = !blockedJump;
  }
}
