// What the page says about direct connections and their files.

import { bytes } from '../shared/format.mjs';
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
      title: `${name} wants to connect directly`,
      hint: 'Send files of any size between your devices. If you accept, they may see your IP address.',
    };
    case 'requesting': return {
      title: `Waiting for ${name} to accept…`,
      hint: 'Send files of any size between your devices. If they accept, they may see your IP address.',
    };
    case 'connecting': return { title: 'Connecting…' };
    case 'reconnecting': return { title: 'Reconnecting…', hint: 'Files continue if the connection comes back.' };
    case 'connected': return link.route?.isRelayed
      ? { title: 'Connected through a relay', hint: 'The relay passes files on. It can’t read or store them.' }
      : { title: 'Connected directly', hint: 'Files that you send here don’t pass through a server.' };
    default: return describeEnd(link, name);
  }
}

/**
 * @param {Link} link
 * @param {string} name
 */
function describeEnd({ invitation, problem, route, transfers, isEndedHere }, name) {
  const quiet = { title: transfers.list.length > 0 ? 'Disconnected' : '' };
  if (!invitation) return problem ? { title: 'Couldn’t connect', hint: problem } : quiet;
  const { reason, isOutgoing, isDelivered } = invitation;
  if (reason === 'refused') return { title: route ? 'Disconnected' : `You can’t connect to ${name}` };
  if (reason === 'failed') {
    return route
      ? { title: 'Connection lost', hint: 'Check your network and connect again.' }
      : { title: 'Couldn’t connect', hint: 'A firewall may be in the way. Try another network.' };
  }
  if (isEndedHere) return quiet;
  if (reason === 'hangup' || route) return { title: `${name} disconnected` };
  if (!isOutgoing) return quiet;
  if (reason === 'busy') return { title: `${name} is already connected to another of your devices` };
  if (reason !== 'unanswered') return { title: `${name} declined` };
  return isDelivered
    ? { title: `${name} didn’t answer` }
    : { title: `${name} isn’t available`, hint: 'They need to have Parley open in a browser.' };
}

/**
 * Says how far a file has come.
 * @param {Incoming | Outgoing} transfer
 * @param {string} name of the other person
 */
export function describeTransfer(transfer, name) {
  const { state, size, written, reason, isStoppedHere } = transfer;
  const isIncoming = transfer instanceof Incoming;
  if (state === 'offered') return `${bytes(size)} · ${isIncoming ? `From ${name}` : `Waiting for ${name} to accept`}`;
  if (state === 'done') return `${bytes(size)} · ${isIncoming ? 'Received' : 'Sent'}`;
  if (state === 'running') {
    return written === size ? 'Saving…' : `${isIncoming ? 'Receiving' : 'Sending'} ${bytes(written)} of ${bytes(size)}`;
  }
  if (reason === 'lost') return `Not ${isIncoming ? 'received' : 'sent'}. The connection ended.`;
  if (reason === 'invalid') return 'The transfer failed. Try again.';
  const [here, there] = {
    declined: ['Declined', `${name} declined this file.`],
    full: ['There isn’t enough space for this file.', `${name} doesn’t have enough space for this file.`],
    unwritable: ['Couldn’t save this file. Check your disk space.', `${name} couldn’t save this file.`],
    unreadable: ['Couldn’t read this file. It may have changed.', `${name} couldn’t send this file.`],
  }[reason] ?? ['Canceled', `${name} canceled this file.`];
  return isStoppedHere ? here : there;
}

/**
 * Returns what a user who is elsewhere should know about a connection, or ''.
 * @param {Link} link
 * @param {string} name of the other person
 */
export function newsOf({ state, transfers }, name) {
  const files = transfers.list;
  if (state === 'incoming') return `${name} wants to connect directly.`;
  if (files.some((file) => file instanceof Incoming && file.state === 'offered')) {
    return `${name} wants to send you a file.`;
  }
  const isCut = state === 'ended' && files.some(({ reason }) => reason === 'lost');
  return isCut ? `A file transfer with ${name} was interrupted.` : '';
}
