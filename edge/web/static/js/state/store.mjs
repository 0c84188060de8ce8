// Store keeps values past a reload: in the browser's localStorage for all tabs, or in sessionStorage for one. What the browser
// does not store lasts as long as the page.

const PREFIX = 'parley.';

function valueOf(text) {
  try {
    return JSON.parse(text ?? 'null');
  } catch {
    return null;
  }
}

export class Store {
  // storage is localStorage or sessionStorage, or null if the browser forbids it.
  constructor(storage = null) {
    this.storage = storage;
    this.page = new Map(); // what the browser did not take
  }

  get(name) {
    return valueOf(this.page.get(name) ?? this.storage?.getItem(PREFIX + name));
  }

  // set keeps a value, or forgets it where that is null.
  set(name, value) {
    this.page.delete(name);
    if (value === null) {
      this.storage?.removeItem(PREFIX + name);
      return;
    }
    const text = JSON.stringify(value);
    try {
      if (!this.storage) throw new Error('there is none');
      this.storage.setItem(PREFIX + name, text);
    } catch {
      this.storage?.removeItem(PREFIX + name); // an older one must not come back
      this.page.set(name, text);
    }
  }

  // names returns the names that begin so.
  names(prefix) {
    const kept = Array.from({ length: this.storage?.length ?? 0 }, (_, i) => this.storage.key(i));
    return [...kept.filter((k) => k.startsWith(PREFIX)).map((k) => k.slice(PREFIX.length)), ...this.page.keys()].filter((name) => name.startsWith(prefix));
  }

  // clear forgets all names that begin so.
  clear(prefix) {
    for (const name of this.names(prefix)) this.set(name, null);
  }

  // isLasting reports whether the browser has stored all values.
  get isLasting() {
    return this.page.size === 0;
  }

  // onChanged calls f with each name that another tab sets or removes, and with the value that it has removed.
  onChanged(f, signal) {
    window.addEventListener('storage', ({ key, oldValue, newValue, storageArea }) => {
      if (storageArea !== this.storage || !key?.startsWith(PREFIX)) return;
      f(key.slice(PREFIX.length), newValue === null ? valueOf(oldValue) : null);
    }, { signal });
  }

  /**
   * Dispatches the storage events that a page has missed in the back/forward cache, when it is shown again.
   * @param {AbortSignal} signal
   */
  replayMissedChanges(signal) {
    const { storage: storageArea } = this;
    let before = null;
    window.addEventListener('pagehide', () => { before = { ...storageArea }; }, { signal });
    window.addEventListener('pageshow', () => {
      if (!before) return;
      const after = { ...storageArea };
      for (const key of Object.keys({ ...before, ...after })) {
        const change = { key, oldValue: before[key], newValue: after[key], storageArea };
        if (change.oldValue !== change.newValue) window.dispatchEvent(new StorageEvent('storage', change));
      }
    }, { signal });
  }
}

// moveFormer takes over what an earlier version kept in a tab: drafts, and messages that were not sent.
export function moveFormer(tab, store) {
  for (const name of tab.names('draft.')) {
    store.set(name.replace(/\.([0-9a-f-]{36})$/, '/$1'), tab.get(name));
    tab.set(name, null);
  }
  for (const name of tab.names('unsent.')) {
    for (const [n, item] of tab.get(name).entries()) store.set(`${name}/${item.key}`, { n, ...item });
    tab.set(name, null);
  }
}
