// The tabs of a browser usually share the app's session, so each tells the others when it sees that change.

import { attempt, browserStorage } from "../base/platform.js";

/** Begins the key of a cluster's note in localStorage. */
const NOTE = "member of ";

/** The latest change that any tab has seen. */
export interface Note {
  kind: "present" | "gone" | "signed-out";
  member: string;
  at: number;
}

export class Tabs {
  #key: string;
  #seen: string | null | undefined;

  constructor(cluster: string) {
    this.#key = NOTE + cluster;
  }

  get _latest(): Note | undefined {
    return attempt(() => JSON.parse(this.#read()!) as Note | null) ?? undefined;
  }

  /** Returns the latest note once, if it is another client's. */
  _news(): Note | undefined {
    const before = this.#seen;
    this.#seen = this.#read();
    return this.#seen === before ? undefined : this._latest;
  }

  _tell(kind: Note["kind"], member: string): void {
    attempt(() => browserStorage()!.setItem(this.#key, JSON.stringify({ kind, member, at: Date.now() })));
    this.#seen = this.#read();
  }

  #read(): string | null | undefined {
    return attempt(() => browserStorage()!.getItem(this.#key));
  }
}

/**
 * Calls a function with true when the user returns to the page, and with false when another tab has left a note.
 * Returns a function that stops it, or undefined outside a browser.
 */
export function onReturn(returned: (isBack: boolean) => void): (() => void) | undefined {
  if (typeof document === "undefined" || typeof addEventListener === "undefined") return undefined;
  const controller = new AbortController();
  const options = { signal: controller.signal };
  addEventListener("pageshow", ({ persisted }) => persisted && returned(true), options);
  addEventListener("visibilitychange", () => document.hidden || returned(true), options);
  // Of two windows side by side, neither is hidden.
  addEventListener("focus", () => returned(true), options);
  addEventListener("storage", ({ key }) => key?.startsWith(NOTE) && returned(false), options);
  return () => controller.abort();
}
