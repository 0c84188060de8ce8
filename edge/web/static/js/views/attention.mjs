// Whether the user is at this page. That decides what counts as read, and whether this or another device notifies.

import { isVisible } from '../shared/dom.mjs';

const ACTIVE_FOR = 600_000; // ms after the last input

/** Screen readers may only click, and dictation only causes input events. */
const INPUTS = ['keydown', 'input', 'pointerdown', 'click', 'wheel'];

let lastInputAt = -Infinity; // by the wall clock, which also runs while the device sleeps

/** Reports whether the page is on screen. */
export const isShown = () => document.visibilityState === 'visible';

/** Reports whether the user has used the page in the last ten minutes, even if it is hidden now. */
export const isActive = () => Date.now() - lastInputAt < ACTIVE_FOR;

/** Reports whether the server should notify the user's devices. */
export const isAway = () => !isShown() || !isActive();

/** Reports whether the user notices what appears in the page. */
export const isLooking = () => !isAway() && document.hasFocus();

/**
 * Reports whether the user notices what appears in an element, which a panel, search results or a call may cover.
 * @param {Element} el
 */
export const isLookingAt = (el) => isLooking() && isVisible(el);

/**
 * Follows the user's input. Opening the page and switching to it count, too.
 * @param {() => void} onReturn is called when the user is no longer away
 * @param {() => void} onLeave is called when the page is hidden, or the user has been inactive for too long
 * @param {AbortSignal} signal
 */
export function watchAttention(onReturn, onLeave, signal) {
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  const checkActivity = () => {
    timer = isActive() ? setTimeout(checkActivity, Math.min(ACTIVE_FOR, lastInputAt + ACTIVE_FOR - Date.now())) : undefined;
    if (!timer && isShown()) onLeave();
  };
  signal.addEventListener('abort', () => clearTimeout(timer));

  const noteInput = (wasAway = isAway()) => {
    if (!isShown()) return;
    lastInputAt = Date.now();
    timer ??= setTimeout(checkActivity, ACTIVE_FOR);
    if (wasAway) onReturn();
  };
  noteInput(false);

  const options = { signal, capture: true, passive: true };
  for (const type of INPUTS) window.addEventListener(type, () => noteInput(), options);
  window.addEventListener('pointermove', ({ movementX, movementY }) => {
    if (movementX || movementY) noteInput(); // not when messages scroll under a resting pointer
  }, options);
  window.addEventListener('focus', () => noteInput(), { signal });
  document.addEventListener('visibilitychange', () => (isShown() ? noteInput(true) : onLeave()), { signal });
}
