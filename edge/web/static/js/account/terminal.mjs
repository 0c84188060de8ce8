// The page on which a user approves the sign-in of parley chat. The code goes only to this computer or through the
// user's clipboard, so whoever sent them the link gains nothing from a click.

import { copy } from '../shared/clipboard.mjs';
import { h } from '../shared/dom.mjs';
import { call } from '../state/accounts.mjs';
import { userOf } from '../state/token.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';

const TITLE = 'Sign in to your terminal';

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
    dialog('You’re all set', h('p', {}, 'You can close this tab and return to your terminal.'));
    return;
  }
  if (!challenge || Number(port) > 65535) {
    dialog(TITLE, h('p', {}, 'This link is incomplete. Copy all of it from your terminal and try again.'));
    return;
  }
  const approve = async () => {
    const { code } = await call('POST', '/v1/terminal/code', { token, body: { challenge } });
    box.close();
    if (port) location.assign(`http://127.0.0.1:${port}/?${new URLSearchParams({ code })}`);
    else showCode(code);
  };
  const box = dialog(TITLE,
    h('p', {}, 'The terminal will be able to read and send messages as ', h('strong', {}, userOf(token)), '.'),
    h('p', {}, 'Continue only if you just ran ', h('code', {}, 'parley chat'), ' yourself.'),
    form('Continue', approve));
}

/** @param {string} code */
function showCode(code) {
  const status = h('p', { class: 'hint', role: 'status' });
  const { el, input } = field('Code', 'Paste it in your terminal within 5 minutes.', { value: code, readonly: true });
  input.addEventListener('focus', () => /** @type {HTMLInputElement} */ (input).select());
  const onclick = async () => { status.textContent = await copy(code); };
  const button = h('button', { class: 'primary', type: 'button', onclick }, 'Copy code');
  const warning = h('p', {},
    h('strong', {}, 'Never send this code to anyone.'), ' It gives access to your account.');
  dialog('Your sign-in code', warning, el, button, status);
  button.focus();
}
