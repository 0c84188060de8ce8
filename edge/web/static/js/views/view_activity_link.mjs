// The sidebar's link to the user's activity, with the number of unread entries. It downloads the view on first use,
// which then takes the place of the conversations.

import { h, icon, setText } from '../shared/dom.mjs';
import { few } from '../shared/format.mjs';
import { plural, t } from '../shared/i18n.mjs';

/** @import { Client } from '../state/client.mjs' */

/** @typedef {(conv: string, message: string | null, thread?: string) => Promise<void>} Go shows a message */
/** @typedef {{el: HTMLElement, start: () => void, focus: () => void, update: () => void}} View */

export class ActivityLink {
  #client;
  #load;
  #go;
  /** @type {View | null} */
  #view = null;
  #badge = h('span', { class: 'dot number', 'aria-hidden': 'true' });
  #button = h('button', { class: 'side-link', type: 'button', onclick: () => this.open() },
    icon('inbox'), h('span', { class: 'side-link-title' }, t('Activity')), ' ', this.#badge);
  el = h('div', { class: 'side-links' }, this.#button);

  /**
   * @param {Client} client
   * @param {() => Promise<{ActivityView: new (client: Client, go: Go, onClose: () => void) => View}>} load
   * @param {Go} go
   */
  constructor(client, load, go) {
    this.#client = client;
    this.#load = load;
    this.#go = go;
  }

  get isOpen() {
    return Boolean(this.#view?.el.isConnected);
  }

  /** Shows the view, with the focus. Where it fills the screen, the browser's Back closes it. */
  async open() {
    try {
      const { ActivityView } = await this.#load();
      this.#view ??= new ActivityView(this.#client, this.#go, () => this.#leave());
    } catch (error) {
      this.#client.on.notice(/** @type {Error} */ (error).message);
      return;
    }
    if (!this.isOpen) {
      if (this.#fillsScreen) history.pushState({ activity: true }, '');
      this.el.after(this.#view.el);
      this.#view.start();
    }
    this.#view.focus();
  }

  get #fillsScreen() {
    return this.el.parentElement.offsetWidth === document.body.offsetWidth;
  }

  /** Closes the view if the user has gone back to before it was opened. */
  onPopState() {
    if (this.isOpen && this.#fillsScreen && !history.state?.activity) this.#leave();
  }

  #leave() {
    if (history.state?.activity) history.back();
    this.close();
    this.#button.focus();
  }

  close() {
    this.#view?.el.remove();
    this.#client.activity.show(null);
  }

  focus() {
    this.#view?.focus();
  }

  update() {
    const { count, more } = this.#client.activity.unread;
    const number = few(count, more);
    this.#badge.hidden = !number;
    setText(this.#badge, number);
    this.#button.classList.toggle('unread', count > 0);
    this.#button.ariaLabel = number
      ? plural(count, 'Activity, {count} unread', 'Activity, {count} unread', { count: number }) : null;
    if (this.isOpen) this.#view?.update();
  }
}
