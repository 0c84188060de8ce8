// Requests about built-in accounts. They go over HTTP to the page's own host, which has the session cookie.

import { explainAccount } from '../shared/errors.mjs';
import { transfer } from '../shared/transfer.mjs';

/** @import { Failure } from '../shared/errors.mjs' */

const TIMEOUT = 30_000; // ms; registration waits for all regions
const MAX_REPEATS = 20; // while the server is too busy to check a password: about two minutes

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
  /** @param {Failure & {field?: string, detail?: string, retry_ms?: number}} problem */
  constructor({ code = '', field = '', detail = '', reason = '', retry_ms: delay = 0, text_id, text_args }) {
    super(explainAccount({ code, message: detail, text_id, text_args }));
    this.code = code;
    /** The part of the request that was rejected, or "". */
    this.field = field;
    /** After how many ms the request can be repeated, or 0 if that is unsafe or pointless. */
    this.repeatAfter = reason === 'busy' ? delay : 0;
  }
}

/**
 * @typedef {object} Request
 * @property {object} [body]
 * @property {string} [token]
 * @property {string} [proof] required to change credentials
 * @property {{isConnected: boolean}} [form] that has made the request, which isn't repeated once the user has left it
 */

/**
 * Sends a request, and returns the JSON of the response, or an empty object if it has no body. It repeats a request
 * that the server was too busy to look at.
 * @param {string} method
 * @param {string} path
 * @param {Request} [request]
 * @returns {Promise<any>}
 * @throws {AccountError}
 */
export async function call(method, path, request = {}) {
  for (let repeats = 0; ; repeats++) {
    try {
      return await callOnce(method, path, request);
    } catch (error) {
      const delay = error instanceof AccountError ? error.repeatAfter : 0;
      if (delay === 0 || repeats === MAX_REPEATS) throw error;

      await new Promise((resolve) => { setTimeout(resolve, delay * (1 + Math.random() / 2)); });
      if (request.form?.isConnected === false) throw error;
    }
  }
}

/**
 * @param {string} method
 * @param {string} path
 * @param {Request} request
 */
async function callOnce(method, path, { body, token, proof }) {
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
