// Menus follow the direction of the interface.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { useLanguage } from '../static/js/shared/i18n.mjs';
import { arrows, place } from '../static/js/views/view_dialog.mjs';

for (const [language, direction, next, previous, left] of [
  ['en', 'ltr', 'ArrowRight', 'ArrowLeft', '500px'],
  ['ar', 'rtl', 'ArrowLeft', 'ArrowRight', '230px'],
]) {
  test(`${next} moves to the next item in ${direction}`, () => {
    useLanguage({ language, direction });
    const items = [0, 1, 2].map((i) => ({ focus: () => { page.activeElement = items[i]; } }));
    const page = { activeElement: items[1] };
    Object.assign(globalThis, { document: page });
    const press = (/** @type {string} */ key) => {
      arrows({ key, target: { matches: () => false }, preventDefault() {} }, '*', { querySelectorAll: () => items });
      return items.indexOf(page.activeElement);
    };
    assert.deepEqual([next, previous, 'ArrowUp', 'ArrowDown'].map(press), [2, 1, 0, 1]);
  });

  test(`a menu begins where its button does in ${direction}`, () => {
    useLanguage({ language, direction });
    Object.assign(globalThis, { innerWidth: 1000, innerHeight: 800 });
    const style = new Map();
    const menu = {
      getBoundingClientRect: () => ({ width: 300, height: 200 }),
      style: { setProperty: style.set.bind(style) },
    };
    place(menu, { getBoundingClientRect: () => ({ left: 500, right: 530, top: 10, bottom: 40 }) });
    assert.equal(style.get('--left'), left);
  });
}
