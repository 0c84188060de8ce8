// Finds what is wrong with the text on a screen. These functions run in the page.

/**
 * Returns the texts that have ASCII letters, including those that only screen readers get.
 * @param {string} allowed a pattern for names and other words that aren't translated
 */
export function findEnglish(allowed) {
  const texts = [document.title];
  for (const el of document.querySelectorAll('body *:not(noscript, code, code *, kbd)')) {
    if (el.closest('.avatar, [lang=en], option[lang]')) continue; // initials, and text that declares its language
    texts.push(...[...el.childNodes].filter((node) => node instanceof Text).map(({ data }) => data));
    texts.push(...['aria-label', 'title', 'placeholder', 'alt'].map((name) => el.getAttribute(name) ?? ''));
    for (const part of ['::before', '::after']) texts.push(...getComputedStyle(el, part).content.match(/".*"/) ?? []);
  }
  return [...new Set(texts)].filter((text) => /[a-z]/i.test(text.replace(new RegExp(allowed, 'g'), '')));
}

/**
 * Returns the visible texts that don't fit their element, or that reach beyond the window and can't be scrolled to.
 * @param {string} shortened a selector for elements that are meant to end in an ellipsis
 */
export function findCutOff(shortened) {
  /** Returns the element that hides a part of a text, if there is one. */
  const cutterOf = (text) => {
    const range = new Range();
    range.selectNode(text);
    const { left, right, top, bottom, width } = range.getBoundingClientRect();
    if (width === 0) return null;

    for (let el = text.parentElement; el; el = el.parentElement) {
      const { overflowX, overflowY, clipPath, position, display } = getComputedStyle(el);
      const box = el.getBoundingClientRect();
      const isForScreenReaders = clipPath !== 'none' || (box.width <= 1 && display !== 'contents');
      if (isForScreenReaders || (overflowX === 'auto' && el.matches('[role=tablist], pre'))) return null;

      const isTooWide = left < box.left - 1 || right > box.right + 1;
      const isTooHigh = top < box.top - 4 || bottom > box.bottom + 4;
      if (isTooWide && (overflowX !== 'visible' || el.matches('button, html'))) return el;
      if (isTooHigh && (overflowY === 'hidden' || el.matches('button'))) return el;
      if (overflowY === 'auto' || position === 'fixed') return null;
    }
    return null;
  };

  const found = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const text = walker.currentNode;
    if (!/\p{L}/u.test(text.data) || !text.parentElement.checkVisibility({ visibilityProperty: true })) continue;
    const cutter = cutterOf(text);
    if (cutter && !cutter.matches(shortened)) found.push(`${text.data} (by ${cutter.localName}.${cutter.className})`);
  }
  return found;
}

/** Skips to the end of the animations that have one. */
export function finishAnimations() {
  for (const animation of document.getAnimations()) {
    if (Number.isFinite(animation.effect.getComputedTiming().endTime)) animation.finish();
  }
}
