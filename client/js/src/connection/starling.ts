// The client: channels over one connection.

import { Channel } from "../channel/channel.js";
import { type Connection, isEvent } from "./connection.js";
import { Connector, onWake } from "./connector.js";
import { BUILD } from "../base/build.js";
import { Emitter, Receiver } from "../base/emitter.js";
import { ClosedError, RefusedError, StarlingError } from "../base/errors.js";
import { setInFront } from "../base/front.js";
import { Device } from "./device.js";
import { type Author, Identity, KNOWN_MEMBER, type Verdict } from "./identity.js";
import type { Setup } from "../follower/contract.js";
import { attempt, resolve } from "../base/platform.js";
import { Queue, READS, type Request } from "./queue.js";
import { onReturn } from "./tabs.js";
import { signedOut } from "./token.js";
import { Watch } from "./watch.js";
import type {
  Block, ClientEvents, Direct, Feature, FoundPage, Frame, InboxOptions, InboxPage, Mention, Options, PageOptions,
  SearchOptions, SearchPage, Status, Unread,
} from "../base/types.js";

const LEAVE_MS = 1_000;
// How long a signal waits until it is known who is signed in.
const SIGNAL_MS = 2_000;
/** The types of requests about something that the member has seen. The next member never takes them over. */
const IS_PERSONAL = /^(edit|delete|stop|read|membership|block|upload|file|report|review)$/;

/**
 * A Starling client. It connects when a channel is joined, or with `connect`, and uses one
 * connection for all channels until `close`. E has the payload types of channel events, and D those
 * of direct events.
 */
export class Starling<E extends object = Record<string, any>, D extends object = any> extends Emitter<ClientEvents> {
  /** Events that a backend sends to this member on all devices. They need no channel. */
  readonly direct: Direct<D> = new Receiver<any>() as any;
  #channels = new Map<string, Channel<any>>();
  #identity: Identity;
  /** The channels to be in, each with the author of its join. */
  #wanted = new Map<Channel<any>, Author>();
  #connector: Connector;
  #queue: Queue;
  #device: Device;
  #watch: Watch;
  #setup: Setup;
  #hasGetToken: boolean;
  /** Whether the latest answer of getToken was that nobody is signed in. */
  #isAbsent = false;
  #phase: "idle" | "on" | "failed" | "closed" = "idle";
  #error: StarlingError | null = null;
  #status!: Status;
  #features: string[] | undefined;
  #stopWatching: (() => void) | undefined;

  /**
   * url is the address of /ws: ws, wss, http or https, or relative to the page. The client needs
   * neither a page nor a WebSocket before it connects, so servers can create one, too.
   */
  constructor(url: string | URL, options: Options = {}) {
    super();
    this.#identity = new Identity(options);
    this.#hasGetToken = Boolean(options.getToken);
    this.#queue = new Queue(options.maxQueued, options.publishTimeoutMs ?? undefined);
    this.#connector = new Connector(`${url}`, options, this);
    this.#setup = { build: BUILD, url: attempt(() => resolve(`${url}`)) ?? `${url}`, options };
    this.#device = new Device(this.#setup.url, options.storage);
    this.#watch = new Watch(this.#identity, this.#connector, this.#device, this);
    this._changed();
  }

  /** The state of the connection. Each change creates a new object. */
  get status(): Status {
    return this.#status;
  }

  /** Returns who is signed in. It is no getter, because stores would wrap the result in a Proxy. @internal */
  getIdentity(): Identity {
    return this.#identity;
  }

  /** Returns what this device keeps for the cluster's members. @internal */
  getDevice(): Device {
    return this.#device;
  }

  /** Returns how the client was created. It is frozen, like the rest of follower/contract.ts. @internal */
  getSetup(): Setup {
    return this.#setup;
  }

  /** The member whom a gateway has welcomed, also while there is no connection, or "". @internal */
  get member(): string {
    return this.#identity.welcomed;
  }

  /** Whether the client is waiting to learn who is signed in. @internal */
  get asking(): boolean {
    return this.#phase !== "failed" && this.#identity.isAsking;
  }

