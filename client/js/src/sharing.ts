/**
 * What the hooks use to share channels, the inbox and the outbox between components, for other frameworks.
 *
 * @packageDocumentation
 */

import type { Channel } from "./channel/channel.js";
import { type ChannelHandle, listHandle, type RoomHandle } from "./hooks/handle.js";
import { Inbox, type InboxListOptions } from "./inbox.js";
import type { MessageList } from "./messages.js";
import { shared } from "./base/shared.js";
import type { Device } from "./connection/device.js";
import type { Identity } from "./connection/identity.js";
import type { Setup } from "./follower/contract.js";
import type { Starling } from "./connection/starling.js";

// Only for @starling/ui, which needs the client of its own release. It can change.
export { BUILD } from "./base/build.js";
export { isInFront, onFront } from "./base/front.js";
export { type Cache, fitting, hasStorage, LIMITS } from "./cache/cache.js";
export { keep } from "./cache/keeper.js";
export { backoff } from "./base/wait.js";
export { attempt } from "./base/platform.js";
export { ABSENCE_MS, WAITING } from "./connection/device.js";
export type { Author } from "./connection/identity.js";
export { onReturn } from "./connection/tabs.js";
export { subjectOf } from "./connection/token.js";
export { createFollower } from "./follower/follower.js";
export { awaitsBlocks, followBlocks, holdBlocks } from "./hooks/blocks.js";
export { hold } from "./hooks/hold.js";
export { type Outbox, type OutboxEvents, type OutboxItem, outboxOf } from "./list/outbox.js";
export type { Prepare } from "./list/item.js";
export { finishRemovals } from "./push/removal.js";
export { blockedSince } from "./rooms/blocked.js";
export type { ChannelHandle, RoomHandle };

/** The methods of a client that only @starling/ui uses. */
export interface Internals {
  getIdentity(): Identity;
  getDevice(): Device;
  getSetup(): Setup;
  readonly asking: boolean;
  expect(member: string | undefined): void;
  recheck(): void;
}

/** Only for @starling/ui. */
export const internalsOf = <E extends object>(client: Starling<E>): Starling<E> & Internals => client;

interface SharedInbox<E extends object> {
  inbox: Inbox<E>;
  /** The options of each caller that has not released it. */
  holders: Set<InboxListOptions>;
}

/**
 * Returns the inbox that all callers with the same `limit` share, and a function to call instead of its
 * `close`. It stays up to date in a hidden page if any of them asks for that.
 */
export function holdInbox<E extends object>(
  client: Starling<E>, { limit, whileHidden }: InboxListOptions = {},
): [inbox: Inbox<E>, release: () => void] {
  const all = shared(client, "inboxes", () => new Map<number | undefined, SharedInbox<E>>());
  const { inbox, holders } = all.get(limit) ?? { inbox: new Inbox(client, { limit }), holders: new Set() };
  all.set(limit, { inbox, holders });
  const holder = { whileHidden };
  const update = () => {
    inbox._whileHidden = [...holders].some((each) => each.whileHidden);
    inbox._run();
  };
  holders.add(holder);
  update();
  if (client.status.phase === "closed") client.connect(); // as a new inbox does
  return [inbox, () => {
    if (!holders.delete(holder)) return;
    if (holders.size === 0) {
      all.delete(limit);
      inbox.close();
    }
    update();
  }];
}

/**
 * Returns a handle that writes with a channel's list, also after that is closed and the channel left. It
 * belongs to the member who is signed in now, so get it when the work begins.
 */
export function roomHandle<E extends object>(channel: Channel<E>, list: MessageList<E>): RoomHandle<E> {
  return listHandle(channel, "none", (use) => use(list));
}
