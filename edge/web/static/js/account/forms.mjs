// The parts of forms for credentials. Their names and autocomplete tokens are what password managers look for.

import { h } from '../shared/dom.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { AccountError, call } from '../state/accounts.mjs';
import { form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';
import { canUsePasskeys, createPasskey, discardPasskey } from './passkeys.mjs';

/**
 * @typedef {object} Methods how people can sign in, from GET /v1/login
 * @property {boolean} accounts
 * @property {boolean} sign_up
 * @property {boolean} email whether the server can send email
 * @property {number} min_password
 * @property {string} [passkey_domain]
 */

/** @typedef {{input: HTMLInputElement, el: HTMLElement}} Field */

/** What screen readers call the button that reveals a password, by the kind of password. */
const REVEAL_LABELS = {
  plain: { show: t('Show password'), hide: t('Hide password') },
  current: { show: t('Show current password'), hide: t('Hide current password') },
  new: { show: t('Show new password'), hide: t('Hide new password') },
};

/** @typedef {keyof typeof REVEAL_LABELS} PasswordKind */

/**
 * Returns a form that focuses the field that the server rejects, and shows the reason below it.
 * @param {string} label of the submit button
 * @param {() => Promise<void>} submit
 * @param {...(Node | false)} fields
 * @returns {HTMLFormElement}
 */
export function accountForm(label, submit, ...fields) {
  const el = form(label, async () => {
    for (const input of el.querySelectorAll('[aria-invalid]')) input.removeAttribute('aria-invalid');
    el.lastElementChild.before(problem);
    try {
      await submit();
    } catch (error) {
      const rejected = error instanceof AccountError && el.querySelector(`[data-field="${CSS.escape(error.field)}"]`);
      if (rejected) {
        rejected.setAttribute('aria-invalid', 'true');
        rejected.closest('.field').append(problem);
        rejected.focus();
      }
      throw error;
    }
  }, ...fields);
  const problem = el.querySelector('.problem');
  el.method = 'post';
  return el;
}

/**
 * @param {string} label
 * @param {() => unknown} onclick
 * @param {string} [style] a class
 * @returns {HTMLButtonElement}
 */
export const button = (label, onclick, style = 'link') => h('button', { class: style, type: 'button', onclick }, label);

/**
 * @param {string} label
 * @param {object} [props]
 * @param {string} [hint]
 * @returns {Field}
 */
export function usernameField(label, props = {}, hint = '') {
  return field(label, hint, {
    name: 'username', autocomplete: 'username', autocorrect: 'off', required: true, 'data-field': 'user', dir: 'ltr',
    ...props,
  });
}

/**
 * Returns a hidden field that tells password managers which account a password belongs to.
 * @param {string} user
 * @returns {HTMLInputElement}
 */
export const knownUsername = (user) =>
  h('input', { name: 'username', autocomplete: 'username', value: user, readonly: true, hidden: true });

/**
 * Returns a field for an existing password, with a button that reveals it.
 * @param {string} label
 * @param {object} [props]
 * @param {string} [hint]
 * @param {PasswordKind} [kind]
 * @returns {Field}
 */
export function passwordField(label, props = {}, hint = '', kind = 'plain') {
  const { input, el } = field(label, hint, {
    type: 'password', name: 'password', autocomplete: 'current-password', required: true, 'data-field': 'password',
    dir: 'ltr', ...props,
  });
  const reveal = button('', () => show(input.type === 'password'), 'reveal');
  const show = (/** @type {boolean} */ isShown) => {
    input.type = isShown ? 'text' : 'password';
    reveal.textContent = isShown ? t('Hide') : t('Show');
    reveal.ariaLabel = REVEAL_LABELS[kind][isShown ? 'hide' : 'show'];
  };
  show(false);
  // Browsers would remember the value of a text field as an ordinary suggestion.
  input.addEventListener('focus', () => input.form.addEventListener('submit', () => show(false)), { once: true });
  input.after(reveal);
  return { input, el };
}

/**
 * @param {string} label
 * @param {Methods} methods
 * @param {PasswordKind} [kind]
 * @returns {Field}
 */
export function newPasswordField(label, { min_password: min }, kind = 'new') {
  const hint = plural(min, 'Use at least {count} character. A few unrelated words work well.',
    'Use at least {count} characters. A few unrelated words work well.');
  return passwordField(label, {
    name: 'new-password', autocomplete: 'new-password', minlength: min, passwordrules: `minlength: ${min};`,
  }, hint, kind);
}

/**
 * Returns the choice between a new passkey and a new password.
 * @param {Methods} methods
 * @param {string} label of the password field
 * @param {PasswordKind} [kind]
 */
export function newCredential(methods, label, kind = 'plain') {
  const password = newPasswordField(label, methods, kind);
  let isPasskey = false;
  const choose = (/** @type {boolean} */ passkey) => {
    isPasskey = passkey;
    password.el.hidden = password.input.disabled = passkey;
  };
  /** @type {(passkey: boolean, name: string, hint: string) => HTMLElement} */
  const option = (passkey, name, hint) => h('label', {},
    h('input', { type: 'radio', name: 'method', checked: passkey, onchange: () => choose(passkey) }),
    h('span', {}, name, ' ', h('span', { class: 'hint' }, hint)));
  choose(canUsePasskeys(methods));
  const choice = isPasskey && h('fieldset', { class: 'methods' }, h('legend', {}, t('Sign in with')),
    option(true, t('Passkey'), t('Use your fingerprint, face or screen lock.')),
    option(false, t('Password'), t('Choose one, or use a password manager.')));
  return {
    fields: choice ? [choice, password.el] : [password.el],
    /** The password that the user has chosen, or "" for a passkey. */
    password: () => (isPasskey ? '' : password.input.value),
    /**
     * Creates the credential, and posts it with the other fields of a request.
     * @param {string} path
     * @param {{user?: string, link?: string}} body
     */
    async submit(path, body) {
      const send = (/** @type {object} */ credential) =>
        call('POST', path, { body: { ...body, ...credential }, form: password.el });
      if (!isPasskey) return send({ password: password.input.value });
      const passkey = await createPasskey('/v1/passkeys/creation-options', { body, form: password.el });
      return send({ passkey }).catch((error) => {
        if (error.field) discardPasskey(methods, passkey.credential.id); // after other errors, it may have been saved
        throw error;
      });
    },
  };
}
