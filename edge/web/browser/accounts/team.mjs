// What the steps of team.test.mjs share: the regions of parley dev, a browser, and the admin command.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { launch } from '../person.mjs';
import { Member } from './member.mjs';

const { PARLEY_PROGRAM, PARLEY_READY, PARLEY_ALL } = process.env;
const ready = JSON.parse(readFileSync(PARLEY_READY, 'utf8'));
const browser = await launch();
let hasFailed = false;

after(() => browser.close());

/** The link that creates the first administrator. */
export const SETUP_LINK = ready.setup_url;

/** @param {string} region */
const nodeOf = (region) => ready.regions.find(({ name }) => name === region).nodes[0];

/**
 * Returns the start page of a region, at the host that has passkeys.
 * @param {string} region
 */
export const pageOf = (region) => `${nodeOf(region).url.replace('127.0.0.1', 'localhost')}/`;

/**
 * Opens an address in a new browser, without signing in.
 * @param {string} name
 * @param {string} url
 * @param {object} [options]
 */
export const arrive = (name, url, options) => Member.arrive(browser, name, url, options);

/**
 * Runs parley admin against a region, and returns its output.
 * @param {string} region
 * @param {...string} args
 */
export async function admin(region, ...args) {
  return (await promisify(execFile)(PARLEY_PROGRAM, ['admin', ...args, '--admin', nodeOf(region).admin])).stdout;
}

/**
 * Adds a step. Steps build on each other, so the first failure skips the rest.
 * @param {string} name
 * @param {() => Promise<void>} run
 * @param {{isInGate?: boolean}} [options] other steps run only with make check-web
 */
export function step(name, run, { isInGate = false } = {}) {
  test(name, { skip: !isInGate && !PARLEY_ALL }, async (t) => {
    if (hasFailed) return t.skip('an earlier step failed');
    hasFailed = true;
    await run();
    hasFailed = false;
  });
}
