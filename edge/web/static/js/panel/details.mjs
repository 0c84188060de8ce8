// The details of the open conversation: a panel with tabs, in the place where a thread opens. It follows the address.

import { detailsAddress, detailsIn, format as addressOf } from '../shared/address.mjs';
import { h, iconButton, isVisible, loadStyles, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { Tabs } from '../dialogs/tabs.mjs';
import { aboutTab } from './about.mjs';
import { filesTab } from './files.mjs';
import { integrationsTab } from './integrations.mjs';
import { membersTab } from './members.mjs';
import { pinsTab } from './pins.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/**
 * @typedef {object} Actions what leads out of the panel
 * @property {(conv: string, message: string) => void} go shows a message
 * @property {() => void} close closes the panel
 * @property {() => void} left closes a conversation that the user has left
 */

/** @typedef {{kind: string, text?: string, ref?: string}} ChatEvent */

/**
 * @typedef {object} Tab
 * @property {HTMLElement} el
 * @property {() => void} update draws it
 * @property {() => void} [load] asks the server, whenever the tab is selected and after a reconnect
 * @property {(event: ChatEvent) => void} [onEvent] gets the new events of the conversation
 */

/** @typedef {(client: Client, c: Conversation, on: Actions) => Tab} MakeTab */

/** @type {{id: string, label: string, make: MakeTab, isFor?: (c: Conversation) => boolean}[]} */
const TABS = [
  { id: 'about', label: t('About'), make: aboutTab },
  { id: 'members', label: t('Members'), make: membersTab, isFor: (c) => !c.isOneToOne },
  { id: 'pins', label: t('Pins'), make: pinsTab },
  { id: 'files', label: t('Files'), make: filesTab },
  { id: 'integrations', label: t('Integrations'), make: integrationsTab, isFor: (c) => !c.direct && !c.isEncrypted },
  { id: 'encryption', label: t('Encryption'), make: encryptionTab, isFor: (c) => c.isEncrypted },
];

/** @type {MakeTab} Its content is downloaded with the rest of encryption. */
function encryptionTab(client, c) {
  const el = h('div', {}, h('p', { class: 'hint' }, t('Loading…')));
  let update = () => {};
  client.encrypted.load().then(({ screens }) => {
    update = screens.fillTab(el, c);
    client.on.changed();
  }, (error) => el.replaceChildren(h('p', { class: 'problem' }, error.message)));
  return { el, update: () => update() };
}

await loadStyles(new URL('panel.css', import.meta.url));

/** Opens and closes the panel as the address says. */
export class Details {
  #client;
  #place;
  #on;
  /** @type {Panel | null} */
  #panel = null;

  /**
   * @param {Client} client
   * @param {HTMLElement} place the element of the conversation
   * @param {Actions} on
   */
  constructor(client, place, on) {
    this.#client = client;
    this.#place = place;
    this.#on = on;
    client.onFrame('welcome', () => this.#panel?.current?.load?.());
    client.onFrame('event', (/** @type {ChatEvent} */ event, /** @type {Conversation} */ c) => {
      if (this.#panel?.c === c) for (const tab of this.#panel.opened.values()) tab.onEvent?.(event);
    });
  }

  /** Whether the panel hides the conversation, because there is no room beside it. */
  get isCovering() {
    return this.#panel?.el.offsetWidth === this.#place.offsetWidth;
  }

  update() {
    const client = this.#client;
    const { conv, tab } = detailsIn(location.hash) ?? {};
    const c = conv === client.open ? client.get(conv) : null;
    if (c && !c.member) history.replaceState({ within: true }, '', location.pathname + addressOf(conv));
    const shown = c?.member ? c : null;
    if (this.#panel && this.#panel.c !== shown) {
      this.#panel.remove();
      this.#panel = null;
    }
    if (!shown) return;
    this.#panel ??= new Panel(client, shown, this.#place, this.#on);
    this.#panel.update(tab);
  }
}

/** The panel of one conversation, until it is closed. */
class Panel {
  /** @type {Map<string, Tab>} A tab keeps what was typed in it. */
  opened = new Map();
  /** @type {Tab | undefined} */
  current;
  #client;
  #on;
  #kinds;
  #tabs;
  #subtitle = h('p', { class: 'meta', dir: 'auto' });
  #opener = /** @type {HTMLElement | null} */ (document.activeElement);
  /** @type {Element | null} what had the focus last */
  #focused = null;

  /**
   * @param {Client} client
   * @param {Conversation} c
   * @param {HTMLElement} place
   * @param {Actions} on
   */
  constructor(client, c, place, on) {
    this.c = c;
    this.#client = client;
    this.#on = on;
    this.#kinds = TABS.filter(({ isFor }) => isFor?.(c) ?? true);
    this.#tabs = new Tabs('details', this.#kinds, (id) => {
      history.replaceState(history.state, '', location.pathname + detailsAddress(c.id, id));
      this.update(id);
    });
    /** @type {HTMLElement} */
    this.el = h('aside', {
      class: 'details',
      'aria-label': t('Details'),
      onkeydown: this.#key.bind(this),
      onfocusin: () => { this.#focused = document.activeElement; },
    },
    h('header', {},
      h('div', { class: 'conversation-title' }, h('h2', {}, t('Details')), this.#subtitle),
      iconButton('close', t('Close details'), () => this.#on.close())),
    this.#tabs.list, this.#tabs.panel);
    this.#subtitle.classList.toggle('encrypted', c.isEncrypted);
    place.append(this.el);
  }

  /** @param {string} [id] the tab to show */
  update(id) {
    const kind = this.#kinds.find((other) => other.id === id) ?? this.#kinds[0];
    const tab = this.opened.get(kind.id) ?? kind.make(this.#client, this.c, this.#on);
    if (tab !== this.current) {
      this.opened.set(kind.id, tab);
      this.current = tab;
      this.#tabs.show(kind.id, tab.el);
      this.#tabs.focus();
      tab.load?.();
    }
    setText(this.#subtitle, this.#client.title(this.c));
    tab.update();
    const isGone = this.#focused && !isVisible(this.#focused); // such as the row of a removed member
    if (isGone && document.activeElement === document.body) this.#tabs.panel.focus({ preventScroll: true });
  }

  remove() {
    const hadFocus = this.el.contains(document.activeElement);
    const messages = /** @type {HTMLElement | null | undefined} */ (this.el.parentElement?.querySelector('.scroller'));
    this.el.remove();
    const isUsable = this.#opener !== document.body && this.#opener && isVisible(this.#opener);
    if (hadFocus) (isUsable ? this.#opener : messages)?.focus({ preventScroll: true });
  }

  /** @param {KeyboardEvent} event */
  #key({ key, defaultPrevented, target }) {
    const clearsSearch = target instanceof HTMLInputElement && target.type === 'search' && target.value;
    if (key === 'Escape' && !defaultPrevented && !clearsSearch) this.#on.close();
  }
}
