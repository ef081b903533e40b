// What a chat shows of a channel: its messages, and the own ones that are on their way.

import type { Channel } from "./channel/channel.js";
import { Emitter } from "./base/emitter.js";
import type { StarlingError } from "./base/errors.js";
import { apply, type Change, isSame, type Item, type ItemOf, NONE, remember } from "./list/item.js";
import { insert } from "./list/order.js";
import { type Accepted, Outgoing, type SendOptions } from "./list/outgoing.js";
import { grow } from "./channel/pieces.js";
import { randomId } from "./base/platform.js";
import { isHidden, onVisibility, Reading } from "./list/reading.js";
import { Related } from "./list/related.js";
import type { Appended, Deleted, Gap, HistoryOptions, Page, Published } from "./base/types.js";
import { memberOf } from "./list/unsent.js";

export type { Item, ItemOf, SendOptions };

const LIMIT = 50;
// Older messages are dropped when there are this many pages.
const PAGES = 5;
// After a gap, a reader of older messages keeps them unless this many pages have followed.
const MISSED_PAGES = 20;
// The most messages that a request may ask for.
const MAX_PAGE = 10_000;
// The shortest pause before a partial page is loaded again.
const PARTIAL_MS = 10_000;

export interface ListOptions<E extends object = Record<string, any>> {
  /** How many messages to load at once. The list keeps five times as many. Default: 50. */
  limit?: number;
  /** The event types to show. Default: all. */
  types?: readonly (keyof E & string)[];
  /**
   * The event types that are about another message, and the field of their payload with its mid, for
   * example `{ reaction: "mid" }`. The list puts them into the `related` of that message.
   */
  about?: { readonly [K in keyof E & string]?: keyof E[K] & string };
  /**
   * How many of the events about each message to load with it, from 0 to 100. Then `limit` counts only
   * messages, and `counts` includes the events that are not loaded. Default: pages have both kinds.
   */
  related?: number;
  /** The mid of a message whose thread to show: the events about it. `send` adds to it. */
  thread?: string;
  /** The mid of a message to begin at, if it exists, instead of the latest ones: see `newer`. */
  around?: string;
  /**
   * Whether new messages wait for the earlier ones, and for a connection, without a time limit. Default: each is
   * sent at once, and fails after `publishTimeoutMs`.
   */
  ordered?: boolean;
}

export interface ListEvents {
  /** `items`, `more`, `newer`, `loading` or `firstUnread` may have changed. */
  change: void;
  /** Messages may be missing that can't be loaded, because the channel has no history. */
  gap: Gap;
}

const copy = (data: unknown) => JSON.parse(JSON.stringify(data ?? null));

/**
 * The messages of a channel, for a chat. It loads them once the channel is joined, and keeps them up to
 * date until `close`.
 */
export class MessageList<E extends object = Record<string, any>> extends Emitter<ListEvents> {
  #channel: Channel<any>;
  #limit: number;
  #types: ReadonlySet<string> | undefined;
  #about: ReadonlyMap<string, unknown>;
  #thread: string | undefined;
  /** What each request for a page has. */
  #query: HistoryOptions;
  #ends: (() => void)[];
  /** The messages that gateways have accepted, by mid and in order. */
  #events = new Map<string, Item>();
  #related = new Related((item) => this.#aboutOf(item));
  /** The own messages that are not accepted yet. */
  #outgoing: Outgoing;
  /** Messages that this client is changing, by mid. */
  #changing = new Map<string, Item>();
  /** Changes of messages that are not loaded, by mid. They may arrive before their message. */
  #changes = new Map<string, Change>();
  /**
   * The mids from before a gap that no page or event has confirmed since. Their items are shown until the
   * list is loaded, but count for nothing: they may have been deleted, changed or lost.
   */
  #unconfirmed = new Set<string | undefined>();
  #items: readonly Item[] | undefined;
  /** This member's info, from the last own message. */
  #info: unknown;

