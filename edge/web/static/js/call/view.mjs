// Calls in the page. It shows the view that fits the call's state, and says how a call has ended.

import { invitationsOf } from '../peer/invitations.mjs';
import { h, loadStyles } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { ActiveView } from './active.mjs';
import { IncomingView } from './incoming.mjs';
import { outcomeOf, Phone } from './phone.mjs';
import { settingsForm } from './settings.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Call } from './call.mjs' */

await loadStyles(new URL('call.css', import.meta.url));

export class CallView {
  #client;
  #open;
  #phone;
  /** @type {IncomingView | ActiveView | null} */
  #shown = null;
  /** @type {HTMLElement | null} says how the last call has ended */
  #toast = null;
  /** @type {HTMLDialogElement | null} says why the last call failed */
  #failure = null;
  #stopped = new AbortController();

  /**
   * @param {Client} client
   * @param {(conv: string) => void} open shows a conversation
   */
  constructor(client, open) {
    this.#client = client;
    this.#open = open;
    this.#phone = new Phone(client, navigator.mediaDevices, {
      changed: () => this.#update(),
      ended: (call) => this.#onEnded(call),
    });
    const { signal } = this.#stopped;
    signal.addEventListener('abort', client.onChange(() => this.#shown?.update())); // names arrive later
    window.addEventListener('pagehide', () => this.#leave(), { signal });
  }

  /**
   * @param {Conversation} c
   * @param {boolean} isVideo
   */
  dial(c, isVideo) {
    if (this.#shown instanceof ActiveView && this.#phone.call?.c === c) this.#shown.expand(true);
    else this.#phone.dial(c, isVideo);
  }

  /** @param {any} frame a `signal` */
  receive(frame) {
    if (!this.#stopped.signal.aborted) invitationsOf(this.#client).receive(frame);
  }

  settings() {
    return settingsForm(this.#client.store, (kind) => {
      const { call } = this.#phone;
      if (kind === 'speaker' && this.#shown instanceof ActiveView) this.#shown.useSpeaker();
      else if (kind !== 'speaker' && call?.devices.isOn(kind)) call.turn(kind, true);
    });
  }

  /** Ends the call, because the user signs out. */
  stop() {
    this.#stopped.abort();
    this.#leave();
  }

  /** Ends the call. An incoming one keeps ringing on the user's other devices. */
  #leave() {
    const { call } = this.#phone;
    if (call?.invitation?.state === 'ringing') call.invitation.dismiss();
    else call?.hangUp();
  }

  #update() {
    const { call } = this.#phone;
    if (!call) return;
    const isIncoming = call.state === 'incoming';
    if (this.#shown instanceof (isIncoming ? IncomingView : ActiveView)) {
      this.#shown.update();
      return;
    }
    this.#shown?.remove();
    this.#toast?.remove();
    this.#failure?.close();
    const open = () => this.#open(call.c.id);
    const settings = () => dialog(t('Call settings'), this.settings());
    this.#shown = isIncoming
      ? new IncomingView(this.#client, call)
      : new ActiveView(this.#client, call, { open, settings });
  }

  /** @param {Call} call */
  #onEnded(call) {
    this.#shown?.remove();
    this.#shown = null;
    const { text, isFailure } = outcomeOf(call, this.#client.profiles.name(call.user, call.c.id));
    if (!text || this.#stopped.signal.aborted) return;
    if (!isFailure) {
      this.#toast = this.#client.on.notice(text);
      return;
    }
    const box = dialog(t('Call failed'), h('p', { id: 'call-failure' }, text),
      h('button', { class: 'primary', type: 'button', autofocus: true, onclick: () => box.close() }, t('OK')));
    box.setAttribute('aria-describedby', 'call-failure');
    this.#failure = box;
  }
}
