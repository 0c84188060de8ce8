// The admin console: its navigation, and the section that the address names. It covers the chat, which stays connected.

import { consoleAddress, consoleIn } from '../shared/address.mjs';
import { h, icon, loadStyles } from '../shared/dom.mjs';
import { shownZone } from '../shared/format.mjs';
import { hasRegions } from '../state/settings.mjs';
import { isControl, shortcutKey } from '../views/view_keys.mjs';
import { Admin } from './api.mjs';
import { auditSection } from './audit.mjs';
import { botsSection } from './bots.mjs';
import { ENGLISH } from './english.mjs';
import { exportSection } from './export.mjs';
import { regionsSection } from './regions.mjs';
import { reportsSection } from './reports.mjs';
import { retentionSection } from './retention.mjs';
import { roomsSection } from './rooms.mjs';
import { teamSection } from './team.mjs';
import { usersSection } from './users.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * @typedef {object} Section
 * @property {string} id its name in the address
 * @property {string} title
 * @property {string} icon
 * @property {string} about
 * @property {(admin: Admin, search: {query: string, onSearch: (query: string) => void}) => HTMLElement} render
 */

const SECTIONS = [
  usersSection, roomsSection, botsSection, reportsSection, retentionSection, exportSection, teamSection,
  regionsSection, auditSection,
];

await loadStyles(new URL('console.css', import.meta.url));

export class Console {
  /** The title of the current section, or "" while the console is closed. */
  title = '';
  #address = '';
  #admin;
  #chat;
  /** What the section was drawn for. On a first visit, the page learns of other regions only once it is connected. */
  #hadRegions = hasRegions();
  #zone = shownZone;
  #links = SECTIONS.map(({ id }) => h('a', { href: consoleAddress(id) }));
  #content = h('main', {});

  /**
   * @param {Client} client
   * @param {string} token
   * @param {HTMLElement} chat the element that the console covers
   * @param {() => void} onLeave
   */
  constructor(client, token, chat, onLeave) {
    this.#admin = new Admin(client, token);
    this.#chat = chat;
    /** @type {HTMLElement} */
    this.el = h('div', { class: 'console', ...ENGLISH },
      h('nav', { 'aria-label': 'Admin console' },
        h('p', { class: 'brand' }, 'Admin console'),
        h('button', { class: 'leave', type: 'button', onclick: onLeave }, icon('back'), 'Back to chat'),
        h('ul', {}, this.#links.map((link) => h('li', {}, link)))),
      this.#content);
  }

  /** Opens, changes or closes the console as the address says. */
  update() {
    const place = consoleIn(location.hash);
    const address = place ? location.hash : '';
    const hasOldTimes = this.#zone !== shownZone && !document.querySelector('dialog[open]'); // drawing would close it
    const isOutdated = hasOldTimes || hasRegions() !== this.#hadRegions;
    if (address === this.#address && (!place || !isOutdated)) return;
    this.#zone = shownZone;
    [this.#address, this.#hadRegions] = [address, hasRegions()];
    for (const box of document.querySelectorAll('dialog')) box.close();
    this.#chat.hidden = Boolean(place);
    if (place) {
      this.#show(SECTIONS.find(({ id }) => id === place.section) ?? SECTIONS[0], place.query);
      return;
    }
    this.title = '';
    this.#content.replaceChildren();
    this.el.remove();
  }

  /**
   * Focuses the search field on / and Ctrl+K.
   * @param {KeyboardEvent} event
   */
  onKey(event) {
    const isTyping = /** @type {HTMLElement} */ (event.target).matches('input:not([type=radio]), select');
    const key = shortcutKey(event);
    const isSearchKey = isControl(event) ? key === 'k' : key === '/' && !isTyping;
    const search = this.#content.querySelector('[type=search]');
    if (!isSearchKey || !search || document.querySelector('dialog[open]')) return;
    event.preventDefault();
    search.focus();
    search.select();
  }

  /**
   * @param {Section} section
   * @param {string} query
   */
  #show(section, query) {
    const onSearch = (/** @type {string} */ text) => {
      history.replaceState(history.state, '', consoleAddress(section.id, text));
      this.#address = location.hash;
    };
    const heading = h('h1', { tabindex: -1 }, section.title);
    this.title = `${section.title} · Admin console`;
    this.#content.replaceChildren(
      h('header', {}, heading, h('p', {}, section.about)),
      section.render(this.#admin, { query, onSearch }));
    if (!this.el.isConnected) this.#chat.after(this.el);
    for (const [i, link] of this.#links.entries()) {
      link.replaceChildren(icon(SECTIONS[i].icon), SECTIONS[i].title);
      link.ariaCurrent = SECTIONS[i] === section ? 'page' : null;
    }
    this.#links[SECTIONS.indexOf(section)].scrollIntoView({ block: 'nearest', inline: 'center' });
    heading.focus();
  }
}
