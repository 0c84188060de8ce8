// The dialog that asks before a command is sent, and the report of its result.

import { h } from '../shared/dom.mjs';
import { form } from '../views/view_dialog.mjs';
import { field } from '../dialogs/controls.mjs';
import { dialog } from './english.mjs';
import { button } from './parts.mjs';

/** @import { Admin } from './api.mjs' */
/** @import { Content } from './parts.mjs' */

/**
 * @typedef {object} Question
 * @property {string} title
 * @property {Content[]} body a string becomes a paragraph
 * @property {string} label of the button that confirms
 * @property {boolean} [isDestructive]
 * @property {string} [typed] what the administrator must type first
 * @property {() => Promise<Result>} run a failure is shown in the dialog, which stays open for another try
 */

/**
 * @typedef {object} Result
 * @property {string} [message] says that the command has succeeded
 * @property {{region: string, why: string}[]} [pending] the regions that haven't applied it
 * @property {Question} [next] the dialog that follows
 */

/** @param {string} text */
const simplify = (text) => text.normalize('NFKC').replace(/\s+/g, ' ').trim().toLowerCase();

/**
 * Asks a question. The focus starts on the first field or on Cancel, so that a stray Enter changes nothing.
 * @param {Admin} admin
 * @param {Question} question
 */
export function confirm(admin, { title, body, label, isDestructive = false, typed = '', run }) {
  const name = field(['Enter “', h('bdi', {}, typed), '” to confirm'], '', { dir: 'auto' });
  const progress = h('p', { class: 'hint', role: 'status' });
  const cancel = button('Cancel', () => box.close());
  const submit = async () => {
    if (simplify(name.input.value) !== simplify(typed)) throw new Error('The name doesn’t match. Check the spelling.');
    progress.textContent = 'Working… This continues if you close the dialog.';
    cancel.textContent = 'Close';
    try {
      const result = await run();
      const wasOpen = box.open;
      box.close();
      if (!result.next) report(admin, result);
      else if (wasOpen) confirm(admin, result.next);
    } catch (error) {
      if (box.open) throw error;
      admin.notify(/** @type {Error} */ (error).message);
    } finally {
      progress.textContent = '';
      cancel.textContent = 'Cancel';
    }
  };
  const parts = body.map((part) => (part && typeof part === 'string' ? h('p', {}, part) : part));
  const el = form(label, submit, ...parts, typed && name.el, progress);
  el.append(h('div', { class: `buttons${isDestructive ? ' destructive' : ''}` }, cancel, el.lastElementChild));
  const box = dialog(title, el);
  box.classList.add('question');
  (box.querySelector('select, input:not([type=checkbox])') ?? cancel).focus();
}

/**
 * Says that a command has succeeded. If some regions haven't applied it, a dialog names them.
 * @param {Admin} admin
 * @param {Result} result
 */
function report(admin, { message = '', pending = [] }) {
  if (pending.length === 0) {
    admin.notify(message);
    return;
  }
  const box = dialog('Not applied everywhere yet',
    h('p', {}, message, ' These regions don’t have the change yet:'),
    h('ul', { class: 'banner' }, pending.map(({ region, why }) => h('li', {}, h('strong', {}, region), `: ${why}`))),
    button('OK', () => box.close(), 'primary'));
  box.classList.add('question');
}
