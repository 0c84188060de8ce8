// The parts of the client that are downloaded on demand. Each rejects with a sentence for the user.

/**
 * Reports a module that can't be downloaded. After an upgrade, the page's version is no longer served.
 * @returns {never}
 */
function fail() {
  throw new Error('Couldn’t load this part of Parley. Reload the page and try again.');
}

export const parts = {
  account: () => import('../account/settings.mjs').catch(fail),
  activity: () => import('../activity/view.mjs').catch(fail),
  calls: () => Promise.all([import('../call/view.mjs'), import('../direct/view.mjs')]).catch(fail),
  console: () => import('../admin/console.mjs').catch(fail),
  details: () => import('../panel/details.mjs').catch(fail),
  encryption: () => import('../e2e/screens.mjs').catch(fail),
  invite: () => import('../account/invite.mjs').catch(fail),
  profileCard: () => import('../panel/profile_card.mjs').catch(fail),
  reportBadge: () => import('../admin/report_badge.mjs').catch(fail),
  review: () => import('../account/review.mjs').catch(fail),
  settings: () => import('../settings/view.mjs').catch(fail),
  terminal: () => import('../account/terminal.mjs').catch(fail),
  thread: () => import('../thread/view.mjs').catch(fail),
};
