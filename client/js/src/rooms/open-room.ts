// The inbox entry of a room whose events the client receives. See "starling:inbox" in
// docs/protocol.md.

import { remember } from "../list/item.js";
import { MentionCount } from "./mention-count.js";
import { gatewayOf, insert, isBefore } from "../list/order.js";
import type { Deleted, Edited, Frame, InboxEntry, Sent } from "../base/types.js";

const MAX_UNREAD = 100;
// So many messages are kept, for reads and deletions.
const MAX_ADDED = 100;

const CHANGES = /^(gap|starling:(edited|deleted|read|position))$/;

/** Returns the channel whose entry a frame may change, if any. */
export function changedBy({ type, channel, offset, about, payload }: Frame & Partial<Sent>): string | undefined {
  if (channel !== undefined) return offset && !about ? channel : undefined;
  return CHANGES.test(type) && !payload.about ? payload.channel : undefined;
}

/**
 * A gateway's answer, and the events since then.
 *
 * In a busy room, each answer crosses events that it may or may not include. A tail has only the messages after
 * a time instead. They are enough once the member has read one of them, or 100 are unread.
 */
export class OpenRoom {
  /** The entry without the added messages. */
  #base: InboxEntry;
  /** Later messages in order, including deleted ones. */
  #added: Sent[] = [];
  #read: string | undefined;
  /** The unknown messages that were changed. They are older, or still on their way. */
  #changed: Map<string | undefined, true> | undefined;
  #member: string;
  #mentions: MentionCount;
  /** The gateway's time of the answer, or after which a tail begins. */
  #at: number;
  #isTail = false;
  /** Whether the base of a tail lacks the unread messages before it. */
  #lacksCount = false;

  constructor(answer: InboxEntry, member: string, at: number) {
    this.#base = answer;
    this.#read = answer.read;
    this.#member = member;
    this.#mentions = new MentionCount(member, answer);
    this.#at = at;
  }

  /** Returns a tail. No frame so far may be later than `at`. */
  static _tail(channel: string, member: string, at: number): OpenRoom {
    const tail = new OpenRoom({ channel, unread: 0, ts: 0 }, member, at);
    tail.#isTail = tail.#lacksCount = true;
    tail.#mentions = new MentionCount(member);
    return tail;
  }

