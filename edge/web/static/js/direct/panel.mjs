// The panel of a direct connection, above the composer: its state, its buttons and its files.

import { h, icon, iconButton, setText } from '../shared/dom.mjs';
import { duration } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { peerOf } from '../state/calls.mjs';
import { openSink } from './disk.mjs';
import { FileRow } from './file_row.mjs';
import { describeLink, describeTransfer } from './words.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Link } from './link.mjs' */
/** @import { Links } from './links.mjs' */
/** @import { Incoming, Outgoing } from './transfer.mjs' */

export class Panel {
  #client;
  #title = h('strong', {});
  #rtt = h('span', { class: 'meta net', title: t('Round trip') });
  #hint = h('p', { class: 'hint' });
  #problem = h('p', { class: 'problem', role: 'alert' });
  #list = h('ul', { class: 'link-files', 'aria-label': t('Files') });
  #spoken = h('p', { class: 'sr', role: 'status' });
  #buttons;
  /** @type {Map<Incoming | Outgoing, {row: FileRow, state: string}>} */
  #rows = new Map();
  /** Why the user's last action has failed. */
  #failure = '';
  #isPicking = false;
  /** @type {HTMLElement} */
  el;

  /**
   * @param {Client} client
   * @param {Links} links
   * @param {Link} link
   */
  constructor(client, links, link) {
    this.#client = client;
    this.link = link;
    /** @type {HTMLInputElement} */
    const picker = h('input', { type: 'file', multiple: true, hidden: true });
    picker.addEventListener('change', () => {
      this.#offer([...picker.files ?? []]);
      picker.value = '';
    });
    /** @type {(label: string, className: string, onclick: () => unknown) => HTMLElement} */
    const button = (label, className, onclick) => h('button', { class: className, type: 'button', onclick }, label);
    this.#buttons = {
      decline: button(t('Decline'), 'secondary', () => link.end()),
      accept: button(t('Accept'), 'primary', () => link.join()),
      cancel: button(t('Cancel'), 'secondary', () => link.end()),
      disconnect: button(t('Disconnect'), 'secondary', () => link.end()),
      send: button(t('Send files'), 'primary', () => picker.click()),
      again: button(t('Connect again'), 'secondary', () => links.connect(link.c)),
      close: iconButton('close', t('Close direct connection'), () => links.remove(link)),
    };
    this.el = h('section', { class: 'link-panel', 'aria-label': t('Direct connection'), tabindex: -1 },
      h('div', { class: 'link-head' }, icon('exchange'),
        h('div', { class: 'link-text' }, h('p', {}, this.#title, ' ', this.#rtt), this.#hint, this.#problem),
        h('div', { class: 'link-buttons' }, Object.values(this.#buttons))),
      this.#list, this.#spoken, picker);
    this.#takeDrops();
  }

  update() {
    const { state, route, problem, user, c } = this.link;
    const name = this.#client.profiles.name(user, c.id);
    const { title, hint = '' } = describeLink(this.link, name);
    const focused = this.el.querySelector(':focus');
    if (this.#title.textContent !== title) this.#say(title);
    this.el.dataset.state = state;
    setText(this.#title, title);
    setText(this.#rtt, route && state === 'connected' ? duration(route.rtt) : '');
    setText(this.#hint, hint);
    setText(this.#problem, state === 'incoming' ? problem : this.#failure);
    const { decline, accept, cancel, disconnect, send, again, close } = this.#buttons;
    decline.hidden = accept.hidden = state !== 'incoming';
    cancel.hidden = state !== 'requesting' && state !== 'connecting';
    disconnect.hidden = state !== 'connected' && state !== 'reconnecting';
    send.hidden = state !== 'connected';
    again.hidden = state !== 'ended' || !peerOf(this.#client, c);
    close.hidden = state !== 'ended';
    this.#updateFiles(name);
    if (focused && (focused.hasAttribute('hidden') || !focused.isConnected)) this.el.focus();
  }

  /** @param {string} name of the other person */
  #updateFiles(name) {
    const { transfers } = this.link;
    const files = transfers.list;
    for (const [transfer, { row }] of this.#rows) {
      if (files.includes(transfer)) continue;
      row.el.remove();
      this.#rows.delete(transfer);
    }
    for (const transfer of files) {
      const { row, state } = this.#rows.get(transfer) ?? {
        row: new FileRow(transfer, { accept: (file) => this.#accept(file), forget: () => transfers.forget(transfer) }),
      };
      this.#rows.set(transfer, { row, state: transfer.state });
      row.update(name);
      if (state !== transfer.state) {
        this.#say(t('{file}: {status}', { file: transfer.name, status: describeTransfer(transfer, name) }));
      }
      if (state) continue;
      this.#list.append(row.el);
      this.#list.hidden = false;
      this.#list.scrollTop = this.#list.scrollHeight;
    }
    this.#list.hidden = files.length === 0;
  }

  /**
   * Tells screen readers of a change. They miss what a live region says as it enters the page.
   * @param {string} text
   */
  #say(text) {
    setTimeout(() => setText(this.#spoken, text), 100);
  }

  /** @param {File[]} files */
  #offer(files) {
    this.#attempt(async () => this.link.transfers.offer(files));
  }

  /** @param {Incoming} transfer */
  async #accept(transfer) {
    if (this.#isPicking) return;
    this.#isPicking = true;
    await this.#attempt(async () => {
      const sink = await openSink(transfer.name);
      if (sink) transfer.accept(sink);
    });
    this.#isPicking = false;
  }

  /** @param {() => Promise<void>} work */
  async #attempt(work) {
    this.#failure = await work().then(() => '', ({ message }) => message);
    this.update();
  }

  /** Sends files that are dropped on the panel. They must not reach the conversation, which would upload them. */
  #takeDrops() {
    for (const type of /** @type {const} */ (['dragover', 'drop'])) {
      this.el.addEventListener(type, (event) => {
        const { dataTransfer } = event;
        if (!dataTransfer?.types.includes('Files')) return;
        event.preventDefault();
        event.stopPropagation();
        this.el.closest('.dropping')?.classList.remove('dropping');
        if (this.link.state !== 'connected') dataTransfer.dropEffect = 'none';
        else if (type === 'drop') this.#offer([...dataTransfer.files]);
      });
    }
  }
}
