// The boundary of encrypted conversations. Every frame from the server passes through it before it reaches the state,
// and loses whatever the server says that a message contains. The rest is in js/e2e, which is downloaded on demand.

import { Connection } from '../../../../client/js/connection.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { isCall } from './calls.mjs';
import { idOf } from './log.mjs';
import { Store } from './store.mjs';

/** @import { Client } from './client.mjs' */

/** @typedef {any} Keyring the class in js/e2e, which is a higher layer */

/**
 * Why a message may not be its sender's: briefly, and in full. A calm one is no cause for alarm. One that
 * an honest reset puts on all earlier messages is shown once for each run of them. Compare them by their code.
 * @typedef {{code: string, label: string, text: string, isCalm?: boolean, coversRun?: boolean}} Warning
 */

/** What goes before the name of a secret in localStorage. */
export const SEALED_PREFIX = 'sealed.';

/** The kinds of events whose content comes from a member. */
const SEALED = new Set(['message', 'edit', 'reaction']);
const CALL_SUMMARY = /^(missed |declined )?(voice|video) call(, [\d:]+)?$/i;
const NOTHING = {
  text: undefined, files: undefined, forwarded: undefined, summary: undefined, warning: undefined, written: undefined,
  repeated: undefined,
};

/** @param {any} event The list shows its text as it is, whatever its kind. */
const hasCallKey = (event) => Boolean(event.key?.startsWith('call/'));

/** @param {any} event In a list, the server presents a call as a message with a few fixed words. */
const isListedCall = (event) => hasCallKey(event) && CALL_SUMMARY.test(event.text ?? '');

/**
 * Reports whether a conversation is encrypted. Its ID says so, so no server can claim otherwise later.
 * @param {string | undefined} conv
 */
export const isEncrypted = (conv) => /^.{14}[c-e]/i.test(conv ?? '');

/**
 * Reports whether an event may refer to a message. The server assigns IDs, so a signature names its sender and key.
 * @param {any} event
 * @param {any} message
 */
export function mayReferTo({ signedTarget: target }, message) {
  return !target || (target.from === message?.from && target.key === message?.key);
}

/**
 * Reports whether an edit was signed before what is shown. A time that comes with a warning may be an attacker's.
 * @param {any} edit
 * @param {any} shown
 */
export const isOutdated = (edit, shown) => edit.signedAt < shown.signedAt && Boolean(edit.warning || !shown.warning);

/**
 * Reports whether an edit may replace what is shown. One with another warning would hide a more trustworthy text.
 * @param {{warning?: Warning}} edit
 * @param {{warning?: Warning}} shown
 */
export const mayReplace = ({ warning }, shown) => !warning || warning.code === shown.warning?.code;

/**
 * Returns what goes before a line that quotes a message.
 * @param {{warning?: Warning, repeated?: string}} message
 */
export const caveat = ({ warning, repeated }) => (warning ? `[${warning.label}] ` : '')
  + (repeated ? `[${tAs('duplicate', 'Copy')}] ` : '');

/**
 * Returns an event as the server sent it, without what was decrypted.
 * @param {any} event
 */
export function asReceived(event) {
  return event?.sealed ? { ...event, ...NOTHING, ...event.sealed, sealed: undefined } : event;
}

/** A connection whose responses are screened, and that keeps searches in encrypted conversations from the server. */
export class ScreenedConnection extends Connection {
  /**
   * @param {Encrypted} encrypted
   * @param {any} options
   */
  constructor(encrypted, options) {
    super(options);
    this.encrypted = encrypted;
  }

  /**
   * @param {any} frame
   * @returns {Promise<any>}
   */
  async request(frame) {
    if (frame.t === 'search' && isEncrypted(frame.conv)) return (await this.encrypted.load()).search.find(frame);
    return this.encrypted.screen(await super.request(frame), frame);
  }
}

/** Drafts and unsent messages of encrypted conversations. They stay in memory, and e2e/vault.mjs stores ciphertext. */
class Secrets extends Store {
  /** @type {Set<string>} the names that a reload would lose */
  unsaved = new Set();
  /** @type {(name: string) => void} */
  onSet = () => {};
  #lasting;

  /** @param {Store} lasting */
  constructor(lasting) {
    super();
    this.#lasting = lasting;
  }

  /**
   * @param {string} name
   * @param {unknown} value
   */
  set(name, value) {
    super.set(name, value);
    if (value === null) {
      this.unsaved.delete(name);
      for (const stored of [name, SEALED_PREFIX + name]) this.#lasting.set(stored, null);
    } else {
      this.unsaved.add(name);
      this.onSet(name);
    }
  }

