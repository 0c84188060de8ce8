// A field in which users are found by their names.

import { KEEP_TYPING } from '../state/profiles.mjs';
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
  const onkeydown = (/** @type {KeyboardEvent} */ event) => {
    const isEarly = event.key === 'Enter' && completion.isRefreshing; // half of a name may be someone else's
    if (completion.key(event) || isEarly) event.preventDefault();
  };
  const part = field(label, hint, { ...props, onkeydown, oninput: () => completion.update() });
  const find = async (/** @type {string} */ text) => {
    /** @type {{results: {user: string, name?: string}[], isIncomplete?: boolean}} */
    const { results, isIncomplete } = await client.profiles.search(text).catch(() => ({ results: [] }));
    const found = results.filter(({ user }) => user !== client.me)
      .map(({ user, name }) => ({ text: `${user}, `, label: name || user, detail: name && user }));
    return Object.assign(found, { note: isIncomplete && KEEP_TYPING });
  };
  const completion = new Completion(part.input, [{ pattern: /([^,;\s][^,;]*)$/, find }]);
  part.input.after(completion.el);
  return part;
}
