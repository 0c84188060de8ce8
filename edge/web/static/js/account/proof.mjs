// Before credentials change, the user confirms who they are, so that an unattended session can't take over the account.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { AccountError, call } from '../state/accounts.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { accountForm, knownUsername, passwordField } from './forms.mjs';
import { canUsePasskeys, getPasskey } from './passkeys.mjs';

/** @import { Methods } from './forms.mjs' */
/** @import { Account } from './settings.mjs' */

/** Proof holds the server's proof of a recent confirmation, in memory only. */
export class Proof {
  #value = '';
  #token;
  #methods;

  /**
   * @param {string} token
   * @param {Methods} methods
   */
  constructor(token, methods) {
    this.#token = token;
    this.#methods = methods;
  }

  /**
   * Exchanges a password or a passkey for a proof.
   * @param {object} credential
   * @param {Element} form
   */
  async obtain(credential, form) {
    ({ proof: this.#value } = await call('POST', '/v1/account/proof', { token: this.#token, body: credential, form }));
  }

  /** Makes the next change ask for confirmation again. */
  forget() {
    this.#value = '';
  }

  /**
   * Asks the user to confirm, unless there is a proof. Resolves to false if they decline.
   * @param {Account} account
   * @returns {Promise<boolean>}
   */
  async require(account) {
    if (this.#value) return true;
    const confirm = async (/** @type {object} */ credential) => {
      await this.obtain(credential, box);
      box.close();
    };
    const password = passwordField(t('Password'), { autofocus: true });
    const byPassword = account.password && accountForm(t('Confirm'), () => confirm({ password: password.input.value }),
      knownUsername(account.user), password.el);
    const byPasskey = account.passkeys.length > 0 && canUsePasskeys(this.#methods)
      && accountForm(t('Use a passkey'), async () => confirm({ passkey: await getPasskey() }));
    if (byPasskey) byPasskey.lastElementChild?.setAttribute('class', byPassword ? 'secondary' : 'primary');
    const box = dialog(t('Confirm it’s you'), h('p', {}, byPassword || byPasskey
      ? t('To change how you sign in, first confirm that this is your account.')
      : t('Your passkeys don’t work here. Make this change in the browser that you usually use.')),
    byPassword, byPasskey);
    await new Promise((resolve) => { box.addEventListener('close', resolve); });
    return Boolean(this.#value);
  }

  /**
   * Sends a request that needs a proof. Resolves to the response, or to null if the user declines to confirm.
   * @param {Account} account
   * @param {string} method
   * @param {string} path
   * @param {object} [body]
   * @param {Element} [form]
   * @returns {Promise<{pending?: boolean} | null>}
   */
  async send(account, method, path, body, form) {
    while (await this.require(account)) {
      try {
        return await call(method, path, { token: this.#token, proof: this.#value, body, form });
      } catch (error) {
        if (!(error instanceof AccountError && error.field === 'proof')) throw error;
        this.#value = ''; // it has expired
      }
    }
    return null;
  }
}
