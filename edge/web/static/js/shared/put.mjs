// Requests that tell how far they have come, which fetch does not.

import { Watchdog } from './transfer.mjs';

const stalled = () => Object.assign(new Error('no progress'), { isStalled: true });

// put resolves with {status, header(name), text}, and rejects without an answer. credentials are as for fetch.
// After patience ms without progress, it rejects with an error that has isStalled.
export function put({ method, url, headers, body, signal, progress, credentials, patience }) {
  if (credentials === 'omit') return putWithFetch(url, { method, headers, body, credentials }, signal, patience);
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    request.open(method, url);
    request.withCredentials = credentials === 'include';
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
    const watchdog = new Watchdog(() => {
      reject(stalled());
      request.abort();
    }, patience);
    request.upload.onprogress = ({ loaded }) => {
      watchdog.progress();
      progress?.(loaded);
    };
    request.onloadend = () => watchdog.stop();
    request.onload = () => resolve({ status: request.status, header: (name) => request.getResponseHeader(name), text: request.responseText });
    request.onerror = request.onabort = () => reject(new Error('no answer'));
    signal?.addEventListener('abort', () => request.abort());
    watchdog.wait();
    request.send(body ?? null);
  });
}

/** Like put, but without progress. XMLHttpRequest can't omit the credentials for the page's own origin. */
async function putWithFetch(url, options, signal, patience) {
  const request = new AbortController();
  const watchdog = new Watchdog(() => request.abort(stalled()), patience);
  signal?.addEventListener('abort', () => request.abort());
  watchdog.wait();
  try {
    const response = await fetch(url, { ...options, signal: request.signal });
    return { status: response.status, header: (name) => response.headers.get(name), text: await response.text() };
  } finally {
    watchdog.stop();
  }
}
