// How a connection may be routed: the region's relay, and whether the user or the operator requires it.

import { t } from '../shared/i18n.mjs';

/** @import { Client } from '../state/client.mjs' */

/** The name under which a browser's store has the user's "always relay" setting. */
export const ALWAYS_RELAY = 'always_relay';

/**
 * Returns the configuration of a peer connection. Asking for it reveals no address. If a relay is required and there is
 * none, it throws a sentence for the user.
 * @param {Client} client
 * @returns {Promise<RTCConfiguration>}
 */
export async function iceConfig(client) {
  if (!globalThis.RTCPeerConnection) throw new Error(t('This browser doesn’t support calls. Try another browser.'));
  const { servers, relay_only: isForced } = await client.request({ t: 'ice' });
  /** @type {RTCIceServer[]} */
  const iceServers = servers ?? [];
  const mustRelay = isForced || client.store.get(ALWAYS_RELAY);
  if (mustRelay && !iceServers.some(({ urls }) => [urls].flat().some((url) => url.startsWith('turn')))) {
    throw new Error(isForced
      ? t('Calls must go through a relay, but none is available. Contact your administrator for help.')
      : t('No relay is available to hide your IP address. '
        + 'To connect directly, turn off “Always relay calls” in Settings.'));
  }
  return { iceServers, iceTransportPolicy: mustRelay ? 'relay' : 'all', bundlePolicy: 'max-bundle' };
}
