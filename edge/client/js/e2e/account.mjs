// This device and the user's own records: setting up, approving, revoking and recovering.

import { newRecoveryCode, passphraseOf, verificationCode } from './codes.mjs';
import { truncate } from './content.mjs';
import { Devices } from './devices.mjs';
import { codeOf, EncryptionError, UNCONFIRMED_CODE } from './errors.mjs';
import { follow, needsGeneration, nextGenerations, recorded, rewrappable, unwrap } from './generations.mjs';
import { Keychain } from './keychain.mjs';
import { base64url, bytesOf, jwkOf, lock, newIdentity, newSigningKey, recipientOf, unlock } from './primitives.mjs';
import { MAX_KEEPS, MAX_NAME_BYTES, signRecord } from './records.mjs';
import { nextRoot, replaces } from './roots.mjs';

/** @import { Directory } from './directory.mjs' */
/** @import { Identities } from './generations.mjs' */
/** @import { Status, Store } from './index.js' */
/** @import { Device } from './keychain.mjs' */
/** @import { SignedRecord, Signer } from './records.mjs' */

/**
 * Returns the root key and the recovery identity in a root record.
 * @param {SignedRecord} record
 * @param {string} code
 */
export async function openVault({ user, root, vault }, code) {
  try {
    const { seed, identity } = JSON.parse(await unlock(bytesOf(vault), passphraseOf(code)));
    const signer = { user, root, id: root, key: jwkOf(root, seed) };
    await signRecord(signer, { t: 'receipt', ts: 0 }); // fails for the seed of another key
    return { signer, identity: String(identity) };
  } catch {
    throw new EncryptionError('wrong_recovery_code');
  }
}

export class Account {
  /** @type {Map<string, string>} The verification codes of the devices that wait. */
  codes = new Map();

  #user;
  #directory;
  #store;
  #now;
  /** @type {Promise<unknown>} */
  #changing = Promise.resolve();
  /** @type {{records: SignedRecord[], readers: string, identities: Promise<Identities>} | undefined} */
  #unwrapped;
  /** @type {Set<string> | undefined} The devices that the application was last given. */
  #shown;

  /**
   * @param {string} user
   * @param {Directory} directory
   * @param {Store} store
   * @param {() => number} now
   */
  constructor(user, directory, store, now) {
    this.#user = user;
    this.#directory = directory;
    this.#store = store;
    this.#now = now;
    this.set = directory.get({ user });
    this.keychain = new Keychain(user, store);
  }

  get device() {
    return this.keychain.device;
  }

  /** Reads the store, which another tab may have changed. */
  async load() {
    await this.#directory.load([this.set.owner]);
    await this.keychain.load();
    await this.updateCodes();
  }

