// What a user's records mean. The result doesn't depend on their order, and no further record brings a device back.

import { closure, compare, groupBy, MAX_KEEPS } from './records.mjs';

/** @import { SignedRecord } from './records.mjs' */

/** The devices of one user under one root key. */
export class Devices {
  #byType;
  #revokesByDevice;
  #receipts;
  /** @type {Devices | undefined} */
  #undisputed;

  /**
   * @param {string} root
   * @param {SignedRecord[]} records the user's
   */
  constructor(root, records) {
    this.root = root;
    this.#byType = groupBy(records.filter((r) => r.root === root).sort((a, b) => compare(a.id, b.id)), ({ t }) => t);
    this.#receipts = new Set(this.#all('receipt').flatMap(({ by, ids }) => ids.map((id) => `${by} ${id}`)));
    const approvals = this.#all('approve');

    /** The devices that were ever approved, even by a revoked one. */
    this.known = new Set(this.#chained(approvals).keys());
    /** Any known device can revoke, so two devices that revoke each other are both out. */
    this.revokes = this.#all('revoke').filter(({ by }) => this.known.has(by));
    this.#revokesByDevice = groupBy(this.revokes, ({ device }) => device);
    /** The approval of each device whose chain to the root stands. The device itself may be revoked. */
    this.valid = this.#chained(approvals.filter((record) => this.isKept(record)));
    this.active = [...this.valid.keys()].filter((device) => this.isActive(device)).sort();
    /** What each device says about itself. Of several requests, the lowest ID stands. */
    this.requests = new Map(this.#all('request').toReversed().map((record) => [record.by, record]));
    this.waiting = [...this.requests.keys()].filter((id) => !this.valid.has(id) && !this.isRevoked(id)).sort();

    /** The highest first. */
    this.generations = this.#all('generation').filter(({ by }) => this.known.has(by))
      .sort((a, b) => b.n - a.n || compare(b.id, a.id));
    /** The generations that no revoked device can open. */
    this.usable = this.generations.filter(
      ({ by, after }) => this.isActive(by) && this.revokes.every(({ id }) => after.includes(id)));
    /** The generation that senders use. */
    this.best = this.usable.at(0);
  }

  /** The same devices without the revocations by those that aren't active, which a thief may have signed. */
  get undisputed() {
    this.#undisputed ??= new Devices(
      this.root, [...this.#byType.values()].flat().filter(({ t, by }) => t !== 'revoke' || this.isActive(by)));
    return this.#undisputed;
  }

  /** @param {string} type */
  #all(type) {
    return this.#byType.get(type) ?? [];
  }

  /**
   * Returns the devices that approvals connect to the root, each with the first approval of a shortest chain.
   * @param {SignedRecord[]} approvals
   */
  #chained(approvals) {
    const chained = closure(approvals, ({ by }) => by, ({ device }) => [device], [this.root]);
    return new Map(chained.reverse().map((record) => [record.device, record]));
  }

  /** @param {string} device */
  revokesOf(device) {
    return this.#revokesByDevice.get(device) ?? [];
  }

  /** @param {string} device */
  isRevoked(device) {
    return this.#revokesByDevice.has(device);
  }

  /** @param {string} device */
  isActive(device) {
    return this.valid.has(device) && !this.isRevoked(device);
  }

  /**
   * Reports whether a record outlives each revocation of the device that signed it. The device chose what its receipts
   * name, so they never keep an approval.
   * @param {SignedRecord} record
   */
  isKept({ t, by, id }) {
    return this.revokesOf(by).every(({ keeps, receipts }) => {
      const index = keeps.indexOf(id);
      return index >= 0 && (t !== 'approve' || (index < keeps.length - receipts && !this.#receipts.has(`${by} ${id}`)));
    });
  }

  /**
   * Returns the fields of the revocations that remove a device. Each keeps the approvals of the devices that the user
   * was shown, and the additions to rooms that were announced. Such a device that is already revoked is revoked again,
   * because a thief may have signed the first revocation, and kept an approval that nobody has seen.
   * @param {string} first
   * @param {Set<string>} shown
   */
  revocations(first, shown) {
    const revocations = [];
    const devices = new Set([first]);
    for (const device of devices) { // also visits what the loop adds
      /** @param {string} type */
      const signed = (type) => this.#all(type).filter(({ by }) => by === device).sort((a, b) => a.ts - b.ts);
      const approvals = signed('approve').filter((r) => shown.has(r.device) && this.isKept(r)).slice(0, MAX_KEEPS);
      const announced = signed('receipt').flatMap(({ ids }) => ids).filter((id) => id.length === device.length);
      const keeps = [...approvals.map(({ id }) => id), ...announced].slice(0, MAX_KEEPS);
      revocations.push({ device, keeps, receipts: keeps.length - approvals.length });
      for (const approval of approvals) if (this.isRevoked(approval.device)) devices.add(approval.device);
    }
    return revocations;
  }
}
