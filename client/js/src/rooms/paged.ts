// What the inbox, mentions, searches and a room's memberships share: a list that is loaded in pages, and kept up to
// date with one request at a time.

import { Emitter } from "../base/emitter.js";
import type { StarlingError } from "../base/errors.js";
import { isHidden, onVisibility } from "../base/front.js";
import type { InboxEntry, PageOptions } from "../base/types.js";

export interface PagedEvents {
  /** `entries`, `more`, `loading`, `error` or an inbox's totals may have changed. */
  change: void;
  /** An inbox has got its first page, and the gateway reports changes from now on. @internal */
  "starling:watching": void;
  /** An inbox has requested an entry again. @internal */
  "starling:entry": { channel: string; before: InboxEntry | undefined; after: InboxEntry | undefined };
}

/** A list of T that is loaded in pages, and stays up to date until `close`. */
export abstract class Paged<T> extends Emitter<PagedEvents> {
  /** The entries by their key. @internal */
  _loaded = new Map<string, T>();
  /** The functions that `close` calls. @internal */
  _ends = [onVisibility(() => this._run())];
  /** Whether a hidden page sends requests, too. @internal */
  _whileHidden: boolean;
  /** Whether it shows a short page at once, and requests the rest of it. @internal */
  _fills = false;
  #limit: number;
  #maxLimit: number;
  #entries: readonly T[] | undefined;
  #next: string | undefined;
  #error: StarlingError | undefined;
  #isFirst = true;
  #isStale = true;
  #wantsMore = false;
  /** How many entries the page that is wanted still lacks. */
  #missing = 0;
  #isBusy = false;
  /** Whether the current request is from before `_clear`. */
  #isOutdated = false;

  /** A hidden page sends no requests, except with whileHidden. @internal */
  constructor(limit: number, maxLimit: number, whileHidden = false) {
    super();
    this._whileHidden = whileHidden;
    this.#limit = limit;
    this.#maxLimit = maxLimit;
  }

  /** The entries that are loaded. Each change creates a new array. */
  get entries(): readonly T[] {
    return (this.#entries ??= this._sorted([...this._loaded.values()]));
  }

  /** Whether `loadMore` can load more. */
  get more(): boolean {
    return this.#next !== undefined;
  }

  /** Whether the first entries, or those of `loadMore`, are still to come. */
  get loading(): boolean {
    return !this.#error && ((this.#isFirst && this._loaded.size === 0) || this.#wantsMore);
  }

  /** Why the list is not up to date, if so. `reload` and the next connection try again. */
  get error(): StarlingError | undefined {
    return this.#error;
  }

  /** Loads the next page, if there is one. */
  loadMore(): void {
    if (!this.more || this.#wantsMore) return;
    this.#wantsMore = true;
    this.#missing = this.#limit;
    this._changed();
    this._run();
  }

  /** Loads all entries again. The old ones stay until then. */
  reload(): void {
    this.#isStale = true;
    if (this.#error) this._fail(undefined);
    this._run();
  }

  /** Stops updating the list. */
  close(): void {
    for (const end of this._ends.splice(0)) end();
  }

  /** Whether a request can be sent now. @internal */
  abstract _isReady(): boolean;

  /** Requests a page. Resolves to its entries with their keys, and the next cursor. @internal */
  abstract _page(options: PageOptions): Promise<[entries: [string, T][], next: string | undefined]>;

  /** @internal */
  _sorted(entries: T[]): T[] {
    return entries;
  }

  /** Starts a request for single entries, if any is due. @internal */
  _update(): Promise<void> | undefined {
    return undefined;
  }

  /** Returns what to keep of an entry that a page has delivered. @internal */
  _merged(entry: T): T {
    return entry;
  }

  /** @internal */
  _changed(): void {
    this.#entries = undefined;
    if (this._ends.length > 0) this._emit("change");
  }

  /** @internal */
  _fail(error: StarlingError | undefined): void {
    this.#error = error;
    this._changed();
  }

  /** Whether the entries are from a gateway. @internal */
  get _isLoaded(): boolean {
    return !this.#isFirst;
  }

  /** Shows entries from a cache until the first page arrives. @internal */
  _restore(entries: [string, T][]): void {
    if (!this.#isFirst || this.#error) return;
    this._loaded = new Map(entries.slice(0, this.#limit));
    this._changed();
  }

  /** Forgets all entries. @internal */
  _clear(): void {
    this._loaded = new Map();
    this.#next = this.#error = undefined;
    this.#wantsMore = false;
    this.#isFirst = this.#isStale = this.#isOutdated = true;
    this._changed();
  }

  /** Sends the next request that is due. @internal */
  _run(): void {
    const isPaused = isHidden() && !this._whileHidden;
    if (this.#isBusy || this.#error || this._ends.length === 0 || isPaused || !this._isReady()) return;
    const request = this.#isStale ? this.#loadAll() : this.#wantsMore ? this.#loadMore() : this._update();
    if (!request) return;
    this.#isBusy = true;
    this.#isOutdated = false;
    void request.catch((error: StarlingError) => {
      this.#isStale = true;
      // The client has already waited, and repeated the request.
      if (error.code !== "timeout" && !this.#isOutdated) this.#error = error;
    }).then(() => {
      this.#isBusy = false;
      this._changed();
      this._run();
    });
  }

  async #loadAll(): Promise<void> {
    this.#isStale = false;
    // A list that was complete stays so if it has grown by less than a page.
    const size = this.#isFirst ? 0 : this._loaded.size;
    const count = this.more ? Math.max(size, this.#limit) : size + this.#limit;
    const all: [string, T][] = [];
    let cursor: string | undefined;
    do {
      const [entries, next] = await this._page({ limit: Math.min(count - all.length, this.#maxLimit), cursor });
      if (this.#isOutdated) return; // Earlier pages may be those of another member.
      all.push(...entries);
      cursor = next;
      if (this._fills && this.#isFirst && all.length > 0) {
        this.#missing = count - all.length;
        this.#wantsMore = this.#missing > 0;
        break;
      }
    } while (cursor !== undefined && all.length < count && this._ends.length > 0);
    this._loaded = new Map(all.map(([key, entry]) => [key, this._merged(entry)]));
    this.#next = cursor;
    this.#isFirst = false;
    this.#wantsMore &&= this.more;
  }

  async #loadMore(): Promise<void> {
    const [entries, next] = await this._page({ limit: Math.min(this.#missing, this.#maxLimit), cursor: this.#next });
    if (this.#isOutdated) return;
    for (const [key, entry] of entries) this._loaded.set(key, this._merged(entry));
    this.#next = next;
    this.#missing -= entries.length;
    // An empty page would look like the end to a list that loads more when it is scrolled.
    this.#wantsMore = (this._fills ? this.#missing > 0 : entries.length === 0) && this.more;
  }
}
