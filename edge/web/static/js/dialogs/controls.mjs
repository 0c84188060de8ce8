// The fields and buttons of forms.

import { h } from '../shared/dom.mjs';
import { t } from '../shared/i18n.mjs';
import { form } from '../views/view_dialog.mjs';

let fields = 0;

/**
 * Returns a button beside its explanation.
 * @param {string} label
 * @param {string} hint
 * @param {() => unknown} work
 * @param {string[]} classes
 * @returns {HTMLElement}
 */
export function actionRow(label, hint, work, ...classes) {
  const id = `field-${++fields}`;
  const el = form(label, work, h('p', { class: 'hint', id }, hint));
  el.querySelector('button').setAttribute('aria-describedby', id);
  el.classList.add('action-row', ...classes);
  return el;
}

/**
 * Returns a checkbox with an explanation.
 * @param {string} label
 * @param {string} hint
 * @param {boolean} on
 * @param {(isOn: boolean, input: HTMLInputElement) => unknown} changed
 */
export function toggle(label, hint, on, changed) {
  const id = `field-${++fields}`;
  const onchange = (/** @type {{target: HTMLInputElement}} */ { target }) => changed(target.checked, target);
  return h('div', { class: 'toggle' },
    h('input', { id, type: 'checkbox', checked: on, 'aria-describedby': `${id}-hint`, onchange }),
    h('label', { for: id }, label), h('p', { class: 'hint', id: `${id}-hint` }, hint));
}

/**
 * @param {string} tag
 * @param {string | (string | Node)[]} label
 * @param {string} hint
 * @param {object} props
 * @param {HTMLElement[]} children
 */
function labeled(tag, label, hint, props, ...children) {
  const id = `field-${++fields}`;
  const input = h(tag, { id, 'aria-describedby': `${id}-hint`, ...props }, children);
  const el = h('div', { class: 'field' },
    h('label', { for: id }, label), input, h('p', { class: 'hint', id: `${id}-hint` }, hint));
  return { input, el };
}

/**
 * Returns a text field with its label and explanation.
 * @param {string | (string | Node)[]} label
 * @param {string} hint
 * @param {object} props of the input
 */
export const field = (label, hint, props = {}) => (
  labeled('input', label, hint, { autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...props }));

/**
 * Returns a field with a list of options.
 * @param {string} label
 * @param {string} hint
 * @param {(string | number)[][]} options each is [value, label]
 */
export const select = (label, hint, options) => (
  labeled('select', label, hint, {}, ...options.map(([value, text]) => h('option', { value }, text))));

/**
 * Returns a click handler that runs f at the second click. The first asks for it, on screen and to screen readers.
 * @param {(button: HTMLButtonElement) => unknown} f
 * @returns {(event: {currentTarget: HTMLButtonElement}) => void}
 */
export function twice(f) {
  return ({ currentTarget: button }) => {
    if (button.dataset.asked) {
      f(button);
      return;
    }
    const [label, text] = [button.getAttribute('aria-label'), button.textContent];
    const what = label ?? text;
    button.dataset.asked = 'yes';
    button.textContent = t('Confirm');
    button.setAttribute('aria-label', t('Confirm: {label}', { label: what }));
    const told = h('span', { class: 'sr', role: 'alert' }, t('{label}: press again to confirm', { label: what }));
    button.after(told);
    button.addEventListener('blur', () => { // the user has gone on
      delete button.dataset.asked;
      button.textContent = text;
      if (label) button.setAttribute('aria-label', label);
      else button.removeAttribute('aria-label');
      told.remove();
    }, { once: true });
  };
}
