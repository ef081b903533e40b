// The public API of one channel.

import { type Connection, isEvent } from "../connection/connection.js";
import type { Connector } from "../connection/connector.js";
import { Receiver } from "../base/emitter.js";
import { type RefusedError, StarlingError } from "../base/errors.js";
import { Pieces } from "./pieces.js";
import { now, randomId } from "../base/platform.js";
import { Presence } from "./presence.js";
import { NEEDS_NO_JOIN, type Request } from "../connection/queue.js";
import { Subscription } from "./subscription.js";
import type {
  Action, ChannelEvents, ChannelState, Feature, Frame, HistoryOptions, JoinOptions, MembershipChange, MembershipPage,
  OpenState, Page, PageOptions, PresenceMode, Published, PublishedOf, PublishOptions,
} from "../base/types.js";
import { Typing } from "./typing.js";

const BRIEF_MS = 60_000;
// A connection that works has a sign of life this often.
const HEARTBEAT_MS = 30_000;
/** What a member may do if the gateway names nothing else. */
const USUAL: readonly Action[] = ["join", "publish", "presence", "typing", "history", "stop"];

/** Copies JSON data, because the program may modify its object. Throws if it is not JSON. */
const copy = (data: unknown) => JSON.parse(JSON.stringify(data));
const notJoined = (name: string) => new StarlingError("not_joined", `not in channel ${name}: join it first`);

function hashOf(data: unknown): number {
  let hash = 0;
  try {
    for (const char of JSON.stringify([data])) hash = (hash * 65599 + char.codePointAt(0)!) | 0;
  } catch {
    // Gateways accept JSON that is too deep for stringify.
  }
  return hash;
}

/** What a channel needs from its client. @internal */
interface Owner {
  /** Whether the client is waiting to learn who is signed in. */
  readonly asking: boolean;
  /** Sends a request as soon as possible, and repeats it if necessary: see Queue. */
  _request(request: Request, payload: object): Promise<any>;
  /** Subscribes the channel on all connections, including later ones. */
  _join(channel: Channel<any>): void;
  /** Ends that, and fails the channel's queued publishes with err. */
  _left(channel: Channel<any>, err: StarlingError): void;
  /** A gateway has answered a join. */
  _answered(): void;
  _failed(err: StarlingError): void;
}

/** A channel, which stays joined until `leave`. E has the payload types of its events. */
export class Channel<E extends object = Record<string, any>> extends Receiver<any> {
  declare readonly name: string;
  /** Who is present. */
  readonly presence = new Presence();
  /** Who is typing, including this member. */
  declare readonly typing: Typing;
  /** A time of the current gateway, since which it has delivered all events. @internal */
  declare joinedAt: number;
  /**
   * Whether the latest join came within a minute. After a longer absence, a channel without `keep` may have
   * forgotten the deletions of that time. @internal
   */
  declare wasBrieflyAway: boolean;
  #owner: Owner;
  #connector: Connector;
  #state: ChannelState = "left";
  #error: RefusedError | undefined;
  #allowed: readonly Action[] = [];
  #features: string[] | undefined;
  // The resolve and reject functions of pending joins.
  #joins: [() => void, (err: StarlingError) => void][] = [];
  #lostAt = 0;
  #mode: PresenceMode = "full";
  /** How many of the latest messages to receive. */
  #history: number | undefined;
  /** What this member shows after a reconnect. */
  #data: unknown;
  /** The offset after which the first join begins. */
  #after: string | undefined;
  #subscriptions = new Map<Connection, Subscription>();
  /** The subscription on the current connection, once joined. */
  #current: Subscription | undefined;
  /** The last such subscription, also while there is no connection. */
  #last: Subscription | undefined;
  /** Counts the gaps. After one, a change is new again: gateways may have lost it, as by a restored backup. */
  #gaps = 0;
  #pieces = new Pieces((piece) => this._emit("starling:appended", piece));

  /** @internal */
  constructor(name: string, client: Owner, connector: Connector) {
    super();
    Object.assign(this, { name, client });
    this.#owner = client;
    this.#connector = connector;
    this.on("gap", () => {
      this.#gaps += 1;
      this.#pieces._clear();
    });
    this.typing = new Typing((typing) => {
      if (typing && client.asking) return;
      // During a move, both gateways have the flag.
      for (const [connection, { _reply }] of this.#subscriptions) {
        if (_reply) connection._send("typing", { channel: name, typing });
      }
    });
  }

  get state(): ChannelState {
    return this.#state;
  }

