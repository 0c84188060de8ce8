// Real regions with an outage that a script begins and ends. alice and carol are in us-east, bob and dave in eu-west.

import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after } from 'node:test';
import { eventually, launch, Person } from '../person.mjs';

const LINKS = JSON.parse(process.env.PARLEY_LINKS);
const browser = await launch();
after(() => browser.close());

/** @type {'partition' | 'database' | 'standby'} what us-east can't reach during the outage */
export const SOURCE = process.env.PARLEY_SOURCE;

/** Runs a command in harness_test.go. */
async function control(command, fields = {}) {
  const url = `${process.env.PARLEY_CONTROL}/${command}?${new URLSearchParams(fields)}`;
  const response = await fetch(url, { method: 'POST' });
  assert.ok(response.ok, await response.text());
}

export const beginOutage = () => control('begin');
export const endOutage = () => control('end');

/** Opens a user's page in a browser that has nothing stored. */
export const open = (name, options) => Person.open(browser, name, LINKS[name], options);

/** Sends a user's request to the HTTP API of their region. The path follows /v1. */
export async function call(name, method, path, body) {
  const { origin, hash } = new URL(LINKS[name]);
  const token = new URLSearchParams(hash.slice(1)).get('token');
  const response = await fetch(`${origin}/v1${path}`, {
    method,
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json', 'Idempotency-Key': randomUUID() },
    body: JSON.stringify(body),
  });

  const text = await response.text();
  assert.ok(response.ok, `${method} ${path}: ${text}`);
  return text && JSON.parse(text);
}

/** A conversation, as the HTTP API reaches it. */
export class Room {
  /** @type {Record<string, string>} the IDs of the messages, by their text */
  ids = {};

  /**
   * Creates a room of bob, alice and carol. bob's messages with the given texts are old: us-east can't read them during
   * the outage. His "Welcome" follows them and stays readable, like all that is posted during the outage.
   * @param {string} name '' for the direct conversation of bob and alice, which only a database can make old
   * @param {string[]} texts
   */
  static async withOld(name, texts) {
    const room = new Room();
    const users = name ? ['alice', 'carol'] : ['alice'];
    const isTrimmed = SOURCE === 'database';
    const fields = name ? { name, members: isTrimmed ? users : [] } : { kind: 'dm', members: users };
    room.id = (await call('bob', 'POST', '/conversations', fields)).id;

    if (isTrimmed) {
      await room.addOld(texts, 'Welcome');
      return room;
    }

    for (const text of texts) await room.post('bob', text);
    await room.call('bob', 'POST', '/members', { users });
    await room.#deliver('Welcome');
    return room;
  }

  /** Posts messages of bob that only the database keeps, and a last one that stays in the commit logs. */
  async addOld(texts, last) {
    await control('hold'); // a commit log keeps each message that is the last one when the database gets it
    for (const text of texts) await this.post('bob', text);
    await this.#deliver(last);
    await control('trim', { conv: this.id, id: this.ids[texts.at(-1)] });
  }

  /** Posts a message of bob, and waits until us-east has it. */
  async #deliver(text) {
    await this.post('bob', text);
    await eventually(async () => assert.equal((await this.call('alice', 'GET')).last.text, text));
  }

  /** Sends a user's request about this conversation. */
  call(name, method, path = '', body = undefined) {
    return call(name, method, `/conversations/${this.id}${path}`, body);
  }

  /** Posts a message, and returns its ID. */
  async post(name, text, fields = {}) {
    const { origin, seq } = await this.call(name, 'POST', '/messages', { text, ...fields });
    this.ids[text] = `${origin}/${seq}`;
    return this.ids[text];
  }
}
