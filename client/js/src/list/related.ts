// The events that are about the messages of a list, such as reactions and replies.

import type { Item } from "./item.js";
import { insert, isBefore } from "./order.js";
import type { Deleted, Published } from "../base/types.js";

// Beyond this many events, a tenth is dropped, but none of a watched message.
const MAX_EVENTS = 10_000;
// A watched message with this many events keeps only the first ones of each member and each type.
const CROWDED = 3_000;
const MAX_OF_MEMBER = 30;
const MAX_OF_MESSAGE = 2_500;
/** Gateways, too, count up to this many events of each type. */
export const MAX_OF_TYPE = 1_000;
// Gateways, too, count only so many types: the most frequent ones.
const MAX_TYPES = 100;

/** The events about a message that are counted, but not stored. */
export interface Omitted {
  /** By type. */
  _counts: Map<string, number>;
  /** Whether there may be other types, too. */
  _hasOthers?: boolean;
  /** None of them is later. */
  _until: number;
  /** The types of which no more are to be loaded. */
  readonly _done: Set<string>;
}

/** The events about one message. */
interface Group {
  /** In the order of the history. */
  _events: Item[];
  _omitted?: Omitted;
  /** The last result of `_attach`, the message that it was made from, and the own ones of its events. */
  _attached?: { _shown: Item; _message: Item; _own: Item[] };
  /** Whether that result is still right. */
  _isCurrent?: boolean;
}

/** What related events need from their list. */
interface Host {
  _aboutOf(event: Item): string | undefined;
  _get(mid: string | undefined): Item | undefined;
  _isWatched(mid: string | undefined): boolean;
  /** Whether pages attach events to their messages, and count them: see the option `related`. */
  readonly _isCounted: boolean;
}

/** Stores related events, also those whose message is not loaded yet, and attaches them to their messages. */
export class Related {
  /** Becomes another object whenever an event arrives or changes. */
  _version = {};
  /** By mid. */
  #events = new Map<string | undefined, Item>();
  /** By the mid of the message. */
  #groups = new Map<string | undefined, Group>();
  #shrinkAt = MAX_EVENTS;
  #list: Host;

  constructor(list: Host) {
    this.#list = list;
  }

