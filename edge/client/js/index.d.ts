// Type definitions for the client. The types of frames are generated from the protocol, in frames.d.ts.

import type * as Frames from './frames.js';

export type { Frames };

/** Any frame. Give a frame this type to send one that is newer than this client. */
export interface Frame {
  t: string;
  [field: string]: any;
}

/** A frame whose type the compiler doesn't know. It excludes literals, so that a misspelled `t` is an error. */
type UnknownFrame<T extends string> = Frame & { t: T } & (string extends T ? unknown : never);

/** The fields of a frame besides its type and request ID. */
type Fields<F> = Omit<F, 't' | 're'>;

/** A message, or another change to a conversation. */
export type Event = Fields<Frames.EventFrame>;

/** What `send` takes. */
export interface MessageFields extends Omit<Frames.SendRequest, 't' | 'key'> {
  /** Idempotency key. Defaults to a random value. */
  key?: string;
  /** Not needed. It lets a whole `send` frame be passed. */
  t?: string;
}

/** A message with any further fields. Give a message this type to send a field that is newer than this client. */
export interface Message extends Omit<MessageFields, 't'> {
  [field: string]: any;
}

export type Activity = Omit<Fields<Frames.ActivityFrame>, 'items'> & { items: ActivityItem[] };
export type ActivityItem = Omit<Frames.ActivityItem, 'kind' | 'event' | 'parent'> & {
  kind: NonNullable<ListActivity['kind']>;
  event: Event;
  parent?: Event;
};
export type Conversation = Omit<Frames.ConversationFrame, keyof Settings> & Settings & Frame;
export type Create = Frames.CreateRequest;
export type ICE = Fields<Frames.ICEFrame>;
export type ListActivity = Frames.ActivityRequest;
export type ListRooms = Frames.RoomsRequest;
export type Preview = Frames.Preview;
export type ReportCall = Frames.CallRequest;
export type Room = Frames.Room;
export type Rooms = Omit<Fields<Frames.RoomsFrame>, 'incomplete'> & { incomplete?: boolean };
export type Sent = Fields<Frames.SentFrame>;
export type Settings = Omit<Frames.ConfigureRequest, 't' | 'conv'>;
export type Signal = Frames.SignalRequest;
export type SignalNotice = Frames.SignalFrame;
export type Thread = Fields<Frames.ThreadFrame>;
export type ThreadMark = Fields<Frames.ThreadMarkFrame>;
export type Threads = Fields<Frames.ThreadsFrame>;
export type Welcome = Frames.WelcomeFrame & Frame;

export interface SendOptions {
  /** Stops the retries. `send` then fails with the code `aborted` and the message's `key`: it may already be stored. */
  signal?: AbortSignal;
}

export interface UploadOptions {
  /** The conversation that will get the file. A pinned room needs it, to keep the file in its zone. */
  conv?: string;
  /** The file's name, if it isn't that of a `File`. */
  name?: string;
  /** Keeps the location in a photo or video. By default, it is removed. */
  keepLocation?: boolean;
  /** Cancels the upload. */
  signal?: AbortSignal;
  /** Receives the number of bytes that the server has. */
  onProgress?(bytes: number): void;
}

/** What is unavailable while a part of the region is down. */
export interface Outage {
  /** The user may have more conversations than `welcome` lists. */
  incomplete: boolean;
  /** The known conversations that are unavailable. Messages to them wait in the client. */
  convs: string[];
}

/** Whether `event` is held up in a conversation, because events that the client has missed are unavailable. */
export interface Stall {
  conv: string;
  /** True again if more events were missed. False when `event` has caught up, or the user has left. */
  stalled: boolean;
}

export interface Options {
  /** The base URL of a node or region, such as https://chat.example.net. Its path is ignored. */
  url: string;
  /** A token, or a function that returns one. The function is called for each connection, and when the token has expired. */
  token: string | (() => string | Promise<string>);
  /** The device name to report to the server. */
  device?: string;
  /** Receive `signal` frames. */
  calls?: boolean;
  /** Decline other members' `mark` frames in rooms and groups. */
  noRoomReceipts?: boolean;
  /** Whether the user is away at first. Like `setAway`, it stops the client from following `document.hidden`. */
  away?: boolean;
  /** Where to resume: the result of `client.resumeState()` from a previous client of the same user. */
  resume?: ResumeState;
  /** The result of `client.cursors()`, in place of `resume`. Conversations without a cursor start at their end. */
  cursors?: Record<string, string>;
}

