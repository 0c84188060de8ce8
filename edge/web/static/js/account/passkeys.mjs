// The browser's half of WebAuthn. The conversions from and to JSON are written out, because Safari before 18.4 lacks
// them, and the credentials that some password managers return have no working toJSON.

import { t } from '../shared/i18n.mjs';
import { call } from '../state/accounts.mjs';

const CANCELED = t('The passkey request was canceled or timed out. Try again.');

/** @type {Record<string, string>} by the name of a DOMException */
const SENTENCES = {
  AbortError: CANCELED,
  NotAllowedError: CANCELED,
  InvalidStateError: t('This device or password manager already has a passkey for your account.'),
};

/**
 * @typedef {object} Passkey the result of a ceremony, for the server to verify
 * @property {string} ceremony
 * @property {{id: string} & Record<string, unknown>} credential
 */

/**
 * Reports whether passkeys work in this browser and at the page's host.
 * @param {{passkey_domain?: string}} methods
 */
export function canUsePasskeys({ passkey_domain: domain }) {
  return Boolean(window.PublicKeyCredential && domain && `.${location.hostname}`.endsWith(`.${domain}`));
}

/**
 * Has the user create a passkey.
 * @param {string} path the route that returns the options
 * @param {{body: object, token?: string, form?: Element}} request
 * @returns {Promise<Passkey>}
 */
export async function createPasskey(path, request) {
  const { ceremony, options } = await call('POST', path, request);
  const publicKey = {
    ...options,
    challenge: decode(options.challenge),
    user: withBinaryID(options.user),
    excludeCredentials: options.excludeCredentials?.map(withBinaryID),
  };
  return { ceremony, credential: toJSON(await navigator.credentials.create({ publicKey }).catch(explain)) };
}

/**
 * Has the user choose one of their passkeys.
 * @param {CredentialRequestOptions} [how] with conditional mediation, the browser offers them in autofill
 * @returns {Promise<Passkey>}
 */
export async function getPasskey(how = {}) {
  const { ceremony, options } = await call('POST', '/v1/passkeys/request-options', { body: {} });
  const publicKey = { ...options, challenge: decode(options.challenge) };
  return { ceremony, credential: toJSON(await navigator.credentials.get({ ...how, publicKey }).catch(explain)) };
}

/**
 * Tells the password manager to stop offering a passkey that the server doesn't have.
 * @param {{passkey_domain?: string}} methods
 * @param {string} credentialId
 */
export function discardPasskey({ passkey_domain: rpId }, credentialId) {
  /** @type {any} */ (window.PublicKeyCredential)?.signalUnknownCredential?.({ rpId, credentialId }).catch(() => {});
}

/**
 * @param {Error} cause
 * @returns {never}
 */
function explain(cause) {
  const sentence = SENTENCES[cause.name] ?? t('Couldn’t use a passkey on this device. Try a password instead.');
  throw new Error(sentence, { cause });
}

/** @param {any} credential a PublicKeyCredential of either ceremony */
function toJSON(credential) {
  const { id, type, response } = credential;
  const parts = ['clientDataJSON', 'attestationObject', 'authenticatorData', 'signature', 'userHandle']
    .filter((name) => response[name])
    .map((name) => [name, encode(response[name])]);
  return { id, rawId: id, type, response: { ...Object.fromEntries(parts), transports: response.getTransports?.() } };
}

/** @param {{id: string}} entity */
const withBinaryID = (entity) => ({ ...entity, id: decode(entity.id) });

/** @param {string} text in base64url */
const decode = (text) => Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (c) => c.charCodeAt(0));

/** @param {ArrayBuffer} bytes */
const encode = (bytes) =>
  btoa(String.fromCharCode(...new Uint8Array(bytes))).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
