// Loads the messages of a list: the latest ones, older and newer ones, and all of them again after a gap.

import type { Channel } from "../channel/channel.js";
import type { StarlingError } from "../base/errors.js";
import type { Events } from "./events.js";
import type { Item } from "./item.js";
import { Unsent } from "./unsent.js";
import type { Gap, HistoryOptions, Page, Published } from "../base/types.js";

// Older messages are dropped when there are this many pages.
const PAGES = 5;
// After a gap, a reader of older messages keeps them unless this many pages have followed.
const MISSED_PAGES = 20;
// The most messages that a request may ask for.
const MAX_PAGE = 10_000;
// The shortest pause before a partial page is loaded again.
const PARTIAL_MS = 10_000;

/** What loading needs from its list. */
interface Host {
  /** All messages are about to be loaded again. */
  _reloading(gap: Gap | undefined): void;
  /** These events of a page were added. */
  _loaded(events: readonly Published[]): void;
  /** These messages of a stored page were added. */
  _restored(events: readonly Published[]): void;
  /** Shows a message that has arrived before the list had the latest ones. */
  _received(event: Published): void;
  /** The history lacks an own event. Returns whether the client is still sending it. */
  _lost(item: Item): boolean;
  /** There was a gap, and the channel has no history. */
  _missed(gap: Gap): void;
  _changed(): void;
}

const nameOf = (error: unknown) => (error as StarlingError).name;

export class Pages {
  _more = false;
  /** The mid after which newer messages begin, unless the list has the latest ones. */
  _newest: string | undefined;
  /** The messages that have arrived in the meantime, by mid. The last page may miss them. */
  readonly _ahead = new Map<string, Published>();
  /** Whether the latest messages must be loaded when the channel is joined. */
  _stale = true;
  /** The current request for the latest messages. */
  _latest: object | undefined;
  /** Resolves when the last request for the latest messages has ended. */
  _lastLoad = Promise.resolve();
  /** Older messages that the reader has loaded stay until `markRead` finds this many. Otherwise 0. */
  _keepUntil = 0;
  /** The mids of messages with a related event that was deleted while a page loaded, which may count it. */
  readonly _miscounted = new Set<string>();

  #channel: Channel;
  #events: Events;
  #list: Host;
  #limit: number;
  #around: string | undefined;
  /** What each request for a page has. */
  #query: HistoryOptions;
  /** The mid before which older messages begin. */
  #oldest: string | undefined;
  #paging: { older?: Promise<void>; newer?: Promise<void> } = {};
  /** The mids of messages from partial pages, whose related events may be incomplete. */
  #partial = new Set<string | undefined>();
  #partialTimer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the client may have missed so much that only what it loads again can stay. */
  #wasAway = true;
  /** Whether it shows messages from a cache, and no request has been answered since. */
  #isCached = false;
  #isClosed = false;

  constructor(
    channel: Channel, events: Events, { limit, related, around }: HistoryOptions & { limit: number }, list: Host,
  ) {
    this.#channel = channel;
    this.#events = events;
    this.#list = list;
    this.#limit = limit;
    this.#around = this._newest = around;
    this.#query = { limit, deleted: true, related, about: events._thread };
  }

  get _isLoading(): boolean {
    const { state } = this.#channel;
    const { older, newer } = this.#paging;
    return Boolean(this._latest || older || newer || (this._stale && (state === "joining" || state === "joined")));
  }

  /** Whether the list is open, and neither being loaded again nor waiting for that. */
  get _isSettled(): boolean {
    return !this._latest && !this._stale && !this.#isClosed;
  }

  /** Loads the latest messages, or those around one: at first, after a gap, and after joining anew. */
  _load(gap?: Gap): void {
    this.#wasAway ||= this._stale || (gap?.reason === "away" && !this.#channel.wasBrieflyAway);
    // Messages from a cache may be weeks old, so they only stay for a reader who has scrolled up.
    this._lastLoad = this.#reload(gap, this.#isCached && !this._keepUntil ? undefined : this.#events._rows[0]);
  }

