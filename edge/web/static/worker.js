// The service worker: it keeps the page and its files, so that the page opens without a network, shows pushed notifications,
// and opens their conversations. It keeps no messages and no token, only a secret for each push subscription, and the order
// of the latest pushes.
'use strict';

const CACHE = 'parley';
const SUBSCRIBERS = 'parley-push'; // the cache in which state/push.mjs keeps a Subscriber for each user
const ORDERS = 'parley-push-orders'; // the cache for noteOrder
const CATALOGS = 'parley-catalog'; // the cache in which state/catalog.mjs keeps a StoredCatalog
const PUSH_LIFETIME = 24 * 3_600_000; // ms for which a push can wait at its service
const BACKLOG_GAP = 2000; // ms. The server leaves more between two alerts, so closer ones have waited at the service
const RENEWAL_DELAYS = [0, 5000, 20_000]; // ms before each attempt to send a new subscription
const RING_FOR = 45_000; // ms
const MAX_SHOWN = 50; // messages in a request to /v1/push/read
const FILES = /\/s\/[0-9a-f]{20}\/[\w./-]+/g;
const FIXED = ['/reload.js', '/manifest.webmanifest'];
const TYPES = {
  js: 'javascript', mjs: 'javascript', css: 'css', png: 'png', svg: 'svg', json: 'json', webmanifest: 'json',
};
const STALLED_AFTER = 30_000; // ms
const PATIENCE = 2500; // ms for which the network may delay a page that is kept
const TURN = 4000; // ms for which a notification waits for its turn, as in state/push.mjs

let lastProgress = 0; // when a download last received bytes
let catalog; // the StoredCatalog at the latest push, unless the language is English

const after = (ms, value) => new Promise((resolve) => { setTimeout(resolve, ms, value); });

addEventListener('install', (event) => event.waitUntil(download('/').then(keep).then(() => skipWaiting())));
addEventListener('activate', (event) => event.waitUntil(clients.claim()));

