// Types of options, events and states.

import type { RefusedError, StarlingError } from "./errors.js";
import type { Dial, WebSocketConstructor } from "../connection/transport.js";

/** What to learn about a channel's other members: who they are, how many there are, or nothing. */
export type PresenceMode = "full" | "count" | "none";

/** Who does not receive an event: this client, all clients of its member, or nobody. */
export type Except = "connection" | "member" | "none";

/** What a member may do in a channel. `edit` and `delete` are about the messages of others. */
export type Action =
  | "join" | "publish" | "presence" | "typing" | "history" | "edit" | "stop" | "delete"
  /** It replaces `publish` in a room of two that a block has closed. */
  | "deleteOwn";

/** What a history rule can turn on: `mentions` with `notify`, and the others with the field of their name. */
export type Feature = "mentions" | "files" | "search" | "quotes" | "blocks" | "reports" | "push";

/** The argument of `getToken`. */
export interface TokenRequest {
  /**
   * `connect`: there is no token yet; `expiring`: the token expires soon; `refused`: a gateway
   * refused it; `forbidden`: it does not allow a join; `requested`: your backend has asked for a new
   * one, because it has changed what this member may do.
   */
  reason: "connect" | "expiring" | "refused" | "forbidden" | "requested";
  /** Aborts after 30 s, when the client stops waiting. */
  signal: AbortSignal;
}

export interface JoinOptions {
  /** Default: full. */
  presence?: PresenceMode;
  /** This member's data, which the others see in `presence.data`: see `update`. Default: keep it. */
  data?: unknown;
  /**
   * How many of the latest messages to receive at first, and again after a gap with `refill`, from
   * 1 to 10000. Default: none.
   */
  history?: number;
  /**
   * An offset from the HTTP API. The channel begins with all messages since then, instead of the
   * latest ones. If some are missing, there is a gap first.
   */
  after?: string;
}

/** A place for texts on this device, such as React Native's AsyncStorage. */
export interface KeyValueStorage {
  getItem(key: string): Promise<string | null> | string | null;
  setItem(key: string, value: string): unknown;
  removeItem(key: string): unknown;
}

export interface Options {
  /**
   * Whom the client is for. With `getToken`, another member's token counts as nobody's. Without a token, it is the
   * id for gateways that allow anonymous clients.
   */
  member?: string;
  /** A token that does not expire while the client is in use. */
  token?: string;
  /**
   * Returns a new token: to connect, before the old one expires, and after a gateway has refused
   * it. Returns null if nobody is signed in.
   */
  getToken?: (request: TokenRequest) => string | null | Promise<string | null>;
  /** Where the client keeps its member's work. Its methods may return promises. Default: localStorage. */
  storage?: KeyValueStorage;
  /** A WebSocket constructor. Default: the global one, which browsers, React Native and Node have. */
  WebSocket?: WebSocketConstructor;
  /**
   * A transport to use if WebSocket connections never open, for example behind a proxy. Default:
   * none.
   */
  fallback?: Dial;
  /**
   * The limit of the random wait between attempts, which doubles each time. Default: from 1000 to
   * 30000 ms, but at most 3000 during the 15 s after a gateway has announced its stop.
   */
  backoff?: {
    firstMs?: number;
    maxMs?: number;
  };
  /** The maximum number of publishes without an answer. Default: 256. */
  maxQueued?: number;
  /** How long a publish may take, in milliseconds, up to 110000. Default: 100000. */
  publishTimeoutMs?: number;
  /** Replaces Math.random, for tests. */
  random?: () => number;
}

