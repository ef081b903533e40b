/**
 * A member's rooms with their last messages and unread counts, for a sidebar.
 *
 * @packageDocumentation
 */

import { Paged } from "./paged.js";
import type { Starling } from "./starling.js";
import type { InboxEntry, PageOptions, Status } from "./types.js";

export type { InboxEntry };

const LIMIT = 50;
// The most entries that a request may ask for.
const MAX_LIMIT = 100;

export interface InboxListOptions {
  /** How many entries to load at once, up to 100. Default: 50. */
  limit?: number;
  /** Whether to stay up to date while the page is hidden, such as for a count in its title. Default: false. */
  whileHidden?: boolean;
}

/**
 * The channels in which this member has a membership, latest first. It connects the client, joins nothing,
 * and stays up to date until `close`.
 */
export class Inbox<E extends object = Record<string, unknown>> extends Paged<InboxEntry<E>> {
  #client: Starling<E>;
  #connId = "";
  /** The channels whose entries have changed. */
  #stale = new Set<string>();
  /** The time at which the last page ends. */
  #until = 0;

  constructor(client: Starling<E>, { limit = LIMIT, whileHidden }: InboxListOptions = {}) {
    super(limit, MAX_LIMIT, whileHidden);
    this.#client = client;
    this._ends.push(
      client.on("status", (status) => this.#follow(status)),
      client.on("reset", () => this._clear()),
      client.on("starling:inbox", ({ channels }) => {
        for (const channel of channels ?? []) this.#stale.add(channel);
        if (channels) this._run();
        else this.reload();
      }),
    );
    if (client.status.phase === "idle") client.connect();
    else this.#follow(client.status);
  }

  /** @internal */
  _isReady(): boolean {
    return this.#client.status.phase === "online";
  }

  /** @internal */
  async _page(options: PageOptions): Promise<[[string, InboxEntry<E>][], string | undefined]> {
    if (options.cursor === undefined) this.#stale.clear();
    const { channels, next } = await this.#client.inbox(options);
    this.#until = channels.at(-1)?.ts ?? this.#until;
    return [channels.map((entry) => [entry.channel, entry]), next];
  }

  /** @internal */
  override _sorted(entries: InboxEntry<E>[]): InboxEntry<E>[] {
    return entries.sort((a, b) => b.ts - a.ts || (a.channel < b.channel ? -1 : 1));
  }

  /** @internal */
  override _update(): Promise<void> | undefined {
    return this.#stale.size > 0 ? this.#refresh([...this.#stale].slice(0, MAX_LIMIT)) : undefined;
  }

  async #refresh(names: string[]): Promise<void> {
    for (const name of names) this.#stale.delete(name);
    const { channels } = await this.#client.inbox({ channels: names });
    for (const name of names) this._loaded.delete(name);
    // An older entry belongs to a page that is not loaded yet.
    for (const entry of channels) if (!this.more || entry.ts >= this.#until) this._loaded.set(entry.channel, entry);
  }

  #follow({ phase, connId, error }: Status): void {
    if (phase === "failed") {
      // The client may connect again as another member.
      this._clear();
      if (error) this._fail(error);
    } else if (phase === "online" && connId !== this.#connId) {
      // Each connection has to ask before it gets events.
      this.#connId = connId;
      this.reload();
    }
  }
}