  /** The reason for the state `refused`. */
  get error(): RefusedError | undefined {
    return this.#error;
  }

  /**
   * What this member may do here: nothing until the channel is joined, and after it is left. It stays while
   * there is no connection. Each change creates a new array, and emits `starling:allowed`.
   */
  get allowed(): readonly Action[] {
    return this.#allowed;
  }

  /** Reports whether `allowed` has an action, so that a page can disable what a gateway would refuse. */
  may(action: Action): boolean {
    return this.#allowed.includes(action);
  }

  /**
   * Reports whether the channel's history rule has a feature. Like `allowed`, it needs a join, and stays while there
   * is no connection. A change calls the listeners of `onState`.
   */
  offers(feature: Feature): boolean {
    return Boolean(this.#features?.includes(feature));
  }

  /** Whether the database has the channel's messages. Like `allowed`, it needs a join. @internal */
  get isKept(): boolean {
    return Boolean(this.#last?._reply!.kept);
  }

  /**
   * Joins the channel, and connects first if necessary. Resolves when joined. Rejects if a gateway
   * refuses or the client is closed, which `state` and the `error` event also report. Call it again
   * to change `presence` or `data`.
   */
  join({ data, ...options }: JoinOptions = {}): Promise<void> {
    if (data !== undefined) {
      if (!this.#problem) {
        const updated = this.update(data)
          .then(() => (this.#problem ? Promise.reject(this.#problem) : this.join(options)));
        updated.catch(() => {});
        return updated;
      }
      try {
        this.#data = copy(data);
      } catch (err) {
        return Promise.reject(err);
      }
    }
    const { presence = "full", history = this.#history, after = this.#after } = options;
    const state = this.#state;
    this._emit("starling:join");
    this.#history = history;
    const same = presence === this.#mode;
    if (state === "joined" && same) return Promise.resolve();
    this.#mode = presence;
    const joined = new Promise<void>((resolve, reject) => this.#joins.push([resolve, reject]));
    joined.catch(() => {});
    if (state !== "joined") {
      this.#after = after;
      this.#setState("joining");
    }
    if (state !== "joining" || !same) this.#owner._join(this);
    return joined;
  }

  /** Leaves the channel. Resolves when the gateway has confirmed it or the connection ends. */
  leave(): Promise<unknown> {
    return this.#state === "left" ? Promise.resolve() : this._leave(notJoined(this.name));
  }

  /**
   * Sends an event to the channel's other members. Resolves when a gateway has accepted it.
   * With `partial`, another gateway or the database has not confirmed it: see docs/failures.md.
   * Publishes are queued while there is no connection, and retries never deliver an event twice.
   * Rejects with a RefusedError, TimeoutError, QueueFullError, ClosedError, or a StarlingError with
   * the code `not_joined` or `too_large`.
   */
  publish<K extends keyof E & string>(
    type: K, payload: E[K], options: PublishOptions = {},
  ): Promise<{ mid: string; partial?: boolean }> {
    const published = this.#publish(type, payload, options);
    // Programs send cursor positions without waiting for the outcome.
    if (options.store === false) published.catch(() => {});
    // The React hooks stay in the channel until it is sent. The program gets a promise of its own, so
    // that an error that it ignores is still reported.
    else if (this._emit("starling:publish", published)) return published.then();
    return published;
  }

  /**
   * Replaces a message's payload, also in a channel that is not joined. Resolves when a gateway has
   * accepted it. Without a connection, it waits. If you edit a message again before that, the newest
   * payload counts. Rejects like `publish`, with `not_found` if there is no such message.
   */
  edit(mid: string, payload: E[keyof E]): Promise<{ mid: string; rev: number; partial?: boolean }> {
    return this.#request("edit", { mid, payload }, { _slot: mid });
  }

  /** Deletes a message. Otherwise like `edit`. */
  delete(mid: string): Promise<{ mid: string }> {
    this._emit("starling:deleting", { mid });
    return this.#request("delete", { mid }, { _slot: mid });
  }

  /** Ends an open message for everybody. Resolves to its final state. Otherwise like `edit`. */
  stop(mid: string): Promise<{ mid: string; state: OpenState }> {
    return this.#request("stop", { mid });
  }

  /**
   * Marks the messages up to this one as read, on all of this member's devices. Resolves to the
   * member's position, which may be further. Otherwise like `edit`.
   *
   * With `about`, it marks only the thread of that message, and resolves to the given mid. That rejects with
   * `unsupported` if the gateway offers no mentions.
   */
  markRead(mid: string, options?: { about?: string }): Promise<{ mid: string; partial?: boolean }> {
    const about = options?.about;
    if (!about) return this.#request("read", { mid });
    return this.#request("read", { mid, about }, { _needs: "mentions" }).then(() => ({ mid }));
  }

  /** Marks all of this member's mentions here as read, but no messages. Otherwise like `markRead` with `about`. */
  async clearMentions(): Promise<void> {
    await this.#request("read", { mentions: true }, { _needs: "mentions" });
  }

  /**
   * Changes this member's data, which the others see in `presence.data`: any JSON of up to 1 KiB, or
   * null to remove it. The newest data of all devices counts. Rejects like `publish`.
   */
  async update(data: unknown): Promise<void> {
    const own = copy(data ?? null);
    const reply = await this.#request("update", { data: own });
    this.#data = own ?? undefined;
    if (!this.#current) return;
    const { memberId } = this.#current._connection._welcome;
    this.#present(this.#current, "presence:update", { memberId, ...reply });
  }

  /**
   * Loads messages from the history: the latest, or those before, after or around a message.
   * Rejects like `publish`.
   */
  async history(options: HistoryOptions = {}): Promise<Page<E>> {
    this._emit("starling:history", options.before);
    const page: Page<E> = await this.#request("history", options);
    for (const message of page.messages ?? []) {
      for (const event of [message, ...(message.related ?? [])]) this.#note(event);
    }
    return page;
  }

  /**
   * Loads a page of the channel's members, present or not, with what they have read. `Memberships` of
   * "@starling/client/memberships" keeps them up to date. Otherwise like `edit`.
   */
  memberships(options: PageOptions = {}): Promise<MembershipPage> {
    return this.#request("memberships", options);
  }

  /**
   * Mutes or hides this room for this member, on all devices. Rejects with `not_found` if the member does not
   * belong to it. Otherwise like `edit`.
   */
  async updateMembership(change: MembershipChange): Promise<void> {
    if (change.markedUnread) this._emit("starling:marking");
    await this.#request("membership", change, { _slot: Object.keys(change).join() });
  }

  /** Calls the listener when `state` changes. Returns a function that removes the listener. */
  onState(listener: (state: ChannelState) => void): () => void {
    return this.on("" as any, listener as any);
  }

  /** Sends a request for another entry point of this package. @internal */
  request<R>(type: string, payload: object): Promise<R> {
    return this.#request(type, payload);
  }

  /** Whether the channel is joined on a connection. @internal */
  _isOn(connection: Connection): boolean {
    return Boolean(this.#subscriptions.get(connection)?._reply);
  }

  /** Joins on a connection. renewed: this is the second attempt, with a new token. @internal */
  _subscribe(connection: Connection, renewed = false): void {
    const subscription = this.#subscriptions.get(connection) ?? new Subscription(connection);
    this.#subscriptions.set(connection, subscription);
    // During a move, the old connection has delivered the latest messages.
    this.#join(subscription, !this.#current, async (err, renew) => {
      // The permission may be newer than the token.
      const again = !renewed && err?.code === "forbidden" && (await renew());
      // The channel may have been left or the connection replaced in the meantime.
      if (this.#subscriptions.get(connection) !== subscription || !this.#connector._usable.includes(connection)) return;
      if (again) return this._subscribe(connection, true);
      if (err) this.#owner._failed(err);
      if (err?.temporary) this._emit("error", err);
      else if (err) void this._leave(err, err);
      else if (connection === this.#connector._current) this._use(connection);
      else subscription._limit = undefined;
      this.#owner._answered();
    });
  }

  /** Uses the current connection from now on, if the channel is joined there. @internal */
  _use(connection: Connection): void {
    const subscription = this.#subscriptions.get(connection);
    if (!subscription?._reply) return;
    const { partial = false, recovered, offset } = subscription._reply;
    const again = subscription === this.#current;
    const silentMs = Date.now() - (this.#last?._connection._heardAt ?? 0);
    this.#current = this.#last = subscription;
    this.presence._show(subscription._view);
    this.typing._show(subscription._view._typing);
    this.#showAllowed();
    const joins = this.#joins.splice(0);
    if (!again) {
      const { gateway } = connection._welcome;
      const awayMs = this.#lostAt && now() - this.#lostAt;
      // After a sleep, awayMs only begins when the client finds its connection dead.
      this.wasBrieflyAway = Math.max(awayMs, silentMs - HEARTBEAT_MS) <= BRIEF_MS;
      const missed = awayMs || this.#after;
      this.#lostAt = 0;
      this.#after = undefined;
      this.joinedAt = connection._answeredAt;
      this.#setState("joined");
      this._emit("join", { gateway, awayMs, partial });
      if (!recovered && missed) {
        const refill = Boolean(offset && subscription._limit);
        // The latest messages are delivered again.
        if (refill) this._mids.clear();
        this._emit("gap", { reason: "away", awayMs, refill });
      } else if (!recovered && partial) {
        this._emit("gap", { reason: "partial", gateway, refill: false });
      }
      this.typing._repeat();
    }
    for (const [resolve] of joins) resolve();
  }

  /** A connection has ended. @internal */
  _drop(connection: Connection): void {
    const subscription = this.#subscriptions.get(connection);
    if (!subscription) return;
    this.#subscriptions.delete(connection);
    subscription._end();
    this.presence._drop(subscription._view);
    if (subscription !== this.#current) return;
    this.#current = undefined;
    this.#lostAt = now();
    this.typing._show([]);
    if (this.#state === "joined") this.#setState("joining");
  }

  /** Leaves, which fails pending joins and publishes with err. @internal */
  _leave(err: StarlingError, refused?: RefusedError): Promise<unknown> {
    const leaves = [...this.#subscriptions].map(([connection, subscription]) => {
      subscription._end();
      // An error means that the client was not in the channel.
      return connection._request("leave", JSON.stringify({ channel: this.name })).catch(() => {});
    });
    this.#subscriptions.clear();
    this.#owner._left(this, err);
    this.#history = undefined;
    this.#lostAt = 0;
    this.#forget();
    this.#setState(refused ? "refused" : "left", refused);
    for (const [, reject] of this.#joins.splice(0)) reject(err);
    if (refused) this._emit("error", refused);
    return Promise.all(leaves);
  }

  /** Forgets the previous member. There is no connection. A channel that was joined begins anew. @internal */
  _reset(): void {
    this.#forget();
    if (this.#state === "refused") this.#setState("left");
  }

  #forget(): void {
    this.#current = this.#last = this.#after = this.#data = undefined;
    this._mids.clear();
    this.#pieces._clear();
    this.typing._reset();
    this.presence._clear();
    this.#showAllowed();
  }

  /** Handles an error that answers no request. @internal */
  _refused(connection: Connection, err: RefusedError): void {
    if (!this.#subscriptions.has(connection)) return;
    // A new token can revoke permissions.
    if (err.request === "auth" || (err.request === "presence" && this.#mode !== "none")) void this._leave(err, err);
    else this._emit("error", err);
  }

  /** Handles any other frame about this channel. @internal */
  _received(connection: Connection, frame: Frame): void {
    const { type, payload } = frame;
    const subscription = this.#subscriptions.get(connection);
    const { offset } = isEvent(frame) ? frame : payload;
    if (subscription?._offset && offset) subscription._offset = offset;
    // These also arrive without a join.
    if (!isEvent(frame) && payload.mid) return this.#changed(frame);
    if (!subscription) return;
    if (isEvent(frame)) {
      if (subscription._reply?.offset && !offset) frame.signal = true;
      if (this._mids.has(frame.mid!)) this._emit("starling:repeated", frame);
      else this.#note(frame);
      this._event(frame, connection === this.#connector._current);
    } else if (type === "gap") {
      this.#gap(subscription, payload);
    } else if (type === "starling:seen" || type === "starling:memberships") {
      this._emit(type, payload);
    } else if (type === "starling:allowed") {
      if (subscription._reply) subscription._reply.allow = payload.allow;
      this.#showAllowed();
    } else {
      this.#present(subscription, type, payload);
    }
  }

  /** Why the channel can't send requests, if so. */
  get #problem(): StarlingError | undefined {
    return this.#state === "left" || this.#state === "refused" ? (this.#error ?? notJoined(this.name)) : undefined;
  }

  #request(type: string, payload: object, options?: Partial<Request>): Promise<any> {
    const needsJoin = !NEEDS_NO_JOIN.test(type);
    // Hooks may be about to join it again.
    this._emit("starling:request");
    if (needsJoin && this.#problem) return Promise.reject(this.#problem);
    const via = () => !needsJoin && this.#problem ? this.#connector._current : this.#current?._connection;
    return this.#owner._request({ _channel: this.name, _type: type, _via: via, ...options }, payload);
  }

  async #publish(type: string, payload: unknown, options: PublishOptions): Promise<{ mid: string }> {
    const { except, store, latest, about, timeoutMs, progress } = options;
    const signal = store === false;
    // Repeated signals do no harm.
    const { key = signal ? undefined : randomId() } = options;
    const plain = { type, payload, except, key, store, latest };
    const reply = await this.#request("publish", { ...plain, about }, {
      _slot: signal ? latest : undefined, _once: signal ? latest === undefined : progress?.isOnce,
      _timeoutMs: timeoutMs, _progress: progress, _key: key, _isKept: () => this.isKept,
      _withoutAbout: options.aboutIsOptional ? JSON.stringify({ channel: this.name, ...plain }) : undefined,
    });
    // During a move, a gateway may not know that this client is excluded.
    if (except !== "none") this._isNew(reply.mid);
    return reply;
  }

  /**
   * Sends a join, with the latest messages if latest is set, and repeats it while the gateway asks to.
   * Calls answered after each attempt, with a function that gets a newer token than the attempt had.
   */
  #join(
    subscription: Subscription, latest: boolean,
    answered: (err: RefusedError | undefined, renew: () => Promise<boolean>) => void,
  ): void {
    const renew = this.#connector._renewer(subscription._connection);
    subscription._join({
      channel: this.name,
      presence: this.#mode,
      // While another connection is in the channel, the gateways keep the data.
      data: this.#current ? undefined : this.#data,
      // Joining again only changes the presence mode.
      after: subscription._reply ? undefined : (this.#last?._offset ?? this.#after),
      limit: latest ? this.#history : undefined,
    }, (err) => answered(err, renew), () => this.#join(subscription, latest, answered));
  }

  /** Notes a message that may be open. */
  #note(message: Frame | Published): void {
    if (!this._mids.has(`${this.#gaps} ended ${message.mid}`)) this.#pieces._note(message);
  }

  /** Handles a piece, an edit, a deletion or a read position. */
  #changed({ type, payload, ts }: Frame): void {
    // During a move, the other connection can be behind.
    const ended = `${this.#gaps} ended ${payload.mid}`;
    if (type === "starling:appended") return this._mids.has(ended) ? undefined : this.#pieces._add(payload);
    if (type !== "starling:read" && this.#pieces._end(payload.mid)) this._isNew(ended);
    // Simultaneous edits at two gateways differ only in their payload, which is too large to remember.
    const id = `${this.#gaps} ${type} ${payload.mid} ${payload.rev} ${hashOf(payload.payload)}`;
    if (this._isNew(id)) this._emit(type, payload, ts);
  }

  #gap(subscription: Subscription, { gateway, offset }: { gateway: string; offset?: string }): void {
    const report = (refill: boolean) => void this._emit("gap", { reason: "lost", gateway, refill });
    if (!offset || !this.#history) return report(false);
    // Joining again delivers the latest messages after the reply. If the connection ends before,
    // the next one must not continue after the gap.
    subscription._offset = undefined;
    this.#join(subscription, true, (err) => {
      if (!err) this._mids.clear();
      this.#showAllowed();
      if (!err?.temporary) report(!err);
    });
  }

  /** Handles a presence or typing frame. */
  #present(subscription: Subscription, type: string, payload: unknown): void {
    const view = subscription._view;
    this.presence._changed(view, view._apply(type, payload));
    if (subscription === this.#current) this.typing._show(view._typing);
  }

  #showAllowed(): void {
    const before = `${this.#features}`;
    this.#features = this.#last?._reply!.features;
    // Otherwise, the state is about to change anyway.
    if (this.#current && this.#state === "joined" && `${this.#features}` !== before) this._emit("", this.#state);
    const allow = this.#last ? (this.#last._reply!.allow ?? USUAL) : [];
    if (`${allow}` === `${this.#allowed}`) return;
    this.#allowed = allow;
    this._emit("starling:allowed", { allow });
  }

  #setState(state: ChannelState, error?: RefusedError): void {
    this.#error = error;
    if (state === this.#state) return;
    this.#state = state;
    this._emit("", state);
  }
}

// These are only types: Emitter has the implementation.
export interface Channel<E extends object = Record<string, any>> {
  /**
   * Calls the listener for events of this type, or for all published events if it is `*`.
   * ChannelEvents come from the channel itself. Returns a function that removes the listener.
   */
  on<K extends keyof ChannelEvents>(type: K, listener: (event: ChannelEvents[K]) => void): () => void;
  on<K extends keyof E & string>(type: K, listener: (payload: E[K], event: Published<E[K], K>) => void): () => void;
  on(type: "*", listener: (payload: E[keyof E], event: PublishedOf<E>) => void): () => void;
}