  get _all(): Item[] {
    return [...this.#events.values()];
  }

  _get(mid: string | undefined): Item | undefined {
    return this.#events.get(mid);
  }

  /** Returns the stored events about a message, and what is known about the others. */
  _of(mid: string): Readonly<Pick<Group, "_events" | "_omitted">> | undefined {
    return this.#groups.get(mid);
  }

  _set(event: Item): void {
    const about = this.#list._aboutOf(event);
    const [known, group] = [this.#events.get(event.mid), this.#group(about)];
    const index = known?.ts === event.ts ? group._events.lastIndexOf(known) : -1;
    if (index < 0) {
      this._delete(event.mid);
      insert(group._events, event);
    } else {
      group._events[index] = event;
    }
    this.#events.set(event.mid, event);
    this._version = {};
    if (group._events.length > CROWDED && this.#list._isWatched(about)) this.#thin(group);
    if (this.#events.size > this.#shrinkAt) this.#shrink();
  }

  _delete(mid: string | undefined): void {
    const event = this.#events.get(mid);
    if (!event) return;
    const { _events: events } = this.#group(this.#list._aboutOf(event));
    events.splice(events.indexOf(event), 1);
    this.#events.delete(mid);
  }

  /** Takes the events that a page has attached to its messages. before has those from before the request. */
  _replace(messages: readonly Published[], toItem: (event: Published) => Item, before: ReadonlySet<Item>): void {
    for (const { mid, related = [], counts = {} } of messages) {
      const listed = related.map(toItem);
      const omitted = new Map(Object.entries(counts));
      if (omitted.size + listed.length === 0 && !this.#groups.has(mid)) continue;
      const hasOthers = omitted.size >= MAX_TYPES;
      for (const { type } of listed) add(omitted, type, -1);
      const [first] = listed;
      const group = this.#group(mid);
      // The field decides: the gateway attaches no events that name their message only in the payload.
      const known = this.#drop(group, ({ about }) => about !== undefined);
      // Of the events that have arrived since the request, the page has missed the latest.
      // Simultaneous ones are in the order of their arrival.
      const rest = known.slice(known.findIndex((event) => event.mid === first?.mid) + 1);
      const late = rest.filter((event) => !before.has(event) && !listed.some((other) => other.mid === event.mid)
        && (first ? !isBefore(event, first) : omitted.size === 0));
      group._omitted = omitted.size > 0 || hasOthers
        ? { _counts: omitted, _hasOthers: hasOthers, _until: first?.ts ?? Infinity, _done: new Set() }
        : undefined;
      for (const event of [...listed, ...late]) this._set(event);
    }
  }

  /** An event that was not stored is deleted, or stored now. */
  _uncount({ about, type, at }: Pick<Deleted, "about" | "type" | "at">): void {
    this._version = {};
    const group = this.#groups.get(about);
    if (!group?._omitted || at > group._omitted._until) return;
    add(group._omitted._counts, type, -1);
    group._isCurrent = false;
  }

  /**
   * Drops the events before a time, unless their message is listed. A message from SQL can be newer than
   * its events.
   */
  _dropBefore(ts: number, listed: ReadonlyMap<string | undefined, Item>): void {
    for (const [mid, group] of this.#groups) {
      if (listed.has(mid)) continue;
      this.#drop(group, (event) => event.ts < ts);
      if (group._events.length === 0) this.#groups.delete(mid);
    }
  }

  /**
   * Returns the messages with their events. An item stays the same object while its events do. pending has the
   * events that are being sent or changed. show returns how events are shown meanwhile, and may leave out own ones.
   */
  _attach(messages: readonly Item[], pending: readonly Item[], show: (events: Item[]) => Item[]): Item[] {
    const unsent = new Map<Group, Item[]>();
    for (const event of pending) {
      const group = this.#group(this.#list._aboutOf(event));
      unsent.set(group, [...unsent.get(group) ?? [], ...event.mid ? [] : [event]]);
    }
    const isHiding = (own: Item[]) => own.length > 0 && show(own).length < own.length;
    return messages.map((message) => {
      const group = message.mid && this.#groups.get(message.mid);
      if (!group) return message;
      const last = group._attached?._message === message ? group._attached : undefined;
      if (last && group._isCurrent && !isHiding(last._own)) return last._shown;
      const own = group._events.filter((event) => event.own);
      const related = [...show(group._events), ...unsent.get(group) ?? []].filter(({ deleted }) => !deleted);
      const shown = this.#with(message, related, group._omitted, last?._shown);
      group._attached = { _shown: shown, _message: message, _own: own };
      group._isCurrent = !unsent.has(group) && !isHiding(own);
      return shown;
    });
  }

  /** Returns a message with its events, or last if that is the same. */
  #with(message: Item, related: Item[], omitted: Omitted | undefined, last: Item | undefined): Item {
    const byType = new Map(omitted?._counts);
    for (const { type, status } of related) if (status !== "failed") add(byType, type, 1);
    // A deleted message still leads to its thread.
    if (related.length + byType.size === 0 || (message.deleted && !this.#list._isCounted)) return message;
    const counts = Object.fromEntries(byType);
    const isSame = last?.related.length === related.length && related.every((event, i) => event === last.related[i])
      && JSON.stringify(last.counts) === JSON.stringify(counts);
    return isSame ? last : { ...message, related, counts };
  }

  /** Returns the group of a message, in order to change it. */
  #group(mid: string | undefined): Group {
    const group = this.#groups.get(mid) ?? { _events: [] };
    this.#groups.set(mid, group);
    group._isCurrent = false;
    return group;
  }

  /** Removes some of a group's events, and returns them. */
  #drop(group: Group, isDropped: (event: Item, index: number) => boolean): Item[] {
    const dropped = group._events.filter(isDropped);
    for (const { mid } of dropped) this.#events.delete(mid);
    group._events = group._events.filter(({ mid }) => this.#events.has(mid));
    group._isCurrent = false;
    return dropped;
  }

  /** Like #drop, but they still count. */
  #omit(group: Group, isDropped: (event: Item, index: number) => boolean): void {
    for (const { type, ts, deleted, about } of this.#drop(group, isDropped)) {
      if (deleted || !about || !this.#list._isCounted) continue;
      const omitted = (group._omitted ??= { _counts: new Map(), _until: ts, _done: new Set() });
      add(omitted._counts, type, 1);
      omitted._until = Math.max(omitted._until, ts);
    }
    const omitted = group._omitted;
    if (!omitted || omitted._counts.size <= MAX_TYPES) return;
    omitted._counts = new Map([...omitted._counts].sort(([, a], [, b]) => b - a).slice(0, MAX_TYPES));
    omitted._hasOthers = true;
  }

  /** Omits the later events of a flood, so that it erases nobody else's. */
  #thin(group: Group): void {
    const [byMember, byType] = [new Map<string | undefined, number>(), new Map<string, number>()];
    let kept = 0;
    this.#omit(group, ({ from, type, own, deleted }) => {
      if (deleted || add(byMember, from, 1) > MAX_OF_MEMBER) return true;
      // The member must be able to take their own back.
      return !own && (add(byType, type, 1) > MAX_OF_TYPE || ++kept > MAX_OF_MESSAGE);
    });
  }

  /**
   * Omits the oldest events: those of messages that are not loaded, and then of those that have the most.
   * They are loaded again when their message is watched.
   */
  #shrink(): void {
    const all = [...this.#groups];
    const loaded = all.filter(([mid]) => this.#list._get(mid));
    loaded.sort(([, a], [, b]) => b._events.length - a._events.length);
    for (const [mid, group] of [...all.filter(([about]) => !this.#list._get(about)), ...loaded]) {
      const excess = this.#events.size - 0.9 * MAX_EVENTS;
      if (excess <= 0) break;
      if (this.#list._isWatched(mid)) continue;
      this.#omit(group, (_, index) => index < excess);
      group._omitted?._done.clear();
      if (group._events.length === 0 && !this.#list._get(mid)) this.#groups.delete(mid);
    }
    this.#shrinkAt = Math.max(MAX_EVENTS, this.#events.size + 0.1 * MAX_EVENTS);
  }
}

/** Changes a count, and returns it. */
function add<K>(counts: Map<K, number>, key: K, amount: number): number {
  const count = (counts.get(key) ?? 0) + amount;
  if (count > 0) counts.set(key, count);
  else counts.delete(key);
  return count;
}
