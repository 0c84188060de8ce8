// The IDs of encrypted conversations. They are UUIDv5 with another version digit, so the ID says that a conversation is
// encrypted and who began it, and no server can claim otherwise.

import { hash, utf8 } from './primitives.mjs';

const NAMESPACE = '7c9f3a526d0e5b419f6a2f5c1f0b8e34'.split(/(?=(?:..)+$)/).map((pair) => parseInt(pair, 16));

/**
 * @param {string} name
 * @param {string} version
 */
async function idOf(name, version) {
  const bytes = (await hash(Uint8Array.of(...NAMESPACE, ...utf8(name)), 'SHA-1')).subarray(0, 16);
  bytes[8] = bytes[8] & 0x3f | 0x80;
  const hex = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return hex.replace(/^(.{8})(.{4}).(.{3})(.{4})/, `$1-$2-${version}$3-$4-`);
}

/**
 * @param {string} a
 * @param {string} b
 */
export const directID = (a, b) => idOf([a, b].sort().join('\n'), 'd');

/**
 * @param {string} creator
 * @param {string} key the ID of the room's create record
 * @param {string} [zone]
 */
export function roomID(creator, key, zone) {
  return zone ? idOf(`${creator}\n\n${key}\n${zone}`, 'c') : idOf(`${creator}\n\n${key}`, 'e');
}

/** @param {string} conv */
export const isEncrypted = (conv) => /^.{14}[cde]/.test(conv);

/** @param {string} conv */
export const isDirect = (conv) => conv[14] === 'd';
