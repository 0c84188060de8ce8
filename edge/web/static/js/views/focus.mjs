// Keeps the keyboard's place among the messages when a redraw takes away the button that has the focus.

/**
 * Redraws a list of messages and the buttons around it. If that hides or removes the focused one, the list takes over.
 * @param {HTMLElement} scroller its parent holds the buttons
 * @param {() => void} redraw
 */
export function keepFocus(scroller, redraw) {
  const hadFocus = scroller.parentElement?.contains(document.activeElement);
  redraw();
  if (!hadFocus) return;

  const focused = document.activeElement;
  if (focused === document.body || focused?.closest('[hidden]')) scroller.focus({ preventScroll: true });
}
