// Loads that have failed, and are tried again on the next connection to the server.

/** @type {Set<() => unknown>} */
const waiting = new Set();

/**
 * Calls load once, after the next reconnect. It should do nothing if its result is no longer wanted.
 * @param {() => unknown} load
 */
export function retryOnReconnect(load) {
  waiting.add(load);
}

/** Tries all failed loads again. */
export function retryFailedLoads() {
  const loads = [...waiting];
  waiting.clear();
  for (const load of loads) load();
}
