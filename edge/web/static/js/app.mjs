// The start of the web client: keeps the token, makes the client and its views, and draws
// them once per frame when something changed.

import {
  consoleAddress, consoleIn, detailsAddress, detailsIn, format as addressOf, invitationIn, oneTimeLinkIn,
  parse as parseAddress,
} from './shared/address.mjs';
import { call } from './state/accounts.mjs';
import { ActivityLink } from './views/view_activity_link.mjs';
import { Alerts } from './views/alerts.mjs';
import { Archive } from './state/archive.mjs';
import { badgeOf } from './state/badges.mjs';
import { CallLink } from './views/view_call_link.mjs';
import { Client } from './state/client.mjs';
import { download } from './state/download.mjs';
import { h, iconButton, isVisible, setText } from './shared/dom.mjs';
import { explainDisconnect } from './shared/errors.mjs';
import { unsubscribe } from './state/push.mjs';
import { shieldComposition } from './shared/composition.mjs';
import { put } from './shared/put.mjs';
import { uuid } from './shared/random.mjs';
import { neighborOf } from './state/sections.mjs';
import { endSession, isCookie, session } from './state/session.mjs';
import * as settings from './state/settings.mjs';
import { moveFormer, Store } from './state/store.mjs';
import { SIGNED_OUT, tokenIn, Tokens, userOf } from './state/token.mjs';
import { invited } from './views/view_invitations.mjs';
import { isControl, shortcuts } from './views/view_keys.mjs';
import { ListView } from './views/view_list.mjs';
import { me } from './views/view_me.mjs';
import { newConversation } from './views/view_people.mjs';
import { RoomBrowser } from './views/view_rooms.mjs';
import { hasAccounts, loadFailure, question, restoreAddress, signIn, single } from './views/view_signin.mjs';
import { ConversationView } from './views/view_conversation.mjs';
import { WelcomeView } from './views/view_welcome.mjs';

const NOTICE_FOR = 6000; // ms
const LINKS_EVERY = 5000; // ms
const SAVE_AFTER = 2000; // ms after a change
const PRELOAD_AFTER = 5000; // ms after a welcome
const LINK = /^#(token|join|setup|reset|email|terminal)=/; // the fragments that arrive handles

const root = document.getElementById('app');
const notices = document.getElementById('notices');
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

function notice(message) {
  const el = h('div', { class: 'toast', dir: 'auto' }, message, iconButton('close', 'Dismiss', () => el.remove()));
  notices.append(el);
  while (notices.children.length > 3) notices.firstChild.remove();
  setTimeout(() => el.remove(), NOTICE_FOR);
  return el;
}

// nextScreen cancels what the page is about to show, and returns the signal for what it shows next.
function nextScreen() {
  screen.abort();
  screen = new AbortController();
  return screen.signal;
}

// failedToLoad reports a module that can't be downloaded. After an upgrade, the page's version is no longer served.
function failedToLoad() {
  throw new Error('Couldn’t load this part of Parley. Reload the page and try again.');
}

const loadProfileCard = () => import('./panel/profile_card.mjs').catch(failedToLoad);

