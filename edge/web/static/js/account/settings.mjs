// The dialog for the user's account: password, passkeys, recovery email and devices.

import { h } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { call } from '../state/accounts.mjs';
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

const CONSEQUENCES = 'This signs out your other devices, and ends your invite links and email digests. '
  + 'Your webhooks and bots are suspended until you give them new tokens.';

/**
 * Opens the dialog, or rejects with a sentence for the user.
 * @param {string} token
 * @param {() => Promise<void>} onNewPassword shows what remains of the account's access
 */
export async function openAccount(token, onNewPassword) {
  const [methods, account] = await Promise.all([call('GET', '/v1/login'), call('GET', '/v1/account', { token })]);
  if (account.built_in) await new AccountDialog(token, methods, onNewPassword).open(account);
  else {
    dialog('Account', h('p', {}, 'You’re signed in as ', h('strong', {}, account.user),
      ' with single sign-on or a token, so Parley has no password or passkeys for you.'));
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
  #password = new Section('Password');
  #passkeys = new Section('Passkeys');
  #email = new Section('Recovery email');
  #devices = new Section('Devices');
  #token;
  #methods;
  #proof;
  #onNewPassword;

  /**
   * @param {string} token
   * @param {Methods} methods
   * @param {() => Promise<void>} onNewPassword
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
    dialog('Account', h('p', {}, 'Signed in as ', h('strong', {}, account.user)),
      this.#password.el, this.#passkeys.el, (this.#methods.email || account.email) && this.#email.el, this.#devices.el);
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
  }

  /** @param {Account} account */
  #drawPassword(account) {
    const title = account.password ? 'Change password' : 'Add a password';
    const edit = () => {
      const hasPasskey = account.passkeys.length > 0 && canUsePasskeys(this.#methods);
      const current = account.password && passwordField('Current password', { required: !hasPasskey },
        hasPasskey ? 'Leave blank to confirm with a passkey.' : '');
      const next = newPasswordField('New password', this.#methods);
      const box = dialog(title, accountForm('Save password', async () => {
        if (current) {
          // The server calls both fields "password". The first one with that name gets the error.
          current.input.dataset.field = 'password';
          if (current.input.value) await this.#proof.obtain({ password: current.input.value }, box);
          delete current.input.dataset.field;
        }
        const body = { password: next.input.value };
        const saved = await this.#proof.send(account, 'PUT', '/v1/account/password', body, box);
        if (!saved) return;
        box.close();
        await this.#password.run(async () => {
          await this.#reload();
          await this.#onNewPassword().catch(() => {}); // the settings offer it again
          if (saved.pending) return 'Password saved. Your other devices may stay connected until an outage ends.';
          return 'Password saved. Your other devices were signed out.';
        });
      }, knownUsername(account.user), current && current.el, next.el, h('p', { class: 'hint' }, CONSEQUENCES)));
      (current || next).input.focus();
    };
    this.#password.draw(button(title, edit, 'secondary'));
  }

  /** @param {Account} account */
  #drawPasskeys(account) {
    const add = async () => {
      if (!await this.#proof.require(account)) return '';
      const passkey = await createPasskey('/v1/account/passkeys/creation-options', { token: this.#token, body: {} });
      if (!await this.#proof.send(account, 'POST', '/v1/account/passkeys', { passkey })) return '';
      await this.#reload();
      return 'Passkey added.';
    };
    const remove = async (/** @type {Item} */ { id }) => {
      if (!await this.#proof.send(account, 'DELETE', passkeyPath(id))) return '';
      discardPasskey(this.#methods, id);
      await this.#reload();
      return 'Passkey removed.';
    };
    const isLast = !account.password && account.passkeys.length === 1;
    this.#passkeys.draw(
      list(account.passkeys, 'Added', (passkey) => [
        Object.assign(button('Rename', () => this.#rename(passkey)), { ariaLabel: `Rename ${passkey.name}` }),
        !isLast && dangerous('Remove', passkey, () => this.#passkeys.run(() => remove(passkey))),
      ]),
      canUsePasskeys(this.#methods)
        ? button('Add a passkey', () => this.#passkeys.run(add), 'secondary')
        : h('p', { class: 'hint' }, 'Passkeys aren’t available in this browser or at this address.'));
  }

  /** @param {Item} passkey */
  #rename({ id, name }) {
    const { input, el } = field('Name', '', { value: name, required: true, maxlength: 50, autofocus: true });
    const box = dialog('Rename passkey', accountForm('Save', async () => {
      await call('PATCH', passkeyPath(id), { token: this.#token, body: { name: input.value.trim() } });
      box.close();
      await this.#passkeys.run(() => this.#reload().then(() => 'Passkey renamed.'));
    }, el));
    input.select();
  }

  /** @param {Account} account */
  #drawEmail(account) {
    const address = field('Email address', 'For reset links and security notices. Leave blank to remove it.', {
      type: 'email', name: 'email', autocomplete: 'email', value: account.email,
    });
    const pending = account.pending_email;
    this.#email.draw(accountForm('Save', () => this.#email.run(async () => {
      const email = address.input.value.trim();
      if (!await this.#proof.send(account, 'PUT', '/v1/account/email', { email })) return '';
      await this.#reload();
      return email ? `A confirmation link was sent to ${email}.` : 'Recovery email removed.';
    }), address.el), Boolean(pending) && h('p', { class: 'hint' }, `${pending} isn’t confirmed yet.`));
  }

  /** @param {Item[]} devices */
  #drawDevices(devices) {
    const signOut = async (/** @type {Item} */ { id, name }) => {
      const path = `/v1/account/devices/${encodeURIComponent(id)}`;
      const { pending } = await call('DELETE', path, { token: this.#token });
      await this.#reload();
      if (pending) return `${name} was signed out, but may stay connected until an outage ends.`;
      return `${name} was signed out.`;
    };
    this.#devices.draw(list(devices, 'Signed in', (device) => (device.current
      ? h('span', { class: 'hint' }, 'This device')
      : dangerous('Sign out', device, () => this.#devices.run(() => signOut(device))))));
  }
}

/** @param {string} id */
const passkeyPath = (id) => `/v1/account/passkeys/${encodeURIComponent(id)}`;

/**
 * @param {Item[]} items
 * @param {string} verb what happened when an item was created
 * @param {(item: Item) => Node | (Node | false)[]} aside
 * @returns {HTMLElement}
 */
function list(items, verb, aside) {
  const details = (/** @type {Item} */ { created, last_used: used, address }) =>
    [`${verb} ${when(created)}`, used && `Last used ${when(used)}`, address].filter(Boolean).join(' · ');
  return h('ul', { class: 'links' }, items.map((item) => h('li', {},
    h('span', { class: 'member' }, h('bdi', {}, item.name), h('span', { class: 'meta' }, details(item))),
    aside(item))));
}

/**
 * Returns a button that acts on an item at the second click.
 * @param {string} label
 * @param {Item} item
 * @param {() => unknown} action
 * @returns {HTMLElement}
 */
function dangerous(label, { name }, action) {
  const props = { class: 'link danger', type: 'button', 'aria-label': `${label} ${name}`, onclick: twice(action) };
  return h('button', props, label);
}
