// The row of one file in a direct connection's panel.

import { h, icon, iconButton, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { Incoming } from './transfer.mjs';
import { describeTransfer } from './words.mjs';

/** @import { Outgoing } from './transfer.mjs' */

export class FileRow {
  #transfer;
  #status = h('p', { class: 'hint' });
  #progress;
  #buttons;
  /** @type {HTMLElement} */
  el;

  /**
   * @param {Incoming | Outgoing} transfer
   * @param {{accept: (transfer: Incoming) => void, forget: () => void}} on
   */
  constructor(transfer, on) {
    const { name } = transfer;
    const incoming = transfer instanceof Incoming ? transfer : null;
    /** @type {(text: string, label: string, className: string, onclick: () => unknown) => HTMLElement} */
    const button = (text, label, className, onclick) => (
      h('button', { class: className, type: 'button', 'aria-label': label, onclick }, text));
    this.#transfer = transfer;
    this.#progress = h('progress', { 'aria-label': name });
    this.#buttons = {
      decline: button(t('Decline'), t('Decline {file}', { file: name }), 'secondary',
        () => transfer.cancel('declined')),
      accept: button(t('Accept'), t('Accept {file}', { file: name }), 'primary',
        () => incoming && on.accept(incoming)),
      cancel: button(t('Cancel'), t('Cancel {file}', { file: name }), 'secondary',
        () => transfer.cancel('canceled')),
      download: button(t('Download'), t('Download {file}', { file: name }), 'secondary',
        () => incoming?.sink?.download?.()),
      forget: iconButton('close', t('Clear {file}', { file: name }), on.forget),
    };
    this.el = h('li', { tabindex: -1 }, icon(incoming ? 'down' : 'up'),
      h('div', { class: 'link-text' }, h('bdi', { dir: 'ltr', lang: '' }, name), this.#status, this.#progress),
      h('div', { class: 'link-buttons' }, Object.values(this.#buttons)));
  }

  /** @param {string} name of the other person */
  update(name) {
    const transfer = this.#transfer;
    const { state, isOpen, written, size, reason } = transfer;
    const incoming = transfer instanceof Incoming ? transfer : null;
    const { decline, accept, cancel, download, forget } = this.#buttons;
    const focused = this.el.querySelector('button:focus');
    setText(this.#status, describeTransfer(transfer, name));
    this.#status.classList.toggle('danger', !['', 'canceled', 'declined'].includes(reason));
    this.#progress.hidden = state !== 'running';
    this.#progress.value = written / (size || 1);
    decline.hidden = accept.hidden = !incoming || state !== 'offered';
    cancel.hidden = !isOpen || !accept.hidden || Boolean(incoming?.hasArrived);
    download.hidden = state !== 'done' || !incoming?.sink?.download;
    forget.hidden = isOpen;
    if (focused?.hasAttribute('hidden')) this.el.focus();
  }
}
