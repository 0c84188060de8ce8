// What a user's records mean. The result doesn't depend on their order, and no further record brings a device back.

import { Keeps } from './keeps.mjs';
import { closure, compare, groupBy } from './records.mjs';

/** @import { SignedRecord } from './records.mjs' */

/** The devices of one user under one root key. */
export class Devices {
  #byType;
  /** @type {Map<string, SignedRecord[]>} */
  #revokesByDevice = new Map();
  #signedOut;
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
    for (const revoke of this.revokes) {
      for (const id of [revoke.device, ...revoke.also]) this.#revokesByDevice.set(id, [...this.revokesOf(id), revoke]);
    }
    this.#signedOut = new Set(this.#all('retire').map(({ by }) => by));
    /** The approval of each device whose chain to the root stands. The device itself may be revoked. */
    this.valid = this.#chained(approvals.filter((record) => this.isKept(record)));
    this.active = [...this.valid.keys()].filter((device) => this.isActive(device)).sort();
    /** The active devices that haven't signed out. New generations are for them. */
    this.present = this.active.filter((device) => !this.isSignedOut(device));
    /** What each device says about itself. Of several requests, the lowest ID stands. */
    this.requests = new Map(this.#all('request').toReversed().map((record) => [record.by, record]));
    this.waiting = [...this.requests.keys()]
      .filter((id) => !this.valid.has(id) && !this.isRevoked(id) && !this.isSignedOut(id)).sort();

    /** The highest first. */
    this.generations = this.#all('generation').filter(({ by }) => this.known.has(by))
      .sort((a, b) => b.n - a.n || compare(b.id, a.id));
    /** The generations that no revoked device can open. */
    this.usable = this.generations.filter(
      ({ by, after }) => this.isActive(by) && this.revokes.every(({ id }) => after.includes(id)));
    /** The generation that senders use. */
    this.best = this.usable.at(0);
    /** An erasure keeps approvals, which are otherwise uploaded with a generation. */
    this.isErased = this.known.size > 0 && this.generations.length === 0;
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
   * Reports whether a device says that it has deleted its keys. A thief can say so too, so it keeps its authority.
   * @param {string} device
   */
  isSignedOut(device) {
    return this.#signedOut.has(device);
  }

  /**
   * Reports whether a device has signed out, and no revocation has singled it out. It may have been revoked along with
   * its approver. A thief who wants to hide a revocation names a made-up device in it, or lets it cover its own signer.
   * @param {string} device
   */
  isOnlySignedOut(device) {
    return this.isSignedOut(device) && !this.revokesOf(device).some((revoke) => revoke.device === device
      || !this.valid.has(revoke.device) || this.revokesOf(revoke.by).includes(revoke));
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
   * Returns the fields of the revocations that remove a device, and the devices approved through it that stay. Each
   * keeps the approvals of the devices that the user was shown, and the additions to rooms that were announced. Such a
   * device that is already revoked is revoked again, because a thief may have signed the first revocation, and kept an
   * approval that nobody has seen.
   * @param {string} first
   * @param {Set<string>} shown
   * @param {string} own the device that signs them
   */
  planRevocation(first, shown, own) {
    const toOwn = new Set();
    for (let r = this.valid.get(own); r && !toOwn.has(r); r = this.valid.get(r.by)) toOwn.add(r);
    const approvals = this.#all('approve').filter((r) => shown.has(r.device) && this.isKept(r));
    const bySigner = groupBy(approvals.sort((a, b) => a.ts - b.ts), ({ by }) => by);
    const revocations = [];
    const devices = new Set([first]);
    for (const device of devices) { // also visits what the loop adds
      const keeps = new Keeps(device, bySigner, (id) => this.isOnlySignedOut(id));
      // If not everything fits, the oldest signed-out devices that lead to nothing are left out first.
      keeps.keepApprovals((approval) => toOwn.has(approval));
      keeps.keepApprovals((approval) => !this.isOnlySignedOut(approval.device));
      const additions = keeps.keepAdditions(this.#all('receipt'));
      keeps.keepRest();
      const { also, approvals: kept } = keeps;
      const ids = [...kept.map(({ id }) => id), ...additions];
      revocations.push({ device, also, keeps: ids, receipts: additions.length });
      for (const { device: id } of kept) if (this.isRevoked(id) && !also.includes(id)) devices.add(id);
    }
    const leaving = new Map(revocations.flatMap((r) => [r.device, ...r.also].map((id) => [id, r.keeps])));
    const standing = approvals.filter(({ by, id }) => leaving.get(by)?.includes(id) ?? true);
    const through = closure(standing, ({ by }) => by, ({ device }) => [device], [first]).map(({ device }) => device);
    return { revocations, stays: this.present.filter((id) => through.includes(id) && !leaving.has(id)) };
  }
}
