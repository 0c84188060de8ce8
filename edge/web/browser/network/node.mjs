// The node that the Go test has started, and its HTTP API.

import assert from 'node:assert/strict';
import { createHash, createHmac, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { eventually } from '../person.mjs';

export const { PARLEY_NODE: NODE } = process.env;
process.env.NODE_TLS_REJECT_UNAUTHORIZED = '0'; // the test has made the certificate

const { publicKey } = new X509Certificate(readFileSync(process.env.PARLEY_CERTIFICATE));
const pin = createHash('sha256').update(publicKey.export({ type: 'spki', format: 'der' })).digest('base64');
/** The argument that makes Chromium trust the node. If it merely ignored the error, it would cache nothing. */
export const TRUST = `--ignore-certificate-errors-spki-list=${pin}`;

const secret = readFileSync(process.env.PARLEY_SECRET, 'utf8').trim();
await eventually(async () => assert.ok((await fetch(`${NODE}/readyz`)).ok));

/** @param {string} user */
export function tokenOf(user) {
  const claims = { sub: user, exp: Math.floor(Date.now() / 1000) + 3600 };
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString('base64url');
  const text = `${encode({ alg: 'HS256' })}.${encode(claims)}`;
  return `${text}.${createHmac('sha256', secret).update(text).digest('base64url')}`;
}

/**
 * Returns functions that act as a user, who is known to the node afterward.
 * @param {string} user
 */
export async function actAs(user) {
  const headers = { Authorization: `Bearer ${tokenOf(user)}`, 'Content-Type': 'application/json' };
  const send = async (method, path, body) => {
    const response = await fetch(`${NODE}/v1/conversations${path}`, { method, headers, body: JSON.stringify(body) });
    const answer = await response.json();
    assert.ok(response.ok, JSON.stringify(answer));
    return answer;
  };
  await send('GET', '');
  return {
    create: async (fields) => (await send('POST', '', fields)).id,
    say: (conv, text, more) => send('POST', `/${conv}/messages`, { text, ...more }),
  };
}
