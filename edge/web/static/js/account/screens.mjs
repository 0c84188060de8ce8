// The screens that take the place of the app: which one comes first, and the frame that they share.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { AccountError, call, describeLink } from '../state/accounts.mjs';
import { brand, teamName } from '../views/view_brand.mjs';
import { invitedBy } from '../dialogs/invitations.mjs';
import { signIn as signInWithToken } from '../views/view_signin.mjs';
import { button } from './forms.mjs';
import { confirmEmail, forgotPassword, resetCredentials } from './recovery.mjs';
import { register } from './register.mjs';
import { signIn } from './sign_in.mjs';

/** @import { Store } from '../state/store.mjs' */
/** @import { Methods } from './forms.mjs' */

/**
 * @typedef {object} App what the screens need from the app
 * @property {HTMLElement} root
 * @property {Store} tab has the one-time link that was opened as "link", and the invitation as "join". "review" is
 *   the user who is shown what remains of their access when they next sign in
 * @property {AbortSignal} signal is aborted when the app shows something else
 * @property {(token: string) => void} onToken signs in
 * @property {() => void} onLeave returns to the app, or to the first screen if no one is signed in
 */

/** Screens shows one screen at a time. */
export class Screens {
  #current = new AbortController();

  /** @type {Methods} */
  methods = { accounts: false, sign_up: false, email: false, min_password: 0 };

  /** @param {App} app */
  constructor(app) {
    this.app = app;
    app.signal.addEventListener('abort', () => this.#current.abort());
  }

  /**
   * Shows the screen for the link that was opened, or the sign-in screen.
   * @param {string} problem why the user has to sign in again, or ""
   */
  async start(problem) {
    const { tab } = this.app;
    const link = tab.get('link') ?? (tab.get('join') && `join=${tab.get('join')}`);
    try {
      this.methods = await call('GET', '/v1/login');
      if (link) await this.#open(link, problem);
      else if (this.methods.accounts) signIn(this, { problem });
      else this.#replace(t('Sign in'), signInWithToken(problem, tab, this.app.onToken)); // the page is out of date
    } catch (error) {
      if (!(error instanceof AccountError)) throw error;
      this.#fail(error, link, () => this.start(problem));
    }
  }

  /**
   * @param {string} link
   * @param {string} problem
   */
  async #open(link, problem) {
    const about = await describeLink(link);
    if (this.app.signal.aborted) return;
    if (about.url) {
      if (new URL(about.url).origin === location.origin) throw new AccountError({ code: 'unavailable' }); // or it loops
      this.#forget(link);
      location.replace(about.url);
    } else if (about.kind === 'reset') resetCredentials(this, link, about.user ?? '', about.new);
    else if (about.kind === 'email') confirmEmail(this, link, about.user ?? '');
    else if (about.kind === 'setup' || about.newcomers) register(this, link, about);
    else {
      const advice = t('Sign in to accept. If you don’t have an account, ask an administrator.');
      signIn(this, { problem, intro: `${invitedBy(about)} ${advice}` });
    }
  }

  /**
   * @param {AccountError} error
   * @param {string | null} link
   * @param {() => void} retry
   */
  #fail(error, link, retry) {
    const reason = h('p', { role: 'alert' }, error.message);
    if (link && (error.field === 'link' || error.code === 'unsupported')) {
      this.#forget(link);
      this.show(t('This link doesn’t work'), reason, button(t('Continue to Parley'), this.app.onLeave, 'primary'));
      return;
    }
    // Someone with an account can still sign in, and accept the invitation later.
    const skip = () => (link?.startsWith('join=') ? signIn(this) : this.leave());
    this.show(link ? t('Couldn’t open this link') : t('Couldn’t load the sign-in page'), reason,
      button(t('Try again'), retry, 'primary'), Boolean(link) && button(t('Continue to Parley'), skip));
  }

  /** @param {string} link */
  #forget(link) {
    this.app.tab.set(link.startsWith('join=') ? 'join' : 'link', null);
  }

  // Screens lead to each other through these, so that their modules form no cycle.

  /** @param {Parameters<typeof signIn>[1]} options */
  signIn = (options) => signIn(this, options);

  register = () => register(this);

  /** @param {string} user */
  forgotPassword = (user) => forgotPassword(this, user);

  /** Forgets the one-time link, and returns to the app. */
  leave() {
    this.app.tab.set('link', null);
    this.app.onLeave();
  }

  /**
   * Shows a screen, and returns a signal that is aborted when it's gone.
   * @param {string} title
   * @param {...(Node | false)} body
   */
  show(title, ...body) {
    return this.#replace(title, h('main', { class: 'signin' }, h('div', { class: 'account' },
      brand('p'), h('h1', { dir: 'auto', tabindex: -1 }, title), ...body)));
  }

  /**
   * @param {string} title
   * @param {HTMLElement} screen
   */
  #replace(title, screen) {
    const { root, signal } = this.app;
    if (signal.aborted) return signal;
    this.#current.abort();
    this.#current = new AbortController();
    document.title = `${title} · ${teamName()}`;
    root.replaceChildren(screen);
    /** @type {HTMLElement} */ (screen.querySelector('[autofocus]') ?? screen.querySelector('h1')).focus();
    return this.#current.signal;
  }
}
