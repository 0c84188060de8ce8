// Listeners calls the application's listeners, and keeps their errors away from the client and from each other.

/** @typedef {(value: any) => unknown} Listener */

const FAILED = 'listener_error';

export class Listeners {
  /** @type {Map<string, Listener[]>} a list is replaced instead of changed, because `emit` may be reading it */
  #byName = new Map();

  /**
   * @param {string} name
   * @param {Listener} f
   */
  add(name, f) {
    if (typeof f !== 'function') throw new TypeError(`listener of ${name}: want a function`);
    this.#byName.set(name, [...this.#byName.get(name) ?? [], f]);
  }

  /**
   * Reverts one call of `add`.
   * @param {string} name
   * @param {Listener} f
   */
  remove(name, f) {
    const all = this.#byName.get(name) ?? [];
    const at = all.lastIndexOf(f);
    this.#byName.set(name, all.filter((_, i) => i !== at));
  }

  /**
   * Calls the listeners of a name. It never throws.
   * @param {string} name
   * @param {unknown} value
   */
  emit(name, value) {
    for (const f of this.#byName.get(name) ?? []) {
      if (!this.#byName.get(name)?.includes(f)) continue; // an earlier listener has removed it
      try {
        const result = f(value);
        if (result instanceof Promise) result.catch((error) => this.#report(name, error));
      } catch (error) {
        this.#report(name, error);
      }
    }
  }

  /**
   * @param {string} name of the listener that has failed
   * @param {unknown} error
   */
  #report(name, error) {
    if (name !== FAILED && this.#byName.get(FAILED)?.length) this.emit(FAILED, error);
    else if (globalThis.reportError) globalThis.reportError(error);
    else console.error(error); // in Node.js, an uncaught exception would end the process
  }
}
