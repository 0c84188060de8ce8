// Loaded before anything else, from a path that every version has. During an upgrade, a load balancer may send the
// requests for the page's files to nodes of another version, which don't have them. This script requests them again
// until they are in the browser's cache, and reloads the page. If that keeps failing, it shows a button.
'use strict';

(() => {
  const KEY = 'parley.reloads';
  const RELOAD_DELAYS = [0, 250, 500, 1000, 2000, 4000, 8000, 8000]; // ms
  const ROUND_DELAYS = [0, 50, 100, 200, 400]; // ms, by the number of rounds in a row that got no file
  const FILE_TIMEOUT = 60_000; // ms

  const reloads = takeCount();
  const parsed = new Promise((resolve) => { addEventListener('DOMContentLoaded', resolve); });
  const sleep = (ms) => new Promise((resolve) => { setTimeout(resolve, ms); });
  let failed = false;

  addEventListener('error', (event) => {
    if (!document.querySelector('.shell, .signin')) recover(event.target !== window); // later, the client handles errors
  }, true);
  addEventListener('parley-missing-file', () => recover(true));

  async function recover(isFileMissing) {
    if (failed) return;
    failed = true;
    await parsed;

    // An exception gets one reload, because waiting won't fix it.
    if (reloads < (isFileMissing ? RELOAD_DELAYS.length : 1)) {
      await sleep(RELOAD_DELAYS[reloads] * (0.5 + Math.random()));
      if (isFileMissing) await fetchFiles();
      if (saveCount(reloads + 1)) {
        location.reload();
        return;
      }
    }
    showButton();
  }

  // fetchFiles requests the page's files in rounds, until it has all of them or gets no more.
  async function fetchFiles() {
    const named = [...document.querySelectorAll('link')].map(({ href }) => href);
    const requested = performance.getEntriesByType('resource').map(({ name }) => name);
    const all = [...new Set([...named, ...requested])].filter((url) => url.startsWith(`${location.origin}/s/`));

    let missing = all;
    for (let fruitless = 0; missing.length > 0 && fruitless < ROUND_DELAYS.length;) {
      await sleep(ROUND_DELAYS[fruitless]);
      const found = await Promise.all(missing.map(fetchFile));
      missing = missing.filter((_, i) => !found[i]);
      if (missing.length === all.length) return; // no node has this version anymore
      fruitless = found.includes(true) ? 0 : fruitless + 1;
    }
  }

  async function fetchFile(url) {
    try {
      const response = await fetch(url, { signal: AbortSignal.timeout(FILE_TIMEOUT) });
      await response.arrayBuffer(); // only a whole response is cached
      return response.ok;
    } catch {
      return false;
    }
  }

  // takeCount returns how many automatic reloads led to this page. The user's own reload starts again from 0.
  function takeCount() {
    try {
      const count = Number(sessionStorage.getItem(KEY));
      sessionStorage.removeItem(KEY);
      return count;
    } catch {
      return 0;
    }
  }

  function saveCount(count) {
    try {
      sessionStorage.setItem(KEY, count);
      return true;
    } catch {
      return false; // without a count, the page could reload forever
    }
  }

  async function showButton() {
    const stored = await globalThis.caches?.match('/catalog').then((response) => response?.json()).catch(() => null);
    const t = (english) => stored?.texts[english] || english; // see state/catalog.mjs
    const button = document.createElement('button');
    button.type = 'button';
    button.textContent = t('Couldn’t load Parley. Try again');
    button.addEventListener('click', () => location.reload());
    document.getElementById('loading')?.replaceChildren(button);
  }
})();