  /** @param {string} prefix */
  clear(prefix) {
    super.clear(prefix);
    for (const stored of [prefix, SEALED_PREFIX + prefix]) this.#lasting.clear(stored);
  }
}

export class Encrypted {
  /** @type {Keyring | null} once it is downloaded */
  keyring = null;
  #client;
  #download;
  /** @type {Promise<Keyring> | undefined} */
  #loading;
  /** What messages say until they are opened. */
  #pending = { message: t('Decrypting…'), isPending: true };

  /**
   * @param {Client} client
   * @param {(client: Client) => Promise<Keyring>} download
   */
  constructor(client, download) {
    this.#client = client;
    this.#download = download;
    this.secrets = new Secrets(client.store);
    client.onFrame('welcome', () => this.hasKeys && this.load().catch(() => {})); // to approve other devices
  }

  get isAvailable() {
    return Boolean(this.#client.connection.welcome?.encryption);
  }

  /** Whether this browser has keys of the user. */
  get hasKeys() {
    return this.#client.store.get(`device.${this.#client.me}/keys`) === true;
  }

  set hasKeys(value) {
    this.#client.store.set(`device.${this.#client.me}/keys`, value || null);
  }

  /**
   * Returns where a conversation's drafts and unsent messages are kept.
   * @param {string} conv
   * @returns {Store}
   */
  storeOf(conv) {
    return isEncrypted(conv) ? this.secrets : this.#client.store;
  }

  /** Resolves with the keyring, or rejects with a sentence for the user. */
  load() {
    this.#loading ??= Promise.resolve(this.#client).then(this.#download).then((keyring) => {
      this.keyring = keyring;
      return keyring;
    }, ({ message }) => {
      this.#pending.message = message;
      throw Object.assign(new Error(message), { code: 'encryption' });
    }).finally(this.#client.on.changed);
    return this.#loading;
  }

  /**
   * Veils the events of encrypted conversations in a frame, and returns the frame.
   * @param {any} frame
   * @param {{t?: string, conv?: string, message?: string}} [request] what it answers
   */
  screen(frame, request = {}) {
    this.keyring?.receive(frame);
    const conv = request.conv ?? frame.conv ?? frame.id;
    for (const c of [frame, ...frame.conversations ?? []].filter(({ id }) => isEncrypted(id))) {
      this.load().catch(() => {}); // its messages say why
      for (const event of [c.last, c.last_in_room]) {
        if (event && !isListedCall(event)) this.#veil(event, c.id, true, !isCall(event) && hasCallKey(event));
      }
    }
    if (frame.t === 'event') this.#veil(frame, conv, false);
    for (const event of frame.events ?? []) this.#veil(event, conv, request.t === 'pins' || Boolean(request.message));
    for (const { event, parent } of frame.items ?? []) for (const e of [event, parent]) this.#veil(e, event.conv, true);
    for (const { last_reply: last } of [frame, ...frame.threads ?? []]) {
      if (last && isEncrypted(conv)) Object.assign(last, NOTHING);
    }
    frame.results &&= frame.results.filter((/** @type {any} */ { event }) => !isEncrypted(event.conv));
    return frame;
  }

  /**
   * Makes an event unreadable until it is opened. It takes its place at once, so nothing waits or changes order.
   * @param {any} event
   * @param {string} conv
   * @param {boolean} isSummary whether it may carry its latest edit
   * @param {boolean} isMessage whether it is shown as a message, whatever its kind
   */
  #veil(event, conv, isSummary, isMessage = isSummary) {
    if (!event || !isEncrypted(conv)) return;
    if (!isMessage && !SEALED.has(event.kind)) {
      delete event.files; // the server words a notice, but it attaches nothing
      return;
    }
    const { text, data, files } = event;
    const sealed = text || data || files ? { text, data, files } : undefined; // otherwise it was deleted
    Object.assign(event, NOTHING, { conv, sealed, unreadable: sealed && this.#pending });
    if (!sealed) return;
    if (this.keyring) this.keyring.reader.open(event, isSummary);
    else this.load().then(({ reader }) => reader.open(event, isSummary), () => {});
  }

  /**
   * Returns what a signature says about the message to which an event refers.
   * @param {string} conv
   * @param {string} [ref]
   */
  targetOf(conv, ref) {
    if (!ref || !isEncrypted(conv)) return undefined;
    const held = [...this.#client.get(conv).log.all, ...this.#client.thread?.log.all ?? []];
    const event = held.find((other) => idOf(other) === ref);
    return event && { from: event.from, key: event.key, files: event.files };
  }
}