  #more = false;
  /** The mid before which older messages begin. */
  #oldest: string | undefined;
  /** The mid after which newer messages begin, unless the list has the latest ones. */
  #newest: string | undefined;
  /** The messages that have arrived in the meantime, by mid. The last page may miss them. */
  #ahead = new Map<string, Published>();
  /** The current request for the latest messages, and those for older and newer ones. */
  #latest: object | undefined;
  /** Resolves when the last request for the latest messages has ended. */
  #lastLoad = Promise.resolve();
  #paging: { older?: Promise<void>; newer?: Promise<void> } = {};
  /** Whether the latest messages must be loaded when the channel is joined. */
  #stale = true;
  #hasHistory = false;
  /** Older messages that the reader has loaded stay until `markRead` finds this many. Otherwise 0. */
  #keepUntil = 0;
  /** The mids of messages from partial pages, whose related events may be incomplete. */
  #partial = new Set<string>();
  /** The mids of messages with a related event that was deleted while a page loaded, which may count it. */
  #miscounted = new Set<string>();
  #partialTimer: ReturnType<typeof setTimeout> | undefined;

  #reading: Reading;
  #firstUnread: string | undefined;
  /** The items for which `markRead` was called while the page was hidden. */
  #seenLater: readonly unknown[] | undefined;

