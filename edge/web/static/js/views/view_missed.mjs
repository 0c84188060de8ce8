// The bar at the top of a conversation that leads to unseen messages above the screen.

import { h, icon, iconButton, setText } from '../shared/dom.mjs';
import { few } from '../shared/format.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { calls } from '../shared/mentions.mjs';
import { keepUncovered } from './view_toasts.mjs';

/** @import { Conversation } from '../state/conversation.mjs' */

const MANY = 99; // the number whose plural form a minimum such as "1+" takes

export class MissedView {
  /** @param {{jump: () => void, dismiss: () => void}} on */
  constructor({ jump, dismiss }) {
    this.text = h('span', {});
    this.mention = h('span', { class: 'dot called', 'aria-hidden': 'true' }, '@');
    this.bar = h('div', { class: 'missed', hidden: true },
      h('button', { type: 'button', title: t('Jump to the first unread message'), onclick: jump },
        icon('up'), this.text, this.mention),
      iconButton('close', t('Mark as read'), dismiss));
    keepUncovered(this.bar);
    this.status = h('p', { class: 'sr', role: 'status' }); // a region that appears with its text isn't read out
  }

  /**
   * @param {Conversation} c
   * @param {string} me
   */
  update(c, me) {
    const missed = c.member ? c.reading.missed : [];
    this.bar.hidden = missed.length === 0;
    if (this.bar.hidden) {
      setText(this.status, '');
      return;
    }
    const count = few(missed.length, c.reading.hasUnknown);
    const amount = count.endsWith('+') ? MANY : missed.length;
    const isLate = missed.some(({ delayed }) => delayed);
    const text = isLate
      ? plural(amount, '{count} earlier message arrived', '{count} earlier messages arrived', { count })
      : plural(amount, '{count} new message above', '{count} new messages above', { count });
    this.mention.hidden = !missed.some((event) => c.counter?.calls(event, me) ?? calls(event, me));
    setText(this.text, text);
    const withMention = isLate
      ? plural(amount, '{count} earlier message arrived. You were mentioned.',
        '{count} earlier messages arrived. You were mentioned.', { count })
      : plural(amount, '{count} new message above. You were mentioned.',
        '{count} new messages above. You were mentioned.', { count });
    setText(this.status, this.mention.hidden ? text : withMention);
  }
}
