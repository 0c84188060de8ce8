// The calls into age, jose and WebCrypto. No other module touches them.

/** @typedef {CryptoKey | JsonWebKey} SigningKey */
/** @typedef {CryptoKey | string} Identity An age X25519 identity. */
/** @typedef {Uint8Array<ArrayBuffer>} Bytes */
/** @typedef {{key: CryptoKey, iv: Bytes, data: ArrayBuffer}} Wrapped A text under a non-extractable AES key. */

/** The encoded header of every signature: {"alg":"EdDSA"}. */
const HEADER = 'eyJhbGciOiJFZERTQSJ9';

/** Passphrases are random, so scrypt has nothing to add. The limit keeps a hostile server from stalling a client. */
const WORK_FACTOR = 10;
const MAX_WORK_FACTOR = 15;

/** What precedes the 32 bytes of an X25519 private key in PKCS #8. */
const X25519_PKCS8 = 'MC4CAQAwBQYDK2VuBCIEIA';

/** WebKit on Linux fails to generate about one key pair in 200, at random. */
const MAX_KEY_ATTEMPTS = 5;

/** @type {typeof import('./libraries.mjs')} */
let lib;

/**
 * Supplies age and jose. An entry point calls it, because Node.js finds them by name and the web client by path.
 * @param {typeof lib} libraries
 */
export function useLibraries(libraries) {
  lib = libraries;
}

/** @param {string} text */
export const utf8 = (text) => new TextEncoder().encode(text);

/** @param {Uint8Array} bytes */
export const textOf = (bytes) => new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);

/** @param {Uint8Array} bytes */
export const base64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** @param {Uint8Array} bytes */
export const base64url = (bytes) => base64(bytes).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');

/** @param {string} text base64 or base64url */
export function bytesOf(text) {
  return Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));
}

/** @param {number} length */
export const randomBytes = (length) => crypto.getRandomValues(new Uint8Array(length));

/**
 * @param {Bytes} bytes
 * @param {'SHA-256' | 'SHA-1'} algorithm SHA-1 is for UUIDs only
 */
export async function hash(bytes, algorithm = 'SHA-256') {
  return new Uint8Array(await crypto.subtle.digest(algorithm, bytes));
}

/**
 * @param {'Ed25519' | 'X25519'} name
 * @param {boolean} extractable
 */
async function newPair(name, extractable) {
  /** @type {KeyUsage[]} */
  const usages = name === 'Ed25519' ? ['sign', 'verify'] : ['deriveBits'];
  for (let attempt = 1; ; attempt++) {
    try {
      return /** @type {CryptoKeyPair} */ (await crypto.subtle.generateKey({ name }, extractable, usages));
    } catch (error) {
      if (/** @type {Error} */ (error).name !== 'OperationError' || attempt === MAX_KEY_ATTEMPTS) throw error;
    }
  }
}

/**
 * Works around a browser that can't import an X25519 private key whose first byte is zero, as WebKit on Linux can't.
 * age imports every identity and ephemeral key, so one in 256 would fail. X25519 ignores the lowest bit of that byte,
 * so setting it gives the same key.
 */
async function repairImport() {
  const { subtle } = crypto;
  const importKey = /** @type {(...args: unknown[]) => Promise<CryptoKey>} */ (subtle.importKey.bind(subtle));
  const prefix = bytesOf(X25519_PKCS8);
  const probe = Uint8Array.of(...prefix, 0, ...new Uint8Array(31).fill(1));
  if (await importKey('pkcs8', probe, { name: 'X25519' }, false, ['deriveBits']).catch(() => false)) return;
  /** @type {(format: string, data: unknown, ...rest: unknown[]) => Promise<CryptoKey>} */
  subtle.importKey = (format, data, ...rest) => {
    const isAffected = format === 'pkcs8' && data instanceof Uint8Array && data.length === probe.length
      && [...prefix, 0].every((byte, i) => data[i] === byte);
    return importKey(format, isAffected ? data.with(prefix.length, 1) : data, ...rest);
  };
}

/** Makes WebCrypto ready for use, and reports whether it is there, which takes a secure context, with both curves. */
export function prepare() {
  return Promise.all([newPair('Ed25519', false), newPair('X25519', false), repairImport()])
    .then(() => true, () => false);
}

/**
 * @param {string} id
 * @param {string} [seed] for a private key
 */
export const jwkOf = (id, seed) => ({ kty: 'OKP', crv: 'Ed25519', x: id, ...seed && { d: seed } });

