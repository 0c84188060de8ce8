// The list of keyboard shortcuts.

import { h } from '../shared/dom.mjs';
import { direction, t, tAs } from '../shared/i18n.mjs';
import { dialog } from '../views/view_dialog.mjs';
import { CTRL, SHIFT } from '../views/view_keys.mjs';

const ENTER = tAs('key', 'Enter');

/** @type {[string, string[][]][]} */
const KEYS = [
  [t('Navigation'), [
    [`${CTRL}K`, t('Find people, rooms, and messages')], ['Alt+↑ ↓', t('Previous or next conversation')],
    [`${CTRL}${SHIFT}M`, t('Show activity')],
    [`Alt+${SHIFT}↑ ↓`, t('Previous or next unread conversation')], [`${CTRL}/`, t('Show keyboard shortcuts')],
  ]],
  [t('Calls'), [
    [`${CTRL}${SHIFT}${tAs('key', 'Space')}`, t('Mute or unmute')], ['Esc', t('Ignore or minimize a call')],
  ]],
  [t('Composing'), [
    [`${SHIFT}${ENTER}`, t('New line')], [`${CTRL}${ENTER}`, t('Send from inside a code block')],
    [`${CTRL}B, I, E`, t('Bold, italic, code')], [`${CTRL}${SHIFT}X`, t('Strikethrough')],
    ['↑', t('Edit your last message')], [tAs('key', 'Page Up, Page Down'), t('Scroll the messages')],
    ['@', t('Mention someone')], ['#', t('Link to a room')], [':', t('Insert emoji')],
    ['Esc', t('Back to conversations')],
  ]],
  [t('Messages'), [
    ['↑ ↓', t('Previous or next message')], [ENTER, t('Open message actions')], ['R', t('Reply')],
    ['E', t('Edit message')], ['T', t('Open thread')],
    [direction === 'rtl' ? '←' : '→', t('Move to links and reactions')],
  ]],
];

export function shortcuts() {
  dialog(t('Keyboard shortcuts'), ...KEYS.map(([where, keys]) => h('section', { 'aria-label': where },
    h('h3', {}, where),
    h('dl', { class: 'facts' },
      keys.map(([key, what]) => h('div', {}, h('dt', {}, h('kbd', {}, key)), h('dd', {}, what)))))));
}