  get _entry(): InboxEntry {
    return { ...this.#with(this.#added), ...this.#mentions._with(this.#added, this.#indexOf(this.#read)) };
  }

  /** Whether the entry is known. Apart from its mentions, it always is, except in a tail. */
  get _isKnown(): boolean {
    const { last, unread, mentions, markedUnread } = this._entry;
    if (Number.isNaN(mentions)) return false;
    if (!this.#isTail) return true;
    // The answer may have crossed a read.
    if (markedUnread) return false;
    // A read of an unknown message can be that of a reply in the midst of the tail.
    const isCounted = this.#read === undefined ? unread === MAX_UNREAD : this.#indexOf(this.#read) >= 0;
    return last !== undefined && (!this.#lacksCount || isCounted);
  }

  /** Gives a tail the membership and room of an answer, and its read position unless an event has brought one. */
  _learn(answer: InboxEntry): void {
    this.#mentions._learn(answer);
    // Events decide the counts and the last message. Everything else passes through.
    const { read, last: _last, mentions: _mentions, threads: _threads, ...rest } = answer;
    const { unread, ts, last, read: known } = this.#base;
    this.#base = { ...rest, unread, ts, ...(last && { last }), ...(known && { read: known }) };
    if (read && !this.#read) this.#base = { ...this.#base, read };
  }

  /** Whether the answer was complete before a time of the gateway. */
  _isBefore(time: number): boolean {
    return this.#at < time;
  }

  /** Applies a frame that `changedBy` has selected. Returns false if only the gateway knows the result. */
  _apply(frame: Frame): boolean {
    const { type, payload, channel, offset, ...rest } = frame;
    if (channel !== undefined) return this.#add({ type, payload, ...rest } as Sent);
    if (type === "starling:edited") return this.#edit(payload);
    if (type === "starling:deleted") return this.#delete(payload);
    // A position stands for a message that this connection does not get.
    return type === "starling:read" && this.#markRead(payload.mid);
  }

  #with(added: readonly Sent[]): InboxEntry {
    const base = this.#base;
    const read = this.#read;
    const readCount = added.findIndex(({ mid }) => mid === read) + 1;
    const count = added.slice(readCount).filter(({ from, deleted }) => !deleted && from !== this.#member).length;
    const last = added.filter(({ deleted }) => !deleted).at(-1);
    return {
      ...base, ...(read && { read }), ...(last && { last, ts: Math.max(base.ts, last.ts) }),
      unread: Math.min(MAX_UNREAD, count + (readCount > 0 ? 0 : base.unread)),
    };
  }

  #indexOf(mid: string | undefined): number {
    return this.#added.findIndex((message) => message.mid === mid);
  }

  #add(message: Sent): boolean {
    const { last } = this.#base;
    if (message.mid === last?.mid || this.#indexOf(message.mid) >= 0) return true;
    if (this.#isTail && message.ts <= this.#at) return true;
    // The answer may have counted it, or not.
    if (last && isBefore(message, last)) return this.#base.read === last.mid;
    if (message.ts <= this.#at || this.#changed?.has(message.mid)) return false;
    // The order of simultaneous messages is unknown if the database has made only one of the mids.
    const isRival = (other: Sent) => other.ts === message.ts && !gatewayOf(other) !== !gatewayOf(message);
    if (this.#added.some(isRival) || (last && isRival(last))) return false;
    insert(this.#added, message);
    return this.#added.length <= MAX_ADDED || this.#dropOldest();
  }

  #dropOldest(): boolean {
    const isRead = this.#indexOf(this.#read) >= 0;
    // Only a new tail can count after a read of an unknown message.
    if (this.#lacksCount && this.#read !== undefined && !isRead) return false;
    const oldest = this.#added.splice(0, 1);
    this.#base = this.#with(oldest);
    this.#mentions._drop(oldest[0]!);
    if (oldest[0]!.mid === this.#read) this.#passBase();
    // Gateways count only among the latest 1,000 messages, so own ones push unread ones out.
    return isRead || this.#base.unread === 0 || oldest[0]!.from !== this.#member;
  }

  #edit({ mid, rev, payload }: Edited): boolean {
    // Of simultaneous edits, the winner arrives last.
    const edited = <M extends Sent>(message: M) => (rev >= (message.rev ?? 0) ? { ...message, rev, payload } : message);
    const { last } = this.#base;
    const index = this.#indexOf(mid);
    this.#mentions._edit(this.#added[index], payload);
    if (index >= 0) this.#added[index] = edited(this.#added[index]!);
    else if (last?.mid === mid) this.#base = { ...this.#base, last: edited(last) };
    else remember(this.#changed ??= new Map(), mid, true);
    return true;
  }

  #delete({ mid, from }: Deleted): boolean {
    const index = this.#indexOf(mid);
    if (index >= 0) {
      this.#added[index] = { ...this.#added[index]!, deleted: true };
      return true;
    }
    remember(this.#changed ??= new Map(), mid, true);
    const wasCounted = this.#base.unread > 0 && from !== this.#member && this.#indexOf(this.#read) < 0;
    return !wasCounted && mid !== this.#base.last?.mid;
  }

  #markRead(mid: string): boolean {
    const { last, markedUnread } = this.#base;
    // The read may be older than the mark.
    if (markedUnread) return false;
    if (mid === last?.mid) {
      this.#base = { ...this.#base, read: mid, unread: 0 };
      this.#passBase();
    } else if (mid !== this.#read && this.#indexOf(mid) < 0) {
      // The message is before the tail, on its way, or a reply, unless the tail has dropped some.
      if (!this.#lacksCount || last) return false;
    }
    this.#read = mid;
    return true;
  }

  /** The member has read everything before the added messages. */
  #passBase(): void {
    this.#lacksCount = false;
    this.#mentions._readOlder();
  }
}
