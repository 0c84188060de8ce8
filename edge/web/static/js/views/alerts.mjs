// Alerts: desktop notifications and a sound for messages that nobody looks at, and the badge in the title and on the
// icon.

import { totalBadge } from '../state/badges.mjs';
import { describeCall, isCall } from '../state/calls.mjs';
import { caveat } from '../state/encrypted.mjs';
import { clip } from '../shared/format.mjs';
import { isolate, number, t } from '../shared/i18n.mjs';
import { contentOf } from '../state/items.mjs';
import { idOf } from '../state/log.mjs';
import { calls, inOneLine } from '../shared/mentions.mjs';
import { closeRead, display, listShown, subscribe } from '../state/push.mjs';
import * as settings from '../state/settings.mjs';
import { rootOf } from '../state/summaries.mjs';
import { teamName } from './view_brand.mjs';

const WAIT = 1000; // ms in which another tab or device may show the message
const SIZE = 64; // px of the icon with a number

export class Alerts {
  // looking(conv) says whether a conversation is in view; open(conv, message, thread) opens it.
  constructor(client, { looking, open }) {
    Object.assign(this, { client, looking, open, shown: null });
    this.latest = new Map(); // conversation -> its messages that may notify
    this.notified = new Set(); // ids of conversations with a notification of this page
    this.checked = null; // what count had seen when it last closed pushed notifications
    client.onFrame('welcome', () => { this.checked = null; });
    client.onFrame('welcome', () => this.#begin().catch(() => {})); // the next connection takes it up again
  }

  // begin has the server notify this browser, if the user wants notifications.
  async #begin() {
    const { notify } = this.client;
    if (!await notify.load() || settings.get('notify') !== 'on' || !allowed()) return;
    await subscribe(this.client);
  }

  // onMessage notifies the user of a new message of another user, if their settings say so.
  onMessage(c, event) {
    if (!this.#isDue(c, event) && !rootOf(event)) return; // that the user follows a thread may be known only later
    const waiting = this.latest.get(c);
    if (waiting) { // after a time without a connection, one notification tells of many messages
      waiting.push(event);
      return;
    }
    this.latest.set(c, [event]);
    setTimeout(async () => {
      const { me, blocks } = this.client;
      await blocks.loading;
      // In the conversation in view, only a message above the screen would go unnoticed.
      const missed = this.looking(c.id) ? new Set(c.reading.missed.map(idOf)) : null;
      const due = this.latest.get(c).filter((e) => !blocks.silences(e.from) && (
        (this.#isDue(c, e) && (!missed || missed.has(idOf(e)))) || this.#isDueInThread(c, e)));
      this.latest.delete(c);
      const shown = due.findLast((e) => calls(e, me) || e.isHailed) ?? due.at(-1);
      if (shown) once(`parley.alert.${c.id}`, () => this.#alert(c, shown));
    }, WAIT);
  }

  #isDue(c, event) {
    const level = this.client.notify.level(c);
    const isAddressed = calls(event, this.client.me) || event.isHailed;
    return c.member && !event.in_thread && !c.reading.has(event) && !this.client.notify.isQuiet(new Date())
      && (level === 'all' || (level === 'mentions' && isAddressed));
  }

  /** Reports whether a reply is unseen, and mentions the user by name or is in a thread that they follow. */
  #isDueInThread(c, event) {
    const { me, notify: preferences, thread, threads } = this.client;
    const root = rootOf(event);
    if (!root || !c.member || !threads.isUnread(c, event)) return false;
    if (thread?.c === c && thread.seen.has(idOf(event))) return false;
    if (preferences.level(c) === 'none' || preferences.isQuiet(new Date())) return false;
    return Boolean(c.threads.get(root)?.following || event.mentions?.includes(me));
  }

  #alert(c, event) {
    const { from, text, mentions } = event;
    const nameOf = (user) => this.client.profiles.name(user, c.id);
    if (settings.get('sound') === 'on') chime();
    if (settings.get('notify') !== 'on' || !allowed()) return;
    const words = isCall(event) ? describeCall(event, this.client.me)
      : clip(text ? inOneLine({ text, mentions }, event.forwarded || from, nameOf) : contentOf(event), 200);
    const title = this.client.title(c);
    const thread = event.in_thread && rootOf(event);
    const said = { name: nameOf(from), message: words };
    const body = thread ? t('{name} replied in a thread: {message}', said)
      : c.isOneToOne ? words : t('{name}: {message}', said);
    const data = { conv: c.id, event: idOf(event), ...(thread && { thread }) };
    this.notified.add(c.id);
    const options = { body: caveat(event) + body, tag: c.id, renotify: true, silent: true, data };
    notify(title, options, () => this.open(c.id, null, thread));
  }

  /**
   * Closes pushed notifications that were read, whenever that may have changed.
   * @param {import('../state/conversation.mjs').Conversation[]} unread
   */
  #closePushed(unread) {
    const state = [document.visibilityState, ...unread.map((c) => [c.id, this.client.threads.unreadIn(c)])].join();
    if (state === this.checked || !allowed() || this.client.connection.state !== 'online') return;
    this.checked = state;
    navigator.serviceWorker?.getRegistration().then((worker) => closeRead(this.client, worker)).catch(() => {});
  }

  /**
   * Closes the notifications of a conversation, unless it notifies again while they are being listed.
   * @param {string} conv
   */
  async #close(conv) {
    const shown = await listShown(await navigator.serviceWorker?.getRegistration(), conv);
    if (!this.notified.has(conv)) for (const notification of shown) notification.close();
  }

