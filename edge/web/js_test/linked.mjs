// Two devices with direct connections, on the network of peers.mjs.

import { Links } from '../static/js/direct/links.mjs';
import { describeLink } from '../static/js/direct/words.mjs';
import { CONV } from './fake.mjs';
import { Network } from './peers.mjs';

/** Signs in a device that can connect directly. */
export async function deviceOn(network, user) {
  const device = await network.device(user);
  const links = new Links(device.client, () => {});
  return Object.defineProperties(Object.assign(device, {
    connect: () => links.connect(device.c),
    hears: (frame) => device.socket.onmessage({ data: JSON.stringify(frame) }),
  }), {
    link: { get: () => links.of(CONV) },
    title: { get: () => describeLink(device.link, device.link.user).title },
  });
}

export async function apart(options) {
  const network = new Network(options);
  return { network, alice: await deviceOn(network, 'alice'), bob: await deviceOn(network, 'bob') };
}

/** Has alice ask and bob accept. Each gets its `channels`, on which a test can send anything. */
export async function connect({ network, alice, bob }) {
  alice.connect();
  await network.until(() => bob.link?.state === 'incoming');
  bob.connect();
  await network.until(() => [alice, bob].every(({ link }) => link.state === 'connected'));
  [alice.channels, bob.channels] = network.connections.slice(-2).map(({ channels }) => channels);
}

export async function linked(options) {
  const pair = await apart(options);
  await connect(pair);
  return pair;
}
