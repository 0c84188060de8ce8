// Responses that take their time, on a fake clock.

import { setImmediate } from 'node:timers/promises';

/** Lets seconds go by on a FakeTime. Streams need the event loop in between. */
export async function passSeconds(time, seconds) {
  for (let i = 0; i < seconds; i++) {
    await setImmediate();
    await time.pass(1000);
  }
  await setImmediate();
}

/** Returns an object that gets a promise's value, or the name of its error. */
export function outcomeOf(promise) {
  const outcome = {};
  promise.then((value) => { outcome.value = value; }, ({ name }) => { outcome.error = name; });
  return outcome;
}

/** Stands in for a fetch that gets no answer. */
export const silence = (signal) => new Promise((_, reject) => {
  signal?.addEventListener('abort', () => reject(signal.reason));
});

/** Returns a script whose text arrives at a letter every 20 s. With stalls, its end never does. */
export function trickle(time, text, { signal, stalls = false }) {
  const letters = [...text];
  const pull = async (controller) => {
    if (letters.length === 0) return stalls ? silence(signal) : controller.close();
    await Promise.race([silence(signal), new Promise((resolve) => { time.env().setTimeout(resolve, 20_000); })]);
    return controller.enqueue(new TextEncoder().encode(letters.shift()));
  };
  return new Response(new ReadableStream({ pull }), { headers: { 'Content-Type': 'text/javascript' } });
}
