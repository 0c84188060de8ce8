// An incoming call: its dialog, its ringtone and its notification.

import { h, iconButton, setText } from '../shared/dom.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { listShown } from '../state/push.mjs';
import * as settings from '../state/settings.mjs';
import { allowed, notify } from '../views/alerts.mjs';
import { isLooking } from '../views/attention.mjs';
import { callIcon, portrait } from './parts.mjs';
import { NO_RINGTONE } from './settings.mjs';
import { play } from './tones.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Call } from './call.mjs' */

const NOTIFY_FOR = 60_000; // ms after which any page closes the notification, in case this one is gone

export class IncomingView {
  #client;
  #call;
  #portrait;
  #name = h('h2', { id: 'caller', dir: 'auto', tabindex: -1 });
  #problem = h('p', { id: 'call-problem', class: 'problem', role: 'alert' });
  #ringing = new AbortController();
  /** @type {HTMLDialogElement} */
  #el;

  /**
   * Opens the dialog. The focus isn't on a button, so that a user who is typing doesn't answer by accident.
   * A redial leaves the page usable and the focus where it is, or a caller could lock the user out.
   * @param {Client} client
   * @param {Call} call
   */
  constructor(client, call) {
    this.#client = client;
    this.#call = call;
    this.#portrait = portrait(client, call.user);
    const what = call.isVideo ? t('Incoming video call') : t('Incoming voice call');
    const ignore = () => call.invitation?.dismiss();
    this.#el = h('dialog', { class: 'incoming', role: 'alertdialog', 'aria-labelledby': 'call-kind caller' },
      this.#portrait.el,
      this.#name,
      h('p', { id: 'call-kind', class: 'hint' }, what),
      this.#problem,
      h('div', { class: 'answers' },
        answer('hangUp', tAs('call', 'Decline'), 'end', () => call.hangUp()),
        call.isVideo && answer('videoOff', t('Audio only'), '', () => call.join(false)),
        answer(call.isVideo ? 'video' : 'phone', tAs('call', 'Accept'), 'accept', () => call.join(call.isVideo))),
      h('button', { class: 'link', type: 'button', onclick: () => this.#block() }, t('Block caller')),
      iconButton('close', t('Ignore'), ignore));
    this.#el.setAttribute('aria-describedby', 'call-problem');
    this.#el.addEventListener('close', () => {
      if (this.#el.isConnected) ignore(); // by Escape
    });
    this.update();
    this.#name.autofocus = !call.isRedial;
    document.body.append(this.#el);
    if (call.isRedial) this.#el.open = true;
    else this.#el.showModal();
    if (!call.problem && !client.notify.isMuted(call.c) && !client.notify.isQuiet(new Date())) this.#ring(what);
  }

  update() {
    this.#portrait.update();
    setText(this.#name, this.#client.profiles.name(this.#call.user, this.#call.c.id));
    setText(this.#problem, this.#call.problem);
  }

  async remove() {
    this.#ringing.abort();
    this.#el.close();
    this.#el.remove();
    const worker = await navigator.serviceWorker?.getRegistration();
    for (const shown of await listShown(worker, this.#call.c.id)) {
      if (shown.data?.ringsUntil) shown.close(); // this page's, or a pushed one
    }
  }

  async #block() {
    const client = this.#client;
    const name = client.profiles.name(this.#call.user);
    this.#call.hangUp();
    try {
      await client.block(this.#call.c, true);
      client.on.notice(t('You blocked {name}. You can unblock them in the conversation’s details.', { name }));
    } catch (failure) {
      client.on.notice(`${t('Couldn’t block {name}.', { name })} ${/** @type {Error} */ (failure).message}`);
    }
  }

  /** @param {string} body */
  async #ring(body) {
    const { signal } = this.#ringing;
    if (!this.#client.store.get(NO_RINGTONE)) play('incoming', signal);
    if (isLooking() || settings.get('notify') !== 'on' || !allowed()) return;
    const conv = this.#call.c.id;
    const data = { conv, ringsUntil: Date.now() + NOTIFY_FOR };
    const options = { body, tag: conv, renotify: true, requireInteraction: true, data };
    await notify(this.#client.profiles.name(this.#call.user, this.#call.c.id), options, () => {}).catch(() => {});
    if (signal.aborted) this.remove();
  }
}

/**
 * Returns a round button above its label.
 * @param {string} symbol
 * @param {string} label
 * @param {string} className
 * @param {() => void} onclick
 */
function answer(symbol, label, className, onclick) {
  const circle = h('span', { class: `call-control ${className}` }, callIcon(symbol));
  return h('button', { type: 'button', onclick }, circle, label);
}