  // count shows the sum of the badges of some conversations, or a dot if they are only bold, and the name of the open
  // one. It closes the notifications of other conversations.
  async count(unread, name = '') {
    for (const conv of this.notified) {
      if (unread.some(({ id }) => id === conv) || this.latest.has(this.client.get(conv))) continue;
      this.notified.delete(conv);
      this.#close(conv);
    }
    this.#closePushed(unread);
    const { count: n, text, isBold } = totalBadge(this.client, unread);
    const prefix = text ? `(${text}) ` : isBold ? '• ' : '';
    const title = `${prefix}${name && `${isolate(clip(name, 60))} – `}${teamName()}`;
    if (document.title !== title) document.title = title;
    const shown = `${prefix}${n}`;
    if (this.shown === shown) return;
    this.shown = shown;
    if (isBold) navigator.setAppBadge?.(n || undefined).catch(() => {}); // without a number it is a dot
    else navigator.clearAppBadge?.().catch(() => {});
    const link = document.querySelector('link[rel="icon"]');
    link.dataset.plain ??= link.href;
    const href = isBold ? await numbered(link.dataset.plain, n).catch(() => link.dataset.plain) : link.dataset.plain;
    if (this.shown === shown) link.href = href;
  }
}

const icon = () => document.querySelector('link[rel="apple-touch-icon"]')?.href;

// once runs f in one of several tabs.
function once(name, f) {
  if (!navigator.locks) { // a page over plain HTTP
    f();
    return;
  }
  navigator.locks.request(name, { ifAvailable: true }, async (lock) => {
    if (!lock) return;
    f();
    await new Promise((resolve) => { setTimeout(resolve, WAIT); });
  });
}

// isPossible reports whether the browser has notifications. Pages over plain HTTP from another machine do not.
export const isPossible = () => window.isSecureContext && 'Notification' in window;

// isOpen reports whether the user has not yet decided on notifications.
export const isOpen = () => isPossible() && Notification.permission === 'default' && settings.get('notify') === 'ask';

export const allowed = () => isPossible() && Notification.permission === 'granted';

// allow turns notifications on. The browser asks the user, if it has not done so before.
export async function allow(client) {
  if (!isPossible()) {
    throw new Error(t('Notifications aren’t available here. Open Parley over HTTPS in a browser that supports them.'));
  }
  if (await Notification.requestPermission() !== 'granted') {
    throw new Error(t('Notifications are blocked. Allow them for this site in your browser settings.'));
  }
  settings.set('notify', 'on');
  await subscribe(client).catch((error) => client.on.notice(error.message));
}

// notify shows a notification. onclick is for a page without a service worker.
export async function notify(title, content, onclick) {
  const options = { ...content, icon: icon() };
  const worker = await navigator.serviceWorker?.getRegistration();
  if (worker?.active) {
    await display(worker, title, options); // the only way on phones
    return;
  }
  const shown = new Notification(title, options);
  shown.onclick = () => {
    window.focus();
    shown.close();
    onclick();
  };
}

let audio = null;

// chime plays two short tones.
function chime() {
  audio ??= new AudioContext();
  for (const [at, frequency] of [[0, 660], [0.12, 880]]) {
    const [tone, volume] = [audio.createOscillator(), audio.createGain()];
    const start = audio.currentTime + at;
    tone.frequency.value = frequency;
    volume.gain.setValueAtTime(0, start);
    volume.gain.linearRampToValueAtTime(0.12, start + 0.02);
    volume.gain.exponentialRampToValueAtTime(0.001, start + 0.25);
    tone.connect(volume).connect(audio.destination);
    tone.start(start);
    tone.stop(start + 0.3);
  }
}

// numbered returns an icon with a number on it, or with a dot for 0.
async function numbered(href, n) {
  const image = new Image(SIZE, SIZE);
  image.src = href;
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = canvas.height = SIZE;
  const draw = canvas.getContext('2d');
  draw.drawImage(image, 0, 0, SIZE, SIZE);
  const radius = n > 0 ? 20 : 13;
  draw.fillStyle = n > 0 ? '#c9372c' : '#f2b13d';
  draw.beginPath();
  draw.arc(SIZE - radius, radius, radius, 0, 2 * Math.PI);
  draw.fill();
  draw.fillStyle = '#fff';
  draw.font = 'bold 30px sans-serif';
  draw.textAlign = 'center';
  draw.textBaseline = 'middle';
  if (n > 0) draw.fillText(n > 9 ? `${number(9)}+` : number(n), SIZE - 20, 22, 36);
  return canvas.toDataURL();
}
