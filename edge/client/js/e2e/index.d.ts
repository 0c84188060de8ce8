// Type definitions for end-to-end encryption. It needs the packages age-encryption and jose.

import type { Client, Conversation, Event, Frame, Message } from '../index.js';

/** Keeps one device's keys, and what it has seen. Use one store for each user. */
export interface Store {
  /** Values may contain CryptoKey objects, which are then non-extractable. Otherwise they are JSON. */
  holdsCryptoKeys: boolean;
  get(key: string): Promise<any>;
  /** Replaces a value atomically, and resolves with the new one. `change` gets `undefined` if there is none. */
  update(key: string, change: (value: any) => unknown): Promise<any>;
  delete(key: string): Promise<void>;
  keys(prefix: string): Promise<string[]>;
  clear(): Promise<void>;
  /** For a store that tabs share: runs a function while no other tab runs one. */
  lock?<T>(run: () => Promise<T>): Promise<T>;
  /** For a store that tabs share: reports the keys that others update, and '' for `clear`. Returns how to stop. */
  watch?(onChange: (key: string) => void): () => void;
}

/** A store for browsers, which all tabs of an origin share. */
export function indexedDBStore(user: string): Store;

/** A store for tests. */
export function memoryStore(): Store;

/** Sends a request, and resolves with its response or rejects with an error that has a `code`. */
export type Request = (frame: Frame) => Promise<any>;

export interface Options {
  user: string;
  request: Request;
  store: Store;
  /**
   * Resolves once there is a connection, and `receive` has had its `welcome`. `seal` waits for that. Without this
   * option, don't seal while you are offline: the recipients may be out of date.
   */
  connected?: () => Promise<unknown>;
  /** The time in Unix milliseconds. Defaults to `Date.now`. */
  now?: () => number;
}

/**
 * - `none`: the user has no keys. Call `setUp`.
 * - `unapproved`: the user has keys, but not on this device. Call `requestApproval`, `recover` or `reset`.
 * - `waiting`: another device has yet to `approve` this one.
 * - `ready`
 * - `revoked`: this device was removed, or the user's key was reset elsewhere. Check `keyChanged`, and then continue as
 *   for `unapproved`.
 */
export type Status = 'none' | 'unapproved' | 'waiting' | 'ready' | 'revoked';

/** Whose keys, or which conversation's members, changed. */
export interface Change {
  user?: string;
  conv?: string;
}

export interface Device {
  id: string;
  name: string;
  /** When it was approved. */
  ts: number;
  /** The ID of the device that approved it. Empty for the first device, and for one that used the recovery code. */
  approvedBy: string;
  /** It is this device. */
  current: boolean;
  revoked: boolean;
  /**
   * It has called `retire`, and gets no new keys. A thief can do that too, so it can still be revoked. Show it as
   * signed out even if it is `revoked`, which then only means that its approver was.
   */
  signedOut: boolean;
}

/** A revocation that awaits the user's confirmation. */
export interface Revocation {
  /** The devices that were approved through the revoked one, and stay approved. Show them. */
  stays: Device[];
  revoke(): Promise<void>;
}

/** A device that asks for approval. The server can make one up, so have the user compare `code` on both screens. */
export interface DeviceRequest {
  id: string;
  name: string;
  code: string;
  ts: number;
}

export interface Person {
  user: string;
  hasKeys: boolean;
  /** The current root key. */
  key: string;
  /**
   * This device hasn't accepted the current key. Sending to the user fails until `acceptKey`. For this device's own
   * user, it is `Encryption.keyChanged`.
   */
  keyChanged: boolean;
  /** 30 digits that identify the current key: the user's half of the safety number. Empty without keys. */
  fingerprint: string;
  /** 60 digits that are the same for both users. Empty unless both have keys. */
  safetyNumber: string;
  verified: boolean;
}

