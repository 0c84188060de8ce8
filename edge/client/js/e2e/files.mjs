// Files: each is an age stream to an identity of its own, which travels in the message.

import { withoutLocation } from '../media/location.mjs';
import { EncryptionError } from './errors.mjs';
import { decrypterWith, encrypterTo, newIdentity } from './primitives.mjs';

// The sizes in an age stream with one recipient.
const HEADER_BYTES = 184;
const CHUNK_BYTES = 64 << 10;
const TAG_BYTES = 16;

/** @param {ReadableStream<Uint8Array> | Blob} source */
const streamOf = (source) => (source instanceof Blob ? source.stream() : source);

/**
 * Returns the size of a file once it is encrypted, which an upload must state in advance.
 * @param {number} size
 */
export const encryptedSize = (size) => HEADER_BYTES + size + TAG_BYTES * Math.max(1, Math.ceil(size / CHUNK_BYTES));

/**
 * @param {ReadableStream<Uint8Array> | Blob} source
 * @returns {Promise<{identity: string, stream: ReadableStream<Uint8Array>}>}
 */
export async function encryptFile(source) {
  const content = source instanceof Blob ? await withoutLocation(source) : source;
  const { identity, recipient } = await newIdentity();
  return { identity, stream: await encrypterTo([recipient]).encrypt(streamOf(content)) };
}

/**
 * @param {ReadableStream<Uint8Array> | Blob} source
 * @param {string} identity
 * @returns {Promise<ReadableStream<Uint8Array>>}
 */
export async function decryptFile(source, identity) {
  const input = streamOf(source).getReader();
  /** @type {unknown} A download that fails is no damage. */
  let failure;
  /** @returns {never} */
  const fail = () => { throw failure ?? new EncryptionError('damaged_file'); };
  const ciphertext = relay(input, (error) => { throw failure = error; });
  try {
    return relay((await decrypterWith([identity]).decrypt(ciphertext)).getReader(), fail);
  } catch {
    input.cancel().catch(() => {});
    return fail();
  }
}

/**
 * Returns a stream of what a reader reads.
 * @param {ReadableStreamDefaultReader<Uint8Array>} reader
 * @param {(error: unknown) => never} onError throws the stream's error
 * @returns {ReadableStream<Uint8Array>}
 */
function relay(reader, onError) {
  return new ReadableStream({
    async pull(controller) {
      const { done, value } = await reader.read().catch(onError);
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
}
