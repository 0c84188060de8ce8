// The sign-in screen: a password or a passkey, and the ways to other methods.

import { COOKIE } from '../../../../client/js/cookie.mjs';
import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';
import { pageLink, single, tokenForm } from '../views/view_signin.mjs';
import { Autofill } from './autofill.mjs';
import { accountForm, button, passwordField, usernameField } from './forms.mjs';
import { canUsePasskeys, getPasskey } from './passkeys.mjs';

/** @import { Passkey } from './passkeys.mjs' */
/** @import { Screens } from './screens.mjs' */

/**
 * @param {Screens} screens
 * @param {{problem?: string, intro?: string, user?: string}} [options]
 */
export function signIn(screens, { problem = '', intro = '', user = '' } = {}) {
  const { methods, app } = screens;
  const hasPasskeys = canUsePasskeys(methods);
  const autocomplete = hasPasskeys ? 'username webauthn' : 'username';
  const label = methods.email ? t('Username or email') : t('Username');
  const username = usernameField(label, { autocomplete, value: user, autofocus: true });
  const password = passwordField(t('Password'));
  password.el.append(button(t('Forgot password?'), () => screens.forgotPassword(username.input.value), 'link aside'));
  const form = accountForm(t('Sign in'), async () => {
    app.onToken(await signInWithPassword(username.input.value.trim(), password.input.value, form));
  }, username.el, password.el);
  const error = /** @type {HTMLElement} */ (form.querySelector('.problem'));
  error.textContent = problem;

  const usePasskey = async (/** @type {Passkey | Promise<Passkey>} */ chosen) => {
    error.textContent = '';
    try {
      const session = await call('POST', '/v1/login/passkey', { body: { passkey: await chosen }, form });
      app.onToken(COOKIE + session.user);
    } catch (failure) {
      error.textContent = /** @type {Error} */ (failure).message;
    }
  };
  let isAsking = false;
  const askForPasskey = async () => {
    if (isAsking) return;
    isAsking = true;
    autofill.stop();
    await usePasskey(getPasskey({ signal }));
    isAsking = false;
  };
  const page = pageLink(app.tab,
    single ? t('Sign in with single sign-on') : t('Sign in with another account'), 'secondary');
  const signal = screens.show(t('Sign in'), Boolean(intro) && h('p', { role: 'status' }, intro), form,
    (hasPasskeys || Boolean(page)) && h('p', { class: 'or' }, t('or')),
    hasPasskeys && button(t('Sign in with a passkey'), askForPasskey, 'secondary'),
    page,
    h('p', { class: 'footer' },
      methods.sign_up && button(t('Create an account'), () => screens.register()),
      !page && button(t('Use a token'), () => useToken(screens))));

  const autofill = new Autofill(signal, usePasskey);
  if (!hasPasskeys) return;
  const offer = () => isAsking || autofill.start();
  for (const type of ['focus', 'pointerdown']) username.input.addEventListener(type, offer); // again, after a failure
  offer();
}

/**
 * Starts a session, and returns the token that presents its cookie.
 * @param {string} user
 * @param {string} password
 * @param {Element} form
 */
export async function signInWithPassword(user, password, form) {
  const session = await call('POST', '/v1/login/password', { body: { user, password }, form });
  return COOKIE + session.user;
}

/** @param {Screens} screens */
function useToken(screens) {
  screens.show(t('Sign in with a token'), tokenForm(screens.app.onToken), backToSignIn(screens));
}

/**
 * @param {Screens} screens
 * @returns {HTMLElement}
 */
export const backToSignIn = (screens) =>
  h('p', { class: 'footer' }, button(t('Back to sign-in'), () => signIn(screens)));
