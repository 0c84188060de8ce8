// A set of events, stored as ranges of sequence numbers. Unlike a cursor, it can have gaps.

/** @typedef {[number, number]} Range the first and the last sequence number */

export class Ranges {
  /** @type {Map<string, Range[]>} by origin: sorted, and no two of them touch */
  #ranges = new Map();

  /**
   * Adds the events of an origin from first to last.
   * @param {string} origin
   * @param {number} first
   * @param {number} [last]
   */
  add(origin, first, last = first) {
    if (last < first || this.endFrom(origin, first - 1) >= last) return;
    const all = this.#ranges.get(origin) ?? [];
    const touched = all.filter(([from, to]) => from <= last + 1 && to >= first - 1).flat();
    this.#ranges.set(origin, [
      ...all.filter(([, to]) => to < first - 1),
      [Math.min(first, ...touched), Math.max(last, ...touched)],
      ...all.filter(([from]) => from > last + 1),
    ]);
  }

  /** @param {{origin: string, seq: number}} event */
  has({ origin, seq }) {
    return this.endFrom(origin, seq - 1) >= seq;
  }

  /**
   * Returns how far the set continues after seq without a gap: seq itself if it lacks the next event.
   * @param {string} origin
   * @param {number} seq
   */
  endFrom(origin, seq) {
    const all = this.#ranges.get(origin) ?? [];
    let low = 0; // becomes the first range that ends after seq
    for (let high = all.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (all[middle][1] <= seq) low = middle + 1;
      else high = middle;
    }
    return low < all.length && all[low][0] <= seq + 1 ? all[low][1] : seq;
  }

  /**
   * Returns the ranges that a cursor doesn't cover, each as the arguments of `add`.
   * @param {Map<string, number>} cursor
   * @returns {[string, number, number][]}
   */
  beyond(cursor) {
    return [...this.#ranges].flatMap(([origin, all]) => all
      .filter(([, to]) => to > (cursor.get(origin) ?? 0))
      .map((range) => /** @type {[string, number, number]} */ ([origin, ...range])));
  }
}
