// The sentences that users see when a request fails. Many of the server's messages are written for developers, so a
// sentence is chosen by the error's code and by what the user was doing.

import { isFinalStatus } from '../../../../client/js/uploads.mjs';
import { fromServer, t } from './i18n.mjs';

/**
 * @typedef {object} Failure an error of the client protocol, or "lost" if the connection ended first
 * @property {string} [code]
 * @property {string} [message] in the server's English, not yet explained
 * @property {string} [reason]
 * @property {string} [text_id]
 * @property {Record<string, string>} [text_args]
 */

/**
 * @typedef {object} Request the fields of a frame that tell what the user was doing
 * @property {string} [t]
 * @property {string} [conv]
 * @property {string} [kind]
 * @property {object} [forward]
 * @property {object[]} [files]
 * @property {string[]} [members]
 * @property {string[]} [users]
 * @property {string} [query]
 * @property {string} [email]
 * @property {string} [email_code]
 * @property {boolean} [favourite]
 * @property {boolean} [marked_unread]
 * @property {boolean} [saved]
 * @property {object} [quiet]
 */

/** @typedef {(request: Request, message: string, worded: string) => string} Choice worded is from wordedByServer */
/** @typedef {Record<string, string | Choice>} Sentences by error code */

const UNEXPECTED = t('Something went wrong. Please try again.');
const TOO_MANY_PEOPLE = t('You can add up to 200 people at a time. Remove some names and try again.');
const CHECK_NAMES = t('Check the names, or pick people from the suggestions.');
const NOT_A_MEMBER = t('You’re no longer a member of this conversation. Ask a member to add you back.');
const MESSAGE_GONE = t('The message was deleted, or you no longer have access to it.');
const RECOVERING = t('This room is being restored. Try again in a few minutes.');

/** The actions that a room's zone or a ban can forbid. Only the server knows the cause. */
const ZONED_ACTIONS = ['create', 'add', 'join', 'join_room', 'attach', 'forward'];
/** The other actions that an archived room or an announcement room can forbid. The server says which it is. */
const RESTRICTED_ACTIONS = ['message', 'edit', 'delete', 'reaction', 'pin', 'unpin', 'rename', 'topic', 'invite'];

const USER = /^@?[A-Za-z0-9._:@-]{1,64}$/;
const DATE = /^\d{4}-\d\d-\d\d(T.+)?$/;
const FILTER = /(?:^|\s)(from|in|before|after|on|has)[:：](?:["“”„«»]([^"“”„«»]*)["“”„«»]?|([^\s"]*))/gi;
const MAX_SEARCH_WORDS = 50;

/** @type {Record<string, string>} by error code */
const GENERAL = {
  lost: t('Can’t reach Parley. Check your connection and try again.'),
  unavailable: t('Parley is temporarily unavailable. Try again in a moment.'),
  rate_limited: t('You’re doing that too often. Wait a moment and try again.'),
  unauthenticated: t('Your session has expired. Reload the page and sign in again.'),
  forbidden: t('You don’t have permission to do that. Contact your administrator for help.'),
  not_found: NOT_A_MEMBER,
  too_large: t('That’s too long. Shorten it and try again.'),
  unsupported: t('This feature isn’t available. Contact your administrator for help.'),
};

/** @type {Record<string, string>} by error code, for the admin console, which isn't translated */
const FOR_ADMINS = {
  lost: 'Can’t reach Parley. Check your connection and try again.',
  unavailable: 'Parley is temporarily unavailable. Try again in a moment.',
  rate_limited: 'You’re doing that too often. Wait a moment and try again.',
  unauthenticated: 'Your session has expired. Reload the page and sign in again.',
};

/** @type {Record<string, string>} by the field that the server's message names */
const INVALID_PROFILE = {
  status: t('Couldn’t save your status. Remove any special characters and try again.'),
  status_until: t('Couldn’t save your status. Choose a later time to clear it, or check your device’s clock.'),
  time_zone: t('Couldn’t share your local time. Check your device’s time zone.'),
};

