// HTTP requests that take as long as their bytes keep arriving, and fail when they stop.

const PATIENCE = 30_000; // ms without a byte
const MAX_PERIODS = 4; // of patience, while other transfers use the link

let steps = 0; // grows whenever any transfer makes progress

/** Notices when a transfer has stalled. */
export class Watchdog {
  #patience;
  #onStall;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #timer;

  /**
   * @param {() => void} onStall
   * @param {number} patience in ms
   */
  constructor(onStall, patience = PATIENCE) {
    this.#onStall = onStall;
    this.#patience = patience;
  }

  /** Starts to wait for the next bytes. Transfers on one connection take turns, so others' progress buys some time. */
  wait(periods = MAX_PERIODS) {
    const before = steps;
    this.stop();
    this.#timer = setTimeout(() => {
      if (steps > before && periods > 1) this.wait(periods - 1);
      else this.#onStall();
    }, this.#patience);
  }

  /** Records that bytes have moved, and waits for more. */
  progress() {
    steps++;
    this.wait();
  }

  stop() {
    clearTimeout(this.#timer);
  }
}

/**
 * Like fetch, but the request, or reading its body, fails once nothing has arrived for `patience` ms.
 * @param {string | URL} url
 * @param {Omit<RequestInit, 'signal'> & {patience?: number}} [options]
 * @returns {Promise<Response>}
 */
export async function transfer(url, { patience, ...options } = {}) {
  const request = new AbortController();
  const watchdog = new Watchdog(() => request.abort(), patience);
  /** @type {<T>(arrival: Promise<T>) => Promise<T>} */
  const watch = async (arrival) => {
    watchdog.wait();
    const arrived = await arrival.finally(() => watchdog.stop());
    steps++;
    return arrived;
  };
  const response = await watch(fetch(url, { ...options, signal: request.signal }));
  if (!response.body || response.status === 204) return response; // browsers give a 204 an empty body
  const reader = response.body.getReader();
  const body = new ReadableStream({
    async pull(controller) {
      const { done, value } = await watch(reader.read());
      if (done) controller.close();
      else controller.enqueue(value);
    },
    cancel: (reason) => reader.cancel(reason),
  });
  return new Response(body, response);
}
