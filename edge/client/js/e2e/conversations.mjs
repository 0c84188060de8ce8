// Who reads a conversation: those whom members have signed in and whom the server lists. The server can only shrink
// that set.

import { EncryptionError, ERASED, NOBODY_ADMITS } from './errors.mjs';
import { directID, isDirect, isEncrypted, roomID } from './ids.mjs';
import { Membership, nameOf } from './membership.mjs';
import { base64url, randomBytes } from './primitives.mjs';
import { parseRecord, signRecord } from './records.mjs';

/** @import { Account } from './account.mjs' */
/** @import { Directory } from './directory.mjs' */
/** @import { MemberState, NewRoom, Request } from './index.js' */
/** @import { Admitted, Shown } from './membership.mjs' */
/** @import { Readers } from './readers.mjs' */
/** @import { Retries } from './retries.mjs' */
/** @import { Member, SignedRecord, Signer } from './records.mjs' */

/**
 * @typedef {object} View A conversation as this device judges it.
 * @property {string[]} listed the users whom the server lists
 * @property {Admitted[]} gone the signed members who aren't listed, or have a new root key
 * @property {Map<string, Admitted>} [trusted] in a room, the members who aren't in doubt
 */

/** How long the server may take to list a member whose addition has arrived from another region. */
export const REPLICATION_GRACE_MS = 60_000;

/** @param {string[]} users */
const setsOf = (users) => [...new Set(users)].map((user) => ({ user }));

const newNonce = () => base64url(randomBytes(16));

export class Conversations {
  #user;
  #request;
  #directory;
  #account;
  #retries;
  #readers;
  #now;
  /** @type {Map<string, Promise<string[]>>} */
  #lists = new Map();
  /** @type {Map<string, {version: number, membership: Membership}>} */
  #memberships = new Map();
  /** @type {Map<string, Shown>} What the application was last given of each room. */
  #shown = new Map();

  /**
   * @param {string} user
   * @param {Request} request
   * @param {Directory} directory
   * @param {Account} account
   * @param {Retries} retries
   * @param {Readers} readers
   * @param {() => number} now
   */
  constructor(user, request, directory, account, retries, readers, now) {
    this.#user = user;
    this.#request = request;
    this.#directory = directory;
    this.#account = account;
    this.#retries = retries;
    this.#readers = readers;
    this.#now = now;
  }

  /** @param {string} [conv] the conversation whose members may have changed, or nothing for all */
  invalidate(conv) {
    if (conv) this.#lists.delete(conv);
    else this.#lists.clear();
  }

