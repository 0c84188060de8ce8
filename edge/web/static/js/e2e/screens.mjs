// The entry point of encryption in the page: what the chat shows of it, and the ways into its dialogs.

import { h, loadStyles, setText } from '../shared/dom.mjs';
import { ACCESS, adviceFor, MISMATCH } from './advice.mjs';
import { confirmSignOut, manageDevices, reviewRequest } from './devices.mjs';
import { Keyring } from './keyring.mjs';
import { button } from './parts.mjs';
import { compareSafetyNumber, fillTab } from './people.mjs';
import { indexedDBStore } from './protocol.mjs';
import { removeMember } from './removal.mjs';
import { Setup } from './setup.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Advice } from './advice.mjs' */

/**
 * @typedef {object} Page
 * @property {HTMLElement} shell
 * @property {{outage: HTMLElement}} conversation
 * @property {(tab: string) => void} openDetails
 */

await loadStyles(new URL('e2e.css', import.meta.url));

/**
 * Opens this device's keys, and adds encryption to the page.
 * @param {Client} client
 * @param {Page} page
 */
export async function start(client, page) {
  const keyring = await Keyring.open(client, indexedDBStore(client.me));
  keyring.screens = new Screens(client, keyring, page);
  return keyring;
}

/** A line with a sentence, and perhaps a button. */
class Banner {
  #text = h('span', {});
  #button = button('', () => this.#run());
  #run = () => {};

  /** @param {string} style */
  constructor(style) {
    this.el = h('p', { class: `e2e-banner ${style}`, role: 'status', hidden: true }, this.#text, ' ', this.#button);
  }

  /** @param {{text: string, action?: string, run: () => void} | null | undefined} content */
  show(content) {
    this.el.hidden = !content;
    if (!content) return;
    setText(this.#text, content.text);
    setText(this.#button, content.action ?? '');
    this.#button.hidden = !content.action;
    this.#run = content.run;
  }
}

export class Screens {
  #client;
  #keyring;
  #page;
  #request = new Banner('request');
  #advice = new Banner('advice');
  /** What the conversations were last told. */
  #told = '';

  /**
   * @param {Client} client
   * @param {Keyring} keyring
   * @param {Page} page
   */
  constructor(client, keyring, page) {
    this.#client = client;
    this.#keyring = keyring;
    this.#page = page;
    page.shell.firstElementChild?.after(this.#request.el);
    page.conversation.outage.after(this.#advice.el);
    client.onChange(() => this.#update());
  }

  /** Has the user set up or approve this device if necessary, and resolves with whether it is ready. */
  async prepare() {
    const { e2e } = this.#keyring;
    const isReady = () => e2e.status === 'ready';
    if (!isReady()) await e2e.refresh();
    if (!isReady()) await new Setup(this.#client, e2e).ended;
    return isReady();
  }

  /** Shows the user's devices. */
  async manage() {
    const { e2e } = this.#keyring;
    if (await this.prepare()) manageDevices(this.#client, this.#keyring, () => new Setup(this.#client, e2e, true));
  }

  /**
   * @param {Conversation} c
   * @param {string} user
   * @param {boolean} isBan
   */
  removeMember(c, user, isBan) {
    return removeMember(this.#client, this.#keyring, c, user, isBan);
  }

  /** @param {boolean} isEverywhere */
  confirmSignOut(isEverywhere) {
    return confirmSignOut(this.#keyring.e2e, isEverywhere);
  }

  /**
   * @param {HTMLElement} el
   * @param {Conversation} c
   */
  fillTab(el, c) {
    return fillTab(this.#client, this.#keyring, el, c);
  }

  #update() {
    const client = this.#client;
    const { e2e, roster: { members } } = this.#keyring;
    const request = e2e.status === 'ready' && client.connection.state === 'online' ? e2e.requests().at(-1) : undefined;
    this.#request.show(request && {
      text: 'A new device is asking to read your encrypted conversations.',
      action: 'Review',
      run: () => reviewRequest(client, e2e, request),
    });
    this.#advice.el.hidden ||= !client.get(client.open)?.isEncrypted;
    const all = [...client.conversations.values()].filter((c) => c.isEncrypted);
    for (const c of all) {
      const advice = this.#adviceFor(c);
      const shown = advice && { ...advice, run: () => this.#follow(advice, c) };
      c.obstacle = advice?.isBlocking ? shown : null;
      c.access = new Map(members.get(c.id)?.map(({ user, state }) => [user, ACCESS[state]]));
      if (c.id === client.open) this.#advice.show(advice?.isBlocking ? null : shown);
    }
    const told = JSON.stringify(all.map((c) => [c.id, c.obstacle, [...c.access]]));
    if (told !== this.#told) client.on.changed();
    this.#told = told;
  }

  /** @param {Conversation} c */
  #adviceFor(c) {
    const { me, profiles, open } = this.#client;
    const { e2e, roster: { members, mismatched }, isCurrent } = this.#keyring;
    if (mismatched.has(c)) return MISMATCH;
    if (!c.member || (!isCurrent && e2e.status === 'none')) return null;
    const nameOf = (/** @type {string} */ user) => profiles.name(user, c.id);
    return adviceFor(e2e.status, (c.id === open && members.get(c.id)) || [], { me, isDirect: c.direct, nameOf });
  }

  /**
   * @param {Advice} advice
   * @param {Conversation} c
   */
  async #follow({ opens, user = '' }, c) {
    try {
      if (opens === 'device') await this.prepare();
      else if (opens === 'person') await compareSafetyNumber(this.#client, this.#keyring, c, user);
      else this.#page.openDetails('encryption');
    } catch (error) {
      this.#client.on.notice(/** @type {Error} */ (error).message);
    }
  }
}
