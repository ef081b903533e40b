// Decides which chat runs the callbacks and tools of a request. A draft alone can't: the chats of a
// page share theirs, and a browser copies it into a duplicated tab.

import type { Channel } from "../channel/channel.js";
import { attempt, tabStorage } from "../base/platform.js";
import { shared } from "../base/shared.js";

/** Who has a request: this chat, another one of the page, or another tab. Or the browser is still being asked. */
type Holder = "self" | "page" | "tab" | "unknown";

export class Locks {
  #holders = new Map<string, Holder>();
  /** The locks of all open chats on the channel in this page. */
  #page: Set<Locks>;
  #release = (): void => {};
  #released = new Promise<void>((resolve) => { this.#release = resolve; });
  #changed: () => void;
  #storage = tabStorage();

  /** `changed` is called when the browser has answered. */
  constructor(channel: Channel, changed: () => void) {
    this.#page = shared(channel, "locks", () => new Set<Locks>()).add(this);
    this.#changed = changed;
  }

  /** Whether this chat has tried to take a request. */
  has(request: string): boolean {
    return this.#holders.has(request);
  }

  /** Takes a request until `release`, if nobody else has it. */
  take(request: string): Holder {
    const known = this.#holders.get(request);
    if (known) return known;
    if ([...this.#page].some((other) => other.has(request))) return "page";
    // Pages without TLS and React Native have no Web Locks.
    const locks = globalThis.navigator?.locks as LockManager | undefined;
    const name = `starling turn ${request}`;
    const holder = locks ? "unknown" : this.#mark(name);
    this.#holders.set(request, holder);
    if (locks) void this.#ask(locks, name, request);
    return holder;
  }

  release(): void {
    this.#page.delete(this);
    this.#release();
  }

  /**
   * Stands in for a lock with a mark in the storage, which the page removes when it is left. So a duplicate
   * finds the mark, and a reload does not. A page that has crashed leaves its tools unanswered.
   */
  #mark(name: string): Holder {
    const storage = this.#storage;
    if (!storage || typeof addEventListener === "undefined") return "self";
    const mark = () => attempt(() => storage.setItem(name, "taken"));
    const unmark = () => attempt(() => storage.removeItem(name));
    if (attempt(() => storage.getItem(name))) {
      unmark();
      return "tab";
    }
    mark();
    const listening = new AbortController();
    addEventListener("pageshow", mark, { signal: listening.signal });
    addEventListener("pagehide", unmark, { signal: listening.signal });
    void this.#released.then(unmark).then(() => listening.abort());
    return "self";
  }

  async #ask(locks: LockManager, name: string, request: string): Promise<void> {
    const decide = (holder: Holder) => {
      this.#holders.set(request, holder);
      this.#changed();
    };
    try {
      await locks.request(name, { ifAvailable: true }, async (lock) => {
        decide(lock ? "self" : "tab");
        if (lock) await this.#released;
      });
    } catch {
      decide("self"); // A sandboxed frame may not use them.
    }
  }
}
