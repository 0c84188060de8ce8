// Files: those that the user adds to messages, and the URLs of those in messages.

import { Upload } from '../../../../client/js/uploads.mjs';
import { credentialsFor } from '../../../../client/js/cookie.mjs';
import { isEncrypted } from './encrypted.mjs';
import { explain, explainUpload } from '../shared/errors.mjs';
import { plural, t } from '../shared/i18n.mjs';
import { transfer } from '../shared/transfer.mjs';

export const MOST = 10; // files in one message
const SHED_REPEATS = 10; // of a request for a URL that is rate-limited
const OUTAGE_REPEATS = 1; // of one that is unavailable, which the user should soon hear about
const FRESH = 3_600_000; // ms that a URL must remain valid

export class Files {
  constructor(client, { put, date, withoutLocation }) {
    Object.assign(this, { client, put, date, withoutLocation });
    this.urls = new Map(); // conversation and id -> promise of {url, expires}
    this.added = new Map(); // draft -> uploads
    client.onFrame('welcome', () => this.urls.clear()); // a new password or another region may have ended them
  }

  // limit is the most bytes that a file can have, or 0 if the server takes none.
  get limit() {
    return this.client.connection.welcome?.limits?.file_bytes ?? 0;
  }

  // of returns the uploads that belong to a draft.
  of(draft) {
    return this.added.get(draft) ?? [];
  }

  // isBusy reports whether uploads are under way, which a reload would end.
  get isBusy() {
    return [...this.added.values()].flat().some(({ state }) => state !== 'done' && state !== 'failed');
  }

  /** Whether a draft that can still be sent has files. Unlike its text, they don't outlive the page. */
  get hasDrafted() {
    const isWanted = ({ conv, state }) => state !== 'failed' && this.client.get(conv)?.canPost;
    return [...this.added].some(([name, uploads]) => name.startsWith('draft.') && uploads.some(isWanted));
  }

