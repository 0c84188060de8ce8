// Opens the veiled events of encrypted conversations in place, so that all views of an event show the result.

import { t } from '../shared/i18n.mjs';
import { asReceived } from '../state/encrypted.mjs';
import { idOf } from '../state/log.mjs';
import { shownFile } from './files.mjs';
import { sentenceOf, WARNINGS } from './sentences.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Encryption } from './protocol.mjs' */

const REMEMBERED = 1000; // contents
const BEFORE_SETUP = t('This message was sent before you set up encryption. Set it up, and ask for it again.');
const MAX_DELAY = 10 * 60_000; // ms by which a signed time may differ from the server's without a remark

/** @type {Record<string, string>} What stands for a warning where a message has one line. */
const LABELS = {
  former_key: t('Earlier key'), unverified_key: t('Unverified key'), revoked_device: t('Removed device'),
};

/** @param {any} event */
const nameOf = ({ conv, from, key, kind }) => `${conv} ${from} ${key} ${kind}`;

export class Reader {
  #client;
  #e2e;
  /** @type {Map<string, {data: string, content: any, copy?: string}>} by nameOf; copy is the ID of a replay */
  #recent = new Map();
  /** @type {WeakMap<object, Promise<void>>} */
  #opening = new WeakMap();
  /** @type {{held: WeakRef<object>, isSummary: boolean}[]} the events that may become readable */
  #waiting = [];
  /** @type {Set<{held: WeakRef<object>, isSummary: boolean}>} all events that are still in use */
  #known = new Set();
  #collected = new FinalizationRegistry((/** @type {any} */ entry) => this.#known.delete(entry));
  #turn = 0;

  /**
   * @param {Client} client
   * @param {Encryption} e2e
   */
  constructor(client, e2e) {
    this.#client = client;
    this.#e2e = e2e;
  }

  /**
   * Gives an event its signed content, or the reason why it has none. A ciphertext that was just sent or read shows at
   * once while it is checked, so that nothing flickers.
   * @param {any} event
   * @param {boolean} isSummary
   */
  open(event, isSummary) {
    const received = asReceived(event);
    const known = this.#recent.get(nameOf(event));
    if (known && known.data === event.sealed.data) {
      show(event, known.content);
      if (!isSummary && known.copy === idOf(event)) event.repeated = WARNINGS.repeated;
    }
    this.#watch(event, isSummary);
    this.#opening.set(event, this.#open(event, received, isSummary));
  }

  /**
   * Records what a ciphertext contains.
   * @param {any} event with the ciphertext as its data
   * @param {any} content
   * @param {boolean} isCopy whether the event is a replay
   */
  remember(event, content, isCopy = false) {
    const copy = isCopy ? idOf(event) : this.#recent.get(nameOf(event))?.copy;
    this.#recent.delete(nameOf(event));
    this.#recent.set(nameOf(event), { data: event.data, content, copy });
    const [oldest] = this.#recent.keys();
    if (this.#recent.size > REMEMBERED) this.#recent.delete(oldest);
  }

  /**
   * Resolves once the events are readable, or say why not.
   * @param {object[]} events
   */
  async settled(events) {
    await Promise.all(events.map((event) => this.#opening.get(event)));
  }

  /** Tries the unreadable events again, because keys or records have changed. */
  retry() {
    this.#turn++;
    for (const { held, isSummary } of this.#waiting.splice(0)) {
      const event = /** @type {any} */ (held.deref());
      if (event?.sealed) this.open(event, isSummary);
    }
  }

  /**
   * Brings the warnings of a user's events up to date, because that user's keys or devices have changed.
   * @param {string} user
   */
  recheck(user) {
    for (const { last } of this.#client.conversations.values()) {
      if (last?.sealed) this.#watch(last, true); // an edit makes it a copy
    }
    for (const { held, isSummary } of this.#known) {
      const event = /** @type {any} */ (held.deref());
      if (event?.from === user) this.#opening.set(event, this.#reopen(event, isSummary));
    }
  }

  /**
   * @param {object} event
   * @param {boolean} isSummary
   */
  #watch(event, isSummary) {
    if (this.#opening.has(event)) return;
    const entry = { held: new WeakRef(event), isSummary };
    this.#opening.set(event, Promise.resolve());
    this.#known.add(entry);
    this.#collected.register(event, entry);
  }

  /**
   * A failure leaves the event as it is, unless it is a replay now. Which copy or edit stands depends on warnings.
   * @param {any} event
   * @param {boolean} isSummary
   */
  async #reopen(event, isSummary) {
    await this.#opening.get(event);
    if (!event.sealed || (event.unreadable && !event.unreadable.isReplay)) return;
    const received = asReceived(event);
    const result = await this.#e2e.open(received, { summary: isSummary });
    if (result.ok || result.opened || result.code === 'replay') this.#apply(event, received, result);
  }

  /**
   * @param {any} event
   * @param {any} received
   * @param {boolean} isSummary
   * @returns {Promise<void>}
   */
  async #open(event, received, isSummary) {
    const turn = this.#turn;
    const result = await this.#e2e.open(received, { summary: isSummary });
    if (!result.ok && result.retry && turn !== this.#turn) return this.#open(event, received, isSummary);
    if (!result.ok && result.retry) this.#waiting.push({ held: new WeakRef(event), isSummary });
    return this.#apply(event, received, result);
  }

  /**
   * @param {any} event
   * @param {any} received
   * @param {Awaited<ReturnType<Encryption['open']>>} result
   */
  #apply(event, received, result) {
    const opened = result.ok ? result : result.opened;
    if (opened) {
      const isCopy = !result.ok && result.code === 'replay';
      this.remember(received, opened, isCopy);
      show(event, opened);
      if (isCopy) event.repeated = WARNINGS.repeated;
      if (!opened.edited) event.ref = opened.ref;
      if (event.signedTarget) this.#client.get(event.conv)?.log.redirect(event);
      if (event.kind === 'edit') this.#client.get(event.conv)?.updateLast(event);
    } else if (!result.ok) {
      const isNew = result.code === 'no_device' && this.#e2e.status === 'none';
      show(event, { data: event.data, mentions: event.mentions });
      const { code } = result;
      const message = sentenceOf({ ...result, users: [event.from] });
      event.unreadable = { code, message: isNew ? BEFORE_SETUP : message, isReplay: code === 'replay' };
    }
    this.#client.on.changed();
  }
}

/**
 * @param {any} event
 * @param {any} content
 */
function show(event, { text, data, mentions, files, forwarded, ts, target, edited, warning, warningMessage }) {
  Object.assign(event, {
    text,
    data,
    mentions,
    forwarded,
    files: files?.length ? files.map(shownFile) : undefined,
    signedAt: ts,
    signedTarget: target,
    repeated: undefined,
    warning: warning && warning !== 'repeated' ? {
      code: warning,
      label: LABELS[warning] ?? t('Unverified'),
      text: WARNINGS[warning] ?? warningMessage,
      isCalm: warning === 'former_key',
      coversRun: warning === 'former_key' || warning === 'unverified_key',
    } : undefined,
    written: !edited && Math.abs(event.ts - ts) > MAX_DELAY ? { ts } : undefined,
    unreadable: undefined,
  });
}
