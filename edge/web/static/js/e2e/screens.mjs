// The entry point of encryption in the page: what the chat shows of it, and the ways into its dialogs.

import { h, loadStyles, setText } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { ACCESS, adviceFor, LOCKED, MISMATCH } from './advice.mjs';
import { confirmSignOut, manageDevices, reviewRequest } from './devices.mjs';
import { Keyring } from './keyring.mjs';
import { hasNote, setNote } from './notes.mjs';
import { button } from './parts.mjs';
import { compareSafetyNumber, fillTab, reviewDoubted, reviewPending } from './people.mjs';
import { indexedDBStore } from './protocol.mjs';
import { removeMember } from './removal.mjs';
import { enterEarlierCode, explainFullStorage } from './rescue.mjs';
import { Setup } from './setup.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Advice } from './advice.mjs' */

/**
 * @typedef {object} Page
 * @property {HTMLElement} shell
 * @property {{outage: HTMLElement}} conversation
 * @property {(tab: string) => void} openDetails
 * @property {() => Promise<void>} signOutEverywhere it keeps this device's keys
 * @property {() => void} reviewAccess shows what remains after that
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

/** @typedef {{text: string, action?: string, run: () => void, dismiss?: () => void}} Line */

/** A line with a sentence, and perhaps buttons. */
class Banner {
  #text = h('span', {});
  #button = button('', () => this.#line?.run());
  #dismiss = button(t('Dismiss'), () => this.#line?.dismiss?.(), 'link dismiss');
  /** @type {Line | undefined} */
  #line;

