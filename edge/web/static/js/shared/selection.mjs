// Keeps text selected while the element around it is drawn again.

/** @typedef {[node: Node, offset: number]} Point */

/** Asking the browser for each element would force a layout each time. */
let hasSelection = false;
globalThis.document?.addEventListener('selectionchange', () => { hasSelection = getSelection()?.type === 'Range'; });

/** @type {(node: Node) => Text[]} */
const textsIn = (node) => (node instanceof Text ? [node] : [...node.childNodes].flatMap(textsIn));

/**
 * Records the selection, if it starts or ends in an element.
 * @param {Element} old
 * @returns {((el: Element) => void) | null} selects the same text once another element has taken its place
 */
export function saveSelection(old) {
  const selection = hasSelection ? getSelection() : null;
  if (!selection?.anchorNode || !selection.focusNode) return null;
  if (!old.contains(selection.anchorNode) && !old.contains(selection.focusNode)) return null;

  const anchor = savePoint(old, [selection.anchorNode, selection.anchorOffset]);
  const focus = savePoint(old, [selection.focusNode, selection.focusOffset]);
  return (el) => selection.setBaseAndExtent(...anchor(el), ...focus(el));
}

/**
 * Returns a function that finds a point again: in the same text, or else after the last earlier text that remains.
 * @param {Element} old
 * @param {Point} point
 * @returns {(el: Element) => Point}
 */
function savePoint(old, [node, offset]) {
  if (!old.contains(node)) return () => [node, offset];

  const at = new Range();
  at.setStart(node, offset);
  const earlier = textsIn(old).filter((text) => at.comparePoint(text, 0) <= 0);
  return (el) => {
    const texts = textsIn(el);
    for (const text of earlier.toReversed()) {
      const isSame = (/** @type {Text} */ { data }) => data === text.data;
      const twin = texts.filter(isSame)[earlier.filter(isSame).indexOf(text)];
      if (twin) return [twin, text === node ? offset : twin.length];
    }
    return [el, 0];
  };
}
