// Archive: what the user has read, kept in the browser's IndexedDB, so that the page shows it without a network and after a restart.

const NAME = 'parley';
const STORE = 'conversations';
const MOST = 100; // conversations, the latest active
const EVENTS = 100; // of each, the latest

export class Archive {
  constructor(user) {
    this.user = user;
    this.saved = new Map(); // conversation -> what was saved of it last, in short
    this.db = null;
  }

  // load returns the records of the user's conversations. Without IndexedDB there are none.
  async load() {
    try {
      this.db = await open();
      const records = await done(this.#store('readonly').getAll(this.#all()));
      for (const record of records) this.saved.set(record.id, record.mark);
      return records;
    } catch {
      return [];
    }
  }

  // save writes the conversations that have changed. It gives up where the browser takes no more.
  async save(conversations) {
    if (!this.db) return;
    const latest = conversations.filter((c) => c.member).slice(0, MOST);
    const kept = new Set(latest.map(({ id }) => id));
    try {
      const store = this.#store('readwrite');
      for (const id of [...this.saved.keys()].filter((known) => !kept.has(known))) {
        store.delete([this.user, id]);
        this.saved.delete(id);
      }
      for (const c of latest) {
        const record = c.record(EVENTS);
        if (this.saved.get(c.id) === record.mark) continue;
        store.put({ ...record, user: this.user });
        this.saved.set(c.id, record.mark);
      }
      await finished(store.transaction);
    } catch {
      this.saved.clear(); // the next time writes all
    }
  }

  // remove deletes what is kept of the user, who signs out.
  async remove() {
    this.db ??= await open().catch(() => null); // a token may be refused before load has opened it
    const { db } = this;
    if (!db) return;
    const store = this.#store('readwrite');
    this.db = null; // nothing is saved after it
    store.delete(this.#all());
    await finished(store.transaction).catch(() => {});
    db.close();
  }

  #store(mode) {
    return this.db.transaction(STORE, mode).objectStore(STORE);
  }

  #all() {
    return IDBKeyRange.bound([this.user], [this.user, []]); // an array sorts after all strings
  }
}

async function open() {
  const request = indexedDB.open(NAME, 1);
  request.onupgradeneeded = () => request.result.createObjectStore(STORE, { keyPath: ['user', 'id'] });
  return done(request);
}

function done(request) {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}

// finished commits a transaction. The browser completes it also if the page ends before.
function finished(transaction) {
  return new Promise((resolve, reject) => {
    transaction.oncomplete = resolve;
    transaction.onabort = () => reject(transaction.error);
    transaction.commit();
  });
}
