// The list of keyboard shortcuts.

import { h } from '../shared/dom.mjs';
import { direction } from '../shared/i18n.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { CTRL } from '../views/view_keys.mjs';

const KEYS = {
  Navigation: [
    [`${CTRL}K`, 'Find people, rooms, and messages'], ['Alt+↑ ↓', 'Previous or next conversation'],
    [`${CTRL}Shift+M`, 'Show activity'],
    ['Alt+Shift+↑ ↓', 'Previous or next unread conversation'], [`${CTRL}/`, 'Show keyboard shortcuts'],
  ],
  Calls: [[`${CTRL}Shift+Space`, 'Mute or unmute'], ['Esc', 'Ignore or minimize a call']],
  Composing: [
    ['Shift+Enter', 'New line'], [`${CTRL}Enter`, 'Send from inside a code block'],
    [`${CTRL}B, I, E`, 'Bold, italic, code'], [`${CTRL}Shift+X`, 'Strikethrough'], ['↑', 'Edit your last message'],
    ['Page Up, Page Down', 'Scroll the messages'],
    ['@', 'Mention someone'], ['#', 'Link to a room'], [':', 'Insert emoji'], ['Esc', 'Back to conversations'],
  ],
  Messages: [
    ['↑ ↓', 'Previous or next message'], ['Enter', 'Open message actions'], ['R', 'Reply'], ['E', 'Edit message'],
    ['T', 'Open thread'], [direction === 'rtl' ? '←' : '→', 'Move to links and reactions'],
  ],
};

export function shortcuts() {
  dialog('Keyboard shortcuts', ...Object.entries(KEYS).map(([where, keys]) => h('section', { 'aria-label': where }, h('h3', {}, where),
    h('dl', { class: 'facts' }, keys.map(([key, what]) => h('div', {}, h('dt', {}, h('kbd', {}, key)), h('dd', {}, what)))))));
}
