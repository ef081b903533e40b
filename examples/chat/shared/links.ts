// What the page shows is in its address, such as /#chat:general?message=…, so that people can share
// it.

import type { Place } from "@starling/ui";

export type { Place };

/** The address of the list of rooms, which a phone shows alone. */
export const ROOMS = "rooms";

export function linkTo({ channel, ...mids }: Place): string {
  const query = new URLSearchParams(Object.entries(mids).filter(([, mid]) => mid)).toString();
  return query ? `#${channel}?${query}` : `#${channel}`;
}

/** Returns the link to a message, which is in a thread if it is about another one. */
export function linkToMessage(channel: string, { mid, about }: { mid?: string; about?: string }): string {
  return linkTo(about ? { channel, message: about, thread: about, reply: mid } : { channel, message: mid });
}
