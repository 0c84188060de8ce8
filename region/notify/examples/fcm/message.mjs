// Turns Parley's notifications into FCM messages.

/** @import { Message } from 'firebase-admin/messaging' */

/**
 * The body of a webhook request.
 * @typedef {object} Notification
 * @property {string} user
 * @property {string} conv
 * @property {number} [count]
 * @property {boolean} [silent] it corrects the previous notification
 * @property {boolean} [read] it withdraws the previous notification
 * @property {boolean} [signed_out] the user was signed out everywhere
 * @property {string} [message_key]
 * @property {string} [event]
 * @property {string} [thread]
 * @property {string} [title]
 * @property {string} [from]
 * @property {string} [sender]
 * @property {string} [text]
 * @property {'ringing' | 'stopped' | 'missed'} [call]
 */

/** @typedef {'alert' | 'replace' | 'recount' | 'withdraw'} Action */

/**
 * What each push says about its user.
 * @typedef {object} Summary
 * @property {number} badge
 * @property {number} order is greater in each later push, because neither FCM nor APNs keeps their order
 */

const RING_SECONDS = 45;
const KEEP_SECONDS = 28 * 24 * 3600; // FCM's maximum, so that a withdrawal reaches a phone that was off for long
const MAX_BODY = 300; // characters, which keeps a message below FCM's 4,096 bytes

/**
 * Reports whether a notification starts or stops a ring. Those have no count.
 * @param {Notification} notification
 */
export const isRing = ({ call }) => call === 'ringing' || call === 'stopped';

/**
 * Identifies the message that a notification shows. Pinned rooms and earlier releases have no key.
 * @param {Notification} notification
 */
export const keyOf = ({ message_key, conv, event }) => message_key ?? (event ? `${conv}/${event}` : '');

/**
 * Returns the text to show. Encrypted conversations and pinned rooms come without names and text.
 * @param {Notification} notification
 */
export function wordingOf({ title, from, text, call }) {
  const fallback = call === 'ringing' ? 'Incoming call' : call === 'missed' ? 'Missed call' : 'New message';
  const body = !text ? fallback : from === title ? text : `${from}: ${text}`;
  return { title: title ?? 'Chat', body: [...body].slice(0, MAX_BODY).join('') };
}

/**
 * @param {string} token the device's
 * @param {Notification} notification
 * @param {Action} action
 * @param {Summary} summary
 * @returns {Message}
 */
export function messageFor(token, notification, action, { badge, order }) {
  const { conv, count = 0, event = '', thread = '', sender = '', call = '' } = notification;
  const tag = isRing(notification) ? `${conv}/call` : conv;
  const seconds = isRing(notification) ? RING_SECONDS : KEEP_SECONDS;
  const alert = action === 'withdraw' ? undefined : wordingOf(notification);
  const numbers = { count: `${count}`, badge: `${badge}`, order: `${order}` };
  const data = { action, tag, conv, message_key: keyOf(notification), event, thread, sender, call, ...numbers };

  const aps = {
    alert: { alert, badge, threadId: conv, mutableContent: true, sound: 'default' },
    replace: { alert, badge, threadId: conv, mutableContent: true, 'interruption-level': 'passive' },
    recount: { badge },
    withdraw: { badge, contentAvailable: true },
  }[action];
  const headers = {
    'apns-push-type': 'alert', // which includes changes of the badge
    'apns-priority': action === 'alert' ? '10' : '5',
    // APNs stores only one push for a phone that is offline. It doesn't store one that expires at 0.
    'apns-expiration': action === 'recount' ? '0' : `${Math.floor(Date.now() / 1000) + seconds}`,
    ...(action !== 'recount' && { 'apns-collapse-id': tag }),
  };

  return {
    token,
    // Android gets only data, because the notifications that FCM displays can't be corrected quietly or withdrawn.
    // It has no collapseKey: FCM would throttle alerts and rings, and keep the withdrawals of only four conversations.
    android: {
      data: { ...data, ...alert },
      priority: action === 'alert' ? 'high' : 'normal',
      ttl: seconds * 1000,
    },
    apns: { headers, payload: { aps, ...data } },
  };
}