  async updateCodes() {
    const { root, waiting } = this.set.devices();
    const codes = await Promise.all(waiting.map((id) => verificationCode(this.#user, root, id)));
    waiting.forEach((id, i) => this.codes.set(`${root} ${id}`, codes[i]));
  }

  /**
   * Whether the user must say that they reset their keys. Anyone with their token can upload a root, so this device
   * neither joins a new one nor hands it the history on its own.
   */
  get mustAsk() {
    const { set } = this;
    if (!set.root) return false;
    const hasOthers = this.keychain.readers.some(({ root }) => root !== set.root && set.hasRoot(root));
    return set.hasKeyChanged || (hasOthers && set.saved.confirmed !== set.root);
  }

  /** @returns {Status} */
  get status() {
    const { device, set } = this;
    if (!set.root) return 'none';
    if (this.mustAsk) return 'revoked';
    if (!device || !set.devices(device.root).requests.has(device.id)) return 'unapproved';
    const devices = set.devices();
    if (device.root !== set.root || devices.isRevoked(device.id)) return 'revoked';
    if (devices.isSignedOut(device.id)) return 'unapproved'; // its keys should have been deleted
    return devices.isActive(device.id) ? 'ready' : 'waiting';
  }

  /** Returns the approved and the revoked devices, and notes that the user has seen them. */
  show() {
    this.#shown = new Set(this.set.devices().valid.keys());
    return this.#list();
  }

  #list() {
    const devices = this.set.devices();
    return [...devices.valid].map(([id, approval]) => ({
      id,
      name: devices.requests.get(id)?.name ?? '',
      ts: approval.ts,
      approvedBy: approval.by === devices.root ? '' : approval.by,
      current: id === this.device?.id,
      revoked: devices.isRevoked(id),
      signedOut: devices.isOnlySignedOut(id),
    })).sort((a, b) => a.ts - b.ts);
  }

  /** Returns this device, if it may sign. */
  signer() {
    if (this.device && this.status === 'ready') return this.device;
    throw new EncryptionError('not_ready');
  }

  /**
   * Signs a record as this device.
   * @param {{t: string} & Record<string, unknown>} fields
   */
  sign(fields) {
    return signRecord(this.signer(), { ...fields, ts: this.#now() });
  }

  /**
   * Signs a record of the user, unless the signer has already signed the same. So an action that is repeated because
   * the set is full takes no more room than its first attempt.
   * @param {Signer} signer
   * @param {{t: string} & Partial<SignedRecord>} fields
   */
  async #signOnce(signer, fields) {
    const names = /** @type {(keyof SignedRecord)[]} */ (Object.keys(fields));
    const same = this.set.records.find((record) => record.by === signer.id && record.root === signer.root
      && names.every((name) => JSON.stringify(record[name]) === JSON.stringify(fields[name])));
    return same ?? signRecord(signer, { ...fields, ts: this.#now() });
  }

  /**
   * Returns all of the user's identities that this device can read with, the likeliest first.
   * @returns {Promise<Identities>}
   */
  async identities() {
    const { records } = this.set;
    if (this.keychain.readers.length === 0) return new Map();
    const readers = this.keychain.readers.map(({ recipient }) => recipient).join();
    if (this.#unwrapped?.records !== records || this.#unwrapped.readers !== readers) {
      this.#unwrapped = { records, readers, identities: this.#readable() };
    }
    return this.#unwrapped.identities;
  }

  /** Only roots that this device has been under matter: anyone with the user's token can add others. */
  async #readable() {
    const { set, keychain: { readers } } = this;
    const entered = set.roots.filter(({ root }) => readers.some((reader) => reader.root === root)).reverse();
    const generations = entered.flatMap(({ root }) => set.devices(root).generations);
    const found = await unwrap(generations, readers.map(({ identity }) => identity));
    const ofActive = generations.filter(({ root, by }) => set.devices(root).isActive(by));
    return recorded(found, [...ofActive, ...generations, ...set.generations]);
  }

  /** Reports whether this is the user's last device, or reads history that the current keys don't lead to. */
  async wouldLoseKeys() {
    await Promise.all([this.load(), this.set.load()]);
    const { present, generations } = this.set.devices();
    if (present.length === 1 && present[0] === this.device?.id) return true;
    const identities = await this.identities();
    const uploaded = generations.filter(({ id }) => !this.set.saved.unsent?.includes(id));
    const passedOn = await follow(uploaded, recorded(identities, uploaded));
    return [...identities.keys()].some((recipient) => !passedOn.has(recipient));
  }

  /** Tells the user's other devices that this one is about to delete its keys. */
  async retire() {
    if (this.status === 'ready') await this.#directory.publish(this.set.owner, [await this.sign({ t: 'retire' })]);
  }

  /**
   * Returns the identities that this device may pass on. Those of other roots only go to a confirmed one, and only if
   * the device has been under them: anyone can add a root with more generations than would ever fit in the set.
   * @param {Devices} devices under the current root
   * @param {string[]} more identities to start from, besides this device's
   * @param {(devices: Devices) => SignedRecord[]} pick the generations to use under each root
   */
  async #held(devices, more = [], pick = rewrappable) {
    const { set, keychain: { readers } } = this;
    const entered = new Set(set.saved.confirmed === devices.root ? readers.map(({ root }) => root) : []);
    const others = set.roots.filter(({ root }) => root !== devices.root && entered.has(root)).reverse();
    const generations = [devices, ...others.map(({ root }) => set.devices(root))].flatMap(pick);
    return recorded(await unwrap(generations, [...readers.map(({ identity }) => identity), ...more]), set.generations);
  }

  /**
   * Runs a change with the latest records, while no other runs here or in another tab.
   * @template T
   * @param {() => Promise<T>} change
   * @returns {Promise<T>}
   */
  #exclusive(change) {
    const run = async () => {
      await Promise.all([this.load(), this.set.load()]);
      this.#directory.invalidate(this.set.owner);
      await this.#directory.sync([this.set.owner]);
      try {
        return await change();
      } finally {
        await this.updateCodes();
      }
    };
    const done = this.#changing.then(() => (this.#store.lock ? this.#store.lock(run) : run()));
    this.#changing = done.catch(() => {});
    return done;
  }

  /**
   * Makes and stores new keys for this device, and returns its request.
   * @param {string} root
   * @param {string} name
   */
  async #newDevice(root, name) {
    const device = await this.keychain.renew(root);
    const fields = { t: 'request', ts: this.#now(), recipient: device.recipient, name: truncate(name, MAX_NAME_BYTES) };
    return { device, request: await signRecord(device, fields) };
  }

  /**
   * Publishes records under the current root, together with the generations that they call for.
   * @param {Device} device
   * @param {SignedRecord[]} records
   * @param {string[]} more identities whose history to pass on, besides this device's
   */
  async #publish(device, records, more = []) {
    const devices = new Devices(device.root, [...this.set.records, ...records]);
    const held = await this.#held(devices, more);
    const isDue = devices.present.includes(device.id) && await needsGeneration(devices, held);
    const generations = isDue ? await this.#signGenerations(device, devices, held) : [];
    await this.#directory.publish(this.set.owner, [...records, ...generations]);
  }

  /**
   * @param {Device} device
   * @param {Devices} devices
   * @param {Identities} held
   */
  async #signGenerations(device, devices, held) {
    const { recovery } = /** @type {SignedRecord} */ (this.set.roots.find(({ root }) => root === device.root));
    const next = await nextGenerations(devices, recovery, held);
    return Promise.all(next.map((fields) => signRecord(device, { t: 'generation', ts: this.#now(), ...fields })));
  }

  /**
   * Starts a new root key, and returns its recovery code.
   * @param {string} name
   * @param {(device: Device, root: string) => Promise<SignedRecord[]>} [handOver] for a reset: stores and returns the
   *   old device's additions of the new root to rooms
   */
  setUp(name, handOver) {
    return this.#exclusive(async () => {
      if (this.set.root && !handOver) throw new EncryptionError('already_set_up');
      const code = newRecoveryCode();
      const [{ id, key, seed }, { identity, recipient }] = await Promise.all([newSigningKey(true), newIdentity()]);
      const signer = { user: this.#user, root: id, id, key };
      const root = await signRecord(signer, {
        t: 'root',
        ts: this.#now(),
        ...nextRoot(this.set.roots),
        recovery: recipient,
        vault: base64url(await lock(JSON.stringify({ seed, identity }), passphraseOf(code))),
      });
      const old = this.device;
      const isApproved = old && this.set.devices(old.root).present.includes(old.id);
      const additions = isApproved && handOver ? await handOver(old, id) : [];
      const ids = additions.slice(0, MAX_KEEPS).map((record) => record.id);
      const receipts = old && ids.length > 0 ? [await signRecord(old, { t: 'receipt', ts: this.#now(), ids })] : [];
      const { device, request } = await this.#newDevice(id, name);
      const approval = await signRecord(signer, { t: 'approve', ts: this.#now(), device: device.id });
      await this.set.addOwn([root, request, approval, ...receipts]);
      // The new root has no revoked device to hide anything from. One generation always fits; healing adds others.
      const devices = this.set.devices(id);
      const history = await this.#held(devices, [], ({ generations }) => generations);
      const [first] = await this.#signGenerations(device, devices, history);
      await this.#directory.publish(this.set.owner, [first]).catch((error) => {
        // The key is stored and will be uploaded, so its code must not be lost.
        if (codeOf(error) === 'set_full') throw Object.assign(error, { recoveryCode: code });
        if (this.set.root !== id || !codeOf(error)) throw error;
      });
      // The next read of a room uploads what fails here.
      await Promise.allSettled(additions.map((record) => this.#directory.publish({ conv: record.conv }, [record])));
      return code;
    });
  }

  /** @param {string} name */
  requestApproval(name) {
    return this.#exclusive(async () => {
      if (this.status === 'none') throw new EncryptionError('not_set_up');
      if (this.status === 'ready') throw new EncryptionError('already_set_up');
      if (this.mustAsk) throw new EncryptionError('key_changed', [this.#user]);
      const records = this.status === 'waiting' ? [] : [(await this.#newDevice(this.set.root, name)).request];
      await this.#directory.publish(this.set.owner, records);
      const { root, id } = /** @type {Device} */ (this.device);
      return verificationCode(this.#user, root, id);
    });
  }

  /**
   * Returns what is in the vault that a recovery code opens.
   * @param {string} code
   */
  async #findVault(code) {
    const { roots, records } = this.set;
    if (roots.length === 0) throw new EncryptionError('not_set_up');
    // Each attempt takes time, so the likeliest come first. A root that was signed again may have a useless vault.
    const all = records.filter(({ t }) => t === 'root');
    for (const record of new Set([...all.filter(({ root }) => root === this.set.root), ...all])) {
      const vault = await openVault(record, code).catch(() => undefined);
      if (vault) return vault;
    }
    throw new EncryptionError('wrong_recovery_code');
  }

  /**
   * @param {string} code
   * @param {string} name
   */
  recover(code, name) {
    return this.#exclusive(async () => {
      const { signer, identity } = await this.#findVault(code);
      if (signer.root !== this.set.root || this.#hasLeftCurrent()) return this.#recoverHistory(signer.root, identity);
      await this.set.accept(signer.root);
      const isEnrolled = this.status === 'waiting' || this.status === 'ready';
      const records = isEnrolled ? [] : [(await this.#newDevice(signer.root, name)).request];
      const device = /** @type {Device} */ (this.device);
      records.push(await this.#signOnce(signer, { t: 'approve', device: device.id }));
      return this.#publish(device, records, [identity]);
    });
  }

  /**
   * Reports whether this device has moved on from the current root. The server can make a root look current again, so
   * its recovery code doesn't show that the user wants it back.
   */
  #hasLeftCurrent() {
    const { current, roots, saved, hasKeyChanged } = this.set;
    if (!current || !hasKeyChanged) return false;
    const entered = roots.filter((record) => this.keychain.readers.some(({ root }) => root === record.root));
    return saved.accepted.includes(current.root) || entered.some((record) => replaces(record, current));
  }

  /**
   * Keeps the recovery identity of a root that approves nothing, and passes its history on if it may.
   * @param {string} root
   * @param {string} identity
   */
  async #recoverHistory(root, identity) {
    const { current, roots } = this.set;
    const record = /** @type {SignedRecord} */ (roots.find((other) => other.root === root));
    // If that root is the later one, the server may be withholding what leads to it, in favor of a stolen device.
    if (current && replaces(record, current)) await this.set.accept(root);
    await this.keychain.keep({ root, identity, recipient: await recipientOf(identity) });
    this.#directory.announce(this.set.owner);
    if (root === current?.root) throw new EncryptionError('key_changed', [this.#user], UNCONFIRMED_CODE);
    if (this.status !== 'ready') throw new EncryptionError('former_recovery_code');
    await this.#publish(this.signer(), []);
  }

  /** @param {string} id */
  approve(id) {
    return this.#exclusive(async () => {
      const device = this.signer();
      const devices = this.set.devices();
      if (devices.isActive(id)) return this.#publish(device, []); // an earlier upload may have failed
      if (!devices.waiting.includes(id)) throw new EncryptionError('no_such_device');
      return this.#publish(device, [await this.sign({ t: 'approve', device: id })]);
    });
  }

  /**
   * Plans to revoke a device, even one that is revoked already: it may have done that itself, to choose what is kept.
   * @param {string} id
   * @param {Iterable<string>} shown
   */
  #plan(id, shown) {
    const device = this.signer();
    const devices = this.set.devices();
    const exists = devices.known.has(id) || devices.requests.has(id) || devices.isRevoked(id);
    if (id === device.id || !exists) throw new EncryptionError('no_such_device');
    // This device may have been approved since the list was shown.
    const { revocations, stays } = devices.planRevocation(id, new Set([...shown, device.id]), device.id);
    const publish = async () => {
      if (this.signer().id !== device.id) throw new EncryptionError('not_ready');
      const revokes = revocations.map((fields) => this.#signOnce(device, { t: 'revoke', ...fields }));
      await this.#publish(device, await Promise.all(revokes));
    };
    return { stays: this.#list().filter((listed) => stays.includes(listed.id)), publish };
  }

  /** @param {string} id */
  async planRevocation(id) {
    const { stays, publish } = await this.#exclusive(async () => this.#plan(id, this.set.devices().valid.keys()));
    return { stays, revoke: () => this.#exclusive(publish) };
  }

  /** @param {string} id */
  revoke(id) {
    const shown = this.#shown ?? new Set(this.set.devices().valid.keys());
    return this.#exclusive(() => this.#plan(id, shown).publish());
  }

  async #needsHealing() {
    if (this.status !== 'ready') return false;
    const devices = this.set.devices();
    return needsGeneration(devices, await this.#held(devices));
  }

  /** Publishes a generation if the best one is incomplete, as after a partition. */
  async heal() {
    if (!await this.#needsHealing()) return;
    await this.#exclusive(async () => {
      if (this.status === 'ready') await this.#publish(this.signer(), []);
    });
  }
}
