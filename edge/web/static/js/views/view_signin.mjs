// What is shown where there is no token, or it is not valid any more: the way to the operator's
// page that gives one, or a form to paste it.

import { format as addressOf, parse as parseAddress } from '../shared/address.mjs';
import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { begin, userOf } from '../state/token.mjs';
import { brand } from './view_brand.mjs';
import { dialog } from './view_dialog.mjs';

// The server says in the page where people sign in. A path is its own single sign-on, which sets a cookie.
const PAGE = document.querySelector('meta[name="sign-in"]').content;
export const single = PAGE.startsWith('/');

/** Whether the server has built-in accounts. Their screens are in ../account. */
export const hasAccounts = document.querySelector('meta[name="accounts"]').content === 'on';

export function signIn(message, store, onToken) {
  const problem = h('p', { class: 'problem', role: 'alert' }, message);
  const parts = PAGE ? led(problem, store) : pasted(problem, onToken);
  return h('main', { class: 'signin' }, h('form', parts.form, brand('h1'), parts.fields));
}

function led(problem, store) {
  const link = pageLink(store, t('Sign in'), 'primary');
  link.autofocus = true;
  return { form: {}, fields: [h('p', {}, t('Sign in with your account to continue.')), problem, link] };
}

// pageLink returns a link to the operator's page or to single sign-on, or false if there is neither. That page sends
// people back here with the token in the fragment. return tells it where that is, and state comes back with the token.
export function pageLink(store, label, className) {
  if (!PAGE) return false;
  const to = new URL(PAGE, location.origin);
  if (!single) {
    to.searchParams.set('return', `${location.origin}/`);
    to.searchParams.set('state', begin(store));
  }
  return h('a', { class: className, href: to.href, onclick: () => keepAddress(store) }, label);
}

// keepAddress saves the conversation or message that the address names, because the sign-in leads back to the start page.
function keepAddress(store) {
  const { conv, message, thread } = parseAddress(location.hash);
  store.set('address', addressOf(conv, message, thread) || null);
}

// restoreAddress returns to the address at which this tab left to sign in, unless it was opened with another one.
export function restoreAddress(store) {
  const address = store.get('address');
  store.set('address', null);
  if (address && !location.hash) history.replaceState(history.state, '', location.pathname + address);
}

// tokenForm returns the form in which a token is pasted.
export function tokenForm(onToken) {
  const { form, fields } = pasted(h('p', { class: 'problem', role: 'alert' }), onToken);
  return h('form', form, fields);
}

// loadFailure takes the place of screens that can't be downloaded, as after an upgrade or without a network.
export function loadFailure() {
  return h('main', { class: 'signin' }, h('div', {}, brand('h1'),
    h('p', { role: 'alert' }, t('Reload the page to sign in.')),
    h('button', { class: 'primary', type: 'button', onclick: () => location.reload() }, t('Reload'))));
}

function pasted(problem, onToken) {
  const field = h('textarea', {
    id: 'token', rows: 4, spellcheck: 'false', autocomplete: 'off', autocapitalize: 'off', required: true, 'aria-describedby': 'token-hint', autofocus: true,
    dir: 'ltr',
  });
  const submit = (event) => {
    event.preventDefault();
    const token = field.value.trim();
    if (/^[\x21-\x7e]+$/.test(token)) onToken(token);
    else problem.textContent = t('This doesn’t look like a token. Copy it again, without spaces or line breaks.');
  };
  field.addEventListener('keydown', (event) => { if (event.key === 'Enter') submit(event); });
  return {
    form: { onsubmit: submit },
    fields: [
      h('p', {}, t('Open your sign-in link, or paste your token below.')),
      h('label', { for: 'token' }, t('Token')),
      field,
      h('p', { class: 'hint', id: 'token-hint' }, t('You’ll stay signed in on this browser until you sign out.')),
      problem,
      h('button', { class: 'primary', type: 'submit' }, t('Sign in')),
    ],
  };
}

// question asks whether to sign in with a token that came with a link: it may be one of somebody else's account. now is who is
// signed in, true if their token doesn't name them, or ''. The answer goes to onToken or onRefuse.
export function question(token, now, onToken, onRefuse) {
  const user = userOf(token);
  const title = user ? t('Sign in as {user}?', { user }) : t('Sign in with this link?');
  const current = now === true ? t('You’re currently signed in as another user.')
    : now && t('You’re currently signed in as {user}.', { user: now });
  const caution = user
    ? t('Continue only if {user} is your account. Otherwise, someone else could read your messages.', { user })
    : t('Continue only if this link is for your account. Otherwise, someone else could read your messages.');
  const warning = h('p', {}, current && `${current} `,
    user === now && now ? t('This link starts a new session for the same account.') : caution);
  const choices = (close) => [
    h('button', { class: 'primary', type: 'button', autofocus: true, onclick: () => { close(); onToken(); } },
      user ? t('Sign in as {user}', { user }) : t('Sign in')),
    h('button', { class: 'secondary', type: 'button', onclick: () => { close(); onRefuse(); } },
      now ? t('Keep current session') : t('Cancel')),
  ];
  if (now) {
    const box = dialog(title, warning, choices(() => box.close()));
    return box;
  }
  return h('main', { class: 'signin' }, h('form', { onsubmit: (event) => event.preventDefault() }, h('h1', {}, title), warning, choices(() => {})));
}
