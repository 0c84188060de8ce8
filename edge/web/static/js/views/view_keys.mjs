// The list of keyboard shortcuts.

import { h } from '../shared/dom.mjs';
import { dialog } from './view_dialog.mjs';

const isMac = /Mac|iP/.test(navigator.platform);
const CTRL = isMac ? '⌘' : 'Ctrl+';

// isControl reports whether a key is pressed with ⌘ or Ctrl. On a Mac, Ctrl moves the caret.
export const isControl = (event) => (isMac ? event.metaKey : event.ctrlKey);

const KEYS = {
  Navigation: [
    [`${CTRL}K`, 'Find people, rooms, and messages'], ['Alt+↑ ↓', 'Previous or next conversation'],
    [`${CTRL}Shift+M`, 'Show activity'],
    ['Alt+Shift+↑ ↓', 'Previous or next unread conversation'], [`${CTRL}/`, 'Show keyboard shortcuts'],
  ],
  Calls: [[`${CTRL}Shift+Space`, 'Mute or unmute'], ['Esc', 'Ignore or minimize a call']],
  Composing: [
    ['Shift+Enter', 'New line'], [`${CTRL}Enter`, 'Send from inside a code block'], [`${CTRL}B, I, E`, 'Bold, italic, code'], ['↑', 'Edit your last message'], ['@', 'Mention someone'], [':', 'Insert emoji'], ['Esc', 'Back to conversations'],
  ],
  Messages: [
    ['↑ ↓', 'Previous or next message'], ['Enter', 'Open message actions'], ['R', 'Reply'], ['E', 'Edit message'],
    ['T', 'Open thread'], ['→', 'Move to links and reactions'],
  ],
};

export function shortcuts() {
  dialog('Keyboard shortcuts', ...Object.entries(KEYS).map(([where, keys]) => h('section', { 'aria-label': where }, h('h3', {}, where),
    h('dl', { class: 'facts' }, keys.map(([key, what]) => h('div', {}, h('dt', {}, key), h('dd', {}, what)))))));
}
