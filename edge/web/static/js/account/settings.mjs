// The dialog for the user's account: password, passkeys, recovery email and devices.

import { h } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { isolate, rich, t } from '../shared/i18n.mjs';
import { deviceLabel } from '../shared/device_label.mjs';
import { call } from '../state/accounts.mjs';
import { replaceSession } from '../state/session_change.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { field, twice } from '../dialogs/controls.mjs';
import { accountForm, button, knownUsername, newPasswordField, passwordField } from './forms.mjs';
import { canUsePasskeys, createPasskey, discardPasskey } from './passkeys.mjs';
import { Proof } from './proof.mjs';

/** @import { Methods } from './forms.mjs' */

/**
 * @typedef {object} Item a passkey or a device
 * @property {string} id
 * @property {string} name
 * @property {number} created
 * @property {number} [last_used]
 * @property {string} [address] from which a device signed in
 * @property {boolean} [current]
 */

/**
 * @typedef {object} Account from GET /v1/account
 * @property {string} user
 * @property {boolean} built_in
 * @property {boolean} password whether it has one
 * @property {string} [email]
 * @property {string} [pending_email] an address that hasn't been confirmed
 * @property {Item[]} passkeys
 */

/**
 * @typedef {object} PasswordChange a request that replaces the password, and its texts
 * @property {string} title
 * @property {string} label of the form's button
 * @property {string} method
 * @property {string} path
 * @property {boolean} hasPassword whether the account has one afterward
 * @property {string[]} effects
 * @property {Section} section shows the result
 * @property {string} done
 * @property {string} pending the result during an outage
 */

const CONSEQUENCES = t('This signs out your other devices, and ends your invite links and email digests. '
  + 'Your webhooks and bots are suspended until you give them new tokens.');

/**
 * Opens the dialog, or rejects with a sentence for the user.
 * @param {string} token
 * @param {() => void} onNewPassword is called before the client connects with its new session
 */
export async function openAccount(token, onNewPassword) {
  const [methods, account] = await Promise.all([call('GET', '/v1/login'), call('GET', '/v1/account', { token })]);
  if (account.built_in) await new AccountDialog(token, methods, onNewPassword).open(account);
  else {
    dialog(t('Account'), h('p', {},
      rich('You’re signed in as {user} with single sign-on or a token, so Parley has no password or passkeys for you.',
        { user: h('strong', { dir: 'ltr' }, account.user) })));
  }
}

/** Section is a part of the dialog with its own status line and error. */
class Section {
  #heading;
  #body = h('div', {});
  #status = h('p', { class: 'hint', role: 'status' });
  #problem = h('p', { class: 'problem', role: 'alert' });
  #isBusy = false;

  /** @param {string} title */
  constructor(title) {
    this.#heading = h('h3', { tabindex: -1 }, title);
    this.el = h('section', { class: 'setting', 'aria-label': title },
      this.#heading, this.#body, this.#status, this.#problem);
  }

  /** @param {...(Node | false)} content */
  draw(...content) {
    const hadFocus = this.#body.contains(document.activeElement);
    this.#body.replaceChildren(...content.filter(Boolean));
    if (hadFocus) this.#heading.focus();
  }

  /**
   * Runs one action at a time, and shows the sentence that it returns or throws.
   * @param {() => Promise<string>} action
   */
  async run(action) {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#status.textContent = this.#problem.textContent = '';
    try {
      this.#status.textContent = await action();
    } catch (error) {
      this.#problem.textContent = /** @type {Error} */ (error).message;
    }
    this.#isBusy = false;
  }
}

class AccountDialog {
  #password = new Section(t('Password'));
  #passkeys = new Section(t('Passkeys'));
  #email = new Section(t('Recovery email'));
  #devices = new Section(t('Devices'));
  #theft = new Section(t('Compromised account'));
  #token;
  #methods;
  #proof;
  #onNewPassword;

  /**
   * @param {string} token
   * @param {Methods} methods
   * @param {() => void} onNewPassword
   */
  constructor(token, methods, onNewPassword) {
    this.#onNewPassword = onNewPassword;
    this.#token = token;
    this.#methods = methods;
    this.#proof = new Proof(token, methods);
  }

