// Loads a page for a list. Its keys show which of the member's unconfirmed messages have arrived.

import type { HistoryOptions, Page } from "../base/types.js";
import type { Channel } from "../channel/channel.js";
import { Unsent } from "./unsent.js";

/** The channel can't do this itself, because it may be one of an app's older client. */
export async function loadPage(channel: Channel, options: HistoryOptions): Promise<Page> {
  const page = await channel.history(options);
  // That app may also have created the queue.
  const unsent: Partial<Unsent> = Unsent.of(channel);
  unsent.loaded?.(page);
  return page;
}
