// The console's list of bots.

import { confirm } from './confirm.mjs';
import { listed } from './english.mjs';
import { Listing, table } from './listing.mjs';
import { actionMenu, identity, moment, userLink } from './parts.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Section } from './console.mjs' */

/**
 * @typedef {object} Bot
 * @property {string} user
 * @property {string} creator
 * @property {'read' | 'write'} [access] absent for both
 * @property {string[]} [convs] the rooms to which it is limited
 * @property {string} created
 */

const ACCESS = { read: 'Read only', write: 'Post only', both: 'Read and post' };

/** @type {Section} */
export const botsSection = {
  id: 'bots',
  title: 'Bots',
  icon: 'bot',
  about: 'The bots and incoming webhooks that people have created.',
  render(admin, search) {
    /** @type {Listing<Bot>} */
    const list = new Listing({
      ...search,
      noun: 'bots',
      search: 'Search bots and creators',
      empty: 'No bots yet',
      load: (page) => admin.read('bots/search', page),
      key: ({ user }) => user,
      layout: table('Bots', [
        ['Name', ({ user, creator }) => identity(user, user.slice(creator.length + 1), { below: user, kind: 'room' })],
        ['Creator', ({ creator }) => userLink(creator)],
        ['Access', ({ access }) => ACCESS[access ?? 'both']],
        ['Rooms', ({ convs }) => (convs ? listed(convs.map((id) => admin.roomName(id))) : 'Any that it joins')],
        ['Created', ({ created }) => moment(created)],
        ['', ({ user }) => actionMenu(admin, user, [
          ['trash', 'Revoke…', () => revokeBot(admin, user, () => list.remove((bot) => bot.user === user)), 'danger'],
        ])],
      ]),
    });
    return list.el;
  },
};

/**
 * Asks whether to revoke a bot's token.
 * @param {Admin} admin
 * @param {string} user
 * @param {() => void} [onRevoked]
 */
export function revokeBot(admin, user, onRevoked) {
  confirm(admin, {
    title: `Revoke ${user}?`,
    body: ['Its token or webhook URL stops working, and its messages stay. This can’t be undone.'],
    label: 'Revoke bot',
    isDestructive: true,
    async run() {
      const result = await admin.send('revoke', { user });
      onRevoked?.();
      return { ...result, message: `${user} was revoked.` };
    },
  });
}
