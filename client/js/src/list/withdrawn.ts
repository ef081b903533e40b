// Finds the messages that were taken back while they may have been on their way.

import type { Page, Published } from "../base/types.js";
import type { Channel } from "../channel/channel.js";
import { errorOf, TOO_LATE } from "./entry.js";
import { memberOf } from "./item.js";

// How many of the latest events may hide such a message.
const SEARCHED = 200;

export const eventsIn = ({ messages }: Page): Published[] =>
  messages.flatMap((message) => [message, ...(message.related ?? [])]);

export class Withdrawn {
  #channel: Channel;
  /** What to do with the mid of each message, by its key. */
  #awaited = new Map<string | undefined, (mid: string) => void>();

  constructor(channel: Channel) {
    this.#channel = channel;
    channel.on("starling:reset", () => this.#awaited.clear());
  }

  received({ key, mid }: Published): void {
    this.#awaited.get(key)?.(mid!);
    this.#awaited.delete(key);
  }

  /**
   * Resolves to the mid of a member's message, if the history has it, and rejects if that can't tell. If it arrives
   * later, it is deleted. since is a time of the gateway before its first attempt.
   */
  async find(key: string, member: string, since = -Infinity): Promise<string | undefined> {
    let found: string | undefined;
    this.#awaited.set(key, (mid) => (found = mid));
    try {
      const page = await this.#channel.history({ limit: SEARCHED });
      for (const event of eventsIn(page)) this.received(event);
      if (memberOf(this.#channel) !== member) throw new Error("another member has signed in");
      if (found) return found;
      // Messages that a backend has published for the member have no key, and neither have those of older gateways.
      const mayBeIt = (event: Published) => event.from === member && !event.key && event.ts >= since;
      const isCut = page.more && page.messages[0]!.ts >= since;
      if (page.messages.some(mayBeIt) || isCut) throw new Error("the history can't tell");
      return undefined;
    } catch (cause) {
      throw errorOf(TOO_LATE, cause);
    } finally {
      if (this.#awaited.has(key)) this.#awaited.set(key, (mid) => void this.#channel.delete(mid).catch(() => {}));
    }
  }
}