/** The state of the client's connection. Each change creates a new object. */
export interface Status {
  /**
   * `idle`: not connected yet; `waiting`: until `retryAt`; `failed`: stopped because of `error`;
   * `closed`: by the program.
   */
  readonly phase: "idle" | "connecting" | "online" | "waiting" | "failed" | "closed";
  /**
   * Whether `getToken` has named a member. It is undefined until then, also after the Back button and when another
   * tab has seen somebody else. Unless it is true, show nothing of the member, and let nobody write.
   */
  readonly signedIn: boolean | undefined;
  /** Whether a new connection is about to replace the current one. */
  readonly moving: boolean;
  /** The gateway's name, or "" if there is no connection. */
  readonly gateway: string;
  readonly connId: string;
  /** The member id according to the gateway. */
  readonly memberId: string;
  /** The gateway's limit for frames, or Infinity if there is no connection. */
  readonly maxMessageBytes: number;
  /** The last round trip time in milliseconds, or null if unknown. */
  readonly rttMs: number | null;
  /** The time of the next attempt, as of Date.now(), or 0 if there is none. */
  readonly retryAt: number;
  /** Why the last attempt failed, or why the client has stopped. */
  readonly error: StarlingError | null;
}

/** Events of a client. */
export interface ClientEvents {
  status: Status;
  /** An error of the connection or a channel. The client goes on unless `phase` is `failed`. */
  error: StarlingError;
  /** Another member may follow, for example after `close`. Forget what you show of the previous one. */
  reset: void;
  /** These entries of the inbox have changed, or any. It follows this connection's first `inbox` request. */
  "starling:inbox": {
    readonly channels?: string[];
    /** Has the joined ones that only their own events have changed, and the time of the first. */
    readonly since?: Readonly<Record<string, number>>;
  };
  /** Each event of the current connection. @internal */
  "starling:frame": Frame;
  /** A gateway has accepted a new connection, or a new token. @internal */
  "starling:accepted": void;
}

/** `joining`: also while there is no connection; `refused`: the client isn't allowed to join. */
export type ChannelState = "left" | "joining" | "joined" | "refused";

/** The channel was joined for the first time, after a reconnect or on another gateway. */
export interface Joined {
  readonly gateway: string;
  /** How long there was no connection, in milliseconds; 0 the first time and after a move. */
  readonly awayMs: number;
  /** Whether a gateway has not confirmed the join yet. Its first events may be missing. */
  readonly partial: boolean;
}

/** Events may be missing. Load what you need from your own storage. */
export interface Gap {
  /**
   * `lost`: events from `gateway` may be missing; `away`: there was no connection for `awayMs`, or
   * messages since `after` are missing; `partial`: a gateway had not confirmed the join.
   */
  readonly reason: "lost" | "away" | "partial";
  readonly gateway?: string;
  readonly awayMs?: number;
  /** Whether the latest messages follow, as requested with `join`: clear those that you show. */
  readonly refill: boolean;
}

/** Events of the channel itself. Applications cannot publish these types. */
export interface ChannelEvents {
  join: Joined;
  gap: Gap;
  error: RefusedError;
  "starling:edited": Edited;
  "starling:deleted": Deleted;
  "starling:appended": Appended;
  "starling:read": Read;
  "starling:seen": Seen;
  /** `allowed` has changed, which includes the first join, and leaving. */
  "starling:allowed": { readonly allow: readonly Action[] };
  /** Members were added or removed, or have another role. It comes at most once a second. */
  "starling:memberships": { readonly channel: string };
}

/** A message has a new payload. */
export interface Edited {
  readonly mid: string;
  /** How often it was edited. A payload with a lower number is older. */
  readonly rev: number;
  readonly payload: any;
  /** The member who edited it; undefined if a backend did. */
  readonly by?: string;
}

/** Whether a message that a backend has opened still grows, or how it has ended. `lost`: the backend has gone. */
export type OpenState = "open" | "done" | "failed" | "stopped" | "lost";

/** The fields that Starling adds to the payload of a message that a backend opens. */
export interface OpenPayload<I = unknown> {
  readonly state: OpenState;
  /** The items so far. Once the message has ended, neighboring strings are one. */
  readonly items: readonly I[];
}

/**
 * The next items of an open message, each once and in order. It ends with `starling:edited`, which has all
 * items. After a gap, load it again.
 */
