// The composer's formatting toolbar and its shortcuts. Both only insert Markdown, in a way that the browser can undo.

import { h, icon } from '../shared/dom.mjs';
import { isolate, t, tAs } from '../shared/i18n.mjs';
import { JOINED } from '../shared/names.mjs';
import { arrows } from './view_dialog.mjs';
import { CTRL, isControl, SHIFT, shortcutKey } from './view_keys.mjs';

/** @type {{label: string, path: string, mark?: string, prefix?: string, key?: string}[]} */
const STYLES = [
  { label: t('Bold'), mark: '**', key: 'B', path: 'M6.5 10h4a2.75 2.75 0 0 0 0-5.5h-4v11h4.75a2.75 2.75 0 0 0 0-5.5Z' },
  { label: t('Italic'), mark: '*', key: 'I', path: 'M9 4.5h5M6 15.5h5M11.5 4.5l-3 11' },
  {
    label: t('Strikethrough'), mark: '~', key: 'Shift+X',
    path: 'M4 10h12M13 6c-1-2.5-6.5-2-6 1.2M7 14c1 2.5 7 2 6-1.5',
  },
  { label: tAs('format', 'Code'), mark: '`', key: 'E', path: 'M7 6l-4 4 4 4M13 6l4 4-4 4' },
  { label: tAs('format', 'Quote'), prefix: '> ', path: 'M4 4.5v11M8 6h8M8 10h8M8 14h5' },
  { label: t('Bulleted list'), prefix: '- ', path: 'M7.5 6h9M7.5 10h9M7.5 14h9M4 6h.01M4 10h.01M4 14h.01' },
];

/**
 * Returns the marks for a selection. A single * or ~ doesn't count beside a letter, so in a script without spaces it
 * gets one.
 * @param {string} before the text before the selection
 * @param {string} mark
 * @param {string} after
 * @returns {[string, string]}
 */
function marksBetween(before, mark, after) {
  const gap = (/** @type {string} */ beside) => ((mark === '*' || mark === '~') && JOINED.test(beside) ? ' ' : '');
  return [gap([...before.replace(/\p{M}+$/u, '')].at(-1) ?? '') + mark, mark + gap([...after][0] ?? '')];
}

export class Formatting {
  #field;

  /** @param {HTMLTextAreaElement} field */
  constructor(field) {
    this.#field = field;
    const props = { class: 'formatting', role: 'toolbar', 'aria-label': t('Formatting') };
    /** @type {HTMLElement} */
    this.el = h('div', props, STYLES.map((style, i) => h('button', {
      type: 'button',
      class: 'icon-button',
      tabindex: i === 0 ? 0 : -1,
      'aria-label': style.label,
      title: style.key ? `${style.label} (${isolate(CTRL + style.key.replace('Shift+', SHIFT))})` : style.label,
      onclick: () => this.#apply(style),
    }, icon(style.prefix ? 'list' : '', style.path))));
    this.el.addEventListener('mousedown', (event) => event.preventDefault()); // a phone's keyboard stays
    this.el.addEventListener('keydown', (event) => arrows(event, 'button', this.el));
  }

  /**
   * Applies the style of a shortcut, and reports whether the key was one.
   * @param {KeyboardEvent} event
   */
  key(event) {
    const pressed = `${event.shiftKey ? 'Shift+' : ''}${shortcutKey(event).toUpperCase()}`;
    const style = isControl(event) && STYLES.find(({ key }) => key === pressed);
    if (!style) return false;
    event.preventDefault();
    this.#apply(style);
    return true;
  }

  /**
   * Puts the selected text between two marks.
   * @param {string} before
   * @param {string} after
   */
  surround(before, after, from = this.#field.selectionStart, to = this.#field.selectionEnd) {
    this.#replace(from, to, before + this.#field.value.slice(from, to) + after);
    this.#field.setSelectionRange(from + before.length, to + before.length);
  }

  /** @type {(from: number, to: number, text: string) => void} */
  #replace(from, to, text) {
    this.#field.setSelectionRange(from, to);
    document.execCommand(text ? 'insertText' : 'delete', false, text);
    this.#field.setSelectionRange(from, from + text.length);
  }

  /** @param {typeof STYLES[0]} style */
  #apply({ mark = '', prefix }) {
    const { value, selectionStart, selectionEnd } = this.#field;
    this.#field.focus();
    const selected = value.slice(selectionStart, selectionEnd);
    const text = selected.trim(); // a mark beside a space wouldn't count
    const from = selectionStart + selected.indexOf(text);
    const to = from + text.length;
    const [before, after] = [value.slice(0, from), value.slice(to)];
    const isBold = mark === '*' && /(^|[^*])\*\*$/.test(before);
    if (prefix) this.#toggleLines(before.lastIndexOf('\n') + 1, to + `${after}\n`.indexOf('\n'), prefix);
    else if (mark === '`' && text.includes('\n')) {
      this.surround(/(^|\n)$/.test(before) ? '```\n' : '\n```\n', /^(\n|$)/.test(after) ? '\n```' : '\n```\n', from, to);
    } else if (before.endsWith(mark) && after.startsWith(mark) && !isBold) {
      this.#replace(from - mark.length, to + mark.length, text);
    } else this.surround(...marksBetween(before, mark, after), from, to);
  }

  /** @type {(from: number, to: number, prefix: string) => void} */
  #toggleLines(from, to, prefix) {
    const lines = this.#field.value.slice(from, to).split('\n');
    const isOn = lines.every((line) => line.startsWith(prefix));
    this.#replace(from, to, lines.map((line) => (isOn ? line.slice(prefix.length) : prefix + line)).join('\n'));
    if (lines.length === 1) this.#field.selectionStart = this.#field.selectionEnd;
  }
}
