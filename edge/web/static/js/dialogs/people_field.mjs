// A field in which users are found by their names.

import { Completion } from '../views/view_complete.mjs';
import { field } from './controls.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * Returns a field for usernames. It offers users whose name has the words that are typed.
 * @param {Client} client
 * @param {string} label
 * @param {string} hint
 */
export function people(client, label, hint, props = {}) {
  const onkeydown = (/** @type {KeyboardEvent} */ event) => { if (completion.key(event)) event.preventDefault(); };
  const part = field(label, hint, { ...props, onkeydown, oninput: () => completion.update() });
  const find = async (/** @type {string} */ text) => {
    /** @type {{user: string, name?: string}[]} */
    const users = await client.profiles.find(text).catch(() => []);
    return users.filter(({ user }) => user !== client.me)
      .map(({ user, name }) => ({ text: `${user}, `, label: name || user, detail: name && user }));
  };
  const completion = new Completion(part.input, [{ pattern: /([^,;\s][^,;]*)$/, find }]);
  part.input.after(completion.el);
  return part;
}
