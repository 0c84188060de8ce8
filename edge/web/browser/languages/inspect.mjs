// Finds what is wrong with the text on a screen. These functions run in the page.

/**
 * Returns the texts that have ASCII letters, including those that only screen readers get.
 * @param {string} allowed a pattern for names and other words that aren't translated
 */
export function findEnglish(allowed) {
  const texts = [document.title];
  for (const el of document.querySelectorAll('body *:not(noscript, code, code *, kbd)')) {
    if (el.closest('.avatar, [lang=en], option[lang], [translate=no]')) continue; // initials, codes, and declared languages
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
    if (text.parentElement.matches(shortened)) continue;
    const cutter = cutterOf(text);
    if (cutter && !cutter.matches(shortened)) found.push(`${text.data} (by ${cutter.localName}.${cutter.className})`);
  }
  return found;
}

/**
 * Returns the texts whose characters don't follow each other from left to right, line by line. Each comes with the
 * order in which it appears.
 * @param {string} selector for elements that must read the same in every language
 */
export function findReordered(selector) {
  const charactersOf = (el) => {
    const characters = [];
    const walker = document.createTreeWalker(el, NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
      for (const { 0: character, index } of walker.currentNode.data.matchAll(/\S/gu)) {
        const range = new Range();
        range.setStart(walker.currentNode, index);
        range.setEnd(walker.currentNode, index + character.length);
        characters.push({ character, box: range.getBoundingClientRect() });
      }
    }
    return characters;
  };
  const byPosition = ({ box: a }, { box: b }) => (Math.abs(a.top - b.top) > a.height / 2 ? a.top - b.top : a.left - b.left);
  const join = (characters) => characters.map(({ character }) => character).join('');

  return [...document.querySelectorAll(selector)].filter((el) => el.checkVisibility()).flatMap((el) => {
    const written = charactersOf(el);
    const shown = join(written.toSorted(byPosition));
    return shown === join(written) ? [] : [`${join(written)} (as ${shown})`];
  });
}

/** Returns the right-to-left phrases that run left to right, because a `bdi` went by the name that begins them. */
export function findMisdirected() {
  const isRightToLeft = (text) => /^\P{L}*\p{Script=Arabic}/u.test(text.replace(/\u2068[^\u2069]*\u2069/g, ''));
  return [...document.querySelectorAll('bdi:dir(ltr):not([dir])')].map((el) => el.textContent).filter(isRightToLeft);
}

/**
 * Returns the words that are broken across lines.
 * @param {string} words a pattern for words that are short enough for any line
 */
export function findBroken(words) {
  const found = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const text = walker.currentNode;
    if (text.parentElement.closest('.sr')) continue;
    for (const { 0: word, index } of text.data.matchAll(new RegExp(words, 'g'))) {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) found.push(word);
    }
  }
  return found;
}

/** Skips to the end of the animations that have one. */
export function finishAnimations() {
  for (const animation of document.getAnimations()) {
    if (Number.isFinite(animation.effect.getComputedTiming().endTime)) animation.finish();
  }
}
