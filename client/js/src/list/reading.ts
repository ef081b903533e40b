// What the member has read of a channel: reports it to the gateway, and remembers where the unread
// messages begin.

import type { Channel } from "../channel/channel.js";
import { isHidden } from "../base/front.js";
import type { Unread } from "../base/types.js";
import { remember } from "./item.js";
import { gatewayOf, type Placed } from "./order.js";

const REPORT_MS = 2_000;
// A visible page has this long to mark a new message as read. Otherwise it is shown as unread.
const GLANCE_MS = 1_000;
// Gateways count up to this many unread messages.
const MAX_COUNT = 100;

/** Where the unread messages begin. When that moves, there is a new object. */
export interface Mark {
  /** The event before them, or "" if there is none. */
  _until: string;
  /** If the member has never read the channel: how many messages a gateway has counted. */
  readonly _count?: number;
  /** The mid of the first unread message, once that is known. */
  _first?: string;
}

export class Reading {
  /**
   * The latest events of others, of any type: of those with the highest time, the last of each gateway.
   * All are reported, because a client can't always tell which of them comes last.
   */
  #newest: Placed[] = [];
  /** Undefined if no message is marked. */
  #mark: Mark | undefined;
  /** The mark of a member who has never read the channel, until they begin to: see `_begin`. */
  #newcomer: Mark | undefined;
  /** The events before those that the list skips. The member may have read until one of these. */
  #skipped = new Map<string, string>();
  #isUnread = false;
  #glance: ReturnType<typeof setTimeout> | undefined;
  #seen: string[] = [];
  #reported: string[] = [];
  /** Whether gateways may have lost what was reported. */
  #mustRepeat = false;
  #reports: ReturnType<typeof setTimeout> | undefined;
  #channel: Channel<any>;
  #changed: () => void;
  #thread: string | undefined;

  /** With a thread, it reports the position in that. */
  constructor(channel: Channel<any>, changed: () => void, thread?: string) {
    this.#thread = thread;
    this.#channel = channel;
    this.#changed = changed;
  }

  get _mark(): Mark | undefined {
    const mark = this.#mark;
    if (mark) mark._until = this.#skipped.get(mark._until) ?? mark._until;
    return mark;
  }

  /**
   * Loads what the member has read, on any device. A mark stays unless newer messages were read or are unread.
   * types are those that the list shows.
   */
  async _load(types: readonly string[] | undefined): Promise<void> {
    const { name } = this.#channel;
    try {
      const [mark, reported] = [this.#mark, this.#reported];
      const request = { channel: undefined, channels: [name], first: true, types };
      const { read, unread, first } = await this.#channel.request<Unread>("unread", request);
      const [until, count] = [read[name], unread?.[name]];
      if (until === undefined) {
        if (!count || reported.length > 0) return;
        const _count = count < MAX_COUNT ? count : Infinity;
        this.#newcomer = { _until: "", _count, _first: first };
      } else {
        const isKnown = [...reported, ...this.#reported].includes(until) && (this.#isUnread || !count);
        if (this.#mark && (this.#mark !== mark || isKnown)) return;
        this.#move(until);
        this.#mark!._first ??= first;
      }
      this.#changed();
    } catch {
      // The gateway does not store it.
    }
  }

  /** The list does not show an event, which follows previous. */
  _skip(mid: string, previous: string | undefined): void {
    if (previous) remember(this.#skipped, mid, previous);
  }

  /** Forgets the latest events before they are loaded again: gateways may have lost them. */
  _reset(isGap: boolean): void {
    this.#newest = [];
    this.#mustRepeat ||= isGap;
  }

  /** Notes an event of somebody else, and returns whether it is one of the latest. */
  _note(event: Placed): boolean {
    if (this.#newest.some(({ ts }) => ts > event.ts)) return false;
    const rivals = this.#newest.filter((other) => other.ts === event.ts && gatewayOf(other) !== gatewayOf(event));
    this.#newest = [...rivals, event];
    return true;
  }

  /** Notes the last of the loaded events of others, which are in the order of the history. */
  _loaded(events: readonly Placed[]): void {
    // Of simultaneous events at one gateway, those that are already noted are the later ones.
    for (const event of [...events.slice(-1), ...this.#newest]) this._note(event);
  }

  /** A message of somebody else has arrived after previous. */
  _arrived(mid: string | undefined, previous: string): void {
    if (this.#isUnread) return;
    this.#isUnread = true;
    const show = () => {
      this.#mark = { _until: previous, _first: mid };
      this.#changed();
    };
    if (isHidden()) show();
    else this.#glance = setTimeout(show, GLANCE_MS);
  }

  /**
   * The user begins to read. To a member who never has, everything is new, so a mark only helps if there is more
   * than the list shows: shown returns how many unread messages that is. Returns whether there is a new mark.
   */
  _begin(shown: () => number): boolean {
    const mark = this.#newcomer;
    this.#newcomer = undefined;
    if (!mark || mark._count! <= shown()) return false;
    this.#mark = mark;
    return true;
  }

  /** The user sees the latest message. keep says whether the unread messages stay marked. */
  _see(keep: boolean): void {
    clearTimeout(this.#glance);
    this.#isUnread = false;
    if (!keep) this.#mark = this.#newcomer = undefined;
  }

  /** Reports everything as read, soon. */
  _report(): void {
    this.#seen = this.#newest.map(({ mid }) => mid!);
    this.#flush();
  }

  /** The member has read until mid, here or on another device. indexOf finds a mid in the list. */
  _elsewhere(mid: string, indexOf: (mid: string) => number): void {
    const place = (read: string) => indexOf(this.#skipped.get(read) ?? read);
    if (this.#thread || place(mid) <= Math.max(-1, ...this.#reported.map(place))) return;
    clearTimeout(this.#glance);
    this.#reported = [mid];
    this.#move(mid);
    this.#changed();
  }

  /** Reports the rest at once. */
  _hurry(): void {
    clearTimeout(this.#reports);
    this.#reports = undefined;
    this.#flush();
  }

  /** Stops. With report, it reports the rest first. */
  _close(report = true): void {
    clearTimeout(this.#glance);
    if (!report) this.#seen = [];
    this._hurry();
    clearTimeout(this.#reports);
  }

  #move(until: string): void {
    if (this._mark?._until !== until) this.#mark = { _until: until };
    this.#newcomer = undefined;
    this.#isUnread = true;
  }

  #flush(): void {
    const seen = this.#seen;
    const due = seen.filter((mid) => this.#mustRepeat || !this.#reported.includes(mid));
    if (this.#reports || due.length === 0) return;
    this.#reported = seen;
    this.#seen = [];
    this.#mustRepeat = false;
    for (const mid of due) {
      // After a refusal, a timeout or close(), the next _report tries again.
      this.#channel.markRead(mid, { about: this.#thread }).catch(() => {
        this.#reported = this.#reported.filter((other) => other !== mid);
      });
    }
    this.#reports = setTimeout(() => this._hurry(), REPORT_MS);
  }
}
