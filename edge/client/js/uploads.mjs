// Uploads: files on their way to the server, by version 1.0 of the tus protocol. An interrupted upload continues where the server
// has it.

import { throwIfAborted } from './abort.mjs';
import { base64Of } from './bytes.mjs';
import { credentialsFor, isCookie } from './cookie.mjs';

const CHUNK = 32 * 1024 * 1024; // bytes in one request
const PROXY_CHUNK = 1024 * 1024; // what nginx accepts by default
export const FETCH_CHUNK = 1024 * 1024; // fetch reports no progress within a request
const MIN_CHUNK = 16 * 1024; // what the server demands
const RETRY_FIRST = 1000; // ms
const RETRY_LONGEST = 30_000;
// A browser reports the bytes that it has buffered, not those that have arrived. So patience doubles after each stall.
const PATIENCE_FIRST = 60_000; // ms
const PATIENCE_LONGEST = 480_000;
// After the chat has reconnected, a request has this long to show progress. It doubles while interruptions gain
// nothing, as on a slow link to a proxy that passes on only whole requests.
const GRACE_FIRST = 10_000; // ms
const POOL_SIZE = 6; // the connections that a browser keeps to a host
const PROBE_WITHIN = 5000; // ms
const WAITING = 'Waiting for connection…';
const PART_TYPE = 'application/offset+octet-stream';
const TUS = { 'Tus-Resumable': '1.0.0' };

/** @type {Map<string, number>} The smaller size of requests, for each server whose proxy has refused one. */
const chunkLimits = new Map();
/** @type {Map<string, string>} The latest upload token for each "cookie:USER". It works without the cookie. */
const uploadTokens = new Map();

/**
 * Reports whether repeating a request of an upload can't change its status.
 * @param {number} status
 */
export const isFinalStatus = (status) => status < 500 && ![404, 409, 410, 423, 429].includes(status);

export class Upload {
  #chunk;
  #patience = PATIENCE_FIRST;
  #grace = GRACE_FIRST;
  #attempt = null; // the AbortController of the unanswered request
  #isPoolSuspect = false; // idle connections may be dead
  #usesSparePool = false; // requests omit the browser's credentials
  #unconfirmedFrom = -1; // the offset of the last part, until the server confirms it

  // file is a File. put({method, url, headers, body, signal, progress, credentials}) sends a request, and resolves with {status, header(name), text}.
  // It rejects without an answer. conv is the conversation that will get the file: that of a pinned room must not leave its zone.
  // content resolves with a Blob of the same size that is sent in place of the file.
  // encrypt(content) resolves with {file, identity}. The server then gets that file, with its name and type.
  // explain(method, status, message, {text_id, text_args}) returns the problem for a refusal.
  // chunk is the most bytes in one request. waiting is the problem while the server can't be reached.
  constructor(file, {
    content = file, encrypt, conv, base, token, put, after, changed, explain, waiting = WAITING, chunk = CHUNK,
  }) {
    Object.assign(this, { file, content, encrypt, conv, base, token, put, after, changed, explain, waiting });
    this.#chunk = chunk;
    this.name = file.name || 'file';
    this.type = file.type;
    this.size = file.size;
    this.state = 'sending'; // "sending", "waiting" (to go on), "failed" or "done"
    this.sent = 0; // bytes
    this.problem = ''; // why it waits or has failed
    this.id = null;
    this.known = true; // sent is what the server has
    this.aborted = new AbortController();
    this.ended = this.#run();
  }

  cancel() {
    this.aborted.abort();
    this.#attempt?.abort();
    if (this.id && this.state !== 'done') this.#put('DELETE').catch(() => {}); // else the server removes it later
  }

  /** Tells the upload that the chat has a new connection: the network works, but older connections may be dead. */
  noteReconnect() {
    this.#isPoolSuspect = true;
    const attempt = this.#attempt;
    if (!attempt) return;

    const { sent } = this;
    this.after(() => {
      if (this.#attempt !== attempt || this.sent !== sent) return;
      this.#grace *= 2;
      attempt.abort();
    }, this.#grace);
  }

  get #url() {
    return `${this.base()}/v1/files${this.id ? `/${this.id}` : ''}`;
  }

  async #run() {
    for (let wait = RETRY_FIRST; this.state !== 'done' && this.state !== 'failed';) {
      const before = this.sent;
      try {
        await this.#step();
        if (this.id && this.known && this.sent === (this.sealed?.file ?? this).size) this.state = 'done';
        wait = RETRY_FIRST;
      } catch (error) {
        if (this.aborted.signal.aborted) return;
        this.known = false;
        this.problem = error.message;
        this.state = error.isFinal ? 'failed' : 'waiting';
        this.changed();
        if (error.isFinal) return;
        if (this.sent > before) wait = RETRY_FIRST;
        await new Promise((resolve) => { this.after(resolve, error.wait ?? wait); });
        if (this.aborted.signal.aborted) return;
        wait = Math.min(2 * wait, RETRY_LONGEST);
        this.state = 'sending';
      }
      this.changed();
    }
  }

