// The address names the conversation in view: a reload opens it again, and Back leads to the one before or, on a
// phone, to the list.

import { consoleIn, format as addressOf, isOneTimeAddress, parse as parseAddress } from '../shared/address.mjs';
import { isVisible } from '../shared/dom.mjs';
import { clip } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { isEncrypted } from '../state/encrypted.mjs';
import { neighborOf } from '../state/sections.mjs';
import { notice, showError } from '../views/view_toasts.mjs';

/** @import { Shell } from './shell.mjs' */

/** @typedef {string | null} ID of a conversation or a message, or null for none */

const NAME_QUERY = 40; // characters of a room's name by which it is looked up
const ROOMS = 200; // in a page of the directory

/** @type {(state: object | null, fragment: string) => void} */
export const push = (state, fragment) => history.pushState(state, '', location.pathname + fragment);

/** @type {typeof push} */
export const replace = (state, fragment) => history.replaceState(state, '', location.pathname + fragment);

/** Reports whether the page was reloaded, or restored with its tab. */
const isReloaded = () => performance.getEntriesByType('navigation')
  .some((entry) => /** @type {PerformanceNavigationTiming} */ (entry).type !== 'navigate');

export class Navigation {
  #shell;
  /** The conversation in the address, while it is looked up. */
  #following = '';
  /** The conversation that was open before a reload, until one is shown. The user hasn't opened it again. */
  #reloaded = isReloaded() ? parseAddress(location.hash).conv : null;

  /** @param {Shell} shell */
  constructor(shell) {
    this.#shell = shell;
  }

  /**
   * Shows a conversation, and adds it to the history.
   * @type {(id: ID, message?: ID, thread?: ID) => void}
   */
  open = (id, message = null, thread = null) => {
    const now = parseAddress(location.hash);
    const { found } = this.#shell.list;
    if (found.isCovering) history.replaceState({ ...history.state, search: found.id }, ''); // Back shows them again
    if (id !== now.conv || now.thread || this.#shell.isCovered) push({ within: true }, addressOf(id));
    if (thread) push({ within: true, thread: true }, addressOf(id, null, thread));
    this.show(id, message, thread);
  };

  /** @type {(id: ID, message?: ID, thread?: ID, isBehindResults?: boolean) => void} */
  show(id, message = null, thread = null, isBehindResults = false) {
    const { admin, client, conversation, details, el, list, sidebar } = this.#shell;
    if (!consoleIn(location.hash)) admin.view?.update(); // closes it: a hidden chat can't scroll or take the focus
    const scrolled = conversation.leave();
    list.showResults(isBehindResults); // at once: what they cover is neither read nor focused
    el.dataset.pane = id ? 'conversation' : 'list';
    client.select(id, scrolled, isBehindResults || id === this.#reloaded, Boolean(message && !thread));
    this.#reloaded = null;
    details.view?.update();
    conversation.show(message, thread);
    if (!id) sidebar.focus();
    else if (!message && !thread && !matchMedia('(pointer: coarse)').matches) conversation.composer.focus();
  }

  /**
   * Shows the thread of a message beside the conversation, or closes it. On a phone, Back closes it.
   * @type {(id: ID, message?: ID) => void}
   */
  openThread = (id, message = null) => {
    const { client, conversation } = this.#shell;
    const address = addressOf(client.open, null, id);
    if (id && !parseAddress(location.hash).thread) push({ within: true, thread: true }, address);
    else if (!id && history.state?.thread) {
      history.back();
      return;
    } else replace(history.state, address);
    conversation.thread.show(client.get(client.open), id, message);
  };

  /**
   * Opens a conversation that may not be listed yet.
   * @type {(id: string, message?: ID, thread?: ID) => Promise<void>}
   */
  go = async (id, message, thread) => {
    if (await this.#shell.client.directory.find(id)) this.open(id, message, thread);
    else notice(t('Couldn’t open this conversation. Check your connection, or ask a member to add you.'));
  };

  /**
   * Opens a room, or offers to join it if the directory has it. A name from an encrypted message isn't sent.
   * @type {(id: string, name: string) => Promise<void>}
   */
  visit = async (id, name) => {
    const { client } = this.#shell;
    const isMember = (await client.directory.find(id))?.member;
    const query = isEncrypted(client.open) ? '' : clip(name, NAME_QUERY).replace(/…$/, '');
    const page = !isMember && await client.rooms.list(query, ROOMS).catch(() => null);
    const room = page && page.results.find((listed) => listed.id === id);
    if (room) client.on.dialog('confirmJoin', room, this.open);
    else await this.go(id);
  };

  /**
   * Opens the direct conversation with a user.
   * @param {string} user
   */
  write = (user) => this.#shell.client.create({ kind: 'dm', members: [user] }).then((id) => this.open(id), showError);

  close = () => {
    replace(null, '');
    this.show(null);
  };

  back = () => {
    if (isVisible(this.#shell.list.el)) this.#shell.sidebar.focus();
    else if (history.state?.within) history.back();
    else this.close();
  };

  /** Shows the sidebar. On a phone, Back leads from there to the conversation. */
  revealSidebar() {
    if (!isVisible(this.#shell.list.el)) this.open(null);
  }

  /**
   * Opens the conversation above (-1) or below (1) the open one in the list.
   * @param {-1 | 1} by
   * @param {boolean} isUnread whether only unread ones count
   */
  openNeighbor(by, isUnread) {
    const to = neighborOf(this.#shell.client, by, isUnread);
    if (to) this.open(to.id);
  }

  /** Opens what the address names, once that is known. */
  async follow() {
    const { client } = this.#shell;
    const { conv, message, thread } = parseAddress(location.hash);
    if (!conv || client.open || this.#following === conv) return;
    if (client.get(conv)) {
      if (message) replace(history.state, addressOf(conv, null, thread));
      this.show(conv, message, thread);
      return;
    }
    if (client.connection.state !== 'online') return;
    this.#following = conv;
    if (await client.directory.find(conv)) client.on.changed();
    else if (client.connection.state === 'online') this.close();
    this.#following = '';
  }

  /** Follows Back, Forward and an edited address. */
  onPopState() {
    const { activity, admin, client, conversation, details, list } = this.#shell;
    details.onPopState();
    if (isOneTimeAddress(location.hash)) {
      admin.view?.update(); // closes it, before the link opens a dialog
      return;
    }
    // Menus and dialogs belong to the place that the user has left. A call keeps ringing.
    for (const box of document.querySelectorAll('dialog')) if (!box.matches('.incoming')) box.close();

    const { conv, message, thread } = parseAddress(location.hash);
    activity.onPopState();
    const leavesAdmin = admin.view?.title && !consoleIn(location.hash);
    const hasResults = history.state?.search === list.found.id;
    list.showResults(hasResults);
    if (conv && message) {
      replace(history.state, addressOf(conv)); // otherwise Back would follow the link again
      this.go(conv, message, thread);
    } else if (conv !== client.open || leavesAdmin) {
      this.show(client.get(conv) ? conv : null, null, client.get(conv) && thread, hasResults);
    } else if (client.open) conversation.thread.show(client.get(client.open), thread);
    if (hasResults) list.found.reveal();
    client.on.changed();
  }
}
