// Drafts, and edits that aren't saved yet. Tabs share them: what is typed in one appears in the others, and vanishes
// there once it is sent. If the user types over it, that is a new draft, and what they typed elsewhere stays.

import { SEALED_PREFIX } from './encrypted.mjs';

/** @import { Client } from './client.mjs' */

/** @typedef {{id?: string, text: string, about: any, rooms?: [string, string][]}} Draft */

export class Drafts {
  #client;
  /**
   * What was typed in this tab. A draft is displaced if another tab has stored a different one under its name.
   * @type {Map<string, {draft: Draft, isDisplaced: boolean}>}
   */
  #typed = new Map();

  /** @param {Client} client */
  constructor(client) {
    this.#client = client;
  }

  /** @param {string} name draft.USER/CONVERSATION, followed by /THREAD and /edit where they apply */
  #storeOf(name) {
    return this.#client.encrypted.storeOf(name.split('/')[1]);
  }

  /**
   * @param {string} name
   * @returns {Draft | null}
   */
  get(name) {
    return this.#typed.get(name)?.draft ?? this.#storeOf(name).get(name);
  }

  /**
   * Reports whether a draft is stored that can't be read until the keys are loaded.
   * @param {string} name
   */
  isLocked(name) {
    const { encrypted, store } = this.#client;
    return !encrypted.keyring && store.get(SEALED_PREFIX + name) !== null;
  }

  /** @param {string} name */
  isTypedHere(name) {
    return this.#typed.has(name);
  }

  /**
   * @param {string} name
   * @param {Draft} draft
   */
  set(name, draft) {
    this.#typed.set(name, { draft, isDisplaced: false });
    this.#storeOf(name).set(name, draft);
  }

  /** @param {string} name of a draft that was sent or emptied */
  remove(name) {
    if (!this.#typed.get(name)?.isDisplaced) this.#storeOf(name).set(name, null);
    this.#typed.delete(name);
  }

  /** @param {string} prefix of the names of a conversation's drafts */
  clear(prefix) {
    for (const name of this.#typed.keys()) if (name.startsWith(prefix)) this.#typed.delete(name);
    this.#storeOf(prefix).clear(prefix);
  }

  /** @param {string} name of a draft that another tab has changed */
  follow(name) {
    const typed = this.#typed.get(name);
    const stored = this.#storeOf(name).get(name);
    if (typed && stored) {
      typed.isDisplaced = stored.id !== typed.draft.id;
      if (!typed.isDisplaced) typed.draft = stored;
    } else if (!typed?.isDisplaced) this.#typed.delete(name);
    this.#client.on.changed();
  }

  /** Whether `save` would replace a draft of another tab. */
  get hasConflict() {
    return [...this.#typed].some(([name, { isDisplaced }]) => isDisplaced && this.#storeOf(name).get(name) !== null);
  }

  /** Stores the displaced drafts, which would end with this page. */
  save() {
    for (const [name, { draft, isDisplaced }] of this.#typed) if (isDisplaced) this.set(name, draft);
  }
}
