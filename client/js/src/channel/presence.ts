// Who is in a channel.

import { Emitter } from "../base/emitter.js";

/**
 * A change of the members. After a reconnect, the lists have all differences. They are empty if only
 * data has changed.
 */
export interface PresenceChange {
  readonly joined: readonly string[];
  readonly left: readonly string[];
}

export interface PresenceEvents {
  join: string;
  leave: string;
  change: PresenceChange;
}

/**
 * The members who are present. The first `change` has no names, but `members` is filled. While the
 * client is disconnected, the members stay as they were. Afterwards, events report only the real
 * differences.
 */
export class Presence extends Emitter<PresenceEvents> {
  #shown = new Set<string>();
  #members: readonly string[] = [];
  #data = NO_DATA;
  #count = 0;
  #complete = false;
  // The views of all open connections, and that of the current one.
  #views = new Set<View>();
  #current: View | undefined;

  /** The ids of the listed members, in no particular order. Each change creates a new array. */
  get members(): readonly string[] {
    return this.#members;
  }

  /** The data of the listed members that have any, by id. Each change creates a new map. */
  get data(): ReadonlyMap<string, any> {
    return this.#data;
  }

  /** The number of members, including those that are not listed. */
  get size(): number {
    return this.#count;
  }

  /**
   * Whether the list is incomplete, because there are too many members or the channel was joined
   * with `count`.
   */
  get truncated(): boolean {
    return this.#count > this.#shown.size;
  }

  has(memberId: string): boolean {
    return this.#shown.has(memberId);
  }

  [Symbol.iterator](): IterableIterator<string> {
    return this.#members[Symbol.iterator]() as IterableIterator<string>;
  }

  /** Call it when a view has changed. @internal */
  _changed(view: View, change: Change): void {
    this.#views.add(view);
    const current = this.#current;
    if (!current || (view !== current && !current._complete)) return;
    if (!change) this.#compare();
    else if (current._complete) this.#settle(change.flat());
    else this.#update(...change);
  }

  /** Makes a view the current one. @internal */
  _show(view: View): void {
    this.#views.add(view);
    this.#current = view;
    this.#compare();
  }

  /** Drops an ended connection's view. The members stay until there is another. @internal */
  _drop(view: View): void {
    if (!this.#views.delete(view)) return;
    if (view === this.#current) this.#current = undefined;
    else if (this.#current?._complete) this.#compare();
  }

  /** Removes all members without events for each. @internal */
  _clear(): void {
    this.#views.clear();
    this.#current = undefined;
    this.#complete = false;
    this.#shown.clear();
    this.#publish([], [], 0);
  }

  /** Compares all members. The differences are only known between two complete lists. */
  #compare(): void {
    const { _complete: complete, _members: members } = this.#current!;
    if (complete && this.#complete) {
      this.#settle(new Set([...this.#shown, ...members]));
      return;
    }
    this.#complete = complete;
    this.#shown = new Set(members);
    this.#publish([], []);
  }

  /**
   * Updates these members from the current view where all views agree. During a move, one gateway
   * may learn of a change before the other. Waiting for both, or for the end of one connection,
   * keeps members from flickering.
   */
  #settle(members: Iterable<string>): void {
    const joined: string[] = [];
    const left: string[] = [];
    for (const member of members) {
      const present = this.#current!._members.has(member);
      if (present === this.#shown.has(member)) continue;
      if ([...this.#views].some((view) => view._complete && view._members.has(member) !== present)) continue;
      (present ? joined : left).push(member);
    }
    this.#update(joined, left);
  }

  #update(joined: string[], left: string[]): void {
    for (const member of joined) this.#shown.add(member);
    for (const member of left) this.#shown.delete(member);
    const count = this.#complete ? this.#shown.size : this.#current!._count;
    const changed = joined.length + left.length > 0 || this.#current!._data !== this.#data;
    if (changed || count !== this.#count) this.#publish(joined, left, count);
  }

  #publish(joined: string[], left: string[], count = this.#current!._count): void {
    this.#members = [...this.#shown];
    this.#data = this.#current?._data ?? NO_DATA;
    this.#count = count;
    for (const member of joined) this._emit("join", member);
    for (const member of left) this._emit("leave", member);
    this._emit("change", { joined, left });
  }
}

/** Who joined and who left, or undefined after a snapshot. */
export type Change = [joined: string[], left: string[]] | undefined;

const NO_CHANGE: Change = [[], []];
const NO_DATA: ReadonlyMap<string, any> = new Map();

/**
 * What one connection knows about a channel's members. Each has its own, since their events may be
 * out of step.
 */
export class View {
  _members = new Set<string>();
  _typing = new Set<string>();
  _data = NO_DATA;
  /** The number of members, including those that are not listed. */
  _count = 0;
  /** Whether all members are listed. */
  _complete = false;

  /** Applies a presence or typing frame. */
  _apply(type: string, { memberId, members, memberCount, typing, truncated, data }: any): Change {
    switch (type) {
      case "presence:snapshot":
        this._members = new Set(members);
        this._typing = new Set(typing);
        this._data = data ? new Map(Object.entries(data)) : NO_DATA;
        this._count = memberCount;
        this._complete = !truncated && memberCount === this._members.size;
        return undefined;
      case "presence:update":
        if (this._members.has(memberId)) this.#set(memberId, data);
        break;
      case "presence:join":
        this.#set(memberId, data);
        if (this._members.has(memberId)) break;
        this._members.add(memberId);
        this._count += 1;
        return [[memberId], []];
      case "presence:leave":
        // A leave implies the end of typing.
        this._typing.delete(memberId);
        this.#set(memberId);
        if (!this._members.delete(memberId) && this._complete) break;
        this._count -= 1;
        return [[], [memberId]];
      case "presence:count":
        this._count = memberCount;
        break;
      case "typing":
        this._typing[typing ? "add" : "delete"](memberId);
    }
    return NO_CHANGE;
  }

  #set(memberId: string, data?: unknown): void {
    if (data == null && !this._data.has(memberId)) return;
    const next = new Map(this._data);
    if (data == null) next.delete(memberId);
    else next.set(memberId, data);
    this._data = next.size > 0 ? next : NO_DATA;
  }
}
