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
 * Returns a payload as it is sent. In an encrypted conversation it is signed, so the server can't intercept a call.
 * @param {Client} client
 * @param {Conversation} c
 * @param {Payload} payload
 * @returns {Promise<string>}
 */
export async function seal(client, c, payload) {
  const text = JSON.stringify({ v: VERSION, ...payload });
  if (!c.isEncrypted) return text;
  try {
    return await (await client.encrypted.load()).e2e.signSignal(c.id, text);
  } catch (cause) {
    throw new Error(/** @type {Error} */ (cause).message, { cause }); // with a code, it would pass for the server's
  }
}

/**
 * Returns the payload that a user has sent, or null if it isn't valid.
 * @param {Client} client
 * @param {Conversation} c
 * @param {string} from
 * @param {string} text
 * @returns {Promise<Payload | null>}
 */
export async function open(client, c, from, text) {
  try {
    const keyring = c.isEncrypted ? await client.encrypted.load() : null;
    await keyring?.roster.identify(c); // until then, nobody can call
    const payload = JSON.parse(keyring ? await keyring.e2e.verifySignal({ conv: c.id, from, payload: text }) : text);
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