/**
 * - `member`: reads new messages.
 * - `pending`: joined by invitation, reset their key, set up late, or was admitted by someone who has since been
 *   removed by the server or reset their key. A member must `admit` them.
 * - `no_keys`: hasn't set up encryption.
 * - `key_changed`: see `Person`.
 * - `no_generation`: has no usable key until one of their devices is online.
 * - `erased`: their account was erased, with its decryption keys.
 */
export type MemberState = 'member' | 'pending' | 'no_keys' | 'key_changed' | 'no_generation' | 'erased';

export interface Member {
  user: string;
  state: MemberState;
  /** Who admitted them: the creator, for the first members. Empty if nobody has, and in a direct conversation. */
  addedBy: string;
}

/** A removal that awaits the user's confirmation. */
export interface Removal {
  /** Those who are members through the removed user, and stay. Show them. */
  stays: Member[];
  /** Those who must be admitted again, for example because this device hasn't accepted their key. Show them too. */
  goes: Member[];
  /** For this device's own user, it leaves the room. */
  remove(options?: RemovalOptions): Promise<void>;
  ban(options?: RemovalOptions): Promise<void>;
}

export interface RemovalOptions {
  /** Keeps the invitations by which the user has joined. They are revoked otherwise. */
  keepInvitations?: boolean;
}

export interface NewRoom {
  name?: string;
  /** Exact usernames. */
  members?: string[];
  /** A call with the same key on this device returns the same room. */
  key?: string;
  zone?: string;
  announcement?: boolean;
}

export interface EncryptedFile {
  /** The ID of the upload. */
  id: string;
  name: string;
  type: string;
  /** The size before encryption. */
  size: number;
  width?: number;
  height?: number;
  /** The file's key. */
  identity: string;
}

export interface Draft {
  conv: string;
  /** Idempotency key. Sealing again under it returns the same ciphertext, also after a restart. */
  key?: string;
  kind?: Message['kind'];
  text?: string;
  /** Base64 */
  data?: string;
  ref?: string;
  /** The event that `ref` names. An edit needs it. */
  target?: Pick<Event, 'from' | 'key'>;
  thread?: string;
  in_thread?: boolean;
  /** The server sees these, to notify. */
  mentions?: string[];
  /** An edit repeats those of the original. */
  files?: EncryptedFile[];
  /** The author of the original, for a copy of their message. */
  forwarded?: string;
}

export interface Sealed {
  frame: Message & { t: 'send'; key: string };
  /** The members who won't be able to read it. */
  skipped: string[];
}

export interface OpenOptions {
  /** The conversation, if the event doesn't name it. */
  conv?: string;
  /** The event is from `last`, `pins`, `activity` or `history` with `message`, where a message carries its latest edit. */
  summary?: boolean;
  /** The event that `ref` names, if you have it. */
  target?: Pick<Event, 'from' | 'key'>;
}

/**
 * Why a message may not be from its sender, or isn't new.
 * - `former_key`: it was signed with a key that this device accepted, and that has been replaced.
 * - `unverified_key`: it was signed with a key that isn't current, and that this device never accepted. A server can
 *   make up such a key.
 * - `revoked_device`: its device was removed before the message's time, or was approved by a removed device.
 * - `repeated`: this device has opened another copy. It comes only with the code `replay`, if no other warning applies.
 */
export type Warning = '' | 'former_key' | 'unverified_key' | 'revoked_device' | 'repeated';

/** Returns the sentence to show for a warning. */
export function warningText(code: Warning): string;

/** What the sender signed. Use these values instead of the event's. */
export interface Opened {
  ok: true;
  kind: string;
  text: string;
  /** Base64 */
  data?: string;
  ref?: string;
  /** The message that the sender meant by `ref`. The server assigns IDs, so compare it with the one that you have. */
  target?: { from: string; key: string };
  thread?: string;
  inThread: boolean;
  mentions: string[];
  files: EncryptedFile[];
  forwarded?: string;
  /** The sender's time. Of several edits, the latest counts, but one with a warning never replaces one without. */
  ts: number;
  device: string;
  /** A summary carried an edit. */
  edited: boolean;
  /** It wasn't signed under the sender's current, accepted key. */
  formerKey: boolean;
  /** Show it with the message. A bot shouldn't act on a message that has one. */
  warning: Warning;
  /** The warning as a sentence, or ''. */
  warningMessage: string;
  /** The ID of a copy of this message that sorts later but was opened first. Don't act on the message twice. */
  replaces?: string;
}

