// The unread mentions of an open room: those of a gateway's answer, and those in the messages since then. A count
// is NaN if only the gateway knows it.

import { naming } from "../base/names.js";
import type { InboxEntry, Sent } from "../base/types.js";

const MAX_MENTIONS = 100;

/** Returns how many of an answer's mentions are in threads. */
function inThreadsOf({ mentions = 0, threads = [] }: InboxEntry): number {
  if (mentions === threads.length) return mentions;
  return threads.length === 0 && mentions < MAX_MENTIONS ? 0 : NaN;
}

export class MentionCount {
  #member: string;
  #answer: InboxEntry | undefined;
  /** Only answers change it: the gateway asks for a request after each change in a thread. */
  #inThreads = NaN;
  /** The mentions in threads, and those before the messages that the room keeps. */
  #older = 0;
  /** The kept messages that an edit has made name the member, or no longer. That may have overtaken their row. */
  #edited = new Set<string | undefined>();

  /** A tail has no answer yet. */
  constructor(member: string, answer?: InboxEntry) {
    this.#member = member;
    if (!answer) return;
    this._learn(answer);
    this.#older = answer.mentions ?? 0;
    // Not for a tail: gateways count mentions after messages, so one that crosses the answer is only in `mentions`.
    if (answer.unread === 0) this.#inThreads = this.#older;
  }

  /** Takes an answer that may include some of a tail's messages. */
  _learn(answer: InboxEntry): void {
    const inThreads = inThreadsOf(answer);
    if (!this.#answer) this.#older += inThreads === answer.mentions ? inThreads : NaN;
    if (!Number.isNaN(inThreads)) this.#inThreads = inThreads;
    this.#answer = answer;
  }

  /** Returns the fields of the entry. readIndex is that of the last kept message that the member has read, or -1. */
  _with(kept: readonly Sent[], readIndex: number): Pick<InboxEntry, "mentions" | "threads"> {
    const { mentions, threads } = this.#answer ?? {};
    if (mentions === undefined) return {};
    const count = kept.slice(readIndex + 1).reduce((sum, message) => sum + this.#count(message), 0);
    const all = count >= MAX_MENTIONS ? count : count + (readIndex < 0 ? this.#older : this.#inThreads);
    return { mentions: Math.min(MAX_MENTIONS, all), ...(threads && { threads }) };
  }

  /** The room no longer keeps its oldest message. */
  _drop(message: Sent): void {
    const count = this.#count(message);
    // Without an answer, it is unknown whether the room is muted.
    this.#older += count === 0 || this.#answer ? count : NaN;
    this.#edited.delete(message.mid);
  }

  /** The member has read all messages before those that the room keeps. */
  _readOlder(): void {
    this.#older = this.#answer ? this.#inThreads : 0;
  }

  /** A message gets a new payload. kept is undefined for an older one, which may lose its mention. */
  _edit(kept: Sent | undefined, payload: unknown): void {
    const field = naming(payload, this.#member);
    if (kept) {
      if (field !== naming(kept.payload, this.#member)) this.#edited.add(kept.mid);
    } else if (this.#answer && this.#older !== this.#inThreads && (!field || field === "maybe")) {
      this.#older = NaN;
    }
  }

  #count({ mid, from, payload, deleted }: Sent): number {
    if (deleted || from === this.#member) return 0;
    const field = naming(payload, this.#member);
    if (field === "maybe" || this.#edited.has(mid)) return NaN;
    return field === "mentions" || (field === "notify" && !this.#answer?.muted) ? 1 : 0;
  }
}
