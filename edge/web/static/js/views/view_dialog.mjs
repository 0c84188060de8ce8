// What all dialogs and their forms have in common, and the menu of a message.

import { h, icon, iconButton } from '../shared/dom.mjs';
import { direction, t } from '../shared/i18n.mjs';

// dialog shows a box above the page until it is closed, and gives the focus back then, unless what was chosen in it has
// put the focus elsewhere.
export function dialog(title, ...body) {
  return modal(h('dialog', { class: 'dialog', 'aria-label': title },
    h('div', { class: 'dialog-head' }, h('h2', { dir: 'auto' }, title),
      iconButton('close', t('Close'), (event) => event.target.closest('dialog').close())),
    ...body));
}

// modal shows a dialog element until it is closed, and then gives the focus back, unless it has been moved.
export function modal(el) {
  const back = document.activeElement;
  el.addEventListener('close', () => {
    const lost = document.activeElement === document.body || el.contains(document.activeElement);
    el.remove();
    if (lost && back?.isConnected) back.focus({ preventScroll: true });
  });
  // A click on the backdrop is one on the dialog itself, outside its content.
  el.addEventListener('click', (event) => { if (event.target === el) el.close(); });
  el.addEventListener('keydown', (event) => { // WebKit's search fields take Escape even with nothing to clear
    if (event.key !== 'Escape' || event.defaultPrevented || event.target.type !== 'search' || event.target.value) return;
    event.preventDefault();
    el.close();
  });
  document.body.append(el);
  el.showModal();
  return el;
}

/** @typedef {[icon: string, label: string, run: () => unknown, style?: string]} Entry its style is "danger" or "chosen" */

/**
 * Shows what can be done, beside an element or, on a phone, at the bottom.
 * @param {Element} beside
 * @param {object} content
 * @param {string} [content.name] what the menu is about
 * @param {[face: string | Node, label: string, run: () => unknown][]} [content.quick] the choices that stand in a row
 * @param {(Entry | false | null | undefined)[][]} content.groups
 * @param {Node} [content.details]
 * @param {() => void} [content.after] is called once it is closed
 */
export function menu(beside, { name = t('Message actions'), quick = [], groups, details, after = () => {} }) {
  const item = (className, label, run, ...face) => h('button', {
    type: 'button', role: 'menuitem', class: className, 'aria-label': label,
    onclick: () => {
      el.close();
      run();
    },
  }, face);
  const entry = ([symbol, label, run, style = '']) =>
    item(`entry ${style}`, style === 'chosen' ? t('{label}, selected', { label }) : label, run, icon(symbol), label);
  const el = h('dialog', { class: 'menu', 'aria-label': name, onkeydown: (event) => arrows(event, '[role=menuitem]', el) },
    h('div', { role: 'menu', 'aria-label': name },
      quick.length > 0 && h('div', { class: 'quick', role: 'group', 'aria-label': t('Quick reactions') },
        quick.map(([face, label, run]) => item('emoji', label, run, face))),
      groups.map((group) => group.some(Boolean) && h('div', { role: 'group' }, group.filter(Boolean).map(entry)))),
    details);
  modal(el);
  el.addEventListener('close', after);
  place(el, beside);
}

// place puts a menu below another element, or above it if there is no room.
export function place(el, beside) {
  const at = beside.getBoundingClientRect();
  const { width, height } = el.getBoundingClientRect();
  const top = at.bottom + 4 + height < innerHeight ? at.bottom + 4 : Math.max(8, at.top - height - 4);
  const left = direction === 'rtl' ? at.right - width : at.left;
  el.style.setProperty('--top', `${top}px`);
  el.style.setProperty('--left', `${Math.max(8, Math.min(left, innerWidth - width - 8))}px`);
}

// arrows move the focus among the parts of some elements that fit a selector.
export function arrows(event, selector, ...within) {
  const parts = [...new Set(within.flatMap((el) => [...el.querySelectorAll(selector)]))];
  const at = parts.indexOf(document.activeElement);
  const right = direction === 'rtl' ? -1 : 1;
  const to = {
    ArrowDown: at + 1, ArrowRight: at + right, ArrowUp: at - 1, ArrowLeft: at - right, Home: 0, End: parts.length - 1,
  }[event.key];
  if (to === undefined || !parts[to] || event.target.matches('input, textarea')) return;
  event.preventDefault();
  parts[to].focus();
}

// form runs work when submitted, shows what went wrong, and cannot be submitted twice at a time.
export function form(submit, work, ...fields) {
  const error = h('p', { class: 'problem', role: 'alert' });
  const button = h('button', { class: 'primary', type: 'submit' }, submit);
  let working = false; // a disabled button would lose the focus
  const busy = (on) => {
    working = on;
    button.setAttribute('aria-disabled', String(on));
  };
  return h('form', {
    onsubmit: async (event) => {
      event.preventDefault();
      if (working) return;
      error.textContent = '';
      busy(true);
      try {
        await work();
      } catch (failure) {
        error.textContent = failure.message;
      }
      busy(false);
    },
  }, ...fields, error, button);
}
