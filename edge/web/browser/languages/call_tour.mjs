// The screens of calls and direct connections, between alice and bob.

/** @import { PeerServer } from './peer_server.mjs' */
/** @import { Visitor } from './visitor.mjs' */

/** Its name begins with a number and has brackets, which a right-to-left layout would move. */
const REPORT = { name: '2027-01 Πρακτικά της τριμηνιαίας συνάντησης (2).pdf', mimeType: '', buffer: Buffer.alloc(12_300) };
const NOTES = { name: '1. Σημειώσεις.pdf', mimeType: '', buffer: Buffer.alloc(7) };
const SLIDES = { name: 'Διαφάνειες.pdf', mimeType: '', buffer: Buffer.alloc(150_000) };

/**
 * @param {PeerServer} world
 * @param {Visitor} alice
 * @param {Visitor} bob
 */
export async function tourCalls(world, alice, bob) {
  const { id } = world.create('alice', { kind: 'dm', members: ['bob'] });
  world.recordCall('alice', id, 'missed', 'voice');
  world.recordCall('bob', id, 'missed', 'video');
  world.recordCall('bob', id, 'declined', 'voice');
  world.recordCall('bob', id, 'ended', 'video 3725');
  await Promise.all([alice.person.choose('bob'), bob.person.choose('alice')]);
  await alice.reviewAt('Video call, {duration}', 'call records');

  await alice.press('Start video call');
  await alice.reviewAt('Ringing…', 'call outgoing');
  await bob.reviewAt('Audio only', 'call incoming');
  await bob.press('Audio only');
  await bob.press('Mute microphone');
  await alice.page.locator('.call-status').getByText(/^\d+:\d\d$/).waitFor();
  await alice.reviewAt('Muted_microphone', 'call expanded');
  await alice.dialog('Call settings');
  await alice.closeDialogs();

  await alice.press('Share screen');
  await alice.reviewAt('You’re sharing your screen', 'call sharing');
  await alice.press('Minimize call');
  await alice.review('call bar');
  await alice.press('End call');
  await bob.reviewAt('Call ended.', 'call ended');

  for (const screen of ['call incoming voice', 'call incoming voice', 'call redial']) {
    await alice.press('Start voice call');
    await bob.reviewAt('Block caller', screen);
    await bob.press('Decline_call');
    await alice.page.locator('.call').waitFor({ state: 'detached' });
  }

  await bob.openSettings('Calls');
  await bob.find('checkbox', 'Always relay calls').check();
  await bob.review('call preferences');
  await bob.closeDialogs();
  await bob.person.choose('alice');
  await bob.dialog('Start voice call', 'button', 'call failed'); // the server has no relay
  await bob.closeDialogs();
  await bob.openSettings('Calls');
  await bob.find('checkbox', 'Always relay calls').uncheck();
  await bob.closeDialogs();
}

/**
 * It continues from `tourCalls`.
 * @param {PeerServer} world
 * @param {Visitor} alice
 * @param {Visitor} bob
 */
export async function tourDirectConnections(world, alice, bob) {
  world.create('bob', { kind: 'room', name: 'Αλλού' });
  await bob.person.choose('Αλλού');
  await alice.openDetails('About');
  await alice.find('button', 'Connect').waitFor();
  await alice.review('direct details');
  await alice.press('Connect');
  await alice.reviewAt('Waiting for {name} to accept…', 'direct waiting');
  await bob.page.locator('.link-toast').waitFor();
  await bob.review('direct toast');
  await bob.press('View');
  await bob.reviewAt('{name} wants to connect directly', 'direct incoming');
  await bob.press('Accept');

  await alice.sees('Connected directly');
  await alice.page.locator('.link-panel input[type=file]').setInputFiles([REPORT, NOTES, SLIDES]);
  const row = ({ name }) => bob.page.locator('.link-files li', { hasText: name });
  await row(SLIDES).waitFor();
  await bob.review('direct offered');
  await alice.reviewAt('{size} · Waiting for {name} to accept', 'direct offering');

  await row(REPORT).getByText(bob.say('Accept'), { exact: true }).click();
  await row(NOTES).getByText(bob.say('Decline'), { exact: true }).click();
  await bob.reviewAt('{size} · Received', 'direct received');
  await alice.reviewAt('{name} declined this file.', 'direct sent');

  await bob.page.evaluate(() => { // so that the file stays under way
    FileSystemWritableFileStream.prototype.write = () => new Promise(() => {});
  });
  await row(SLIDES).getByText(bob.say('Accept'), { exact: true }).click();
  await bob.reviewAt('Receiving {done} of {size}', 'direct receiving');
  await bob.press('Disconnect');
  await alice.reviewAt('Not sent. The connection ended.', 'direct ended');
}
