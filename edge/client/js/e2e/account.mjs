// This device and the user's own records: setting up, approving, revoking and recovering.

import { newRecoveryCode, passphraseOf, verificationCode } from './codes.mjs';
import { truncate } from './content.mjs';
import { Devices } from './devices.mjs';
import { codeOf, EncryptionError } from './errors.mjs';
import { needsGeneration, nextGeneration, rewrappable, unwrap } from './generations.mjs';
import {
  base64url, bytesOf, jwkOf, lock, newIdentity, newNonExtractableIdentity, newSigningKey, unlock,
} from './primitives.mjs';
import { MAX_NAME_BYTES, signRecord } from './records.mjs';

/** @import { Directory } from './directory.mjs' */
/** @import { Identities } from './generations.mjs' */
/** @import { Status, Store } from './index.js' */
/** @import { Identity } from './primitives.mjs' */
/** @import { SignedRecord, Signer } from './records.mjs' */

/** @typedef {Signer & {identity: Identity, recipient: string}} Device This device's keys. */

/** The store's key for this device's keys. */
export const DEVICE = 'device';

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
  /** @type {Device | undefined} */
  device;
  /** @type {Map<string, string>} The verification codes of the devices that wait. */
  codes = new Map();

  #user;
  #directory;
  #store;
  #now;
  /** @type {Promise<unknown>} */
  #changing = Promise.resolve();
  /** @type {{devices: Devices, id: string, identities: Promise<Identities>} | undefined} */
  #unwrapped;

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
  }

  /** Reads the store, which another tab may have changed. */
  async load() {
    const device = await this.#store.get(DEVICE);
    if (device && device.user !== this.#user) {
      throw new TypeError(`store: it has the keys of ${device.user}: want a separate one for ${this.#user}`);
    }
    await this.#directory.load([this.set.owner]);
    this.device = device;
    await this.updateCodes();
  }

  async updateCodes() {
    const { root, waiting } = this.set.devices();
    const codes = await Promise.all(waiting.map((id) => verificationCode(this.#user, root, id)));
    waiting.forEach((id, i) => this.codes.set(`${root} ${id}`, codes[i]));
  }

  /** @returns {Status} */
  get status() {
    const { device, set } = this;
    if (!set.root) return 'none';
    if (!device || !set.devices(device.root).requests.has(device.id)) return 'unapproved';
    const devices = set.devices();
    if (device.root !== set.root || devices.isRevoked(device.id)) return 'revoked';
    return devices.isActive(device.id) ? 'ready' : 'waiting';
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
   * Returns all of the user's identities that this device can read with.
   * @returns {Promise<Identities>}
   */
  async identities() {
    if (!this.device) return new Map();
    const { root, id, identity } = this.device;
    const devices = this.set.devices(root);
    if (this.#unwrapped?.devices !== devices || this.#unwrapped.id !== id) {
      this.#unwrapped = { devices, id, identities: unwrap(devices.generations, identity) };
    }
    return this.#unwrapped.identities;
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
    const isText = !this.#store.holdsCryptoKeys;
    const { id, key } = await newSigningKey(isText);
    const device = { user: this.#user, root, id, key, ...await (isText ? newIdentity() : newNonExtractableIdentity()) };
    const fields = { t: 'request', ts: this.#now(), recipient: device.recipient, name: truncate(name, MAX_NAME_BYTES) };
    const request = await signRecord(device, fields);
    await this.#store.update(DEVICE, () => device);
    // A browser that can't store these keys must fail here, and not after a reload.
    if (!(await this.#store.get(DEVICE))?.identity) throw new EncryptionError('unsupported_browser');
    this.device = device;
    return { device, request };
  }

  /** @param {string[]} more */
  #acceptOwnRoots(...more) {
    const roots = [...this.set.roots.map(({ root }) => root), ...more];
    return this.set.update(({ accepted }) => ({ accepted: [...new Set([...accepted, ...roots])] }));
  }

  /**
   * Publishes records together with the generation that they call for.
   * @param {Device} device
   * @param {SignedRecord[]} records
   * @param {Identities} [held] the identities to wrap, if not those of the device
   */
  async #publish(device, records, held) {
    const all = [...this.set.records, ...records];
    const devices = new Devices(device.root, all);
    const { recovery } = /** @type {SignedRecord} */ (
      [...records, ...this.set.roots].find(({ t, root }) => t === 'root' && root === device.root));
    held ??= await unwrap(rewrappable(devices), device.identity);
    const generation = [];
    if (devices.isActive(device.id) && await needsGeneration(devices, held)) {
      const fields = await nextGeneration(devices, recovery, held);
      generation.push(await signRecord(device, { t: 'generation', ts: this.#now(), ...fields }));
    }
    await this.#directory.publish(this.set.owner, [...records, ...generation]);
  }

  /**
   * Starts a new root key, and returns its recovery code.
   * @param {string} name
   * @param {boolean} isReset
   */
  setUp(name, isReset) {
    return this.#exclusive(async () => {
      if (this.set.root && !isReset) throw new EncryptionError('already_set_up');
      const held = await this.identities();
      const code = newRecoveryCode();
      const [{ id, key, seed }, { identity, recipient }] = await Promise.all([newSigningKey(true), newIdentity()]);
      const signer = { user: this.#user, root: id, id, key };
      const root = await signRecord(signer, {
        t: 'root',
        ts: this.#now(),
        n: 1 + (this.set.roots.at(-1)?.n ?? 0),
        recovery: recipient,
        vault: base64url(await lock(JSON.stringify({ seed, identity }), passphraseOf(code))),
      });
      const { device, request } = await this.#newDevice(id, name);
      const approval = await signRecord(signer, { t: 'approve', ts: this.#now(), device: device.id });
      await this.#acceptOwnRoots(id);
      await this.#publish(device, [root, request, approval], held).catch((error) => {
        // The key is stored and will be uploaded, so its code must not be lost.
        if (this.set.root !== id || !codeOf(error)) throw error;
      });
      return code;
    });
  }

  /** @param {string} name */
  requestApproval(name) {
    return this.#exclusive(async () => {
      if (this.status === 'none') throw new EncryptionError('not_set_up');
      if (this.status === 'ready') throw new EncryptionError('already_set_up');
      if (this.status !== 'waiting') {
        const { request } = await this.#newDevice(this.set.root, name);
        await this.#acceptOwnRoots(); // the verification code confirms the current one
        await this.#directory.publish(this.set.owner, [request]);
      }
      const { root, id } = /** @type {Device} */ (this.device);
      return verificationCode(this.#user, root, id);
    });
  }

  /**
   * @param {string} code
   * @param {string} name
   */
  recover(code, name) {
    return this.#exclusive(async () => {
      const record = this.set.roots.at(-1);
      if (!record) throw new EncryptionError('not_set_up');
      const { signer, identity } = await openVault(record, code);
      const records = [];
      let device = /** @type {Device} */ (this.device);
      if (this.status !== 'waiting' && this.status !== 'ready') {
        const made = await this.#newDevice(record.root, name);
        device = made.device;
        records.push(made.request);
      }
      records.push(await signRecord(signer, { t: 'approve', ts: this.#now(), device: device.id }));
      await this.#acceptOwnRoots();
      const generations = rewrappable(this.set.devices());
      const held = [...await unwrap(generations, identity), ...await unwrap(generations, device.identity)];
      await this.#publish(device, records, new Map(held));
    });
  }

  /** @param {string} id */
  approve(id) {
    return this.#exclusive(async () => {
      const device = this.signer();
      const devices = this.set.devices();
      if (devices.isActive(id)) return;
      if (!devices.waiting.includes(id)) throw new EncryptionError('no_such_device');
      await this.#publish(device, [await this.sign({ t: 'approve', device: id })]);
    });
  }

  /** @param {string} id */
  revoke(id) {
    return this.#exclusive(async () => {
      const device = this.signer();
      const devices = this.set.devices();
      if (id === device.id) throw new EncryptionError('no_such_device');
      if (devices.isRevoked(id)) return;
      if (!devices.known.has(id) && !devices.requests.has(id)) throw new EncryptionError('no_such_device');
      await this.#publish(device, [await this.sign({ t: 'revoke', device: id, keeps: devices.keepsOf(id) })]);
    });
  }

  async #needsHealing() {
    if (this.status !== 'ready') return false;
    const devices = this.set.devices();
    return needsGeneration(devices, await unwrap(rewrappable(devices), this.signer().identity));
  }

  /** Publishes a generation if the best one is incomplete, as after a partition. */
  async heal() {
    if (!await this.#needsHealing()) return;
    await this.#exclusive(async () => {
      if (this.status === 'ready') await this.#publish(this.signer(), []);
    });
  }
}
