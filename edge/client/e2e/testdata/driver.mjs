// Runs devices of the JavaScript library for attack_node_test.go, which has their server and their clock. Each line of
// input is a call or the response to a request, and each line of output is a request or the result of a call.

import { createInterface } from 'node:readline';

import { Encryption, memoryStore } from '../../js/e2e/index.mjs';

/** @import { Event } from '../../js/index.js' */

// The tests decide when a device goes online, so its background work never starts.
Object.assign(globalThis, { setTimeout: () => 0 });

// Counts X25519 operations, which are most of the work of opening a message.
let exchanges = 0;
const deriveBits = crypto.subtle.deriveBits.bind(crypto.subtle);
crypto.subtle.deriveBits = (/** @type {Parameters<typeof deriveBits>} */ ...args) => {
  exchanges++;
  return deriveBits(...args);
};

let clock = 0;
let requests = 0;
/** @type {Map<number, Encryption>} */
const devices = new Map();
/** @type {Map<number, (frame: any) => void>} */
const waiting = new Map();
/** @type {WeakMap<Encryption, () => Promise<unknown>>} what carries out a device's latest plan */
const plans = new WeakMap();

/** @param {object} line */
const write = (line) => process.stdout.write(`${JSON.stringify({ ...line, clock })}\n`);

/**
 * @param {number} device
 * @param {object} frame
 * @returns {Promise<any>}
 */
function request(device, frame) {
  return new Promise((resolve, reject) => {
    waiting.set(++requests, (response) => (response.t === 'error' ? reject(response) : resolve(response)));
    write({ device, request: requests, frame: { ...frame, id: requests } });
  });
}

/**
 * The methods of the Go interface. The first argument is the device, and the last is its user.
 * @type {Record<string, (encryption: Encryption, ...args: any[]) => unknown>}
 */
const methods = {
  exchanges: () => exchanges,
  refresh: (e) => e.refresh(),
  async status(e, user) {
    await e.person(user); // reads the user's records, and publishes nothing
    return { state: e.status, keyChanged: e.keyChanged };
  },
  async devices(e, user) {
    await e.person(user);
    return e.devices().map(({ id, revoked, signedOut }) => ({ id, signedOut, state: revoked ? 'revoked' : 'ready' }));
  },
  setUp: (e) => e.setUp(),
  reset: (e) => e.reset(),
  requestApproval: (e) => e.requestApproval(),
  recover: (e, code) => e.recover(code),
  async approve(e, code) {
    await e.refresh();
    await e.approve(e.requests().find((device) => device.code === code)?.id ?? '');
  },
  revoke: (e, id) => e.revoke(id),
  retire: (e) => e.retire(),
  wouldLoseKeys: (e) => e.wouldLoseKeys(),
  async planRevocation(e, id) {
    const { stays, revoke } = await e.planRevocation(id);
    plans.set(e, revoke);
    return stays.map((device) => device.id);
  },
  async planRemoval(e, conv, user) {
    const { stays, goes, remove } = await e.planRemoval(conv, user);
    plans.set(e, remove);
    return { stays: stays.map((member) => member.user), goes: goes.map((member) => member.user) };
  },
  confirm: (e) => plans.get(e)?.(),
  person: (e, user) => e.person(user),
  acceptKey: (e, user, key) => e.acceptKey(user, key),
  createRoom: async (e, name, members) => (await e.createRoom({ name, members: members ?? [] })).id,
  members: (e, conv) => e.members(conv),
  add: (e, conv, users) => e.add(conv, users),
  remove: (e, conv, user) => e.remove(conv, user),
  sendWithout: (e, conv, users) => e.sendWithout(conv, users),
  seal: (e, conv, text) => e.seal({ conv, text }),
  open: (e, /** @type {Event} */ event) => e.open(event, {}),
};

/** @param {{device: number, user: string, method: string, args: unknown[] | null}} call */
async function run({ device, user, method, args }) {
  if (method === 'close') return devices.delete(device);
  const encryption = devices.get(device) ?? await Encryption.open({
    user,
    store: memoryStore(),
    now: () => ++clock,
    request: (frame) => request(device, frame),
  });
  devices.set(device, encryption);
  return methods[method](encryption, ...args ?? [], user);
}

for await (const text of createInterface({ input: process.stdin })) {
  const line = JSON.parse(text);
  clock = line.clock;
  if (line.request) {
    waiting.get(line.request)?.(line.frame);
    waiting.delete(line.request);
    continue;
  }
  const { call } = line;
  run(line).then(
    (result) => write({ call, result }),
    ({ t, code, users, stack }) => write({ call, failure: { isRefusal: t === 'error', code, users, stack } }));
}