  /** The latest page, unless the list does not know that now. */
  get _latestPage(): readonly Item[] | undefined {
    const events = this.#events;
    if (!this._isSettled || this._newest || events._changing.size > 0) return undefined;
    return events._hasHistory ? events._show([], () => false).slice(-this.#limit) : [];
  }

  /** Shows messages from a cache until the first page arrives. */
  _restore(messages: readonly Published[]): void {
    const events = this.#events;
    if (!this._stale || this._newest || events._rows.length + events._related._all.length > 0) return;
    this.#isCached = true;
    events._restore(messages.slice(-this.#limit));
    this.#list._restored(messages);
    this.#list._changed();
  }

  /** The member may not read the channel, so they don't see the messages from a cache either. */
  _refused(): void {
    if (this.#isCached) this.#events._dropUnconfirmed(-Infinity, () => false);
    this.#isCached = false;
  }

  _jumpToLatest(): void {
    this._newest = undefined;
    this._lastLoad = this.#reload(undefined, undefined);
  }

  _loadOlder(): Promise<void> {
    return this.#turn("older", this._more, () => this.#loadOlder(), () => {
      this._more = false;
    });
  }

  _loadNewer(): Promise<void> {
    const exists = this._newest !== undefined && this._isSettled;
    return this.#turn("newer", exists, () => this.#loadNewer(), () => this._isSettled && this._load());
  }

  /** Drops the oldest messages if there are many. Returns whether it did. */
  _trim(): boolean {
    const events = this.#events;
    const excess = events._rows.length - PAGES * this.#limit;
    if (excess <= 0 || this._keepUntil) return false;
    events._trim(excess);
    this.#oldest = events._rows[0]?.mid;
    this._more = events._hasHistory;
    return true;
  }

  /** Starts anew, for another member. */
  _reset(): void {
    this._ahead.clear();
    this.#oldest = this._latest = undefined;
    this._newest = this.#around;
    this._more = false;
    this._stale = true;
    this.#isCached = false;
    this._keepUntil = 0;
  }

  _close(): void {
    this.#isClosed = true;
    this._latest = undefined;
    clearTimeout(this.#partialTimer);
  }

  /** Replaces all messages. It loads back to first, if that is given, so that the reader keeps their place. */
  async #reload(gap: Gap | undefined, first: Item | undefined, isLastTry?: boolean): Promise<void> {
    const request = (this._latest = {});
    const around = this._newest;
    this.#events._distrust();
    this._ahead.clear();
    this.#list._reloading(gap);
    this.#list._changed();
    try {
      const beginning = await this.#loadBack(request, first, around, isLastTry);
      if (request !== this._latest) return undefined;
      this.#dropUnconfirmed(beginning);
    } catch (err) {
      if (request !== this._latest) return undefined;
      if (nameOf(err) === "TimeoutError") return this.#reload(gap, first);
      if (around && nameOf(err) === "RefusedError") {
        this.#continue({ messages: [], more: false });
        // In a kept channel, a failover may have lost only that message. Otherwise, the earlier ones are gone, too.
        return this.#reload(gap, this.#channel.isKept ? first : undefined);
      }
      // Without history, there are only new messages. If the client is closed, the next join tries again.
      this._stale = nameOf(err) !== "RefusedError";
      if (!this._stale) this._refused();
      if (!this.#isCached) this.#events._unconfirmed.clear();
      if (gap && !this._stale) this.#list._missed(gap);
    }
    if (request !== this._latest) return undefined;
    this._latest = undefined;
    this.#list._changed();
    return undefined;
  }

  /**
   * Loads pages from the newest, or from the message around, to the one with first, unless the list would have
   * dropped that by now. If it reaches the beginning of the history, it resolves to the time of that.
   */
  async #loadBack(
    request: object, first: Item | undefined, around: string | undefined, isLastTry?: boolean,
  ): Promise<number | undefined> {
    const events = this.#events;
    const count = first ? events._rows.length : 0;
    // In whole pages, because a gateway reads equal requests of its clients once.
    let limit = Math.min(MAX_PAGE, this.#limit * (Math.floor(count / this.#limit) + 1));
    let beginning: number | undefined = Infinity;
    for (let before: string | undefined, loaded = 0; ;) {
      const relatedBefore = new Set(events._related._all);
      let reply = await this.#loadPage({ ...this.#query, limit, ...(before ? { before } : { around }) })
        .catch((err: StarlingError): Page => {
          // The pages so far have shown that the channel has history.
          if (!before || err.name !== "RefusedError") throw err;
          beginning = undefined;
          isLastTry ||= err.code !== "not_found"; // another attempt would be refused, too
          return { messages: [], more: false };
        });
      // If a failover has lost the message `before`, the history only seems to end there. So begin again, once.
      const isCutShort = request === this._latest && first && before && reply.messages.length === 0;
      if (isCutShort && !isLastTry) await this.#reload(undefined, first, true);
      if (request !== this._latest) return undefined;
      // The list must not grow with each gap, at either end.
      const end = first && !before ? reply.messages.findIndex(({ mid }) => mid === around) + 1 : 0;
      if (end && end < reply.messages.length) reply = { ...reply, messages: reply.messages.slice(0, end), newer: true };
      const { messages, more } = reply;
      const older = first ? messages.filter(({ ts }) => ts < first.ts).length : 0;
      const start = before ? older : Math.min(older, Math.max(0, messages.length - this.#limit));
      const taken = messages.slice(start);
      this._stale = this.#isCached = false;
      events._hasHistory = true;
      this._more = start > 0 || (more && (messages.length > 0 || !before));
      const page = this.#page({ ...reply, messages: taken }, relatedBefore);
      const confirmed = events._merge(page, this._more ? taken[0]?.ts : undefined);
      this.#list._loaded(taken);
      this.#oldest = taken[0]?.mid ?? before;
      if (!before) this.#continue(reply);
      loaded += messages.length;
      beginning = messages[0]?.ts ?? beginning;
      if (first && (!this._more || older > 0 || messages.some(({ mid }) => mid === first.mid))) break;
      const most = this._keepUntil ? count + MISSED_PAGES * this.#limit : PAGES * this.#limit;
      // A thread's replies can be behind thousands of reactions.
      const isSparse = events._thread && this._more && confirmed < Math.min(loaded, this.#limit);
      if (!(first || isSparse) || !this.#oldest || confirmed >= most || loaded >= MAX_PAGE) {
        this._keepUntil = 0;
        break;
      }
      if (isSparse) limit = Math.min(MAX_PAGE, 2 * limit);
      before = this.#oldest;
      this.#list._changed();
    }
    return this._more ? undefined : beginning;
  }

  /** A channel without `keep` forgets its oldest messages, or all at a restart. Those stay on the screen. */
  #dropUnconfirmed(beginning = -Infinity): void {
    const keepUntil = this.#wasAway || this.#channel.isKept ? -Infinity : beginning;
    this.#wasAway = false;
    this.#events._dropUnconfirmed(keepUntil, (item) => this.#list._lost(item));
  }

  /** Notes where a page ends. After the last one, the list follows the channel. */
  #continue({ messages, newer }: Page): void {
    this._newest = newer ? messages.at(-1)?.mid : undefined;
    if (this._newest) return;
    for (const event of this._ahead.values()) if (event.ts >= (messages[0]?.ts ?? 0)) this.#list._received(event);
    this._ahead.clear();
  }

  /** Stores a page's related events, and returns its messages. relatedBefore has those from before the request. */
  #page({ messages, partial }: Page, relatedBefore: ReadonlySet<Item>): Item[] {
    const events = this.#events;
    const page: Item[] = [];
    for (const event of messages) {
      if (this._miscounted.delete(event.mid!) || partial) this.#partial.add(event.mid);
      else this.#partial.delete(event.mid);
      if (events._isListed(event)) page.push(events._item(event));
      else if (events._isRelated(event)) events._related._set(events._item(event));
    }
    if (events._isCounted) events._related._replace(messages, (event) => events._item(event), relatedBefore);
    this.#loadPartialLater();
    return page;
  }

  #loadPartialLater(): void {
    clearTimeout(this.#partialTimer);
    if (this.#partial.size === 0 || this.#isClosed) return;
    this.#partialTimer = setTimeout(() => void this.#loadPartial(), PARTIAL_MS * (1 + Math.random()));
  }

  /** Loads the related events of partial pages again. The messages stay as they are. */
  async #loadPartial(): Promise<void> {
    const events = this.#events;
    const mids = events._rows.map(({ mid }) => mid).filter((mid) => this.#partial.has(mid));
    this.#partial = new Set(mids);
    const around = mids[mids.length >> 1];
    if (!around) return;
    const version = events._related._version;
    try {
      const page = await this.#loadPage({ ...this.#query, limit: Math.min(MAX_PAGE, mids.length), around });
      // If related events have changed in the meantime, the page may be outdated.
      if (!page.partial && version === events._related._version && !this._latest) {
        this.#partial.delete(around); // ends the retries even if the page lists it under another mid
        this.#page(page, new Set(events._related._all));
        this.#list._changed();
      }
    } catch (err) {
      if (nameOf(err) === "RefusedError") this.#partial.delete(around);
    }
    if (!this._stale) this.#loadPartialLater();
  }

  /** Loads another page if there is one, with one request at a time in each direction. */
  #turn(direction: "older" | "newer", exists: boolean, load: () => Promise<void>, refused: () => void): Promise<void> {
    const { state } = this.#channel;
    if (!exists || state === "left" || state === "refused") return Promise.resolve();
    this._keepUntil = Infinity;
    const loaded = (this.#paging[direction] ??= load().catch((err: StarlingError) => {
      if (err.name === "RefusedError") refused();
    }).then(() => {
      this.#paging[direction] = undefined;
      this._keepUntil &&= this.#events._rows.length + PAGES * this.#limit;
      this.#list._changed();
    }));
    this.#list._changed();
    return loaded;
  }

  async #loadOlder(): Promise<void> {
    // A page may have nothing to show.
    for (let page: Item[] = []; page.length === 0 && this._more;) {
      const [before, lastLoad] = [this.#oldest, this._lastLoad];
      const relatedBefore = new Set(this.#events._related._all);
      const reply = this._latest ? undefined : await this.#loadPage({ ...this.#query, before });
      while (this._latest) await this._lastLoad;
      // In the meantime, the list may have started anew.
      if ((reply && before !== this.#oldest) || this.#isClosed) return;
      if (!reply || lastLoad !== this._lastLoad) continue;
      const { messages, more } = reply;
      page = this.#page(reply, relatedBefore);
      this._more = more && messages.length > 0;
      this.#oldest = messages[0]?.mid;
      this.#events._extend(page, true);
      this.#list._loaded(messages);
    }
  }

  async #loadNewer(): Promise<void> {
    for (let page: Item[] = []; page.length === 0 && this._newest;) {
      const [afterMid, lastLoad] = [this._newest, this._lastLoad];
      const relatedBefore = new Set(this.#events._related._all);
      const reply = await this.#loadPage({ ...this.#query, afterMid });
      if (afterMid !== this._newest || this._latest) return;
      if (lastLoad !== this._lastLoad) continue; // the page may be from before a gap
      page = this.#page(reply, relatedBefore);
      this.#events._extend(page, false);
      this.#list._loaded(reply.messages);
      this.#continue(reply);
    }
  }

  #loadPage(options: HistoryOptions): Promise<Page> {
    return Unsent.of(this.#channel).loadPage(options);
  }
}
