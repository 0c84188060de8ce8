// What devices say to each other in `signal` frames. Every payload passes through seal and open.
// docs/integrate/calls.md describes the protocol.

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

/** @typedef {{type: string, [field: string]: any}} Message what an open invitation delivers reliably */

/**
 * @typedef {object} Body
 * @property {'invite' | 'ringing' | 'accept' | 'select' | 'data' | 'end' | 'ack'} type
 * @property {string} [to] the device that is meant, or for `select`, that was chosen
 * @property {string} [purpose] of `invite`
 * @property {Record<string, unknown>} [details] of `invite`
 * @property {string} [reason] of `end`
 * @property {number} [first] of `data`: how many messages precede these
 * @property {Message[]} [messages] of `data`
 * @property {number} [received] of `data`: how many messages its sender has
 */

/** @typedef {Body & {id: string, device: string}} Payload with the IDs of the invitation and the sending device */

const VERSION = 1;

/**
 * Returns a payload as it is sent.
 * @param {Client} _client
 * @param {Conversation} _c
 * @param {Payload} payload
 * @returns {Promise<string>}
 */
export async function seal(_client, _c, payload) {
  return JSON.stringify({ v: VERSION, ...payload });
}

/**
 * Returns the payload that a user has sent, or null if it isn't valid.
 * @param {Client} _client
 * @param {Conversation} _c
 * @param {string} _from
 * @param {string} text
 * @returns {Promise<Payload | null>}
 */
export async function open(_client, _c, _from, text) {
  try {
    const payload = JSON.parse(text);
    return isValid(payload) ? payload : null;
  } catch {
    return null;
  }
}

/** @param {unknown} value */
const isId = (value) => typeof value === 'string' && /^[\w-]{1,48}$/.test(value);

/** @param {any} value */
const isCount = (value) => Number.isSafeInteger(value) && value >= 0;

/** @param {any} payload */
function isValid({ v, id, device, type, purpose, reason, first, received, messages }) {
  if (v !== VERSION || !isId(id) || !isId(device)) return false;
  if (type === 'invite') return isId(purpose);
  if (type === 'end') return isId(reason);
  if (type !== 'data') return ['ringing', 'accept', 'select', 'ack'].includes(type);
  return isCount(first) && isCount(received) && Array.isArray(messages) && messages.every((m) => isId(m?.type));
}
