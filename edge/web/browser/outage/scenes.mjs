// Lets the tests of a script share one outage, since regions take seconds to recover from each.

import { test } from 'node:test';
import { beginOutage, endOutage } from './outage.mjs';

/**
 * Runs scenes, each of which yields twice: for the outage to begin, and for it to end.
 * @param {Record<string, () => AsyncGenerator>} scenes by name
 */
export function play(scenes) {
  const running = Object.entries(scenes).map(([name, scene]) => ({ name, steps: scene() }));
  const advance = (phase) => {
    for (const { name, steps } of running) test(`${phase}: ${name}`, () => steps.next());
  };

  advance('before');
  test('the outage begins', beginOutage);
  advance('during');
  test('the outage ends', endOutage);
  advance('after');
}