  // add begins to upload files for a draft in a conversation. It throws if one is empty, or they exceed a limit.
  add(draft, files, conv) {
    const { client, limit } = this;
    const all = this.of(draft);
    if (all.length + files.length > MOST) {
      throw new Error(plural(MOST, 'You can attach up to {count} file to a message.',
        'You can attach up to {count} files to a message.'));
    }
    const empty = files.find(({ size }) => size === 0);
    if (empty) {
      throw new Error(files.length === 1 ? t('This file is empty. Choose another file.')
        : t('“{name}” is empty. Choose another file.', { name: empty.name }));
    }
    const large = files.find(({ size }) => size > limit);
    if (large) {
      const size = roundedSize(limit);
      throw new Error(files.length === 1 ? t('This file is too large. Choose a file under {size}.', { size })
        : t('“{name}” is too large. Choose a file under {size}.', { name: large.name, size }));
    }
    this.added.set(draft, [...all, ...files.map((file) => this.#upload(file, conv, false))]);
    client.on.changed();
  }

  // upload begins an upload. If the file says where it was made, the upload's location is "removed" or "included".
  #upload(original, conv, includesLocation) {
    const { connection, after, on } = this.client;
    const content = includesLocation ? original : this.withoutLocation(original).then((stripped) => {
      if (stripped !== original) upload.location = 'removed';
      on.changed();
      return stripped;
    }, ({ code, message }) => {
      const problem = code === 'download' ? message : t('Couldn’t read this file. Attach it again.');
      throw Object.assign(new Error(problem), { isFinal: true });
    });
    const base = () => connection.places.at.url;
    const encrypt = isEncrypted(conv) ? async (file) => (await this.client.encrypted.load()).files.encrypt(file) : undefined;
    const upload = new Upload(original, {
      content, encrypt, conv, base, token: connection.token, put: this.put, after, changed: on.changed,
      explain: explainUpload, waiting: t('Waiting for connection…'),
    });
    const unsubscribe = this.client.onFrame('welcome', () => upload.noteReconnect());
    upload.ended.then(unsubscribe);
    return Object.assign(upload, { original, location: includesLocation ? 'included' : '' });
  }

  // toggleLocation replaces an upload whose location was removed with the original, or the other way around.
  toggleLocation(draft, upload) {
    upload.cancel();
    const { original, conv, location, width, height } = upload;
    const next = Object.assign(this.#upload(original, conv, location === 'removed'), { width, height });
    this.added.set(draft, this.of(draft).map((other) => (other === upload ? next : other)));
    this.client.on.changed();
  }

  remove(draft, upload) {
    upload.cancel();
    this.added.set(draft, this.of(draft).filter((other) => other !== upload));
    this.client.on.changed();
  }

  /** Gives the uploads of a draft another name, under which they go on. */
  move(draft, to) {
    this.added.set(to, this.of(draft));
    this.added.delete(draft);
  }

  /** Begins those uploads of a draft again for which a function returns true. */
  restart(draft, isWanted) {
    this.added.set(draft, this.of(draft).map((upload) => {
      if (!isWanted(upload)) return upload;
      upload.cancel();
      const { original, conv, location, width, height } = upload;
      return Object.assign(this.#upload(original, conv, location === 'included'), { width, height });
    }));
  }

  /** Returns the uploaded files of a draft, for a message. */
  describe(draft) {
    return this.of(draft).map(({ id, name, type, size, width, height, sealed }) => (
      { id, name, type, size, width, height, ...(sealed && { identity: sealed.identity }) }));
  }

  /** Ends and forgets the uploads of a draft. */
  drop(draft) {
    for (const upload of this.of(draft)) upload.cancel();
    this.added.delete(draft);
  }

  // source resolves with the URL from which the page shows a file of a message.
  async source(conv, file) {
    return isEncrypted(conv) ? (await this.client.encrypted.load()).files.url(conv, file) : this.url(conv, file.id);
  }

  // url resolves with the URL of a file, which needs no token.
  async url(conv, id) {
    const key = `${conv} ${id}`;
    const known = await this.urls.get(key)?.catch(() => null);
    if (known && known.expires - FRESH > this.date()) return known.url;
    const asked = this.#ask(conv, id);
    this.urls.set(key, asked);
    return (await asked).url;
  }

  async #ask(conv, id, repeats = 0) {
    const { connection } = this.client;
    const base = connection.places.at.url;
    const lost = () => { throw new Error(explain({ code: 'lost' })); };
    const answer = await transfer(`${base}/v1/conversations/${conv}/files/${id}?redirect=false`, {
      headers: { Authorization: `Bearer ${connection.token}` }, credentials: credentialsFor(connection.token),
    }).catch(lost);
    const seconds = [429, 503].includes(answer.status) ? Number(answer.headers.get('Retry-After')) : 0;
    if (seconds > 0 && repeats < (answer.status === 429 ? SHED_REPEATS : OUTAGE_REPEATS)) {
      await answer.body?.cancel();
      await new Promise((resolve) => { this.client.after(resolve, 1000 * seconds); });
      return connection.state === 'online' ? this.#ask(conv, id, repeats + 1) : lost();
    }
    if (answer.status === 503) throw new Error(t('Files are temporarily unavailable. Try again in a moment.'));
    if (answer.status === 404) {
      throw new Error(t('This file is no longer available. Ask the sender to share it again.'));
    }
    if (!answer.ok) throw new Error(explain(await answer.json().catch(() => ({}))));
    const { url, expires } = await answer.json().catch(lost);
    return { url: new URL(url, base).href, expires };
  }
}

function roundedSize(bytes) {
  const inUnitsOf = (unit) => Math.floor(10 * bytes / unit) / 10;
  if (bytes >= 2 ** 30) return t('{size} GB', { size: inUnitsOf(2 ** 30) });
  if (bytes >= 2 ** 20) return t('{size} MB', { size: inUnitsOf(2 ** 20) });
  return t('{size} KB', { size: inUnitsOf(2 ** 10) });
}