export interface Appended {
  readonly mid: string;
  /** The index of the first item. */
  readonly at: number;
  readonly items: readonly unknown[];
}

/** A message was deleted. */
export interface Deleted {
  readonly mid: string;
  /** The type, author and time of the deleted message. If the channel has forgotten it: "unknown", none and 0. */
  readonly type: string;
  readonly from?: string;
  readonly at: number;
  /** The mid of the message that it was about, if any. */
  readonly about?: string;
  /** The member who deleted it; undefined if a backend did. */
  readonly by?: string;
}

/** This member has read the messages up to this one, maybe on another device. */
export interface Read {
  readonly mid: string;
}

/** Another member has read the messages up to `read`, whose `ts` is `at`. */
export type Seen = Required<Omit<Membership, "role">>;

/** Somebody whom this member has blocked. */
export interface Block {
  readonly member: string;
  /** When the block began, in Unix milliseconds. */
  readonly since: number;
  /** What was passed to `block`. */
  readonly name?: string;
}

/** A member of a channel. The position needs `shareReads` in the channel's history rule. */
export interface Membership {
  readonly member: string;
  /** "member", unless your backend has set another. */
  readonly role?: string;
  /** The mid of the last message that the member has read, if any. */
  readonly read?: string;
  /** The `ts` of that message. */
  readonly at?: number;
}

/** What a member has chosen for one of their rooms. It applies on all devices, and other members never see it. */
export interface MemberState {
  /** A muted room causes no notices, and is not in the total of unread messages. */
  muted?: boolean;
  /** A hidden room is not in the inbox until its next message. */
  hidden?: boolean;
  /** Until the next read, a marked room counts as at least one unread message in totals. */
  markedUnread?: boolean;
}

/** What members can change about their own membership. Omitted fields stay as they are. */
export type MembershipChange = MemberState;

export interface PageOptions {
  /** How many to load: up to 100 messages or entries of the inbox (default: 50), or 1000 memberships (default: 100). */
  limit?: number;
  /** The `next` of the previous page. */
  cursor?: string;
}

export interface MembershipPage {
  /** Sorted by member. */
  readonly memberships: Membership[];
  /** The cursor of the next page, if there is one. */
  readonly next?: string;
}

export interface InboxOptions extends PageOptions {
  /** Up to 100 channels to load instead of a page. The reply omits those without a membership. */
  channels?: string[];
  /** Whether to include hidden rooms. Default: false. */
  hidden?: boolean;
  /** Whether to count all unread messages, which can take a second. With it, `channels` may be empty. */
  total?: boolean;
}

/** A channel in which this member has a membership. */
export interface InboxEntry<E extends object = Record<string, any>> extends Readonly<MemberState> {
  readonly channel: string;
  /** The number of unread messages, up to 100. */
  readonly unread: number;
  /** The number of unread mentions, up to 100, including those in threads. Undefined if the room offers none. */
  readonly mentions?: number;
  /** The mid of each message whose thread has some of those mentions, if any. */
  readonly threads?: readonly string[];
  /** Whether other rooms have blocks, but this one does not. */
  readonly ignoresBlocks?: boolean;
  /** The mid of the last message that the member has read, if any. */
  readonly read?: string;
  /** The time of `last` or of the membership, whichever is later, in milliseconds since 1970. */
  readonly ts: number;
  /** The newest message that is neither deleted nor about another one, if any. */
  readonly last?: SentOf<E>;
  /** What your backend has stored with this member's membership, if anything. */
  readonly data?: unknown;
  /** What your backend has stored for the room, if anything, such as its title. All members get the same. */
  readonly room?: unknown;
}

export interface InboxPage<E extends object = Record<string, any>> {
  /** The highest `ts` comes first. */
  readonly channels: InboxEntry<E>[];
  /** With the option `total`: the sum of the counts of all rooms that are neither muted nor hidden, up to 1000. */
  readonly unread?: number;
  /** With that option, if the gateway offers mentions: the sum of all rooms' `mentions`, up to 1000. */
  readonly mentions?: number;
  /** Up to 100 of the rooms that have those mentions. */
  readonly mentioned?: string[];
  /** The cursor of the next page, if there is one. */
  readonly next?: string;
}

