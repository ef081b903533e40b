// The numbers of all unread messages and mentions, for an inbox that has not loaded all of its pages.

import type { StarlingError } from "../base/errors.js";
import type { Starling } from "../connection/starling.js";
import type { InboxPage } from "../base/types.js";

type Totals = Pick<InboxPage, "unread" | "mentions" | "mentioned">;

/** Requests the total, one request at a time. It is separate from the entries, which work even if it is refused. */
export class Total {
  /** The latest answer. Undefined before the first, and after a refusal. */
  _value: Totals | undefined;
  /** Whether it may have changed since the latest request. */
  _isStale = true;
  #request: Promise<unknown> | undefined;
  #isRefused = false;
  #client: Pick<Starling, "inbox">;
  #answered: (hasChanged: boolean) => void;

  constructor(client: Pick<Starling, "inbox">, answered: (hasChanged: boolean) => void) {
    this.#client = client;
    this.#answered = answered;
  }

  /** Sends a request if one is due. */
  _update(): void {
    if (!this._isStale || this.#request || this.#isRefused) return;
    this._isStale = false;
    const request = this.#client.inbox({ channels: [], total: true });
    this.#request = request;
    const end = (value: Totals | undefined, error?: StarlingError) => {
      if (this.#request !== request) return;
      const before = this._value;
      this.#request = undefined;
      if (error?.code === "timeout") {
        this._isStale = true;
      } else {
        this._value = value;
        this.#isRefused = !value;
      }
      this.#answered(this._value?.unread !== before?.unread || this._value?.mentions !== before?.mentions);
    };
    request.then(end, (error: StarlingError) => end(undefined, error));
  }

  /** Makes a request due, even after a refusal: the next gateway may have other rules. */
  _retry(): void {
    this._isStale = true;
    this.#isRefused = false;
  }

  /** Forgets the value, and ignores an answer that is on its way. */
  _clear(): void {
    this._value = this.#request = undefined;
    this._retry();
  }
}
