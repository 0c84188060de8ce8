// The generations of a user's age identity. Each is wrapped for their devices, for the recovery code and for itself,
// and contains the one before it. A further record with the same recipient shares it with new devices.

import { base64url, bytesOf, decrypterWith, encrypterTo, newIdentity, recipientOf } from './primitives.mjs';
import { groupBy, wrappedContent } from './records.mjs';

/** @import { Devices } from './devices.mjs' */
/** @import { Identity } from './primitives.mjs' */
/** @import { SignedRecord } from './records.mjs' */

/** @typedef {Map<string, string>} Identities Identities by their recipient. */

/** The most earlier identities in one generation, so that its record always fits. */
const MAX_PASSED_ON = 200;

/** Only a hostile device takes the count this high. After its revocation, the count continues below. */
const HOSTILE_N = 2 ** 32;

/** @type {WeakMap<SignedRecord, Map<string, Promise<string[][]>>>} What each generation gave to each recipient. */
const attempts = new WeakMap();

/**
 * Returns the identities in a generation, or none if the key doesn't open it.
 * @param {SignedRecord} generation
 * @param {Identity} key
 * @returns {Promise<string[][]>} pairs of a recipient and its identity
 */
async function decrypt(generation, key) {
  try {
    const json = await decrypterWith([key]).decrypt(bytesOf(generation.wrapped), 'text');
    const { after, identities } = wrappedContent(JSON.parse(json));
    // Otherwise a revoked device could copy a ciphertext into a record of its own, and have it rewrapped.
    if (JSON.stringify(after) !== JSON.stringify(generation.after)) return [];
    const x25519 = identities.slice(0, 1 + MAX_PASSED_ON).filter((text) => text.startsWith('AGE-SECRET-KEY-1'));
    return await Promise.all(x25519.map(async (identity) => [await recipientOf(identity), identity]));
  } catch {
    return [];
  }
}

/**
 * Decrypts a generation, only once with each key.
 * @param {SignedRecord} generation
 * @param {string} recipient
 * @param {Identity} key
 */
function open(generation, recipient, key) {
  const tried = attempts.get(generation) ?? new Map();
  attempts.set(generation, tried);
  if (!tried.has(recipient)) tried.set(recipient, decrypt(generation, key));
  return /** @type {Promise<string[][]>} */ (tried.get(recipient));
}

/**
 * Returns all identities that some lead to.
 * @param {SignedRecord[]} generations
 * @param {Identity[]} starts
 * @returns {Promise<Identities>}
 */
export async function unwrap(generations, starts) {
  /** @type {Identities} */
  const found = new Map();
  /** @param {string[][][]} lists */
  const add = (lists) => lists.flat().forEach(([recipient, identity]) => found.set(recipient, identity));
  let closed = generations;
  for (const key of starts) {
    const recipient = await recipientOf(key);
    const opened = await Promise.all(closed.map((generation) => open(generation, recipient, key)));
    add(opened);
    closed = closed.filter((_, i) => opened[i].length === 0);
  }
  return follow(closed, found);
}

/**
 * Adds the identities that the generations of some identities lead to.
 * @param {SignedRecord[]} generations
 * @param {Identities} found
 */
export async function follow(generations, found) {
  const byRecipient = groupBy(generations, ({ recipient }) => recipient);
  for (const [recipient, identity] of found) { // also visits what the loop adds
    const opened = await Promise.all((byRecipient.get(recipient) ?? []).map((g) => open(g, recipient, identity)));
    for (const [next, key] of opened.flat()) found.set(next, key);
  }
  return found;
}

/**
 * Returns the generations that may be wrapped again. One that follows an unknown revocation may not: the server could
 * be withholding that, so that the revoked device gets the identity.
 * @param {Devices} devices
 */
export function rewrappable({ generations, revokes }) {
  const known = new Set(revokes.map(({ id }) => id));
  return generations.filter(({ after }) => after.every((id) => known.has(id)));
}

/**
 * Returns the identities that belong to a generation. A hostile device can wrap any number of others.
 * They are in the order of the generations.
 * @param {Identities} identities
 * @param {SignedRecord[]} generations
 * @returns {Identities}
 */
