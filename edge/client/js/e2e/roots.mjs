// Which of a user's root keys is current. Anyone with the user's token can upload one, with any number.

import { compare, groupBy } from './records.mjs';

/** @import { SignedRecord } from './records.mjs' */

/** The highest number at which a set that has lost its earlier roots can begin. */
const MAX_FIRST = 1000;

/**
 * Returns one record for each of a user's root keys, by number and then key.
 * @param {SignedRecord[]} records
 */
export function rootsOf(records) {
  const all = records.filter(({ t }) => t === 'root').sort((a, b) => compare(a.id, b.id));
  return [...groupBy(all, ({ root }) => root).values()].map(([first]) => first)
    .sort((a, b) => a.n - b.n || compare(a.root, b.root));
}

/**
 * Returns the roots that follow from the lowest without a gap, so that there is always a next number. The last is
 * current.
 * @param {SignedRecord[]} roots from `rootsOf`
 */
export function countedOf(roots) {
  if (roots.length === 0 || roots[0].n > MAX_FIRST) return [];
  const byNumber = groupBy(roots, ({ n }) => String(n));
  const counted = [];
  for (let level = byNumber.get(String(roots[0].n)) ?? []; level.length > 0;) {
    counted.push(...level);
    const isOpen = level.some(({ strict }) => !strict);
    const keys = new Set(level.map(({ root }) => root));
    const next = byNumber.get(String(level[0].n + 1)) ?? [];
    level = next.filter(({ after }) => isOpen || after.some((key) => keys.has(key)));
  }
  return counted;
}

/**
 * Reports whether a root may have been meant to replace another.
 * @param {SignedRecord} record
 * @param {SignedRecord} other
 */
export const replaces = ({ root, n, after }, other) => (
  root !== other.root && (n >= other.n || after.includes(other.root)));

/**
 * Returns the fields that make a new root current. `strict` keeps it from closing the gap below a planted one.
 * @param {SignedRecord[]} roots from `rootsOf`
 */
export function nextRoot(roots) {
  const counted = countedOf(roots);
  const current = counted.at(-1);
  return { n: 1 + (current?.n ?? 0), after: current ? [current.root] : [], strict: counted.length < roots.length };
}
