// The buttons at the top and bottom of the sidebar's list that lead to badges outside its view.

import { h, icon } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

export class OverflowView {
  #scroller;
  #buttons;

  /** @param {HTMLElement} scroller the list */
  constructor(scroller) {
    this.#scroller = scroller;
    // Only for the pointer: the keyboard and screen readers have Alt+Shift and the arrow keys.
    this.#buttons = ['above', 'below'].map((side, i) => h('button', {
      class: `overflow ${side}`,
      type: 'button',
      tabindex: -1,
      hidden: true,
      'aria-label': side === 'above' ? t('More unread above') : t('More unread below'),
      onclick: () => this.#nearestBadges()[i]?.scrollIntoView({ block: 'center' }),
    }, icon('down'), t('More unread')));
    this.el = h('div', { class: 'convs-area' }, scroller, this.#buttons);
    scroller.addEventListener('scroll', () => this.update(), { passive: true });
    new ResizeObserver(() => this.update()).observe(scroller);
  }

  update() {
    for (const [i, badge] of this.#nearestBadges().entries()) this.#buttons[i].hidden = !badge;
  }

  /** Returns the last badge above the view, and the first one below it. */
  #nearestBadges() {
    const badges = [...this.#scroller.querySelectorAll('.conv .number')];
    if (badges.length === 0) return [undefined, undefined]; // without forcing a layout
    const view = this.#scroller.getBoundingClientRect();
    return [
      badges.findLast((badge) => badge.getBoundingClientRect().bottom < view.top),
      badges.find((badge) => badge.getBoundingClientRect().top > view.bottom),
    ];
  }
}
