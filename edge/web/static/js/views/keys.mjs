// Keys: the keyboard among the messages. The list is one stop of the Tab key; the arrows go
// from message to message, and to what can be acted on in one.

export class Keys {
  // on: { beginning(), end(), menu(id, row), reply(id), edit(id), thread?(id), leave() }
  constructor(scroller, list, on) {
    Object.assign(this, { scroller, list, on });
    scroller.addEventListener('keydown', (event) => this.#key(event));
  }

  #key(event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target instanceof HTMLMediaElement && event.key !== 'Escape') return; // a player has its own keys
    const row = event.target.closest('[data-id]');
    const act = row ? this.#within(event.key, row, event.target) : this.#among(event.key, null);
    if (!act) return;
    event.preventDefault();
    act();
  }

  // within goes to the links and buttons of a message, and back to it. What else they do with
  // a key they know themselves.
  #within(key, row, target) {
    const parts = [row, ...row.querySelectorAll('a, button:not(.pointer-actions *)')];
    const at = parts.indexOf(target);
    if (key === 'ArrowRight') return () => parts[Math.min(at + 1, parts.length - 1)].focus();
    if (key === 'ArrowLeft') return () => parts[Math.max(0, at - 1)].focus();
    if (at > 0) return key === 'Escape' || key === 'ArrowUp' || key === 'ArrowDown' ? () => row.focus() : null;
    const { id } = row.dataset;
    switch (key) {
      case 'Enter': case ' ': return () => this.on.menu(id, row);
      case 'r': return () => this.on.reply(id);
      case 'e': return () => this.on.edit(id);
      case 't': return this.on.thread && (() => this.on.thread(id));
      default: return this.#among(key, row);
    }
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
