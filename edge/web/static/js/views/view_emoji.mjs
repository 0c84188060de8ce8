// The choice of an emoji: those used last, all others in groups, and a search; or by its code, while typing.

import { h } from '../shared/dom.mjs';
import { load, recent, search, used } from '../shared/emoji.mjs';
import { direction, t, tAs } from '../shared/i18n.mjs';
import { JOINED } from '../shared/names.mjs';
import { retryOnReconnect } from '../shared/retry.mjs';
import { modal, place } from './view_dialog.mjs';

const GROUPS = [
  t('Smileys'), tAs('emoji', 'People'), t('Animals & nature'), t('Food & drink'), t('Travel & places'),
  t('Activities'), t('Objects'), t('Symbols'), t('Flags'),
];

/** The source of a Completion for a code that is being typed. It offers nothing in code, even if that is still open. */
export const emojiCodes = {
  pattern: new RegExp(String.raw`(?<!(?!${JOINED.source})[\p{L}\p{N}:]):([a-z][a-z0-9_-]+|[+-]1|100)$`, 'u'),
  /**
   * @param {string} word
   * @param {string} before all text before the caret
   */
  async find(word, before) {
    if (/`|^ {0,3}~~~/m.test(before.replace(/(?<!`)(`+)(?!`).*?(?<!`)\1(?!`)|^ {0,3}~~~.*?~~~$/gms, ''))) return [];
    return search(await load().catch(() => []), word).map(({ emoji, name, codes }) => {
      const code = codes.find((c) => c.startsWith(word)) ?? codes[0];
      return { text: emoji, label: `${emoji} ${name}`, detail: code && `:${code}:` };
    });
  },
};

// chooseEmoji opens the choice beside an element. chosen is called with an emoji, after it is closed.
export async function chooseEmoji(beside, store, chosen) {
  const touch = matchMedia('(pointer: coarse)').matches; // there the keyboard would cover the emoji
  const field = h('input', {
    type: 'search', 'aria-label': t('Search emoji'), placeholder: t('Search'), autocomplete: 'off', autofocus: !touch,
    oninput: () => show(),
  });
  const all = h('div', { class: 'all-emoji', tabindex: -1, autofocus: touch, onkeydown: move });
  const el = h('dialog', { class: 'menu picker', 'aria-label': t('Emoji') }, field, all);
  const pick = (emoji) => {
    used(store, emoji);
    el.close();
    chosen(emoji);
  };
  const button = ({ emoji, name }) => h('button', {
    type: 'button', class: 'emoji', lang: 'en', 'aria-label': name, title: name, tabindex: -1,
    onclick: () => pick(emoji),
  }, emoji);
  const group = (title, list) => list.length > 0 && h('section', { 'aria-label': title }, h('h3', {}, title), h('div', { class: 'emoji-grid' }, list.map(button)));

  let groups = [];
  function show() {
    const query = field.value.trim();
    const flat = groups.flat();
    const last = recent(store).map((emoji) => flat.find((e) => e.emoji === emoji) ?? { emoji, name: emoji });
    const found = query ? search(groups, query) : [];
    const none = () => h('p', { class: 'hint', role: 'status' }, t('No emoji found'));
    const sections = query ? [found.length > 0 ? group(t('Search results'), found) : none()]
      : [group(t('Recently used'), last), ...groups.map((list, i) => group(GROUPS[i], list))];
    all.replaceChildren(...sections.filter(Boolean));
    all.querySelector('button')?.setAttribute('tabindex', 0);
    all.scrollTop = 0;
  }

  // move goes from one emoji to the next with the arrows, and over a line with up and down.
  function move(event) {
    const buttons = [...all.querySelectorAll('button')];
    const at = buttons.indexOf(document.activeElement);
    const { top, left } = buttons[at]?.getBoundingClientRect() ?? {};
    const beyond = (list, next) => list.filter((b) => next(b.getBoundingClientRect().top)).sort((a, b) => Math.abs(a.getBoundingClientRect().top - top) - Math.abs(b.getBoundingClientRect().top - top)
      || Math.abs(a.getBoundingClientRect().left - left) - Math.abs(b.getBoundingClientRect().left - left))[0];
    const right = direction === 'rtl' ? -1 : 1;
    const to = {
      ArrowRight: () => buttons[at + right], ArrowLeft: () => buttons[at - right],
      Home: () => buttons[0], End: () => buttons.at(-1),
      ArrowDown: () => beyond(buttons.slice(at + 1, at + 40), (y) => y > top + 4), ArrowUp: () => beyond(buttons.slice(Math.max(0, at - 40), at), (y) => y < top - 4) ?? field,
    }[event.key]?.();
    if (!to) return;
    event.preventDefault();
    to.focus();
  }

  field.addEventListener('keydown', (event) => {
    if (event.key === 'ArrowDown') {
      event.preventDefault();
      all.querySelector('button')?.focus();
    } else if (event.key === 'Enter') {
      event.preventDefault();
      if (field.value.trim()) all.querySelector('button')?.click();
    }
  });
  modal(el);
  place(el, beside);
  const fill = async () => {
    try {
      groups = await load();
      show();
    } catch {
      all.replaceChildren(h('p', { class: 'problem', role: 'alert' },
        t('Couldn’t load emoji. Check your connection and try again.')));
      retryOnReconnect(() => el.open && fill());
    }
  };
  await fill();
}
