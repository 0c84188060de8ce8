// Keys: the keyboard among the messages. The list is one stop of the Tab key; the arrows go
// from message to message, and to what can be acted on in one.
// Only a message that was reached this way takes commands. All other typing is for the composer.

import { usesInputMethod } from '../shared/composition.mjs';
import { BACK_KEY, FORWARD_KEY, isControl, shortcutKey } from './view_keys.mjs';

const CONTROLS = 'a, button, audio, video';

export class Keys {
  #reached = null; // the ID of the message to which the keyboard has moved

  // on: { beginning(), end(), menu(id, row), reply(id), edit(id), thread?(id), leave() }. leave focuses the composer.
  constructor(scroller, list, on) {
    Object.assign(this, { scroller, list, on });
    scroller.addEventListener('keydown', (event) => this.#key(event));
    scroller.addEventListener('pointerdown', () => { this.#reached = null; });
    scroller.addEventListener('focusin', ({ target }) => {
      const isByPointer = !target.matches(':focus-visible'); // such as a click on a search result
      if (isByPointer) this.#reached = null;
    });
    scroller.addEventListener('click', (event) => this.#clicked(event));
  }

  #key(event) {
    const command = this.#command(event);
    const move = this.#move(event);
    const isPaging = event.key === ' ' && event.target === this.scroller;
    if (command) {
      event.preventDefault();
      command();
    } else if (move) {
      event.preventDefault();
      move();
      this.#reached = document.activeElement.closest('[data-id]')?.dataset.id;
    } else if (isTyping(event) && !isPaging) {
      if (event.key === 'Enter') event.preventDefault(); // it neither sends the draft nor adds a line
      this.on.leave(); // the browser inserts the text where the focus is now
    }
  }

  // clicked focuses the composer for an input method, which gets no key while the focus is outside a field.
  // It also does after a button of an unsent message, which disappears with its row.
  #clicked({ target }) {
    if (matchMedia('(pointer: coarse)').matches) return;
    const isOnText = getSelection().isCollapsed && !target.closest(CONTROLS);
    if (target.matches('.unsent-action') || (isOnText && usesInputMethod())) this.on.leave();
  }

  // command returns what a key does with the message in focus, if anything.
  #command(event) {
    const { target: row, target: { dataset: { id } } } = event;
    if (!id || id !== this.#reached || hasModifier(event) || event.shiftKey) return null;
    switch (shortcutKey(event)) {
      case 'Enter': case ' ': return () => this.on.menu(id, row);
      case 'r': return () => this.on.reply(id);
      case 'e': return () => this.on.edit(id);
      case 't': return this.on.thread && (() => this.on.thread(id));
      default: return null;
    }
  }

  // move returns how a key moves the focus, if it does.
  #move(event) {
    if (hasModifier(event)) return null;
    if (event.target instanceof HTMLMediaElement && event.key !== 'Escape') return null; // a player has its own keys
    const row = event.target.closest('[data-id]');
    return row ? this.#within(event.key, row, event.target) : this.#among(event.key, null);
  }

  // within goes to the links and buttons of a message, and back to it. What else they do with
  // a key they know themselves.
  #within(key, row, target) {
    const parts = [row, ...row.querySelectorAll('a, button:not(.pointer-actions *)')];
    const at = parts.indexOf(target);
    if (key === FORWARD_KEY) return () => parts[Math.min(at + 1, parts.length - 1)].focus();
    if (key === BACK_KEY) return () => parts[Math.max(0, at - 1)].focus();
    if (at > 0) return key === 'Escape' || key === 'ArrowUp' || key === 'ArrowDown' ? () => row.focus() : null;
    return this.#among(key, row);
  }

  // among goes from one message to the next, and from the list itself to the last one in view.
  #among(key, row) {
    if (key === 'Escape') return this.on.leave;
    const rows = [...this.list.querySelectorAll('[data-id]')];
    const { bottom } = this.scroller.getBoundingClientRect();
    const from = row ? rows.indexOf(row) : rows.findLastIndex((r) => r.getBoundingClientRect().top < bottom);
    if (key === 'ArrowUp') return () => rows[Math.max(0, row ? from - 1 : from)]?.focus();
    if (key === 'ArrowDown') return () => (rows[from + 1] ? rows[from + 1].focus() : this.on.leave());
    if (key === 'Home') return this.on.beginning;
    if (key !== 'End') return null;
    return () => {
      this.on.end();
      rows.at(-1)?.focus();
    };
  }
}

const hasModifier = ({ ctrlKey, metaKey, altKey }) => ctrlKey || metaKey || altKey;

// isTyping reports whether a key would enter or paste text in a field.
function isTyping(event) {
  const { key, target, ctrlKey, metaKey, altKey, shiftKey } = event;
  if (key === 'Enter' || key === ' ') return !hasModifier(event) && !target.matches(CONTROLS);
  if (key === 'Insert') return shiftKey;
  if (metaKey || (ctrlKey && !altKey)) return isControl(event) && shortcutKey(event) === 'v'; // AltGr is Ctrl+Alt
  return key === 'Dead' || !/^[A-Z]\w+$/.test(key); // other keys have names, such as F5
}