/** What a client has delivered. Save it as JSON, and pass it on unchanged. The Go client has the same format. */
export interface ResumeState {
  cursors: Record<string, string>;
  /** A conversation without a cursor is new, and starts with the user's join. */
  complete?: boolean;
  /** Without `complete`, such a conversation starts after this time, which is the server's. */
  since?: { ts: number; n: number };
  /** The URLs of other regions, which a later client tries if `url` doesn't respond. The Go client ignores them. */
  regions?: string[];
  /** The latest delivered events, by which a later client recognizes their copies from another region. */
  recent?: Original[];
}

/** An event that was delivered with its content. */
export interface Original {
  conv: string;
  from: string;
  key: string;
  id: string;
  ts: number;
  /** The IDs of the events that were delivered as a `dup` of it. */
  copies?: string[];
}

export interface State {
  online: boolean;
  /** Why the client is disconnected. */
  reason: string;
}

/** Receives each event once and in order, and sends each message once, across reconnects and region changes. */
export class Client {
  /**
   * Starts to connect. Given several URLs, the client prefers the first, and tries the others while it doesn't respond.
   * Throws a `TypeError` if `url` or `token` could never work.
   */
  constructor(options: Omit<Options, 'url'> & { url: string | string[] });
  readonly connection: Connection;
  on(name: 'event', f: (event: Event) => void): this;
  on(name: 'stalled', f: (stall: Stall) => void): this;
  /** A live event of a stalled conversation. It isn't delivered yet: `event` gets it again, after the missed ones. */
  on(name: 'early', f: (event: Event) => void): this;
  /** Other frames that the server pushes. `mark` is emitted once for each reader. */
  on<T extends keyof Frames.Pushed>(name: T, f: (frame: Frames.Pushed[T]) => void): this;
  /**
   * Each `welcome`, response and pushed frame as it arrives, before any other listener gets it. Events may be repeated
   * or out of order. It is for `Encryption.receive`: use `event` to show messages.
   */
  on(name: 'frame', f: (frame: Frame) => void): this;
  on(name: 'state', f: (state: State) => void): this;
  /** The client will not reconnect: it was closed, or its token was rejected or is another user's. */
  on(name: 'ended', f: (reason: RequestError) => void): this;
  on(name: 'welcome', f: (welcome: Welcome) => void): this;
  /** A listener has thrown or rejected. Delivery continues. */
  on(name: 'listener_error', f: (error: unknown) => void): this;
  /** The `token` function has failed. The client will call it again. */
  on(name: 'token_error', f: (error: unknown) => void): this;
  /** Frames that are newer than this client. */
  on(name: string, f: (frame: any) => void): this;
  /** Removes a listener. */
  off(name: string, f: (value: any) => void): this;
  /** Resolves with `welcome` once the client is connected. */
  connected(): Promise<Welcome>;
  /** Sends a message and retries until the server acknowledges it. Messages of one conversation keep their order. */
  send(message: MessageFields, options?: SendOptions): Promise<Sent>;
  /** As a callback, such as that of `map`. */
  send(message: MessageFields): Promise<Sent>;
  /** Uploads a file, and resolves with its entry for `files`. It continues after a lost connection or a failover. Anything but a `Blob` is a `TypeError`. */
  upload(file: Blob, options?: UploadOptions): Promise<{ id: string }>;
  /** Resolves with a temporary URL of a file in the connected region. Ask again if loading it fails. */
  fileURL(conv: string, id: string, options?: { thumbnail?: boolean }): Promise<string>;
  /** Lists mentions, thread replies and reactions. */
  request(frame: ListActivity): Promise<Activity>;
  /** Sends a request and resolves with its response. After a lost connection it fails with the code `lost`: the outcome is unknown. */
  request<T extends keyof Frames.Exchanges>(
    frame: { t: T } & Frames.Exchanges[T]['request'],
  ): Promise<Frames.Exchanges[T]['response']>;
  request<T extends string>(frame: UnknownFrame<T>): Promise<any>;
  /** Sends a frame that has no response, such as `typing`. Returns false if disconnected; a `mark` is then sent later. */
  post(frame: Frames.Notices[keyof Frames.Notices]): boolean;
  post<T extends string>(frame: UnknownFrame<T>): boolean;
  /** What was delivered, including the event that a listener is handling. Pass it as `resume` to a later client. */
  resumeState(): ResumeState;
  /** The current position in each conversation. Unlike `resumeState`, it doesn't cover conversations that begin later. */
  cursors(): Record<string, string>;
  /** What is unavailable on this connection. It changes with `welcome` and `outage`. */
  outage(): Outage;
  /** Says whether the user is away from the app, and so needs notifications. Until then, `document.hidden` says that. */
  setAway(isAway: boolean): void;
  /** Ends the client for good. Unanswered calls fail. It is idempotent. */
  close(): void;
}

