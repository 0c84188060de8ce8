// Keys that belong to an input method, such as the Enter that confirms a Japanese word.

/** The keyCode of a key that an input method has handled. */
const HANDLED = 229;

let hasComposed = false;

/** Reports whether the user has typed with an input method in this page. */
export const usesInputMethod = () => hasComposed;

/**
 * Keeps an input method's keys from all listeners in a window, so that no field has to check for them. Safari ends the
 * composition before it reports the key, so there only the keyCode tells.
 * @param {EventTarget} target
 */
export function shieldComposition(target) {
  target.addEventListener('keydown', (event) => {
    const { isComposing, keyCode, key } = /** @type {KeyboardEvent} */ (event);
    if (!isComposing && keyCode !== HANDLED) return;
    hasComposed = true;
    event.stopImmediatePropagation();
    if (key === 'Escape' && !isComposing) event.preventDefault(); // or it would close a dialog, or clear a search field
  }, { capture: true });
}