  /**
   * Gets the records that decide who is in a conversation, and those of some users.
   * @param {string} conv
   * @param {string[]} users
   * @param {'sync' | 'load'} how from the server, or only from the store
   */
  async fetch(conv, users, how = 'sync') {
    const sets = setsOf([this.#user, ...users]);
    await this.#directory[how](isDirect(conv) ? sets : [{ conv }, ...sets]);
    if (isDirect(conv)) return;
    await this.#directory[how](setsOf(this.#directory.get({ conv }).records.map(({ user }) => user)));
  }

  /**
   * Evaluates a room's records, after `fetch`.
   * @param {string} conv
   */
  membership(conv) {
    const { version } = this.#directory;
    const cached = this.#memberships.get(conv);
    if (cached?.version === version) return cached.membership;
    const membership = new Membership(this.#directory.get({ conv }).records, ({ user, root }) => {
      const set = this.#directory.get({ user });
      return set.hasRoot(root) ? set.devices(root) : undefined;
    });
    this.#memberships.set(conv, { version, membership });
    return membership;
  }

  /**
   * Returns the server's list, which is cached for as long as the server announces changes.
   * @param {string} conv
   */
  #listed(conv) {
    const isCurrent = isDirect(conv) || this.#directory.isFresh({ conv });
    let list = isCurrent ? this.#lists.get(conv) : undefined;
    if (!list) {
      list = this.#list(conv);
      this.#lists.set(conv, list);
      list.catch(() => this.#lists.delete(conv));
    }
    return list;
  }

  /** @param {string} conv */
  async #list(conv) {
    if (isDirect(conv)) {
      for (const { user } of (await this.#request({ t: 'info', conv })).members ?? []) {
        if (await directID(this.#user, user) === conv) return [...new Set([this.#user, user])].sort();
      }
      throw new EncryptionError('not_encrypted');
    }
    /** @type {{user: string}[]} */
    const listed = [];
    for (let more = true; more;) {
      const page = await this.#request({ t: 'members', conv, after: listed.at(-1)?.user, limit: 200 });
      listed.push(...page.members);
      more = page.more && page.members.length > 0;
    }
    return [...new Set([this.#user, ...listed.map(({ user }) => user)])].sort();
  }

  /**
   * Gets the records of a conversation and of its users, and the server's list.
   * @param {string} conv
   */
  async #survey(conv) {
    if (!isEncrypted(conv)) throw new EncryptionError('not_encrypted');
    await this.fetch(conv, []);
    const listed = await this.#listed(conv);
    await this.#directory.sync(setsOf(listed));
    return this.#view(conv, listed);
  }

  /**
   * @param {string} conv
   * @param {string[]} listed
   * @returns {View}
   */
  #view(conv, listed) {
    return isDirect(conv) ? { listed, gone: [] } : this.#judge(this.membership(conv), listed);
  }

  /**
   * @param {Membership} membership
   * @param {string[]} listed
   * @returns {Required<View>}
   */
  #judge(membership, listed) {
    const users = new Set(listed);
    const gone = [...membership.members.values()].filter(({ user, root }) => {
      if (!users.has(user)) return true;
      const set = this.#directory.get({ user });
      return root !== set.root && set.hasRoot(root);
    });
    /** @param {Member} member */
    const isCurrent = ({ user, root }) => this.#directory.get({ user }).isTrusted(root);
    const replaced = [...membership.ever.values()].filter((member) => !membership.members.has(nameOf(member))
      && !isCurrent(member) && this.#directory.get({ user: member.user }).saved.accepted.includes(member.root));
    const own = this.#nameOf(this.#user);
    const trusted = membership.sure(new Set([...gone, ...replaced].map(nameOf)), own, isCurrent);
    // Nobody doubts their own membership.
    const self = trusted.get(own) ?? membership.members.get(own);
    if (self) trusted.set(own, self);
    return { listed, gone, trusted };
  }

  /**
   * Returns everyone whom the server lists, and whether they can read new messages. A later removal relies on it.
   * @param {string} conv
   */
  async members(conv) {
    const view = await this.#survey(conv);
    if (view.trusted) this.#shown.set(conv, this.#snapshot(conv, view));
    return this.#describe(conv, view);
  }

  /**
   * @param {string} conv
   * @param {View} view
   */
  #describe(conv, view) {
    const members = isDirect(conv) ? undefined : this.membership(conv).members;
    return view.listed.map((user) => {
      const member = view.trusted?.get(this.#nameOf(user)) ?? members?.get(this.#nameOf(user));
      return { user, state: this.#stateOf(view, user), addedBy: member?.via.user ?? '' };
    });
  }

  /**
   * Reports whether the user has signed a room's create, under the root key that this device uses.
   * @param {string} conv
   */
  async isCreator(conv) {
    if (!isEncrypted(conv) || isDirect(conv)) return false;
    await this.fetch(conv, []);
    return this.membership(conv).creator === nameOf(this.#account.signer());
  }

  /**
   * Names a user under their current root.
   * @param {string} user
   */
  #nameOf(user) {
    return nameOf({ user, root: this.#directory.get({ user }).root });
  }

  /**
   * Names a user under the root keys that may be their real one: the current and the pinned key.
   * @param {string} user
   */
  #namesOf(user) {
    return [this.#nameOf(user), nameOf({ user, root: this.#directory.get({ user }).pinned })];
  }

  /**
   * @param {string} conv a room
   * @param {View} view
   * @returns {Shown}
   */
  #snapshot(conv, { listed, trusted }) {
    // Any other root key may be made up, even the current one.
    const names = listed.map((user) => nameOf({ user, root: this.#directory.get({ user }).pinned }));
    const admitted = new Set(names.filter((name) => trusted?.has(name)));
    return { additions: this.membership(conv).additions, admitted };
  }

  /**
   * @param {View} view
   * @param {string} user
   * @returns {MemberState}
   */
  #stateOf({ trusted }, user) {
    const set = this.#directory.get({ user });
    if (!set.root) return 'no_keys';
    if (set.hasKeyChanged && user !== this.#user) return 'key_changed';
    if (set.devices().isErased && user !== this.#user) return 'erased';
    if (trusted && !trusted.has(this.#nameOf(user))) return 'pending';
    return set.devices().best ? 'member' : 'no_generation';
  }

  /**
   * Surveys a conversation in which this device may write.
   * @param {string} conv
   */
  async #enter(conv) {
    const view = await this.#survey(conv);
    if (!this.#account.set.devices().best) await this.#account.heal();
    const signer = this.#account.signer();
    if (isDirect(conv) || this.membership(conv).members.has(nameOf(signer))) return view;
    const { additions, members } = this.membership(conv);
    const canAsk = additions.size === 0
      || view.listed.some((user) => members.has(this.#nameOf(user)) && this.#stateOf(view, user) !== 'erased');
    throw new EncryptionError('not_admitted', [], canAsk ? undefined : NOBODY_ADMITS);
  }

  /**
   * Signs the removal of members who are gone, so that they can't return without being admitted.
   * @param {string} conv
   * @param {View} view
   * @param {(view: View) => ReturnType<Membership['planRemoval']>['removals']} plan
   * @returns {Promise<View>} the conversation afterward
   */
  async #removeGone(conv, view, plan) {
    if (plan(view).length === 0) return view;
    // A user is listed before their addition is signed, so only a list that is newer than the records proves anything.
    const suspects = new Set(view.gone.map(nameOf));
    this.invalidate(conv);
    const latest = await this.#survey(conv);
    await this.#signRemovals(conv, plan({ ...latest, gone: latest.gone.filter((m) => suspects.has(nameOf(m))) }));
    return this.#view(conv, latest.listed);
  }

  /**
   * Returns the members who are gone, except those whom the server may be about to list, and those whose new root key
   * has yet to be accepted.
   * @param {View} view
   */
  #removable({ listed, gone }) {
    return gone.filter(({ user, via }) => {
      const set = this.#directory.get({ user });
      return listed.includes(user) ? set.isTrusted(set.root) : Math.abs(this.#now() - via.ts) > REPLICATION_GRACE_MS;
    });
  }

  /**
   * Returns the removals that need no person, because they vouch for nobody and take nobody else out.
   * @param {string} conv
   * @param {View} view
   */
  #harmless(conv, view) {
    const removable = this.#removable(view);
    const names = new Set(removable.map(nameOf));
    const all = removable.flatMap((gone) => {
      const membership = this.membership(conv);
      const { removals } = membership.planRemoval([gone], this.#snapshot(conv, view));
      const listed = view.listed.flatMap((user) => this.#namesOf(user));
      if (removals.some(({ member, keeps }) => keeps.length > 0 || listed.includes(nameOf(member)))) return [];
      const { members } = membership.with(removals);
      return [...membership.members.keys()].every((name) => members.has(name) || names.has(name)) ? removals : [];
    });
    return [...new Map(all.map((removal) => [nameOf(removal.member), removal])).values()];
  }

  /**
   * Returns the removals of gone members that may go along with the admission of some users. They change nothing for
   * any other listed user. Otherwise, two members who admit someone in a partition would remove each other.
   * @param {string} conv
   * @param {View} view
   * @param {Member[]} named
   */
  #removalsBeside(conv, view, named) {
    if (view.gone.length === 0) return [];
    const membership = this.membership(conv);
    const shown = this.#snapshot(conv, view);
    const others = view.listed.filter((user) => !named.some((member) => member.user === user))
      .filter((user) => this.#stateOf(view, user) !== 'erased').flatMap((user) => this.#namesOf(user));
    const { user, root, id: by } = this.#account.signer();
    /** @type {Member[]} */
    const out = [];
    for (const gone of this.#removable(view)) {
      const { removals } = membership.planRemoval([...out, gone], shown, named);
      // Removing a former member again would end an addition that hasn't arrived yet.
      if (removals.some(({ member }) => others.includes(nameOf(member)))) continue;
      const after = membership.with(removals, { user, root, by });
      const { trusted } = this.#judge(after, view.listed);
      const isAffected = (/** @type {string} */ name) => membership.members.has(name) !== after.members.has(name)
        || view.trusted?.has(name) !== trusted.has(name);
      if (!others.some(isAffected)) out.push(gone);
    }
    return membership.planRemoval(out, shown, named).removals;
  }

  /**
   * Returns the age recipients of a new message, and the users who are left out.
   * @param {string} conv
   */
  async recipients(conv) {
    const view = await this.#removeGone(conv, await this.#enter(conv), (latest) => this.#harmless(conv, latest));
    const { listed } = view;
    const changed = listed.filter((user) => this.#stateOf(view, user) === 'key_changed');
    if (changed.length > 0) throw new EncryptionError('key_changed', changed);
    const skipped = listed.filter((user) => this.#stateOf(view, user) !== 'member');
    if (skipped.includes(this.#user)) throw new EncryptionError('not_ready');
    if (isDirect(conv) && skipped.length > 0) {
      throw new EncryptionError('no_keys', skipped, this.#stateOf(view, skipped[0]) === 'erased' ? ERASED : undefined);
    }
    const readers = listed.filter((user) => !skipped.includes(user));
    const recipients = readers.flatMap((user) => this.#directory.get({ user }).devices().best?.recipient ?? []);
    if (!isDirect(conv)) {
      const { members } = this.membership(conv);
      const doubted = skipped.filter((u) => this.#stateOf(view, u) === 'pending' && members.has(this.#nameOf(u)));
      await this.#readers.check(conv, readers.filter((user) => user !== this.#user), doubted);
    }
    return { recipients, skipped };
  }

  /**
   * Returns those of some users who have keys, under their current root.
   * @param {string[]} users
   * @returns {Promise<Member[]>}
   */
  async #withKeys(users) {
    const owners = setsOf(users);
    await this.#directory.sync(owners);
    const changed = users.filter((user) => user !== this.#user && this.#directory.get({ user }).hasKeyChanged);
    if (changed.length > 0) throw new EncryptionError('key_changed', changed);
    return owners.map(({ user }) => ({ user, root: this.#directory.get({ user }).root })).filter(({ root }) => root);
  }

  /**
   * Sends `create`, and checks that the server made the conversation that was asked for.
   * @param {object} fields
   * @param {string} conv
   */
  async #create(fields, conv) {
    const conversation = await this.#request({ ...fields, t: 'create', encrypted: true });
    if (conversation.id !== conv) throw new EncryptionError('not_encrypted');
    return conversation;
  }

  /** @param {string} user */
  async createDirect(user) {
    await this.#directory.sync(setsOf([this.#user, user])); // fails on a server without encryption
    const members = user === this.#user ? [] : [user];
    return this.#create({ kind: 'dm', members }, await directID(this.#user, user));
  }

  /** @param {NewRoom} room */
  async createRoom({ key, members = [], ...fields }) {
    const signed = await this.#withKeys([this.#user, ...members]);
    const { zone } = fields;
    const sign = async () => {
      return (await this.#account.sign({ t: 'create', nonce: newNonce(), zone, members: signed })).jws;
    };
    const jws = key ? await this.#retries.once('create', key, [this.#account.signer().root, zone], sign) : await sign();
    const record = /** @type {SignedRecord} */ (await parseRecord(jws));
    const conv = await roomID(this.#user, record.id, zone);
    // Nothing can replace this record, so it is stored before the room can exist.
    await this.#directory.get({ conv }).add([record]);
    const conversation = await this.#create({ ...fields, kind: 'room', members, key: record.id }, conv);
    await this.#directory.publish({ conv }, [record]);
    return conversation;
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   */
  async add(conv, users) {
    await this.#enter(conv);
    await this.#request({ t: 'add', conv, users });
    await this.admit(conv, (await this.#withKeys(users)).map(({ user }) => user));
  }

  /**
   * @param {string} conv
   * @param {string[]} users
   */
  async admit(conv, users) {
    this.invalidate(conv);
    const entered = await this.#enter(conv);
    const strangers = users.filter((user) => !entered.listed.includes(user));
    if (strangers.length > 0) throw new EncryptionError('not_listed', strangers);
    const all = await this.#withKeys(users);
    const { trusted } = await this.#removeGone(conv, entered, (view) => this.#removalsBeside(conv, view, all));
    const members = trusted ? all.filter((member) => !trusted.has(nameOf(member))) : [];
    // The user has chosen these members, so leaving the room must not undo that.
    for (const member of all) this.#shown.get(conv)?.admitted.add(nameOf(member));
    if (members.length > 0) {
      const record = await this.#signAddition(conv, this.#account.signer(), members, trusted);
      // Whoever revokes this device later keeps the additions in its receipts.
      const receipt = await this.#account.sign({ t: 'receipt', ids: [record.id] });
      await this.#directory.publish({ user: this.#user }, [receipt]);
      this.#shown.get(conv)?.additions.add(record.id);
      await this.#directory.publish({ conv }, [record]);
    }
    const keyless = users.filter((user) => !all.some((member) => member.user === user));
    if (keyless.length > 0) throw new EncryptionError('no_keys', keyless);
  }

  /**
   * @param {string} conv
   * @param {Signer} signer
   * @param {Member[]} members
   * @param {View['trusted']} [trusted]
   */
  #signAddition(conv, signer, members, trusted) {
    const membership = this.membership(conv);
    const via = (trusted ?? membership.members).get(nameOf(signer))?.via.id;
    if (!via) throw new EncryptionError('not_admitted');
    const after = members.flatMap((member) => membership.removalsOf(member)).map(({ id }) => id).sort();
    return signRecord(signer, { t: 'add', ts: this.#now(), conv, via, members, after });
  }

  /**
   * Stores and returns additions of the user's new root key to the rooms where nobody else could admit it.
   * @param {Signer} signer a device under the old root key
   * @param {string} root
   * @param {string[]} stored the rooms whose records this device has
   */
  async handOver(signer, root, stored) {
    const rooms = new Set([...stored, ...await this.#rooms().catch(() => [])]);
    const additions = await Promise.all([...rooms].map(async (conv) => {
      await this.fetch(conv, []).catch(() => this.fetch(conv, [], 'load'));
      const { members } = this.membership(conv);
      if (!members.has(nameOf(signer)) || [...members.values()].some(({ user }) => user !== this.#user)) return [];
      const record = await this.#signAddition(conv, signer, [{ user: this.#user, root }]);
      await this.#directory.get({ conv }).add([record]);
      return [record];
    }));
    return additions.flat();
  }

  /** Returns the encrypted rooms that the server lists for the user. */
  async #rooms() {
    /** @type {{id: string}[]} */
    const conversations = [];
    for (let more = true; more;) {
      const page = await this.#request({ t: 'list', after: conversations.at(-1)?.id, limit: 200, partial: true });
      conversations.push(...page.conversations);
      more = page.more && page.conversations.length > 0;
    }
    return conversations.map(({ id }) => id).filter((id) => isEncrypted(id) && !isDirect(id));
  }

  /**
   * @param {string} conv
   * @param {{member: Member, keeps: string[]}[]} removals
   */
  async #signRemovals(conv, removals) {
    // Without the nonce, an addition could predict a removal's ID, and survive it by naming it in `after`.
    const records = await Promise.all(removals.map(
      (fields) => this.#account.sign({ t: 'remove', conv, nonce: newNonce(), ...fields })));
    await this.#directory.publish({ conv }, records);
  }

  /**
   * Plans the removal of a user under each root key, even if they are removed already: they may have done that
   * themselves, to choose what is kept.
   * @param {string} conv
   * @param {string} user
   * @param {Shown} shown
   */
  #plan(conv, user, shown) {
    const membership = this.membership(conv);
    return membership.planRemoval([...membership.ever.values()].filter((member) => member.user === user), shown);
  }

  /**
   * @param {string} conv
   * @param {string} user
   */
  async planRemoval(conv, user) {
    const view = await this.#survey(conv);
    const shown = view.trusted && this.#snapshot(conv, view);
    const plan = shown && this.#plan(conv, user, shown);
    const after = plan && this.membership(conv).with(plan.removals);
    const sure = after && this.#judge(after, view.listed).trusted;
    /** @param {string} name */
    const isOut = (name) => (after && this.membership(conv).members.has(name) && !after.members.has(name))
      || (view.trusted?.has(name) && !sure?.has(name));
    const others = this.#describe(conv, view).filter((member) => member.user !== user);
    const goes = others.filter((member) => this.#namesOf(member.user).some(isOut));
    return {
      stays: others.filter((member) => plan?.stays.has(this.#nameOf(member.user)) && !goes.includes(member)),
      goes,
      remove: ({ keepInvitations = false } = {}) => this.#remove(conv, user, { ban: false, keepInvitations }, shown),
      ban: ({ keepInvitations = false } = {}) => this.#remove(conv, user, { ban: true, keepInvitations }, shown),
    };
  }

  /**
   * @param {string} conv
   * @param {string} user
   * @param {{ban: boolean, keepInvitations: boolean}} options
   */
  async remove(conv, user, options) {
    // This comes before the frame, which tells the server when to slip in an addition.
    const shown = isDirect(conv) ? undefined : this.#shown.get(conv) ?? this.#snapshot(conv, await this.#survey(conv));
    await this.#remove(conv, user, options, shown);
  }

  /**
   * @param {string} conv
   * @param {string} user
   * @param {{ban: boolean, keepInvitations: boolean}} options
   * @param {Shown} [shown]
   */
  async #remove(conv, user, { ban, keepInvitations }, shown) {
    // Only a member can upload a record, and a removal that the server would refuse must not be signed.
    if (shown && user === this.#user) await this.#signRemoval(conv, user, shown);
    const keep = keepInvitations && { keep_invitations: true };
    await this.#request(ban ? { t: 'ban', conv, user, ...keep } : { t: 'remove', conv, users: [user], ...keep });
    this.invalidate(conv);
    if (shown && user !== this.#user) await this.#signRemoval(conv, user, shown);
  }

  /**
   * Publishes the removal of a user. Records that have arrived since `shown` can only take more members out. If this
   * device can't sign it, the user is gone for the others.
   * @param {string} conv
   * @param {string} user
   * @param {Shown} shown
   */
  async #signRemoval(conv, user, shown) {
    this.#directory.invalidate({ conv });
    await this.fetch(conv, []);
    const { ever } = this.membership(conv);
    // A former member's removal counts too, and the user to remove may have removed this one first.
    if (this.#account.status !== 'ready' || !ever.has(nameOf(this.#account.signer()))) return;
    await this.#signRemovals(conv, this.#plan(conv, user, shown).removals);
  }
}
