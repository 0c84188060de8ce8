// With `node --import`, this makes a script load the mutant in the variable MUTANT. The files stay as they are.

import { register } from 'node:module';
import { isMainThread } from 'node:worker_threads';

const { file, start, end, replacement } = JSON.parse(process.env.MUTANT);

/** @type {import('node:module').LoadHook} */
export async function load(url, context, next) {
  const loaded = await next(url, context);
  if (!new URL(url).pathname.endsWith(`/static/js/state/${file}`)) return loaded;

  const source = String(loaded.source);
  return { ...loaded, source: source.slice(0, start) + replacement + source.slice(end) };
}

if (isMainThread) register(import.meta.url);
