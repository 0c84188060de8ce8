// Chooses what one revocation keeps, within its limit.

import { MAX_KEEPS } from './records.mjs';

/** @import { SignedRecord } from './records.mjs' */

/**
 * A signed-out device whose approval is kept joins the revocation, or an accomplice could stay by posing as signed out.
 */
export class Keeps {
  /** @type {SignedRecord[]} the approvals that it would keep without a limit */
  #candidates = [];
  /** @type {Map<string, SignedRecord | undefined>} the approval through which each device would join */
  #joinedBy;
  /** @type {Set<SignedRecord>} */
  #kept = new Set();
  #space = MAX_KEEPS;

  /**
   * @param {string} revoked
   * @param {Map<string, SignedRecord[]>} bySigner the approvals that may be kept
   * @param {(device: string) => boolean} isSignedOut
   */
  constructor(revoked, bySigner, isSignedOut) {
    this.#joinedBy = new Map([[revoked, undefined]]);
    for (const signer of this.#joinedBy.keys()) { // also visits what the loop adds
      for (const approval of bySigner.get(signer) ?? []) {
        const { device } = approval;
        this.#candidates.push(approval);
        if (isSignedOut(device) && !this.#joinedBy.has(device)) this.#joinedBy.set(device, approval);
      }
    }
  }

  /** The approvals that are kept. */
  get approvals() {
    return this.#candidates.filter((approval) => this.#kept.has(approval));
  }

  /** The signed-out devices that join. */
  get also() {
    return this.approvals.filter((r) => this.#joinedBy.get(r.device) === r).map(({ device }) => device);
  }

  /**
   * Keeps the approvals that are wanted and fit.
   * @param {(approval: SignedRecord) => boolean} isWanted
   */
  keepApprovals(isWanted) {
    for (const approval of this.#candidates.filter(isWanted)) this.#keep(approval);
  }

  /** Keeps the other approvals that fit, the latest first. */
  keepRest() {
    for (const approval of this.#candidates.toReversed()) this.#keep(approval);
  }

  /** @param {SignedRecord} approval */
  #keep(approval) {
    if (this.#kept.has(approval)) return;
    const entries = this.#joinedBy.get(approval.device) === approval ? 0 : 1;
    if (this.#reserve(entries, [approval.by, approval.device])) this.#kept.add(approval);
  }

  /**
   * Returns the IDs from the devices' receipts that fit, the oldest first.
   * @param {SignedRecord[]} receipts all of the user's
   */
  keepAdditions(receipts) {
    return receipts.filter(({ by }) => this.#joinedBy.has(by)).sort((a, b) => a.ts - b.ts)
      .flatMap(({ by, ids }) => ids.filter((id) => id.length === by.length && this.#reserve(1, [by])));
  }

  /**
   * Makes some devices join if they have signed out, and takes further entries. It does nothing and returns false
   * unless all of that fits. Each device that joins takes two entries, and needs its approver to join.
   * @param {number} entries
   * @param {string[]} devices
   */
  #reserve(entries, devices) {
    const missing = [];
    const joining = new Set(devices);
    for (const device of joining) { // also visits what the loop adds
      const approval = this.#joinedBy.get(device);
      if (!approval || this.#kept.has(approval)) continue;
      missing.push(approval);
      joining.add(approval.by);
    }
    const needed = entries + 2 * missing.length;
    if (needed > this.#space) return false;
    this.#space -= needed;
    for (const approval of missing) this.#kept.add(approval);
    return true;
  }
}