/** A message that names this member. It has `unread` until the member has read it. */
export type Mention<E extends object = Record<string, unknown>> =
  PublishedOf<E> & { readonly mid: string; readonly unread?: boolean };

/** A page of messages from several channels. */
export interface FoundPage<M> {
  /** The newest comes first. */
  readonly messages: M[];
  /** The cursor of the next page, if there is one. A short or empty page can have it, too. */
  readonly next?: string;
}

export interface SearchOptions extends PageOptions {
  /** The only room to search. Default: all of the member's rooms. */
  channel?: string;
}

/** A message that a search has found. */
export type Found<E extends object = Record<string, unknown>> = PublishedOf<E> & { readonly mid: string };

export interface SearchPage<E extends object = Record<string, unknown>> extends FoundPage<Found<E>> {
  /** Whether messages may be missing, because some are waiting for the index. */
  readonly partial?: boolean;
}

/** What a member has not read, by channel. */
export interface Unread {
  /** The number of messages, up to 100. */
  readonly unread: Record<string, number>;
  /** The mid of the last message that the member has read, if any. */
  readonly read: Record<string, string>;
  /** The mid of the oldest unread message, if that was asked for. @internal */
  readonly first?: string;
}

/** A published event. */
export interface Published<P = unknown, T extends string = string> {
  readonly type: T;
  readonly channel: string;
  /** The publisher's member id; undefined if a backend published without one. */
  readonly from: string | undefined;
  /** The message id: the same for all receivers, and never reused. */
  readonly mid: string | undefined;
  /** The key with which it was published. Only its author gets it. */
  readonly key?: string;
  readonly payload: P;
  /** When the gateway sent it, in milliseconds since 1970. */
  readonly ts: number;
  /** The publisher's name, picture and so on, from its token, in channels with history. */
  readonly info?: any;
  /** How often it was edited, if ever. */
  readonly rev?: number;
  /** Whether it was deleted: see HistoryOptions. */
  readonly deleted?: boolean;
  /** Whether it is not in the channel's history, although there is one: see PublishOptions. */
  readonly signal?: boolean;
  /** The mid of the message that it is about, if any: see PublishOptions. */
  readonly about?: string;
  /** False if a message of the type `turn` was published, which members can do, instead of opened. */
  readonly opened?: false;
  /** In pages with the option `related`: the latest events about it, if any, oldest first. */
  readonly related?: Published<any>[];
  /** In those pages: the number of events about it, by type, up to 1000 of each. */
  readonly counts?: Record<string, number>;
  /** In pages, if the channel offers `quotes`: the message that the payload's `quote` names. It may be left out. */
  readonly quoted?: Quoted;
}

/** The original of a quote. It is `gone` if it is deleted, expired, hidden from the member, or not in the channel. */
export type Quoted<P = any> =
  | { readonly mid: string; readonly gone: true }
  | ({ readonly mid: string; readonly gone?: undefined; readonly from?: string }
    & Pick<Published<P>, "type" | "info" | "ts" | "rev" | "about" | "opened" | "payload">);

/**
 * An event of any type in E. Checking its `type` narrows its `payload`, unlike with
 * `Published<E[keyof E]>`.
 */
export type PublishedOf<E extends object> = [keyof E & string] extends [never]
  ? Published<E[keyof E]>
  : { [K in keyof E & string]: Published<E[K], K> }[keyof E & string];

