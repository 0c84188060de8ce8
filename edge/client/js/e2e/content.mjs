// The limits that the server enforces for plain messages. It can't see encrypted ones, so readers enforce them.

import { utf8 } from './primitives.mjs';

/** @import { Draft, EncryptedFile } from './index.js' */

export const MAX_TEXT_BYTES = 16 << 10;

const MAX_MENTIONS = 50;
const MAX_FILES = 10;
const MAX_FILE_NAME_BYTES = 255;
const MAX_SIDE = 1 << 20;
const MEDIA_TYPE = /^[ -~]{1,127}$/;

/** @param {string} text */
export const isUser = (text) => /^[\w.:@-]{1,64}$/.test(text);

/**
 * Returns as much of a text as fits in some bytes.
 * @param {string} text
 * @param {number} bytes
 */
export const truncate = (text, bytes) => text.slice(0, new TextEncoder().encodeInto(text, new Uint8Array(bytes)).read);

/**
 * Returns the fields of a file that are signed, with a name and a type that readers accept.
 * @param {EncryptedFile} file
 * @returns {EncryptedFile}
 */
export function describeFile({ id, name = '', type = '', size, width, height, identity }) {
  return {
    id,
    name: truncate(name.replace(/\p{Cc}/gu, ' '), MAX_FILE_NAME_BYTES) || 'file',
    type: MEDIA_TYPE.test(type) ? type : 'application/octet-stream',
    size,
    width,
    height,
    identity,
  };
}

/** @param {EncryptedFile} file */
function isValidFile(file) {
  const { name, type } = describeFile(file);
  return /^[a-z][a-z0-9-]{0,31}\.[0-9a-z]{1,40}$/.test(file.id)
    && name === file.name && (!file.type || type === file.type)
    && Number.isSafeInteger(file.size) && file.size > 0
    && [file.width, file.height].every((side = 0) => Number.isInteger(side) && side >= 0 && side <= MAX_SIDE);
}

/**
 * Returns what is wrong with a message, or ''.
 * @param {Omit<Draft, 'conv' | 'kind' | 'target'> & {kind: string}} message
 */
export function problemOf({ kind, text = '', ref, thread, in_thread, mentions = [], files = [], forwarded }) {
  if (utf8(text).length > MAX_TEXT_BYTES) return `text: want at most ${MAX_TEXT_BYTES} bytes`;
  if (!ref && (thread || in_thread)) return 'ref: missing: want the ID of an event in the thread';
  if (in_thread && kind !== 'message') return `in_thread: want it only in a message, not with the kind ${kind}`;
  if (mentions.length > MAX_MENTIONS || !mentions.every(isUser)) {
    return `mentions: want up to ${MAX_MENTIONS} usernames`;
  }
  if (forwarded && !isUser(forwarded)) return 'forwarded: want a username';
  if (files.length > MAX_FILES || !files.every(isValidFile)) {
    return `files: want up to ${MAX_FILES}, each with the ID of its upload and a positive size`;
  }
  return '';
}
