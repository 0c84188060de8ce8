// Saving a response of the API as a file.

import { h } from '../shared/dom.mjs';
import { isCookie } from '../state/session.mjs';

/** @import { Admin } from './api.mjs' */

const KEEP_FOR = 60_000; // ms in which the browser starts to save a Blob

/**
 * With the session cookie, the browser streams the file to disk. A link can't carry a token, so then the page fetches
 * the file first.
 * @param {Admin} admin
 * @param {string} route below /v1/admin
 * @param {string} name of the file
 */
export async function download(admin, route, name) {
  if (isCookie(admin.token)) {
    h('a', { href: `/v1/admin/${route}`, download: name }).click();
    return;
  }
  const blob = await (await admin.fetch(route)).blob().catch(() => {
    throw new Error('The download was interrupted. Try again.');
  });
  const href = URL.createObjectURL(blob);
  h('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_FOR);
}
