// Reporting a message to the administrators, and banning someone from a room.

import { directionOf } from '../shared/direction.mjs';
import { h } from '../shared/dom.mjs';
import { rich, t, tAs } from '../shared/i18n.mjs';
import { authorOf, plain } from '../shared/markdown.mjs';
import { contentOf } from '../state/items.mjs';
import { dialog, form } from '../views/view_dialog.mjs';
import { remarks } from '../views/view_text.mjs';
import { keepLinkChoice } from './keep_link.mjs';

/** @import { Client } from '../state/client.mjs' */
/** @import { Conversation } from '../state/conversation.mjs' */

const REASONS = [
  ['spam', t('Spam')],
  ['harassment', t('Harassment or bullying')],
  ['inappropriate', t('Inappropriate content')],
  ['other', t('Something else')],
];

/**
 * Asks why a message is being reported, and reports it.
 * @param {Client} client
 * @param {Conversation} c
 * @param {{id: string, text?: string, forwarded?: string, warning?: {text: string}, event: any}} item
 */
export function report(client, c, item) {
  let reason = '';
  const choices = REASONS.map(([value, label]) => h('label', {},
    h('input', { type: 'radio', name: 'reason', value, onchange: () => { reason = value; } }), label));
  const send = async () => {
    if (!reason) throw new Error(t('Choose a reason.'));
    await client.request({ t: 'report', conv: c.id, ref: item.id, reason, ...(c.isEncrypted && { text: item.text }) });
    box.close();
    client.on.notice(t('Report sent'));
  };
  const preview = item.text ? plain(item.text, authorOf(item)) : contentOf(item.event);
  const quote = h('p', { class: 'quoted', dir: directionOf(item.text ?? ''), lang: '' }, preview);
  const box = dialog(t('Report message'), quote, remarks(item), form(tAs('verb', 'Report'), send,
    h('fieldset', { class: 'choice reasons' }, h('legend', {}, t('What’s wrong with this message?')), choices),
    c.isEncrypted && h('p', { class: 'hint' }, item.text
      ? t('This conversation is encrypted, so your report includes the decrypted text of this message.')
      : t('This conversation is encrypted. Your report won’t include any content.')),
    h('p', { class: 'hint' }, t('Administrators will see this message and your name, but nothing else from the '
      + 'conversation. The author won’t be told.'))));
}

/**
 * Removes a member of an encrypted room once the owner has seen whom that member added.
 * @param {Client} client
 * @param {Conversation} c
 * @param {string} user
 * @param {boolean} isBan
 */
export function confirmSignedRemoval(client, c, user, isBan) {
  client.encrypted.load().then(({ screens }) => screens.removeMember(c, user, isBan))
    .catch((error) => client.on.notice(error.message));
}

/**
 * Bans a user from a room once the owner has confirmed it.
 * @param {Client} client
 * @param {Conversation} c
 * @param {string} user
 */
export function confirmBan(client, c, user) {
  if (c.isEncrypted) {
    confirmSignedRemoval(client, c, user, true);
    return;
  }
  const name = client.profiles.name(user);
  const who = h('span', { dir: 'auto' }, h('bdi', {}, name), name !== user && ` (${user})`);
  const link = keepLinkChoice(c);
  const el = form(tAs('verb', 'Ban'), async () => {
    await client.ban(c.id, user, link.options);
    box.close();
  }, h('p', {}, rich('{name} and their bots will be removed from this room. '
    + 'They can’t rejoin, even with an invite link, until they’re unbanned.', { name: who })), link.el);
  el.classList.add('destructive');
  const box = dialog(t('Ban from this room?'), el);
}
