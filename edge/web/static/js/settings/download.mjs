// Saving a response of the HTTP API as a file.

import { h } from '../shared/dom.mjs';
import { explainAccount } from '../shared/errors.mjs';
import { t } from '../shared/i18n.mjs';
import { transfer } from '../shared/transfer.mjs';
import { isCookie } from '../state/session.mjs';

const KEEP_FOR = 60_000; // ms in which the browser starts to save a Blob
const PATIENCE = 300_000; // ms; an export pauses while the server gets a file from another region

/**
 * With the session cookie, the browser streams the file to disk. A link can't carry a token, so then the page fetches
 * the file first, and throws an error for the user if that fails. Its cause is the server's refusal, if any.
 * @param {string} path
 * @param {string} name of the file, unless a link gets one from the server
 * @param {string} token
 * @returns {Promise<void>}
 */
export async function download(path, name, token) {
  const href = isCookie(token) ? path : URL.createObjectURL(await fetchBlob(path, token));
  h('a', { href, download: name }).click();
  if (href !== path) setTimeout(() => URL.revokeObjectURL(href), KEEP_FOR);
}

/**
 * @param {string} path
 * @param {string} token
 * @returns {Promise<Blob>}
 */
async function fetchBlob(path, token) {
  let problem;
  try {
    const headers = { Authorization: `Bearer ${token}` };
    const response = await transfer(path, { headers, cache: 'no-store', patience: PATIENCE });
    if (response.ok) return await response.blob();
    problem = await response.json();
  } catch {
    throw new Error(t('The download was interrupted. Try again.'));
  }
  const failure = { ...problem, message: problem.detail };
  throw new Error(explainAccount(failure), { cause: failure });
}
