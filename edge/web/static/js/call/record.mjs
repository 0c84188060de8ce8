// A call's record in the conversation: one event for its start, one for the answer, and one for its end.

/** @import { Invitation } from '../peer/invitation.mjs' */
/** @import { Client } from '../state/client.mjs' */

const RETRY_AFTER = 2000; // ms

/**
 * Reports this side's part of a call to the server. The start also rings the callee's closed devices, with a push.
 * @param {Client} client
 * @param {Invitation} invitation
 * @param {() => number} secondsOf returns for how long the call was connected
 */
export function record(client, invitation, secondsOf) {
  const { c, id, details } = invitation;
  let latest = '';
  const report = async (/** @type {string} */ state, seconds = 0) => {
    latest = state;
    const video = Boolean(details.video);
    const frame = { t: 'call', conv: c.id, call: id, state, video, seconds: seconds || undefined };
    if (state === 'started') Object.assign(frame, { reports_answer: true });
    while (latest === state && client.connection.state !== 'closed') { // a late start would ring for nothing
      const error = await client.connection.request(frame).then(() => null, (/** @type {any} */ failure) => failure);
      if (!['lost', 'unavailable', 'rate_limited'].includes(error?.code)) return;
      await new Promise((resolve) => { client.after(resolve, error.retry_ms ?? RETRY_AFTER); });
    }
  };
  if (invitation.isOutgoing) report('started');
  invitation.addEventListener('change', () => {
    const { state, reason, isOutgoing, isEndedHere } = invitation;
    if (state === 'open' && isOutgoing && latest === 'started') report('answered');
    if (state !== 'ended') return;
    const seconds = secondsOf();
    if (seconds > 0 || latest === 'answered' || (isEndedHere && reason === 'glare')) report('ended', seconds);
    else if (isEndedHere && reason === 'declined') report('declined');
    else if (isOutgoing && reason !== 'declined') report('missed');
    else latest = '';
  });
}
