// VirtualList: a list of any length in a scroller. Only the rows near the view are in the page. Padding takes the place of the
// others, with the height that each had when it was last in the page, or an estimate.
//
// Estimates are corrected when rows are drawn. The caller then adjusts the scroll position, so that visible rows do not move.

const ESTIMATED_HEIGHT = 44; // px of a row that was never in the page
const MARGIN = 1200; // px of rows that are drawn above the view, and below it
const MIN_MARGIN = 800; // px of rows that must remain there; then more rows are drawn: few at a time, so that no frame takes long

export class VirtualList {
  // rows (dom.mjs) draws into list, an element of scroller.
  constructor(scroller, list, rows) {
    Object.assign(this, { scroller, list, rows });
    this.clear();
  }

  // clear removes all rows.
  clear() {
    this.rows.update([]);
    this.items = [];
    this.heights = new Map(); // key -> px
    this.from = 0; // index of the first item that is in the page
    this.to = 0; // the one after the last
    this.above = 0; // px of padding for the items before
    this.below = 0;
  }

  // show draws the items around the one with the index at, which becomes the first in view. The default is the item at the
  // present scroll position. Infinity shows the end.
  show(items, at = null) {
    this.#measure();
    const isScrolling = items === this.items;
    this.items = items;
    const height = (i) => this.heights.get(items[i].key) ?? ESTIMATED_HEIGHT;
    let from = Math.min(at ?? this.#indexAtTop(height), items.length);
    let to = from;
    const view = this.scroller.clientHeight;
    for (let px = at === Infinity ? -view : 0; from > 0 && px < MARGIN; from--) px += height(from - 1);
    for (let px = -view; to < items.length && px < MARGIN; to++) px += height(to);
    const focused = this.list.contains(document.activeElement);
    this.rows.update(items.slice(from, to), isScrolling);
    if (focused && !this.list.contains(document.activeElement)) this.scroller.focus({ preventScroll: true }); // its row is gone
    this.from = from;
    this.to = to;
    let above = 0;
    let below = 0;
    for (let i = 0; i < from; i++) above += height(i);
    for (let i = to; i < items.length; i++) below += height(i);
    this.list.style.paddingTop = `${above}px`;
    this.list.style.paddingBottom = `${below}px`;
    this.above = above;
    this.below = below;
  }

  // needsRows reports whether the view is close to rows that are not drawn.
  get needsRows() {
    const { scrollTop, clientHeight } = this.scroller;
    const top = scrollTop - this.list.offsetTop - this.above;
    const bottom = this.list.offsetHeight - this.above - this.below - top - clientHeight;
    return (this.from > 0 && top < MIN_MARGIN) || (this.to < this.items.length && bottom < MIN_MARGIN);
  }

  // indexAtTop returns the index of the item at the top of the view.
  #indexAtTop(height) {
    let px = this.scroller.scrollTop - this.list.offsetTop;
    let i = 0;
    while (i < this.items.length && px > 0) px -= height(i++);
    return Math.max(0, i - 1);
  }

  // measure records the heights of the rows in the page.
  #measure() {
    const nodes = [...this.list.children];
    const tops = nodes.map((node) => node.getBoundingClientRect().top);
    tops.push(this.list.getBoundingClientRect().bottom - this.below);
    nodes.forEach((node, i) => this.heights.set(this.items[this.from + i].key, tops[i + 1] - tops[i]));
  }
}