  /** @param {Account} account */
  async open(account) {
    await this.#draw(account);
    dialog(t('Account'), h('p', {}, rich('Signed in as {user}', { user: h('strong', { dir: 'ltr' }, account.user) })),
      this.#password.el, this.#passkeys.el, (this.#methods.email || account.email) && this.#email.el, this.#devices.el,
      this.#theft.el);
  }

  async #reload() {
    await this.#draw(await call('GET', '/v1/account', { token: this.#token }));
  }

  /** @param {Account} account */
  async #draw(account) {
    const { devices } = await call('GET', '/v1/account/devices', { token: this.#token });
    this.#drawPassword(account);
    this.#drawPasskeys(account);
    this.#drawEmail(account);
    this.#drawDevices(devices);
    this.#drawTheft(account);
  }

  /** @param {Account} account */
  #drawPassword(account) {
    const title = account.password ? t('Change password') : t('Add a password');
    const edit = () => this.#askForPassword(account, {
      title,
      label: t('Save password'),
      method: 'PUT',
      path: '/v1/account/password',
      hasPassword: true,
      effects: [CONSEQUENCES],
      section: this.#password,
      done: t('Password saved. Your other devices were signed out.'),
      pending: t('Password saved. Your other devices may stay connected until an outage ends.'),
    });
    this.#password.draw(button(title, edit, 'secondary'));
  }

  /** @param {Account} account */
  #drawTheft(account) {
    const title = t('Secure account');
    const removal = t('Your recovery email and passkeys will be removed. If you confirm with a passkey, you keep it.');
    const secure = () => {
      this.#proof.forget(); // the credential that the user presents next decides what stays
      this.#askForPassword(account, {
        title,
        label: title,
        method: 'POST',
        path: '/v1/account/secure',
        hasPassword: account.password,
        effects: [removal, CONSEQUENCES],
        section: this.#theft,
        done: t('Account secured. Your other devices were signed out.'),
        pending: t('Account secured. Your other devices may stay connected until an outage ends.'),
      });
    };
    this.#theft.draw(h('p', { class: 'hint' }, t('If someone else may have access to your account, lock them out.')),
      button(title, secure, 'secondary'));
  }

  /**
   * Opens the form for a request that replaces the password, and with it this browser's session.
   * @param {Account} account
   * @param {PasswordChange} change
   */
  #askForPassword(account, { title, label, method, path, hasPassword, effects, section, done, pending }) {
    const hasPasskey = account.passkeys.length > 0 && canUsePasskeys(this.#methods);
    const current = account.password && passwordField(t('Current password'), { required: !hasPasskey },
      hasPasskey ? t('Leave blank to confirm with a passkey.') : '', 'current');
    const next = hasPassword && newPasswordField(t('New password'), this.#methods);
    const hints = effects.map((effect) => h('p', { class: 'hint' }, effect));

    const box = dialog(title, accountForm(label, async () => {
      if (current) {
        // The server calls both fields "password". The first one with that name gets the error.
        current.input.dataset.field = 'password';
        if (current.input.value) await this.#proof.obtain({ password: current.input.value }, box);
        delete current.input.dataset.field;
      }
      if (!await this.#proof.require(account)) return;

      const body = next ? { password: next.input.value } : {};
      const saved = await replaceSession(async () => {
        const response = await this.#proof.send(account, method, path, body, box);
        if (response) this.#onNewPassword();
        return response;
      });
      if (!saved) return;

      this.#proof.forget(); // it belongs to the former session
      box.close();
      await section.run(() => this.#reload().then(() => (saved.pending ? pending : done)));
    }, knownUsername(account.user), current && current.el, next && next.el, ...hints));
    const first = current || next;
    if (first) first.input.focus();
  }

  /** @param {Account} account */
  #drawPasskeys(account) {
    const add = async () => {
      if (!await this.#proof.require(account)) return '';
      const passkey = await createPasskey('/v1/account/passkeys/creation-options', { token: this.#token, body: {} });
      if (!await this.#proof.send(account, 'POST', '/v1/account/passkeys', { passkey })) return '';
      await this.#reload();
      return t('Passkey added.');
    };
    const remove = async (/** @type {Item} */ { id }) => {
      if (!await this.#proof.send(account, 'DELETE', passkeyPath(id))) return '';
      discardPasskey(this.#methods, id);
      await this.#reload();
      return t('Passkey removed.');
    };
    const isLast = !account.password && account.passkeys.length === 1;
    this.#passkeys.draw(
      list(account.passkeys, (created) => t('Added {when}', { when: created }), (passkey) => [
        Object.assign(button(t('Rename'), () => this.#rename(passkey)),
          { ariaLabel: t('Rename {name}', { name: passkey.name }) }),
        !isLast && dangerous(t('Remove'), t('Remove {name}', { name: passkey.name }),
          () => this.#passkeys.run(() => remove(passkey))),
      ]),
      canUsePasskeys(this.#methods)
        ? button(t('Add a passkey'), () => this.#passkeys.run(add), 'secondary')
        : h('p', { class: 'hint' }, t('Passkeys aren’t available in this browser or at this address.')));
  }

  /** @param {Item} passkey */
  #rename({ id, name }) {
    const { input, el } = field(t('Name'), '', {
      value: name, required: true, maxlength: 50, autofocus: true, dir: 'auto',
    });
    const box = dialog(t('Rename passkey'), accountForm(t('Save'), async () => {
      await call('PATCH', passkeyPath(id), { token: this.#token, body: { name: input.value.trim() } });
      box.close();
      await this.#passkeys.run(() => this.#reload().then(() => t('Passkey renamed.')));
    }, el));
    input.select();
  }

  /** @param {Account} account */
  #drawEmail(account) {
    const address = field(t('Email address'), t('For reset links and security notices. Leave blank to remove it.'), {
      type: 'email', name: 'email', autocomplete: 'email', value: account.email, dir: 'ltr',
    });
    const pending = account.pending_email;
    this.#email.draw(accountForm(t('Save'), () => this.#email.run(async () => {
      const email = address.input.value.trim();
      if (!await this.#proof.send(account, 'PUT', '/v1/account/email', { email })) return '';
      await this.#reload();
      return email ? t('A confirmation link was sent to {email}.', { email }) : t('Recovery email removed.');
    }), address.el),
    Boolean(pending) && h('p', { class: 'hint' }, t('{email} isn’t confirmed yet.', { email: pending ?? '' })));
  }

  /** @param {Item[]} stored */
  #drawDevices(stored) {
    const devices = stored.map((device) => ({ ...device, name: deviceLabel(device.name) }));
    const signOut = async (/** @type {Item} */ { id, name }) => {
      const path = `/v1/account/devices/${encodeURIComponent(id)}`;
      const { pending } = await call('DELETE', path, { token: this.#token });
      await this.#reload();
      if (pending) return t('{device} was signed out, but may stay connected until an outage ends.', { device: name });
      return t('{device} was signed out.', { device: name });
    };
    this.#devices.draw(list(devices, (created) => t('Signed in {when}', { when: created }), (device) => (device.current
      ? h('span', { class: 'hint' }, t('This device'))
      : dangerous(t('Sign out'), t('Sign out {device}', { device: device.name }),
        () => this.#devices.run(() => signOut(device))))));
  }
}

/** @param {string} id */
const passkeyPath = (id) => `/v1/account/passkeys/${encodeURIComponent(id)}`;

/**
 * @param {Item[]} items
 * @param {(created: string) => string} describe says what happened at the time when an item was created
 * @param {(item: Item) => Node | (Node | false)[]} aside
 * @returns {HTMLElement}
 */
function list(items, describe, aside) {
  const details = (/** @type {Item} */ { created, last_used: used, address }) =>
    [describe(when(created)), used && t('Last used {when}', { when: when(used) }), address && isolate(address)]
      .filter(Boolean).join(' · ');
  return h('ul', { class: 'links' }, items.map((item) => h('li', {},
    h('span', { class: 'member' }, h('bdi', {}, item.name), h('span', { class: 'meta' }, details(item))),
    aside(item))));
}

/**
 * Returns a button that acts on an item at the second click.
 * @param {string} label
 * @param {string} spoken the label for screen readers, which names the item
 * @param {() => unknown} action
 * @returns {HTMLElement}
 */
function dangerous(label, spoken, action) {
  const props = { class: 'link danger', type: 'button', 'aria-label': spoken, onclick: twice(action) };
  return h('button', props, label);
}