  // step creates the upload, asks how far it has come, or sends the next part.
  async #step() {
    this.file = await this.content;
    if (this.encrypt) this.sealed ??= await this.encrypt(this.file).catch((error) => { throw Object.assign(error, { isFinal: true }); });
    if (this.#isPoolSuspect) await this.#dropDeadConnections();
    throwIfAborted(this.aborted.signal);
    if (!this.id) {
      const { name, type, size } = this.sealed?.file ?? this;
      const said = { filename: name, ...(type && { filetype: type }), ...(this.conv && { conv: this.conv }) };
      const metadata = Object.entries(said).map(([key, value]) => `${key} ${base64Of(value)}`).join(',');
      const answer = await this.#request('POST', { 'Upload-Length': String(size), 'Upload-Metadata': metadata });
      this.id = answer.header('Location').split('/').at(-1);
      this.sent = 0;
    } else if (!this.known) {
      const answer = await this.#request('HEAD', {});
      this.sent = Number(answer.header('Upload-Offset'));
      // Nothing arrived. Browsers hide a proxy's refusal if it resets the connection or comes from another origin.
      if (this.sent === this.#unconfirmedFrom) this.#chunk = PROXY_CHUNK;
      else if (this.#unconfirmedFrom >= 0) this.#grace = GRACE_FIRST;
    } else {
      await this.#sendPart();
    }
    this.known = true;
    this.problem = '';
  }

  /**
   * Sends harmless requests until one gets any response. A browser reuses idle connections before it opens a new one.
   * With HTTP/1.1, each abandoned request closes one. With HTTP/2, a request makes the browser check its connection.
   * If none gets a response, the upload moves to the spare pool. If that fails too, the link may just be slow, so the
   * upload continues with its usual patience.
   */
  async #dropDeadConnections() {
    const { signal } = this.aborted;
    this.#usesSparePool = false;
    let isStalled = true;
    for (let i = 0; i < POOL_SIZE && isStalled && !signal.aborted; i++) {
      isStalled = await this.#put('HEAD', {}, { signal, patience: PROBE_WITHIN })
        .then(() => false, (error) => error.isStalled);
    }

    if (isStalled && !signal.aborted) this.#usesSparePool = await this.#probeSparePool();
    this.#isPoolSuspect = false;
  }

  /**
   * Reports whether the server accepts requests without the browser's credentials, which have their own connections.
   * They are the only way around an HTTP/2 connection whose send buffer is full: Chromium never checks that one.
   */
  async #probeSparePool() {
    if (isCookie(this.token) && !uploadTokens.has(this.token)) return false;

    const answer = await this.#put('HEAD', {}, {
      url: `${this.base()}/v1/files/${this.id ?? 'none'}`,
      credentials: 'omit',
      signal: this.aborted.signal,
      patience: 2 * PROBE_WITHIN, // includes the handshakes
    }).catch(() => null);
    return Boolean(answer?.header('Tus-Resumable')); // missing if a gateway demands its own cookie
  }

  /** Sends the next part. If a proxy refuses its size, the next step sends a smaller one. */
  async #sendPart() {
    const from = this.sent;
    const base = this.base();
    const size = Math.min(this.#chunk, chunkLimits.get(base) ?? CHUNK, this.#usesSparePool ? FETCH_CHUNK : CHUNK);
    const body = (this.sealed ?? this).file.slice(from, from + size, PART_TYPE); // React Native sends a Blob's own type
    const headers = { 'Upload-Offset': String(from), 'Content-Type': PART_TYPE };
    /** @param {number} bytes */
    const progress = (bytes) => {
      this.sent = Math.min(from + bytes, this.size);
      this.changed();
    };
    this.#unconfirmedFrom = from;
    try {
      const answer = await this.#request('PATCH', headers, { body, progress });
      this.sent = Number(answer.header('Upload-Offset'));
    } catch (error) {
      if (error.status !== 413 || body.size <= MIN_CHUNK) throw error;
      chunkLimits.set(base, body.size > PROXY_CHUNK ? PROXY_CHUNK : Math.max(MIN_CHUNK, Math.floor(body.size / 2)));
      this.sent = from;
    }
    this.#unconfirmedFrom = -1;
  }

  #put(method, headers, more) {
    const credentials = more?.credentials ?? (this.#usesSparePool ? 'omit' : credentialsFor(this.token));
    const token = credentials === 'omit' ? uploadTokens.get(this.token) ?? this.token : this.token;
    const all = { ...TUS, Authorization: `Bearer ${token}`, ...headers };
    return this.put({ method, url: this.#url, headers: all, credentials, ...more });
  }

  async #request(method, headers, more) {
    let answer;
    this.#attempt = new AbortController();
    try {
      answer = await this.#put(method, headers, { signal: this.#attempt.signal, patience: this.#patience, ...more });
    } catch ({ isStalled }) {
      if (isStalled) {
        this.#patience = Math.min(2 * this.#patience, PATIENCE_LONGEST);
        this.#isPoolSuspect = true;
      }
      throw new Error(this.waiting);
    } finally {
      this.#attempt = null;
    }
    const { status, text } = answer;
    const uploadToken = isCookie(this.token) && answer.header('Upload-Token');
    if (uploadToken) uploadTokens.set(this.token, uploadToken);
    if (status >= 200 && status < 300) return answer;

    if (status === 401 && this.#usesSparePool) { // an upload token has expired, but the cookie may work again
      this.#isPoolSuspect = true;
      throw new Error(this.waiting);
    }
    if (method !== 'POST' && (status === 404 || status === 410)) this.id = null; // the server has it no more: begin anew
    const { detail = '', text_id, text_args } = told(text);
    const error = new Error(this.explain?.(method, status, detail, { text_id, text_args }) ?? detail);
    error.status = status;
    error.isFinal = isFinalStatus(status);
    error.wait = Number(answer.header('Retry-After')) * 1000 || undefined;
    throw error;
  }
}

// told is the problem in an answer.
function told(text) {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}
