// What a page keeps for its next start.

import assert from 'node:assert/strict';
import { eventually } from '../person.mjs';

/**
 * Waits until the service worker has the app, and IndexedDB has a message.
 * @param {import('playwright-core').Page} page
 * @param {string} text
 */
export async function untilStored(page, text) {
  await page.waitForFunction(() => navigator.serviceWorker.controller);
  await eventually(async () => {
    const state = await page.context().storageState({ indexedDB: true });
    assert.ok(JSON.stringify(state).includes(text));
  });
}
