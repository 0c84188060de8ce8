// Signed payloads: the records of users and rooms, messages and call signals.

import { isUser } from './content.mjs';
import { base64url, hash, isRecipient, sign, textOf, unverifiedPayload, utf8, verify } from './primitives.mjs';

/** @import { SigningKey } from './primitives.mjs' */

/** @typedef {{user: string, root: string}} Member A user under one root key. */
/** @typedef {Member & {id: string, key: SigningKey}} Signer */

/** The most entries in `keeps` and `also` together, so that a record always fits. */
export const MAX_KEEPS = 900;

export const MAX_NAME_BYTES = 128;

// Each of these functions returns a field's value, or its zero value if it is absent. It throws for a wrong type.

/**
 * @template T
 * @param {T} zero
 * @param {(value: any) => boolean} isValid
 * @returns {(value: unknown) => T}
 */
const scalar = (zero, isValid) => (value) => {
  if (!isValid(value ?? zero)) throw new TypeError('a field has the wrong type');
  return /** @type {T} */ (value ?? zero);
};
const string = scalar('', (value) => typeof value === 'string');
const number = scalar(0, (value) => Number.isSafeInteger(value) && value >= 0);
const boolean = scalar(false, (value) => typeof value === 'boolean');
const binary = scalar('', (value) => typeof value === 'string' && /^[\w-]*$/.test(value) && value.length % 4 !== 1);
const array = scalar(/** @type {unknown[]} */ ([]), Array.isArray);
const fields = scalar(/** @type {any} */ ({}), (value) => typeof value === 'object' && !Array.isArray(value));

/**
 * @template T
 * @param {(value: unknown) => T} item
 * @returns {(value: unknown) => T[]}
 */
const list = (item) => (value) => array(value).map(item);

/**
 * @template {Record<string, (value: unknown) => unknown>} S
 * @param {S} schema
 * @returns {(value: unknown) => {[name in keyof S]: ReturnType<S[name]>}}
 */
const object = (schema) => (value) => /** @type {any} */ (
  Object.fromEntries(Object.entries(schema).map(([name, read]) => [name, read(fields(value)[name])])));

const strings = list(string);
const member = object({ user: string, root: string });
const common = { t: string, user: string, root: string, by: string, ts: number };

const recordPayload = object({
  ...common,
  n: number,
  strict: boolean,
  recovery: string,
  vault: binary,
  recipient: string,
  name: string,
  device: string,
  also: strings,
  keeps: strings,
  receipts: number,
  after: strings,
  for: strings,
  wrapped: binary,
  ids: strings,
  nonce: string,
  zone: string,
  conv: string,
  via: string,
  members: list(member),
  member,
});

const messagePayload = object({
  ...common,
  conv: string,
  key: string,
  kind: string,
  ref: string,
  thread: string,
  in_thread: boolean,
  target: object({ user: string, key: string }),
  text: string,
  data: binary,
  mentions: strings,
  files: list(object({
    id: string, name: string, type: string, size: number, width: number, height: number, identity: string,
  })),
  forwarded: string,
  payload: string,
});

/** Reads what a generation wraps. */
export const wrappedContent = object({ after: strings, identities: strings });

/** @typedef {ReturnType<typeof recordPayload> & {id: string, jws: string}} SignedRecord */
/** @typedef {ReturnType<typeof messagePayload>} SignedMessage A message or a signal. */

/** @param {string} text */
const isKey = (text) => /^[\w-]{42}[AEIMQUYcgkosw048]$/.test(text);

/** @param {Member} candidate */
const isMember = ({ user, root }) => isUser(user) && isKey(root);

/** @param {ReturnType<typeof recordPayload>} r */
async function isValid(r) {
  switch (r.t) {
    case 'root': return r.by === r.root && isRecipient(r.recovery);
    case 'request': return utf8(r.name).length <= MAX_NAME_BYTES && isRecipient(r.recipient);
    case 'approve': return isKey(r.device) && r.device !== r.root;
    case 'revoke': return [r.device, ...r.also].every((device) => isKey(device) && device !== r.root);
    case 'generation': return isRecipient(r.recipient);
    case 'create': case 'add': return r.members.every(isMember);
    case 'remove': return isMember(r.member);
    default: return r.t === 'receipt' || r.t === 'retire';
  }
}

