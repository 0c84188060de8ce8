// Offers to reload a page whose host now serves another version.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { transfer } from '../shared/transfer.mjs';
import { lastingNotice } from '../views/view_toasts.mjs';

/** @param {string} text a page, or the URL of one of its files */
const versionIn = (text) => /\/s\/([0-9a-f]{20})\//.exec(text)?.[1];

const running = versionIn(import.meta.url);
let served = running;
/** @type {HTMLElement | undefined} */
let offer;

/** Asks for the host's version. Each one is offered once, and a rollback withdraws the offer. */
export async function checkForUpgrade() {
  const latest = versionIn(await transfer('/').then((response) => response.text()).catch(() => ''));
  if (!latest || latest === served) return;
  served = latest;
  offer?.remove();
  if (latest === running) return;
  const reload = h('button', { class: 'link', type: 'button', onclick: () => location.reload() }, t('Reload'));
  offer = lastingNotice(t('A new version of Parley is available.'), reload);
}
