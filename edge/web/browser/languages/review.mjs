// The checks that every screen of a tour has to pass.

import path from 'node:path';
import { findBroken, findCutOff, findEnglish, findMisdirected, findReordered, finishAnimations } from './inspect.mjs';

/** Previews and names that have one line, and end in an ellipsis if they need more, and what appears on hover. */
const SHORTENED = '.conv-line, .last-reply, .topic, .whereabouts, .net, .encrypted + .meta > .count';

const USERNAMES = 'alice|bob|carol|dave';

/** Codes that people compare, and the names of files. */
const LEFT_TO_RIGHT = '.e2e-code, .link-files bdi';

/** Matches names, an event's ID, the letter of a shortcut, a file's extension, and Chromium's fake devices. */
export const NAMES = [
  USERNAMES,
  /Parley|UTC|Chrome|Linux|macOS|Windows|us-east|eu-west|ap-south|@example\.net/.source,
  /k3f9ab|\+[A-Z]\b|\.pdf|^Fake Audio .*|^fake_device.*/.source,
].join('|');

/**
 * Returns a problem for each text that bypasses the catalog of a pseudo-locale.
 * @param {import('playwright-core').Page} page
 */
export const findUntranslated = async (page) => (
  (await page.evaluate(findEnglish, NAMES)).map((text) => `not translated: ${text}`));

/** Collects the problems of screens. With PARLEY_PICTURES, it writes screenshots to that folder. */
export class Review {
  /** @type {Map<string, string>} the first screen that has each problem */
  #screens = new Map();
  #inspect;

  /** @param {(page: import('playwright-core').Page) => Promise<string[]>} [inspect] finds further problems */
  constructor(inspect) {
    this.#inspect = inspect;
  }

  get problems() {
    return [...this.#screens].map(([problem, screen]) => `${screen}: ${problem}`);
  }

  /**
   * @param {import('playwright-core').Page} page
   * @param {string} name of the language and the device, for the screenshot
   * @param {string} screen
   */
  async check(page, name, screen) {
    await page.evaluate(finishAnimations);
    const find = async (what, finder, argument) => (await page.evaluate(finder, argument)).map((text) => `${what}: ${text}`);
    const problems = await Promise.all([
      find('cut off', findCutOff, SHORTENED),
      find('broken across lines', findBroken, USERNAMES),
      find('reordered', findReordered, LEFT_TO_RIGHT),
      find('runs left to right', findMisdirected),
      this.#inspect?.(page) ?? [],
    ]);
    for (const problem of problems.flat()) this.#screens.set(problem, this.#screens.get(problem) ?? screen);

    const { PARLEY_PICTURES: folder } = process.env;
    const file = `${name} ${screen}`.toLowerCase().match(/\w+/g).join('-');
    if (folder) await page.screenshot({ path: path.join(folder, `language-${file}.png`), caret: 'hide' });
  }
}
