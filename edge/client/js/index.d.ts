// Type definitions for the client. docs/reference/protocol.md lists the fields of each frame. You can send and receive
// new frame types without upgrading the client.

/** A protocol frame. `t` is its type. */
export interface Frame {
  t: string;
  [field: string]: any;
}

/** A message, or another change to a conversation. */
export interface Event {
  conv: string;
  origin: string;
  seq: number;
  ts: number;
  n: number;
  epoch?: number;
  from: string;
  key: string;
  /** `message`, `edit`, `delete`, `reaction`, `join`, `leave`, or another kind. Later versions may add more. */
  kind: string;
  text?: string;
  data?: string;
  ref?: string;
  /** The root of the event's thread, unless that is `ref`. */
  thread?: string;
  /** The reply stays in its thread: the room doesn't show it. */
  in_thread?: true;
  mentions?: string[];
  files?: { id: string; name: string; type: string; size: number }[];
  /** The author of the original, if the message was forwarded. */
  forwarded?: string;
  /** History from another service, with its original time. Treat it as read. */
  imported?: true;
}

export interface Message {
  conv: string;
  text?: string;
  kind?: 'message' | 'edit' | 'delete' | 'reaction';
  ref?: string;
  /** Keeps a reply in its thread. */
  in_thread?: boolean;
  /** Base64 */
  data?: string;
  mentions?: string[];
  /** Idempotency key. Defaults to a random value. */
  key?: string;
  [field: string]: any;
}

export interface Sent {
  conv: string;
  origin: string;
  seq: number;
  ts: number;
  n: number;
  epoch?: number;
  dup?: true;
}

/** The beginning of a message. */
export interface Preview {
  id: string;
  from: string;
  ts: number;
  text?: string;
}

/** Whether this user follows a thread, and how far they have read it. */
export interface ThreadMark {
  conv: string;
  root: string;
  following?: true;
  read?: string;
}

export interface Thread extends ThreadMark {
  replies?: number;
  /** Up to five users who replied, the latest first. */
  participants?: string[];
  /** The root. Absent in a page of events. */
  first?: Preview;
  last_reply?: Preview;
  /** The unread replies, if this user follows the thread. */
  unread?: number;
  mentions?: number;
  /** There are more unread replies than were counted. */
  more?: true;
}

export interface Threads {
  threads: Thread[];
  /** Absent on the last page. */
  next?: string;
  /** Threads may be missing, because a part of the region is unavailable. */
  incomplete?: true;
}

/** The request that creates a room, or finds a direct conversation. */
export interface Create {
  t: 'create';
  /** A `group` is a direct conversation with 2 to 8 others. Its members are fixed, and determine its ID. */
  kind: 'room' | 'dm' | 'group';
  name?: string;
  members?: string[];
  /** A person has typed `members`, so they may be display names too. */
  display_names?: boolean;
  /** A request with the same key returns the same room. */
  key?: string;
  /** Pins a room to one of the `zones` in `welcome`, permanently: only the regions of that zone store it. */
  zone?: string;
  public?: boolean;
  announcement?: boolean;
}

/** The settings of a room. */
export interface Settings {
  /** Anyone can find and join the room. */
  public?: boolean;
  /** Only owners can post. */
  announcement?: boolean;
  /** The room is read-only. */
  archived?: boolean;
}

/** The request for a page of the user's mentions, thread replies and reactions, the latest first. */
export interface ListActivity {
  t: 'activity';
  kind?: ActivityItem['kind'];
  unread?: boolean;
  /** `next` of the previous page. */
  after?: string;
  limit?: number;
}

export interface Activity {
  items: ActivityItem[];
  /** Absent on the last page. Any page can be short or empty. */
  next?: string;
  /** Items may be missing. */
  incomplete?: true;
}

