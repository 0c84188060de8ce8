// The activity view: the user's mentions, thread replies and reactions by day. An entry opens its message beside it.

import { h, icon, iconButton, loadStyles, Rows, setText } from '../shared/dom.mjs';
import { day, dayAt } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { threadOf } from '../state/activity.mjs';
import { idOf } from '../state/log.mjs';
import { arrows } from '../views/view_dialog.mjs';
import { draw, faceOf } from './row.mjs';

/** @import { Row } from '../state/activity.mjs' */
/** @import { Feed, Filter } from '../state/activity_feed.mjs' */
/** @import { Client } from '../state/client.mjs' */
/** @import { Go } from '../views/view_activity_link.mjs' */

const NEAR = 600; // px from the end of the list at which the next page is loaded

/** @type {{kind: Filter['kind'], label: string, empty: string}[]} */
const TABS = [
  {
    kind: undefined, label: t('All'),
    empty: t('Mentions, thread replies, and reactions to your messages appear here.'),
  },
  { kind: 'mention', label: t('Mentions'), empty: t('When someone mentions you, it appears here.') },
  { kind: 'reply', label: t('Threads'), empty: t('Replies in threads that you follow appear here.') },
  { kind: 'reaction', label: t('Reactions'), empty: t('When someone reacts to your message, it appears here.') },
];

await loadStyles(new URL('activity.css', import.meta.url));

/** Returns the key of the row that has the focus. */
const focusedKey = () => document.activeElement?.parentElement?.dataset.key ?? '';

