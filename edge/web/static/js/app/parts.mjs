// The parts of the client that are downloaded on demand. Each rejects with a sentence for the user.

import { t } from '../shared/i18n.mjs';

/**
 * Reports a module that can't be downloaded. After an upgrade, the page's version is no longer served.
 * @returns {never}
 */
function fail() {
  const message = t('Couldn’t load this part of Parley. Reload the page and try again.');
  throw Object.assign(new Error(message), { code: 'download' });
}

/**
 * Returns a function that downloads a part. Once the part is there, it resolves before the next key press.
 * @template T
 * @param {() => Promise<T>} load
 */
function once(load) {
  /** @type {T | undefined} */
  let part;
  return async () => (part ??= await load().catch(fail));
}

export const parts = {
  account: once(() => import('../account/settings.mjs')),
  activity: once(() => import('../activity/view.mjs')),
  calls: once(() => Promise.all([import('../call/view.mjs'), import('../direct/view.mjs')])),
  console: once(() => import('../admin/console.mjs')),
  details: once(() => import('../panel/details.mjs')),
  dialogs: once(() => import('../dialogs/index.mjs')),
  encryption: once(() => import('../e2e/screens.mjs')),
  invite: once(() => import('../account/invite.mjs')),
  location: once(() => import('../../../../client/js/media/location.mjs')),
  profileCard: once(() => import('../panel/profile_card.mjs')),
  reportBadge: once(() => import('../admin/report_badge.mjs')),
  review: once(() => import('../account/review.mjs')),
  settings: once(() => import('../settings/view.mjs')),
  terminal: once(() => import('../account/terminal.mjs')),
  thread: once(() => import('../thread/view.mjs')),
};