export interface ActivityItem {
  kind: 'mention' | 'reply' | 'reaction';
  ts: number;
  /** The mention, the thread's latest reply from another user, or the reaction. */
  event: Event;
  /** The message that was reacted to, or the first message of the thread. */
  parent?: Event;
  /** The number of unread replies, or 1 for an unread mention or reaction. */
  unread?: number;
}

/** The request for a page of the public rooms of all regions, sorted by name. */
export interface ListRooms {
  t: 'rooms';
  /** Words that must all occur in the name or topic. */
  query?: string;
  /** `next` of the previous page. */
  after?: string;
  limit?: number;
}

export interface Rooms {
  rooms: Room[];
  /** Absent on the last page. */
  next?: string;
  /** The regions that didn't respond, and whose rooms may be missing. */
  unreachable?: string[];
  /** There are too many rooms to search them all, so those whose names don't begin with the query may be missing. */
  incomplete?: boolean;
}

/** An entry of the directory of public rooms. */
export interface Room {
  id: string;
  name: string;
  topic?: string;
  zone?: string;
  member_count: number;
  announcement?: true;
  /** This user is a member. */
  joined?: true;
}

/** Passes a payload to other clients in a direct conversation. It may be lost: repeat it until it is acknowledged. */
export interface Signal {
  t: 'signal';
  conv: string;
  /** The one session that receives it. By default, all other sessions of both users do. */
  to?: string;
  /** Up to 32 KiB. The server doesn't read it. */
  payload: string;
}

/** A signal from another client. */
export interface SignalNotice extends Signal {
  from: string;
  /** The sender's session. It changes when they reconnect. */
  session: string;
}

/** Records the start or the end of a call. The first report of each counts. */
export interface ReportCall {
  t: 'call';
  conv: string;
  /** The call's ID: up to 48 letters, digits, hyphens or underscores. */
  call: string;
  state: 'started' | 'answered' | 'missed' | 'declined' | 'ended';
  /** With `started`: the server records a missed call unless `answered` or an end follows. */
  reports_answer?: boolean;
  video?: boolean;
  /** The duration, with `ended`. */
  seconds?: number;
}

export interface ICE {
  /** For `iceServers` of an RTCPeerConnection. Empty if the region has no relay. */
  servers: { urls: string[]; username: string; credential: string }[];
  /** Set `iceTransportPolicy` to `relay`. */
  relay_only?: true;
  /** When the credentials expire, in Unix milliseconds. */
  expires?: number;
}

export interface Conversation extends Frame, Settings {
  id: string;
  kind: string;
  /** A direct conversation between 3 to 9 people. Its `kind` is `room`, and it has no name: show its `members`. */
  group?: true;
  /** Everyone in a direct conversation or a group. */
  members?: { user: string; home: string }[];
  name?: string;
  /** The zone to which the room is pinned. */
  zone?: string;
}

export interface Welcome extends Frame {
  /** This user can make calls. */
  calls?: true;
  /** The zones to which this user can pin a new room. */
  zones?: string[];
  /** Conversations may be missing, because a part of the region is unavailable. */
  incomplete?: true;
}

/** What is unavailable while a part of the region is down. */
export interface Outage {
  /** The user may have more conversations than `welcome` lists. */
  incomplete: boolean;
  /** The known conversations that are unavailable. Messages to them wait in the client. */
  convs: string[];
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
}

export interface State {
  online: boolean;
  /** Why the client is disconnected. */
  reason: string;
}

