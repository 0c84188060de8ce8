// Settings of this browser. They apply to all its tabs, and to the next start.

import { LANGUAGES } from '../shared/languages.mjs';

const PREFIX = 'parley.';

// The settings and their values. The first is the default.
const VALUES = {
  theme: ['system', 'light', 'dark'],
  layout: ['compact', 'bubbles'], // of messages and the sidebar
  language: ['auto', ...Object.keys(LANGUAGES)], // applies at the next start
  clock: ['auto', '12', '24'], // applies at the next start
  view: ['calm', 'network'], // network shows regions, delivery times and links that are cut
  regions: ['one', 'several'], // what the server last said; with one, nothing mentions regions or delivery times
  notify: ['ask', 'off', 'on'], // desktop notifications
  sound: ['off', 'on'],
};

const root = document.documentElement;
const chosen = new Map(); // those that the browser does not store

export function get(name) {
  let value = chosen.get(name);
  try {
    value ??= localStorage.getItem(PREFIX + name);
  } catch {
    // The browser stores nothing: a choice applies to this page.
  }
  return VALUES[name].includes(value) ? value : VALUES[name][0];
}

export const hasRegions = () => get('regions') === 'several';

// set stores a choice and applies it. Other values than those in VALUES are ignored.
export function set(name, value) {
  if (!VALUES[name].includes(value)) return;
  chosen.delete(name);
  try {
    localStorage.setItem(PREFIX + name, value);
  } catch {
    chosen.set(name, value);
  }
  apply();
}

// apply gives the page its look.
export function apply() {
  for (const name of ['theme', 'layout', 'view', 'regions']) root.dataset[name] = get(name);
}

window.addEventListener('storage', apply); // another tab has changed a setting
