// The steps that give this device keys: the first setup, an approval, the recovery code, or a reset. After a reset
// elsewhere, they begin by asking whether it was the user's.

import { copy } from '../shared/clipboard.mjs';
import { h, setText } from '../shared/dom.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { actionRow } from '../dialogs/controls.mjs';
import { thisDevice } from './device_names.mjs';
import { hasNote, setNote } from './notes.mjs';
import { betaNote, button, codeBlock } from './parts.mjs';
import { codeField, signOutForm } from './rescue.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Keyring } from './keyring.mjs' */

/** @type {Record<string, string>} What a reset keeps, by the status of a device that has had keys. */
const HISTORY = {
  ready: t('Your earlier messages stay readable.'),
  revoked: t('You keep only the messages that this device can read.'),
  key_changed: t('You keep the messages that this device can read.'),
};

/** A dialog that leads through the steps, and closes once the device is ready. */
export class Setup {
  #client;
  #keyring;
  #e2e;
  #signOut;
  #body = h('div', { class: 'e2e-step' });
  #box = dialog(t('Encryption'), this.#body);
  /** The status for which the step was chosen. */
  #status = '';
  /** Whether the user has a recovery code to save, or is about to get one. */
  #isHeld = false;

  /**
   * @param {Client} client
   * @param {Keyring} keyring
   * @param {() => Promise<void>} signOut ends all sessions, and keeps this device's keys
   * @param {boolean} [isReset] whether a device that is ready is to get new keys
   */
  constructor(client, keyring, signOut, isReset = false) {
    this.#client = client;
    this.#keyring = keyring;
    this.#e2e = keyring.e2e;
    this.#signOut = signOut;
    const closed = new AbortController();
    const stop = client.onChange(() => this.#follow());
    const { signal } = closed;
    window.addEventListener('beforeunload', (event) => this.#isHeld && event.preventDefault(), { signal });
    /** @type {Promise<void>} */
    this.ended = new Promise((resolve) => {
      this.#box.addEventListener('close', (/** @type {Event} */ event) => {
        if (this.#isHeld) { // the code is shown only once
          event.stopImmediatePropagation();
          this.#box.showModal();
          return;
        }
        stop();
        closed.abort();
        resolve();
      }, { capture: true });
    });
    if (isReset) {
      this.#status = keyring.status;
      this.#reset();
    } else this.#follow();
  }

  get isHeld() {
    return this.#isHeld;
  }