/**
 * Parses JSON as strictly as the Go client, or a signer could show the two different things. A repeated name is an
 * error, and a number with a fraction or an exponent fits no field.
 * @param {string} json
 */
function parseStrictly(json) {
  JSON.parse(json); // the pattern below is only for well-formed text
  /** @type {Set<string>[]} */
  const objects = [];
  return JSON.parse(json.replace(/("(?:[^"\\]|\\.)*")(\s*:)?|[{}]|[-\d][-+.\deE]*/g, (token, name, colon) => {
    if (token === '{') objects.push(new Set());
    else if (token === '}') objects.pop();
    else if (!name) return /^-?\d+$/.test(token) ? token : '-1';
    else if (colon && objects.at(-1)?.has(JSON.parse(name))) throw new SyntaxError(`${name} is repeated`);
    else if (colon) objects.at(-1)?.add(JSON.parse(name));
    return token;
  }));
}

/**
 * @template {{user: string, root: string, by: string}} T
 * @param {string} jws
 * @param {(value: unknown) => T} read
 * @returns {Promise<T | undefined>} the payload, if it is well-formed and signed by the key in its `by`
 */
async function verified(jws, read) {
  try {
    const payload = read(parseStrictly(textOf(unverifiedPayload(jws))));
    if (!isMember(payload) || !isKey(payload.by)) return undefined;
    await verify(jws, payload.by);
    return payload;
  } catch {
    return undefined;
  }
}

/**
 * @param {string} jws
 * @returns {Promise<SignedRecord | undefined>} nothing for an invalid record, or one of an unknown type
 */
export async function parseRecord(jws) {
  const payload = await verified(jws, recordPayload);
  if (!payload || !await isValid(payload)) return undefined;
  return { ...payload, id: base64url(await hash(unverifiedPayload(jws))), jws };
}

/**
 * @param {string} jws
 * @param {'message' | 'signal'} type
 */
export async function parseMessage(jws, type) {
  const payload = await verified(jws, messagePayload);
  return payload?.t === type ? payload : undefined;
}

/**
 * Leaves out empty fields, and replaces half a surrogate pair, which other languages can't read.
 * @param {string} _
 * @param {unknown} value
 */
function compact(_, value) {
  if (!value || (Array.isArray(value) && value.length === 0)) return undefined;
  return typeof value === 'string' ? value.replace(/\p{Cs}/gu, '\uFFFD') : value;
}

/**
 * @param {Signer} signer
 * @param {{t: string, ts: number} & Record<string, unknown>} payload
 * @returns {Promise<string>} a JWS
 */
export function signPayload({ user, root, id, key }, payload) {
  return sign(utf8(JSON.stringify({ ...payload, user, root, by: id }, compact)), key);
}

/** @type {(...args: Parameters<typeof signPayload>) => Promise<SignedRecord>} */
export async function signRecord(signer, payload) {
  const record = await parseRecord(await signPayload(signer, payload));
  if (!record) throw new TypeError(`the fields of a ${payload.t} record are invalid`);
  return record;
}

/**
 * Compares keys or IDs.
 * @param {string} a
 * @param {string} b
 */
export const compare = (a, b) => Number(a > b) - Number(a < b);

/**
 * Returns the least set of candidates that is closed under a rule, in the order in which they were admitted.
 * @param {SignedRecord[]} candidates
 * @param {(record: SignedRecord) => string} needs what a record depends on
 * @param {(record: SignedRecord) => string[]} grants what it makes available
 * @param {string[]} given
 */
export function closure(candidates, needs, grants, given) {
  const waiting = groupBy(candidates, needs);
  const available = new Set(given);
  const admitted = [];
  for (const name of available) { // also visits what the loop adds
    for (const record of waiting.get(name) ?? []) {
      admitted.push(record);
      for (const granted of grants(record)) available.add(granted);
    }
  }
  return admitted;
}

/**
 * @param {Iterable<SignedRecord>} records
 * @param {(record: SignedRecord) => string} keyOf
 */
export function groupBy(records, keyOf) {
  /** @type {Map<string, SignedRecord[]>} */
  const groups = new Map();
  for (const record of records) {
    const group = groups.get(keyOf(record));
    if (group) group.push(record);
    else groups.set(keyOf(record), [record]);
  }
  return groups;
}
