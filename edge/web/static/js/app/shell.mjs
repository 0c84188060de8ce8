// The page of a signed-in user: makes the client and its views, and draws them once per frame after a change.

import { h, setText } from '../shared/dom.mjs';
import { explainDisconnect } from '../shared/errors.mjs';
import { dayAt, followZone, ownZone, shownZone } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { put } from '../shared/put.mjs';
import { uuid } from '../shared/random.mjs';
import { Archive } from '../state/archive.mjs';
import { badgeOf } from '../state/badges.mjs';
import { Client } from '../state/client.mjs';
import * as settings from '../state/settings.mjs';
import { SIGNED_OUT, userOf } from '../state/token.mjs';
import { Alerts } from '../views/alerts.mjs';
import { isActive, isAway, isShown, watchAttention } from '../views/attention.mjs';
import { ActivityLink } from '../views/view_activity_link.mjs';
import { CallLink } from '../views/view_call_link.mjs';
import { ConversationView } from '../views/view_conversation.mjs';
import { isControl, shortcutKey } from '../views/view_keys.mjs';
import { ListView } from '../views/view_list.mjs';
import { hasAccounts } from '../views/view_signin.mjs';
import { notice, showError } from '../views/view_toasts.mjs';
import { WelcomeView } from '../views/view_welcome.mjs';
import { AccountLink } from './account_link.mjs';
import { AdminLink } from './admin_link.mjs';
import { DetailsLink } from './details_link.mjs';
import { Navigation } from './navigation.mjs';
import { parts } from './parts.mjs';
import { checkForUpgrade } from './upgrade.mjs';

/**
 * @typedef {object} Session
 * @property {string} token
 * @property {import('../state/token.mjs').Tokens} tokens
 * @property {import('../state/store.mjs').Store} store of all tabs of this browser
 * @property {import('../state/store.mjs').Store} tab
 * @property {(message: string) => void} signedOut replaces the shell with the sign-in
 */

const LINKS_EVERY = 5000; // ms
const CALENDAR_EVERY = 5000; // ms between checks of the time zone and the date
const SAVE_AFTER = 2000; // ms after a change
const PRELOAD_AFTER = 5000; // ms after a welcome
const HIDDEN_FRAME = 250; // ms; a hidden tab has no frames

