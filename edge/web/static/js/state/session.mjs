// Single sign-on. The server keeps the user signed in with a cookie, which this page cannot read.

import { COOKIE, isCookie } from '../../../../client/js/cookie.mjs';
import { explain } from '../shared/errors.mjs';
import { transfer } from '../shared/transfer.mjs';

const WITHIN = 10_000; // ms for an answer

export { isCookie };

// cookieUser returns the user that such a token names.
export function cookieUser(token) {
  return token.slice(COOKIE.length);
}

// session returns the token for the user who is signed in with the cookie, or null.
export async function session() {
  try {
    const answer = await transfer('/v1/session', { cache: 'no-store', patience: WITHIN });
    const { user } = await answer.json();
    return user ? COOKIE + user : null;
  } catch {
    return null; // there is no network
  }
}

// endSession signs out this browser, or all sessions of the user. It throws an error for the user if that fails.
export async function endSession(token, everywhere) {
  let answer;
  try {
    answer = await transfer(everywhere ? '/v1/sessions' : '/v1/session', {
      method: 'DELETE', headers: { Authorization: `Bearer ${token}` }, patience: WITHIN,
    });
  } catch {
    throw new Error(explain({ code: 'lost' }));
  }
  if (answer.ok) return;
  const { code } = await answer.json().catch(() => ({}));
  throw new Error(explain({ code }));
}