/**
 * @param {boolean} extractable
 * @returns {Promise<{id: string, key: SigningKey, seed?: string}>}
 */
export async function newSigningKey(extractable) {
  const { privateKey, publicKey } = await newPair('Ed25519', extractable);
  const id = base64url(new Uint8Array(await crypto.subtle.exportKey('raw', publicKey)));
  if (!extractable) return { id, key: privateKey };
  const { d: seed } = await crypto.subtle.exportKey('jwk', privateKey);
  return { id, key: jwkOf(id, seed), seed };
}

/** Returns an identity that can be stored as text, and its recipient. */
export async function newIdentity() {
  const identity = await lib.generateX25519Identity();
  return { identity, recipient: await recipientOf(identity) };
}

/** Returns an identity that scripts can use but not read, and its recipient. */
export async function newNonExtractableIdentity() {
  const { privateKey: identity } = await newPair('X25519', false);
  return { identity, recipient: await recipientOf(identity) };
}

/**
 * @param {string} text
 * @returns {Promise<Wrapped>}
 */
export async function wrapText(text) {
  const key = await crypto.subtle.generateKey({ name: 'AES-GCM', length: 256 }, false, ['encrypt', 'decrypt']);
  const iv = randomBytes(12);
  return { key, iv, data: await crypto.subtle.encrypt({ name: 'AES-GCM', iv }, key, utf8(text)) };
}

/** @param {Wrapped} wrapped */
export async function unwrapText({ key, iv, data }) {
  return textOf(new Uint8Array(await crypto.subtle.decrypt({ name: 'AES-GCM', iv }, key, data)));
}

/** @param {Identity} identity */
export const recipientOf = (identity) => lib.identityToRecipient(identity);

/**
 * Reports whether age can encrypt to a text. It can't to a point of low order, with which one user could stop everyone
 * in a room from sending.
 * @param {string} text
 */
export async function isRecipient(text) {
  if (!/^age1[^1]{58}$/.test(text)) return false; // age has other types
  try {
    await encrypterTo([text]).encrypt('');
    return true;
  } catch {
    return false;
  }
}

/**
 * @param {Bytes} payload
 * @param {SigningKey} key
 * @returns {Promise<string>} a compact JWS
 */
export const sign = (payload, key) => new lib.CompactSign(payload).setProtectedHeader({ alg: 'EdDSA' }).sign(key);

/**
 * Returns the payload of a JWS without verifying it, since the payload names the key.
 * @param {string} jws
 */
export function unverifiedPayload(jws) {
  const [header, payload] = jws.split('.');
  if (header !== HEADER || !/^[\w.-]+$/.test(jws)) throw new Error('not a compact EdDSA signature');
  return bytesOf(payload);
}

/**
 * Throws unless the key signed the JWS.
 * @param {string} jws
 * @param {string} id the public key
 */
export async function verify(jws, id) {
  await lib.compactVerify(jws, jwkOf(id), { algorithms: ['EdDSA'] });
}

/** @param {string[]} recipients */
export function encrypterTo(recipients) {
  const encrypter = new lib.Encrypter();
  for (const recipient of new Set(recipients)) encrypter.addRecipient(recipient);
  return encrypter;
}

/** @param {Identity[]} identities */
export function decrypterWith(identities) {
  const decrypter = new lib.Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  return decrypter;
}

/**
 * Reports whether decryption failed only because the ciphertext is for others. age has no code for that.
 * @param {unknown} error
 */
export const isForOthers = (error) => error instanceof Error && error.message.startsWith('no identity matched');

/**
 * @param {string} text
 * @param {string} passphrase
 */
export function lock(text, passphrase) {
  const encrypter = new lib.Encrypter();
  encrypter.setPassphrase(passphrase);
  encrypter.setScryptWorkFactor(WORK_FACTOR);
  return encrypter.encrypt(text);
}

/**
 * @param {Bytes} ciphertext
 * @param {string} passphrase
 */
export function unlock(ciphertext, passphrase) {
  const workFactor = /^.*\n-> scrypt \S+ (\d+)\n/.exec(new TextDecoder().decode(ciphertext))?.[1];
  if (!(Number(workFactor) <= MAX_WORK_FACTOR)) throw new Error(`want an scrypt work factor up to ${MAX_WORK_FACTOR}`);
  const decrypter = new lib.Decrypter();
  decrypter.addPassphrase(passphrase);
  return decrypter.decrypt(ciphertext, 'text');
}
