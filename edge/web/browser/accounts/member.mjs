// Member: a person with a built-in account, in a browser of their own that has Chromium's virtual authenticator.
// The authenticator accepts every offer of a passkey, so one who has a passkey is signed in by autofill at once.

import { Person } from '../person.mjs';

/** @import { Browser } from 'playwright-core' */

export class Member extends Person {
  /**
   * Opens an address in a new browser, without signing in.
   * @param {Browser} browser
   * @param {string} name the username
   * @param {string} url
   * @param {object} [options] those of Person.open
   * @returns {Promise<Member>}
   */
  static async arrive(browser, name, url, options = {}) {
    const key = {};
    const routes = async (page) => {
      key.cdp = await page.context().newCDPSession(page);
      await key.cdp.send('WebAuthn.enable');
      ({ authenticatorId: key.authenticatorId } = await key.cdp.send('WebAuthn.addVirtualAuthenticator', {
        options: {
          protocol: 'ctap2', transport: 'internal', hasResidentKey: true, hasUserVerification: true,
          isUserVerified: true,
        },
      }));
      await options.routes?.(page);
    };
    return Object.assign(await this.open(browser, name, url, { ...options, routes, enter() {}, offline: true }), key);
  }

  /** Returns the passkeys in the authenticator. */
  async passkeys() {
    return (await this.cdp.send('WebAuthn.getCredentials', { authenticatorId: this.authenticatorId })).credentials;
  }

  /** @param {string} name */
  button(name) {
    return this.page.getByRole('button', { name, exact: true });
  }

  /** @param {string} label */
  input(label) {
    return this.page.getByLabel(label, { exact: true }).and(this.page.locator('input:not([type=radio])'));
  }

  /**
   * Waits for a screen or a dialog.
   * @param {string} name its heading
   */
  async reaches(name) {
    await this.page.getByRole('heading', { name, exact: true }).waitFor();
  }

  /** @param {string | RegExp} text */
  async sees(text) {
    await this.page.getByText(text).first().waitFor();
  }

  /**
   * Submits the form for a new account.
   * @param {{fullName?: string, password?: string}} [details] without a password, it creates a passkey
   */
  async register({ fullName = '', password } = {}) {
    await this.input('Full name').fill(fullName);
    await this.input('Username').fill(this.name);
    if (password) {
      await this.page.getByRole('radio', { name: /^Password/ }).check();
      await this.input('Password').fill(password);
    }
    await this.button('Create account').click();
  }

  /** @param {string} password */
  async signIn(password) {
    await this.input(/^Username( or email)?$/).fill(this.name);
    await this.input('Password').fill(password);
    await this.button('Sign in').click();
  }

  async signOut() {
    // Autofill may sign in again at once, so this waits for the old element and not for the selector.
    const shell = await this.page.locator('.shell').elementHandle();
    await this.settings('Account');
    await this.button('Sign out').click();
    await shell?.waitForElementState('hidden');
  }

  async openAccount() {
    await this.settings('Account');
    await this.button('Manage sign-in').click();
    await this.reaches('Account');
  }

  async closeDialogs() {
    const dialogs = this.page.locator('dialog[open]');
    while (await dialogs.count() > 0) await dialogs.last().getByRole('button', { name: 'Close', exact: true }).click();
  }

  /**
   * Clicks a button that asks for a second click.
   * @param {string} name
   */
  async confirm(name) {
    await this.button(name).click();
    await this.button(`Confirm: ${name}`).click();
  }
}