/** @type {Record<string, Sentences>} by the result of actionOf */
const BY_ACTION = {
  message: { too_large: t('This message is too long. Shorten it and try again.') },
  attach: {
    not_found: t('An attached file or this conversation is no longer available. Try attaching the file again.'),
  },
  forward: { not_found: t('The original message was changed or is no longer available. Try forwarding it again.') },
  edit: { not_found: MESSAGE_GONE, forbidden: t('You can only edit messages that you wrote.') },
  delete: { not_found: MESSAGE_GONE, forbidden: t('Only the author or a room owner can delete a message.') },
  reaction: { not_found: MESSAGE_GONE },
  thread: { not_found: MESSAGE_GONE },
  history: { not_found: t('The messages are no longer available.') },
  create: {
    not_found: ({ members = [] }, message) => unknownUser(members, message),
    bad_request: serverSentenceOr(CHECK_NAMES),
    too_large: TOO_MANY_PEOPLE,
  },
  add: {
    not_found: ({ conv, users = [] }, message) =>
      conv && message.includes(conv) ? NOT_A_MEMBER : unknownUser(users, message),
    bad_request: serverSentenceOr(CHECK_NAMES),
    too_large: TOO_MANY_PEOPLE,
  },
  remove: { forbidden: t('Only room owners can remove people. Ask an owner for help.') },
  ban: {
    forbidden: serverSentenceOr(t('Only room owners can ban people. Ask an owner for help.')),
    not_found: t('This person was never in the room, or you’re no longer a member.'),
    conflict: RECOVERING,
  },
  unban: {
    forbidden: serverSentenceOr(t('Only room owners can unban people. Ask an owner for help.')),
    conflict: RECOVERING,
  },
  report: {
    not_found: MESSAGE_GONE,
    conflict: t('You have too many open reports. Wait until an administrator has reviewed them.'),
  },
  rename: {
    forbidden: t('Only room owners can rename the room. Ask an owner for help.'),
    bad_request: serverSentenceOr(t('Enter another room name.')),
    conflict: RECOVERING,
  },
  configure: {
    forbidden: t('Only room owners can change these settings. Ask an owner for help.'),
    bad_request: t('A public room needs a name. Enter one and try again.'),
    conflict: RECOVERING,
  },
  delete_room: { forbidden: t('Only room owners can delete the room. Ask an owner for help.'), conflict: RECOVERING },
  rooms: { too_large: t('Your search is too long. Try fewer words.') },
  join_room: { not_found: t('This room was deleted or is no longer public. Ask a member for an invite link.') },
  topic: { forbidden: t('Only room owners can change the topic. Ask an owner for help.'), conflict: RECOVERING },
  role: {
    forbidden: serverSentenceOr(t('Only room owners can change roles, and a room needs at least one owner.')),
    not_found: t('This person is no longer in the room. Add them back first.'),
    conflict: RECOVERING,
  },
  pin: {
    forbidden: t('Only owners can pin messages in this room. Ask an owner for help.'),
    not_found: MESSAGE_GONE,
    conflict: serverSentenceOr(t('Couldn’t pin this message. Try again in a few minutes.')),
  },
  unpin: { forbidden: t('Only owners can unpin messages in this room. Ask an owner for help.'), conflict: RECOVERING },
  invite: { conflict: t('This room has too many invite links. Revoke one and try again.') },
  uninvite: {
    forbidden: t('Only the link’s creator or a room owner can revoke it. Ask an owner for help.'),
    not_found: t('Couldn’t find this invite link. It may have expired or been revoked.'),
  },
  join: {
    not_found: t('This invite link has expired or was revoked. Ask for a new one.'),
    bad_request: t('This invite link isn’t valid. Check that you copied all of it, or ask for a new one.'),
    too_large: t('This invite link isn’t valid. Ask for a new one.'),
    forbidden: t('You can’t join with this invite link. Ask a member of the room for a new one.'),
  },
  add_bot: {
    forbidden: serverSentenceOr(t('Only room owners can add webhooks and bots. Ask an owner for help.')),
    bad_request: t('Couldn’t use this name. Try a shorter one.'),
    conflict: serverSentenceOr(t('This name is taken. Choose another one.')),
  },
  renew_bot: {
    forbidden: serverSentenceOr(t('This bot was revoked. Delete it, and create a new one.')),
    not_found: t('This bot was deleted. Create a new one.'),
    conflict: t('This bot already has a new token.'),
  },
  revoke_bot: {
    forbidden: serverSentenceOr(t('Only room owners can revoke webhooks and bots.')),
    not_found: t('This integration was already revoked, or you’re no longer a member.'),
    conflict: serverSentenceOr(RECOVERING),
  },
  profile: {
    too_large: t('This name is too long. Shorten it and try again.'),
    bad_request: (_, message) => INVALID_PROFILE[message.split(':')[0]]
      ?? t('Couldn’t save your profile. Remove any special characters from your name, or try another photo.'),
  },
  search: {
    bad_request: ({ query = '' }, message, worded) => worded || invalidSearch(query, message),
    too_large: t('Your search is too long. Try fewer words.'),
    unavailable: t('Search is temporarily unavailable. Try again in a moment.'),
  },
  signal: { forbidden: serverSentenceOr(t('You can’t call this person.')) },
  push: {
    bad_request: t('Push notifications aren’t supported in this browser. Keep Parley open to get notifications.'),
  },
  notify: { conflict: t('Up to 1,000 conversations can have custom notifications. Reset one to your default first.') },
  favourite: { conflict: t('You can have up to 1,000 favorites. Remove one first.') },
  marked_unread: { conflict: t('You can mark up to 1,000 conversations as unread. Mark one as read first.') },
  saved: { conflict: t('You can save up to 500 messages. Remove one first.') },
  quiet: {
    bad_request: t('Couldn’t save your quiet hours. Check the start and end times and your device’s time zone.'),
  },
  email: {
    bad_request: t('Can’t send email to this address. Check it and try again.'),
    conflict: t('You’ve requested too many codes today. Try again tomorrow.'),
    unavailable: t('Couldn’t send the confirmation code. Try again in a moment.'),
  },
  email_code: {
    bad_request: t('This code is incorrect or has expired. Check your latest email, or request a new code.'),
  },
};