  constructor(channel: Channel<E>, { limit, types, about, related, thread, around }?: ListOptions<E>);
  constructor(channel: Channel<E>, options: ListOptions<E> = {}) {
    super();
    const { limit = LIMIT, types, about = {}, related, thread, around } = options;
    this.#channel = channel;
    this.#limit = limit;
    this.#types = types && new Set(types);
    this.#about = new Map(Object.entries(about));
    this.#thread = thread;
    this.#query = { limit, deleted: true, related, about: thread };
    this.#newest = around;
    this.#outgoing = new Outgoing(this.#channel, options, {
      _shows: (item) => this.#isListed(item) || this.#isRelated(item),
      _aboutOf: (item) => this.#aboutOf(item),
      _hasHistory: () => this.#hasHistory,
      _expect: () => this.#expect(),
      _midOf: (key) => [...this.#events.values(), ...this.#related._all].find((item) => item.key === key)?.mid,
      _delete: (item) => this.#delete(item),
      _wrote: (item) => this.#wrote(item),
      _changed: () => this.#changed(),
    });
    this.#reading = new Reading(channel, () => this.#changed());
    let mayRead = channel.may("history");
    this.#ends = [
      channel.on("starling:allowed", () => {
        const couldRead = mayRead;
        mayRead = channel.may("history");
        if (mayRead && !couldRead && !this.#stale) this.#load();
      }),
      this.#channel.on("starling:reset", () => this.#reset(around)),
      channel.on("*", (_, event) => this.#received(event)),
      // A gateway that was behind delivers a message that its page has lacked.
      this.#channel.on("starling:repeated", (event) => this.#unconfirmed.has(event.mid) && this.#received(event)),
      channel.on("gap", (gap) => this.#load(gap)),
      channel.on("starling:edited", ({ mid, rev, payload }) => this.#change(mid, { rev, payload })),
      channel.on("starling:appended", (piece) => this.#appended(piece)),
      channel.on("starling:deleted", (event: Deleted, ts?: number) => this.#deleted(event, ts)),
      channel.on("starling:read", ({ mid }) => this.#reading._elsewhere(mid, [...this.#events.keys()])),
      channel.onState((state) => {
        if (state === "left" || state === "refused") this.#stale = true;
        else if (state === "joined" && this.#stale) this.#load();
        else if (this.#stale) this.#changed();
        if (state === "refused") this.#outgoing._adopt();
      }),
      onVisibility(() => {
        // A hidden page may be closed or frozen at any time.
        if (isHidden()) this.#reading._hurry();
        else if (this.#seenLater === this.items) this.markRead();
      }),
    ];
    this.#outgoing._adopt();
    if (channel.state === "joined") this.#load();
  }

  /**
   * The messages, in the order of the history. Own ones that are not sent yet come last. Each change
   * creates a new array.
   */
  get items(): readonly ItemOf<E>[] {
    return (this.#items ??= this.#build()) as readonly ItemOf<E>[];
  }

  /** Whether `loadOlder` can load more. */
  get more(): boolean {
    return this.#more;
  }

  /** Whether `loadNewer` can load more. Until then, new messages are not shown: see the option `around`. */
  get newer(): boolean {
    return this.#newest !== undefined && !this.#stale;
  }

  /** Whether messages are being loaded, or will be when the channel is joined. */
  get loading(): boolean {
    const { state } = this.#channel;
    const { older, newer } = this.#paging;
    return Boolean(this.#latest || older || newer || (this.#stale && (state === "joining" || state === "joined")));
  }

  /**
   * The mid of the message that begins the unread ones. It stays while the user reads, until newer
   * messages are unread or the user sends one.
   */
  get firstUnread(): string | undefined {
    return this.items && this.#firstUnread;
  }

  /**
   * Publishes a message and shows it at once. If it fails, it stays in the list with the error, and in
   * the channel's next list. The member is no longer typing, and the list goes to the latest messages.
   * With `about`, the mid of another message, it is shown in the `related` of that one instead.
   */
  send<K extends keyof E & string>(type: K, payload: E[K], options?: { about?: string }): void;
  send<K extends keyof E & string>(type: K, payload: E[K], options?: SendOptions): void;
  send<K extends keyof E & string>(type: K, payload: E[K], options: SendOptions = {}): void {
    const { about = this.#about.has(type) ? undefined : this.#thread } = options;
    const from = memberOf(this.#channel);
    const info = this.#info ?? this.#channel.presence.data.get(from);
    const item: Item = {
      key: randomId(), mid: undefined, type, from, own: true, info, ts: Date.now(), rev: 0, status: "sending",
      error: undefined, related: NONE, deleted: false, payload: copy(payload), ...(about && { about }),
    };
    this.#wrote(item);
    this.#outgoing._send(item, options);
  }

  #wrote(item: Item): void {
    if (this.#isRelated(item)) return;
    this.#reading._see(false);
    this.#channel.typing.stop();
    if (this.#newest) this.#jumpToLatest();
  }

  /** Sends a failed message again. */
  retry({ key }: Pick<Item, "key">): void {
    this.#outgoing._retry(key);
  }

  /** Removes a failed message. */
  discard({ key }: Pick<Item, "key">): void {
    this.#outgoing._discard(key);
  }

  /** Changes a message and shows it at once. Rejects if that fails, and then shows the message as before. */
  edit<P>(item: Item<P>, payload: P): Promise<void> {
    const own = copy(payload);
    return this.#attempt(item, { payload: own }, async (mid) => {
      const { rev } = await this.#channel.edit(mid, own);
      return { rev, payload: own };
    });
  }

  /**
   * Deletes a message, like `edit`. Its place stays in the list. Takes back a message that is not sent yet,
   * or has failed: it is never sent afterwards, and deleted if a gateway has accepted it. Rejects with the
   * code `too_late` if it may stay published.
   */
  async delete(item: Item): Promise<void> {
    return item.mid ? this.#delete(item) : this.#outgoing._withdraw(item);
  }

  #delete(item: Item): Promise<void> {
    const deleted = { payload: null, deleted: true } as const;
    return this.#attempt(item, deleted, async (mid) => {
      await this.#channel.delete(mid);
      return deleted;
    });
  }

  /** Loads older messages, if there are any. If that fails, `more` says whether to try again. */
  loadOlder(): Promise<void> {
    return this.#turn("older", this.#more, () => this.#loadOlder(), () => {
      this.#more = false;
    });
  }

  /** Loads newer messages, if there are any. If that is refused, the list goes to the latest ones. */
  loadNewer(): Promise<void> {
    return this.#turn("newer", this.newer && !this.#latest, () => this.#loadNewer(), () => this.#jumpToLatest());
  }

  /**
   * Marks all messages as read on all devices of the member. Call it whenever the latest message can
   * be seen. While the page is hidden, it waits. It marks nothing in a thread, or while there are `newer` ones.
   */
  markRead(): void {
    this.#seenLater = isHidden() ? this.items : undefined;
    if (this.#seenLater || this.#latest || this.#stale || this.#newest) return;
    // The first unread message may be older than those in the list.
    const reading = this.#reading;
    reading._see(Boolean(this.firstUnread) || (this.#more && !this.#events.has(reading._until!)));
    if (this.#hasHistory) reading._report();
    if (this.#events.size >= this.#keepUntil) this.#keepUntil = 0;
    if (this.#trim()) this.#changed();
  }

  /** Drops no old messages until the next `markRead`. Call it when the user scrolls up, away from the latest. */
  keep(): void {
    this.#keepUntil ||= 1;
  }

  /** Stops following the channel, without leaving it. */
  close(): void {
    for (const end of this.#ends.splice(0)) end();
    this.#latest = undefined;
    clearTimeout(this.#partialTimer);
    this.#reading._close();
    this.#outgoing._close();
  }

  /** Forgets everything of the previous member. */
  #reset(around: string | undefined): void {
    for (const map of [this.#events, this.#changing, this.#changes, this.#ahead]) map.clear();
    this.#unconfirmed.clear();
    this.#related = new Related((item) => this.#aboutOf(item));
    this.#reading._close(false);
    this.#reading = new Reading(this.#channel, () => this.#changed());
    this.#info = this.#oldest = this.#latest = this.#seenLater = undefined;
    this.#newest = around;
    this.#more = false;
    this.#stale = true;
    this.#keepUntil = 0;
    this.#outgoing._reset();
    this.#changed();
  }

  #changed(): void {
    this.#items = undefined;
    if (this.#ends.length > 0) this._emit("change");
  }

  #build(): readonly Item[] {
    const changed = (item: Item) => this.#changing.get(item.mid!) ?? item;
    const isShown = ({ key }: Item) => !this.#outgoing._isWithdrawn(key);
    const shown = (items: Iterable<Item>) => [...items].filter(isShown).map(changed);
    const outgoing = shown(this.#outgoing._items);
    const rows = [...shown(this.#events.values()), ...outgoing.filter((item) => !this.#isRelated(item))];
    this.#firstUnread = rows.slice(this.#readCount(rows)).find(({ own, deleted }) => !own && !deleted)?.mid;
    const related = [...shown(this.#related._all), ...outgoing.filter((item) => this.#isRelated(item))];
    // A deleted message still leads to its thread.
    return this.#related._attach(rows, related, this.#query.related !== undefined);
  }

  /** Returns how many rows come before the unread ones. That is all of them if those begin elsewhere. */
  #readCount(rows: readonly Item[]): number {
    const { _until: until } = this.#reading;
    if (until === undefined || this.#thread) return rows.length;
    if (this.#events.has(until)) return rows.findIndex(({ mid }) => mid === until) + 1;
    const at = this.#related._get(until)?.ts;
    const count = rows.filter(({ ts }) => ts <= at!).length;
    // Without the last read message in the list, the first unread one may be older.
    return count || (this.#more || this.#latest || this.#newest ? rows.length : 0);
  }

  /** Returns the mid that an event is about, from its own field or from its payload. */
  #aboutOf({ about, type, payload }: Pick<Item, "about" | "type" | "payload">): string | undefined {
    const field = this.#about.get(type) as string | undefined;
    return about ?? (field && typeof payload?.[field] === "string" ? payload[field] : undefined);
  }

  /** Whether an event belongs into the `related` of a message. */
  #isRelated({ about, type }: Pick<Item, "about" | "type">): boolean {
    return this.#about.has(type) || (about !== undefined && about !== this.#thread);
  }

  /** Whether an event is one of `items`. */
  #isListed(event: Pick<Item, "about" | "type">): boolean {
    return event.about === this.#thread && !this.#isRelated(event) && (this.#types?.has(event.type) ?? true);
  }

  #get(mid: string): Item | undefined {
    return this.#events.get(mid) ?? this.#related._get(mid);
  }

  /** Returns an event as an item. A mid is missing only if the gateway is older than all releases. */
  #item({ mid = randomId(), type, from, info, payload, ts, rev = 0, deleted = false, about, opened }: any): Item {
    const known = this.#get(mid);
    const own = this.#isOwn(from);
    if (own) this.#info = info ?? this.#info;
    const item: Item = {
      key: known?.key ?? mid, mid, type, from, own, info, ts, rev, status: "sent", error: undefined,
      related: NONE, deleted, payload, ...(about && { about }), ...(opened === false && { opened }),
    };
    const trusted = this.#unconfirmed.delete(mid) ? undefined : known;
    const current = apply(apply(item, trusted, false), this.#changes.get(mid));
    return known && isSame(known, current) ? known : current;
  }

  #isOwn(from: string | undefined): boolean {
    return from !== undefined && from === memberOf(this.#channel);
  }

  #received(event: Published<any>): void {
    if (event.signal) return;
    this.#hasHistory ||= "offset" in event;
    const isListed = this.#isListed(event);
    if (isListed && this.#newest) return remember(this.#ahead, event.mid!, event);
    const isLatest = this.#canBeUnread(event) && this.#reading._note(event);
    if (!isListed) this.#reading._skip(event.mid!, [...this.#events.keys()].at(-1));
    if (!isListed && !this.#isRelated(event)) return;
    let item = this.#item(event);
    const mid = item.mid!;
    const isNew = !this.#get(mid);
    if (isNew && item.own) item = this.#outgoing._received(item);
    if (isListed) {
      const previous = this.#place(item);
      // While the list loads, messages from the history may arrive.
      if (isNew && isLatest && !this.#latest) this.#reading._arrived(previous);
      this.#trim();
    } else {
      this.#related._set(item);
    }
    this.#changed();
  }

  #canBeUnread({ from, about }: Pick<Item, "from" | "about">): boolean {
    return about === undefined && !this.#thread && !this.#isOwn(from);
  }

  /** Puts an item in its place, and returns the mid before it, or "". */
  #place(item: Item): string {
    const known = this.#events.get(item.mid!);
    this.#events.set(item.mid!, item);
    // An own message has the time of this device until its event arrives.
    if (known && (!item.own || known.ts === item.ts)) return "";
    const items = [...this.#events.values()].filter((other) => other !== item);
    // Without history, the clocks of gateways may differ, and there are no pages to agree with.
    const index = this.#hasHistory ? insert(items, item) : items.push(item) - 1;
    // A new message is usually in its place already, and a long list is slow to copy.
    if (known || index < items.length - 1) this.#setEvents(items);
    return items[index - 1]?.mid ?? "";
  }

  /** Replaces an item, or adds it at the end. */
  #set(item: Item): void {
    if (this.#isRelated(item)) this.#related._set(item);
    else if (!this.#newest || this.#events.has(item.mid!)) this.#events.set(item.mid!, item);
  }

  #setEvents(items: readonly Item[]): void {
    this.#events = new Map(items.map((item) => [item.mid!, item]));
  }

  /** Returns the function that shows an own message when a gateway has accepted it. */
  #expect(): Accepted {
    const lastLoad = this.#lastLoad;
    return (mid, sent, isOther) => {
      const isConfirmed = this.#get(mid) && !this.#unconfirmed.has(mid) && !isOther;
      if (sent) {
        if (!this.#get(mid)) this.#set(apply(sent, this.#changes.get(mid)));
        this.#changed();
      }
      // After a gap, the reply may name a copy of a message that pages list under the mid of another attempt.
      const isFollowing = this.#hasHistory && !this.#stale && this.#ends.length > 0;
      if (!isConfirmed && lastLoad !== this.#lastLoad && isFollowing) this.#load();
    };
  }

  /** Shows a change while a request makes it. */
  async #attempt(item: Item, change: Change, request: (mid: string) => Promise<Change>): Promise<void> {
    const { mid } = item;
    if (!mid) throw new Error("the message is not sent yet");
    const changing = { ...item, ...change, related: NONE, counts: undefined, status: "sending" } as Item;
    this.#changing.set(mid, changing);
    this.#changed();
    try {
      this.#change(mid, await request(mid), false);
    } finally {
      if (this.#changing.get(mid) === changing) this.#changing.delete(mid);
      this.#changed();
    }
  }

  #change(mid: string, change: Change, isEvent = true): void {
    const event = this.#get(mid);
    if (event) {
      this.#set(apply(event, change, isEvent));
      this.#changed();
    }
    // A reply can't tell which of two simultaneous edits has won, but a page can.
    if (!isEvent || (event && !this.#unconfirmed.has(mid))) return;
    const known = this.#changes.get(mid);
    if (!known?.deleted && !((known?.rev ?? 0) > (change.rev ?? Infinity))) remember(this.#changes, mid, change);
  }

  #appended(piece: Appended): void {
    const [item, ahead] = [this.#get(piece.mid), this.#ahead.get(piece.mid)];
    if (ahead) this.#ahead.set(piece.mid, grow(ahead, piece));
    if (!item) return;
    this.#set(grow(item, piece));
    this.#changed();
  }

  /**
   * After a reconnect, deletions also take the place of messages that this client has not received. Those have
   * the message's time. A later one may name another copy of a retried message, which has its place already.
   */
  #deleted(event: Deleted, ts?: number): void {
    const { mid, type, from, at, about } = event;
    if (about && this.loading && this.#query.related !== undefined) this.#miscounted.add(about);
    this.#change(mid, { payload: null, deleted: true });
    // A message that the channel has forgotten has no time, and so no place.
    if (this.#get(mid) || !at) return;
    const [first] = this.#events.values();
    const isNewer = first ? at >= first.ts : !this.#more;
    if (this.#isRelated(event)) {
      this.#related._uncount(event);
    } else if (isNewer && ts === at && this.#isListed(event) && !this.#newest) {
      this.#hasHistory = true;
      this.#place(this.#item({ mid, type, from, ts: at, about }));
    } else {
      return;
    }
    this.#changed();
  }

  #jumpToLatest(): void {
    this.#newest = undefined;
    this.#lastLoad = this.#reload(undefined, undefined);
  }

  /** Loads the latest messages, or those around one: at first, after a gap, and after joining anew. */
  #load(gap?: Gap): void {
    const [first] = this.#events.values();
    this.#lastLoad = this.#reload(gap, first);
  }

  /** Replaces all messages. It loads back to first, if that is given, so that the reader keeps their place. */
  async #reload(gap: Gap | undefined, first: Item | undefined): Promise<void> {
    const request = (this.#latest = {});
    const shown = [...this.#events.keys()];
    const around = this.#newest;
    const dropped = [...this.#unconfirmed].slice(-MAX_PAGE);
    this.#unconfirmed = new Set([...dropped, ...shown, ...this.#related._all.map(({ mid }) => mid)]);
    this.#changes.clear();
    this.#ahead.clear();
    this.#reading._reset(Boolean(gap));
    if (this.#stale) this.#outgoing._adopt();
    if ((this.#stale || gap?.reason === "away") && !this.#thread) void this.#reading._load();
    this.#changed();
    try {
      await this.#loadBack(request, first, around);
      if (request !== this.#latest) return undefined;
      this.#dropUnconfirmed();
    } catch (err: any) {
      if (request !== this.#latest) return undefined;
      if (err.name === "TimeoutError") return this.#reload(gap, first);
      if (around && err.name === "RefusedError") {
        this.#continue({ messages: [], more: false });
        return this.#reload(gap, undefined);
      }
      // Without history, there are only new messages. If the client is closed, the next join tries again.
      this.#stale = err.name !== "RefusedError";
      this.#unconfirmed.clear();
      if (gap && !this.#stale) this._emit("gap", gap);
    }
    if (request !== this.#latest) return undefined;
    this.#latest = undefined;
    this.#changed();
    return undefined;
  }

  /**
   * Loads pages from the newest, or from the message around, to the one with first, unless the list would have
   * dropped that by now.
   */
  async #loadBack(request: object, first: Item | undefined, around: string | undefined): Promise<void> {
    const count = first ? this.#events.size : 0;
    // In whole pages, because a gateway reads equal requests of its clients once.
    let limit = Math.min(MAX_PAGE, this.#limit * (Math.floor(count / this.#limit) + 1));
    for (let before: string | undefined, loaded = 0; ;) {
      const relatedBefore = new Set(this.#related._all);
      let reply = await this.#channel.history({ ...this.#query, limit, ...(before ? { before } : { around }) })
        .catch((err: StarlingError): Page => {
          // The pages so far have shown that the channel has history.
          if (before && err.name === "RefusedError") return { messages: [], more: false };
          throw err;
        });
      if (request !== this.#latest) return;
      // The list must not grow with each gap, at either end.
      const end = first && !before ? reply.messages.findIndex(({ mid }) => mid === around) + 1 : 0;
      if (end && end < reply.messages.length) reply = { ...reply, messages: reply.messages.slice(0, end), newer: true };
      const { messages, more } = reply;
      const older = first ? messages.filter(({ ts }) => ts < first.ts).length : 0;
      const start = before ? older : Math.min(older, Math.max(0, messages.length - this.#limit));
      this.#stale = false;
      this.#hasHistory = true;
      this.#more = start > 0 || (more && (messages.length > 0 || !before));
      const confirmed = this.#merge({ ...reply, messages: messages.slice(start) }, relatedBefore);
      this.#oldest = messages[start]?.mid ?? before;
      if (!before) this.#continue(reply);
      loaded += messages.length;
      if (first && (!this.#more || older > 0 || messages.some(({ mid }) => mid === first.mid))) return;
      const most = this.#keepUntil ? count + MISSED_PAGES * this.#limit : PAGES * this.#limit;
      // A thread's replies can be behind thousands of reactions.
      const isSparse = this.#thread && this.#more && confirmed < Math.min(loaded, this.#limit);
      if (!(first || isSparse) || !this.#oldest || confirmed >= most || loaded >= MAX_PAGE) break;
      if (isSparse) limit = Math.min(MAX_PAGE, 2 * limit);
      before = this.#oldest;
      this.#changed();
    }
    this.#keepUntil = 0;
  }

  /** Adds a page of #loadBack, and returns how many messages are confirmed now. */
  #merge(reply: Page, relatedBefore: ReadonlySet<Item>): number {
    const page = this.#page(reply, relatedBefore);
    const known = new Set(page.map(({ mid }) => mid));
    const unconfirmed: Item[] = [];
    const [oldest] = reply.messages;
    // The deletion of an older message has arrived before the list knew where it begins.
    const isStray = ({ deleted, ts }: Item) => deleted && this.#more && oldest && ts < oldest.ts;
    for (const item of this.#events.values()) {
      if (this.#unconfirmed.has(item.mid)) unconfirmed.push(item);
      else if (!known.has(item.mid) && !isStray(item)) insert(page, item);
    }
    const confirmed = page.length;
    for (const item of unconfirmed) insert(page, item);
    this.#setEvents(page);
    this.#loaded(reply.messages);
    return confirmed;
  }

  #dropUnconfirmed(): void {
    for (const mid of this.#unconfirmed) {
      const item = this.#get(mid!);
      if (!item) continue;
      this.#events.delete(mid!);
      this.#related._delete(mid);
      this.#outgoing._lost(item);
    }
  }

  /** Notes where a page ends. After the last one, the list follows the channel. */
  #continue({ messages, newer }: Page): void {
    this.#newest = newer ? messages.at(-1)?.mid : undefined;
    if (this.#newest) return;
    for (const event of this.#ahead.values()) if (event.ts >= (messages[0]?.ts ?? 0)) this.#received(event);
    this.#ahead.clear();
  }

  #loaded(events: readonly (Item | Published<any>)[]): void {
    this.#reading._loaded(events.filter((event) => this.#canBeUnread(event)));
  }

  /** Stores a page's related events, and returns its messages. relatedBefore has those from before the request. */
  #page({ messages, partial }: Page, relatedBefore: ReadonlySet<Item>): Item[] {
    const page: Item[] = [];
    for (const event of messages) {
      if (this.#miscounted.delete(event.mid!) || partial) this.#partial.add(event.mid!);
      else this.#partial.delete(event.mid!);
      if (this.#isListed(event)) {
        page.push(this.#item(event));
        continue;
      }
      this.#reading._skip(event.mid!, page.at(-1)?.mid);
      if (this.#isRelated(event)) this.#related._set(this.#item(event));
    }
    if (this.#query.related !== undefined) {
      this.#related._replace(messages, (event) => this.#item(event), relatedBefore);
    }
    this.#loadPartialLater();
    return page;
  }

  #loadPartialLater(): void {
    clearTimeout(this.#partialTimer);
    if (this.#partial.size === 0 || this.#ends.length === 0) return;
    this.#partialTimer = setTimeout(() => void this.#loadPartial(), PARTIAL_MS * (1 + Math.random()));
  }

  /** Loads the related events of partial pages again. The messages stay as they are. */
  async #loadPartial(): Promise<void> {
    const mids = [...this.#events.keys()].filter((mid) => this.#partial.has(mid));
    this.#partial = new Set(mids);
    const around = mids[mids.length >> 1];
    if (!around) return;
    const version = this.#related._version;
    try {
      const page = await this.#channel.history({ ...this.#query, limit: Math.min(MAX_PAGE, mids.length), around });
      // If related events have changed in the meantime, the page may be outdated.
      if (!page.partial && version === this.#related._version && !this.#latest) {
        this.#partial.delete(around); // ends the retries even if the page lists it under another mid
        this.#page(page, new Set(this.#related._all));
        this.#changed();
      }
    } catch (err) {
      if ((err as StarlingError).name === "RefusedError") this.#partial.delete(around);
    }
    if (!this.#stale) this.#loadPartialLater();
  }

  /** Loads another page if there is one, with one request at a time in each direction. */
  #turn(direction: "older" | "newer", exists: boolean, load: () => Promise<void>, refused: () => void): Promise<void> {
    const { state } = this.#channel;
    if (!exists || state === "left" || state === "refused") return Promise.resolve();
    this.#keepUntil = Infinity;
    const loaded = (this.#paging[direction] ??= load().catch((err: StarlingError) => {
      if (err.name === "RefusedError") refused();
    }).then(() => {
      this.#paging[direction] = undefined;
      this.#keepUntil &&= this.#events.size + PAGES * this.#limit;
      this.#changed();
    }));
    this.#changed();
    return loaded;
  }

  async #loadOlder(): Promise<void> {
    // A page may have nothing to show.
    for (let page: Item[] = []; page.length === 0 && this.#more;) {
      const [before, lastLoad] = [this.#oldest, this.#lastLoad];
      const relatedBefore = new Set(this.#related._all);
      const reply = this.#latest ? undefined : await this.#channel.history({ ...this.#query, before });
      while (this.#latest) await this.#lastLoad;
      // In the meantime, the list may have started anew.
      if ((reply && before !== this.#oldest) || this.#ends.length === 0) return;
      if (!reply || lastLoad !== this.#lastLoad) continue;
      const { messages, more } = reply;
      page = this.#page(reply, relatedBefore);
      this.#more = more && messages.length > 0;
      this.#oldest = messages[0]?.mid;
      this.#setEvents([...page, ...this.#events.values()]);
      this.#loaded(messages);
    }
  }

  async #loadNewer(): Promise<void> {
    for (let page: Item[] = []; page.length === 0 && this.#newest;) {
      const [afterMid, lastLoad] = [this.#newest, this.#lastLoad];
      const relatedBefore = new Set(this.#related._all);
      const reply = await this.#channel.history({ ...this.#query, afterMid });
      if (afterMid !== this.#newest || this.#latest) return;
      if (lastLoad !== this.#lastLoad) continue; // the page may be from before a gap
      page = this.#page(reply, relatedBefore);
      this.#setEvents([...this.#events.values(), ...page]);
      this.#loaded(reply.messages);
      this.#continue(reply);
    }
  }

  /** Drops the oldest messages if there are many. Returns whether it did. */
  #trim(): boolean {
    const excess = this.#events.size - PAGES * this.#limit;
    if (excess <= 0 || this.#keepUntil) return false;
    this.#events = new Map([...this.#events].slice(excess));
    this.#oldest = this.#events.keys().next().value;
    this.#more = this.#hasHistory;
    this.#related._dropBefore(this.#events.get(this.#oldest!)!.ts, this.#events);
    return true;
  }
}
