// Sync gathers the requests that follow a welcome into one `sync` frame, which costs the server much less. Each request
// keeps its own answer. Sync also keeps those answers, so that the next connection gets only the ones that differ.

const READS = new Set(['watch', 'threads', 'activity', 'pins', 'users', 'blocks']);

/** @typedef {{t: string, id: number}} Part */

/** @param {Part} frame */
const canBePart = (frame) => READS.has(frame.t) || (frame.t === 'notify' && Object.keys(frame).length === 2);

export class Sync {
  /** @type {Map<string, Part> | null} by type; null unless requests are being gathered */
  #parts = null;
  /** @type {Map<number, string>} the answer to each part of this connection as it arrived, or '' */
  #answers = new Map();
  /** @type {Map<string, string>} the answers to the latest complete `sync`, by digest */
  #kept = new Map();

  /** Starts to gather requests. */
  begin() {
    this.#parts = new Map();
  }

  /**
   * Gathers a request if it can, and reports whether it has.
   * @param {Part} frame
   */
  add(frame) {
    if (!this.#parts || this.#parts.has(frame.t) || !canBePart(frame)) return false;
    this.#parts.set(frame.t, frame);
    this.#answers.set(frame.id, '');
    return true;
  }

  /**
   * Stops gathering.
   * @returns {{frame: object, parts: Part[]} | null} the `sync` without its id, or null if nothing was gathered
   */
  end() {
    const parts = this.#parts;
    this.#parts = null;
    if (!parts?.size) return null;

    const known = this.#kept.size > 0 ? [...this.#kept.keys()] : undefined;
    return { frame: { t: 'sync', ...Object.fromEntries(parts), known }, parts: [...parts.values()] };
  }

  /**
   * Parses a frame from the server. In place of `unchanged`, it returns the answer that was kept.
   * @param {string} text
   * @returns {any}
   */
  parse(text) {
    const frame = JSON.parse(text);
    if (!this.#answers.has(frame.re)) return frame;

    const kept = frame.t === 'unchanged' ? this.#kept.get(frame.digest) : undefined;
    this.#answers.set(frame.re, kept ?? text);
    return kept ? { ...JSON.parse(kept), re: frame.re } : frame;
  }

  /**
   * Keeps the answers of this connection instead of the earlier ones.
   * @param {{re: number, digest: string}[]} digests
   */
  keep(digests) {
    this.#kept.clear();
    for (const { re, digest } of digests) {
      const text = this.#answers.get(re);
      if (text) this.#kept.set(digest, text);
    }
    this.#answers.clear();
  }

  /** Forgets the requests of a connection that has ended. */
  drop() {
    this.#parts = null;
    this.#answers.clear();
  }
}
