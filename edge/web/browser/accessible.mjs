// Checks for users of screen readers, keyboards and touch screens.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const AXE = readFileSync(new URL('node_modules/axe-core/axe.min.js', import.meta.url), 'utf8');

// check runs all rules of axe-core on the present page, and finds elements that are wider than their container.
export async function check(page, what, colorSchemes = ['light']) {
  if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(AXE);
  for (const colorScheme of colorSchemes) {
    await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
    const found = await page.evaluate(async () => {
      const { violations } = await window.axe.run(document, { resultTypes: ['violations'] });
      const wide = [document.documentElement, ...document.querySelectorAll('.scroller, .convs, .tab-panel, dialog')].filter((e) => e.scrollWidth > e.clientWidth);
      return [
        ...violations.flatMap((v) => v.nodes.map((n) => `${v.id}: ${n.html.slice(0, 160)} ${n.any.map((a) => a.message).join('; ').slice(0, 160)}`)),
        ...wide.map((e) => `wider than its place: ${e.localName} ${e.className}`),
      ];
    });
    assert.deepEqual(found, [], `${what}, ${colorScheme}`);
  }
}

// touch checks the size of touch targets: at least 44 px both ways, and 34 px for reactions.
export async function touch(page, what) {
  const small = await page.evaluate(() => [...document.querySelectorAll('button, a, input, textarea, [role=menuitem]')]
    .filter((e) => e.checkVisibility({ visibilityProperty: true }) && getComputedStyle(e).clipPath === 'none')
    .map((e) => (['checkbox', 'radio'].includes(e.type) ? e.labels[0] : e)) // a tap on the label toggles it
    .map((e) => [e.getAttribute('aria-label') || e.textContent, e.getBoundingClientRect(), e.matches('.chip') ? 33.5 : 43.5])
    .filter(([, box, least]) => Math.min(box.width, box.height) < least)
    .map(([name, box]) => `${name.slice(0, 30)}: ${box.width.toFixed()}x${box.height.toFixed()}`));
  assert.deepEqual([...new Set(small)], [], what);
}

// order presses Tab n times from the top, and returns the focused element of each step.
export async function order(page, n) {
  await page.evaluate(() => {
    // Where Tab goes on from is where the focus was last.
    document.body.tabIndex = -1;
    document.body.focus();
    document.body.removeAttribute('tabindex');
  });
  const out = [];
  for (let i = 0; i < n; i++) {
    await page.keyboard.press('Tab');
    out.push(await page.evaluate(() => {
      const e = document.activeElement;
      const visible = getComputedStyle(e).outlineStyle !== 'none' || e.matches('input, textarea');
      return `${visible ? '' : 'not visible: '}${(e.getAttribute('aria-label') || e.textContent || e.tagName).trim()}`;
    }));
  }
  return out;
}
