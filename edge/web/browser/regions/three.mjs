// Three users at pages of three real regions, and functions that the steps of the tests share.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { eventually, launch } from '../person.mjs';

const { PARLEY_PROGRAM, PARLEY_ADMIN } = process.env;
const run = promisify(execFile);

export const LINKS = JSON.parse(process.env.PARLEY_LINKS); // {name: url}
export const people = {}; // by name, once they have opened their page
export const browser = await launch();

export const all = (f) => Promise.all(Object.values(people).map(f));

// agree waits until all pages show the same messages, ending with the text last, and returns their texts. It compares the latest ten,
// because a page has only the messages near the view.
export async function agree(last) {
  await all((p) => p.receives(last));
  return eventually(async () => {
    const [first, ...others] = await all(async (p) => (await p.messageTexts()).slice(-10));
    for (const texts of others) assert.deepEqual(texts, first);
    return first;
  });
}

// wan cuts the links from some regions, or all others, to bob's with '--cut', and mends them with '--reset'.
export const wan = (how, from = ['us-east', 'ap-south']) => Promise.all(from.map((region) => run(PARLEY_PROGRAM, ['admin', 'wan', '--admin', PARLEY_ADMIN, '--from', region, '--to', 'eu-west', how])));
