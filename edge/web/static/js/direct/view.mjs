// Direct connections in the page. The open conversation shows its panel, and the others ask for attention in a toast.

import { h, iconButton, isVisible, loadStyles } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import * as settings from '../state/settings.mjs';
import { allowed, notify } from '../views/alerts.mjs';
import { isLooking } from '../views/attention.mjs';
import { sweep } from './disk.mjs';
import { Links } from './links.mjs';
import { Panel } from './panel.mjs';
import { describeLink, newsOf } from './words.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Link } from './link.mjs' */

await loadStyles(new URL('direct.css', import.meta.url));

const DRAW_AFTER = 100; // ms in which changes are collected. A file makes hundreds in a second

export class DirectView {
  #client;
  #composer;
  #open;
  #links;
  /** @type {Panel | null} */
  #panel = null;
  /** @type {Map<Link, {text: string, toast: HTMLElement | null}>} what the user has been told */
  #news = new Map();
  #isDue = false;
  #stopped = new AbortController();

  /**
   * @param {Client} client
   * @param {{el: HTMLElement, focus: () => void}} composer of the conversation
   * @param {(conv: string) => void} open shows a conversation
   */
  constructor(client, composer, open) {
    this.#client = client;
    this.#composer = composer;
    this.#open = open;
    this.#links = new Links(client, () => this.#updateSoon());
    const { signal } = this.#stopped;
    window.addEventListener('pagehide', () => this.#leave(), { signal });
    window.addEventListener('beforeunload', (event) => {
      const files = this.#links.all.flatMap(({ transfers }) => transfers.list);
      if (files.some(({ state }) => state === 'running')) event.preventDefault();
    }, { signal });
    sweep().catch(() => {}); // the browser has no private file system
  }

  /**
   * Asks for a connection in the open conversation, or leads to the one that it has.
   * @param {Conversation} c
   */
  connect(c) {
    this.#links.connect(c);
    this.update();
    this.#panel?.el.focus();
  }

  /** Ends all connections, because the user signs out. */
  stop() {
    this.#stopped.abort();
    this.#leave();
    this.update();
  }

  update() {
    const client = this.#client;
    for (const link of this.#links.all) {
      if (!describeLink(link, link.user).title) this.#links.remove(link);
    }
    this.#show(this.#links.of(client.open ?? ''));
    for (const link of new Set([...this.#links.all, ...this.#news.keys()])) this.#tell(link);
  }

  #leave() {
    for (const link of this.#links.all) this.#links.remove(link);
  }

  #updateSoon() {
    if (this.#isDue) return;
    this.#isDue = true;
    setTimeout(() => {
      this.#isDue = false;
      this.update();
    }, DRAW_AFTER);
  }

  /** @param {Link | undefined} link */
  #show(link) {
    if (this.#panel?.link !== link) {
      const hadFocus = this.#panel?.el.contains(document.activeElement);
      this.#panel?.el.remove();
      this.#panel = link ? new Panel(this.#client, this.#links, link) : null;
      if (this.#panel) this.#composer.el.before(this.#panel.el);
      if (hadFocus) (this.#panel?.el ?? this.#composer).focus();
    }
    this.#panel?.update();
  }

  /**
   * Shows a connection's news until the user has seen its panel, or they are outdated.
   * @param {Link} link
   */
  #tell(link) {
    const { profiles, notify: preferences } = this.#client;
    const { c } = link;
    const text = this.#links.of(c.id) === link ? newsOf(link, profiles.name(link.user, link.c.id)) : '';
    const isShown = this.#panel?.link === link && isVisible(this.#panel.el);
    const told = this.#news.get(link);
    if (isShown || text !== told?.text) told?.toast?.remove();
    if (!text) this.#news.delete(link);
    if (!text || text === told?.text) return;
    this.#news.set(link, { text, toast: isShown ? null : this.#toast(c, text) });
    const isSilent = preferences.isMuted(c) || preferences.isQuiet(new Date());
    if (isSilent || isLooking() || settings.get('notify') !== 'on' || !allowed()) return;
    const options = { body: text, tag: `direct/${c.id}`, data: { conv: c.id } };
    notify(profiles.name(link.user, link.c.id), options, () => this.#open(c.id)).catch(() => {});
  }

  /**
   * @param {Conversation} c
   * @param {string} text
   */
  #toast(c, text) {
    const view = () => this.#open(c.id);
    /** @type {HTMLElement} */
    const el = h('div', { class: 'toast link-toast' }, text,
      h('button', { class: 'link', type: 'button', onclick: view }, t('View')),
      iconButton('close', t('Dismiss'), () => el.remove()));
    document.getElementById('notices')?.append(el);
    return el;
  }
}
