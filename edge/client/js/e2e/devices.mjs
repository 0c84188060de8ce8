// What a user's records mean. The result doesn't depend on their order, and no further record brings a device back.

import { closure, compare, groupBy, MAX_KEEPS } from './records.mjs';

/** @import { SignedRecord } from './records.mjs' */

/**
 * Returns one record for each of a user's root keys. The last is current.
 * @param {SignedRecord[]} records
 */
export function rootsOf(records) {
  const all = records.filter(({ t }) => t === 'root').sort((a, b) => compare(a.id, b.id));
  return [...groupBy(all, ({ root }) => root).values()].map(([first]) => first)
    .sort((a, b) => a.n - b.n || compare(a.root, b.root));
}

/** The devices of one user under one root key. */
export class Devices {
  #byType;
  #revokesByDevice;

  /**
   * @param {string} root
   * @param {SignedRecord[]} records the user's
   */
  constructor(root, records) {
    this.root = root;
    this.#byType = groupBy(records.filter((r) => r.root === root).sort((a, b) => compare(a.id, b.id)), ({ t }) => t);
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
    /** The generation that senders use: no revoked device can open it. */
    this.best = this.generations.find(
      ({ by, after }) => this.isActive(by) && this.revokes.every(({ id }) => after.includes(id)));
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
   * Reports whether a record outlives each revocation of the device that signed it.
   * @param {SignedRecord} record
   */
  isKept({ by, id }) {
    return this.revokesOf(by).every(({ keeps }) => keeps.includes(id));
  }

  /**
   * Returns what a revocation keeps: the device's approvals, and the additions to rooms that it announced.
   * @param {string} device
   */
  keepsOf(device) {
    /** @param {string} type */
    const signed = (type) => this.#all(type).filter(({ by }) => by === device).sort((a, b) => a.ts - b.ts);
    const ids = [...signed('approve').map(({ id }) => id), ...signed('receipt').flatMap((receipt) => receipt.ids)];
    return ids.filter((id) => id.length === device.length).slice(0, MAX_KEEPS);
  }
}
