// The call buttons of a conversation. They download the rest of calls, and so does the first signal.

import { h, iconButton } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { retryOnReconnect } from '../shared/retry.mjs';
import { peerOf } from '../state/calls.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/**
 * @typedef {object} View
 * @property {(c: Conversation, isVideo: boolean) => void} dial
 * @property {(frame: any) => void} receive
 * @property {() => HTMLElement} settings
 * @property {() => void} stop
 */

export class CallLink {
  #client;
  #create;
  /** @type {Promise<View> | null} */
  #loading = null;
  /** @type {View | null} */
  #view = null;
  el = h('div', { class: 'call-buttons', hidden: true },
    iconButton('phone', t('Start voice call'), () => this.dial(false)),
    iconButton('video', t('Start video call'), () => this.dial(true)),
    iconButton('exchange', t('Connect directly'), () => this.#client.on.connect(), { class: 'connect' }));

  /**
   * @param {Client} client
   * @param {() => Promise<View>} create
   */
  constructor(client, create) {
    this.#client = client;
    this.#create = create;
    client.onFrame('signal', (/** @type {{from: string}} */ frame) => {
      if (frame.from === client.me) return;
      this.load().then((view) => {
        if (client.connection.state !== 'closed') view.receive(frame);
      }, () => {}); // signals are repeated
    });
  }

  /** Downloads the view, once. */
  load() {
    this.#loading ??= this.#create().then((view) => (this.#view = view), (error) => {
      this.#loading = null;
      throw error;
    });
    return this.#loading;
  }

  /**
   * Calls the other member of the open conversation.
   * @param {boolean} isVideo
   */
  dial(isVideo) {
    const c = this.#client.get(this.#client.open);
    this.load().then((view) => view.dial(c, isVideo), (error) => this.#client.on.notice(error.message));
  }

  /** Returns the section of the settings, which fills once the view is there. */
  settings() {
    const el = h('div', {});
    const fill = () => this.load().then((view) => el.replaceChildren(view.settings()), (error) => {
      el.replaceChildren(error.message);
      retryOnReconnect(() => el.isConnected && fill());
    });
    fill();
    return el;
  }

  update() {
    const c = this.#client.get(this.#client.open);
    this.el.hidden = !c || !peerOf(this.#client, c);
  }

  stop() {
    this.#view?.stop();
  }
}
