// What the page says about direct connections and their files.

import { bytes } from '../shared/format.mjs';
import { t } from '../shared/i18n.mjs';
import { Incoming } from './transfer.mjs';

/** @import { Link } from './link.mjs' */
/** @import { Outgoing } from './transfer.mjs' */

/**
 * Describes a connection. The title is empty if it has ended, and the user needn't be told.
 * @param {Link} link
 * @param {string} name of the other person
 * @returns {{title: string, hint?: string}}
 */
export function describeLink(link, name) {
  switch (link.state) {
    case 'incoming': return {
      title: t('{name} wants to connect directly', { name }),
      hint: t('Send files of any size between your devices. If you accept, they may see your IP address.'),
    };
    case 'requesting': return {
      title: t('Waiting for {name} to accept…', { name }),
      hint: t('Send files of any size between your devices. If they accept, they may see your IP address.'),
    };
    case 'connecting': return { title: t('Connecting…') };
    case 'reconnecting': return { title: t('Reconnecting…'), hint: t('Files continue if the connection comes back.') };
    case 'connected': return link.route?.isRelayed
      ? { title: t('Connected through a relay'), hint: t('The relay passes files on. It can’t read or store them.') }
      : { title: t('Connected directly'), hint: t('Files that you send here don’t pass through a server.') };
    default: return describeEnd(link, name);
  }
}

/**
 * @param {Link} link
 * @param {string} name
 */
function describeEnd({ invitation, problem, route, transfers, isEndedHere }, name) {
  const quiet = { title: transfers.list.length > 0 ? t('Disconnected') : '' };
  if (!invitation) return problem ? { title: t('Couldn’t connect'), hint: problem } : quiet;
  const { reason, isOutgoing, isDelivered } = invitation;
  if (reason === 'refused') return { title: route ? t('Disconnected') : t('You can’t connect to {name}', { name }) };
  if (reason === 'failed') {
    return route
      ? { title: t('Connection lost'), hint: t('Check your network and connect again.') }
      : { title: t('Couldn’t connect'), hint: t('A firewall may be in the way. Try another network.') };
  }
  if (isEndedHere) return quiet;
  if (reason === 'hangup' || route) return { title: t('{name} disconnected', { name }) };
  if (!isOutgoing) return quiet;
  if (reason === 'busy') return { title: t('{name} is already connected to another of your devices', { name }) };
  if (reason !== 'unanswered') return { title: t('{name} declined', { name }) };
  return isDelivered
    ? { title: t('{name} didn’t answer', { name }) }
    : { title: t('{name} isn’t available', { name }), hint: t('They need to have Parley open in a browser.') };
}

/**
 * Says how far a file has come.
 * @param {Incoming | Outgoing} transfer
 * @param {string} name of the other person
 */
export function describeTransfer(transfer, name) {
  const { state, size, written, reason, isStoppedHere } = transfer;
  const isIncoming = transfer instanceof Incoming;
  const values = { name, size: bytes(size), done: bytes(written) };
  if (state === 'offered') {
    return isIncoming ? t('{size} · From {name}', values) : t('{size} · Waiting for {name} to accept', values);
  }
  if (state === 'done') return isIncoming ? t('{size} · Received', values) : t('{size} · Sent', values);
  if (state === 'running') {
    if (written === size) return t('Saving…');
    return isIncoming ? t('Receiving {done} of {size}', values) : t('Sending {done} of {size}', values);
  }
  if (reason === 'lost') {
    return isIncoming ? t('Not received. The connection ended.') : t('Not sent. The connection ended.');
  }
  if (reason === 'invalid') return t('The transfer failed. Try again.');
  const [here, there] = {
    declined: [t('Declined'), t('{name} declined this file.', { name })],
    full: [t('There isn’t enough space for this file.'),
      t('{name} doesn’t have enough space for this file.', { name })],
    unwritable: [t('Couldn’t save this file. Check your disk space.'),
      t('{name} couldn’t save this file.', { name })],
    unreadable: [t('Couldn’t read this file. It may have changed.'),
      t('{name} couldn’t send this file.', { name })],
  }[reason] ?? [t('Canceled'), t('{name} canceled this file.', { name })];
  return isStoppedHere ? here : there;
}

/**
 * Returns what a user who is elsewhere should know about a connection, or ''.
 * @param {Link} link
 * @param {string} name of the other person
 */
export function newsOf({ state, transfers }, name) {
  const files = transfers.list;
  if (state === 'incoming') return t('{name} wants to connect directly.', { name });
  if (files.some((file) => file instanceof Incoming && file.state === 'offered')) {
    return t('{name} wants to send you a file.', { name });
  }
  const isCut = state === 'ended' && files.some(({ reason }) => reason === 'lost');
  return isCut ? t('A file transfer with {name} was interrupted.', { name }) : '';
}
