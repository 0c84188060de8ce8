// The questions before a member or a device is removed. A removal keeps what they have let in, so they list that.
// The library's plan has both the list and what is signed.

import { when } from '../shared/format.mjs';
import { t, tAs } from '../shared/i18n.mjs';
import { deviceLabel } from '../shared/device_label.mjs';
import { keepLinkChoice } from '../dialogs/keep_link.mjs';
import { confirmed, listOf, memberList } from './parts.mjs';
import { withTranslatedErrors } from './sentences.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */
/** @import { Device } from './devices.mjs' */
/** @import { Keyring } from './keyring.mjs' */

/**
 * Removes or bans a member, or leaves, once the user has confirmed it. It resolves with whether that was done.
 * @param {Client} client
 * @param {Keyring} keyring
 * @param {Conversation} c
 * @param {string} user
 * @param {boolean} isBan
 */
export async function removeMember(client, { e2e }, c, user, isBan) {
  const plan = withTranslatedErrors(await e2e.planRemoval(c.id, user));
  const stays = plan.stays.length > 0 && memberList(t('Members who stay'), client, c, plan.stays);
  const goes = plan.goes.length === 0 ? [] : [
    t('These members will also lose access until someone admits them again.'),
    memberList(t('Members who lose access'), client, c, plan.goes),
  ];
  if (user === client.me) {
    return confirmed(t('Leave this room?'), [
      t('To come back, you’ll need to be added or invited.'),
      ...stays ? [t('These members are here through you, and will stay.'), stays] : [],
      ...goes,
    ], t('Leave room'), async () => {
      await plan.remove();
      c.member = false;
      client.on.changed();
    });
  }
  const loss = t('{name} won’t be able to read new messages in this room.', { name: client.profiles.name(user, c.id) });
  const link = keepLinkChoice(c);
  return confirmed(isBan ? t('Ban from this room?') : t('Remove from this room?'), [
    isBan ? `${loss} ${t('They can’t rejoin, even with an invite link, until they’re unbanned.')}` : loss,
    ...stays
      ? [t('These members are here through them, and will stay. Also remove anyone whom you don’t expect.'), stays]
      : [],
    ...goes,
    ...stays || goes.length > 0 ? [] : [t('No other member is here through them.')],
    ...link.el ? [link.el] : [],
  ], isBan ? tAs('verb', 'Ban') : t('Remove'), () => (isBan ? plan.ban(link.options) : plan.remove(link.options)));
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
 */
export async function removeDevice(keyring, { id, name }) {
  const plan = withTranslatedErrors(await keyring.e2e.planRevocation(id));
  return confirmed(t('Remove this device?'), [
    t('{device} won’t be able to read new messages in your encrypted conversations. '
      + 'It keeps those that it already has.', { device: deviceLabel(name) }),
    ...plan.stays.length === 0 ? [t('None of your other devices was approved by it.')] : [
      t('These devices were approved through it, and will stay. Also remove any that you don’t recognize.'),
      listOf(t('Devices that stay'), plan.stays.map((device) => [
        deviceLabel(device.name),
        device.current ? t('This device') : t('Added {dateOrTime}', { dateOrTime: when(device.ts) }),
      ])),
    ],
    t('If it was lost or stolen, also sign it out.'),
  ], t('Remove device'), () => keyring.noting(plan.revoke()));
}
