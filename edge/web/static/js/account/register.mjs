// The screen that creates an account: for the first administrator, by invitation, or by open sign-up.

import { COOKIE } from '../../../../client/js/cookie.mjs';
import { format as addressOf } from '../shared/address.mjs';
import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';
import { field } from '../dialogs/controls.mjs';
import { invitedBy } from '../dialogs/invitations.mjs';
import { accountForm, button, newCredential, usernameField } from './forms.mjs';

/** @import { Link } from '../state/accounts.mjs' */
/** @import { Screens } from './screens.mjs' */

/**
 * @param {Screens} screens
 * @param {string} [link] none for open sign-up
 * @param {Link} [about]
 */
export function register(screens, link, about) {
  const { tab, onToken } = screens.app;
  const isSetup = about?.kind === 'setup';
  const name = field(t('Full name'), t('Optional. Shown next to your messages.'), {
    name: 'name', autocomplete: 'name', autocapitalize: 'words', dir: 'auto', maxlength: 64, autofocus: true,
  });
  const username = usernameField(t('Username'), {},
    t('Letters, numbers, periods, hyphens and underscores. You can’t change it later.'));
  const credential = newCredential(screens.methods, t('Password'));
  const form = accountForm(t('Create account'), async () => {
    const session = await credential.submit('/v1/login/register', { user: username.input.value.trim(), link });
    const token = COOKIE + session.user;
    await saveName(token, name.input.value.trim());
    tab.set('link', null);
    if (isSetup) tab.set('invite', true);
    if (session.conv) { // otherwise the app offers to join
      tab.set('join', null);
      history.replaceState(null, '', location.pathname + addressOf(session.conv));
    }
    onToken(token);
  }, name.el, username.el, ...credential.fields);

  if (isSetup) {
    screens.show(t('Set up Parley'),
      h('p', {}, t('Create the first administrator’s account. Then invite your team.')), form,
      h('p', { class: 'footer' }, button(t('Cancel'), () => screens.leave())));
    return;
  }
  const intro = about && `${invitedBy(about)} ${t('Sign in to accept.')}`;
  const toSignIn = button(t('Sign in'), () => screens.signIn({ intro }));
  screens.show(about?.room ? t('Join {room}', { room: about.room }) : t('Create your account'),
    about ? h('p', {}, `${invitedBy(about)} ${t('Create an account to accept.')}`) : false, form,
    h('p', { class: 'footer' }, h('span', {}, t('Already have an account?'), ' ', toSignIn)));
}

/**
 * Sets the display name. A failure doesn't hold the user up, because the account exists and Settings has the field.
 * @param {string} token
 * @param {string} name
 */
async function saveName(token, name) {
  if (name) await call('PATCH', '/v1/profile', { token, body: { name } }).catch(() => {});
}
