// Push messages: the server notifies this browser while no page is open. The service worker shows the notifications.

import * as Cursor from '../../../../client/js/cursor.mjs';
import { uuid } from '../shared/random.mjs';

const SUBSCRIBERS = 'parley-push'; // the cache for the service worker, which can't read localStorage
const PATIENCE = 2000; // ms for which the server may delay a sign-out
const TURN = 4000; // ms for which a notification waits for its turn, as in worker.js

// The endpoint that each client has sent. A subscription ends with the token that sent it, so each sign-in sends it again.
const sent = new WeakMap();

const registration = async () => (await navigator.serviceWorker?.getRegistration())?.pushManager && navigator.serviceWorker.ready;

/** @param {string} user */
const recordOf = (user) => `/subscriber?${new URLSearchParams({ user })}`;

/**
 * Stores what the service worker needs to act for a user while no page is open.
 * @param {string} user
 * @param {string} key the server's public key
 * @returns {Promise<string>} the secret that stands in for the user's token
 */
async function shareWithWorker(user, key) {
  const cache = await caches.open(SUBSCRIBERS);
  const { secret = uuid() } = await (await cache.match(recordOf(user)))?.json() ?? {};
  await cache.put(recordOf(user), new Response(JSON.stringify({ user, key, secret })));
  return secret;
}

// subscribe has the server notify this browser. The browser may have no push service; then open pages notify.
export async function subscribe(client) {
  const { key } = client.notify;
  const worker = key && await registration();
  if (!worker) return;
  const options = { userVisibleOnly: true, applicationServerKey: key };
  const subscription = await worker.pushManager.subscribe(options).catch(async (error) => {
    if (error.name !== 'InvalidStateError') return null;
    await (await worker.pushManager.getSubscription())?.unsubscribe(); // it was made for another key
    return worker.pushManager.subscribe(options).catch(() => null);
  });
  const name = `pushed.${client.me}/`;
  if (!subscription || (client.store.get(name) === subscription.endpoint && sent.get(client) === subscription.endpoint)) return;
  const { endpoint, keys } = subscription.toJSON();
  const secret = await shareWithWorker(client.me, key).catch(() => undefined); // pushes arrive without it too
  await client.request({ t: 'push', subscription: { endpoint, keys }, secret });
  client.store.set(name, endpoint);
  sent.set(client, endpoint);
}

/**
 * Makes the next call of subscribe send the subscription again, because the client has a new session.
 * @param {object} client
 */
export function forgetSent(client) {
  sent.delete(client);
}

// unsubscribe ends that for the user. It works without a connection too: the push service then refuses what the server sends.
export async function unsubscribe(client) {
  const name = `pushed.${client.me}/`;
  const stored = client.store.get(name);
  if (!stored) return;
  client.store.set(name, null);
  const isLast = client.store.names('pushed.').length === 0; // other users of this browser have the same subscription
  await caches.open(SUBSCRIBERS).then((cache) => cache.delete(recordOf(client.me))).catch(() => {});
  const subscription = await (await registration())?.pushManager.getSubscription().catch(() => null);
  const endpoint = subscription?.endpoint ?? stored; // the service worker may have renewed it
  if (isLast) await subscription?.unsubscribe();
  const late = new Promise((resolve) => { setTimeout(resolve, PATIENCE); });
  await Promise.race([client.request({ t: 'unpush', endpoint }).catch(() => {}), late]);
}

/**
 * Shows a notification. Its namesake in worker.js explains the lock.
 * @param {Pick<ServiceWorkerRegistration, 'showNotification'>} worker
 * @param {string} title
 * @param {NotificationOptions} options
 */
export function display(worker, title, options) {
  /** @type {Promise<void> | undefined} */
  let showing;
  const show = () => (showing ??= worker.showNotification(title, options));
  const late = new Promise((resolve) => { setTimeout(resolve, TURN); });
  return Promise.race([navigator.locks.request('notifications', show), late.then(show)]);
}

/**
 * Lists notifications while none is being shown, like its namesake in worker.js.
 * @param {Pick<ServiceWorkerRegistration, 'getNotifications'> | undefined} worker
 * @param {string} [tag]
 * @returns {Promise<Notification[]>}
 */
export async function listShown(worker, tag) {
  if (!worker) return [];
  const end = Date.now() + TURN / 2;
  const list = () => Date.now() < end && worker.getNotifications({ tag });
  return await navigator.locks.request('notifications', list) || listShown(worker, tag);
}

/**
 * Closes the notifications of messages that the user has read, on any device. No push tells the browser that.
 * @param {import('./client.mjs').Client} client
 * @param {Pick<ServiceWorkerRegistration, 'getNotifications'> | undefined} worker
 */
export async function closeRead(client, worker) {
  for (const notification of await listShown(worker)) {
    const { conv, event, thread, ringsUntil } = notification.data ?? {};
    if (ringsUntil > Date.now()) continue; // a call, which the page that rings closes
    const c = conv && await client.directory.find(conv); // null for that of another user of this browser
    if (!c) continue;
    const [origin, seq] = event?.split('/') ?? [];
    if (thread && !client.threads.isKnown(c, thread)) await client.threads.load(c, thread);
    const read = thread ? client.threads.markOf(c, thread).read : c.read;
    if (!c.member || (event ? Cursor.has(read, { origin, seq: Number(seq) }) : !c.isUnread)) notification.close();
  }
}
