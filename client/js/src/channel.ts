// The public API of one channel.

import type { Subscription } from "./connection.js";
import { Receiver } from "./emitter.js";
import { type RefusedError, StarlingError } from "./errors.js";
import { now } from "./platform.js";
import { Presence } from "./presence.js";
import type { Starling } from "./starling.js";
import type {
  ChannelEvents, ChannelState, Frame, HistoryOptions, JoinOptions, Page, PresenceMode, Published, PublishedOf,
  PublishOptions,
} from "./types.js";
import { Typing } from "./typing.js";

/** Copies JSON data, because the program may modify its object. Throws if it is not JSON. */
const copy = (data: unknown) => JSON.parse(JSON.stringify(data));
const notJoined = (name: string) => new StarlingError("not_joined", `not in channel ${name}: join it first`);

/** A channel, which stays joined until `leave`. E has the payload types of its events. */
export class Channel<E extends object = Record<string, any>> extends Receiver<any> {
  readonly name: string;
  /** The client that has created it. */
  readonly client: Starling<any>;
  /** Who is present. */
  readonly presence = new Presence();
  /** Who is typing, including this member. */
  readonly typing: Typing;
  #state: ChannelState = "left";
  #error: RefusedError | undefined;
  // The resolve and reject functions of pending joins.
  #joins: [() => void, (err: StarlingError) => void][] = [];
  #lostAt = 0;
  /** @internal */
  _mode: PresenceMode = "full";
  /** How many of the latest messages to receive. @internal */
  _history: number | undefined;
  /** What this member shows after a reconnect. @internal */
  _data: unknown;
  /** The offset after which the first join begins. @internal */
  _after: string | undefined;
  /** The subscription on the current connection, once joined. @internal */
  _subscription: Subscription | undefined;
  /** The last subscription, also while there is no connection. @internal */
  _last: Subscription | undefined;

  /** @internal */
  constructor(name: string, client: Starling<any>) {
    super();
    this.name = name;
    this.client = client;
    this.typing = new Typing((typing) => client._typing(this, typing));
  }

  get state(): ChannelState {
    return this.#state;
  }

  /** The reason for the state `refused`. */
  get error(): RefusedError | undefined {
    return this.#error;
  }