  /** @param {string} style */
  constructor(style) {
    this.el = h('p', { class: `e2e-banner ${style}`, role: 'status', hidden: true },
      this.#text, ' ', this.#button, ' ', this.#dismiss);
  }

  /** @param {Line | null | undefined} content */
  show(content) {
    this.el.hidden = !content;
    if (!content) return;
    setText(this.#text, content.text);
    setText(this.#button, content.action ?? '');
    this.#button.hidden = !content.action;
    this.#dismiss.hidden = !content.dismiss;
    this.#line = content;
  }
}

export class Screens {
  #client;
  #keyring;
  /** @type {Map<string, Promise<boolean>>} the open questions about members in doubt, by room */
  #reviews = new Map();
  #page;
  #request = new Banner('request');
  #advice = new Banner('advice');
  /** What the conversations were last told. */
  #told = '';
  /** Whether the user has come back from signing out an intruder, and hasn't been asked for the next step. */
  #isResuming;
  /** @type {Setup | null} while its dialog is open */
  #setup = null;
  #isReminded = false;
  #hasAskedToPersist = false;

  /**
   * @param {Client} client
   * @param {Keyring} keyring
   * @param {Page} page
   */
  constructor(client, keyring, page) {
    this.#client = client;
    this.#keyring = keyring;
    this.#page = page;
    this.#isResuming = hasNote(client, 'disowned');
    page.shell.firstElementChild?.after(this.#request.el);
    page.conversation.outage.after(this.#advice.el);
    client.onChange(() => this.#update());
  }

  /** Has the user set up or approve this device if necessary, and resolves with whether it is ready. */
  async prepare() {
    const { e2e } = this.#keyring;
    const isReady = () => e2e.status === 'ready';
    if (!isReady()) await e2e.refresh();
    if (!isReady()) await this.#setUp(false);
    return isReady();
  }

  /** Shows the user's devices. */
  async manage() {
    if (await this.prepare()) manageDevices(this.#client, this.#keyring, () => this.#setUp(true));
  }

  /** @param {boolean} isReset */
  async #setUp(isReset) {
    this.#setup = new Setup(this.#client, this.#keyring, this.#page.signOutEverywhere, isReset);
    await this.#setup.ended;
    this.#setup = null;
    this.#client.on.changed();
  }

  /**
   * @param {Conversation} c
   * @param {string} user
   * @param {boolean} isBan
   */
  removeMember(c, user, isBan) {
    return removeMember(this.#client, this.#keyring, c, user, isBan);
  }

  /** Shows who can read the open conversation. */
  showMembers() {
    this.#page.openDetails('encryption');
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
    const { members } = this.#keyring.roster;
    this.#attend();
    this.#request.show(this.#headline());
    this.#advice.el.hidden ||= !client.get(client.open)?.isEncrypted;
    const all = [...client.conversations.values()].filter((c) => c.isEncrypted);
    for (const c of all) {
      const advice = this.#adviceFor(c);
      const dismiss = advice === LOCKED ? () => setNote(client, 'unlock', true) : undefined;
      const shown = advice && { ...advice, run: () => this.#follow(advice, c), dismiss };
      c.obstacle = advice?.isBlocking ? shown : null;
      c.access = new Map(members.get(c.id)?.map(({ user, state }) => [user, ACCESS[state]]));
      if (c.id === client.open) this.#advice.show(advice?.isBlocking ? null : shown);
    }
    const told = JSON.stringify(all.map((c) => [c.id, c.obstacle, [...c.access]]));
    if (told !== this.#told) client.on.changed();
    this.#told = told;
  }

  /** Takes the steps that the state of the user's keys calls for. */
  #attend() {
    const [client, keyring] = [this.#client, this.#keyring];
    if (keyring.isFull && !this.#setup?.isHeld) { // a recovery code comes first
      keyring.isFull = false;
      explainFullStorage(this.#page.signOutEverywhere);
    }
    if (!keyring.isCurrent) return;
    if (keyring.status !== 'key_changed') setNote(client, 'disowned', false);
    else if (this.#isResuming) this.#setUp(false).then(this.#page.reviewAccess);
    this.#isResuming = false;
    if (keyring.status !== 'ready') setNote(client, 'unlock', false);
    if (keyring.status === 'waiting') setNote(client, 'unsaved', false); // it's joining keys with another code
    if (keyring.status === 'ready' && !this.#hasAskedToPersist) {
      this.#hasAskedToPersist = true; // Safari deletes the data of other sites after seven days without a visit
      navigator.storage?.persist?.().catch(() => {});
    }
  }

  /** @returns {Line | undefined} what the top of the page says */
  #headline() {
    const [client, keyring] = [this.#client, this.#keyring];
    if (client.connection.state !== 'online') return undefined;
    if (keyring.status === 'key_changed') {
      const text = t('Your encryption keys were reset. Was that you?');
      return { text, action: t('Review'), run: () => this.#setUp(false) };
    }
    if (keyring.status !== 'ready') return undefined;
    const request = keyring.e2e.requests().at(-1);
    if (request) {
      const text = t('A new device is asking to read your encrypted conversations.');
      return { text, action: t('Review'), run: () => reviewRequest(client, keyring, request) };
    }
    if (!hasNote(client, 'unsaved') || this.#setup || this.#isReminded) return undefined;
    return {
      text: t('You haven’t saved a recovery code. Without one, you could lose your encrypted messages.'),
      action: t('Get a new code'),
      run: () => this.#setUp(true),
      dismiss: () => {
        this.#isReminded = true;
        client.on.changed();
      },
    };
  }

  /**
   * Reports whether an earlier recovery code may open messages of a conversation.
   * @param {Conversation} c
   */
  #hasLockedMessages(c) {
    return this.#keyring.e2e.hasFormerKeys && !hasNote(this.#client, 'unlock')
      && c.log.events.some((/** @type {any} */ { unreadable }) => unreadable?.code === 'not_recipient');
  }

  /** @param {Conversation} c */
  #adviceFor(c) {
    const { me, profiles, open } = this.#client;
    const { status, roster: { members, mismatched }, isCurrent } = this.#keyring;
    if (mismatched.has(c)) return MISMATCH;
    if (!c.member || (!isCurrent && status === 'none')) return null;
    const nameOf = (/** @type {string} */ user) => profiles.name(user, c.id);
    return adviceFor(status, (c.id === open && members.get(c.id)) || [], { me, isDirect: c.direct, nameOf })
      ?? (c.id === open && this.#hasLockedMessages(c) ? LOCKED : null);
  }

  /**
   * Asks about the members whom a message would leave out, and resolves with whether it can be sent now.
   * @param {string} conv
   * @param {string[]} users
   */
  reviewDoubted(conv, users) {
    if (!this.#reviews.has(conv)) { // a reconnect sends the message again while the dialog is open
      const review = reviewDoubted(this.#client, this.#keyring, this.#client.get(conv), users);
      this.#reviews.set(conv, review.finally(() => this.#reviews.delete(conv)));
    }
    return this.#reviews.get(conv);
  }

  /**
   * @param {Advice} advice
   * @param {Conversation} c
   */
  async #follow({ opens, user = '' }, c) {
    try {
      if (opens === 'device') await this.prepare();
      else if (opens === 'person') await compareSafetyNumber(this.#client, this.#keyring, c, user);
      else if (opens === 'code') enterEarlierCode(this.#client, this.#keyring);
      else await reviewPending(this.#client, this.#keyring, c);
    } catch (error) {
      this.#client.on.notice(/** @type {Error} */ (error).message);
    }
  }
}
