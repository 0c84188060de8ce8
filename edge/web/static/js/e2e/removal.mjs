// The questions before a member or a device is removed. A removal keeps what they have let in, so they list that.

import { h } from '../shared/dom.mjs';
import { when } from '../shared/format.mjs';
import { confirmed } from './parts.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Device } from './devices.mjs' */
/** @import { Keyring } from './keyring.mjs' */

/**
 * Returns those whom someone has let in, directly or through others.
 * @template T
 * @param {string} first
 * @param {T[]} all
 * @param {(one: T) => [string, string | undefined]} linkOf its name, and that of whoever let it in
 */
export function descendants(first, all, linkOf) {
  const names = new Set([first]);
  for (const name of names) for (const [one, by] of all.map(linkOf)) if (by === name) names.add(one);
  return all.filter((one) => linkOf(one)[0] !== first && names.has(linkOf(one)[0]));
}

/**
 * @param {string} label
 * @param {[string, string][]} entries each a name and a detail
 * @returns {HTMLElement}
 */
const listOf = (label, entries) => h('ul', { class: 'e2e-kept', 'aria-label': label },
  entries.map(([name, detail]) => h('li', {}, h('strong', {}, h('bdi', {}, name)), h('bdi', {}, detail))));

/**
 * Removes or bans a member once the user has confirmed it.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 * @param {string} user
 * @param {boolean} isBan
 */
export function removeMember(client, { roster }, c, user, isBan) {
  return roster.showing(c, (members) => {
    const name = client.profiles.name(user, c.id);
    const added = descendants(user, members, (member) => [member.user, member.addedBy])
      .filter((member) => member.user !== client.me);
    const rejoin = isBan ? ' They can’t rejoin, even with an invite link, until they’re unbanned.' : '';
    return confirmed(isBan ? 'Ban from this room?' : 'Remove from this room?', [
      `${name} won’t be able to read new messages in this room.${rejoin}`,
      ...added.length === 0 ? ['No other member was added by them.'] : [
        'These members are here through them, and will stay. Also remove anyone whom you don’t expect.',
        listOf('Members who stay', added.map((member) => (
          [client.profiles.name(member.user, c.id), `Added by ${member.addedBy}`]))),
      ],
    ], isBan ? 'Ban' : 'Remove', () => (isBan ? client.ban(c.id, user) : client.remove(c.id, [user])));
  });
}

/**
 * Returns this device, then the others, then the removed ones, each with the latest first. A removal that the user
 * didn't make is a sign of theft, so none is left out.
 * @param {Device[]} devices
 */
export const inListOrder = (devices) => [...devices].sort((a, b) => (
  Number(a.revoked) - Number(b.revoked) || Number(b.current) - Number(a.current) || b.ts - a.ts));

/**
 * Removes a device once the user has confirmed it.
 * @param {Keyring} keyring
 * @param {Device} device
 * @param {Device[]} devices the library's latest list, which must stay so until this resolves
 */
export function removeDevice(keyring, { id, name }, devices) {
  const approved = descendants(id, devices, (device) => [device.id, device.approvedBy])
    .filter(({ revoked }) => !revoked);
  return confirmed('Remove this device?', [
    `${name} won’t be able to read new messages in your encrypted conversations. It keeps those that it already has.`,
    ...approved.length === 0 ? ['None of your other devices was approved by it.'] : [
      'These devices were approved through it, and will stay. Also remove any that you don’t recognize.',
      listOf('Devices that stay', approved.map((device) => (
        [device.name, device.current ? 'This device' : `Added ${when(device.ts)}`]))),
    ],
    'If it was lost or stolen, also sign it out.',
  ], 'Remove device', () => keyring.noting(keyring.e2e.revoke(id)));
}