addEventListener('fetch', (event) => {
  const { method, mode, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (method !== 'GET' || origin !== location.origin) return;
  if (mode === 'navigate' && pathname === '/') event.respondWith(page(event));
  else if (pathname.startsWith('/s/') || FIXED.includes(pathname)) event.respondWith(file(pathname));
});

/**
 * Requests the page or one of its files, and resolves once all of it has arrived. The files take turns on one
 * connection, so they are one transfer, which fails when none of them gets a byte.
 * @param {Request | string} request
 * @param {RequestInit} [options]
 * @returns {Promise<Response>}
 */
function download(request, options) {
  const stalled = new AbortController();
  const failure = new Promise((_, reject) => { stalled.signal.onabort = () => reject(stalled.signal.reason); });
  const check = () => {
    const left = lastProgress + STALLED_AFTER - Date.now();
    if (left > 0) timer = setTimeout(check, left);
    else stalled.abort();
  };
  let timer = setTimeout(check, STALLED_AFTER);
  // Any option turns a navigation into a script's request, which a gateway may not redirect to its sign-in.
  const sent = request.mode === 'navigate' ? fetch(request) : fetch(request, { ...options, signal: stalled.signal });
  return Promise.race([sent.then(receive), failure]).finally(() => clearTimeout(timer));
}

/** @param {Response} response is returned when its body is complete */
async function receive(response) {
  const reader = response.clone().body?.getReader();
  for (;;) {
    lastProgress = Date.now();
    const piece = await reader?.read();
    if (!piece || piece.done) return response;
  }
}

/**
 * Tells one of Parley's files from what a gateway answers in its place. It relies on no header of Parley's own,
 * because the server may be rolled back to any version.
 * @param {string} path
 * @param {Response | undefined} response
 */
function isFile(path, response) {
  if (response?.status !== 200 || response.redirected) return false;
  const type = response.headers.get('Content-Type') ?? '';
  return !type.includes('html') && type.includes(TYPES[path.split('.').at(-1)] ?? '');
}

/**
 * Returns the paths of a page's files, or none unless the page is Parley's.
 * @param {Response | undefined} response
 * @returns {Promise<string[]>}
 */
async function filesOf(response) {
  const paths = response?.ok ? [...new Set((await response.clone().text()).match(FILES))] : [];
  return paths.some((path) => path.endsWith('/app.mjs')) ? paths : [];
}

// keep stores a page with all files of its version, and removes those of other versions.
async function keep(response) {
  const names = await filesOf(response);
  if (names.length === 0) throw new Error(`the response with status ${response.status} is not the page`);
  const found = await Promise.all(names.map(async (name) => isFile(name, await file(name))));
  const cache = await caches.open(CACHE);
  const known = (await cache.keys()).map(({ url }) => new URL(url).pathname);
  if (!names.every((name, i) => found[i] && known.includes(name))) throw new Error('a file of the page is missing');
  await Promise.all(FIXED.map((name) => store(name)));
  await cache.put('/', response);
  const [version] = names[0].match(/\/s\/[0-9a-f]{20}\//);
  const outdated = known.filter((name) => name.startsWith('/s/') && !name.startsWith(version));
  await Promise.all(outdated.map((name) => cache.delete(name)));
  await renewCatalog(version).catch(() => {}); // the earlier one stands in
}

/** @returns {Promise<import('./js/state/catalog.mjs').StoredCatalog | undefined>} */
const storedCatalog = async () => (await caches.match('/catalog', { cacheName: CATALOGS }))?.json();

/** @param {string} version the start of its files' paths */
async function renewCatalog(version) {
  const stored = await storedCatalog();
  if (!stored || stored.path.startsWith(version)) return;
  const path = stored.path.replace(/^\/s\/\w+\//, version);
  const response = await download(path);
  if (!isFile(path, response)) return;

  const renewed = JSON.stringify({ ...stored, path, texts: await response.json() });
  const isStillChosen = (await storedCatalog())?.path === stored.path;
  if (isStillChosen) await (await caches.open(CATALOGS)).put('/catalog', new Response(renewed));
}

// page answers with the present page, or with the one that is kept if the network does not answer soon.
// A gateway's own page is shown, because the user may have to sign in there.
async function page(event) {
  const fresh = download(event.request);
  event.waitUntil(fresh.then((response) => keep(response.clone())).catch(() => {}));
  const kept = await caches.match('/');
  if ((await filesOf(kept)).length === 0) return fresh;
  const late = after(PATIENCE, kept);
  return Promise.race([fresh.then((response) => (response.status < 500 ? response : kept), () => kept), late]);
}

/** @param {string} path of a file, which is downloaded unless it is stored */
async function file(path) {
  const kept = await caches.match(path);
  return isFile(path, kept) ? kept : store(path); // earlier versions stored whatever arrived
}

/** @param {string} path of a file to download, and to store if it is Parley's */
async function store(path) {
  let response = await download(path);
  // The browser's own cache may hold a gateway's answer.
  if (response.ok && !isFile(path, response)) response = await download(path, { cache: 'reload' });
  if (isFile(path, response)) {
    await (await caches.open(CACHE)).put(path, response.clone()).catch(() => {}); // the storage may be full
  }
  return response;
}

// A push message has a call that rings, a conversation with unread messages, or a silent replacement for a
// deleted message.
addEventListener('push', (event) => {
  const content = event.data.json();
  event.waitUntil(handlePush(content));
});

/**
 * The fields of a push that decide how it is handled. docs/reference/protocol.md has the others.
 * @typedef {{conv: string, event: string, thread?: string, order?: string, call?: string, silent?: boolean,
 *   text?: string, text_id?: string}} Push
 */

/** @param {Push} content */
async function handlePush(content) {
  const ringing = await navigator.locks.request(`push ${content.conv}`, async () => {
    catalog = await storedCatalog().catch(() => undefined);
    content.text = catalog?.texts[content.text_id] || content.text; // if the server has worded it
    const { isOutdated, isBacklog } = await noteOrder(content).catch(() => ({})); // the storage may be full
    if (isOutdated) await showAgain(content);
    else if (content.call === 'ringing') return ring(content);
    else await show(content, isBacklog);
    return null;
  });
  await (ringing ? ringing.runOut() : closeRead(content.conv));
}

/**
 * Compares a push with those that have arrived before it, and remembers it until all earlier ones have expired. Only a
 * later alert about a call outdates a ring.
 * @param {Push} content
 * @returns {Promise<{isOutdated?: boolean, isBacklog?: boolean}>}
 */
async function noteOrder({ conv, order, call, silent }) {
  if (!order) return {}; // an earlier version has left it with the push service
  return navigator.locks.request(ORDERS, async () => {
    const cache = await caches.open(ORDERS);
    const at = Date.now();
    const age = (push) => Math.abs(at - push.at);
    const stored = await (await cache.match('/orders'))?.json() ?? [];
    const latest = new Map(stored.filter(([, push]) => age(push) < PUSH_LIFETIME));
    const previous = latest.get(call === 'ringing' ? `${conv}/call` : conv);
    if (previous?.order > order) return { isOutdated: true };

    for (const name of call && !silent ? [conv, `${conv}/call`] : [conv]) {
      const isOvertaken = latest.get(name)?.order > order;
      if (!isOvertaken) latest.set(name, { order, at, silent });
    }
    await cache.put('/orders', new Response(JSON.stringify([...latest])));
    return { isBacklog: previous && !previous.silent && age(previous) < BACKLOG_GAP };
  });
}

/**
 * Handles an outdated push, whose text may have been deleted. It must show something all the same, so it quietly
 * repeats the conversation's notification, or shows one without text.
 * @param {Push} content
 */
async function showAgain({ conv, event, thread, call }) {
  const [shown] = await Promise.race([listShown({ tag: conv }), after(TURN, [])]);
  const label = call ? t('Called you') : t('New message');
  const withoutText = { title: 'Parley', body: label, data: { conv, event, thread } };
  const { title, body, data, requireInteraction } = shown ?? withoutText;
  await display(title, { body, data, requireInteraction, icon: await iconUrl(), tag: conv, silent: true });
}

/**
 * Shows a notification. If a listing starts meanwhile, Chromium forgets the notification, and then nothing can close or
 * open it. So pages and pushes take turns. A page that hangs in its turn delays a notification only by TURN, but the
 * request stays in the lock's queue, and holds back later listings until the notification is shown.
 * @param {string} title
 * @param {NotificationOptions} options
 */
function display(title, options) {
  let showing;
  const show = () => (showing ??= registration.showNotification(title, options));
  return Promise.race([navigator.locks.request('notifications', show), after(TURN).then(show)]);
}

/**
 * Lists notifications, never out of turn. If the turn comes late, a notification further back in the queue may have
 * stopped waiting, so the listing queues again behind it.
 * @param {{tag: string}} [filter]
 * @returns {Promise<Notification[]>}
 */
async function listShown(filter) {
  const end = Date.now() + TURN / 2;
  const list = () => Date.now() < end && registration.getNotifications(filter);
  return await navigator.locks.request('notifications', list) || listShown(filter);
}

async function iconUrl() {
  const kept = await (await caches.open(CACHE)).keys();
  return kept.find(({ url }) => url.endsWith('/icon-192.png'))?.url;
}

/**
 * Shows an incoming call. The page that a click opens rings, because the caller repeats the invitation. No push says
 * that another device has answered, so the notification turns into a quiet one in the end.
 * @param {{conv: string, event: string, title?: string, text?: string}} content
 * @returns {Promise<{runOut: () => Promise<void>}>} runOut waits for that end
 */
async function ring({ conv, event, title = 'Parley', text = t('Incoming call') }) {
  const options = { icon: await iconUrl(), tag: conv };
  const ringsUntil = Date.now() + RING_FOR;
  const urgent = { renotify: true, requireInteraction: true, vibrate: [400, 200, 400] };
  await display(title, { ...options, ...urgent, body: text, data: { conv, event, ringsUntil } });
  const runOut = async () => {
    await after(RING_FOR);
    const [shown] = await listShown({ tag: conv });
    if (shown?.data.ringsUntil !== ringsUntil) return;
    await display(title, { ...options, body: t('Called you'), silent: true, data: { conv, event } });
  };
  return { runOut };
}

async function show({ conv, title, from, text, event, message_key: key, thread, count, call, silent = false }, isBacklog) {
  const shown = await Promise.race([listShown({ tag: conv }), after(TURN, [])]);
  if (silent && shown.some(({ data }) => data.ringsUntil > Date.now())) return; // the ring has replaced the deleted text
  const body = bodyOf({ title, from, text, thread, count, call });
  const icon = await iconUrl();
  // A page has shown it, or the server repeats it, perhaps with another region's copy of the message.
  const isRepeat = shown.some(({ data }) => (event && data.event === event) || (key && data.key === key));
  const data = { conv, event, ...(key && { key }), ...(thread && { thread }) };
  const renotify = !isRepeat && !isBacklog && !silent;
  await display(title || 'Parley', { body, icon, tag: conv, renotify, ...(silent && { silent }), data });
}

/** @param {{title?: string, from?: string, text?: string, thread?: string, count: number, call?: string}} content */
function bodyOf({ title, from, text, thread, count, call }) {
  if (!text && count > 1) return plural(count, '{count} new message', '{count} new messages');
  if (!text) return call ? t('Missed call') : t('New message');

  let message = text.replace(/\b(?:https?:\/\/|www\.)[!-~]*[\w/=]/gi, (url) => isolate(url, text));
  if (thread) message = t('{name} replied in a thread: {message}', { name: from, message });
  else if (from !== title) message = t('{name}: {message}', { name: from, message });
  if (!(count > 1)) return message;
  return plural(count, '{message} ({count} new message)', '{message} ({count} new messages)', { message });
}

// A service worker can't import shared/i18n.mjs, which explains these functions.

const t = (english, values) => fill(catalog?.texts[english] || english, values);

function plural(count, one, other, values) {
  const form = catalog && new Intl.PluralRules(catalog.language).select(count);
  const translated = catalog?.texts[`${other}_${form}`] || catalog?.texts[`${other}_other`];
  return fill(translated || (count === 1 ? one : other), { count, ...values });
}

function fill(text, values = {}) {
  return text.replace(/\{(\w+)\}/g, (_, name) => isolate(values[name] ?? '', text));
}

function isolate(value, around = '') {
  const mayReorder = typeof value === 'string' && /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u202e]/.test(value + around);
  return mayReorder ? `\u2068${value}\u2069` : value;
}

/** @typedef {{user: string, key: string, secret: string}} Subscriber */

/** @returns {Promise<Subscriber[]>} the users whom this browser notifies */
async function subscribers() {
  const records = await (await caches.open(SUBSCRIBERS)).matchAll();
  return Promise.all(records.map((record) => record.json()));
}

/**
 * Sends a request about a user's subscription.
 * @param {Subscriber} subscriber
 * @param {string} name
 * @param {{query?: string[][], method?: string, body?: string}} request
 * @returns {Promise<Response | null>} null without a network
 */
function ask({ user, secret }, name, { query = [], ...options }) {
  const url = `/v1/push/${name}?${new URLSearchParams([['user', user], ...query])}`;
  const headers = { Authorization: `Bearer ${secret}` };
  return fetch(url, { ...options, headers, signal: AbortSignal.timeout(10_000) }).catch(() => null);
}

/**
 * Closes the notifications that the user has read elsewhere. The server can't push that, since a push must show
 * something. For the same reason, the notification of the latest push stays.
 * @param {string} latest the conversation of that push
 */
async function closeRead(latest) {
  const shown = async () => (await listShown())
    .filter(({ data }) => data?.event && !data.ringsUntil && data.conv !== latest);
  const nameOf = ({ data }) => `${data.conv}/${data.event}`;
  const query = (await shown()).slice(0, MAX_SHOWN).map((notification) => ['message', nameOf(notification)]);
  if (query.length === 0) return;
  for (const subscriber of await subscribers()) {
    const response = await ask(subscriber, 'read', { query });
    if (!response?.ok) continue;
    const { read } = await response.json();
    // Another push may have replaced a notification meanwhile.
    for (const notification of await shown()) if (read.includes(nameOf(notification))) notification.close();
  }
}

// The browser has replaced or dropped the subscription. If renewing it fails, the next page that opens subscribes.
addEventListener('pushsubscriptionchange', (event) => event.waitUntil(renew(event.newSubscription)));

/** @param {PushSubscription | null | undefined} renewed what the browser has subscribed to by itself, if anything */
async function renew(renewed) {
  let waiting = await subscribers();
  for (const delay of RENEWAL_DELAYS) {
    if (waiting.length === 0) return;
    await after(delay);
    const options = { userVisibleOnly: true, applicationServerKey: waiting[0].key };
    const subscription = renewed ?? await registration.pushManager.subscribe(options).catch(() => null);
    if (!subscription) continue;
    const request = { method: 'PUT', body: JSON.stringify(subscription) };
    const responses = await Promise.all(waiting.map((subscriber) => ask(subscriber, 'subscription', request)));
    waiting = waiting.filter((_, i) => !responses[i] || responses[i].status === 429 || responses[i].status >= 500);
  }
}

addEventListener('notificationclick', (event) => {
  const { conv, thread } = event.notification.data;
  event.notification.close();
  event.waitUntil((async () => {
    const [window] = await clients.matchAll({ type: 'window' });
    if (!window) {
      await clients.openWindow(`/#conv=${conv}${thread ? `&thread=${thread}` : ''}`);
      return;
    }
    await window.focus();
    window.postMessage({ open: conv, thread });
  })());
});
