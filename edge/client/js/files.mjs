// Files uploads files and finds their URLs, at the region that the client is connected to and with its current token.

import { reasonOf, throwIfAborted } from './abort.mjs';
import { RequestError } from './connection.mjs';
import { credentialsFor, isCookie } from './cookie.mjs';
import { locationPatches, patched } from './media/location.mjs';
import { FETCH_CHUNK, Upload } from './uploads.mjs';

/** @import { UploadOptions } from './index.d.ts' */

const URL_WITHIN = 30_000; // ms for the response with a file's URL
const RETRY_AFTER = 1000; // ms

/**
 * @typedef {object} Request
 * @property {string} method
 * @property {string} url the path and query
 * @property {Record<string, string>} [headers]
 * @property {Blob | Uint8Array} [body]
 * @property {AbortSignal} [signal]
 * @property {string} [credentials] "omit" overrides those of the token
 * @property {number} [patience] the ms to wait for the response
 */

/** @typedef {{status: number, header: (name: string) => string | null, text: string}} Answer */

export class Files {
  #client;
  #pause;

  /**
   * @param {any} client
   * @param {(ms: number) => Promise<void>} pause waits for a time, or until the client ends
   */
  constructor(client, pause) {
    this.#client = client;
    this.#pause = pause;
  }

  /**
   * @param {Blob} blob
   * @param {UploadOptions} [options]
   * @returns {Promise<{id: string}>}
   */
  async upload(blob, options = {}) {
    const { signal } = options;
    if (!isBlob(blob)) throw new TypeError('file: want a Blob or a File. For a URI, pass await (await fetch(uri)).blob()');
    throwIfAborted(signal);
    /** @type {(reason: unknown) => void} */
    let stop = () => {};
    /** @type {Promise<never>} */
    const stopped = new Promise((_, reject) => { stop = reject; });
    const abort = () => signal && stop(reasonOf(signal));
    signal?.addEventListener('abort', abort);
    this.#client.on('ended', stop);
    this.#client.connection.retrySoon();
    try {
      const { limits } = await Promise.race([stopped, this.#client.connected()]);
      if (limits.file_bytes && blob.size > limits.file_bytes) {
        throw errorOf('too_large', `file: ${blob.size} bytes: want at most ${limits.file_bytes}`);
      }
      return await this.#transfer(blob, options, stopped);
    } finally {
      signal?.removeEventListener('abort', abort);
      this.#client.off('ended', stop);
    }
  }

  /**
   * @param {Blob} blob
   * @param {UploadOptions} options
   * @param {Promise<never>} stopped cancels the transfer when it rejects
   * @returns {Promise<{id: string}>}
   */
  async #transfer(blob, { conv, name, onProgress, keepLocation }, stopped) {
    const patches = keepLocation ? [] : await Promise.race([stopped, locationPatches(blob)]);
    /** @type {Answer | undefined} */
    let latest;
    /** @type {any} */
    const upload = new Upload(name ? new File([blob], name, { type: blob.type }) : blob, /** @type {any} */ ({
      conv,
      chunk: FETCH_CHUNK,
      token: this.#client.connection.token, // #send adds the current one
      base: () => '',
      put: async (/** @type {Request} */ request) => {
        const offset = Number(request.headers?.['Upload-Offset']);
        const body = request.body && await patched(/** @type {Blob} */ (request.body), offset, patches);
        latest = await this.#send({ ...request, body });
        // Repeating is useless if the region stores no files, or the user isn't in the room.
        if (latest.status === 501 || (latest.status === 404 && request.method === 'POST')) latest.status = 400;
        return latest;
      },
      after: (/** @type {() => void} */ f, /** @type {number} */ ms) => this.#pause(ms).then(f),
      changed: () => onProgress?.(upload.sent),
    }));
    const onWelcome = () => upload.noteReconnect();
    this.#client.on('welcome', onWelcome);
    try {
      await Promise.race([upload.ended, stopped]);
      if (upload.state !== 'done') throw latest ? refusalOf(latest) : errorOf('bad_request', upload.problem);
      return { id: upload.id };
    } finally {
      this.#client.off('welcome', onWelcome);
      upload.cancel(); // unless it is done
    }
  }

  /**
   * @param {string} conv
   * @param {string} id
   * @param {{thumbnail?: boolean}} [options]
   * @returns {Promise<string>}
   */
  async url(conv, id, { thumbnail = false } = {}) {
    const path = `/v1/conversations/${encodeURIComponent(conv)}/files/${encodeURIComponent(id)}?redirect=false`;
    for (;;) {
      await this.#client.connected();
      const base = this.#client.connection.places.at.url;
      const answer = await this.#send({ method: 'GET', url: path }).catch(() => null);
      if (answer?.status === 200 && base === this.#client.connection.places.at.url) {
        const url = JSON.parse(answer.text).url + (thumbnail ? '/thumbnail' : '');
        return url.startsWith('/') ? new URL(base).origin + url : url;
      }
      if (answer && ![200, 429, 502, 503, 504].includes(answer.status)) throw refusalOf(answer);
      await this.#pause(Number(answer?.header('Retry-After')) * 1000 || RETRY_AFTER);
    }
  }

  /**
   * Sends a request once there is a connection. It rejects if the request is worth repeating: without a response, after
   * a change of region, and if the token has just expired.
   * @param {Request} request
   * @returns {Promise<Answer>}
   */
  async #send({ method, url, headers, body, signal, credentials, patience = URL_WITHIN }) {
    await this.#client.connected();
    throwIfAborted(signal);
    const { connection, env } = this.#client;
    const { token, places: { at } } = connection;
    const limit = new AbortController();
    let isStalled = false;
    const abort = () => limit.abort();
    const onWelcome = () => connection.places.at.url === at.url || abort();
    const timer = env.setTimeout(() => {
      isStalled = true;
      abort();
    }, patience);
    signal?.addEventListener('abort', abort);
    this.#client.on('welcome', onWelcome).on('ended', abort);
    const hasUploadToken = credentials === 'omit' && isCookie(token);
    try {
      const response = await env.fetch(at.url + url, {
        method,
        body,
        headers: hasUploadToken ? headers : { ...headers, Authorization: `Bearer ${token}` },
        credentials: credentials === 'omit' ? credentials : credentialsFor(token),
        signal: limit.signal,
      });
      const answer = {
        status: response.status,
        header: (/** @type {string} */ name) => response.headers.get(name),
        text: await response.text(),
      };
      // The connection gets a new token, or the client ends.
      if (answer.status === 401 && !hasUploadToken) throw refusalOf(answer);
      return answer;
    } catch (error) {
      throw isStalled ? Object.assign(new Error('no response'), { isStalled }) : error;
    } finally {
      env.clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
      this.#client.off('welcome', onWelcome).off('ended', abort);
    }
  }
}

/**
 * Reports whether something has content to upload. It may be a Blob of another window or library.
 * @param {any} file
 */
function isBlob(file) {
  return typeof file?.size === 'number' && typeof file.slice === 'function';
}

/**
 * @param {string} code
 * @param {string} message
 */
function errorOf(code, message) {
  return new RequestError({ code, message, retry_ms: undefined });
}

/** @param {Answer} answer a problem of the HTTP API, or whatever a proxy has sent instead */
function refusalOf({ status, text }) {
  try {
    const { code, detail, text_id, text_args } = JSON.parse(text);
    if (code) return new RequestError({ code, message: detail, retry_ms: undefined, text_id, text_args });
  } catch {
    // The status has to do.
  }
  return errorOf(status === 413 ? 'too_large' : 'internal', `status ${status}`);
}
