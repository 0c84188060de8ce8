// Connecting an account that uses tokens to single sign-on.

import { actionRow } from '../dialogs/controls.mjs';
import { t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';
import { isCookie } from '../state/session.mjs';
import { single } from '../views/view_signin.mjs';

/**
 * Returns the row that leads to the provider, unless there is none or the session has a cookie. Such a session comes
 * from single sign-on already, or from a built-in account, which can't use it.
 * @param {string} token the user's
 * @returns {HTMLElement | false}
 */
export function connectRow(token) {
  return single && !isCookie(token) && actionRow(
    t('Connect single sign-on'),
    t('Sign in to this account through your organization from now on.'),
    async () => location.assign((await call('POST', '/v1/signin', { token })).url),
  );
}
