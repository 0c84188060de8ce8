// The page on which a user approves the sign-in of parley chat. The code goes only to this computer or through the
// user's clipboard, so whoever sent them the link gains nothing from a click.

import { copy } from '../shared/clipboard.mjs';
import { h } from '../shared/dom.mjs';
import { rich, t, tAs } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';
import { userOf } from '../state/token.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';

const TITLE = t('Sign in to your terminal');

/** A challenge, and the loopback port on which the terminal listens, if any. */
const REQUEST = /^([\w-]{43})(?:\.([1-9]\d{3,4}))?$/;

/**
 * Asks whether to sign a terminal in.
 * @param {string} token of this browser
 * @param {string} request from the link; "done" when the terminal sends the browser back
 */
export function approveTerminal(token, request) {
  const [, challenge, port] = REQUEST.exec(request) ?? [];
  if (request === 'done') {
    dialog(t('You’re all set'), h('p', {}, t('You can close this tab and return to your terminal.')));
    return;
  }
  if (!challenge || Number(port) > 65535) {
    dialog(TITLE, h('p', {}, t('This link is incomplete. Copy all of it from your terminal and try again.')));
    return;
  }
  const approve = async () => {
    const { code } = await call('POST', '/v1/terminal/code', { token, body: { challenge } });
    box.close();
    if (port) location.assign(`http://127.0.0.1:${port}/?${new URLSearchParams({ code })}`);
    else showCode(code);
  };
  const box = dialog(TITLE,
    h('p', {}, rich('The terminal will be able to read and send messages as {user}.',
      { user: h('strong', { dir: 'ltr' }, userOf(token)) })),
    h('p', {}, rich('Continue only if you just ran {command} yourself.', { command: h('code', {}, 'parley chat') })),
    form(t('Continue'), approve));
}

/** @param {string} code */
function showCode(code) {
  const status = h('p', { class: 'hint', role: 'status' });
  const { el, input } = field(tAs('secret', 'Code'), t('Paste it in your terminal within 5 minutes.'), {
    value: code, readonly: true, dir: 'ltr',
  });
  input.addEventListener('focus', () => /** @type {HTMLInputElement} */ (input).select());
  const onclick = async () => { status.textContent = await copy(code); };
  const button = h('button', { class: 'primary', type: 'button', onclick }, t('Copy code'));
  const warning = h('p', {},
    h('strong', {}, t('Never send this code to anyone.')), ' ', t('It gives access to your account.'));
  dialog(t('Your sign-in code'), warning, el, button, status);
  button.focus();
}
