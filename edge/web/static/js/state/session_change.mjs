// A new password replaces this browser's session cookie. The server closes the connections of all tabs before the
// response with the new cookie arrives, so they wait for that response before they count as signed out.

import { session } from './session.mjs';

const LOCK = 'session';
const locks = globalThis.navigator?.locks; // only pages that can have the cookie have them

/**
 * Runs a request that replaces the session.
 * @template T
 * @param {() => Promise<T>} request
 * @returns {Promise<T>}
 */
export async function replaceSession(request) {
  return locks ? locks.request(LOCK, request) : request();
}

/**
 * Reports whether this browser has a valid session, once no tab is replacing it.
 * @param {string} token that names the user of the session cookie
 * @returns {Promise<boolean>}
 */
export async function hasSession(token) {
  // The response to a former cookie removes the cookie, so this request must not overlap a replacement.
  const found = locks ? locks.request(LOCK, { mode: 'shared' }, session) : session();
  return await found === token;
}
