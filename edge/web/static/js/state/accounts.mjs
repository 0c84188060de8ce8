// Requests about built-in accounts. They go over HTTP to the page's own host, which has the session cookie.

import { explainAccount } from '../shared/errors.mjs';
import { transfer } from '../shared/transfer.mjs';

const TIMEOUT = 30_000; // ms; registration waits for all regions

/**
 * @typedef {object} Link what a one-time link or an invitation is for
 * @property {'join' | 'setup' | 'reset' | 'email'} kind
 * @property {string} [url] the link's address in another region, if only that one can redeem it
 * @property {string} [user] whose account it is about
 * @property {boolean} [new] whether a reset link claims an imported account
 * @property {string} [room]
 * @property {string} [inviter]
 * @property {string} [inviter_name]
 * @property {boolean} [newcomers] whether an invitation admits people without an account
 */

/** A failed request. The message is a sentence for the user. */
export class AccountError extends Error {
  /** @param {{code?: string, field?: string, detail?: string}} problem */
  constructor({ code = '', field = '', detail = '' }) {
    super(explainAccount({ code, message: detail }));
    this.code = code;
    /** The part of the request that was rejected, or "". */
    this.field = field;
  }
}

/**
 * Sends a request, and returns the JSON of the response, or an empty object if it has no body.
 * @param {string} method
 * @param {string} path
 * @param {{body?: object, token?: string, proof?: string}} [request] proof is required to change credentials
 * @returns {Promise<any>}
 * @throws {AccountError}
 */
export async function call(method, path, { body, token, proof } = {}) {
  const headers = new Headers();
  if (body) headers.set('Content-Type', 'application/json');
  if (token) headers.set('Authorization', `Bearer ${token}`);
  if (proof) headers.set('Parley-Proof', proof);
  let response, json;
  try {
    response = await transfer(path, {
      method, headers, body: JSON.stringify(body), cache: 'no-store', patience: TIMEOUT,
    });
    json = response.status === 204 ? {} : await response.json();
  } catch {
    throw new AccountError({ code: response ? 'unavailable' : 'lost' }); // a proxy's error page isn't JSON
  }
  if (!response.ok) throw new AccountError(json);
  return json;
}

/**
 * Looks up a link without using it up.
 * @param {string} link its fragment, such as "join=TOKEN"
 * @returns {Promise<Link>}
 */
export const describeLink = (link) => call('POST', '/v1/login/link', { body: { link } });
