// A list of tabs, and the one panel in which their contents take turns.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { BACK_KEY, FORWARD_KEY } from '../views/view_keys.mjs';

/** @type {Record<string, number>} */
const STEPS = { [BACK_KEY]: -1, ArrowUp: -1, [FORWARD_KEY]: 1, ArrowDown: 1 };

export class Tabs {
  /** @type {Map<string, HTMLElement>} */
  #buttons;

  /**
   * @param {string} name unique in the page
   * @param {{id: string, label: string}[]} tabs
   * @param {(id: string) => void} onSelect is expected to call show
   */
  constructor(name, tabs, onSelect) {
    const panelId = `${name}-panel`;
    this.#buttons = new Map(tabs.map(({ id, label }) => [id, h('button', {
      type: 'button', role: 'tab', id: `${name}-${id}`, 'aria-controls': panelId, onclick: () => onSelect(id),
    }, label)]));
    /** @type {HTMLElement} */
    this.list = h('div',
      { class: 'tabs', role: 'tablist', 'aria-label': t('Sections'), onkeydown: this.#key.bind(this) },
      [...this.#buttons.values()]);
    /** @type {HTMLElement} */
    this.panel = h('div', { class: 'tab-panel', role: 'tabpanel', id: panelId, tabindex: 0 });
  }

  /**
   * Selects a tab, and puts its content in the panel.
   * @param {string} id
   * @param {HTMLElement} content
   */
  show(id, content) {
    for (const [other, button] of this.#buttons) {
      button.setAttribute('aria-selected', String(other === id));
      button.tabIndex = other === id ? 0 : -1;
      if (other === id) this.panel.setAttribute('aria-labelledby', button.id);
    }
    this.panel.replaceChildren(content);
    this.panel.scrollTop = 0;
  }

  /** Moves the focus to the selected tab. */
  focus() {
    [...this.#buttons.values()].find(({ tabIndex }) => tabIndex === 0)?.focus();
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const buttons = [...this.#buttons.values()];
    const at = buttons.findIndex((button) => button === event.target);
    const to = { Home: 0, End: buttons.length - 1 }[event.key] ?? at + STEPS[event.key];
    if (Number.isNaN(to)) return;
    event.preventDefault();
    const next = buttons[(to + buttons.length) % buttons.length];
    next.focus();
    next.click();
  }
}