export class Shell {
  /** @type {{box: HTMLElement, update: () => void} | null} the dialog that was opened last */
  dialog = null;
  /** @type {import('../direct/view.mjs').DirectView | null} it is downloaded with calls */
  #direct = null;
  #opening = new Set();
  #stopped = new AbortController();
  #isDue = false;
  #isSaveDue = false;
  #today = dayAt(Date.now()); // when the page was last drawn
  #why = h('span', {});
  #offline = h('div', { class: 'offline', role: 'status', hidden: true }, this.#why,
    h('button', { class: 'link', type: 'button', onclick: () => this.client.connection.retryNow() }, t('Retry now')));

  /**
   * @param {HTMLElement} root
   * @param {Session} session
   */
  constructor(root, session) {
    this.session = session;
    /** @type {Client} */
    this.client = this.#makeClient();
    this.archive = new Archive(userOf(session.token));
    /** @type {Navigation} */
    this.navigation = new Navigation(this);
    /** @type {AccountLink} */
    this.account = new AccountLink(this);
    /** @type {DetailsLink} */
    this.details = new DetailsLink(this);
    /** @type {AdminLink} */
    this.admin = new AdminLink(this);
    /** @type {CallLink} */
    this.calls = new CallLink(this.client, () => this.#loadCalls());
    /** @type {ActivityLink} */
    this.activity = new ActivityLink(this.client, parts.activity, this.navigation.go);
    /** @type {ConversationView} */
    this.conversation = this.#makeConversation();
    /** @type {ListView} */
    this.list = this.#makeList();
    /** @type {WelcomeView} */
    this.welcome = this.#makeWelcome();
    this.alerts = new Alerts(this.client, { looking: this.#isLookingAt, open: this.navigation.open });
    /** @type {HTMLElement} */
    this.el = h('main', { class: 'shell', 'data-pane': 'list' },
      h('h1', { class: 'sr' }, 'Parley'), this.#offline, this.list.el, this.conversation.el);
    this.#listen();
    labelSymbols();
    root.replaceChildren(this.el);
    this.client.start();
    this.archive.load().then((records) => { // whatever comes first: the archive or the server
      if (!this.#stopped.signal.aborted) this.client.restore(records);
      this.#changed();
    });
    this.#changed();
  }

  stop() {
    this.#stopped.abort();
    this.admin.view?.el.remove();
    this.calls.stop();
    this.#direct?.stop();
    this.client.stop();
  }

  /** @returns {{focus: () => void}} */
  get sidebar() {
    return this.activity.isOpen ? this.activity : this.list;
  }

  /** Whether something has taken the place of the open conversation. */
  get isCovered() {
    return Boolean(this.details.view?.isCovering) || this.list.found.isCovering;
  }

  /** @param {string} conv */
  #isLookingAt = (conv) => this.client.open === conv && this.conversation.isLooking;

  #makeClient() {
    const { token, store } = this.session;
    const on = {
      changed: this.#changed,
      notice,
      dialog: this.showDialog,
      profile: (/** @type {string} */ user) => parts.profileCard()
        .then(({ profileCard }) => profileCard(this.client, user, this.navigation.write)).catch(showError),
      connect: () => {
        const c = this.client.get(this.client.open);
        this.calls.load().then(() => this.#direct?.connect(c), showError);
      },
      signedOut: () => this.account.onRefused(this.#stopped.signal),
      /** @type {Alerts['onMessage']} */
      message: (c, event) => this.alerts.onMessage(c, event),
    };
    const env = {
      window,
      WebSocket,
      DecompressionStream: globalThis.DecompressionStream,
      now: () => performance.now(),
      date: () => Date.now(),
      setTimeout: (/** @type {() => void} */ f, /** @type {number} */ ms) => setTimeout(f, ms),
      clearTimeout: (/** @type {number} */ timer) => clearTimeout(timer),
      random: Math.random,
      uuid,
      /** @type {typeof fetch} */
      fetch: (...args) => fetch(...args),
      put,
      withoutLocation: async (/** @type {File} */ file) => (await parts.location()).withoutLocation(file),
      loadEncryption: () => this.#loadEncryption(),
    };
    const attention = { away: isAway, hidden: () => !isShown(), isActive };
    return new Client({ url: location.origin, token, user: userOf(token), store, ...attention, on, env });
  }

  async #loadEncryption() {
    const { start } = await parts.encryption();
    const { conversation, details, el, account: { signOutEverywhere, reviewAccess } } = this;
    return start(this.client, { shell: el, conversation, openDetails: details.open, signOutEverywhere, reviewAccess });
  }

  async #loadCalls() {
    const [{ CallView }, { DirectView }] = await parts.calls();
    this.#direct = new DirectView(this.client, this.conversation.composer, this.navigation.open);
    return new CallView(this.client, this.navigation.open);
  }

  #makeList() {
    const { open, go, write } = this.navigation;
    const list = new ListView(this.client, {
      links: this.activity.el,
      main: this.conversation.el,
      onOpen: open,
      onGo: go,
      onNew: this.#begin,
      onAdmin: this.admin.open,
      onInvite: hasAccounts && this.account.invite,
      onBrowse: this.#browse,
      onSaved: () => this.showDialog('savedMessages', go),
      onWrite: write,
      onDetails: (/** @type {string} */ id) => {
        open(id);
        this.details.open('about');
      },
      onMe: this.account.openSettings,
    });
    list.search.addEventListener('focus', () => this.activity.close()); // the results need its place
    return list;
  }

  #makeConversation() {
    return new ConversationView(this.client, this.session.store, {
      callButtons: this.calls.el,
      loadThread: parts.thread,
      onBack: this.navigation.back,
      onGo: this.navigation.go,
      onThread: this.navigation.openThread,
      onSearch: () => this.#find(this.client.open),
      onVisit: this.navigation.visit,
      onWrite: this.navigation.write,
      onDetails: this.details.toggle,
    });
  }

  #makeWelcome() {
    return new WelcomeView(this.client, { wide: this.conversation.el, narrow: this.list.scroller }, {
      open: this.navigation.open,
      browse: this.#browse,
      createRoom: this.#createRoom,
      write: this.#begin,
      editProfile: () => this.list.me.click(),
      invite: hasAccounts && this.account.invite,
    });
  }

  /**
   * Opens one of the dialogs in dialogs/index.mjs, and reports whether it did.
   * @param {string} name
   * @param {unknown[]} args
   */
  showDialog = async (name, ...args) => {
    if (this.#opening.has(name)) return false; // a second click during the download
    this.#opening.add(name);
    /** @type {any} */
    const dialogs = await parts.dialogs().catch(showError);
    this.#opening.delete(name);
    if (!dialogs || this.#stopped.signal.aborted) return false;
    const opened = dialogs[name](this.client, ...args);
    if (opened?.update) this.dialog = opened;
    return true;
  };

  #begin = () => this.showDialog('newConversation', this.navigation.open);

  #createRoom = () => this.showDialog('newConversation', this.navigation.open, true);

  #browse = () => this.showDialog('browseRooms', { open: this.navigation.go, create: this.#createRoom });

  /** @param {any} within the conversation to which the search is limited */
  #find(within = null) {
    this.navigation.revealSidebar();
    this.list.find(within);
  }

  #changed = () => {
    if (this.#isDue) return;
    this.#isDue = true;
    if (isShown()) requestAnimationFrame(this.#draw);
    else setTimeout(this.#draw, HIDDEN_FRAME);
  };

  #draw = () => {
    this.#isDue = false;
    if (this.#stopped.signal.aborted) return;
    followZone();
    this.#today = dayAt(Date.now());
    const { client, client: { connection } } = this;
    if (!this.#isSaveDue) setTimeout(this.#save, SAVE_AFTER);
    this.#isSaveDue = true;
    const regions = connection.places.count > 1 ? 'several' : 'one';
    if (connection.places.count > 0 && settings.get('regions') !== regions) settings.set('regions', regions);
    this.el.dataset.state = connection.state;
    this.#offline.hidden = connection.state === 'online' || !connection.reason;
    setText(this.#why, explainDisconnect(connection));
    if (client.open && !client.get(client.open)) { // it was deleted
      for (const box of document.querySelectorAll('dialog')) box.close();
      this.list.update();
      this.navigation.close();
    }
    this.admin.update();
    this.navigation.follow();
    for (const view of [this.details, this.list, this.activity, this.calls, this.#direct]) view?.update();
    this.welcome.update(this.list.isSearch);
    this.conversation.update();
    if (this.dialog?.box.isConnected) this.dialog.update();
    const current = client.get(client.open);
    const unread = client.list().filter((c) => badgeOf(client, c).isBold);
    this.alerts.count(unread, current ? client.title(current) : this.admin.view?.title);
  };

  #save = () => {
    this.#isSaveDue = false;
    if (!this.#stopped.signal.aborted) this.archive.save(this.client.list());
  };

  /**
   * Downloads the common parts once the first screen is up. When they are needed, the page's host may be unreachable,
   * or no longer serve this version.
   */
  #preload() {
    const { state, places } = this.client.connection;
    if (state !== 'online' || places.away) return; // a browser may never repeat an import that has failed
    this.details.load();
    this.conversation.thread.load();
    for (const load of [parts.dialogs, parts.settings, parts.profileCard, parts.location]) {
      load().catch(() => {}); // their use reports it
    }
    if (this.client.connection.welcome?.calls) this.calls.load().catch(() => {});
  }

  #listen() {
    const { client, client: { connection }, session: { store, token, signedOut } } = this;
    const { signal } = this.#stopped;
    /** @type {(target: EventTarget | undefined, type: string, f: (event: any) => unknown) => void} */
    const listen = (target, type, f) => target?.addEventListener(type, f, { signal });
    client.onFrame('welcome', () => setTimeout(() => signal.aborted || this.#preload(), PRELOAD_AFTER));
    client.onFrame('welcome', checkForUpgrade); // an upgrade ends every connection
    listen(window, 'focus', this.#changed);
    listen(window, 'popstate', () => this.navigation.onPopState());
    listen(navigator.serviceWorker, 'message', ({ data }) => this.navigation.go(data.open, null, data.thread));
    listen(window, 'pagehide', this.#save);
    listen(window, 'pagehide', () => client.attachments.leave());
    listen(window, 'pagehide', () => client.drafts.save());
    store.replayMissedChanges(signal); // before the uploads go on: another tab may have discarded their messages
    listen(window, 'pageshow', () => client.attachments.comeBack());
    listen(window, 'beforeunload', (event) => {
      const isStored = store.isLasting && client.encrypted.secrets.unsaved.size === 0;
      const losesMessages = client.outbox.items.length > 0 && !isStored;
      const losesFiles = client.files.isBusy || client.files.hasDrafted;
      if (losesMessages || losesFiles || client.drafts.hasConflict) event.preventDefault();
    });
    watchAttention(() => {
      connection.retryNow();
      connection.check();
      this.#changed();
    }, () => connection.check(), signal);
    listen(document, 'keydown', (event) => this.#onKey(event));
    store.onChanged((/** @type {string} */ name, /** @type {unknown} */ removed) => {
      if (name === SIGNED_OUT && removed === userOf(token)) {
        client.outbox.clear(); // this tab may have stored an item again while the other one removed them
        signedOut('');
      } else client.onStored(name);
    }, signal);
    // The network view shows which regions can be reached by now. Others only repeat a first request that has failed.
    const needsRegions = () => settings.get('view') === 'network' || connection.places.count === 0;
    const links = setInterval(() => {
      if (needsRegions() && isShown()) connection.locate();
      if (settings.get('view') === 'network' && isShown()) connection.check(); // for the round trip that it shows
    }, LINKS_EVERY);
    signal.addEventListener('abort', () => clearInterval(links));
    const calendar = setInterval(() => {
      if (ownZone() !== shownZone || dayAt(Date.now()) !== this.#today) this.#changed();
    }, CALENDAR_EVERY);
    signal.addEventListener('abort', () => clearInterval(calendar));
  }

  /** @param {KeyboardEvent} event */
  #onKey(event) {
    if (this.admin.view?.title) {
      this.admin.view.onKey(event);
      return;
    }
    const m = event.shiftKey && (() => {
      this.navigation.revealSidebar();
      this.activity.open();
    });
    const move = (/** @type {-1 | 1} */ by) => () => this.navigation.openNeighbor(by, event.shiftKey);
    const key = shortcutKey(event);
    const act = isControl(event) ? { k: () => this.#find(), m, '/': () => this.showDialog('shortcuts') }[key]
      : event.altKey && { ArrowUp: move(-1), ArrowDown: move(1) }[key];
    if (!act || document.querySelector('dialog:modal')) return;
    event.preventDefault();
    act();
  }
}

/** Gives the style sheets the texts that screen readers say for their symbols. */
function labelSymbols() {
  const labels = { '--encrypted-label': t('Encrypted:'), '--warning-label': t('Warning:') };
  for (const [name, text] of Object.entries(labels)) {
    document.documentElement.style.setProperty(name, `"${CSS.escape(text)} "`);
  }
}
