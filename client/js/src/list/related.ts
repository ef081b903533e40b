// The events that are about the messages of a list, such as reactions and replies.

import type { Item } from "./item.js";
import { insert, isBefore } from "./order.js";
import type { Deleted, Published } from "../base/types.js";

// The oldest event is dropped when there are more.
const MAX_EVENTS = 10_000;

/** The events about a message that its page has counted, but not included. None is later than `until`. */
interface Omitted {
  readonly counts: Map<string, number>;
  readonly until: number;
}

/** Stores related events, also those whose message is not loaded yet, and attaches them to their messages. */
export class Related {
  /** Becomes another object whenever an event arrives or changes. */
  _version = {};
  /** By mid. */
  #events = new Map<string | undefined, Item>();
  /** By the mid of the message. */
  #omitted = new Map<string | undefined, Omitted>();
  /** The last result of _attach, by the message without its events. */
  #attached = new Map<Item, Item>();
  #aboutOf: (event: Item) => string | undefined;

  constructor(aboutOf: (event: Item) => string | undefined) {
    this.#aboutOf = aboutOf;
  }

  get _all(): Item[] {
    return [...this.#events.values()];
  }

  _get(mid: string): Item | undefined {
    return this.#events.get(mid);
  }

  _set(event: Item): void {
    this._version = {};
    this.#events.set(event.mid, event);
    if (this.#events.size > MAX_EVENTS) this.#events.delete(this.#events.keys().next().value);
  }

  _delete(mid: string | undefined): void {
    this.#events.delete(mid);
  }

  /** Takes the events that a page has attached to its messages. before has those from before the request. */
  _replace(messages: readonly Published[], toItem: (event: Published) => Item, before: ReadonlySet<Item>): void {
    // The field decides: the gateway attaches no events that name their message only in the payload.
    const stored = group(this._all, ({ about }) => about);
    for (const { mid, related = [], counts = {} } of messages) {
      const listed = related.map(toItem);
      const omitted = new Map(Object.entries(counts));
      for (const { type } of listed) add(omitted, type, -1);
      const [first] = listed;
      const known = stored.get(mid) ?? [];
      // Of the events that have arrived since the request, the page has missed the latest.
      // Simultaneous ones are in the order of their arrival.
      const rest = known.slice(known.findIndex((event) => event.mid === first?.mid) + 1);
      const late = rest.filter((event) => !before.has(event) && !listed.some((other) => other.mid === event.mid)
        && (first ? !isBefore(event, first) : omitted.size === 0));
      for (const event of known) this.#events.delete(event.mid);
      for (const event of [...listed, ...late]) this._set(event);
      if (omitted.size === 0) this.#omitted.delete(mid);
      else this.#omitted.set(mid, { counts: omitted, until: first?.ts ?? Infinity });
    }
  }

  /** An event that is not stored was deleted. */
  _uncount({ about, type, at }: Deleted): void {
    this._version = {};
    const omitted = this.#omitted.get(about);
    if (omitted && at <= omitted.until) add(omitted.counts, type, -1);
  }

  /**
   * Drops the events before a time, unless their message is listed. A message from SQL can be newer than
   * its events.
   */
  _dropBefore(ts: number, listed: ReadonlyMap<string | undefined, Item>): void {
    for (const [mid, event] of this.#events) {
      if (event.ts < ts && !listed.has(this.#aboutOf(event))) this.#events.delete(mid);
    }
  }

  /** Returns the messages with their events. An item stays the same object while its events do. */
  _attach(messages: readonly Item[], events: readonly Item[], alsoDeleted: boolean): Item[] {
    const groups = group(events.filter(({ deleted }) => !deleted), this.#aboutOf);
    const [last, lastOmitted] = [this.#attached, this.#omitted];
    this.#attached = new Map();
    this.#omitted = new Map();
    return messages.map((message) => {
      const related = groups.get(message.mid) ?? [];
      const omitted = lastOmitted.get(message.mid);
      if (omitted) this.#omitted.set(message.mid, omitted);
      else if (related.length === 0) return message;
      const byType = new Map(omitted?.counts);
      for (const { type, status } of related) if (status !== "failed") add(byType, type, 1);
      if (related.length + byType.size === 0 || (message.deleted && !alsoDeleted)) return message;
      const counts = Object.fromEntries(byType);
      const before = last.get(message);
      const same = before?.related.length === related.length && related.every((event, i) => event === before.related[i])
        && JSON.stringify(before.counts) === JSON.stringify(counts);
      const shown = same ? before : { ...message, related, counts };
      this.#attached.set(message, shown);
      return shown;
    });
  }
}

/** Groups events by the message that they are about, in the order of the history. Unsent ones come last. */
function group(events: readonly Item[], aboutOf: (event: Item) => string | undefined): Map<string | undefined, Item[]> {
  const groups = new Map<string | undefined, Item[]>();
  for (const event of events) {
    const about = aboutOf(event);
    if (about === undefined) continue;
    const others = groups.get(about) ?? [];
    groups.set(about, others);
    if (event.mid) insert(others, event);
    else others.push(event);
  }
  return groups;
}

function add(counts: Map<string, number>, type: string, amount: number): void {
  const count = (counts.get(type) ?? 0) + amount;
  if (count > 0) counts.set(type, count);
  else counts.delete(type);
}
