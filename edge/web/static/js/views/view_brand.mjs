// The team's name and logo, which an administrator sets. The page asks at its start, and shows the last known
// ones meanwhile.

import { h, hideUntilReconnect } from '../shared/dom.mjs';
import { retryOnReconnect } from '../shared/retry.mjs';
import { transfer } from '../shared/transfer.mjs';

/** @import { Store } from '../state/store.mjs' */

/** @type {{name?: string, logo?: string}} */
let team = {};

export const teamName = () => team.name || 'Parley';

const face = () => [
  team.logo && h('img', { src: team.logo, alt: '', onerror: hideUntilReconnect }),
  h('bdi', {}, teamName()),
].filter(Boolean);

/**
 * Returns an element with the logo and the name.
 * @param {string} tag
 * @returns {HTMLElement}
 */
export const brand = (tag) => h(tag, { class: 'brand team' }, face());

/**
 * Requests the name and logo, and updates the page. If that fails, it keeps what it has until it reconnects.
 * @param {Store} store
 */
export async function loadTeam(store) {
  team = store.get('team') ?? team;
  const latest = await transfer('/v1/team').then((response) => response.ok && response.json()).catch(() => false);
  if (!latest) retryOnReconnect(() => loadTeam(store));
  if (!latest || (latest.name === team.name && latest.logo === team.logo)) return team;
  const before = teamName();
  team = { name: latest.name, logo: latest.logo };
  store.set('team', team);
  for (const el of document.querySelectorAll('.brand.team')) el.replaceChildren(...face());
  if (document.title.endsWith(before)) document.title = document.title.slice(0, -before.length) + teamName();
  return team;
}
