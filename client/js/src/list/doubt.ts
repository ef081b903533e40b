// Finds out what has become of a message whose answer was lost.

import type { Channel } from "../channel/channel.js";
import { KNOWN_MEMBER } from "../connection/identity.js";
import type { Item } from "./item.js";
import type { Tried } from "./saved.js";
import type { Published } from "../base/types.js";

/** Gateways recognize a repeated publish for two minutes. */
const RESEND_MS = 100_000;
/** How far two clocks may differ. */
export const SKEW_MS = 60_000;
// How many of the latest events may hide a message that is taken back, and one that would be sent again.
const SEARCHED = 200;
const SEARCHED_TO_RESEND = 500;

/** Returns this member's id, also while there is no connection, or "" if it is not known. */
export const memberOf = ({ client }: Channel): string => client.member ?? client.status.memberId;

export const hasSameContent = (a: Item, b: Item | Published): boolean => (
  JSON.stringify([a.type, a.payload]) === JSON.stringify([b.type, b.payload]));

/** Reports whether a gateway may have accepted an attempt so long ago that it would not recognize a repetition. */
export const isOld = (tried: Tried | undefined): boolean => (
  tried !== undefined && !(Math.abs(Date.now() - tried.at) < RESEND_MS));

/** The mids of the member's other messages. */
type Accepted = ReadonlyMap<string | undefined, unknown>;

/** Reports whether an event has the author, type and place of a message, and is none of the accepted ones. */
export const mayBe = (channel: Channel, item: Item, event: Published, accepted: Accepted): boolean => (
  event.type === item.type && event.from === memberOf(channel) && event.about === item.about
  && !accepted.has(event.mid));

/**
 * Searches the history, once gateways no longer recognize a repetition. Resolves to the message's mid, to ""
 * if the channel certainly lacks it, and to undefined if nobody can tell.
 */
export async function search(
  channel: Channel, item: Item, tried: Tried, accepted: Accepted,
): Promise<string | undefined> {
  const { messages, more, partial } = await channel.history({ limit: SEARCHED_TO_RESEND, deleted: true });
  const aheadMs = Math.max(0, Date.now() - (channel.client.answeredAt ?? Infinity));
  const earliest = (tried.since ?? tried.at - aheadMs) - SKEW_MS;
  const own = messages.filter((event) => mayBe(channel, item, event, accepted) && event.ts >= earliest);
  const copy = own.find((event) => event.ts > (tried.since ?? Infinity) && hasSameContent(item, event));
  if (copy) return copy.mid;
  // Another device may have edited or deleted it since.
  const mayBeThere = own.some((event) => event.deleted || event.rev || hasSameContent(item, event));
  return mayBeThere || partial || (more && (messages[0]?.ts ?? Infinity) >= earliest) ? undefined : "";
}

/**
 * Resolves to the mid of a message that was taken back, if the history has it. If it arrives later, it is
 * deleted. Only a publish with its key can tell the mid, so that waits until the same text is public.
 * isResent reports whether the member is sending the same again.
 */
export async function findWithdrawn(
  channel: Channel, item: Item, { member, since }: { member: string; since: number }, accepted: Accepted,
  isResent: () => boolean,
): Promise<string | undefined> {
  const { key, type, payload, about, ts } = item;
  const isRecent = () => Date.now() - ts < RESEND_MS && memberOf(channel) === member;
  const isCopy = (event: Published) => (
    event.from === member && event.ts >= since && !accepted.has(event.mid) && hasSameContent(item, event));
  const options = { key, about, progress: { author: KNOWN_MEMBER } };
  const identify = async () => (await channel.publish(type, payload, options)).mid;
  let [isFound, isLate] = [false, false];
  const end = channel.on("*", (_, event) => {
    if (!isRecent()) end();
    else if (isCopy(event) && !(isLate && isResent())) {
      end();
      isFound = true;
      if (isLate) identify().then((mid) => channel.delete(mid)).catch(() => {});
    }
  });
  const { messages, more } = await channel.history({ limit: SEARCHED }).finally(() => {
    isLate = true;
  });
  if (memberOf(channel) !== member) throw new Error("another member has signed in");
  isFound ||= messages.some(isCopy);
  if (isFound ? !isRecent() : more && messages[0]!.ts >= since) throw new Error("too old");
  if (!isFound) return undefined;
  end();
  return identify();
}
