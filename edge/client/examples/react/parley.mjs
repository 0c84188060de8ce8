// What the app's server does with Parley: it signs tokens, and calls the HTTP API as a service.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { SignJWT } from 'jose';

const {
  PARLEY_SECRETS,
  PARLEY_REGIONS = 'us-east=http://127.0.0.1:8080,eu-west=http://127.0.0.1:8081',
  TOKEN_LIFETIME = '10m',
} = process.env;
if (!PARLEY_SECRETS) throw new Error('PARLEY_SECRETS: want the directory with service.secret and participant.secret');

const ATTEMPTS = 5;

/** The URL of each region, by name. */
const regions = Object.fromEntries(PARLEY_REGIONS.split(',').map((entry) => entry.split('=')));

/** Returns the text of a secret file, without its final line break. */
export function readSecret(name) {
  return readFileSync(join(PARLEY_SECRETS, `${name}.secret`), 'utf8').replace(/\r?\n$/, '');
}

const keys = { service: Buffer.from(readSecret('service')), participant: Buffer.from(readSecret('participant')) };

/** Returns the URLs of all regions, one of them first. */
export function urlsFrom(region) {
  return [...new Set([regions[region], ...Object.values(regions)])];
}

/** Signs a token with the key of a role. The first token that Parley sees creates the user, with that home region. */
export function signToken(role, { id, region }) {
  return new SignJWT({ home: region })
    .setProtectedHeader({ alg: 'HS256' })
    .setSubject(id)
    .setIssuedAt()
    .setExpirationTime(TOKEN_LIFETIME)
    .sign(keys[role]);
}

/**
 * Sends a request for a user, with a service's rights. It repeats the request while Parley is unavailable, so give one
 * that creates something an idempotency key.
 */
export async function callAs(user, method, path, body, key) {
  const urls = urlsFrom(user.region);
  for (let attempt = 1; ; attempt++) {
    const headers = { Authorization: `Bearer ${await signToken('service', user)}`, ...(key && { 'Idempotency-Key': key }) };
    const request = { method, headers, body: JSON.stringify(body), signal: AbortSignal.timeout(30_000) };
    const response = await fetch(urls[0] + path, request).catch(() => null);
    if (response?.ok) return response.status === 204 ? {} : response.json();
    const isTemporary = !response || [429, 502, 503, 504].includes(response.status);
    if (!isTemporary || attempt === ATTEMPTS) {
      throw new Error(`${method} ${path}: ${await response?.text() ?? 'Parley is unreachable'}`);
    }
    if (response?.status !== 429) urls.push(urls.shift()); // any region can serve the request
    await sleep(1000 * Number(response?.headers.get('Retry-After') ?? 0));
  }
}
