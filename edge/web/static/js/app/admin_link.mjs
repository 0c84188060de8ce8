// The admin console takes the place of the chat while the address names it.

import { consoleAddress, consoleIn, format as addressOf } from '../shared/address.mjs';
import { call } from '../state/accounts.mjs';
import { showError } from '../views/view_toasts.mjs';
import { push } from './navigation.mjs';
import { parts } from './parts.mjs';

/** @import { Shell } from './shell.mjs' */

export class AdminLink {
  /** @type {import('../admin/console.mjs').Console | null} once it is downloaded */
  view = null;
  #shell;
  #isRequested = false;
  /** @type {string | null} the conversation that was open */
  #before = null;
  /** @type {(() => unknown) | undefined} */
  #countReports;
  /** The role is requested once, so that a storm of reconnects brings no more requests. */
  #isRoleKnown = false;

  /** @param {Shell} shell */
  constructor(shell) {
    this.#shell = shell;
    shell.client.onFrame('welcome', () => this.#isRoleKnown || this.#showButton());
  }

  async #showButton() {
    const { client, list, session: { token } } = this.#shell;
    const role = await call('GET', '/v1/account', { token }).catch(() => null);
    this.#isRoleKnown = role !== null;
    list.admin.hidden = !role?.admin;
    if (!role?.admin) return;
    const badge = await parts.reportBadge().catch(() => null);
    this.#countReports ??= badge?.watchReports(client, token, list.admin, role.open_reports ?? 0);
  }

  open = () => {
    const { client, list } = this.#shell;
    this.#before = client.open;
    location.hash = consoleAddress(list.admin.classList.contains('has-reports') ? 'reports' : 'users');
  };

  #leave = () => {
    this.#countReports?.();
    const id = this.#shell.client.get(this.#before) ? this.#before : null;
    push(null, addressOf(id));
    this.#shell.navigation.show(id);
  };

  #load() {
    const { client, el, session } = this.#shell;
    this.#isRequested = true;
    parts.console().then(({ Console }) => {
      this.view = new Console(client, session.token, el, this.#leave);
      client.on.changed();
    }, (error) => {
      showError(error);
      this.#isRequested = false;
      this.#leave();
    });
  }

  update() {
    if (consoleIn(location.hash) && !this.#isRequested) this.#load();
    this.view?.update();
  }
}