/** Receives each event once and in order, and sends each message once, across reconnects and region changes. */
export class Client {
  /** Starts to connect. Throws a `TypeError` if `url` or `token` could never work. */
  constructor(options: Options);
  readonly connection: Connection;
  on(name: 'event', f: (event: Event) => void): this;
  on(name: 'thread_mark', f: (mark: ThreadMark) => void): this;
  on(name: 'signal', f: (signal: SignalNotice) => void): this;
  on(name: 'state', f: (state: State) => void): this;
  /** The client will not reconnect: it was closed, or the server rejected its token. */
  on(name: 'ended', f: (reason: RequestError) => void): this;
  on(name: 'welcome', f: (welcome: Welcome) => void): this;
  /** A listener has thrown or rejected. Delivery continues. */
  on(name: 'listener_error', f: (error: unknown) => void): this;
  /** The `token` function has failed. The client will call it again. */
  on(name: 'token_error', f: (error: unknown) => void): this;
  /** Other frames that the server pushes, by type, such as `conversation`, `mark` and `presence`. */
  on(name: string, f: (frame: any) => void): this;
  /** Removes a listener. */
  off(name: string, f: (value: any) => void): this;
  /** Resolves with `welcome` once the client is connected. */
  connected(): Promise<Welcome>;
  /** Sends a message and retries until the server acknowledges it. Messages of one conversation keep their order. */
  send(message: Message): Promise<Sent>;
  /** Creates a conversation. After a lost connection, retry with the same `key`. */
  request(frame: Create): Promise<Conversation>;
  /** Lists mentions, thread replies and reactions. */
  request(frame: ListActivity): Promise<Activity>;
  /** Lists or searches public rooms. */
  request(frame: ListRooms): Promise<Rooms>;
  /** Joins a public room. It is idempotent. */
  request(frame: { t: 'join_room'; conv: string }): Promise<Conversation>;
  /** Changes the given settings of a room that this user owns. */
  request(frame: { t: 'configure'; conv: string } & Settings): Promise<Frame>;
  /** Irreversibly deletes a room that this user owns. */
  request(frame: { t: 'delete_room'; conv: string }): Promise<Frame>;
  /** Describes a thread, after following, unfollowing or marking it. */
  request(frame: { t: 'thread'; conv: string; root: string; follow?: boolean; upto?: string }): Promise<Thread>;
  /** Lists the threads that this user follows, by their latest reply. */
  request(frame: { t: 'threads'; unread?: boolean; after?: string; limit?: number }): Promise<Threads>;
  /** Sends a signal, or records a call. */
  request(frame: Signal | ReportCall): Promise<Frame>;
  /** Returns the region's relay, with credentials. */
  request(frame: { t: 'ice' }): Promise<ICE>;
  /** Asks the administrators to review a message. */
  request(frame: { t: 'report'; conv: string; ref: string; reason: 'spam' | 'harassment' | 'inappropriate' | 'other' }): Promise<Frame>;
  /** Bans a user from a room that this user owns, or lifts the ban. */
  request(frame: { t: 'ban' | 'unban'; conv: string; user: string }): Promise<Frame>;
  /** Sends a request and resolves with its response. After a lost connection it fails with the code `lost`: the outcome is unknown. */
  request(frame: Frame): Promise<any>;
  /** Sends a frame that has no response, such as `typing`. Returns false if disconnected; a `mark` is then sent later. */
  post(frame: Frame): boolean;
  /** What was delivered, including the event that a listener is handling. Pass it as `resume` to a later client. */
  resumeState(): ResumeState;
  /** The current position in each conversation. Unlike `resumeState`, it doesn't cover conversations that begin later. */
  cursors(): Record<string, string>;
  /** What is unavailable on this connection. It changes with `welcome` and `outage`. */
  outage(): Outage;
  /** Ends the client for good. Unanswered calls fail. It is idempotent. */
  close(): void;
}

export interface ConnectionOptions extends Pick<Options, 'url' | 'token' | 'device' | 'calls'> {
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
    WebSocket?: new (url: string, protocols: any) => unknown;
    /** With this, `WebSocket` gets a list of subprotocols, and receives large frames as binary pieces. */
    DecompressionStream?: new (format: any) => unknown;
    fetch(url: string, init: any): Promise<any>;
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
  /** A protocol error code, `lost` or `closed`. */
  code: string;
  retry_ms?: number;
}

/** Orders the events of a conversation, as every region does. */
export function compare(a: Event, b: Event): number;

/** The ID of an event, as in `ref`. */
export function idOf(event: { origin: string; seq: number }): string;