  /** Shows the step for the status, which another tab or device can change. */
  #follow() {
    const { status } = this.#keyring;
    if (status === this.#status || this.#isHeld) return;
    this.#status = status;
    if (status === 'none') this.#first();
    else if (status === 'key_changed' && hasNote(this.#client, 'disowned')) this.#takeBack();
    else if (status === 'key_changed') this.#ask();
    else if (status === 'waiting') this.#wait();
    else if (status !== 'ready') this.#choose();
    else {
      this.#box.close();
      this.#client.on.notice(t('This device can now read your encrypted conversations.'));
    }
  }

  /**
   * @param {string} title
   * @param {...HTMLElement} content
   */
  #show(title, ...content) {
    this.#box.setAttribute('aria-label', title);
    setText(this.#box.querySelector('h2'), title);
    this.#box.querySelector('.dialog-head button').hidden = this.#isHeld;
    this.#body.replaceChildren(...content);
    this.#body.querySelector('input, button').focus();
  }

  #first() {
    this.#show(t('Set up encryption'), form(t('Continue'), () => this.#createKeys(() => this.#e2e.setUp(thisDevice())),
      h('p', {}, t('Messages in encrypted conversations can be read only on their members’ devices.')),
      h('p', {}, t('Parley will create keys on this device, and give you a recovery code in case you lose it.')),
      betaNote()));
  }

  /** The answer applies to the key that is shown, and fails if there is yet another by then. */
  async #ask() {
    const { me, on } = this.#client;
    const own = await this.#e2e.person(me).catch((error) => { on.notice(error.message); });
    if (!own) this.#box.close();
    if (!own || this.#status !== 'key_changed') return;
    const accept = () => this.#e2e.acceptKey(me, own.key).catch((error) => {
      if (error.code !== 'key_changed') throw error;
      this.#ask();
      on.notice(t('Your keys were reset again. Compare the new fingerprint.'));
    });
    this.#show(t('Did you reset your keys?'),
      h('p', {}, rich('Your account has new encryption keys. If you reset them on another device, open '
        + '{menuPath} there. Make sure that it shows this fingerprint:',
      { menuPath: h('strong', {}, t('Settings > Account > Manage encryption')) })),
      codeBlock(own.fingerprint, t('Key fingerprint')),
      actionRow(t('Yes'), t('I reset my keys, and the fingerprints match.'), accept),
      actionRow(t('That wasn’t me'), t('I didn’t reset them, or the fingerprints differ.'), () => this.#disown(),
        'destructive'),
      h('p', { class: 'hint' }, t('Have the new recovery code?'), ' ',
        button(t('Use recovery code'), () => this.#recover())));
    this.#box.querySelector('.dialog-head button').focus(); // so that typing can't answer
  }

  #disown() {
    const signOut = async () => {
      setNote(this.#client, 'disowned', true);
      await this.#signOut().catch((error) => {
        setNote(this.#client, 'disowned', false);
        throw error;
      });
    };
    this.#show(t('Secure your account'),
      signOutForm(signOut,
        h('p', {}, t('Someone else may be signed in as you. Their keys can’t read your earlier messages, but they can '
          + 'read new ones from contacts who accept those keys.')),
        h('ol', { class: 'e2e-steps' },
          h('li', {}, t('Sign out everywhere, which ends their access.')),
          h('li', {}, t('Sign in again on this device.')),
          h('li', {}, t('Reset your keys when Parley asks. Messages that this device can read stay readable.')))),
      button(t('Back'), () => this.#ask()));
  }

  #takeBack() {
    const back = () => {
      setNote(this.#client, 'disowned', false);
      this.#ask();
    };
    this.#reset(h('p', {}, t('You signed out everywhere. Now replace the keys that someone else created.')));
    this.#body.append(button(t('Back'), back));
  }

  #choose() {
    const request = async () => {
      await this.#keyring.noting(this.#e2e.requestApproval(thisDevice()));
      this.#status = 'waiting';
      this.#wait();
    };
    this.#show(t('Approve this device'),
      h('p', {}, t('Your keys are on your other devices. Once this one is approved, it can read all of your encrypted '
        + 'conversations.')),
      actionRow(t('Use another device'), t('You have Parley open on an approved device.'), request),
      actionRow(t('Use recovery code'), t('You saved it when you set up encryption.'), () => this.#recover()),
      h('p', { class: 'hint' }, t('Lost your devices and your code?'), ' ',
        button(t('Reset your keys'), () => this.#reset())));
  }

  #wait() {
    this.#show(t('Approve this device'),
      h('p', {}, rich('Open Parley on an approved device and select {button}. Make sure that it shows this code:',
        { button: h('strong', {}, t('Review')) })),
      codeBlock(this.#e2e.verificationCode ?? '', t('Verification code')),
      h('p', { class: 'hint', role: 'status' }, t('Waiting for approval…')),
      button(t('Try another way'), () => this.#choose()));
  }

  #recover() {
    const code = codeField();
    const outcome = h('p', { class: 'e2e-outcome', role: 'status' });
    const recover = async () => {
      setText(outcome, '');
      try {
        await this.#keyring.noting(this.#e2e.recover(code.input.value, thisDevice()));
        setNote(this.#client, 'unsaved', false);
      } catch (error) {
        const { code: reason, message } = /** @type {any} */ (error);
        if (reason !== 'former_recovery_code') throw error;
        setText(outcome, message); // it has done some good
        code.input.value = '';
      }
    };
    this.#show(t('Enter your recovery code'),
      form(t('Continue'), recover, outcome, code.el),
      button(t('Try another way'), () => (this.#status === 'key_changed' ? this.#ask() : this.#choose())));
  }

  /** @param {...HTMLElement} reason */
  #reset(...reason) {
    const history = HISTORY[this.#status] ?? t('You won’t be able to read your earlier encrypted messages.');
    const el = form(t('Reset keys'), () => this.#createKeys(() => this.#e2e.reset(thisDevice())), ...reason,
      h('p', {}, `${t('You’ll get new keys and a new recovery code.')} ${history} ${t('This can’t be undone.')}`),
      h('p', {}, t('Your other devices will need approval again. Your contacts will see that your safety number '
        + 'changed, and will have to admit you again to the rooms that you share.')));
    el.classList.add('destructive');
    this.#show(t('Reset your keys?'), el);
    this.#box.querySelector('.dialog-head button').focus();
  }

  /** @param {() => Promise<string>} create resolves with the recovery code */
  async #createKeys(create) {
    const wasUnsaved = hasNote(this.#client, 'unsaved');
    this.#isHeld = true;
    setNote(this.#client, 'unsaved', true); // the page may close at any point from here on
    try {
      this.#save(await this.#keyring.noting(create()));
    } catch (error) {
      const { recoveryCode } = /** @type {{recoveryCode?: string}} */ (error);
      if (recoveryCode) { // the keys are stored, and are uploaded once there is room
        this.#save(recoveryCode);
        return;
      }
      this.#isHeld = false;
      setNote(this.#client, 'unsaved', wasUnsaved);
      throw error;
    }
  }

  /** @param {string} code */
  #save(code) {
    const status = h('p', { class: 'hint', role: 'status' });
    const download = () => {
      const title = t('Parley recovery code for {username} at {host}',
        { username: this.#client.me, host: location.host });
      const text = `${title}\n\n${code}\n`;
      const href = `data:text/plain;charset=utf-8,${encodeURIComponent(text)}`;
      h('a', { href, download: 'parley-recovery-code.txt' }).click();
    };
    const saved = h('input', { type: 'checkbox', id: 'code-saved' });
    const done = () => {
      if (!saved.checked) throw new Error(t('Save your recovery code, and then select the checkbox.'));
      this.#isHeld = false;
      setNote(this.#client, 'unsaved', false);
      this.#box.close();
    };
    this.#show(t('Save your recovery code'),
      h('p', {}, t('If you lose your devices or sign out of them, only this code restores your encrypted messages. '
        + 'Keep it in a password manager. It won’t be shown again, and administrators can’t recover it.')),
      codeBlock(code, t('Recovery code')),
      h('div', { class: 'e2e-actions' },
        button(t('Copy'), async () => setText(status, await copy(code)), 'secondary'),
        button(t('Download'), download, 'secondary'),
        status),
      form(t('Done'), done,
        h('div', { class: 'toggle' }, saved, h('label', { for: saved.id }, t('I saved my recovery code')))));
  }
}
