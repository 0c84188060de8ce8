// A scripted server with three users, a browser, and pages that stay open, which the tests of a file share.

import { after } from 'node:test';
import { DESK, launch } from './person.mjs';
import { Scripted } from './scripted.mjs';
import { enter } from './world.mjs';

export const world = new Scripted({ alice: 'us-east', bob: 'eu-west', carol: 'ap-south', 'bob:alerts': 'eu-west' });
const staying = [];
const browser = await launch();
const desk = await browser.newContext(DESK); // pages do not change each other's state, so they can share a context
after(async () => {
  for (const person of staying) await person.leave();
  await browser.close();
});

// open opens a user's page, in the shared context or as options say.
export function open(name, options = {}) {
  return enter(browser, world, name, { context: options.isMobile ? null : desk, ...options });
}

// stay opens a page that is closed after the last test.
export async function stay(name, options = {}) {
  const person = await open(name, options);
  staying.push(person);
  return person;
}

export const idOf = ({ origin, seq }) => `${origin}/${seq}`;

// room creates a room of all three users.
export function room(name) {
  const { id } = world.create('alice', { kind: 'room', name, members: ['bob', 'carol'] });
  return { id, send: (from, text, more) => world.send(from, id, { text, ...more }), read: () => world.read('alice', id) };
}
