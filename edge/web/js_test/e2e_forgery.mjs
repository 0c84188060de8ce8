// What an attacker does with the keys that they hold, for the tests of end-to-end encryption.

import { base64, encrypterTo, newIdentity, newSigningKey } from '../../client/js/e2e/primitives.mjs';
import { parseRecord, signPayload, signRecord } from '../../client/js/e2e/records.mjs';
import { payloadOf } from './e2e_server.mjs';

export const keysOf = (device) => device.store.get('device');

/** Returns the server's records of a type, for a user or a conversation. */
export function recordsOf(server, name, type) {
  return Promise.all([...server.set(name)].filter((jws) => payloadOf(jws).t === type).map(parseRecord));
}

/** Signs a record, and returns it without uploading it. */
export const withheld = (server, keys, fields) => signRecord(keys, { ts: ++server.time, ...fields });

/** Uploads signed records. */
export function upload(server, ...records) {
  for (const { conv, user, jws } of records) server.upload(conv ? { conv } : { user }, [jws]);
}

/** Signs a record, uploads it and returns it. */
export async function plant(server, keys, fields) {
  const record = await withheld(server, keys, fields);
  upload(server, record);
  return record;
}

/** Returns new keys that claim to be a user's device under a root, or a root key themselves. */
export async function newKeys(user, root) {
  const { id, key } = await newSigningKey(true);
  return { user, root: root ?? id, id, key, ...await newIdentity() };
}

/** Uploads a root, as anyone with the user's token can, and returns the keys of a device that it approved. */
export async function plantRoot(server, user, fields) {
  const root = await newKeys(user);
  const device = await newKeys(user, root.id);
  await plant(server, root, { t: 'root', recovery: root.recipient, ...fields });
  await plant(server, root, { t: 'approve', device: device.id });
  return device;
}

/** Returns a message that some keys signed, for every generation of a user. */
export async function forge(server, keys, conv, reader, fields) {
  const message = { t: 'message', ts: ++server.time, conv, key: `k${server.time}`, kind: 'message', text: 'forged' };
  const { key, kind, ref } = Object.assign(message, fields);
  const recipients = (await recordsOf(server, reader, 'generation')).map(({ recipient }) => recipient);
  const data = base64(await encrypterTo(recipients).encrypt(await signPayload(keys, message)));
  return server.post(keys.user, { conv, key, kind, ref, data });
}

/** Returns the addition of some devices' users, signed with the keys of someone whom `via` or the creator let in. */
export async function addition(server, keys, conv, devices, via) {
  const members = (await Promise.all(devices.map(keysOf))).map(({ user, root }) => ({ user, root }));
  const [create] = await recordsOf(server, conv, 'create');
  return withheld(server, keys, { t: 'add', conv, via: (via ?? create).id, members });
}

/** Uploads the addition of a device's user, signed with some keys, and lists them. */
export async function forgeAddition(server, keys, conv, device) {
  upload(server, await addition(server, keys, conv, [device]));
  server.join(conv, device.user);
}
