// Who has written in a thread.

import type { Channel } from "@starling/client";
import type { ChatMessage } from "../options.js";

/** How many of a thread's latest events are searched for its people. */
const MAX_SEARCHED = 1_000;
/** A reply waits no longer for them, so that people can talk while the database is away. */
const PATIENCE_MS = 3_000;

type Written = Partial<Pick<ChatMessage, "type" | "from" | "deleted">>;

export const pairOf = (members: readonly string[]) => (members.length === 2 ? members : []);

/** The people of a thread. */
export class Participants {
  author: string | undefined;
  /** Whether the list of the open thread has the first message and the latest replies. */
  isCurrent = false;
  /** Whether the earlier replies are known, too. */
  hasEarlier = false;
  /** The members of a room of two, and none of any other. Undefined while that is unknown. */
  pair: readonly string[] | undefined;
  /** The latest comes last. */
  #repliers = new Set<string>();

  /** The author comes first, then the members of a room of two, and then those who have replied last. */
  get ids(): string[] {
    return [
      ...(this.author === undefined ? [] : [this.author]),
      ...(this.pair ?? []),
      ...[...this.#repliers].reverse(),
    ];
  }

  add(events: readonly Written[]): void {
    for (const { type, from, deleted } of events) {
      if (from === undefined || deleted || type === "reaction") continue;
      this.#repliers.delete(from);
      this.#repliers.add(from);
    }
  }

  /** Asks the gateway. If that fails, those who are known must do. */
  async load(channel: Channel<Record<string, unknown>>, thread: string): Promise<void> {
    const first = channel.history({ around: thread, limit: 1, related: 0, deleted: true }).then(({ messages }) => {
      this.author ??= messages.find(({ mid }) => mid === thread)?.from;
    });
    const replies = channel.history({ about: thread, limit: MAX_SEARCHED }).then(({ messages }) => {
      this.add(messages);
      this.hasEarlier = true;
    });
    const asked = !this.pair && channel.may("presence") ? channel.memberships({ limit: 3 }) : undefined;
    const members = asked?.then(({ memberships }) => {
      this.pair ??= pairOf(memberships.map(({ member }) => member));
    });
    const patience = new Promise((end) => setTimeout(end, PATIENCE_MS));
    await Promise.race([Promise.allSettled([first, replies, members]), patience]);
  }
}
