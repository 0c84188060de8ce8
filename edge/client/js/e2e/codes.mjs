// What people compare or type: verification codes, safety numbers and recovery codes.

import { hash, randomBytes, utf8 } from './primitives.mjs';

/** @import { Member } from './records.mjs' */

/** Crockford's base 32, which has no letters that look like digits. */
const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/**
 * Returns six groups of five digits.
 * @param {string[]} lines
 */
async function digits(...lines) {
  const sum = await hash(utf8(lines.join('\n')));
  const group = (/** @type {number} */ i) => sum.subarray(5 * i, 5 * i + 5).reduce((n, byte) => n * 256 + byte, 0);
  return [0, 1, 2, 3, 4, 5].map((i) => String(group(i) % 100_000).padStart(5, '0')).join(' ');
}

/**
 * @param {string} user
 * @param {string} root
 * @param {string} device
 */
export const verificationCode = (user, root, device) => digits('parley device', user, root, device);

/**
 * Returns a user's half of a safety number.
 * @param {Member} member
 */
export const fingerprint = ({ user, root }) => digits('parley user', user, root);

/**
 * @param {Member} a
 * @param {Member} b
 */
export async function safetyNumber(a, b) {
  const both = a.user <= b.user ? [a, b] : [b, a];
  return (await Promise.all(both.map(fingerprint))).join(' ');
}

/** Returns 160 random bits in eight groups of four characters. */
export function newRecoveryCode() {
  return Array.from(randomBytes(32), (byte) => ALPHABET[byte & 31]).join('').replace(/.{4}(?!$)/g, '$&-');
}

/** @param {string} code a recovery code, as someone typed it */
export function passphraseOf(code) {
  return code.toUpperCase().replace(/[\s-]/g, '').replaceAll('O', '0').replace(/[IL]/g, '1');
}
