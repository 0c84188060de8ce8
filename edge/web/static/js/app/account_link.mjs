// What concerns the signed-in user's account: the settings, signing out, and links that were opened in this tab.

import { t } from '../shared/i18n.mjs';
import { forgetSent, unsubscribe } from '../state/push.mjs';
import { endSession, isCookie } from '../state/session.mjs';
import { hasSession } from '../state/session_change.mjs';
import { userOf } from '../state/token.mjs';
import { hasAccounts } from '../views/view_signin.mjs';
import { showError } from '../views/view_toasts.mjs';
import { parts } from './parts.mjs';

/** @import { Shell } from './shell.mjs' */

export class AccountLink {
  #shell;
  #client;
  #session;
  #wasOnline = false; // since the server last refused the session

  /** @param {Shell} shell */
  constructor(shell) {
    this.#shell = shell;
    this.#client = shell.client;
    this.#session = shell.session;
    shell.client.onFrame('welcome', () => {
      this.#wasOnline = true;
      this.join();
      this.askAboutTerminal();
      if (this.#take('invite')) this.invite(); // the first administrator starts by inviting the team
      if (this.#take('review') === this.#client.me) this.reviewAccess(); // after all sessions have ended
    });
  }

  /**
   * Returns what this tab has kept until the user is online, and forgets it.
   * @param {string} name
   */
  #take(name) {
    if (this.#client.connection.state !== 'online') return null;
    const value = this.#session.tab.get(name);
    this.#session.tab.set(name, null);
    return value;
  }

  /** Asks about the invitation that was opened in this tab, if there is one. */
  async join() {
    const { tab } = this.#session;
    if (!tab.get('join') || this.#client.connection.state !== 'online') return;
    if (await this.#shell.showDialog('invited', tab.get('join'), this.#shell.navigation.open)) tab.set('join', null);
  }

  /** Asks whether to sign in the parley chat whose link was opened in this tab, if there is one. */
  askAboutTerminal() {
    const request = this.#take('terminal');
    if (!request) return;
    parts.terminal().then(({ approveTerminal }) => approveTerminal(this.#session.token, request)).catch(showError);
  }

  invite = () => parts.invite()
    .then(({ invitePeople }) => invitePeople(this.#session.token, this.#client, this.#shell.navigation.open))
    .catch(showError);

  /** @type {() => Promise<void>} */
  #manage = async () => (await parts.account()).openAccount(this.#session.token,
    () => this.#session.tab.set('review', this.#client.me));

  /** @param {boolean} isAfterSignOut */
  async #review(isAfterSignOut) {
    const options = { token: this.#session.token, isAfterSignOut, onAccount: hasAccounts && this.#manage };
    await (await parts.review()).reviewAccess(this.#client, options);
  }

  reviewAccess = () => this.#review(true).catch(showError);

  openSettings = () => parts.settings().then(({ me }) => {
    const client = this.#client;
    if (document.querySelector('.settings')) return; // the button was pressed again during the download
    const calls = client.connection.welcome?.calls && this.#shell.calls.settings();
    const review = () => this.#review(false);
    this.#shell.dialog = me(client, this.#signOut, hasAccounts && this.#manage, this.#session.token, calls, review);
  }, showError);

  /**
   * Ends this session, or all of the user's.
   * @param {boolean} isEverywhere
   */
  async #end(isEverywhere) {
    const { connection } = this.#client;
    await unsubscribe(this.#client);
    if (!isEverywhere && !isCookie(this.#session.token)) return;
    connection.close(); // the server would end it
    try {
      await endSession(this.#session.token, isEverywhere);
    } catch (error) {
      connection.open();
      throw error;
    }
  }

  /**
   * Signs out and forgets the user's data. It resolves with false if the user changes their mind.
   * @param {boolean} isEverywhere
   */
  #signOut = async (isEverywhere) => {
    const client = this.#client;
    const keyring = client.encrypted.hasKeys ? await client.encrypted.load() : client.encrypted.keyring;
    if (keyring && !await keyring.screens.confirmSignOut(isEverywhere)) return false;
    await keyring?.retire();
    await this.#end(isEverywhere);
    if (isEverywhere) this.#session.tab.set('review', client.me);
    await keyring?.forget();
    this.#leave('');
    return true;
  };

  /** Locks out an intruder. This browser keeps its keys, which may be the only ones to the history. */
  signOutEverywhere = async () => {
    await this.#end(true);
    this.#leave(t('You’ve been signed out everywhere. Sign in again to finish securing your account.'));
  };

  /**
   * Removes what this browser keeps for the user, apart from their keys, and leaves the shell in all of their tabs.
   * @param {string} message for the sign-in
   */
  #leave(message) {
    const { signedOut, token, tokens } = this.#session;
    this.#client.forget();
    this.#shell.archive.remove();
    tokens.tellSignOut(userOf(token));
    signedOut(message);
  }

  /**
   * Continues with the browser's new session if a new password has replaced the refused one, and otherwise leaves.
   * @param {AbortSignal} stopped the shell has been left for another reason
   */
  async onRefused(stopped) {
    const { token } = this.#session;
    const mayBeReplaced = this.#wasOnline && isCookie(token);
    this.#wasOnline = false;
    const isReplaced = mayBeReplaced && await hasSession(token);
    if (stopped.aborted) return;

    if (isReplaced) this.#resume();
    else this.#leaveRefused();
  }

  /** Connects with the new session. Other regions' hosts don't have it yet, and the push subscription has ended. */
  #resume() {
    const { connection } = this.#client;
    forgetSent(this.#client);
    connection.places.knowing.clear();
    connection.places.home();
    connection.open();
  }

  /**
   * Leaves the shell after the server has refused the token. The device may be lost, so the stored conversations go.
   * The token may also just have expired, so what the server can't restore stays: drafts, unsent messages and keys.
   */
  #leaveRefused() {
    this.#shell.archive.remove();
    unsubscribe(this.#client).catch(() => {}); // who is signed out from elsewhere is not notified here either
    this.#session.signedOut(this.#client.connection.welcome ? t('You’ve been signed out. Sign in again to continue.')
      : t('Your sign-in is invalid or has expired. Sign in again, or contact your administrator.'));
  }
}