export interface ConnectionOptions extends Pick<Options, 'token' | 'device' | 'calls' | 'noRoomReceipts'> {
  /** The origin of a node or region. */
  url: string;
  /** Further origins, for when neither `url` nor a known region responds. */
  fallbacks?: string[];
  /** Returns the cursors for the next `hello`. On a slow network, they should fit in `bytes`. */
  cursors(bytes?: number): Record<string, string>;
  /** Reports whether the user is inactive. */
  away?(): boolean;
  on: {
    state(): void;
    welcome(frame: Welcome): void;
    /** Receives the frames that the server pushes. */
    frame(frame: Frame): void;
    /** Receives each response, before any later frame. */
    answer?(frame: Frame): void;
    signedOut(message: string): void;
    tokenError?(error: unknown): void;
  };
  /** The platform's network, timers and monotonic clock. */
  env: {
    /** The connection follows its `online` and `offline` events. */
    window?: Pick<EventTarget, 'addEventListener' | 'removeEventListener'>;
    WebSocket?: new (url: string, protocols: any) => unknown;
    /** With this, `WebSocket` gets a list of subprotocols, and receives large frames as binary pieces. */
    DecompressionStream?: new (format: any) => unknown;
    fetch(url: string, init: any): Promise<any>;
    /** False if the responses of `fetch` have no `body` to read from. The connection then never uses an event stream. */
    canStream?: boolean;
    now(): number;
    setTimeout(f: () => void, ms: number): unknown;
    clearTimeout(timer: any): void;
    random(): number;
  };
}

/** A session that reconnects and fails over. Unlike `Client`, it doesn't order events or resend messages. */
export class Connection {
  constructor(options: ConnectionOptions);
  readonly state: 'connecting' | 'online' | 'waiting' | 'closed';
  /** Why the latest connection failed or ended. */
  readonly reason: string;
  /** The latest `welcome`. */
  readonly welcome: Welcome | null;
  /** The token of the latest connection. */
  readonly token: string;
  readonly hasOutage: boolean;
  open(): void;
  close(): void;
  /** Skips the delay before the next attempt to connect. */
  retryNow(): void;
  /** Shortens that delay to half a second at most, unless the server has asked for it. Call it when the user acts. */
  retrySoon(): void;
  /** Tells the connection whether the device has a network. */
  network(isAvailable: boolean): void;
  /** Pings the server, to detect a connection that was lost while the device slept. */
  check(): void;
  /** Fails with the code `lost` if disconnected. */
  request(frame: Frame): Promise<any>;
  post(frame: Frame): boolean;
}

/** A position in a conversation: the last `seq` from each origin. */
export type Cursor = Map<string, number>;

export namespace Cursor {
  function parse(text?: string): Cursor;
  function format(cursor: Cursor): string;
  /** Reports whether a cursor covers an event. */
  function has(cursor: Cursor, event: { origin: string; seq: number }): boolean;
  /** Reports whether `a` covers all that `b` does. */
  function covers(a: Cursor, b: Cursor): boolean;
  /** The number of events after `a`, up to `b`. */
  function count(a: Cursor, b: Cursor): number;
  /** The cursor that covers both. */
  function max(a: Cursor, b: Cursor): Cursor;
}

export class RequestError extends Error {
  /** A protocol error code, `lost`, `closed` or `aborted`. */
  code: string;
  /** With `aborted`, the message's key. Sending it again with this key can't create a duplicate. */
  key?: string;
  retry_ms?: number;
  /** With `unavailable`, what the request needs: an old message (`history`), or another region's users (`name`). */
  reason?: string;
  /** Identifies `message` if it is a sentence for users, so that you can translate it. */
  text_id?: string;
  /** The values of that sentence's placeholders, by name. */
  text_args?: Record<string, string>;
}

/** Returns a new idempotency key, for a message that you store before you send it. It needs no WebCrypto. */
export function newKey(): string;

/** Orders the events of a conversation, as every region does. */
export function compare(a: Event, b: Event): number;

/** The ID of an event, as in `ref`. */
export function idOf(event: { origin: string; seq: number }): string;
