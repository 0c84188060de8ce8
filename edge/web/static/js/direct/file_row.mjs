// The row of one file in a direct connection's panel.

import { h, icon, iconButton, setText } from '../shared/dom.mjs';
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
    /** @type {(label: string, className: string, onclick: () => unknown) => HTMLElement} */
    const button = (label, className, onclick) => (
      h('button', { class: className, type: 'button', 'aria-label': `${label} ${name}`, onclick }, label));
    this.#transfer = transfer;
    this.#progress = h('progress', { 'aria-label': name });
    this.#buttons = {
      decline: button('Decline', 'secondary', () => transfer.cancel('declined')),
      accept: button('Accept', 'primary', () => incoming && on.accept(incoming)),
      cancel: button('Cancel', 'secondary', () => transfer.cancel('canceled')),
      download: button('Download', 'secondary', () => incoming?.sink?.download?.()),
      forget: iconButton('close', `Clear ${name}`, on.forget),
    };
    this.el = h('li', { tabindex: -1 }, icon(incoming ? 'down' : 'up'),
      h('div', { class: 'link-text' }, h('bdi', { dir: 'ltr' }, name), this.#status, this.#progress),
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