/**
 * Returns what to tell the user about a failed request.
 * @param {Failure} failure
 * @param {Request} [request]
 * @param {string | null} [blocked] what to say if a direct conversation rejects the request, which means a block
 * @returns {string}
 */
export function explain(failure, request = {}, blocked = null) {
  const { code = '', message = '', reason } = failure;
  const worded = wordedByServer(failure);
  const action = actionOf(request);
  if (action === 'report' && reason === 'history') {
    return t('This message is temporarily unavailable. Report it later.');
  }
  const canBeAboutZone = code === 'unavailable' || (code === 'forbidden' && ZONED_ACTIONS.includes(action));
  if (canBeAboutZone && worded) return worded;
  const canBeBlocked = action !== 'delete' && ['send', 'pin', 'unpin'].includes(request.t ?? '');
  if (code === 'forbidden' && blocked && canBeBlocked) return blocked;
  if (code === 'forbidden' && RESTRICTED_ACTIONS.includes(action) && worded) return worded;
  const sentence = BY_ACTION[action]?.[code] ?? GENERAL[code] ?? UNEXPECTED;
  return typeof sentence === 'function' ? sentence(request, message, worded) : sentence;
}

/**
 * Returns what to tell the user about a failed request for their account. Only the server knows its rules for names,
 * passwords and links.
 * @param {Failure} failure
 * @returns {string}
 */
export function explainAccount(failure) {
  const { code = '' } = failure;
  return wordedByServer(failure) || (code !== 'not_found' && GENERAL[code]) || UNEXPECTED;
}

/**
 * Returns what to tell an administrator. They also get the server's technical reason, to act on or to pass on.
 * @param {Failure} failure
 * @returns {string}
 */
export function explainAdmin({ code = '', message = '' }) {
  if (isForUsers(message)) return message;
  if (['lost', 'rate_limited', 'unauthenticated'].includes(code)) return FOR_ADMINS[code];
  const sentence = code === 'unavailable' ? FOR_ADMINS.unavailable : 'That didn’t work.';
  return message ? `${sentence} (${message})` : sentence;
}

/**
 * Returns what to tell the user while there is no connection.
 * @param {{offline: boolean, code: string}} connection
 * @returns {string}
 */
export function explainDisconnect({ offline, code }) {
  if (offline) return t('You’re offline. Check your internet connection.');
  if (code === 'rate_limited') return t('Too many connections. Close other Parley tabs, or wait a moment.');
  if (code === 'unavailable') return t('Parley is temporarily unavailable. Reconnecting…');
  return t('Can’t reach Parley. Reconnecting…');
}

/**
 * Returns what to tell the user about an upload that was rejected, or that has to wait.
 * @param {string} method of the request
 * @param {number} status of the response
 * @param {string} message
 * @param {Pick<Failure, 'text_id' | 'text_args'>} [text] identifies the message
 * @returns {string}
 */
export function explainUpload(method, status, message, text = {}) {
  const worded = wordedByServer({ ...text, message });
  if (worded) return worded;
  switch (status) {
    case 400:
      return method === 'PATCH' // the server checks the content when all of it has arrived
        ? t('This file type isn’t allowed, or the file doesn’t match its extension. Try another file.')
        : t('This file can’t be uploaded. Try another file, or contact your administrator.');
    case 401: return explain({ code: 'unauthenticated' });
    case 403: return explain({ code: 'forbidden' });
    case 413: return t('This file is too large. Choose a smaller one.');
    case 429: return t('Waiting for other uploads to finish…');
    case 503: return t('Uploads are temporarily unavailable. Retrying…');
    default:
      return isFinalStatus(status) ? t('Remove the file and try again.') : t('The upload was interrupted. Retrying…');
  }
}

