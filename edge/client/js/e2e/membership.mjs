// What a room's records mean. Every member traces back to the creator, so the server can't add one.

import { uuid } from '../uuid.mjs';
import { closure, compare, groupBy, MAX_KEEPS } from './records.mjs';

/** @import { Devices } from './devices.mjs' */
/** @import { Member, SignedRecord } from './records.mjs' */

/** @typedef {Member & {via: SignedRecord}} Admitted A member, with the record that lets them in. */

/**
 * @typedef {object} Shown What the user has seen of a room. A removal vouches for nothing else.
 * @property {Set<string>} additions the IDs of those that counted
 * @property {Set<string>} admitted the names of the members who were listed and not in doubt, under their pinned keys
 */

/**
 * Names a member, or the signer of a record.
 * @param {Member} member
 */
export const nameOf = ({ user, root }) => `${user} ${root}`;

/**
 * Returns whom a record lets in.
 * @param {SignedRecord} record
 * @returns {Member[]}
 */
const namedBy = (record) => (record.t === 'create' ? [record, ...record.members] : record.members);

/**
 * Returns the create and the additions that follow from it: each signer was let in by the record in its `via`.
 * @param {SignedRecord | undefined} create
 * @param {SignedRecord[]} additions
 */
function follow(create, additions) {
  if (!create) return [];
  /** @param {SignedRecord} record */
  const grants = (record) => namedBy(record).map((member) => `${record.id} ${nameOf(member)}`);
  return [create, ...closure(additions, (record) => `${record.via} ${nameOf(record)}`, grants, grants(create))];
}

export class Membership {
  #removals;
  #counting;
  #records;
  #devicesOf;