export interface HistoryOptions {
  /** The mid of the message before which to load. Default: load the latest ones. */
  before?: string;
  /** Instead of `before`: the mid of the message after which to load. */
  afterMid?: string;
  /** Instead of `before`: the mid of a message to load with those before and after it. */
  around?: string;
  /** Loads only the events about the message with this mid: its thread. */
  about?: string;
  /** Leaves out events with `about`, and attaches so many to their message instead, from 0 to 100. */
  related?: number;
  /** From 1 to 10000. Default: 50. */
  limit?: number;
  /**
   * Whether to include deleted messages, with `deleted: true` and the payload null. Default: false.
   */
  deleted?: boolean;
}

/** Messages from a channel's history. */
export interface History<E extends object = any> {
  /** The oldest comes first. */
  readonly messages: Published<E[keyof E]>[];
  /** Whether there are older ones. */
  readonly more: boolean;
  /** Whether there are newer ones. Only with the options `afterMid`, `around`, `about` or `related`. */
  readonly newer?: boolean;
  /** With `related`: the database did not answer, so messages from SQL may lack their first events. */
  readonly partial?: boolean;
}

/** Like History, but checking a message's `type` narrows its `payload`. */
export interface Page<E extends object = any> extends Omit<History<E>, "messages"> {
  readonly messages: PublishedOf<E>[];
}

/** An event that a backend sent to this member on all devices. */
export type Sent<P = unknown, T extends string = string> = Omit<Published<P, T>, "channel">;

/** A sent event of any type in E. Checking its `type` narrows its `payload`. */
export type SentOf<E extends object> = [keyof E & string] extends [never]
  ? Sent<E[keyof E]>
  : { [K in keyof E & string]: Sent<E[K], K> }[keyof E & string];

/** Events that a backend sends to this member on all devices. E has their payload types. */
export interface Direct<E extends object = any> {
  /** Calls the listener for events of a type, or all with `*`. Returns a function to remove it. */
  on<K extends keyof E & string>(type: K, listener: (payload: E[K], event: Sent<E[K], K>) => void): () => void;
  on(type: "*", listener: (payload: E[keyof E], event: SentOf<E>) => void): () => void;
  /** @internal */
  _event(frame: Frame, isCurrent: boolean): void;
}

export interface PublishOptions {
  /** Default: connection. */
  except?: Except;
  /** Gateways drop repeated publishes with the same key for 2 minutes. Default: a random key. */
  key?: string;
  /** Overrides the option publishTimeoutMs. */
  timeoutMs?: number;
  /**
   * False for a signal, such as a cursor position: it is not in the history, and dropped if it cannot
   * be sent at once. Default: true.
   */
  store?: boolean;
  /**
   * A name for signals that replace each other. The newest one of each name is sent as soon as that
   * is possible, also after a reconnect, and slow receivers get only that. Older ones are dropped.
   */
  latest?: string;
  /**
   * The mid of the message that this event belongs to, such as a reaction or a reply. It is never unread.
   * The channel needs history.
   */
  about?: string;
  /** Publishes without `about` while gateways refuse it, because their history rules differ. @internal */
  aboutIsOptional?: boolean;
  /** @internal */
  progress?: Progress;
}

/** What the client and the sender of a publish tell each other. @internal */
export interface Progress {
  /** Fails the publish, unless it is on its way and a gateway accepts it. */
  cancel?(): void;
  /** Whether it has failed, although a gateway may have accepted it. */
  isInDoubt?: boolean;
  /** The `Author` who wrote the message. A repetition must not pass to the next member. */
  author?: number;
  /** Whether its key is random, so that a late retry can only find this message. */
  mayBeLate?: boolean;
  /** When an earlier request began that a gateway may have accepted, by `Date.now()`. */
  triedAt?: number;
  /** Whether a reply had `partial`. Then only the database can tell whether the message was lost. */
  wasPartial?: boolean;
  /** Whether it is sent now or never, and holds up no other message. */
  isOnce?: boolean;
}

/** A frame from a gateway. */
export interface Frame {
  type: string;
  id?: number;
  channel?: string;
  from?: string;
  mid?: string;
  key?: string;
  offset?: string;
  /** Set by the client. */
  signal?: boolean;
  ts: number;
  payload: any;
}
