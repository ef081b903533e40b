// Repeats the messages whose reply had `partial`, until the database has them. Lists show them as sent, but they
// would vanish if their only gateway ended before that.

import type { StarlingError } from "../base/errors.js";
import { backoff } from "../base/wait.js";
import type { Channel } from "../channel/channel.js";
import { type Entry, publish } from "./entry.js";

const FIRST_MS = 2_000;
const MAX_MS = 30_000;

export interface RepeaterListener {
  /** Those with a mid are the repeater's. */
  readonly entries: Set<Entry>;
  /** A gateway has accepted a message that a list has found missing in the meantime. */
  found(entry: Entry, mid: string, partial: boolean): void;
  changed(): void;
}

/** Repeats one message at a time, with a pause that grows while that fails. */
export class Repeater {
  #channel: Channel;
  #queue: RepeaterListener;
  #failures = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isBusy = false;

  constructor(channel: Channel, queue: RepeaterListener) {
    this.#channel = channel;
    this.#queue = queue;
    channel.on("join", () => void this.#repeat());
    // If gateways lose a message, they lose its changes, too.
    channel.on("starling:edited", ({ mid, payload }) => {
      this.#change(mid, (entry) => (entry.item = { ...entry.item, payload }));
    });
    const forget = ({ mid }: { mid: string }) => this.#change(mid, (entry) => queue.entries.delete(entry));
    channel.on("starling:deleted", forget);
    // A deletion waits for the database. By then, a repetition may have given the message another mid.
    channel.on("starling:deleting", forget);
  }

  /** Makes an attempt after the pause. */
  plan(): void {
    if (this.#isBusy) return;
    this.#timer ??= setTimeout(() => void this.#repeat(), backoff(this.#failures, FIRST_MS, MAX_MS, 0.5));
  }

  #change(mid: string, change: (entry: Entry) => void): void {
    const entry = mid && [...this.#queue.entries].find(({ item }) => item.mid === mid);
    if (!entry) return;
    change(entry);
    this.#queue.changed();
  }

  async #repeat(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const entry = [...this.#queue.entries].find(({ item, step }) => item.mid && !step);
    if (this.#isBusy || !entry || this.#channel.state !== "joined") return;
    this.#isBusy = true;
    entry.step = "publish";
    const isOver = await this.#attempt(entry);
    entry.step = undefined;
    this.#isBusy = false;
    this.#failures = isOver ? 0 : this.#failures + 1;
    if (isOver) this.#queue.entries.delete(entry);
    this.#queue.changed();
    if (isOver) void this.#repeat();
  }

  /** Resolves to whether the message needs no further one. */
  async #attempt(entry: Entry): Promise<boolean> {
    try {
      const { mid, partial = false } = await publish(this.#channel, entry, true);
      if (entry.item.mid) entry.item = { ...entry.item, mid };
      else this.#queue.found(entry, mid, partial);
      return !partial;
    } catch (error) {
      const { name, code } = error as StarlingError;
      return Boolean(entry.item.mid) && (name === "RefusedError" || code === "too_late");
    }
  }
}
