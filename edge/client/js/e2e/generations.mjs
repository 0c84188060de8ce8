// The generations of a user's age identity. Each is wrapped for their devices, for the recovery code and for itself,
// and contains the one before it.

import { base64url, bytesOf, decrypterWith, encrypterTo, newIdentity, recipientOf } from './primitives.mjs';
import { wrappedContent } from './records.mjs';

/** @import { Devices } from './devices.mjs' */
/** @import { Identity } from './primitives.mjs' */
/** @import { SignedRecord } from './records.mjs' */

/** @typedef {Map<string, string>} Identities Identities by their recipient. */

/**
 * Returns the identities in a generation, or none if the key doesn't open it.
 * @param {SignedRecord} generation
 * @param {Identity} key
 * @returns {Promise<string[][]>} pairs of a recipient and its identity
 */
async function open(generation, key) {
  try {
    const json = await decrypterWith([key]).decrypt(bytesOf(generation.wrapped), 'text');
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
 * Returns all identities that one leads to.
 * @param {SignedRecord[]} generations
 * @param {Identity} start
 * @returns {Promise<Identities>}
 */
export async function unwrap(generations, start) {
  /** @type {Identities} */
  const found = new Map();
  /** @param {string[][][]} lists */
  const add = (lists) => lists.flat().forEach(([recipient, identity]) => found.set(recipient, identity));
  const opened = await Promise.all(generations.map((generation) => open(generation, start)));
  add(opened);
  const closed = generations.filter((_, i) => opened[i].length === 0);
  for (const [recipient, identity] of found) { // also visits what the loop adds
    add(await Promise.all(closed.filter((g) => g.recipient === recipient).map((g) => open(g, identity))));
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
 * Returns the identities that a generation leads to.
 * @param {Devices} devices
 * @param {Identities} held
 * @param {SignedRecord} [generation]
 * @returns {Promise<Identities>}
 */
async function reachable(devices, held, generation) {
  const identity = generation && held.get(generation.recipient);
  if (!identity) return new Map();
  return (await unwrap(rewrappable(devices), identity)).set(generation.recipient, identity);
}

/** @param {Devices} devices */
const readersOf = ({ active, requests }) => active.flatMap((device) => requests.get(device) ?? []);

/**
 * Reports whether the best generation misses a revocation, a device or an identity.
 * @param {Devices} devices
 * @param {Identities} held what this device unwraps from the rewrappable generations
 */
export async function needsGeneration(devices, held) {
  const { best } = devices;
  if (!best) return true;
  if (!rewrappable(devices).includes(best)) return false;
  if (readersOf(devices).some(({ by }) => !best.for.includes(by))) return true;
  const covered = await reachable(devices, held, best);
  return covered.size === 0 || [...held.keys()].some((recipient) => !covered.has(recipient));
}

/**
 * Returns the fields of the next generation.
 * @param {Devices} devices
 * @param {string} recovery the recipient of the recovery code
 * @param {Identities} held
 */
export async function nextGeneration(devices, recovery, held) {
  const { identity, recipient } = await newIdentity();
  const previous = [devices.best, ...rewrappable(devices)].find((g) => g && held.has(g.recipient));
  const covered = await reachable(devices, held, previous);
  const earlier = [...held].filter(([other]) => other === previous?.recipient || !covered.has(other));
  const after = devices.revokes.map(({ id }) => id);
  const readers = readersOf(devices);
  const content = JSON.stringify({ after, identities: [identity, ...earlier.map(([, secret]) => secret)] });
  const wrapped = await encrypterTo([...readers.map((r) => r.recipient), recovery, recipient]).encrypt(content);
  return {
    n: 1 + (devices.generations.find(({ by }) => devices.isActive(by))?.n ?? 0),
    recipient,
    after,
    for: readers.map(({ by }) => by),
    wrapped: base64url(wrapped),
  };
}
