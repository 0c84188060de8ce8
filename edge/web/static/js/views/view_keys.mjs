// The modifier key of shortcuts.

const isMac = /Mac|iP/.test(navigator.platform);
export const CTRL = isMac ? '⌘' : 'Ctrl+';

// isControl reports whether a key is pressed with ⌘ or Ctrl. On a Mac, Ctrl moves the caret.
export const isControl = (event) => (isMac ? event.metaKey : event.ctrlKey);
