// The icons, buttons and avatar that the views of a call share.

import { avatar, h, icon } from '../shared/dom.mjs';

/** @import { Client } from '../state/client.mjs' */

const SLASH = 'M3.5 3.5l13 13';
const MICROPHONE = 'M10 3a2.5 2.5 0 0 0-2.5 2.5v4a2.5 2.5 0 0 0 5 0v-4A2.5 2.5 0 0 0 10 3Z'
  + 'M5 9.5a5 5 0 0 0 10 0M10 14.5V17';

/** @type {Record<string, string>} besides those of every page */
const ICONS = {
  microphone: MICROPHONE,
  microphoneOff: MICROPHONE + SLASH,
  videoOff: `M8.5 5.5H11A1.5 1.5 0 0 1 12.5 7v2l5-2.5v7${SLASH}`
    + 'M12.5 13a1.5 1.5 0 0 1-1.5 1.5H4A1.5 1.5 0 0 1 2.5 13V7A1.5 1.5 0 0 1 4 5.5h1',
  screen: 'M3 4h14v9.5H3ZM7 16.5h6M10 11V6.8M8 8.5l2-2 2 2',
  hangUp: 'M2.5 10.3c4.2-4 10.8-4 15 0l-1.7 2.9-3-1.2v-2a9.5 9.5 0 0 0-5.6 0v2l-3 1.2Z',
  expand: 'M11.5 4H16v4.5M16 4l-4.5 4.5M8.5 16H4v-4.5M4 16l4.5-4.5',
  minimize: 'M16 8.5h-4.5V4M11.5 8.5 16 4M4 11.5h4.5V16M8.5 11.5 4 16',
};

/** @param {string} name */
export const callIcon = (name) => icon(name, ICONS[name]);

/**
 * Returns a round button, and a function that sets what it shows.
 * @param {() => void} onclick
 * @param {string} [className]
 */
export function control(onclick, className = '') {
  /** @type {HTMLElement} */
  const el = h('button', { class: `call-control ${className}`, type: 'button', onclick });
  let drawn = '';
  const show = (/** @type {string} */ symbol, /** @type {string} */ label, isLit = false) => {
    const sign = JSON.stringify([symbol, label, isLit]);
    if (sign === drawn) return;
    drawn = sign;
    el.title = el.ariaLabel = label;
    el.classList.toggle('lit', isLit);
    el.replaceChildren(callIcon(symbol));
  };
  return { el, show };
}

/**
 * Returns an element for a user's avatar, and a function that keeps it up to date.
 * @param {Client} client
 * @param {string} user
 */
export function portrait({ profiles }, user) {
  /** @type {HTMLElement} */
  const el = h('div', { class: 'call-portrait' });
  let drawn = '';
  const update = () => {
    const face = { name: profiles.name(user), picture: profiles.of(user).picture };
    const sign = JSON.stringify(face);
    if (sign !== drawn) el.replaceChildren(avatar(user, 'person', '', face));
    drawn = sign;
  };
  return { el, update };
}
