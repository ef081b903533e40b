// What a chat shows of a channel: its messages, and the own ones that are on their way. This file passes the
// program's calls and the channel's events to the parts in list/.

import type { Channel } from "./channel/channel.js";
import { Emitter } from "./base/emitter.js";
import { isInFront, onFront } from "./base/front.js";
import type { Keeper } from "./cache/keeper.js";
import { keepPage } from "./cache/page.js";
import { Events } from "./list/events.js";
import { type Change, ERASURE, type Item, type ItemOf, memberOf, NONE, remember } from "./list/item.js";
import { mayMention } from "./base/names.js";
import { type Accepted, Outgoing, type SendOptions } from "./list/outgoing.js";
import { Pages } from "./list/pages.js";
import { grow } from "./channel/pieces.js";
import { randomId } from "./base/platform.js";
import { Quotes } from "./list/quotes.js";
import { Reading } from "./list/reading.js";
import type { Appended, Deleted, Gap, Published } from "./base/types.js";
import { firstUnreadOf, mayBeUnread, startOf } from "./list/unread.js";
import { Unsent } from "./list/unsent.js";
import { Watched } from "./list/watched.js";

export type { Item, ItemOf, SendOptions };

const LIMIT = 50;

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
   * Whether new messages wait for the earlier ones, and for a connection, for up to a day. Default: each is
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
  #events: Events;
  #pages: Pages;
  #outgoing: Outgoing;
  #unsent: Unsent;
  #watched: Watched;
  #quotes: Quotes;
  #reading: Reading;
  #keeper: Keeper | undefined;
  #types: readonly string[] | undefined;
  #ends: (() => void)[];
  /** What the getters return, until the next change. */
  #shown: { _items: readonly Item[]; _firstUnread: string | undefined } | undefined;
  /** The items for which `markRead` was called while the app was not in front. */
  #seenLater: readonly unknown[] | undefined;

  constructor(channel: Channel<E>, { limit, types, about, related, thread, around }?: ListOptions<E>);
  constructor(channel: Channel<any>, options: ListOptions<E> = {}) {
    super();
    const { limit = LIMIT, related, around } = options;
    const changed = () => this.#changed();
    const events = new Events(channel, options, (mid) => this.#unsent.keyOf(mid));
    const outgoing = new Outgoing(channel, options, {
      shows: (item) => events._isListed(item) || events._isRelated(item),
      aboutOf: (item) => events._aboutOf(item),
      hasHistory: () => events._hasHistory,
      expect: () => this.#expect(),
      midOf: (key) => [...events._rows, ...events._related._all].find((item) => item.key === key)?.mid,
      delete: (item) => this.#delete(item),
      wrote: (item) => this.#wrote(item),
      changed,
    });
    const pages = new Pages(channel, events, { limit, related, around }, {
      _reloading: (gap) => this.#reloading(gap),
      _loaded: (page) => this.#loaded(page),
      _restored: (page) => this.#quotes._restore(page),
      _received: (event) => this.#received(event),
      _lost: (item) => {
        this.#unsent.lost(item.mid);
        return outgoing.items.some(({ key }) => key === item.key);
      },
      _missed: (gap) => this._emit("gap", gap),
      _changed: changed,
    });
    this.#channel = channel;
    this.#events = events;
    this.#outgoing = outgoing;
    this.#unsent = Unsent.of(channel);
    this.#pages = pages;
    this.#watched = new Watched(channel, events, pages, changed);
    this.#quotes = new Quotes(channel, events, changed);
    this.#types = options.types;
    this.#reading = new Reading(channel, changed, options.thread);
    this.#keeper = options.thread ? undefined : keepPage(channel, options, pages, this.#quotes);
    this.#ends = this.#listen();
    this.#unsent.adopt();
    if (channel.state === "joined") pages._load();
  }

  /**
   * The messages, in the order of the history. Own ones that are not sent yet come last. Each change
   * creates a new array.
   */
  get items(): readonly ItemOf<E>[] {
    return this.#show()._items as readonly ItemOf<E>[];
  }

  /** Whether `loadOlder` can load more. */
  get more(): boolean {
    return this.#pages._more;
  }

  /** Whether `loadNewer` can load more. Until then, new messages are not shown: see the option `around`. */
  get newer(): boolean {
    return this.#pages._newest !== undefined && !this.#pages._stale;
  }

  /** Whether messages are being loaded, or will be when the channel is joined. */
  get loading(): boolean {
    return this.#pages._isLoading;
  }

  /**
   * The mid of the message that begins the unread ones. It may be older than `items`. It stays while the user
   * reads, until newer messages are unread or the user sends one.
   */
  get firstUnread(): string | undefined {
    return this.#show()._firstUnread;
  }

  /**
   * Publishes a message and shows it at once. If it fails, it stays in the list with the error, and in
   * the channel's next list. The member is no longer typing, and the list goes to the latest messages.
   * With `about`, the mid of another message, it is shown in the `related` of that one instead.
   */
  send<K extends keyof E & string>(type: K, payload: E[K], options?: { about?: string }): void;
  send<K extends keyof E & string>(type: K, payload: E[K], options?: SendOptions): void;
  send<K extends keyof E & string>(type: K, payload: E[K], options: SendOptions = {}): void {
    const events = this.#events;
    const { about = events._isRelated({ type }) ? undefined : events._thread } = options;
    const from = memberOf(this.#channel);
    const info = events._info ?? this.#channel.presence.data.get(from);
    const item: Item = {
      key: randomId(), mid: undefined, type, from, own: true, info, ts: Date.now(), rev: 0, status: "sending",
      error: undefined, related: NONE, deleted: false, payload: copy(payload), ...(about && { about }),
    };
    this.#wrote(item);
    this.#outgoing.send(item, options);
  }

  /** Sends a failed message again. */
  retry({ key }: Pick<Item, "key">): void {
    this.#unsent.retry(key);
  }

  /** Removes a failed message. */
  discard({ key }: Pick<Item, "key">): void {
    this.#unsent.discard(key);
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
    return item.mid ? this.#delete(item) : this.#outgoing.withdraw(item);
  }

  /** Loads older messages, if there are any. If that fails, `more` says whether to try again. */
  loadOlder(): Promise<void> {
    return this.#pages._loadOlder();
  }

  /** Loads newer messages, if there are any. If that is refused, the list is loaded again. */
  loadNewer(): Promise<void> {
    return this.#pages._loadNewer();
  }

  /**
   * Adds the earlier events of a type to a message's `related`, if its page has only counted them: at least the
   * first 1000. The list keeps them until you call the returned function. Use it for the messages in view.
   */
  watchRelated({ mid }: Pick<Item, "mid">, type: keyof E & string): () => void {
    const watch = { _mid: mid, _type: type };
    this.#events._watched.add(watch);
    this.#watched._load();
    return () => void this.#events._watched.delete(watch);
  }

  /**
   * Marks all messages as read on all devices of the member. Call it whenever the latest message can
   * be seen. It waits while the app is not in front, as in a window without the focus. It marks nothing while there
   * are `newer` ones. In a thread, it clears the member's mentions there, and leaves the room's position alone.
   */
  markRead(): void {
    const [events, pages, reading] = [this.#events, this.#pages, this.#reading];
    this.#seenLater = isInFront(this.#channel.client) ? undefined : this.items;
    if (this.#seenLater || pages._latest || pages._stale || pages._newest) return;
    const isNew = reading._begin(() => (pages._more ? events._rows.filter(mayBeUnread).length : Infinity));
    const mayBeOlder = reading._mark !== undefined && pages._more && startOf(reading._mark, events, pages) === undefined;
    reading._see(Boolean(this.firstUnread) || mayBeOlder);
    if (events._hasHistory && (!events._thread || this.#channel.offers("mentions"))) reading._report();
    if (events._rows.length >= pages._keepUntil) pages._keepUntil = 0;
    if (pages._trim() || isNew) this.#changed();
  }

  /** Drops no old messages until the next `markRead`. Call it when the user scrolls up, away from the latest. */
  keep(): void {
    this.#pages._keepUntil ||= 1;
  }

  /** Stops following the channel, without leaving it. */
  close(): void {
    for (const end of this.#ends.splice(0)) end();
    this.#keeper?.close();
    this.#pages._close();
    this.#reading._close();
    this.#outgoing.close();
  }

  /** Follows the channel. Returns the functions that stop it. */
  #listen(): (() => void)[] {
    const [channel, events, pages] = [this.#channel, this.#events, this.#pages];
    let mayRead = channel.may("history");
    return [
      channel.on("starling:allowed", () => {
        const couldRead = mayRead;
        mayRead = channel.may("history");
        if (mayRead && !couldRead && !pages._stale) pages._load();
      }),
      channel.on("starling:reset", () => this.#reset()),
      channel.on("*", (_, event) => this.#received(event)),
      // A gateway that was behind delivers a message that its page has lacked.
      channel.on("starling:repeated", (event) => events._unconfirmed.has(event.mid) && this.#received(event)),
      channel.on("gap", (gap) => pages._load(gap)),
      channel.on("starling:edited", ({ mid, rev, payload }) => {
        const isQuoted = this.#quotes._change(mid, { rev, payload });
        if (!events._change(mid, { rev, payload })) return isQuoted ? this.#changed() : undefined;
        // An edit that overtakes its message's row can add a mention.
        const item = events._get(mid)!;
        if (this.#isThreadMention(item)) this.#reading._note(item);
        this.#changed();
      }),
      channel.on("starling:appended", (piece) => this.#appended(piece)),
      channel.on("starling:deleted", (event: Deleted, ts?: number) => this.#deleted(event, ts)),
      channel.on("starling:read", ({ mid }) => this.#reading._elsewhere(mid, (read) => events._indexOf(read))),
      // A read that is held back would end the mark.
      channel.on("starling:marking", () => this.#reading._hurry()),
      channel.onState((state) => {
        if (state === "left" || state === "refused") pages._stale = true;
        else if (state === "joined" && pages._stale) pages._load();
        else if (pages._stale) this.#changed();
        if (state !== "refused") return;
        pages._refused();
        this.#unsent.adopt();
        this.#changed();
      }),
      onFront(channel.client, () => {
        // A hidden page may be closed or frozen at any time.
        if (!isInFront(channel.client)) this.#reading._hurry();
        else if (this.#seenLater === this.items) this.markRead();
      }),
    ];
  }

  /** Forgets everything of the previous member. */
  #reset(): void {
    this.#events._reset();
    this.#pages._reset();
    this.#quotes._distrust(true);
    this.#reading._close(false);
    this.#reading = new Reading(this.#channel, () => this.#changed(), this.#events._thread);
    this.#seenLater = undefined;
    this.#unsent.adopt();
    this.#changed();
  }

  #changed(): void {
    this.#shown = undefined;
    if (this.#ends.length === 0) return;
    this.#watched._load();
    this.#keeper?.changed();
    this._emit("change");
  }

  #show() {
    if (this.#shown) return this.#shown;
    const plain = this.#events._show(this.#outgoing.items, (key) => this.#outgoing.isWithdrawn(key));
    const items = this.#quotes._attach(plain, this.#pages._isSettled);
    const mark = this.#events._thread ? undefined : this.#reading._mark;
    const first = mark && firstUnreadOf(mark, this.#events, this.#pages, items);
    return (this.#shown = { _items: items, _firstUnread: first });
  }

  #wrote(item: Item): void {
    if (this.#events._isRelated(item)) return;
    this.#reading._see(false);
    this.#channel.typing.stop();
    if (this.#pages._newest) this.#pages._jumpToLatest();
  }

  /** Returns the function that shows an own message when a gateway has accepted it. */
  #expect(): Accepted {
    const [events, pages] = [this.#events, this.#pages];
    const lastLoad = pages._lastLoad;
    return (mid, sent, isOther) => {
      const isKnown = Boolean(events._get(mid));
      if (sent) {
        if (!isKnown && (!pages._newest || events._isRelated(sent))) events._set(events._withChanges(sent));
        this.#changed();
      }
      // After a gap, the reply may name a copy of a message that pages list under the mid of another attempt.
      const isConfirmed = isKnown && !events._unconfirmed.has(mid) && !isOther;
      const isFollowing = events._hasHistory && !pages._stale && this.#ends.length > 0;
      if (!isConfirmed && lastLoad !== pages._lastLoad && isFollowing) pages._load();
    };
  }

  #delete(item: Item): Promise<void> {
    const deleted = { payload: null, deleted: true } as const;
    return this.#attempt(item, deleted, async (mid) => {
      await this.#channel.delete(mid);
      return deleted;
    });
  }

  /** Shows a change while a request makes it. */
  async #attempt(item: Item, change: Change, request: (mid: string) => Promise<Change>): Promise<void> {
    const { mid } = item;
    if (!mid) throw new Error("the message is not sent yet");
    const events = this.#events;
    const { quoted: _, ...plain } = item;
    const changing = { ...plain, ...change, related: NONE, counts: undefined, status: "sending" } as Item;
    events._changing.set(mid, changing);
    this.#changed();
    try {
      events._change(mid, await request(mid), false);
    } finally {
      if (events._changing.get(mid) === changing) events._changing.delete(mid);
      this.#changed();
    }
  }

  #reloading(gap: Gap | undefined): void {
    const { _stale: isStale } = this.#pages;
    this.#reading._reset(Boolean(gap));
    this.#quotes._distrust();
    if (isStale) this.#unsent.adopt();
    if ((isStale || gap?.reason === "away") && !this.#events._thread) void this.#reading._load(this.#types);
  }

  #loaded(page: readonly Published[]): void {
    this.#quotes._loaded(page);
    let previous: string | undefined;
    for (const event of page) {
      if (this.#events._isListed(event)) previous = event.mid;
      else this.#reading._skip(event.mid!, previous);
    }
    const { _thread: thread } = this.#events;
    // Older pages of a thread may have mentions, too.
    const hidesMentions = ({ about }: Published) => thread !== undefined && about === thread && this.#pages._more;
    this.#reading._loaded(page.filter((event) => (
      this.#isCountedAsUnread(event) || this.#isThreadMention(event) || hidesMentions(event))));
  }

  /** A position in a thread only clears mentions, so other replies are not worth a write. */
  #isThreadMention(event: Pick<Published, "about" | "from" | "payload">): boolean {
    const { _thread: thread } = this.#events;
    return thread !== undefined && event.about === thread && mayMention(event, memberOf(this.#channel));
  }

  /** Whether gateways count an event until the member has read it, also if the list skips it. */
  #isCountedAsUnread({ from, about }: Published): boolean {
    return about === undefined && !this.#events._thread && !this.#events._isOwn(from);
  }

  #received(event: Published): void {
    if (event.signal) return;
    const [events, pages, reading] = [this.#events, this.#pages, this.#reading];
    events._hasHistory ||= "offset" in event;
    const isListed = events._isListed(event);
    if (isListed && pages._newest) return remember(pages._ahead, event.mid!, event);
    const isLatest = this.#isCountedAsUnread(event) && reading._note(event);
    const isMention = this.#isThreadMention(event) && reading._note(event);
    if (!isListed) reading._skip(event.mid!, events._rows.at(-1)?.mid);
    // A program calls `markRead` after a change.
    if (!isListed && !events._isRelated(event)) return isMention ? this.#changed() : undefined;
    const item = events._item(event);
    const isNew = !events._get(item.mid);
    if (isListed) {
      const previous = events._place(item);
      // While the list loads, messages from the history may arrive.
      if (isNew && isLatest && !pages._latest) reading._arrived(item.mid, previous);
      pages._trim();
    } else {
      events._set(item);
    }
    this.#changed();
  }

  #appended(piece: Appended): void {
    const [item, ahead] = [this.#events._get(piece.mid), this.#pages._ahead.get(piece.mid)];
    if (ahead) this.#pages._ahead.set(piece.mid, grow(ahead, piece));
    if (!item) return;
    this.#events._set(grow(item, piece));
    this.#changed();
  }

  /**
   * After a reconnect, deletions also take the place of messages that this client has not received. Those have
   * the message's time. A later one may name another copy of a retried message, which has its place already.
   */
  #deleted(event: Deleted, ts?: number): void {
    const [events, pages] = [this.#events, this.#pages];
    const { mid, type, from, at, about } = event;
    if (about && this.loading && events._isCounted) pages._miscounted.add(about);
    const change = at && !from ? ERASURE : { payload: null, deleted: true };
    const isQuoted = this.#quotes._change(mid, change);
    if (events._change(mid, change)) return this.#changed();
    if (isQuoted) this.#changed();
    // A message that the channel has forgotten has no time, and so no place.
    if (!at) return;
    const [first] = events._rows;
    const isNewer = first ? at >= first.ts : !pages._more;
    if (events._isRelated(event)) {
      events._related._uncount(event);
    } else if (isNewer && ts === at && events._isListed(event) && !pages._newest) {
      events._hasHistory = true;
      events._place(events._item({ mid, type, from, ts: at, about }));
    } else {
      return;
    }
    this.#changed();
  }
}
