// Completion: names that are offered above the field while the user types one.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';

const MOST = 8;

export class Completion {
  #askedFor = null; // the text and the selection to which the suggestions belong
  #isRefreshing = false; // suggestions were shown, and those for the new text are on their way

  // sources are { pattern, find }: pattern matches what stands before the caret and has the begun word as its group;
  // find(word, before) resolves with [{ text, label, detail, onPick? }], of which text takes the place of all that the pattern
  // has matched. The array may have a note, which is shown below the suggestions.
  constructor(field, sources) {
    Object.assign(this, { field, sources });
    this.el = h('ul', {
      class: 'completion', id: `${field.id}-completion`, role: 'listbox', 'aria-label': t('Suggestions'), hidden: true,
    });
    this.found = [];
    this.asked = 0;
    field.setAttribute('aria-controls', this.el.id);
    field.setAttribute('aria-autocomplete', 'list');
    field.addEventListener('blur', () => this.close());
    for (const type of ['keyup', 'click']) field.addEventListener(type, () => this.#closeIfStale());
  }

  /** Whether the suggestions that were shown are about to be replaced. */
  get isRefreshing() {
    return this.#isRefreshing;
  }

  get #state() {
    const { selectionStart, selectionEnd, value } = this.field;
    return `${selectionStart} ${selectionEnd} ${value}`;
  }

  // closeIfStale drops the suggestions, and those on their way, if the caret has moved or the text was replaced.
  #closeIfStale() {
    if (this.#askedFor !== this.#state) this.close();
  }

  // update offers what fits the text before the caret.
  async update() {
    const { field } = this;
    const before = field.value.slice(0, field.selectionStart);
    const wasOpen = this.found.length > 0 || this.#isRefreshing;
    this.close();
    this.#isRefreshing = wasOpen;
    this.#askedFor = this.#state;

    const { asked } = this;
    for (const { pattern, find } of this.sources) {
      const match = field.selectionStart === field.selectionEnd && pattern.exec(before);
      if (!match) continue;
      const all = await find(match[1], before);
      const found = all.slice(0, MOST);
      this.#closeIfStale();
      if (asked !== this.asked) return; // the user has typed on
      this.#isRefreshing = false;
      if (found.some(({ text }) => text.replace(/[\s,]+$/, '') === match[0])) this.close(); // nothing is left to complete
      else this.#show(found, match[0].length, all.note);
      return;
    }
    this.close();
  }

  #show(found, length, note) {
    Object.assign(this, { found, length });
    this.el.replaceChildren(...found.map(({ label, detail }, i) => h('li', {
      id: `${this.el.id}-${i}`, role: 'option', onmousedown: (event) => event.preventDefault(), onclick: () => this.#take(i), // the field keeps the focus
    }, label, detail && h('span', { class: 'hint' }, detail))));
    if (found.length > 0) this.#select(0);
    else this.close();
    if (note) this.el.append(h('li', { class: 'hint', role: 'option', 'aria-disabled': 'true' }, note));
    this.el.hidden = found.length === 0 && !note;
  }

  #select(at) {
    this.at = (at + this.found.length) % this.found.length;
    [...this.el.children].forEach((li, i) => li.setAttribute('aria-selected', String(i === this.at)));
    this.field.setAttribute('aria-activedescendant', `${this.el.id}-${this.at}`);
    this.el.children[this.at].scrollIntoView({ block: 'nearest' });
  }

  #take(at) {
    this.#closeIfStale();
    if (!this.found[at]) return;

    const { field } = this;
    const end = field.selectionStart;
    const { text, onPick } = this.found[at];
    onPick?.();
    this.close();
    field.setSelectionRange(end - this.length, end);
    document.execCommand('insertText', false, text); // unlike setRangeText, it can be undone
  }

  close() {
    this.asked++;
    this.#isRefreshing = false;
    this.found = [];
    this.el.hidden = true;
    this.field.removeAttribute('aria-activedescendant');
  }

  // key handles a key while something is offered. It returns whether the key is done with.
  key({ key, shiftKey }) {
    this.#closeIfStale();
    if (this.#isRefreshing && key === 'Escape') {
      this.close();
      return true;
    }
    if (this.#isRefreshing) return key === 'Tab' && !shiftKey; // it was meant for a suggestion, so the focus stays
    if (this.found.length === 0) return false;
    if (key === 'ArrowDown') this.#select(this.at + 1);
    else if (key === 'ArrowUp') this.#select(this.at - 1);
    else if ((key === 'Enter' || key === 'Tab') && !shiftKey) this.#take(this.at);
    else if (key === 'Escape') this.close();
    else return false;
    return true;
  }
}
