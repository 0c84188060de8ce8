// The service worker: it keeps the page and its files, so that the page opens without a network, shows pushed notifications,
// and opens their conversations. It keeps no messages and no token.
'use strict';

const CACHE = 'parley';
const FILES = /\/s\/[0-9a-f]{20}\/[\w./-]+/g;
const FIXED = ['/reload.js', '/manifest.webmanifest'];
const PATIENCE = 4000; // ms for which the network may delay a page that is kept

addEventListener('install', (event) => event.waitUntil(fetch('/').then(keep).then(() => skipWaiting())));
addEventListener('activate', (event) => event.waitUntil(clients.claim()));

addEventListener('fetch', (event) => {
  const { method, mode, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (method !== 'GET' || origin !== location.origin) return;
  if (mode === 'navigate' && pathname === '/') event.respondWith(page(event));
  else if (pathname.startsWith('/s/')) event.respondWith(file(event.request));
  else if (FIXED.includes(pathname)) event.respondWith(fetch(event.request).catch(() => caches.match(pathname).then((kept) => kept ?? Response.error())));
});

// keep stores a page with all files of its version, and removes those of other versions.
async function keep(response) {
  if (!response.ok) throw new Error(`the page is answered with ${response.status}`);
  const names = [...new Set((await response.clone().text()).match(FILES))];
  const cache = await caches.open(CACHE);
  const known = new Set((await cache.keys()).map(({ url }) => new URL(url).pathname));
  await cache.addAll(names.filter((name) => !known.has(name)));
  await Promise.all(FIXED.map((name) => cache.add(name).catch(() => {}))); // an earlier version may lack one
  await cache.put('/', response);
  const [version] = names[0].match(/\/s\/[0-9a-f]{20}\//);
  await Promise.all([...known].filter((name) => name.startsWith('/s/') && !name.startsWith(version)).map((name) => cache.delete(name)));
}

// page answers with the present page, or with the one that is kept if the network does not answer soon.
async function page(event) {
  const fresh = fetch(event.request);
  event.waitUntil(fresh.then((response) => keep(response.clone())).catch(() => {}));
  const kept = await caches.match('/');
  if (!kept) return fresh;
  const late = new Promise((resolve) => { setTimeout(resolve, PATIENCE, kept); });
  return Promise.race([fresh.then((response) => (response.status < 500 ? response : kept), () => kept), late]);
}

async function file(request) {
  const kept = await caches.match(request);
  if (kept) return kept;
  const response = await fetch(request);
  if (response.ok) await (await caches.open(CACHE)).put(request, response.clone());
  return response;
}

// A push message has a conversation with unread messages, or one that the user has read elsewhere.
addEventListener('push', (event) => event.waitUntil(show(event.data.json())));

async function show({ conv, read, title, from, text, event, count }) {
  const shown = await registration.getNotifications({ tag: conv });
  if (read) {
    for (const notification of shown) notification.close();
    return;
  }
  const more = count > 1 ? ` (${count} new messages)` : '';
  const body = text ? `${from === title ? '' : `${from}: `}${text}${more}` : count > 1 ? `${count} new messages` : 'New message';
  const icon = (await caches.open(CACHE).then((cache) => cache.keys())).find(({ url }) => url.endsWith('/icon-192.png'))?.url;
  const isRepeat = event !== undefined && shown.some(({ data }) => data.event === event); // a page has shown it, or the server repeats it
  await registration.showNotification(title || 'Parley', { body, icon, tag: conv, renotify: !isRepeat, data: { conv, event } });
}

addEventListener('notificationclick', (event) => {
  const { conv } = event.notification.data;
  event.notification.close();
  event.waitUntil((async () => {
    const [window] = await clients.matchAll({ type: 'window' });
    if (!window) {
      await clients.openWindow(`/#conv=${conv}`);
      return;
    }
    await window.focus();
    window.postMessage({ open: conv });
  })());
});
