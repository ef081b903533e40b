// The events of a list that gateways have accepted: in the order of the history, and with their changes.

import type { Channel } from "../channel/channel.js";
import { apply, type Change, isSame, type Item, memberOf, NONE, remember } from "./item.js";
import { insert, merge } from "./order.js";
import { abandon } from "../channel/pieces.js";
import { Related } from "./related.js";
import type { Published } from "../base/types.js";

// How many mids of dropped items stay unconfirmed.
const MAX_DROPPED = 10_000;

/** The options of a list that say which events it shows, and where. */
export interface Selection {
  types?: readonly string[];
  about?: object;
  related?: number;
  thread?: string;
}

type Kind = Pick<Item, "about" | "type">;
type Fields = Pick<Published, "mid" | "type" | "ts"> & Partial<Published>;

export class Events {
  /** The messages, without the events about them. */
  _rows: Item[] = [];
  _related = new Related(this);
  /** The messages for which a program wants all related events of a type. */
  readonly _watched = new Set<{ _mid: string | undefined; _type: string }>();
  /** The events that this client is changing, by mid. */
  readonly _changing = new Map<string | undefined, Item>();
  /**
   * The mids from before a gap that no page or event has confirmed since. Their items are shown until the
   * list is loaded, but count for nothing: they may have been deleted, changed or lost.
   */
  _unconfirmed = new Set<string | undefined>();
  /** This member's info, from the last own message. */
  _info: unknown;
  _hasHistory = false;
  readonly _isCounted: boolean;
  readonly _thread: string | undefined;
  #channel: Channel;
  #keyOf: (mid: string | undefined) => string | undefined;
  #types: ReadonlySet<string> | undefined;
  #about: ReadonlyMap<string, string | undefined>;
  /** The rows by mid. */
  #byMid = new Map<string | undefined, Item>();
  /** Changes of events that are not loaded, by mid. They may arrive before their event. */
  #changes = new Map<string, Change>();

  /** keyOf returns the key under which an own message was shown before it had its mid. */
  constructor(
    channel: Channel, { types, about = {}, related, thread }: Selection,
    keyOf: (mid: string | undefined) => string | undefined,
  ) {
    this.#channel = channel;
    this.#keyOf = keyOf;
    this.#types = types && new Set(types);
    this.#about = new Map(Object.entries(about));
    this._isCounted = related !== undefined;
    this._thread = thread;
  }

  /** Returns the mid that an event is about, from its own field or from its payload. */
  _aboutOf({ about, type, payload }: Item): string | undefined {
    const field = this.#about.get(type);
    return about ?? (field && typeof payload?.[field] === "string" ? payload[field] : undefined);
  }

  /** Whether an event belongs into the `related` of a message. */
  _isRelated({ about, type }: Kind): boolean {
    return this.#about.has(type) || (about !== undefined && about !== this._thread);
  }

