// The details panel is open while the address names one of its tabs. On a phone, Back closes it.

import { detailsAddress, detailsIn, format as addressOf, parse as parseAddress } from '../shared/address.mjs';
import { showError } from '../views/view_toasts.mjs';
import { push, replace } from './navigation.mjs';
import { parts } from './parts.mjs';

/** @import { Shell } from './shell.mjs' */

export class DetailsLink {
  /** @type {import('../panel/details.mjs').Details | null} once it is downloaded */
  view = null;
  #shell;
  #isRequested = false;
  /** Going back takes a moment, and a double click must do it once. */
  #isClosing = false;

  /** @param {Shell} shell */
  constructor(shell) {
    this.#shell = shell;
  }

  /** @param {string} tab */
  open = (tab) => {
    const { client, conversation } = this.#shell;
    const address = detailsAddress(client.open, tab);
    if (parseAddress(location.hash).thread || detailsIn(location.hash)) {
      const { within, details = history.state?.thread } = history.state ?? {};
      replace({ within, details }, address);
    } else push({ within: true, details: true }, address);
    conversation.thread.show(null, null);
    client.on.changed();
  };

  close = () => {
    const { client } = this.#shell;
    if (this.#isClosing) return;
    this.#isClosing = Boolean(history.state?.details);
    if (this.#isClosing) history.back();
    else replace(history.state, addressOf(client.open));
    client.on.changed();
  };

  /** @param {string} tab */
  toggle = (tab) => (detailsIn(location.hash)?.tab === tab ? this.close() : this.open(tab));

  onPopState() {
    const wasClosing = this.#isClosing;
    this.#isClosing = false;
    if (wasClosing && detailsIn(location.hash)) this.close(); // they were open before a thread, too
  }

  load() {
    const { client, conversation, navigation } = this.#shell;
    if (this.#isRequested) return;
    this.#isRequested = true;
    parts.details().then(({ Details }) => {
      this.view = new Details(client, conversation.el, { go: navigation.go, close: this.close, left: navigation.close });
      client.on.changed();
    }, (error) => {
      this.#isRequested = false;
      if (!detailsIn(location.hash)) return;
      showError(error);
      replace({ within: history.state?.within }, addressOf(client.open));
    });
  }

  update() {
    if (detailsIn(location.hash)) this.load();
    this.view?.update();
  }
}