export class ActivityView {
  #client;
  #go;
  #tab = TABS[0];
  /** @type {Row[]} */
  #rows = [];
  /** The key of the row that was opened last, and of the one at which the Tab key stops. */
  #current = '';
  #stop = '';
  #isMarking = false;
  #tabs = TABS.map((tab) => h('button', {
    type: 'button', role: 'tab', id: `activity-${tab.kind ?? 'all'}`, onclick: () => this.#choose(tab),
  }, tab.label));
  #unreadOnly = h('input', { type: 'checkbox', role: 'switch', onchange: () => this.start() });
  #markAll = iconButton('checkAll', t('Mark all as read'), () => this.#markAllRead());
  #list = h('ul', { onkeydown: this.#move.bind(this), onfocusin: () => this.#stopAt(focusedKey()) });
  #notice = h('p', { class: 'activity-notice', role: 'status' });
  #retry = h('button', { class: 'link', type: 'button', onclick: () => this.#client.activity.refresh() }, t('Retry'));
  #emptyTitle = h('strong', {});
  #emptyText = h('span', {});
  #empty = h('p', { class: 'activity-empty' }, icon('inbox'), this.#emptyTitle, this.#emptyText);
  #loading = h('p', { class: 'hint' }, t('Loading…'));
  #panel = h('div', { class: 'activity-list', role: 'tabpanel', onscroll: () => this.#loadMore() },
    this.#list, this.#empty, this.#loading);
  #drawn;

  /**
   * @param {Client} client
   * @param {Go} go
   * @param {() => void} onClose
   */
  constructor(client, go, onClose) {
    this.#client = client;
    this.#go = go;
    const on = { open: this.#open.bind(this), markRead: this.#markRead.bind(this) };
    /** @param {Parameters<typeof draw>[0] | {day: string}} face */
    const make = (face) => ('day' in face ? h('li', { class: 'activity-day' }, h('h3', {}, face.day)) : draw(face, on));
    this.#drawn = new Rows(this.#list, { face: (/** @type {object} */ face) => face, make });
    /** @param {KeyboardEvent} event */
    const onTabKey = (event) => {
      arrows(event, '[role=tab]', this.el);
      if (event.defaultPrevented) this.#choose(TABS[this.#tabs.findIndex((tab) => tab === document.activeElement)]);
    };
    /** @param {KeyboardEvent} event */
    const onkeydown = ({ key }) => key === 'Escape' && onClose();
    /** @type {HTMLElement} */
    this.el = h('section', { class: 'activity', 'aria-labelledby': 'activity-title', onkeydown },
      h('header', {}, iconButton('back', t('Close activity'), onClose),
        h('h2', { id: 'activity-title' }, t('Activity')),
        h('label', {}, t('Unread'), this.#unreadOnly), this.#markAll),
      h('div', { class: 'tabs', role: 'tablist', 'aria-label': t('Filter activity'), onkeydown: onTabKey },
        this.#tabs),
      h('div', { class: 'activity-state' }, this.#notice, this.#retry),
      this.#panel);
  }

  /** Loads the list with the chosen filter. */
  start() {
    this.#client.activity.show({ kind: this.#tab.kind, unread: this.#unreadOnly.checked || undefined });
    this.#current = '';
    this.#stop = '';
    this.update();
    this.#panel.scrollTop = 0;
  }

  /** Moves the focus to the row where it was last, or else to the filters. */
  focus() {
    (this.#stopElement ?? this.#tabs[TABS.indexOf(this.#tab)]).focus({ preventScroll: true });
  }

  /** @returns {HTMLElement | null} */
  get #stopElement() {
    return this.#list.querySelector('.activity-item[tabindex="0"]');
  }

  /** @param {typeof TABS[number]} tab */
  #choose(tab) {
    this.#tab = tab;
    this.start();
  }

  update() {
    const { activity, connection } = this.#client;
    const feed = activity.shown;
    if (!feed) return;
    for (const [i, tab] of this.#tabs.entries()) {
      tab.ariaSelected = String(TABS[i] === this.#tab);
      tab.tabIndex = TABS[i] === this.#tab ? 0 : -1;
    }
    this.#panel.setAttribute('aria-labelledby', this.#tabs[TABS.indexOf(this.#tab)].id);
    this.#drawRows(feed);
    const isOnline = connection.state === 'online';
    const isUnread = this.#rows.some(({ unread }) => unread > 0) || (!this.#tab.kind && activity.unread.count > 0);
    this.#markAll.ariaDisabled = String(!isUnread || !isOnline || this.#isMarking);
    setText(this.#notice, noticeOf(feed, isOnline));
    feed.retryMissing();
    this.#retry.hidden = !feed.error || !isOnline;
    this.#loading.hidden = !isOnline || Boolean(feed.error) || (feed.isLoaded && !feed.next);
    this.#empty.hidden = this.#rows.length > 0 || !feed.isLoaded || Boolean(feed.next) || feed.isIncomplete;
    setText(this.#emptyTitle, feed.filter.unread ? t('You’re all caught up') : t('Nothing here yet'));
    setText(this.#emptyText, feed.filter.unread ? t('Turn off Unread to see earlier activity.') : this.#tab.empty);
    this.#loadMore();
  }

  /**
   * Draws the rows under their days. If the row with the focus goes, the next one gets it.
   * @param {Feed} feed
   */
  #drawRows(feed) {
    const hadFocus = this.#list.contains(document.activeElement);
    const was = this.#rows.findIndex(({ key }) => key === this.#stop);
    this.#rows = this.#client.activity.rowsOf(feed)
      .filter(({ key, unread }) => !feed.filter.unread || unread > 0 || key === this.#current);
    if (!this.#row(this.#stop)) this.#stop = (this.#rows[Math.max(0, was)] ?? this.#rows.at(-1))?.key ?? '';
    this.#drawn.update(this.#rows.flatMap((row, i) => {
      const { key, items: [{ ts }] } = row;
      const face = { ...faceOf(this.#client, row), isCurrent: key === this.#current };
      const isFirstOfDay = i === 0 || dayAt(this.#rows[i - 1].items[0].ts) !== dayAt(ts);
      return isFirstOfDay ? [{ key: `day ${dayAt(ts)}`, day: day(ts) }, face] : face;
    }));
    this.#stopAt(this.#stop);
    if (hadFocus && !this.#list.contains(document.activeElement)) this.focus();
  }

  #loadMore() {
    const { activity: { shown }, connection } = this.#client;
    const { scrollTop, scrollHeight, clientHeight } = this.#panel;
    const isNearEnd = clientHeight > 0 && scrollHeight - scrollTop - clientHeight < NEAR;
    if (isNearEnd && connection.state === 'online' && !shown?.error) shown?.loadMore();
  }

  /** @param {string} key */
  #row(key) {
    return this.#rows.find((row) => row.key === key);
  }

  /** @param {KeyboardEvent} event */
  #move(event) {
    if (document.activeElement?.matches('.activity-read') && event.key.startsWith('Arrow')) this.#stopElement?.focus();
    if (!event.altKey) arrows(event, '.activity-item', this.#list);
  }

  /**
   * Makes a row the list's stop of the Tab key. It isn't redrawn for that, because a click on it would be lost.
   * @param {string} key
   */
  #stopAt(key) {
    this.#stop = key;
    for (const button of this.#list.querySelectorAll('button')) {
      button.tabIndex = button.parentElement.dataset.key === key ? 0 : -1;
    }
  }

  /**
   * Shows the message of a row. A row shares its mark with its thread, so unread replies there are shown instead of
   * being marked as read unseen.
   * @param {string} key
   */
  #open(key) {
    const client = this.#client;
    const row = this.#row(key);
    if (!row) return;
    const [{ kind, event, parent }] = row.items;
    const hasUnreadReplies = client.threads.unreadOf(client.get(event.conv), threadOf(event)) > 0;
    const target = kind === 'reaction' ? parent : event;
    const message = kind === 'reply' && hasUnreadReplies ? null : idOf(target);
    const opensThread = kind === 'reply' || hasUnreadReplies || target?.in_thread;
    this.#current = key;
    this.#go(event.conv, message, opensThread ? threadOf(event) : undefined);
    if (kind !== 'reply' && !hasUnreadReplies) client.activity.markRead(row);
    client.on.changed();
  }

  /** @param {string} key */
  #markRead(key) {
    const row = this.#row(key);
    if (row) this.#client.activity.markRead(row);
  }

  async #markAllRead() {
    if (this.#markAll.ariaDisabled === 'true') return;
    const client = this.#client;
    this.#isMarking = true;
    client.on.changed();
    await client.activity.markAllRead(this.#tab.kind).catch((error) => client.on.notice(error.message));
    this.#isMarking = false;
    client.on.changed();
  }
}

/**
 * Returns why a list may be outdated or incomplete, or "".
 * @param {Feed} feed
 * @param {boolean} isOnline
 */
function noticeOf({ error, isIncomplete, isLoaded }, isOnline) {
  if (!isOnline && isLoaded) return t('Activity will update when you’re back online.');
  if (!isOnline) return t('Activity will load when you’re back online.');
  if (error) return `${t('Couldn’t load activity.')} ${error.message}`;
  return isIncomplete ? t('Some activity is temporarily unavailable.') : '';
}