export function recorded(identities, generations) {
  return new Map(generations.flatMap(({ recipient }) => {
    const identity = identities.get(recipient);
    return identity ? [[recipient, identity]] : [];
  }));
}

/**
 * Returns the identities that a generation leads to.
 * @param {Devices} devices
 * @param {Identities} held
 * @param {SignedRecord} [generation]
 * @returns {Promise<Identities>}
 */
async function reachable(devices, held, generation) {
  const identity = generation && held.get(generation.recipient);
  if (!identity) return new Map();
  return follow(rewrappable(devices), new Map([[generation.recipient, identity]]));
}

/** @param {Devices} devices */
const readersOf = ({ present, requests }) => present.flatMap((device) => requests.get(device) ?? []);

/**
 * Returns the requests of the devices that no usable record with a generation's recipient is for.
 * @param {Devices} devices
 * @param {SignedRecord} generation
 */
function missingFrom(devices, { recipient }) {
  const served = new Set(devices.usable.filter((g) => g.recipient === recipient).flatMap((g) => g.for));
  return readersOf(devices).filter(({ by }) => !served.has(by));
}

/**
 * Reports whether this device holds a generation, and that leads to all that it holds.
 * @param {Devices} devices
 * @param {Identities} held
 * @param {SignedRecord} generation
 */
async function leadsToAll(devices, held, generation) {
  const covered = await reachable(devices, held, generation);
  return covered.size > 0 && [...held.keys()].every((recipient) => covered.has(recipient));
}

/**
 * Reports whether the best generation misses a revocation, a device or an identity.
 * @param {Devices} devices
 * @param {Identities} held what this device may pass on
 */
export async function needsGeneration(devices, held) {
  const { best, usable } = devices;
  if (!best) return true;
  if (!rewrappable(devices).includes(best)) return false;
  // Nothing can outrank the highest number, so trying would never end.
  for (const generation of best.n === Number.MAX_SAFE_INTEGER ? usable.filter(({ n }) => n === best.n) : [best]) {
    if (missingFrom(devices, generation).length === 0 && await leadsToAll(devices, held, generation)) return false;
  }
  return true;
}

/**
 * Returns the fields of a generation.
 * @param {{n: number, recipient: string, after: string[]}} fields
 * @param {string[]} identities
 * @param {SignedRecord[]} readers their requests
 * @param {string} recovery
 */
async function wrap({ n, recipient, after }, identities, readers, recovery) {
  const content = JSON.stringify({ after, identities });
  const wrapped = await encrypterTo([...readers.map((r) => r.recipient), recovery, recipient]).encrypt(content);
  return { n, recipient, after, for: readers.map(({ by }) => by), wrapped: base64url(wrapped) };
}

/**
 * Returns the fields of a record that shares the best generation, if that only misses devices. Otherwise it returns
 * those of the next generation, or of several if the identities to pass on don't fit in one.
 * @param {Devices} devices
 * @param {string} recovery the recipient of the recovery code
 * @param {Identities} held
 */
export async function nextGenerations(devices, recovery, held) {
  const { best } = devices;
  if (best && await leadsToAll(devices, held, best)) {
    return [await wrap(best, [String(held.get(best.recipient))], missingFrom(devices, best), recovery)];
  }
  const previous = [best, ...rewrappable(devices)].find((g) => g && held.has(g.recipient));
  const covered = await reachable(devices, held, previous);
  const missing = [...held].filter(([recipient]) => !covered.has(recipient)).map(([, identity]) => identity);
  const after = devices.revokes.map(({ id }) => id);
  const highest = devices.generations.find((g) => devices.isActive(g.by) && g.n < HOSTILE_N);
  let n = Math.max(best?.n ?? 0, highest?.n ?? 0);
  let link = previous && held.get(previous.recipient);
  const generations = [];
  do {
    const { identity, recipient } = await newIdentity();
    const earlier = link ? [link, ...missing.splice(0, MAX_PASSED_ON - 1)] : missing.splice(0, MAX_PASSED_ON);
    n = Math.min(n + 1, Number.MAX_SAFE_INTEGER);
    generations.push(await wrap({ n, recipient, after }, [identity, ...earlier], readersOf(devices), recovery));
    link = identity;
  } while (missing.length > 0);
  return generations;
}
