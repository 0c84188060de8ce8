// The generations of a user's age identity. Each is wrapped for their devices, for the recovery code and for itself,
// and contains the one before it.

import { base64url, bytesOf, decrypterWith, encrypterTo, newIdentity, recipientOf } from './primitives.mjs';
import { wrappedContent } from './records.mjs';

/** @import { Devices } from './devices.mjs' */
/** @import { Identity } from './primitives.mjs' */
/** @import { SignedRecord } from './records.mjs' */

/** @typedef {Map<string, string>} Identities Identities by their recipient. */

/** The most earlier identities in one generation, so that its record always fits. */
const MAX_PASSED_ON = 200;

/** Only a hostile device takes the count this high. After its revocation, the count continues below. */
const HOSTILE_N = 2 ** 32;

/**
 * Returns the identities in a generation, or none if no key opens it.
 * @param {SignedRecord} generation
 * @param {Identity[]} keys
 * @returns {Promise<string[][]>} pairs of a recipient and its identity
 */
async function open(generation, keys) {
  try {
    const json = await decrypterWith(keys).decrypt(bytesOf(generation.wrapped), 'text');
    const { after, identities } = wrappedContent(JSON.parse(json));
    // Otherwise a revoked device could copy a ciphertext into a record of its own, and have it rewrapped.
    if (JSON.stringify(after) !== JSON.stringify(generation.after)) return [];
    const x25519 = identities.filter((identity) => identity.startsWith('AGE-SECRET-KEY-1'));
    return await Promise.all(x25519.map(async (identity) => [await recipientOf(identity), identity]));
  } catch {
    return [];
  }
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
  const opened = await Promise.all(generations.map((generation) => open(generation, starts)));
  add(opened);
  const closed = generations.filter((_, i) => opened[i].length === 0);
  for (const [recipient, identity] of found) { // also visits what the loop adds
    add(await Promise.all(closed.filter((g) => g.recipient === recipient).map((g) => open(g, [identity]))));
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
 * @param {Identities} identities
 * @param {SignedRecord[]} generations
 * @returns {Identities}
 */
export function recorded(identities, generations) {
  const recipients = new Set(generations.map(({ recipient }) => recipient));
  return new Map([...identities].filter(([recipient]) => recipients.has(recipient)));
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
  return (await unwrap(rewrappable(devices), [identity])).set(generation.recipient, identity);
}

/** @param {Devices} devices */
const readersOf = ({ active, requests }) => active.flatMap((device) => requests.get(device) ?? []);

/**
 * Reports whether a generation is for all active devices, and leads to all that this one holds.
 * @param {Devices} devices
 * @param {Identities} held
 * @param {SignedRecord} generation
 */
async function isComplete(devices, held, generation) {
  if (readersOf(devices).some(({ by }) => !generation.for.includes(by))) return false;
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
    if (await isComplete(devices, held, generation)) return false;
  }
  return true;
}

/**
 * Returns the fields of the next generation, or of several if the identities to pass on don't fit in one.
 * @param {Devices} devices
 * @param {string} recovery the recipient of the recovery code
 * @param {Identities} held
 */
export async function nextGenerations(devices, recovery, held) {
  const previous = [devices.best, ...rewrappable(devices)].find((g) => g && held.has(g.recipient));
  const covered = await reachable(devices, held, previous);
  const missing = [...held].filter(([recipient]) => !covered.has(recipient)).map(([, identity]) => identity);
  const after = devices.revokes.map(({ id }) => id);
  const readers = readersOf(devices);
  const highest = devices.generations.find((g) => devices.isActive(g.by) && g.n < HOSTILE_N);
  let n = Math.max(devices.best?.n ?? 0, highest?.n ?? 0);
  let link = previous && held.get(previous.recipient);
  const generations = [];
  do {
    const { identity, recipient } = await newIdentity();
    const earlier = link ? [link, ...missing.splice(0, MAX_PASSED_ON - 1)] : missing.splice(0, MAX_PASSED_ON);
    const content = JSON.stringify({ after, identities: [identity, ...earlier] });
    const wrapped = await encrypterTo([...readers.map((r) => r.recipient), recovery, recipient]).encrypt(content);
    n = Math.min(n + 1, Number.MAX_SAFE_INTEGER);
    generations.push({ n, recipient, after, for: readers.map(({ by }) => by), wrapped: base64url(wrapped) });
    link = identity;
  } while (missing.length > 0);
  return generations;
}
