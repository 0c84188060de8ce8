// A tour of the main screens, in any language. People write Greek, so that English stands out.

import { PAGE, RESPONSES, routeAccounts } from '../accounts/responses.mjs';
import { command } from '../person.mjs';
import { tokenOf } from '../scripted.mjs';
import { Threaded } from '../threads/threaded.mjs';
import { enter } from '../world.mjs';
import { Review } from './review.mjs';
import { Visitor } from './visitor.mjs';

const idOf = ({ origin, seq }) => `${origin}/${seq}`;

/** Returns a server on which alice has a room with each kind of message, and a direct conversation. */
function populate() {
  const world = new Threaded({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south' });
  world.pushKey = 'key';
  const room = world.create('alice', { kind: 'room', name: 'Έναρξη', members: ['bob', 'carol'], public: true });
  const send = (from, text, more) => world.send(from, room.id, { text, ...more });
  const first = send('bob', '**Δύο** θέματα, @alice:\n- ένα\n- δύο\n> παράθεση');
  send('carol', '👍', { kind: 'reaction', ref: idOf(first) });
  send('carol', 'Σε νήμα', { ref: idOf(first), thread: idOf(first), in_thread: true });
  send('carol', 'Διορθώθηκε', { kind: 'edit', ref: idOf(send('carol', 'Λάθος')) });
  send('carol', '', { kind: 'delete', ref: idOf(send('carol', 'Άκυρο')) });
  send('alice', 'Απάντηση', { ref: idOf(first) });
  Object.assign(room, { topic: 'Όλα για την έναρξη', pins: [idOf(first)] });
  world.send('bob', world.create('alice', { kind: 'dm', members: ['bob'] }).id, { text: 'Καφέ;' });

  const connect = world.connect.bind(world);
  world.connect = (socket) => {
    const session = connect(socket);
    const items = [{ kind: 'mention', ts: first.ts, event: { ...first, mentions: ['alice'] }, unread: 1 }];
    const receive = (frame) => (
      frame.t === 'activity' ? socket.send({ t: 'activity', re: frame.id, items }) : session.receive(frame));
    return { ...session, receive };
  };
  return world;
}

/** One user's way through the main screens. */
class Tour extends Visitor {
  /** Selects each tab of a list in turn. */
  async tabs(list, name) {
    await list.getByRole('tab').first().waitFor();
    for (const [i, tab] of (await list.getByRole('tab').all()).entries()) {
      await tab.click();
      await this.review(`${name} ${i + 1}`);
    }
  }

  async signIn() {
    const { page } = this;
    const screen = async (heading) => {
      await this.find('heading', heading).waitFor();
      await this.review(heading);
    };
    await screen('Sign in');
    for (const [button, heading] of [['Forgot password?', 'Reset your password'], ['Create an account', 'Create your account']]) {
      await this.find('button', button).click();
      await screen(heading);
      await page.reload();
    }
    await page.goto(`${PAGE}/#reset=secret`);
    await screen('Recover your account');
    await page.goto(`${PAGE}/#token=${tokenOf('alice')}`);
    await page.getByRole('button', { name: 'alice' }).click();
    await this.person.online();
  }

  async sidebar() {
    const { page } = this;
    await this.person.conv('Έναρξη').waitFor();
    await this.review('sidebar');
    await page.getByRole('searchbox').fill('δύο');
    await page.locator('.result').waitFor();
    await page.getByText(this.say('Search filters')).click();
    await this.review('search');
    await page.getByRole('searchbox').fill('');
    await this.dialog('New conversation');
    await this.closeDialogs();
  }

  async settings() {
    await this.page.locator('.me').click();
    await this.tabs(this.page.locator('dialog.settings'), 'settings');
    await this.find('button', 'Manage sign-in').click();
    await this.find('button', 'Change password').waitFor();
    await this.review('account');
    await this.dialog('Change password');
    await this.closeDialogs();
  }

  async conversation() {
    const { person: alice, page } = this;
    await alice.choose('Έναρξη');
    await alice.receives('Απάντηση');
    await this.review('conversation');
    for (const item of ['Forward…', 'Add reaction']) {
      await command(alice.message('Απάντηση'), 'Enter');
      await this.find('menuitem', item).waitFor();
      await this.review('menu');
      await this.dialog(item, 'menuitem');
      await this.closeDialogs();
    }

    await page.locator('.replies').first().click();
    await page.getByRole('complementary').getByText('Σε νήμα').waitFor();
    await this.review('thread');
    await this.find('button', 'Close thread').click();

    await page.locator('.conversation-body .conversation-title').click();
    await this.tabs(page.getByRole('complementary'), 'details');
    await this.find('button', 'Close details').click();
  }

  async offline() {
    this.person.cut();
    await this.page.locator('.composer textarea').first().fill('Από το τούνελ');
    await this.find('button', 'Send').click();
    await this.page.getByText(this.say('Waiting for connection…')).waitFor();
    await this.review('offline');
  }

  async activity() {
    await this.page.getByRole('button', { name: this.say('Activity') }).click();
    await this.page.locator('.activity-item').waitFor();
    await this.review('activity');
    await this.find('button', 'Close activity').click();
  }
}

/**
 * Takes the tour, and returns the problems of all screens. With PARLEY_PICTURES, it writes screenshots to that folder.
 * @param {import('playwright-core').Browser} browser
 * @param {object} options
 * @param {string} options.name of the tour, for its screenshots
 * @param {object} options.device of the browser, with its locale
 * @param {Record<string, string>} options.catalog which is served in place of the locale's
 * @param {(page: import('playwright-core').Page) => Promise<string[]>} [options.inspect] finds further problems
 */
export async function takeTour(browser, { name, device, catalog, inspect }) {
  const account = { ...RESPONSES['GET /v1/account'], passkeys: [{ id: 'AQ', name: 'Κλειδί', created: 1 }] };
  const devices = [{ id: 'a', name: 'Συσκευή', created: 1, address: '192.0.2.7', current: true }];
  const routes = async (page) => {
    await page.route('**/locales/*.json', (route) => route.fulfill({ json: catalog }));
    await routeAccounts(page, { ...RESPONSES, 'GET /v1/account': account, 'GET /v1/account/devices': { devices } });
  };
  const options = { ...device, timezoneId: 'UTC', url: `${PAGE}/`, routes, enter: () => {}, offline: true };
  const alice = await enter(browser, populate(), 'alice', options);

  const review = new Review(inspect);
  const tour = new Tour(alice, catalog, (screen) => review.check(alice.page, name, screen));
  for (const step of ['signIn', 'sidebar', 'settings', 'activity', 'conversation', 'offline']) await tour[step]();

  await alice.leave();
  return review.problems;
}
