// Decides what each of a user's devices gets.

import { createHash } from 'node:crypto';

import { isRing, keyOf, messageFor, wordingOf } from './message.mjs';

/** @import { Messaging } from 'firebase-admin/messaging' */
/** @import { Action, Notification, Summary } from './message.mjs' */
/** @import { Device, User } from './store.mjs' */

const REMEMBERED = 200; // webhook IDs and message keys in each list

/** The status for Parley, by FCM's error. Parley retries after 429 and 503, which is also the default. */
const STATUSES = new Map([
  ['messaging/message-rate-exceeded', 429],
  ['messaging/invalid-argument', 422],
  ['messaging/mismatched-credential', 422],
  ['messaging/third-party-auth-error', 422],
]);

/** @type {(list: string[], item: string) => string[]} */
const remember = (list, item) => [...list, item].slice(-REMEMBERED);

/**
 * Sends a notification to the devices that don't have it yet, and records that in user.
 * @param {Messaging} fcm
 * @param {User} user
 * @param {string} id the request's webhook-id
 * @param {Notification} notification
 * @returns {Promise<number>} the status for Parley
 */
export async function relay(fcm, user, id, notification) {
  if (user.handled.includes(id)) return 204;
  if (notification.signed_out) { // any of the devices may be a thief's
    user.devices = [];
    user.handled = remember(user.handled, id);
    return 204;
  }

  const { conv, count = 0, read } = notification;
  if (!isRing(notification)) {
    if (read) delete user.counts[conv];
    else user.counts[conv] = count;
  }
  const badge = Object.values(user.counts).reduce((sum, n) => sum + n, 0);
  // Parley's latest request is the valid one, from whichever region. The clock keeps the order if the record is lost.
  user.order = Math.max((user.order ?? 0) + 1, Date.now());
  const summary = { badge, order: user.order };

  const waiting = user.devices.filter((device) => !device.received.includes(id));
  const statuses = await Promise.all(waiting.map((device) => send(fcm, user, device, id, notification, summary)));
  const temporary = [429, 503].find((status) => statuses.includes(status));
  if (temporary) return temporary;

  user.handled = remember(user.handled, id);
  return Math.max(204, ...statuses);
}

/**
 * @param {Messaging} fcm
 * @param {User} user
 * @param {Device} device
 * @param {string} id
 * @param {Notification} notification
 * @param {Summary} summary
 * @returns {Promise<number>} the status for Parley
 */
async function send(fcm, user, device, id, notification, summary) {
  const action = actionFor(device, notification);
  try {
    await fcm.send(messageFor(device.token, notification, action, summary));
  } catch (error) {
    const { code = '', message } = /** @type {Error & {code?: string}} */ (error);
    if (isAboutToken(code, message)) {
      user.devices = user.devices.filter((other) => other !== device);
      return 204;
    }
    console.error(`cannot notify a device of ${notification.user}: ${code} ${message}`);
    return STATUSES.get(code) ?? 503;
  }

  device.received = remember(device.received, id);
  if (action === 'alert') device.alerted = remember(device.alerted, keyOf(notification));
  if (!isRing(notification)) {
    if (action === 'withdraw') delete device.shown[notification.conv];
    else device.shown[notification.conv] = hashOf(notification);
  }
  return 204;
}

/**
 * Reports whether an error means that a token will never work. FCM has the same code for an invalid token and an
 * invalid payload, and its library passes on only the text that tells them apart.
 * @param {string} code
 * @param {string} message
 */
function isAboutToken(code, message) {
  if (code === 'messaging/invalid-argument') return /registration token/i.test(message);
  return code === 'messaging/registration-token-not-registered';
}

/**
 * A device alerts once for each message, however often and from whichever region Parley sends it.
 * @param {Device} device
 * @param {Notification} notification
 * @returns {Action}
 */
function actionFor(device, notification) {
  if (notification.read) return 'withdraw';
  if (!notification.silent && !device.alerted.includes(keyOf(notification))) return 'alert';
  return device.shown[notification.conv] === hashOf(notification) ? 'recount' : 'replace';
}

/**
 * Identifies what a notification shows, so that the relay stores no text.
 * @param {Notification} notification
 */
function hashOf(notification) {
  return createHash('sha256').update(keyOf(notification) + wordingOf(notification).body).digest('base64url');
}
