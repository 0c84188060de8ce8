// Tours of the screens that need two devices: calls, direct connections and encryption. Each device sees its own side,
// so it takes a second tour with the devices swapped to see every screen on both.

import { observe } from '../calls/calling.mjs';
import { DESK, PHONE } from '../person.mjs';
import { enter } from '../world.mjs';
import { tourCalls, tourDirectConnections } from './call_tour.mjs';
import { tourEncryption } from './encryption_tour.mjs';
import { PeerServer } from './peer_server.mjs';
import { Review } from './review.mjs';
import { Visitor } from './visitor.mjs';

const DEVICES = { desktop: DESK, phone: PHONE };

/** The users of each tour's two devices, and its steps. */
const TOURS = {
  calls: { users: ['alice', 'bob'], steps: [tourCalls, tourDirectConnections] },
  encryption: { users: ['alice', 'alice'], steps: [tourEncryption] },
};

/** The devices on which a tour can start, each with the other one. */
export const PAIRS = [['desktop', 'phone'], ['phone', 'desktop']];

/**
 * Takes a tour, and returns the problems of all screens.
 * @param {import('playwright-core').Browser} browser from `launchForCalls`, if the tour has calls
 * @param {keyof TOURS} tour
 * @param {object} options
 * @param {string} options.name of the language, for its screenshots
 * @param {string} options.locale
 * @param {string[]} options.pair one of `PAIRS`
 * @param {Record<string, string>} options.catalog which is served in place of the locale's
 * @param {(page: import('playwright-core').Page) => Promise<string[]>} [options.inspect] finds further problems
 */
export async function takePeerTour(browser, tour, { name, locale, pair, catalog, inspect }) {
  const { users, steps } = TOURS[tour];
  const world = new PeerServer({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south', dave: 'us-east' });
  const review = new Review(inspect);
  const routes = async (page) => {
    await page.route('**/locales/*.json', (route) => route.fulfill({ json: catalog }));
    await page.addInitScript(observe);
    await page.addInitScript(() => { window.showSaveFilePicker = undefined; }); // a headless browser has no picker
  };
  const permissions = ['microphone', 'camera']; // without them or a STUN server, Chromium offers no loopback address
  const options = { locale, timezoneId: 'UTC', permissions, routes };
  const visitors = await Promise.all(users.map(async (user, i) => {
    const signIn = (page) => page.getByRole('button', { name: user }).click();
    const person = await enter(browser, world, user, { ...DEVICES[pair[i]], ...options, enter: signIn });
    return new Visitor(person, catalog, (screen) => review.check(person.page, `${name} ${pair[i]}`, screen));
  }));

  try {
    for (const step of steps) await step(world, ...visitors);
  } finally {
    world.keys.close();
  }

  for (const { person } of visitors) await person.leave();
  return review.problems;
}