// arrive begins, or goes on, with the token that there is. One in the URL's fragment is taken out of it, where it would stay in
// the history and be copied with the address. Unless this tab has asked for it, the user is asked whether to take it.
function arrive() {
  const invitation = invitationIn(location.hash);
  if (invitation) {
    tab.set('join', invitation); // until the user is signed in
    history.replaceState(history.state, '', location.pathname + addressOf(running?.client.open));
    running?.join();
  }
  const terminal = /^#terminal=(.+)/.exec(location.hash)?.[1];
  if (terminal) {
    tab.set('terminal', terminal); // until the user is signed in
    history.replaceState(history.state, '', location.pathname + addressOf(running?.client.open));
    running?.askAboutTerminal();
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
  const form = question(token, current && (userOf(current) || 'another user'), () => accept(token), () => {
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
  if (token) running = start(token);
  else document.title = 'Parley';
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
  if (loaded) await new loaded.Screens({ root, tab, signal, onToken: accept, onLeave: () => enter() }).start(message);
  else root.replaceChildren(loadFailure());
}

// signedOut: the token is not valid any more, or the user does not want it to be.
function signedOut(message) {
  const refused = tokens.get();
  tokens.forget(!message);
  enter(message, refused);
}

function start(token) {
  let scheduled = false;
  const changed = () => {
    if (scheduled) return;
    scheduled = true;
    // A hidden tab has no frames.
    if (document.visibilityState === 'visible') requestAnimationFrame(draw);
    else setTimeout(draw, 250);
  };
  const client = new Client({
    url: location.origin,
    token,
    user: userOf(token),
    store,
    away: () => document.visibilityState !== 'visible',
    on: {
      changed,
      notice,
      profile: (user) => loadProfileCard()
        .then(({ profileCard }) => profileCard(client, user, write))
        .catch((error) => notice(error.message)),
      connect: () => {
        const c = client.get(client.open);
        calls.load().then(() => direct.connect(c), (error) => notice(error.message));
      },
      signedOut: () => {
        unsubscribe(client).catch(() => {}); // who is signed out from elsewhere is not notified here either
        signedOut(client.connection.welcome ? 'You’ve been signed out. Sign in again to continue.'
          : 'Your sign-in is invalid or has expired. Sign in again, or contact your administrator.');
      },
      message: (c, event) => alerts.onMessage(c, event),
    },
    env: {
      WebSocket, now: () => performance.now(), date: () => Date.now(), setTimeout: (f, ms) => setTimeout(f, ms), clearTimeout: (timer) => clearTimeout(timer),
      random: Math.random, uuid, fetch: (...args) => fetch(...args), put,
      loadEncryption: () => import('./e2e/screens.mjs').catch(failedToLoad)
        .then((loaded) => loaded.start(client, { shell, conversation, openDetails, signOutEverywhere, reviewAccess })),
    },
  });

  // The address names the conversation in view: a reload opens it again, Back leads to the one before, and on a phone to the list.
  const open = (id, message = null, thread = null) => {
    const now = parseAddress(location.hash);
    if (id !== now.conv || now.thread || details?.isCovering) history.pushState({ within: true }, '', location.pathname + addressOf(id));
    if (thread) history.pushState({ within: true, thread: true }, '', location.pathname + addressOf(id, null, thread));
    show(id, message, thread);
  };
  const show = (id, message = null, thread = null) => {
    if (!consoleIn(location.hash)) admin?.update(); // closes it: a hidden chat can't scroll or take the focus
    const scrolled = conversation.leave();
    shell.dataset.pane = id ? 'conversation' : 'list';
    client.select(id, scrolled);
    details?.update();
    conversation.show(message, thread);
    if (!id) sidebar().focus();
    else if (!message && !thread && !matchMedia('(pointer: coarse)').matches) conversation.composer.focus();
  };
  // openThread shows the thread of a message beside the conversation, or closes it. On a phone, Back closes it.
  const openThread = (id, message = null) => {
    const address = location.pathname + addressOf(client.open, null, id);
    if (id && !parseAddress(location.hash).thread) history.pushState({ within: true, thread: true }, '', address);
    else if (!id && history.state?.thread) {
      history.back();
      return;
    } else history.replaceState(history.state, '', address);
    conversation.thread.show(client.get(client.open), id, message);
  };
  const go = async (id, message, thread) => {
    if (await client.directory.find(id)) open(id, message, thread);
    else notice('Couldn’t open this conversation. Check your connection, or ask a member to add you.');
  };
  // write opens the direct conversation with a user.
  const write = async (user) => {
    try {
      open(await client.create({ kind: 'dm', members: [user] }));
    } catch (error) {
      notice(error.message);
    }
  };
  const close = () => {
    history.replaceState(null, '', location.pathname);
    show(null);
  };
  const back = () => {
    if (isVisible(list.el)) sidebar().focus();
    else if (history.state?.within) history.back();
    else close();
  };
  // openNeighbour opens the conversation that stands above (-1) or below (1) the open one in the list, among all or the unread ones.
  const openNeighbour = (by, unread) => {
    const to = neighborOf(client, by, unread);
    if (to) open(to.id);
  };
  // find shows the search, which can be limited to a conversation. On a phone, Back leads from there to the conversation.
  const find = (within = null) => {
    if (!isVisible(list.el)) open(null);
    list.find(within);
  };
  // join asks about the invitation that was opened in this tab, if there is one.
  const join = () => {
    const invitation = tab.get('join');
    if (!invitation || client.connection.state !== 'online') return;
    tab.set('join', null);
    invited(client, invitation, open);
  };
  client.onFrame('welcome', join);
  // askAboutTerminal asks whether to sign in the parley chat whose link was opened in this tab, if there is one.
  const askAboutTerminal = () => {
    const request = tab.get('terminal');
    if (!request || client.connection.state !== 'online') return;
    tab.set('terminal', null);
    import('./account/terminal.mjs').catch(failedToLoad)
      .then(({ approveTerminal }) => approveTerminal(token, request))
      .catch((error) => notice(error.message));
  };
  client.onFrame('welcome', askAboutTerminal);
  const invite = () => import('./account/invite.mjs').catch(failedToLoad)
    .then(({ invitePeople }) => invitePeople(token, client, open))
    .catch((error) => notice(error.message));
  client.onFrame('welcome', () => { // the first administrator starts by inviting the team
    if (tab.get('invite')) invite();
    tab.set('invite', null);
  });
  const account = async () => (await import('./account/settings.mjs').catch(failedToLoad))
    .openAccount(token, () => review(true));
  const review = async (isAfterSignOut) => (await import('./account/review.mjs').catch(failedToLoad))
    .reviewAccess(client, { token, isAfterSignOut, onAccount: hasAccounts && account });
  const reviewAccess = () => review(true).catch((error) => notice(error.message));
  client.onFrame('welcome', () => { // after a reset, or a sign-out everywhere, in this tab
    if (tab.get('review') === client.me) reviewAccess();
    tab.set('review', null);
  });

  // The details panel is open while the address names one of its tabs. On a phone, Back closes it.
  let details = null;
  let detailsLoad = null;
  const openDetails = (tab) => {
    const address = location.pathname + detailsAddress(client.open, tab);
    const { thread } = parseAddress(location.hash);
    if (thread || detailsIn(location.hash)) {
      const { within, details: isPushed = history.state?.thread } = history.state ?? {};
      history.replaceState({ within, details: isPushed }, '', address);
    } else history.pushState({ within: true, details: true }, '', address);
    conversation.thread.show(null, null);
    changed();
  };
  let isClosingDetails = false; // going back takes a moment, and a double click must do it once
  const closeDetails = () => {
    if (isClosingDetails) return;
    isClosingDetails = Boolean(history.state?.details);
    if (isClosingDetails) history.back();
    else history.replaceState(history.state, '', location.pathname + addressOf(client.open));
    changed();
  };
  const toggleDetails = (tab) => (detailsIn(location.hash)?.tab === tab ? closeDetails() : openDetails(tab));
  const loadDetails = () => import('./panel/details.mjs').catch(failedToLoad).then(({ Details }) => {
    details = new Details(client, conversation.el, { go, close: closeDetails, left: close });
    changed();
  }, (error) => {
    detailsLoad = null;
    if (!detailsIn(location.hash)) return;
    notice(error.message);
    history.replaceState({ within: history.state?.within }, '', location.pathname + addressOf(client.open));
  });
  // Once the first screen is up, the panel is downloaded, because the page's host may be unreachable when it is needed.
  client.onFrame('welcome', () => setTimeout(() => {
    detailsLoad ??= loadDetails();
    loadProfileCard().catch(() => {}); // a click on a name reports it
  }, PRELOAD_AFTER));

  // Calls are downloaded early too: after an upgrade, this page's files are no longer served, and it couldn't ring.
  let direct = null; // direct connections come with them
  const calls = new CallLink(client, () => Promise.all([import('./call/view.mjs'), import('./direct/view.mjs')])
    .catch(failedToLoad).then(([{ CallView }, { DirectView }]) => {
      direct = new DirectView(client, conversation.composer, open);
      return new CallView(client, open);
    }));
  client.onFrame('welcome', (welcome) => {
    if (welcome.calls) setTimeout(() => calls.load().catch(() => {}), PRELOAD_AFTER);
  });

  // The admin console takes the place of the chat while the address names it.
  let admin = null;
  let adminLoad = null;
  let beforeAdmin = null; // the conversation that was open
  const openAdmin = () => {
    beforeAdmin = client.open;
    location.hash = consoleAddress(list.admin.classList.contains('has-reports') ? 'reports' : 'users');
  };
  let countReports = null;
  const leaveAdmin = () => {
    countReports?.();
    const id = client.get(beforeAdmin) ? beforeAdmin : null;
    history.pushState(null, '', location.pathname + addressOf(id));
    show(id);
  };
  const loadAdmin = () => import('./admin/console.mjs').catch(failedToLoad).then(({ Console }) => {
    admin = new Console(client, token, shell, leaveAdmin);
    changed();
  }, (error) => {
    notice(error.message);
    adminLoad = null;
    leaveAdmin();
  });
  let isRoleKnown = false; // it is requested once, so that a storm of reconnects brings no more requests
  client.onFrame('welcome', async () => {
    if (isRoleKnown) return;
    const role = await call('GET', '/v1/account', { token }).catch(() => null);
    isRoleKnown = role !== null;
    list.admin.hidden = !role?.admin;
    if (!role?.admin) return;
    const badge = await import('./admin/report_badge.mjs').catch(() => null);
    countReports ??= badge?.watchReports(client, token, list.admin, role.open_reports ?? 0);
  });

  // follow opens what the address names, once that is known.
  let following = '';
  const follow = async () => {
    const { conv, message, thread } = parseAddress(location.hash);
    if (!conv || client.open || following === conv) return;
    if (client.get(conv)) {
      if (message) history.replaceState(history.state, '', location.pathname + addressOf(conv, null, thread));
      show(conv, message, thread);
      return;
    }
    if (client.connection.state !== 'online') return;
    following = conv;
    const found = await client.directory.find(conv);
    if (found) changed();
    else if (client.connection.state === 'online') close();
    following = '';
  };

  const archive = new Archive(userOf(token));
  let saving = null; // the timer
  let archived = null; // what the archive had, until it is shown or not needed
  const save = () => {
    saving = null;
    if (running?.client === client) archive.save(client.list());
  };

  // end ends this session, or all of the user's.
  const end = async (everywhere) => {
    await unsubscribe(client);
    if (!everywhere && !isCookie(token)) return;
    client.connection.close(); // the server would end it
    try {
      await endSession(token, everywhere);
    } catch (error) {
      client.connection.open();
      throw error;
    }
  };
  // signOutEverywhere locks out an intruder. This browser keeps its keys, which may be the only ones to the history.
  const signOutEverywhere = async () => {
    await end(true);
    signedOut('You’ve been signed out everywhere. Sign in again to finish securing your account.');
  };

  let panel = null; // the dialog that was opened last
  const begin = () => newConversation(client, open);
  const browse = () => {
    panel = new RoomBrowser(client, { open: go, create: () => newConversation(client, open, true) });
  };
  const activity = new ActivityLink(client, () => import('./activity/view.mjs').catch(failedToLoad), go);
  const sidebar = () => (activity.isOpen ? activity : list);
  const openActivity = () => {
    if (!isVisible(list.el)) open(null);
    activity.open();
  };
  const list = new ListView(client, {
    links: activity.el,
    onOpen: open,
    onGo: go,
    onNew: begin,
    onAdmin: openAdmin,
    onInvite: hasAccounts && invite,
    onBrowse: browse,
    onWrite: write,
    onDetails: (id) => {
      open(id);
      openDetails('about');
    },
    onMe: () => {
      panel = me(client, async (everywhere) => {
        const keyring = client.encrypted.hasKeys ? await client.encrypted.load() : client.encrypted.keyring;
        if (keyring && !await keyring.screens.confirmSignOut(everywhere)) return false;
        await end(everywhere);
        if (everywhere) tab.set('review', client.me);
        await keyring?.forget();
        client.forget();
        archive.remove();
        tokens.tellSignOut(userOf(token));
        signedOut('');
        return true;
      }, hasAccounts && account, () => download('/v1/export', `parley-${client.me}.zip`, token),
      client.connection.welcome?.calls && calls.settings(), () => review(false));
    },
  });
  list.search.addEventListener('focus', () => activity.close()); // the results need its place
  const conversation = new ConversationView(client, store, { callButtons: calls.el, onBack: back, onGo: go, onThread: openThread, onSearch: () => find(client.open), onWrite: write, onDetails: toggleDetails });
  const looking = (conv) => document.visibilityState === 'visible' && document.hasFocus() && client.open === conv
    && !details?.isCovering && document.documentElement.dataset.call !== 'expanded';
  const alerts = new Alerts(client, { looking, open });
  const welcome = new WelcomeView(client, { wide: conversation.el, narrow: list.scroller }, {
    open,
    browse,
    createRoom: () => newConversation(client, open, true),
    write: begin,
    editProfile: () => list.me.click(),
    invite: hasAccounts && invite,
  });
  const why = h('span', {});
  const offline = h('div', { class: 'offline', role: 'status', hidden: true }, why,
    h('button', { class: 'link', type: 'button', onclick: () => client.connection.retryNow() }, 'Retry now'));
  const shell = h('main', { class: 'shell', 'data-pane': 'list' }, h('h1', { class: 'sr' }, 'Parley'), offline, list.el, conversation.el);

  function draw() {
    scheduled = false;
    if (running?.client !== client) return;
    saving ??= setTimeout(save, SAVE_AFTER);
    if (archived && client.restore(archived)) archived = null;
    const { state, reason } = client.connection;
    shell.dataset.state = state;
    offline.hidden = state === 'online' || !reason;
    setText(why, explainDisconnect(client.connection));
    if (client.open && !client.get(client.open)) { // it was deleted
      for (const box of document.querySelectorAll('dialog')) box.close();
      list.update();
      close();
    }
    if (consoleIn(location.hash)) adminLoad ??= loadAdmin();
    admin?.update();
    follow();
    if (detailsIn(location.hash)) detailsLoad ??= loadDetails();
    details?.update();
    list.update();
    activity.update();
    calls.update();
    direct?.update();
    welcome.update(list.isSearch);
    conversation.update();
    if (panel?.box.isConnected) panel.update();
    const current = client.get(client.open);
    const unread = client.list().filter((c) => badgeOf(client, c).isBold);
    alerts.count(unread, current ? client.title(current) : admin?.title);
  }

  const stopped = new AbortController();
  const listen = (target, type, f) => target.addEventListener(type, f, { signal: stopped.signal });
  listen(window, 'online', () => client.connection.network(true));
  listen(window, 'offline', () => client.connection.network(false));
  listen(window, 'focus', changed);
  listen(window, 'popstate', () => {
    const wasClosingDetails = isClosingDetails;
    isClosingDetails = false;
    if (wasClosingDetails && detailsIn(location.hash)) closeDetails(); // they were open before a thread, too
    if (LINK.test(location.hash)) {
      admin?.update(); // closes it, before the link opens a dialog
      return;
    }
    const { conv, message, thread } = parseAddress(location.hash);
    activity.onPopState();
    const leavesAdmin = admin?.title && !consoleIn(location.hash);
    if (conv && message) {
      // Otherwise Back would follow the link again.
      history.replaceState(history.state, '', location.pathname + addressOf(conv));
      go(conv, message, thread);
    } else if (conv !== client.open || leavesAdmin) show(client.get(conv) ? conv : null, null, client.get(conv) && thread);
    else if (client.open) conversation.thread.show(client.get(client.open), thread);
    changed();
  });
  if (navigator.serviceWorker) listen(navigator.serviceWorker, 'message', ({ data }) => go(data.open, null, data.thread)); // a notification was clicked
  listen(window, 'pagehide', save);
  listen(window, 'beforeunload', (event) => {
    const isStored = store.isLasting && client.encrypted.secrets.unsaved.size === 0;
    if (client.files.isBusy || (client.outbox.items.length > 0 && !isStored)) event.preventDefault(); // or it's lost
  });
  listen(document, 'visibilitychange', () => {
    if (document.visibilityState !== 'visible') return;
    client.connection.retryNow();
    client.connection.check();
    changed();
  });
  listen(document, 'keydown', (event) => {
    if (admin?.title) {
      admin.onKey(event);
      return;
    }
    const m = event.shiftKey && openActivity;
    const act = isControl(event) ? { k: find, m, M: m, '/': shortcuts }[event.key] : event.altKey && { ArrowUp: () => openNeighbour(-1, event.shiftKey), ArrowDown: () => openNeighbour(1, event.shiftKey) }[event.key];
    if (!act || document.querySelector('dialog:modal')) return;
    event.preventDefault();
    act();
  });
  store.onRemoved((name, former) => {
    client.outbox.removed(name);
    if (name === SIGNED_OUT && former === userOf(token)) signedOut('');
    else changed();
  }, stopped.signal);
  // The network view shows which regions can be reached by now.
  const links = setInterval(() => {
    if (settings.get('view') === 'network' && document.visibilityState === 'visible') client.connection.locate();
  }, LINKS_EVERY);

  root.replaceChildren(shell);
  client.start();
  archive.load().then((records) => { // whatever comes first: the archive or the server
    archived = records;
    changed();
  });
  changed();
  return {
    client,
    join,
    askAboutTerminal,
    stop: () => {
      stopped.abort();
      clearInterval(links);
      admin?.el.remove();
      calls.stop();
      direct?.stop();
      client.stop();
    },
  };
}

window.addEventListener('hashchange', () => { if (LINK.test(location.hash)) arrive(); });
shieldComposition(window);
settings.apply();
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
