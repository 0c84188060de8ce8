// Tells an administrator of open reports, with a dot on the console's button.

import { h } from '../shared/dom.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';

/** @import { Client } from '../state/client.mjs' */

const CHECK_EVERY = 60_000; // ms

/**
 * Keeps the button up to date while the page is visible.
 * @param {Client} client
 * @param {string} token
 * @param {HTMLElement} button
 * @param {number} count the reports that are open now
 * @returns {() => Promise<void>} counts them again
 */
export function watchReports(client, token, button, count) {
  const dot = h('span', { class: 'dot' });
  const show = () => {
    dot.hidden = count === 0;
    button.classList.toggle('has-reports', count > 0);
    button.title = count > 0
      ? plural(count, 'Admin console: {count} report to review', 'Admin console: {count} reports to review')
      : t('Admin console');
  };
  const check = async () => {
    if (!button.isConnected) stop.abort(); // the user has signed out
    if (document.hidden || client.connection.state !== 'online') return;
    const account = await call('GET', '/v1/account', { token }).catch(() => null);
    if (!account) return;
    const open = account.open_reports ?? 0;
    if (open > count) client.on.notice(t('A message was reported. Review it in the admin console.'));
    count = open;
    show();
  };
  const stop = new AbortController();
  const timer = setInterval(check, CHECK_EVERY);
  stop.signal.addEventListener('abort', () => clearInterval(timer));
  document.addEventListener('visibilitychange', check, stop);
  button.append(dot);
  show();
  return check;
}