  /** Whether an event is one of the rows. */
  _isListed(event: Kind): boolean {
    return event.about === this._thread && !this._isRelated(event) && (this.#types?.has(event.type) ?? true);
  }

  _isOwn(from: string | undefined): boolean {
    // Messages from a cache are shown before a gateway has welcomed the member.
    return Boolean(from) && from === (memberOf(this.#channel) || this.#channel.client.getIdentity().member);
  }

  _isWatched(mid: string | undefined): boolean {
    return [...this._watched].some(({ _mid }) => _mid === mid);
  }

  /** Returns a row or a related event. */
  _get(mid: string | undefined): Item | undefined {
    return this.#byMid.get(mid) ?? this._related._get(mid);
  }

  /** Returns the index of a row, or -1. */
  _indexOf(mid: string | undefined): number {
    const row = this.#byMid.get(mid);
    return row ? this._rows.lastIndexOf(row) : -1;
  }

  /** Returns an event as an item, and confirms it. */
  _item({ mid, type, from, info, payload, ts, rev = 0, deleted = false, about, opened }: Fields): Item {
    const known = this._get(mid);
    const own = this._isOwn(from);
    if (own) this._info = info ?? this._info;
    const key = known?.key ?? (own ? this.#keyOf(mid) : undefined) ?? mid;
    const item = {
      key, mid, type, from, own, info, ts, rev, status: "sent", error: undefined,
      related: NONE, deleted, payload, ...(about && { about }), ...(opened === false && { opened }),
    } as Item;
    const trusted = this._unconfirmed.delete(mid) ? undefined : known;
    const current = this._withChanges(apply(item, trusted, false));
    return known && isSame(known, current) ? known : current;
  }

  /** Returns an item with the changes that have arrived before it. */
  _withChanges(item: Item): Item {
    return apply(item, this.#changes.get(item.mid!));
  }

  /** Replaces an item, or adds it at the end. */
  _set(item: Item): void {
    if (this._isRelated(item)) return this._related._set(item);
    const index = this._indexOf(item.mid);
    this._rows[index < 0 ? this._rows.length : index] = item;
    this.#byMid.set(item.mid, item);
  }

  /** Puts a message in its place, and returns the mid before it, or "". */
  _place(item: Item): string {
    const rows = this._rows;
    const known = this.#byMid.get(item.mid);
    // An own message has the time of this device until its event arrives.
    if (known && (!item.own || known.ts === item.ts)) {
      this._set(item);
      return "";
    }
    if (known) rows.splice(rows.lastIndexOf(known), 1);
    this.#byMid.set(item.mid, item);
    // Without history, the clocks of gateways may differ, and there are no pages to agree with.
    const index = this._hasHistory ? insert(rows, item) : rows.push(item) - 1;
    return rows[index - 1]?.mid ?? "";
  }

  /** Applies an edit or a deletion, from an event or from a reply. Returns whether the list has that message. */
  _change(mid: string, change: Change, isEvent = true): boolean {
    const item = this._get(mid);
    if (item) this._set(apply(item, change, isEvent));
    const known = this.#changes.get(mid);
    const isOutdated = known?.deleted || (known?.rev ?? 0) > (change.rev ?? Infinity);
    // A reply can't tell which of two simultaneous edits has won, but a page can.
    if (isEvent && (!item || this._unconfirmed.has(mid)) && !isOutdated) remember(this.#changes, mid, change);
    return Boolean(item);
  }

  /** Adds the messages of an older or a newer page. Those that the list has already stay where they are. */
  _extend(page: readonly Item[], isOlder: boolean): void {
    const added: Item[] = [];
    for (const item of page) {
      if (this.#byMid.has(item.mid)) this._set(item);
      else added.push(item);
    }
    for (const item of added) this.#byMid.set(item.mid, item);
    this._rows = isOlder ? added.concat(this._rows) : this._rows.concat(added);
  }

  /**
   * Sorts a page in while the list is loaded again, and returns how many rows are confirmed now. since is the
   * time at which the list begins, unless there are no older messages.
   */
  _merge(page: readonly Item[], since = -Infinity): number {
    const inPage = new Set(page.map(({ mid }) => mid));
    const unconfirmed = this._rows.filter(({ mid }) => this._unconfirmed.has(mid));
    // The deletion of an older message may have arrived before the list knew where it begins.
    const confirmed = merge(page, this._rows.filter(({ mid, deleted, ts }) => (
      !this._unconfirmed.has(mid) && !inPage.has(mid) && !(deleted && ts < since))));
    this.#setRows(merge(confirmed, unconfirmed));
    return confirmed.length;
  }

  /** Fills an empty list with the messages from a cache. They are unconfirmed. */
  _restore(messages: readonly Published[]): void {
    const toItem = (event: Published) => this._item(event);
    this.#setRows(messages.filter((event) => this._isListed(event)).map(toItem));
    if (this._isCounted) this._related._replace(messages, toItem, new Set());
    else for (const event of messages.flatMap(({ related = [] }) => related)) this._related._set(toItem(event));
    for (const { mid } of [...this._rows, ...this._related._all]) this._unconfirmed.add(mid);
  }

  /** Makes everything unconfirmed, before it is loaded again. */
  _distrust(): void {
    const dropped = [...this._unconfirmed].slice(-MAX_DROPPED);
    this._unconfirmed = new Set([...dropped, ...this.#byMid.keys(), ...this._related._all.map(({ mid }) => mid)]);
    this.#changes.clear();
  }

  /**
   * Drops what is still unconfirmed, except the messages up to a time, with their related events. isRepeated is
   * asked about each own event, and says whether the client is still sending it.
   */
  _dropUnconfirmed(keepUntil: number, isRepeated: (item: Item) => boolean): void {
    const kept = new Set<string | undefined>();
    const settle = (item: Item, mayStay: boolean) => {
      const isLost = item.own && isRepeated(item);
      if (isLost || !mayStay) return false;
      kept.add(item.mid);
      return this._unconfirmed.delete(item.mid);
    };
    this.#setRows(this._rows.flatMap((row) => {
      if (!this._unconfirmed.has(row.mid)) return row;
      return settle(row, row.ts < keepUntil) ? abandon(row) : [];
    }));
    for (const event of this._related._all.filter(({ mid }) => this._unconfirmed.has(mid))) {
      // Pages that attach events to their messages say nothing about those of other messages.
      const mayStay = kept.has(this._aboutOf(event)) && (this._isCounted || event.ts < keepUntil);
      if (!settle(event, mayStay)) this._related._delete(event.mid);
    }
  }

  /** Drops the oldest rows, but not all. */
  _trim(count: number): void {
    for (const { mid } of this._rows.splice(0, count)) this.#byMid.delete(mid);
    this._related._dropBefore(this._rows[0]!.ts, this.#byMid);
  }

  /** Forgets everything of the previous member. */
  _reset(): void {
    this.#setRows([]);
    for (const all of [this._changing, this.#changes, this._unconfirmed]) all.clear();
    this._related = new Related(this);
    this._info = undefined;
  }

  /** Returns the items to show, with the own messages and changes that are on their way. */
  _show(outgoing: readonly Item[], isWithdrawn: (key: string) => boolean): Item[] {
    const show = (items: readonly Item[]) => items.filter(({ own, key }) => !own || !isWithdrawn(key))
      .map((item) => this._changing.get(item.mid) ?? item);
    const unsent = show(outgoing);
    const rows = show(this._rows).concat(unsent.filter((item) => !this._isRelated(item)));
    const changing = [...this._changing.keys()].flatMap((mid) => this._related._get(mid) ?? []);
    return this._related._attach(rows, [...changing, ...unsent.filter((item) => this._isRelated(item))], show);
  }

  #setRows(rows: readonly Item[]): void {
    this.#byMid = new Map(rows.map((row) => [row.mid, row]));
    this._rows = [...this.#byMid.values()];
  }
}