  /**
   * @param {SignedRecord[]} records the room's. The room's ID must match the create
   * @param {(member: Member) => Devices | undefined} devicesOf nothing for a root key that the user doesn't have
   */
  constructor(records, devicesOf) {
    this.#records = records;
    this.#devicesOf = devicesOf;
    const signed = groupBy(records.filter((r) => devicesOf(r)?.known.has(r.by)), ({ t }) => t);
    const create = signed.get('create')?.[0];
    const all = follow(create, signed.get('add') ?? []);

    /** The name of the create's signer, if its signature is valid. */
    this.creator = create && nameOf(create);
    /** All who were ever let in, even by a removed member, by name. */
    this.ever = new Map(all.flatMap(namedBy).map(({ user, root }) => [nameOf({ user, root }), { user, root }]));
    const removals = (signed.get('remove') ?? []).filter((record) => this.ever.has(nameOf(record)));
    this.#removals = groupBy(removals, ({ member }) => nameOf(member));

    const byID = new Map(all.map((record) => [record.id, record]));
    this.#counting = follow(create, all.slice(1).filter((record) => {
      const devices = devicesOf(record);
      const via = /** @type {SignedRecord} */ (byID.get(record.via));
      return devices?.valid.has(record.by) && devices.isKept(record)
        && this.#ending(via, record).every(({ keeps }) => keeps.includes(record.id));
    }));

    this.members = this.#admittedBy(this.#counting);
  }

  /**
   * Returns whom some records let in, by name, each with the lowest record that no removal ends.
   * @param {SignedRecord[]} additions
   */
  #admittedBy(additions) {
    /** @type {Map<string, Admitted>} */
    const members = new Map();
    for (const record of additions.toSorted((a, b) => compare(b.id, a.id))) {
      for (const { user, root } of namedBy(record)) {
        const member = { user, root, via: record };
        if (this.#ending(record, member).length === 0) members.set(nameOf(member), member);
      }
    }
    return members;
  }

  /**
   * Returns the members who aren't in doubt: additions lead to them from the create, or from one by this device's user.
   * An addition by a suspect only leads on if a trusted removal keeps it. Otherwise a thief would add an accomplice,
   * and sign that removal too.
   * @param {Set<string>} suspects
   * @param {string} own the name of this device's user
   * @param {(member: Member) => boolean} isCurrent whether a root key is current and pinned
   */
  sure(suspects, own, isCurrent) {
    const byID = new Map(this.#counting.map((record) => [record.id, record]));
    const starts = this.#counting.filter((record) => record.t === 'create' || nameOf(record) === own);
    /** @type {Map<string, Admitted>} */
    let sure = new Map();
    /** @param {SignedRecord} r a removal */
    const isTrusted = (r) => sure.has(nameOf(r)) || nameOf(r) === own || (r.user === r.member.user && isCurrent(r));
    /** @param {SignedRecord} r */
    const leadsOn = (r) => r.t === 'add'
      && (!suspects.has(nameOf(r)) || this.#ending(/** @type {SignedRecord} */ (byID.get(r.via)), r).some(isTrusted));
    for (let size = -1; size !== sure.size;) {
      ({ size } = sure);
      const reached = closure(this.#counting.filter(leadsOn), (r) => r.via, (r) => [r.id], starts.map((r) => r.id));
      sure = this.#admittedBy([...starts, ...reached]);
      for (const name of suspects) sure.delete(name);
    }
    return sure;
  }

  /**
   * Evaluates the room as if a device had signed some removals.
   * @param {{member: Member, keeps: string[]}[]} removals
   * @param {Member & {by: string}} [signer] by default the creator's device
   * @returns {Membership}
   */
  with(removals, signer) {
    const drafts = removals.map((fields) => ({ ...this.#counting[0], ...signer, ...fields, t: 'remove', id: uuid() }));
    return new Membership([...this.#records, ...drafts], this.#devicesOf);
  }

  /**
   * Returns the removals of a member that the signer of a record didn't know.
   * @param {SignedRecord} record
   * @param {Member} member
   */
  #ending(record, member) {
    return this.removalsOf(member).filter(({ id }) => !record.after.includes(id));
  }

  /** @param {Member} member */
  removalsOf(member) {
    return this.#removals.get(nameOf(member)) ?? [];
  }

  /** The IDs of the records that count. */
  get additions() {
    return new Set(this.#counting.map(({ id }) => id));
  }

  /**
   * Returns the additions that counted for the user and still do, and that lead to a member whom the user has seen.
   * @param {Shown} shown
   */
  #vouchedFor({ additions, admitted }) {
    const adds = new Map(this.#counting.filter(({ t, id }) => t === 'add' && additions.has(id)).map((r) => [r.id, r]));
    const needed = new Set([...adds.values()].filter(({ members }) => members.some((m) => admitted.has(nameOf(m)))));
    for (const { via } of needed) { // also visits what the loop adds
      const earlier = adds.get(via);
      if (earlier) needed.add(earlier);
    }
    return [...needed];
  }

  /**
   * Returns the fields of the removals that take members out, and the names of those who are members through them and
   * stay. Each removal keeps the additions that lead to a member who was shown. Whoever else a removed member has named
   * is removed too: a second root key of a user, which no list shows, and a former member, because an accomplice may
   * have signed the first removal, and kept an addition that nobody has seen.
   * @param {Member[]} first
   * @param {Shown} shown
   * @param {Member[]} joining those who are being admitted, and stay even if they aren't members yet
   */
  planRemoval(first, { additions, admitted }, joining = []) {
    const leaving = new Map(first.map((member) => [nameOf(member), member]));
    const staying = new Set([...admitted].filter((name) => this.members.has(name) && !leaving.has(name)));
    for (const member of joining) staying.add(nameOf(member));
    const vouched = this.#vouchedFor({ additions, admitted: staying });
    const keptBy = groupBy(vouched.sort((a, b) => a.ts - b.ts), nameOf);
    const signedBy = groupBy(this.#counting, nameOf);
    const removals = [];
    for (const [name, { user, root }] of leaving) { // also visits what the loop adds
      const kept = keptBy.get(name)?.slice(0, MAX_KEEPS) ?? [];
      removals.push({ member: { user, root }, keeps: kept.map(({ id }) => id) });
      for (const member of signedBy.get(name)?.flatMap(namedBy) ?? []) {
        if (!staying.has(nameOf(member))) leaving.set(nameOf(member), member);
      }
    }
    const direct = this.#counting.filter((record) => leaving.has(nameOf(record)));
    const indirect = closure(vouched, ({ via }) => via, ({ id }) => [id], direct.map(({ id }) => id));
    const named = [...direct, ...indirect].flatMap(namedBy).map(nameOf);
    return { removals, stays: new Set(named.filter((name) => staying.has(name))) };
  }
}
