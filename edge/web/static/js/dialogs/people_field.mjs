// A field in which users are found by their names.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { nameMatches } from '../state/name_matches.mjs';
import { KEEP_TYPING } from '../state/profiles.mjs';
import { Completion } from '../views/view_complete.mjs';
import { field } from './controls.mjs';

/** @import { Client } from '../state/client.mjs' */

/**
 * Returns a field for usernames. It offers users whose name has the words that are typed. Its form reads it
 * with `withNames`.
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
  const completion = new Completion(part.input, [{ pattern: /([^,;，；、،؛\s][^,;，；、،؛]*)$/, find }]);
  part.input.after(completion.el);
  return { ...part, withNames: picker(client, part) };
}

/**
 * Returns a function that runs a request with the names in a field. If the server can't look one up, the field offers
 * its matches, and picking one submits the form again.
 * @param {Client} client
 * @param {{el: HTMLElement, input: HTMLInputElement}} field
 * @returns {(request: (names: string[]) => Promise<unknown>) => Promise<void>}
 */
function picker(client, { el, input }) {
  const offer = h('div', { class: 'name-matches', role: 'group', 'aria-label': t('Matching people'), hidden: true });
  el.append(offer);
  input.addEventListener('input', () => { offer.hidden = true; });

  const submit = (/** @type {string[]} */ names) => {
    input.value = `${names.join(', ')}, `;
    input.focus();
    input.dispatchEvent(new Event('input', { bubbles: true }));
    input.form?.requestSubmit();
  };

  return async (request) => {
    offer.hidden = true;
    const typed = input.value;
    const names = await client.profiles.namesIn(typed);
    try {
      await request(names);
    } catch (error) {
      const matches = await nameMatches(client, error, names);
      if (!matches || input.value !== typed) throw error;
      if (matches.people.length === 0) throw new Error(matches.message);

      const pick = (/** @type {string} */ user) => submit(names.map((name) => (name === matches.name ? user : name)));
      const choices = matches.people.map(({ user, name }) => h('button',
        { class: 'link', type: 'button', onclick: () => pick(user) }, name && [h('bdi', {}, name), ' '], `@${user}`));
      offer.hidden = false;
      offer.replaceChildren(h('p', { class: 'problem', role: 'alert' }, matches.message), ...choices);
      offer.scrollIntoView({ block: 'nearest' });
    }
  };
}
