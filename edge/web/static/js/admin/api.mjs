// Requests to the administration API. They go to the page's own host, which has the session cookie.

import { explainAdmin } from '../shared/errors.mjs';
import { transfer } from '../shared/transfer.mjs';
import { keepEnglish } from './english.mjs';

/** @import { Client } from '../state/client.mjs' */

const COMMAND_PATIENCE = 16 * 60_000; // ms; the server gives up after 15 minutes

/** The signed-in administrator's access to the API, and what the console's sections share. */
export class Admin {
  /** @type {Map<string, string>} by ID, of the rooms that the console has listed */
  #roomNames = new Map();

  /**
   * @param {Client} client
   * @param {string} token
   */
  constructor(client, token) {
    this.client = client;
    this.token = token;
  }

  /**
   * Sends a request that changes nothing. Like all others, it rejects with a sentence for the administrator.
   * @param {string} name the route, below /v1/admin
   * @param {object} [body]
   * @returns {Promise<any>}
   */
  async read(name, body = {}) {
    return parse(await this.#post(name, body));
  }

  /**
   * Sends a command. Erasing or moving a user can take minutes.
   * @param {string} name
   * @param {object} body
   * @returns {Promise<any>}
   */
  async send(name, body) {
    return parse(await this.#post(name, body, COMMAND_PATIENCE));
  }

  /**
   * Returns a successful response.
   * @param {string} name
   * @param {object} body
   * @param {number} [patience] in ms
   */
  async #post(name, body, patience) {
    const response = await transfer(`/v1/admin/${name}`, {
      method: 'POST',
      headers: { 'Authorization': `Bearer ${this.token}`, 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
      cache: 'no-store',
      patience,
    }).catch(() => fail('lost'));
    if (response.ok) return response;
    const { code, detail } = await parse(response);
    return fail(code, detail);
  }

  /** @param {string} message */
  notify(message) {
    keepEnglish(this.client.on.notice(message));
  }

  /**
   * Remembers a room's name for the lists that only have its ID.
   * @param {string} id
   * @param {string} [name]
   */
  noteRoom(id, name) {
    if (name) this.#roomNames.set(id, name);
  }

  /**
   * Returns the name of a room if the page knows it, and otherwise the start of its ID.
   * @param {string} id
   * @returns {string}
   */
  roomName(id) {
    return this.#roomNames.get(id) || this.client.get(id)?.name || `Room ${id.slice(0, 8)}`;
  }
}

/** @param {Response} response */
const parse = (response) => response.json().catch(() => fail('unavailable')); // a proxy's error page isn't JSON

/**
 * @param {string} code
 * @param {string} [message]
 * @returns {never}
 */
function fail(code, message) {
  throw new Error(explainAdmin({ code, message }));
}