/**
 * Reports whether the server wrote a message for users. Only those end with a period and name no field. They are needed
 * for causes without a code of their own, such as zones, storage quotas and file types.
 * @param {string} message
 */
const isForUsers = (message) => message.endsWith('.') && !/^[\w-]+: /.test(message);

/**
 * Returns the server's message in the user's language, or "" unless it is written for users.
 * @param {Failure} failure
 */
function wordedByServer({ message = '', text_id: id, text_args: args }) {
  return isForUsers(message) ? fromServer(message, id, args) : '';
}

/**
 * For a code with several causes, prefers the server's message if that is written for users.
 * @param {string} fallback
 * @returns {Choice}
 */
function serverSentenceOr(fallback) {
  return (_request, _message, worded) => worded || fallback;
}

/**
 * Returns the type of a frame or, if that type serves several purposes, the purpose.
 * @param {Request} request
 * @returns {string}
 */
function actionOf(request) {
  const { t: type = '', kind = 'message', forward, files } = request;
  if (type === 'send' && forward) return 'forward';
  if (type === 'send') return files ? 'attach' : kind;
  if (type !== 'notify') return type;
  const purposes = ['email', 'email_code', 'favourite', 'marked_unread', 'saved', 'quiet'];
  return purposes.find((field) => field in request) ?? type;
}

/**
 * Names the user who doesn't exist. Of several, only the server's message tells which one.
 * @param {string[]} users
 * @param {string} message
 */
function unknownUser(users, message) {
  const words = (message.match(/[\w.:@-]+/g) ?? []).flatMap((word) => [word, word.replace(/[.:]$/, '')]);
  const isNamed = (/** @type {string} */ user) => words.includes(user) || message.includes(`"${user}"`);
  const named = users.length === 1 ? users : users.filter(isNamed);
  return named.length === 1
    ? t('Couldn’t find “{name}”. Check the spelling, or ask them to sign in to Parley first.', { name: named[0] })
    : t('Couldn’t find one of these people. Check the spelling, or ask them to sign in to Parley first.');
}

/**
 * Returns the values of the in: filters of a search.
 * @param {string} query
 */
export const placesIn = (query) => [...query.matchAll(FILTER)].filter(([, name]) => name.toLowerCase() === 'in')
  .map(([, , quoted, bare]) => quoted ?? bare).filter(Boolean);

/**
 * Says how to correct a search that the server has rejected.
 * @param {string} query
 * @param {string} message
 */
function invalidSearch(query, message) {
  if (message.startsWith('time_zone: ')) return t('Couldn’t search by date. Check your device’s time zone.');
  const filters = [...query.matchAll(FILTER)].map(([, name, quoted, bare]) => [name.toLowerCase(), quoted ?? bare]);
  for (const [name, value] of filters) {
    if (name === 'from') {
      if (!value) return t('Enter a username after “from:”, such as from:bob.');
      if (!USER.test(value) && message.includes(`from:${value}`)) {
        return t('Couldn’t find “{name}”. Try a username.', { name: value });
      }
    } else if (name === 'in') {
      if (!value) return t('Enter a room or a username after “in:”, such as in:launch.');
    } else if (name === 'has') {
      if (!/^(file|link)$/i.test(value)) return t('Use has:file or has:link.');
    } else if (!isDate(value)) {
      return t('Enter a date after “{filter}”, such as {example}.', {
        filter: `${name}:`, example: `${name}:2026-01-31`,
      });
    }
  }
  const words = query.replace(FILTER, ' ').match(/[\p{L}\p{N}]+/gu) ?? [];
  if (words.length > MAX_SEARCH_WORDS) return t('Your search is too long. Try fewer words.');
  if (words.length === 0 && filters.length === 0) return t('Enter a word to search for.');
  const unknown = filters.find(([name, value]) => name === 'in' && message.includes(value));
  if (unknown) return t('None of your conversations is named “{name}”. Check the spelling.', { name: unknown[1] });
  return t('This search is too broad. Add a word or a filter.');
}

/**
 * Reports whether a text is a date in the calendar, with an optional time.
 * @param {string} text
 */
function isDate(text) {
  const day = text.slice(0, 10);
  return DATE.test(text) && !Number.isNaN(Date.parse(text)) && new Date(day).toJSON()?.startsWith(day);
}
