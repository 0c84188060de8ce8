// The screens for getting back into an account: requesting a reset link, using it, and confirming the email address.

import { h } from '../shared/dom.mjs';
import { rich, t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';
import { accountForm, button, knownUsername, newCredential, usernameField } from './forms.mjs';
import { backToSignIn, signInWithPassword } from './sign_in.mjs';

/** @import { Screens } from './screens.mjs' */

/**
 * @param {Screens} screens
 * @param {string} user what was typed on the sign-in screen
 */
export function forgotPassword(screens, user) {
  const title = t('Reset your password');
  if (!screens.methods.email) {
    const advice = t('Ask an administrator for a reset link. It lets you choose a new password or passkey.');
    screens.show(title, h('p', {}, advice), backToSignIn(screens));
    return;
  }
  const username = usernameField(t('Username or email'), { value: user, autofocus: true });
  const form = accountForm(t('Send reset link'), async () => {
    await call('POST', '/v1/login/forgot', { body: { user: username.input.value.trim() }, form });
    screens.show(t('Check your email'),
      h('p', {}, t('If this account has a recovery email address, a reset link is on its way.')),
      h('p', { class: 'hint' }, t('No email? Check your spam folder, or ask an administrator for a reset link.')),
      backToSignIn(screens));
  }, username.el);
  screens.show(title, h('p', {}, t('Get a reset link at your recovery email address.')), form, backToSignIn(screens));
}

/**
 * @param {Screens} screens
 * @param {string} link
 * @param {string} user
 * @param {boolean} [isNew] the account was imported, and has no credential yet
 */
export function resetCredentials(screens, link, user, isNew = false) {
  const credential = newCredential(screens.methods, isNew ? t('Password') : t('New password'), isNew ? 'plain' : 'new');
  const form = accountForm(t('Save and continue'), async () => {
    await credential.submit('/v1/login/reset', { link });
    screens.app.tab.set('link', null);
    if (!isNew) screens.app.tab.set('review', user);
    const password = credential.password();
    const token = password && await signInWithPassword(user, password, form).catch(() => '');
    const intro = password ? t('Your new password is saved. Use it to sign in.')
      : t('Your new passkey is saved. Use it to sign in.');
    if (token) screens.app.onToken(token);
    else screens.signIn({ user, intro });
  }, knownUsername(user), ...credential.fields);
  const effect = isNew ? t('Your conversations from Slack are waiting for you.')
    : t('Your old password and passkeys will stop working, and you’ll be signed out everywhere. '
      + 'Your webhooks and bots will need new tokens.');
  screens.show(isNew ? t('Claim your account') : t('Recover your account'),
    h('p', {}, rich('Choose how to sign in as {user}.', { user: h('strong', { dir: 'ltr' }, user) }), ' ', effect),
    form, h('p', { class: 'footer' }, button(t('Cancel'), () => screens.leave())));
}

/**
 * Confirming takes a click, because mail scanners open links too.
 * @param {Screens} screens
 * @param {string} link
 * @param {string} user
 */
export function confirmEmail(screens, link, user) {
  const form = accountForm(t('Confirm email'), async () => {
    const { email } = await call('POST', '/v1/login/email', { body: { link }, form });
    screens.app.tab.set('link', null);
    screens.show(t('Email confirmed'),
      h('p', {}, rich('Reset links will go to {email}.', { email: h('strong', { dir: 'ltr' }, email) })),
      button(t('Continue to Parley'), () => screens.leave(), 'primary'));
  });
  screens.show(t('Confirm your email'),
    h('p', {}, rich('Use this address to recover the account {user}?', { user: h('strong', { dir: 'ltr' }, user) })),
    form, h('p', { class: 'footer' }, button(t('Cancel'), () => screens.leave())));
}
