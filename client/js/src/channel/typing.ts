// Who is typing in a channel.

import { Emitter } from "../base/emitter.js";
import { now } from "../base/platform.js";

// Gateways clear the flag after 5 s by default, unless it is refreshed.
const REFRESH_MS = 2_000;
const REPEAT_MS = 2_500;
const KEEP_MS = 4_000;
const IDLE_MS = 4_000;

export interface TypingEvents {
  /** The members who are typing now. */
  change: readonly string[];
}

/** The members who are typing, and this member's own typing flag. */
export class Typing extends Emitter<TypingEvents> {
  #members: readonly string[] = [];
  #send: (typing: boolean) => void;
  #active = false;
  #sentAt = 0;
  #until = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @internal */
  constructor(send: (typing: boolean) => void) {
    super();
    this.#send = send;
  }

  /** Who is typing, maybe including this member. Each change creates a new array. */
  get members(): readonly string[] {
    return this.#members;
  }

  /** Whether this client reports that its member is typing. */
  get active(): boolean {
    return this.#active;
  }

  /** Reports that the member is typing, for idleMs or until `stop`. Call it for each keystroke. */
  start(idleMs = IDLE_MS): void {
    this.#until = now() + idleMs;
    if (!this.#active || now() - this.#sentAt >= REFRESH_MS) this.#sendStart();
    this.#plan();
  }

  /** Reports that the member has stopped typing. */
  stop(): void {
    clearTimeout(this.#timer);
    if (!this.#active) return;
    this.#active = false;
    this.#send(false);
  }

  /** Tells a new connection. @internal */
  _repeat(): void {
    if (this.#active) this.#sendStart();
  }

  /** Clears everything after the channel was left. @internal */
  _reset(): void {
    clearTimeout(this.#timer);
    this.#active = false;
    this._show([]);
  }

  /** @internal */
  _show(members: Iterable<string>): void {
    const next = [...members];
    if (JSON.stringify(next) === JSON.stringify(this.#members)) return;
    this.#members = next;
    this._emit("change", next);
  }

  #sendStart(): void {
    this.#active = true;
    this.#sentAt = now();
    this.#send(true);
  }

  /** Schedules the end, or a refresh if the gateway would clear the flag before. */
  #plan(): void {
    clearTimeout(this.#timer);
    if (this.#until - this.#sentAt <= KEEP_MS) {
      this.#timer = setTimeout(() => this.stop(), this.#until - now());
      return;
    }
    this.#timer = setTimeout(() => {
      this.#sendStart();
      this.#plan();
    }, this.#sentAt + REPEAT_MS - now());
  }
}