  /** The absolute address of /ws, once a gateway has answered. @internal */
  get address(): string {
    return this.#connector._address;
  }

  /** The gateway's time in its latest answer, if there is a connection. @internal */
  get answeredAt(): number | undefined {
    return this.#connector._current?._answeredAt;
  }

  /**
   * Reports whether the gateway offers a feature in some channels. That is false until the client is online, and
   * stays while there is no connection. A change emits `status`.
   */
  offers(feature: Feature): boolean {
    return Boolean(this.#features?.includes(feature));
  }

  /**
   * Says whether the app is in front. Message lists mark nothing as read while it is not, or its page is hidden.
   * By default, and with undefined, a page is in front while its window has the focus.
   */
  setInFront(isInFront: boolean | undefined): void {
    setInFront(this, isInFront);
  }

  /** Returns the channel with this name, always the same object, without joining it. */
  channel<C extends object = E>(name: string): Channel<C> {
    let channel = this.#channels.get(name);
    if (!channel) this.#channels.set(name, (channel = new Channel<any>(name, this, this.#connector)));
    return channel;
  }

  /**
   * Connects, also after `close` or a failure. An online client moves to a new connection. Later joins and
   * requests wait until `getToken` has shown who is signed in. While it fails, the member stays the same.
   */
  connect(): void {
    const before = this.#phase;
    const hasMember = before === "on" || (before === "idle" && this.#connector._isResting);
    if (hasMember) void this.#watch._ask("sign-in");
    // `close` may still be waiting, with the connection of the previous member.
    else this.#connector._stop();
    if (before !== "on") {
      this.#phase = "on";
      this.#error = null;
      if (before !== "idle" && !this.#identity.fixed) {
        // Nobody knows yet who is signed in now, or who has written while the client was stopped.
        this.#identity.forget("unknown");
        this.#forget(before === "failed");
      }
      // The question comes first, so that a new connection waits for it.
      const ends = [
        onReturn((isBack) => this.#watch._look(isBack)),
        onWake((online) => this.#connector._check(online), () => this.#pause()),
      ];
      this.#stopWatching = () => {
        for (const end of ends) end?.();
        this.#watch._stop();
      };
    }
    this.#connector._start();
    if (!hasMember) this.#watch._begin();
    // A disconnected client only learns of another tab's sign-out now. This call is for whoever has come since.
    else if (this.#watch._look(false)) this.connect();
  }

  /** Changes the option `member` of a client with `getToken`. @internal */
  expect(member: string | undefined): void {
    const [identity, expected] = [this.#identity, member ? `${member}` : undefined];
    // A member whom only the option has named goes with it, or the next one would get their work.
    if (identity.member && (expected ? identity.member !== expected : !identity.subject)) this.#connector._dismiss();
    identity.expected = expected;
  }

  /**
   * Asks who is signed in, as when the user returns to the page. With isInDoubt, the client also hides its member
   * until there is an answer, as when another tab has seen somebody else. @internal
   */
  recheck({ isInDoubt = false } = {}): void {
    if (isInDoubt && this.#phase === "on") this.#watch._doubt();
    if (this.#phase === "on") void this.#watch._ask("routine");
    else this.connect();
    this._changed();
  }

  /** The Back button may restore the page. Its edits and deletions must not undo then what later pages have done. */
  #pause(): void {
    const err = new StarlingError("dropped", "not accepted before the page was left");
    this.#queue._failWrites(err, ({ _type }) => _type === "edit" || _type === "delete");
    this.#connector._pause();
    this.#watch._doubt();
  }

  /** @internal */
  _release(author: Author, hasFailed = false): void {
    if (this.#phase === "failed") return;
    const joins = [...this.#wanted].filter(([, joiner]) => this.#isPending(joiner));
    this.#identity.settle(author, { hasFailed });
    for (const connection of this.#connector._usable) this.#subscribe(connection, joins);
    for (const [channel] of this.#wanted) channel.typing._repeat();
    this.#queue._flush();
    this._changed();
  }

  #isPending(author: Author): boolean {
    return this.#identity.standingOf(author) === "pending";
  }

  /**
   * Returns the author of new work. An idle client connects for it. One whose question has failed asks again, and
   * so does one without a member before it writes.
   */
  #begin(isWrite = false): Author {
    const { state, isAsking } = this.#identity;
    const mustAsk = state === "unsure" || (state === "nobody" && isWrite && this.#hasGetToken);
    if (this.#phase === "idle") this.connect();
    else if (this.#phase === "on" && mustAsk && !isAsking) void this.#watch._ask("work");
    return this.#identity.author;
  }

  /** Notes that a message was written which is published later. Returns the author of new work. @internal */
  written(author?: Author): Author {
    const current = this.#begin(true);
    this.#connector._written(this.#isPending(author ?? current));
    return current;
  }

  /** Sends those joins that need not wait any more. */
  #subscribe(connection: Connection, joins: Iterable<[Channel<any>, Author]>): void {
    for (const [channel, author] of joins) if (!this.#isPending(author)) channel._subscribe(connection);
  }

  /**
   * Leaves all channels, closes the connection, and forgets the member and its token. Pending publishes
   * fail with a ClosedError. Resolves when the gateway has confirmed it, or after a second.
   */
  async close(): Promise<void> {
    const left = this._stopped("closed");
    await Promise.race([left, new Promise((resolve) => setTimeout(resolve, LEAVE_MS))]);
    if (this.#phase !== "closed") return;
    this.#connector._stop();
    this._changed();
  }

  /**
   * Like `close`, but it also erases all that this device keeps for the member, and closes their clients in other
   * tabs. End the user's session first.
   */
  signOut(): Promise<void> {
    return this.#watch._signOut();
  }

  /**
   * Closes the connection, but keeps the member, the channels and unsent messages. The client is then idle, and
   * the next join, request or `connect` connects it again, and asks who is signed in.
   */
  disconnect(): void {
    if (this.#phase !== "on") return;
    this.#phase = "idle";
    this.#stopWatching?.();
    this.#connector._rest();
    this._changed();
  }

  /**
   * Returns how many messages of each channel this member has not read, up to 100, and the mid of the
   * last one that it has read, if any. The channels need not be joined.
   */
  unread(channels: string[]): Promise<Unread> {
    return this._request({ _type: "unread", _via: () => this.#connector._current }, { channels });
  }

  /**
   * Loads a page of this member's rooms, with their last messages and unread counts, without joining them.
   * `Inbox` of "@starling/client/inbox" keeps them up to date.
   */
  inbox<C extends object = E>(options: InboxOptions = {}): Promise<InboxPage<C>> {
    return this._request({ _type: "inbox", _via: () => this.#connector._current }, options);
  }

  /**
   * Loads a page of the messages that name this member, in all rooms. `Mentions` of "@starling/client/mentions"
   * keeps them up to date.
   */
  mentions<C extends object = E>(options: PageOptions = {}): Promise<FoundPage<Mention<C>>> {
    return this._request({ _type: "mentions", _via: () => this.#connector._current }, options);
  }

  /**
   * Loads a page of the messages in this member's rooms that have all words of a query. `Search` of
   * "@starling/client/search" fills short pages. It fails with `unsupported` if the gateway offers no search.
   */
  search<C extends object = E>(query: string, options: SearchOptions = {}): Promise<SearchPage<C>> {
    return this._request(
      { _type: "search", _needs: "search", _via: () => this.#connector._current }, { ...options, query });
  }

  /** Sends the request `reports`, for `Reports`. @internal */
  reports<R>(payload: object): Promise<R> {
    return this._request({ _type: "reports", _via: () => this.#connector._current }, payload);
  }

  /** Sends the request `device`, for `Push`. @internal */
  device<R>(payload: object): Promise<R> {
    return this._request({ _type: "device", _via: () => this.#connector._current }, payload);
  }

  /**
   * Blocks another member on all devices. `name` is for this member's list of blocks. Beyond 1000 blocks, it fails with
   * `bad_request`.
   */
  block(member: string, { name }: { name?: string } = {}): Promise<{ partial?: boolean }> {
    return this.#block(member, true, name);
  }

  /** Ends a block. */
  unblock(member: string): Promise<{ partial?: boolean }> {
    return this.#block(member, false);
  }

  #block(member: string, blocked: boolean, name?: string): Promise<{ partial?: boolean }> {
    const request = { _type: "block", _needs: "blocks", _slot: member, _via: () => this.#connector._current } as const;
    return this._request(request, { member, blocked, name });
  }

  /** Loads a page of this member's blocks. `Blocks` of "@starling/client/blocks" keeps them up to date. */
  blocks(options: PageOptions = {}): Promise<{ blocks: Block[]; next?: string }> {
    return this._request({ _type: "blocks", _needs: "blocks", _via: () => this.#connector._current }, options);
  }

  // What channels call: see Owner.

  /** @internal */
  async _request(request: Request, payload: object): Promise<any> {
    if (this.#phase === "failed" || this.#phase === "closed") throw this.#error ?? new ClosedError("client is closed");
    const sender = this.#begin(!READS.test(request._type) && !request._once);
    const via = () => (this.#isPending(sender) ? undefined : request._via());
    const waitMs = request._once && via() !== request._via() ? SIGNAL_MS : 0;
    const author = IS_PERSONAL.test(request._type) ? KNOWN_MEMBER : (request._progress?.author ?? sender);
    if (request._type === "publish" && !request._once) this.#connector._written(this.#isPending(author));
    return this.#queue._add({ ...request, _via: via, _waitMs: waitMs, _author: author, _sender: sender }, payload);
  }

  /** @internal */
  _join(channel: Channel<any>): void {
    if (this.#phase !== "on") this.connect();
    // A listener for the status may have left it.
    if (channel.state === "left") return;
    const author = this.#wanted.get(channel) ?? this.#begin();
    this.#wanted.set(channel, author);
    for (const connection of this.#connector._usable) this.#subscribe(connection, [[channel, author]]);
  }

  /** @internal */
  _left(channel: Channel<any>, err: StarlingError): void {
    this.#wanted.delete(channel);
    this.#queue._clear(err, channel.name);
    this.#finishMove();
  }

  /** @internal */
  _answered(): void {
    this.#queue._flush();
    this.#finishMove();
  }

  /** A new connection takes over when it has joined all channels. */
  #finishMove(): void {
    const next = this.#connector._next;
    if (next && [...this.#wanted].every(([channel]) => channel._isOn(next))) this.#connector._takeOver();
  }

  // What the connector calls: see ConnectorListener.

  /** @internal */
  _welcomed(connection: Connection): void {
    const isNamed = this.#identity.welcomed !== "" || Boolean(this.#identity.subject);
    this.#identity.welcomed = connection._welcome.memberId;
    if (!isNamed) this.#watch._heard(this.member, this.#hasGetToken);
    this.#subscribe(connection, this.#wanted);
    this.#finishMove();
  }

  /** @internal */
  _replaced(author?: Author): void {
    this.#identity.replace(author);
    const err = new ClosedError("the token is of another member");
    this.#queue._clear(err, undefined, ({ _author }) => this.#isPending(_author!));
    this.#reset(true);
  }

  /** @internal */
  _heard(verdict: Verdict, author: Author): void {
    if (verdict === "outdated") return;
    const { subject } = this.#identity;
    const [wasAbsent, isAbsent] = [this.#isAbsent, verdict === "nobody"];
    this.#isAbsent = isAbsent;
    if (isAbsent || subject) this.#watch._heard(subject ?? "", isAbsent ? !wasAbsent : verdict !== "same");
    if (isAbsent || verdict === "first") {
      const err = new ClosedError(isAbsent ? "nobody is signed in" : "the token may be of another member");
      this.#queue._failWrites(err, ({ _sender }) => this.#identity.standingOf(_sender!) === "doubtful");
      this.#error = isAbsent ? signedOut() : null;
      // What was written without a member is not the next one's.
      if (wasAbsent && !isAbsent) this.#forget(false);
      this._changed();
      if (isAbsent && !wasAbsent) this._replaced(author);
    }
    // Any call may end a doubt, also one for a new connection.
    if (this.#identity.endDoubt()) this._release(author);
  }

  /** Forgets the previous member. The joins of the next one stay as they are. */
  #reset(tellAll: boolean): void {
    for (const channel of this.#channels.values()) {
      if (!this.#isPending(this.#wanted.get(channel) ?? KNOWN_MEMBER)) channel._reset();
    }
    this.#forget(tellAll);
  }

  /** Empties the message lists. With tellAll, the program and its other lists forget the member, too. */
  #forget(tellAll: boolean): void {
    for (const channel of this.#channels.values()) channel._emit("starling:reset", this.#phase !== "closed");
    if (tellAll) this._emit("reset");
  }

  /** @internal */
  _activated(connection: Connection): void {
    this.#error = null;
    this.#features = connection._welcome.features;
    for (const [channel] of [...this.#wanted]) channel._use(connection);
    this.#queue._flush();
    this._emit("starling:accepted");
  }

  /** @internal */
  _received(connection: Connection, frame: Frame): void {
    if (this.#phase !== "on") return;
    const { type, payload } = frame;
    const isCurrent = connection === this.#connector._current;
    if (isCurrent) this._emit("starling:frame", frame);
    const channel = this.#channels.get(isEvent(frame) ? frame.channel : payload.channel);
    if (isEvent(frame) && frame.channel === undefined) {
      this.direct._event(frame, isCurrent);
    } else if (type === "error" && !isEvent(frame)) {
      const err = new RefusedError(payload);
      channel?._refused(connection, err);
      this._failed(err);
    } else if (type === "starling:inbox") {
      this._emit(type, payload);
    } else {
      channel?._received(connection, frame);
    }
  }

  /** @internal */
  _failed(err: StarlingError): void {
    if (!this.#connector._current) this.#error = err;
    // Without a listener, developers would not see why nothing happens.
    if (!this._emit("error", err)) console.error(err);
  }

  /** @internal */
  _ended(connection: Connection): void {
    for (const [channel] of [...this.#wanted]) channel._drop(connection);
  }

  /** Leaves all channels. Resolves when the gateway has confirmed it. @internal */
  _stopped(phase: "failed" | "closed", err: StarlingError | null = null): Promise<unknown> | undefined {
    const wasClosed = this.#phase === "closed";
    // At a sign-out, the backend may disconnect the member while `close` waits.
    if (wasClosed && err) return undefined;
    this.#phase = phase;
    this.#isAbsent = false;
    this.#error = err;
    this.#connector._stopAsking();
    this.#stopWatching?.();
    const why = err ?? new ClosedError("client is closed");
    const left = [...this.#wanted].map(([channel]) => channel._leave(why));
    this.#queue._clear(why);
    if (phase === "closed") {
      this.#identity.forget("nobody");
      this.#reset(!wasClosed);
    }
    this._changed();
    if (err) this._failed(err);
    return Promise.all(left);
  }

  /** @internal */
  _changed(): void {
    const { _current, _next, _retryAt, _welcome } = this.#connector;
    const { state, member, isInDoubt } = this.#identity;
    const isKnown = (member !== "" && !isInDoubt) || undefined;
    this.#status = {
      ..._welcome,
      signedIn: this.#hasGetToken ? state !== "nobody" && isKnown : this.#phase !== "closed",
      phase: this.#phase !== "on" ? this.#phase : _current ? "online" : _next ? "connecting" : "waiting",
      moving: Boolean(_current && _next),
      rttMs: _current?._rttMs ?? null,
      retryAt: _retryAt,
      error: this.#error,
    };
    for (const channel of this.#channels.values()) channel._emit("starling:status");
    this._emit("status", this.#status);
  }
}

// Declared here, because channel.ts does not import this file.
declare module "../channel/channel.js" {
  interface Channel<E extends object = Record<string, any>> {
    /** The client that has created it. */
    readonly client: Starling<any>;
  }
}
