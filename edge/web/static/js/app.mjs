// The start of the web client: keeps the token, and shows the sign-in or, once there is a token, the shell.

import { Shell } from './app/shell.mjs';
import { format as addressOf, invitationIn, isOneTimeAddress, oneTimeLinkIn } from './shared/address.mjs';
import { shieldComposition } from './shared/composition.mjs';
import { session } from './state/session.mjs';
import * as settings from './state/settings.mjs';
import { moveFormer, Store } from './state/store.mjs';
import { tokenIn, Tokens, userOf } from './state/token.mjs';
import { loadTeam, teamName } from './views/view_brand.mjs';
import { hasAccounts, loadFailure, question, restoreAddress, signIn, single } from './views/view_signin.mjs';

const root = document.getElementById('app');
const store = new Store(storage('localStorage')); // of all tabs of this browser
const tab = new Store(storage('sessionStorage'));
const tokens = new Tokens(store, tab);
moveFormer(tab, store);
let running = null; // what the signed-in user has open
let linked = null; // the token of a link, until the user has said whether to take it
let screen = new AbortController(); // is aborted when the page shows something else

function storage(name) {
  try {
    return window[name];
  } catch {
    return null; // the browser forbids it
  }
}

// nextScreen cancels what the page is about to show, and returns the signal for what it shows next.
function nextScreen() {
  screen.abort();
  screen = new AbortController();
  return screen.signal;
}

// arrive begins, or goes on, with the token that there is. One in the URL's fragment is taken out of it, where it would stay in
// the history and be copied with the address. Unless this tab has asked for it, the user is asked whether to take it.
function arrive() {
  const invitation = invitationIn(location.hash);
  if (invitation) {
    tab.set('join', invitation); // until the user is signed in
    history.replaceState(history.state, '', location.pathname + addressOf(running?.client.open));
    running?.account.join();
  }
  const terminal = /^#terminal=(.+)/.exec(location.hash)?.[1];
  if (terminal) {
    tab.set('terminal', terminal); // until the user is signed in
    history.replaceState(history.state, '', location.pathname + addressOf(running?.client.open));
    running?.account.askAboutTerminal();
  }
  const oneTime = oneTimeLinkIn(location.hash);
  const told = tokenIn(location.hash, tab);
  if (oneTime || invitation || told) tab.set('link', oneTime); // until it is used, or another link is opened
  settings.set('view', new URLSearchParams(location.hash.slice(1)).get('view')); // the links of parley dev turn the network view on
  if (told || oneTime) history.replaceState(history.state, '', location.pathname + addressOf(running?.client.open));
  restoreAddress(tab);
  if (told?.expected) {
    accept(told.token);
    return;
  }
  if (told) linked = told.token;
  if (!running || oneTime) enter();
  else if (told) askAboutLink();
}

function accept(token) {
  linked = null;
  tokens.set(token);
  enter();
}

// askAboutLink asks whether to take the token of a link: in a dialog if a user is signed in, and otherwise in place of the page.
function askAboutLink() {
  const token = linked;
  const current = tokens.get();
  const forget = () => { if (linked === token) linked = null; };
  const form = question(token, current && (userOf(current) || true), () => accept(token), () => {
    forget();
    if (!current) enter();
  });
  if (current) {
    form.addEventListener('close', forget);
    return;
  }
  nextScreen(); // no answer replaces the question
  root.replaceChildren(form);
  root.querySelector('[autofocus]').focus();
}

// enter begins with the token that is kept, or with the session of this browser, unless that was refused. Otherwise it asks for one.
// An open question about a link stays: the token that is kept may be refused meanwhile.
async function enter(message = '', refused = null) {
  running?.stop();
  running = null;
  for (const box of document.querySelectorAll('dialog')) box.remove();
  const signal = nextScreen();
  if (tab.get('link')) { // also for a user who is signed in
    await showAccountScreens('', signal);
    return;
  }
  const token = tokens.get();
  if (token) running = new Shell(root, { token, tokens, store, tab, signedOut });
  else document.title = teamName();
  if (linked) askAboutLink();
  if (token || linked) return;
  if (single || hasAccounts) {
    const found = await session();
    if (signal.aborted) return;
    if (found && found !== refused) {
      tokens.set(found);
      enter();
      return;
    }
  }
  if (hasAccounts) {
    await showAccountScreens(message, signal);
    return;
  }
  root.replaceChildren(signIn(message, tab, accept));
  root.querySelector('[autofocus]').focus();
}

// showAccountScreens downloads the screens of built-in accounts, and shows the first one.
async function showAccountScreens(message, signal) {
  root.querySelector('.shell')?.remove();
  const loaded = await import('./account/screens.mjs').catch(() => null);
  if (signal.aborted) return;
  if (!loaded) {
    root.replaceChildren(loadFailure());
    if (navigator.onLine) window.dispatchEvent(new Event('parley-missing-file')); // reload.js tries again
    return;
  }
  await new loaded.Screens({ root, tab, signal, onToken: accept, onLeave: () => enter() }).start(message);
}

// signedOut: the token is not valid any more, or the user does not want it to be.
function signedOut(message) {
  const refused = tokens.get();
  tokens.forget(!message);
  enter(message, refused);
}

window.addEventListener('hashchange', () => { if (isOneTimeAddress(location.hash)) arrive(); });
shieldComposition(window);
settings.apply();
loadTeam(store);
arrive();

// A file that is dropped beside a conversation would replace the page.
for (const type of ['dragover', 'drop']) {
  window.addEventListener(type, (event) => {
    if (event.defaultPrevented || !event.dataTransfer.types.includes('Files')) return;
    event.preventDefault();
    event.dataTransfer.dropEffect = 'none';
  });
}

// The service worker opens the page without a network. The page's policy lets no other script address be made from text.
if (navigator.serviceWorker) {
  const policy = window.trustedTypes?.createPolicy('worker', { createScriptURL: () => '/worker.js' });
  navigator.serviceWorker.register(policy?.createScriptURL('') ?? '/worker.js').catch(() => {}); // the page works without it
}