export interface Unreadable {
  ok: false;
  /** Such as `not_recipient`. Hide a `replay` that has no `opened`: it is an outdated edit. */
  code: string;
  /** Says why, and what to do. */
  message: string;
  /** Open it again after the next change. */
  retry: boolean;
  /**
   * What a removed device or a planted key has signed, or the content of a second copy. Show it only together with its
   * warning, and don't act on it. Hide a second copy only if you show the first, which a failover may have lost.
   */
  opened?: Opened;
}

/** End-to-end encryption for one device of one user. Errors of the server are passed on. */
export class Encryption {
  private constructor();
  /** Loads the store without sending a request. Then pass it frames with `receive`. See also `attach`. */
  static open(options: Options): Promise<Encryption>;
  /**
   * Takes each `welcome`, response and pushed frame as soon as it arrives, as from the `frame` listener of a `Client`.
   * Its `event` listener isn't enough, because that holds a leave back while earlier events are missing.
   */
  receive(frame: Frame): void;
  /** Reads the user's records, so that `status` is current. */
  refresh(): Promise<void>;
  /** Calls a function after each change of keys or members. Returns how to stop. */
  onChange(listener: (change: Change) => void): () => void;
  close(): void;
  /** Reports whether `forget` would delete the user's last approved device, or keys that it hasn't passed on. */
  wouldLoseKeys(): Promise<boolean>;
  /** Marks this device as signed out. Call it before `forget`, while signed in. It never rejects or takes over 3 s. */
  retire(): Promise<void>;
  /** Destroys this device's keys and everything else in the store, and closes. */
  forget(): Promise<void>;

  readonly status: Status;
  /**
   * The user's keys were reset elsewhere, perhaps by someone who stole their token. `status` is `revoked`, and
   * `requestApproval` fails with `key_changed`. Ask whether they did it:
   * - Yes: have them compare their `fingerprint` with the device where they did, and call `acceptKey` for the user. Or
   *   call `recover` with the new code.
   * - No: sign them out everywhere, and call `reset`, which keeps the history.
   */
  readonly keyChanged: boolean;
  /** The user has had other keys, so an earlier recovery code may unlock more messages. */
  readonly hasFormerKeys: boolean;
  /** What this device shows while it is `waiting`. */
  readonly verificationCode: string;
  /** Creates the user's keys, and resolves with the recovery code. Nothing can show that again. */
  setUp(device?: { name?: string }): Promise<string>;
  /** Asks the user's other devices for approval, and resolves with the verification code. */
  requestApproval(device?: { name?: string }): Promise<string>;
  /**
   * Approves this device with the recovery code. The code of earlier keys only unlocks the messages of that time, and
   * then rejects with `former_recovery_code` unless the device is `ready`. If the code is that of the current key,
   * but this device has moved on from that key or set up another at the same time, it rejects with `key_changed`.
   */
  recover(code: string, device?: { name?: string }): Promise<void>;
  /**
   * Replaces the user's keys, and resolves with the new recovery code. Only the history that this device can read
   * remains. Other users are warned, and must admit the user to rooms again. On an approved device, rooms without
   * other members stay usable.
   */
  reset(device?: { name?: string }): Promise<string>;
  requests(): DeviceRequest[];
  /** Call it to show the list: `revoke` relies on the latest result. */
  devices(): Device[];
  /** Lets a device read the whole history, and send. */
  approve(id: string): Promise<void>;
  /** Removes another device, or rejects its request. Of the devices that it approved, those in `devices` remain. */
  revoke(id: string): Promise<void>;
  /** Prepares `revoke` for a confirmation dialog. */
  planRevocation(id: string): Promise<Revocation>;