  /**
   * Joins the channel, and connects first if necessary. Resolves when joined. Rejects if a gateway
   * refuses or the client is closed, which `state` and the `error` event also report. Call it again
   * to change `presence` or `data`.
   */
  join({ data, ...options }: JoinOptions = {}): Promise<void> {
    if (data !== undefined) {
      if (!this._problem) {
        const updated = this.update(data).then(() => this.join(options));
        updated.catch(() => {});
        return updated;
      }
      try {
        this._data = copy(data);
      } catch (err) {
        return Promise.reject(err);
      }
    }
    const { presence = "full", history = this._history, after = this._after } = options;
    const state = this.#state;
    this._history = history;
    const same = presence === this._mode;
    if (state === "joined" && same) return Promise.resolve();
    this._mode = presence;
    const joined = new Promise<void>((resolve, reject) => this.#joins.push([resolve, reject]));
    joined.catch(() => {});
    if (state !== "joined") {
      this._after = after;
      this.#setState("joining");
    }
    if (state !== "joining" || !same) this.client._join(this);
    return joined;
  }

  /** Leaves the channel. Resolves when the gateway has confirmed it or the connection ends. */
  leave(): Promise<unknown> {
    if (this.#state === "left") return Promise.resolve();
    return this.client._leave(this, notJoined(this.name));
  }

  /**
   * Sends an event to the channel's other members. Resolves when a gateway has accepted it.
   * Publishes are queued while there is no connection, and retries never deliver an event twice.
   * Rejects with a RefusedError, TimeoutError, QueueFullError, ClosedError, or a StarlingError with
   * the code `not_joined` or `too_large`.
   */
  publish<K extends keyof E & string>(type: K, payload: E[K], options: PublishOptions = {}): Promise<{ mid: string }> {
    const published = this.client._publish(this, type, payload, options);
    // Programs send cursor positions without waiting for the outcome.
    if (options.store === false) published.catch(() => {});
    return published;
  }

  /**
   * Replaces a message's payload, also in a channel that is not joined. Resolves when a gateway has
   * accepted it. Without a connection, it waits. If you edit a message again before that, the newest
   * payload counts. Rejects like `publish`, with `not_found` if there is no such message.
   */
  edit(mid: string, payload: E[keyof E]): Promise<{ mid: string; rev: number }> {
    return this.client._request(this, "edit", { mid, payload }, mid);
  }

  /** Deletes a message. Otherwise like `edit`. */
  delete(mid: string): Promise<{ mid: string }> {
    return this.client._request(this, "delete", { mid }, mid);
  }

  /**
   * Marks the messages up to this one as read, on all of this member's devices. Resolves to the
   * member's position, which may be further. Otherwise like `edit`.
   */
  markRead(mid: string): Promise<{ mid: string }> {
    return this.client._request(this, "read", { mid });
  }

  /**
   * Changes this member's data, which the others see in `presence.data`: any JSON of up to 1 KiB, or
   * null to remove it. The newest data of all devices counts. Rejects like `publish`.
   */
  async update(data: unknown): Promise<void> {
    const own = copy(data ?? null);
    const reply = await this.client._request(this, "update", { data: own });
    this._data = own ?? undefined;
    const subscription = this._subscription;
    if (!subscription) return;
    const memberId = subscription._connection._link!._welcome!.memberId;
    this._frame(subscription, { type: "presence:update", ts: 0, payload: { memberId, ...reply } });
  }

  /**
   * Loads messages from the history: those before the one with the mid `before`, or the latest.
   * Rejects like `publish`.
   */
  history(options: HistoryOptions = {}): Promise<Page<E>> {
    this._emit("starling:history", options.before);
    return this.client._request(this, "history", options);
  }

  /** Why the channel can't send requests, if so. @internal */
  get _problem(): StarlingError | undefined {
    return this.#state === "left" || this.#state === "refused" ? (this.#error ?? notJoined(this.name)) : undefined;
  }

  /** Calls the listener when `state` changes. Returns a function that removes the listener. */
  onState(listener: (state: ChannelState) => void): () => void {
    return this.on("" as any, listener as any);
  }

  /** The channel is joined on the current connection. @internal */
  _joinedOn(subscription: Subscription): void {
    const again = subscription === this._subscription;
    this._subscription = this._last = subscription;
    this.presence._show(subscription._view);
    this.typing._show(subscription._view._typing);
    const joins = this.#joins.splice(0);
    if (!again) {
      const gateway = subscription._connection._link!._welcome!.gateway;
      const awayMs = this.#lostAt && now() - this.#lostAt;
      const missed = awayMs || this._after;
      this.#lostAt = 0;
      this._after = undefined;
      this.#setState("joined");
      const { partial = false, recovered, offset } = subscription._reply;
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
  _drop(subscription: Subscription): void {
    this.presence._drop(subscription._view);
    if (subscription !== this._subscription) return;
    this._subscription = undefined;
    this.#lostAt = now();
    this.typing._show([]);
    if (this.#state === "joined") this.#setState("joining");
  }

  /** The channel was left, or refused with an error. @internal */
  _end(err: StarlingError, refused?: RefusedError): void {
    this._subscription = this._last = this._history = this._after = this._data = undefined;
    this._mids.clear();
    this.#lostAt = 0;
    this.typing._reset();
    this.presence._clear();
    this.#setState(refused ? "refused" : "left", refused);
    for (const [, reject] of this.#joins.splice(0)) reject(err);
    if (refused) this._failed(refused);
  }

  /** @internal */
  _failed(err: RefusedError): void {
    this._emit("error", err);
  }

  /** Handles an edit, a deletion or a read position. @internal */
  _changed({ type, payload }: Frame): void {
    // Simultaneous edits at two gateways differ only in their payload, which is too large to remember.
    let hash = 0;
    for (const char of JSON.stringify([payload.payload])) hash = (hash * 65599 + char.codePointAt(0)!) | 0;
    if (this._isNew(`${type} ${payload.mid} ${payload.rev} ${hash}`)) this._emit(type, payload);
  }

  /** Handles a presence, typing or gap frame. @internal */
  _frame(subscription: Subscription, { type, payload }: Frame): void {
    if (type === "gap") {
      const { gateway, offset } = payload;
      const report = (refill: boolean): void => {
        this._emit("gap", { reason: "lost", gateway, refill });
      };
      if (!offset || !this._history) return report(false);
      // Joining again delivers the latest messages after the reply. If the connection ends before,
      // the next one must not continue after the gap.
      subscription._offset = undefined;
      subscription._join((err) => {
        if (!err) this._mids.clear();
        if (!err?.temporary) report(!err);
      }, true);
      return;
    }
    const view = subscription._view;
    this.presence._changed(view, view._apply(type, payload));
    if (subscription === this._subscription) this.typing._show(view._typing);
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
