// The keys of shortcuts.

import { direction, tAs } from '../shared/i18n.mjs';

/** The arrow keys that go back and forth along a line of the interface. */
export const [BACK_KEY, FORWARD_KEY] = direction === 'rtl' ? ['ArrowRight', 'ArrowLeft'] : ['ArrowLeft', 'ArrowRight'];

const isMac = /Mac|iP/.test(navigator.platform);
export const CTRL = isMac ? '⌘' : `${tAs('key', 'Ctrl')}+`;
export const SHIFT = `${tAs('key', 'Shift')}+`;

// isControl reports whether a key is pressed with ⌘ or Ctrl. On a Mac, Ctrl moves the caret.
export const isControl = (event) => (isMac ? event.metaKey : event.ctrlKey);

/**
 * Returns the key of a shortcut, with letters in lowercase. A Latin letter counts wherever the layout puts it, as on
 * Dvorak. A letter of another script stands for the one that QWERTY has in its place.
 * @param {KeyboardEvent} event
 */
export function shortcutKey({ key = '', code }) { // autofill sends events without a key
  const isOtherScript = /^[\p{L}\p{M}]/u.test(key) && !/\p{Script=Latin}/u.test(key);
  if (isOtherScript && code.startsWith('Key')) return code.slice(-1).toLowerCase();
  if (code === 'Slash' && (isOtherScript || key === '.')) return '/'; // Russian and Hebrew have their period there
  return key.length === 1 ? key.toLowerCase() : key;
}
