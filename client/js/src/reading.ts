// What the member has read of a channel: reports it to the gateway, and remembers where the unread
// messages begin.

import type { Channel } from "./channel.js";
import { remember } from "./item.js";

const REPORT_MS = 2_000;
// A visible page has this long to mark a new message as read. Otherwise it is shown as unread.
const GLANCE_MS = 1_000;

export const isHidden = () => typeof document !== "undefined" && document.hidden;

/** Calls returned when the user comes back to the page. Returns a function that stops it. */
export function onVisible(returned: () => void): () => void {
  const changed = () => {
    if (!isHidden()) returned();
  };
  globalThis.addEventListener?.("visibilitychange", changed);
  return () => globalThis.removeEventListener?.("visibilitychange", changed);
}

export class Reading {
  /** The last event of others, of any type. */
  _newest: string | undefined;
  /** The event before the unread messages, or "" if there is none. Undefined if no message is marked. */
  #until: string | undefined;
  /** The events before those that the list skips. The member may have read until one of these. */
  #skipped = new Map<string, string>();
  #isUnread = false;
  #glance: ReturnType<typeof setTimeout> | undefined;
  #seen: string | undefined;
  #reported: string | undefined;
  #reports: ReturnType<typeof setTimeout> | undefined;
  #canReport = true;
  #channel: Channel<any>;
  #changed: () => void;

  constructor(channel: Channel<any>, changed: () => void) {
    this.#channel = channel;
    this.#changed = changed;
  }

  get _until(): string | undefined {
    return this.#skipped.get(this.#until!) ?? this.#until;
  }

  /** Loads what the member has read, on any device. */
  async _load(): Promise<void> {
    const { name, client } = this.#channel;
    try {
      const { read } = await client.unread([name]);
      if (!(name in read) || this.#until !== undefined) return;
      this.#until = read[name];
      this.#isUnread = true;
      this.#changed();
    } catch {
      // The gateway does not store it.
    }
  }

  /** The list does not show an event, which follows previous. */
  _skip(mid: string, previous: string): void {
    remember(this.#skipped, mid, previous);
  }

  /** A message of somebody else has arrived after previous. */
  _arrived(previous: string): void {
    if (this.#isUnread) return;
    this.#isUnread = true;
    const show = () => {
      this.#until = previous;
      this.#changed();
    };
    if (isHidden()) show();
    else this.#glance = setTimeout(show, GLANCE_MS);
  }

  /** The user sees the latest message. keep says whether the unread messages stay marked. */
  _see(keep: boolean): void {
    clearTimeout(this.#glance);
    this.#isUnread = false;
    if (!keep) this.#until = undefined;
  }

  /** Reports everything as read, soon. */
  _report(): void {
    this.#seen = this._newest;
    this.#flush();
  }

  /** The member has read until mid, here or on another device. order has the mids in the list. */
  _elsewhere(mid: string, order: readonly string[]): void {
    const place = (read: string) => order.indexOf(this.#skipped.get(read) ?? read);
    if (place(mid) <= place(this.#reported!)) return;
    clearTimeout(this.#glance);
    this.#reported = this.#until = mid;
    this.#isUnread = true;
    this.#changed();
  }

  /** Reports the rest at once. */
  _close(): void {
    clearTimeout(this.#glance);
    clearTimeout(this.#reports);
    this.#reports = undefined;
    this.#flush();
    clearTimeout(this.#reports);
  }

  #flush(): void {
    const mid = this.#seen;
    if (this.#reports || !this.#canReport || !mid || mid === this.#reported) return;
    this.#reported = mid;
    this.#channel.markRead(mid).catch((err: Error) => {
      // The gateway does not store it, at least not for this channel.
      if (err.name === "RefusedError") this.#canReport = false;
      // After a timeout or close(), the next _report tries again.
      else if (this.#seen === mid) this.#seen = this.#reported = undefined;
    });
    this.#reports = setTimeout(() => {
      this.#reports = undefined;
      this.#flush();
    }, REPORT_MS);
  }
}