  person(user: string): Promise<Person>;
  /** Trusts the `key` that `person` returned. It fails if that has changed again. */
  acceptKey(user: string, key: string): Promise<void>;
  /** Notes on this device whether the safety number was compared. */
  setVerified(user: string, key: string, verified: boolean): Promise<void>;

  isEncrypted(conv: string): boolean;
  createRoom(room: NewRoom): Promise<Conversation>;
  createDirect(user: string): Promise<Conversation>;
  /** Call it to show the list: `remove` and `leave` rely on the latest result. */
  members(conv: string): Promise<Member[]>;
  /** Reports whether this user created a room, with their current keys. Its signed records decide, not the server. */
  isCreator(conv: string): Promise<boolean>;
  /**
   * Returns the users whom a room's records admit, after a call of `members` or `isCreator`. Show those whom `members`
   * leaves out too: they read the next message if the server lists them by then.
   */
  admitted(conv: string): string[];
  /** Adds users to a room, and admits those who have keys. They read from now on. */
  add(conv: string, users: string[]): Promise<void>;
  /** Lets `pending` members read from now on. Call it only when a person has chosen to. */
  admit(conv: string, users: string[]): Promise<void>;
  /**
   * Lets this device send without the `users` of an `in_doubt` error, until a member admits them. Call it only when a
   * person has chosen to, instead of `admit`.
   */
  sendWithout(conv: string, users: string[]): Promise<void>;
  /** Of those whom the user admitted, the ones that `members` returned as `member` remain. Others become `pending`. */
  remove(conv: string, user: string, options?: RemovalOptions & { ban?: boolean }): Promise<void>;
  leave(conv: string): Promise<void>;
  /** Prepares `remove` or `leave` for a confirmation dialog. */
  planRemoval(conv: string, user: string): Promise<Removal>;

  /** Signs and encrypts a message, an edit or a reaction, once there is a connection. It doesn't send it. */
  seal(draft: Draft): Promise<Sealed>;
  /** Drops the ciphertext that is kept for retries. It also expires after two days. */
  sent(conv: string, key: string): Promise<void>;
  /** Decrypts and verifies a message, an edit or a reaction. It never rejects. */
  open(event: Event, options?: OpenOptions): Promise<Opened | Unreadable>;

  /** Resolves with the `payload` for a `signal` frame. */
  signSignal(conv: string, payload: string): Promise<string>;
  /** Resolves with what a current device of a current member signed, and rejects anything else. */
  verifySignal(frame: { conv: string; from: string; payload: string }): Promise<string>;
}

/** Returns encryption that uses a client's connection, and ends with it. Its `status` is current. */
export function attach(client: Client, store: Store): Promise<Encryption>;

/** Reports whether a conversation is encrypted. Its ID says so, which no server can change. */
export function isEncrypted(conv: string): boolean;

/**
 * Encrypts a file with a new key. Upload it with the name `encrypted` and the type `application/octet-stream`. A photo or
 * video in a `Blob` loses its location. To keep that, pass the Blob's `stream()`.
 */
export function encryptFile(
  source: ReadableStream<Uint8Array> | Blob): Promise<{ identity: string; stream: ReadableStream<Uint8Array> }>;

/** Decrypts a file. The promise or the stream fails with `damaged_file` if the file was altered or cut short. */
export function decryptFile(
  source: ReadableStream<Uint8Array> | Blob, identity: string): Promise<ReadableStream<Uint8Array>>;

/** The size of a file once it is encrypted. */
export function encryptedSize(size: number): number;

/** Its `message` is a sentence to show. */
export class EncryptionError extends Error {
  code: string;
  /**
   * A special case of the code: `unconfirmed_code` of `key_changed`, `nobody_admits` of `not_admitted`, or `erased` of
   * `no_keys`.
   */
  reason?: string;
  /** Whom it is about, for `key_changed` and `no_keys`. */
  users: string[];
  /** For `set_full` from `setUp` or `reset`. Show it: the new keys are stored, and are uploaded once there is room. */
  recoveryCode?: string;
}
